//! Finding content in a release by its hash. Only the lists are read, not the release's own files.

use std::collections::HashSet;

use attestry_proof::hash::Hash;
use attestry_proof::release::MemberOpenings;
use attestry_proof::size::LeafIndex;
use uuid::Uuid;

use super::{Pairs, findings};
use crate::release::lists::Found;
use crate::release::tally::Tally;
use crate::release::{ReleaseFault, ReleaseFinding, place_in};

/// A file that the release commits to.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Place {
    /// Hash of its content.
    pub sha256: Hash,
    /// The member that has it.
    pub submission: Uuid,
    /// Where it is in the directory.
    pub path: String,
    /// Why the member may not be used; empty if it may.
    pub findings: Vec<ReleaseFinding>,
}

impl Pairs {
    /// Position of the release in the log.
    #[must_use]
    pub const fn index(&self) -> LeafIndex {
        self.index
    }

    /// Every file with one of these hashes among the members that were not read yet.
    ///
    /// # Errors
    /// A list cannot be read, or is not the one that the release commits to.
    #[doc(hidden)]
    pub fn find(&mut self, wanted: &HashSet<Hash>) -> Result<Vec<Place>, ReleaseFault> {
        let unreadable = |(name, source)| ReleaseFault::Unreadable { name, source };
        let mut places = Vec::new();
        let Some(mut lists) = self.lists.take() else { return Ok(places) };
        loop {
            let tally = Tally::default();
            let next = lists.next(&self.words, &tally, &self.progress).map_err(unreadable)?;
            let Some(found) = next else { return Ok(places) };
            let found = self.require(&lists, found).map_err(unreadable)?;
            places.extend(self.places_in(&found, wanted, tally)?);
        }
    }

    fn places_in(
        &self,
        found: &Found,
        wanted: &HashSet<Hash>,
        tally: Tally,
    ) -> Result<Vec<Place>, ReleaseFault> {
        let submission = found.member.submission;
        let invalid = |source| ReleaseFault::Openings { submission: Some(submission), source };
        let openings = MemberOpenings::parse_line(&found.openings).map_err(invalid)?;
        openings.check(&found.member).map_err(invalid)?;
        let mut places = Vec::new();
        for side in [&openings.request, &openings.deliverable] {
            for file in side.files().iter().filter(|file| wanted.contains(&file.sha256)) {
                let path = place_in(&self.folder, submission, side.role(), &file.path);
                places.push(Place { sha256: file.sha256, submission, path, findings: Vec::new() });
            }
        }
        if places.is_empty() {
            return Ok(places);
        }
        if let Some(finding) = self.words.against(submission) {
            tally.add(finding);
        }
        if let Some(judge) = self.scan(&tally).judge {
            judge.judge(
                &found.member,
                &crate::release::scan::attested(found),
                self.handling.is_strict,
                &tally,
            );
        }
        let (mut against, id) = (findings(tally), Some(submission.to_string()));
        against.retain(|finding| finding.submission == id);
        places.iter_mut().for_each(|place| place.findings.clone_from(&against));
        Ok(places)
    }
}
