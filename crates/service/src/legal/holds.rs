//! Holds: content that nobody destroys until a legal officer says so.

use std::{collections::BTreeSet, time::Duration};

use attestry_platform::cause::Cause;
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{
        Payload,
        fields::SubmissionId,
        hold::{HeldByQuery, Hold, HoldRelease, HoldScope, MAX_HELD},
        text::Passage,
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::{Effect, KeyRecord, Precondition},
    legal::{Held, HoldRecord, custodians::CustodianChange},
};
use uuid::Uuid;

use super::{
    LegalService,
    cases::ids_in,
    custodian_status::CustodianTold,
    search::{Found, LookedFor, alternatives, require_words},
};
use crate::{
    Rejection, ServiceError, boxed,
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
        case_access::OPERATIONS,
        judgement::Judgement,
        own_ids::require_own_id,
        read::no_submission,
        refusal::Refusal,
    },
    releases::no_release,
};

/// Most holds of one answer.
const HOLDS_MAX: u32 = 50;
/// How a hold on what a person has begins, in place of keywords.
const KEPT_BY: &str = "everything the key ";

/// A hold, with what was said when it was placed.
#[derive(Clone, Debug)]
pub struct HoldTold {
    /// Where it stands.
    pub record: HoldRecord,
    /// Who placed it.
    pub officer: Thumbprint,
    /// Leaf hash of the statement that placed it: whoever acknowledges it names that.
    pub placed: Hash,
    /// What was said; `None` if that was erased.
    pub said: Option<Hold>,
    /// Those whom it names, as far as the caller is shown them.
    pub custodians: Vec<CustodianTold>,
}

/// What a hold says of a search for everything that somebody has.
#[must_use]
pub fn what_somebody_has(key: Thumbprint) -> String {
    format!("{KEPT_BY}{key} submitted or downloaded in a release")
}

/// The keywords by which a hold covers later submissions, if it has any.
#[doc(hidden)]
#[must_use]
pub fn keywords_of(scope: &HoldScope) -> Option<&str> {
    let HoldScope::Query(found) = scope else { return None };
    Some(found.query.as_str()).filter(|query| !query.starts_with(KEPT_BY))
}

/// The custodian whose content a hold covers, if it is of that kind.
pub(super) fn keeper_of(scope: &HoldScope) -> Option<Thumbprint> {
    let HoldScope::Query(found) = scope else { return None };
    Thumbprint::from_base64url(found.query.as_str().strip_prefix(KEPT_BY)?.split(' ').next()?)
}

/// The one program that a hold of this program covers; `None` for `operations`, whose holds span all.
#[doc(hidden)]
#[must_use]
pub fn programs_of(program: &str) -> Option<&str> {
    (program != OPERATIONS).then_some(program)
}

/// Which holds are listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Holds {
    /// Those of the caller's program for its legal officers, and for others those that name them.
    Visible,
    /// Those that name the caller.
    NamingCaller,
}

impl LegalService {
    pub(crate) async fn judge_hold(
        &self,
        key: &KeyRecord,
        said: &Hold,
    ) -> Result<Judgement, Rejection> {
        require_own_id("hold", said.hold.0)?;
        let program = said.program.as_str();
        self.kernel.authorize(Some(key), Action::PlaceHold, Thing::Program(program))?;
        self.identity.program(program).await?;
        let mut facts = Vec::new();
        let on = match &said.scope {
            HoldScope::Program => Held::Program,
            HoldScope::Contractor(owner) => {
                let record = self.key_to_hold(key, program, owner.0).await?;
                let thumbprint = record.key.thumbprint();
                facts.push(Precondition::Key { thumbprint, version: record.version });
                Held::Contractor(thumbprint)
            }
            HoldScope::Release(version) => {
                let version = version.as_str();
                let release = self.kernel.ledger.releases().release(program, version).await?;
                Held::Release(release.ok_or_else(|| no_release(program, version))?.id)
            }
            HoldScope::Submissions(_) | HoldScope::Query(_) => {
                if let Some(query) = keywords_of(&said.scope)
                    && said.scope.submissions().is_empty()
                {
                    // Otherwise it could never match anything.
                    require_words(&alternatives(query)?)?;
                }
                let mut named = Vec::new();
                for id in said.scope.submissions() {
                    if self.is_waiting_draft(program, id.0).await? {
                        named.push(id.0);
                        continue;
                    }
                    let record = match programs_of(program) {
                        None => self.kernel.ledger.submission(id.0).await?,
                        Some(program) => {
                            let read =
                                self.kernel.submission_for(key, Action::ReadSubmission, id.0);
                            Some(read.await?.0).filter(|record| record.program == program)
                        }
                    };
                    let record = record.ok_or_else(|| no_submission(id.0))?;
                    if record.lifecycle().has_content() {
                        facts.push(Precondition::NotOrdered { submission: id.0 });
                    } else if keeper_of(&said.scope).is_none() {
                        // Only a custodian's copies are left to preserve.
                        return Err(ServiceError::Erased { submission: id.0 }.into());
                    }
                    named.push(id.0);
                }
                Held::Submissions(named)
            }
        };
        if self.kernel.ledger.legal().hold(said.hold.0).await?.is_some() {
            let reason = "there is a hold with this id; choose a new one".into();
            return Err(ServiceError::Malformed { what: "hold", reason }.into());
        }
        self.kernel.require_unused_id("hold", said.hold.0).await?;
        // Refuses those whom the officer cannot name; they are told with the statement.
        self.custodians_of(Some(key), said).await?;
        let program = program.to_owned();
        Ok((facts, vec![Effect::PlaceHold { hold: said.hold.0, program, on }]))
    }

