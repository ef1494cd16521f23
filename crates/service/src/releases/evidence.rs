//! What proves a release and what its members' contractors said, as of one position of the log.

use std::collections::{BTreeSet, HashSet};

use attestry_log::Snapshot;
use attestry_platform::limits::CUSTODY_EVENTS_MAX;
use attestry_policy::clearance::AttestationKind;
use attestry_proof::{
    cose::{Attachments, ContentType, SignedStatement, Subject},
    key::Thumbprint,
    payload::{
        Payload, Record,
        access::{Access, AccessAct, AccessObject, AccessPurpose, SessionMethod},
        fields::{KeyId, Salt, SubmissionId},
        text::Line,
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::{Effect, EntryRecord, KeyRecord, SubmissionRecord},
    releases::{MemberRecord, ReleaseRecord, uses::ConsumerChange},
    sets::in_sets,
};
use uuid::Uuid;

use super::{MEMBERS_PER_PAGE, ReleaseTold, ReleasesService};
use crate::{
    ServiceError, boxed,
    clearance::status::left_for_later,
    kernel::{
        authorize::{Action, Thing},
        genesis::timestamp,
    },
};

/// Most entries after a cosigned checkpoint that are searched for what a release has to show.
const ENTRIES_SEARCHED: u64 = 100_000;

/// The member in which an earlier download broke off, and what came of its files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Begun {
    /// The member.
    pub submission: Uuid,
    /// Files that came whole, in the order of its lists.
    pub files: usize,
    /// Bytes that came of the next one.
    pub bytes: u64,
}

/// A release that somebody may take along.
pub struct Download {
    pub(super) release: ReleaseTold,
    pub(super) snapshot: Snapshot,
    /// The position of its access record.
    pub(super) index: LeafIndex,
    /// Who takes it.
    pub(super) by: Thumbprint,
    /// The member after which it begins.
    pub(super) after: Option<Uuid>,
    /// Members before that one which are sent all the same, ascending.
    pub(super) again: Vec<Uuid>,
    /// What is there of the member that it begins with.
    pub(super) begun: Option<Begun>,
    /// Whether it is taken by a link, and nobody knows by whom.
    pub(super) is_by_link: bool,
    /// Whether whoever takes it may have nothing but plain tools.
    pub(super) is_for_plain_tools: bool,
    /// Whether the client takes newer attestations of members that it has.
    pub(super) takes_restated: bool,
}

impl Download {
    /// The same for whoever may have nothing but plain tools: all that a verifier needs is in it.
    #[must_use]
    pub fn for_plain_tools(self) -> Self {
        Self { is_for_plain_tools: true, ..self }
    }

    /// The same with only the members in `again`, and those after `after`. The logged download covers them all.
    #[doc(hidden)]
    #[must_use]
    pub fn repairing(self, mut again: Vec<Uuid>, after: Option<Uuid>) -> Self {
        again.retain(|id| Some(*id) <= after);
        again.sort_unstable();
        again.dedup();
        Self { after, again, ..self }
    }

    /// The same with or without the newest attestations of the members up to `after` that were amended since the release.
    #[doc(hidden)]
    #[must_use]
    pub fn with_restated(self, takes_restated: bool) -> Self {
        Self { takes_restated, ..self }
    }

    /// The same without what is there of a member. If that one is not handed over any more, nothing is left out.
    #[must_use]
    pub fn going_on_in(self, begun: Option<Begun>) -> Self {
        Self { begun, ..self }
    }
}

/// A statement with its proofs, under the name that it is kept by.
pub(crate) struct Proven {
    pub(super) name: String,
    pub(crate) bytes: Vec<u8>,
}

/// See [`ReleasesService::words_since`].
pub(super) struct Words {
    pub(super) statuses: Vec<Proven>,
    pub(super) are_complete: bool,
}

impl ReleasesService {
    /// The release, if the caller may download it now. This logs nothing, so it can answer a request that takes no content.
    ///
    /// # Errors
    /// As [`Self::download_release`].
    #[boxed]
    pub async fn downloadable(
        &self,
        caller: &KeyRecord,
        program: &str,
        version: &str,
    ) -> Result<ReleaseTold, ServiceError> {
        let release = self.release(caller, program, version).await?;
        self.kernel.authorize(Some(caller), Action::DownloadRelease, Thing::Program(program))?;
        self.require_logged(&release.record).await?;
        self.require_acceptance(caller, program).await?;
        self.kernel.vault.check_objects().await?;
        Ok(release)
    }

