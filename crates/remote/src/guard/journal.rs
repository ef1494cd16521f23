//! The journals of erasures and safeguards, beside the guard's head.

use std::{
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use attestry_log::journal::{Journal, JournalError, JournalRecord};
use attestry_proof::{
    hash::{HASH_BYTES, Hash},
    size::LeafIndex,
};
use bytes::Bytes;
use object_store::PutMode;
use uuid::Uuid;

use super::{
    place::{Fault, Place},
    series::Series,
};

const ERASURES: &str = "erased";
const SAFEGUARDS: &str = "safeguards";
/// Holds one byte: 1 while orders are being carried out again. It is never deleted, so the guard needs no right to delete.
const REPLAYING: &str = "replaying";

pub(super) struct BucketJournal {
    place: Place,
    url: PathBuf,
    erasures: Arc<Series>,
    safeguards: Arc<Series>,
    /// The answer while the store is unreachable.
    was_replaying: AtomicBool,
}

impl BucketJournal {
    pub fn open(place: Place) -> Result<Self, JournalError> {
        let journal = Self {
            url: place.url_of(ERASURES),
            erasures: Arc::new(Series::new(place.clone(), ERASURES)),
            safeguards: Arc::new(Series::new(place.clone(), SAFEGUARDS)),
            was_replaying: AtomicBool::new(false),
            place,
        };
        journal.read_mark()?;
        Ok(journal)
    }

    fn wait<T: Send + 'static>(
        &self,
        work: impl Future<Output = Result<T, Fault>> + Send + 'static,
    ) -> Result<T, JournalError> {
        self.place.wait(work).map_err(|fault| match fault {
            Fault::Io(source) => JournalError::Io { path: self.url.clone(), source },
            Fault::Damaged(name) => JournalError::Damaged { path: self.place.url_of(&name), at: 0 },
            Fault::OtherLog => JournalError::OtherLog { path: self.url.clone() },
        })
    }

    fn read(&self, series: &Arc<Series>, first: u64) -> Result<(Vec<Bytes>, u64), JournalError> {
        let series = Arc::clone(series);
        self.wait(async move { series.read_from(first).await })
    }

    fn write(&self, series: &Arc<Series>, records: Vec<Bytes>) -> Result<(), JournalError> {
        if records.is_empty() {
            return Ok(());
        }
        let series = Arc::clone(series);
        self.wait(async move { series.append(records).await })
    }

    fn read_mark(&self) -> Result<bool, JournalError> {
        let place = self.place.clone();
        let mark = self.wait(async move { place.get(REPLAYING).await })?;
        let is_set = mark.is_some_and(|(content, _)| content.first() == Some(&1));
        self.was_replaying.store(is_set, Ordering::SeqCst);
        Ok(is_set)
    }
}

impl Journal for BucketJournal {
    fn records(&self) -> Result<Vec<JournalRecord>, JournalError> {
        let damaged = || JournalError::Damaged { path: self.url.clone(), at: 0 };
        let (records, _) = self.read(&self.erasures, 0)?;
        records.iter().map(|record| decode(record).ok_or_else(damaged)).collect()
    }

    fn append(&self, records: &[JournalRecord]) -> Result<(), JournalError> {
        self.write(&self.erasures, records.iter().map(encode).collect())
    }

    fn safeguards(&self) -> Result<Vec<Vec<u8>>, JournalError> {
        Ok(self.safeguards_from(0)?.0)
    }

    fn safeguards_from(&self, position: u64) -> Result<(Vec<Vec<u8>>, u64), JournalError> {
        let (records, next) = self.read(&self.safeguards, position)?;
        Ok((records.iter().map(|record| record.to_vec()).collect(), next))
    }

    fn append_safeguards(&self, records: &[Vec<u8>]) -> Result<(), JournalError> {
        self.write(&self.safeguards, records.iter().cloned().map(Bytes::from).collect())
    }

    fn keeps_safeguards(&self) -> Result<bool, JournalError> {
        Ok(true)
    }

    fn is_replaying(&self) -> bool {
        self.read_mark().unwrap_or_else(|_| self.was_replaying.load(Ordering::SeqCst))
    }

    fn note_replaying(&self, replaying: bool) -> Result<(), JournalError> {
        let (place, mark) = (self.place.clone(), [u8::from(replaying)]);
        self.wait(async move {
            place.put(REPLAYING, &mark, PutMode::Overwrite).await?.ok_or_else(Fault::conflicts)
        })?;
        self.was_replaying.store(replaying, Ordering::SeqCst);
        Ok(())
    }

    fn path(&self) -> &Path {
        &self.url
    }
}

/// Submission ‖ u64be position ‖ leaf hash ‖ 0 for everything, or 1 ‖ fingerprints of the files.
fn encode(record: &JournalRecord) -> Bytes {
    let mut bytes = record.submission.as_bytes().to_vec();
    bytes.extend_from_slice(&record.ordered.0.to_be_bytes());
    bytes.extend_from_slice(record.leaf.as_bytes());
    bytes.push(u8::from(record.files.is_some()));
    for file in record.files.iter().flatten() {
        bytes.extend_from_slice(file.as_bytes());
    }
    bytes.into()
}

fn decode(bytes: &[u8]) -> Option<JournalRecord> {
    let (submission, rest) = bytes.split_first_chunk::<16>()?;
    let (ordered, rest) = rest.split_first_chunk::<8>()?;
    let (leaf, rest) = rest.split_first_chunk::<HASH_BYTES>()?;
    let files = match rest {
        [0] => None,
        [1, files @ ..] => {
            Some(files.chunks(HASH_BYTES).map(Hash::from_slice).collect::<Option<_>>()?)
        }
        _ => return None,
    };
    Some(JournalRecord {
        submission: Uuid::from_bytes(*submission),
        ordered: LeafIndex(u64::from_be_bytes(*ordered)),
        leaf: Hash(*leaf),
        files,
    })
}