    /// The newest key in the place of this one, if the officer's hold in `program` may be on its holder.
    pub(super) async fn key_to_hold(
        &self,
        officer: &KeyRecord,
        program: &str,
        key: Thumbprint,
    ) -> Result<KeyRecord, ServiceError> {
        let record = self.identity.latest_key(key).await?;
        if program != OPERATIONS {
            self.kernel.authorize(
                Some(officer),
                Action::PlaceHold,
                Thing::Program(&record.program),
            )?;
        }
        Ok(KeyRecord::clone(&record))
    }

    /// Tells the ledger, before a hold is logged, if it only preserves.
    pub(crate) async fn note_effect_of_hold(
        &self,
        payload: &Payload,
        leaf: Hash,
    ) -> Result<(), ServiceError> {
        if !payload.preserves_only() {
            return Ok(());
        }
        if self.kernel.ledger.coverage().intend_preservation(leaf).await? {
            return Ok(());
        }
        let reason = "this database cannot keep a hold that only preserves".into();
        Err(ServiceError::Malformed { what: "hold", reason })
    }

    /// Whether a hold preserves content without suspending its use.
    #[boxed]
    pub async fn preserves_only(&self, hold: &HoldTold) -> Result<bool, ServiceError> {
        let payload = self.kernel.payload_of(hold.record.id, hold.record.placed).await?;
        let Some((bytes, sealed)) = payload else { return Ok(false) };
        Ok(Payload::parse(&bytes, sealed)?.preserves_only())
    }

    /// Who released a hold, and why; `None` while it is active, or once the statement is erased.
    #[boxed]
    pub async fn hold_released_by(
        &self,
        officer: &KeyRecord,
        hold: Uuid,
    ) -> Result<Option<(Thumbprint, String)>, ServiceError> {
        let Some(index) = self.hold_of_officer(officer, hold).await?.released else {
            return Ok(None);
        };
        let Some((bytes, sealed)) = self.kernel.payload_of(hold, index).await? else {
            return Ok(None);
        };
        let Payload::HoldRelease(said) = Payload::parse(&bytes, sealed)? else { return Ok(None) };
        Ok(Some((
            Thumbprint(self.kernel.entry(index).await?.issuer),
            said.body().reason.to_string(),
        )))
    }

    /// Whether this is a portal draft of the program that is not a submission yet.
    async fn is_waiting_draft(&self, program: &str, id: Uuid) -> Result<bool, ServiceError> {
        let draft = self.kernel.destroyer().portal_draft(id).await?;
        let is_covered = |of: &str| programs_of(program).is_none_or(|program| program == of);
        Ok(draft
            .is_some_and(|draft| draft.id == id && is_covered(&draft.program) && !draft.is_erased)
            && self.kernel.ledger.submission(id).await?.is_none())
    }

