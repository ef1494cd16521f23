//! What can be wrong with a release on disk. Codes are stable, sentences may be reworded.

use std::io;

use attestry_proof::hash::Hash;
use attestry_proof::log::trust::TrustError;
use attestry_proof::manifest::Role;
use attestry_proof::payload::recall::Disposition;
use attestry_proof::payload::status::SubmissionStatus;
use attestry_proof::payload::withdrawal::Purpose;
use attestry_proof::release::{ListError, MemberOpeningsError, MembershipError};
use attestry_proof::size::LeafIndex;
use uuid::Uuid;

use super::member_at;
use crate::verdict::Verdict;

/// One thing that keeps a release from being verified.
#[derive(Debug, thiserror::Error)]
pub enum ReleaseFault {
    /// No statement among those of the directory makes a release.
    #[error("statements/ contains no release statement")]
    NoRelease,
    /// Several do, and nothing says which one is meant.
    #[error("statements/ contains {found} release statements; there must be exactly one")]
    SeveralReleases {
        /// How many.
        found: usize,
    },
    /// The statement is not verified, or not the service's.
    #[error("the release statement is {}", found.as_str())]
    ReleaseNotVerified {
        /// The verdict on it.
        found: Verdict,
    },
    /// The log shows the release, or a statement about a member, under a checkpoint that too few witnesses saw.
    #[error("the log shows it, but {lacks}")]
    QuorumNotMet {
        /// The member; `None` if it is the release itself.
        submission: Option<Uuid>,
        /// Which witnesses the trust policy demands beyond those that signed.
        lacks: TrustError,
    },
    /// A file that belongs to every release cannot be read.
    #[error("{name}: {source}")]
    Unreadable {
        /// Its name in the directory.
        name: &'static str,
        /// What the system says.
        source: io::Error,
    },
    /// `members.jsonl` is no list of members, or ends in the middle of one.
    #[error("members.jsonl: {0}")]
    Members(#[from] ListError),
    /// A proof for some files is malformed, or not one of this release.
    #[error("membership.cbor: {0}")]
    Membership(#[from] MembershipError),
    /// Members were added or cut off.
    #[error("members.jsonl has {found} members, but the release has {required}")]
    Count {
        /// Members listed.
        found: u64,
        /// Members of the release.
        required: u64,
    },
    /// The members are not those of the release.
    #[error("members.jsonl has commitment {found}, but the release has {required}")]
    Commitment {
        /// Commitment of the members listed.
        found: Hash,
        /// Commitment in the statement.
        required: Hash,
    },
    /// A line of `openings.jsonl` is not that of a member.
    #[error("openings.jsonl: {source}")]
    Openings {
        /// Whose; `None` if the line does not tell.
        submission: Option<Uuid>,
        /// What is wrong with it.
        source: MemberOpeningsError,
    },
    /// A line of `openings.jsonl` is about no member, or out of order.
    #[error(
        "openings.jsonl lists files of a submission that is not a member, or lists it out of order"
    )]
    NoMember {
        /// The submission.
        submission: Uuid,
    },
    /// A member has no files here, and nothing says why.
    #[error("this member is missing, and no published status explains why")]
    MemberMissing {
        /// The submission.
        submission: Uuid,
    },
    /// A member may not be used any more, and its files are here.
    #[error("{submission} is {} since entry {index}: {}", disposition(*status), instruction(*status))]
    NotCurrent {
        /// The submission.
        submission: Uuid,
        /// `Withdrawn` or `Erased` if it is recalled from this release; any other if it is suspended.
        status: SubmissionStatus,
        /// Where.
        index: LeafIndex,
    },
    /// Clearance of a member was taken back and given anew, which may be for other files.
    #[error(
        "{submission} was cleared again at entry {index} after a suspension or recall, so these \
         files may not be the cleared ones; export the release again, and purge it if this finding remains"
    )]
    ClearedAnew {
        /// The submission.
        submission: Uuid,
        /// Where it was cleared anew.
        index: LeafIndex,
    },
    /// More is stated about a member than anybody has to say.
    #[error("attestations.cose has more than {limit} statements about it")]
    AttestationCount {
        /// The submission.
        submission: Uuid,
        /// Most statements about one.
        limit: usize,
    },
    /// What the contractor stated about a member does not verify.
    #[error("a statement about it in attestations.cose is {} ({code})", found.as_str())]
    Attestation {
        /// The submission.
        submission: Uuid,
        /// The verdict on it.
        found: Verdict,
        /// Why, as a code.
        code: &'static str,
    },
    /// Nothing shows that its contractor agreed to what the release is for.
    #[error("no statement in attestations.cose gives consent to {purpose}")]
    NoConsent {
        /// The submission.
        submission: Uuid,
        /// What the release is for.
        purpose: Purpose,
    },
    /// Nobody stated that the files of a member are those of the work.
    #[error("no statement in attestations.cose commits to the files of its {}", role.as_str())]
    NotStated {
        /// The submission.
        submission: Uuid,
        /// Which side.
        role: Role,
    },
    /// Something is wrong with one file.
    #[error("{path}: {fault}")]
    File {
        /// Its path in the directory.
        path: String,
        /// What it is.
        fault: FileFault,
    },
}

