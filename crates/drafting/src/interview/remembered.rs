//! A contractor's earlier answers, which are not asked for again.

use serde::Serialize;

use super::{
    questions::{Interview, Section},
    replies::Replies,
};

/// A contractor's earlier answers. They may be incomplete, for example after counsel added a question.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Remembered {
    /// The answers of [`Section::Profile`].
    pub profile: Replies,
    /// For each employer or client, the latest first: `party`, `party-name` and the answers of [`Section::Employer`].
    pub employers: Vec<Replies>,
}

impl Remembered {
    /// The answers about the employer or client that `replies` name.
    #[must_use]
    pub fn employer(&self, replies: &Replies) -> Option<&Replies> {
        let party =
            |it: &Replies| (it.get("party").to_owned(), it.get("party-name").to_lowercase());
        self.employers.iter().find(|known| party(known) == party(replies))
    }

    /// Adds the answers of a submission that is older than those added before.
    pub fn add(&mut self, interview: &Interview, replies: &Replies) {
        if self.profile.is_empty() {
            self.profile = interview.section_of(replies, Section::Profile);
        }
        if !replies.get("party").is_empty() && self.employer(replies).is_none() {
            let mut employer = interview.section_of(replies, Section::Employer);
            for id in ["party", "party-name"] {
                employer.set(id, replies.all(id));
            }
            self.employers.push(employer);
        }
    }
}
