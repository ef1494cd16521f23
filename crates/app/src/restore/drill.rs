//! Tests a backup: everything that a restore checks, and that every file decrypts. It signs nothing, and writes only a
//! temporary directory.

use std::cell::RefCell;

use attestry_client::failure::Failure;
use attestry_proof::payload::fields::Timestamp;
use serde::Serialize;

use super::source::Backup;
use crate::{backends::Backends, backup::copy::describe, config::Storage};

/// What a drill found.
#[derive(Debug, Serialize)]
pub struct Drilled {
    pub backup: String,
    pub created_at: Timestamp,
    pub origin: String,
    pub entries: u64,
    /// Whether a restore would recover everything.
    pub whole: bool,
    pub damage: Option<String>,
}

/// Checks the backup at `source`. `instance_credentials` allows this machine's role for its buckets.
pub async fn drill(source: (&str, &str), instance_credentials: bool) -> Result<Drilled, Failure> {
    let no_stores =
        Backends::new(None, None, None, instance_credentials).map_err(Failure::usage)?;
    let scratch =
        tempfile::Builder::new().prefix("attestry-drill-").tempdir().map_err(|error| {
            Failure::service(format!("a drill needs room for the databases in TMPDIR: {error}"))
        })?;
    let storage = Storage::new(scratch.path().join("data"), None);
    let backup = Backup::fetch(&storage, &no_stores, source).await?;
    let damaged = RefCell::new((0_u64, None));
    let count = |failure| {
        let (count, first) = &mut *damaged.borrow_mut();
        *count += 1;
        first.get_or_insert(failure);
        Ok(())
    };
    backup.copy_objects(&storage, None, count).await?;
    let (count, first) = damaged.into_inner();
    let objects =
        first.map(|first| format!("Damaged or missing objects: {count}. The first: {first}"));
    let findings = describe(&backup.findings(&storage, None, true).await?);
    let damage = objects.into_iter().chain(findings).reduce(|one, other| format!("{one}\n{other}"));
    let Backup { id, manifest, .. } = backup;
    Ok(Drilled {
        backup: id,
        created_at: manifest.created_at,
        origin: manifest.origin,
        entries: manifest.size,
        whole: damage.is_none(),
        damage,
    })
}
