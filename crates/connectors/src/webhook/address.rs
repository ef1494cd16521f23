//! Which addresses may be called. Whoever names one must not be able to reach what only this machine or
//! its network can, so names are looked up here and the addresses behind them judged, each time.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use reqwest::{
    Url,
    dns::{Addrs, Name, Resolve, Resolving},
};

/// Most bytes of an address.
const URL_BYTES_MAX: usize = 2_048;

/// What the operator lets webhooks reach.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Reach {
    /// Public addresses, by https.
    #[default]
    Public,
    /// This machine as well, by http too: for tests and development only.
    Loopback,
}

/// Why an address is not called.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AddressError {
    /// It is none, or too long.
    #[error(
        "it must be a URL of at most {URL_BYTES_MAX} bytes, such as https://lab.example.com/hook"
    )]
    NotAnAddress,
    /// What is sent could be read and changed on the way.
    #[error("it must begin with https://")]
    NotProtected,
    /// It has a name or password in it.
    #[error("it must not contain a user name or password; deliveries are signed instead")]
    Credentials,
    /// Only this machine or its network can reach it.
    #[error("{found} is not a public address")]
    NotPublic {
        /// The address.
        found: IpAddr,
    },
}

impl Reach {
    /// Reads an address that somebody named.
    ///
    /// # Errors
    /// See [`AddressError`].
    pub fn parse(self, text: &str) -> Result<Url, AddressError> {
        let url = Url::parse(text).ok().filter(|_| text.len() <= URL_BYTES_MAX);
        let url = url.filter(Url::has_host).ok_or(AddressError::NotAnAddress)?;
        if !url.username().is_empty() || url.password().is_some() {
            return Err(AddressError::Credentials);
        }
        // The client looks up names, and calls what is an address already.
        let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
        let address: Option<IpAddr> = host.parse().ok();
        if let Some(found) = address {
            self.require(found)?;
        }
        let is_here = host == "localhost" || address.is_some_and(|it| it.is_loopback());
        match url.scheme() {
            "https" => Ok(url),
            "http" if self == Self::Loopback && is_here => Ok(url),
            "http" => Err(AddressError::NotProtected),
            _ => Err(AddressError::NotAnAddress),
        }
    }

    fn require(self, found: IpAddr) -> Result<(), AddressError> {
        let is_reached = match found {
            IpAddr::V4(found) => is_public_v4(found),
            IpAddr::V6(found) => is_public_v6(found),
        };
        match is_reached || (self == Self::Loopback && found.is_loopback()) {
            true => Ok(()),
            false => Err(AddressError::NotPublic { found }),
        }
    }
}

/// Not in the IANA registry of special-purpose addresses (RFC 6890), nor for groups.
const fn is_public_v4(address: Ipv4Addr) -> bool {
    let [a, b, c, _] = address.octets();
    !(matches!(a, 0 | 10 | 127 | 224..)
        || matches!(
            (a, b),
            (100, 64..=127) | (169, 254) | (172, 16..=31) | (192, 168) | (198, 18 | 19)
        )
        || matches!((a, b, c), (192, 0, 0 | 2) | (192, 88, 99) | (198, 51, 100) | (203, 0, 113)))
}

/// In the part that is given out (2000::/3), without what stands for another address, is for
/// documentation or for protocols.
const fn is_public_v6(address: Ipv6Addr) -> bool {
    let [a, b, ..] = address.segments();
    a & 0xe000 == 0x2000
        && !matches!((a, b), (0x2001, 0..=0x01ff | 0x0db8) | (0x2002, _) | (0x3fff, 0..=0x0fff))
}

impl Resolve for Reach {
    fn resolve(&self, name: Name) -> Resolving {
        let reach = *self;
        Box::pin(async move {
            let found = tokio::net::lookup_host((name.as_str(), 0)).await?;
            let found: Vec<SocketAddr> = found.collect();
            // One that leads inside is no slip: nothing of the name is called.
            found.iter().try_for_each(|address| reach.require(address.ip()))?;
            let addresses: Addrs = Box::new(found.into_iter());
            Ok(addresses)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_public_addresses_are_called() {
        for public in ["1.1.1.1", "93.184.215.14", "172.32.0.1", "2606:4700::1111", "2a00:1450::1"]
        {
            assert_eq!(Reach::Public.require(public.parse().unwrap()), Ok(()), "{public}");
        }
        for inside in [
            "0.0.0.0",
            "10.1.2.3",
            "100.64.0.1",
            "127.0.0.1",
            "127.8.8.8",
            "169.254.169.254",
            "172.16.0.1",
            "172.31.255.255",
            "192.0.0.8",
            "192.0.2.1",
            "192.168.1.1",
            "198.18.0.1",
            "198.51.100.1",
            "203.0.113.1",
            "224.0.0.1",
            "240.0.0.1",
            "255.255.255.255",
            "::",
            "::1",
            "::ffff:127.0.0.1",
            "::ffff:1.1.1.1",
            "64:ff9b::a00:1",
            "fc00::1",
            "fd00:ec2::254",
            "fe80::1",
            "ff02::1",
            "2001:db8::1",
            "2001::1",
            "2002:7f00:1::",
            "3fff::1",
        ] {
            let found = inside.parse().unwrap();
            assert_eq!(Reach::Public.require(found), Err(AddressError::NotPublic { found }));
            assert_eq!(Reach::Loopback.require(found).is_ok(), found.is_loopback(), "{inside}");
        }
    }

    #[test]
    fn an_address_is_https_and_has_no_secrets() {
        use AddressError as E;
        let parse = |text: &str| Reach::Public.parse(text).map(|url| url.to_string());
        assert_eq!(
            parse("https://lab.example.com/hook?a=b").unwrap(),
            "https://lab.example.com/hook?a=b"
        );
        assert_eq!(parse("http://lab.example.com/"), Err(E::NotProtected));
        assert_eq!(parse("https://a:b@lab.example.com/"), Err(E::Credentials));
        assert_eq!(
            parse(&format!("https://lab.example.com/{}", "x".repeat(2_048))),
            Err(E::NotAnAddress)
        );
        for none in
            ["", "lab.example.com", "ftp://lab.example.com", "file:///etc/passwd", "https://"]
        {
            assert_eq!(parse(none), Err(E::NotAnAddress), "{none:?}");
        }
        // However it is spelt.
        for inside in
            ["https://127.0.0.1/", "https://2130706433/", "https://0x7f.1/", "https://[::1]/"]
        {
            assert!(matches!(parse(inside), Err(E::NotPublic { .. })), "{inside}");
        }
        assert!(Reach::Loopback.parse("http://127.0.0.1:99/").is_ok());
        assert!(Reach::Loopback.parse("http://localhost:99/").is_ok());
        assert_eq!(Reach::Loopback.parse("http://lab.example.com/"), Err(E::NotProtected));
    }

    #[tokio::test]
    async fn a_name_that_leads_inside_is_not_called() {
        let resolve = |reach: Reach| reach.resolve("localhost".parse().unwrap());
        assert!(resolve(Reach::Public).await.is_err());
        assert!(resolve(Reach::Loopback).await.unwrap().all(|found| found.ip().is_loopback()));
    }
}
