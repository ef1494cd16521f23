//! Typed records: encrypted entries that the tools of every format version pass over.
//!
//! The subject of a submission's records is the ID of the key that also encrypts its reviews and decisions. Like those, they
//! outlive an erasure, so they must hold no content.

use attestry_log::Stopped;
use attestry_platform::limits::CUSTODY_EVENTS_MAX;
use attestry_proof::{
    cose::{ContentType, Header, SignedStatement, Subject},
    format::Feature,
    key::Thumbprint,
    payload::{
        Announcement, Payload,
        fields::{KeyId, Salt},
        status::Status,
    },
    record::{Content, Setting, TypedRecord},
    size::{LeafIndex, TreeSize},
};
use attestry_store::ledger::{Candidate, EntryRecord};
use uuid::Uuid;

use super::{
    Kernel,
    own_ids::{is_own_id, own_id},
    safeguards::{
        Safeguard,
        record::{self, Rule},
    },
    sealing::record_id,
    security::Event,
    state::Changes,
};
use crate::{ServiceError, boxed};

/// The subject of the records about a submission, or about the log itself.
pub(crate) fn subject_of(submission: Option<Uuid>) -> Uuid {
    submission.map_or(own_id(*b"attestry/records"), record_id)
}

/// A decrypted record.
pub(crate) struct OpenRecord {
    pub(crate) index: LeafIndex,
    pub(crate) record: TypedRecord,
    /// The payload that its entry commits to.
    pub(crate) bytes: Vec<u8>,
}

impl Kernel {
    /// Signs and encrypts a record.
    pub(crate) async fn typed_record(
        &self,
        submission: Option<Uuid>,
        content: Content,
        changes: Changes,
    ) -> Result<Candidate, ServiceError> {
        let id = subject_of(submission);
        let bytes = TypedRecord::new(Salt(self.random()), id, submission, content).to_bytes();
        self.sealed_entry(Subject::Submission(id), id, &bytes, changes).await
    }

    /// Changes a program's setting. The request is logged first, so that no change goes unrecorded.
    pub(crate) async fn change_setting(
        &self,
        by: Thumbprint,
        program: &str,
        setting: Setting,
        change: impl Future<Output = Result<impl Sized, impl Into<ServiceError>>>,
    ) -> Result<(), ServiceError> {
        let content =
            Content::Setting { program: program.to_owned(), requested_by: KeyId(by), setting };
        let record = Box::pin(self.typed_record(None, content, (vec![], vec![]))).await?;
        let index = self.append(record).await?.index;
        let rule = match setting {
            Setting::AllowsOriginals(allowed) => Some((Rule::OriginalsForbidden, !allowed)),
            Setting::RequiresDecisions(required) => Some((Rule::DecisionsRequired, required)),
            Setting::RequiresApproval(required) => Some((Rule::ApprovalRequired, required)),
            _ => None,
        };
        let safeguard = rule.map(|(rule, is_on)| {
            Safeguard::Setting(record::Setting { program: program.to_owned(), rule, is_on })
        });
        self.journaled(safeguard, change).await?;
        self.report(Event::setting(program, setting.name(), setting.value()), Some(index));
        Ok(())
    }

    /// Publishes a status. If the format version can only approximate it, a record of the exact one is logged with it.
    /// Returns false if the log already has a status of the same bytes.
    pub(crate) async fn log_status(
        &self,
        issued_at: i64,
        status: Announcement<Status>,
        changes: Changes,
    ) -> Result<bool, ServiceError> {
        let (submission, exact) = (status.body().subject.0, Payload::from(status));
        let about = (ContentType::Status, Subject::Submission(submission));
        let mut entries = vec![self.own_entry(issued_at, about, &exact, changes).await?];
        if self.format().await?.admit(&exact).is_err() {
            if self.ledger.find_statement(issued_at, entries[0].leaf_hash).await?.is_some() {
                return Ok(false);
            }
            let record =
                self.typed_record(Some(submission), Content::statement(&exact), (vec![], vec![]));
            entries.insert(0, Box::pin(record).await?);
        }
        let logged = self.log.append_all(entries).await?.pop();
        Ok(logged.ok_or(attestry_log::LogError::from(Stopped::Sequencer))?.appended)
    }

