//! Connecting to a service with a key file.

use std::{
    env, fs,
    io::{self, Read as _},
    path::{Component, Path, PathBuf},
};

use attestry_client::{Client, failure::Failure, pin::Pin, write};
use attestry_platform::{
    entropy::OsEntropy,
    keys::{
        LocalSigner,
        file::{self, KeyFileError},
        passphrase::PASSPHRASE_CHARACTERS_MIN,
    },
};
use serde::{Deserialize, Serialize};

use crate::Error;

pub use attestry_platform::keys::passphrase::Passphrase;

/// A login holds a URL and a path. A longer file is something else.
const LOGIN_BYTES_MAX: u64 = 64 << 10;

/// Connects with a key file that has no passphrase. The service must be the log that enrolling pinned next to the key.
///
/// # Errors
/// An unusable key or pin, or a service that cannot be reached or is another log.
pub async fn connect(server: &str, key: impl AsRef<Path>) -> Result<Client, Error> {
    connect_with(server, key.as_ref(), None, None).await
}

/// As [`connect`], with the key's passphrase and with a trust policy in place of the pin.
///
/// # Errors
/// As [`connect`].
pub async fn connect_with(
    server: &str,
    key: &Path,
    passphrase: Option<&Passphrase>,
    trust: Option<&Path>,
) -> Result<Client, Error> {
    let signer = read_key(key, passphrase)?;
    Ok(Client::pinned(server, signer, Pin::of_key(server, key, trust)?).await?)
}

/// Reads a key file. The passphrase is used only if the file is encrypted.
///
/// # Errors
/// [`Error::PassphraseRequired`], a wrong passphrase or an unusable file.
pub fn read_key(key: &Path, passphrase: Option<&Passphrase>) -> Result<LocalSigner, Error> {
    let signer = match (file::read(key), passphrase) {
        (Err(KeyFileError::Protected { .. }), Some(passphrase)) => {
            file::read_protected(key, passphrase)
        }
        (Err(KeyFileError::Protected { .. }), None) => {
            return Err(Error::PassphraseRequired { key: key.to_owned() });
        }
        (result, _) => result,
    };
    Ok(signer.map_err(Failure::usage)?)
}

/// Generates a key and writes it to a new file.
///
/// # Errors
/// A passphrase that is too short, or a file that exists or cannot be written.
pub fn create_key(key: &Path, passphrase: Option<&Passphrase>) -> Result<LocalSigner, Error> {
    if passphrase.is_some_and(|it| !it.is_long_enough()) {
        let message =
            format!("the passphrase must have at least {PASSPHRASE_CHARACTERS_MIN} characters");
        return Err(Failure::usage(message).into());
    }
    let signer = file::generate(&OsEntropy).map_err(Failure::usage)?;
    file::write(key, &signer, passphrase, &OsEntropy).map_err(Failure::usage)?;
    Ok(signer)
}

/// A saved login. It names the key file, and holds no secret.
#[derive(Serialize, Deserialize)]
pub struct Login {
    pub server: String,
    pub key: PathBuf,
}

/// Where the login is saved.
#[doc(hidden)]
pub fn login_file() -> Option<PathBuf> {
    let named = env::var_os("XDG_STATE_HOME").map(PathBuf::from).filter(|it| it.is_absolute());
    let state = named.or_else(|| Some(env::home_dir()?.join(".local/state")))?;
    Some(state.join("attestry/login.json"))
}

pub(crate) fn no_state_directory() -> String {
    "there is no home directory to save the login in; set XDG_STATE_HOME".to_owned()
}

impl Login {
    /// The saved login, if there is one.
    pub fn read() -> Result<Option<Self>, String> {
        let Some(file) = login_file() else { return Ok(None) };
        Self::read_file(&file).map_err(|reason| {
            format!(
                "the saved login {} cannot be read ({reason}); remove it with: attestry logout",
                file.display()
            )
        })
    }

    /// Replaces the saved login.
    pub fn save(server: &str, key: &Path) -> Result<Self, Failure> {
        let file = login_file().ok_or_else(|| Failure::usage(no_state_directory()))?;
        let login = Self::new(server, key)?;
        login.write(&file)?;
        Ok(login)
    }

    /// Whether this is the login's key file, by whichever path.
    #[doc(hidden)]
    #[must_use]
    pub fn has_key(&self, key: &Path) -> bool {
        fs::canonicalize(key).is_ok_and(|key| fs::canonicalize(&self.key).is_ok_and(|it| it == key))
    }

    /// Fails if the key file is gone. The usual advice for a missing key, to create and enroll one, would be wrong here.
    #[doc(hidden)]
    pub fn require_key(self) -> Result<Self, String> {
        if self.key.try_exists().is_ok_and(|exists| !exists) {
            return Err(format!(
                "your login's key file {} is missing. Put it back from a backup, or if you moved it, run `attestry \
                 login` with its new path. If it is lost, have it replaced, and do not ask for a new invitation; see \
                 docs/concepts/members-and-keys.md#replacing-a-lost-key",
                self.key.display()
            ));
        }
        Ok(self)
    }

    pub(crate) fn new(server: &str, key: &Path) -> Result<Self, Failure> {
        let mut key = std::path::absolute(key).map_err(Failure::usage)?;
        // With `..` in it, the path would depend on a directory that the key is not in.
        if key.components().any(|it| it == Component::ParentDir)
            && let (Some(Ok(directory)), Some(name)) =
                (key.parent().map(fs::canonicalize), key.file_name())
        {
            key = directory.join(name);
        }
        Ok(Self { server: server.trim_end_matches('/').to_owned(), key })
    }

    pub(crate) fn read_file(file: &Path) -> Result<Option<Self>, String> {
        let mut bytes = Vec::new();
        match fs::File::open(file).and_then(|it| it.take(LOGIN_BYTES_MAX).read_to_end(&mut bytes)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error.to_string()),
            Ok(_) => {
                let json = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes);
                serde_json::from_slice(json).map(Some).map_err(|error| error.to_string())
            }
        }
    }

    pub(crate) fn write(&self, file: &Path) -> Result<(), Failure> {
        write(file, &serde_json::to_vec_pretty(self).map_err(Failure::usage)?)
    }
}
