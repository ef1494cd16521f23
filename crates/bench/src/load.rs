//! A closed-loop load generator: keep-alive HTTP/1.1 connections, one request in flight on each.

use std::{
    net::SocketAddr,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};

use attestry_api::registration::statements::{BulkResult, Registered};
use attestry_client::failure::Failure;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use bytes::{Bytes, BytesMut};
use http::{Request, StatusCode, header};
use http_body_util::{BodyExt as _, Full};
use hyper::client::conn::http1::{self, SendRequest};
use hyper_util::rt::TokioIo;
use tokio::{net::TcpStream, task::JoinSet};

use super::{latency::Latencies, receipts::ReceiptVerifier, statements::Prepared};

/// How statements are sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestMode {
    /// One per request to `/entries`, which returns its receipt.
    Single,
    /// N per request to `/api/v1/statements`, which returns N results.
    Bulk(usize),
    /// A submission of N per request to `/api/v1/attestations`.
    Atomic(usize),
    /// A submission of N in consecutive requests to `/api/v1/statements`.
    Serial(usize),
}

impl RequestMode {
    const fn statements(self) -> usize {
        match self {
            Self::Single => 1,
            Self::Bulk(statements) | Self::Atomic(statements) | Self::Serial(statements) => {
                statements
            }
        }
    }
}

/// A load test: target, statements and receipt verification.
pub struct Load {
    /// The service.
    pub address: SocketAddr,
    /// The workload.
    pub statements: Arc<Vec<Prepared>>,
    /// Connections.
    pub connections: usize,
    /// Statements per request.
    pub shape: RequestMode,
    /// The receipt verifier.
    pub receipts: Arc<ReceiptVerifier>,
}

/// A run's timings.
pub struct Timings {
    /// From the first request to the last verified receipt.
    pub elapsed: Duration,
    /// One per request or submission: until the response is complete.
    pub latencies: Latencies,
}

impl Load {
    /// Sends everything. Ends when every receipt is verified.
    ///
    /// # Errors
    /// The first rejection, lost connection or invalid receipt.
    pub async fn run(self) -> Result<Timings, Failure> {
        let load = Arc::new(self);
        let next = Arc::new(AtomicUsize::new(0));
        let mut connections = Vec::with_capacity(load.connections);
        for _ in 0..load.connections {
            connections.push(connect(load.address).await?);
        }
        let started = Instant::now();
        let mut workers = JoinSet::new();
        for sender in connections {
            workers.spawn(Arc::clone(&load).work(sender, Arc::clone(&next)));
        }
        let mut latencies = Latencies::default();
        while let Some(worked) = workers.join_next().await {
            latencies.merge(worked.map_err(Failure::service)??);
        }
        Ok(Timings { elapsed: started.elapsed(), latencies })
    }

    async fn work(
        self: Arc<Self>,
        mut sender: Connection,
        next: Arc<AtomicUsize>,
    ) -> Result<Latencies, Failure> {
        let step = self.shape.statements();
        let requests = self.statements.len() / step / self.connections;
        let mut latencies = Latencies::with_capacity(2 * requests);
        loop {
            let from = next.fetch_add(step, Ordering::Relaxed);
            let to = (from + step).min(self.statements.len());
            let Some(sent) = self.statements.get(from..to).filter(|sent| !sent.is_empty()) else {
                return Ok(latencies);
            };
            let mut waited = Duration::ZERO;
            for sent in
                sent.chunks(if matches!(self.shape, RequestMode::Serial(_)) { 1 } else { step })
            {
                let request = self.request(sent)?;
                let started = Instant::now();
                let body = exchange(&mut sender, request).await?;
                waited += started.elapsed();
                self.check(sent, &body)?;
            }
            latencies.add(waited);
        }
    }

