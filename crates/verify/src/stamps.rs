//! Time stamps of packs: by when, in the word of an authority, what a pack holds existed.
//!
//! A token (RFC 3161) is over the exact bytes of an earlier checkpoint of the same log. The newest
//! checkpoint of the pack continues that one, so every entry that it counts existed before the token.

use std::collections::BTreeMap;

use attestry_proof::hash::Hash;
use attestry_proof::log::checkpoint::Checkpoint;
use attestry_proof::log::tree::verify_consistency;
use attestry_proof::pack::{TIMESTAMPS, timestamp_path};
use attestry_proof::size::TreeSize;
use attestry_timestamp::{Certificate, Fault, Stamp, verify};
use serde::Serialize;

use crate::checkpoints::Judged;
use crate::input::ConsistencyPath;
use crate::report::time;
use crate::verdict::Verdict;
use crate::verifier::Verifier;

/// Parts of one time stamp, by the end of their names.
const PARTS: [&str; 3] = ["checkpoint", "tst", "json"];

/// The files of all time stamps of a pack.
#[derive(Debug, Default)]
pub(crate) struct GivenStamps {
    /// By the size of the checkpoint.
    parts: BTreeMap<u64, [Option<Vec<u8>>; 3]>,
    /// The first file that is no part of one.
    odd: Option<String>,
}

/// What is said about when the events of a pack existed.
#[derive(Clone, Debug, Default, Serialize)]
pub struct TimeReport {
    /// Whether certificates of authorities were pinned. Without any, no token is judged.
    pub judged: bool,
    /// The time stamps, by size.
    pub stamps: Vec<StampReport>,
    /// Events that are newer than the last time stamp.
    pub unstamped: Vec<u64>,
}

/// One time stamp.
#[derive(Clone, Debug, Serialize)]
pub struct StampReport {
    /// Entries of the log that it covers: those before this position.
    pub size: u64,
    /// The verdict; `None` if it was not judged.
    pub verdict: Option<Verdict>,
    /// The second by which they existed, RFC 3339: the stated time with its accuracy.
    pub existed_by: Option<String>,
    /// Subject of the certificate that signed the token.
    pub authority: Option<String>,
    /// Events of the pack that it is the first to cover.
    pub events: Vec<u64>,
    /// Why it does not count.
    pub fault: Option<String>,
}

/// Why a time stamp does not count.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum StampProblem {
    #[error("{path} is not part of a timestamp")]
    Odd { path: String },
    #[error("{path} is missing")]
    Missing { path: String },
    #[error("{path} is not a checkpoint of that size from the log in your trust policy")]
    Checkpoint { path: String },
    #[error("{path} does not prove that the latest checkpoint extends the timestamped one")]
    Consistency { path: String },
    #[error("{path} is the timestamp of a different checkpoint than the one next to it")]
    OtherCheckpoint { path: String },
    #[error("{path} is from an authority that you did not pin: {fault}")]
    NotPinned { path: String, fault: Fault },
    #[error("{path} is not a valid timestamp: {fault}")]
    Token { path: String, fault: Fault },
}

impl StampProblem {
    /// Something may be missing rather than wrong.
    const fn verdict(&self) -> Verdict {
        match self {
            Self::NotPinned { .. } => Verdict::NotProven,
            _ => Verdict::Failed,
        }
    }
}

impl GivenStamps {
    /// Takes the files of time stamps out of those of a pack.
    pub(crate) fn of(entries: &[(String, Vec<u8>)]) -> Self {
        let mut given = Self::default();
        for (path, bytes) in entries.iter().filter(|(path, _)| path.starts_with(TIMESTAMPS)) {
            match place_of(path) {
                Some((size, part)) => {
                    given.parts.entry(size).or_default()[part] = Some(bytes.clone());
                }
                None => given.odd = given.odd.or_else(|| Some(path.clone())),
            }
        }
        given
    }

