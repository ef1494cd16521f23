//! Sending one request and receiving its answer. A transfer may take as long as it needs; it times out only when no bytes
//! move.

use std::{
    error::Error,
    io,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use bytes::Bytes;
use futures_util::{StreamExt as _, stream};
use http_body_util::BodyExt as _;
use reqwest::{
    Body, Client, Request, RequestBuilder, Response, StatusCode,
    header::{AUTHORIZATION, CONTENT_LENGTH},
};
use tokio::time::{Instant, timeout, timeout_at};

/// Most bytes that socket buffers are assumed to hold, where their progress cannot be seen.
const BUFFERED_BYTES_MAX: u64 = 4 << 20;
/// Slowest link for which those buffers are given time to drain.
const BYTES_PER_SECOND_MIN: u64 = 16 << 10;
/// Bytes that are handed to the connection at a time.
const PIECE_BYTES: usize = 64 << 10;

/// Pauses before a request is sent again after it was lost.
const RETRY_PAUSES: [Duration; 2] = [Duration::from_millis(100), Duration::from_millis(500)];

/// Seconds before a statement is sent again after an overloaded service refused it.
const OVERLOAD_PAUSES: [u64; 4] = [1, 2, 4, 8];

pub(super) type TransferError = Box<dyn Error + Send + Sync>;

/// When the connection last took bytes of the request, and how many it has taken.
type Sent = Arc<Mutex<(Instant, u64)>>;

/// Sends a request. Neither it nor the body of its answer may stand still for longer than `silence`.
pub(super) async fn exchange(
    request: RequestBuilder,
    silence: Duration,
) -> Result<Response, TransferError> {
    let (http, request) = request.build_split();
    let request = request?;
    let spare = request.try_clone().filter(is_safe_to_repeat);
    let mut answer = deliver(&http, request, spare.as_ref(), silence).await?;
    for pause in OVERLOAD_PAUSES {
        let is_shed = answer.status() == StatusCode::TOO_MANY_REQUESTS;
        let again = spare.as_ref().filter(|it| is_shed && is_registration(it));
        let Some(request) = again.and_then(Request::try_clone) else { break };
        tokio::time::sleep(Duration::from_secs(pause)).await;
        answer = deliver(&http, request, spare.as_ref(), silence).await?;
    }
    Ok(answer)
}

/// Sends a request, and copies of `spare` if it was lost on the way.
async fn deliver(
    http: &Client,
    request: Request,
    spare: Option<&Request>,
    silence: Duration,
) -> Result<Response, TransferError> {
    let first = attempt(http, request, silence).await;
    if !is_lost(&first) {
        return first;
    }
    for pause in RETRY_PAUSES {
        let Some(request) = spare.and_then(Request::try_clone) else { break };
        tokio::time::sleep(pause).await;
        match attempt(http, request, silence).await {
            again if is_lost(&again) => {}
            // The token is spent, so the first attempt did arrive, and its outcome is unknown.
            Ok(again) if again.status() == StatusCode::UNAUTHORIZED => break,
            again => return again,
        }
    }
    first
}

/// A load balancer answers 502 if the node that it chose stopped just then. A service or proxy may also close a
/// connection that it takes for idle while a request is on its way.
fn is_lost(outcome: &Result<Response, TransferError>) -> bool {
    match outcome {
        Ok(answer) => answer.status() == StatusCode::BAD_GATEWAY,
        Err(error) => error
            .downcast_ref::<reqwest::Error>()
            .is_some_and(|it| it.is_request() && !it.is_connect() && !it.is_timeout()),
    }
}

/// Whether it takes effect once at most: a token is good once, and registering a statement is idempotent.
fn is_safe_to_repeat(request: &Request) -> bool {
    request.method().is_safe()
        || request.headers().contains_key(AUTHORIZATION)
        || is_registration(request)
}

fn is_registration(request: &Request) -> bool {
    ["/api/v1/attestations", "/api/v1/statements"]
        .iter()
        .any(|path| request.url().path().ends_with(path))
}

async fn attempt(
    http: &Client,
    mut request: Request,
    silence: Duration,
) -> Result<Response, TransferError> {
    let sent = Sent::new(Mutex::new((Instant::now(), 0)));
    if let Some(body) = request.body_mut().take() {
        if let Some(bytes) = body.as_bytes() {
            request.headers_mut().insert(CONTENT_LENGTH, bytes.len().into());
        }
        *request.body_mut() = Some(watched(body, Arc::clone(&sent)));
    }
    let deadline = || {
        let (last, bytes) = *sent.lock().unwrap_or_else(PoisonError::into_inner);
        last + silence + Duration::from_secs(bytes.min(BUFFERED_BYTES_MAX) / BYTES_PER_SECOND_MIN)
    };
    let mut answer = std::pin::pin!(http.execute(request));
    while Instant::now() < deadline() {
        if let Ok(answer) = timeout_at(deadline(), &mut answer).await {
            return Ok(impatient(answer?, silence));
        }
    }
    Err(stalled(silence))
}

/// The same body in small pieces, each of which is noted when the connection takes it.
fn watched(body: Body, sent: Sent) -> Body {
    let pieces = body.into_data_stream().flat_map(|frame| {
        let split = |bytes: Bytes| {
            bytes.chunks(PIECE_BYTES).map(|piece| Ok(bytes.slice_ref(piece))).collect::<Vec<_>>()
        };
        stream::iter(frame.map_or_else(|error| vec![Err(error)], split))
    });
    Body::wrap_stream(pieces.inspect(move |piece: &reqwest::Result<Bytes>| {
        let mut sent = sent.lock().unwrap_or_else(PoisonError::into_inner);
        *sent = (Instant::now(), sent.1 + piece.as_ref().map_or(0, |piece| piece.len() as u64));
    }))
}

/// The same answer, whose body fails when it stands still.
fn impatient(answer: Response, silence: Duration) -> Response {
    let answer = http::Response::<Body>::from(answer).map(|body| {
        Body::wrap_stream(
            stream::try_unfold(body.into_data_stream(), move |mut body| async move {
                let piece = timeout(silence, body.next()).await.map_err(|_| stalled(silence))?;
                Ok::<_, TransferError>(piece.transpose()?.map(|piece| (piece, body)))
            })
            .fuse(),
        )
    });
    answer.into()
}

fn stalled(silence: Duration) -> TransferError {
    let message = format!("no data was transferred for {} seconds", silence.as_secs());
    io::Error::new(io::ErrorKind::TimedOut, message).into()
}

#[cfg(test)]
mod tests {
    use axum::{Router, routing};
    use futures_util::Stream;

    use super::*;

    const SILENCE: Duration = Duration::from_millis(1500);
    const STEPS: usize = 25;

    /// One byte at a time, for longer than [`SILENCE`].
    fn trickle() -> impl Stream<Item = io::Result<Bytes>> {
        stream::iter(0..STEPS).then(|_| async {
            tokio::time::sleep(Duration::from_millis(80)).await;
            Ok(Bytes::from_static(b"x"))
        })
    }

    #[tokio::test]
    async fn a_request_that_a_load_balancer_lost_is_repeated_only_if_that_is_safe() {
        let statuses = Arc::new(Mutex::new(Vec::<u16>::new()));
        let next = Arc::clone(&statuses);
        let routes = Router::new().fallback(move |body: Bytes| {
            let status = StatusCode::from_u16(next.lock().unwrap().remove(0)).unwrap();
            std::future::ready((status, body))
        });
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let base = format!("http://{}", listener.local_addr().unwrap());
        let server = tokio::spawn(async { axum::serve(listener, routes).await });
        let http = attestry_platform::outbound::client(Duration::from_secs(60)).build().unwrap();
        let post = |path: &str| http.post(format!("{base}{path}")).body("sent");
        for (request, answers, expected) in [
            (post("/api/v1/statements"), vec![502, 502, 201], 201),
            (post("/api/v1/invitations").bearer_auth("token"), vec![502, 201], 201),
            (post("/api/v1/invitations").bearer_auth("token"), vec![502, 401], 502),
            (post("/api/v1/statements"), vec![502, 502, 502], 502),
            (post("/api/v1/statements"), vec![503], 503),
            (post("/api/v1/attestations"), vec![502, 201], 201),
            (post("/api/v1/notices"), vec![502], 502),
            (post("/api/v1/statements"), vec![429, 201], 201),
            (post("/api/v1/invitations").bearer_auth("token"), vec![429], 429),
        ] {
            *statuses.lock().unwrap() = answers;
            let answer = exchange(request, Duration::from_secs(60)).await.unwrap();
            assert_eq!((answer.status().as_u16(), statuses.lock().unwrap().len()), (expected, 0));
            assert_eq!(answer.text().await.unwrap(), "sent");
        }
        server.abort();
    }

    #[tokio::test]
    async fn a_request_whose_connection_closes_is_repeated_only_if_that_is_safe() {
        let http = attestry_platform::outbound::client(Duration::from_secs(60)).build().unwrap();
        for (path, is_repeated) in [("/api/v1/statements", true), ("/api/v1/notices", false)] {
            let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
            let url = format!("http://{}{path}", listener.local_addr().unwrap());
            let server = tokio::spawn(async {
                let (first, _) = listener.accept().await.unwrap();
                first.readable().await.unwrap();
                drop(first);
                axum::serve(listener, Router::new().fallback(async |body: Bytes| body)).await
            });
            let answer = exchange(http.post(url).body("sent"), Duration::from_secs(60)).await;
            assert_eq!(answer.is_ok(), is_repeated, "{path}");
            if let Ok(answer) = answer {
                assert_eq!(answer.text().await.unwrap(), "sent");
            }
            server.abort();
        }
    }

    #[tokio::test]
    async fn a_transfer_times_out_only_when_it_stands_still() {
        let stuck = || stream::once(async { io::Result::Ok("x") }).chain(stream::pending());
        let routes = Router::new()
            .route("/up", routing::post(async |body: Bytes| body.len().to_string()))
            .route("/down", routing::get(async || axum::body::Body::from_stream(trickle())))
            .route("/silent", routing::get(std::future::pending::<()>))
            .route("/stuck", routing::get(async move || axum::body::Body::from_stream(stuck())));
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let base = format!("http://{}", listener.local_addr().unwrap());
        let server = tokio::spawn(async { axum::serve(listener, routes).await });
        let http = attestry_platform::outbound::client(Duration::from_secs(60)).build().unwrap();
        let text =
            async |request| Ok::<_, TransferError>(exchange(request, SILENCE).await?.text().await?);
        let get = |path: &str| text(http.get(format!("{base}{path}")));
        let up = text(http.post(format!("{base}/up")).body(Body::wrap_stream(trickle())));
        let (up, down, silent, stuck) =
            tokio::join!(up, get("/down"), get("/silent"), get("/stuck"));
        server.abort();
        assert_eq!(up.unwrap(), STEPS.to_string());
        assert_eq!(down.unwrap(), "x".repeat(STEPS));
        for stalled in [silent, stuck] {
            let reasons = attestry_platform::outbound::reasons(&*stalled.unwrap_err());
            assert!(reasons.contains("no data was transferred"), "{reasons}");
        }
    }
}
