//! Private keys in files: PKCS #8 PEM (RFC 5958, RFC 8410), readable by their owner only, and under a
//! passphrase if somebody wants that.
//!
//! Written is the form of RFC 8410 §7 with the seed alone (version 1), which every tool reads; the
//! form with the public half too (version 2) is read as well.

use std::{
    fs,
    io::{self, Write as _},
    path::{Path, PathBuf},
};

use attestry_proof::key::PublicKeyError;
use ed25519_dalek::{SigningKey, pkcs8::KeypairBytes};
use pkcs8::{DecodePrivateKey as _, EncodePrivateKey as _, LineEnding, SecretDocument};
use zeroize::Zeroizing;

use super::{
    LocalSigner,
    passphrase::Passphrase,
    protected::{self, ProtectionError},
};
use crate::entropy::Entropy;

/// A key file is a few hundred bytes; anything larger is something else.
const KEY_FILE_BYTES_MAX: u64 = 16 * 1024;
/// Labels of both forms (RFC 7468 §10 and §11).
const PLAIN: &str = "PRIVATE KEY";
const PROTECTED: &str = "ENCRYPTED PRIVATE KEY";

/// Why a key file cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum KeyFileError {
    /// The file cannot be read or written.
    #[error("{path}: {source}")]
    Io {
        /// Which file.
        path: PathBuf,
        /// What the system reported.
        source: io::Error,
    },
    /// There is no such file.
    #[error(
        "{path}: no such key file; pass the path of your key, or create one with: attestry key \
         new --out {path}, and enroll it with: attestry enroll LINK --key {path}"
    )]
    Missing {
        /// Which file.
        path: PathBuf,
    },
    /// One of the keys of a log that has entries is gone.
    #[error(
        "{path} is missing, and a log cannot change its keys; restore the directory `keys` from a backup"
    )]
    LogKeyMissing {
        /// Which file.
        path: PathBuf,
    },
    /// A file with this name is there already.
    #[error("{path} already exists, and keys are never overwritten; choose another name")]
    Exists {
        /// Which file.
        path: PathBuf,
    },
    /// Others can read it.
    #[error("{path} is readable by other users (mode {mode:o}); run: chmod 600 {path}")]
    TooOpen {
        /// Which file.
        path: PathBuf,
        /// Its permission bits.
        mode: u32,
    },
    /// It is not an Ed25519 private key in PKCS #8 PEM.
    #[error(
        "{path} is not an Ed25519 private key in PKCS #8 PEM; create one with: attestry key new \
         --out FILE"
    )]
    NotAKey {
        /// Which file.
        path: PathBuf,
    },
    /// It has a passphrase, and nobody is there to say it.
    #[error(
        "{path} has a passphrase, but the service cannot prompt for one; write a copy without \
         it: openssl pkey -in {path} -out FILE"
    )]
    Protected {
        /// Which file.
        path: PathBuf,
    },
    /// The passphrase does not open it.
    #[error("{path}: {source}")]
    Locked {
        /// Which file.
        path: PathBuf,
        /// Why not.
        source: ProtectionError,
    },
    /// A file that should have a passphrase has none.
    #[error("{path} has no passphrase on its first line")]
    NoPassphrase {
        /// Which file.
        path: PathBuf,
    },
    /// The key cannot be encoded.
    #[error("the key cannot be encoded as PKCS #8")]
    Encoding,
    /// The public half is not acceptable.
    #[error("the public key is invalid: {0}")]
    Unusable(PublicKeyError),
}

/// Reads a private key that has no passphrase.
///
/// # Errors
/// See [`KeyFileError`]; [`KeyFileError::Protected`] if it has one.
pub fn read(path: &Path) -> Result<LocalSigner, KeyFileError> {
    match read_content(path)? {
        Content::Plain(key) => signer(path, &key),
        Content::Protected(_) => Err(KeyFileError::Protected { path: path.into() }),
    }
}

/// Reads a private key with its passphrase, which a plain one does not need.
///
/// # Errors
/// See [`KeyFileError`].
pub fn read_protected(path: &Path, passphrase: &Passphrase) -> Result<LocalSigner, KeyFileError> {
    let key = match read_content(path)? {
        Content::Plain(key) => key,
        Content::Protected(key) => protected::open(key.as_bytes(), passphrase)
            .map_err(|source| KeyFileError::Locked { path: path.into(), source })?,
    };
    signer(path, &key)
}

/// What is in a key file.
enum Content {
    Plain(SecretDocument),
    Protected(SecretDocument),
}

