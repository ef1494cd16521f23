//! Opening a log: genesis for a new one, recovery for every other. Both end in the step that ends
//! each batch.

use std::sync::{Arc, RwLock};

use attestry_platform::{
    clock::Clock,
    entropy::Entropy,
    keys::{LogSigners, SignError},
};
use attestry_proof::{
    log::{
        note::{KeyKind, VerifierKey, VerifierKeyError},
        tile::{TileError, TileSet, root_tiles},
    },
    payload::{Payload, succession::Lineage},
    size::{LeafIndex, TreeSize},
};
use attestry_store::ledger::{
    AppendError, Candidate, Head, Ledger, Outcome, StoreError, StoredPayload,
};
use tokio::sync::{mpsc, watch};
use uuid::Uuid;

use super::{
    Acknowledged, Log, LogError, QUEUE_ENTRIES, Shared, Stopped, publisher, sequencer, sign_root,
};
use crate::guard::{Guard, GuardError};

/// What a log is made of.
pub struct Open {
    /// Its name in entry 0. After a succession, the log runs under the successor's.
    pub origin: String,
    /// Where entries are kept.
    pub ledger: Arc<dyn Ledger>,
    /// What remembers the head apart from the ledger.
    pub guard: Arc<dyn Guard>,
    /// Its keys.
    pub signers: LogSigners,
    /// Time of batches.
    pub clock: Arc<dyn Clock>,
    /// Names of batches.
    pub entropy: Arc<dyn Entropy>,
}

