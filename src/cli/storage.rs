//! The options shared by every command that opens a service's data.

use std::{
    io,
    path::{Path, PathBuf},
    sync::Arc,
};

use attestry_app::{
    backends::{Backends, Kek},
    config::Storage,
    database::{self, DatabaseError, Purpose},
    replica::Setting,
};
use attestry_log::guard::GuardError;
use attestry_platform::{clock::SystemClock, settings};
use attestry_remote::{RemoteError, SigningKeys, SigningSettings, Token, Transit, TransitSettings};
use attestry_store::postgres::{Address, PostgresError};
use zeroize::Zeroizing;

use super::output::Failure;

/// A password has no flag, because other users can read a command line.
pub(super) const PASSWORD_VARIABLE: &str = "ATTESTRY_DATABASE_PASSWORD";
/// Nor has the key service's token.
pub(super) const TOKEN_VARIABLE: &str = "ATTESTRY_KEK_TOKEN";

/// A command that flattens these also reads the configuration file and the environment.
#[derive(clap::Args)]
pub struct StorageArguments {
    /// TOML file with options of the service, such as tls_cert = "cert.pem" for --tls-cert. Each
    /// option also has an environment variable, such as ATTESTRY_TLS_CERT. A flag overrides the
    /// variable, and the variable overrides the file.
    #[arg(id = "config", long = "config", value_name = "FILE")]
    // Read by `configuration`, before this struct is built.
    _config: Option<PathBuf>,
    /// Directory for the ledger, keyring, keys and files.
    #[arg(long, value_name = "DIR", default_value = "attestry-data")]
    data: PathBuf,
    /// Directory or s3://BUCKET/PREFIX that records the latest log head; keep it apart from the database and its
    /// backups. Default: DATA.guard.
    #[arg(long, value_name = "DIR|URL")]
    guard: Option<PathBuf>,
    /// Directory on another machine's disk, or s3://BUCKET/PREFIX, that gets every change before it is acknowledged. With
    /// it and a backup, a restore loses nothing. For SQLite only. "none" goes on without the replica that there was.
    #[arg(long, value_name = "PLACE", value_parser = Setting::parse)]
    replica: Option<Setting>,
    /// PostgreSQL database for the ledger and keyring, as postgres://USER@HOST/DATABASE. Default: SQLite files in the
    /// data directory.
    #[arg(long, value_name = "URL")]
    database: Option<String>,
    /// File with the database password, read again when it is refused. Default: the variable ATTESTRY_DATABASE_PASSWORD.
    #[arg(long, value_name = "FILE", requires = "database")]
    database_password_file: Option<PathBuf>,
    /// Bucket for the encrypted files, as s3://BUCKET/PREFIX. The AWS_* variables give the endpoint, region and
    /// credentials. Default: the data directory.
    #[arg(long, value_name = "URL")]
    vault: Option<String>,
    /// If no S3 access key is set, fetch the credentials of this cloud instance's or container's role.
    #[arg(long)]
    s3_instance_credentials: bool,
    /// Directory for the root key-encryption key, or a Vault or OpenBao Transit key as
    /// https://HOST/v1/MOUNT/keys/NAME. Default: DATA/kek.
    #[arg(long, value_name = "DIR|URL")]
    kek: Option<PathBuf>,
    /// File with the key service's token, read again for each request. Default: the variable ATTESTRY_KEK_TOKEN.
    #[arg(long, value_name = "FILE")]
    kek_token_file: Option<PathBuf>,
    /// Certificate authorities (PEM) to trust for the key service, besides the system's.
    #[arg(long, value_name = "FILE")]
    kek_ca_file: Option<PathBuf>,
    /// Namespace of the Transit mount.
    #[arg(long, value_name = "NAME")]
    kek_namespace: Option<String>,
    /// Days to keep replaced versions of the Transit key, so that the database can be recovered to a time before an
    /// erasure. Erased content stays recoverable for as long.
    #[arg(long, value_name = "DAYS", default_value_t = 0, value_parser = clap::value_parser!(u8).range(0..=35))]
    kek_trim_delay: u8,
    /// The log's signing keys in Vault or OpenBao Transit, as https://HOST/v1/MOUNT/keys/NAME. They are NAME-note,
    /// NAME-receipt and NAME-service. Default: files in the data directory.
    #[arg(long, value_name = "URL", requires = "signing_keys_token_file")]
    signing_keys: Option<String>,
    /// File with the token for the signing keys, read again for each request.
    #[arg(long, value_name = "FILE", requires = "signing_keys")]
    signing_keys_token_file: Option<PathBuf>,
    /// Certificate authorities (PEM) to trust for the signing keys' server, besides the system's.
    #[arg(long, value_name = "FILE", requires = "signing_keys")]
    signing_keys_ca_file: Option<PathBuf>,
    /// Namespace of the signing keys' Transit mount.
    #[arg(long, value_name = "NAME", requires = "signing_keys")]
    signing_keys_namespace: Option<String>,
}

impl StorageArguments {
    pub fn storage(&self) -> Storage {
        Storage::new(self.data.clone(), self.guard.clone().filter(|it| as_url(it).is_none()))
    }

    pub fn replica(&self) -> Setting {
        self.replica.clone().unwrap_or_default()
    }

    pub const fn has_guard(&self) -> bool {
        self.guard.is_some()
    }

