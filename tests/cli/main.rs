//! The program as people run it: what it prints, how it exits, and what it leaves on disk.

#![forbid(unsafe_code)]
#![allow(clippy::unwrap_used)]

// The same authorities as in the tests of tokens; here fewer kinds of them are made.
#[allow(dead_code)]
#[path = "../../crates/timestamp/tests/tokens/authority.rs"]
mod authority;
mod browser;
#[path = "../support/postgres.rs"]
mod cluster;
#[path = "../support/daemon.rs"]
mod daemon;
mod folder;
#[path = "../support/kept.rs"]
mod kept;
mod prepared;
mod proxy;
#[path = "../support/s3.rs"]
mod s3;
mod scene;
mod scrub;
mod support;
mod time_server;
#[path = "../support/transit.rs"]
mod transit;
// The same witness as in the tests of the API; here it fails in fewer ways.
#[allow(dead_code)]
#[path = "../support/witness.rs"]
mod witness;

mod agreements;
mod anonymize;
mod clients;
mod combined_packs;
mod completeness;
mod configuration;
mod demo;
mod deploy;
mod docs;
mod evaluation;
mod export;
mod handling;
mod help;
mod holds;
mod interruption;
mod interview;
mod invite;
mod job;
mod keys;
mod links;
mod login;
mod mail;
mod members;
mod membership;
mod model;
mod nginx;
mod nodes;
mod outages;
mod page;
mod page_attacked;
mod pins;
mod policy;
mod portal;
mod postgres;
mod programs;
mod purge;
mod readme;
mod releases;
mod reload;
mod remote;
mod replay;
mod restore;
mod review;
mod serve;
mod shown;
mod submit;
mod sync;
mod takedown;
mod takeover;
mod timestamps;
mod tls;
mod trust;
mod typeset;
mod uses;
mod verify;
mod web;
mod witnesses;
