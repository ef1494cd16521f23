//! The vault's objects in the replica.

use std::{fmt, sync::Arc};

use async_trait::async_trait;
use attestry_client::failure::Failure;
use futures_util::{StreamExt as _, stream::BoxStream};
use object_store::{
    CopyOptions, Error, GetOptions, GetResult, ListResult, MultipartUpload, ObjectMeta,
    ObjectStore, ObjectStoreExt as _, PutMultipartOptions, PutOptions, PutPayload, PutResult,
    Result, UploadPart, path::Path,
};

use super::shipper::Shipper;
use crate::backup::{place::Place, pool::Part};

/// A store of objects, and its relation to the replica's.
#[derive(Clone)]
pub(crate) struct Objects {
    store: Arc<dyn ObjectStore>,
    role: Role,
}

#[derive(Clone)]
enum Role {
    /// The live vault. A write ends once the replica has the object too, and so before the ledger records it. Deletions
    /// are left to `backup`, because the replica may not yet know of them.
    Vault(Arc<Shipper>),
    /// A backup's objects. Those that it lacks are read from this replica.
    Backup(Arc<dyn ObjectStore>),
}

impl Objects {
    pub(super) fn of_vault(
        store: Arc<dyn ObjectStore>,
        shipper: &Arc<Shipper>,
    ) -> Arc<dyn ObjectStore> {
        Arc::new(Self { store, role: Role::Vault(Arc::clone(shipper)) })
    }

    pub fn of_backup(backup: &Place, replica: &Place) -> Arc<dyn ObjectStore> {
        let role = Role::Backup(Arc::clone(&replica.store));
        Arc::new(Self { store: Arc::clone(&backup.store), role })
    }

    /// Copies an object that was just stored. `content` spares reading it.
    async fn replicate(&self, name: &Path, content: Option<PutPayload>) -> Result<()> {
        let Role::Vault(shipper) = &self.role else { return Ok(()) };
        if Part::parse(name.as_ref()).is_none() {
            return Ok(());
        }
        let replica = &shipper.archive.place;
        let copy = shipper.archive.while_mounted(async {
            match content {
                Some(content) => replica
                    .store
                    .put(name, content)
                    .await
                    .map(drop)
                    .map_err(|it| replica.failed(it)),
                None => {
                    let vault = Place::of(Arc::clone(&self.store), "the vault");
                    vault.copy(name.as_ref(), Some((replica, name.as_ref())), None).await.map(drop)
                }
            }
        });
        let copied = match shipper.link.require_available() {
            Ok(()) => copy.await,
            Err(outage) => Err(Failure::service(outage.cause())),
        };
        copied.map_err(|failure| {
            shipper.link.report_outage(Some(failure.to_string()));
            let source = std::io::Error::new(std::io::ErrorKind::NotConnected, failure).into();
            Error::Generic { store: "replica", source }
        })
    }
}

impl fmt::Display for Objects {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.store, f)
    }
}

impl fmt::Debug for Objects {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.store, f)
    }
}

#[async_trait]
impl ObjectStore for Objects {
    async fn put_opts(
        &self,
        name: &Path,
        content: PutPayload,
        options: PutOptions,
    ) -> Result<PutResult> {
        let put = self.store.put_opts(name, content.clone(), options).await?;
        self.replicate(name, Some(content)).await.map(|()| put)
    }

    async fn put_multipart_opts(
        &self,
        name: &Path,
        options: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        let upload = self.store.put_multipart_opts(name, options).await?;
        Ok(Box::new(Upload { upload, objects: self.clone(), name: name.clone() }))
    }

    async fn get_opts(&self, name: &Path, options: GetOptions) -> Result<GetResult> {
        let Role::Backup(replica) = &self.role else {
            return self.store.get_opts(name, options).await;
        };
        match self.store.get_opts(name, options.clone()).await {
            Err(Error::NotFound { .. }) => replica.get_opts(name, options).await,
            found => found,
        }
    }

    fn delete_stream(
        &self,
        names: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        self.store.delete_stream(names)
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        match &self.role {
            Role::Vault(_) => self.store.list(prefix),
            Role::Backup(replica) => self.store.list(prefix).chain(replica.list(prefix)).boxed(),
        }
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        let listed = self.store.list_with_delimiter(prefix).await?;
        match &self.role {
            Role::Backup(replica) if listed.objects.is_empty() => {
                replica.list_with_delimiter(prefix).await
            }
            _ => Ok(listed),
        }
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.store.copy_opts(from, to, options).await?;
        self.replicate(to, None).await
    }
}

#[derive(Debug)]
struct Upload {
    upload: Box<dyn MultipartUpload>,
    objects: Objects,
    name: Path,
}

#[async_trait]
impl MultipartUpload for Upload {
    fn put_part(&mut self, content: PutPayload) -> UploadPart {
        self.upload.put_part(content)
    }

    async fn complete(&mut self) -> Result<PutResult> {
        let put = self.upload.complete().await?;
        self.objects.replicate(&self.name, None).await.map(|()| put)
    }

    async fn abort(&mut self) -> Result<()> {
        self.upload.abort().await
    }
}
