//! The server's TLS certificate, which is reloaded when its files change.

use std::{io, path::Path, time::Duration};

use attestry_platform::clock::Clock;
use attestry_proof::hash::Hash;
use axum_server::tls_rustls::RustlsConfig;
use rustls::pki_types::{CertificateDer, pem::PemObject as _};
use x509_cert::der::Decode as _;

use super::server::TlsFiles;

const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Hashes of the certificate file and the key file. Comparing contents also detects a swapped symbolic link.
type Version = [Hash; 2];

/// The contents of both files.
struct Pem {
    chain: Vec<u8>,
    key: Vec<u8>,
}

impl Pem {
    async fn read(files: &TlsFiles) -> io::Result<Self> {
        Ok(Self { chain: read(&files.certificate).await?, key: read(&files.key).await? })
    }

    fn version(&self) -> Version {
        [Hash::of(&self.chain), Hash::of(&self.key)]
    }
}

async fn read(path: &Path) -> io::Result<Vec<u8>> {
    tokio::fs::read(path).await.map_err(|error| {
        io::Error::new(error.kind(), format!("cannot read {}: {error}", path.display()))
    })
}

/// Why the files were not loaded.
#[derive(PartialEq)]
struct Rejection {
    /// `None` if they could not be read.
    version: Option<Version>,
    reason: String,
}

pub(crate) struct ServerCertificate {
    files: TlsFiles,
    config: RustlsConfig,
    loaded: Version,
}

impl ServerCertificate {
    /// Does not check the validity period, because there is no other certificate to fall back on.
    pub(crate) async fn load(files: &TlsFiles) -> io::Result<Self> {
        // Both providers may be compiled in; an installed one is used, so a second call changes
        // nothing.
        let _installed = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let pem = Pem::read(files).await?;
        let loaded = pem.version();
        let config = RustlsConfig::from_pem(pem.chain, pem.key).await?;
        Ok(Self { files: files.clone(), config, loaded })
    }

    /// A handle that follows each reload.
    pub(crate) fn config(&self) -> RustlsConfig {
        self.config.clone()
    }

    /// Reloads the certificate whenever its files change, until the future is dropped.
    pub(crate) async fn watch(mut self, clock: impl Clock) {
        // A pipe can be read only once, and opening it again would block.
        let is_special = |path: &Path| path.metadata().is_ok_and(|it| !it.is_file());
        if is_special(&self.files.certificate) || is_special(&self.files.key) {
            return;
        }
        let mut reported = None;
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            // Rejected files are tried again, because a certificate can become valid without changing.
            let rejection = self.reload(clock.now().timestamp()).await.err();
            if rejection != reported
                && let Some(Rejection { reason, .. }) = &rejection
            {
                tracing::warn!(
                    certificate = %self.files.certificate.display(),
                    key = %self.files.key.display(),
                    %reason,
                    "cannot load the changed TLS files; the previous certificate stays in use until they are corrected"
                );
            }
            reported = rejection;
        }
    }

    async fn reload(&mut self, now_s: i64) -> Result<(), Rejection> {
        let pem = Pem::read(&self.files)
            .await
            .map_err(|error| Rejection { version: None, reason: error.to_string() })?;
        let version = pem.version();
        if version == self.loaded {
            return Ok(());
        }
        let rejected = |reason: String| Rejection { version: Some(version), reason };
        check_validity(&pem.chain, now_s).map_err(rejected)?;
        // rustls checks that the key belongs to the certificate.
        let reloaded = self.config.reload_from_pem(pem.chain, pem.key).await;
        reloaded.map_err(|error| rejected(error.to_string()))?;
        self.loaded = version;
        tracing::info!(certificate = %self.files.certificate.display(), "reloaded the TLS certificate");
        Ok(())
    }
}

/// Checks the first certificate's validity period. One that cannot be parsed here is left to rustls, which is less strict.
fn check_validity(chain: &[u8], now_s: i64) -> Result<(), String> {
    let Ok(der) = CertificateDer::from_pem_slice(chain) else { return Ok(()) };
    let Ok(certificate) = x509_cert::Certificate::from_der(&der) else { return Ok(()) };
    let validity = certificate.tbs_certificate().validity();
    let now = Duration::from_secs(u64::try_from(now_s).unwrap_or_default());
    if now < validity.not_before.to_unix_duration() {
        return Err(format!("the certificate is not valid until {}", validity.not_before));
    }
    if now > validity.not_after.to_unix_duration() {
        return Err(format!("the certificate expired on {}", validity.not_after));
    }
    Ok(())
}
