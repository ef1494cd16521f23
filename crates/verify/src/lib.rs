//! Verifies, offline, what an Attestry log says: statements, payloads, proofs, packs, directories.
//!
//! All trust in logs comes from one file, a C2SP tlog-policy. Entry 0 of a log it trusts names the
//! log's other keys, and `key-*` statements name those of its members. Trust in time-stamping
//! authorities, if any, comes from pinned certificates. [`run`] does what the command does;
//! [`Verifier`] judges one statement at a time, from as many threads as the caller likes.
//!
//! Not here, on purpose: sockets, clocks, private keys, extracting audit packs, and the rules of any
//! program: whether a submission was rightly cleared is not replayed.

#![forbid(unsafe_code)]
#![deny(missing_docs)]

mod age;
mod arguments;
mod caveats;
mod checkpoints;
mod checks;
mod combined;
mod completeness;
mod consistency;
pub mod digest;
mod entitlement;
mod evidence;
mod files;
mod finding;
pub mod follow;
mod history;
mod identity;
mod input;
mod issuers;
mod junit;
#[doc(hidden)]
pub mod key_guard;
mod keys;
#[doc(hidden)]
pub mod monitor;
mod packs;
mod pair;
mod pool;
mod receipts;
pub mod release;
mod report;
mod run;
mod settle;
mod stamps;
mod status_proofs;
mod successions;
mod text;
mod times;
mod totals;
pub mod verdict;
mod verifier;

#[doc(hidden)]
pub use age::AgeLimit;
pub use arguments::{Arguments, InputError, PackFault};
#[doc(hidden)]
pub use combined::CombinedReport;
pub use evidence::{Evidence, PayloadStore};
pub use history::Unlinked;
pub use identity::{GenesisFault, LogIdentity};
pub use packs::{GivenPack, PackReport, ReplayOutcome};
pub use report::{
    CheckpointReport, Facts, FilesReport, OpeningsReport, Report, StatementReport, Summary,
    Unmatched, WithdrawalReport,
};
pub use run::{EXIT_NOT_VERIFIED, EXIT_UNUSABLE, EXIT_VERIFIED, exit_code, run, run_showing};
#[doc(hidden)]
pub use run::{run_as_writer, run_replaying, run_strictly};
pub use stamps::{StampReport, TimeReport};
#[doc(hidden)]
pub use status_proofs::{FALSE_PROOF, StatusProofReport};
pub use verdict::{StatementVerdict, Verdict};
pub use verifier::Verifier;
