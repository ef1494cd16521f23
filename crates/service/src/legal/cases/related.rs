//! What other domains know about a case: its messages, duplicates and reported uses.

use std::collections::{BTreeMap, BTreeSet};

use attestry_platform::limits::USES_MAX;
use attestry_proof::{
    hash::Hash,
    payload::{
        access::{AccessAct, AccessObject, AccessPurpose, SessionMethod},
        case::CaseState,
        text::Line,
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::KeyRecord, notifications::outbox::MessageRecord, releases::uses::UsesOf,
};
use uuid::Uuid;

use crate::{
    ServiceError, boxed,
    clearance::duplicates::CaseDuplicate,
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
    },
    legal::LegalService,
    notifications::outbox::ALERTS,
    releases::uses::UseTold,
};

/// Submissions of a case whose duplicates are listed. Erasure flags the duplicates of all of them.
const LISTED_MAX: u32 = 200;

impl LegalService {
    /// The submissions whose IDs a notice gives, as far as the caller handles them. None once an officer has
    /// identified the content.
    #[boxed]
    pub async fn named_in_notice(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let record = self.case_for(caller, case).await?;
        if record.concerned.is_some() || record.state == CaseState::Closed {
            return Ok(Vec::new());
        }
        let mut named = self.submissions_meant(&record).await?;
        named.retain(|it| {
            self.kernel.handles_cases_of(caller, &it.program)
                || self.kernel.handles_all_programs(caller)
        });
        Ok(named.iter().map(|it| it.id).collect())
    }

