//! Reads the text in files for the index.

use std::{collections::BTreeMap, sync::atomic::Ordering};

use attestry_proof::hash::Hash;
use attestry_scrub::Transcript;
use attestry_store::legal::search::{FileSketch, TextTerms};
use attestry_vault::KeysError;
use attestry_worker::{InMemory, Lane};
use foldhash::{HashSet, HashSetExt as _};
use uuid::Uuid;

use super::{
    IntakeService,
    phrases::{PAIRS_MAX, Pairing, PhraseKey},
    reader::{Reader, malformed, required},
    similar::{keyed, keyed_short},
    sketch::{Sketch, TEXT_BYTES_MAX},
    terms::{TERMS, word_terms},
    words::{each_token, initialisms, is_word},
};
use crate::{ServiceError, boxed};

/// A larger file is not read.
pub(crate) const FILE_BYTES_MAX: u64 = 64 << 20;
/// Distinct words of one submission.
pub(super) const WORDS_MAX: usize = 500_000;

/// A stored file of a submission.
pub(crate) struct ListedFile {
    pub sha256: Hash,
    pub path: String,
    pub size: u64,
}

/// What the index keeps of a submission's files, with its phrase filter.
pub(super) type Indexed = (TextTerms, Vec<u8>);

/// What was read in one file.
#[derive(Clone)]
pub(crate) struct FileText {
    pub words: HashSet<String>,
    /// See [`super::phrases`].
    pub pairs: HashSet<u64>,
    pub sketch: Sketch,
    pub is_partial: bool,
}

impl FileText {
    pub(crate) fn of(transcript: Transcript) -> Self {
        let (mut words, mut is_partial) = (HashSet::new(), transcript.is_partial);
        let mut pairs = HashSet::new();
        for text in [&transcript.body, &transcript.rest] {
            let mut pairing = Pairing::default();
            each_token(text, |token| {
                is_partial |= words.len() >= WORDS_MAX || pairs.len() >= PAIRS_MAX;
                if words.len() < WORDS_MAX && is_word(token) && !words.contains(token) {
                    words.insert(token.to_owned());
                }
                if pairs.len() < PAIRS_MAX {
                    pairs.extend(pairing.push(token));
                }
            });
            words.extend(initialisms(text));
        }
        Self { words, pairs, sketch: Sketch::for_search(&transcript.body).stored(), is_partial }
    }
}

impl IntakeService {
    /// The text of a file that is in memory.
    pub(crate) async fn transcribe_upload(
        &self,
        name: String,
        bytes: Vec<u8>,
    ) -> Result<Transcript, ServiceError> {
        let reader = self.text_reader(Lane::Request)?.with_ocr(self.pictures.get());
        let files = InMemory(vec![bytes.into()]);
        required(self.workers().transcribe(&reader.job([name], &files), TEXT_BYTES_MAX).await)
    }

    /// What the index keeps of a submission's files, or that they cannot be read.
    pub(super) async fn text_or_unread(
        &self,
        submission: Uuid,
        reader: Reader,
    ) -> Result<Indexed, ServiceError> {
        let read = self.text_of(submission, &reader.with_ocr(self.ocr_for(submission))).await;
        let (mut text, filter) = unless_damaged(submission, read)?
            .unwrap_or_else(|| (TextTerms { unread: 1, ..TextTerms::default() }, Vec::new()));
        if text.unread > 0 {
            let record = self.kernel.ledger.submission(submission).await?;
            text.program = record.map(|record| record.program);
        }
        Ok((text, filter))
    }

    /// Removes the text of erased files from the index; the other files of these submissions are read again.
    pub(crate) async fn forget_texts(&self, submissions: &[Uuid]) -> Result<(), ServiceError> {
        let failed: HashSet<Uuid> = self.all_failed().await?.into_iter().map(|it| it.0).collect();
        self.forget_reads(submissions).await?;
        if submissions.is_empty() {
            return Ok(());
        }
        self.kernel.ledger.texts().reread(submissions).await?;
        for submission in submissions.iter().filter(|id| failed.contains(id)) {
            self.note_late(*submission).await?;
        }
        Ok(())
    }

    /// The sketch of an uploaded example, which is not stored.
    ///
    /// # Errors
    /// Rules that cannot be used, or a file on which the reader fails.
    #[boxed]
    pub async fn sketch_of(&self, name: String, bytes: Vec<u8>) -> Result<Sketch, ServiceError> {
        let text = self.transcribe_upload(name, bytes).await?;
        tokio::task::spawn_blocking(move || Sketch::for_search(&text.body))
            .await
            .map_err(|error| malformed(&error))
    }