    /// Everything that a search finds now, for a hold to name; `query` says in words what was looked for.
    ///
    /// # Errors
    /// Those of [`crate::Service::search_sealed`]; [`ServiceError::Malformed`] if more was found than one
    /// hold can name.
    #[boxed]
    pub async fn found_to_hold(
        &self,
        officer: &KeyRecord,
        query: Passage,
        mut looked_for: LookedFor,
        stated: &Stated,
    ) -> Result<HoldScope, Rejection> {
        let malformed = |reason: String| ServiceError::Malformed { what: "hold", reason };
        if looked_for.kept_by.is_none() {
            self.intake.follow_log_within(Duration::MAX).await?;
            if looked_for.words.is_some() {
                // What is read later comes under the hold as a later match.
                self.intake.index_all_unless_slow().await?;
            }
        }
        let mut found = BTreeSet::new();
        loop {
            let answer = self.search_sealed(officer, &looked_for, stated).await?;
            found.extend(answer.found.into_iter().map(|Found(record)| record.id));
            if found.len() > MAX_HELD {
                let reason = format!(
                    "more than {MAX_HELD} submissions match, which is the limit for one legal \
                     hold; narrow the search, or place the hold on a contractor, a release or the \
                     program"
                );
                return Err(malformed(reason).because(Cause::HoldTooLarge { limit: MAX_HELD }));
            }
            if answer.next.is_none() || answer.next == looked_for.after {
                break;
            }
            looked_for.after = answer.next;
        }
        let submissions = found.into_iter().map(SubmissionId).collect();
        Ok(HoldScope::Query(HeldByQuery { query, submissions }))
    }

    /// The submissions that a hold covers, or covered until its release: at most `limit`, in no order.
    pub(crate) async fn submissions_held(
        &self,
        hold: &HoldRecord,
        limit: usize,
    ) -> Result<Vec<Uuid>, ServiceError> {
        let store = self.kernel.ledger.coverage();
        Box::pin(self.hold_matches_now(store, hold.id)).await?;
        Ok(store.covered(hold.id, u32::try_from(limit).unwrap_or(u32::MAX)).await?)
    }

