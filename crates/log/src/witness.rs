//! A witness of other logs (C2SP tlog-witness): it cosigns a checkpoint only if it extends the last one that it cosigned.
//!
//! Its directory holds its key, its name, and for each log the last cosigned checkpoint. A checkpoint is durable before
//! its cosignature leaves the process, so a crash at any step either forgets a cosignature that no one has, or keeps it.

mod ml_dsa_key;

use std::{
    collections::HashMap,
    fs::{self, File},
    io::{self, Write as _},
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
};

use attestry_platform::{
    entropy::Entropy,
    keys::{LocalSigner, Signer as _, file},
};
use attestry_proof::{
    hash::Hash,
    log::{
        checkpoint::{Checkpoint, CheckpointError, SignedCheckpoint},
        cosignature,
        note::{KeyKind, Note, NoteSignature, VerifierKey},
        tree::{root_of, verify_consistency},
    },
    size::TreeSize,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};

use self::ml_dsa_key::MlDsaKey;
use crate::lock::DirectoryLock;

/// Most lines of a consistency proof.
const PROOF_LINES_MAX: usize = 63;

/// Why a witness cannot start.
#[derive(Debug, thiserror::Error)]
#[error("{}: {reason}", path.display())]
pub struct WitnessUnusable {
    path: PathBuf,
    reason: String,
}

fn unusable(path: &Path, reason: impl std::fmt::Display) -> WitnessUnusable {
    WitnessUnusable { path: path.to_owned(), reason: reason.to_string() }
}

/// Why a checkpoint is not cosigned. Each has a status code of its own.
#[derive(Debug, thiserror::Error)]
pub enum Refusal {
    /// 400.
    #[error("{0}")]
    Malformed(String),
    /// 403.
    #[error("the checkpoint has no valid signature by this log's key")]
    NotSigned,
    /// 404.
    #[error("this witness does not know the log")]
    UnknownOrigin,
    /// 409, with the size of the last cosigned checkpoint.
    #[error("the last cosigned checkpoint has size {0}")]
    OtherOldSize(TreeSize),
    /// 422.
    #[error("the checkpoint does not extend the last cosigned one")]
    Inconsistent,
    /// 500.
    #[error("the witness cannot use its state: {0}")]
    Failed(String),
}

fn failed(cause: impl std::fmt::Display) -> Refusal {
    Refusal::Failed(cause.to_string())
}

/// The body of `add-checkpoint`.
struct Request {
    old: TreeSize,
    proof: Vec<Hash>,
    signed: SignedCheckpoint,
}

impl Request {
    fn parse(body: &[u8]) -> Result<Self, Refusal> {
        let malformed = |reason: &str| Refusal::Malformed(reason.to_owned());
        let text = std::str::from_utf8(body).map_err(|_| malformed("the body is not UTF-8"))?;
        let (head, note) = text
            .split_once("\n\n")
            .ok_or_else(|| malformed("an empty line must precede the checkpoint"))?;
        let mut lines = head.split('\n');
        let digits = lines.next().and_then(|line| line.strip_prefix("old "));
        let old = digits.and_then(|digits| {
            digits.parse::<u64>().ok().filter(|size| size.to_string() == digits)
        });
        let old =
            old.ok_or_else(|| malformed("the first line must be `old` and a size in decimal"))?;
        let hash = |line| Hash::from_slice(&STANDARD.decode(line).ok()?);
        let proof: Option<Vec<Hash>> = lines.take(PROOF_LINES_MAX + 1).map(hash).collect();
        let proof = proof.filter(|proof| proof.len() <= PROOF_LINES_MAX);
        let proof = proof.ok_or_else(|| {
            malformed("the proof must be at most 63 lines, each a hash in base64")
        })?;
        let signed = SignedCheckpoint::parse(note.as_bytes());
        let signed = signed.map_err(|error| match error {
            CheckpointError::EmptyRoot { .. } => Refusal::Inconsistent,
            error => Refusal::Malformed(error.to_string()),
        })?;
        Ok(Self { old: TreeSize(old), proof, signed })
    }

    /// Whether the checkpoint continues the tree of the old size, whose root is `old_root`.
    fn extends(&self, old_root: Hash) -> bool {
        let (size, root) = (self.signed.checkpoint().size(), self.signed.checkpoint().root());
        if self.old == size {
            self.proof.is_empty() && root == old_root
        } else if self.old == TreeSize(0) {
            self.proof.is_empty()
        } else {
            verify_consistency(self.old, &old_root, size, &root, &self.proof).is_ok()
        }
    }
}

