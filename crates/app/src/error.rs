//! Why the service does not start.

use std::path::PathBuf;

use attestry_client::failure::Failure;
use attestry_connectors::{
    mail::{MailSetupError, settings::MailSettingsError},
    raster::OfficeError,
    timestamp::settings::TimestampSettingsError,
    witness::settings::WitnessSettingsError,
};
use attestry_http::{
    oidc::{OidcSetupError, settings::SettingsError},
    server::ListenError,
};
use attestry_log::{OpenError, guard::GuardError};
use attestry_platform::keys::file::KeyFileError;
use attestry_service::ServiceError;
use attestry_store::{keyring::KeyringError, ledger::StoreError};
use attestry_vault::{KekError, KeysError};

/// Why the service does not start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The data directory is in use.
    #[error(transparent)]
    Guard(#[from] GuardError),
    /// The log does not open.
    #[error(transparent)]
    Open(#[from] OpenError),
    /// A key file cannot be used.
    #[error(transparent)]
    KeyFile(#[from] KeyFileError),
    /// The ledger cannot be opened.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The keyring cannot be opened.
    #[error(transparent)]
    Keyring(#[from] KeyringError),
    /// The key-encryption keys cannot be used.
    #[error(transparent)]
    Kek(#[from] KekError),
    /// Keyring and key-encryption keys mismatch.
    #[error(transparent)]
    Keys(#[from] KeysError),
    /// The vault's directory cannot be used.
    #[error("the vault at {path} cannot be used: {source}")]
    Vault {
        /// Its directory.
        path: PathBuf,
        /// The cause.
        source: object_store::Error,
    },
    /// The policies cannot be read.
    #[error("the policies at {path} cannot be used: {reason}")]
    Policies {
        /// Their folder.
        path: PathBuf,
        /// The cause.
        reason: String,
    },
    /// The keys belong to a log whose database is gone.
    #[error(
        "the keys in {keys} belong to an existing log, but the database is empty: it was lost, \
         or --data points to the wrong directory. A new log with the same keys would fork the \
         history; restore the database, start a new log in an empty --data directory, or recover \
         from a backup with `attestry restore`"
    )]
    KeysInUse {
        /// Their directory.
        keys: PathBuf,
    },
    /// The data directory belongs to another log.
    #[error(
        "the data directory holds the log {found:?}, not {required:?}; omit --origin, or use \
         another --data"
    )]
    OtherOrigin {
        /// Origin in the data directory.
        found: String,
        /// Requested origin.
        required: String,
    },
    /// The service failed to initialize.
    #[error(transparent)]
    Service(#[from] ServiceError),
    /// The service cannot listen.
    #[error(transparent)]
    Listen(#[from] ListenError),
    /// The OIDC settings are invalid.
    #[error(transparent)]
    OidcSettings(#[from] SettingsError),
    /// OIDC sign-in cannot be set up.
    #[error("cannot set up sign-in through the identity provider: {0}")]
    Oidc(#[from] OidcSetupError),
    /// The mail settings are invalid.
    #[error(transparent)]
    MailSettings(#[from] MailSettingsError),
    /// Mail setup failed.
    #[error("cannot set up e-mail: {0}")]
    Mail(#[from] MailSetupError),
    /// The timestamp authority settings are invalid.
    #[error(transparent)]
    TimestampSettings(#[from] TimestampSettingsError),
    /// Timestamp client setup failed.
    #[error("cannot set up the timestamp authority: {0}")]
    Timestamp(reqwest::Error),
    /// The witness settings are invalid.
    #[error(transparent)]
    WitnessSettings(#[from] WitnessSettingsError),
    /// Witness setup failed.
    #[error("cannot set up witnesses: {0}")]
    Witnesses(reqwest::Error),
    /// Webhook setup failed.
    #[error("cannot set up webhooks: {0}")]
    Webhooks(reqwest::Error),
    /// The PDF converter is unusable.
    #[error(transparent)]
    Office(#[from] OfficeError),
    /// Metrics cannot be recorded.
    #[error("metrics cannot be recorded: {0}")]
    Metrics(#[from] metrics_exporter_prometheus::BuildError),
    /// Directory creation failed.
    #[error("cannot create the directory {path}: {source}")]
    Directory {
        /// Its path.
        path: PathBuf,
        /// The OS error.
        source: std::io::Error,
    },
}

/// Carries a failure to [`start_failure`]. `StartError` is exhaustive and released, so it cannot get a variant for it.
pub(crate) fn start_error(failure: Failure) -> StartError {
    StartError::Store(StoreError::Engine(sqlx::Error::Configuration(Box::new(failure))))
}

/// Classifies a start-up error: invalid settings are a usage error, and anything else is a service failure.
pub fn start_failure(error: StartError) -> Failure {
    match error {
        StartError::Store(StoreError::Engine(sqlx::Error::Configuration(cause)))
            if cause.is::<Failure>() =>
        {
            cause.downcast().map_or_else(Failure::service, |failure| *failure)
        }
        StartError::Listen(
            ListenError::PlainBeyondLoopback { .. }
            | ListenError::NoPublicUrl { .. }
            | ListenError::Tls { .. },
        )
        | StartError::Open(OpenError::Origin { .. })
        | StartError::OtherOrigin { .. }
        | StartError::Service(ServiceError::Malformed { .. })
        | StartError::Policies { .. }
        | StartError::OidcSettings(_)
        | StartError::Oidc(_)
        | StartError::MailSettings(_)
        | StartError::Mail(_)
        | StartError::TimestampSettings(_)
        | StartError::Timestamp(_)
        | StartError::WitnessSettings(_)
        | StartError::Witnesses(_)
        | StartError::Office(_)
        | StartError::Directory { .. } => Failure::usage(error),
        _ => Failure::service(error),
    }
}
