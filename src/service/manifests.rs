//! A manifest counts once every file it lists is stored: files are durable before any statement
//! about them.

use std::{ops::Deref, sync::Arc, time::Duration};

use attestry_proof::{
    hash::Hash,
    manifest::{MAX_OPENINGS_BYTES, Manifest},
    payload::Payload,
};
use tokio::sync::{Semaphore, SemaphorePermit};
use uuid::Uuid;

use super::{Service, ServiceError, authorize::Action, duplicates::is_common, show::turn};
use crate::{
    store::ledger::{KeyRecord, ManifestRecord},
    vault::VaultError,
};

/// Digests asked about in one question to the file tables.
const DIGESTS_PER_QUESTION: usize = 8192;
/// Bytes of the lists of a submission that are read without a turn.
const SHORT_LISTS_BYTES_MAX: u64 = 4 << 20;
/// Submissions whose long lists are in memory at once: one list has up to half a gigabyte.
static LONG_LISTS: Semaphore = Semaphore::const_new(1);
/// MiB of long lists in memory for packs and releases on their way. These last as long as their readers like, so they
/// have a budget of their own and keep no page waiting.
const SENT_LISTS_MIB_MAX: u32 = 512;
static SENT_LISTS: Semaphore = Semaphore::const_new(SENT_LISTS_MIB_MAX as usize);
/// The same for whoever has a link: nobody knows who that is, so they take nothing from others.
static SENT_LISTS_BY_LINK: Semaphore = Semaphore::const_new(SENT_LISTS_MIB_MAX as usize);
/// Longest wait for a share of it: less than a request has.
const SENT_LISTS_WAIT_MAX: Duration = Duration::from_secs(20);

/// The right to have lists in memory. It ends with the last of its copies.
#[derive(Clone, Debug, Default)]
pub(super) struct ListsTurn {
    _turn: Option<Arc<SemaphorePermit<'static>>>,
}

impl ListsTurn {
    /// Waits for it, if the lists are long. Nobody who has one asks for another: they would wait for themselves.
    ///
    /// # Errors
    /// [`ServiceError::Busy`] if others have theirs for too long.
    pub(super) async fn at(bytes: u64) -> Result<Self, ServiceError> {
        if bytes <= SHORT_LISTS_BYTES_MAX {
            return Ok(Self::default());
        }
        let turn = turn(&LONG_LISTS).await.ok_or(ServiceError::Busy)?;
        Ok(Self { _turn: Some(Arc::new(turn)) })
    }

    /// The same for lists that stay in memory while their files are sent. What is more than the budget takes all of it.
    ///
    /// # Errors
    /// [`ServiceError::Busy`].
    pub(super) async fn to_send(bytes: u64, by_link: bool) -> Result<Self, ServiceError> {
        if bytes <= SHORT_LISTS_BYTES_MAX {
            return Ok(Self::default());
        }
        let mib = u32::try_from(bytes >> 20).unwrap_or(u32::MAX).min(SENT_LISTS_MIB_MAX);
        let budget = if by_link { &SENT_LISTS_BY_LINK } else { &SENT_LISTS };
        match tokio::time::timeout(SENT_LISTS_WAIT_MAX, budget.acquire_many(mib)).await {
            Ok(Ok(share)) => Ok(Self { _turn: Some(Arc::new(share)) }),
            _ => Err(ServiceError::Busy),
        }
    }
}

/// One list. A long one is in memory for one reader at a time, until this is dropped.
#[derive(Debug)]
pub(super) struct ListInTurn {
    list: Manifest,
    _turn: ListsTurn,
}

impl Deref for ListInTurn {
    type Target = Manifest;

    fn deref(&self) -> &Manifest {
        &self.list
    }
}

impl Service {
    /// Records a manifest whose openings and files are stored.
    ///
    /// # Errors
    /// [`ServiceError::Openings`] if the openings do not give the commitment,
    /// [`ServiceError::FilesMissing`], [`ServiceError::Busy`], and those of [`Service::writable_submission`].
    pub async fn record_manifest(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        commitment: Hash,
        openings: Hash,
    ) -> Result<ManifestRecord, ServiceError> {
        self.writable_submission(caller, Action::RecordManifest, submission).await?;
        let manifest = self.manifest_in_turn(submission, openings).await?;
        if manifest.commitment() != commitment {
            let reason = format!(
                "they produce the commitment {}, but {commitment} was declared",
                manifest.commitment()
            );
            return Err(ServiceError::Openings { reason });
        }
        self.require_files(submission, &manifest).await?;
        for files in manifest.files().chunks(DIGESTS_PER_QUESTION) {
            let asked: Vec<_> = files.iter().map(|it| (it.sha256, is_common(&it.path))).collect();
            if let Some(sha256) = self.banned_from(submission, &asked).await?.pop_first() {
                return Err(ServiceError::FileErased { sha256 });
            }
        }
        let record = ManifestRecord {
            submission,
            commitment,
            role: manifest.role(),
            files: manifest.count(),
            bytes: manifest.total_size(),
            openings,
        };
        self.ledger.record_manifest(&record).await?;
        Ok(record)
    }

    /// The path that stored openings give a file.
    pub(crate) async fn path_in(
        &self,
        submission: Uuid,
        openings: Hash,
        file: Hash,
    ) -> Option<String> {
        let manifest = self.manifest_in_turn(submission, openings).await.ok()?;
        manifest.files().iter().find(|it| it.sha256 == file).map(|it| it.path.clone())
    }

