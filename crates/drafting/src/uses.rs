//! The list of submissions in a usage record.

use attestry_proof::payload::{
    consumer::{MAX_NAMED, UsedMembers},
    fields::SubmissionId,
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
