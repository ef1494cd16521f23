//! Checks that the objects at a destination decrypt, and repairs those that do not.
//!
//! All backups share these objects, so one is replaced only if it is damaged and the vault's copy is not.

use std::{collections::BTreeSet, ops::Range, sync::Arc};

use attestry_client::failure::Failure;
use attestry_proof::hash::Hash;
use attestry_store::{
    audit::{LedgerAudit, RawFile},
    files::ObjectId,
};
use attestry_vault::{KeyEncryption, Vault, VaultError};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use uuid::Uuid;

use super::{
    copy::Databases,
    place::Place,
    pool::{COPIES_AT_ONCE, Part, Pool},
};
use crate::config::Storage;

/// Rows per ledger query.
const PAGE: u32 = 1024;

/// Returns the parts that are damaged both at the destination and in the vault.
pub(super) async fn repair(
    copy: &Storage,
    kek: Arc<dyn KeyEncryption>,
    (vault, data): (&Place, &Place),
    pool: &mut Pool<'_>,
) -> Result<BTreeSet<Part>, Failure> {
    let databases = Databases::open(copy).await?;
    let repair = async {
        let open = |place: &Place| databases.vault(Arc::clone(&kek), Arc::clone(&place.store));
        // `fsck` reports a keyring that does not open.
        let (Ok(live), Ok(backed_up)) = (open(vault).await, open(data).await) else {
            return Ok(BTreeSet::new());
        };
        let ledger = &databases.ledger;
        let (sound, damaged) = check(ledger, &backed_up, &|it| !pool.is_checked(it)).await?;
        pool.note_checked(&sound);
        let (mut replacements, mut lost) = (BTreeSet::new(), BTreeSet::new());
        if !damaged.is_empty() {
            (replacements, lost) = check(ledger, &live, &|it| damaged.contains(&it)).await?;
        }
        replacements.extend(stale_uploads(ledger, (&live, &backed_up), pool).await?);
        pool.copy(vault, Vec::from_iter(replacements)).await?;
        Ok(lost)
    };
    let lost = repair.await;
    databases.close().await;
    lost
}

/// Divides the selected parts into the sound ones, in which every file decrypts, and the damaged ones.
async fn check(
    ledger: &dyn LedgerAudit,
    vault: &Vault,
    is_selected: &(dyn Fn(Part) -> bool + Sync),
) -> Result<(BTreeSet<Part>, BTreeSet<Part>), Failure> {
    let (mut read, mut damaged) = (BTreeSet::new(), BTreeSet::new());
    let mut page = Vec::<RawFile>::new();
    loop {
        let after = page.last().map(|it| (it.subject.as_slice(), it.sha256.as_slice()));
        page = ledger.files(after, PAGE).await.map_err(Failure::service)?;
        if page.is_empty() {
            return Ok((&read - &damaged, damaged));
        }
        let mut extents: Vec<(Part, Uuid, Hash, Range<u64>)> = Vec::new();
        for row in &page {
            let file = identify(vault, [&row.subject, &row.sha256, &row.object]).await?;
            let Some((subject, sha256, _)) = file else { continue };
            for (object, number, range) in
                unless_damaged(vault.extents(subject, sha256).await)?.unwrap_or_default()
            {
                let part = Part::new(object, number);
                extents.extend(is_selected(part).then_some((part, subject, sha256, range)));
            }
        }
        read.extend(extents.iter().map(|it| it.0));
        let check = |(part, subject, sha256, range)| async move {
            let checked = unless_damaged(vault.check_range(subject, sha256, range).await)?;
            Ok::<_, Failure>(checked.is_none().then_some(part))
        };
        let mut checks = stream::iter(extents).map(check).buffer_unordered(COPIES_AT_ONCE);
        while let Some(part) = checks.try_next().await? {
            damaged.extend(part);
        }
    }
}

/// The parts of unfinished uploads that are sound only in the vault. An upload cannot be decrypted yet, so this compares
/// only sizes and headers.
async fn stale_uploads(
    ledger: &dyn LedgerAudit,
    (live, backed_up): (&Vault, &Vault),
    pool: &Pool<'_>,
) -> Result<Vec<Part>, Failure> {
    let mut stale = Vec::new();
    for row in ledger.uploads(None, u32::MAX).await.map_err(Failure::service)? {
        let upload = identify(live, [&row.subject, &row.sha256, &row.object]).await?;
        let Some((subject, sha256, object)) = upload else { continue };
        let is_sound = async |vault: &Vault| {
            unless_damaged(vault.check_upload(subject, sha256, object).await).map(|it| it.is_some())
        };
        if !is_sound(backed_up).await? && is_sound(live).await? {
            stale.extend(pool.parts_of(object));
        }
    }
    Ok(stale)
}

/// The subject, the digest and the object of a row; `None` if the row or its key is damaged, which `fsck` reports.
async fn identify(
    vault: &Vault,
    [subject, name, object]: [&[u8]; 3],
) -> Result<Option<(Uuid, Hash, ObjectId)>, Failure> {
    let (Ok(subject), Some(name), Ok(object)) =
        (Uuid::from_slice(subject), Hash::from_slice(name), Uuid::from_slice(object).map(ObjectId))
    else {
        return Ok(None);
    };
    let digest = unless_damaged(vault.digest_in(subject, object).await)?;
    Ok(digest.map(|digest| (subject, digest.unwrap_or(name), object)))
}

/// An outage says nothing about an object, so it ends the backup.
fn unless_damaged<T>(result: Result<T, VaultError>) -> Result<Option<T>, Failure> {
    match result {
        Err(error) if error.is_transient() => Err(Failure::service(error)),
        result => Ok(result.ok()),
    }
}
