//! The address of a server, and the HTTP client for it.

use std::{net::IpAddr, path::Path, time::Duration};

use attestry_platform::{outbound, settings};
use reqwest::{Certificate, Client, Url};

use crate::RemoteError;

#[derive(Clone)]
pub(crate) struct Endpoint {
    pub url: Url,
    authorities: Vec<Certificate>,
}

impl Endpoint {
    /// `setting` names where the URL came from. Messages never quote the URL, which may hold a password.
    pub fn parse(setting: &str, url: &str, ca_file: Option<&Path>) -> Result<Self, RemoteError> {
        let invalid =
            |reason: &str| RemoteError::Unsuitable(format!("{setting} is invalid: {reason}"));
        let url = Url::parse(url).ok().filter(|url| matches!(url.scheme(), "https" | "http"));
        let url = url.ok_or_else(|| invalid("it must be a URL that starts with https://"))?;
        let has_user = !url.username().is_empty() || url.password().is_some();
        if has_user || url.query().is_some() || url.fragment().is_some() {
            return Err(invalid("it must not contain a user, a password, a query or a fragment"));
        }
        Ok(Self { url, authorities: ca_file.map(authorities).transpose()?.unwrap_or_default() })
    }

    /// Whether requests would leave this machine unencrypted.
    pub fn is_exposed(&self) -> bool {
        self.url.scheme() == "http" && !self.is_loopback()
    }

    fn is_loopback(&self) -> bool {
        let host = self.url.host_str().unwrap_or_default().trim_matches(['[', ']']);
        host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
    }

    /// A client with a connection pool of its own.
    pub fn client(&self, answer_max: Duration) -> Result<Client, RemoteError> {
        let mut client = outbound::client(answer_max);
        if self.is_loopback() {
            client = client.no_proxy();
        }
        // Plain HTTP works without loading the system's certificates, which takes time and may fail.
        let client = match self.url.scheme() == "http" && self.is_loopback() {
            true => client.tls_certs_only(self.authorities.clone()),
            false => client.tls_certs_merge(self.authorities.clone()),
        };
        client.build().map_err(|error| {
            RemoteError::Unsuitable(format!("cannot set up TLS: {}", outbound::reasons(&error)))
        })
    }
}

fn authorities(file: &Path) -> Result<Vec<Certificate>, RemoteError> {
    let pem = settings::bytes(file).map_err(|fault| RemoteError::Unsuitable(fault.to_string()))?;
    let found = Certificate::from_pem_bundle(&pem).ok().filter(|found| !found.is_empty());
    found.ok_or_else(|| {
        RemoteError::Unsuitable(format!("{} holds no PEM certificate", file.display()))
    })
}

/// Whether a value can be sent in a header.
pub(crate) fn is_printable(value: &str) -> bool {
    value.bytes().all(|byte| byte.is_ascii_graphic())
}
