//! The copies of a case's content in other submissions, and who may know of them.
//!
//! A copy in another program is referred to that program's officers. No one else learns whether there is one, except the
//! officers of `operations`.

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::{hash::Hash, payload::flags::Flag};
use attestry_store::{ledger::KeyRecord, legal::ConcernedSubmission, sets::try_in_sets};
use uuid::Uuid;

use crate::{
    ServiceError, boxed,
    kernel::authorize::{Action, Thing},
    legal::LegalService,
};

/// The programs in which a reader may know of copies.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Programs {
    /// Those of the submissions that the case lists.
    Listed,
    All,
}

impl LegalService {
    pub(super) fn programs_for(&self, officer: &KeyRecord) -> Programs {
        if self.kernel.handles_all_programs(officer) { Programs::All } else { Programs::Listed }
    }

    pub(super) async fn programs_of(
        &self,
        submissions: &[Uuid],
    ) -> Result<BTreeSet<String>, ServiceError> {
        Ok(self.kernel.records_of(submissions).await?.into_iter().map(|it| it.program).collect())
    }

    /// The submissions outside a case that have or had a copy of some of its content, with the files where those are known.
    pub(super) async fn known_copies(
        &self,
        case: Uuid,
        originals: &[ConcernedSubmission],
        programs: Programs,
    ) -> Result<Vec<ConcernedSubmission>, ServiceError> {
        let mut copies: BTreeMap<Uuid, Vec<Hash>> = BTreeMap::new();
        // A flag names one original and ends with its file, so it misses the copies under two claims and the erased ones.
        let journal = self.kernel.journal_facts().await?.copies_in(case);
        for original in originals {
            for copy in journal.get(&original.submission).into_iter().flatten() {
                copies.entry(*copy).or_default();
            }
        }
        let flagged =
            try_in_sets(originals.iter().map(|it| self.intake.flagged_for(it.submission))).await?;
        for (original, flagged) in originals.iter().zip(flagged) {
            // A duplicate may share only files that the case does not list.
            for file in
                flagged.iter().filter(|it| it.flag != Flag::Duplicate || original.files.is_none())
            {
                copies.entry(file.submission).or_default().push(file.sha256);
            }
        }
        if copies.is_empty() {
            return Ok(Vec::new());
        }
        let listed = Vec::from_iter(self.concerned_by(case).await?.iter().map(|it| it.submission));
        for id in &listed {
            copies.remove(id);
        }
        let own = self.programs_of(&listed).await?;
        let mut known = Vec::new();
        for record in self.kernel.records_of(&Vec::from_iter(copies.keys().copied())).await? {
            if programs == Programs::All || own.contains(&record.program) {
                let files = copies.remove(&record.id).filter(|files| !files.is_empty());
                known.push(ConcernedSubmission { submission: record.id, files });
            }
        }
        Ok(known)
    }

    pub(crate) async fn is_any_claimed(&self, files: &[Hash]) -> Result<bool, ServiceError> {
        self.clearance.is_any_claimed(files).await
    }

    /// The submissions in an officer's program that have a copy of content which is claimed in another program, and that no
    /// case of their own has taken up.
    #[boxed]
    pub async fn referred_copies(&self, officer: &KeyRecord) -> Result<Vec<Uuid>, ServiceError> {
        self.kernel.authorize(
            Some(officer),
            Action::HandleCases,
            Thing::Program(&officer.program),
        )?;
        let mut copies = BTreeSet::new();
        for referral in self.kernel.ledger.scope().referrals().await? {
            if referral.program == officer.program
                && !self.owns_any(officer, &[referral.copy]).await?
            {
                copies.insert(referral.copy);
            }
        }
        Ok(copies.into_iter().collect())
    }

    /// Tells each program's officers once of each copy that is referred to them. The e-mail names neither the claim nor its program.
    pub(super) async fn announce_referrals(&self) -> Result<(), ServiceError> {
        let mut referrals = self.kernel.ledger.scope().referrals().await?;
        referrals.retain(|it| !it.is_announced);
        if referrals.is_empty() {
            return Ok(());
        }
        let notices = self.kernel.ledger.notices();
        for officer in self.staff(notices).await?.officers {
            let Some(person) = officer.person else { continue };
            let mut alerts = BTreeSet::new();
            for referral in referrals.iter().filter(|it| it.program == officer.program) {
                if !self.owns_any(&officer, &[referral.copy]).await? {
                    alerts.insert((referral.copy, officer.key.thumbprint(), "referral".to_owned()));
                }
            }
            if alerts.is_empty() {
                continue;
            }
            let body = format!(
                "Work in your program has a copy of content to which a third party has made a claim. Check who has received \
                 it, and decide whether to open a case:\n\n{}\n\nThis is an automated message from {}.\n",
                crate::notifications::members::link_in(&officer.program, "/cases#referred"),
                self.kernel.log.origin()
            );
            let text = ("A copy of claimed content is in your program".to_owned(), body);
            let message =
                self.notifications.message_to(person, person, "copy-referred", text).await?;
            notices.note_alerts(&Vec::from_iter(alerts), message).await?;
        }
        Ok(())
    }
}
