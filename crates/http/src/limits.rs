//! What strangers may take up before anybody knows who they are: requests at once, memory for
//! bodies, and patience with slow senders.
//!
//! Requests with a body and without one are counted apart, so that reading goes on while senders
//! fill their share. Nobody waits for long: whoever finds no room is told to try again. A body takes
//! up memory as it arrives, not as it is announced, so that announcing much costs nobody anything.

use std::{
    collections::HashMap,
    net::{IpAddr, Ipv6Addr, SocketAddr},
    sync::{
        Arc, Mutex, PoisonError,
        atomic::{AtomicU8, Ordering},
    },
    time::{Duration, Instant},
};

use attestry_api::problem::Problem;
use axum::{
    body::{Body, BodyDataStream, Bytes, HttpBody as _},
    extract::{ConnectInfo, Request},
    http::StatusCode,
};
use futures_util::{FutureExt as _, StreamExt as _, stream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The limits of one router.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// Requests with a body that are served at the same time.
    pub with_body_max: usize,
    /// Requests without a body that are served at the same time.
    pub without_body_max: usize,
    /// Requests with a body of one peer at the same time; an IPv6 network of 64 bits is one peer.
    pub per_peer_max: usize,
    /// Bytes of all bodies that are held in memory.
    pub body_bytes_max: usize,
    /// How long a request waits for room.
    pub wait_max: Duration,
    /// Longest pause of a sender.
    pub idle_max: Duration,
    /// Time for which a sender may be slower than the minimum.
    pub grace: Duration,
    /// Slowest sender after that, measured over the time that the service waited for it.
    pub bytes_per_second_min: u64,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            with_body_max: 4096,
            without_body_max: 4096,
            per_peer_max: 256,
            body_bytes_max: 256 << 20,
            wait_max: Duration::from_secs(2),
            idle_max: Duration::from_secs(30),
            grace: Duration::from_secs(30),
            bytes_per_second_min: 4096,
        }
    }
}

/// What becomes of a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BodyUse {
    /// It is held in memory as a whole.
    Whole,
    /// It is passed on piece by piece.
    Streamed,
}

/// Room for requests and their bodies.
pub struct Admission {
    limits: Limits,
    with_body: Arc<Semaphore>,
    without_body: Arc<Semaphore>,
    body_bytes: Arc<Semaphore>,
    peers: Peers,
}

impl Admission {
    /// All of it is free.
    #[must_use]
    pub fn new(limits: Limits) -> Self {
        let room = |permits: usize| Arc::new(Semaphore::new(permits.min(Semaphore::MAX_PERMITS)));
        Self {
            with_body: room(limits.with_body_max),
            without_body: room(limits.without_body_max),
            body_bytes: room(limits.body_bytes_max),
            peers: Peers::new(limits.per_peer_max),
            limits,
        }
    }

    /// Waits for room for the request, or refuses it soon.
    pub(super) fn admit<'a>(
        &'a self,
        request: &Request,
    ) -> impl Future<Output = Result<Admitted, Problem>> + use<'a> {
        let has_body = !request.body().is_end_stream();
        let is_exempt = !has_body && request.uri().path() == crate::probes::LIVE;
        let peer = request.extensions().get::<ConnectInfo<SocketAddr>>().map(|info| info.0.ip());
        async move {
            if is_exempt {
                return Ok(Admitted { _room: None, _peer: None });
            }
            let enter = |peer| self.peers.enter(peer).ok_or_else(too_many_from_peer);
            let _peer = peer.filter(|_| has_body).map(enter).transpose()?;
            let room = if has_body { &self.with_body } else { &self.without_body };
            Ok(Admitted { _room: Some(self.room(room, 1).await.ok_or_else(busy)?), _peer })
        }
    }

    /// `None` if there is no room for `permits` in time.
    async fn room(&self, room: &Arc<Semaphore>, permits: u32) -> Option<OwnedSemaphorePermit> {
        if let Ok(permit) = Arc::clone(room).try_acquire_many_owned(permits) {
            return Some(permit);
        }
        let waiting = Arc::clone(room).acquire_many_owned(permits);
        tokio::time::timeout(self.limits.wait_max, waiting).await.ok()?.ok()
    }
}

