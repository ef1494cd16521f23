//! Bringing the keys and rows of earlier releases up to date, so that they keep nothing readable about erased content.

use std::sync::Arc;

use attestry_store::{confidential::Converted, full::FullLedger};
use attestry_vault::{KeysError, Vault};

use crate::{
    ServiceError,
    identity::{fingerprint::claim_of, programs::reseal_profile},
};

/// Submissions, cases and persons that are converted in one transaction.
const PAGE: u32 = 256;

/// Lets the ledger encrypt its columns under the vault's keys.
pub(crate) fn encrypt_columns(ledger: &FullLedger, vault: &Vault) {
    ledger.confidential().use_cipher(Arc::new(vault.clone()));
}

/// Converts what is left to convert. Run it before anything is served, and before a ledger is copied to a database
/// that keeps its history. After a crash it continues where it stopped.
///
/// # Errors
/// A failing ledger, keyring or key service.
pub async fn convert(ledger: &FullLedger, vault: &Vault) -> Result<(), ServiceError> {
    encrypt_columns(ledger, vault);
    vault.convert_keys().await?;
    let store = ledger.confidential();
    let mut done = 0;
    loop {
        let page = store.unconverted(PAGE).await?;
        if page.is_empty() {
            break;
        }
        done += page.len();
        let renamed = vault.convert_files(&page).await?;
        let mut converted = Vec::with_capacity(page.len());
        for (plain, files) in page.into_iter().zip(renamed) {
            let mut it = Converted { id: plain.id, files, aliases: Vec::new(), profile: None };
            if !plain.fingerprints.is_empty() {
                match vault.submission_key(it.id).await {
                    Ok(key) => {
                        for fingerprint in plain.fingerprints {
                            let (alias, claim) = claim_of(vault, (it.id, &key), fingerprint)?;
                            it.aliases.push((fingerprint, alias, claim));
                        }
                        it.profile = plain
                            .profile
                            .and_then(|old| reseal_profile(vault, (it.id, &key), &old));
                    }
                    Err(error) if error.is_transient() => return Err(error.into()),
                    // The person's erasure deletes the rows.
                    Err(KeysError::Destroyed { .. }) => {}
                    Err(error) => {
                        tracing::error!(person = %it.id, %error, "not converted; run fsck")
                    }
                }
            }
            converted.push(it);
        }
        store.convert(&converted).await?;
        tracing::info!(done, "converting the records of an earlier release");
    }
    if done > 0 {
        ledger.legal().settle().await?;
    }
    Ok(())
}
