//! One signature over all facts of a submission (`attestry/facts/v2`).
//!
//! The contractor signs a list of digests, one for each statement that has facts. Every such statement carries the whole list,
//! so it can be verified alone, and an amendment can replace some statements and keep others.

use super::facts::{Facts, FactsMalformed, SignedFacts, attach, attachments_of};
use crate::{
    cose::{Attachments, SignedStatement, cbor, item::Item},
    hash::{HASH_BYTES, Hash},
    key::{PublicKey, SIGNATURE_BYTES, Thumbprint},
};

/// Label in the unprotected header. It sorts directly after `attestry-facts`.
const LABEL: &str = "attestry-joint";
const DOMAIN: &[u8] = b"attestry/facts/v2";
/// Two manifests, `own-work` and `effort`.
const DIGESTS_MAX: usize = 4;

/// A contractor's signature over the facts of up to four statements. Use a [`JointVerifier`] to check it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JointSignature {
    signature: [u8; SIGNATURE_BYTES],
    digests: Vec<u8>,
}

impl JointSignature {
    /// Signs the facts of one to four statements, each given with its leaf hash. `None` for another number, or if `sign` fails.
    pub fn sign(
        facts: &[(Hash, Facts)],
        sign: impl FnOnce(&[u8]) -> Option<[u8; SIGNATURE_BYTES]>,
    ) -> Option<Self> {
        let digests: Vec<u8> =
            facts.iter().flat_map(|(leaf, facts)| digest(*leaf, facts).0).collect();
        let signature = sign(&[DOMAIN, &digests].concat())?;
        Self::from_bytes(&[&signature[..], &digests].concat())
    }

    /// The signature, followed by the digests.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        [&self.signature[..], &self.digests].concat()
    }

    /// Reads what [`Self::to_bytes`] writes.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (signature, digests) = bytes.split_first_chunk()?;
        let (whole, rest) = digests.as_chunks::<HASH_BYTES>();
        let is_valid = rest.is_empty() && (1..=DIGESTS_MAX).contains(&whole.len());
        is_valid.then(|| Self { signature: *signature, digests: digests.to_vec() })
    }
}

fn digest(leaf: Hash, facts: &Facts) -> Hash {
    Hash::of_parts(&[leaf.as_bytes(), &facts.to_bytes()])
}

/// Checks joint signatures. It remembers the last valid one, which the next statements usually share.
#[derive(Debug, Default)]
pub struct JointVerifier(Option<(Thumbprint, JointSignature)>);

impl JointVerifier {
    /// Whether `joint` is a signature by `key` that covers these facts for the entry `leaf`.
    pub fn verifies(
        &mut self,
        joint: &JointSignature,
        key: &PublicKey,
        leaf: Hash,
        facts: &Facts,
    ) -> bool {
        if !joint.digests.as_chunks().0.contains(&digest(leaf, facts).0) {
            return false;
        }
        if self
            .0
            .as_ref()
            .is_some_and(|(signer, known)| *signer == key.thumbprint() && known == joint)
        {
            return true;
        }
        let is_valid = key.verify(&[DOMAIN, &joint.digests].concat(), &joint.signature).is_ok();
        if is_valid {
            self.0 = Some((key.thumbprint(), joint.clone()));
        }
        is_valid
    }

    /// Whether it has accepted any signature.
    #[must_use]
    pub const fn has_verified(&self) -> bool {
        self.0.is_some()
    }
}

/// The attachments of a statement that concern its facts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FactsAttachments {
    /// The facts, with any signatures of version 1. A statement that has its payload attached does not need them.
    pub facts: Option<SignedFacts>,
    /// The contractor's signature of version 2.
    pub joint: Option<JointSignature>,
}

impl FactsAttachments {
    /// Reads them from an encoded statement.
    ///
    /// # Errors
    /// [`FactsMalformed`].
    pub fn of(statement: &[u8]) -> Result<Self, FactsMalformed> {
        let mut fields = attachments_of(statement)?;
        let joint = match fields.take_text(LABEL) {
            None => None,
            Some(Item::Bytes(bytes)) => {
                Some(JointSignature::from_bytes(bytes).ok_or(FactsMalformed)?)
            }
            Some(_) => return Err(FactsMalformed),
        };
        Ok(Self { facts: SignedFacts::take_from(&mut fields)?, joint })
    }

    /// An encoded statement with these in place of any that it has.
    ///
    /// # Errors
    /// [`FactsMalformed`] if the bytes are no statement.
    pub fn attach_to(&self, statement: &[u8]) -> Result<Vec<u8>, FactsMalformed> {
        attach(statement, &self.pairs())
    }

    /// As [`Self::attach_to`], for a statement that is not encoded yet.
    #[doc(hidden)]
    pub fn encode_with(
        &self,
        statement: &SignedStatement,
        attachments: &Attachments,
    ) -> Result<Vec<u8>, FactsMalformed> {
        attachments.encode_with_pairs(statement, &self.pairs()).or(Err(FactsMalformed))
    }

    fn pairs(&self) -> Vec<Vec<u8>> {
        let joint = self.joint.as_ref().map(|joint| {
            let mut pair = Vec::new();
            cbor::put_text(&mut pair, LABEL);
            cbor::put_bytes(&mut pair, &joint.to_bytes());
            pair
        });
        self.facts.iter().map(SignedFacts::to_pair).chain(joint).collect()
    }
}
