//! The flags that name a server, a key and its trust policy.

use std::{
    io::Write as _,
    path::{Path, PathBuf},
};

use attestry_client::Client;

use super::{output::Failure, passphrase::Unlocking};

pub use attestry_client::pin::{Pin, path_beside};

/// The service, the caller's key and the log that both are about.
#[derive(clap::Args)]
pub struct Caller {
    /// URL of the service. Default: ATTESTRY_SERVER, or the saved login.
    #[arg(long, value_name = "URL")]
    server: String,
    /// Your key file. Default: ATTESTRY_KEY, or the saved login.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// Trust policy of the log. Default: the pin that `attestry enroll` wrote (the key's path plus
    /// .log).
    #[arg(long, value_name = "FILE")]
    trust: Option<PathBuf>,
    #[command(flatten)]
    unlocking: Unlocking,
}

impl Caller {
    /// For commands that can do without a service.
    #[must_use]
    pub fn new(server: &str, key: &Path, trust: Option<&Path>, unlocking: &Unlocking) -> Self {
        let (key, trust) = (key.to_owned(), trust.map(Path::to_owned));
        Self { server: server.to_owned(), key, trust, unlocking: unlocking.clone() }
    }

    pub(super) fn key_file(&self) -> &Path {
        &self.key
    }

    /// Reads key and policy, and makes sure that the service is the log that the policy means.
    ///
    /// # Errors
    /// A [`Failure`] if a file cannot be used, it is not known which log is meant, or the service
    /// is another.
    pub async fn connect(&self) -> Result<Client, Failure> {
        let signer = self.unlocking.read(&self.key)?;
        let pin = Pin::of_key(&self.server, &self.key, self.trust.as_deref())?;
        let client = Client::pinned(&self.server, signer, pin).await?;
        report_successions(client.pin()?);
        Ok(client.on_witness_wait(report_wait))
    }
}

/// Writes to standard error, so that JSON on standard output stays intact.
fn report_successions(pin: &Pin) {
    for succession in pin.news() {
        let told = succession.to_string().escape_debug().to_string();
        let _closed = writeln!(
            std::io::stderr(),
            "note: the log {told}.\n  The pinned key signed this succession, so it is followed. Your earlier \
             receipts still verify.\n  To see whether any of your statements were lost, run: attestry verify DIR \
             --trust {}",
            pin.path().display()
        );
    }
}

fn report_wait() {
    let mut stderr = std::io::stderr();
    if std::io::IsTerminal::is_terminal(&stderr) {
        let _closed = writeln!(stderr, "waiting for the witnesses that your trust policy requires");
    }
}
