//! What one person or service account may take of the service. Each node counts requests by itself.

use std::{
    collections::HashMap,
    num::{NonZeroU32, NonZeroUsize},
    sync::{Arc, Mutex, PoisonError, RwLock, Weak},
    time::{Duration, Instant},
};

use attestry_proof::{hash::Hash, key::Thumbprint};
use governor::{DefaultKeyedRateLimiter, Quota, RateLimiter, clock::Clock as _};
use lru::LruCache;
use tokio::{
    runtime::Handle,
    sync::{OwnedSemaphorePermit, Semaphore},
};

pub use super::refusal::{RATE_RULE, STORAGE_RULE};
use super::{Kernel, authorize::Action, limiter::WAIT_MAX, refusal::Refusal};
use crate::ServiceError;

/// Unsigned submissions that one key may have, unless the operator sets another quota.
pub(crate) const DRAFTS_DEFAULT: u32 = 64;
/// Seconds' worth of requests that may come at once.
const BURST_SECONDS: NonZeroU32 = NonZeroU32::new(10).unwrap(); // Checked when compiling.
/// A request that is this close to its turn waits for it, so that a bulk transfer slows down and does not fail.
const THROTTLE_MAX: Duration = Duration::from_millis(250);
/// Requests of one holder that are served at once: half of the packs that can be streamed.
const CONCURRENT_MAX: usize = 32;
/// Reads of one holder that are computed at once.
const READS_MAX: usize = 2;
/// A read that queued and then took longer than this keeps its place for [`REST_FACTOR`] times as long again.
const COSTLY_FROM: Duration = Duration::from_millis(20);
const REST_FACTOR: u32 = 8;
const REST_MAX: Duration = Duration::from_secs(2);
/// Holders that are remembered.
const HOLDERS_KEPT: NonZeroUsize = NonZeroUsize::new(16_384).unwrap(); // Checked when compiling.
/// How long a count of stored bytes is added to before the ledger is asked again.
const USAGE_SECONDS: i64 = 30;

/// The limits. `None` is no limit.
#[derive(Clone, Copy, Debug)]
pub struct Quotas {
    /// Requests and statements per second. With it, concurrent requests are limited too.
    pub requests_per_second: Option<NonZeroU32>,
    /// Bytes of stored files.
    pub stored_bytes: Option<u64>,
    /// A contractor's submissions without a statement.
    pub drafts: u32,
    /// A service account's unsigned drafts.
    pub portal_drafts: Option<u64>,
}

impl Default for Quotas {
    fn default() -> Self {
        let drafts = DRAFTS_DEFAULT;
        Self { requests_per_second: None, stored_bytes: None, drafts, portal_drafts: None }
    }
}

/// Who is counted: a mailbox, in whichever programs and under whichever keys, or a service account. Never stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Holder(pub(crate) Hash);

impl Holder {
    pub(crate) fn new(kind: &str, name: &[u8]) -> Self {
        Self(Hash::of_parts(&[kind.as_bytes(), b"\n", name]))
    }
}

/// A place among a holder's concurrent requests.
#[derive(Debug)]
pub struct InFlight {
    _permit: OwnedSemaphorePermit,
    turn: Mutex<Option<Turn>>,
}

impl InFlight {
    /// The answer is ready, so the holder's next read may begin while this one is still being sent.
    pub fn answered(&self) {
        self.turn.lock().unwrap_or_else(PoisonError::into_inner).take();
    }
}

/// A place among the reads that are being computed. Reads differ a thousandfold in cost, so their number bounds no work.
#[derive(Debug)]
struct Turn {
    permit: Option<OwnedSemaphorePermit>,
    /// When it began, if it had to queue behind its holder's other reads.
    queued: Option<Instant>,
}

impl Drop for Turn {
    fn drop(&mut self) {
        let took = self.queued.map(|began| began.elapsed()).filter(|took| *took > COSTLY_FROM);
        if let (Some(took), Ok(runtime)) = (took, Handle::try_current()) {
            let permit = self.permit.take();
            runtime.spawn(async move {
                tokio::time::sleep((took * REST_FACTOR).min(REST_MAX)).await;
                drop(permit);
            });
        }
    }
}

/// What one holder's requests wait for.
#[derive(Default)]
struct Places {
    requests: Weak<Semaphore>,
    reads: Weak<Semaphore>,
}

fn shared(known: &mut Weak<Semaphore>, permits: usize) -> Arc<Semaphore> {
    let places = known.upgrade().unwrap_or_else(|| Arc::new(Semaphore::new(permits)));
    *known = Arc::downgrade(&places);
    places
}

pub(crate) struct Meters {
    limits: RwLock<(Quotas, Option<Arc<DefaultKeyedRateLimiter<Holder>>>)>,
    pub(crate) holders: Mutex<LruCache<Thumbprint, Holder>>,
    in_flight: Mutex<HashMap<Holder, Places>>,
    /// Stored bytes, and when the ledger was asked.
    usage: Mutex<LruCache<Holder, (u64, i64)>>,
}

