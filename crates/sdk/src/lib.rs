//! The client library of Attestry: submit work, download and verify releases, follow the log, and purge recalled work.
//!
//! Workflows take typed inputs, return typed results or an [`Error`], and report to a [`Progress`], which can also cancel them.
//! They never print or prompt. An interrupted workflow resumes when it is called again with the same inputs.
//!
//! Scanning, hashing and verifying block the calling thread. A server should run workflows on threads of their own.
//! `examples/` has two complete programs.

#![forbid(unsafe_code)]

pub mod answers;
mod directory;
pub mod download;
mod error;
pub mod login;
pub mod members;
#[doc(hidden)]
pub mod named_login;
mod progress;
pub mod purge;
pub mod replay;
pub mod scan;
pub mod selection;
pub mod signing;
#[doc(hidden)]
pub mod statements;
pub mod submit;
pub mod sync;
pub mod uses;
pub mod verify;

pub use attestry_api as api;
pub use attestry_client::{
    Client,
    failure::{Cause, Failure},
};
pub use attestry_proof as proof;

#[doc(hidden)]
pub use self::progress::Meter;
pub use self::{
    error::Error,
    progress::{Event, Progress, Stage, Warning},
};

/// Fails to compile if a workflow cannot be spawned on a multi-threaded runtime.
#[cfg(test)]
fn _workflows_are_send(client: &Client, answers: &answers::Answers, run: uses::Run<'_>) {
    fn send(_: impl Send) {}
    let (path, progress) = (std::path::Path::new(""), &Progress::default());
    send(submit::submit(client, &submit::Submission::new([path], [path], path), answers, progress));
    send(download::download(client, "", "", path, progress));
    send(sync::sync(client, path, None, progress));
    send(purge::purge(client, &purge::Purge::new(path), progress));
    send(uses::record_use(client, "", "", run, &Default::default(), progress));
    send(replay::replay(client, uuid::Uuid::nil(), progress));
}
