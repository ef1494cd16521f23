//! Finds out whether a running service uses a prefix.
//!
//! A bucket has no lock that ends with its holder. So a restore writes a challenge, and every service looks for one
//! regularly and overwrites it. That needs no clock, and no write while nothing asks.

use std::time::{Duration, Instant};

use object_store::{ObjectStoreExt as _, path::Path};

use super::Bucket;
use crate::RemoteError;

const OBJECT: &str = "probe-presence";
const CHALLENGE: &[u8] = b"Is a service using this prefix?\n";
const RESPONSE: &[u8] = b"A service is using this prefix.\n";
/// Long enough for a service to look three times.
const RESPONSE_WAIT: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(250);

#[doc(hidden)]
impl Bucket {
    /// How often a service calls [`Bucket::confirm_presence`].
    pub const PRESENCE_INTERVAL: Duration = Duration::from_secs(3);

    /// Answers a challenge, if there is one.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn confirm_presence(&self) -> Result<(), RemoteError> {
        if self.presence_is(CHALLENGE).await? {
            self.store.put(&Path::from(OBJECT), RESPONSE.into()).await?;
        }
        Ok(())
    }

    /// Whether a service answers a challenge. Without one, this takes ten seconds.
    ///
    /// # Errors
    /// See [`RemoteError`].
    pub async fn has_live_service(&self) -> Result<bool, RemoteError> {
        self.store.put(&Path::from(OBJECT), CHALLENGE.into()).await?;
        let asked_at = Instant::now();
        while asked_at.elapsed() < RESPONSE_WAIT {
            tokio::time::sleep(POLL).await;
            if self.presence_is(RESPONSE).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    async fn presence_is(&self, content: &[u8]) -> Result<bool, RemoteError> {
        match self.store.get(&Path::from(OBJECT)).await {
            Ok(found) => {
                Ok(found.meta.size == content.len() as u64 && found.bytes().await? == content)
            }
            Err(object_store::Error::NotFound { .. }) => Ok(false),
            Err(error) => Err(error.into()),
        }
    }
}
