//! Opening a case.

use attestry_log::LogError;
use attestry_policy::takedown::Ground;
use attestry_proof::{
    cose::Subject,
    hash::Hash,
    payload::{
        Payload, Record,
        case::{CaseChannel, CaseOpened, Entered, Means},
        fields::{Date, Digest, Salt, SubmissionId},
        text::Name,
    },
};
use attestry_store::{
    ledger::{Effect, KeyRecord, Precondition},
    legal::{
        ConcernedSubmission,
        parties::{Mark, PartyChange},
    },
};
use uuid::Uuid;

use super::{list, rules_of};
use crate::{
    Rejection, ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        genesis::timestamp,
    },
    legal::LegalService,
};

/// Most bytes of what an officer enters.
pub const RECEIVED_BYTES_MAX: usize = 64 << 10;

/// A case that is to be opened.
pub(super) struct NewCase {
    pub program: String,
    pub ground: String,
    pub channel: CaseChannel,
    /// What the officer says who entered the notice, if one did.
    pub entered: Option<Entered>,
    /// The notice, byte for byte.
    pub notice: Option<Vec<u8>>,
    /// SHA-256 of the secret in the case link, and the link.
    pub link: Option<(Hash, String)>,
    pub concerned: Vec<ConcernedSubmission>,
    /// What the notice names.
    pub marks: Vec<Mark>,
}

impl NewCase {
    /// What must still be so when it is opened.
    fn preconditions(&self) -> Vec<Precondition> {
        let unused = self.link.iter().map(|(digest, _)| Precondition::LinkUnused(*digest));
        let withdrawn = self.concerned.iter().filter(|_| self.channel == CaseChannel::Withdrawal);
        let due = withdrawn.map(|it| Precondition::CaseDue { submission: it.submission });
        unused.chain(due).collect()
    }
}

impl LegalService {
    /// Opens a case in the officer's program for somebody who wrote by other means, or for an order that
    /// came on paper; answers with its id once it is acknowledged. Officers may say how it came and on which day.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::Malformed`] if there is no such ground, nothing is
    /// said or the day cannot be, or a failing store, vault or log.
    #[boxed]
    pub async fn open_case_for(
        &self,
        officer: &KeyRecord,
        ground: &str,
        received: &str,
        (means, arrived_on): (Option<Means>, Option<Date>),
    ) -> Result<Uuid, Rejection> {
        self.kernel.authorize(
            Some(officer),
            Action::HandleCases,
            Thing::Program(&officer.program),
        )?;
        let malformed = |reason: String| ServiceError::Malformed { what: "case", reason };
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        if rules.ground(ground).is_none() {
            let known: Vec<&str> = rules.grounds().iter().map(|it| it.as_str()).collect();
            return Err(
                malformed(format!("the ground must be one of: {}", known.join(", "))).into()
            );
        }
        if received.trim().is_empty() || received.len() > RECEIVED_BYTES_MAX {
            return Err(malformed(format!(
                "describe what was received, in at most {RECEIVED_BYTES_MAX} bytes"
            ))
            .into());
        }
        let new = NewCase {
            program: officer.program.clone(),
            ground: ground.to_owned(),
            channel: CaseChannel::Officer,
            entered: Some(self.entered_by(officer, means, arrived_on)?),
            notice: Some(received.as_bytes().to_vec()),
            link: None,
            concerned: Vec::new(),
            marks: Vec::new(),
        };
        let case = self.open_case(new).await?;
        self.acknowledge(case).await;
        Ok(case)
    }

    /// Whether what a case on this ground concerns is locked as soon as that is known.
    fn locks_on_receipt(&self, ground: &str) -> Result<bool, ServiceError> {
        let policies = self.kernel.policies();
        Ok(rules_of(&policies)?.ground(ground).is_some_and(Ground::locks_on_receipt))
    }

    /// Opens a case; answers with its id. What was stored for one that does not come to be is deleted.
    pub(super) async fn open_case(&self, new: NewCase) -> Result<Uuid, ServiceError> {
        let case = self.kernel.new_own_id();
        let opened = self.state_opened(case, new).await;
        if let Err(error) = &opened {
            self.take_back(case, error).await;
        }
        opened.map(|()| case)
    }

