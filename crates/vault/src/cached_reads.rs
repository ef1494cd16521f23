//! Serves short reads from the kernel's page cache on the caller's thread.
//!
//! `object_store` hands each open and each read to a blocking thread, which costs more than the read itself. Linux can refuse
//! a call that would wait for the disk, and only those take that way.

use std::{
    fmt,
    fs::File,
    io::IoSliceMut,
    ops::Range,
    path::{Path as FilePath, PathBuf},
};

use bytes::Bytes;
use futures_util::{
    StreamExt as _,
    stream::{self, BoxStream},
};
use object_store::{
    CopyOptions, GetOptions, GetRange, GetResult, GetResultPayload, ListResult, MultipartUpload,
    ObjectMeta, ObjectStore, PutMultipartOptions, PutOptions, PutPayload, PutResult, RenameOptions,
    Result, path::Path,
};
use rustix::{
    fs::{CWD, Mode, OFlags, ResolveFlags},
    io::ReadWriteFlags,
};

/// One chunk with its header, and some room.
const BYTES_MAX: u64 = 96 << 10;
/// ext4, XFS and Btrfs, as in statfs(2). A network file system may ask its server even about a cached file.
const LOCAL_FILE_SYSTEMS: [u32; 3] = [0xef53, 0x5846_5342, 0x9123_683e];

/// The store of a directory, with this shortcut if the directory is on a local disk.
#[derive(Debug)]
pub(super) struct CachedReads<T> {
    store: T,
    root: Option<PathBuf>,
}

impl<T> CachedReads<T> {
    pub(super) fn new(store: T, directory: &FilePath) -> Self {
        let is_local = rustix::fs::statfs(directory)
            .is_ok_and(|it| LOCAL_FILE_SYSTEMS.contains(&(it.f_type as u32)));
        Self { store, root: directory.canonicalize().ok().filter(|_| is_local) }
    }

    /// `None` unless the whole range exists and is cached. The store itself reports every error.
    fn read(&self, location: &Path, range: &Range<u64>) -> Option<GetResult> {
        let length =
            range.end.checked_sub(range.start).filter(|it| (1..=BYTES_MAX).contains(it))?;
        let path = self.root.as_ref()?.join(location.as_ref());
        let flags = OFlags::RDONLY | OFlags::CLOEXEC | OFlags::NONBLOCK;
        let opened = rustix::fs::openat2(CWD, path, flags, Mode::empty(), ResolveFlags::CACHED);
        let file = File::from(opened.ok()?);
        let found = file.metadata().ok().filter(std::fs::Metadata::is_file)?;
        let mut bytes = vec![0; length as usize];
        let buffers = &mut [IoSliceMut::new(&mut bytes)];
        let read = rustix::io::preadv2(&file, buffers, range.start, ReadWriteFlags::NOWAIT).ok()?;
        if read != bytes.len() {
            return None;
        }
        Some(GetResult {
            payload: GetResultPayload::Stream(stream::iter([Ok(Bytes::from(bytes))]).boxed()),
            meta: ObjectMeta {
                location: location.clone(),
                last_modified: found.modified().ok()?.into(),
                size: found.len(),
                e_tag: None,
                version: None,
            },
            range: range.clone(),
            attributes: Default::default(),
            extensions: Default::default(),
        })
    }
}

impl<T: fmt::Display> fmt::Display for CachedReads<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.store.fmt(f)
    }
}

#[async_trait::async_trait]
impl<T: ObjectStore> ObjectStore for CachedReads<T> {
    async fn get_opts(&self, location: &Path, options: GetOptions) -> Result<GetResult> {
        if let GetOptions {
            range: Some(GetRange::Bounded(range)),
            if_match: None,
            if_none_match: None,
            if_modified_since: None,
            if_unmodified_since: None,
            head: false,
            ..
        } = &options
        {
            // A loop of such reads would otherwise never let another task run.
            tokio::task::coop::consume_budget().await;
            if let Some(cached) = self.read(location, range) {
                return Ok(cached);
            }
        }
        self.store.get_opts(location, options).await
    }

    async fn put_opts(
        &self,
        at: &Path,
        data: PutPayload,
        options: PutOptions,
    ) -> Result<PutResult> {
        self.store.put_opts(at, data, options).await
    }

    async fn put_multipart_opts(
        &self,
        location: &Path,
        options: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        self.store.put_multipart_opts(location, options).await
    }

    fn delete_stream(
        &self,
        locations: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        self.store.delete_stream(locations)
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        self.store.list(prefix)
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.store.list_with_delimiter(prefix).await
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.store.copy_opts(from, to, options).await
    }

    async fn rename_opts(&self, from: &Path, to: &Path, options: RenameOptions) -> Result<()> {
        self.store.rename_opts(from, to, options).await
    }
}

#[cfg(test)]
mod tests {
    use object_store::{ObjectStoreExt as _, local::LocalFileSystem};

    use super::*;

    #[tokio::test]
    async fn every_range_reads_as_from_the_store_itself() {
        let directory = tempfile::tempdir().unwrap();
        let plain = || LocalFileSystem::new_with_prefix(directory.path()).unwrap();
        let (cached, plain) = (CachedReads::new(plain(), directory.path()), plain());
        let path = Path::from("objects/one/0");
        let read = async |store: &dyn ObjectStore, range: Range<u64>| {
            let options = GetOptions { range: Some(range.into()), ..GetOptions::default() };
            let found = store.get_opts(&path, options).await.ok()?;
            Some((found.meta.size, found.range.clone(), found.bytes().await.ok()?))
        };
        cached
            .put(&path, Vec::from_iter((0..200_000_u32).map(|it| it as u8)).into())
            .await
            .unwrap();
        for range in [0..1, 5..70_000, 0..200_000, 199_990..200_010, 200_000..200_001, 7..7] {
            let expected = read(&plain, range.clone()).await;
            assert_eq!(read(&cached, range.clone()).await, expected, "{range:?}");
        }
        assert_eq!(read(&cached, 3..5).await.unwrap().2, [3, 4][..]);
        cached.delete(&path).await.unwrap();
        assert_eq!(read(&cached, 3..5).await, None);
    }
}
