//! Bans files again whose erasure or quarantine a restore lost together with the files, and lifts bans again.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use attestry_proof::{
    hash::Hash,
    payload::{fields::Digest, flags::Flag},
    size::LeafIndex,
};
use attestry_store::clearance::duplicates::TextBan;
use uuid::Uuid;

use super::{outcome::Doubtful, quarantines::LastQuarantine};
use crate::{
    Service, ServiceError,
    kernel::safeguards::{
        Safeguard,
        record::{Banned, Lifted},
    },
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

    /// Lifts the bans whose last change lifted them, with the flags on exact copies, and returns their number. Call it
    /// after repeating the erasures, which ban their files again.
    pub(super) async fn replay_lifts(
        &self,
        changes: &[BanChange<'_>],
    ) -> Result<u64, ServiceError> {
        let mut lifted = BTreeSet::<Hash>::new();
        let mut sources = BTreeMap::<Hash, BTreeSet<Uuid>>::new();
        for change in changes {
            match *change {
                BanChange::Banned(ban) => {
                    for file in &ban.files {
                        lifted.remove(&file.0);
                        sources.entry(file.0).or_default().insert(ban.submission.0);
                    }
                }
                BanChange::Lifted(Lifted { file }) => {
                    lifted.insert(file.0);
                }
            }
        }
        let store = self.kernel.ledger.duplicates();
        let bans = store.bans(&Vec::from_iter(lifted)).await?;
        for ban in &bans {
            let mut copies = Vec::new();
            for source in sources.remove(&ban.fingerprint).unwrap_or_default() {
                for flagged in self.intake.flagged_for(source).await? {
                    if flagged.flag == Flag::ErasedContent
                        && self.intake.file_fingerprints(&[flagged.sha256]).await?
                            == [ban.fingerprint]
                    {
                        copies.push(flagged);
                    }
                }
            }
            self.intake.unflag(copies).await?;
            // A repeated erasure has journaled the ban again.
            let record = Safeguard::Lifted(Lifted { file: Digest(ban.fingerprint) });
            Safeguard::append_to(self.kernel.log.journal(), &[record])?;
            store.lift(ban.fingerprint, &[]).await?;
        }
        Ok(bans.len() as u64)
    }
}
