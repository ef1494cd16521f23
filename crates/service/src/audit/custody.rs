//! Everything the log says about one submission, case or hold, in order.

use attestry_export::TimeBound;
use attestry_platform::limits::CUSTODY_EVENTS_MAX;
use attestry_policy::words::State;
use attestry_proof::{
    cose::{SignedStatement, Subject},
    custody::{self, PayloadState},
    hash::Hash,
    key::Thumbprint,
    payload::{
        Payload, StatementKind,
        access::{AccessAct, AccessObject},
        fields::Timestamp,
    },
    size::{LeafIndex, TreeSize},
};
use attestry_store::ledger::{EntryRecord, KeyRecord, SubmissionRecord};
use uuid::Uuid;

use super::AuditService;
use crate::{
    ServiceError, boxed,
    kernel::{
        access::Stated, authorize::Action, own_ids::is_own_id, records::OpenRecord,
        statements::EVENTS_PER_QUESTION,
    },
    transparency::timestamps::time_bound,
};

/// One event: a statement about the subject.
#[derive(Clone, Debug)]
pub struct CustodyEvent {
    /// Its position.
    pub index: LeafIndex,
    /// Its leaf hash.
    pub leaf_hash: Hash,
    /// Leaf hash of the event before it, about the same subject.
    pub previous: Option<Hash>,
    /// Who signed.
    pub issuer: Thumbprint,
    /// Unix seconds, as claimed by the signer.
    pub issued_at: i64,
    /// Unix milliseconds at which its batch was committed, by the service's clock.
    pub logged_at_ms: i64,
    /// SHA-256 of its payload.
    pub payload_digest: Hash,
    /// What it is; `None` if the payload was erased.
    pub kind: Option<StatementKind>,
    /// What it says, line by line; `None` if the payload was erased or is not for the caller: who looked,
    /// what is locked or held, and the record of what was erased.
    pub summary: Option<Vec<(&'static str, String)>>,
    /// The same in the fields of a chain of custody.
    pub record: custody::CustodyEvent,
    /// By when it existed, in the word of an authority; `None` until a time stamp covers it.
    pub time: Option<TimeBound>,
}

/// A typed record about a submission. It is not linked into the chain of custody.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct RecordEvent {
    pub index: LeafIndex,
    pub logged_at: Timestamp,
    pub summary: Vec<(&'static str, String)>,
    pub payload: Vec<u8>,
}

impl AuditService {
    /// The events of a submission, case or hold that the caller may read, from position `from` on. Those of
    /// cases and holds are for the officers who handle them: they name everybody who had a part in it.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`], [`ServiceError::Forbidden`] or a failing store.
    #[boxed]
    pub async fn custody(
        &self,
        caller: &KeyRecord,
        subject: Uuid,
        from: LeafIndex,
        stated: &Stated,
    ) -> Result<Vec<CustodyEvent>, ServiceError> {
        if let Some(originals) = self.originals_subject(caller, subject).await?
            && self.kernel.ledger.submission(subject).await?.is_none()
        {
            return self.chain(originals, from, &Reader::of_officer()).await;
        }
        let reader = if is_own_id(subject) {
            self.require_officer_of(caller, subject).await?;
            Reader::of_officer()
        } else {
            self.reader_of_submission(caller, subject, stated).await?
        };
        self.chain(subject, from, &reader).await
    }

    /// The events of a portal draft's original files, which keep a chain of their own after the draft is signed.
    ///
    /// # Errors
    /// [`ServiceError::NotFound`] unless the caller handles the cases of the draft's program, or a failing store.
    #[boxed]
    pub async fn originals_custody(
        &self,
        caller: &KeyRecord,
        draft: Uuid,
        from: LeafIndex,
    ) -> Result<Vec<CustodyEvent>, ServiceError> {
        match self.originals_subject(caller, draft).await? {
            Some(originals) => self.chain(originals, from, &Reader::of_officer()).await,
            None => Err(ServiceError::NotFound { what: "draft", id: draft.to_string() }),
        }
    }

