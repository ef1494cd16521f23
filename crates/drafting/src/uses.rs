//! What a usage record says: its submissions, its date, and the clauses that it cannot affirm.

use attestry_proof::payload::{
    consumer::{MAX_NAMED, RunKind, UsedMembers},
    fields::{SubmissionId, Timestamp},
    text::ValueError,
};

/// Why a list of submissions is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NamedError {
    /// A line is not an ID.
    #[error("line {line}: {reason}")]
    Line {
        /// Counted from 1.
        line: usize,
        /// What is wrong with it.
        reason: ValueError,
    },
    /// The list is empty.
    #[error("it lists no submissions")]
    Nothing,
    /// More than fit into a statement.
    #[error(
        "it lists {found} submissions, but the limit is {MAX_NAMED}; omit the list to record \
         that the run used the whole release"
    )]
    TooMany {
        /// How many.
        found: usize,
    },
}

/// Parses the submissions that a run used, one ID per line.
///
/// # Errors
/// [`NamedError`].
pub fn named_members(text: &str) -> Result<UsedMembers, NamedError> {
    let mut named: Vec<SubmissionId> = Vec::new();
    for (at, line) in text.lines().enumerate().filter(|(_, line)| !line.trim().is_empty()) {
        let id = line.trim().parse();
        named.push(id.map_err(|reason| NamedError::Line { line: at + 1, reason })?);
    }
    named.sort_unstable_by_key(|id| id.0);
    named.dedup();
    match named.len() {
        0 => Err(NamedError::Nothing),
        found if found > MAX_NAMED => Err(NamedError::TooMany { found }),
        _ => Ok(UsedMembers::Only(named)),
    }
}

/// The clause that the release was used for its purpose.
#[doc(hidden)]
pub const PURPOSE_CLAUSE: &str = "purpose";
/// The clause that recalled submissions had been removed.
#[doc(hidden)]
pub const RECALLS_CLAUSE: &str = "current";
/// How far the clocks of a lab and of the service may differ.
const CLOCK_SKEW_S: i64 = 300;

/// Why a release cannot have been used at a time.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ImpossibleDate {
    /// It has not come yet.
    #[error("it is in the future")]
    Future,
    /// The release was created later, at this time.
    #[error("the release was only created at {0}")]
    BeforeRelease(Timestamp),
}

/// Checks the time of a use against that of the release's creation.
///
/// # Errors
/// [`ImpossibleDate`].
#[doc(hidden)]
pub fn check_date(
    used_at: Timestamp,
    created_at: Timestamp,
    now: Timestamp,
) -> Result<(), ImpossibleDate> {
    if used_at.unix_seconds() > now.unix_seconds() + CLOCK_SKEW_S {
        Err(ImpossibleDate::Future)
    } else if used_at.unix_seconds() < created_at.unix_seconds() - CLOCK_SKEW_S {
        Err(ImpossibleDate::BeforeRelease(created_at))
    } else {
        Ok(())
    }
}

/// What is known against the clauses of a usage record.
#[doc(hidden)]
#[derive(Clone, Copy, Debug)]
pub struct Departures<'a> {
    /// What the release is for.
    pub purpose: &'a str,
    /// What the run did.
    pub kind: RunKind,
    /// How many of the listed submissions were restricted at the time of use.
    pub restricted: u64,
    /// Whether the lab says that the run included such work.
    pub included_recalled: bool,
}

impl Departures<'_> {
    /// The clauses that the record contradicts, each with the text of its exception.
    #[must_use]
    pub fn exceptions(self) -> Vec<(&'static str, String)> {
        let Self { purpose, kind, restricted, included_recalled } = self;
        let mut exceptions = Vec::new();
        if purpose != kind.as_str() {
            exceptions.push((
                PURPOSE_CLAUSE,
                format!("The release is for {purpose}, but was used for {kind}."),
            ));
        }
        if restricted > 0 {
            let text = format!(
                "{restricted} of the submissions used had been suspended, recalled or superseded."
            );
            exceptions.push((RECALLS_CLAUSE, text));
        } else if included_recalled {
            let text =
                "The run included submissions that had been suspended, recalled or superseded.";
            exceptions.push((RECALLS_CLAUSE, text.to_owned()));
        }
        exceptions
    }
}
