//! Indexes the text in files. It follows the index of the log at its own pace.

use std::{
    collections::{BTreeMap, HashSet},
    sync::Arc,
    time::{Duration, Instant},
};

use attestry_proof::hash::Hash;
use attestry_scrub::{Scanner, Transcript};
use attestry_store::legal::search::{FileSketch, Term, TextTerms, Texts};
use attestry_vault::{KeysError, VaultError};
use uuid::Uuid;

use super::{
    IntakeService,
    index::{TERMS, word_term},
    scan::malformed,
    similar::keyed,
    sketch::Sketch,
    words::each_word,
};
use crate::ServiceError;

/// A larger file is not read.
pub(crate) const FILE_BYTES_MAX: u64 = 64 << 20;
/// Text of one file that is read.
pub(super) const TEXT_BYTES_MAX: usize = 16 << 20;
/// Distinct words of one submission.
const WORDS_MAX: usize = 500_000;
/// Time after which the background job begins no other submission in one round.
const ROUND: Duration = Duration::from_secs(1);
/// Submissions of one round, which share a commit.
const ROUND_SUBMISSIONS: u32 = 64;
/// How long a search waits for files that are not read yet, and how long a clearance decision does.
const SEARCH_WAITS: Duration = Duration::from_secs(3);
const DECISION_WAITS: Duration = Duration::from_secs(10);
/// With more submissions than this to read, a decision is left for later.
const BACKLOG: u64 = 200;

/// A stored file of a submission.
pub(crate) struct ListedFile {
    pub sha256: Hash,
    pub path: String,
    pub size: u64,
}

/// What was read in one file.
struct FileText {
    words: HashSet<String>,
    sketch: Sketch,
    is_partial: bool,
}

impl FileText {
    fn of(transcript: Transcript) -> Self {
        let (mut words, mut is_partial) = (HashSet::new(), transcript.is_partial);
        for text in [&transcript.body, &transcript.rest] {
            each_word(text, |word| {
                if words.len() >= WORDS_MAX {
                    is_partial = true;
                } else if !words.contains(word) {
                    words.insert(word.to_owned());
                }
            });
        }
        Self { words, sketch: Sketch::of(&transcript.body).stored(), is_partial }
    }
}

impl IntakeService {
    pub(crate) fn texts(&self) -> Option<&dyn Texts> {
        self.kernel.ledger.search().texts()
    }

    /// Reads files for a moment; returns whether there were any.
    ///
    /// # Errors
    /// A failing store or vault.
    pub(crate) async fn read_texts(&self) -> Result<bool, ServiceError> {
        let Some(texts) = self.texts() else { return Ok(false) };
        let _alone = self.reading.lock().await;
        let due = texts.due(ROUND_SUBMISSIONS).await?;
        if due.is_empty() {
            return Ok(false);
        }
        let (started, scanner) = (Instant::now(), self.transcriber(true)?);
        let (mut round, mut terms) = (Vec::new(), 0);
        for due in due {
            let submission = due.submission;
            let read = self.text_of(submission, &scanner).await;
            let mut text = unless_damaged(submission, read)?
                .unwrap_or_else(|| TextTerms { unread: 1, ..TextTerms::default() });
            if text.unread > 0 {
                let record = self.kernel.ledger.submission(submission).await?;
                text.program = record.map(|record| record.program);
            }
            terms +=
                text.words.len() + text.sketches.iter().map(|it| it.marks.len()).sum::<usize>();
            round.push((due, text));
            if terms >= WORDS_MAX || started.elapsed() >= ROUND {
                break;
            }
        }
        texts.keep_texts(&round).await?;
        Ok(true)
    }

    /// Reads every file that is due, however long it takes.
    pub(crate) async fn read_all_texts(&self) -> Result<(), ServiceError> {
        while Box::pin(self.read_texts()).await? {}
        Ok(())
    }

    /// The same before a search, which does not wait long; returns how many submissions are left.
    pub(crate) async fn read_newest_texts(&self) -> Result<u64, ServiceError> {
        let Some(texts) = self.texts() else { return Ok(0) };
        let started = Instant::now();
        // A round that is cut off is lost, so none begins late.
        let read = async {
            while started.elapsed() < ROUND && Box::pin(self.read_texts()).await? {}
            Ok::<_, ServiceError>(())
        };
        if let Ok(Err(error)) = tokio::time::timeout(SEARCH_WAITS, read).await {
            tracing::warn!(%error, "files could not be indexed before a search");
        }
        Ok(texts.count_due().await?)
    }

    /// Returns once the index has the text of every file that is logged now, however long that takes.
    pub(crate) async fn complete_texts(&self) -> Result<(), ServiceError> {
        self.catch_up().await?;
        self.read_all_texts().await
    }

    /// The same for a limited time; returns whether the index is complete.
    pub(crate) async fn await_texts(&self) -> Result<bool, ServiceError> {
        let Some(texts) = self.texts() else { return Ok(true) };
        self.catch_up().await?;
        if texts.count_due().await? > BACKLOG {
            // Callers retry, and would take the processor from the job that they wait for.
            tokio::time::sleep(ROUND).await;
            return Ok(false);
        }
        let read = tokio::time::timeout(DECISION_WAITS, self.read_all_texts()).await;
        read.map_or(Ok(false), |read| read.map(|()| true))
    }

