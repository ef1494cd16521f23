//! The verifier against a log made by the tests, true and tampered with.

mod acts;
mod cache;
mod entitlement;
mod events;
mod facts;
mod files;
mod followed;
mod histories;
mod inputs;
mod keys;
mod pairs;
mod program;
mod releases;
mod tamper;
mod verdicts;
mod world;
