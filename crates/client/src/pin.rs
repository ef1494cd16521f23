//! Which log a key speaks to.
//!
//! A signature for a log that only the service names would be a consent given to nobody in
//! particular: whoever answers at an address could name any log. So the log comes from a trust
//! policy on this machine: the one given with `--trust`, else the pin beside the key, which
//! `attestry enroll` writes.

use std::{
    fs::OpenOptions,
    io::Write as _,
    path::{Path, PathBuf},
    sync::atomic::Ordering,
};

use attestry_api::transparency::log::About;
use attestry_platform::keys::fingerprint;
use attestry_proof::{
    log::{
        note::VerifierKey,
        trust::{MAX_POLICY_BYTES, TrustPolicy},
    },
    payload::succession::Succession,
    size::TreeSize,
};
use serde::Deserialize;

use crate::{Client, failure::Failure, write};

/// A trust policy that names one log.
#[derive(Clone, Debug)]
pub struct Pin {
    path: PathBuf,
    policy: TrustPolicy,
    origin: String,
    /// The successions that were followed since the file was read.
    news: Vec<Succession>,
}

/// The answer of `GET /api/v1/log`, which has successions only after a restore.
#[derive(Deserialize)]
struct Introduction {
    #[serde(flatten)]
    about: About,
    #[serde(default)]
    successions: Vec<Succession>,
    #[serde(default)]
    format_version: u32,
}

impl Client {
    /// As [`Client::about`], with the successions that the service claims. They are not verified.
    #[doc(hidden)]
    pub async fn about_with_successions(&self) -> Result<(About, Vec<Succession>), Failure> {
        let Introduction { about, successions, format_version } = self.get("/api/v1/log").await?;
        self.format_version.store(format_version, Ordering::Relaxed);
        Ok((about, successions))
    }
}

impl Pin {
    /// Reads a policy file.
    ///
    /// # Errors
    /// A [`Failure`] if it is none, or names no log or several.
    pub fn read(path: &Path) -> Result<Self, Failure> {
        let unusable = |reason: &dyn std::fmt::Display| {
            Failure::usage(format!("{}: {reason}", path.display()))
        };
        let size = std::fs::metadata(path).map_err(|error| unusable(&error))?.len();
        if size > MAX_POLICY_BYTES as u64 {
            return Err(unusable(&"too large for a trust policy"));
        }
        let bytes = std::fs::read(path).map_err(|error| unusable(&error))?;
        let policy = TrustPolicy::parse_saved(&bytes)
            .map_err(|error| unusable(&format_args!("not a valid trust policy: {error}")))?;
        Self::new(path, policy)
    }

    /// The pin for a first contact: believes what the service says, so compare the fingerprint.
    fn first(path: &Path, about: &About, url: &str) -> Result<Self, Failure> {
        let key = VerifierKey::parse(&about.note_vkey)
            .map_err(|error| Failure::service(format!("the log's key is malformed: {error}")))?;
        let policy = TrustPolicy::of_log(&key, Some(url)).map_err(Failure::usage)?;
        Self::new(path, policy)
    }

    fn new(path: &Path, policy: TrustPolicy) -> Result<Self, Failure> {
        let mut origins: Vec<&str> = policy.logs().iter().map(|log| log.key().name()).collect();
        origins.sort_unstable();
        origins.dedup();
        let [origin] = origins[..] else {
            return Err(Failure::usage(format!(
                "{}: a signature is valid for one log only, but this policy lists {}; use a \
                 policy with just that log",
                path.display(),
                if origins.is_empty() { "none".to_owned() } else { origins.join(", ") }
            )));
        };
        let origin = policy.lineage().current(origin).to_owned();
        Ok(Self { path: path.into(), origin, policy, news: Vec::new() })
    }

