//! The format port: the log's format version, and the client versions that members use.

use attestry_proof::format::FormatVersion;

use crate::confidential::Answer;

/// What the database must do for format versions.
pub trait Formats: Send + Sync {
    /// The log's format version.
    fn format_version(&self) -> Answer<'_, FormatVersion>;

    /// Sets the version. A log that has entries keeps a higher one.
    fn set_format_version(&self, version: FormatVersion) -> Answer<'_, ()>;

    /// Records that a client version was seen at this Unix time, and forgets those last seen before `forget_before`.
    fn note_client<'a>(&'a self, client: &'a str, at: i64, forget_before: i64) -> Answer<'a, ()>;

    /// The client versions seen at this Unix time or later, each with the last time, newest first.
    fn clients_since(&self, since: i64) -> Answer<'_, Vec<(String, i64)>>;
}