    /// Lets the caller take a release along; that is logged first.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], [`ServiceError::AgreementNotAccepted`], or a
    /// failing store or log.
    #[boxed]
    pub async fn download_release(
        &self,
        caller: &KeyRecord,
        (program, version): (&str, &str),
        after: Option<Uuid>,
        session: SessionMethod,
    ) -> Result<Download, ServiceError> {
        let release = self.downloadable(caller, program, version).await?;
        let note = after.map(|after| Line::new(&format!("members after {after}"))).transpose();
        let note = note.map_err(|error| ServiceError::Malformed {
            what: "member",
            reason: error.to_string(),
        })?;
        let body = Access {
            subject: SubmissionId(release.record.id),
            by: KeyId(caller.key.thumbprint()),
            act: AccessAct::Download,
            object: AccessObject::Release(release.record.index.0),
            purpose: AccessPurpose::Use,
            note,
            accessed_at: timestamp(self.kernel.clock.now())?,
            session,
        };
        let payload = Payload::from(Record::new(Salt(self.kernel.random()), body)?);
        let subject = Subject::Submission(release.record.id);
        let (id, holder) = (release.record.id, caller.key.thumbprint());
        let taken = Effect::Consumer(ConsumerChange::TookAlong { release: id, holder });
        Box::pin(self.publish_absences(id)).await?;
        Box::pin(self.journal_members(&release)).await?;
        let logged = self.kernel.state_sealed(subject, &payload, (vec![], vec![taken])).await?;
        let snapshot = self.position_for(&release.record).await?;
        let by = caller.key.thumbprint();
        let (is_by_link, is_for_plain_tools) = (false, false);
        Ok(Download {
            release,
            snapshot,
            index: logged.index,
            by,
            after,
            again: Vec::new(),
            begun: None,
            is_by_link,
            is_for_plain_tools,
            takes_restated: false,
        })
    }

    /// A member may be absent only with a status under the download's checkpoint, and the job may not have run yet.
    async fn publish_absences(&self, release: Uuid) -> Result<(), ServiceError> {
        let mut after = None;
        loop {
            let page = self.members_after(release, after, MEMBERS_PER_PAGE).await?;
            let absent = page.iter().filter(|it| !it.current).map(|it| it.member.submission);
            self.publish_statuses(absent).await;
            match page.last().filter(|_| page.len() == MEMBERS_PER_PAGE as usize) {
                Some(last) => after = Some(last.member.submission),
                None => return Ok(()),
            }
        }
    }

    pub(super) async fn publish_statuses(&self, members: impl Iterator<Item = Uuid>) {
        let publish = async |id| {
            // A legal hold stops delivery at once, but changes the status only through a decision.
            left_for_later(id, Box::pin(self.clearance.decide_due(id)).await);
            left_for_later(id, self.clearance.publish_status(id).await);
        };
        in_sets(Vec::from_iter(members.map(publish))).await;
    }

    /// The log as of a checkpoint that witnesses cosigned, if all that a release has to show is under one; else
    /// as of now, so that nothing is kept back until they sign.
    async fn position_for(&self, release: &ReleaseRecord) -> Result<Snapshot, ServiceError> {
        let searched = self.kernel.log.head().size.0.saturating_sub(ENTRIES_SEARCHED);
        let from = LeafIndex(release.index.0.max(searched));
        let Some(cosigned) = self.transparency.cosigned_with(from).await? else {
            return self.kernel.position(None).await;
        };
        let service = self.kernel.log.signers().service.public_key().thumbprint();
        let last = self.kernel.ledger.releases().last_shown(release.id, from, service).await?;
        let cosigned = match last.filter(|last| last.0 >= cosigned.head.size.0) {
            Some(last) => self.transparency.cosigned_with(last).await?,
            None => Some(cosigned),
        };
        match cosigned {
            Some(snapshot) => Ok(snapshot),
            None => self.kernel.position(None).await,
        }
    }

