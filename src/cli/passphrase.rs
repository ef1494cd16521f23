//! Passphrases of keys: typed at the terminal or read from a file, and never an argument, which others on
//! the same machine can read.

use std::path::{Path, PathBuf};

use attestry_platform::keys::{
    LocalSigner,
    file::{self, KeyFileError},
    passphrase::{PASSPHRASE_CHARACTERS_MIN, Passphrase},
    protected::ProtectionError,
};
use console::Term;
use zeroize::Zeroizing;

use super::output::Failure;

/// How often somebody may type it.
const TRIES: u32 = 3;
/// The options that name a file with one: of a key that is there, and of one that is new.
const OPTION: &str = "--passphrase-file";
const NEW_OPTION: &str = "--new-passphrase-file";

/// How a key is opened that has a passphrase.
#[derive(Clone, Debug, Default, clap::Args)]
pub struct Unlocking {
    /// File with your key's passphrase on its first line. Default: prompt if the key has one.
    #[arg(long, value_name = "FILE")]
    passphrase_file: Option<PathBuf>,
}

impl Unlocking {
    /// Reads a key, with its passphrase if it has one.
    ///
    /// # Errors
    /// A [`Failure`] if a file cannot be used, or nobody is there who knows the passphrase.
    pub fn read(&self, key: &Path) -> Result<LocalSigner, Failure> {
        open(key, self.passphrase_file.as_deref(), OPTION)
    }

    pub(super) const fn has_file(&self) -> bool {
        self.passphrase_file.is_some()
    }

    /// The passphrase for a key that is about to be created: that of the file, or one that is typed if `prompt` is set.
    pub(super) fn for_new_key(&self, prompt: bool) -> Result<Option<Passphrase>, Failure> {
        let file = self.passphrase_file.as_deref();
        (prompt || file.is_some()).then(|| choose_with(file, OPTION)).transpose()
    }
}

/// Reads a key that is about to take over from another, as [`Unlocking::read`] does.
///
/// # Errors
/// Those of [`Unlocking::read`].
pub fn read_next(key: &Path, passphrase: Option<&Path>) -> Result<LocalSigner, Failure> {
    open(key, passphrase, NEW_OPTION)
}

fn open(key: &Path, passphrase: Option<&Path>, option: &str) -> Result<LocalSigner, Failure> {
    match (file::read(key), passphrase) {
        (Err(KeyFileError::Protected { .. }), Some(path)) => {
            let passphrase = Passphrase::read(path).map_err(Failure::usage)?;
            file::read_protected(key, &passphrase).map_err(Failure::usage)
        }
        (Err(KeyFileError::Protected { .. }), None) => unlock(key, option),
        (result, _) => result.map_err(Failure::usage),
    }
}

fn unlock(key: &Path, option: &str) -> Result<LocalSigner, Failure> {
    let mut question = format!("Passphrase for {}: ", key.display());
    let mut tries = 1;
    loop {
        let passphrase = ask(&question, option)?;
        match file::read_protected(key, &passphrase) {
            Err(KeyFileError::Locked { source: ProtectionError::WrongPassphrase, .. })
                if tries < TRIES =>
            {
                tries += 1;
                question = format!("Wrong passphrase. Passphrase for {}: ", key.display());
            }
            result => return result.map_err(Failure::usage),
        }
    }
}

/// The passphrase for a new file: the first line of this file, or typed twice.
///
/// # Errors
/// A [`Failure`] if it is too short, was typed in two ways, or nobody is there.
pub fn choose(file: Option<&Path>) -> Result<Passphrase, Failure> {
    choose_with(file, NEW_OPTION)
}

fn choose_with(file: Option<&Path>, option: &str) -> Result<Passphrase, Failure> {
    let chosen = match file {
        Some(path) => Passphrase::read(path).map_err(Failure::usage)?,
        None => ask("Choose a passphrase (it cannot be recovered): ", option)?,
    };
    if !chosen.is_long_enough() {
        return Err(Failure::usage(format!(
            "the passphrase must have at least {PASSPHRASE_CHARACTERS_MIN} characters; several \
             words are easy to remember. Nothing was written"
        )));
    }
    if file.is_none() && ask("Repeat the passphrase: ", option)? != chosen {
        return Err(Failure::usage("the passphrases do not match; nothing was written"));
    }
    Ok(chosen)
}

/// Asks at the terminal, which does not show what is typed.
fn ask(question: &str, option: &str) -> Result<Passphrase, Failure> {
    let terminal = Term::stderr();
    if !terminal.is_term() {
        return Err(Failure::usage(format!(
            "cannot prompt for the passphrase without a terminal; put it in a file and pass \
             {option}"
        )));
    }
    let typed = terminal.write_str(question).and_then(|()| terminal.read_secure_line());
    let typed = typed.map_err(|error| Failure::usage(format!("the terminal: {error}")))?;
    Ok(Passphrase::new(&Zeroizing::new(typed)))
}