    fn request(&self, sent: &[Prepared]) -> Result<Request<Full<Bytes>>, Failure> {
        let (path, content_type, body) = match (self.shape, sent) {
            (RequestMode::Single, [only]) => ("/entries", "application/cose", only.bytes.clone()),
            (RequestMode::Serial(_), [only]) => {
                ("/api/v1/statements", "application/cose", only.bytes.clone())
            }
            (shape, _) => {
                let mut body =
                    BytesMut::with_capacity(sent.iter().map(|one| one.bytes.len()).sum());
                sent.iter().for_each(|one| body.extend_from_slice(&one.bytes));
                let path = if matches!(shape, RequestMode::Atomic(_)) {
                    "/api/v1/attestations"
                } else {
                    "/api/v1/statements"
                };
                (path, "application/cose-seq", body.freeze())
            }
        };
        Request::post(path)
            .header(header::HOST, self.address.to_string())
            .header(header::CONTENT_TYPE, content_type)
            .body(Full::new(body))
            .map_err(Failure::service)
    }

    fn check(&self, sent: &[Prepared], body: &[u8]) -> Result<(), Failure> {
        if let (RequestMode::Single, [only]) = (self.shape, sent) {
            return self.receipts.check(body, &only.leaf);
        }
        let results: Vec<BulkResult> = match self.shape {
            RequestMode::Serial(_) => {
                serde_json::from_slice(body).map(|one| vec![BulkResult::Registered(one)])
            }
            RequestMode::Atomic(_) => serde_json::from_slice(body)
                .map(|all: Vec<Registered>| all.into_iter().map(BulkResult::Registered).collect()),
            RequestMode::Single | RequestMode::Bulk(_) => serde_json::from_slice(body),
        }
        .map_err(Failure::service)?;
        if results.len() != sent.len() {
            let (found, required) = (results.len(), sent.len());
            return Err(Failure::refused(format!(
                "received {found} results for {required} statements"
            )));
        }
        for (result, prepared) in results.into_iter().zip(sent) {
            match result {
                BulkResult::Registered(registered) => {
                    let receipt = STANDARD.decode(registered.receipt).map_err(Failure::refused)?;
                    self.receipts.check(&receipt, &prepared.leaf)?;
                }
                BulkResult::Refused(problem) => {
                    return Err(Failure::refused(format!("a statement was rejected: {problem}")));
                }
            }
        }
        Ok(())
    }
}

/// The response body of a GET.
///
/// # Errors
/// No response, or an error status.
pub async fn get(address: SocketAddr, path: &str) -> Result<Bytes, Failure> {
    let request = Request::get(path).header(header::HOST, address.to_string());
    let request = request.body(Full::default()).map_err(Failure::service)?;
    exchange(&mut connect(address).await?, request).await
}

/// A connection that sends one request at a time.
pub(super) type Connection = SendRequest<Full<Bytes>>;

pub(super) async fn connect(address: SocketAddr) -> Result<Connection, Failure> {
    let failed = |error: &dyn std::fmt::Display| {
        Failure::service(format!("cannot connect to {address}: {error}"))
    };
    let stream = TcpStream::connect(address).await.map_err(|error| failed(&error))?;
    stream.set_nodelay(true).map_err(|error| failed(&error))?;
    let shaken = http1::handshake(TokioIo::new(stream)).await;
    let (sender, connection) = shaken.map_err(|error| failed(&error))?;
    // A connection error surfaces in the request in flight.
    tokio::spawn(connection);
    Ok(sender)
}

/// Returns the response status and body.
pub(super) async fn round_trip(
    sender: &mut Connection,
    request: Request<Full<Bytes>>,
) -> Result<(StatusCode, Bytes), Failure> {
    let broken =
        |error: hyper::Error| Failure::service(format!("the connection was lost: {error}"));
    sender.ready().await.map_err(broken)?;
    let response = sender.send_request(request).await.map_err(broken)?;
    let status = response.status();
    Ok((status, response.into_body().collect().await.map_err(broken)?.to_bytes()))
}

async fn exchange(
    sender: &mut Connection,
    request: Request<Full<Bytes>>,
) -> Result<Bytes, Failure> {
    let (status, body) = round_trip(sender, request).await?;
    if status == StatusCode::CREATED || status == StatusCode::OK {
        return Ok(body);
    }
    Err(Failure::refused(format!(
        "the service answered {status}: {}",
        String::from_utf8_lossy(&body)
    )))
}