    /// Whether any store is outside the data directory and its default guard.
    pub const fn has_other_stores(&self) -> bool {
        self.has_guard()
            || self.database.is_some()
            || self.vault.is_some()
            || self.kek.is_some()
            || self.replica.is_some()
    }

    pub const fn allows_instance_credentials(&self) -> bool {
        self.s3_instance_credentials
    }

    /// Whether a PostgreSQL database was named. No file is read.
    pub const fn names_database(&self) -> bool {
        self.database.is_some()
    }

    /// The PostgreSQL database that was named, with its password.
    pub fn address(&self) -> Result<Option<Address>, Failure> {
        let Some(url) = &self.database else { return Ok(None) };
        let password = match &self.database_password_file {
            Some(file) => {
                Some(settings::secret(file, "the database password").map_err(Failure::usage)?)
            }
            None => std::env::var(PASSWORD_VARIABLE).ok().map(Zeroizing::new),
        };
        let password = password.as_ref().map(|password| password.as_str());
        let address = Address::parse(url, password).map_err(Failure::usage)?;
        Ok(Some(match self.database_password_file.clone() {
            Some(file) => address.renewing_password(move || {
                settings::secret(&file, "the database password").ok().map(|it| it.to_string())
            }),
            None => address,
        }))
    }

    /// The vault, the guard, the replica and the root key that were named, without a database. No request is sent.
    pub fn backends(&self) -> Result<Backends, Failure> {
        let (vault, guard) = (self.vault.as_deref(), self.guard.as_deref().and_then(as_url));
        let signing = self.signing_keys.clone().zip(self.signing_keys_token_file.clone());
        let signing = signing.map(|(url, token_file)| {
            let (ca_file, namespace) =
                (self.signing_keys_ca_file.clone(), self.signing_keys_namespace.clone());
            SigningKeys::new(SigningSettings { url, token_file, ca_file, namespace })
        });
        let signing = signing.transpose().map_err(Failure::usage)?;
        Backends::new(vault, guard, self.kek()?, self.s3_instance_credentials)
            .map(|backends| backends.with_replica(self.replica()).with_signing_keys(signing))
            .map_err(Failure::usage)
    }

    fn kek(&self) -> Result<Option<Kek>, Failure> {
        let Some(url) = self.kek.as_deref().and_then(as_url) else {
            let is_for_transit = self.kek_token_file.is_some()
                || self.kek_ca_file.is_some()
                || self.kek_namespace.is_some()
                || self.kek_trim_delay > 0;
            if is_for_transit {
                return Err(Failure::usage(
                    "the --kek-… options need a Transit key: --kek https://HOST/v1/MOUNT/keys/NAME",
                ));
            }
            return Ok(self.kek.clone().map(Kek::Directory));
        };
        let token = match (&self.kek_token_file, std::env::var(TOKEN_VARIABLE)) {
            (Some(file), _) => Token::File(file.clone()),
            (None, Ok(token)) => Token::Value(Zeroizing::new(token)),
            (None, Err(_)) => {
                return Err(Failure::usage(format!(
                    "the key service needs a token; specify --kek-token-file FILE, or set {TOKEN_VARIABLE}"
                )));
            }
        };
        let settings = TransitSettings {
            url,
            token,
            ca_file: self.kek_ca_file.as_deref(),
            namespace: self.kek_namespace.as_deref(),
            trim_delay_days: self.kek_trim_delay,
        };
        let transit = Transit::new(settings, Arc::new(SystemClock)).map_err(Failure::usage)?;
        Ok(Some(Kek::Transit(Arc::new(transit))))
    }

    /// The data directory and its stores, checked, for this process alone.
    pub async fn connect(&self) -> Result<(Storage, Backends), Failure> {
        self.connect_for(Purpose::Maintain).await
    }

    /// The same for a service, which shares them with other nodes if it can.
    pub async fn connect_to_serve(&self) -> Result<(Storage, Backends), Failure> {
        self.connect_for(Purpose::Serve).await
    }

    async fn connect_for(&self, purpose: Purpose) -> Result<(Storage, Backends), Failure> {
        let (storage, address, backends) = (self.storage(), self.address()?, self.backends()?);
        let backends = database::connect_all(&storage, address.as_ref(), backends, purpose).await;
        Ok((storage, backends.map_err(database_failure)?))
    }
}

/// A value that is meant as a URL, even a mistyped one such as `s3:/bucket`, must not become a new directory.
fn as_url(value: &Path) -> Option<&str> {
    value.to_str().filter(|text| {
        let scheme = text.split_once(':').map(|(scheme, _)| scheme.to_ascii_lowercase());
        text.contains("://") || matches!(scheme.as_deref(), Some("s3" | "http" | "https"))
    })
}

/// A store that is out of reach or fails is a service error, worth a retry. The rest is for the operator to correct.
pub(super) fn database_failure(error: DatabaseError) -> Failure {
    match &error {
        DatabaseError::Guard(GuardError::Io { source, .. })
            if source.kind() == io::ErrorKind::NotConnected =>
        {
            Failure::service(error)
        }
        DatabaseError::Postgres(PostgresError::Unsuitable { .. })
        | DatabaseError::Remote(RemoteError::Unsuitable(_))
        | DatabaseError::Mismatch(_)
        | DatabaseError::Guard(_) => Failure::usage(error),
        _ => Failure::service(error),
    }
}
