//! The document readers of Attestry: one for each format, with the limits and the vocabulary that they share.
//!
//! A reader gives text with its place to a [`scan::Sink`], notes what is hidden, and says what it did not read. It knows no
//! rule. Use `attestry-scrub`, which implements the sink and re-exports the stable part of this crate.

#![forbid(unsafe_code)]
#![deny(missing_docs)]

#[doc(hidden)]
pub mod block;
pub mod finding;
pub mod kind;
pub mod limits;
#[doc(hidden)]
pub mod mapped;
#[doc(hidden)]
pub mod notice;
pub mod ocr;
#[doc(hidden)]
pub mod picture;
#[doc(hidden)]
pub mod read;
pub mod recognize;
pub mod report;
#[doc(hidden)]
pub mod scan;
#[doc(hidden)]
pub mod search;
#[doc(hidden)]
pub mod text;
#[doc(hidden)]
pub mod window;