    /// The caller's active holds that cover a submission of a case or cite the case as their authority, newest first.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], or a failing store or vault.
    #[boxed]
    pub async fn holds_in_case(
        &self,
        caller: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<HoldTold>, ServiceError> {
        self.holds_ever_in_case(caller, case, false).await
    }

    /// The same, if asked with the released holds on its submissions.
    pub(super) async fn holds_ever_in_case(
        &self,
        caller: &KeyRecord,
        case: Uuid,
        with_released: bool,
    ) -> Result<Vec<HoldTold>, ServiceError> {
        self.case_for(caller, case).await?;
        let legal = self.kernel.ledger.legal();
        let mut ids = BTreeSet::from_iter(legal.holds_about_case(case).await?);
        for record in legal.holds_in(&caller.program, LeafIndex(u64::MAX), HOLDS_MAX).await? {
            if record.released.is_none()
                && let Some(said) = self.said_of(&record).await?
                && ids_in(said.authority.as_str()).any(|id| id == case)
            {
                ids.insert(record.id);
            }
        }
        let mut holds = Vec::new();
        for id in ids {
            match self.hold_of_officer(caller, id).await {
                Ok(record) if with_released || record.released.is_none() => {
                    holds.push(self.tell_hold(record, None).await?);
                }
                Ok(_) | Err(ServiceError::NotFound { .. }) => {}
                Err(error) => return Err(error),
            }
        }
        holds.sort_unstable_by_key(|hold| std::cmp::Reverse(hold.record.placed));
        Ok(holds)
    }

    /// Letters to everybody whom a hold names. They are sealed under a key of the hold, which is made for
    /// them: only for a hold that was signed.
    pub(crate) async fn name_custodians(
        &self,
        key: &KeyRecord,
        said: &Hold,
    ) -> Result<Vec<Effect>, ServiceError> {
        let custodians = self.custodians_of(Some(key), said).await?;
        let told = self.tell_custodians(said, custodians).await?;
        Ok(told.into_iter().map(|it| Effect::Custodian(CustodianChange::Name(it))).collect())
    }

    pub(crate) async fn judge_hold_release(
        &self,
        key: &KeyRecord,
        said: &HoldRelease,
    ) -> Result<Judgement, ServiceError> {
        let hold = said.hold.0;
        let record = self.hold_of_officer(key, hold).await?;
        if record.released.is_some() {
            let reason = "it was released before".into();
            return Err(ServiceError::Malformed { what: "hold", reason });
        }
        if self.is_held_party(key, &record).await? {
            return Err(ServiceError::Forbidden(Box::new(Refusal {
                action: Action::PlaceHold,
                bundle: self.kernel.policies().digest(),
                rules: vec!["release-by-another-person".to_owned()],
                says: "this legal hold is on you or your work, so another officer must release it"
                    .into(),
            })));
        }
        let mut effects = vec![Effect::ReleaseHold(hold)];
        effects.extend(self.tell_of_release(&record).await?);
        Ok((vec![Precondition::HoldInPlace { hold }], effects))
    }

    /// Whether a hold singles out an officer or their work. One on a whole program does not.
    async fn is_held_party(
        &self,
        officer: &KeyRecord,
        hold: &HoldRecord,
    ) -> Result<bool, ServiceError> {
        let named = match self.said_of(hold).await?.map(|said| said.scope) {
            Some(HoldScope::Program) => return Ok(false),
            Some(HoldScope::Contractor(key)) => Some(key.0),
            scope => scope.as_ref().and_then(keeper_of),
        };
        if let Some(key) = named
            && self.kernel.is_same_person(officer, &*self.kernel.key(key).await?).await?
        {
            return Ok(true);
        }
        self.owns_any(officer, &self.kernel.ledger.coverage().covered(hold.id, u32::MAX).await?)
            .await
    }

    /// The hold, if the caller may place such.
    pub(crate) async fn hold_of_officer(
        &self,
        caller: &KeyRecord,
        id: Uuid,
    ) -> Result<HoldRecord, ServiceError> {
        let not_found = || ServiceError::NotFound { what: "hold", id: id.to_string() };
        let record = self.kernel.ledger.legal().hold(id).await?.ok_or_else(not_found)?;
        self.kernel
            .authorize(Some(caller), Action::PlaceHold, Thing::Program(&record.program))
            .map_err(|_| not_found())?;
        Ok(record)
    }

    /// A hold, for the legal officers of its program, and for whoever it names: they are shown what to
    /// keep, and nobody else whom it names.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], or a failing store or vault.
    #[boxed]
    pub async fn hold(&self, caller: &KeyRecord, id: Uuid) -> Result<HoldTold, ServiceError> {
        match self.hold_of_officer(caller, id).await {
            Ok(record) => self.tell_hold(record, None).await,
            Err(ServiceError::NotFound { .. }) => {
                let record = self.hold_naming(caller, id).await?;
                self.tell_hold(record, Some(caller)).await
            }
            Err(error) => Err(error),
        }
    }

    /// Holds, newest first: a page of those placed before `before`.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], or a failing store or vault.
    #[boxed]
    pub async fn holds(
        &self,
        caller: &KeyRecord,
        which: Holds,
        before: LeafIndex,
    ) -> Result<Vec<HoldTold>, ServiceError> {
        let program = caller.program.as_str();
        let places =
            self.kernel.authorize(Some(caller), Action::PlaceHold, Thing::Program(program));
        let (records, reader) = if places.is_ok() && which == Holds::Visible {
            (self.kernel.ledger.legal().holds_in(program, before, HOLDS_MAX).await?, None)
        } else {
            if which == Holds::Visible
                && self.kernel.is_denied_role(caller, attestry_store::ledger::Role::Legal).await?
            {
                places?;
            }
            self.kernel.authorize(Some(caller), Action::AnswerHold, Thing::Key(caller))?;
            let holder = caller.key.thumbprint();
            let named =
                self.kernel.ledger.custodians().holds_naming(holder, before, HOLDS_MAX).await?;
            (named, Some(caller))
        };
        let mut told = Vec::with_capacity(records.len());
        for record in records {
            told.push(self.tell_hold(record, reader).await?);
        }
        Ok(told)
    }

    /// What a hold looks like to its officers, or to a reader whom it names.
    async fn tell_hold(
        &self,
        record: HoldRecord,
        reader: Option<&KeyRecord>,
    ) -> Result<HoldTold, ServiceError> {
        let entry = self.kernel.entry(record.placed).await?;
        let said = self.said_of(&record).await?;
        let mut custodians = self.told_custodians(record.id).await?;
        if let Some(reader) = reader {
            custodians.retain(|custodian| custodian.key == reader.key.thumbprint());
        }
        let (officer, placed) = (Thumbprint(entry.issuer), entry.leaf_hash);
        Ok(HoldTold { record, officer, placed, said, custodians })
    }
}
