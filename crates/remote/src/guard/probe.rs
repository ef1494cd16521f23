//! Finds out whether a store enforces conditional writes. Some accept the headers and ignore them.

use object_store::{ObjectStore, PutMode, UpdateVersion, path::Path};
use uuid::Uuid;

use super::place::{CONFLICTS_MAX, is_conflict};
use crate::{RemoteError, s3::PROBE};

/// Nodes that start together share the probe's object. Its content is always new, so no ETag comes back.
pub(crate) async fn check_conditions(
    store: &dyn ObjectStore,
    url: &str,
) -> Result<(), RemoteError> {
    let refuse = |fault: &str| {
        Err(RemoteError::Unsuitable(format!(
            "{url} cannot hold the guard: the store {fault}, and the guard depends on conditional \
             writes. Use a store that supports them, or a directory"
        )))
    };
    for _ in 0..CONFLICTS_MAX {
        let Some(first) = write(store, PutMode::Overwrite).await? else { continue };
        if first.e_tag.is_none() {
            return refuse("returns no ETag");
        }
        if write(store, PutMode::Create).await?.is_some() {
            return refuse("ignores If-None-Match");
        }
        if write(store, PutMode::Update(first.clone())).await?.is_none() {
            continue;
        }
        return match write(store, PutMode::Update(first)).await? {
            Some(_) => refuse("ignores If-Match"),
            None => Ok(()),
        };
    }
    refuse("rejects If-Match with the current ETag")
}

async fn write(
    store: &dyn ObjectStore,
    mode: PutMode,
) -> Result<Option<UpdateVersion>, RemoteError> {
    let content = Uuid::new_v4().to_string();
    match store.put_opts(&Path::from(PROBE), content.into(), mode.into()).await {
        Ok(written) => Ok(Some(written.into())),
        Err(error) if is_conflict(&error) => Ok(None),
        Err(error) => Err(error.into()),
    }
}
