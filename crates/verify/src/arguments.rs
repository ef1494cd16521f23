//! What the command takes, and what makes its input unusable.

use std::io;
use std::num::NonZeroUsize;
use std::path::PathBuf;

use attestry_proof::cose::key::CoseKeyError;
use attestry_proof::log::trust::PolicyError;
use attestry_proof::manifest::OpeningsError;
use zip::result::ZipError;

use crate::release::{CacheError, StatusError};
use crate::report::Report;

/// Verify statements, payloads, proofs, audit packs and releases offline.
#[derive(Clone, Debug, clap::Args)]
pub struct Arguments {
    /// Files, directories, audit packs and PDFs with a proof attached. Their type is detected from their content.
    #[arg(required = true, value_name = "PATH")]
    pub paths: Vec<PathBuf>,
    /// Trust policy (C2SP tlog-policy) with the log's key, witnesses and quorum. It is the only
    /// source of trust in a log.
    #[arg(long, value_name = "FILE")]
    pub trust: PathBuf,
    /// Certificates (PEM) of the timestamp authorities that you trust.
    #[arg(long, value_name = "FILE")]
    pub timestamp_trust: Option<PathBuf>,
    /// The log's COSE key set, which you vouch for. Used if the input has no genesis statement.
    #[arg(long, value_name = "FILE")]
    pub keys: Option<PathBuf>,
    /// Openings of a manifest: the file list that a manifest statement commits to.
    #[arg(long, value_name = "FILE", visible_alias = "manifest")]
    pub openings: Option<PathBuf>,
    /// Directory whose files are compared with the openings.
    #[arg(long, value_name = "DIR", requires = "openings")]
    pub files: Option<PathBuf>,
    /// Files to look up in a release by their content. PATH is then the proof from `attestry
    /// release prove`.
    #[arg(long, value_name = "FILE", num_args = 1.., conflicts_with_all = ["sample", "cache"])]
    pub released: Vec<PathBuf>,
    /// For releases: the log size at which members must still be cleared [default: the size at
    /// which the release was created].
    #[arg(long, value_name = "SIZE")]
    pub as_of: Option<u64>,
    /// The state file or export from `attestry sync`. Audit packs are checked for omitted entries,
    /// and members of releases against every status. --as-of requires the state to reach that size.
    #[arg(long, value_name = "FILE")]
    pub status: Option<PathBuf>,
    /// For releases: read the files of only this many members, chosen at random.
    #[arg(long, value_name = "N")]
    pub sample: Option<u64>,
    /// For releases: skip the contractors' attestations. The release itself commits to the files.
    #[arg(long)]
    pub no_attestations: bool,
    /// For a release: cache file for skipping verified files whose size, times and inode are
    /// unchanged. Only you should be able to write to it.
    #[arg(long, value_name = "FILE")]
    pub cache: Option<PathBuf>,
    /// Number of threads [default: one per core].
    #[arg(long, value_name = "N")]
    pub jobs: Option<NonZeroUsize>,
    /// Also write the result as JUnit XML, for continuous integration.
    #[arg(long, value_name = "FILE")]
    pub junit: Option<PathBuf>,
    /// List every statement and file, and the full contents of payloads.
    #[arg(long)]
    pub all: bool,
}

impl Arguments {
    /// Writes the outcome for continuous integration, if that was asked for.
    ///
    /// # Errors
    /// [`InputError::Write`].
    pub fn write_junit(&self, report: &Report) -> Result<(), InputError> {
        let Some(path) = &self.junit else { return Ok(()) };
        std::fs::write(path, report.to_junit())
            .map_err(|source| InputError::Write { path: path.clone(), source })
    }

    /// Everything that these paths hold, under a trust policy, and nothing else.
    #[must_use]
    pub const fn of(paths: Vec<PathBuf>, trust: PathBuf) -> Self {
        Self {
            paths,
            trust,
            timestamp_trust: None,
            keys: None,
            openings: None,
            files: None,
            released: Vec::new(),
            as_of: None,
            status: None,
            sample: None,
            no_attestations: false,
            cache: None,
            jobs: None,
            junit: None,
            all: false,
        }
    }
}

