//! A staging copy of the ledger and keyring in a directory, for a backup or a restore.

use std::sync::Arc;

use attestry_client::failure::Failure;
use attestry_log::fsck::Findings;
use attestry_platform::{entropy::OsEntropy, keys::LogSigners};
use attestry_service::audit::fsck::{LogKeys, Subject, check};
use attestry_store::{
    audit::Place,
    sqlite::{
        audit::{SqliteKeyringAudit, SqliteLedgerAudit},
        files::SqliteFiles,
        keyring::SqliteKeyring,
    },
};
use attestry_vault::{KeyEncryption, KeysError, Vault, VaultParts, move_root};
use object_store::ObjectStore;

use crate::config::Storage;

/// Findings shown in an error message.
const FINDINGS_SHOWN: usize = 5;

/// Wraps the copy's root key under another key-encryption key.
pub(crate) async fn rewrap(
    copy: &Storage,
    from: &dyn KeyEncryption,
    to: &dyn KeyEncryption,
) -> Result<(), Failure> {
    let keyring = SqliteKeyring::open(&copy.keyring()).await.map_err(Failure::refused)?;
    let moved = move_root(&keyring, from, to).await;
    keyring.close().await;
    moved.map_err(Failure::service)
}

/// The copy's databases, opened for checking.
pub(super) struct Databases {
    pub ledger: SqliteLedgerAudit,
    keyring: SqliteKeyringAudit,
    keys: Arc<SqliteKeyring>,
}

impl Databases {
    pub async fn open(copy: &Storage) -> Result<Self, Failure> {
        Ok(Self {
            keys: Arc::new(SqliteKeyring::open(&copy.keyring()).await.map_err(Failure::refused)?),
            keyring: SqliteKeyringAudit::open(&copy.keyring()).await.map_err(Failure::refused)?,
            ledger: SqliteLedgerAudit::open(&copy.ledger()).await.map_err(Failure::refused)?,
        })
    }

    /// A vault that reads the copy's files from `objects`.
    pub async fn vault(
        &self,
        kek: Arc<dyn KeyEncryption>,
        objects: Arc<dyn ObjectStore>,
    ) -> Result<Vault, KeysError> {
        let pool = self.ledger.pool();
        let parts = VaultParts {
            keyring: Arc::clone(&self.keys) as _,
            files: Arc::new(SqliteFiles::new(pool.clone(), pool.clone())),
            kek,
            objects,
            entropy: Arc::new(OsEntropy),
        };
        Vault::open(parts).await
    }

    pub async fn close(self) {
        self.ledger.close().await;
        self.keyring.close().await;
        self.keys.close().await;
    }
}

/// Runs `fsck` on the copy, without a guard. `origin` is that of entry 0.
pub(crate) async fn findings(
    copy: &Storage,
    (origin, signers): (&str, &LogSigners),
    kek: Arc<dyn KeyEncryption>,
    objects: Arc<dyn ObjectStore>,
    open_files: bool,
) -> Result<Findings, Failure> {
    let databases = Databases::open(copy).await?;
    let mut findings = Findings::default();
    match databases.vault(kek, objects).await {
        Ok(vault) => {
            let subject = Subject {
                ledger: &databases.ledger,
                keyring: Some(&databases.keyring),
                vault: Some(&vault),
                origin: Some(origin),
                log_keys: LogKeys {
                    note: Some(signers.note.public_key()),
                    receipt: Some(signers.receipt.public_key()),
                    service: Some(signers.service.public_key()),
                },
                remembered: None,
                journal: None,
                open_files,
            };
            if let Err(error) = check(&subject, &mut findings, &|_| {}).await {
                findings.report(Place::whole("ledger.db"), error);
            }
        }
        Err(error) => findings.report(Place::whole("kek"), error),
    }
    databases.close().await;
    Ok(findings)
}

/// The first findings, one per line; `None` if there are none.
pub(crate) fn describe(findings: &Findings) -> Option<String> {
    let shown = findings.kept().iter().take(FINDINGS_SHOWN).map(|it| format!("\n  {it}"));
    let total = findings.total();
    (total > 0).then(|| format!("fsck has {total} findings:{}", shown.collect::<String>()))
}

/// Whether unwrapping the root key fails, so that nothing can be decrypted.
pub(crate) fn lacks_root_key(findings: &Findings) -> bool {
    findings.kept().iter().any(|finding| finding.place.kind == "kek")
}
