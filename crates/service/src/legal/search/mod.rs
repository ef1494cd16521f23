//! Finding submissions by what is sealed: words of what was stated, names of files, files themselves, and
//! words in files.
//!
//! Words and digests are found by keyed fingerprints, which are made from the log a little after it and
//! can be made again at any time. Words in files are looked for when somebody asks. Whoever is shown that
//! a submission has something in it has been shown something sealed: that is logged.

mod excerpt;
mod find;
mod follow;
mod words;

pub use self::find::{Found, LookedFor, Place, Searched, findable_states};