fn read_content(path: &Path) -> Result<Content, KeyFileError> {
    let metadata = fs::metadata(path).map_err(|source| match source.kind() {
        io::ErrorKind::NotFound => KeyFileError::Missing { path: path.into() },
        _ => io_error(path, source),
    })?;
    let not_a_key = || KeyFileError::NotAKey { path: path.into() };
    if metadata.len() > KEY_FILE_BYTES_MAX {
        return Err(not_a_key());
    }
    let bytes = Zeroizing::new(fs::read(path).map_err(|source| io_error(path, source))?);
    let pem = strict_pem(&bytes).ok_or_else(not_a_key)?;
    // Only now, since changing the mode would not help with a file that is no key.
    refuse_open_permissions(path, &metadata)?;
    match SecretDocument::from_pem(&pem) {
        Ok((PLAIN, key)) => Ok(Content::Plain(key)),
        Ok((PROTECTED, key)) => Ok(Content::Protected(key)),
        _ => Err(not_a_key()),
    }
}

/// The one private key of a file in the strict form of RFC 7468, whatever an editor or a mail program did to its white
/// space, line endings and encoding. Text around the key is ignored.
fn strict_pem(bytes: &[u8]) -> Option<Zeroizing<String>> {
    const LINE_CHARACTERS: usize = 64;
    // PEM is ASCII, so this also reads UTF-16 and drops byte order marks. Sized so that no buffer moves and leaves a copy.
    let mut text = Zeroizing::new(String::with_capacity(bytes.len()));
    text.extend(bytes.iter().filter(|byte| byte.is_ascii_graphic()).map(|byte| char::from(*byte)));
    let mut blocks = [PLAIN, PROTECTED].into_iter().flat_map(|label| {
        let begin = format!("-----BEGIN{}-----", label.replace(' ', ""));
        text.split(&begin).skip(1).map(|rest| (label, rest)).collect::<Vec<_>>()
    });
    let (label, rest) = blocks.next().filter(|_| blocks.next().is_none())?;
    let (base64, _) = rest.split_once(&format!("-----END{}-----", label.replace(' ', "")))?;
    let mut pem = Zeroizing::new(String::with_capacity(2 * text.len()));
    pem.extend(["-----BEGIN ", label, "-----\n"]);
    for line in base64.as_bytes().chunks(LINE_CHARACTERS) {
        pem.extend([std::str::from_utf8(line).ok()?, "\n"]);
    }
    pem.extend(["-----END ", label, "-----\n"]);
    Some(pem)
}

fn signer(path: &Path, key: &SecretDocument) -> Result<LocalSigner, KeyFileError> {
    let secret = SigningKey::from_pkcs8_der(key.as_bytes());
    let secret = secret.map_err(|_| KeyFileError::NotAKey { path: path.into() })?;
    LocalSigner::from_seed(secret.as_bytes())
}

/// Makes a new key and writes it to a file that must not exist yet.
///
/// # Errors
/// See [`KeyFileError`].
pub fn create(path: &Path, entropy: &dyn Entropy) -> Result<LocalSigner, KeyFileError> {
    let signer = generate(entropy)?;
    write(path, &signer, None, entropy)?;
    Ok(signer)
}

/// Makes a new key, which is in no file yet.
///
/// # Errors
/// [`KeyFileError::Unusable`].
pub fn generate(entropy: &dyn Entropy) -> Result<LocalSigner, KeyFileError> {
    let mut seed = Zeroizing::new([0_u8; 32]);
    entropy.fill(seed.as_mut_slice());
    LocalSigner::from_seed(&seed)
}

/// Writes a key to a file that must not exist yet, under a passphrase if there is one.
///
/// # Errors
/// See [`KeyFileError`].
pub fn write(
    path: &Path,
    signer: &LocalSigner,
    passphrase: Option<&Passphrase>,
    entropy: &dyn Entropy,
) -> Result<(), KeyFileError> {
    let pem = to_pem(signer, passphrase, entropy).map_err(|_| KeyFileError::Encoding)?;
    write_new(path, pem.as_bytes())
}

fn to_pem(
    signer: &LocalSigner,
    passphrase: Option<&Passphrase>,
    entropy: &dyn Entropy,
) -> pkcs8::Result<Zeroizing<String>> {
    let key = seed_alone(signer).to_pkcs8_der()?;
    let (label, key) = match passphrase {
        None => (PLAIN, key),
        Some(passphrase) => (PROTECTED, protected::protect(&key, passphrase, entropy)?),
    };
    Ok(key.to_pem(label, LineEnding::LF)?)
}

/// The key without its public half: OpenSSL 3 refuses files that hold both.
fn seed_alone(signer: &LocalSigner) -> KeypairBytes {
    KeypairBytes { secret_key: signer.secret().to_bytes(), public_key: None }
}

