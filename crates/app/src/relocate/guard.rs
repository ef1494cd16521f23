//! Copies the guard's head and journals from their directory to a bucket.

use attestry_log::{
    guard::{FileGuard, Guard, GuardError, remembered},
    journal::JournalError,
};
use attestry_remote::Bucket;
use attestry_store::ledger::Ledger;

use super::{failed, release, reserve};
use crate::{StartError, config::Storage, database::DatabaseError, origin, pairing::Locations};

/// Records in one object. A record can have a few MiB, but nearly all have a few hundred bytes.
const RECORDS_AT_ONCE: usize = 64;

pub(super) fn check(storage: &Storage) -> Result<(), DatabaseError> {
    match remembered(&storage.guard, None)? {
        Some(_) => Ok(()),
        None => Err(DatabaseError::Mismatch(format!(
            "there is no guard at {}; specify its present directory with --from-guard DIR",
            storage.guard.display()
        ))),
    }
}

pub(super) async fn copy(
    storage: &Storage,
    bucket: &Bucket,
    ledger: &dyn Ledger,
) -> Result<Option<u64>, DatabaseError> {
    let (mut locations, mut records) = (Locations::read(storage)?, None);
    if locations.guard.is_none() {
        let origin = origin(ledger, None).await?;
        let from = FileGuard::open(&storage.guard, &origin)?;
        if ledger.head().await.map_err(StartError::from)? != from.read()? {
            return Err(DatabaseError::Mismatch(format!(
                "the guard at {} does not hold the ledger's head; check --from-guard, or start and stop the service once",
                storage.guard.display()
            )));
        }
        reserve(storage, bucket, "guard").await?;
        mirror(&from, &bucket.guard(&origin)?).map_err(|error| failed("guard", error))?;
        // Opened again, so that everything is read from the bucket.
        let equal =
            compare(&from, &bucket.guard(&origin)?).map_err(|error| failed("guard", error))?;
        let differs = || failed("guard", "the copy differs from its source; use an empty prefix");
        records = Some(equal.ok_or_else(differs)?);
        locations.guard = Some(bucket.to_string());
        locations.write(storage)?;
    }
    release(storage, bucket, "guard").await?;
    Ok(records)
}

/// Copies what an earlier attempt left out.
fn mirror(from: &dyn Guard, to: &dyn Guard) -> Result<(), GuardError> {
    let (source, target) = (from.journal(), to.journal());
    append_rest(&source.records()?, target.records()?.len(), |it| target.append(it))?;
    append_rest(&source.safeguards()?, target.safeguards()?.len(), |it| {
        target.append_safeguards(it)
    })?;
    target.note_replaying(source.is_replaying())?;
    if let Some(head) = from.read()? {
        to.advance(to.read()?, head)?;
    }
    Ok(())
}

fn append_rest<T>(
    records: &[T],
    copied: usize,
    append: impl Fn(&[T]) -> Result<(), JournalError>,
) -> Result<(), JournalError> {
    records.get(copied..).unwrap_or_default().chunks(RECORDS_AT_ONCE).try_for_each(append)
}

/// The number of records, if the two are equal.
fn compare(from: &dyn Guard, to: &dyn Guard) -> Result<Option<u64>, GuardError> {
    let (source, target) = (from.journal(), to.journal());
    let (erasures, safeguards) = (source.records()?, source.safeguards()?);
    let is_equal = from.read()? == to.read()?
        && erasures == target.records()?
        && safeguards == target.safeguards()?
        && source.is_replaying() == target.is_replaying();
    Ok(is_equal.then_some((erasures.len() + safeguards.len()) as u64))
}