/// A log that is witnessed.
struct Watched {
    keys: Vec<VerifierKey>,
    /// The file of its last cosigned checkpoint. It is read under this lock for every request, so that memory cannot
    /// disagree with the disk after a failed write.
    file: Mutex<PathBuf>,
}

/// An open witness. No second process can use its directory meanwhile.
pub struct Witness {
    signer: LocalSigner,
    key: VerifierKey,
    ml_dsa: Option<MlDsaKey>,
    directory: PathBuf,
    /// By the SHA-256 of their origin.
    logs: HashMap<Hash, Watched>,
    _lock: DirectoryLock,
}

impl Witness {
    /// Opens the directory, and on the first start creates the key under this name.
    ///
    /// # Errors
    /// A directory that is in use or damaged, or a name that is missing or differs from the first.
    pub fn open(
        directory: &Path,
        name: Option<&str>,
        logs: impl IntoIterator<Item = VerifierKey>,
        entropy: &dyn Entropy,
    ) -> Result<Self, WitnessUnusable> {
        let checkpoints = directory.join("checkpoints");
        file::create_private_directory(directory).map_err(|error| unusable(directory, error))?;
        let lock = DirectoryLock::acquire(directory).map_err(|error| unusable(directory, error))?;
        let (signer, key) = identity(directory, &checkpoints, name, entropy)?;
        let mut watched: HashMap<Hash, Watched> = HashMap::new();
        for log in logs {
            let origin = Hash::of(log.name().as_bytes());
            let path = checkpoints.join(origin.to_hex());
            last_cosigned(&path).map_err(|error| unusable(&path, error))?;
            watched
                .entry(origin)
                .or_insert(Watched { keys: Vec::new(), file: Mutex::new(path) })
                .keys
                .push(log);
        }
        let ml_dsa = MlDsaKey::read(directory)?;
        Ok(Self {
            signer,
            key,
            ml_dsa,
            directory: directory.to_owned(),
            logs: watched,
            _lock: lock,
        })
    }

    /// Creates an ML-DSA-44 key, unless the directory has one. From then on, the witness cosigns with both keys.
    ///
    /// # Errors
    /// The key cannot be stored, or the witness's name is too long for it.
    pub fn with_ml_dsa_key(mut self, entropy: &dyn Entropy) -> Result<Self, WitnessUnusable> {
        if self.ml_dsa.is_none() {
            self.ml_dsa = Some(MlDsaKey::create(&self.directory, self.key.name(), entropy)?);
        }
        Ok(self)
    }

    /// The key that verifies its ML-DSA-44 cosignatures, if it makes them.
    #[must_use]
    pub fn ml_dsa_key(&self) -> Option<&VerifierKey> {
        self.ml_dsa.as_ref().map(MlDsaKey::verifier_key)
    }

    /// The key that verifies its Ed25519 cosignatures.
    #[must_use]
    pub const fn key(&self) -> &VerifierKey {
        &self.key
    }

    /// Handles the body of `add-checkpoint` at this Unix time, and returns a cosignature for each of its keys, the Ed25519
    /// one first. It blocks on the disk.
    ///
    /// # Errors
    /// See [`Refusal`].
    pub fn cosign(&self, body: &[u8], now: u64) -> Result<Vec<NoteSignature>, Refusal> {
        let request = Request::parse(body)?;
        let (checkpoint, note) = (request.signed.checkpoint(), request.signed.note());
        let log = self
            .logs
            .get(&Hash::of(checkpoint.origin().as_bytes()))
            .ok_or(Refusal::UnknownOrigin)?;
        let mut signatures = Vec::new();
        for key in &log.keys {
            if note.signed_by(key).map_err(|_| Refusal::NotSigned)? {
                signatures.extend(note.signatures_of(key).next().cloned());
            }
        }
        if signatures.is_empty() {
            return Err(Refusal::NotSigned);
        }
        if request.old > checkpoint.size() {
            return Err(Refusal::Malformed("the old size exceeds the checkpoint's".to_owned()));
        }

        let path = log.file.lock().unwrap_or_else(PoisonError::into_inner);
        let last = last_cosigned(&path).map_err(failed)?;
        let (size, root) =
            last.map_or((TreeSize(0), root_of(&[])), |last| (last.size(), last.root()));
        if request.old != size {
            return Err(Refusal::OtherOldSize(size));
        }
        if !request.extends(root) {
            let (origin, request) = (checkpoint.origin(), String::from_utf8_lossy(body));
            tracing::error!(
                origin,
                ?request,
                "a signed checkpoint does not extend the last cosigned one"
            );
            return Err(Refusal::Inconsistent);
        }
        let signature =
            self.signer.sign(&cosignature::to_be_signed(now, note.text())).map_err(failed)?;
        let mut cosignatures =
            vec![cosignature::signature(&self.key, now, &signature).map_err(failed)?];
        cosignatures.extend(self.ml_dsa.as_ref().and_then(|key| key.cosign(checkpoint, now)));
        signatures.extend_from_slice(&cosignatures);
        let cosigned = Note::new(note.text().clone(), signatures).map_err(failed)?;
        replace(&path, &cosigned.to_bytes()).map_err(failed)?;
        Ok(cosignatures)
    }

