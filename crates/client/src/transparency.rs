//! Requests about the log's tiles.

use attestry_proof::log::tile::EntryBundleId;

use crate::{Client, failure::Failure};

impl Client {
    #[doc(hidden)]
    pub async fn entry_bundle(&self, id: EntryBundleId) -> Result<Vec<u8>, Failure> {
        self.get_signed_bytes(&format!("/{}", id.path())).await
    }
}