    /// Judges all of them against the newest checkpoint, for the events at these positions, which are
    /// in ascending order. A problem is the first that there is.
    pub(crate) fn judge(
        &self,
        newest: &Checkpoint,
        events: &[u64],
        (verifier, pins): (&Verifier, Option<&[Certificate]>),
    ) -> (TimeReport, Option<(Verdict, String)>) {
        let odd = self.odd.clone().map(|path| StampProblem::Odd { path });
        let mut problem = odd.map(|odd| (odd.verdict(), odd.to_string()));
        let mut left = events;
        let mut stamps = Vec::with_capacity(self.parts.len());
        for (size, parts) in &self.parts {
            let (covered, later) = left.split_at(left.partition_point(|event| event < size));
            left = later;
            let mut report = StampReport {
                size: *size,
                verdict: None,
                existed_by: None,
                authority: None,
                events: covered.to_vec(),
                fault: None,
            };
            match check(*size, parts, newest, (verifier, pins)) {
                Ok(None) => {}
                Ok(Some(stamp)) => {
                    report.verdict = Some(Verdict::Verified);
                    report.existed_by = Some(time(stamp.existed_by()));
                    report.authority = Some(stamp.signer.subject());
                }
                Err(found) => {
                    report.verdict = Some(found.verdict());
                    report.fault = Some(found.to_string());
                    problem.get_or_insert_with(|| (found.verdict(), found.to_string()));
                }
            }
            stamps.push(report);
        }
        (TimeReport { judged: pins.is_some(), stamps, unstamped: left.to_vec() }, problem)
    }
}

/// The size in a name, and which part it is.
fn place_of(path: &str) -> Option<(u64, usize)> {
    let (digits, part) = path.strip_prefix(TIMESTAMPS)?.split_once('.')?;
    let size = digits.parse().ok()?;
    let place = PARTS.iter().position(|known| *known == part)?;
    (timestamp_path(size, part) == path).then_some((size, place))
}

/// The verdict on one time stamp; `None` if nobody is trusted to say what time it is.
fn check(
    size: u64,
    parts: &[Option<Vec<u8>>; 3],
    newest: &Checkpoint,
    (verifier, pins): (&Verifier, Option<&[Certificate]>),
) -> Result<Option<Stamp>, StampProblem> {
    let path = |part: usize| timestamp_path(size, PARTS[part]);
    let part =
        |at: usize| parts[at].as_deref().ok_or_else(|| StampProblem::Missing { path: path(at) });
    let (note, token, proof) = (part(0)?, part(1)?, part(2)?);
    let judged = verifier.checkpoints.judge(note);
    let stamped = match judged.as_ref() {
        Judged::Trusted(trusted) => trusted.checkpoint(),
        // The newest one, which continues it, was seen by the witnesses that are asked for.
        Judged::Unwitnessed { checkpoint, .. } => checkpoint,
        _ => return Err(StampProblem::Checkpoint { path: path(0) }),
    };
    let origin = verifier.lineage().origin_at(newest.origin(), size);
    if stamped.origin() != origin || stamped.size() != TreeSize(size) {
        return Err(StampProblem::Checkpoint { path: path(0) });
    }
    let sizes = (stamped.size(), newest.size());
    let continues = ConsistencyPath::parse(proof).is_some_and(|proof| {
        let (old, new) = (stamped.root(), newest.root());
        (proof.from, proof.to) == sizes
            && verify_consistency(sizes.0, &old, sizes.1, &new, &proof.path).is_ok()
    });
    if !continues {
        return Err(StampProblem::Consistency { path: path(2) });
    }
    let Some(pins) = pins else { return Ok(None) };
    let path = path(1);
    verify(token, &Hash::of(note).0, None, pins).map(Some).map_err(|fault| match fault {
        Fault::Imprint => StampProblem::OtherCheckpoint { path },
        Fault::NotPinned | Fault::SignerUnknown => StampProblem::NotPinned { path, fault },
        fault => StampProblem::Token { path, fault },
    })
}

