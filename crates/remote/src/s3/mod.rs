//! A prefix in an S3 bucket, used as the vault or as the guard of one log.

mod pacer;
mod presence;
mod requests;
mod settings;
mod store;
mod transport;
mod upload;
mod xml;

use std::{fmt, sync::Arc, time::Duration};

use attestry_log::guard::GuardError;
use attestry_store::ledger::Head;
use chrono::{DateTime, Utc};
use object_store::{ObjectStore, ObjectStoreExt as _, PutMode, path::Path};
use uuid::Uuid;

pub use self::settings::S3Settings;
use self::store::{Patience, S3Store};
use crate::{BucketGuard, RemoteError, guard};

/// The object that says which log uses the prefix, and for what.
const OWNER: &str = "owner";
/// The start of the names of objects that test the store.
pub(crate) const PROBE: &str = "probe";

/// A part of 5 MiB must get through on a slow link.
const FOR_FILES: Patience = Patience {
    answer_max: Duration::from_secs(20),
    retry_max: Duration::from_secs(5),
    rereads_when_throttled: false,
};
/// Every append waits for the guard.
const FOR_GUARD: Patience = Patience {
    answer_max: Duration::from_secs(4),
    retry_max: Duration::from_secs(2),
    rereads_when_throttled: true,
};

/// Who uses a prefix.
#[derive(Debug, PartialEq, Eq)]
pub enum Ownership {
    /// No one; it is empty.
    Vacant,
    /// It holds objects, but names no owner.
    Foreign,
    /// The owner that was given to [`Bucket::claim`].
    Owned(String),
}

/// A prefix in a bucket. It is displayed as its URL.
#[derive(Clone)]
pub struct Bucket {
    location: Location,
    settings: S3Settings,
    store: S3Store,
}

#[derive(Clone, Debug)]
struct Location {
    bucket: String,
    /// Empty, or with a slash at its end.
    prefix: String,
}

impl Location {
    fn parse(url: &str) -> Option<Self> {
        let is_name = |name: &str| {
            let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
            !name.trim_matches('.').is_empty() && name.bytes().all(is_allowed)
        };
        let path = format!("{}/", url.strip_prefix("s3://")?.trim_end_matches('/'));
        let (bucket, prefix) = path.split_once('/')?;
        let location = Self { bucket: bucket.to_owned(), prefix: prefix.to_owned() };
        path.split_terminator('/').all(is_name).then_some(location)
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(format!("s3://{}/{}", self.bucket, self.prefix).trim_end_matches('/'))
    }
}

impl fmt::Display for Bucket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.location, f)
    }
}

impl Bucket {
    /// Parses `s3://BUCKET/PREFIX`, which came from the setting named `setting`. No request is sent.
    ///
    /// # Errors
    /// [`RemoteError::Unsuitable`].
    pub fn new(setting: &str, url: &str, settings: &S3Settings) -> Result<Self, RemoteError> {
        let location = Location::parse(url).ok_or_else(|| {
            RemoteError::Unsuitable(format!(
                "{setting} is invalid: expected s3://BUCKET/PREFIX, with only letters, digits, '.', '_' and '-' between the slashes"
            ))
        })?;
        let store = S3Store::new(&location, settings, FOR_FILES)?;
        Ok(Self { location, settings: settings.clone(), store })
    }

    /// Whether one of the two prefixes contains the other.
    #[must_use]
    pub fn overlaps(&self, other: &Self) -> bool {
        let (one, other) = (&self.location, &other.location);
        one.bucket == other.bucket
            && (one.prefix.starts_with(&other.prefix) || other.prefix.starts_with(&one.prefix))
    }

    /// Whether both are reached with one identity at one service.
    #[doc(hidden)]
    #[must_use]
    pub fn has_credentials_of(&self, other: &Self) -> bool {
        self.settings.has_credentials_of(&other.settings)
    }

    /// The prefix as a vault. Deleting an object removes all its versions and unfinished uploads.
    #[must_use]
    pub fn objects(&self) -> Arc<dyn ObjectStore> {
        Arc::new(self.store.clone())
    }

    /// The prefix as the guard of the log named `origin`.
    ///
    /// # Errors
    /// See [`BucketGuard::open`].
    pub fn guard(&self, origin: &str) -> Result<BucketGuard, GuardError> {
        BucketGuard::open(self.guard_store()?, &self.to_string(), origin)
    }

    /// The head that the guard in this prefix holds, for a log of this origin or of any.
    ///
    /// # Errors
    /// See [`BucketGuard::open`].
    pub fn remembered(&self, origin: Option<&str>) -> Result<Option<Head>, GuardError> {
        guard::remembered(self.guard_store()?, &self.to_string(), origin)
    }

    /// A connection is driven by the runtime that opened it, and the guard blocks its callers' runtimes. So it shares none.
    fn guard_store(&self) -> Result<Arc<dyn ObjectStore>, GuardError> {
        match S3Store::new(&self.location, &self.settings, FOR_GUARD) {
            Ok(store) => Ok(Arc::new(store)),
            Err(error) => {
                Err(GuardError::Io { path: self.to_string().into(), source: error.into() })
            }
        }
    }

