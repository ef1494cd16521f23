//! The operator's language model reads a contractor's anonymized copies before they are signed.
//!
//! Nothing of a reading is stored then, because it may quote what the contractor goes on to remove. The page gets a receipt,
//! and hands it back with the files that it submits. Only passages that those files still have are kept.

use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};

use attestry_connectors::second_reader::{Reading, SecondReader};
use attestry_proof::{
    hash::Hash,
    payload::fields::{Digest, KeyId},
    record::{Content, SecondReading},
    size::LeafIndex,
};
use attestry_scrub::{
    Transcript,
    second_reader::{Concern, PART_BYTES, Passage, Unread, cost, parts},
};
use attestry_store::ledger::KeyRecord;
use attestry_worker::{InMemory, Lane};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{IntakeService, reader::attempted, terms::TERMS, turns::Turn};
use crate::{
    Service, ServiceError,
    kernel::{authorize::Action, quotas::Holder, sync::Mutex},
};

/// No part is sent later than this after the request began, so that the answer arrives within the request's own limit.
const TIME_MAX: Duration = Duration::from_secs(300);
/// Most passages that are kept of one file.
const PASSAGES_MAX: usize = 100;
const DAY_SECONDS: i64 = 24 * 3600;

/// The model, who provides it, and how much each person may have read.
pub struct SecondReaderSetup {
    reader: SecondReader,
    provider: String,
    bytes_per_day: usize,
    /// The current day, and what each person has used of it on this node.
    used: Mutex<(i64, HashMap<Holder, usize>)>,
}

impl SecondReaderSetup {
    #[must_use]
    pub fn new(reader: SecondReader, provider: String, bytes_per_day: usize) -> Self {
        Self { reader, provider, bytes_per_day, used: Mutex::new((0, HashMap::new())) }
    }

    /// Changes what a person has used today, and returns what they had used before.
    fn account(&self, holder: Holder, now: i64, change: impl FnOnce(usize) -> usize) -> usize {
        let (day, used) = &mut *self.used.lock();
        if *day < now / DAY_SECONDS {
            (*day, *used) = (now / DAY_SECONDS, HashMap::new());
        }
        let own = used.entry(holder).or_default();
        std::mem::replace(own, change(*own))
    }
}

/// What the contractor is told of one copy.
#[derive(Serialize)]
pub struct CopyRead {
    /// The model's guesses at the client. They are not in the receipt.
    clients: Vec<String>,
    passages: Vec<Passage>,
    unread: Option<Unread>,
    /// The provider's own message about that.
    error: Option<String>,
    receipt: String,
}

/// What the service vouches for. It has no reasons and no wordings, in which the model may have named the client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Receipt {
    /// The copy that was read; `None` once that is known to be an earlier one.
    pub(crate) file: Option<Digest>,
    pub(crate) unread: Option<Unread>,
    pub(crate) passages: Vec<(String, Concern)>,
    /// Whether the model gave a guess at the client of that copy, right or wrong.
    #[serde(default)]
    pub(crate) recognized: bool,
}

/// What each part of a text counts against the budget.
fn costs(text: &str) -> Vec<usize> {
    parts(text, PART_BYTES).iter().map(|part| cost(part)).collect()
}

impl IntakeService {
    async fn read_copies(
        &self,
        (caller, holder): (&KeyRecord, Holder),
        (submission, provider): (Uuid, &str),
        turn: Turn,
        files: Vec<(String, Bytes)>,
    ) -> Result<Vec<CopyRead>, ServiceError> {
        let deadline = Some(Instant::now() + TIME_MAX);
        let Some(setup) = self.second_reader.get().filter(|it| it.provider == provider) else {
            let reason = "the service no longer uses the provider that you agreed to, so nothing was sent; reload the page";
            return Err(ServiceError::Malformed { what: "the consent", reason: reason.to_owned() });
        };
        self.writable_submission(caller, Action::Upload, submission).await?;
        let left =
            setup
                .bytes_per_day
                .saturating_sub(setup.account(holder, self.kernel.now(), |used| used));
        let texts = self.texts_of_copies(turn, files, left).await?;
        // The whole cost is taken first, so that requests in parallel cannot exceed the budget together.
        let wanted: usize = texts.iter().flat_map(|(_, text)| costs(&text.body)).sum();
        let take = |used: usize| used.saturating_add(wanted).min(setup.bytes_per_day);
        let used = setup.account(holder, self.kernel.now(), take);
        let mut budget = take(used) - used;
        let (mut sent, mut before) = (0, 0);
        for own in texts.iter().map(|(_, text)| costs(&text.body)) {
            sent += u64::from(own.first().is_some_and(|first| before + first <= budget));
            before += own.iter().sum::<usize>();
        }
        if sent > 0 {
            // The key may have been revoked while the files were read.
            self.writable_submission(
                &*self.kernel.key(caller.key.thumbprint()).await?,
                Action::Upload,
                submission,
            )
            .await?;
            let record = Content::SecondReading(SecondReading {
                provider: setup.provider.clone(),
                host: setup.reader.host().to_owned(),
                model: setup.reader.model().to_owned(),
                consented_by: KeyId(caller.key.thumbprint()),
                files: sent,
            });
            let entry =
                self.kernel.typed_record(Some(submission), record, (vec![], vec![])).await?;
            self.kernel.append(entry).await?;
        }
        let (mut read, mut outage) = (Vec::new(), None);
        for (file, text) in texts {
            let reading = match outage {
                None => setup.reader.read(&text.body, &mut budget, deadline).await,
                unread => Reading { unread, ..Reading::default() },
            };
            // The texts after the end of the budget are cut.
            outage = reading.outage().or(reading.unread.filter(|it| *it == Unread::OverBudget));
            let Reading { clients, mut passages, unread, error, .. } = reading;
            if let Some(cause @ Unread::Status(_)) = unread {
                tracing::warn!(%cause, "the second reader failed; `attestry doctor` shows the provider's message");
            }
            // A message about the key may quote a part of it.
            let error = error.filter(|_| !matches!(unread, Some(Unread::Status(401 | 403))));
            passages.truncate(PASSAGES_MAX);
            let unread = unread.or(text.is_partial.then_some(Unread::NoText));
            let quotes = passages.iter().map(|it| (it.quote.clone(), it.kind)).collect();
            let receipt = serde_json::json!(Receipt {
                file: Some(Digest(file)),
                unread,
                passages: quotes,
                recognized: !clients.is_empty()
            })
            .to_string();
            let receipt = format!("{}{receipt}", self.tag_of(submission, &receipt).await?);
            read.push(CopyRead { clients, passages, unread, error, receipt });
        }
        setup.account(holder, self.kernel.now(), |used| used.saturating_sub(budget));
        Ok(read)
    }

