//! Reads a member's files before any is sent, because a file cannot be taken out of a stream again.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};

use attestry_export::Native;
use attestry_proof::hash::Hash;
use attestry_store::sets::try_in_sets;
use attestry_vault::{Vault, VaultError};
use futures_util::StreamExt as _;
use uuid::Uuid;

/// Most bytes of one submission that are kept in memory.
const KEPT_BYTES_MAX: u64 = 16 << 20;
/// Most bytes of one submission that are checked while the client waits.
const CHECKED_BYTES_MAX: u64 = 1 << 30;
const PROBED_FILES_MAX: usize = 64;
/// After this time a file is read again, since it may have been erased while a download stalled.
const AGE_MAX: Duration = Duration::from_secs(2);

/// The smaller files of one submission.
pub(super) struct ReadAhead {
    since: Instant,
    files: BTreeMap<(Uuid, Hash), Vec<u8>>,
}

impl ReadAhead {
    pub(super) fn take(&mut self, id: Uuid, file: Hash) -> Option<Vec<u8>> {
        self.files.remove(&(id, file)).filter(|_| self.since.elapsed() <= AGE_MAX)
    }
}

pub(super) async fn read(
    vault: &Vault,
    id: Uuid,
    natives: &[Native],
) -> Result<ReadAhead, VaultError> {
    read_within(vault, id, natives, CHECKED_BYTES_MAX).await
}

/// A check that is quick whatever the size of the submission.
pub(super) async fn probe(
    vault: &Vault,
    id: Uuid,
    mut natives: Vec<Native>,
) -> Result<(), VaultError> {
    natives.truncate(PROBED_FILES_MAX);
    read_within(vault, id, &natives, KEPT_BYTES_MAX).await.map(drop)
}

/// Past `bytes_max`, only the start of each file is read.
async fn read_within(
    vault: &Vault,
    id: Uuid,
    natives: &[Native],
    bytes_max: u64,
) -> Result<ReadAhead, VaultError> {
    let (mut kept, mut total) = (Vec::new(), 0);
    for (size, file) in BTreeSet::from_iter(natives.iter().map(|it| (it.size, it.sha256))) {
        total += size;
        if total <= KEPT_BYTES_MAX {
            kept.push(file);
            continue;
        }
        let mut pieces =
            vault.open_file(id, file, (total > bytes_max).then_some(0..1)).await?.into_stream();
        while let Some(piece) = pieces.next().await {
            piece?;
        }
    }
    let since = Instant::now();
    let read = |file| async move {
        Ok::<_, VaultError>((
            (id, file),
            vault.open_file(id, file, None).await?.into_bytes().await?,
        ))
    };
    Ok(ReadAhead {
        since,
        files: BTreeMap::from_iter(try_in_sets(kept.into_iter().map(read)).await?),
    })
}
