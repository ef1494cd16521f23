//! Bans files again whose erasure or quarantine a restore lost together with the files.

use std::collections::{BTreeMap, HashSet};

use attestry_proof::{hash::Hash, size::LeafIndex};
use attestry_store::clearance::duplicates::TextBan;
use uuid::Uuid;

use super::{outcome::Doubtful, quarantines::LastQuarantine};
use crate::{
    Service, ServiceError,
    kernel::safeguards::record::{Banned, Lifted},
};

/// Both kinds share one list, because lifting a ban cancels only the bans before it.
pub(super) enum BanChange<'a> {
    Banned(&'a Banned),
    Lifted(&'a Lifted),
}

impl Service {
    /// Applies the journaled bans that were not lifted. A claim on lost files becomes a ban, since nothing is left to
    /// compare copies with, and the copies that were known become doubtful.
    pub(super) async fn replay_bans(
        &self,
        changes: &[BanChange<'_>],
        quarantined: &BTreeMap<Uuid, LastQuarantine>,
        restored: LeafIndex,
        doubtful: &mut Doubtful,
    ) -> Result<(), ServiceError> {
        let store = self.kernel.ledger.duplicates();
        let mut lifted = HashSet::<Hash>::new();
        for change in changes.iter().rev() {
            let Banned { case, submission, claim, files, texts, copies, .. } = match *change {
                BanChange::Banned(ban) => ban,
                BanChange::Lifted(Lifted { file }) => {
                    lifted.insert(file.0);
                    continue;
                }
            };
            let (id, mut left_out) = (submission.0, lifted.clone());
            let is_lost =
                self.kernel.ledger.submission(id).await?.is_none_or(|it| it.opened >= restored);
            if let Some(ground) = claim {
                if !doubtful.submissions.contains(&id)
                    || quarantined.get(&case.0).is_none_or(|last| !last.submissions.contains(&id))
                {
                    continue;
                }
                doubtful.grounds.entry(id).or_insert_with(|| ground.clone());
                // The case that suspends the submission again blocks copies of the files that are still there.
                if !is_lost {
                    left_out.extend(
                        self.intake
                            .file_fingerprints(&self.kernel.vault.content_of(id).await?.0)
                            .await?,
                    );
                }
            }
            let files = Vec::from_iter(
                files.iter().map(|file| file.0).filter(|file| !left_out.contains(file)),
            );
            let is_new = store.bans(&files).await?.len() < files.len();
            doubtful.submissions.extend(
                copies.iter().filter(|_| is_new && (is_lost || claim.is_some())).map(|copy| copy.0),
            );
            store.ban(case.0, &files).await?;
            let texts = texts.iter().filter(|(file, _)| !left_out.contains(&file.0));
            let texts = texts.map(|(file, marks)| TextBan {
                fingerprint: file.0,
                submission: id,
                marks: marks.clone(),
            });
            store.ban_texts(&Vec::from_iter(texts)).await?;
        }
        Ok(())
    }
}
