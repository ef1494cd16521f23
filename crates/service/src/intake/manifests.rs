//! A manifest counts once every file it lists is stored: files are durable before any statement
//! about them.

use std::{ops::Deref, sync::Arc, time::Duration};

use attestry_proof::{
    hash::Hash,
    manifest::{MAX_OPENINGS_BYTES, Manifest},
    payload::Payload,
};
use attestry_store::ledger::{KeyRecord, ManifestRecord};
use attestry_vault::{FileStream, VaultError};
use tokio::sync::OwnedSemaphorePermit;
use uuid::Uuid;

use super::{IntakeService, common::is_common};
use crate::{
    ServiceError, boxed,
    kernel::{authorize::Action, limiter::Limiter},
};

/// Digests asked about in one question to the file tables.
const DIGESTS_PER_QUESTION: usize = 8192;
/// Parsing a list of this size costs less than handing it to another thread.
const INLINE_BYTES_MAX: u64 = 8 << 10;
/// Bytes of the lists of a submission that are read without a turn.
const SHORT_LISTS_BYTES_MAX: u64 = 4 << 20;
/// MiB of long lists in memory for packs and releases on their way. These last as long as their readers like, so they
/// have a budget of their own and keep no page waiting.
const SENT_LISTS_MIB_MAX: u32 = 512;
/// Longest wait for a share of it: less than a request has.
const SENT_LISTS_WAIT_MAX: Duration = Duration::from_secs(20);

/// The right to have lists in memory. It ends with the last of its copies.
#[derive(Clone, Debug, Default)]
pub(crate) struct ListsTurn {
    _turn: Option<Arc<OwnedSemaphorePermit>>,
}

/// Bounds the memory that long file lists take.
pub(crate) struct ListBudget {
    /// Lists being read, one submission at a time: a list has up to half a gigabyte.
    reading: Limiter,
    /// MiB of lists held while packs and releases are streamed.
    streaming: Limiter,
    /// The same for anonymous download links, so that they cannot starve signed-in users.
    streaming_by_link: Limiter,
}

impl ListBudget {
    pub(crate) fn new() -> Self {
        let mib = || Limiter::new(SENT_LISTS_MIB_MAX as usize);
        Self { reading: Limiter::new(1), streaming: mib(), streaming_by_link: mib() }
    }

    /// Waits for it, if the lists are long. Nobody who has one asks for another: they would wait for themselves.
    ///
    /// # Errors
    /// [`ServiceError::Busy`] if others have theirs for too long.
    pub(crate) async fn at(&self, bytes: u64) -> Result<ListsTurn, ServiceError> {
        if bytes <= SHORT_LISTS_BYTES_MAX {
            return Ok(ListsTurn::default());
        }
        let turn = self.reading.acquire().await.ok_or(ServiceError::Busy)?;
        Ok(ListsTurn { _turn: Some(Arc::new(turn)) })
    }

    /// The same for lists that stay in memory while their files are sent. What is more than the budget takes all of it.
    ///
    /// # Errors
    /// [`ServiceError::Busy`].
    pub(crate) async fn to_send(
        &self,
        bytes: u64,
        by_link: bool,
    ) -> Result<ListsTurn, ServiceError> {
        if bytes <= SHORT_LISTS_BYTES_MAX {
            return Ok(ListsTurn::default());
        }
        let mib = u32::try_from(bytes >> 20).unwrap_or(u32::MAX).min(SENT_LISTS_MIB_MAX);
        let budget = if by_link { &self.streaming_by_link } else { &self.streaming };
        let share = budget.acquire_within(mib, SENT_LISTS_WAIT_MAX).await;
        Ok(ListsTurn { _turn: Some(Arc::new(share.ok_or(ServiceError::Busy)?)) })
    }
}

/// One list. A long one is in memory for one reader at a time, until this is dropped.
#[derive(Debug)]
pub(crate) struct ListInTurn {
    list: Manifest,
    _turn: ListsTurn,
}

impl Deref for ListInTurn {
    type Target = Manifest;

    fn deref(&self) -> &Manifest {
        &self.list
    }
}

