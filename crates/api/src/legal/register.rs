//! Request and response bodies: register.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A ground for a public notice, and its form.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct NoticeFormInfo {
    /// Name of the ground, for the notice.
    pub ground: String,
    /// The title of the ground.
    pub title: String,
    /// The law behind it.
    pub source: String,
    /// The fields, in display order.
    pub fields: Vec<FormFieldInfo>,
}

/// A field of a form.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct FormFieldInfo {
    /// Its name, for the notice.
    pub name: String,
    /// Its label.
    pub title: String,
    /// The question, or the declaration to agree to.
    pub asks: String,
    /// What is accepted: `text`, `line`, `email`, `date`, `agreement` (the word `yes`), `choice`, `file`.
    pub kind: String,
    /// `required`, `one-of` (at least one of the fields marked this way) or `optional`.
    pub need: String,
    /// The options and their meanings.
    pub choices: Vec<(String, String)>,
}

/// Cases of one class that were received in one year.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct YearInfo {
    /// The year, UTC.
    pub year: i32,
    /// Class of the grounds.
    pub class: String,
    /// Cases received.
    pub received: u64,
    /// Cases upheld or partly upheld.
    pub upheld: u64,
    /// Cases rejected.
    pub rejected: u64,
    /// Cases not yet decided.
    pub undecided: u64,
    /// Cases with a counter-notice.
    pub countered: u64,
    /// Cases in which content was restored.
    pub restored: u64,
    /// Submissions, or sets of files of one, that were erased.
    pub erased: u64,
    /// Median time to the first decision, in seconds.
    pub decided_after_s_median: Option<i64>,
}
