//! The members of a release: submissions that were cleared for one purpose, under one commitment.
//!
//! The signed payload ([`crate::payload::release`]) holds count and commitment; the members stand in
//! `members.jsonl`, one [`Member`] a line, in ascending order of their submissions. The commitment is
//! over the same tree as that of a manifest ([`crate::manifest::batch`]), with tags of its own, so
//! that one member can be shown without the others.
//!
//! Not here: whether a member is cleared, and the files themselves.

mod facts;
mod joint;
mod list;
mod member;
mod membership;
mod openings;
mod proof;
#[cfg(test)]
mod tests;

pub use facts::{Facts, FactsMalformed, SignedFacts};
pub use joint::{FactsAttachments, JointSignature, JointVerifier};
pub use list::{ListError, MAX_MEMBERS, MemberList};
pub use member::{LINE_BYTES, Member, MemberError};
pub use membership::{
    MAX_MEMBERSHIP_BYTES, MembershipError, MembershipProof, ReleasedFile, ShownMember,
};
pub use openings::{MAX_OPENINGS_LINE_BYTES, MemberOpenings, MemberOpeningsError};
pub use proof::{MAX_PROOF_BYTES, ReleaseProof, ReleaseProofError};