fn busy() -> Problem {
    let detail = "the service is overloaded and did not read the request; try again";
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "busy", "Busy", detail)
}

fn too_many_from_peer() -> Problem {
    let detail = "too many concurrent requests from this address; wait for some to finish";
    Problem::new(StatusCode::TOO_MANY_REQUESTS, "too-many-requests", "Too many requests", detail)
}

/// The room that a request takes while it is served.
pub(super) struct Admitted {
    _room: Option<OwnedSemaphorePermit>,
    _peer: Option<Guest>,
}

/// A body that is passed on as it comes, unless its sender is too slow. Keep it until there is an answer: what was
/// read is in memory until then.
pub(super) struct Watch {
    held: Arc<Held>,
    body_use: BodyUse,
}

impl Watch {
    /// `None` for an empty body.
    pub(super) fn begin(
        admission: &Arc<Admission>,
        body_use: BodyUse,
        body: &mut Body,
    ) -> Option<Self> {
        if body.is_end_stream() {
            return None;
        }
        let held = Arc::new(Held::default());
        let incoming = Incoming {
            body: std::mem::take(body).into_data_stream(),
            admission: Arc::clone(admission),
            body_use,
            held: Arc::clone(&held),
            received: 0,
            waited: Duration::ZERO,
        };
        *body = Body::from_stream(stream::unfold(incoming, |mut incoming| async move {
            let piece = incoming.next().await?;
            Some((piece, incoming))
        }));
        Some(Self { held, body_use })
    }

    /// What to answer instead of the handler, if the body was cut off.
    pub(super) fn refusal(self) -> Option<Problem> {
        match (Verdict::of(self.held.verdict.load(Ordering::Relaxed)), self.body_use) {
            // Whoever streams has said what is stored, and from where to go on.
            (Verdict::Fine, _) | (Verdict::Slow, BodyUse::Streamed) => None,
            (Verdict::Slow, BodyUse::Whole) => {
                let detail = "the request body arrived too slowly; send it again";
                let (status, title) = (StatusCode::REQUEST_TIMEOUT, "Request timeout");
                Some(Problem::new(status, "too-slow", title, detail))
            }
            (Verdict::NoRoom, _) => Some(busy()),
        }
    }
}

/// What a body came to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Fine = 0,
    Slow = 1,
    NoRoom = 2,
}

impl Verdict {
    const fn of(number: u8) -> Self {
        match number {
            1 => Self::Slow,
            2 => Self::NoRoom,
            _ => Self::Fine,
        }
    }
}

/// What a request holds while it is served.
#[derive(Default)]
struct Held {
    verdict: AtomicU8,
    bytes: Mutex<Option<OwnedSemaphorePermit>>,
}

impl Held {
    /// Counts bytes until the request is answered; `false` if there is no room for them.
    async fn count(&self, admission: &Admission, bytes: usize) -> bool {
        let Ok(permits) = u32::try_from(bytes) else { return false };
        let Some(permit) = admission.room(&admission.body_bytes, permits).await else {
            return false;
        };
        let mut held = self.bytes.lock().unwrap_or_else(PoisonError::into_inner);
        match &mut *held {
            Some(held) => held.merge(permit),
            none => *none = Some(permit),
        }
        true
    }
}

/// Why a body ends early.
#[derive(Debug, thiserror::Error)]
enum BodyError {
    #[error("the client is sending too slowly")]
    Slow,
    #[error("the service has no capacity for it right now")]
    NoRoom,
    #[error("{0}")]
    Broken(axum::Error),
}

/// A body on its way in.
struct Incoming {
    body: BodyDataStream,
    admission: Arc<Admission>,
    body_use: BodyUse,
    held: Arc<Held>,
    received: u64,
    /// Time spent waiting for the sender, not for the service.
    waited: Duration,
}