    /// Checks that the bucket exists and accepts the credentials, and finds out who uses the prefix. Nothing is written.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn ownership(&self) -> Result<Ownership, RemoteError> {
        // Listed first: an owner is written before anything else, so it is found if another process is claiming now.
        let names = self.store.requests().first_names().await?;
        let owner = match self.store.get(&Path::from(OWNER)).await {
            Ok(owner) => owner.bytes().await?,
            Err(object_store::Error::NotFound { .. }) => {
                let is_vacant = names.iter().all(|it| it.is_empty() || it.starts_with(PROBE));
                return Ok(if is_vacant { Ownership::Vacant } else { Ownership::Foreign });
            }
            Err(error) => return Err(error.into()),
        };
        Ok(Ownership::Owned(String::from_utf8_lossy(&owner).trim().to_owned()))
    }

    /// Names the owner of the prefix unless it has one. Returns whether `owner` is the owner now.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn claim(&self, owner: &str) -> Result<bool, RemoteError> {
        if self.ownership().await? == Ownership::Vacant {
            let (path, text) = (Path::from(OWNER), format!("{owner}\n"));
            match self.store.put_opts(&path, text.into(), PutMode::Create.into()).await {
                Ok(_) | Err(object_store::Error::AlreadyExists { .. }) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(self.ownership().await? == Ownership::Owned(owner.to_owned()))
    }

    /// Names the owner of the prefix, in place of any other.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn transfer(&self, owner: &str) -> Result<(), RemoteError> {
        self.store.put(&Path::from(OWNER), format!("{owner}\n").into()).await?;
        Ok(())
    }

    /// Checks, with an object of its own, that the store enforces conditional writes.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn check_conditions(&self) -> Result<(), RemoteError> {
        guard::check_conditions(&self.store, &self.to_string()).await
    }

    /// Checks, with an object of its own, that objects can be deleted permanently.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn check_deletion(&self) -> Result<(), RemoteError> {
        let name = format!("{PROBE}-{}", Uuid::new_v4());
        self.store.put(&Path::from(name.as_str()), "probe".into()).await?;
        self.store.requests().purge(&name).await.map_err(|error| match error {
            RemoteError::Unsuitable(reason) => RemoteError::Unsuitable(format!(
                "erasure would not work: {reason}. The vault needs permission to list and delete object versions and multipart uploads, and a bucket without Object Lock"
            )),
            other => other,
        })
    }

    /// Aborts the multipart uploads under the prefix that began before `time`. Returns their number.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn abort_uploads_before(&self, time: DateTime<Utc>) -> Result<usize, RemoteError> {
        let requests = self.store.requests();
        let mut uploads = requests.uploads("").await?;
        uploads.retain(|upload| upload.time.is_some_and(|began| began < time));
        for upload in &uploads {
            requests.abort(upload).await?;
        }
        Ok(uploads.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    pub(super) fn settings(variables: &[(&str, &str)]) -> Result<S3Settings, RemoteError> {
        let variable = |name: &str| {
            variables.iter().find(|(it, _)| *it == name).map(|(_, value)| (*value).to_owned())
        };
        S3Settings::from_variables(&variable, false)
    }

    pub(super) const COMPLETE: [(&str, &str); 3] = [
        ("AWS_ENDPOINT_URL", "http://127.0.0.1:1"),
        ("AWS_ACCESS_KEY_ID", "id"),
        ("AWS_SECRET_ACCESS_KEY", "hunter2"),
    ];

    fn bucket(url: &str) -> Result<Bucket, RemoteError> {
        Bucket::new("--vault", url, &settings(&COMPLETE).unwrap())
    }

    #[test]
    fn a_url_is_normalized_or_refused_without_being_quoted() {
        for (url, shown) in
            [("s3://b", "s3://b"), ("s3://b/", "s3://b"), ("s3://b/x/y/", "s3://b/x/y")]
        {
            assert_eq!(bucket(url).unwrap().to_string(), shown);
        }
        for url in
            ["s3://", "s3:///x", "s3://b//x", "s3://b/../x", "s3://id:hunter2@b", "gs://b", "/b"]
        {
            let said = bucket(url).err().unwrap().to_string();
            assert!(said.contains("s3://BUCKET/PREFIX") && !said.contains("hunter2"), "{said}");
        }
    }

    #[test]
    fn prefixes_overlap_only_along_whole_segments() {
        for (one, other, overlaps) in [
            ("s3://b/x", "s3://b/x/", true),
            ("s3://b", "s3://b/x", true),
            ("s3://b/x/y", "s3://b/x", true),
            ("s3://b/x", "s3://b/x2", false),
            ("s3://b/x", "s3://c/x", false),
        ] {
            assert_eq!(bucket(one).unwrap().overlaps(&bucket(other).unwrap()), overlaps, "{one}");
        }
    }
}
