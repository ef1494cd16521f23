//! Keeps silent connections from using up the process's file descriptors.
//!
//! A connection is idle while no request on it is being served and nothing is written to it: before its first
//! request, during a TLS handshake, and between requests of HTTP/1 or HTTP/2. An idle connection ends after a while, and
//! the one that has been idle longest ends as soon as too many are open. Requests that are being served are the
//! concern of [`super::limits`].

use std::{
    collections::HashMap,
    convert::Infallible,
    future::{Ready, ready},
    io::{self, IoSlice},
    net::SocketAddr,
    pin::Pin,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    task::{Context, Poll},
    time::{Duration, Instant},
};

use axum::{
    BoxError, Router,
    body::{Body, Bytes, HttpBody},
    extract::{ConnectInfo, Request},
    response::Response,
};
use axum_server::accept::Accept;
use futures_util::{
    FutureExt as _, TryFutureExt as _,
    future::{BoxFuture, Fuse, FusedFuture as _},
};
use http_body_util::BodyExt as _;
#[cfg(unix)]
use rustix::process::{Resource, getrlimit};
use tokio::{
    io::{AsyncRead, AsyncWrite, ReadBuf},
    net::TcpStream,
};
use tokio_util::sync::CancellationToken;
use tower_service::Service;

/// Most connections, however many file descriptors there are.
const OPEN_MAX: u64 = 16_384;
/// Least time between two equal lines in the operator's log.
const REPORT_EVERY: Duration = Duration::from_secs(10);

/// Accepts connections and watches them.
#[derive(Clone)]
pub(super) struct Connections(Arc<Shared>);

struct Shared {
    idle_max: Duration,
    open_max: usize,
    /// Whether a connection's other end is the caller, not a proxy.
    is_direct: bool,
    open: Mutex<Open>,
    crowding: Throttle,
    failures: Throttle,
}

#[derive(Default)]
struct Open {
    next: u64,
    by_number: HashMap<u64, Arc<Connection>>,
}

struct Connection {
    /// `None` behind a proxy: there is no limit for each peer then.
    peer: Option<SocketAddr>,
    activity: Mutex<Activity>,
    evicted: CancellationToken,
}

struct Activity {
    requests: usize,
    last: Instant,
}

/// Three quarters of the file descriptors that the process may have; databases and files need the rest.
pub(super) fn open_max() -> usize {
    #[cfg(unix)]
    let descriptors = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX);
    #[cfg(not(unix))]
    let descriptors = u64::MAX;
    (descriptors / 4 * 3).min(OPEN_MAX) as usize
}

impl Connections {
    pub(super) fn new(idle_max: Duration, open_max: usize, is_direct: bool) -> Self {
        let (open, crowding, failures) = Default::default();
        Self(Arc::new(Shared { idle_max, open_max, is_direct, open, crowding, failures }))
    }

    /// Reports that a connection was not accepted. With a peer it is that peer's handshake that failed.
    pub(super) fn report(&self, peer: Option<&SocketAddr>, error: &io::Error) {
        if peer.is_some() {
            tracing::debug!(%error, "a connection ended before its first request");
        } else if self.0.failures.allows() {
            tracing::error!(%error, "connections cannot be accepted");
        }
    }

    fn admit(&self, connection: &Arc<Connection>) -> u64 {
        let mut open = lock(&self.0.open);
        if open.by_number.len() >= self.0.open_max {
            let idle = open.by_number.iter().filter_map(|(n, it)| Some((it.idle_since()?, *n)));
            let longest = idle.min().and_then(|(_, number)| open.by_number.remove(&number));
            if let Some(longest) = longest {
                longest.evicted.cancel();
            }
            if self.0.crowding.allows() {
                tracing::warn!(
                    limit = self.0.open_max,
                    "too many open connections: closing idle ones early; raise the limit with \
                     `ulimit -n`"
                );
            }
        }
        open.next += 1;
        let number = open.next;
        open.by_number.insert(number, Arc::clone(connection));
        number
    }
}

impl Accept<TcpStream, Router> for Connections {
    type Stream = Watched;
    type Service = Counted;
    type Future = Ready<io::Result<(Watched, Counted)>>;

    fn accept(&self, stream: TcpStream, router: Router) -> Self::Future {
        let connection = Arc::new(Connection {
            peer: stream.peer_addr().ok().filter(|_| self.0.is_direct),
            activity: Mutex::new(Activity { requests: 0, last: Instant::now() }),
            evicted: CancellationToken::new(),
        });
        let number = self.admit(&connection);
        let counted = Counted { router, connection: Arc::clone(&connection) };
        let over = Arc::clone(&connection).over(self.0.idle_max).boxed().fuse();
        ready(Ok((Watched { stream, connection, over, all: self.clone(), number }, counted)))
    }
}

/// The router for one connection. It counts a request until the last of its response is handed over.
#[derive(Clone)]
pub(super) struct Counted {
    router: Router,
    connection: Arc<Connection>,
}