/// What can be wrong with one file.
#[derive(Debug, thiserror::Error)]
pub enum FileFault {
    /// It is listed, and not there.
    #[error("missing")]
    Missing,
    /// It is there, and not listed.
    #[error("not in the release")]
    Extra,
    /// A proof for some files has none with its content.
    #[error("the proof shows no file with this content")]
    NotShown,
    /// It has another length.
    #[error("changed: {found} bytes, the release has {required}")]
    Size {
        /// Bytes found.
        found: u64,
        /// Bytes listed.
        required: u64,
    },
    /// It has other content.
    #[error("changed: SHA-256 {found}, the release has {required}")]
    Content {
        /// Digest of the content.
        found: Hash,
        /// Digest listed.
        required: Hash,
    },
    /// It is `tasks.jsonl` or the front matter of `README.md`, and gives other tasks than files and statements do.
    #[error("the tasks that it gives differ from the release; delete it, or export again")]
    Tasks,
    /// It changed while it was read, so nothing can be said about it.
    #[error("changed while it was being read; verify again when nothing is writing to it")]
    Unsteady,
    /// It is a symbolic link: what it leads to can change without it.
    #[error("a symbolic link; replace it with the file itself")]
    SymbolicLink,
    /// It has other names: whoever writes to one of them changes it.
    #[error("a hard link with {links} names; replace it with a copy")]
    HardLink {
        /// Names that it has.
        links: u64,
    },
    /// It is a directory where a file is listed, or a device or socket.
    #[error("not a regular file")]
    Special,
    /// It is there under a name that differs in capitals.
    #[error("named {found:?} here: the file system changed its case")]
    Capitals {
        /// The name found.
        found: String,
    },
    /// It is there under a name in another Unicode normalisation.
    #[error("its name is not in Unicode normalization form C here")]
    NotNormalized,
    /// It cannot be read.
    #[error("unreadable: {0}")]
    Unreadable(io::Error),
}

const fn disposition(status: SubmissionStatus) -> Disposition {
    if status.is_final() { Disposition::Recalled } else { Disposition::Suspended }
}

/// The log does not show a hold that only preserves, or which earlier releases a takedown spares.
const fn instruction(status: SubmissionStatus) -> &'static str {
    match disposition(status) {
        Disposition::Recalled => {
            "delete your copies with `attestry purge`, which keeps any that must be preserved"
        }
        Disposition::Suspended => Disposition::Suspended.instruction(),
    }
}

impl ReleaseFault {
    /// Which one it is; stable.
    #[must_use]
    pub const fn code(&self) -> &'static str {
        match self {
            Self::NoRelease => "release-missing",
            Self::SeveralReleases { .. } => "release-ambiguous",
            Self::ReleaseNotVerified { .. } => "release-not-verified",
            Self::QuorumNotMet { .. } => "quorum-not-met",
            Self::Unreadable { .. } => "unreadable",
            Self::Members(_) => "members-malformed",
            Self::Membership(_) => "membership-invalid",
            Self::Count { .. } => "members-count",
            Self::Commitment { .. } => "members-commitment",
            Self::Openings { .. } => "openings-invalid",
            Self::NoMember { .. } => "no-member",
            Self::MemberMissing { .. } => "member-missing",
            Self::NotCurrent { status, .. } => match status {
                SubmissionStatus::Withdrawn => "withdrawn",
                SubmissionStatus::Quarantined => "quarantined",
                SubmissionStatus::Erased => "erased",
                SubmissionStatus::Cleared | SubmissionStatus::Uncleared => "not-cleared",
            },
            Self::ClearedAnew { .. } => "cleared-anew",
            Self::AttestationCount { .. } => "attestation-count",
            Self::Attestation { .. } => "attestation",
            Self::NotStated { .. } | Self::NoConsent { .. } => "attestation-missing",
            Self::File { fault, .. } => fault.code(),
        }
    }

    /// The path in the directory, if it is about one file.
    #[must_use]
    pub fn path(&self) -> Option<&str> {
        match self {
            Self::File { path, .. } => Some(path),
            _ => None,
        }
    }

    /// The submission that it is about, if it is about one.
    #[must_use]
    pub fn submission(&self) -> Option<Uuid> {
        match self {
            Self::File { path, .. } => member_at(path),
            Self::Openings { submission, .. } | Self::QuorumNotMet { submission, .. } => {
                *submission
            }
            Self::NoMember { submission }
            | Self::MemberMissing { submission }
            | Self::Attestation { submission, .. }
            | Self::NoConsent { submission, .. }
            | Self::NotStated { submission, .. }
            | Self::ClearedAnew { submission, .. }
            | Self::AttestationCount { submission, .. }
            | Self::NotCurrent { submission, .. } => Some(*submission),
            _ => None,
        }
    }
}

impl FileFault {
    const fn code(&self) -> &'static str {
        match self {
            Self::Missing => "file-missing",
            Self::Extra => "file-extra",
            Self::NotShown => "file-not-shown",
            Self::Size { .. } | Self::Content { .. } | Self::Tasks => "file-changed",
            Self::Unsteady => "file-unsteady",
            Self::SymbolicLink => "symbolic-link",
            Self::HardLink { .. } => "hard-link",
            Self::Special => "file-special",
            Self::Capitals { .. } => "file-capitals",
            Self::NotNormalized => "file-not-normalized",
            Self::Unreadable(_) => "file-unreadable",
        }
    }
}
