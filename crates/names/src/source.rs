//! Where a model's files come from.

use std::fs::File;
use std::io::Read;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use ureq::Agent;
use ureq::tls::{RootCerts, TlsConfig};

use crate::Result;
use crate::catalog::{Model, Pinned};

const HUB: &str = "https://huggingface.co";
const CONNECT_TIMEOUT: Duration = Duration::from_secs(30);
/// Long, because a caching mirror may fetch the whole file before it answers.
const READ_TIMEOUT: Duration = Duration::from_secs(300);

pub enum Source {
    /// Hugging Face or a mirror, by base URL.
    Hub(String),
    Folder(PathBuf),
}

impl Source {
    /// Hugging Face, or the mirror in `HF_ENDPOINT`.
    pub fn hub() -> Self {
        let mirror = std::env::var("HF_ENDPOINT").ok().filter(|url| !url.is_empty());
        Self::Hub(mirror.as_deref().unwrap_or(HUB).trim_end_matches('/').to_owned())
    }

    /// The verb for progress messages.
    pub const fn verb(&self) -> &'static str {
        match self {
            Self::Hub(_) => "Downloading",
            Self::Folder(_) => "Copying",
        }
    }

    /// Opens a file at the offset `from` if the source can, and otherwise at its start. Returns the offset that it used.
    pub fn open(&self, model: &Model, file: &Pinned, from: u64) -> Result<(u64, Box<dyn Read>)> {
        match self {
            Self::Folder(folder) => {
                let path = folder.join(file.name);
                let opened = File::open(&path)
                    .map_err(|error| format!("cannot read {}: {error}", path.display()))?;
                Ok((0, Box::new(opened)))
            }
            Self::Hub(base) => {
                let url = format!("{base}/{}/resolve/{}/{}", model.name, model.revision, file.name);
                let mut request = agent().get(&url);
                if from > 0 {
                    request = request.header("Range", format!("bytes={from}-"));
                }
                let response = request.call().map_err(|error| {
                    format!(
                        "cannot download {} of {}: {error}. Check the connection, HTTPS_PROXY and \
                         HF_ENDPOINT, or download the files elsewhere and use --from DIR",
                        file.name, model.name
                    )
                })?;
                let offset = if response.status() == 206 { from } else { 0 };
                Ok((offset, Box::new(response.into_body().into_reader())))
            }
        }
    }
}

/// A client that trusts the system's certificates and reads the usual proxy variables.
#[expect(
    deprecated,
    reason = "ring has no post-quantum key exchange; the files are public and pinned"
)]
fn agent() -> Agent {
    let tls = TlsConfig::builder()
        .root_certs(RootCerts::PlatformVerifier)
        .unversioned_rustls_crypto_provider(Arc::new(rustls::crypto::ring::default_provider()))
        .build();
    let config = Agent::config_builder()
        .tls_config(tls)
        .timeout_resolve(Some(CONNECT_TIMEOUT))
        .timeout_connect(Some(CONNECT_TIMEOUT))
        .timeout_per_read(Some(READ_TIMEOUT))
        .build();
    config.new_agent()
}
