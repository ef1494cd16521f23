//! A backup from before `restore --new-keys` has the retired keys, and lacks the keys that signed the journal's later entries.

use std::collections::HashSet;

use attestry_platform::keys::LogSigners;
use attestry_proof::{
    cose::{
        SignedStatement, Subject,
        statement::{Header, UnsignedStatement},
    },
    key::PublicKey,
    payload::succession::Lineage,
};
use attestry_store::ledger::Ledger;

use super::journal::Safeguards;
use crate::{Service, ServiceError, kernel::safeguards::record::Started};

/// The public halves of keys that a lost succession brought.
pub(super) struct LostKeys {
    note: PublicKey,
    pub service: PublicKey,
}

/// The guard's storage is not trusted, so a key counts only if signed successions lead to it from the restored log,
/// whose checkpoint key is `note`.
pub(super) fn lost_keys(starts: &[&Started], lineage: &Lineage, note: PublicKey) -> Vec<LostKeys> {
    let mut trusted = Vec::from_iter(lineage.keys().iter().map(|key| *key.public_key()));
    trusted.push(note);
    let mut lost = Vec::new();
    for change in starts.iter().flat_map(|start| &start.key_changes) {
        if let (Ok([old, new]), Some(keys)) = (change.verify(), change.new_keys())
            && trusted.contains(old.public_key())
            && !trusted.contains(new.public_key())
        {
            trusted.push(*new.public_key());
            lost.push(LostKeys { note: *new.public_key(), service: keys.service[1] });
        }
    }
    lost
}

/// What the journal says about the signing keys of restored data.
#[doc(hidden)]
#[derive(Clone, Copy, Debug)]
pub struct KeyStatus {
    /// The log got new keys after the data was saved.
    pub are_retired: bool,
    /// The journal has public entries whose key it does not have, so they cannot be logged again.
    pub has_unverifiable_entries: bool,
}

impl Safeguards {
    /// Compares the keys of a restored ledger with the journal.
    ///
    /// # Errors
    /// A failing store, or a malformed record.
    #[doc(hidden)]
    pub async fn key_status(
        &self,
        ledger: &dyn Ledger,
        lineage: &Lineage,
        signers: &LogSigners,
    ) -> Result<KeyStatus, ServiceError> {
        let later = self.since_restore(ledger).await?;
        let lost = lost_keys(&later.starts, lineage, signers.note.public_key());
        let mut changes = later.starts.iter().flat_map(|start| &start.key_changes);
        let mut status = KeyStatus {
            are_retired: changes.any(|change| !lineage.successions().contains(change)),
            has_unverifiable_entries: false,
        };
        // Earlier releases journaled no change of keys, but it shows in who signed the service's entries.
        let present = signers.service.public_key().thumbprint();
        let releases: HashSet<_> = later.releases.iter().map(|it| it.release.0).collect();
        for record in &later.statements {
            let statement = record.parse_entry()?;
            let header = statement.header();
            let is_public = !header.content_type.is_sealed();
            let is_download =
                matches!(header.subject, Subject::Submission(id) if releases.contains(&id));
            let is_known = header.issuer == present || lineage.service_key(header.issuer).is_some();
            if (is_public || is_download) && !is_known {
                status.are_retired = true;
                status.has_unverifiable_entries |=
                    is_public && lost.iter().all(|it| it.service.thumbprint() != header.issuer);
            }
        }
        Ok(status)
    }

    /// The checkpoint keys that followed this one.
    #[doc(hidden)]
    #[must_use]
    pub fn checkpoint_keys_after(&self, note: PublicKey) -> Vec<PublicKey> {
        let lost = lost_keys(&self.all().starts, &Lineage::default(), note);
        lost.into_iter().map(|keys| keys.note).collect()
    }
}

impl Service {
    /// The same statement by the present service key, because no verifier knows a key that a restore lost. Signatures
    /// are deterministic, so a repeated restore makes the same entry.
    pub(super) fn sign_again(
        &self,
        statement: &SignedStatement,
    ) -> Result<SignedStatement, ServiceError> {
        let (signer, old) = (&self.kernel.log.signers().service, statement.header());
        let issuer = signer.public_key().thumbprint();
        let is_about_signer = old.subject == Subject::Key(old.issuer);
        let subject = if is_about_signer { Subject::Key(issuer) } else { old.subject };
        let header = Header { issuer, subject, ..old.clone() };
        let unsigned = UnsignedStatement::new(header, statement.payload_digest())?;
        let signature = signer.sign(&unsigned.to_be_signed())?;
        Ok(unsigned.attach(signature))
    }
}
