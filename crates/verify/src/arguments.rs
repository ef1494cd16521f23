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

/// Verify statements, payloads, proofs, packs and directories, offline.
#[derive(Clone, Debug, clap::Args)]
pub struct Arguments {
    /// Files, directories and packs; what they hold is recognised by content.
    #[arg(required = true, value_name = "PATH")]
    pub paths: Vec<PathBuf>,
    /// Trust policy (C2SP tlog-policy): the log's key, witnesses, quorum. All trust in logs comes from it.
    #[arg(long, value_name = "FILE")]
    pub trust: PathBuf,
    /// Certificates (PEM) of time-stamping authorities whose word on the time you accept.
    #[arg(long, value_name = "FILE")]
    pub timestamp_trust: Option<PathBuf>,
    /// COSE key set of the log that you vouch for, used where no genesis statement is given.
    #[arg(long, value_name = "FILE")]
    pub keys: Option<PathBuf>,
    /// Openings of a manifest: the file list that a manifest statement commits to.
    #[arg(long, value_name = "FILE", visible_alias = "manifest")]
    pub openings: Option<PathBuf>,
    /// Directory whose files are compared with the openings.
    #[arg(long, value_name = "DIR", requires = "openings")]
    pub files: Option<PathBuf>,
    /// Files to find in a release, by their content; PATH is then the proof that `attestry release prove` made.
    #[arg(long, value_name = "FILE", num_args = 1.., conflicts_with_all = ["sample", "cache"])]
    pub released: Vec<PathBuf>,
    /// For releases: the size of the log as of which members have to be usable [default: the one that
    /// the release was judged at].
    #[arg(long, value_name = "SIZE")]
    pub as_of: Option<u64>,
    /// For releases: what `attestry sync` keeps of the log. Members are judged by all that was published up to
    /// there, and --as-of demands that it is far enough.
    #[arg(long, value_name = "FILE")]
    pub status: Option<PathBuf>,
    /// For releases: read the files of so many members only, chosen at random.
    #[arg(long, value_name = "N")]
    pub sample: Option<u64>,
    /// For releases: leave out what contractors signed; the release itself commits to the files.
    #[arg(long)]
    pub no_attestations: bool,
    /// For a release: do not read files again that were verified before and have the size, times and inode
    /// that they had then. Kept in this file, which only you should be able to write.
    #[arg(long, value_name = "FILE")]
    pub cache: Option<PathBuf>,
    /// Threads to use [default: one for each core].
    #[arg(long, value_name = "N")]
    pub jobs: Option<NonZeroUsize>,
    /// Also write the outcome as JUnit XML, for continuous integration.
    #[arg(long, value_name = "FILE")]
    pub junit: Option<PathBuf>,
    /// List every statement and file, and all that payloads say.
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
    #[error("{}: no certificates of time-stamping authorities: {source}", path.display())]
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
        "{}: neither a statement, payload, proof, checkpoint, key set, openings file nor pack",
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
    #[error("more than {limit} files are given; verify them in parts")]
    TooManyFiles {
        /// Most files read.
        limit: usize,
    },
    /// All inputs together are too large.
    #[error("the input has more than {limit} bytes; verify it in parts")]
    TooMuch {
        /// Most bytes read.
        limit: u64,
    },
    /// A pack is not a readable archive.
    #[error("{}: not a readable pack: {source}", path.display())]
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
    #[error("{}: no cache of verified files: {source}; nothing is written over it", path.display())]
    Cache {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        source: CacheError,
    },
    /// A cache is of one release.
    #[error("--cache is for one release, and {found} were given")]
    CacheOfSeveral {
        /// Releases among the paths.
        found: usize,
    },
    /// A directory that should have a release has none.
    #[error("{}: no release is there", path.display())]
    NoRelease {
        /// The directory.
        path: PathBuf,
    },
    /// A proof for some files came without any.
    #[error("{}: a proof for single files and no release; name them with --released", path.display())]
    ProofWithoutFiles {
        /// The directory.
        path: PathBuf,
    },
    /// Files came without a proof, or with several.
    #[error(
        "--released takes one proof that `attestry release prove` made, and no release beside it"
    )]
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
    #[error("the pack has two entries of one name")]
    DuplicateName,
    /// Entries share bytes of the archive.
    #[error("entries of the pack overlap")]
    Overlap,
    /// An entry has a name that no pack has: a folder with content, or no UTF-8.
    #[error("entry {entry} of the pack has a name that no file of a pack has")]
    Name {
        /// Its number, from zero.
        entry: usize,
    },
    /// Something stands before the archive.
    #[error("something stands before the first entry of the pack")]
    Prefix,
    /// A file of the submission is compressed, as in no pack.
    #[error("entry {entry} of the pack is compressed, files of a submission never are")]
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
