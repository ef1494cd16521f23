//! The versions of a submission's task request and deliverable. An amendment that changes a side's files makes a new one.

use super::Evidence;
use crate::{
    cose::Subject,
    hash::Hash,
    manifest::{Manifest, Role},
    payload::{Payload, fields::SubmissionId},
};

/// One manifest of a pack, with its place in the history of its side.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Version<'a> {
    /// Its files.
    pub manifest: &'a Manifest,
    /// Its number from 1, in the order in which the side's manifests were first stated.
    pub number: usize,
    /// The entry that first states it; `None` if the pack has none.
    pub stated: Option<u64>,
    /// The entry that replaced it last; `None` for the current version.
    pub superseded: Option<u64>,
}

impl Version<'_> {
    /// The name of its manifest in `openings/` and of its folder in `files/`.
    #[must_use]
    pub fn folder(&self) -> String {
        let side = self.manifest.role().as_str();
        match self.superseded {
            None => side.to_owned(),
            Some(_) => format!("{side}-v{}", self.number),
        }
    }
}

impl Evidence {
    /// The position and commitment of each manifest statement about one side, in the order of the log.
    fn stated(&self, subject: SubmissionId, side: Role) -> Vec<(u64, Hash)> {
        let own = Subject::Submission(subject.0);
        let stated = self.payloads.iter().filter_map(|(at, payload)| {
            let Payload::Manifest(said) = payload else { return None };
            let is_own = self.statements.get(at)?.header().subject == own;
            (is_own && said.body().role == side).then_some((*at, said.body().commitment.0))
        });
        stated.collect()
    }

    /// The version that a manifest is.
    #[doc(hidden)]
    #[must_use]
    pub fn version_of<'a>(&self, subject: SubmissionId, manifest: &'a Manifest) -> Version<'a> {
        let (stated, own) = (self.stated(subject, manifest.role()), manifest.commitment());
        let first = stated.iter().position(|(_, commitment)| *commitment == own);
        let last = stated.iter().rposition(|(_, commitment)| *commitment == own);
        let mut earlier: Vec<Hash> = stated[..first.unwrap_or(0)].iter().map(|it| it.1).collect();
        earlier.sort_unstable();
        earlier.dedup();
        Version {
            manifest,
            number: earlier.len() + 1,
            stated: first.map(|first| stated[first].0),
            superseded: last.and_then(|last| stated.get(last + 1)).map(|(at, _)| *at),
        }
    }

    /// The pack's manifests in the order of its load file: the current ones, then the earlier ones by side and number.
    #[doc(hidden)]
    #[must_use]
    pub fn versions(&self, subject: SubmissionId) -> Vec<Version<'_>> {
        let mut all: Vec<Version<'_>> =
            self.manifests.iter().map(|manifest| self.version_of(subject, manifest)).collect();
        all.sort_by_key(|it| it.superseded.map(|_| (it.manifest.role().as_str(), it.number)));
        all
    }
}
