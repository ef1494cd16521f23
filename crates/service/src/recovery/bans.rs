//! Bans files again whose erasure or quarantine a restore lost together with the files.

use std::collections::HashSet;

use attestry_proof::{hash::Hash, size::LeafIndex};
use attestry_store::clearance::duplicates::TextBan;

use super::{Doubtful, journal::last_quarantines};
use crate::{Service, ServiceError, kernel::safeguards::Safeguard};

impl Service {
    /// Applies the journaled bans that were not lifted. A claim on lost files becomes a ban, since nothing is left to
    /// compare copies with, and the copies that were known become doubtful.
    pub(super) async fn ban_again(
        &self,
        records: &[Safeguard],
        restored: LeafIndex,
        doubtful: &mut Doubtful,
    ) -> Result<(), ServiceError> {
        let store = self.kernel.ledger.duplicates();
        let (mut lifted, quarantined) = (HashSet::<Hash>::new(), last_quarantines(records));
        for record in records.iter().rev() {
            if let Safeguard::Lifted { file } = record {
                lifted.insert(file.0);
            }
            let Safeguard::Banned { case, submission, claim, files, texts, copies, .. } = record
            else {
                continue;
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
