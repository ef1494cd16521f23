//! The S3 calls that `object_store` lacks: object versions and unfinished uploads. Names are relative to the prefix.

use std::time::{Duration, Instant};

use bytes::Bytes;
use chrono::{DateTime, Utc};
use http::{Method, StatusCode};
use object_store::{
    aws::{AwsAuthorizer, AwsCredentialProvider},
    client::{HttpRequestBody, HttpService as _},
};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use super::{Location, transport::Transport, xml::Element};
use crate::RemoteError;

/// What Signature Version 4 encodes: everything but RFC 3986's unreserved characters.
const IN_QUERY: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
const IN_PATH: &AsciiSet = &IN_QUERY.remove(b'/');

pub(super) const PAUSE_FIRST: Duration = Duration::from_millis(50);
pub(super) const PAUSE_MAX: Duration = Duration::from_secs(1);

/// A version, a delete marker or an unfinished upload.
#[derive(Debug)]
pub(super) struct Remnant {
    pub name: String,
    id: String,
    /// When an upload began.
    pub time: Option<DateTime<Utc>>,
}

/// The names that differ between the two paged listings.
struct Listing {
    query: &'static str,
    root: &'static str,
    id: &'static str,
    marker: &'static str,
    next_marker: &'static str,
}

const VERSIONS: Listing = Listing {
    query: "versions",
    root: "ListVersionsResult",
    id: "VersionId",
    marker: "version-id-marker",
    next_marker: "NextVersionIdMarker",
};

const UPLOADS: Listing = Listing {
    query: "uploads",
    root: "ListMultipartUploadsResult",
    id: "UploadId",
    marker: "upload-id-marker",
    next_marker: "NextUploadIdMarker",
};

#[derive(Debug)]
pub(super) struct Requests {
    pub location: Location,
    /// Without a slash at its end.
    pub endpoint: String,
    pub region: String,
    pub credentials: AwsCredentialProvider,
    /// What precedes `AWS_` in the variables that hold them.
    pub credentials_prefix: String,
    pub transport: Transport,
    pub retry_max: Duration,
}

impl Requests {
    /// The first few names under the prefix. A wrong endpoint, bucket or credential shows here.
    pub async fn first_names(&self) -> Result<Vec<String>, RemoteError> {
        let prefix = self.location.prefix.as_str();
        let query = [("list-type", "2"), ("max-keys", "20"), ("prefix", prefix)];
        let page =
            self.document(self.send(Method::GET, None, &query).await?, "ListBucketResult")?;
        let names = page.children.iter().filter(|child| child.name == "Contents");
        Ok(names.filter_map(|it| Some(it.field("Key").strip_prefix(prefix)?.to_owned())).collect())
    }

    /// Every version and delete marker whose name begins with `start`; `None` if the store has no versions.
    pub async fn versions(&self, start: &str) -> Result<Option<Vec<Remnant>>, RemoteError> {
        self.list(&VERSIONS, &format!("{}{start}", self.location.prefix), start).await
    }

    /// Every unfinished upload whose name begins with `start`.
    pub async fn uploads(&self, start: &str) -> Result<Vec<Remnant>, RemoteError> {
        // MinIO takes a prefix for a whole key, so the bucket's uploads are filtered here.
        Ok(self.list(&UPLOADS, "", start).await?.unwrap_or_default())
    }

    pub async fn abort(&self, upload: &Remnant) -> Result<(), RemoteError> {
        self.delete(&upload.name, &[("uploadId", upload.id.as_str())]).await
    }

    /// Removes everything that the bucket holds under this name, and checks that no version is left.
    pub async fn purge(&self, name: &str) -> Result<(), RemoteError> {
        for upload in self.uploads(name).await?.iter().filter(|it| it.name == name) {
            self.abort(upload).await?;
        }
        let Some(versions) = self.versions(name).await? else {
            return self.delete(name, &[]).await;
        };
        for version in versions.iter().filter(|it| it.name == name) {
            let id = if version.id.is_empty() { "null" } else { version.id.as_str() };
            self.delete(name, &[("versionId", id)]).await?;
        }
        match self.versions(name).await?.iter().flatten().any(|it| it.name == name) {
            true => Err(RemoteError::Unsuitable(format!(
                "{} kept a version of {name} after its deletion",
                self.location
            ))),
            false => Ok(()),
        }
    }

    async fn delete(&self, name: &str, query: &[(&str, &str)]) -> Result<(), RemoteError> {
        let (status, body) = self.send(Method::DELETE, Some(name), query).await?;
        let gone: [&[u8]; 3] = [b"NoSuchKey", b"NoSuchVersion", b"NoSuchUpload"];
        match status.is_success() || gone.iter().any(|code| body.starts_with(code)) {
            true => Ok(()),
            false => Err(self.refused(status, &body)),
        }
    }

