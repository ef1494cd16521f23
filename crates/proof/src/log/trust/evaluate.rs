//! Judging a checkpoint by a policy.

use std::collections::BTreeMap;

use super::{Group, Member, PolicyName, TrustError, TrustPolicy};
use crate::log::checkpoint::{Checkpoint, SignedCheckpoint};
use crate::log::cosignature::cosigned_at;
use crate::log::note::{KeyId, Note, VerifierKey};

/// A witness that cosigned, and when it says it did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cosigner {
    /// Name within the policy.
    pub name: PolicyName,
    /// Seconds since 1970; of several cosignatures the earliest.
    pub timestamp: u64,
}

/// How the quorum was met.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QuorumMet {
    /// The policy asks for no witness: the log alone vouches for the checkpoint.
    NotAsked,
    /// Enough witnesses cosigned.
    Met {
        /// The witness or group that is the quorum.
        name: PolicyName,
        /// Its members that are satisfied; 1 for a single witness.
        found: usize,
        /// Members that had to be; 1 for a single witness.
        required: usize,
    },
}

/// A checkpoint that a policy trusts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrustedCheckpoint {
    checkpoint: Checkpoint,
    log: VerifierKey,
    cosigners: Vec<Cosigner>,
    quorum: QuorumMet,
    /// Checkpoint keys that this log had before.
    replaced: Vec<crate::key::PublicKey>,
}

impl TrustedCheckpoint {
    /// Whether this is, or was, the checkpoint key of its log.
    #[must_use]
    pub fn is_key_of_log(&self, key: &crate::key::PublicKey) -> bool {
        self.log.public_key() == key || self.replaced.contains(key)
    }

    /// Origin, size and root.
    #[must_use]
    pub const fn checkpoint(&self) -> &Checkpoint {
        &self.checkpoint
    }

    /// The key of the log that signed.
    #[must_use]
    pub const fn log(&self) -> &VerifierKey {
        &self.log
    }

    /// All known witnesses that cosigned, in the policy's order, whether the quorum needs them or
    /// not.
    #[must_use]
    pub fn cosigners(&self) -> &[Cosigner] {
        &self.cosigners
    }

    /// How the quorum was met.
    #[must_use]
    pub const fn quorum(&self) -> &QuorumMet {
        &self.quorum
    }

    /// Whether a quorum of witnesses was asked for and met. `false` means that the log alone
    /// vouches for the checkpoint, and could be showing others a different one.
    #[must_use]
    pub const fn witnessed(&self) -> bool {
        matches!(self.quorum, QuorumMet::Met { .. })
    }
}

impl TrustPolicy {
    /// Judges a signed checkpoint: a known log signed it under its own name, no signature of any
    /// known key fails, and the quorum is met.
    ///
    /// # Errors
    /// See [`TrustError`].
    pub fn evaluate(&self, note: &[u8]) -> Result<TrustedCheckpoint, TrustError> {
        self.evaluate_parsed(&SignedCheckpoint::parse(note)?)
    }

    /// The same for a checkpoint that is parsed already.
    ///
    /// # Errors
    /// See [`TrustError`].
    pub fn evaluate_parsed(
        &self,
        signed: &SignedCheckpoint,
    ) -> Result<TrustedCheckpoint, TrustError> {
        let (note, origin) = (signed.note(), signed.checkpoint().origin());
        let mut log = None;
        for known in self.log_keys() {
            // Asked of every known key: one that fails refuses the note, whatever its name.
            let signs = note.signed_by(known)?;
            let retired_at = self.lineage.retired_at(known.public_key());
            let is_in_time = retired_at.is_none_or(|size| signed.checkpoint().size().0 <= size);
            if signs && is_in_time && known.name() == origin && log.is_none() {
                log = Some(known.clone());
            }
        }
        let timestamps = self.witnesses.iter().map(|witness| cosigned_at(note, &witness.key));
        let timestamps = timestamps.collect::<Result<Vec<_>, _>>()?;
        let log = log.ok_or_else(|| self.unknown_log(note, origin))?;
        let quorum = self.check_quorum(&timestamps)?;
        let cosigners = self.witnesses.iter().zip(timestamps).filter_map(|(witness, timestamp)| {
            Some(Cosigner { name: witness.name.clone(), timestamp: timestamp? })
        });
        let cosigners = cosigners.collect();
        let is_related = |key: &VerifierKey| self.lineage.keys().contains(key);
        let replaced =
            self.lineage.retired_keys().filter(|_| is_related(&log)).map(|(key, _)| key).collect();
        Ok(TrustedCheckpoint {
            checkpoint: signed.checkpoint().clone(),
            log,
            cosigners,
            quorum,
            replaced,
        })
    }

