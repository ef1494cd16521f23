//! Where backups are kept: a directory or a bucket, and copying between such places.

use std::{
    fmt, fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use attestry_client::failure::Failure;
use attestry_proof::payload::fields::Digest;
use attestry_remote::Bucket;
use attestry_vault::local_objects;
use attestry_verify::digest::ContentHasher;
use bytes::Bytes;
use chrono::{DateTime, Utc};
use futures_util::TryStreamExt as _;
use object_store::{
    GetResult, ObjectStore, ObjectStoreExt as _, WriteMultipart, path::Path as Name,
};
use serde::{Deserialize, Serialize};

use crate::{backends::Backends, make_private};

/// Larger files are uploaded in parts of this size. S3 allows 10,000 parts.
const PART_BYTES: usize = 16 << 20;

/// The size and SHA-256 of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Checksum {
    pub size: u64,
    pub sha256: Digest,
}

/// An object store with a name for messages.
pub(crate) struct Place {
    pub store: Arc<dyn ObjectStore>,
    name: String,
    directory: Option<PathBuf>,
    bucket: Option<Bucket>,
}

impl Place {
    /// Opens `s3://BUCKET/PREFIX` or a directory, which is created if it is missing. `prefix` begins the names of a bucket's own variables.
    pub fn open(location: &str, prefix: &str, backends: &Backends) -> Result<Self, Failure> {
        if location.contains("://") {
            let bucket = backends.bucket_for(prefix, location).map_err(Failure::usage)?;
            let place = Self::of(bucket.objects(), location);
            return Ok(Self { bucket: Some(bucket), ..place });
        }
        Self::directory(Path::new(location))
    }

    pub fn directory(path: &Path) -> Result<Self, Failure> {
        make_private(path).map_err(Failure::usage)?;
        let store = local_objects(path)
            .map_err(|error| Failure::usage(format!("{}: {error}", path.display())))?;
        Ok(Self { directory: Some(path.to_owned()), ..Self::of(store, path.display()) })
    }

    pub fn of(store: Arc<dyn ObjectStore>, name: impl fmt::Display) -> Self {
        Self { store, name: name.to_string(), directory: None, bucket: None }
    }

    pub const fn is_bucket(&self) -> bool {
        self.bucket.is_some()
    }

    pub const fn bucket(&self) -> Option<&Bucket> {
        self.bucket.as_ref()
    }

    /// The directory, unless this is a bucket.
    pub fn path(&self) -> Option<&Path> {
        self.directory.as_deref()
    }

    /// Whether this is a directory on the same file system as `path`.
    pub fn shares_disk_with(&self, path: &Path) -> bool {
        #[cfg(unix)]
        let device =
            |path: &Path| Some(std::os::unix::fs::MetadataExt::dev(&fs::metadata(path).ok()?));
        #[cfg(not(unix))]
        let device = |_: &Path| None::<u64>;
        self.directory.as_deref().and_then(device).is_some_and(|own| Some(own) == device(path))
    }

    /// When a file was written, by this place's clock.
    pub async fn modified(&self, name: &str) -> Result<DateTime<Utc>, Failure> {
        let meta = self.store.head(&Name::from(name)).await;
        meta.map(|it| it.last_modified).map_err(|error| self.failed(error))
    }

    /// Whether both are buckets with the same credentials.
    pub fn has_credentials_of(&self, other: &Self) -> bool {
        self.bucket
            .as_ref()
            .zip(other.bucket.as_ref())
            .is_some_and(|(one, other)| one.has_credentials_of(other))
    }

    pub fn failed(&self, error: impl fmt::Display) -> Failure {
        Failure::service(format!("{self} cannot be used: {error}"))
    }

    pub fn damaged(&self, name: &str, how: &str) -> Failure {
        Failure::refused(format!(
            "{name} in {self} {how}, so this backup is damaged or incomplete. Use another copy, or \
             an earlier backup: --from SRC/backups/ID"
        ))
    }

    pub async fn get(&self, name: &str) -> Result<Option<GetResult>, Failure> {
        match self.store.get(&Name::from(name)).await {
            Err(object_store::Error::NotFound { .. }) => Ok(None),
            found => found.map(Some).map_err(|error| self.failed(error)),
        }
    }

    pub async fn has(&self, name: &str) -> Result<bool, Failure> {
        match self.store.head(&Name::from(name)).await {
            Err(object_store::Error::NotFound { .. }) => Ok(false),
            found => found.map(|_| true).map_err(|error| self.failed(error)),
        }
    }

    /// Reads a small file; `None` if there is none.
    pub async fn read(&self, name: &str, bytes_max: u64) -> Result<Option<Bytes>, Failure> {
        match self.get(name).await? {
            None => Ok(None),
            Some(file) if file.meta.size > bytes_max => Err(self.damaged(name, "is too large")),
            Some(file) => file.bytes().await.map(Some).map_err(|error| self.failed(error)),
        }
    }

