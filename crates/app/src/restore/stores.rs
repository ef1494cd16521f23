//! Which stores a restore may change: only this log's, none that a service is using, and, to end the log, none that the
//! operator did not name.

use attestry_client::failure::Failure;
use attestry_log::guard::DirectoryLock;
use attestry_platform::keys::LogSigners;
use attestry_proof::key::PublicKey;
use attestry_remote::{Bucket, Ownership, RemoteError};
use futures_util::future::try_join_all;

use super::Request;
use crate::{backends::Backends, config::Storage, pairing, presence, replica::archive::Archive};

const USE_A_DRILL: &str = "To test a backup, run: attestry restore --drill";

/// A store that a succession changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Store {
    Data,
    Database,
    Guard,
    Vault,
    Kek,
}

impl Store {
    pub const ALL: [Self; 5] = [Self::Data, Self::Database, Self::Guard, Self::Vault, Self::Kek];

    /// The long name of its option.
    pub const fn option(self) -> &'static str {
        match self {
            Self::Data => "data",
            Self::Database => "database",
            Self::Guard => "guard",
            Self::Vault => "vault",
            Self::Kek => "kek",
        }
    }

    fn location(self, storage: &Storage, backends: &Backends) -> String {
        let or_directory = |bucket: &Option<Bucket>, directory: std::path::PathBuf| {
            bucket.as_ref().map_or_else(|| directory.display().to_string(), Bucket::to_string)
        };
        match self {
            Self::Data => storage.data.display().to_string(),
            // The real URL may hold a password.
            Self::Database => "URL".to_owned(),
            Self::Guard => or_directory(&backends.guard, storage.guard.clone()),
            Self::Vault => or_directory(&backends.vault, storage.vault()),
            Self::Kek => backends.kek_or_default(storage).to_string(),
        }
    }
}

/// Refuses buckets that hold anything but this log's data. Returns whether the vault's bucket holds that already.
/// `later_keys` gives the keys that replaced those of `signers`, which a bucket then names as its owner.
pub(super) async fn require_own_buckets(
    backends: &Backends,
    signers: &LogSigners,
    later_keys: impl Fn() -> Vec<PublicKey>,
) -> Result<bool, Failure> {
    let mut has_vault = false;
    for (role, bucket) in [("vault", &backends.vault), ("guard", &backends.guard)] {
        let Some(bucket) = bucket else { continue };
        match bucket.ownership().await.map_err(Failure::service)? {
            Ownership::Vacant => {}
            Ownership::Owned(owner)
                if owner == pairing::owner(role, signers)
                    || later_keys().iter().any(|key| owner == pairing::owner_with(role, key)) =>
            {
                has_vault |= role == "vault";
            }
            _ => {
                return Err(Failure::refused(format!(
                    "{bucket} belongs to another log, or holds other data; check --{role}"
                )));
            }
        }
    }
    Ok(has_vault)
}

/// Refuses stores that a running service uses. Guard directories and databases rely on locks instead. Returns the lock
/// of a replica's directory.
pub(super) async fn require_idle(
    storage: &Storage,
    backends: &Backends,
    replica: Option<&Archive>,
) -> Result<Option<DirectoryLock>, Failure> {
    let in_use = |store: String| {
        Failure::usage(format!(
            "{store} is in use by a running service, and nothing was restored. Stop every node first. {USE_A_DRILL}"
        ))
    };
    if let Some(kek) = &backends.kek
        && let Some(original) =
            presence::live_original(&storage.guard).filter(|_| !backends.has_remote_guard())
        && !kek.is_unused().await.map_err(Failure::service)?
    {
        return Err(in_use(format!(
            "--guard is a copy of {}, which, like {kek},",
            original.display()
        )));
    }
    let lock = replica
        .map(|it| it.lock().map_err(|failure| Failure::usage(format!("{failure}. {USE_A_DRILL}"))));
    let lock = lock.transpose()?.flatten();
    let buckets = backends
        .guard
        .iter()
        .chain(&backends.vault)
        .chain(replica.and_then(|it| it.place.bucket()));
    let asked = buckets.map(|bucket| async move {
        let is_live =
            bucket.ownership().await? != Ownership::Vacant && bucket.has_live_service().await?;
        Ok::<_, RemoteError>(is_live.then_some(bucket))
    });
    match try_join_all(asked).await.map_err(Failure::service)?.into_iter().flatten().next() {
        Some(bucket) => Err(in_use(bucket.to_string())),
        None => Ok(lock),
    }
}

/// Refuses to end the log, and to destroy keys and files, in stores named only by the environment
/// or the configuration file.
pub(super) fn require_named(
    request: &Request<'_>,
    backends: &Backends,
    changed: impl IntoIterator<Item = Store>,
) -> Result<(), Failure> {
    let unnamed = changed.into_iter().filter(|store| request.unnamed.contains(store));
    let options: Vec<String> = unnamed
        .map(|store| format!("--{} {}", store.option(), store.location(request.storage, backends)))
        .collect();
    if options.is_empty() {
        return Ok(());
    }
    Err(Failure::usage(format!(
        "nothing was restored: this would end the log permanently, and may destroy keys and files, in stores \
         that only the environment or the configuration file names. If you mean these stores, add: {}\n{USE_A_DRILL}",
        options.join(" ")
    )))
}