/// Why nothing can be said about the input.
#[derive(Debug, thiserror::Error)]
pub enum InputError {
    /// A file or directory cannot be read.
    #[error("{}: {source}", path.display())]
    Read {
        /// The file or directory.
        path: PathBuf,
        /// What the system says.
        source: io::Error,
    },
    /// A file that was asked for cannot be written.
    #[error("{}: {source}", path.display())]
    Write {
        /// The file.
        path: PathBuf,
        /// What the system says.
        source: io::Error,
    },
    /// The trust policy cannot be used.
    #[error("{}: not a trust policy: {source}; `attestry trust` writes one", path.display())]
    Trust {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        source: PolicyError,
    },
    /// The certificates of authorities cannot be used.
    #[error("{}: not a file of timestamp authority certificates: {source}", path.display())]
    TimestampTrust {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        source: attestry_timestamp::Fault,
    },
    /// The trust policy names no log.
    #[error("{}: the trust policy names no log, so nothing could be verified", path.display())]
    TrustsNothing {
        /// The file.
        path: PathBuf,
    },
    /// The key set given with `--keys` cannot be used.
    #[error("{}: not a COSE key set: {source}", path.display())]
    Keys {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        source: CoseKeyError,
    },
    /// What is known of the log, given with `--status`, cannot be used.
    #[error("{}: {source}", path.display())]
    Status {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        source: Box<StatusError>,
    },
    /// The openings given with `--openings` cannot be used.
    #[error("{}: not the openings of a manifest: {source}", path.display())]
    Openings {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        source: OpeningsError,
    },
    /// A file named on the command line is of no known kind.
    #[error(
        "{}: not a statement, payload, proof, checkpoint, key set, openings file or audit pack",
        path.display()
    )]
    Unrecognised {
        /// The file.
        path: PathBuf,
    },
    /// A file is larger than anything of its kind may be.
    #[error("{}: larger than {limit} bytes, the limit for such a file", path.display())]
    TooLarge {
        /// The file.
        path: PathBuf,
        /// Most bytes read.
        limit: u64,
    },
    /// All inputs together are too many.
    #[error("more than {limit} files were given; verify them in batches")]
    TooManyFiles {
        /// Most files read.
        limit: usize,
    },
    /// All inputs together are too large.
    #[error("the input has more than {limit} bytes; verify it in batches")]
    TooMuch {
        /// Most bytes read.
        limit: u64,
    },
    /// A pack is not a readable archive.
    #[error("{}: not a readable audit pack: {source}", path.display())]
    Pack {
        /// The pack.
        path: PathBuf,
        /// What the archive reader says.
        source: ZipError,
    },
    /// A pack breaks a rule for packs.
    #[error("{}: {fault}", path.display())]
    PackRefused {
        /// The pack.
        path: PathBuf,
        /// The rule.
        fault: PackFault,
    },
    /// The file given with `--cache` is something else, and is not written over.
    #[error("{}: not a cache of verified files: {source}; it will not be overwritten", path.display())]
    Cache {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        source: CacheError,
    },
    /// A cache is of one release.
    #[error("--cache takes one release, but {found} were given")]
    CacheOfSeveral {
        /// Releases among the paths.
        found: usize,
    },
    /// A directory that should have a release has none.
    #[error("{}: no release found", path.display())]
    NoRelease {
        /// The directory.
        path: PathBuf,
    },
    /// A proof for some files came without any.
    #[error("{}: this is a proof for individual files, not a release; pass the files with --released", path.display())]
    ProofWithoutFiles {
        /// The directory.
        path: PathBuf,
    },
    /// Files came without a proof, or with several.
    #[error("--released takes one proof from `attestry release prove`, and no release")]
    FilesWithoutProof,
    /// There is no statement in the input.
    #[error("the input has no statement, so there is nothing to verify")]
    NoStatement,
}

/// A rule that a pack breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PackFault {
    /// Too many entries.
    #[error("the pack has {found} entries, the limit is {limit}")]
    Entries {
        /// Entries found.
        found: usize,
        /// Most entries read.
        limit: usize,
    },
    /// Two entries have one name.
    #[error("the pack has two entries with the same name")]
    DuplicateName,
    /// Entries share bytes of the archive.
    #[error("entries of the pack overlap")]
    Overlap,
    /// An entry has a name that no pack has: a folder with content, or no UTF-8.
    #[error("entry {entry} of the pack has a name that is not valid in a pack")]
    Name {
        /// Its number, from zero.
        entry: usize,
    },
    /// Something stands before the archive.
    #[error("there is data before the first entry of the pack")]
    Prefix,
    /// A file of the submission is compressed, as in no pack.
    #[error("entry {entry} of the pack is compressed, but submission files are never compressed")]
    Compressed {
        /// Its number, from zero.
        entry: usize,
    },
    /// An entry expands suspiciously.
    #[error("entry {entry} of the pack expands more than {limit} times")]
    Ratio {
        /// Its number, from zero.
        entry: usize,
        /// Most times accepted.
        limit: u64,
    },
    /// Everything together expands to too much.
    #[error("the pack expands to more than {limit} bytes")]
    Total {
        /// Most bytes read.
        limit: u64,
    },
}
