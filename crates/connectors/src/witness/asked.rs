//! Requests to one witness: bounded in time and size, never redirected.

use std::time::Duration;

use attestry_platform::outbound;
use attestry_proof::{
    hash::Hash,
    log::{
        cosignature::CosignatureError,
        note::{SignatureError, VerifierKey},
    },
    size::TreeSize,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use reqwest::{Response, StatusCode, header::CONTENT_TYPE};

use super::{
    reply::{Cosigned, ReplyError, cosignature},
    settings::{WitnessAddress, WitnessSettings},
};

/// Longest time for a whole answer.
const ANSWER_MAX: Duration = Duration::from_secs(15);
/// Most bytes of an answer: a signature line has about 200, or 3,300 with ML-DSA-44.
const ANSWER_BYTES_MAX: usize = 16 * 1024;
/// Media type of a size that a witness remembers.
const SIZE: &str = "text/x.tlog.size";

/// What a witness says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// It saw the checkpoint.
    Cosigned(Cosigned),
    /// The last checkpoint that it saw is of this size, and not of the one that the proof begins at.
    Remembers(TreeSize),
}

/// Why there is no cosignature.
#[derive(Debug, thiserror::Error)]
pub enum WitnessError {
    /// Nothing came back, or not in time.
    #[error("no response: {reason}")]
    Silent {
        /// What the client reports, with its causes.
        reason: String,
    },
    /// The witness refuses.
    #[error("it returned status {found}: {means}")]
    Status {
        /// Its status.
        found: StatusCode,
        /// What the protocol means by that.
        means: &'static str,
    },
    /// The answer is longer than any that is read.
    #[error("the response is larger than {limit} bytes")]
    TooLarge {
        /// Most bytes accepted.
        limit: usize,
    },
    /// The answer is no cosignature by the witness.
    #[error(transparent)]
    Reply(#[from] ReplyError),
    /// It saw more than there is.
    #[error(
        "it reports {found} entries for this log, which has {size}: either entries were lost \
         here, or someone else is signing with the log's key"
    )]
    Ahead {
        /// What it says.
        found: TreeSize,
        /// Entries under the newest checkpoint.
        size: TreeSize,
    },
    /// Somebody else showed it a newer checkpoint of this log.
    #[error("it has since seen {found} entries, and will not sign a smaller checkpoint")]
    Overtaken {
        /// What it says.
        found: TreeSize,
    },
    /// It saw as many entries, and another root.
    #[error("it reports a different root for this log at {size} entries")]
    OtherRoot {
        /// Entries that both know.
        size: TreeSize,
    },
    /// It named a size, was given the proof from there, and named another one.
    #[error("it reports {found} entries, and rejects the consistency proof from that size")]
    Undecided {
        /// What it said last.
        found: TreeSize,
    },
}

impl WitnessError {
    /// Why a witness that saw so many entries does not sign a checkpoint of fewer; `published` are there by now.
    #[must_use]
    pub fn saw_more(found: TreeSize, published: TreeSize) -> Self {
        // Anybody may show it what was published since it was asked.
        match found > published {
            true => Self::Ahead { found, size: published },
            false => Self::Overtaken { found },
        }
    }

    /// Whether more is wrong than a network or a server that is down for a while.
    #[must_use]
    pub fn is_grave(&self) -> bool {
        match self {
            Self::Silent { .. } | Self::Overtaken { .. } => false,
            Self::Status { found, .. } => !found.is_server_error() && !self.is_rate_limit(),
            _ => true,
        }
    }

    /// Whether the witness wants fewer requests.
    #[doc(hidden)]
    #[must_use]
    pub fn is_rate_limit(&self) -> bool {
        matches!(self, Self::Status { found, .. } if *found == StatusCode::TOO_MANY_REQUESTS)
    }

    /// Whether the witness saw or signed something that is not in this log: then entries were lost here, or
    /// others are shown another log.
    #[must_use]
    pub fn is_conflict(&self) -> bool {
        match self {
            Self::Status { found, .. } => {
                matches!(*found, StatusCode::CONFLICT | StatusCode::UNPROCESSABLE_ENTITY)
            }
            Self::Reply(ReplyError::Signature(CosignatureError::Signature(fault))) => {
                matches!(fault, SignatureError::Invalid { .. })
            }
            Self::Ahead { .. } | Self::OtherRoot { .. } => true,
            _ => false,
        }
    }
}

/// Asks one witness.
pub struct Witness {
    http: reqwest::Client,
    address: WitnessAddress,
    every: Duration,
}

impl Witness {
    /// Clients for all that the operator names, on the TLS that everything here uses.
    ///
    /// # Errors
    /// Whatever the client reports.
    pub fn all(settings: WitnessSettings) -> Result<Vec<Self>, reqwest::Error> {
        let http = outbound::client(ANSWER_MAX).build()?;
        let every = settings.every;
        let witness = |address| Self { http: http.clone(), address, every };
        Ok(settings.witnesses.into_iter().map(witness).collect())
    }