    /// Bytes of the openings of those of these lists that are stored.
    pub(super) async fn bytes_of_lists(
        &self,
        submission: Uuid,
        commitments: &[Hash],
    ) -> Result<u64, ServiceError> {
        let mut bytes = 0;
        for commitment in commitments {
            if let Some(record) = self.ledger.manifest(submission, *commitment).await? {
                let stored = self.vault.file_record(submission, record.openings).await?;
                bytes += stored.map_or(0, |stored| stored.size);
            }
        }
        Ok(bytes)
    }

    /// Reads and checks openings that were uploaded as a file, once others are done with long ones.
    pub(super) async fn manifest_in_turn(
        &self,
        submission: Uuid,
        openings: Hash,
    ) -> Result<ListInTurn, ServiceError> {
        let stored = self.vault.file_record(submission, openings).await?;
        let turn = ListsTurn::at(stored.map_or(0, |stored| stored.size)).await?;
        let list = self.read_manifest(submission, openings, turn.clone()).await?;
        Ok(ListInTurn { list, _turn: turn })
    }

    /// The same without a turn: for whoever has one already, or is the only one of their kind.
    pub(super) async fn stored_manifest(
        &self,
        submission: Uuid,
        openings: Hash,
    ) -> Result<Manifest, ServiceError> {
        self.read_manifest(submission, openings, ()).await
    }

    /// The same; `kept` is let go of when the bytes are, also if nobody waits for them any more.
    pub(super) async fn read_manifest(
        &self,
        submission: Uuid,
        openings: Hash,
        kept: impl Send + 'static,
    ) -> Result<Manifest, ServiceError> {
        let file = self.vault.open_file(submission, openings, None).await?;
        if file.size > MAX_OPENINGS_BYTES as u64 {
            let (found, limit) = (file.size, MAX_OPENINGS_BYTES as u64);
            return Err(ServiceError::TooLarge { what: "the openings file", found, limit });
        }
        let bytes = file.into_bytes().await.map_err(VaultError::from)?;
        let parsed = tokio::task::spawn_blocking(move || {
            let _kept = kept;
            Manifest::parse_openings(&bytes)
        });
        match parsed.await {
            Ok(Ok(manifest)) => Ok(manifest),
            Ok(Err(error)) => Err(ServiceError::Openings { reason: error.to_string() }),
            Err(error) => Err(ServiceError::Openings { reason: error.to_string() }),
        }
    }

    async fn require_files(
        &self,
        submission: Uuid,
        manifest: &Manifest,
    ) -> Result<(), ServiceError> {
        let mut missing = 0;
        let mut first = None;
        for files in manifest.files().chunks(DIGESTS_PER_QUESTION) {
            let digests: Vec<Hash> = files.iter().map(|file| file.sha256).collect();
            let stored: std::collections::HashSet<Hash> =
                self.vault.stored(submission, &digests).await?.into_iter().collect();
            for digest in digests.iter().filter(|digest| !stored.contains(digest)) {
                missing += 1;
                first.get_or_insert(*digest);
            }
        }
        match first {
            Some(first) => Err(ServiceError::FilesMissing { missing, first }),
            None => Ok(()),
        }
    }

    /// A manifest statement repeats what is stored, or it is refused.
    pub(super) async fn check_manifest(
        &self,
        submission: Uuid,
        payload: &Payload,
    ) -> Result<(), ServiceError> {
        let Payload::Manifest(stated) = payload else { return Ok(()) };
        let stated = stated.body();
        let commitment = stated.commitment.0;
        let stored = self.ledger.manifest(submission, commitment).await?;
        let stored = stored.ok_or(ServiceError::ManifestNotStored { submission, commitment })?;
        let same = stored.role == stated.role
            && stored.files == stated.count
            && stored.bytes == stated.total_size;
        if same { Ok(()) } else { Err(ServiceError::ManifestDiffers { commitment }) }
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    #[tokio::test]
    async fn long_lists_are_in_memory_one_after_the_other() {
        let first = ListsTurn::at(SHORT_LISTS_BYTES_MAX + 1).await.unwrap();
        ListsTurn::at(SHORT_LISTS_BYTES_MAX).await.unwrap();
        let mut second = std::pin::pin!(ListsTurn::at(SHORT_LISTS_BYTES_MAX + 1));
        assert!(second.as_mut().now_or_never().is_none());
        // Whoever asked is gone, and a thread still reads.
        let reading = first.clone();
        drop(first);
        assert!(second.as_mut().now_or_never().is_none());
        drop(reading);
        second.await.unwrap();
    }

    #[tokio::test]
    async fn lists_on_their_way_share_a_budget() {
        let half = u64::from(SENT_LISTS_MIB_MAX / 2) << 20;
        let one = ListsTurn::to_send(half, false).await.unwrap();
        let other = ListsTurn::to_send(half, false).await.unwrap();
        ListsTurn::to_send(SHORT_LISTS_BYTES_MAX, false).await.unwrap();
        ListsTurn::to_send(half, true).await.unwrap();
        let mut longest = std::pin::pin!(ListsTurn::to_send(u64::MAX, false));
        drop(one);
        assert!(longest.as_mut().now_or_never().is_none());
        drop(other);
        longest.await.unwrap();
    }
}
