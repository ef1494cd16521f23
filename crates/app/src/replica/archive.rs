//! The directory or bucket that holds a replica.
//!
//! | Name | Content |
//! | --- | --- |
//! | `owner` | The log that uses this place |
//! | `head` | See [`Head`] |
//! | `chains/CHAIN/FOLDER/NUMBER` | A [`Segment`], which is never overwritten |
//! | `objects/…` | The vault's objects, under their own names |

use std::{fmt, fs, path::Path, time::Duration};

use attestry_client::failure::Failure;
use attestry_log::guard::DirectoryLock;
use attestry_platform::keys::LogSigners;
use attestry_remote::Ownership;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use object_store::{Error, PutMode, path::Path as Name};
use uuid::Uuid;

use super::segment::{Head, Segment, Tail};
use crate::{
    HARMLESS,
    backends::{Backends, REPLICA_PREFIX},
    backup::{manifest::SMALL_BYTES_MAX, place::Place},
    pairing,
};

const OWNER: &str = "owner";
const CHAINS: &str = "chains";
const HEAD: &str = "head";

/// Keeps directories small.
const SEGMENTS_PER_FOLDER: u64 = 10_000;
/// A segment has at least one whole transaction, which SQLite limits to about this size.
const SEGMENT_BYTES_MAX: u64 = 1 << 30;
/// A small write that takes longer counts as failed.
const WRITE_MAX: Duration = Duration::from_secs(8);
/// The slowest link that a large segment must get through.
const BYTES_PER_SECOND_MIN: usize = 256 << 10;
const CALLS_AT_ONCE: usize = 16;

/// A signed object as it was found.
pub(crate) enum Found<T> {
    Missing,
    Damaged,
    Sound(T),
}

/// The replica of the log with these keys.
pub(crate) struct Archive {
    pub place: Place,
    pub location: String,
    signers: LogSigners,
}

impl Archive {
    /// Sends no request. A missing directory is created only if `is_new` is set.
    pub fn open(
        location: &str,
        backends: &Backends,
        signers: &LogSigners,
        is_new: bool,
    ) -> Result<Self, Failure> {
        if !is_new && !location.contains("://") && !Path::new(location).is_dir() {
            return Err(Failure::usage(format!(
                "the replica's directory {location} does not exist. Mount its disk, or check --replica. If it is lost, give `serve` or `restore` the option --replica none"
            )));
        }
        let place = Place::open(location, REPLICA_PREFIX, backends)?;
        Ok(Self { place, location: location.to_owned(), signers: signers.clone() })
    }

    /// Whether the place is this log's. It fails if the place is neither that nor empty.
    pub async fn is_own(&self) -> Result<bool, Failure> {
        is_owned_by(&self.place, Some(&pairing::owner("replica", &self.signers))).await
    }

    pub async fn claim(&self) -> Result<(), Failure> {
        if let Some(bucket) = self.place.bucket() {
            let checked = bucket.check_conditions().await;
            checked.map_err(|error| {
                Failure::usage(error.to_string().replace("the guard", "a replica"))
            })?;
        }
        self.transfer(&self.signers).await
    }

    /// Makes the log with these keys the owner.
    pub async fn transfer(&self, to: &LogSigners) -> Result<(), Failure> {
        self.place.write(OWNER, format!("{}\n", pairing::owner("replica", to)).into_bytes()).await
    }

    /// Keeps other processes out of a directory. A bucket has no lock; its segments can be created only once.
    pub fn lock(&self) -> Result<Option<DirectoryLock>, Failure> {
        let lock = self.place.path().map(DirectoryLock::acquire).transpose();
        lock.map_err(|error| Failure::usage(format!("the replica {self} cannot be used: {error}")))
    }

