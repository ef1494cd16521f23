//! Searching files before they are submitted, for browsers: programs search by themselves. Nothing of
//! what is sent here is kept.

use std::time::Duration;

use attestry_api::problem::Problem;
use attestry_service::intake::beforehand::Turn;
use attestry_service::{intake::beforehand::Busy, kernel::authorize::Action};
use axum::{
    Router,
    body::{Body, Bytes},
    extract::{Path, RawQuery, State},
    http::{HeaderMap, HeaderValue, StatusCode, header},
    response::{IntoResponse as _, Response},
    routing,
};

use super::{files::FILE_SEQUENCE, submissions::submission_id};
use crate::{
    App, AppState,
    auth::{Caller, read_body, require_digest},
    routes::registration::scrapi::require_content_type,
};

/// Most bytes of the files of one search, with their names.
pub const SEARCHED_BYTES_MAX: usize = 64 << 20;
/// Most files of one search.
pub const SEARCHED_FILES_MAX: usize = 10_000;
/// Longest time in which files arrive and are searched.
#[doc(hidden)]
pub const SEARCH_TIME_MAX: Duration = Duration::from_secs(600);

/// The route whose body is whole in memory, and whose answer takes as long as the search.
pub(crate) fn routes() -> Router<AppState> {
    Router::new().route("/api/v1/submissions/{id}/findings", routing::post(search))
}

/// The report of a search, as canonical JSON. Names and contents come in turn, as a CBOR sequence.
/// With `?names=true`, a second line has the names that the model found.
async fn search(
    State(app): App,
    Path(id): Path<String>,
    RawQuery(query): RawQuery,
    headers: HeaderMap,
    caller: Caller,
    body: Body,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    require_content_type(&headers, FILE_SEQUENCE)?;
    app.service.intake.writable_submission(&caller.key, Action::Upload, id).await?;
    app.service.identity.require_originals_allowed(&caller.key.program).await?;
    // Before anything is read: files that wait for a turn would take the room of other requests.
    let turn = turn_for(&app, &caller, &headers).await?;
    let wants_names = query.is_some_and(|query| query.split('&').any(|pair| pair == "names=true"));
    let searched = async {
        let bytes = read_body(body, SEARCHED_BYTES_MAX).await?;
        require_digest(caller.body, &bytes)?;
        let files = named_files(bytes)?;
        if !wants_names {
            return Ok(app.service.intake.search_beforehand(turn, files).await?);
        }
        let (report, names) = app.service.intake.scan_with_names(turn, files).await?;
        let names = serde_json::json!(names);
        Ok::<_, Problem>([report, format!("\n{names}\n").into_bytes()].concat())
    };
    let report =
        tokio::time::timeout(SEARCH_TIME_MAX, searched).await.map_err(|_| too_long())??;
    let mut response = report.into_response();
    let mut set =
        |name, value| response.headers_mut().insert(name, HeaderValue::from_static(value));
    let kind = if wants_names { "application/x-ndjson" } else { "application/json" };
    set(header::CONTENT_TYPE, kind);
    set(header::CACHE_CONTROL, "private, no-store");
    Ok(response)
}

/// Waits until the caller may send the body of this request for a scan.
///
/// # Errors
/// A problem with status 429 or 503.
#[doc(hidden)]
pub async fn turn_for(
    app: &AppState,
    caller: &Caller,
    headers: &HeaderMap,
) -> Result<Turn, Problem> {
    let bytes =
        headers.get(header::CONTENT_LENGTH).and_then(|value| value.to_str().ok()?.parse().ok());
    let holder = app.service.identity.quota_holder(&caller.key).await?;
    app.service.intake.scan_turn_of(holder, bytes).await.map_err(busy)
}

/// The refusal of a scan that got no turn.
#[doc(hidden)]
#[must_use]
pub fn busy(why: Busy) -> Problem {
    let (status, kind, title) = match why {
        Busy::Yours => (StatusCode::TOO_MANY_REQUESTS, "too-many-requests", "Too many requests"),
        Busy::Others => (StatusCode::SERVICE_UNAVAILABLE, "busy", "Busy"),
    };
    Problem::new(status, kind, title, why.to_string())
}

