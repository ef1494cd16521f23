//! The HTTP API as callers see it: what is answered, with which status and problem type, and that
//! nothing is half-written when it is refused.

#![forbid(unsafe_code)]
// What a test prints is shown when it fails, and says which case it was.
#![allow(clippy::unwrap_used, clippy::print_stdout)]

#[path = "../support/kept.rs"]
mod kept;
#[path = "../support/postgres.rs"]
mod postgres;
mod support;
#[path = "../support/witness.rs"]
mod witness;

mod access;
mod accounts;
mod administration;
mod agreements;
mod append_cost;
mod bulk;
mod certificates;
mod clearance;
mod clock;
mod completeness;
mod description;
mod drafts;
mod duplicates;
mod files;
mod flags;
mod index_backlog;
mod invitations;
mod keys;
mod limits;
mod links;
mod load;
mod manifests;
mod members;
mod model;
mod oidc;
mod policies;
mod portal;
mod programs;
mod public_url;
mod receipts;
mod recipients;
mod registration;
mod release_damage;
mod releases;
mod replacement;
mod reports;
mod reviews;
mod rotation;
mod routes;
mod scans;
mod sessions;
mod shutdown;
mod slow_scan;
mod statements;
mod submissions;
mod takedown;
mod tiles;
mod tokens;
mod uploads;
mod uses;
mod webhooks;
mod withdrawals;
mod witnesses;
