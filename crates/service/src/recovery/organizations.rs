//! Replays changes to the registry of organizations.

use attestry_proof::record::OrganizationChanges;
use attestry_vault::open_payload;

use crate::{
    Service, ServiceError,
    kernel::{
        own_ids::REFUSED_FILES,
        safeguards::record::{Organizations, decode, malformed},
    },
};

impl Service {
    pub(super) async fn replay_organizations(
        &self,
        records: &[&Organizations],
    ) -> Result<(), ServiceError> {
        let mut journaled: Vec<OrganizationChanges> = Vec::new();
        for Organizations { nonce, changes } in records {
            let key = self.kernel.vault.existing_key(REFUSED_FILES).await?;
            let bytes = open_payload(&key, REFUSED_FILES, &nonce.0, &decode(changes)?)?;
            journaled.push(serde_json::from_slice(&bytes).map_err(malformed)?);
        }
        self.legal.restore_organizations(journaled).await
    }
}
