//! Settings, one struct for each concern.

use std::{net::SocketAddr, path::PathBuf};

use attestry_connectors::{
    mail::settings::MailSettings, timestamp::settings::TimestampSettings, webhook::Reach,
    witness::settings::WitnessSettings,
};
use attestry_http::{EntriesAccess, oidc::settings::OidcSettings, server::TlsFiles};

/// Storage directories.
#[derive(Clone, Debug)]
pub struct Storage {
    /// Ledger, keyring, keys and vault.
    pub data: PathBuf,
    /// The guard: outside the data directory, so that restoring one does not restore the other.
    pub guard: PathBuf,
}

impl Storage {
    /// The data directory, and a guard beside it unless another is named.
    #[must_use]
    pub fn new(data: PathBuf, guard: Option<PathBuf>) -> Self {
        let guard = guard.unwrap_or_else(|| {
            let mut name = data.file_name().unwrap_or(data.as_os_str()).to_owned();
            name.push(".guard");
            data.with_file_name(name)
        });
        Self { data, guard }
    }

    /// The ledger's database.
    #[must_use]
    pub fn ledger(&self) -> PathBuf {
        self.data.join("ledger.db")
    }

    /// The keyring's database.
    #[must_use]
    pub fn keyring(&self) -> PathBuf {
        self.data.join("keyring.db")
    }

    /// The ledger's and the keyring's database.
    pub(crate) fn databases(&self) -> [PathBuf; 2] {
        [self.ledger(), self.keyring()]
    }

    /// Key-encryption keys, one file for each epoch.
    #[must_use]
    pub fn key_encryption_keys(&self) -> PathBuf {
        self.data.join("kek")
    }

    /// The log's signing keys.
    #[must_use]
    pub fn log_keys(&self) -> PathBuf {
        self.data.join("keys")
    }

    /// Encrypted objects.
    #[must_use]
    pub fn vault(&self) -> PathBuf {
        self.data.join("vault")
    }
}

/// How the service listens.
#[derive(Clone, Debug)]
pub struct Listen {
    /// Address; port 0 picks a free port.
    pub address: SocketAddr,
    /// Certificate and key.
    pub tls: Option<TlsFiles>,
    /// Whether a proxy terminates TLS.
    pub trusted_proxy: bool,
    /// Public URL, if it differs from the listen address.
    pub public_url: Option<String>,
    /// Identity provider to sign in through.
    pub oidc: Option<OidcSettings>,
    /// Outgoing mail server.
    pub mail: Option<MailSettings>,
    /// Allowed webhook destinations.
    pub webhooks: Reach,
    /// Checkpoint timestamp authority.
    pub timestamp: Option<TimestampSettings>,
    /// Checkpoint witnesses.
    pub witnesses: Option<WitnessSettings>,
}

/// Origin and features.
#[derive(Clone, Debug)]
pub struct Identity {
    /// The log's origin; `None` uses the one in the data directory, or the default for a new log.
    pub origin: Option<String>,
    /// Who may read entry bundles.
    pub entries: EntriesAccess,
    /// Policies and clause texts; `None` uses the built-ins.
    pub policies: Option<PathBuf>,
    /// Whether submissions are scanned for sensitive information.
    pub scan: bool,
    /// Program that converts Office documents to PDF, for reviewers' page previews.
    pub office_program: Option<PathBuf>,
}

/// The default origin of a new log.
pub const DEFAULT_ORIGIN: &str = "attestry.localhost/log";