    fn unknown_log(&self, note: &Note, origin: &str) -> TrustError {
        let lines = note.signatures().iter().filter(|line| line.name() == origin);
        let found = lines.map(|line| line.key_id()).collect();
        let keys = self.log_keys().filter(|key| key.name() == origin);
        let required: Vec<KeyId> = keys.map(VerifierKey::id).collect();
        if required.is_empty() {
            TrustError::UnknownOrigin { found }
        } else {
            TrustError::UnknownLogKey { found, required }
        }
    }

    fn check_quorum(&self, timestamps: &[Option<u64>]) -> Result<QuorumMet, TrustError> {
        let Some(member) = self.quorum else {
            return Ok(QuorumMet::NotAsked);
        };
        // Groups refer to earlier groups only, so one pass settles them all.
        let mut groups: Vec<(usize, usize)> = Vec::with_capacity(self.groups.len());
        for group in &self.groups {
            let tally = self.tally(group, |member| match member {
                Member::Witness(place) => timestamps[place].is_some(),
                Member::Group(place) => groups[place].0 >= groups[place].1,
            });
            groups.push(tally);
        }
        let (found, required) = match member {
            Member::Witness(place) => (usize::from(timestamps[place].is_some()), 1),
            Member::Group(place) => groups[place],
        };
        if found < required {
            let missing = self.missing(member, timestamps);
            return Err(TrustError::QuorumNotMet { found, required, missing });
        }
        Ok(QuorumMet::Met { name: self.name_of(member).clone(), found, required })
    }

    /// How many members of a group are satisfied, and how many must be.
    ///
    /// The threshold applies to keys, and again to witnesses as far as the group has that many. So a witness's second
    /// key cannot stand in for another witness, and a group can still require both keys.
    fn tally(&self, group: &Group, is_satisfied: impl Fn(Member) -> bool) -> (usize, usize) {
        let satisfied: Vec<Member> =
            group.members.iter().copied().filter(|member| is_satisfied(*member)).collect();
        if satisfied.len() < group.threshold {
            return (satisfied.len(), group.threshold);
        }
        (self.count_distinct(&satisfied), group.threshold.min(self.count_distinct(&group.members)))
    }

    /// Counts members, taking an Ed25519 key and an ML-DSA-44 key with the same key name as one witness.
    fn count_distinct(&self, members: &[Member]) -> usize {
        let mut by_name: BTreeMap<&str, [usize; 2]> = BTreeMap::new();
        for member in members {
            if let Member::Witness(place) = *member {
                let key = &self.witnesses[place].key;
                let is_ml_dsa = key.ml_dsa_44_key().is_some();
                by_name.entry(key.name()).or_default()[usize::from(is_ml_dsa)] += 1;
            }
        }
        let pairs: usize = by_name.values().map(|[ed25519, ml_dsa]| ed25519.min(ml_dsa)).sum();
        members.len() - pairs
    }

    /// Witnesses under a member that did not cosign, in the policy's order of groups.
    fn missing(&self, member: Member, timestamps: &[Option<u64>]) -> Vec<PolicyName> {
        let mut missing = Vec::new();
        let mut pending = vec![member];
        while let Some(member) = pending.pop() {
            match member {
                Member::Witness(place) if timestamps[place].is_some() => {}
                Member::Witness(place) => missing.push(self.witnesses[place].name.clone()),
                Member::Group(place) => pending.extend(self.groups[place].members.iter().rev()),
            }
        }
        missing
    }
}

#[cfg(test)]
mod tests {
    use ed25519_dalek::{Signer as _, SigningKey};

    use super::*;
    use crate::hash::Hash;
    use crate::key::PublicKey;
    use crate::log::checkpoint::CheckpointError;
    use crate::log::cosignature::{self, CosignatureError};
    use crate::log::note::{KeyKind, NoteError, NoteSignature, NoteText, SignatureError};
    use crate::size::TreeSize;