impl Incoming {
    async fn next(&mut self) -> Option<Result<Bytes, BodyError>> {
        // Most bodies come together with their head: no timer for those.
        let piece = match self.body.next().now_or_never() {
            Some(piece) => piece?,
            None => match self.wait().await {
                Ok(piece) => piece?,
                Err(slow) => return Some(Err(self.refuse(Verdict::Slow, slow))),
            },
        };
        let piece = match piece {
            Ok(piece) => piece,
            Err(error) => return Some(Err(BodyError::Broken(error))),
        };
        self.received = self.received.saturating_add(piece.len() as u64);
        if self.body_use == BodyUse::Whole && !self.held.count(&self.admission, piece.len()).await {
            return Some(Err(self.refuse(Verdict::NoRoom, BodyError::NoRoom)));
        }
        Some(Ok(piece))
    }

    async fn wait(&mut self) -> Result<Option<Result<Bytes, axum::Error>>, BodyError> {
        let limits = self.admission.limits;
        let started = Instant::now();
        let piece = tokio::time::timeout(limits.idle_max, self.body.next()).await;
        self.waited += started.elapsed();
        let piece = piece.map_err(|_| BodyError::Slow)?;
        let required = self.waited.as_secs().saturating_mul(limits.bytes_per_second_min);
        if self.waited > limits.grace && self.received < required {
            return Err(BodyError::Slow);
        }
        Ok(piece)
    }

    fn refuse(&self, verdict: Verdict, error: BodyError) -> BodyError {
        self.held.verdict.store(verdict as u8, Ordering::Relaxed);
        error
    }
}

/// Requests under way of each peer.
struct Peers {
    each_max: usize,
    under_way: Arc<Mutex<HashMap<IpAddr, usize>>>,
}

/// A request under way.
struct Guest {
    peer: IpAddr,
    under_way: Arc<Mutex<HashMap<IpAddr, usize>>>,
}

impl Peers {
    fn new(each_max: usize) -> Self {
        Self { each_max, under_way: Arc::default() }
    }

    /// `None` if the peer has as many as it may.
    fn enter(&self, address: IpAddr) -> Option<Guest> {
        let peer = network(address);
        let mut under_way = self.under_way.lock().unwrap_or_else(PoisonError::into_inner);
        let count = under_way.entry(peer).or_default();
        if *count >= self.each_max {
            return None;
        }
        *count += 1;
        Some(Guest { peer, under_way: Arc::clone(&self.under_way) })
    }
}

impl Drop for Guest {
    fn drop(&mut self) {
        let mut under_way = self.under_way.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(count) = under_way.get_mut(&self.peer) {
            *count -= 1;
            if *count == 0 {
                under_way.remove(&self.peer);
            }
        }
    }
}

/// One customer of an IPv6 provider has a network of at least 64 bits.
pub(super) fn network(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => {
            Ipv6Addr::from_bits(address.to_bits() & !u128::from(u64::MAX)).into()
        }
        v4 => v4,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_peer_has_its_share_and_gives_it_back() {
        let peers = Peers::new(2);
        let (one, other): (IpAddr, IpAddr) =
            ("192.0.2.1".parse().unwrap(), "192.0.2.2".parse().unwrap());
        let (first, _second) = (peers.enter(one).unwrap(), peers.enter(one).unwrap());
        assert!(peers.enter(one).is_none());
        assert!(peers.enter(other).is_some(), "another peer is not affected");
        drop(first);
        let again = peers.enter(one);
        assert!(again.is_some() && peers.enter(one).is_none());
    }

    #[test]
    fn peers_that_left_take_no_memory() {
        let peers = Peers::new(0);
        assert!(peers.enter("192.0.2.1".parse().unwrap()).is_none());
        let peers = Peers::new(1);
        drop(peers.enter("192.0.2.1".parse().unwrap()));
        assert!(peers.under_way.lock().unwrap().is_empty());
    }

    #[test]
    fn an_ipv6_network_is_one_peer() {
        let parse = |text: &str| network(text.parse().unwrap());
        assert_eq!(parse("2001:db8:1:2::1"), parse("2001:db8:1:2:ffff::2"));
        assert_ne!(parse("2001:db8:1:2::1"), parse("2001:db8:1:3::1"));
        assert_eq!(parse("::ffff:192.0.2.1"), parse("192.0.2.1"));
        assert_ne!(parse("192.0.2.1"), parse("192.0.2.2"));
    }
}