    /// As [`Pin::require`], but follows successions that the pinned key signed, and adds them to the policy file.
    pub(crate) async fn followed(self, client: &Client) -> Result<Self, Failure> {
        let (about, successions) = client.about_with_successions().await?;
        let mut followed = Self::new(&self.path, self.policy.clone().following(&successions))?;
        followed.refuse_new_keys(&successions, client.base())?;
        followed.require_as(&about, client).await?;
        let known = self.policy.lineage().successions();
        let all = followed.policy.lineage().successions().iter();
        let added: Vec<Succession> = all.filter(|it| !known.contains(it)).cloned().collect();
        followed.save(&added);
        if followed.origin != self.origin {
            followed.news = added;
        }
        Ok(followed)
    }

    /// A file that cannot take the lines is left alone: the same successions are followed again next time.
    fn save(&self, successions: &[Succession]) {
        if successions.is_empty() {
            return;
        }
        let Ok(saved) = std::fs::read(&self.path) else { return };
        let lines = successions.iter().flat_map(TrustPolicy::succession_line);
        let newline = (!saved.ends_with(b"\n")).then_some(b'\n');
        let added: Vec<u8> = newline.into_iter().chain(lines).collect();
        // In UTF-16, for one, the lines would damage the file.
        let is_valid = TrustPolicy::parse_saved(&[saved.as_slice(), &added].concat())
            .is_ok_and(|policy| policy.lineage() == self.policy.lineage());
        if is_valid {
            let file = OpenOptions::new().append(true).open(&self.path);
            let _read_only = file.and_then(|mut file| file.write_all(&added));
        }
    }

    /// The successions that this connection followed to a new origin. Tell the user about them.
    #[must_use]
    pub fn news(&self) -> &[Succession] {
        &self.news
    }

    /// The policy given, else the pin beside the key; if both are there they must agree.
    /// The pin of a key: the trust policy given, else the one beside the key.
    #[doc(hidden)]
    pub fn of_key(server: &str, key: &Path, trust: Option<&Path>) -> Result<Self, Failure> {
        let beside = path_beside(key);
        let pinned = beside.exists().then(|| Self::read(&beside)).transpose()?;
        let given = trust.map(Self::read).transpose()?;
        if let (Some(given), Some(pinned)) = (&given, &pinned) {
            given.require_same_log(pinned)?;
        }
        given.or(pinned).ok_or_else(|| {
            Failure::usage(format!(
                "no log is pinned for this key. Pass its trust policy with --trust FILE, or \
                 run\n  attestry trust {} --out {}\nonce and confirm the fingerprint; attestry \
                 enroll writes that file automatically",
                server,
                beside.display()
            ))
        })
    }

    /// Chooses the pin for a key that is about to be enrolled; says whether it has to be written.
    ///
    /// # Errors
    /// A [`Failure`] if the key is pinned to another log than the policy given.
    pub async fn for_enrolment(
        server: &str,
        key: &Path,
        trust: Option<&Path>,
    ) -> Result<(Self, bool), Failure> {
        let beside = path_beside(key);
        let given = trust.map(Self::read).transpose()?;
        if beside.exists() {
            let pinned = Self::read(&beside)?;
            if let Some(given) = &given {
                given.require_same_log(&pinned)?;
            }
            return Ok((given.unwrap_or(pinned), false));
        }
        let pin = match given {
            Some(given) => given,
            None => Self::first(&beside, &Client::new(server)?.about().await?, server)?,
        };
        Ok((pin, true))
    }

    /// Writes the pin beside a key that was enrolled.
    ///
    /// # Errors
    /// A [`Failure`] if it cannot be written.
    pub fn write_beside(&self, key: &Path, server: &str) -> Result<(), Failure> {
        let path = path_beside(key);
        write(&path, &self.policy.to_bytes()).map_err(|failure| {
            Failure::usage(format!(
                "the key is enrolled, but its log could not be pinned: {failure}; write the pin with: \
                 attestry trust {server} --out {}",
                path.display()
            ))
        })
    }

    /// The log's name: audience of every token and statement.
    #[must_use]
    pub fn origin(&self) -> &str {
        &self.origin
    }

    /// The policy file.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The trust policy.
    pub const fn policy(&self) -> &TrustPolicy {
        &self.policy
    }

