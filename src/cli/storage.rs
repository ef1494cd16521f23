//! The options shared by every command that opens a service's data.

use std::path::PathBuf;

use crate::config::Storage;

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
}

impl StorageArguments {
    pub fn into_storage(self) -> Storage {
        Storage::new(self.data, self.guard)
    }
}
