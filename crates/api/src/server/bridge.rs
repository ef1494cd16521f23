//! Lets released methods of API types take and return the service's types, although this crate does not depend on it.
//!
//! `attestry-service` implements each trait once per API type, so callers never name the type parameter. A new
//! conversion needs none of this: write `From` or `TryFrom` in `crates/service/src/api/`.

/// Builds a response from one of the service's records.
pub trait FromRecord<Record> {
    fn from_record(record: Record) -> Self;
}

/// Parses a request into one of the service's types.
pub trait ParseInto<Parsed> {
    type Error;

    /// # Errors
    /// If a field of the request is invalid.
    fn parse_into(self) -> Result<Parsed, Self::Error>;
}

/// A program's title and client. Each is empty if it was not given.
pub struct ProgramLabels {
    pub title: String,
    pub client: String,
}

/// The token that a page sends with each request of its session.
pub struct CsrfToken(pub String);
