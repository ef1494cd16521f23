//! Use cases, one file each. They speak in domain words; HTTP and the command line call the same
//! ones.

pub mod access;
pub mod agreements;
pub mod archive;
pub mod authorize;
pub mod beforehand;
pub mod cases;
mod clauses;
pub mod clear;
pub mod compare;
pub mod custodians;
pub mod custody;
mod destruction;
mod documents;
mod dossier;
pub mod drafts;
pub(crate) mod duplicates;
pub mod enroll;
pub mod envelopes;
pub mod erase;
pub mod error;
pub mod explain;
pub mod export;
mod fingerprint;
pub(crate) mod flags;
pub mod fsck;
pub mod genesis;
pub mod growth;
pub mod holds;
pub mod interview;
pub mod judge;
pub mod manifests;
pub mod members;
pub mod outbox;
pub mod own_ids;
mod persons;
mod pieces;
pub mod policies;
pub mod programs;
pub mod read;
pub mod recipients;
pub mod register;
pub mod releases;
pub mod retention;
pub mod review;
pub mod revoke;
pub mod rotate;
mod rounds;
pub mod scan;
pub mod sealing;
pub mod search;
pub mod sessions;
pub mod show;
pub mod sign_in;
pub mod state;
pub mod status;
pub mod storage;
pub mod tickets;
pub mod timestamps;
pub mod uses;
pub mod webhooks;
pub mod withdrawals;
pub mod witnesses;

use std::{
    collections::HashMap,
    num::NonZeroUsize,
    sync::{
        Arc, OnceLock, RwLock,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
};

use attestry_proof::{hash::Hash, key::Thumbprint, size::LeafIndex};
use attestry_scrub::ocr::Ocr;
use lru::LruCache;
use parking::Mutex;
use tokio_util::sync::CancellationToken;

pub use self::error::ServiceError;
use self::{policies::Policies, tickets::Tickets};
use crate::{
    clock::Clock,
    disk::Disk,
    entropy::Entropy,
    log::Log,
    raster::{OfficeProgram, PageDrawer},
    store::ledger::{KeyRecord, Ledger},
    vault::Vault,
    witness::Witness,
};

/// Keys kept at hand; a stale one is noticed inside the batch's transaction.
const KEYS_CACHED: NonZeroUsize = NonZeroUsize::new(4096).unwrap();

/// Everything a use case needs.
pub struct Service {
    pub(crate) log: Log,
    pub(crate) ledger: Arc<dyn Ledger>,
    pub(crate) vault: Vault,
    policies: RwLock<Arc<Policies>>,
    policy_version: AtomicU64,
    public_entries: bool,
    pub(crate) clock: Arc<dyn Clock>,
    pub(crate) entropy: Arc<dyn Entropy>,
    keys: Mutex<LruCache<Thumbprint, Arc<KeyRecord>>>,
    /// How often a key was forgotten.
    keys_forgotten: AtomicU64,
    challenges: Tickets<Thumbprint>,
    janitor: drafts::Janitor,
    /// Set once no further round may begin.
    closing: CancellationToken,
    /// Orders to erase that could not be carried out, and the Unix second of the next try.
    stuck_orders: Mutex<HashMap<LeafIndex, i64>>,
    /// Held while orders to erase are carried out, or one about a person is given.
    erasing: tokio::sync::Mutex<()>,
    /// Whether e-mail can be sent at all.
    has_mail_server: AtomicBool,
    /// Held by whoever changes what submissions are found by.
    searched: tokio::sync::Mutex<()>,
    /// Held by whoever notes what was done about a recipient.
    escalating: tokio::sync::Mutex<()>,
    /// Held while what is due is decided, each for a part of the submissions.
    deciding: [tokio::sync::Mutex<()>; 64],
    /// Public counts of cases, for a while.
    counted_cases: tokio::sync::Mutex<cases::Counted>,
    /// Whether submissions are scanned in the background.
    is_scanning: AtomicBool,
    /// What reads the text in pictures.
    pictures: Option<Arc<dyn Ocr>>,
    /// Where everything is kept.
    disk: Option<Disk>,
    /// Who is asked to cosign checkpoints.
    witnesses: OnceLock<Vec<Arc<Witness>>>,
    /// What they are shown.
    witness_round: witnesses::Round,
    /// What draws pages of PDF files.
    drawer: Option<PageDrawer>,
    /// What makes PDF files of Office documents.
    documents: Option<Arc<documents::Documents>>,
    /// Who looks at which file, and since when (Unix seconds).
    looks: Mutex<LruCache<show::Look, i64>>,
}

mod parking {
    //! A mutex that outlives a panic of its holder: what it protects is a cache.

    pub(super) struct Mutex<T>(std::sync::Mutex<T>);

    impl<T> Mutex<T> {
        pub(super) const fn new(value: T) -> Self {
            Self(std::sync::Mutex::new(value))
        }

        pub(super) fn lock(&self) -> std::sync::MutexGuard<'_, T> {
            self.0.lock().unwrap_or_else(std::sync::PoisonError::into_inner)
        }
    }
}

