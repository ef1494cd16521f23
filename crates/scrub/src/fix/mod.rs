//! Makes a copy of a file without what can be removed safely: metadata, comments, revisions, hidden
//! parts, thumbnails, and what black boxes cover. The original is never changed.
//!
//! What a fixer does not know it leaves as it is; a scan of the copy says what remains.

mod blackout;
mod copier;
mod git;
mod history;
mod job;
mod mail;
mod odf;
mod office;
mod ooxml;
mod outlook;
mod pdf;
mod picture;
mod tar;
mod text;
mod verify;
mod zip;

use serde::Serialize;

pub use self::copier::{Copied, Copier};
pub use self::git::{FixedFiles, fix_files};
pub(crate) use self::job::Job;
pub(crate) use self::office::formula;
pub(crate) use self::pdf::pictures_on;
use crate::finding::Channel;
use crate::limits::{Budget, Limits};
use crate::report::Reason;

/// A copy of a file and what is gone from it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fixed {
    /// The copy.
    pub bytes: Vec<u8>,
    /// What was removed, in the order of the file.
    pub removed: Vec<Removed>,
}

/// Something that the copy does not have any more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Removed {
    /// Names from the outermost file inwards.
    pub path: Vec<String>,
    /// Part of a compound document.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub part: Option<String>,
    /// What kind of thing.
    pub channel: Channel,
    /// How many.
    pub count: u64,
}

/// Makes a copy of a file without what can be removed safely.
///
/// # Errors
/// A reason, where the file cannot be taken apart and put together again; then there is no copy.
pub fn fix(name: &str, bytes: &[u8], limits: Limits) -> Result<Fixed, Reason> {
    let mut job = Job::new(Budget::new(limits));
    let bytes = job.file(&[name.to_owned()], bytes)?.into_owned();
    Ok(Fixed { bytes, removed: job.into_removed()? })
}

/// What a copy does with hidden sheets, rows and columns that visible content depends on, and with filtered rows.
/// Other hidden cells are always removed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Hidden {
    /// They stay hidden, so every formula keeps its result.
    #[default]
    Keep,
    /// They become visible.
    Unhide,
    /// They are removed, and formulas that read them become their last results.
    Remove,
}

/// Something that the user should know about a copy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Note {
    /// Names from the outermost file inwards.
    pub path: Vec<String>,
    /// What it means for the work.
    pub effect: Effect,
    /// A stable name for the kind of note, such as `formulas-lost`.
    pub code: &'static str,
    /// A plain sentence. It may name sheets and files of the original.
    pub message: String,
}

/// What a [`Note`] means for the work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Effect {
    /// The file cannot be copied safely, so there is no copy.
    Refused,
    /// Part of the work is missing from the copy.
    Lost,
    /// The copy looks or behaves differently.
    Changed,
    /// Something hidden stays, because the work depends on it.
    Kept,
}