impl Meters {
    pub(super) fn new() -> Self {
        let (mut holders, mut usage) = (LruCache::unbounded(), LruCache::unbounded());
        holders.resize(HOLDERS_KEPT);
        usage.resize(HOLDERS_KEPT);
        let (holders, usage) = (Mutex::new(holders), Mutex::new(usage));
        Self { limits: RwLock::default(), holders, in_flight: Mutex::default(), usage }
    }
}

impl Kernel {
    pub(crate) fn set_quotas(&self, quotas: Quotas) {
        let limiter = quotas.requests_per_second.map(|rate| {
            Arc::new(RateLimiter::keyed(
                Quota::per_second(rate).allow_burst(rate.saturating_mul(BURST_SECONDS)),
            ))
        });
        *self.meters.limits.write().unwrap_or_else(PoisonError::into_inner) = (quotas, limiter);
    }

    pub(crate) fn quotas(&self) -> Quotas {
        self.meters.limits.read().unwrap_or_else(PoisonError::into_inner).0
    }

    pub(crate) fn over_quota(&self, rule: &str, says: String) -> ServiceError {
        let (bundle, rules) = (self.policies().digest(), vec![rule.to_owned()]);
        ServiceError::Forbidden(Box::new(Refusal { action: Action::Upload, bundle, rules, says }))
    }

    /// Counts one request or statement.
    pub(crate) async fn count_request(&self, holder: Holder) -> Result<(), ServiceError> {
        let (quotas, limiter) =
            self.meters.limits.read().unwrap_or_else(PoisonError::into_inner).clone();
        let (Some(limiter), Some(rate)) = (limiter, quotas.requests_per_second) else {
            return Ok(());
        };
        let is_admitted = match limiter.check_key(&holder) {
            Ok(()) => true,
            Err(until) => {
                until.wait_time_from(limiter.clock().now()) <= THROTTLE_MAX
                    && tokio::time::timeout(THROTTLE_MAX * 2, limiter.until_key_ready(&holder))
                        .await
                        .is_ok()
            }
        };
        if is_admitted {
            return Ok(());
        }
        let says = format!(
            "you are over your limit of {rate} requests a second; nothing was done, so slow down and try again"
        );
        Err(self.over_quota(RATE_RULE, says))
    }

    /// Counts a request, and waits until fewer than [`CONCURRENT_MAX`] of the holder's are being served.
    pub(crate) async fn admit_request(
        &self,
        holder: Holder,
        is_read: bool,
    ) -> Result<InFlight, ServiceError> {
        self.count_request(holder).await?;
        let (requests, reads) = {
            let mut all = self.meters.in_flight.lock().unwrap_or_else(PoisonError::into_inner);
            if all.len() > HOLDERS_KEPT.get() {
                all.retain(|_, it| it.requests.strong_count() + it.reads.strong_count() > 0);
            }
            let known = all.entry(holder).or_default();
            (
                shared(&mut known.requests, CONCURRENT_MAX),
                is_read.then(|| shared(&mut known.reads, READS_MAX)),
            )
        };
        let admitted = async {
            let mut turn = None;
            if let Some(reads) = reads {
                let is_queued = reads.available_permits() == 0;
                let permit = Some(reads.acquire_owned().await.ok()?);
                turn = Some(Turn { permit, queued: is_queued.then(Instant::now) });
            }
            Some(InFlight { _permit: requests.acquire_owned().await.ok()?, turn: Mutex::new(turn) })
        };
        tokio::time::timeout(WAIT_MAX, admitted).await.ok().flatten().ok_or_else(|| {
            let says = "too many of your requests are still being served; wait for some to finish";
            self.over_quota(RATE_RULE, says.to_owned())
        })
    }

    /// Refuses bytes that would take a holder past the limit. `stored` asks the ledger, and is awaited only if the
    /// running count is old or too high.
    pub(crate) async fn count_storage(
        &self,
        holder: Holder,
        bytes: u64,
        stored: impl Future<Output = Result<u64, ServiceError>>,
    ) -> Result<(), ServiceError> {
        let (Some(limit), now) = (self.quotas().stored_bytes, self.now()) else { return Ok(()) };
        let usage = || self.meters.usage.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((used, at)) = usage().get_mut(&holder)
            && now - *at < USAGE_SECONDS
            && used.saturating_add(bytes) <= limit
        {
            *used += bytes;
            return Ok(());
        }
        let used = stored.await?;
        if used.saturating_add(bytes) <= limit {
            usage().put(holder, (used + bytes, now));
            return Ok(());
        }
        #[expect(clippy::cast_precision_loss, reason = "only shown")]
        let mib = |bytes: u64| bytes as f64 / f64::from(1 << 20);
        let says = format!(
            "you store {:.1} MiB, and {:.1} MiB more would exceed your limit of {} MiB; send less, or ask the \
             operator to raise the limit",
            mib(used),
            mib(bytes),
            mib(limit)
        );
        Err(self.over_quota(STORAGE_RULE, says))
    }
}
