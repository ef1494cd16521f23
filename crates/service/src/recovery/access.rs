//! Replays suspensions of keys, reinstatements and sign-in requirements.

use std::collections::BTreeMap;

use attestry_proof::record::AccessChange;

use super::outcome::Recovered;
use crate::{Service, ServiceError, kernel::safeguards::record::Access};

impl Service {
    /// Logs again the last journaled change of each key and program, if the restored log lacks it.
    pub(super) async fn replay_access_changes(
        &self,
        records: &[&Access],
        recovered: &mut Recovered,
    ) -> Result<(), ServiceError> {
        let mut of_keys = BTreeMap::new();
        let mut of_programs = BTreeMap::new();
        for Access { change } in records {
            match change {
                AccessChange::KeySuspended { key, .. } | AccessChange::KeyReinstated { key } => {
                    of_keys.insert(key.0, change)
                }
                AccessChange::SignInRequired { program, .. } => of_programs.insert(program, change),
            };
        }
        self.kernel.read_restrictions().await?;
        let last = of_keys.into_values().chain(of_programs.into_values());
        let lost =
            Vec::from_iter(last.filter(|it| !self.kernel.restrictions.is_in_effect(it)).cloned());
        for change in &lost {
            match change {
                AccessChange::KeySuspended { .. } => recovered.suspended_keys += 1,
                AccessChange::KeyReinstated { .. } => recovered.reinstated_keys += 1,
                AccessChange::SignInRequired { .. } => recovered.sign_in_requirements += 1,
            }
        }
        self.identity.log_access_changes(lost, false).await
    }
}
