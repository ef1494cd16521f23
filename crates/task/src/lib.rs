//! What an agent gets of a task request. The contractor's preview, the reviewer's checks and the verifier all use this crate,
//! so they agree. It parses no documents: their text is extracted before signing, into files of the request.

#![forbid(unsafe_code)]

pub mod attachments;
pub mod guess;
#[doc(hidden)]
pub mod leaks;
#[doc(hidden)]
pub mod mail;
pub mod paths;
pub mod request;
pub mod rubric;
#[doc(hidden)]
pub mod words;
