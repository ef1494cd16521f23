//! The options shared by every command that opens a service's data.

use std::path::PathBuf;

use attestry_platform::settings;
use attestry_store::postgres::{Address, Database, PostgresError};
use zeroize::Zeroizing;

use super::output::Failure;
use crate::{
    app::database::{self, DatabaseError},
    config::Storage,
};

/// A password has no flag, because other users can read a command line.
pub(super) const PASSWORD_VARIABLE: &str = "ATTESTRY_DATABASE_PASSWORD";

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
    /// Directory that records the latest log head; put it on a separate disk. Default: DATA.guard.
    #[arg(long, value_name = "DIR")]
    guard: Option<PathBuf>,
    /// PostgreSQL database for the ledger and keyring, as postgres://USER@HOST/DATABASE. Default: SQLite files in the
    /// data directory.
    #[arg(long, value_name = "URL")]
    database: Option<String>,
    /// File with the database password. Default: the variable ATTESTRY_DATABASE_PASSWORD.
    #[arg(long, value_name = "FILE", requires = "database")]
    database_password_file: Option<PathBuf>,
}

impl StorageArguments {
    pub fn storage(&self) -> Storage {
        Storage::new(self.data.clone(), self.guard.clone())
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
        Address::parse(url, password).map(Some).map_err(Failure::usage)
    }

    /// The data directory, and its database if that is not SQLite.
    pub async fn connect(&self) -> Result<(Storage, Option<Database>), Failure> {
        let (storage, address) = (self.storage(), self.address()?);
        let database =
            database::connect(&storage, address.as_ref()).await.map_err(database_failure)?;
        Ok((storage, database))
    }
}

/// A database that is out of reach or fails is a service error, worth a retry. The rest is for the operator to correct.
pub(super) fn database_failure(error: DatabaseError) -> Failure {
    match error {
        DatabaseError::Postgres(PostgresError::Unsuitable { .. })
        | DatabaseError::Mismatch(_)
        | DatabaseError::Guard(_) => Failure::usage(error),
        _ => Failure::service(error),
    }
}
