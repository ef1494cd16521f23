//! The counts behind training-data summaries.

use uuid::Uuid;

use super::ReleaseRecord;
use crate::confidential::Answer;

/// The counts of the submissions that one release was the first to have. The service defines their encoding.
#[derive(Clone, Debug)]
pub struct StoredCounts {
    /// The submissions.
    pub members: Vec<u8>,
    /// Their counts.
    pub counts: Vec<u8>,
}

/// Counts that are written once.
pub trait AnswerCounts: Send + Sync {
    /// The oldest release that has none yet, of one program or of any.
    fn uncounted_release<'a>(
        &'a self,
        program: Option<&'a str>,
    ) -> Answer<'a, Option<ReleaseRecord>>;

    /// Those of a program's releases.
    fn counts<'a>(&'a self, program: &'a str) -> Answer<'a, Vec<StoredCounts>>;

    /// Stores those of a release, unless it already has some.
    fn keep_counts<'a>(&'a self, release: Uuid, counts: &'a StoredCounts) -> Answer<'a, ()>;
}