impl Service {
    /// Puts a service together; `public_entries` says whether entries are for everybody. Must run inside a tokio runtime: it cleans up after itself.
    #[must_use]
    pub fn new(
        log: Log,
        ledger: Arc<dyn Ledger>,
        vault: Vault,
        policies: Arc<Policies>,
        clock: Arc<dyn Clock>,
        entropy: Arc<dyn Entropy>,
        public_entries: bool,
    ) -> Self {
        let janitor =
            drafts::Janitor::start(Arc::clone(&ledger), vault.clone(), Arc::clone(&clock));
        Self {
            log,
            ledger,
            vault,
            policies: RwLock::new(policies),
            policy_version: AtomicU64::new(0),
            public_entries,
            clock,
            entropy,
            keys: Mutex::new(LruCache::new(KEYS_CACHED)),
            keys_forgotten: AtomicU64::new(0),
            challenges: sessions::challenges(),
            janitor,
            closing: CancellationToken::new(),
            stuck_orders: Mutex::new(HashMap::new()),
            erasing: tokio::sync::Mutex::new(()),
            has_mail_server: AtomicBool::new(false),
            searched: tokio::sync::Mutex::new(()),
            escalating: tokio::sync::Mutex::new(()),
            deciding: std::array::from_fn(|_| tokio::sync::Mutex::new(())),
            counted_cases: tokio::sync::Mutex::default(),
            is_scanning: AtomicBool::new(false),
            pictures: None,
            disk: None,
            witnesses: OnceLock::new(),
            witness_round: witnesses::Round::default(),
            drawer: None,
            documents: None,
            looks: Mutex::new(LruCache::new(show::LOOKS_MAX)),
        }
    }

    /// The same with something that reads the text in pictures.
    #[must_use]
    pub fn with_picture_reader(mut self, reader: Option<Arc<dyn Ocr>>) -> Self {
        self.pictures = reader;
        self
    }

    /// The same with something that draws pages of PDF files.
    #[must_use]
    pub fn with_page_drawer(mut self, drawer: Option<PageDrawer>) -> Self {
        self.drawer = drawer;
        self
    }

    /// The same with something that makes PDF files of Office documents.
    #[must_use]
    pub fn with_office_program(mut self, program: Option<OfficeProgram>) -> Self {
        self.documents = program.map(documents::Documents::new).map(Arc::new);
        self
    }

    /// The log.
    #[must_use]
    pub fn log(&self) -> &Log {
        &self.log
    }

    /// The vault.
    #[must_use]
    pub fn vault(&self) -> &Vault {
        &self.vault
    }

    /// The ledger.
    #[must_use]
    pub fn ledger(&self) -> &dyn Ledger {
        &*self.ledger
    }

    /// Unix seconds.
    #[must_use]
    pub fn now(&self) -> i64 {
        self.clock.now().timestamp()
    }

    /// Fresh random bytes.
    pub(crate) fn random<const N: usize>(&self) -> [u8; N] {
        let mut bytes = [0; N];
        self.entropy.fill(&mut bytes);
        bytes
    }

    /// The record of a key, from the cache or the ledger.
    ///
    /// # Errors
    /// [`ServiceError::UnknownKey`] or a failing store.
    pub async fn key(&self, thumbprint: Thumbprint) -> Result<Arc<KeyRecord>, ServiceError> {
        if let Some(record) = self.keys.lock().get(&thumbprint) {
            return Ok(Arc::clone(record));
        }
        let forgotten = self.keys_forgotten.load(Ordering::Acquire);
        let record =
            self.ledger.key(thumbprint).await?.ok_or(ServiceError::UnknownKey { thumbprint })?;
        let record = Arc::new(record);
        let mut keys = self.keys.lock();
        // What was read before somebody forgot a key may be what they forgot.
        if self.keys_forgotten.load(Ordering::Acquire) == forgotten {
            keys.put(thumbprint, Arc::clone(&record));
        }
        Ok(record)
    }

    /// As [`Service::key`], but refuses a revoked one.
    ///
    /// # Errors
    /// [`ServiceError::RevokedKey`] and those of [`Service::key`].
    pub async fn valid_key(&self, thumbprint: Thumbprint) -> Result<Arc<KeyRecord>, ServiceError> {
        let record = self.key(thumbprint).await?;
        match record.revoked {
            Some(at) => Err(ServiceError::RevokedKey { thumbprint, at }),
            None => Ok(record),
        }
    }

    pub(crate) fn forget_key(&self, thumbprint: Thumbprint) {
        let mut keys = self.keys.lock();
        self.keys_forgotten.fetch_add(1, Ordering::AcqRel);
        keys.pop(&thumbprint);
    }

    /// Finishes what is queued and lets go of the log.
    pub async fn close(self) {
        self.janitor.stop().await;
        self.log.close().await;
    }

    /// SHA-256 of an invitation code: all that is kept of it.
    pub(crate) fn code_digest(code: &str) -> Hash {
        Hash::of_parts(&[b"attestry/invitation/v1", code.as_bytes()])
    }
}
