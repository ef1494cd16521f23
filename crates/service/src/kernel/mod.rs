//! What every domain shares: the log, ledger and vault, authorization and policies.

pub mod access;
pub mod archive;
pub(crate) mod arrivals;
pub mod authorize;
pub(crate) mod case_access;
pub(crate) mod clauses;
mod cluster;
pub(crate) mod destruction;
mod events;
pub mod explain;
mod facade;
pub(crate) mod format;
pub mod genesis;
#[doc(hidden)]
pub mod health;
pub(crate) mod judgement;
mod keys;
pub(crate) mod limiter;
pub mod own_ids;
pub(crate) mod parallel;
pub(crate) mod person;
pub(crate) mod pieces;
pub mod policies;
#[doc(hidden)]
pub mod quotas;
pub mod read;
pub(crate) mod records;
pub(crate) mod refusal;
#[doc(hidden)]
pub mod restrictions;
pub(crate) mod safeguards;
pub mod sealing;
#[doc(hidden)]
pub mod security;
pub(crate) mod setback;
pub mod state;
pub(crate) mod statements;
pub(crate) mod sync;

use std::{
    num::NonZeroUsize,
    sync::{Arc, RwLock, atomic::AtomicU64},
};

use attestry_log::Log;
use attestry_platform::{clock::Clock, entropy::Entropy, opaque::Opaque};
use attestry_proof::{hash::Hash, key::Thumbprint};
use attestry_store::{full::FullLedger, ledger::KeyRecord};
use attestry_vault::Vault;
use lru::LruCache;
use tokio_util::sync::CancellationToken;

use self::{limiter::Limiter, policies::Policies, sync::Mutex};

/// The size of the cache of signing keys. A batch's transaction detects a stale entry.
const KEYS_CACHED: NonZeroUsize = NonZeroUsize::new(4096).unwrap();

/// The shared kernel. It depends on no domain.
#[doc(hidden)]
pub struct Kernel {
    pub(crate) log: Log,
    pub(crate) ledger: FullLedger,
    pub(crate) vault: Vault,
    pub(crate) clock: Arc<dyn Clock>,
    pub(crate) entropy: Arc<dyn Entropy>,
    /// Cancelled once no further job run may begin.
    pub(crate) closing: CancellationToken,
    /// Packs and releases being streamed; each holds a thread.
    pub(crate) streams: Limiter,
    /// The same for anonymous download links, so that they cannot starve signed-in users.
    pub(crate) link_streams: Limiter,
    /// Downloads that keep decrypted files in memory before their turn.
    pub(crate) read_ahead: Limiter,
    pub(crate) health: health::Health,
    policies: Opaque<RwLock<Arc<Policies>>>,
    policy_version: AtomicU64,
    public_entries: bool,
    keys: Mutex<LruCache<Thumbprint, Arc<KeyRecord>>>,
    /// How often a key was evicted from the cache.
    keys_forgotten: AtomicU64,
    /// See [`Self::apart_from_holds`].
    placing_hold: tokio::sync::Mutex<()>,
    cluster: cluster::Cluster,
    events: events::Events,
    format: format::State,
    journal_index: Opaque<safeguards::index::JournalIndex>,
    pub(crate) restrictions: Opaque<restrictions::Restrictions>,
    pub(crate) meters: quotas::Meters,
    /// The name of the organization that runs the service.
    pub(crate) operator: Mutex<Option<String>>,
    /// Where security events go, if anywhere.
    security: std::sync::OnceLock<security::Stream>,
}

impl Kernel {
    pub(crate) fn new(
        log: Log,
        ledger: FullLedger,
        vault: Vault,
        policies: Arc<Policies>,
        clock: Arc<dyn Clock>,
        entropy: Arc<dyn Entropy>,
        public_entries: bool,
    ) -> Arc<Self> {
        let kernel = Arc::new(Self {
            log,
            ledger,
            vault,
            clock,
            entropy,
            closing: CancellationToken::new(),
            streams: Limiter::new(64),
            link_streams: Limiter::new(16),
            read_ahead: Limiter::new(4),
            health: health::Health::default(),
            policies: Opaque::new(RwLock::new(policies)),
            policy_version: AtomicU64::new(0),
            public_entries,
            keys: Mutex::new(LruCache::new(KEYS_CACHED)),
            keys_forgotten: AtomicU64::new(0),
            placing_hold: tokio::sync::Mutex::default(),
            cluster: cluster::Cluster::new(),
            events: events::Events::default(),
            format: format::State::new(),
            journal_index: Opaque::new(safeguards::index::JournalIndex::default()),
            restrictions: Opaque::new(restrictions::Restrictions::new()),
            meters: quotas::Meters::new(),
            operator: Mutex::new(None),
            security: std::sync::OnceLock::new(),
        });
        if let Some(fence) = kernel.ledger.fence() {
            // An entry encrypted under a cached key that the server lacks could never be read again.
            let kernel = Arc::downgrade(&kernel);
            fence.on_new_server(move || {
                kernel.upgrade().iter().for_each(|it| it.vault.forget_keys())
            });
        }
        kernel
    }

    /// Unix seconds.
    pub(crate) fn now(&self) -> i64 {
        self.clock.now().timestamp()
    }

    /// Fresh random bytes.
    pub(crate) fn random<const N: usize>(&self) -> [u8; N] {
        let mut bytes = [0; N];
        self.entropy.fill(&mut bytes);
        bytes
    }

    /// Whether a job that works through a list should stop between items.
    pub(crate) fn is_closing(&self) -> bool {
        self.closing.is_cancelled()
    }

    /// The SHA-256 hash of an invitation code. The code itself is not stored.
    pub(crate) fn code_digest(code: &str) -> Hash {
        Hash::of_parts(&[b"attestry/invitation/v1", code.as_bytes()])
    }
}
