//! Reads the text in files for the index.

use std::{collections::BTreeMap, sync::Arc};

use attestry_proof::hash::Hash;
use attestry_scrub::{Scanner, Transcript};
use attestry_store::legal::search::{FileSketch, Term, TextTerms, Texts};
use attestry_vault::{KeysError, VaultError};
use foldhash::{HashSet, HashSetExt as _};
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
pub(crate) const TEXT_BYTES_MAX: usize = 16 << 20;
/// Distinct words of one submission.
pub(super) const WORDS_MAX: usize = 500_000;

/// A stored file of a submission.
pub(crate) struct ListedFile {
    pub sha256: Hash,
    pub path: String,
    pub size: u64,
}

/// What was read in one file.
pub(crate) struct FileText {
    pub words: HashSet<String>,
    pub sketch: Sketch,
    pub is_partial: bool,
}

impl FileText {
    pub(crate) fn of(transcript: Transcript) -> Self {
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

    /// What the index keeps of a submission's files, or that they cannot be read.
    pub(super) async fn text_or_unread(
        &self,
        submission: Uuid,
        scanner: &Scanner,
    ) -> Result<TextTerms, ServiceError> {
        let scanner = match self.pictures.get() {
            Some(engine) => scanner.clone().with_ocr(self.workers.ocr_for(submission, engine)),
            None => scanner.clone(),
        };
        let read = self.text_of(submission, &Arc::new(scanner)).await;
        let mut text = unless_damaged(submission, read)?
            .unwrap_or_else(|| TextTerms { unread: 1, ..TextTerms::default() });
        if text.unread > 0 {
            let record = self.kernel.ledger.submission(submission).await?;
            text.program = record.map(|record| record.program);
        }
        Ok(text)
    }

    /// Removes the text of erased files from the index; the other files of these submissions are read again.
    pub(crate) async fn forget_texts(&self, submissions: &[Uuid]) -> Result<(), ServiceError> {
        self.workers.forget(submissions);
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
        self.workers.run(read).await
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
pub(crate) fn unless_damaged<T>(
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
            tracing::warn!(%submission, %error, "a file could not be read");
            Ok(None)
        }
    }
}