impl<B> Service<Request<B>> for Counted
where
    B: HttpBody<Data = Bytes, Error: Into<BoxError>> + Send + 'static,
{
    type Response = Response;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Response, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, mut request: Request<B>) -> Self::Future {
        if let Some(peer) = self.connection.peer {
            request.extensions_mut().insert(ConnectInfo(peer));
        }
        lock(&self.connection.activity).requests += 1;
        let serving = Serving(Arc::clone(&self.connection));
        let counted = |body: Body| {
            // The closure lives as long as the body, whose size hint this mapping keeps.
            Body::new(body.map_err(move |error| {
                let _serving = &serving;
                error
            }))
        };
        self.router.call(request).map_ok(|response| response.map(counted)).boxed()
    }
}

struct Serving(Arc<Connection>);

impl Drop for Serving {
    fn drop(&mut self) {
        let mut activity = lock(&self.0.activity);
        activity.requests -= 1;
        activity.last = Instant::now();
    }
}

impl Connection {
    fn idle_since(&self) -> Option<Instant> {
        let activity = lock(&self.activity);
        (activity.requests == 0).then_some(activity.last)
    }

    /// Resolves when the connection has to end.
    async fn over(self: Arc<Self>, idle_max: Duration) {
        loop {
            let idle = self.idle_since().map_or(Duration::ZERO, |since| since.elapsed());
            let left = idle_max.saturating_sub(idle);
            if left.is_zero() || tokio::time::timeout(left, self.evicted.cancelled()).await.is_ok()
            {
                return;
            }
        }
    }
}

/// A socket that fails once its connection has to end.
pub(super) struct Watched {
    stream: TcpStream,
    connection: Arc<Connection>,
    over: Fuse<BoxFuture<'static, ()>>,
    all: Connections,
    number: u64,
}

impl Watched {
    fn require_open(&mut self, context: &mut Context<'_>) -> io::Result<()> {
        match self.over.is_terminated() || self.over.poll_unpin(context).is_ready() {
            true => Err(io::ErrorKind::TimedOut.into()),
            false => Ok(()),
        }
    }
}

impl Drop for Watched {
    fn drop(&mut self) {
        lock(&self.all.0.open).by_number.remove(&self.number);
    }
}

impl AsyncRead for Watched {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        self.require_open(context)?;
        Pin::new(&mut self.stream).poll_read(context, buffer)
    }
}

impl AsyncWrite for Watched {
    fn poll_write(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.poll_write_vectored(context, &[IoSlice::new(bytes)])
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.require_open(context)?;
        let written = Pin::new(&mut self.stream).poll_write_vectored(context, slices);
        if written.is_ready() {
            // A large response may still be on its way long after it was handed over.
            lock(&self.connection.activity).last = Instant::now();
        }
        written
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

/// Keeps a flood of connections from becoming a flood of log lines.
#[derive(Default)]
struct Throttle(Mutex<Option<Instant>>);

impl Throttle {
    fn allows(&self) -> bool {
        let mut last = lock(&self.0);
        let is_due = last.is_none_or(|last| last.elapsed() >= REPORT_EVERY);
        if is_due {
            *last = Some(Instant::now());
        }
        is_due
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use axum::http::Uri;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

    use super::*;

    const IDLE_MAX: Duration = Duration::from_millis(500);
    /// The client's preface and empty settings, then `GET /` as stream 1 (RFC 9113 §3.4, RFC 7541 appendix A).
    const HTTP_2: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0\
        \0\0\x06\x01\x05\0\0\0\x01\x82\x86\x84\x01\x01x";

    fn listening() -> SocketAddr {
        let socket = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let address = socket.local_addr().unwrap();
        let answer = async |ConnectInfo(peer): ConnectInfo<SocketAddr>, uri: Uri| {
            if uri.path() == "/slow" {
                tokio::time::sleep(3 * IDLE_MAX).await;
                return "slow answer".to_owned();
            }
            format!("from {}", peer.ip())
        };
        let router: Router = Router::new().fallback(answer);
        let server = axum_server::from_tcp(socket).unwrap();
        let server = server.acceptor(Connections::new(IDLE_MAX, 100, true));
        tokio::spawn(server.serve(router.into_make_service()));
        address
    }

    /// What comes back until the service closes the connection.
    async fn until_closed(address: SocketAddr, sent: &[u8]) -> String {
        let mut stream = TcpStream::connect(address).await.unwrap();
        stream.write_all(sent).await.unwrap();
        let mut received = Vec::new();
        let closed =
            tokio::time::timeout(Duration::from_secs(25), stream.read_to_end(&mut received));
        let _reset = closed.await.expect("the service closes the connection");
        String::from_utf8_lossy(&received).into_owned()
    }

    #[tokio::test]
    async fn idle_connections_end_and_a_slow_answer_is_waited_for() {
        let address = listening();
        let (silent, begun, kept_alive, second_version, slow) = tokio::join!(
            until_closed(address, b""),
            until_closed(address, b"PRI * HT"),
            until_closed(address, b"GET / HTTP/1.1\r\nhost: x\r\n\r\n"),
            until_closed(address, HTTP_2),
            until_closed(address, b"GET /slow HTTP/1.1\r\nhost: x\r\n\r\n"),
        );
        assert_eq!((silent.as_str(), begun.as_str()), ("", ""));
        assert!(kept_alive.contains("content-length: 14"), "{kept_alive}");
        assert!(kept_alive.ends_with("from 127.0.0.1"), "{kept_alive}");
        assert!(second_version.contains("from 127.0.0.1"), "{second_version:?}");
        assert!(slow.ends_with("slow answer"), "{slow}");
    }
}