    const ORIGIN: &str = "log.example";

    fn signing(seed: u8) -> SigningKey {
        SigningKey::from_bytes(&[seed; 32])
    }

    fn key(name: &str, kind: KeyKind, seed: u8) -> VerifierKey {
        let public = PublicKey::from_bytes(signing(seed).verifying_key().as_bytes()).unwrap();
        VerifierKey::new(name, kind, public).unwrap()
    }

    fn log_key(name: &str, seed: u8) -> VerifierKey {
        key(name, KeyKind::Ed25519, seed)
    }

    fn witness_key(seed: u8) -> VerifierKey {
        key("witness.example", KeyKind::Cosignature, seed)
    }

    fn text(origin: &str) -> NoteText {
        Checkpoint::new(origin, TreeSize(42), Hash([3; 32])).unwrap().text().unwrap()
    }

    fn log_line(origin: &str, name: &str, seed: u8) -> NoteSignature {
        let signature = signing(seed).sign(text(origin).to_be_signed()).to_bytes();
        NoteSignature::by(&log_key(name, seed), &signature).unwrap()
    }

    fn cosign(seed: u8) -> NoteSignature {
        let timestamp = 1_764_000_000 + u64::from(seed);
        let message = cosignature::to_be_signed(timestamp, &text(ORIGIN));
        let signature = signing(seed).sign(&message).to_bytes();
        cosignature::signature(&witness_key(seed), timestamp, &signature).unwrap()
    }

    /// Log 1 and the witnesses 11 to 16, of which the quorum needs two of X and one of Y.
    fn policy(quorum: &str) -> TrustPolicy {
        let mut text = format!("log {}\n", log_key(ORIGIN, 1));
        for (name, seed) in [("X1", 11), ("X2", 12), ("X3", 13), ("Y1", 14), ("Y2", 15), ("Y3", 16)]
        {
            text.push_str(&format!("witness {name} {}\n", witness_key(seed)));
        }
        text.push_str("group X 2 X1 X2 X3\ngroup Y any Y1 Y2 Y3\ngroup X-and-Y all X Y\n");
        TrustPolicy::parse(format!("{text}quorum {quorum}\n").as_bytes()).unwrap()
    }

    fn judge(quorum: &str, witnesses: &[u8]) -> Result<TrustedCheckpoint, TrustError> {
        let lines = [log_line(ORIGIN, ORIGIN, 1)].into_iter();
        let lines = lines.chain(witnesses.iter().map(|seed| cosign(*seed))).collect();
        policy(quorum).evaluate(&Note::new(text(ORIGIN), lines).unwrap().to_bytes())
    }

    fn names(trusted: &TrustedCheckpoint) -> Vec<String> {
        trusted.cosigners().iter().map(|cosigner| cosigner.name.to_string()).collect()
    }

    #[test]
    fn a_policy_names_ml_dsa_witnesses_beside_others() {
        use crate::log::note::VerifierKeyError as E;
        use crate::log::text::to_base64;
        use crate::log::trust::{LineError, PolicyError};
        let ml_dsa = |name: &str, key_bytes: usize| {
            let bytes = [vec![0x06], vec![7; key_bytes]].concat();
            let id = Hash::of_parts(&[name.as_bytes(), b"\n", &bytes]).to_string();
            format!("{name}+{}+{}", &id[..8], to_base64(&bytes))
        };
        let parse = |key: &str, rest: &str| {
            let (log, known) = (log_key(ORIGIN, 1), witness_key(11));
            let text = format!("log {log}\nwitness Q {key} https://q\nwitness X {known}\n{rest}\n");
            TrustPolicy::parse(text.as_bytes())
        };
        let (key, either) = (ml_dsa("q.example", 1312), "group g any Q X\nquorum g");
        let policy = parse(&key, either).unwrap();
        assert_eq!(TrustPolicy::parse(&policy.to_bytes()).as_ref(), Ok(&policy));
        let judged = |lines: Vec<NoteSignature>| {
            policy.evaluate(&Note::new(text(ORIGIN), lines).unwrap().to_bytes())
        };
        assert!(judged(vec![log_line(ORIGIN, ORIGIN, 1), cosign(11)]).unwrap().witnessed());
        let missing = vec![PolicyName(b"Q".to_vec()), PolicyName(b"X".to_vec())];
        let unmet = TrustError::QuorumNotMet { found: 0, required: 1, missing };
        assert_eq!(judged(vec![log_line(ORIGIN, ORIGIN, 1)]), Err(unmet));

        let at = |line: usize, error: LineError| Err(PolicyError::Line { line, error });
        let twice = format!("witness R {}\n{either}", ml_dsa("r.example", 1312));
        assert_eq!(parse(&key, &twice), at(4, LineError::DuplicateKey));
        assert_eq!(parse(&ml_dsa("q.example", 1311), either), at(2, LineError::Key(E::Form)));
        let renamed = parse(&format!("x{key}"), either);
        assert!(matches!(
            renamed,
            Err(PolicyError::Line { line: 2, error: LineError::Key(E::IdMismatch { .. }) })
        ));
    }

