//! The signed objects of a replica: numbered segments of encrypted transactions, and the head that names the last one.

use attestry_platform::keys::{SignError, Signer};
use attestry_proof::{
    hash::Hash,
    key::{PublicKey, SIGNATURE_BYTES},
};
use attestry_store::replica::{Database, Queued, Sequences};
use uuid::Uuid;

const SEGMENT: &[u8] = b"attestry/replica-segment/v1\n";
const HEAD: &[u8] = b"attestry/replica-head/v1\n";

/// What a segment's end means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// More of the same cut follows. Nothing in it was acknowledged until then.
    Partial,
    /// The two databases are consistent here.
    Cut,
    /// A restore continues the chain from here, and the earlier writer may not.
    Takeover,
}

pub(crate) struct Segment {
    pub chain: Uuid,
    pub number: u64,
    /// The hash of the segment before it.
    pub previous: Hash,
    pub kind: Kind,
    /// The last transactions in it or before it.
    pub sequences: Sequences,
    pub records: Vec<Queued>,
}

/// The end of a chain.
#[derive(Clone, Copy)]
pub(crate) struct Tail {
    pub number: u64,
    pub hash: Hash,
    pub kind: Kind,
    pub sequences: Sequences,
}

impl Tail {
    /// The end of a chain without segments.
    pub const EMPTY: Self =
        Self { number: 0, hash: Hash([0; 32]), kind: Kind::Cut, sequences: [0; 2] };

    /// The segment that follows, with these records.
    pub fn next(self, chain: Uuid, kind: Kind, records: Vec<Queued>) -> Segment {
        let mut sequences = self.sequences;
        for record in &records {
            sequences[record.database as usize] = record.sequence;
        }
        Segment { chain, number: self.number + 1, previous: self.hash, kind, sequences, records }
    }
}

impl Segment {
    /// Its bytes, and the end of a chain that has it.
    pub fn signed(&self, signer: &dyn Signer) -> Result<(Vec<u8>, Tail), SignError> {
        let mut bytes = [SEGMENT, self.chain.as_bytes(), &self.number.to_be_bytes()].concat();
        bytes.extend(self.previous.as_bytes());
        bytes.push(self.kind as u8);
        bytes.extend(self.sequences.iter().flat_map(|it| it.to_be_bytes()));
        for queued in &self.records {
            bytes.push(queued.database as u8);
            bytes.extend(queued.sequence.to_be_bytes());
            bytes.extend((queued.record.len() as u64).to_be_bytes());
            bytes.extend_from_slice(&queued.record);
        }
        let hash = sign(SEGMENT, &mut bytes, signer)?;
        Ok((bytes, self.tail(hash)))
    }

    /// Returns `None` unless the bytes are a segment with this key's signature.
    pub fn verified(bytes: &[u8], key: &PublicKey) -> Option<(Self, Tail)> {
        let (mut rest, hash) = verify(SEGMENT, bytes, key)?;
        let rest = &mut rest;
        let mut segment = Self {
            chain: Uuid::from_bytes(take(rest)?),
            number: number(rest)?,
            previous: Hash(take(rest)?),
            kind: one_of(&[Kind::Partial, Kind::Cut, Kind::Takeover], rest)?,
            sequences: [number(rest)?, number(rest)?],
            records: Vec::new(),
        };
        while !rest.is_empty() {
            let database = one_of(&Database::BOTH, rest)?;
            let sequence = number(rest)?;
            let length = usize::try_from(number(rest)?).ok()?;
            segment.records.push(Queued {
                database,
                sequence,
                record: rest.split_off(..length)?.to_vec(),
            });
        }
        let tail = segment.tail(hash);
        Some((segment, tail))
    }

    const fn tail(&self, hash: Hash) -> Tail {
        Tail { number: self.number, hash, kind: self.kind, sequences: self.sequences }
    }
}

/// Names the current chain, and a segment that it has reached. Without it, a chain that lost its end would look whole.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Head {
    pub chain: Uuid,
    pub segment: u64,
}

impl Head {
    /// The head of a place whose log has left it.
    pub const ENDED: Self = Self { chain: Uuid::nil(), segment: 0 };

    pub fn signed(self, signer: &dyn Signer) -> Result<Vec<u8>, SignError> {
        let mut bytes = [HEAD, self.chain.as_bytes(), &self.segment.to_be_bytes()].concat();
        sign(HEAD, &mut bytes, signer).map(|_| bytes)
    }

    pub fn verified(bytes: &[u8], key: &PublicKey) -> Option<Self> {
        let (mut rest, _) = verify(HEAD, bytes, key)?;
        Some(Self { chain: Uuid::from_bytes(take(&mut rest)?), segment: number(&mut rest)? })
    }
}

/// Appends a signature over the label and the hash of `bytes`, and returns that hash.
fn sign(label: &[u8], bytes: &mut Vec<u8>, signer: &dyn Signer) -> Result<Hash, SignError> {
    let hash = Hash::of(bytes);
    bytes.extend(signer.sign(&[label, hash.as_bytes()].concat())?);
    Ok(hash)
}

/// What is between the label and the signature, and the signed hash.
fn verify<'a>(label: &[u8], bytes: &'a [u8], key: &PublicKey) -> Option<(&'a [u8], Hash)> {
    let (signed, signature) = bytes.split_last_chunk::<SIGNATURE_BYTES>()?;
    let hash = Hash::of(signed);
    key.verify(&[label, hash.as_bytes()].concat(), signature).ok()?;
    Some((signed.strip_prefix(label)?, hash))
}

fn take<const N: usize>(rest: &mut &[u8]) -> Option<[u8; N]> {
    rest.split_off(..N)?.try_into().ok()
}

fn number(rest: &mut &[u8]) -> Option<u64> {
    take(rest).map(u64::from_be_bytes)
}

fn one_of<T: Copy>(all: &[T], rest: &mut &[u8]) -> Option<T> {
    all.get(usize::from(*rest.split_off_first()?)).copied()
}
