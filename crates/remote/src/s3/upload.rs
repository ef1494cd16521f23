//! Collects pieces of any size into the parts that S3 accepts. An object of one part is sent with a single PUT.

use std::{
    collections::{BTreeMap, VecDeque},
    sync::Arc,
};

use async_trait::async_trait;
use bytes::Bytes;
use object_store::{
    MultipartId, MultipartUpload, ObjectStoreExt as _, PutPayload, PutResult, Result, UploadPart,
    multipart::{MultipartStore as _, PartId},
    path::Path,
};
use tokio::sync::{Mutex, OnceCell};

use super::store::S3Store;

/// S3's minimum. Every part but the last has exactly this size, which some stores require.
const PART_BYTES: usize = 5 * 1024 * 1024;

/// Holds at most one part and one piece, if the caller awaits each piece.
#[derive(Debug)]
pub(super) struct Upload {
    target: Arc<Target>,
    waiting: VecDeque<Bytes>,
    waiting_bytes: usize,
    parts: usize,
}

#[derive(Debug)]
struct Target {
    store: S3Store,
    path: Path,
    /// Set when the first part is sent.
    id: OnceCell<MultipartId>,
    sent: Mutex<BTreeMap<usize, PartId>>,
}

impl Upload {
    pub fn new(store: S3Store, path: Path) -> Self {
        let target = Target { store, path, id: OnceCell::new(), sent: Mutex::default() };
        Self { target: Arc::new(target), waiting: VecDeque::new(), waiting_bytes: 0, parts: 0 }
    }

    /// The next part, or what is left, with its index.
    fn take_part(&mut self) -> (usize, PutPayload) {
        let (mut pieces, mut room) = (Vec::new(), PART_BYTES);
        while room > 0
            && let Some(mut piece) = self.waiting.pop_front()
        {
            if piece.len() > room {
                self.waiting.push_front(piece.split_off(room));
            }
            room -= piece.len();
            self.waiting_bytes -= piece.len();
            pieces.push(piece);
        }
        self.parts += 1;
        (self.parts - 1, pieces.into_iter().collect())
    }
}

impl Target {
    async fn id(&self) -> Result<&MultipartId> {
        let created = self.id.get_or_try_init(|| self.store.inner().create_multipart(&self.path));
        created.await.map_err(|error| self.store.classify(error))
    }

    async fn send(&self, (index, part): (usize, PutPayload)) -> Result<()> {
        let sent = self.store.inner().put_part(&self.path, self.id().await?, index, part).await;
        let sent = sent.map_err(|error| self.store.classify(error))?;
        self.sent.lock().await.insert(index, sent);
        Ok(())
    }
}

#[async_trait]
impl MultipartUpload for Upload {
    fn put_part(&mut self, data: PutPayload) -> UploadPart {
        self.waiting_bytes += data.content_length();
        self.waiting.extend(data.into_iter().filter(|piece| !piece.is_empty()));
        let mut full = Vec::new();
        // Something always stays, so the last part is never empty.
        while self.waiting_bytes > PART_BYTES {
            full.push(self.take_part());
        }
        let target = Arc::clone(&self.target);
        Box::pin(async move {
            for part in full {
                target.send(part).await?;
            }
            Ok(())
        })
    }

    async fn complete(&mut self) -> Result<PutResult> {
        let (index, last) = self.take_part();
        let Target { store, path, sent, .. } = &*self.target;
        if index == 0 {
            return store.put(path, last).await;
        }
        self.target.send((index, last)).await?;
        let parts: Vec<PartId> = std::mem::take(&mut *sent.lock().await).into_values().collect();
        if parts.len() != self.parts {
            return Err(store
                .requests()
                .unreachable(&format!("a part of {path} was not stored"))
                .into());
        }
        let completed =
            store.inner().complete_multipart(path, self.target.id().await?, parts).await;
        completed.map_err(|error| store.classify(error))
    }

    async fn abort(&mut self) -> Result<()> {
        let Target { store, path, id, .. } = &*self.target;
        let Some(id) = id.get() else { return Ok(()) };
        store.inner().abort_multipart(path, id).await.map_err(|error| store.classify(error))
    }
}
