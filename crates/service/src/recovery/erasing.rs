//! Finds the erased files that only the recipients of a lost release still have.

use std::collections::BTreeMap;

use attestry_proof::hash::Hash;
use attestry_vault::open_payload;
use uuid::Uuid;

use super::releases::Journaled;
use crate::{
    Service, ServiceError,
    kernel::safeguards::record::{Erasing, decode},
};

impl Service {
    /// The files that lost orders erased from members of lost releases, by the order's leaf hash. The restored ledger may never
    /// have had these files, but the recipients do.
    pub(super) async fn erased_from_lost_releases(
        &self,
        records: &[&Erasing],
        releases: &BTreeMap<Uuid, Journaled<'_>>,
    ) -> Result<BTreeMap<Hash, Vec<Hash>>, ServiceError> {
        let mut erased = BTreeMap::new();
        for Erasing { order, submission, files } in records {
            let (id, mut is_released) = (submission.0, false);
            for (release, _) in releases.iter().filter(|(_, it)| it.members.contains_key(&id)) {
                is_released |= self.releases.is_lost(*release).await?;
            }
            let stored = self.kernel.ledger.submission(id).await?;
            if is_released
                && stored
                    .is_some_and(|it| it.lifecycle().has_content() && !it.lifecycle().is_lost())
            {
                let key = self.kernel.vault.existing_key(id).await?;
                let digests = open_payload(&key, id, &order.0, &decode(files)?)?;
                erased.insert(order.0, digests.chunks(32).filter_map(Hash::from_slice).collect());
            }
        }
        Ok(erased)
    }
}
