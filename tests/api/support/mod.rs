//! What the API tests share: a service in this process, callers with keys, statements to send.
//!
//! Requests, tokens and statements are made by hand from the formats, not by the code that the
//! commands use, so that a mistake in one is not repeated in the other.

mod call;
mod cases;
mod dossier;
pub mod engine;
pub mod foreign;
pub mod lab;
mod member;
mod office;
mod payload;
mod people;
mod post;
mod receiver;
mod server;
mod statement;
mod token;
mod uses;

pub use call::{Answer, Call, record_calls};
pub use cases::{
    Step, acknowledges, case_approval, case_extension, case_step, case_step_arrived,
    counter_notice, hold, hold_acknowledged, hold_in, hold_on, hold_release, hold_telling,
    hold_under,
};
pub use dossier::{Files, Work};
pub use engine::stay_on_sqlite;
pub use member::Member;
pub use office::{approval, official_under, review, waiver};
pub use payload::{effort, manifest, withdrawal};
pub use post::{MailServer, courier, courier_with};
pub use receiver::Receiver;
pub use server::{AUDIENCE, ORIGIN, Server, findings, fsck, fsck_notes, fsck_of_a_copy, stopped};
pub use statement::{Draft, Message, cbor};
pub use token::Token;
pub use uses::{accepts, arrived, purged, purged_but, used};

use attestry::{
    cli::submit::Searched,
    entropy::{OsEntropy, random_bytes, random_uuid},
};
use attestry_proof::payload::redaction_check::Scan;
use uuid::Uuid;

/// A problem as a table of refusals states it: status, last part of `type`, title.
pub type Refusal = (u16, &'static str, &'static str);

pub fn new_id() -> Uuid {
    random_uuid(&OsEntropy)
}

/// As if the files had been searched by reading.
pub fn by_reading() -> Searched {
    let how = Scan::Manual("Read from end to end.".parse().unwrap());
    Searched::new(how, Vec::new(), [])
}

pub fn random<const N: usize>() -> [u8; N] {
    random_bytes(&OsEntropy)
}
