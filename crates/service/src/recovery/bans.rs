//! Bans files again whose erasure or quarantine a restore lost together with the files.

use std::collections::{HashMap, HashSet};

use attestry_proof::{hash::Hash, size::LeafIndex};
use attestry_store::clearance::duplicates::TextBan;
use uuid::Uuid;

use super::Doubtful;
use crate::{Service, ServiceError, kernel::safeguards::Safeguard};

impl Service {
    /// Applies the journaled bans that were not lifted. A claim on lost work becomes a ban, since nothing is left to
    /// compare copies with, and the copies that were known become doubtful.
    pub(super) async fn ban_again(
        &self,
        records: &[Safeguard],
        restored: LeafIndex,
        doubtful: &mut Doubtful,
    ) -> Result<(), ServiceError> {
        let Some(store) = self.intake.duplicates() else { return Ok(()) };
        let (mut lifted, quarantined) = (HashSet::<Hash>::new(), last_quarantines(records));
        for record in records.iter().rev() {
            if let Safeguard::Lifted { file } = record {
                lifted.insert(file.0);
            }
            let Safeguard::Banned { case, submission, is_claim, files, texts, copies } = record
            else {
                continue;
            };
            let is_lost = self
                .kernel
                .ledger
                .submission(submission.0)
                .await?
                .is_none_or(|it| it.opened >= restored);
            let stands =
                quarantined.get(&case.0).is_some_and(|listed| listed.contains(&submission.0));
            if *is_claim && !(is_lost && stands) {
                continue;
            }
            let files = Vec::from_iter(
                files.iter().map(|file| file.0).filter(|file| !lifted.contains(file)),
            );
            let is_new = store.bans(&files).await?.len() < files.len();
            doubtful.submissions.extend(copies.iter().filter(|_| is_lost && is_new).map(|id| id.0));
            store.ban(case.0, &files).await?;
            let texts = texts.iter().filter(|(file, _)| !lifted.contains(&file.0));
            let texts = texts.map(|(file, marks)| TextBan {
                fingerprint: file.0,
                submission: submission.0,
                marks: marks.clone(),
            });
            store.ban_texts(&Vec::from_iter(texts)).await?;
        }
        Ok(())
    }
}

/// What each case quarantined last.
fn last_quarantines(records: &[Safeguard]) -> HashMap<Uuid, HashSet<Uuid>> {
    let (mut entries, mut listed) = (HashMap::new(), HashMap::<Uuid, HashSet<Uuid>>::new());
    for record in records {
        let Safeguard::Quarantine { leaf, case, submissions, .. } = record else { continue };
        let own = listed.entry(case.0).or_default();
        if entries.insert(case.0, leaf.0) != Some(leaf.0) {
            own.clear();
        }
        own.extend(submissions.iter().map(|id| id.0));
    }
    listed
}
