//! Searching files before anything is signed: in memory, by the rules in force. Nothing of them is
//! kept.

use std::{
    collections::BTreeSet,
    io::{self, Cursor, Read, Seek, SeekFrom},
    sync::{Mutex, PoisonError},
    time::Duration,
};

use attestry_proof::key::Thumbprint;
use attestry_scrub::{File, Scanner};
use bytes::Bytes;
use tokio::sync::{Semaphore, SemaphorePermit};

use super::{
    Service, ServiceError,
    scan::{StopOnDrop, Watch, malformed, search},
};

/// Searches at the same time; each of them uses every core, and holds its files in memory.
static PLACES: Semaphore = Semaphore::const_new(2);
/// Longest time to wait for a place.
const WAIT_MAX: Duration = Duration::from_secs(60);
/// Whose files are searched, or wait for it.
static SEARCHING: Mutex<BTreeSet<Thumbprint>> = Mutex::new(BTreeSet::new());

/// Why nothing is searched now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Busy {
    /// An earlier search for the same key goes on.
    #[error("your previous scan is still running; try again in a minute")]
    Yours,
    /// Others were first, for too long.
    #[error("the scanner is busy; try again in a minute")]
    Others,
}

/// The right to one search. It is taken before there are files, which fill memory while they wait.
pub struct Turn {
    _place: SemaphorePermit<'static>,
    _searching: Searching,
}

impl Turn {
    /// Waits for the turn of a key, which has one at a time.
    ///
    /// # Errors
    /// [`Busy`].
    pub async fn of(key: Thumbprint) -> Result<Self, Busy> {
        let searching = Searching::begin(key).ok_or(Busy::Yours)?;
        match tokio::time::timeout(WAIT_MAX, PLACES.acquire()).await {
            Ok(Ok(place)) => Ok(Self { _place: place, _searching: searching }),
            _ => Err(Busy::Others),
        }
    }
}

/// Notes that files of a key are searched, until it is dropped.
struct Searching(Thumbprint);

impl Searching {
    /// `None` if they are already.
    fn begin(key: Thumbprint) -> Option<Self> {
        let mut keys = SEARCHING.lock().unwrap_or_else(PoisonError::into_inner);
        // Nothing is made in vain: dropping it would end the search that goes on.
        keys.insert(key).then(|| Self(key))
    }
}

impl Drop for Searching {
    fn drop(&mut self) {
        SEARCHING.lock().unwrap_or_else(PoisonError::into_inner).remove(&self.0);
    }
}

impl Service {
    /// Searches files, each with its name, and answers with the exact bytes of the report: those that
    /// the service's own search gives later.
    ///
    /// # Errors
    /// Rules that cannot be used.
    pub async fn search_beforehand(
        &self,
        turn: Turn,
        files: Vec<(String, Bytes)>,
    ) -> Result<Vec<u8>, ServiceError> {
        let watch = Watch::default();
        let stop = StopOnDrop(watch.clone());
        let (policies, pictures) = (self.policies(), self.pictures.clone());
        let searched = tokio::task::spawn_blocking(move || {
            // Held until the search is over, also where nobody waits for it any more.
            let _turn = turn;
            let rules = policies.scan_rules().map_err(|error| malformed(&error))?;
            let file = |(name, bytes)| {
                let watched = Watched { bytes: Cursor::new(bytes), watch: watch.clone() };
                File::opened_by(name, move || Ok(watched))
            };
            let files = files.into_iter().map(file).collect();
            let report = search(Scanner::new(rules.clone()), pictures, files);
            Ok::<_, ServiceError>(report.to_canonical_json())
        });
        let searched = searched.await;
        drop(stop);
        searched.map_err(|error| malformed(&error))?
    }
}

/// A file that cannot be read any more once nobody waits for the report.
struct Watched {
    bytes: Cursor<Bytes>,
    watch: Watch,
}

impl Read for Watched {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.watch.check()?;
        self.bytes.read(buffer)
    }
}

impl Seek for Watched {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        self.bytes.seek(to)
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::hash::Hash;

    use super::*;

    #[tokio::test]
    async fn a_key_has_one_search_at_a_time() {
        let key = Thumbprint(Hash::of(b"one search at a time"));
        let turn = Turn::of(key).await;
        assert!(turn.is_ok());
        assert_eq!(Turn::of(key).await.err(), Some(Busy::Yours));
        drop(turn);
        assert!(Turn::of(key).await.is_ok());
    }

    #[test]
    fn what_nobody_waits_for_is_read_no_further() {
        let watch = Watch::default();
        let stop = StopOnDrop(watch.clone());
        let mut file = Watched { bytes: Cursor::new(Bytes::from_static(b"ab")), watch };
        let mut byte = [0];
        assert_eq!(file.read(&mut byte).unwrap(), 1);
        drop(stop);
        assert!(file.read(&mut byte).is_err());
    }
}