    /// The typed records about a submission that the caller may read. One that holds a statement is shown to the readers
    /// of such a statement, a second reading to its contractor and all who read its attestations, and any other to officers and auditors.
    ///
    /// # Errors
    /// Those of [`Self::custody`].
    #[boxed]
    pub async fn typed_records(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        stated: &Stated,
    ) -> Result<Vec<RecordEvent>, ServiceError> {
        let (record, _) =
            self.kernel.submission_for(caller, Action::ReadSubmission, submission).await?;
        let is_own = self.kernel.is_theirs(caller, &record).await?;
        let mut records = self.kernel.open_records(submission).await?;
        if records.is_empty() {
            // Nothing is read, so no access is logged.
            return Ok(Vec::new());
        }
        let reader = self.reader_of_submission(caller, submission, stated).await?;
        let end_clients = self.intake.end_clients_for(caller, submission).await?;
        records.retain(|it| {
            let kind = it.record.statement().map(|payload| payload.kind());
            match it.record.second_reading() {
                Some(_) => is_own || reader.sealed,
                None if is_own && it.record.end_client().is_some() => true,
                None => kind.map_or(reader.sealed && reader.accesses, |kind| reader.reads(kind)),
            }
        });
        let indices: Vec<LeafIndex> = records.iter().map(|it| it.index).collect();
        let times = self.kernel.ledger.committed_at(&indices).await?;
        let event = |(OpenRecord { index, record, bytes }, time)| {
            let mut summary = record.summary();
            let answer = end_clients.iter().find(|(at, _)| *at == index);
            summary.extend(answer.map(|(_, answer)| ("End client", answer.describe().to_owned())));
            Ok(RecordEvent { index, logged_at: logged_at(time)?, summary, payload: bytes })
        };
        records.into_iter().zip(times).map(event).collect()
    }

    /// The vault ID under which a draft's reads and erasure are logged, if the caller handles its program's cases.
    async fn originals_subject(
        &self,
        caller: &KeyRecord,
        draft: Uuid,
    ) -> Result<Option<Uuid>, ServiceError> {
        let draft = self.kernel.destroyer().portal_draft(draft).await?;
        let handled = draft.filter(|draft| self.kernel.handles_cases_of(caller, &draft.program));
        Ok(handled.map(|draft| draft.vault_id))
    }

    /// As [`Self::custody`], but the last events of a submission before position `before`. Decisions in typed records are
    /// among them, without a link to a previous event.
    ///
    /// # Errors
    /// Those of [`Self::custody`].
    #[boxed]
    pub async fn last_custody(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        before: LeafIndex,
        stated: &Stated,
    ) -> Result<Vec<CustodyEvent>, ServiceError> {
        let reader = self.reader_of_submission(caller, submission, stated).await?;
        let most = CUSTODY_EVENTS_MAX as usize;
        let (mut events, mut from) = (Vec::new(), LeafIndex(0));
        loop {
            let page = self.chain(submission, from, &reader).await?;
            let is_last = page.len() < most;
            from = page.last().map_or(before, |last| LeafIndex(last.index.0 + 1));
            events.extend(page.into_iter().filter(|event| event.index < before));
            events.drain(..events.len().saturating_sub(most));
            if is_last || from >= before {
                break;
            }
        }
        let first = events.first().map_or(before, |event| event.index);
        for (index, decision) in self.kernel.recorded_decisions(submission).await? {
            if (first..before).contains(&index) {
                let time = self.kernel.ledger.committed_at(&[index]).await?.pop().flatten();
                let (entry, payload) =
                    (self.kernel.entry(index).await?, (decision.to_bytes(), true));
                events.push(custody_event(&entry, None, time, Some(payload), &reader)?);
            }
        }
        events.sort_by_key(|event| event.index);
        Ok(events)
    }

    /// Refuses everybody but the officers of a case or hold, as if there were none.
    async fn require_officer_of(&self, caller: &KeyRecord, id: Uuid) -> Result<(), ServiceError> {
        let found = match self.legal.case_for_outsider(caller, id).await {
            Err(ServiceError::NotFound { .. }) => {
                self.legal.hold_of_officer(caller, id).await.map(drop)
            }
            found => found.map(drop),
        };
        found.map_err(|error| match error {
            ServiceError::NotFound { .. } => {
                ServiceError::NotFound { what: "case or legal hold", id: id.to_string() }
            }
            error => error,
        })
    }

    /// What the caller is told of a submission; that they look is logged, unless it is theirs.
    async fn reader_of_submission(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        stated: &Stated,
    ) -> Result<Reader, ServiceError> {
        let opened = (AccessAct::View, AccessObject::Record);
        let record = self
            .kernel
            .open_sealed(caller, Action::ReadSubmission, submission, opened, stated)
            .await?;
        let acting = self.kernel.as_case_officer(caller, &record).await?;
        let mut reader = Reader::of(self, &acting, &record);
        // What may not be read may not be read in lines either.
        if record.lifecycle().has_content() && record.lifecycle().files_locked() {
            reader.sealed =
                match self.kernel.submission_for(caller, Action::ReadContent, submission).await {
                    Err(ServiceError::Forbidden(_)) => false,
                    allowed => allowed.map(|_| true)?,
                };
        }
        reader.counter_notices |= self.kernel.is_theirs(caller, &record).await?;
        Ok(reader)
    }

