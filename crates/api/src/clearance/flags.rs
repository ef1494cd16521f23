//! Request and response bodies: flags.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

/// The flags that block the clearance of a submission.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[doc(hidden)]
pub struct FlagsInfo {
    /// The current flags, most serious first.
    pub flags: Vec<FlagInfo>,
    /// Flags of answers that the contractor has since replaced.
    pub corrected: Vec<String>,
    /// If the work was accepted but not cleared: the reasons of the rules that denied clearance.
    pub refused_by: Vec<String>,
}

/// An adverse answer, or content that duplicates another submission.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct FlagInfo {
    /// Its name, such as `agreement-restricts`.
    pub flag: String,
    /// What it means.
    pub meaning: String,
    /// Whether it blocks clearance under the default rules, and is not waived.
    pub blocks: bool,
    /// The legal officer's reason, if it is waived.
    pub waiver: Option<String>,
    /// The answers that raise it.
    pub answers: Vec<String>,
    /// Up to 20 of the files that it is about.
    pub paths: Vec<String>,
    /// Other submissions that contain or contained these files, if the caller may read them.
    pub others: Vec<Uuid>,
}

/// A submission outside a case that contains the same content. Erasure blocks its clearance until a
/// legal officer waives the flag.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[doc(hidden)]
pub struct DuplicateInfo {
    /// The submission.
    pub submission: Uuid,
    /// Its program.
    pub program: String,
    /// The submission in the case that it shares files with.
    pub of: Uuid,
    /// How many files.
    pub files: usize,
    /// Whether it is cleared for any purpose now.
    pub cleared: bool,
}

/// Files that a contractor is about to submit, at most 500.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[doc(hidden)]
pub struct BannedQuestion {
    /// SHA-256 of each file, hex.
    pub sha256: Vec<String>,
    /// SHA-256 hashes of common files, such as licenses. These are banned only if a case lists them
    /// explicitly.
    #[serde(default)]
    pub common: Vec<String>,
}

/// Files that would be rejected.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[doc(hidden)]
pub struct BannedAnswer {
    /// SHA-256 of each, hex.
    pub banned: Vec<String>,
}

/// Why a ban is lifted.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[doc(hidden)]
pub struct LiftRequest {
    /// SHA-256 of the file, hex.
    pub sha256: String,
    /// One line of at most 120 characters; it is logged.
    pub reason: String,
}

/// A ban that was lifted.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[doc(hidden)]
pub struct Lifted {
    /// SHA-256 of the file, hex.
    pub lifted: String,
}

/// Most files in one question about bans.
#[doc(hidden)]
pub const FILES_ASKED_MAX: usize = 500;

/// Tells a contractor which file is banned, and what to do.
#[doc(hidden)]
pub fn ban_message(path: &str, sha256: attestry_proof::hash::Hash) -> String {
    format!(
        "{path} was erased in a takedown and cannot be submitted again. Leave it out, or ask a legal officer to \
         lift the ban on SHA-256 {sha256}"
    )
}
