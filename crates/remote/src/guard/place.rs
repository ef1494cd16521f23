//! The guard's objects, and the thread that reads and writes them.
//!
//! An object is magic ‖ SHA-256 of the origin ‖ content ‖ SHA-256 of its name and all before.

use std::{io, path::PathBuf, sync::Arc};

use attestry_platform::thread::OwnThread;
use attestry_proof::hash::{HASH_BYTES, Hash};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use object_store::{ObjectStore, ObjectStoreExt as _, PutMode, UpdateVersion, path::Path};
use tokio::{
    runtime::{Handle, RuntimeFlavor},
    sync::mpsc,
};

use crate::RemoteError;

const MAGIC: &[u8; 16] = b"attestry/bucket1";

/// Attempts at a conditional write that the store refuses although nothing has changed.
pub(super) const CONFLICTS_MAX: usize = 8;

#[derive(Debug)]
pub(super) enum Fault {
    Io(io::Error),
    /// The object of this name is missing or not intact.
    Damaged(String),
    OtherLog,
}

impl Fault {
    pub fn conflicts() -> Self {
        let reason = "the store keeps refusing or throttling a conditional write".to_owned();
        Self::Io(RemoteError::Unreachable(reason).into())
    }
}

impl From<object_store::Error> for Fault {
    fn from(error: object_store::Error) -> Self {
        Self::Io(RemoteError::from(error).into())
    }
}

#[derive(Clone)]
pub(super) struct Place {
    pub store: Arc<dyn ObjectStore>,
    url: PathBuf,
    /// `None` accepts any origin, and is only for reading.
    origin: Option<Hash>,
    tasks: mpsc::UnboundedSender<BoxFuture<'static, ()>>,
}

impl Place {
    /// Starts the thread, which ends with the last copy of the place.
    pub fn open(store: Arc<dyn ObjectStore>, url: &str, origin: Option<&str>) -> io::Result<Self> {
        let (tasks, mut queue) = mpsc::unbounded_channel::<BoxFuture<'static, ()>>();
        OwnThread::run("guard", async move {
            while let Some(task) = queue.recv().await {
                tokio::spawn(task);
            }
        })?;
        let origin = origin.map(|origin| Hash::of(origin.as_bytes()));
        Ok(Self { store, url: url.into(), origin, tasks })
    }

    /// For messages.
    pub fn url_of(&self, name: &str) -> PathBuf {
        self.url.join(name)
    }

    /// Runs `work` on the guard's thread and blocks until it is done. The store's timeouts bound the wait.
    pub fn wait<T: Send + 'static>(
        &self,
        work: impl Future<Output = Result<T, Fault>> + Send + 'static,
    ) -> Result<T, Fault> {
        let (reply, answer) = std::sync::mpsc::sync_channel(1);
        // If the thread is gone, so is `reply`, and the wait below ends.
        let _gone = self.tasks.send(Box::pin(async move {
            let _unheard = reply.send(work.await);
        }));
        let flavor = Handle::try_current().map(|runtime| runtime.runtime_flavor());
        let answer = match flavor {
            Ok(RuntimeFlavor::MultiThread) => tokio::task::block_in_place(|| answer.recv()),
            _ => answer.recv(),
        };
        answer.map_err(|_| Fault::Io(io::Error::other("the guard's thread failed")))?
    }

    /// The content and version of an object; `None` if there is none.
    pub async fn get(&self, name: &str) -> Result<Option<(Bytes, UpdateVersion)>, Fault> {
        let found = match self.store.get(&Path::from(name)).await {
            Err(object_store::Error::NotFound { .. }) => return Ok(None),
            found => found?,
        };
        let version = UpdateVersion { e_tag: found.meta.e_tag.clone(), version: None };
        let bytes = found.bytes().await?;
        let intact = bytes
            .split_last_chunk::<HASH_BYTES>()
            .filter(|(body, sum)| checksum(name, body).as_bytes() == *sum)
            .and_then(|(body, _)| body.strip_prefix(MAGIC)?.split_first_chunk::<HASH_BYTES>());
        let (origin, content) = intact.ok_or_else(|| Fault::Damaged(name.to_owned()))?;
        if self.origin.is_some_and(|ours| ours.as_bytes() != origin) {
            return Err(Fault::OtherLog);
        }
        Ok(Some((Bytes::copy_from_slice(content), version)))
    }

    /// Writes an object; `None` if the condition did not hold. That may be this very write's doing, if it was sent twice.
    pub async fn put(
        &self,
        name: &str,
        content: &[u8],
        mode: PutMode,
    ) -> Result<Option<UpdateVersion>, Fault> {
        let origin = self.origin.ok_or(Fault::OtherLog)?;
        let mut bytes = [MAGIC.as_slice(), origin.as_bytes(), content].concat();
        let sum = checksum(name, &bytes);
        bytes.extend_from_slice(sum.as_bytes());
        match self.store.put_opts(&Path::from(name), bytes.into(), mode.into()).await {
            Ok(written) => Ok(Some(written.into())),
            Err(error) if is_conflict(&error) => Ok(None),
            Err(error) => Err(error.into()),
        }
    }
}

pub(super) const fn is_conflict(error: &object_store::Error) -> bool {
    matches!(
        error,
        object_store::Error::AlreadyExists { .. } | object_store::Error::Precondition { .. }
    )
}

fn checksum(name: &str, body: &[u8]) -> Hash {
    Hash::of_parts(&[name.as_bytes(), body])
}