    /// Genesis, any successions, and the release itself.
    pub(super) async fn release_evidence(
        &self,
        Download { release, snapshot, .. }: &Download,
    ) -> Result<Vec<Proven>, ServiceError> {
        let mut indices = self.kernel.introductions(snapshot.head.size);
        indices.push(release.record.index);
        let mut statements = Vec::with_capacity(indices.len());
        for index in indices {
            statements.push(self.public_statement(index, snapshot).await?);
        }
        Ok(statements)
    }

    /// The statuses of a member since it was judged, which say why it is not sent. They are complete if the snapshot has the newest.
    pub(super) async fn words_since(
        &self,
        release: &ReleaseTold,
        snapshot: &Snapshot,
        submission: Uuid,
    ) -> Result<Words, ServiceError> {
        let (subject, mut from) =
            (Subject::Submission(submission), LeafIndex(release.said.judged_at));
        let mut words = Words { statuses: Vec::new(), are_complete: false };
        loop {
            let page = self.kernel.ledger.entries_about(subject, from, CUSTODY_EVENTS_MAX).await?;
            for entry in &page {
                if entry.content_type == ContentType::Status.as_str() {
                    words.are_complete = entry.index.0 < snapshot.head.size.0;
                    if words.are_complete {
                        words.statuses.push(self.public_statement(entry.index, snapshot).await?);
                    }
                }
                from = LeafIndex(entry.index.0 + 1);
            }
            if page.len() < CUSTODY_EVENTS_MAX as usize {
                return Ok(words);
            }
        }
    }

    /// The newest status of a member that is handed over, if it is cleared for fewer purposes than the consent that the
    /// consumer has, as after a withdrawal for one of them.
    pub(super) async fn narrowing_status(
        &self,
        download: &Download,
        record: &SubmissionRecord,
        consent: attestry_store::ledger::PurposeSet,
    ) -> Result<Vec<Proven>, ServiceError> {
        if record.published.is_some_and(|it| consent.without(it.purposes).is_empty()) {
            return Ok(Vec::new());
        }
        self.clearing_status(download, record).await
    }

    /// The newest status of a member, if that clears it for the release.
    pub(super) async fn clearing_status(
        &self,
        Download { release, snapshot, .. }: &Download,
        record: &SubmissionRecord,
    ) -> Result<Vec<Proven>, ServiceError> {
        if !record.published.is_some_and(|it| it.purposes.contains(release.said.purpose)) {
            return Ok(Vec::new());
        }
        let (subject, mut from, mut newest) = (Subject::Submission(record.id), record.opened, None);
        loop {
            let page = self.kernel.ledger.entries_about(subject, from, CUSTODY_EVENTS_MAX).await?;
            let Some(last) = page.last() else { break };
            from = LeafIndex(last.index.0 + 1);
            let status = page.iter().rfind(|it| it.content_type == ContentType::Status.as_str());
            newest = status.map(|entry| entry.index).or(newest);
        }
        match newest.filter(|index| index.0 < snapshot.head.size.0) {
            Some(index) => Ok(vec![self.public_statement(index, snapshot).await?]),
            None => Ok(Vec::new()),
        }
    }

    /// What a contractor said about a submission, with the payloads, one statement after the other, and the keys that
    /// signed it. `with_checkpoint`, each needs no checkpoint beside it. Not for consumers.
    pub(crate) async fn attestations(
        &self,
        submission: Uuid,
        kinds: &[AttestationKind],
        (snapshot, with_checkpoint): (&Snapshot, bool),
    ) -> Result<(Vec<u8>, HashSet<Thumbprint>), ServiceError> {
        let about = self.kernel.statements_about(submission).await?;
        let positions = about.positions(kinds);
        let indices: Vec<LeafIndex> = positions.iter().map(|(index, _)| *index).collect();
        let payloads = self.kernel.payloads_of(submission, &indices).await?;
        let mut sequence = Vec::new();
        for (index, payload) in indices.iter().zip(payloads) {
            if index.0 < snapshot.head.size.0 {
                let payload = payload.map(|(bytes, _)| bytes);
                let entry = self.kernel.entry(*index).await?;
                sequence.extend(
                    self.transparent_entry(&entry, snapshot, payload, with_checkpoint).await?,
                );
            }
        }
        Ok((sequence, positions.into_iter().map(|(_, issuer)| issuer).collect()))
    }