    /// Runs a write. A directory would accept it after its disk was unmounted, so the owner must be there before and after.
    pub async fn while_mounted<T>(
        &self,
        write: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, Failure> {
        if self.place.is_bucket() {
            return write.await;
        }
        self.require_owner().await?;
        let written = write.await?;
        self.require_owner().await.map(|()| written)
    }

    pub async fn require_owner(&self) -> Result<(), Failure> {
        if self.place.has(OWNER).await? {
            return Ok(());
        }
        Err(Failure::service(format!("{self} is not mounted, or was emptied")))
    }

    /// Returns whether it was written, which [`PutMode::Create`] can prevent.
    async fn put(&self, name: &str, bytes: Vec<u8>, mode: PutMode) -> Result<bool, Failure> {
        let limit = WRITE_MAX + Duration::from_secs((bytes.len() / BYTES_PER_SECOND_MIN) as u64);
        let put = self.while_mounted(async {
            match self.place.store.put_opts(&Name::from(name), bytes.into(), mode.into()).await {
                Err(Error::AlreadyExists { .. }) => Ok(false),
                put => put.map(|_| true).map_err(|error| self.place.failed(error)),
            }
        });
        tokio::time::timeout(limit, put)
            .await
            .map_err(|_| self.place.failed("it does not answer"))?
    }

    async fn read<T>(
        &self,
        name: &str,
        parse: impl FnOnce(&[u8]) -> Option<T>,
    ) -> Result<Found<T>, Failure> {
        Ok(match self.place.get(name).await? {
            None => Found::Missing,
            Some(file) if file.meta.size > SEGMENT_BYTES_MAX => Found::Damaged,
            Some(file) => {
                let bytes = file.bytes().await.map_err(|error| self.place.failed(error))?;
                parse(&bytes).map_or(Found::Damaged, Found::Sound)
            }
        })
    }

    pub async fn head(&self) -> Result<Found<Head>, Failure> {
        self.read(HEAD, |bytes| Head::verified(bytes, &self.signers.service.public_key())).await
    }

    pub async fn write_head(&self, head: Head) -> Result<(), Failure> {
        let bytes = head.signed(&*self.signers.service).map_err(Failure::service)?;
        self.put(HEAD, bytes, PutMode::Overwrite).await.map(drop)
    }

    /// Makes sure that no restore takes the current chain for the whole history.
    pub async fn end_chain(&self) -> Result<(), Failure> {
        self.write_head(Head::ENDED).await
    }

    pub async fn segment(
        &self,
        chain: Uuid,
        number: u64,
    ) -> Result<Found<(Segment, Tail)>, Failure> {
        let parse = |bytes: &[u8]| {
            let read = Segment::verified(bytes, &self.signers.service.public_key());
            read.filter(|(it, _)| it.chain == chain && it.number == number)
        };
        self.read(&segment_name(chain, number), parse).await
    }

    /// The first of these segments that is missing or damaged.
    pub async fn first_unsound(
        &self,
        chain: Uuid,
        numbers: impl Iterator<Item = u64>,
    ) -> Result<Option<u64>, Failure> {
        let check = |number| async move {
            let is_sound = matches!(self.segment(chain, number).await?, Found::Sound(_));
            Ok::<_, Failure>((!is_sound).then_some(number))
        };
        let mut checks = stream::iter(numbers).map(check).buffered(CALLS_AT_ONCE);
        while let Some(unsound) = checks.try_next().await? {
            if unsound.is_some() {
                return Ok(unsound);
            }
        }
        Ok(None)
    }

    pub async fn has_segment(&self, chain: Uuid, number: u64) -> Result<bool, Failure> {
        Ok(number == 0 || self.place.has(&segment_name(chain, number)).await?)
    }

    /// Returns the new end of the chain, or `None` if the segment's number is taken.
    pub async fn append(&self, segment: &Segment) -> Result<Option<Tail>, Failure> {
        let (bytes, tail) = segment.signed(&*self.signers.service).map_err(Failure::service)?;
        let name = segment_name(segment.chain, segment.number);
        Ok(self.put(&name, bytes, PutMode::Create).await?.then_some(tail))
    }

    pub async fn delete_segment(&self, chain: Uuid, number: u64) -> Result<(), Failure> {
        self.place.delete(&segment_name(chain, number)).await
    }

    /// Deletes a chain's segments before this one.
    pub async fn delete_before(&self, chain: Uuid, number: u64) -> Result<(), Failure> {
        let first_kept = segment_name(chain, number);
        self.delete_where(&format!("{CHAINS}/{chain}"), |name| *name < *first_kept).await
    }

    pub async fn delete_other_chains(&self, kept: Uuid) -> Result<(), Failure> {
        let kept = format!("{CHAINS}/{kept}/");
        self.delete_where(CHAINS, |name| !name.starts_with(&kept)).await
    }

    async fn delete_where(
        &self,
        folder: &str,
        is_spare: impl Fn(&str) -> bool,
    ) -> Result<(), Failure> {
        let listed = self.place.store.list(Some(&Name::from(folder)));
        let listed = listed
            .map_ok(|file| file.location.to_string())
            .map_err(|error| self.place.failed(error));
        let spare = listed.try_filter(|name| std::future::ready(is_spare(name)));
        spare
            .try_for_each_concurrent(CALLS_AT_ONCE, async |name| self.place.delete(&name).await)
            .await
    }
}

/// Fails unless the place is empty or missing. Nothing is written.
pub(crate) async fn require_vacant(location: &str, backends: &Backends) -> Result<(), Failure> {
    if location.contains("://") || Path::new(location).exists() {
        is_owned_by(&Place::open(location, REPLICA_PREFIX, backends)?, None).await?;
    }
    Ok(())
}

/// Fails if the place has another owner, or other data.
async fn is_owned_by(place: &Place, owner: Option<&str>) -> Result<bool, Failure> {
    let found = match (place.bucket(), place.path()) {
        (Some(bucket), _) => bucket.ownership().await.map_err(Failure::service)?,
        (None, path) => match place.read(OWNER, SMALL_BYTES_MAX).await? {
            Some(found) => Ownership::Owned(String::from_utf8_lossy(&found).trim().to_owned()),
            None if path.is_some_and(is_empty) => Ownership::Vacant,
            None => Ownership::Foreign,
        },
    };
    match found {
        Ownership::Vacant => Ok(false),
        Ownership::Owned(found) if Some(found.as_str()) == owner => Ok(true),
        Ownership::Owned(found) if found.starts_with("attestry replica ") => {
            Err(Failure::usage(format!(
                "{place} is the replica of another log, or of this log under other keys. Check --replica and --data. If \
             that log's data is lost, run: attestry restore"
            )))
        }
        _ => Err(Failure::usage(format!(
            "{place} holds something other than a replica; check --replica"
        ))),
    }
}

fn is_empty(directory: &Path) -> bool {
    let is_harmless = |entry: fs::DirEntry| HARMLESS.iter().any(|name| entry.file_name() == *name);
    fs::read_dir(directory).is_ok_and(|entries| entries.flatten().all(is_harmless))
}

pub(crate) fn segment_name(chain: Uuid, number: u64) -> String {
    format!("{CHAINS}/{chain}/{:08}/{number:012}", number / SEGMENTS_PER_FOLDER)
}

impl fmt::Display for Archive {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.place.fmt(f)
    }
}