    /// Writes a small file atomically.
    pub async fn write(&self, name: &str, bytes: Vec<u8>) -> Result<(), Failure> {
        let written = self.store.put(&Name::from(name), bytes.into()).await;
        written.map(drop).map_err(|error| self.failed(error))
    }

    /// Writes a secret. In a directory, only its owner can read it or enter its folder.
    pub async fn write_secret(&self, name: &str, bytes: Vec<u8>) -> Result<(), Failure> {
        let Some(path) = self.directory.as_ref().map(|directory| directory.join(name)) else {
            return self.write(name, bytes).await;
        };
        path.parent().map_or(Ok(()), make_private).map_err(Failure::usage)?;
        self.write(name, bytes).await?;
        #[cfg(unix)]
        fs::set_permissions(path, std::os::unix::fs::PermissionsExt::from_mode(0o600))
            .map_err(|error| self.failed(error))?;
        Ok(())
    }

    pub async fn delete(&self, name: &str) -> Result<(), Failure> {
        match self.store.delete(&Name::from(name)).await {
            Ok(()) | Err(object_store::Error::NotFound { .. }) => {}
            Err(error) => return Err(self.failed(error)),
        }
        if let Some(directory) = &self.directory {
            for folder in Path::new(name).ancestors().skip(1).take(2) {
                if !folder.as_os_str().is_empty() {
                    let _not_empty = fs::remove_dir(directory.join(folder));
                }
            }
        }
        Ok(())
    }

    /// The names of all files under a prefix, sorted.
    pub async fn names(&self, prefix: &str) -> Result<Vec<String>, Failure> {
        let listed = self.store.list(Some(&Name::from(prefix)));
        let listed = listed.map_ok(|file| file.location.to_string()).try_collect().await;
        let mut names: Vec<String> = listed.map_err(|error| self.failed(error))?;
        names.sort_unstable();
        Ok(names)
    }

    /// Streams a file through SHA-256, and into `target` if given; `None` if there is no such file.
    /// A copy appears only once it is complete and matches `required`.
    pub async fn copy(
        &self,
        name: &str,
        target: Option<(&Self, &str)>,
        required: Option<Checksum>,
    ) -> Result<Option<Checksum>, Failure> {
        let Some(file) = self.get(name).await? else { return Ok(None) };
        if required.is_some_and(|required| required.size != file.meta.size) {
            return Err(self.damaged(name, "has the wrong size"));
        }
        let mut upload = None;
        if let Some((place, name)) = target.filter(|_| file.meta.size > PART_BYTES as u64) {
            let begun = place.store.put_multipart(&Name::from(name)).await;
            let begun = begun.map_err(|error| place.failed(error))?;
            upload = Some(WriteMultipart::new_with_chunk_size(begun, PART_BYTES));
        }
        let (mut small, mut pieces) = (Vec::new(), file.into_stream());
        let read = async {
            let (mut hasher, mut size) = (ContentHasher::default(), 0);
            while let Some(piece) = pieces.try_next().await.map_err(|error| self.failed(error))? {
                hasher.update(&piece);
                size += piece.len() as u64;
                match (&mut upload, target) {
                    (Some(upload), Some((place, _))) => {
                        upload.wait_for_capacity(1).await.map_err(|error| place.failed(error))?;
                        upload.write(&piece);
                    }
                    (None, Some(_)) => small.extend_from_slice(&piece),
                    (_, None) => {}
                }
            }
            let found = Checksum { size, sha256: Digest(hasher.finish()) };
            match required.is_none_or(|required| required == found) {
                true => Ok::<_, Failure>(found),
                false => Err(self.damaged(name, "does not match its digest")),
            }
        };
        let read = read.await;
        match (upload, target) {
            (Some(upload), _) if read.is_err() => {
                let _left_to_expire = upload.abort().await;
            }
            (Some(upload), Some((place, _))) => {
                upload.finish().await.map_err(|error| place.failed(error))?;
            }
            (None, Some((place, name))) if read.is_ok() => place.write(name, small).await?,
            _ => {}
        }
        read.map(Some)
    }

    /// As [`Place::copy`], for a file that must exist.
    pub async fn copy_existing(
        &self,
        name: &str,
        target: Option<(&Self, &str)>,
        required: Option<Checksum>,
    ) -> Result<Checksum, Failure> {
        self.copy(name, target, required).await?.ok_or_else(|| self.damaged(name, "is missing"))
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

/// Whether one location is the other or lies inside it. Symbolic links are followed as far as the paths exist.
pub(crate) fn overlap(one: &Path, other: &Path) -> bool {
    let resolve = |path: &Path| {
        let path = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
        let resolved = path.ancestors().find_map(|existing| {
            Some(fs::canonicalize(existing).ok()?.join(path.strip_prefix(existing).ok()?))
        });
        resolved.unwrap_or(path)
    };
    let (one, other) = (resolve(one), resolve(other));
    one.starts_with(&other) || other.starts_with(&one)
}
