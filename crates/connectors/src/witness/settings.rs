//! Whom the operator asks, in a file that verifiers can use too: a trust policy (C2SP tlog-policy).

use std::{
    fmt,
    path::{Path, PathBuf},
    time::Duration,
};

use attestry_platform::settings::{self, SettingsFault};
use attestry_proof::log::{
    note::VerifierKey,
    trust::{PolicyError, TrustPolicy},
};
use reqwest::Url;

/// Most witnesses: whoever reads notes has to take 16 signatures, and one is the log's own.
pub const WITNESSES_MAX: usize = 15;

/// Who is asked, and how often.
#[derive(Clone, Debug)]
pub struct WitnessSettings {
    /// Each witness of the file, in its order.
    pub witnesses: Vec<WitnessAddress>,
    /// Least time from one checkpoint that witnesses are shown to the next.
    pub every: Duration,
}

/// One witness, and where it is.
#[derive(Clone)]
pub struct WitnessAddress {
    /// What the file calls it.
    pub name: String,
    /// The key that its cosignatures verify under.
    pub key: VerifierKey,
    /// Where it takes checkpoints.
    pub url: Url,
}

impl fmt::Debug for WitnessAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let host = self.url.host_str().unwrap_or_default();
        write!(f, "WitnessAddress({}, {}, {host})", self.name, self.key)
    }
}

/// Why nobody can be asked.
#[derive(Debug, thiserror::Error)]
pub enum WitnessSettingsError {
    /// The file cannot be read.
    #[error(transparent)]
    File(#[from] SettingsFault),
    /// It is no trust policy.
    #[error("{path}: {source}")]
    Policy {
        /// Which file.
        path: PathBuf,
        /// What is wrong.
        source: PolicyError,
    },
    /// It names nobody, or more than a checkpoint has room for.
    #[error("{path} lists {found} witnesses; 1 to {WITNESSES_MAX} are supported")]
    Count {
        /// Which file.
        path: PathBuf,
        /// Witnesses in it.
        found: usize,
    },
    /// A witness is nowhere.
    #[error(
        "{path}: the witness {witness} needs an http or https URL after its key, without ? or #"
    )]
    Address {
        /// Which file.
        path: PathBuf,
        /// Its name in the file.
        witness: String,
    },
}

impl WitnessSettings {
    /// Reads the witnesses of a trust policy, each with the address that it takes checkpoints at (its
    /// submission prefix). Logs, groups and the quorum are for those who verify.
    ///
    /// # Errors
    /// See [`WitnessSettingsError`].
    pub fn read(path: &Path, every: Duration) -> Result<Self, WitnessSettingsError> {
        let policy = TrustPolicy::parse_saved(&settings::bytes(path)?);
        let policy = policy
            .map_err(|source| WitnessSettingsError::Policy { path: path.to_owned(), source })?;
        // An ML-DSA-44 key without a URL is listed only for verifiers.
        let asked = policy
            .witnesses()
            .iter()
            .filter(|it| it.url().is_some() || it.key().ml_dsa_44_key().is_none());
        let found = asked.clone().count();
        if !(1..=WITNESSES_MAX).contains(&found) {
            return Err(WitnessSettingsError::Count { path: path.to_owned(), found });
        }
        let witnesses = asked.map(|witness| {
            let name = witness.name().to_string();
            match witness.url().and_then(submission) {
                Some(url) => Ok(WitnessAddress { name, key: witness.key().clone(), url }),
                None => Err(WitnessSettingsError::Address { path: path.to_owned(), witness: name }),
            }
        });
        Ok(Self { witnesses: witnesses.collect::<Result<_, _>>()?, every })
    }
}

/// Where checkpoints are sent, below a submission prefix.
fn submission(prefix: &[u8]) -> Option<Url> {
    let mut url = Url::parse(std::str::from_utf8(prefix).ok()?).ok()?;
    let is_prefix = url.query().is_none() && url.fragment().is_none();
    if !(is_prefix && matches!(url.scheme(), "http" | "https") && url.has_host()) {
        return None;
    }
    let path = format!("{}/add-checkpoint", url.path().trim_end_matches('/'));
    url.set_path(&path);
    Some(url)
}

#[cfg(test)]
mod tests {
    use attestry_proof::{key::PublicKey, log::note::KeyKind};

    use super::*;

    fn key(seed: u8) -> VerifierKey {
        let public = ed25519_dalek::SigningKey::from_bytes(&[seed; 32]).verifying_key();
        let public = PublicKey::from_bytes(public.as_bytes()).unwrap();
        VerifierKey::new("w.example", KeyKind::Cosignature, public).unwrap()
    }

    fn parse(text: &str) -> Result<WitnessSettings, WitnessSettingsError> {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("witnesses.policy");
        std::fs::write(&path, text).unwrap();
        WitnessSettings::read(&path, Duration::from_secs(60))
    }

    #[test]
    fn witnesses_of_a_trust_policy_are_read_with_their_addresses() {
        let (one, other) = (key(1), key(2));
        let text = format!(
            "witness a {one} https://w.example/log/\nwitness b {other} http://127.0.0.1:9\n\
             group both 2 a b\nquorum both\n"
        );
        let read = parse(&text).unwrap();
        let urls: Vec<&str> = read.witnesses.iter().map(|it| it.url.as_str()).collect();
        assert_eq!(
            urls,
            ["https://w.example/log/add-checkpoint", "http://127.0.0.1:9/add-checkpoint"]
        );
        assert_eq!((read.witnesses[1].name.as_str(), &read.witnesses[1].key), ("b", &other));
    }

    #[test]
    fn every_fault_is_named() {
        use WitnessSettingsError as E;
        let one = key(1);
        assert!(matches!(parse("quorum"), Err(E::Policy { .. })));
        assert!(matches!(parse("quorum none\n"), Err(E::Count { found: 0, .. })));
        for address in ["", "w.example", "ldap://w.example", "https://w.example/?log=1", "https://"]
        {
            let read = parse(&format!("witness a {one} {address}\nquorum a\n"));
            let is_refused = matches!(&read, Err(E::Address { witness, .. }) if witness == "a");
            assert!(is_refused, "{address}: {read:?}");
        }
        let many = (0..=WITNESSES_MAX).map(|seed| {
            let key = key(u8::try_from(seed).unwrap());
            format!("witness w{seed} {key} https://w.example\n")
        });
        let many: String = many.collect();
        assert!(matches!(parse(&format!("{many}quorum none\n")), Err(E::Count { found: 16, .. })));
        let gone = WitnessSettings::read(Path::new("/nonexistent/w"), Duration::from_secs(1));
        assert!(matches!(gone, Err(E::File(SettingsFault::Unreadable { .. }))));
    }
}