    async fn chain(
        &self,
        id: Uuid,
        from: LeafIndex,
        reader: &Reader,
    ) -> Result<Vec<CustodyEvent>, ServiceError> {
        let subject = Subject::Submission(id);
        let mut entries =
            self.kernel.ledger.entries_about(subject, from, CUSTODY_EVENTS_MAX).await?;
        let mut previous = match entries.first() {
            None => return Ok(Vec::new()),
            Some(first) => self.kernel.ledger.last_about(subject, first.index).await?,
        }
        .map(|entry| entry.leaf_hash);
        let mut events = Vec::with_capacity(entries.len());
        while !entries.is_empty() {
            let rest = entries.split_off(entries.len().min(EVENTS_PER_QUESTION));
            let indices: Vec<LeafIndex> = entries.iter().map(|entry| entry.index).collect();
            let times = self.kernel.ledger.committed_at(&indices).await?;
            let payloads = self.kernel.payloads_of(id, &indices).await?;
            for ((entry, time), payload) in entries.into_iter().zip(times).zip(payloads) {
                events.push(custody_event(&entry, previous, time, payload, reader)?);
                previous = Some(entry.leaf_hash);
            }
            entries = rest;
        }
        let positions: Vec<u64> = events.iter().map(|event| event.index.0).collect();
        let stamps = self.transparency.first_timestamps(&positions, TreeSize(u64::MAX)).await?;
        for event in &mut events {
            let first = stamps.iter().find(|stamp| event.index.0 < stamp.size.0);
            event.time = first.map(time_bound).transpose()?;
        }
        Ok(events)
    }
}

/// What a reader is told of what statements say.
struct Reader {
    /// What is sealed.
    sealed: bool,
    /// Who opened what.
    accesses: bool,
    /// What whoever submitted it says against a case, with name and address.
    counter_notices: bool,
}

impl Reader {
    /// Whoever handles a case or hold reads all that is said in it.
    const fn of_officer() -> Self {
        Self { sealed: true, accesses: true, counter_notices: true }
    }

    fn of(service: &AuditService, caller: &KeyRecord, record: &SubmissionRecord) -> Self {
        let accesses = service.kernel.may_read_accesses(caller, record);
        // What is left of erased work is the record of what others did: for officers and auditors.
        let sealed = record.state() != State::Erased || accesses;
        Self { sealed, accesses, counter_notices: accesses }
    }

    fn reads(&self, kind: StatementKind) -> bool {
        match kind {
            StatementKind::Access => self.sealed && self.accesses,
            StatementKind::CounterNotice => self.sealed && self.counter_notices,
            kind => self.sealed || !kind.is_sealed(),
        }
    }
}

fn custody_event(
    entry: &EntryRecord,
    previous: Option<Hash>,
    logged_at_ms: Option<i64>,
    payload: Option<(Vec<u8>, bool)>,
    reader: &Reader,
) -> Result<CustodyEvent, ServiceError> {
    let statement = SignedStatement::parse_entry(&entry.entry)?;
    let payload = payload.map(|(bytes, sealed)| Payload::parse(&bytes, sealed)).transpose()?;
    let shown = match &payload {
        None => Err(PayloadState::Erased),
        Some(payload) if reader.reads(payload.kind()) => Ok(payload),
        Some(_) => Err(PayloadState::Withheld),
    };
    let logged_at = logged_at(logged_at_ms)?;
    let record = custody::CustodyEvent::of(&statement, entry.index, previous, logged_at, shown);
    Ok(CustodyEvent {
        index: entry.index,
        leaf_hash: entry.leaf_hash,
        previous,
        issuer: statement.header().issuer,
        issued_at: entry.issued_at,
        logged_at_ms: logged_at_ms.unwrap_or(0),
        payload_digest: statement.payload_digest(),
        kind: payload.as_ref().map(Payload::kind),
        summary: shown.ok().map(Payload::summary),
        record,
        time: None,
    })
}

/// When a batch was committed, in whole seconds.
pub(crate) fn logged_at(milliseconds: Option<i64>) -> Result<Timestamp, ServiceError> {
    let seconds = milliseconds.map_or(0, |milliseconds| milliseconds.div_euclid(1000));
    Timestamp::from_unix_seconds(seconds).ok_or(ServiceError::Malformed {
        what: "time",
        reason: "an entry was logged outside the years 0 to 9999".into(),
    })
}