/// Why a log does not open.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// The guard cannot be used.
    #[error(transparent)]
    Guard(#[from] GuardError),
    /// The ledger cannot be used.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The database is older than the guard.
    #[error(
        "rollback: the guard has recorded {remembered} entries, but the database holds {found}. \
         The database was restored from an old copy, and serving it would sign a second root for \
         a size that is already signed. Restore a newer copy of the database, or continue under a \
         new origin with `attestry restore`"
    )]
    Rollback {
        /// Entries the guard remembers.
        remembered: TreeSize,
        /// Entries in the database.
        found: TreeSize,
    },
    /// The database has another history than the guard.
    #[error(
        "fork: at {size} entries the guard has recorded a different root than the database \
         gives. These are two histories; find out which one was published"
    )]
    Fork {
        /// Size at which they differ.
        size: TreeSize,
    },
    /// The guard is gone.
    #[error(
        "missing guard: the database holds {found} entries, but there is no record of its head. \
         Point --guard at the directory that was used before, or continue under a new origin with \
         `attestry restore`"
    )]
    MissingGuard {
        /// Entries in the database.
        found: TreeSize,
    },
    /// A key is not the one that genesis names.
    #[error(
        "the {which} key is not the one that this log names; restore the log's own \
         key. Receipts and checkpoints signed with another key could not be verified"
    )]
    OtherKey {
        /// Which of the log's keys.
        which: &'static str,
    },
    /// Entry 0 does not introduce a log.
    #[error("entry 0 of the database is not a genesis entry; run: attestry fsck")]
    NoGenesis,
    /// Tiles, entries and head do not fit each other.
    #[error("the stored tree of {size} entries does not match its root; run: attestry fsck")]
    Inconsistent {
        /// Size of the stored tree.
        size: TreeSize,
    },
    /// Tiles that the check needs are not there.
    #[error("the stored tree cannot be read: {0}; run: attestry fsck")]
    Tiles(#[from] TileError),
    /// The first batch was refused.
    #[error("the first entries of a new log could not be written: {0}")]
    Genesis(#[from] AppendError),
    /// The first batch lost to another process.
    #[error("another process wrote the first entries of this log; start again")]
    GenesisRace,
    /// The head could not be signed.
    #[error(transparent)]
    Sign(#[from] SignError),
    /// The name cannot be that of a log.
    #[error(
        "{origin:?} is not a valid log name: {reason}; use a name such as log.example.com/attestry"
    )]
    Origin {
        /// The name.
        origin: String,
        /// What is wrong with it.
        reason: VerifierKeyError,
    },
    /// The sequencer cannot have a thread of its own.
    #[error("cannot start the sequencer thread: {0}")]
    Thread(#[source] std::io::Error),
    /// The log stopped while opening.
    #[error(transparent)]
    Stopped(#[from] Stopped),
}

impl Open {
    /// Opens the log. `genesis` makes the first batch if there is none yet; it needs at least two
    /// entries, so that no receipt is ever for a tree of one, whose inclusion path would be empty.
    ///
    /// # Errors
    /// See [`OpenError`]; each says what is wrong and which side is to be believed.
    pub async fn run(mut self, genesis: impl FnOnce() -> Vec<Candidate>) -> Result<Log, OpenError> {
        let note_key = self.note_key()?;
        let remembered = self.guard.read()?;
        let head = match (self.ledger.head().await?, remembered) {
            (None, None) => self.write_genesis(genesis()).await?,
            (None, Some(remembered)) => {
                return Err(OpenError::Rollback {
                    remembered: remembered.size,
                    found: TreeSize(0),
                });
            }
            (Some(head), None) => self.unacknowledged_genesis(head).await?,
            (Some(head), Some(remembered)) => {
                self.compare(head, remembered).await?;
                head
            }
        };
        self.check_edge(head).await?;
        let lineage = crate::lineage::read(&*self.ledger).await?;
        let replacement = lineage.successions().iter().rfind(|it| it.new_keys().is_some());
        match replacement {
            None => self.check_keys(LeafIndex(0), &note_key).await?,
            Some(succession) => {
                self.origin = succession.new_origin().to_owned();
                self.check_keys(LeafIndex(succession.size), &self.note_key()?).await?;
            }
        }
        self.origin = lineage.current(&self.origin).to_owned();
        self.start(head, lineage).await
    }

    fn note_key(&self) -> Result<VerifierKey, OpenError> {
        VerifierKey::new(&self.origin, KeyKind::Ed25519, self.signers.note.public_key())
            .map_err(|reason| OpenError::Origin { origin: self.origin.clone(), reason })
    }

    async fn write_genesis(&self, candidates: Vec<Candidate>) -> Result<Head, OpenError> {
        self.guard.arm()?;
        let mut name = [0; 16];
        self.entropy.fill(&mut name);
        let batch: Uuid = uuid::Builder::from_random_bytes(name).into_uuid();
        let at_ms = self.clock.now().timestamp_millis();
        let appended = self.ledger.append_batch(batch, at_ms, &candidates).await?;
        let all_new =
            appended.outcomes.iter().all(|outcome| matches!(outcome, Outcome::Appended(_)));
        if all_new { Ok(appended.head) } else { Err(OpenError::GenesisRace) }
    }

    /// The first batch was committed, but the process died before the guard knew: nobody was told
    /// of it either.
    async fn unacknowledged_genesis(&self, head: Head) -> Result<Head, OpenError> {
        let batches = self.ledger.batches_after(TreeSize(0), 2).await?;
        let only_genesis =
            batches.len() == 1 && batches[0].size == head.size && self.guard.is_armed();
        if only_genesis { Ok(head) } else { Err(OpenError::MissingGuard { found: head.size }) }
    }

    async fn compare(&self, head: Head, remembered: Head) -> Result<(), OpenError> {
        if head.size < remembered.size {
            return Err(OpenError::Rollback { remembered: remembered.size, found: head.size });
        }
        let mut tiles = TileSet::new();
        for tile in root_tiles(remembered.size) {
            if let Some(bytes) = self.ledger.tile(tile).await? {
                tiles.insert(tile, &bytes)?;
            }
        }
        if tiles.root(remembered.size)? == remembered.root {
            Ok(())
        } else {
            Err(OpenError::Fork { size: remembered.size })
        }
    }

    async fn check_edge(&self, head: Head) -> Result<(), OpenError> {
        let edge = self.ledger.edge().await?;
        if edge.size() > head.size && self.guard.is_shared() {
            // Another node has appended since the head was read.
            return self.compare(head, head).await;
        }
        if edge.size() == head.size && edge.root() == head.root {
            Ok(())
        } else {
            Err(OpenError::Inconsistent { size: head.size })
        }
    }

    /// The keys in hand are those that the genesis entry at this position names.
    async fn check_keys(
        &self,
        genesis: LeafIndex,
        note_key: &VerifierKey,
    ) -> Result<(), OpenError> {
        let Some((_, StoredPayload::Public(bytes))) = self.ledger.payload(genesis).await? else {
            return Err(OpenError::NoGenesis);
        };
        let Ok(Payload::Genesis(genesis)) = Payload::parse(&bytes, false) else {
            return Err(OpenError::NoGenesis);
        };
        let named = genesis.body();
        let (receipt, service) =
            (self.signers.receipt.public_key(), self.signers.service.public_key());
        for (which, same) in [
            ("note", named.note_vkey.as_str() == note_key.to_string()),
            ("receipt", named.receipt_key.public_key.0 == receipt),
            ("service", named.service_key.public_key.0 == service),
        ] {
            if !same {
                return Err(OpenError::OtherKey { which });
            }
        }
        Ok(())
    }

    async fn start(self, head: Head, lineage: Lineage) -> Result<Log, OpenError> {
        let note_key = self.note_key()?;
        let signature = Arc::new(sign_root(&self.signers, &self.origin, head)?);
        let (head_changed, heads) = watch::channel(head.size);
        let shared = Arc::new(Shared {
            origin: self.origin,
            note_key,
            lineage,
            history: Default::default(),
            tile_cache: Default::default(),
            ledger: self.ledger,
            guard: self.guard,
            signers: self.signers,
            clock: self.clock,
            entropy: self.entropy,
            acknowledged: RwLock::new(Arc::new(Acknowledged { head, signature })),
            head_changed,
            stopped: RwLock::new(None),
        });
        shared.acknowledge(head, None).await.map_err(|error| match error {
            LogError::Stopped(reason) => OpenError::Stopped(reason),
            LogError::Store(error) => OpenError::Store(error),
            other => Stopped::Guard(other.to_string()).into(),
        })?;
        if let Some(fence) = shared.ledger.fence() {
            fence.anchor_to(Arc::downgrade(&shared) as _);
        }
        let checkpoints = watch::Sender::new(Arc::new(publisher::sign(&shared, head)?));
        let (queue, waiting) = mpsc::channel(QUEUE_ENTRIES);
        let sequencer = sequencer::start(&shared, waiting).map_err(OpenError::Thread)?;
        let publisher =
            tokio::spawn(publisher::run(Arc::downgrade(&shared), heads, checkpoints.clone()));
        Ok(Log { shared, queue, checkpoints, sequencer, publisher })
    }
}
