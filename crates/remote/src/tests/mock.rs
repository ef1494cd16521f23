//! Just enough of S3, for the bucket `b`, with faults that a test switches on.

use std::{
    collections::{BTreeMap, HashMap},
    sync::{Arc, Mutex, MutexGuard},
};

use axum::{
    Router,
    extract::{Query, Request},
    http::{StatusCode, request::Parts},
    response::{IntoResponse as _, Response},
};

use crate::{Bucket, S3Settings};

/// What Amazon echoes in some refusals.
pub const SESSION_TOKEN: &str = "session-token";

#[derive(Default)]
pub struct State {
    /// Content and ETag by key.
    pub objects: BTreeMap<String, (Vec<u8>, String)>,
    /// The sizes of the parts that arrived.
    pub parts: Vec<usize>,
    /// The method and key of each request.
    pub requests: Vec<String>,
    /// A condition that is accepted and ignored.
    pub ignores: &'static str,
    /// How many more requests get 503 SlowDown.
    pub throttled: usize,
    /// How many more writes are applied, but answered with 500.
    pub lost_answers: usize,
    /// The status and code of every answer.
    pub refusal: Option<(u16, &'static str)>,
    /// The status of a DELETE, which then deletes nothing.
    pub delete_status: Option<u16>,
    /// Whether versions and uploads cannot be listed.
    pub is_minimal: bool,
    /// Whether a second write to an object within a second gets 429.
    pub limits_writes: bool,
    /// How many writes got that answer.
    pub too_soon: usize,
    written_at: HashMap<String, std::time::Instant>,
    upload: Vec<u8>,
}

pub struct Mock {
    state: Arc<Mutex<State>>,
    url: String,
}

impl Mock {
    pub async fn start() -> Self {
        let state = Arc::<Mutex<State>>::default();
        let shared = Arc::clone(&state);
        let handle = move |Query(query): Query<HashMap<String, String>>, request: Request| {
            let state = Arc::clone(&shared);
            async move {
                let (head, body) = request.into_parts();
                let body = axum::body::to_bytes(body, usize::MAX).await.unwrap();
                state.lock().unwrap().answer(&head, &query, &body)
            }
        };
        Self { state, url: super::serve(Router::new().fallback(handle)).await }
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    /// The prefix `p`.
    pub fn bucket(&self) -> Bucket {
        let variable = |name: &str| match name {
            "AWS_ENDPOINT_URL" => Some(self.url.clone()),
            "AWS_ACCESS_KEY_ID" | "AWS_SECRET_ACCESS_KEY" => Some("key".to_owned()),
            "AWS_SESSION_TOKEN" => Some(SESSION_TOKEN.to_owned()),
            _ => None,
        };
        Bucket::new("--vault", "s3://b/p", &S3Settings::from_variables(&variable, false).unwrap())
            .unwrap()
    }

    /// The requests that `work` causes.
    pub fn requests_of(&self, work: impl FnOnce()) -> Vec<String> {
        self.state().requests.clear();
        work();
        self.state().requests.clone()
    }
}

impl State {
    fn answer(&mut self, head: &Parts, query: &HashMap<String, String>, body: &[u8]) -> Response {
        let key = head.uri.path().strip_prefix("/b/").unwrap_or_default().to_owned();
        self.requests.push(format!("{} {key}", head.method));
        if let Some((status, code)) = self.refusal {
            return error(status, code);
        }
        if self.throttled > 0 {
            self.throttled -= 1;
            return error(503, "SlowDown");
        }
        let has = |name: &str| query.contains_key(name);
        match head.method.as_str() {
            "GET" if key.is_empty() => self.list(query),
            "GET" | "HEAD" => match self.objects.get(&key) {
                Some((content, tag)) => ([("etag", tag.clone())], content.clone()).into_response(),
                None => error(404, "NoSuchKey"),
            },
            "DELETE" => match self.delete_status {
                Some(status) => error(status, "AccessDenied"),
                None => {
                    self.objects.remove(&key);
                    StatusCode::NO_CONTENT.into_response()
                }
            },
            "POST" if has("uploads") => "<R><UploadId>1</UploadId></R>".into_response(),
            "POST" => {
                self.objects.insert(key, (std::mem::take(&mut self.upload), "whole".to_owned()));
                "<R><ETag>whole</ETag></R>".into_response()
            }
            _ if has("partNumber") => {
                self.parts.push(body.len());
                self.upload.extend_from_slice(body);
                ([("etag", "part")], "").into_response()
            }
            _ => self.put(head, key, body),
        }
    }

    fn put(&mut self, head: &Parts, key: String, body: &[u8]) -> Response {
        if self.limits_writes
            && self.written_at.get(&key).is_some_and(|at| at.elapsed().as_secs() == 0)
        {
            self.too_soon += 1;
            return error(429, "TooManyRequests");
        }
        let condition = |name: &str| head.headers.get(name).filter(|_| self.ignores != name);
        let held = self.objects.get(&key).map(|(_, tag)| tag.as_str());
        if condition("if-none-match").is_some() && held.is_some()
            || condition("if-match").is_some_and(|tag| tag.to_str().ok() != held)
        {
            return error(412, "PreconditionFailed");
        }
        let tag = format!("\"{}\"", attestry_proof::hash::Hash::of(body).to_hex());
        self.written_at.insert(key.clone(), std::time::Instant::now());
        self.objects.insert(key, (body.to_vec(), tag.clone()));
        if self.lost_answers > 0 {
            self.lost_answers -= 1;
            return error(500, "InternalError");
        }
        ([("etag", tag)], "").into_response()
    }

    /// Versions come one to a page.
    fn list(&self, query: &HashMap<String, String>) -> Response {
        let given = |name: &str| query.get(name).map_or("", String::as_str);
        let mut keys = self.objects.keys().filter(|key| key.starts_with(given("prefix")));
        if query.contains_key("list-type") {
            let rest = "<Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified>";
            let entries: Vec<String> =
                keys.map(|key| format!("<Contents><Key>{key}</Key>{rest}</Contents>")).collect();
            return format!("<ListBucketResult>{}</ListBucketResult>", entries.concat())
                .into_response();
        }
        if self.is_minimal {
            return error(501, "NotImplemented");
        }
        if query.contains_key("uploads") {
            return "<ListMultipartUploadsResult/>".into_response();
        }
        let page = keys.find(|key| key.as_str() > given("key-marker")).map(|key| {
            format!(
                "<IsTruncated>true</IsTruncated><NextKeyMarker>{key}</NextKeyMarker>\
                 <Version><Key>{key}</Key><VersionId>1</VersionId></Version>"
            )
        });
        format!("<ListVersionsResult>{}</ListVersionsResult>", page.unwrap_or_default())
            .into_response()
    }
}

fn error(status: u16, code: &str) -> Response {
    let body = format!(
        "<Error><Code>{code}</Code><Message>No.</Message><Token-0>{SESSION_TOKEN}</Token-0></Error>"
    );
    (StatusCode::from_u16(status).unwrap(), body).into_response()
}
