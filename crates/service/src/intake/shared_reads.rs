//! One read of a new file for both its scan and the index. Whichever comes first reads it, and the other takes its part.

use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};

use attestry_proof::hash::Hash;
use attestry_scrub::{Partial, Transcript};
use tokio::sync::OnceCell;
use uuid::Uuid;

use super::{
    IntakeService,
    reader::{Attempted, Reader, malformed},
    sketch::TEXT_BYTES_MAX,
    texts::FileText,
};
use crate::{ServiceError, kernel::sync::Mutex};

/// How long a read waits for its second user.
const KEPT_FOR: Duration = Duration::from_secs(60);
/// The memory of all that wait.
const KEPT_BYTES_MAX: usize = 24 << 20;

/// The submission, the file, its path and the rules.
type Key = (Uuid, Hash, String, [u8; 32]);

pub(super) struct Both {
    pub(super) scan: Partial,
    pub(super) text: FileText,
    /// For the search for declared parties.
    pub(super) transcript: Transcript,
}

struct Entry {
    read: Arc<OnceCell<Attempted<Arc<Both>>>>,
    since: Instant,
    bytes: usize,
}

pub(super) struct SharedReads(Mutex<HashMap<Key, Entry>>);

impl SharedReads {
    pub(super) fn new() -> Self {
        Self(Mutex::new(HashMap::new()))
    }

    pub(super) fn forget(&self, submissions: &[Uuid]) {
        let mut entries = self.0.lock();
        if !entries.is_empty() {
            let submissions = std::collections::HashSet::<&Uuid>::from_iter(submissions);
            entries.retain(|key, _| !submissions.contains(&key.0));
        }
    }

    pub(super) fn expire(&self) {
        self.0.lock().retain(|_, entry| entry.since.elapsed() < KEPT_FOR);
    }

    /// The text of a file whose scan has ended before the index came to it.
    pub(super) fn take_text(&self, submission: Uuid, file: Hash) -> Option<FileText> {
        let is_read = |key: &Key, entry: &mut Entry| {
            (key.0, key.1) == (submission, file) && entry.read.initialized()
        };
        let (_, entry) = self.0.lock().extract_if(is_read).next()?;
        Some(entry.read.get()?.as_ref().ok()?.text.clone())
    }

    /// The second caller takes the entry away.
    fn join(&self, key: &Key) -> Arc<OnceCell<Attempted<Arc<Both>>>> {
        let mut entries = self.0.lock();
        entries.remove(key).map(|entry| entry.read).unwrap_or_else(|| {
            let read = Arc::default();
            entries.insert(
                key.clone(),
                Entry { read: Arc::clone(&read), since: Instant::now(), bytes: 0 },
            );
            read
        })
    }

    /// Keeps a finished read only if there is room for it.
    fn weigh(&self, key: &Key, bytes: Option<usize>) {
        let mut entries = self.0.lock();
        let Some(entry) = entries.remove(key) else { return };
        let kept: usize = entries.values().map(|entry| entry.bytes).sum();
        if let Some(bytes) = bytes.filter(|bytes| kept + bytes <= KEPT_BYTES_MAX) {
            entries.insert(key.clone(), Entry { bytes, ..entry });
        }
    }
}

impl IntakeService {
    /// The findings and the text of a stored file. `reader` must have the scanner rules.
    pub(super) async fn read_both(
        &self,
        reader: &Reader,
        submission: Uuid,
        (path, sha256): (&str, Hash),
    ) -> Result<Attempted<Arc<Both>>, ServiceError> {
        const ENTRY_BYTES: usize = 16 << 10;
        const WORD_BYTES: usize = 64;
        let key = (submission, sha256, path.to_owned(), reader.rules_digest());
        let read = || async {
            let files = self.stored(submission, [sha256]);
            let job = reader.job([path], &files);
            let read = Box::pin(self.workers().scan_and_transcribe(&job, TEXT_BYTES_MAX));
            let (scan, transcript) = match self.recorded((submission, sha256), read).await? {
                Ok(read) => read,
                Err(failure) => return Ok(Err(failure)),
            };
            let (text, transcript) =
                tokio::task::spawn_blocking(|| (FileText::of(transcript.clone()), transcript))
                    .await
                    .map_err(|error| malformed(&error))?;
            Ok::<_, ServiceError>(Ok(Arc::new(Both { scan, text, transcript })))
        };
        let both = self.shared_reads.join(&key).get_or_try_init(read).await.cloned();
        let read = both.as_ref().ok().and_then(|both| both.as_ref().ok());
        self.shared_reads.weigh(
            &key,
            read.map(|it| {
                ENTRY_BYTES
                    + it.scan.weight()
                    + it.text.words.len() * WORD_BYTES
                    + it.text.pairs.capacity() * size_of::<u64>()
                    + it.transcript.body.len()
                    + it.transcript.rest.len()
            }),
        );
        both
    }
}
