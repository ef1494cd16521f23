//! Publishes the acknowledged head as a checkpoint, at most once a second.

use std::{
    sync::{Arc, Weak},
    time::Duration,
};

use attestry_platform::keys::SignError;
use attestry_proof::{
    log::{
        checkpoint::Checkpoint,
        note::{KeyKind, Note, NoteSignature, VerifierKey},
    },
    size::TreeSize,
};
use attestry_store::ledger::Head;
use tokio::sync::watch;

use super::{Log, Shared};

/// Time between two checkpoints.
const CHECKPOINT_INTERVAL: Duration = Duration::from_secs(1);

/// A signed checkpoint (C2SP tlog-checkpoint).
#[derive(Clone, Debug)]
pub struct Published {
    /// The head it states.
    pub head: Head,
    /// The signed note.
    pub note: Vec<u8>,
    /// When it was signed, Unix seconds.
    pub signed_at: i64,
}

/// Signs a head as a checkpoint.
pub(super) fn sign(shared: &Shared, head: Head) -> Result<Published, SignError> {
    let (message, finish) = prepare(shared, head)?;
    finish(shared.signers.note.sign(&message)?)
}

/// The same, so that a key service can sign it together with others.
pub(super) async fn sign_async(shared: &Shared, head: Head) -> Result<Published, SignError> {
    let (message, finish) = prepare(shared, head)?;
    finish(shared.signers.note.sign_async(&message).await?)
}

type Prepared<F> = Result<(Vec<u8>, F), SignError>;

/// The message to sign, and what makes a checkpoint of its signature.
fn prepare(
    shared: &Shared,
    head: Head,
) -> Prepared<impl FnOnce([u8; 64]) -> Result<Published, SignError>> {
    let impossible = |reason: String| SignError { reason };
    // A size from before a succession keeps the origin that it had.
    let origin = shared.lineage.origin_at(&shared.origin, head.size.0);
    let key = VerifierKey::new(origin, KeyKind::Ed25519, *shared.note_key.public_key())
        .map_err(|e| impossible(e.to_string()))?;
    let checkpoint =
        Checkpoint::new(origin, head.size, head.root).map_err(|e| impossible(e.to_string()))?;
    let text = checkpoint.text().map_err(|e| impossible(e.to_string()))?;
    Ok((text.to_be_signed().to_vec(), move |signature| {
        let line = NoteSignature::by(&key, &signature).map_err(|e| impossible(e.to_string()))?;
        let note = Note::new(text, vec![line]).map_err(|e| impossible(e.to_string()))?;
        Ok(Published { head, note: note.to_bytes(), signed_at: shared.clock.now().timestamp() })
    }))
}

/// Runs until the log is dropped. `shared` owns the sender of `heads`, so a strong reference would keep the guard locked forever.
pub(super) async fn run(
    shared: Weak<Shared>,
    mut heads: watch::Receiver<TreeSize>,
    published: watch::Sender<Arc<Published>>,
) {
    while heads.changed().await.is_ok() {
        // Receipts do not need checkpoints, so a signer that fails holds up nothing else and is asked again.
        while let Some(Err(error)) = shared.upgrade().map(|shared| publish(&shared, &published)) {
            tracing::error!(%error, "a checkpoint could not be signed; will retry");
            tokio::time::sleep(CHECKPOINT_INTERVAL).await;
        }
        tokio::time::sleep(CHECKPOINT_INTERVAL).await;
    }
}

/// Signs the acknowledged head, if that is newer than what was published.
pub(super) fn publish(
    shared: &Shared,
    published: &watch::Sender<Arc<Published>>,
) -> Result<(), SignError> {
    let head = shared.acknowledged().head;
    if head.size > published.borrow().head.size {
        let signed = Arc::new(sign(shared, head)?);
        // Requests publish too, and one with a newer head may have come first.
        published.send_if_modified(|newest| {
            let is_newer = head.size > newest.head.size;
            if is_newer {
                *newest = signed;
            }
            is_newer
        });
    }
    Ok(())
}

impl Log {
    /// The newest checkpoint.
    #[must_use]
    pub fn checkpoint(&self) -> Arc<Published> {
        Arc::clone(&self.checkpoints.borrow())
    }

    /// The first checkpoint that covers more than `size` entries; waits for it.
    pub async fn checkpoint_beyond(&self, size: TreeSize) -> Arc<Published> {
        let mut published = self.checkpoints.subscribe();
        match published.wait_for(|checkpoint| checkpoint.head.size > size).await {
            Ok(checkpoint) => Arc::clone(&checkpoint),
            Err(_) => self.checkpoint(),
        }
    }

    /// The vkey under which checkpoints verify (C2SP signed-note).
    #[must_use]
    pub fn verifier_key(&self) -> &VerifierKey {
        &self.shared.note_key
    }
}