    async fn take_back(&self, case: Uuid, because: &ServiceError) {
        // A log that stopped may have it all the same.
        let is_open = matches!(because, ServiceError::Log(LogError::Stopped(_)));
        if is_open || !matches!(self.kernel.ledger.legal().case(case).await, Ok(None)) {
            return;
        }
        if let Err(error) = self.kernel.destroyer().unopened_case(case).await {
            tracing::warn!(%case, %error, "could not clean up after a case that failed to open");
            self.unopened_cases.lock().push(case);
        }
    }

    /// Finishes the clean-ups that an outage interrupted. Until then, `fsck` and backups report their files as damage.
    pub(crate) async fn clean_up_unopened(&self) -> Result<(), ServiceError> {
        let mut is_refreshed = false;
        loop {
            let Some(case) = self.unopened_cases.lock().last().copied() else { return Ok(()) };
            if !std::mem::replace(&mut is_refreshed, true) {
                self.kernel.refresh().await?;
            }
            self.kernel.destroyer().unopened_case(case).await?;
            self.unopened_cases.lock().retain(|it| *it != case);
        }
    }

    pub(super) async fn state_opened(&self, case: Uuid, new: NewCase) -> Result<(), ServiceError> {
        let (now, preconditions) = (self.kernel.clock.now(), new.preconditions());
        let named = |text: &str| {
            Name::new(text).map_err(|error| ServiceError::Malformed {
                what: "case",
                reason: format!("{text:?}: {error}"),
            })
        };
        let notice_sha256 = match new.notice {
            None => None,
            Some(bytes) => {
                let sha256 = Hash::of(&bytes);
                self.store_unstated(case, sha256, bytes).await?;
                Some(Digest(sha256))
            }
        };
        let (concerned, effect_list) = if new.concerned.is_empty() {
            (None, None)
        } else {
            let (concerned, bytes) = list::write(&new.concerned);
            self.store_unstated(case, concerned.sha256.0, bytes).await?;
            (Some(concerned), Some((concerned.sha256.0, new.concerned)))
        };
        let list_sha256 = concerned.map(|list| list.sha256);
        let stored: Vec<Hash> =
            notice_sha256.into_iter().chain(list_sha256).map(|it| it.0).collect();
        // Only the service opens an officer's case with a list, and it does so to suspend that.
        let is_suspension = new.channel == CaseChannel::Officer;
        let lock =
            effect_list.is_some() && (is_suspension || self.locks_on_receipt(&new.ground)?);
        let (digest, kept) = match new.link {
            None => (None, None),
            Some((digest, link)) => (Some(digest), Some(self.keep_link(case, &link).await?)),
        };
        let is_entered = new.entered.is_some();
        let body = CaseOpened {
            case: SubmissionId(case),
            program: named(&new.program)?,
            ground: named(&new.ground)?,
            channel: new.channel,
            entered: new.entered,
            notice_sha256,
            concerned,
            received_at: timestamp(now)?,
        };
        let runs_from = body.runs_from();
        let payload = Payload::from(Record::new(Salt(self.kernel.random()), body)?);
        let effect = Effect::OpenCase {
            case,
            program: new.program,
            ground: new.ground,
            channel: new.channel,
            link: digest,
            concerned: effect_list,
            lock,
            at: runs_from,
        };
        if is_entered {
            self.kernel.ledger.scope().set_unanswered(case, true).await?;
        }
        let about = Subject::Submission(case);
        let mut effects: Vec<Effect> = std::iter::once(effect).chain(kept).collect();
        if !new.marks.is_empty() {
            let mark = PartyChange::Mark { case, marks: new.marks, at: now.timestamp() };
            effects.push(Effect::Party(mark));
        }
        self.kernel.state_sealed(about, &payload, (preconditions, effects)).await?;
        self.note_stated(case, &stored).await;
        Ok(())
    }
}
