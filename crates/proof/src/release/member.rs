//! One member, and its one spelling as a line of JSON.

use uuid::Uuid;

use crate::{
    hash::Hash,
    manifest::batch::{self, MEMBERS},
};

/// Length of a line, its line feed included: every member has the same.
pub const LINE_BYTES: usize = 291;

/// What stands between the values of a line.
const BETWEEN: [&str; 5] = [
    r#"{"submission":""#,
    r#"","request":""#,
    r#"","deliverable":""#,
    r#"","clearance":""#,
    "\"}\n",
];
/// Characters of a submission's id, and of a digest.
const ID_CHARACTERS: usize = 36;
const DIGEST_CHARACTERS: usize = 64;

/// A submission as a release lists it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Member {
    /// The submission.
    pub submission: Uuid,
    /// Commitment to the files of its request.
    pub request: Hash,
    /// Commitment to the files of its deliverable.
    pub deliverable: Hash,
    /// Leaf hash of the `clearance` statement that it is in the release by.
    pub clearance: Hash,
}

/// Why a line is no member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MemberError {
    /// A line has one length.
    #[error("the line has {found} bytes, a member has {required}")]
    Length {
        /// Bytes found, the line feed included.
        found: usize,
        /// Bytes that it has to have.
        required: usize,
    },
    /// The line is not spelled as a member is.
    #[error("the line is not in canonical form from byte {at} on")]
    Spelling {
        /// First byte of the part that differs, from zero.
        at: usize,
    },
}

impl Member {
    /// Leaf over submission (16 bytes), both commitments and clearance, in this order
    /// ([`batch::leaf`]).
    #[must_use]
    pub fn leaf(&self) -> Hash {
        let Self { submission, request, deliverable, clearance } = self;
        let digests = [request, deliverable, clearance].map(|digest| digest.as_bytes().as_slice());
        let [request, deliverable, clearance] = digests;
        batch::leaf(&MEMBERS, &[submission.as_bytes(), request, deliverable, clearance])
    }

    /// The line, ended by a line feed.
    #[must_use]
    pub fn to_line(&self) -> String {
        let Self { submission, request, deliverable, clearance } = self;
        let [a, b, c, d, end] = BETWEEN;
        format!("{a}{}{b}{request}{c}{deliverable}{d}{clearance}{end}", submission.hyphenated())
    }

    /// Reads exactly what [`Member::to_line`] writes.
    ///
    /// # Errors
    /// See [`MemberError`].
    pub fn parse_line(line: &[u8]) -> Result<Self, MemberError> {
        if line.len() != LINE_BYTES {
            return Err(MemberError::Length { found: line.len(), required: LINE_BYTES });
        }
        let mut rest = Rest { line, at: 0 };
        let [a, b, c, d, end] = BETWEEN;
        let submission = rest.value(a, ID_CHARACTERS, |text| {
            let id = Uuid::try_parse(text).ok()?;
            let mut spelling = Uuid::encode_buffer();
            (*id.hyphenated().encode_lower(&mut spelling) == *text).then_some(id)
        })?;
        let mut digest = |before| rest.value(before, DIGEST_CHARACTERS, Hash::from_hex);
        let (request, deliverable, clearance) = (digest(b)?, digest(c)?, digest(d)?);
        rest.value(end, 0, |_| Some(()))?;
        Ok(Self { submission, request, deliverable, clearance })
    }
}

/// What of a line is still to be read.
struct Rest<'a> {
    line: &'a [u8],
    at: usize,
}

impl Rest<'_> {
    /// The value of so many characters that comes after `before`.
    fn value<T>(
        &mut self,
        before: &str,
        characters: usize,
        read: impl Fn(&str) -> Option<T>,
    ) -> Result<T, MemberError> {
        let differs = MemberError::Spelling { at: self.at };
        let rest = self.line.get(self.at..).ok_or(differs)?;
        let rest = rest.strip_prefix(before.as_bytes()).ok_or(differs)?;
        self.at += before.len();
        let differs = MemberError::Spelling { at: self.at };
        let text = rest.get(..characters).and_then(|text| std::str::from_utf8(text).ok());
        self.at += characters;
        text.and_then(read).ok_or(differs)
    }
}