    /// Removes the text of erased files from the index; the other files of these submissions are read again.
    pub(crate) async fn forget_texts(&self, submissions: &[Uuid]) -> Result<(), ServiceError> {
        match self.texts() {
            Some(texts) if !submissions.is_empty() => Ok(texts.reread(submissions).await?),
            _ => Ok(()),
        }
    }

    /// The sketch of an uploaded example, which is not stored.
    ///
    /// # Errors
    /// Rules that cannot be used.
    pub(crate) async fn sketch_of(
        &self,
        name: String,
        bytes: Vec<u8>,
    ) -> Result<Sketch, ServiceError> {
        let scanner = self.transcriber(true)?;
        let sketch = tokio::task::spawn_blocking(move || Sketch::of_file(&scanner, &name, &bytes));
        sketch.await.map_err(|error| malformed(&error))
    }

    /// A scanner that reads files and looks for nothing.
    pub(crate) fn transcriber(&self, reads_pictures: bool) -> Result<Arc<Scanner>, ServiceError> {
        let rules = self.kernel.policies().reading_rules().map_err(|error| malformed(&error))?;
        Ok(Arc::new(match self.pictures.get().filter(|_| reads_pictures) {
            Some(engine) => Scanner::new(rules).with_ocr(engine),
            None => Scanner::new(rules),
        }))
    }

    /// The files of all its lists that are not erased, each content once, by path.
    pub(crate) async fn listed_files(
        &self,
        submission: Uuid,
    ) -> Result<Vec<ListedFile>, ServiceError> {
        let mut listed: BTreeMap<Hash, (String, u64)> = BTreeMap::new();
        for record in self.kernel.ledger.manifests_of(submission).await? {
            let list = self.manifest_in_turn(submission, record.openings).await?;
            for file in list.files() {
                listed.insert(file.sha256, (file.path.clone(), file.size));
            }
        }
        if listed.is_empty() {
            return Ok(Vec::new());
        }
        let digests: Vec<Hash> = listed.keys().copied().collect();
        let mut files = Vec::new();
        for sha256 in self.kernel.vault.stored(submission, &digests).await? {
            let Some((path, size)) = listed.remove(&sha256) else { continue };
            files.push(ListedFile { sha256, path, size });
        }
        files.sort_unstable_by(|a, b| a.path.cmp(&b.path));
        Ok(files)
    }

    /// Reads a file, and gives its text to `then` on a thread that may block.
    pub(crate) async fn with_transcript<T: Send + 'static>(
        &self,
        submission: Uuid,
        file: &ListedFile,
        scanner: &Arc<Scanner>,
        then: impl FnOnce(Transcript) -> T + Send + 'static,
    ) -> Result<T, ServiceError> {
        let opened = self.kernel.vault.open_file(submission, file.sha256, None).await?;
        let bytes = opened.into_bytes().await.map_err(VaultError::from)?;
        let (scanner, name) = (Arc::clone(scanner), file.path.clone());
        let read = move || then(scanner.transcribe(&name, &bytes, TEXT_BYTES_MAX));
        tokio::task::spawn_blocking(read).await.map_err(|error| malformed(&error))
    }

    async fn text_of(
        &self,
        submission: Uuid,
        scanner: &Arc<Scanner>,
    ) -> Result<TextTerms, ServiceError> {
        let mut text = TextTerms::default();
        match self.kernel.vault.existing_key(submission).await {
            Ok(_) => {}
            Err(KeysError::Destroyed { .. } | KeysError::Unknown { .. }) => return Ok(text),
            Err(error) => return Err(error.into()),
        }
        let key = self.kernel.vault.submission_key(TERMS).await?;
        let sketch_key = self.sketch_key().await?;
        let files = self.listed_files(submission).await?;
        let digests: Vec<Hash> = files.iter().map(|file| file.sha256).collect();
        let mut words = HashSet::new();
        for (file, id) in files.into_iter().zip(self.file_ids(&digests).await?) {
            if file.size > FILE_BYTES_MAX || words.len() >= WORDS_MAX {
                text.unread += 1;
                continue;
            }
            let read = self.with_transcript(submission, &file, scanner, FileText::of).await;
            let Some(read) = unless_damaged(submission, read)? else {
                text.unread += 1;
                continue;
            };
            text.unread += u32::from(read.is_partial);
            words.extend(read.words);
            if !read.sketch.marks().is_empty() {
                let marks = keyed(&sketch_key, &read.sketch).0;
                text.sketches.push(FileSketch { file: id, marks });
            }
        }
        let terms =
            move || -> Vec<Term> { words.iter().map(|word| word_term(&key, word)).collect() };
        text.words = tokio::task::spawn_blocking(terms).await.map_err(|error| malformed(&error))?;
        Ok(text)
    }
}

/// `None` for what will never be readable, so that nothing waits behind it. An outage stays an error.
fn unless_damaged<T>(
    submission: Uuid,
    read: Result<T, ServiceError>,
) -> Result<Option<T>, ServiceError> {
    match read {
        Ok(read) => Ok(Some(read)),
        Err(error @ (ServiceError::Store(_) | ServiceError::Busy)) => Err(error),
        Err(ServiceError::Vault(error))
            if error.is_transient() || ServiceError::is_outage(&error) =>
        {
            Err(error.into())
        }
        Err(error) => {
            tracing::warn!(%submission, %error, "a file could not be indexed for search");
            Ok(None)
        }
    }
}