    async fn list(
        &self,
        listing: &Listing,
        prefix: &str,
        start: &str,
    ) -> Result<Option<Vec<Remnant>>, RemoteError> {
        let (mut found, mut after) = (Vec::new(), (String::new(), String::new()));
        loop {
            let optional = [
                ("prefix", prefix),
                ("key-marker", after.0.as_str()),
                (listing.marker, after.1.as_str()),
            ];
            let mut query = vec![(listing.query, "")];
            query.extend(optional.into_iter().filter(|(_, value)| !value.is_empty()));
            let answer = self.send(Method::GET, None, &query).await?;
            if answer.0 == StatusCode::NOT_IMPLEMENTED {
                return Ok(None);
            }
            let page = self.document(answer, listing.root)?;
            for entry in &page.children {
                let name = entry.field("Key").strip_prefix(self.location.prefix.as_str());
                let Some(name) = name.filter(|it| !it.is_empty() && it.starts_with(start)) else {
                    continue;
                };
                let (name, id) = (name.to_owned(), entry.field(listing.id).to_owned());
                found.push(Remnant { name, id, time: entry.field("Initiated").parse().ok() });
            }
            if page.field("IsTruncated") != "true" {
                return Ok(Some(found));
            }
            let next = (
                page.field("NextKeyMarker").to_owned(),
                page.field(listing.next_marker).to_owned(),
            );
            if next == after || next.0.is_empty() {
                return Err(self.unreachable(&"a listing does not continue after its first pages"));
            }
            after = next;
        }
    }

    fn document(
        &self,
        (status, body): (StatusCode, Bytes),
        root: &str,
    ) -> Result<Element, RemoteError> {
        if !status.is_success() {
            return Err(self.refused(status, &body));
        }
        Element::parse(&body).filter(|it| it.name == root).ok_or_else(|| {
            RemoteError::Unsuitable(format!(
                "{} does not answer like an S3 service; check AWS_ENDPOINT_URL",
                self.endpoint
            ))
        })
    }

    /// Retries throttling and failures with exponential backoff, for a bounded time.
    async fn send(
        &self,
        method: Method,
        name: Option<&str>,
        query: &[(&str, &str)],
    ) -> Result<(StatusCode, Bytes), RemoteError> {
        let mut url = format!("{}/{}", self.endpoint, self.location.bucket);
        if let Some(name) = name {
            url = format!("{url}/{}{}", self.location.prefix, utf8_percent_encode(name, IN_PATH));
        }
        for (at, (name, value)) in query.iter().enumerate() {
            let separator = if at == 0 { '?' } else { '&' };
            url = format!("{url}{separator}{name}={}", utf8_percent_encode(value, IN_QUERY));
        }
        let (started, mut pause) = (Instant::now(), PAUSE_FIRST);
        loop {
            let answer = self.send_once(method.clone(), &url).await;
            let is_final = answer.as_ref().is_ok_and(|(status, _)| !is_transient(*status));
            if is_final || started.elapsed() + pause > self.retry_max {
                return answer;
            }
            tokio::time::sleep(pause).await;
            pause = (pause * 2).min(PAUSE_MAX);
        }
    }

    async fn send_once(
        &self,
        method: Method,
        url: &str,
    ) -> Result<(StatusCode, Bytes), RemoteError> {
        let credential = self.credentials.get_credential().await;
        let credential =
            credential.map_err(|it| self.unreachable(&format!("no credentials: {it}")))?;
        let request =
            http::Request::builder().method(method).uri(url).body(HttpRequestBody::empty());
        let mut request = request.map_err(|error| self.unreachable(&error))?;
        AwsAuthorizer::new(&credential, "s3", &self.region).try_authorize(&mut request, None)?;
        let answer =
            self.transport.call(request).await.map_err(|error| self.unreachable(&error))?;
        let status = answer.status();
        Ok((status, answer.into_body().bytes().await.map_err(|error| self.unreachable(&error))?))
    }

    pub fn unreachable(&self, reason: &dyn std::fmt::Display) -> RemoteError {
        RemoteError::Unreachable(format!(
            "{} at {} is unavailable: {reason}",
            self.location, self.endpoint
        ))
    }

    fn refused(&self, status: StatusCode, body: &[u8]) -> RemoteError {
        let said = String::from_utf8_lossy(body);
        if is_transient(status) {
            return self.unreachable(&format!("{status} {said}"));
        }
        let prefix = &self.credentials_prefix;
        let advice = match said.split(':').next().unwrap_or_default() {
            "NoSuchBucket" => "check the name, or create the bucket",
            "InvalidAccessKeyId" | "SignatureDoesNotMatch" => {
                &format!("check {prefix}AWS_ACCESS_KEY_ID and {prefix}AWS_SECRET_ACCESS_KEY")
            }
            "ExpiredToken" | "InvalidToken" => &format!("check {prefix}AWS_SESSION_TOKEN"),
            "RequestTimeTooSkewed" => "check this machine's clock",
            "PermanentRedirect" | "AuthorizationHeaderMalformed" => "check AWS_REGION",
            "" => "check AWS_ENDPOINT_URL",
            _ => "check the permissions of the credentials, and the bucket's policy",
        };
        RemoteError::Unsuitable(format!(
            "{} at {} refused a request ({}); {advice}",
            self.location,
            self.endpoint,
            format!("{status} {said}").trim_end()
        ))
    }
}

fn is_transient(status: StatusCode) -> bool {
    matches!(status.as_u16(), 408 | 429 | 500 | 502..=599)
}
