//! Finds what must not leave, visible and hidden, in the bytes of one file: personal data, secrets,
//! markings, words of a deny-list, and content that a reader does not see at first sight.
//!
//! Whoever calls brings the bytes, the rules and the deny-list, and gets a [`Report`]. The same
//! bytes and rules give the same report. What could not be read is said, never passed over.
//!
//! Not here, on purpose: files, clocks, networks, processes and everything else that could make the
//! same scan have two answers. [`Copier`] makes cleaned or [anonymized](anonymize) copies of files;
//! it never changes one.
//!
//! ```
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # let files = attestry_scrub_rules();
//! # let files: Vec<(&str, &[u8])> = files.iter().map(|(p, c)| (p.as_str(), c.as_slice())).collect();
//! use attestry_scrub::{RuleSet, Scanner};
//!
//! let scanner = Scanner::new(RuleSet::load(&files)?);
//! let report = scanner.scan("note.txt", b"Write to anna.berg@mail.com\n");
//! assert_eq!(report.findings[0].rule, "personal.email");
//! assert_eq!(report.findings[0].location.line, Some(1));
//! # Ok(())
//! # }
//! # fn attestry_scrub_rules() -> Vec<(String, Vec<u8>)> {
//! #     let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../policies/scrub");
//! #     let entries = std::fs::read_dir(folder).unwrap().map(|e| e.unwrap().path());
//! #     entries.map(|p| (p.display().to_string(), std::fs::read(p).unwrap())).collect()
//! # }
//! ```

#![forbid(unsafe_code)]
#![deny(missing_docs)]

pub mod anonymize;
#[doc(hidden)]
pub mod browser;
pub mod fix;
pub mod input;
pub mod report;
pub mod rules;
#[doc(hidden)]
pub mod second_reader;
#[doc(hidden)]
pub mod task;

mod detect;
mod english;
mod fold;
mod frequency;
mod gather;
mod listed;
mod lookalike;
mod page;
mod plain;
mod received;
mod repeats;
mod scan;
mod search;
mod sheets;
mod show;
mod skim;
mod stream;
mod transcript;
mod view;

use attestry_readers::{block, mapped, picture, read, text, window};

pub use anonymize::Plan;
pub use attestry_readers::{finding, kind, limits, ocr, recognize};
pub use detect::deny_list::{DenyList, DenyListError};
#[doc(hidden)]
pub use detect::legal_forms::bare_name;
pub use finding::{Category, Channel, Finding, Location, Severity};
pub use fix::{Copied, Copier, Effect, Fixed, FixedFiles, Hidden, Note, Removed, fix, fix_files};
#[doc(hidden)]
pub use fold::spellings;
#[doc(hidden)]
pub use frequency::is_ordinary_word;
pub use gather::{Passage, Shown, Table};
pub use input::{File, Unit, units};
pub use kind::Kind;
pub use limits::Limits;
pub use ocr::Ocr;
pub use page::meaning;
pub use read::git::tracked;
pub use report::{Partial, Report};
pub use rules::{RuleError, RuleSet};
pub use scan::Scanner;
#[doc(hidden)]
pub use sheets::{Sheet, SheetRow, SheetsError};
pub use show::pixels_of;
pub use transcript::{Enclosure, Transcript};