    /// The log's key; of several the first.
    #[must_use]
    pub fn log_key(&self) -> Option<&VerifierKey> {
        self.policy.log_keys().find(|key| key.name() == self.origin)
    }

    fn knows(&self, key: &VerifierKey) -> bool {
        self.policy.log_keys().any(|known| known == key)
    }

    /// Two policies are about one log if they share a key of it.
    fn require_same_log(&self, other: &Self) -> Result<(), Failure> {
        if self.policy.log_keys().any(|key| other.knows(key)) {
            return Ok(());
        }
        Err(Failure::refused(format!(
            "{} trusts {}, but {} says that this key is for {}. A key belongs to one log: use \
             the key that you enrolled in this one",
            self.path.display(),
            self.names(),
            other.path.display(),
            other.names()
        )))
    }

    /// Makes sure that a service is this log: it says so, and its checkpoint meets the policy.
    ///
    /// # Errors
    /// A [`Failure`] that names both logs, or says why the checkpoint is not trusted.
    pub async fn require(&self, client: &Client) -> Result<(), Failure> {
        self.require_as(&client.about().await?, client).await
    }

    async fn require_as(&self, about: &About, client: &Client) -> Result<(), Failure> {
        self.require_key(about, client.base())?;
        let checkpoint = client.checkpoint_for(&self.policy, TreeSize(0)).await?;
        let trusted = self.policy.evaluate(&checkpoint).map_err(|error| {
            Failure::refused(format!(
                "the checkpoint of {} does not satisfy {}: {error}. Nothing was signed or sent",
                client.base(),
                self.path.display()
            ))
        })?;
        let found = trusted.checkpoint().origin();
        // Witnesses may not have cosigned the successor yet.
        if self.policy.lineage().origin_at(&self.origin, trusted.checkpoint().size().0) == found {
            return Ok(());
        }
        Err(self.other_log(client.base(), found))
    }

    /// A thief of the old key could name any new one, so only the user can accept it.
    fn refuse_new_keys(&self, successions: &[Succession], url: &str) -> Result<(), Failure> {
        let is_unconfirmed = |it: &&Succession| {
            it.new_keys().is_some()
                && it.verify().is_ok_and(|[old, new]| self.knows(&old) && !self.knows(&new))
        };
        let Some(succession) = successions.iter().find(is_unconfirmed) else { return Ok(()) };
        Err(Failure::refused(format!(
            "the log {} says that it has new keys. The old key's word is not enough, because it may have been stolen. \
             Nothing was signed or sent. Ask the operator for the new fingerprint through a separate channel, and \
             run\n  attestry trust {url} --fingerprint FINGERPRINT --out {}",
            succession.old_origin().escape_debug(),
            self.path.display()
        )))
    }

    fn require_key(&self, about: &About, url: &str) -> Result<(), Failure> {
        let key = VerifierKey::parse(&about.note_vkey)
            .map_err(|error| Failure::service(format!("the log's key is malformed: {error}")))?;
        if about.origin != self.origin {
            return Err(self.other_log(url, &about.origin));
        }
        if self.knows(&key) {
            return Ok(());
        }
        Err(self.other_log(
            url,
            &format!("{} with the fingerprint {}", about.origin, fingerprint(&key)),
        ))
    }

    fn other_log(&self, url: &str, found: &str) -> Failure {
        Failure::refused(format!(
            "{url} identifies itself as {found}, but {} trusts {}. Nothing was signed or sent: \
             check the URL, and that the key and the trust policy belong to this log",
            self.path.display(),
            self.names()
        ))
    }

    fn names(&self) -> String {
        let key = self.log_key().map(fingerprint).unwrap_or_default();
        format!("{} with the fingerprint {key}", self.origin)
    }
}

/// Where the pin of a key is: the key's name with `.log` added.
pub fn path_beside(key: &Path) -> PathBuf {
    let mut name = key.as_os_str().to_owned();
    name.push(".log");
    PathBuf::from(name)
}

