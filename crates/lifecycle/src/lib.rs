//! The status of a submission, and what each of its recipients must do.
//!
//! Consent, review, legal holds, cases and erasure are independent facts: work can be withdrawn and held at once. Every
//! word that a page, command or statement shows is a view of them, and is decided here.

#![forbid(unsafe_code)]
#![deny(missing_docs)]

mod copies;
mod status;

pub use self::{
    copies::{Released, Restriction, Version, recalls, restriction},
    status::{Facts, Status},
};