    #[test]
    fn an_ml_dsa_cosignature_covers_name_time_origin_size_and_root() {
        use crate::log::cosignature::{ml_dsa_44_signature, ml_dsa_44_to_be_signed};
        let signer = ml_dsa::ExpandedSigningKey::<ml_dsa::MlDsa44>::from_seed(&[5; 32].into());
        let key = VerifierKey::ml_dsa_44("q", &signer.verifying_key().encode()).unwrap();
        let small = Checkpoint::new("log", TreeSize(0x0102), Hash([9; 32])).unwrap();
        let spelled_out =
            b"subtree/v1\n\0\x01q\0\0\0\0\0\0\0\x07\x03log\0\0\0\0\0\0\0\0\0\0\0\0\0\0\x01\x02";
        assert_eq!(
            ml_dsa_44_to_be_signed(&key, 7, &small).unwrap(),
            [&spelled_out[..], &[9; 32]].concat()
        );

        let policy = format!("log {}\nwitness Q {key}\nquorum Q\n", log_key(ORIGIN, 1));
        let policy = TrustPolicy::parse(policy.as_bytes()).unwrap();
        let checkpoint = Checkpoint::parse(&text(ORIGIN)).unwrap();
        let judged = |signed: &Checkpoint, signed_at: u64, stated_at: u64| {
            let message = ml_dsa_44_to_be_signed(&key, signed_at, signed).unwrap();
            let signature = signer.sign_deterministic(&message, &[]).unwrap().encode();
            let line = ml_dsa_44_signature(&key, stated_at, &signature.0).unwrap();
            policy.evaluate(
                &Note::new(text(ORIGIN), vec![log_line(ORIGIN, ORIGIN, 1), line])
                    .unwrap()
                    .to_bytes(),
            )
        };
        assert_eq!(judged(&checkpoint, 7, 7).unwrap().cosigners()[0].timestamp, 7);
        assert!(matches!(judged(&checkpoint, 7, 8), Err(TrustError::Cosignature(_))));
        assert!(matches!(judged(&small, 7, 7), Err(TrustError::Cosignature(_))));
        assert!(matches!(judged(&checkpoint, 0, 0), Err(TrustError::QuorumNotMet { .. })));
        assert!(crate::log::cosignature::signature(&key, 7, &[0; 64]).is_err());
    }