/// The refusal of a scan that exceeded [`SEARCH_TIME_MAX`].
#[doc(hidden)]
#[must_use]
pub fn too_long() -> Problem {
    let detail = "uploading and scanning these files took too long; send fewer files, or scan them \
         locally: attestry scrub";
    Problem::new(StatusCode::REQUEST_TIMEOUT, "too-slow", "Request timeout", detail)
}

fn named_files(mut bytes: Bytes) -> Result<Vec<(String, Bytes)>, Problem> {
    let mut files = Vec::new();
    while !bytes.is_empty() {
        let name =
            next_string(&mut bytes, TEXT).and_then(|name| String::from_utf8(name.into()).ok());
        let (Some(name), Some(content)) = (name, next_string(&mut bytes, BYTES)) else {
            return Err(Problem::malformed(
                "the body must be a CBOR sequence that alternates each file's name (text) and \
                 content (bytes)",
            ));
        };
        files.push((name, content));
        if files.len() > SEARCHED_FILES_MAX {
            let detail = format!("send at most {SEARCHED_FILES_MAX} files at a time");
            return Err(Problem::malformed(detail));
        }
    }
    Ok(files)
}

/// Major type of byte strings (RFC 8949 §3.1).
pub(in crate::routes) const BYTES: u8 = 2;
/// Major type of texts.
const TEXT: u8 = 3;

/// Takes the next item off a CBOR sequence, which must be a string of this major type and of a length
/// that it begins with. It stays where it is in memory: a decoder of whole items would build whatever
/// somebody sends, many times as large as they sent it, before its type could be looked at.
pub(in crate::routes) fn next_string(bytes: &mut Bytes, major: u8) -> Option<Bytes> {
    let (&head, rest) = bytes.split_first()?;
    if head >> 5 != major {
        return None;
    }
    let short = head & 0x1f;
    let (length, start) = match short {
        0..=23 => (u64::from(short), 1),
        24..=27 => {
            let written = rest.get(..1_usize << (short - 24))?;
            let length =
                written.iter().fold(0_u64, |length, byte| (length << 8) | u64::from(*byte));
            (length, 1 + written.len())
        }
        _ => return None,
    };
    let end = start.checked_add(usize::try_from(length).ok()?)?;
    (end <= bytes.len()).then(|| bytes.split_to(end).slice(start..))
}

#[cfg(test)]
mod tests {
    use coset::cbor::Value;

    use super::*;

    fn encode(items: &[Value]) -> Bytes {
        let mut bytes = Vec::new();
        for item in items {
            coset::cbor::ser::into_writer(item, &mut bytes).unwrap();
        }
        bytes.into()
    }

    #[test]
    fn files_are_names_and_contents_in_turn() {
        let (name, content) = (Value::from("a.txt"), Value::Bytes(b"a".to_vec()));
        let files = named_files(encode(&[name.clone(), content.clone()])).unwrap();
        assert_eq!(files, [("a.txt".to_owned(), Bytes::from_static(b"a"))]);
        assert_eq!(named_files(Bytes::new()).unwrap(), []);
        for bad in [vec![name.clone()], vec![content, name.clone()], vec![name.clone(), name]] {
            assert!(named_files(encode(&bad)).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn strings_of_every_length_are_taken_one_after_the_other() {
        for length in [0, 23, 24, 255, 256, 65_535, 65_536] {
            let content = vec![7; length];
            let mut bytes = encode(&[Value::Bytes(content.clone()), Value::from("next")]);
            assert_eq!(next_string(&mut bytes, BYTES).unwrap(), content, "{length}");
            assert_eq!(next_string(&mut bytes, TEXT).unwrap(), "next");
            assert!(bytes.is_empty());
        }
    }

    #[test]
    fn what_is_no_string_of_known_length_is_not_taken() {
        let long = [&[0x5b][..], &[0xff; 8]].concat();
        let refused: [&[u8]; 7] =
            [b"", b"\x42a", b"\x58", b"\x5f\x41a\xff", b"\x81\x41a", b"\x5ca", &long];
        for bytes in refused {
            let mut bytes = Bytes::copy_from_slice(bytes);
            assert_eq!(next_string(&mut bytes, BYTES), None, "{bytes:?}");
        }
    }
}