    /// What the operator calls it.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.address.name
    }

    /// The key that it signs with.
    #[must_use]
    pub const fn key(&self) -> &VerifierKey {
        &self.address.key
    }

    /// Least time from one checkpoint that witnesses are shown to the next.
    #[must_use]
    pub const fn every(&self) -> Duration {
        self.every
    }

    /// Shows a checkpoint, with the proof that it continues the one of `old` entries; `now` is in Unix seconds.
    /// A cosignature that comes back is verified.
    ///
    /// # Errors
    /// See [`WitnessError`].
    pub async fn ask(
        &self,
        (old, proof): (TreeSize, &[Hash]),
        checkpoint: &[u8],
        now: i64,
    ) -> Result<Answer, WitnessError> {
        let request = self.http.post(self.address.url.clone()).body(body(old, proof, checkpoint));
        let answer = request.send().await.map_err(silent)?;
        let status = answer.status();
        let kind = answer.headers().get(CONTENT_TYPE).and_then(|kind| kind.to_str().ok());
        let is_size = kind.is_some_and(|kind| kind.split(';').next() == Some(SIZE));
        let refused = WitnessError::Status { found: status, means: meaning(status) };
        match status {
            StatusCode::OK => {
                let reply = bytes(answer).await?;
                Ok(Answer::Cosigned(cosignature(checkpoint, &reply, self.key(), now)?))
            }
            StatusCode::CONFLICT if is_size => {
                size(&bytes(answer).await?).map(Answer::Remembers).ok_or(refused)
            }
            _ => Err(refused),
        }
    }
}

/// Old size, proof, empty line, checkpoint (C2SP tlog-witness, add-checkpoint).
fn body(old: TreeSize, proof: &[Hash], checkpoint: &[u8]) -> Vec<u8> {
    let mut text = format!("old {old}\n");
    for hash in proof {
        text.push_str(&STANDARD.encode(hash.0));
        text.push('\n');
    }
    text.push('\n');
    [text.as_bytes(), checkpoint].concat()
}

/// A decimal number in one line, written in the one way that there is.
fn size(bytes: &[u8]) -> Option<TreeSize> {
    let digits = std::str::from_utf8(bytes).ok()?.strip_suffix('\n')?;
    let size = digits.parse::<u64>().ok()?;
    (size.to_string() == digits).then_some(TreeSize(size))
}

fn meaning(status: StatusCode) -> &'static str {
    match status.as_u16() {
        403 => "it rejects the log's signature; does it have the log's key?",
        404 => "it does not know this log; has its operator added the log's key?",
        409 => "it has seen a different history of this log, or did not report its size",
        422 => "it reports that the log is inconsistent with what it saw before",
        429 => "it limits the rate of requests; if this persists, raise --witnesses-every",
        500.. => "it is unavailable",
        _ => "this is not a witness protocol response",
    }
}

async fn bytes(answer: Response) -> Result<Vec<u8>, WitnessError> {
    let bytes = outbound::body(answer, ANSWER_BYTES_MAX).await.map_err(silent)?;
    bytes.ok_or(WitnessError::TooLarge { limit: ANSWER_BYTES_MAX })
}

/// What happened, without the address, which may have a secret in it.
fn silent(error: reqwest::Error) -> WitnessError {
    WitnessError::Silent { reason: outbound::reasons(&error.without_url()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_has_the_form_of_the_specification() {
        let note = b"log.example\n2\nroot\n\nlines\n";
        let hash = Hash([0; 32]);
        let zeroes = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";
        let sent = body(TreeSize(1), &[hash, hash], note);
        let expected = format!("old 1\n{zeroes}\n{zeroes}\n\nlog.example\n2\nroot\n\nlines\n");
        assert_eq!(String::from_utf8(sent).unwrap(), expected);
        assert!(body(TreeSize(0), &[], note).starts_with(b"old 0\n\nlog.example\n"));
    }

    #[test]
    fn whoever_saw_what_was_published_since_contradicts_nothing() {
        let published = TreeSize(9);
        let overtaken = WitnessError::saw_more(published, published);
        assert!(!overtaken.is_conflict() && !overtaken.is_grave(), "{overtaken}");
        let ahead = WitnessError::saw_more(TreeSize(10), published);
        assert!(ahead.is_conflict() && ahead.is_grave(), "{ahead}");
    }

    #[test]
    fn a_rate_limit_is_named_and_is_not_grave() {
        let status = |found| WitnessError::Status { found, means: meaning(found) };
        let limited = status(StatusCode::TOO_MANY_REQUESTS);
        assert!(limited.to_string().contains("limits the rate"), "{limited}");
        assert!(limited.is_rate_limit() && !limited.is_grave() && !limited.is_conflict());
        let refused = status(StatusCode::FORBIDDEN);
        assert!(!refused.is_rate_limit() && refused.is_grave());
    }

    #[test]
    fn a_size_is_written_in_one_way() {
        assert_eq!(size(b"0\n"), Some(TreeSize(0)));
        assert_eq!(size(b"18446744073709551615\n"), Some(TreeSize(u64::MAX)));
        for other in ["", "7", "07\n", "+7\n", "7\n\n", " 7\n", "seven\n", "18446744073709551616\n"]
        {
            assert_eq!(size(other.as_bytes()), None, "{other:?}");
        }
    }
}
