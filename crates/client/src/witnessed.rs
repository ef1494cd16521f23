//! Checkpoints for whoever demands witnesses. Those sign from time to time, so what was just logged is waited for.

use std::time::{Duration, Instant};

use attestry_api::transparency::cosignatures::CosignedCheckpoint;
use attestry_proof::{
    log::trust::{TrustError, TrustPolicy},
    size::TreeSize,
};

use crate::{Client, failure::Failure, pin::Pin};

/// Cosigned checkpoints that are tried: some may lack the witnesses that are demanded.
const CHECKPOINTS_TRIED: usize = 10;
/// Three of the usual intervals, after which the service calls a witness late.
const PATIENCE: Duration = Duration::from_secs(180);
const LOOK_EVERY: Duration = Duration::from_secs(1);

impl Client {
    /// Calls `listener` whenever a request starts to wait for witnesses, which can take minutes.
    #[must_use]
    pub fn on_witness_wait(self, listener: fn()) -> Self {
        Self { witness_listener: Some(listener), ..self }
    }

    /// The newest checkpoint of at least `size` entries that meets a policy: the witnesses that one demands may
    /// not have signed the newest yet. If none does, the newest, for whoever judges it to say why.
    ///
    /// # Errors
    /// As [`Client::about`].
    pub async fn checkpoint_for(
        &self,
        policy: &TrustPolicy,
        size: TreeSize,
    ) -> Result<Vec<u8>, Failure> {
        let newest = self.checkpoint().await?;
        if !matches!(policy.evaluate(&newest), Err(TrustError::QuorumNotMet { .. })) {
            return Ok(newest);
        }
        let cosigned: Vec<CosignedCheckpoint> = self.get("/api/v1/cosignatures").await?;
        let sizes = cosigned.iter().map(|it| it.size).filter(|found| *found >= size.0);
        for found in sizes.take(CHECKPOINTS_TRIED) {
            let path = format!("/api/v1/cosignatures/{found}/checkpoint");
            let note = self.get_bytes(&path).await?;
            if policy.evaluate(&note).is_ok() {
                return Ok(note);
            }
        }
        Ok(newest)
    }

    /// Waits for a checkpoint of at least `size` entries with the witnesses that the pin demands, and answers with
    /// its size; `None` at once if it demands none.
    ///
    /// # Errors
    /// As [`Client::about`]; a checkpoint with any other fault; or witnesses that do not sign in time.
    pub async fn witnessed(&self, size: TreeSize) -> Result<Option<TreeSize>, Failure> {
        let policy = self.pin().ok().map(Pin::policy).filter(|it| it.asks_for_witnesses());
        let Some(policy) = policy else { return Ok(None) };
        let (end, mut listener) = (Instant::now() + PATIENCE, self.witness_listener);
        while Instant::now() < end {
            let judged = policy.evaluate(&self.checkpoint_for(policy, size).await?);
            match judged.map(|trusted| trusted.checkpoint().size()) {
                Ok(found) if found >= size => return Ok(Some(found)),
                Ok(_) | Err(TrustError::QuorumNotMet { .. }) => {}
                Err(error) => return Err(Failure::refused(format!("the checkpoint: {error}"))),
            }
            if let Some(listener) = listener.take() {
                listener();
            }
            tokio::time::sleep(LOOK_EVERY).await;
        }
        Err(Failure::service(format!(
            "the witnesses that your trust policy requires have not cosigned the first {size} \
             entries of the log within {} s. If you signed a statement, the service has accepted \
             it: do not sign it again, and contact the operator",
            PATIENCE.as_secs()
        )))
    }
}
