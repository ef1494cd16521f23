//! Copies the vault's directory to a bucket.

use std::{collections::HashSet, fs, path::PathBuf};

use attestry_remote::Bucket;
use attestry_vault::local_objects;
use futures_util::{StreamExt as _, TryStreamExt as _};
use object_store::{Error, ObjectStore, ObjectStoreExt as _, path::Path};
use sha2::{Digest as _, Sha256};

use super::{Progress, failed, release, reserve};
use crate::{config::Storage, database::DatabaseError, pairing::Locations};

/// Where the directory is left.
const SET_ASIDE: &str = "vault-before-migration";
/// Each holds up to 5 MiB.
const COPIES_AT_ONCE: usize = 8;

pub(super) fn check(storage: &Storage) -> Result<(), DatabaseError> {
    let directory = storage.vault();
    match directory.is_dir() {
        true => Ok(()),
        false => Err(DatabaseError::Mismatch(format!(
            "there is no vault at {}; check --data",
            directory.display()
        ))),
    }
}

pub(super) async fn copy(
    storage: &Storage,
    bucket: &Bucket,
    progress: Progress<'_>,
) -> Result<Option<(u64, PathBuf)>, DatabaseError> {
    let (mut locations, mut objects) = (Locations::read(storage)?, None);
    if locations.vault.is_none() {
        reserve(storage, bucket, "vault").await?;
        let from = local_objects(&storage.vault()).map_err(|error| failed("vault", error))?;
        let mirrored = mirror(&*from, &*bucket.objects(), progress).await;
        objects = Some(mirrored.map_err(|error| failed("vault", error))?);
        locations.vault = Some(bucket.to_string());
        locations.write(storage)?;
    }
    release(storage, bucket, "vault").await?;
    let set_aside = storage.data.join(SET_ASIDE);
    if storage.vault().is_dir() {
        fs::rename(storage.vault(), &set_aside).map_err(|error| failed("vault", error))?;
    }
    Ok(objects.map(|objects| (objects, set_aside)))
}

/// Makes `to` hold exactly the objects of `from`, and returns their number.
async fn mirror(
    from: &dyn ObjectStore,
    to: &dyn ObjectStore,
    progress: Progress<'_>,
) -> Result<u64, Error> {
    let objects = Path::from("objects");
    let mut unmatched: HashSet<Path> =
        to.list(Some(&objects)).map_ok(|object| object.location).try_collect().await?;
    let mut copies = from
        .list(Some(&objects))
        .map_ok(|object| {
            let is_there = unmatched.remove(&object.location);
            copy_one(from, to, object.location, is_there)
        })
        .try_buffer_unordered(COPIES_AT_ONCE);
    let mut count = 0;
    while copies.try_next().await?.is_some() {
        count += 1;
        progress("objects", count);
    }
    drop(copies);
    // The service ran after an earlier attempt, and deleted these.
    for path in unmatched {
        to.delete(&path).await?;
    }
    Ok(count)
}

/// Copies an object unless an equal one is there, and reads it back.
async fn copy_one(
    from: &dyn ObjectStore,
    to: &dyn ObjectStore,
    path: Path,
    is_there: bool,
) -> Result<(), Error> {
    let expected = digest(from, &path).await?;
    if is_there && digest(to, &path).await? == expected {
        return Ok(());
    }
    let mut pieces = from.get(&path).await?.into_stream();
    let mut upload = to.put_multipart(&path).await?;
    while let Some(piece) = pieces.next().await {
        upload.put_part(piece?.into()).await?;
    }
    upload.complete().await?;
    if digest(to, &path).await? != expected {
        let source = format!("the copy of {path} differs from its source").into();
        return Err(Error::Generic { store: "vault", source });
    }
    Ok(())
}

/// Reads in windows, so that no request outlasts the store's timeout.
async fn digest(store: &dyn ObjectStore, path: &Path) -> Result<[u8; 32], Error> {
    const WINDOW_BYTES: u64 = 4 << 20;
    let (size, mut at, mut hasher) = (store.head(path).await?.size, 0, Sha256::new());
    while at < size {
        let end = size.min(at + WINDOW_BYTES);
        hasher.update(store.get_range(path, at..end).await?);
        at = end;
    }
    Ok(hasher.finalize().into())
}

#[cfg(test)]
mod tests {
    use object_store::memory::InMemory;

    use super::*;

    #[tokio::test]
    async fn a_resumed_copy_repairs_adds_and_removes() {
        let (from, to) = (InMemory::new(), InMemory::new());
        for (store, name, content) in [
            (&from, "objects/same/0", "same"),
            (&to, "objects/same/0", "same"),
            (&from, "objects/changed/0", "right"),
            (&to, "objects/changed/0", "wrong"),
            (&from, "objects/new/0", "new"),
            (&to, "objects/erased/0", "erased"),
        ] {
            store.put(&Path::from(name), content.into()).await.unwrap();
        }
        let same = Path::from("objects/same/0");
        let before = to.head(&same).await.unwrap().e_tag;
        assert_eq!(mirror(&from, &to, &|_, _| {}).await.unwrap(), 3);
        assert_eq!(to.head(&same).await.unwrap().e_tag, before);
        let mut held = Vec::new();
        for object in to.list(None).try_collect::<Vec<_>>().await.unwrap() {
            held.push(to.get(&object.location).await.unwrap().bytes().await.unwrap());
        }
        assert_eq!(held, ["right", "new", "same"]);
    }
}
