//! Checks that the ledger and the keyring of a SQLite installation belong together, without changing either.
//!
//! A start runs this before it opens them. Opening would fold a crashed service's write-ahead log into a wrong file, and
//! the next erasure would destroy the root key that the right keyring needs.

use std::path::Path;

use attestry_store::{inspect::Inspector, ledger::StoreError};

use crate::{config::Storage, stores::require_keyring};

/// A ledger that cannot be read this way, such as one that needs a migration, is left to the start itself.
pub(super) async fn check(storage: &Storage) -> Result<(), StoreError> {
    let work = read(&storage.ledger(), async |ledger| {
        Ok((ledger.has_members().await?, ledger.newest_submission().await?))
    })
    .await?;
    let Some((has_members, newest)) = work else { return Ok(()) };
    require_keyring(has_members, storage.keyring().metadata().is_ok_and(|it| it.len() > 0))?;
    let Some(newest) = newest else { return Ok(()) };
    let known = read(&storage.keyring(), async |keyring| {
        Ok((keyring.has_keys().await?, keyring.knows_key(newest).await?))
    })
    .await?;
    let Some((has_keys, has_newest)) = known else { return Ok(()) };
    require_keyring(has_members, has_keys)?;
    let accepted = storage.data.join(format!("keyring-lacks-{newest}"));
    if has_newest || accepted.exists() {
        return Ok(());
    }
    Err(StoreError::unusable(format!(
        "keyring.db is an older copy: it has no key for the submission {newest}. Put the current one back, or \
         restore a backup. If neither exists, create the file {} to start without the newer work",
        accepted.display()
    )))
}

/// Fails only if SQLite finds the file damaged.
async fn read<T>(
    file: &Path,
    query: impl AsyncFnOnce(&mut Inspector) -> Result<T, StoreError>,
) -> Result<Option<T>, StoreError> {
    let answer = match Inspector::of_file(file).await {
        Ok(mut database) => {
            let answer = query(&mut database).await;
            database.close().await;
            answer
        }
        Err(error) => Err(error),
    };
    match answer {
        Err(error) if error.is_damaged_file() => Err(StoreError::unusable(format!(
            "{} is damaged, or does not belong with the -wal file beside it ({error})",
            file.display()
        ))),
        answer => Ok(answer.ok()),
    }
}