/// Reads a key of a log that has entries: such a key is never made anew.
///
/// # Errors
/// See [`KeyFileError`].
pub(super) fn read_log_key(path: &Path) -> Result<LocalSigner, KeyFileError> {
    match read(path) {
        Err(KeyFileError::Missing { path }) => Err(KeyFileError::LogKeyMissing { path }),
        Err(KeyFileError::NotAKey { path }) => {
            let reason = "this key is damaged, and a new one does not work; restore the directory `keys` from a backup";
            Err(KeyFileError::Io {
                path,
                source: io::Error::new(io::ErrorKind::InvalidData, reason),
            })
        }
        result => result,
    }
}

/// Reads the key, or makes it if the file is missing.
///
/// # Errors
/// See [`KeyFileError`].
pub fn read_or_create(path: &Path, entropy: &dyn Entropy) -> Result<LocalSigner, KeyFileError> {
    match read(path) {
        Err(KeyFileError::Missing { .. }) => create(path, entropy),
        result => result,
    }
}

/// Makes an empty file, durably; one that is there is left as it is.
///
/// # Errors
/// [`KeyFileError::Io`].
pub(super) fn mark(path: &Path) -> Result<(), KeyFileError> {
    match write_new(path, b"") {
        Err(KeyFileError::Exists { .. }) => Ok(()),
        result => result,
    }
}

/// Makes a directory and those above it that are missing, for their owner alone. One that is there
/// keeps its permissions.
///
/// # Errors
/// What the system reports.
pub fn create_private_directory(path: &Path) -> io::Result<()> {
    let mut builder = fs::DirBuilder::new();
    builder.recursive(true);
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.create(path)
}

/// Waits until the names in a directory are on disk. Only Unix can open a directory for that; elsewhere this does nothing.
///
/// # Errors
/// What the system reports.
pub fn sync_directory(path: &Path) -> io::Result<()> {
    if cfg!(unix) { fs::File::open(path)?.sync_all() } else { Ok(()) }
}

