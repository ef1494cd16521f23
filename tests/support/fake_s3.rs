//! An S3 service in memory, without versions, for faults on demand. Every bucket exists. Like a bucket under Object
//! Lock, it refuses an upload without a checksum. `s3.rs` starts a real server.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::{Arc, Mutex, MutexGuard},
};

use attestry_proof::hash::Hash;
use axum::{
    Router,
    extract::{Query, Request},
    http::{StatusCode, request::Parts},
    response::{IntoResponse as _, Response},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use bytes::Bytes;

/// What a bucket refuses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    Everything,
    /// As when its disk is full.
    Writes,
    /// It stores what is written, and then reports a failure.
    Acknowledgments,
    /// As under Object Lock.
    Deletions,
}

#[derive(Default)]
pub struct State {
    /// By `BUCKET/KEY`.
    pub objects: BTreeMap<String, Bytes>,
    pub refusals: HashMap<&'static str, Refusal>,
    /// Each bucket that was asked for, with the access key that asked.
    pub callers: BTreeSet<(String, String)>,
}

pub struct FakeS3 {
    state: Arc<Mutex<State>>,
    url: String,
    _stop: tokio::sync::oneshot::Sender<()>,
}

impl FakeS3 {
    pub fn start() -> Self {
        let state = Arc::<Mutex<State>>::default();
        let shared = Arc::clone(&state);
        let handle = move |Query(query): Query<HashMap<String, String>>, request: Request| async move {
            let (head, body) = request.into_parts();
            let Ok(body) = axum::body::to_bytes(body, usize::MAX).await else {
                return error(400, "IncompleteBody");
            };
            shared.lock().unwrap().answer(&head, &query, body)
        };
        let (url, _stop) = super::serve_in_background(Router::new().fallback(handle));
        Self { state, url, _stop }
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    /// What the program needs to reach it.
    pub fn variables(&self) -> Vec<(&'static str, String)> {
        vec![
            ("AWS_ENDPOINT_URL", self.url.clone()),
            ("AWS_ACCESS_KEY_ID", "common".to_owned()),
            ("AWS_SECRET_ACCESS_KEY", "secret".to_owned()),
        ]
    }
}

impl State {
    fn answer(&mut self, head: &Parts, query: &HashMap<String, String>, body: Bytes) -> Response {
        let name = head.uri.path().trim_matches('/');
        let (bucket, key) = name.split_once('/').unwrap_or((name, ""));
        let header = |name: &str| head.headers.get(name).map(|value| value.to_str().unwrap());
        let caller = header("authorization").unwrap().split(['=', '/']).nth(1).unwrap();
        self.callers.insert((bucket.to_owned(), caller.to_owned()));
        let refusal = self.refusals.get(bucket).copied();
        let held = self.objects.get(name);
        match (head.method.as_str(), refusal) {
            (_, Some(Refusal::Everything))
            | ("PUT", Some(Refusal::Writes))
            | ("DELETE", Some(Refusal::Deletions)) => error(403, "AccessDenied"),
            ("GET", _) if key.is_empty() => self.list(bucket, query),
            ("GET" | "HEAD", _) => {
                held.map_or_else(|| error(404, "NoSuchKey"), |it| get(it, header("range")))
            }
            ("DELETE", _) => {
                self.objects.remove(name);
                StatusCode::NO_CONTENT.into_response()
            }
            ("PUT", _) => {
                if header("x-amz-checksum-sha256") != Some(&STANDARD.encode(Hash::of(&body).0)) {
                    return error(400, "InvalidRequest");
                }
                if header("if-none-match").is_some() && held.is_some()
                    || header("if-match").is_some_and(|it| Some(it) != held.map(tag).as_deref())
                {
                    return error(412, "PreconditionFailed");
                }
                let stored = [("etag", tag(&body))].into_response();
                self.objects.insert(name.to_owned(), body);
                if refusal == Some(Refusal::Acknowledgments) {
                    error(403, "AccessDenied")
                } else {
                    stored
                }
            }
            _ => error(501, "NotImplemented"),
        }
    }

    fn list(&self, bucket: &str, query: &HashMap<String, String>) -> Response {
        if !query.contains_key("list-type") {
            return error(501, "NotImplemented");
        }
        let start = format!("{bucket}/{}", query.get("prefix").map_or("", String::as_str));
        let entries = self.objects.iter().filter(|(name, _)| name.starts_with(&start)).map(|(name, content)| {
            let (key, size) = (&name[bucket.len() + 1..], content.len());
            format!("<Contents><Key>{key}</Key><Size>{size}</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>")
        });
        format!("<ListBucketResult>{}</ListBucketResult>", entries.collect::<String>())
            .into_response()
    }
}

fn tag(content: &Bytes) -> String {
    format!("\"{}\"", Hash::of(content))
}

fn get(content: &Bytes, range: Option<&str>) -> Response {
    let etag = ("etag", tag(content));
    let Some((first, last)) = range.and_then(|range| range.strip_prefix("bytes=")?.split_once('-'))
    else {
        return ([etag], content.clone()).into_response();
    };
    let (first, last) = (
        first.parse::<usize>().unwrap(),
        last.parse().unwrap_or(usize::MAX).min(content.len() - 1),
    );
    let range = ("content-range", format!("bytes {first}-{last}/{}", content.len()));
    (StatusCode::PARTIAL_CONTENT, [etag, range], content.slice(first..=last)).into_response()
}

fn error(status: u16, code: &str) -> Response {
    let body = format!("<Error><Code>{code}</Code><Message>Refused.</Message></Error>");
    (StatusCode::from_u16(status).unwrap(), body).into_response()
}
