//! Logins that are saved under a name, beside the default one of [`crate::login`].

use std::{
    env,
    ffi::OsStr,
    fmt, fs,
    io::{self, Write as _},
    path::{Path, PathBuf},
};

use attestry_client::failure::Failure;
use attestry_platform::keys::file::create_private_directory;

use crate::login::{Login, login_file, no_state_directory};

/// Selects a named login.
pub const VARIABLE: &str = "ATTESTRY_LOGIN";
const NAME_BYTES_MAX: usize = 64;
const EXTENSION: &str = "json";

/// The name of a login. It may not be saved yet.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LoginName {
    /// A login in the user's state directory.
    Own(String),
    /// The path of a login file anywhere else, such as those of the demo.
    File(PathBuf),
}

impl LoginName {
    /// Text with a slash is a path. Names ignore case, as some file systems do.
    pub fn parse(text: &OsStr) -> Result<Self, String> {
        if text.to_string_lossy().contains(std::path::is_separator) {
            let path = Path::new(text);
            return Ok(Self::File(match (path.strip_prefix("~"), env::home_dir()) {
                (Ok(rest), Some(home)) => home.join(rest),
                _ => path.to_owned(),
            }));
        }
        let name = text.to_str().unwrap_or_default().to_ascii_lowercase();
        if name == "default" {
            return Err("the default login has no name; to use it, name no login".to_owned());
        }
        let is_valid = name.len() <= NAME_BYTES_MAX
            && name.starts_with(|first: char| first.is_ascii_alphanumeric())
            && name.chars().all(|it| it.is_ascii_alphanumeric() || "-_.".contains(it));
        is_valid.then_some(Self::Own(name)).ok_or_else(|| {
            format!(
                "a login's name has 1 to {NAME_BYTES_MAX} characters from a-z, 0-9, '-', '_' and '.', and begins \
                 with a letter or digit"
            )
        })
    }

    /// The login that [`VARIABLE`] selects. With `ATTESTRY_KEY` set too, it would be unclear who signs.
    pub fn from_variable() -> Result<Option<Self>, String> {
        let Some(value) = env::var_os(VARIABLE) else { return Ok(None) };
        if env::var_os("ATTESTRY_KEY").is_some() {
            return Err(format!(
                "{VARIABLE} and ATTESTRY_KEY both select a key; unset one of them"
            ));
        }
        Self::parse(&value).map(Some).map_err(|reason| format!("{VARIABLE}: {reason}"))
    }

    /// The user's named logins, in alphabetical order.
    #[must_use]
    pub fn all() -> Vec<Self> {
        let entries = directory().and_then(|it| fs::read_dir(it).ok()).into_iter().flatten();
        let files = entries.flatten().map(|entry| entry.path());
        let mut names: Vec<Self> = files
            .filter_map(|file| {
                let name = Self::parse(file.file_stem()?).ok()?;
                (name.file().ok()? == file).then_some(name)
            })
            .collect();
        names.sort();
        names
    }

    fn file(&self) -> Result<PathBuf, String> {
        match self {
            Self::File(path) => Ok(path.clone()),
            Self::Own(name) => directory()
                .map(|directory| directory.join(format!("{name}.{EXTENSION}")))
                .ok_or_else(no_state_directory),
        }
    }

    /// The login, if it is saved.
    pub fn read(&self) -> Result<Option<Login>, String> {
        let file = self.file()?;
        Login::read_file(&file).map_err(|reason| match self {
            Self::Own(name) => format!(
                "the login {name} cannot be read ({reason}); remove it with: attestry logout --as {name}"
            ),
            Self::File(_) => format!("{self} is not a login file ({reason})"),
        })
    }

    /// The login, which must be saved.
    pub fn require(&self) -> Result<Login, String> {
        self.read()?.ok_or_else(|| self.unknown())
    }

    fn unknown(&self) -> String {
        if let Self::File(_) = self {
            return format!("there is no login file {self}");
        }
        let saved = Vec::from_iter(Self::all().iter().map(Self::to_string));
        let hint = if saved.is_empty() {
            format!("create it with: attestry enroll LINK --as {self}")
        } else {
            format!("your logins are: {}", saved.join(", "))
        };
        format!("there is no login named {self}; {hint}")
    }

    /// Fails if the name belongs to another key. A login whose key file is gone does not keep its name.
    pub fn require_available(&self, key: &Path) -> Result<(), Failure> {
        match self.read().map_err(Failure::usage)? {
            Some(saved) if saved.key.exists() && !saved.has_key(key) => Err(self.taken(&saved)),
            _ => Ok(()),
        }
    }

    fn taken(&self, saved: &Login) -> Failure {
        Failure::usage(format!(
            "the name {self} is taken by your login to {} with the key {}; choose another name, or free this one \
             with: attestry logout --as {self}",
            saved.server,
            saved.key.display()
        ))
    }

    /// Saves the login, unless its name is taken.
    pub fn save(&self, server: &str, key: &Path) -> Result<Login, Failure> {
        let (file, login) = (self.file().map_err(Failure::usage)?, Login::new(server, key)?);
        match create(&file, &login) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                self.require_available(key)?;
                login.write(&file)?;
            }
            created => {
                created.map_err(|error| Failure::usage(format!("{}: {error}", file.display())))?;
            }
        }
        Ok(login)
    }

    /// Saves the login, whichever key the name had.
    pub fn replace(&self, server: &str, key: &Path) -> Result<(), Failure> {
        Login::new(server, key)?.write(&self.file().map_err(Failure::usage)?)
    }

    /// Removes the login, and returns it if it was readable. The key file stays.
    pub fn remove(&self) -> Result<Option<Login>, String> {
        // A mistyped path could name any file, such as a key.
        let saved = match self {
            Self::File(_) => Some(self.require()?),
            Self::Own(_) => self.read().ok().flatten(),
        };
        match fs::remove_file(self.file()?) {
            Ok(()) => Ok(saved),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Err(self.unknown()),
            Err(error) => Err(format!("the login {self} cannot be removed: {error}")),
        }
    }
}

impl fmt::Display for LoginName {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Own(name) => name.fmt(formatter),
            Self::File(path) => path.display().fmt(formatter),
        }
    }
}

/// The login that [`VARIABLE`] selects, or else the default login.
pub fn selected() -> Result<Option<Login>, String> {
    LoginName::from_variable()?.map_or_else(Login::read, |name| name.require().map(Some))
}

fn directory() -> Option<PathBuf> {
    Some(login_file()?.with_file_name("logins"))
}

/// Writes a new file in one step, so that only one of two commands can take a name.
fn create(file: &Path, login: &Login) -> io::Result<()> {
    let directory = file.parent().unwrap_or(Path::new("."));
    create_private_directory(directory)?;
    let mut temporary = tempfile::Builder::new().prefix(".#attestry-").tempfile_in(directory)?;
    temporary.write_all(&serde_json::to_vec_pretty(login)?)?;
    temporary.as_file().sync_all()?;
    temporary.persist_noclobber(file).map(drop).map_err(|failed| failed.error)
}