    /// A checkpoint that covers an entry: a cosigned one if there is one, else the newest.
    pub(crate) async fn snapshot_with(&self, index: LeafIndex) -> Result<Snapshot, ServiceError> {
        match self.transparency.cosigned_with(index).await? {
            Some(cosigned) => Ok(cosigned),
            None => self.kernel.position(None).await,
        }
    }

    /// How a key came into the log and left it, and the keys before it.
    pub(crate) async fn key_evidence(
        &self,
        key: Thumbprint,
        snapshot: &Snapshot,
    ) -> Result<Vec<Proven>, ServiceError> {
        let (mut due, mut done) = (BTreeSet::from([key]), BTreeSet::new());
        let mut indices = BTreeSet::new();
        while let Some(key) = due.pop_first() {
            if !done.insert(key) {
                continue;
            }
            let record = self.kernel.key(key).await?;
            due.extend(record.replaces);
            let subject = Subject::Key(key);
            let about = self.kernel.ledger.entries_about(subject, LeafIndex(0), CUSTODY_EVENTS_MAX);
            for entry in about.await? {
                if entry.content_type != ContentType::Sealed.as_str() {
                    indices.insert(entry.index);
                }
            }
            indices.insert(record.enrolled);
            let enrolment = self.kernel.entry(record.enrolled).await?;
            // A key that came by rotation: the one before it is the subject.
            if let Subject::Key(before) =
                SignedStatement::parse_entry(&enrolment.entry)?.header().subject
            {
                due.insert(before);
            }
        }
        let mut statements = Vec::with_capacity(indices.len());
        for index in indices.into_iter().filter(|index| index.0 < snapshot.head.size.0) {
            statements.push(self.public_statement(index, snapshot).await?);
        }
        Ok(statements)
    }

    pub(crate) async fn public_statement(
        &self,
        index: LeafIndex,
        snapshot: &Snapshot,
    ) -> Result<Proven, ServiceError> {
        let entry = self.kernel.entry(index).await?;
        let digest = SignedStatement::parse_entry(&entry.entry)?.payload_digest();
        let payload = self.kernel.public_payload(digest).await?;
        let kind = Payload::parse(&payload, false)?.kind();
        let bytes = self.transparent_entry(&entry, snapshot, Some(payload), true).await?;
        Ok(Proven { name: format!("{index:08}-{kind}.cose"), bytes })
    }

    /// A statement with receipt and key; with a proof that needs no other checkpoint if that is asked.
    pub(crate) async fn transparent_entry(
        &self,
        entry: &EntryRecord,
        snapshot: &Snapshot,
        payload: Option<Vec<u8>>,
        with_checkpoint: bool,
    ) -> Result<Vec<u8>, ServiceError> {
        let (statement, proofs) = self.proofs_of(entry, snapshot, with_checkpoint).await?;
        Ok(Attachments { payload, ..proofs }.encode(&statement)?)
    }

    /// An entry's statement, and the same attachments without the payload.
    pub(super) async fn proofs_of(
        &self,
        entry: &EntryRecord,
        snapshot: &Snapshot,
        with_checkpoint: bool,
    ) -> Result<(SignedStatement, Attachments), ServiceError> {
        let statement = SignedStatement::parse_entry(&entry.entry)?;
        let path = self.kernel.log.inclusion(entry.index, snapshot.head.size).await?;
        let issuer = statement.header().issuer;
        let issuer_key = match self.kernel.log.service_key(issuer) {
            Some(service) => service,
            None => self.kernel.key(issuer).await?.key,
        };
        let attachments = Attachments {
            receipts: vec![snapshot.receipt(entry.index, &path)],
            issuer_key: Some(issuer_key),
            log_proof: with_checkpoint.then(|| snapshot.proof_file(entry.index, path)),
            payload: None,
        };
        Ok((statement, attachments))
    }

    /// Members of a release after one, at most `limit`.
    pub(super) async fn members_after(
        &self,
        release: Uuid,
        after: Option<Uuid>,
        limit: u32,
    ) -> Result<Vec<MemberRecord>, ServiceError> {
        Ok(self.kernel.ledger.releases().release_members(release, after, limit).await?)
    }
}