    /// What a published status stands for: the one in its record, if it has one.
    pub(crate) async fn exact_status(
        &self,
        published: Announcement<Status>,
    ) -> Result<Announcement<Status>, ServiceError> {
        let format = self.format().await?;
        // After a raise, exact statuses are published again.
        if format.supports(Feature::Recall) {
            return Ok(published);
        }
        let records = Box::pin(self.open_records(published.body().subject.0)).await?;
        let public = Payload::from(published.clone());
        let mut recorded = records.iter().filter_map(|it| it.record.statement());
        Ok(match recorded.find(|it| format.fit(it.clone()) == public) {
            Some(Payload::Status(exact)) => exact,
            _ => published,
        })
    }

    /// The payload of an entry, if that is a record of an exact status.
    #[boxed]
    pub async fn status_record(
        &self,
        index: LeafIndex,
        header: &Header,
    ) -> Result<Option<Vec<u8>>, ServiceError> {
        let Subject::Submission(id) = header.subject else { return Ok(None) };
        let may_be_one = header.content_type.is_sealed()
            && is_own_id(id)
            && self.log.service_key(header.issuer).is_some()
            && !self.format().await?.supports(Feature::Recall);
        if !may_be_one {
            return Ok(None);
        }
        let payload = self.payload_of(id, index).await?.map(|(bytes, _)| bytes);
        Ok(payload.filter(|it| TypedRecord::read(it, header).and_then(|it| it.status()).is_some()))
    }

    /// The clearance decisions about a submission that are in records, each with its position.
    pub(crate) async fn recorded_decisions(
        &self,
        submission: Uuid,
    ) -> Result<Vec<(LeafIndex, Payload)>, ServiceError> {
        let records = Box::pin(self.open_records(submission)).await?.into_iter();
        Ok(records
            .filter_map(|it| Some((it.index, it.record.decision_about(submission)?)))
            .collect())
    }

    /// The records about a submission.
    pub(crate) async fn open_records(
        &self,
        submission: Uuid,
    ) -> Result<Vec<OpenRecord>, ServiceError> {
        self.open_records_from(Some(submission), LeafIndex(0)).await
    }

    /// The records about a submission, or about the log itself, from a position on.
    pub(crate) async fn open_records_from(
        &self,
        submission: Option<Uuid>,
        from: LeafIndex,
    ) -> Result<Vec<OpenRecord>, ServiceError> {
        let mut records = Vec::new();
        for (entry, bytes) in self.records_between(submission, from, TreeSize(u64::MAX)).await? {
            let statement = SignedStatement::parse_entry(&entry.entry)?;
            let record = TypedRecord::read(&bytes, statement.header());
            records.extend(record.map(|record| OpenRecord { index: entry.index, record, bytes }));
        }
        Ok(records)
    }

    /// The records about a submission in a log of this size, each with its payload.
    pub(crate) async fn records_about(
        &self,
        submission: Uuid,
        size: TreeSize,
    ) -> Result<Vec<(EntryRecord, Vec<u8>)>, ServiceError> {
        self.records_between(Some(submission), LeafIndex(0), size).await
    }

    /// Whether the service signed and encrypted an entry. A member may choose the ID of a record's subject for a legal hold.
    fn may_be_record(&self, entry: &EntryRecord) -> bool {
        entry.content_type == ContentType::Sealed.as_str()
            && self.log.service_key(Thumbprint(entry.issuer)).is_some()
    }

    /// The record in any entry of the log, if it is one.
    pub(crate) async fn record_in(
        &self,
        entry: &EntryRecord,
    ) -> Result<Option<TypedRecord>, ServiceError> {
        let subject = Uuid::from_slice(&entry.subject).ok();
        let Some(id) = subject.filter(|id| is_own_id(*id) && self.may_be_record(entry)) else {
            return Ok(None);
        };
        let Some((bytes, _)) = self.payload_of(id, entry.index).await? else {
            return Ok(None);
        };
        Ok(TypedRecord::read(&bytes, SignedStatement::parse_entry(&entry.entry)?.header()))
    }

    async fn records_between(
        &self,
        submission: Option<Uuid>,
        mut from: LeafIndex,
        size: TreeSize,
    ) -> Result<Vec<(EntryRecord, Vec<u8>)>, ServiceError> {
        let (id, mut records) = (subject_of(submission), Vec::new());
        loop {
            let page = self
                .ledger
                .entries_about(Subject::Submission(id), from, CUSTODY_EVENTS_MAX)
                .await?;
            let Some(last) = page.last() else { return Ok(records) };
            from = LeafIndex(last.index.0 + 1);
            for entry in page.into_iter().filter(|it| it.index.0 < size.0) {
                if self.may_be_record(&entry)
                    && let Some((bytes, _)) = self.payload_of(id, entry.index).await?
                {
                    records.push((entry, bytes));
                }
            }
        }
    }
}