    /// The last cosigned checkpoint of the log whose origin has this SHA-256.
    ///
    /// # Errors
    /// [`Refusal::UnknownOrigin`], also before the first cosignature, or [`Refusal::Failed`].
    pub fn checkpoint(&self, origin: Hash) -> Result<Vec<u8>, Refusal> {
        let log = self.logs.get(&origin).ok_or(Refusal::UnknownOrigin)?;
        let path = log.file.lock().unwrap_or_else(PoisonError::into_inner);
        read_if_present(&path).map_err(failed)?.ok_or(Refusal::UnknownOrigin)
    }
}

/// The key and its vkey. The vkey is written last, so a first start that crashed begins again.
fn identity(
    directory: &Path,
    checkpoints: &Path,
    name: Option<&str>,
    entropy: &dyn Entropy,
) -> Result<(LocalSigner, VerifierKey), WitnessUnusable> {
    let (secret, public) = (directory.join("key.pem"), directory.join("vkey"));
    let Some(stored) = read_if_present(&public).map_err(|error| unusable(&public, error))? else {
        let name = name.ok_or_else(|| {
            unusable(directory, "a new witness needs a name, such as --name lab.example/witness")
        })?;
        let signer =
            file::read_or_create(&secret, entropy).map_err(|error| unusable(&secret, error))?;
        let key = VerifierKey::new(name, KeyKind::Cosignature, signer.public_key());
        let key = key.map_err(|error| {
            unusable(directory, format_args!("the name {name:?} cannot be used: {error}"))
        })?;
        fs::create_dir_all(checkpoints).map_err(|error| unusable(checkpoints, error))?;
        replace(&public, format!("{key}\n").as_bytes())
            .map_err(|error| unusable(&public, error))?;
        return Ok((signer, key));
    };
    let key = VerifierKey::parse(String::from_utf8_lossy(&stored).trim())
        .map_err(|error| unusable(&public, error))?;
    let signer = file::read(&secret).map_err(|error| unusable(&secret, error))?;
    if *key.public_key() != signer.public_key() {
        return Err(unusable(&secret, "it is not the key in vkey"));
    }
    if name.is_some_and(|name| name != key.name()) {
        return Err(unusable(
            directory,
            format_args!("this witness is named {}, which cannot change", key.name()),
        ));
    }
    if !checkpoints.is_dir() {
        let reason = "it is missing, and without it this key could cosign a second history; restore it, or start a \
                      new witness in another directory";
        return Err(unusable(checkpoints, reason));
    }
    Ok((signer, key))
}

fn read_if_present(path: &Path) -> io::Result<Option<Vec<u8>>> {
    match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        read => read.map(Some),
    }
}

fn last_cosigned(path: &Path) -> io::Result<Option<Checkpoint>> {
    let Some(note) = read_if_present(path)? else { return Ok(None) };
    let signed = SignedCheckpoint::parse(&note).map_err(io::Error::other)?;
    Ok(Some(signed.checkpoint().clone()))
}

/// Replaces a file atomically and durably.
fn replace(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let fresh = path.with_extension("new");
    let mut written = File::create(&fresh)?;
    written.write_all(bytes)?;
    written.sync_all()?;
    fs::rename(&fresh, path)?;
    path.parent().map_or(Ok(()), file::sync_directory)
}
