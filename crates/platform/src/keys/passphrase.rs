//! Passphrases of key files.

use std::{
    fs,
    io::{self, Read as _},
    path::Path,
};

use unicode_normalization::UnicodeNormalization as _;
use zeroize::Zeroizing;

use super::file::{KeyFileError, refuse_open_permissions};

/// Fewest characters of a passphrase that somebody chooses. A few words have them by themselves.
pub const PASSPHRASE_CHARACTERS_MIN: usize = 12;
const PASSPHRASE_BYTES_MAX: usize = 4096;

/// What opens a protected key; wiped when dropped.
#[derive(PartialEq, Eq)]
pub struct Passphrase(Zeroizing<String>);

impl Passphrase {
    /// Keyboards write one letter in several ways, so letters are composed (NFC), as pages do it.
    #[must_use]
    pub fn new(typed: &str) -> Self {
        // Composed text has at most three times the bytes (UAX #15), so no copy is left behind.
        let mut composed = Zeroizing::new(String::with_capacity(3 * typed.len()));
        composed.extend(typed.nfc());
        Self(composed)
    }

    /// The first line of a file that only its owner can read, as `openssl -passin file:` has it.
    ///
    /// # Errors
    /// [`KeyFileError::Io`], [`KeyFileError::TooOpen`] or [`KeyFileError::NoPassphrase`].
    pub fn read(path: &Path) -> Result<Self, KeyFileError> {
        let failed = |source: io::Error| KeyFileError::Io { path: path.into(), source };
        let file = fs::File::open(path).map_err(failed)?;
        refuse_open_permissions(path, &file.metadata().map_err(failed)?)?;
        let mut text = Zeroizing::new(String::with_capacity(PASSPHRASE_BYTES_MAX));
        file.take(PASSPHRASE_BYTES_MAX as u64).read_to_string(&mut text).map_err(failed)?;
        match text.lines().next() {
            Some(line) if !line.is_empty() => Ok(Self::new(line)),
            _ => Err(KeyFileError::NoPassphrase { path: path.into() }),
        }
    }

    /// Whether it is long enough for a new file.
    #[must_use]
    pub fn is_long_enough(&self) -> bool {
        self.0.chars().count() >= PASSPHRASE_CHARACTERS_MIN
    }

    pub(super) fn as_bytes(&self) -> &[u8] {
        self.0.as_bytes()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn letters_are_composed_and_counted_as_people_do() {
        assert!(Passphrase::new("u\u{308}ber") == Passphrase::new("\u{fc}ber"));
        assert!(Passphrase::new("a") != Passphrase::new("A"));
        assert!(Passphrase::new("\u{fc}".repeat(12).as_str()).is_long_enough());
        assert!(!Passphrase::new("u\u{308}".repeat(11).as_str()).is_long_enough());
    }

    #[cfg(unix)]
    #[test]
    fn the_first_line_of_a_private_file_is_one() {
        use std::os::unix::fs::PermissionsExt as _;
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("passphrase");
        let with = |text: &str, mode: u32| {
            fs::write(&path, text).unwrap();
            fs::set_permissions(&path, fs::Permissions::from_mode(mode)).unwrap();
            Passphrase::read(&path)
        };
        for text in ["four words in it", "four words in it\n", "four words in it\r\nand more"] {
            assert!(with(text, 0o600).ok().unwrap() == Passphrase::new("four words in it"));
        }
        let mode = with("four words in it", 0o640).err().unwrap();
        assert!(matches!(mode, KeyFileError::TooOpen { mode: 0o640, .. }));
        for text in ["", "\nfour words in it"] {
            let nothing = with(text, 0o600).err().unwrap();
            assert!(matches!(nothing, KeyFileError::NoPassphrase { .. }), "{text:?}");
        }
        fs::remove_file(&path).unwrap();
        assert!(matches!(Passphrase::read(&path), Err(KeyFileError::Io { .. })));
    }
}