    /// The digest and the text of each file. Text beyond `room` is left out, except for enough to show that there is more.
    async fn texts_of_copies(
        &self,
        turn: Turn,
        files: Vec<(String, Bytes)>,
        mut room: usize,
    ) -> Result<Vec<(Hash, Transcript)>, ServiceError> {
        const BEYOND_BYTES: usize = 256;
        // The turn and the files are dropped before the model is asked, which may take minutes.
        let (_turn, reader, mut texts) =
            (turn.started().await?, self.text_reader(Lane::BeforeSigning)?, Vec::new());
        for (name, bytes) in files {
            let (sha256, content) = (Hash::of(&bytes), InMemory(vec![bytes]));
            let read = self
                .workers()
                .received_text(&reader.job([name], &content), room.saturating_add(BEYOND_BYTES))
                .await;
            let mut text = Transcript::default();
            (text.body, text.is_partial) =
                attempted(read)?.map_or((String::new(), true), |it| (it.body, it.is_partial));
            room = room.saturating_sub(text.body.len());
            texts.push((sha256, text));
        }
        Ok(texts)
    }

    /// A keyed hash in hex, by which the service knows its own receipts.
    async fn tag_of(&self, submission: Uuid, receipt: &str) -> Result<String, ServiceError> {
        let key = self.kernel.vault.submission_key(TERMS).await?;
        Ok(key
            .fingerprint("attestry/second-reading/v1", &format!("{submission}{receipt}"))
            .to_hex())
    }

    /// Refuses a receipt that the service did not issue for this submission.
    pub(super) async fn open_receipt(
        &self,
        submission: Uuid,
        receipt: &str,
    ) -> Result<Receipt, ServiceError> {
        let (tag, body) = receipt.split_at(receipt.find('{').unwrap_or(0));
        // Comparing hashes keeps the time from telling how much of the tag is right.
        let is_ours =
            Hash::of(tag.as_bytes()) == Hash::of(self.tag_of(submission, body).await?.as_bytes());
        serde_json::from_str(body).ok().filter(|_| is_ours).ok_or_else(|| ServiceError::Malformed {
            what: "the second reader's receipt",
            reason: "this service did not issue it for this submission".to_owned(),
        })
    }
}

#[doc(hidden)]
impl Service {
    pub fn set_second_reader(&self, setup: Option<SecondReaderSetup>) {
        self.intake.second_reader.set(setup.map(Arc::new));
    }

    /// The name under which the consent shows the provider; `None` if there is no second reader.
    #[must_use]
    pub fn second_reader_provider(&self) -> Option<String> {
        self.intake.second_reader.get().map(|it| it.provider.clone())
    }

    /// Has anonymized copies read, each given with its name. `provider` is the one that the contractor agreed to. That the text is
    /// given to the provider is logged first.
    ///
    /// # Errors
    /// Those of [`Self::writable_submission`], another provider, or a failing log. A failing model is no error.
    pub async fn second_reading(
        &self,
        caller: &KeyRecord,
        (submission, provider): (Uuid, &str),
        turn: Turn,
        files: Vec<(String, Bytes)>,
    ) -> Result<Vec<CopyRead>, ServiceError> {
        let holder = self.identity.quota_holder(caller).await?;
        Box::pin(self.intake.read_copies((caller, holder), (submission, provider), turn, files))
            .await
    }

    /// The position and the provider of each logged reading, for its contractor and for a caller who may read its content or its
    /// access records.
    ///
    /// # Errors
    /// Those of [`Self::submission_for`].
    pub async fn second_readings(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Vec<(LeafIndex, String)>, ServiceError> {
        let kernel = &self.intake.kernel;
        let (record, _) = kernel.submission_for(caller, Action::ReadSubmission, submission).await?;
        if !kernel.is_theirs(caller, &record).await?
            && !kernel.may_read_accesses(caller, &record)
            && kernel.submission_for(caller, Action::ReadContent, submission).await.is_err()
        {
            return Ok(Vec::new());
        }
        let records = Box::pin(kernel.open_records(submission)).await?;
        Ok(records
            .iter()
            .filter_map(|it| Some((it.index, it.record.second_reading()?.provider.clone())))
            .collect())
    }
}