#[cfg(test)]
mod tests {
    use attestry_platform::{
        entropy::OsEntropy,
        keys::{Signer as _, file},
    };
    use attestry_proof::log::note::KeyKind;

    use super::*;

    fn log_key(directory: &Path, origin: &str) -> VerifierKey {
        let path = directory.join(format!("{}.pem", uuid::Uuid::new_v4()));
        let signer = file::create(&path, &OsEntropy).unwrap();
        VerifierKey::new(origin, KeyKind::Ed25519, signer.public_key()).unwrap()
    }

    fn pin(path: &Path, key: &VerifierKey) -> Pin {
        let policy = TrustPolicy::of_log(key, None).unwrap();
        write(path, &policy.to_bytes()).unwrap();
        Pin::read(path).unwrap()
    }

    fn about(origin: &str, key: &VerifierKey) -> About {
        About {
            origin: origin.to_owned(),
            note_vkey: key.to_string(),
            receipt_key: String::new(),
            service_key: String::new(),
            size: 2,
            root: String::new(),
            entries_public: false,
            clause_sets: Vec::new(),
        }
    }

    #[test]
    fn a_policy_of_several_logs_or_none_pins_nothing() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("policy");
        let (one, other) = (log_key(directory.path(), "a/log"), log_key(directory.path(), "b/log"));
        assert_eq!(pin(&path, &one).origin(), "a/log");
        write(&path, format!("log {one}\nlog {other}\nquorum none\n").as_bytes()).unwrap();
        let refused = Pin::read(&path).unwrap_err().to_string();
        assert!(refused.contains("a/log, b/log"), "{refused}");
        write(&path, b"quorum none\n").unwrap();
        assert!(Pin::read(&path).unwrap_err().to_string().contains("lists none"));
        write(&path, &vec![b'\n'; MAX_POLICY_BYTES + 1]).unwrap();
        assert!(Pin::read(&path).unwrap_err().to_string().contains("too large"));
    }

    #[test]
    fn another_name_or_another_key_is_another_log() {
        let directory = tempfile::tempdir().unwrap();
        let (right, wrong) =
            (log_key(directory.path(), "a/log"), log_key(directory.path(), "a/log"));
        let pin = pin(&directory.path().join("policy"), &right);
        assert!(pin.require_key(&about("a/log", &right), "http://x").is_ok());
        let refused = pin.require_key(&about("b/log", &right), "http://x").unwrap_err().to_string();
        assert!(refused.contains("b/log") && refused.contains("trusts a/log"), "{refused}");
        let refused = pin.require_key(&about("a/log", &wrong), "http://x").unwrap_err().to_string();
        for key in [&right, &wrong] {
            assert!(refused.contains(&fingerprint(key)), "{refused}");
        }
    }

    #[test]
    fn a_policy_given_must_be_of_the_log_that_the_key_is_pinned_to() {
        let directory = tempfile::tempdir().unwrap();
        let at = |name: &str| directory.path().join(name);
        let (here, there) =
            (log_key(directory.path(), "a/log"), log_key(directory.path(), "b/log"));
        let pin_of =
            |trust: Option<&str>| Pin::of_key("http://x", &at("me.pem"), trust.map(at).as_deref());
        let nothing = pin_of(None).unwrap_err().to_string();
        assert!(nothing.contains("attestry trust http://x --out"), "{nothing}");
        assert!(nothing.contains("me.pem.log"), "{nothing}");
        pin(&at("here"), &here);
        pin(&at("there"), &there);
        assert_eq!(pin_of(Some("there")).unwrap().origin(), "b/log");
        pin(&path_beside(&at("me.pem")), &here);
        assert_eq!(pin_of(None).unwrap().origin(), "a/log");
        assert_eq!(pin_of(Some("here")).unwrap().path(), at("here"));
        let refused = pin_of(Some("there")).unwrap_err().to_string();
        assert!(refused.contains("a/log") && refused.contains("b/log"), "{refused}");
    }
}
