//! Combined packs: the packs of many submissions in one archive, under one signed index.
//!
//! Each member is an ordinary pack without its documents. The policies and natives that its index lists are stored in
//! the outer archive, so policies are there once and the load file can link to the natives.
//!
//! In a compact pack, each member is instead a CBOR sequence of public statuses in log order, which ends with the last. Each is there with its
//! payload and a receipt under the pack's checkpoint. It has no report and no load file.

use serde::{Deserialize, Serialize};

use super::{
    FILES, IndexError, MAX_INDEX_BYTES, MAX_PACK_FILES, PackFault, PackFile, Reader,
    contents::compare_files, index::check_paths, loadfile,
};
use crate::payload::fields::{Digest, SubmissionId};

/// Schema of the index.
pub const SCHEMA: &str = "attestry/combined-pack/v1";
/// Schema of a compact pack's index.
pub const COMPACT_SCHEMA: &str = "attestry/combined-pack/compact-v1";
/// Most statuses of one member of a compact pack.
pub const STATUSES_MAX: usize = 256;
/// The index.
pub const INDEX: &str = "index.json";
/// The service's signature over the index.
pub const SIGNATURE: &str = "index.cose";
/// Directory of the member packs.
pub const MEMBERS: &str = "submissions/";
/// The table of submissions.
pub const TABLE: &str = "submissions.csv";
/// What the service stores about a person.
pub const PERSON: &str = "person.json";

/// How the submissions were chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Scope {
    /// Those of a takedown case.
    Case,
    /// Those under a legal hold.
    Hold,
    /// Those that a person submitted.
    Person,
    /// The members of a release.
    Release,
    /// By an officer, or in a way that is withheld from the reader.
    Selection,
}

impl Scope {
    /// The word for it.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Case => "case",
            Self::Hold => "hold",
            Self::Person => "person",
            Self::Release => "release",
            Self::Selection => "selection",
        }
    }
}

/// Names every file of a combined pack but itself and its signature.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CombinedIndex {
    /// [`SCHEMA`] or [`COMPACT_SCHEMA`].
    pub schema: String,
    /// The log.
    pub origin: String,
    /// How the submissions were chosen.
    pub scope: Scope,
    /// The case, hold, person or release.
    pub subject: Option<SubmissionId>,
    /// The size of the checkpoint, which is that of every member.
    pub size: u64,
    /// The root at that size.
    pub root: Digest,
    /// For whom payloads were withheld.
    pub reader: Reader,
    /// Whether the submissions' files are included.
    pub natives: bool,
    /// The files, in ascending order of their paths.
    pub files: Vec<PackFile>,
}

impl CombinedIndex {
    /// Reads an index.
    ///
    /// # Errors
    /// See [`IndexError`].
    pub fn parse(bytes: &[u8]) -> Result<Self, IndexError> {
        if bytes.len() > MAX_INDEX_BYTES {
            return Err(IndexError::TooLarge { found: bytes.len(), limit: MAX_INDEX_BYTES });
        }
        let index: Self = serde_json::from_slice(bytes)
            .map_err(|error| IndexError::Json { line: error.line(), column: error.column() })?;
        if index.schema != SCHEMA && !index.is_compact() {
            return Err(IndexError::Schema);
        }
        if index.files.len() > MAX_PACK_FILES {
            return Err(IndexError::Files { found: index.files.len(), limit: MAX_PACK_FILES });
        }
        check_paths(&index.files, [INDEX, SIGNATURE])?;
        let is_odd =
            |file: &&PackFile| file.path.starts_with(MEMBERS) && index.member(file).is_none();
        match index.files.iter().find(is_odd) {
            Some(file) => Err(IndexError::Path { path: file.path.clone() }),
            None => Ok(index),
        }
    }

    /// Whether the bytes claim to be such an index, of any version.
    #[must_use]
    pub fn is_one(bytes: &[u8]) -> bool {
        let head = String::from_utf8_lossy(&bytes[..bytes.len().min(64)]);
        head.contains("\"attestry/combined-pack/")
    }

    /// The bytes that are stored and signed.
    #[must_use]
    pub fn to_json(&self) -> Vec<u8> {
        // Serializing fails only for maps whose keys are not strings.
        let mut bytes = serde_json::to_vec_pretty(self).expect("an index holds no maps");
        bytes.push(b'\n');
        bytes
    }

    /// The submissions in ascending order, each with the file of its pack.
    pub fn members(&self) -> impl Iterator<Item = (SubmissionId, &PackFile)> {
        self.files_under(MEMBERS).iter().filter_map(|file| Some((self.member(file)?, file)))
    }

    /// Whether its members are public statuses instead of packs.
    #[must_use]
    pub fn is_compact(&self) -> bool {
        self.schema == COMPACT_SCHEMA
    }

    /// Where a member is.
    #[must_use]
    pub fn path_of(&self, submission: SubmissionId) -> String {
        match self.is_compact() {
            true => format!("{MEMBERS}{submission}.cose"),
            false => member_path(submission),
        }
    }

    fn member(&self, file: &PackFile) -> Option<SubmissionId> {
        let (id, _) = file.path.strip_prefix(MEMBERS)?.split_once('.')?;
        Some(SubmissionId(id.parse().ok()?)).filter(|id| self.path_of(*id) == file.path)
    }

    /// The subject of the signature.
    #[must_use]
    pub fn signed_subject(&self) -> Option<SubmissionId> {
        self.subject.or_else(|| self.members().next().map(|(id, _)| id))
    }

    /// The files whose paths start with this directory.
    #[must_use]
    pub fn files_under(&self, directory: &str) -> &[PackFile] {
        let rest = &self.files[self.files.partition_point(|it| it.path.as_str() < directory)..];
        &rest[..rest.partition_point(|it| it.path.starts_with(directory))]
    }

    /// Compares the files of an archive, in ascending order of paths, with the index.
    ///
    /// # Errors
    /// As [`super::check_files`].
    pub fn check_files(&self, found: &[PackFile]) -> Result<(), PackFault> {
        compare_files(&self.files, found)
    }
}

/// Where the pack of a submission is.
#[must_use]
pub fn member_path(submission: SubmissionId) -> String {
    format!("{MEMBERS}{submission}.zip")
}

/// The directory that stands for [`FILES`] in the pack of a submission.
#[must_use]
pub fn natives_of(submission: SubmissionId) -> String {
    format!("{FILES}{submission}/")
}

/// What the load file has before the lines of the members.
#[must_use]
pub fn load_file_header() -> String {
    loadfile::header()
}
