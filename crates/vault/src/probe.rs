//! Health checks of the object store and the key service. They change no content and no key.

use std::time::Duration;

use object_store::{ObjectStoreExt as _, path::Path};
use tokio::time::timeout;

use super::{DataKey, KekError, Vault};

/// Outside `objects/`, where nothing takes it for content.
const OBJECT: &str = "probe-health";
const KEY_ID: &[u8] = b"probe";
const KEYRING_WAIT_MAX: Duration = Duration::from_secs(1);

#[doc(hidden)]
impl Vault {
    /// Checks that the object store answers and, given `filler`, that it stores that.
    ///
    /// # Errors
    /// What the store reported.
    pub async fn probe_objects(&self, filler: Option<Vec<u8>>) -> Result<(), object_store::Error> {
        let (store, name) = (&self.parts().objects, Path::from(OBJECT));
        let Some(filler) = filler else {
            return match store.get(&name).await {
                Ok(_) | Err(object_store::Error::NotFound { .. }) => Ok(()),
                Err(error) => Err(error),
            };
        };
        store.put(&name, filler.into()).await?;
        // Another node may be probing too.
        let _left_to_the_next_probe = store.delete(&name).await;
        Ok(())
    }

    /// Checks that the key service answers and, if `with_use` is set, that it wraps and unwraps a key and still has the
    /// one that the keyring needs.
    ///
    /// # Errors
    /// What the key service reported.
    pub async fn probe_key_service(&self, with_use: bool) -> Result<(), KekError> {
        let kek = &self.parts().kek;
        let used = async {
            kek.probe().await?;
            if with_use {
                let epoch = kek.current_epoch().await?;
                let wrapped = kek.wrap_key(epoch, KEY_ID, &DataKey::default()).await?;
                kek.unwrap_key(epoch, KEY_ID, &wrapped).await?;
            }
            Ok(())
        };
        match used.await {
            // No key is needed yet, or an erasure replaced it meanwhile.
            Err(KekError::NoEpoch | KekError::EpochUnknown { .. }) => Ok(()),
            Ok(()) if with_use => self.require_root_epoch().await,
            used => used,
        }
    }

    /// A database that went back to a time before an erasure needs a key that no longer exists.
    async fn require_root_epoch(&self) -> Result<(), KekError> {
        // A failing database has a check of its own.
        let needed = async || timeout(KEYRING_WAIT_MAX, self.oldest_epoch()).await.ok()?.ok()?;
        let Some(epoch) = needed().await else { return Ok(()) };
        let kek = &self.parts().kek;
        kek.refresh().await?;
        if kek.epochs().await?.contains(&epoch) || needed().await != Some(epoch) {
            return Ok(());
        }
        Err(KekError::EpochUnknown { epoch })
    }
}