impl TimeReport {
    /// Sentences about it.
    pub(crate) fn notes(&self) -> Vec<String> {
        if self.stamps.is_empty() {
            return vec!["time: the pack contains no timestamps".to_owned()];
        }
        if !self.judged {
            let stamps = self.stamps.len();
            return vec![format!(
                "time: not checked ({stamps} in the pack); pass the certificates of trusted \
                 timestamp authorities with --timestamp-trust"
            )];
        }
        let bounds = self.stamps.iter().filter_map(|stamp| {
            let (by, authority) = (stamp.existed_by.as_ref()?, stamp.authority.as_ref()?);
            let last = stamp.size.saturating_sub(1);
            Some(format!(
                "time: everything up to entry {last} existed by {by}, according to {authority}"
            ))
        });
        let mut notes: Vec<String> = bounds.collect();
        if let Some(first) = self.unstamped.first() {
            notes.push(format!("time: no timestamp covers events from entry {first} on"));
        }
        notes
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::key::PublicKey;
    use attestry_proof::log::note::{KeyKind, Note, NoteSignature, VerifierKey};
    use attestry_proof::log::trust::TrustPolicy;
    use ed25519_dalek::{Signer as _, SigningKey};

    use super::*;

    /// A log with this name whose policy asks for a witness, and its checkpoint, which nobody saw.
    fn unwitnessed(origin: &str) -> (Verifier, Vec<u8>) {
        let signer = |seed| SigningKey::from_bytes(&[seed; 32]);
        let key = |name: &str, kind, seed| {
            let public = PublicKey::from_bytes(signer(seed).verifying_key().as_bytes()).unwrap();
            VerifierKey::new(name, kind, public).unwrap()
        };
        let log = key(origin, KeyKind::Ed25519, 1);
        let witness = key("w.example", KeyKind::Cosignature, 2);
        let policy = format!("log {log}\nwitness w {witness}\nquorum w\n");
        let text = Checkpoint::new(origin, TreeSize(1), Hash::of(b"root")).unwrap().text().unwrap();
        let signature = signer(1).sign(text.to_be_signed()).to_bytes();
        let note = Note::new(text, vec![NoteSignature::by(&log, &signature).unwrap()]).unwrap();
        (Verifier::new(TrustPolicy::parse(policy.as_bytes()).unwrap()), note.to_bytes())
    }

    #[test]
    fn a_stamped_checkpoint_needs_no_witnesses_of_its_own() {
        let (verifier, note) = unwitnessed("log.example");
        let proof = br#"{"from":1,"to":1,"path":[]}"#.to_vec();
        let parts = [("checkpoint", note), ("tst", Vec::new()), ("json", proof)];
        let entries = parts.map(|(part, bytes)| (timestamp_path(1, part), bytes));
        let given = GivenStamps::of(&entries);
        let judged = |origin: &str, root: &[u8]| {
            let newest = Checkpoint::new(origin, TreeSize(1), Hash::of(root)).unwrap();
            let (_, problem) = given.judge(&newest, &[0], (&verifier, None));
            problem.map(|(_, words)| words)
        };
        assert_eq!(judged("log.example", b"root"), None);
        assert!(judged("other.example", b"root").unwrap().contains("is not a checkpoint"));
        assert!(judged("log.example", b"other").unwrap().contains("does not prove"));
    }

    #[test]
    fn a_part_has_one_name() {
        assert_eq!(place_of("timestamps/0000000012.tst"), Some((12, 1)));
        for odd in [
            "timestamps/12.tst",
            "timestamps/0000000012.txt",
            "timestamps/0000000012",
            "timestamps/+000000012.tst",
            "timestamps/a/0000000012.tst",
            "0000000012.tst",
        ] {
            assert_eq!(place_of(odd), None, "{odd}");
        }
    }
}