    #[test]
    fn the_two_keys_of_one_witness_do_not_count_as_two_witnesses() {
        use crate::log::cosignature::{ml_dsa_44_signature, ml_dsa_44_to_be_signed};
        let signer = ml_dsa::ExpandedSigningKey::<ml_dsa::MlDsa44>::from_seed(&[5; 32].into());
        let second = VerifierKey::ml_dsa_44("witness.example", &signer.verifying_key().encode());
        let (second, other) = (second.unwrap(), key("other.example", KeyKind::Cosignature, 12));
        let checkpoint = Checkpoint::parse(&text(ORIGIN)).unwrap();
        let message = ml_dsa_44_to_be_signed(&second, 7, &checkpoint).unwrap();
        let post_quantum = signer.sign_deterministic(&message, &[]).unwrap().encode();
        let classic = signing(12).sign(&cosignature::to_be_signed(7, &text(ORIGIN))).to_bytes();
        let lines = [
            ('a', cosign(11)),
            ('q', ml_dsa_44_signature(&second, 7, &post_quantum.0).unwrap()),
            ('b', cosignature::signature(&other, 7, &classic).unwrap()),
        ];
        let (log, first) = (log_key(ORIGIN, 1), witness_key(11));
        let keys = format!("log {log}\nwitness a {first}\nwitness q {second}\nwitness b {other}");
        let cases = [
            ("group g 2 a q b", "aq", Err((1, 2))),
            ("group g 2 a q b", "ab", Ok((2, 2))),
            ("group g 2 a q b", "qb", Ok((2, 2))),
            ("group g 2 a q b", "aqb", Ok((2, 2))),
            ("group g any a q b", "aq", Ok((1, 1))),
            ("group g all a q", "a", Err((1, 2))),
            ("group g all a q", "aq", Ok((1, 1))),
            ("group g all a q b", "ab", Err((2, 3))),
            ("group g all a q b", "aqb", Ok((2, 2))),
            ("group h any b\ngroup g 2 a q h", "aq", Err((1, 2))),
            ("group h 2 a q b\ngroup g any h", "aq", Err((0, 1))),
            ("group old any a b\ngroup new any q\ngroup g all old new", "aq", Ok((2, 2))),
        ];
        for (groups, signers, expected) in cases {
            let policy = TrustPolicy::parse(format!("{keys}\n{groups}\nquorum g\n").as_bytes());
            let signed = lines.iter().filter(|it| signers.contains(it.0)).map(|it| it.1.clone());
            let signed = [log_line(ORIGIN, ORIGIN, 1)].into_iter().chain(signed).collect();
            let note = Note::new(text(ORIGIN), signed).unwrap().to_bytes();
            let tally = match policy.unwrap().evaluate(&note).map(|trusted| trusted.quorum) {
                Ok(QuorumMet::Met { found, required, .. }) => Ok((found, required)),
                Err(TrustError::QuorumNotMet { found, required, .. }) => Err((found, required)),
                other => panic!("{other:?}"),
            };
            assert_eq!(tally, expected, "{groups}, signed by {signers}");
        }
    }

    #[test]
    fn a_quorum_of_none_leaves_the_log_alone_to_vouch() {
        let trusted = judge("none", &[]).unwrap();
        assert!(!trusted.witnessed());
        assert_eq!(trusted.quorum(), &QuorumMet::NotAsked);
        assert_eq!(trusted.log(), &log_key(ORIGIN, 1));
        assert_eq!(trusted.checkpoint().size(), TreeSize(42));
        let cosigned = judge("none", &[12]).unwrap();
        assert!(!cosigned.witnessed());
        assert_eq!(names(&cosigned), ["X2"]);
    }

    #[test]
    fn every_set_of_witnesses_is_judged_by_the_groups() {
        for set in 0..64u8 {
            let witnesses: Vec<u8> =
                (0..6).filter(|bit| set >> bit & 1 == 1).map(|bit| 11 + bit).collect();
            let x = (set & 0b111).count_ones() as usize;
            let y = (set >> 3).count_ones() as usize;
            let verdict = judge("X-and-Y", &witnesses);
            if x >= 2 && y >= 1 {
                let trusted = verdict.unwrap();
                assert!(trusted.witnessed());
                let seen: Vec<u64> = trusted.cosigners().iter().map(|one| one.timestamp).collect();
                let expected: Vec<u64> =
                    witnesses.iter().map(|seed| 1_764_000_000 + u64::from(*seed)).collect();
                assert_eq!(seen, expected);
            } else {
                let found = usize::from(x >= 2) + usize::from(y >= 1);
                match verdict {
                    Err(TrustError::QuorumNotMet { found: k, required: 2, missing }) => {
                        assert_eq!((k, missing.len()), (found, 6 - witnesses.len()));
                    }
                    other => panic!("{set:06b}: {other:?}"),
                }
            }
        }
    }

    #[test]
    fn a_refusal_names_the_missing_witnesses() {
        let error = judge("X", &[12, 14]).unwrap_err();
        let expected = "the quorum has 1 of 2; no cosignature by X1, X3";
        assert_eq!(error.to_string(), expected);
        let error = judge("Y2", &[11]).unwrap_err();
        assert_eq!(error.to_string(), "the quorum has 0 of 1; no cosignature by Y2");
        let met = judge("X", &[11, 12, 13]).unwrap();
        assert!(matches!(met.quorum(), QuorumMet::Met { found: 3, required: 2, .. }));
        assert!(judge("Y2", &[15]).unwrap().witnessed());
    }

