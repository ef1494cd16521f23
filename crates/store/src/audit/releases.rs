//! Rows about releases.

use uuid::Uuid;

use super::Rows;

/// A row of `releases` that has a statement.
#[derive(Clone, Debug)]
pub struct RawRelease {
    /// Its id.
    pub id: Vec<u8>,
    /// Program.
    pub program: String,
    /// Version.
    pub version: String,
    /// Bit of the purpose.
    pub purpose: u8,
    /// Position of its statement.
    pub index: i64,
    /// Leaf hash of its statement.
    pub leaf_hash: Vec<u8>,
    /// Whether the service has yet to record who took it along.
    pub downloads_due: bool,
}

/// A row of `release_members`: submission, request, deliverable, clearance.
pub type RawMember = (Vec<u8>, Vec<u8>, Vec<u8>, Vec<u8>);

/// A row of `uses` or `arrivals`.
#[derive(Clone, Debug)]
pub struct RawConsumer {
    /// Position of the statement.
    pub index: i64,
    /// Release.
    pub release: Vec<u8>,
    /// Key of the consumer.
    pub holder: Vec<u8>,
    /// Program; `None`, like all below, for an arrival.
    pub program: Option<String>,
    /// Fingerprint of the run.
    pub run: Option<Vec<u8>>,
    /// Fingerprint of what is the same for each release that it used.
    pub terms: Option<Vec<u8>>,
    /// Whether it used all members.
    pub whole: Option<bool>,
    /// Those it used otherwise, in order, joined by commas; hex.
    pub members: String,
}

/// A row of `agreements`.
#[derive(Clone, Debug)]
pub struct RawAgreement {
    /// Position of the statement.
    pub index: i64,
    /// Number of the program.
    pub program: Vec<u8>,
    /// Version.
    pub version: i64,
    /// Key of the one consumer that it is for.
    pub recipient: Option<Vec<u8>>,
    /// SHA-256 of the text.
    pub sha256: Option<Vec<u8>>,
    /// The text, sealed.
    pub text: Option<Vec<u8>>,
}

/// A row of `acceptances`.
#[derive(Clone, Debug)]
pub struct RawAcceptance {
    /// Position of the statement.
    pub index: i64,
    /// Number of the program.
    pub program: Vec<u8>,
    /// Version of the agreement.
    pub version: i64,
    /// Key of the consumer.
    pub holder: Vec<u8>,
}

/// Reading rows about releases.
pub trait ReleasesAudit: Send + Sync {
    /// Releases that were stated, by id.
    fn releases<'a>(&'a self, after: Option<&'a [u8]>, limit: u32) -> Rows<'a, RawRelease>;

    /// Members of a release by submission, after one.
    fn members<'a>(&'a self, release: Uuid, after: &'a [u8], limit: u32) -> Rows<'a, RawMember>;

    /// What consumers said, by position, after one.
    fn consumers(&self, after: i64, limit: u32) -> Rows<'_, RawConsumer>;

    /// Who took a release along: key, and position of the statement that says so.
    fn downloads(&self, release: Uuid) -> Rows<'_, (Vec<u8>, i64)>;

    /// What recipients confirmed to be gone from it: key, submission, and position of the last statement
    /// that says so.
    fn purges(&self, release: Uuid) -> Rows<'_, (Vec<u8>, Vec<u8>, i64)>;

    /// Cases whose recipients are not those that downloads and confirmations make, and why.
    fn recipients_apart(&self, limit: u32) -> Rows<'_, (Vec<u8>, String)>;
    /// Agreements by position, after one.
    fn agreements(&self, after: i64, limit: u32) -> Rows<'_, RawAgreement>;

    /// Who accepted them, by position, after one.
    fn acceptances(&self, after: i64, limit: u32) -> Rows<'_, RawAcceptance>;

    /// Submissions that are cleared, and whose decision is not recorded or is no entry about them.
    fn clearances_apart(&self, limit: u32) -> Rows<'_, Vec<u8>>;
}