    /// The OCR engine for one submission, which reads each of its images once.
    pub(super) fn ocr_for(
        &self,
        submission: Uuid,
    ) -> Option<std::sync::Arc<dyn attestry_scrub::ocr::Ocr>> {
        self.pictures.get().map(|engine| self.images.ocr_for(submission, engine))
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

    /// Reads a file, and gives its text to `then` on a thread that may block. If the reader fails, the text is empty and partial.
    pub(crate) async fn with_transcript<T: Send + 'static>(
        &self,
        submission: Uuid,
        file: &ListedFile,
        reader: &Reader,
        then: impl FnOnce(Transcript) -> T + Send + 'static,
    ) -> Result<T, ServiceError> {
        let files = self.stored(submission, [file.sha256]);
        let job = reader.job([&file.path], &files);
        let read = Box::pin(self.workers().transcribe(&job, TEXT_BYTES_MAX));
        let transcript =
            self.recorded((submission, file.sha256), read).await?.unwrap_or_else(|_| {
                let mut nothing = Transcript::default();
                nothing.is_partial = true;
                nothing
            });
        tokio::task::spawn_blocking(move || then(transcript))
            .await
            .map_err(|error| malformed(&error))
    }

    /// The reader that also scans, if a submission's first scan is due.
    async fn reader_for_both(&self, submission: Uuid) -> Result<Option<Reader>, ServiceError> {
        if !self.is_scanning.load(Ordering::Relaxed) || !self.kernel.policies().has_scan_rules() {
            return Ok(None);
        }
        let record = self.kernel.ledger.submission(submission).await?;
        if record.is_none_or(|it| it.scan.is_some() || it.attested.missing().next().is_some()) {
            return Ok(None);
        }
        // Rules that cannot be used keep nothing from being indexed.
        Ok(self
            .scan_reader(Lane::Background)
            .await
            .ok()
            .map(|it| it.with_ocr(self.ocr_for(submission))))
    }

    async fn text_of(&self, submission: Uuid, reader: &Reader) -> Result<Indexed, ServiceError> {
        let mut text = TextTerms::default();
        match self.kernel.vault.existing_key(submission).await {
            Ok(_) => {}
            Err(KeysError::Destroyed { .. } | KeysError::Unknown { .. }) => {
                return Ok((text, Vec::new()));
            }
            Err(error) => return Err(error.into()),
        }
        let key = self.kernel.vault.submission_key(TERMS).await?;
        let sketch_key = self.sketch_key().await?;
        let files = self.listed_files(submission).await?;
        let digests: Vec<Hash> = files.iter().map(|file| file.sha256).collect();
        let mut words = HashSet::new();
        let mut pairs = HashSet::new();
        // A repository is scanned as a whole.
        let has_repository = files.iter().any(|file| file.path.contains(".git/"));
        let for_both = self.reader_for_both(submission).await?.filter(|_| !has_repository);
        for (file, id) in files.into_iter().zip(self.file_ids(&digests).await?) {
            if file.size > FILE_BYTES_MAX || words.len() >= WORDS_MAX {
                text.unread += 1;
                continue;
            }
            let kept =
                for_both.is_none().then(|| self.shared_reads.take_text(submission, file.sha256));
            let read = match (kept.flatten(), &for_both) {
                (Some(text), _) => Ok(Some(text)),
                (None, Some(reader)) => {
                    let both = self.read_both(reader, submission, (&file.path, file.sha256)).await;
                    both.map(|both| both.ok().map(|both| both.text.clone()))
                }
                (None, None) => {
                    self.with_transcript(submission, &file, reader, FileText::of).await.map(Some)
                }
            };
            let Some(read) = unless_damaged(submission, read)?.flatten() else {
                text.unread += 1;
                continue;
            };
            text.unread += u32::from(read.is_partial || pairs.len() >= PAIRS_MAX);
            if pairs.len() < PAIRS_MAX {
                pairs.extend(read.pairs);
            }
            words.extend(read.words);
            if !read.sketch.marks().is_empty() {
                let with_key = if read.sketch.is_short() { keyed_short } else { keyed };
                let marks = with_key(&sketch_key, &read.sketch).0;
                text.sketches.push(FileSketch { file: id, marks });
            }
        }
        let finish = move || {
            let term = word_terms(&key);
            text.words = words.iter().map(|word| term(word)).collect();
            (text, PhraseKey::of(&key).filter(pairs.into_iter()))
        };
        tokio::task::spawn_blocking(finish).await.map_err(|error| malformed(&error))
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