    /// Submissions outside a case that have content which it is about, before and after the erasure, in the programs
    /// that the caller may know of.
    #[boxed]
    pub async fn duplicates_in_case(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<CaseDuplicate>, ServiceError> {
        self.case_for(caller, case).await?;
        let is_objection = self.clearance.is_objection(case).await?;
        let concerned = self.kernel.ledger.legal().concerned(case, None, LISTED_MAX).await?;
        let mut shared: BTreeMap<(Uuid, Uuid), BTreeSet<Hash>> = BTreeMap::new();
        let found = attestry_store::sets::in_sets(
            concerned.iter().map(|it| self.copies_outside(it, is_objection)),
        )
        .await;
        for (target, copies) in concerned.iter().zip(found) {
            let (of, copies) = (
                target.submission,
                match copies {
                    // Long file lists take turns, and may not all have had one.
                    Err(ServiceError::Busy) => {
                        Box::pin(self.copies_outside(target, is_objection)).await?
                    }
                    copies => copies?,
                },
            );
            let is_in_case =
                |id| concerned.iter().any(|it| it.submission == id && it.files.is_none());
            for (other, file) in copies.into_iter().filter(|(other, _)| !is_in_case(*other)) {
                shared.entry((of, other)).or_default().insert(file);
            }
        }
        let mut listed = Vec::new();
        for ((of, submission), files) in shared {
            let Some(record) = self.kernel.ledger.submission(submission).await? else { continue };
            let (is_cleared, program) = (!record.cleared.is_empty(), record.program);
            if !self.kernel.handles_all_programs(caller)
                && !self.kernel.handles_cases_of(caller, &program)
            {
                continue;
            }
            listed.push(CaseDuplicate { of, submission, program, files: files.len(), is_cleared });
        }
        Ok(listed)
    }

    async fn copies_outside(
        &self,
        target: &attestry_store::legal::ConcernedSubmission,
        is_objection: bool,
    ) -> Result<BTreeSet<(Uuid, Hash)>, ServiceError> {
        let submission = target.submission;
        let mut copies = match self.clearance.copies_to_list(target, is_objection).await {
            // The case must stay usable for its other submissions. An erasure stops at this one, and names it.
            Err(error) if error.is_damage() => {
                tracing::warn!(%submission, %error, "its copies cannot be searched for");
                BTreeSet::new()
            }
            // It is being erased at this moment, and its copies are flagged by now.
            Err(_) if self.clearance.is_destroyed(submission).await? => BTreeSet::new(),
            copies => copies?,
        };
        copies.extend(
            self.intake.flagged_for(submission).await?.iter().map(|it| (it.submission, it.sha256)),
        );
        Ok(copies)
    }

    /// Lifts the ban on a file, for an officer of the case that imposed it; for any legal officer if that is not
    /// known. Who did it and why is logged first, as an access to the record of the case or else of the program.
    #[boxed]
    pub async fn lift_ban(
        &self,
        caller: &KeyRecord,
        sha256: Hash,
        (reason, session): (&str, SessionMethod),
    ) -> Result<(), ServiceError> {
        self.kernel.authorize(
            Some(caller),
            Action::HandleCases,
            Thing::Program(&caller.program),
        )?;
        let malformed = |reason: String| ServiceError::Malformed { what: "reason", reason };
        Line::new(reason.trim()).map_err(|error| malformed(error.to_string()))?;
        let none = || ServiceError::NotFound { what: "ban on the file", id: sha256.to_hex() };
        let store = self.kernel.ledger.duplicates();
        let ban = store.bans(&self.intake.file_fingerprints(&[sha256]).await?).await?.pop();
        let ban = ban.ok_or_else(none)?;
        // A restore keeps the ban of a case that it loses.
        let case = match ban.case {
            Some(case) => self.kernel.ledger.legal().case(case).await?.map(|_| case),
            None => None,
        };
        let submitters = self.kernel.journal_facts().await?.submitters_of(ban.fingerprint);
        let elsewhere = || ServiceError::NotFound {
            what: "ban by your program on the file",
            id: sha256.to_hex(),
        };
        let refusal = |rule: &str, says: &str| {
            ServiceError::Forbidden(Box::new(crate::kernel::refusal::Refusal {
                action: Action::HandleCases,
                bundle: self.kernel.policies().digest(),
                rules: vec![rule.to_owned()],
                says: says.to_owned(),
            }))
        };
        // A file has one ban, however many programs have erased it.
        let is_unknown = submitters.erased.is_empty() && case.is_none();
        let mut programs = BTreeSet::new();
        for owner in if is_unknown { &submitters.originals } else { &submitters.erased } {
            programs.extend(self.kernel.ledger.key(*owner).await?.map(|key| key.program));
        }
        if !self.kernel.handles_all_programs(caller)
            && programs.iter().any(|it| *it != caller.program)
        {
            let says = "another program has banned this file too, so a legal officer of operations must lift the ban";
            return Err(if programs.contains(&caller.program) {
                refusal("lift-by-operations", says)
            } else {
                elsewhere()
            });
        }
        let record = match case.filter(|_| programs.len() <= 1) {
            Some(case) => match self.case_for(caller, case).await {
                Err(ServiceError::NotFound { .. }) if self.kernel.handles_all_programs(caller) => {
                    let says = "a case of another program banned this file, so a legal officer of that program must lift the ban";
                    return Err(refusal("lift-by-its-program", says));
                }
                Err(ServiceError::NotFound { .. }) => return Err(elsewhere()),
                record => record?.id,
            },

            None => self.identity.program(&caller.program).await?.id,
        };
        let holders = self.intake.holders(record, &[sha256], u32::MAX).await?;
        let mut interested = Vec::from_iter(holders.into_iter().map(|(holder, _)| holder));
        interested.extend(self.concerned_by(record).await?.iter().map(|it| it.submission));
        let mut is_own = self.owns_any(caller, &interested).await?;
        // A ban names only its first case, and a restore may lose submissions, so only the journal knows every submitter.
        for &owner in submitters.originals.union(&submitters.copies) {
            if let Some(owner) = self.kernel.ledger.key(owner).await? {
                is_own |= self.kernel.is_same_person(caller, &owner).await?;
            }
        }
        if is_own {
            let says = "you submitted this file or the work that its case is about, so another officer must lift the ban";
            return Err(refusal("lift-by-another-person", says));
        }
        let note = format!("Ban lifted {sha256}: {}", reason.trim());
        let note = Line::new(&note).map_err(|_| malformed("use at most 120 characters".into()))?;
        let stated = Stated { purpose: Some(AccessPurpose::Case), note: Some(note), session };
        self.kernel
            .note_access(caller, record, (AccessAct::View, AccessObject::Record), &stated)
            .await?;
        self.clearance.lift(ban.fingerprint, sha256).await
    }
}

/// Most messages shown.
const MESSAGES_MAX: u32 = 1_000;

impl LegalService {
    /// Messages to the parties of a case, for the officers who handle it: when and with what success, not to whom.
    ///
    /// # Errors
    /// As [`crate::Service::case`].
    #[boxed]
    pub async fn messages_about_case(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<MessageRecord>, ServiceError> {
        self.case_for(caller, case).await?;
        let mut messages = self.kernel.ledger.outbox().about(case, MESSAGES_MAX).await?;
        messages.retain(|message| !ALERTS.contains(&message.occasion.as_str()));
        Ok(messages)
    }

    /// Runs that used something which a case concerns, newest first: a page of those stated before `before`.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] also where the caller does not handle it, or a failing store or vault.
    #[boxed]
    pub async fn uses_in_case(
        &self,
        caller: &KeyRecord,
        case: Uuid,
        before: LeafIndex,
    ) -> Result<Vec<UseTold>, ServiceError> {
        self.case_for(caller, case).await?;
        let (mut runs, mut before) = (Vec::new(), before);
        while runs.len() < USES_MAX as usize {
            let page =
                self.kernel.ledger.uses().uses(UsesOf::Case(case), None, before, USES_MAX).await?;
            let Some(last) = page.last() else { break };
            before = last.index;
            let page = self.releases.tell_uses(page).await?;
            runs.extend(Box::pin(self.runs_on_content(case, page)).await?);
        }
        runs.truncate(USES_MAX as usize);
        Ok(runs)
    }

    /// The same page, with each run's exceptions and with whether it included the content of the case.
    #[boxed]
    #[doc(hidden)]
    pub async fn use_details_in_case(
        &self,
        caller: &KeyRecord,
        case: Uuid,
        before: LeafIndex,
    ) -> Result<Vec<attestry_api::releases::uses::UseDetails>, ServiceError> {
        let (uses, mut members) =
            (self.uses_in_case(caller, case, before).await?, std::collections::HashMap::new());
        for release in std::collections::BTreeSet::from_iter(uses.iter().map(|it| it.release.id)) {
            let store = self.kernel.ledger.recipients();
            members.insert(release, store.concerned_in(case, release, u32::MAX).await?);
        }
        self.releases.use_details_for(&uses, &members).await
    }
}
