//! What a statement does to a submission, what may happen to it next, its status, and what each of its recipients must do.
//!
//! Consent, review, legal holds, cases and erasure are independent facts: work can be withdrawn and held at once. Every
//! word that a page, command or statement shows is a view of them, and is decided here.

#![forbid(unsafe_code)]
#![deny(missing_docs)]
#![allow(clippy::disallowed_fields, reason = "the rules are decided here")]

mod change;
mod copies;
mod rules;
mod status;

#[doc(hidden)]
pub use self::{
    change::purposes_ended_by,
    rules::{Lifecycle, Obstacle},
};
pub use self::{
    change::{ALL_PURPOSES, Change, Decision, Event},
    copies::{Released, Restriction, Version, narrowed, recalls, restriction},
    status::{Facts, Status},
};
