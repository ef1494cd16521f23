//! Tests a backup: everything that a restore checks, and that every file decrypts. It signs nothing, and writes only a
//! temporary directory.

use std::{cell::RefCell, path::Path};

use attestry_client::failure::{Failure, REFUSED};
use attestry_proof::payload::fields::Timestamp;
use attestry_store::replica::differing_tables;
use serde::Serialize;

use super::{
    replay::{Replayed, Until},
    source::{Backup, root_of},
};
use crate::{
    backends::Backends,
    backup::{
        copy::describe,
        manifest::{BACKUPS, Manifest},
    },
    config::Storage,
    replica::Setting,
};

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

/// What a drill found about the replica.
#[derive(Debug)]
pub struct ReplicaDrill {
    /// What the replica adds, if one was named.
    pub replica: Option<Replayed>,
    /// Two backups, of which the earlier one and the replica give exactly the later one.
    pub compared: Option<[String; 2]>,
    /// Where the backup's replica was, if it was not named.
    pub untested_replica: Option<String>,
}

/// Checks the backup at `source`. `instance_credentials` allows this machine's role for its buckets.
pub async fn drill(source: (&str, &str), instance_credentials: bool) -> Result<Drilled, Failure> {
    drill_with_replica(source, Setting::Omitted, instance_credentials)
        .await
        .map(|(drilled, _)| drilled)
}

/// As [`drill`], and reads the replica if one is named.
pub async fn drill_with_replica(
    source: (&str, &str),
    replica: Setting,
    instance_credentials: bool,
) -> Result<(Drilled, ReplicaDrill), Failure> {
    let no_stores =
        Backends::new(None, None, None, instance_credentials).map_err(Failure::usage)?;
    let with_replica = no_stores.with_replica(replica);
    let scratch =
        tempfile::Builder::new().prefix("attestry-drill-").tempdir().map_err(|error| {
            Failure::service(format!("a drill needs room for the databases in TMPDIR: {error}"))
        })?;
    let storage = Storage::new(scratch.path().join("data"), None);
    let backup = Backup::fetch(&storage, &with_replica, source, Until::Head).await?;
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
    let gap = backup.replayed.as_ref().and_then(|it| it.gap.as_ref());
    let gap = gap.map(|gap| format!("The replica is incomplete: {gap}."));
    let (mut compared, mut difference) = (None, None);
    if backup.followed.is_some()
        && let Some(neighbor) = backup.neighbor().await?
    {
        std::fs::remove_dir_all(&storage.data).map_err(Failure::service)?;
        let mut pair = [&backup.manifest, &neighbor];
        pair.sort_by_key(|it| it.replica.as_ref().map(|it| it.sequences));
        match compare(scratch.path(), source, pair, &with_replica).await? {
            Comparison::Equal => compared = Some(pair.map(|it| it.id.clone())),
            Comparison::Differs(how) => difference = Some(how),
            Comparison::Unrelated => {}
        }
    }
    let damage = [objects, findings, gap, difference]
        .into_iter()
        .flatten()
        .reduce(|one, other| format!("{one}\n{other}"));
    let Backup { id, manifest, replayed, .. } = backup;
    let of_replica = ReplicaDrill {
        untested_replica: manifest.replica.filter(|_| replayed.is_none()).map(|it| it.location),
        replica: replayed,
        compared,
    };
    let drilled = Drilled {
        backup: id,
        created_at: manifest.created_at,
        origin: manifest.origin,
        entries: manifest.size,
        whole: damage.is_none(),
        damage,
    };
    Ok((drilled, of_replica))
}

enum Comparison {
    Equal,
    Differs(String),
    /// One of the backups is of another copy of the data.
    Unrelated,
}

/// Replays the replica from the earlier backup to the later one, and compares the result with that.
async fn compare(
    scratch: &Path,
    (from, keys_from): (&str, &str),
    pair: [&Manifest; 2],
    backends: &Backends,
) -> Result<Comparison, Failure> {
    let [earlier, later] = pair.map(|it| &it.id);
    let target = pair[1].replica.as_ref().map(|it| it.sequences).unwrap_or_default();
    let storages = ["earlier", "later"].map(|name| Storage::new(scratch.join(name), None));
    let mut is_reached = true;
    for (manifest, storage) in pair.iter().zip(&storages) {
        let from = format!("{}/{BACKUPS}/{}", root_of(from), manifest.id);
        let problem =
            match Backup::fetch(storage, backends, (&from, keys_from), Until::Reaching(target))
                .await
            {
                Ok(fetched) if fetched.is_foreign() => return Ok(Comparison::Unrelated),
                Ok(fetched) => fetched.followed.and_then(|it| {
                    is_reached &= it.position.sequences == target;
                    it.gap
                }),
                Err(failure) if failure.code() == REFUSED => Some(failure.to_string()),
                Err(failure) => return Err(failure),
            };
        if let Some(problem) = problem {
            return Ok(Comparison::Differs(format!(
                "The replica does not lead from the backup {earlier} to {later}: {problem}."
            )));
        }
    }
    let mut tables = Vec::new();
    for (one, other) in storages[0].databases().iter().zip(&storages[1].databases()) {
        tables.extend(differing_tables(one, other).await.map_err(Failure::service)?);
    }
    if tables.is_empty() {
        return Ok(Comparison::Equal);
    }
    let cause = if is_reached {
        "Something changed the database outside Attestry, or Attestry has a fault"
    } else {
        "The replica may only lack the last changes before that backup; run the drill again once the service has shipped them"
    };
    Ok(Comparison::Differs(format!(
        "The backup {earlier} and the replica do not give the backup {later}. These tables differ: {}. {cause}.",
        tables.join(", ")
    )))
}
