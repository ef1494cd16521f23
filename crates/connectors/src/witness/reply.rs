//! What a witness says to a checkpoint: signature lines, of which its own has to verify.

use attestry_proof::log::{
    cosignature::{CosignatureError, cosigned_at},
    note::{Note, NoteError, VerifierKey},
};

/// Seconds that the clocks of a witness and of this machine may be apart: a cosignature says that the log
/// was like this at that time, and bounds when entries came.
const CLOCKS_APART_S: u64 = 300;

/// A cosignature that verifies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cosigned {
    /// The signature line, without its newline.
    pub line: String,
    /// When it was made, in the witness's word; Unix seconds.
    pub at: i64,
}

/// Why an answer is no cosignature.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReplyError {
    /// Not signature lines.
    #[error("the response does not consist of signature lines: {0}")]
    Form(#[from] NoteError),
    /// Something else than lines under the checkpoint that was sent.
    #[error("the response changes the text of the checkpoint")]
    Text,
    /// Nobody signed who is known.
    #[error("no signature is by the key {required}")]
    Unsigned {
        /// The key that was named for the witness.
        required: String,
    },
    /// The signature does not hold.
    #[error(transparent)]
    Signature(#[from] CosignatureError),
    /// It states another time than now.
    #[error(
        "the cosignature is dated {found}, but the local time is {now} (Unix seconds); one of \
         the clocks is wrong"
    )]
    Time {
        /// What it states.
        found: u64,
        /// This machine's time.
        now: i64,
    },
}

/// The cosignature by `key` among the lines that came for a checkpoint, whose signed note this is, at `now`
/// (Unix seconds). Lines by others are left alone.
///
/// # Errors
/// See [`ReplyError`].
pub(super) fn cosignature(
    checkpoint: &[u8],
    reply: &[u8],
    key: &VerifierKey,
    now: i64,
) -> Result<Cosigned, ReplyError> {
    let text = Note::parse(checkpoint)?.text().clone();
    let answered = Note::parse(&[checkpoint, reply].concat())?;
    // An empty line in the answer would make what is above it part of the text.
    if *answered.text() != text {
        return Err(ReplyError::Text);
    }
    let unsigned = || ReplyError::Unsigned { required: key.to_string() };
    let line = answered.signatures_of(key).next().ok_or_else(unsigned)?.clone();
    let found = cosigned_at(&Note::new(text, vec![line.clone()])?, key)?.ok_or_else(unsigned)?;
    let at = i64::try_from(found).ok().filter(|at| at.abs_diff(now) <= CLOCKS_APART_S);
    Ok(Cosigned { line: line.to_string(), at: at.ok_or(ReplyError::Time { found, now })? })
}

#[cfg(test)]
mod tests {
    use attestry_proof::{
        key::PublicKey,
        log::{
            cosignature::{signature, to_be_signed},
            note::{KeyKind, NoteSignature, NoteText, SignatureError},
        },
    };
    use ed25519_dalek::{Signer as _, SigningKey};

    use super::*;

    const TEXT: &str = "log.example\n7\nCsUYapGGPo4dkMgIAUqom/Xajj7h2fB2MPA3j2jxq2I=\n";
    const NOW: i64 = 1_766_000_000;

    fn key(seed: u8, name: &str, kind: KeyKind) -> (SigningKey, VerifierKey) {
        let signing = SigningKey::from_bytes(&[seed; 32]);
        let public = PublicKey::from_bytes(signing.verifying_key().as_bytes()).unwrap();
        (signing, VerifierKey::new(name, kind, public).unwrap())
    }

    fn witness(seed: u8) -> (SigningKey, VerifierKey) {
        key(seed, "w.example", KeyKind::Cosignature)
    }

    fn checkpoint() -> Vec<u8> {
        let (signing, log) = key(1, "log.example", KeyKind::Ed25519);
        let text = NoteText::new(TEXT.to_owned()).unwrap();
        let line = NoteSignature::by(&log, &signing.sign(TEXT.as_bytes()).to_bytes()).unwrap();
        Note::new(text, vec![line]).unwrap().to_bytes()
    }

    fn line(seed: u8, text: &str, at: i64) -> String {
        let (signing, key) = witness(seed);
        let (text, at) = (NoteText::new(text.to_owned()).unwrap(), at.unsigned_abs());
        let signed = signing.sign(&to_be_signed(at, &text)).to_bytes();
        format!("{}\n", signature(&key, at, &signed).unwrap())
    }

    fn read(reply: &str) -> Result<Cosigned, ReplyError> {
        cosignature(&checkpoint(), reply.as_bytes(), &witness(2).1, NOW)
    }

    #[test]
    fn the_line_of_the_named_key_is_taken_and_no_other() {
        let own = line(2, TEXT, NOW - 9);
        let read_back = Cosigned { line: own.trim_end().to_owned(), at: NOW - 9 };
        assert_eq!(read(&own), Ok(read_back.clone()));
        assert_eq!(read(&format!("{}{own}", line(3, "other\n", NOW))), Ok(read_back));
        assert!(matches!(read(&line(3, TEXT, NOW)), Err(ReplyError::Unsigned { .. })));
    }

    #[test]
    fn nothing_else_is_a_cosignature() {
        let own = line(2, TEXT, NOW);
        for nothing in ["", "OK\n", "<html>\n", own.trim_end()] {
            let refused = read(nothing);
            let is_refused =
                matches!(refused, Err(ReplyError::Form(_) | ReplyError::Unsigned { .. }));
            assert!(is_refused, "{nothing:?}: {refused:?}");
        }
        // The text that such a note has is not the log's.
        let moved = format!("{TEXT}— log.example");
        assert_eq!(read(&format!("{moved}\n\n{own}")), Err(ReplyError::Text));
        let other = line(2, &TEXT.replace('7', "8"), NOW);
        let invalid = SignatureError::Invalid { key: witness(2).1.id() };
        assert_eq!(read(&other), Err(ReplyError::Signature(invalid.into())));
    }

    #[test]
    fn a_cosignature_is_of_now() {
        for apart in [-300, 300] {
            assert!(read(&line(2, TEXT, NOW + apart)).is_ok());
        }
        for apart in [-301, 301] {
            let found = (NOW + apart).unsigned_abs();
            let refused = Err(ReplyError::Time { found, now: NOW });
            assert_eq!(read(&line(2, TEXT, NOW + apart)), refused);
        }
    }
}
