//! A prefix as an [`ObjectStore`] with the behavior that the vault expects of a directory: pieces of any size, deletion
//! that leaves nothing, and "not found" only for an object that is really missing.

use std::{collections::BTreeSet, fmt, sync::Arc, time::Duration};

use async_trait::async_trait;
use futures_util::{
    StreamExt as _, TryStreamExt as _, future,
    stream::{self, BoxStream},
};
use object_store::{
    BackoffConfig, CopyOptions, Error, GetOptions, GetResult, GetResultPayload, ListResult,
    MultipartUpload, ObjectMeta, ObjectStore, PutMultipartOptions, PutOptions, PutPayload,
    PutResult, Result, RetryConfig, aws::AmazonS3, path::Path, prefix::PrefixStore,
};

use super::{
    Location, OWNER, PROBE, S3Settings,
    requests::{PAUSE_FIRST, PAUSE_MAX, Requests},
    transport::Transport,
    upload::Upload,
};
use crate::RemoteError;

/// How long a store waits.
#[derive(Clone, Copy)]
pub(super) struct Patience {
    /// For one whole answer.
    pub answer_max: Duration,
    /// No attempt starts later than this after the first.
    pub retry_max: Duration,
    /// Whether a throttled conditional write is reported as a conflict. Another node has probably just written the object,
    /// so reading it again may show that nothing is left to write.
    pub rereads_when_throttled: bool,
}

#[derive(Clone, Debug)]
pub(super) struct S3Store {
    inner: Arc<PrefixStore<AmazonS3>>,
    requests: Arc<Requests>,
}

impl S3Store {
    pub fn new(
        location: &Location,
        settings: &S3Settings,
        Patience { answer_max, retry_max, rereads_when_throttled }: Patience,
    ) -> Result<Self, RemoteError> {
        let transport =
            Transport::new(settings.endpoint.client(answer_max)?, rereads_when_throttled);
        let endpoint = settings.endpoint.url.as_str().trim_end_matches('/').to_owned();
        let backoff =
            BackoffConfig { init_backoff: PAUSE_FIRST, max_backoff: PAUSE_MAX, base: 3.0 };
        let s3 = settings
            .builder
            .clone()
            .with_endpoint(endpoint.as_str())
            .with_region(settings.region.as_str())
            .with_bucket_name(location.bucket.as_str())
            .with_http_connector(transport.clone())
            .with_retry(RetryConfig { backoff, max_retries: 12, retry_timeout: retry_max })
            .build()?;
        let requests = Requests {
            location: location.clone(),
            endpoint,
            region: settings.region.clone(),
            credentials: Arc::clone(s3.credentials()),
            credentials_prefix: settings.credentials_prefix.clone(),
            transport,
            retry_max,
        };
        let inner = PrefixStore::new(s3, location.prefix.as_str());
        Ok(Self { inner: Arc::new(inner), requests: Arc::new(requests) })
    }

    pub fn inner(&self) -> &PrefixStore<AmazonS3> {
        &self.inner
    }

    pub fn requests(&self) -> &Requests {
        &self.requests
    }

    /// Keeps what S3 says about the object. Anything else, a missing bucket included, is an outage.
    pub fn classify(&self, error: Error) -> Error {
        match &error {
            Error::NotFound { source, .. } if source.to_string().contains("NoSuchKey") => error,
            Error::AlreadyExists { .. }
            | Error::Precondition { .. }
            | Error::NotModified { .. } => error,
            Error::Generic { source, .. } | Error::NotFound { source, .. } => {
                self.requests.unreachable(source).into()
            }
            _ => self.requests.unreachable(&error).into(),
        }
    }

    fn current(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        let this = self.clone();
        let is_content = |it: &ObjectMeta| {
            let name: &str = it.location.as_ref();
            future::ready(!name.is_empty() && name != OWNER && !name.starts_with(PROBE))
        };
        self.inner
            .list(prefix)
            .map_err(move |error| this.classify(error))
            .try_filter(is_content)
            .boxed()
    }

    /// The objects in a folder, and as empty ones those of which only old versions or unfinished uploads are left.
    async fn with_remnants(self, folder: Path) -> Result<Vec<ObjectMeta>> {
        let start = format!("{folder}/");
        let (mut listed, versions, uploads) = future::try_join3(
            self.current(Some(&folder)).try_collect::<Vec<_>>(),
            async { self.requests.versions(&start).await.map_err(Error::from) },
            async { self.requests.uploads(&start).await.map_err(Error::from) },
        )
        .await?;
        let mut known: BTreeSet<Path> = listed.iter().map(|it| it.location.clone()).collect();
        for remnant in versions.into_iter().flatten().chain(uploads) {
            let location = Path::parse(&remnant.name)?;
            if known.insert(location.clone()) {
                let last_modified = remnant.time.unwrap_or_default();
                listed.push(ObjectMeta {
                    location,
                    last_modified,
                    size: 0,
                    e_tag: None,
                    version: None,
                });
            }
        }
        Ok(listed)
    }

    async fn purge(self, location: Path) -> Result<Path> {
        self.requests.purge(location.as_ref()).await?;
        Ok(location)
    }
}

impl fmt::Display for S3Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.requests.location, f)
    }
}

#[async_trait]
impl ObjectStore for S3Store {
    async fn put_opts(
        &self,
        location: &Path,
        payload: PutPayload,
        options: PutOptions,
    ) -> Result<PutResult> {
        self.inner().put_opts(location, payload, options).await.map_err(|it| self.classify(it))
    }

    async fn put_multipart_opts(
        &self,
        location: &Path,
        _: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        Ok(Box::new(Upload::new(self.clone(), location.clone())))
    }

    async fn get_opts(&self, location: &Path, options: GetOptions) -> Result<GetResult> {
        let is_head = options.head;
        let mut result = match self.inner().get_opts(location, options).await {
            Ok(result) => result,
            // The answer to HEAD has no body that would say what is missing.
            Err(missing @ Error::NotFound { .. }) if is_head => {
                self.requests.first_names().await?;
                return Err(missing);
            }
            Err(error) => return Err(self.classify(error)),
        };
        let this = self.clone();
        result.payload = match result.payload {
            GetResultPayload::Stream(bytes) => {
                GetResultPayload::Stream(bytes.map_err(move |it| this.classify(it)).boxed())
            }
            file => file,
        };
        Ok(result)
    }

    fn delete_stream(
        &self,
        locations: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        let this = self.clone();
        locations.and_then(move |location| this.clone().purge(location)).boxed()
    }

    /// The vault deletes an object by listing `objects/ID` and deleting what is there. So that listing also names what a
    /// plain one hides.
    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        let objects = Path::from("objects");
        match prefix.filter(|it| it.parts_count() == 2 && it.prefix_matches(&objects)) {
            Some(folder) => stream::once(self.clone().with_remnants(folder.clone()))
                .map_ok(|listed| stream::iter(listed.into_iter().map(Ok::<_, Error>)))
                .try_flatten()
                .boxed(),
            None => self.current(prefix),
        }
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.inner().list_with_delimiter(prefix).await.map_err(|it| self.classify(it))
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.inner().copy_opts(from, to, options).await.map_err(|it| self.classify(it))
    }
}