impl IntakeService {
    /// Records a manifest whose openings and files are stored.
    ///
    /// # Errors
    /// [`ServiceError::Openings`] if the openings do not give the commitment,
    /// [`ServiceError::FilesMissing`], [`ServiceError::Busy`], and those of [`crate::Service::writable_submission`].
    #[boxed]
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
        self.kernel.ledger.record_manifest(&record).await?;
        self.offer_manifest(&record, &manifest).await;
        Ok(record)
    }

    /// The path that stored openings give a file.
    #[boxed]
    pub async fn path_in(&self, submission: Uuid, openings: Hash, file: Hash) -> Option<String> {
        let manifest = self.manifest_in_turn(submission, openings).await.ok()?;
        manifest.files().iter().find(|it| it.sha256 == file).map(|it| it.path.clone())
    }

    /// Bytes of the openings of those of these lists that are stored.
    pub(crate) async fn bytes_of_lists(
        &self,
        submission: Uuid,
        commitments: &[Hash],
    ) -> Result<u64, ServiceError> {
        let mut bytes = 0;
        for commitment in commitments {
            if let Some(record) = self.kernel.ledger.manifest(submission, *commitment).await? {
                let stored = self.kernel.vault.file_record(submission, record.openings).await?;
                bytes += stored.map_or(0, |stored| stored.size);
            }
        }
        Ok(bytes)
    }

    /// Reads and checks openings that were uploaded as a file, once others are done with long ones.
    pub(crate) async fn manifest_in_turn(
        &self,
        submission: Uuid,
        openings: Hash,
    ) -> Result<ListInTurn, ServiceError> {
        let file = self.kernel.vault.open_file(submission, openings, None).await?;
        if file.size <= SHORT_LISTS_BYTES_MAX {
            return Ok(ListInTurn {
                list: parse_openings(file, ()).await?,
                _turn: ListsTurn::default(),
            });
        }
        let turn = self.lists.at(file.size).await?;
        // It may have been erased during the wait.
        let list = self.read_manifest(submission, openings, turn.clone()).await?;
        Ok(ListInTurn { list, _turn: turn })
    }

    /// The same without a turn: for whoever has one already, or is the only one of their kind.
    pub(crate) async fn stored_manifest(
        &self,
        submission: Uuid,
        openings: Hash,
    ) -> Result<Manifest, ServiceError> {
        self.read_manifest(submission, openings, ()).await
    }

    /// The same; `kept` is let go of when the bytes are, also if nobody waits for them any more.
    pub(crate) async fn read_manifest(
        &self,
        submission: Uuid,
        openings: Hash,
        kept: impl Send + 'static,
    ) -> Result<Manifest, ServiceError> {
        parse_openings(self.kernel.vault.open_file(submission, openings, None).await?, kept).await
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
                self.kernel.vault.stored(submission, &digests).await?.into_iter().collect();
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
    pub(crate) async fn check_manifest(
        &self,
        submission: Uuid,
        payload: &Payload,
    ) -> Result<(), ServiceError> {
        let Payload::Manifest(stated) = payload else { return Ok(()) };
        let stated = stated.body();
        let commitment = stated.commitment.0;
        let stored = match self.recent_manifests.record(submission, commitment) {
            None => self.kernel.ledger.manifest(submission, commitment).await?,
            recent => recent,
        };
        let stored = stored.ok_or(ServiceError::ManifestNotStored { submission, commitment })?;
        let same = stored.role == stated.role
            && stored.files == stated.count
            && stored.bytes == stated.total_size;
        if same { Ok(()) } else { Err(ServiceError::ManifestDiffers { commitment }) }
    }
}

/// Drops `kept` with the file's bytes, even if the caller stops waiting.
async fn parse_openings(
    file: FileStream,
    kept: impl Send + 'static,
) -> Result<Manifest, ServiceError> {
    let (found, limit) = (file.size, MAX_OPENINGS_BYTES as u64);
    if found > limit {
        return Err(ServiceError::TooLarge { what: "the openings file", found, limit });
    }
    let bytes = file.into_bytes().await.map_err(VaultError::from)?;
    let parse = move || {
        let _kept = kept;
        Manifest::parse_openings(&bytes).map_err(|error| error.to_string())
    };
    let parsed = match found <= INLINE_BYTES_MAX {
        true => parse(),
        false => {
            tokio::task::spawn_blocking(parse).await.unwrap_or_else(|error| Err(error.to_string()))
        }
    };
    parsed.map_err(|reason| ServiceError::Openings { reason })
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    #[tokio::test]
    async fn long_lists_are_in_memory_one_after_the_other() {
        let budget = ListBudget::new();
        let first = budget.at(SHORT_LISTS_BYTES_MAX + 1).await.unwrap();
        budget.at(SHORT_LISTS_BYTES_MAX).await.unwrap();
        let mut second = std::pin::pin!(budget.at(SHORT_LISTS_BYTES_MAX + 1));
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
        let budget = ListBudget::new();
        let half = u64::from(SENT_LISTS_MIB_MAX / 2) << 20;
        let one = budget.to_send(half, false).await.unwrap();
        let other = budget.to_send(half, false).await.unwrap();
        budget.to_send(SHORT_LISTS_BYTES_MAX, false).await.unwrap();
        budget.to_send(half, true).await.unwrap();
        let mut longest = std::pin::pin!(budget.to_send(u64::MAX, false));
        drop(one);
        assert!(longest.as_mut().now_or_never().is_none());
        drop(other);
        longest.await.unwrap();
    }
}
