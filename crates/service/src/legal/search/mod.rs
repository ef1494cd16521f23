//! Finding submissions by what is sealed: words of what was stated, names of files, files themselves, and
//! words in files.
//!
//! Words, digests and sketches are found in the index that `intake` makes from the log and the files, a little
//! after them, and can make again at any time. Excerpts are looked for when somebody asks. Whoever is shown that
//! a submission has something in it has been shown something sealed: that is logged.

mod content;
mod excerpt;
mod failures;
mod find;
pub(super) mod item_reads;
mod items;
mod mentions;
mod names;
mod query;
mod suggestions;
mod unspaced;

pub use self::find::{Found, LookedFor, Place, Searched, findable_states};
pub(super) use self::query::{alternatives, require_words};
#[doc(hidden)]
pub use self::{
    content::{ContentSearched, Snippet},
    failures::ReaderFailure,
    items::{FoundItem, FoundItems},
};
use super::LegalService;
use crate::{ServiceError, boxed};

impl LegalService {
    /// Indexes the next page of the log; answers whether there is more.
    #[boxed]
    pub async fn follow_log(&self) -> Result<bool, ServiceError> {
        self.intake.follow_log().await
    }
}
pub(super) use self::mentions::Resemblance;
