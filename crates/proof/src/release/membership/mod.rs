//! Proof that some files are in a release, without any other file or member: each record leads to the commitment of
//! its list, and each member to that of the release (docs/reference/formats.md, "Membership").

mod encoding;
#[cfg(test)]
mod tests;

use uuid::Uuid;

use super::{Member, MemberList, MemberOpenings, ReleaseProofError};
use crate::{
    cose::cbor::CborError,
    hash::Hash,
    manifest::{
        FileRecord, Manifest, ManifestProof, ManifestProofError, Role,
        batch::{self, MEMBERS},
    },
};

/// Largest proof, in bytes: some 8,000 files of as many members.
pub const MAX_MEMBERSHIP_BYTES: usize = 4 << 20;

/// Records of some files, and the hashes that lead from them to the commitment of a release.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MembershipProof {
    members: Vec<ShownMember>,
    lemmas: Vec<Hash>,
}

/// A member with some of its files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShownMember {
    index: usize,
    member: Member,
    request: Option<ShownList>,
    deliverable: Option<ShownList>,
}

/// Some records of a list of `count` files, by position.
#[derive(Clone, Debug, PartialEq, Eq)]
struct ShownList {
    count: u64,
    files: Vec<(usize, FileRecord)>,
    lemmas: Vec<Hash>,
}

/// A file that is proven to be in a release.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReleasedFile<'p> {
    /// The member that has it.
    pub submission: Uuid,
    /// On which side.
    pub role: Role,
    /// Path, size, type and digest.
    pub record: &'p FileRecord,
}

/// Why a proof cannot be made or read, or does not show that files are in a release.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MembershipError {
    /// There are more bytes than [`MAX_MEMBERSHIP_BYTES`].
    #[error("the proof has more than {MAX_MEMBERSHIP_BYTES} bytes; make several")]
    TooLarge,
    /// The bytes are not deterministic CBOR.
    #[error(transparent)]
    Cbor(#[from] CborError),
    /// They are something else in CBOR, or positions do not rise.
    #[error("it is not a proof of membership")]
    Shape,
    /// The members do not lead to the commitment of the release.
    #[error("members: {0}")]
    Members(#[from] ReleaseProofError),
    /// Files do not lead to the commitment that their member has.
    #[error("files of {submission}: {source}")]
    Files {
        /// The member.
        submission: Uuid,
        /// What is wrong.
        source: ManifestProofError,
    },
}

impl ShownMember {
    /// Shows those files of the member at `index`, counted from zero, that `is_shown` picks by side and path.
    ///
    /// # Errors
    /// [`MembershipError::Files`].
    pub fn new(
        index: usize,
        member: Member,
        openings: &MemberOpenings,
        mut is_shown: impl FnMut(Role, &str) -> bool,
    ) -> Result<Self, MembershipError> {
        let mut show = |list: &Manifest| {
            ShownList::of(list, |path| is_shown(list.role(), path))
                .map_err(|source| MembershipError::Files { submission: member.submission, source })
        };
        let (request, deliverable) = (show(&openings.request)?, show(&openings.deliverable)?);
        Ok(Self { index, member, request, deliverable })
    }
}

impl ShownList {
    fn of(
        list: &Manifest,
        mut is_shown: impl FnMut(&str) -> bool,
    ) -> Result<Option<Self>, ManifestProofError> {
        let shown = list.files().iter().enumerate().filter(|(_, file)| is_shown(&file.path));
        let files: Vec<_> = shown.map(|(index, file)| (index, file.clone())).collect();
        if files.is_empty() {
            return Ok(None);
        }
        let lemmas = list.prove(&positions(&files))?.lemmas().to_vec();
        Ok(Some(Self { count: list.count(), files, lemmas }))
    }

    /// Nobody signed the count, but the commitment is over it too.
    fn verify(&self, commitment: &Hash) -> Result<(), ManifestProofError> {
        let files: Vec<_> = self.files.iter().map(|(index, file)| (*index, file)).collect();
        let proof = ManifestProof::of_parts(positions(&self.files), self.lemmas.clone());
        proof.verify(commitment, self.count, &files)
    }
}

fn positions(files: &[(usize, FileRecord)]) -> Vec<usize> {
    files.iter().map(|(index, _)| *index).collect()
}

impl MembershipProof {
    /// Joins members, each given once, into one proof against the list of all.
    ///
    /// # Errors
    /// [`MembershipError::Members`] if there is none, or one is not in the list.
    pub fn new(all: &MemberList, mut members: Vec<ShownMember>) -> Result<Self, MembershipError> {
        members.sort_by_key(|shown| shown.index);
        let indices: Vec<usize> = members.iter().map(|shown| shown.index).collect();
        Ok(Self { members, lemmas: all.prove(&indices)?.lemmas().to_vec() })
    }

    /// The files, if all are in the release with this commitment and count of members, which must come from one
    /// signed payload.
    ///
    /// # Errors
    /// [`MembershipError::Members`], [`MembershipError::Files`].
    pub fn verify(
        &self,
        commitment: &Hash,
        count: u64,
    ) -> Result<Vec<ReleasedFile<'_>>, MembershipError> {
        let leaves: Vec<_> = self.members.iter().map(|it| (it.index, it.member.leaf())).collect();
        batch::verify(&MEMBERS, commitment, count, &leaves, &self.lemmas)
            .map_err(ReleaseProofError::from)?;
        let mut released = Vec::new();
        for ShownMember { member, request, deliverable, .. } in &self.members {
            let submission = member.submission;
            for (role, list, commitment) in [
                (Role::Request, request, &member.request),
                (Role::Deliverable, deliverable, &member.deliverable),
            ] {
                let Some(list) = list else { continue };
                list.verify(commitment)
                    .map_err(|source| MembershipError::Files { submission, source })?;
                let files = list.files.iter();
                released.extend(files.map(|(_, record)| ReleasedFile { submission, role, record }));
            }
        }
        Ok(released)
    }
}