/// Writes a file that only its owner can read, and waits until it is on disk: name and content.
fn write_new(path: &Path, bytes: &[u8]) -> Result<(), KeyFileError> {
    let failed = |source: io::Error| match source.kind() {
        io::ErrorKind::AlreadyExists => KeyFileError::Exists { path: path.into() },
        _ => io_error(path, source),
    };
    let parent =
        path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
    create_private_directory(parent).map_err(failed)?;
    let mut options = fs::OpenOptions::new();
    options.write(true).create_new(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let mut file = options.open(path).map_err(failed)?;
    file.write_all(bytes).and_then(|()| file.sync_all()).map_err(failed)?;
    sync_directory(parent).map_err(failed)
}

#[cfg(unix)]
pub(super) fn refuse_open_permissions(
    path: &Path,
    metadata: &fs::Metadata,
) -> Result<(), KeyFileError> {
    use std::os::unix::fs::PermissionsExt as _;
    let mode = metadata.permissions().mode() & 0o777;
    if mode & 0o077 == 0 { Ok(()) } else { Err(KeyFileError::TooOpen { path: path.into(), mode }) }
}

#[cfg(not(unix))]
pub(super) fn refuse_open_permissions(
    _path: &Path,
    _metadata: &fs::Metadata,
) -> Result<(), KeyFileError> {
    Ok(())
}

fn io_error(path: &Path, source: io::Error) -> KeyFileError {
    KeyFileError::Io { path: path.into(), source }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{entropy::OsEntropy, keys::Signer as _};

    #[test]
    fn a_key_is_read_as_editors_save_it() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("key.pem");
        let key = create(&path, &crate::entropy::OsEntropy).unwrap().to_pkcs8_der().unwrap();
        let pem = fs::read_to_string(&path).unwrap();
        let windows = format!("\u{feff}{}", pem.replace('\n', "\r\n"));
        for saved in [
            format!("{pem}\n\n  \n").into_bytes(),
            format!("My key:\n\n  {}Regards\n", pem.replace('\n', " \n  ")).into_bytes(),
            pem.trim_end().replace('\n', " ").into_bytes(),
            windows.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            windows.into_bytes(),
        ] {
            fs::write(&path, saved).unwrap();
            assert_eq!(read(&path).unwrap().to_pkcs8_der().unwrap().as_bytes(), key.as_bytes());
        }
        for unusable in [pem.repeat(2), pem[..pem.len() / 2].to_owned()] {
            fs::write(&path, unusable).unwrap();
            assert!(matches!(read(&path), Err(KeyFileError::NotAKey { .. })));
        }
    }

    #[test]
    fn a_key_is_read_back_and_never_overwritten() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("keys/me.pem");
        let made = create(&path, &OsEntropy).unwrap();
        let read = read(&path).unwrap();
        assert_eq!(made.public_key(), read.public_key());
        assert!(matches!(create(&path, &OsEntropy), Err(KeyFileError::Exists { .. })));
        assert_eq!(read_or_create(&path, &OsEntropy).unwrap().public_key(), made.public_key());
    }

    #[test]
    fn both_forms_of_a_key_are_read_and_the_shorter_is_written() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("me.pem");
        let made = create(&path, &OsEntropy).unwrap();
        // RFC 8410 §7: 16 octets before the seed and nothing after it.
        let short = seed_alone(&made).to_pkcs8_der().unwrap();
        assert_eq!(short.as_bytes().len(), 48);
        assert_eq!(short.as_bytes()[4], 0, "version 1");
        assert!(short.as_bytes().ends_with(&made.secret().to_bytes()));
        let pem = short.to_pem("PRIVATE KEY", LineEnding::LF).unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), *pem);

        let long = made.secret().to_pkcs8_pem(LineEnding::LF).unwrap();
        assert_ne!(long, pem);
        let path = directory.path().join("both.pem");
        write_new(&path, long.as_bytes()).unwrap();
        assert_eq!(read(&path).unwrap().public_key(), made.public_key());
    }

    #[test]
    fn a_key_under_a_passphrase_is_read_with_it_alone() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("me.pem");
        let (right, wrong) = (Passphrase::new("four words in it"), Passphrase::new("four words"));
        let made = generate(&OsEntropy).unwrap();
        write(&path, &made, Some(&right), &OsEntropy).unwrap();
        assert!(fs::read_to_string(&path).unwrap().starts_with("-----BEGIN ENCRYPTED PRIVATE KEY"));
        assert_eq!(read_protected(&path, &right).unwrap().public_key(), made.public_key());
        assert!(matches!(read(&path), Err(KeyFileError::Protected { .. })));
        let refused = read_protected(&path, &wrong).err().unwrap();
        let expected = ProtectionError::WrongPassphrase;
        assert!(matches!(refused, KeyFileError::Locked { source, .. } if source == expected));

        let plain = directory.path().join("plain.pem");
        write(&plain, &made, None, &OsEntropy).unwrap();
        assert_eq!(read_protected(&plain, &wrong).unwrap().public_key(), made.public_key());
    }

    #[test]
    fn a_missing_key_says_what_to_do() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("me.pem");
        let member = read(&path).err().unwrap();
        assert!(matches!(member, KeyFileError::Missing { .. }));
        assert!(member.to_string().contains("attestry key new --out"), "{member}");
        let log = read_log_key(&path).err().unwrap();
        assert!(matches!(log, KeyFileError::LogKeyMissing { .. }));
        assert!(log.to_string().contains("restore"), "{log}");
        let damaged = directory.path().join("note.pem");
        create(&damaged, &OsEntropy).unwrap();
        std::fs::write(&damaged, "half a key").unwrap();
        assert!(read_log_key(&damaged).err().unwrap().to_string().contains("restore"));
        create(&path, &OsEntropy).unwrap();
        assert!(read_log_key(&path).is_ok());
    }

    #[cfg(unix)]
    #[test]
    fn directories_made_for_keys_are_their_owners_alone() {
        use std::os::unix::fs::PermissionsExt as _;
        let directory = tempfile::tempdir().unwrap();
        let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
        let (there, new) = (directory.path().join("there"), directory.path().join("there/a/b"));
        fs::create_dir(&there).unwrap();
        fs::set_permissions(&there, fs::Permissions::from_mode(0o755)).unwrap();
        create(&new.join("me.pem"), &OsEntropy).unwrap();
        assert_eq!((mode(&there), mode(&there.join("a")), mode(&new)), (0o755, 0o700, 0o700));
    }

    #[test]
    fn damaged_and_foreign_files_are_refused() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("me.pem");
        write_new(&path, b"-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n")
            .unwrap();
        assert!(matches!(read(&path), Err(KeyFileError::NotAKey { .. })));
        fs::write(&path, vec![b'x'; 20_000]).unwrap();
        assert!(matches!(read(&path), Err(KeyFileError::NotAKey { .. })));
    }

    #[cfg(unix)]
    #[test]
    fn a_key_that_others_can_read_is_refused() {
        use std::os::unix::fs::PermissionsExt as _;
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("me.pem");
        create(&path, &OsEntropy).unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o644)).unwrap();
        assert!(matches!(read(&path), Err(KeyFileError::TooOpen { mode: 0o644, .. })));
        fs::write(&path, "Dear Ms Fink,").unwrap();
        assert!(matches!(read(&path), Err(KeyFileError::NotAKey { .. })));
    }
}
