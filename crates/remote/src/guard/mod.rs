//! The guard in an object store, shared by every node: the head is one object that changes by compare-and-swap.
//!
//! The answer to a write can be lost, and a retry then fails on its own condition. So a refused write decides nothing:
//! the object is read again, and what it holds does.

mod journal;
mod place;
mod probe;
mod series;

use std::{
    io,
    sync::{Arc, Mutex, PoisonError},
};

use attestry_log::{
    guard::{Guard, GuardError, record_by_swapping},
    journal::Journal,
};
use attestry_proof::{hash::Hash, size::TreeSize};
use attestry_store::ledger::Head;
use object_store::{ObjectStore, PutMode, UpdateVersion};

pub(crate) use self::probe::check_conditions;
use self::{
    journal::BucketJournal,
    place::{CONFLICTS_MAX, Fault, Place},
};

/// Holds u64be size ‖ root, or nothing while the guard is only armed.
const HEAD: &str = "head";
/// Overwritten to find out whether writes work again.
const HEALTH_PROBE: &str = "probe-health";

/// A guard and its journals in an object store that enforces conditional writes. Calls block, and a failed one leaves
/// the guard usable.
pub struct BucketGuard {
    register: Arc<Register>,
    journal: BucketJournal,
}

struct Register {
    place: Place,
    /// Saves the read before an uncontended write. It may be stale.
    last: Mutex<Seen>,
}

#[derive(Clone, Default)]
struct Seen {
    head: Option<Head>,
    /// `None` if there is no object.
    version: Option<UpdateVersion>,
}

impl BucketGuard {
    /// Reads the guard in `store`, which messages call `url`. Nothing is written. The store must not share connections
    /// with a runtime that calls the guard.
    ///
    /// # Errors
    /// [`GuardError::OtherLog`], [`GuardError::Io`] or [`GuardError::Journal`].
    pub fn open(store: Arc<dyn ObjectStore>, url: &str, origin: &str) -> Result<Self, GuardError> {
        let register = Register::open(store, url, Some(origin))?;
        let journal = BucketJournal::open(register.place.clone())?;
        Ok(Self { register, journal })
    }
}

/// The head in `store`, for a log of this origin or of any.
pub(crate) fn remembered(
    store: Arc<dyn ObjectStore>,
    url: &str,
    origin: Option<&str>,
) -> Result<Option<Head>, GuardError> {
    Ok(Register::open(store, url, origin)?.last().head)
}

impl Guard for BucketGuard {
    fn read(&self) -> Result<Option<Head>, GuardError> {
        self.register.call(|it| async move { Ok(it.fetch().await?.head) })
    }

    fn arm(&self) -> Result<(), GuardError> {
        self.register.call(|it| async move { it.arm().await })
    }

    fn is_armed(&self) -> bool {
        let last = self.register.last();
        last.version.is_some() && last.head.is_none()
    }

    fn record(&self, head: Head) -> Result<(), GuardError> {
        record_by_swapping(self, &self.register.place.url_of(HEAD), head)
    }

    fn is_shared(&self) -> bool {
        true
    }

    fn replace(&self, from: Option<Head>, to: Head) -> Result<bool, GuardError> {
        self.register.call(|it| async move { it.replace(from, to).await })
    }

    fn probe(&self) -> Result<(), GuardError> {
        self.register.call(|it| async move {
            it.fetch().await?;
            it.place.put(HEALTH_PROBE, &[], PutMode::Overwrite).await.map(drop)
        })
    }

    fn journal(&self) -> &dyn Journal {
        &self.journal
    }
}

impl Register {
    fn open(
        store: Arc<dyn ObjectStore>,
        url: &str,
        origin: Option<&str>,
    ) -> Result<Arc<Self>, GuardError> {
        let place = Place::open(store, url, origin);
        let place = place.map_err(|source| GuardError::Io { path: url.into(), source })?;
        let register = Arc::new(Self { place, last: Mutex::default() });
        register.call(|it| async move { it.fetch().await })?;
        Ok(register)
    }

    fn call<T, F>(self: &Arc<Self>, work: impl FnOnce(Arc<Self>) -> F) -> Result<T, GuardError>
    where
        T: Send + 'static,
        F: Future<Output = Result<T, Fault>> + Send + 'static,
    {
        self.place.wait(work(Arc::clone(self))).map_err(|fault| {
            let path = self.place.url_of(HEAD);
            match fault {
                Fault::Io(source) => GuardError::Io { path, source },
                Fault::Damaged(_) => GuardError::Io { path, source: invalid("it is damaged") },
                Fault::OtherLog => GuardError::OtherLog { path },
            }
        })
    }

    fn last(&self) -> Seen {
        self.last.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn note(&self, seen: Seen) {
        *self.last.lock().unwrap_or_else(PoisonError::into_inner) = seen;
    }

    async fn fetch(&self) -> Result<Seen, Fault> {
        let seen = match self.place.get(HEAD).await? {
            None => Seen::default(),
            Some((content, version)) if content.is_empty() => {
                Seen { head: None, version: Some(version) }
            }
            Some((content, version)) => {
                let head = decode(&content).ok_or_else(|| Fault::Damaged(HEAD.to_owned()))?;
                Seen { head: Some(head), version: Some(version) }
            }
        };
        self.note(seen.clone());
        Ok(seen)
    }

    /// Stores `head` if the object is still as seen.
    async fn swap(&self, seen: Seen, head: Option<Head>) -> Result<bool, Fault> {
        let mode = seen.version.map_or(PutMode::Create, PutMode::Update);
        let content = head.map(encode).unwrap_or_default();
        let Some(version) = self.place.put(HEAD, &content, mode).await? else { return Ok(false) };
        self.note(Seen { head, version: Some(version) });
        Ok(true)
    }

    async fn arm(&self) -> Result<(), Fault> {
        for _ in 0..CONFLICTS_MAX {
            let seen = self.fetch().await?;
            if seen.version.is_some() || self.swap(seen, None).await? {
                return Ok(());
            }
        }
        Err(Fault::conflicts())
    }

    async fn replace(&self, from: Option<Head>, to: Head) -> Result<bool, Fault> {
        let last = self.last();
        if last.head == from && from != Some(to) && self.swap(last, Some(to)).await? {
            return Ok(true);
        }
        for _ in 0..CONFLICTS_MAX {
            let seen = self.fetch().await?;
            if seen.head != from || seen.head == Some(to) {
                return Ok(seen.head == Some(to));
            }
            if self.swap(seen, Some(to)).await? {
                return Ok(true);
            }
        }
        Err(Fault::conflicts())
    }
}

fn invalid(reason: &'static str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, reason)
}

fn encode(head: Head) -> Vec<u8> {
    [head.size.0.to_be_bytes().as_slice(), head.root.as_bytes()].concat()
}

fn decode(content: &[u8]) -> Option<Head> {
    let (size, root) = content.split_first_chunk::<8>()?;
    Some(Head { size: TreeSize(u64::from_be_bytes(*size)), root: Hash::from_slice(root)? })
}