    #[test]
    fn one_witness_counts_once_however_often_it_cosigns() {
        assert!(matches!(judge("X", &[11, 11]), Err(TrustError::QuorumNotMet { found: 1, .. })));
    }

    #[test]
    fn strangers_are_ignored() {
        let trusted = judge("X", &[11, 12, 77]).unwrap();
        assert_eq!(names(&trusted), ["X1", "X2"]);
        assert!(matches!(judge("X", &[11, 77]), Err(TrustError::QuorumNotMet { .. })));
    }

    #[test]
    fn the_log_must_be_known_by_name_and_key() {
        let evaluate = |origin: &str, lines: Vec<NoteSignature>| {
            policy("none").evaluate(&Note::new(text(origin), lines).unwrap().to_bytes())
        };
        let stranger = log_key(ORIGIN, 2).id();
        let required = vec![log_key(ORIGIN, 1).id()];
        let unknown_key = TrustError::UnknownLogKey { found: vec![stranger], required };
        let by_stranger = evaluate(ORIGIN, vec![log_line(ORIGIN, ORIGIN, 2)]);
        assert_eq!(by_stranger, Err(unknown_key));
        let unsigned = evaluate(ORIGIN, vec![cosign(11)]);
        assert!(
            matches!(unsigned, Err(TrustError::UnknownLogKey { found, .. }) if found.is_empty())
        );
        let other = "other.example";
        let found = vec![log_key(other, 2).id()];
        let elsewhere = evaluate(other, vec![log_line(other, other, 2)]);
        assert_eq!(elsewhere, Err(TrustError::UnknownOrigin { found }));
        // The trusted key itself, signing under an origin that is not its name.
        let misnamed = evaluate(other, vec![log_line(other, ORIGIN, 1)]);
        assert!(matches!(misnamed, Err(TrustError::UnknownOrigin { .. })));
        let no_logs = TrustPolicy::parse(b"quorum none\n").unwrap();
        let note = Note::new(text(ORIGIN), vec![log_line(ORIGIN, ORIGIN, 1)]).unwrap();
        assert!(matches!(
            no_logs.evaluate(&note.to_bytes()),
            Err(TrustError::UnknownOrigin { .. })
        ));
    }

    #[test]
    fn one_failing_signature_of_a_known_key_refuses_all() {
        let good = [log_line(ORIGIN, ORIGIN, 1), cosign(11), cosign(12), cosign(14)];
        let bad_log = NoteSignature::by(&log_key(ORIGIN, 1), &[5; 64]).unwrap();
        let bad_witness = cosignature::signature(&witness_key(16), 7, &[5; 64]).unwrap();
        for quorum in ["none", "X-and-Y"] {
            let evaluate = |extra: &NoteSignature| {
                let lines = good.iter().chain([extra]).cloned().collect();
                policy(quorum).evaluate(&Note::new(text(ORIGIN), lines).unwrap().to_bytes())
            };
            let invalid = |key| SignatureError::Invalid { key };
            let refusal = TrustError::Signature(invalid(log_key(ORIGIN, 1).id()));
            assert_eq!(evaluate(&bad_log), Err(refusal));
            let refusal = CosignatureError::Signature(invalid(witness_key(16).id()));
            assert_eq!(evaluate(&bad_witness), Err(TrustError::Cosignature(refusal)));
            assert!(evaluate(&cosign(16)).is_ok());
        }
    }

    #[test]
    fn what_is_no_checkpoint_is_refused() {
        let policy = policy("none");
        let error = policy.evaluate(b"hello\n").unwrap_err();
        assert_eq!(error, TrustError::Checkpoint(NoteError::NoSeparator.into()));
        let hello = NoteText::new("hello\n".to_owned()).unwrap();
        let note = Note::new(hello, vec![cosign(11)]).unwrap();
        let error = policy.evaluate(&note.to_bytes()).unwrap_err();
        assert_eq!(error, TrustError::Checkpoint(CheckpointError::Lines { found: 1 }));
    }
}
