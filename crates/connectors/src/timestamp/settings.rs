//! What the operator says about the authority.

use std::{fmt, path::Path, time::Duration};

use attestry_platform::settings::{self, SettingsFault};
use attestry_timestamp::Certificate;
use reqwest::Url;

/// An authority, and when it is asked.
#[derive(Clone)]
pub struct TimestampSettings {
    /// Where it takes requests.
    pub url: Url,
    /// Certificates that it is believed under.
    pub pins: Vec<Certificate>,
    /// Least time from one token to the next.
    pub every: Duration,
}

impl fmt::Debug for TimestampSettings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let host = self.url.host_str().unwrap_or_default();
        let (pins, every) = (&self.pins, self.every);
        write!(f, "TimestampSettings({host}, {pins:?}, every {every:?})")
    }
}

/// Why no authority can be asked.
#[derive(Debug, thiserror::Error)]
pub enum TimestampSettingsError {
    /// The file of certificates cannot be read.
    #[error(transparent)]
    File(#[from] SettingsFault),
    /// It has none that can be used.
    #[error("{path} contains no timestamp authority certificates: {source}")]
    Certificates {
        /// Which file.
        path: std::path::PathBuf,
        /// What is wrong.
        source: attestry_timestamp::Fault,
    },
    /// The address is none that can be asked.
    #[error("{found:?} is not a valid http or https URL for a timestamp authority")]
    Address {
        /// What it is.
        found: String,
    },
}

impl TimestampSettings {
    /// Reads the certificates. Plain HTTP is usual and does no harm: a token is signed, and what is
    /// stamped is public.
    ///
    /// # Errors
    /// See [`TimestampSettingsError`].
    pub fn read(url: &str, trust: &Path, every: Duration) -> Result<Self, TimestampSettingsError> {
        let address = Url::parse(url).ok();
        let address = address.filter(|it| matches!(it.scheme(), "http" | "https") && it.has_host());
        let found = || TimestampSettingsError::Address { found: url.to_owned() };
        let text = settings::bytes(trust)?;
        let pins = Certificate::parse_pem(&String::from_utf8_lossy(&text)).map_err(|source| {
            TimestampSettingsError::Certificates { path: trust.to_owned(), source }
        })?;
        Ok(Self { url: address.ok_or_else(found)?, pins, every })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_fault_is_named() {
        use TimestampSettingsError as E;
        let folder = tempfile::tempdir().unwrap();
        let (file, every) = (folder.path().join("tsa.pem"), Duration::from_secs(1));
        let read = |url: &str| TimestampSettings::read(url, &file, every).unwrap_err();
        assert!(matches!(
            read("http://tsa.example.com"),
            E::File(SettingsFault::Unreadable { .. })
        ));
        for nothing in ["", "no certificate", "-----BEGIN CERTIFICATE-----"] {
            std::fs::write(&file, nothing).unwrap();
            assert!(matches!(read("http://tsa.example.com"), E::Certificates { .. }), "{nothing}");
        }
    }
}
