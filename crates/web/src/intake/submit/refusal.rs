//! Why no statements come of a form, in the words of the page, and where in the form that is.
//!
//! What errors say themselves is for programs and whoever writes answers into a file.

use attestry_proof::{
    manifest::OpeningsError,
    payload::{PayloadError, StatementKind},
};
use attestry_service::registration::interview::{AnswersError, report::ReportError};
use axum::{
    Json,
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
};
use serde::Serialize;

use crate::frame::Frame;

/// The question about the search.
const SEARCH: &str = "search";

/// Why there are no statements.
#[derive(Debug, thiserror::Error)]
pub(super) enum Fault {
    /// The answers make none.
    #[error(transparent)]
    Answers(#[from] AnswersError),
    /// Nobody can sign by this report.
    #[error(transparent)]
    Report(#[from] ReportError),
    /// A list of files is none.
    #[error(transparent)]
    Openings(#[from] OpeningsError),
}

/// What the page shows.
#[derive(Serialize)]
struct Refusal {
    detail: String,
    /// The path of an answer, or the id of a question; empty for neither.
    place: String,
}

impl Fault {
    /// The answer to the page.
    pub fn refuse(&self, f: &Frame) -> Response {
        let (message, place) = match self {
            Self::Answers(error) => of_answers(error),
            Self::Report(error) => of_report(error),
            Self::Openings(_) => ("submit-fault-files", "files".to_owned()),
        };
        refuse(f, message, place)
    }
}

/// Refuses answers that are not of the right form; `told` is what the reader of JSON says, with the path
/// of what it could not read.
pub(super) fn refuse_form(f: &Frame, told: &str) -> Response {
    let named = |part: &&str| part.starts_with("answers.") || part.starts_with("reasons.");
    let place = match told.split(": ").find(named) {
        Some(path) if path.starts_with("reasons.") => SEARCH.to_owned(),
        // A place in a list has no number on the page once others were removed.
        Some(path) => path.split('[').next().unwrap_or_default().replace('.', "/"),
        None => String::new(),
    };
    refuse(f, "submit-refused", place)
}

/// Refuses a file that was erased in a takedown.
pub(super) fn refuse_banned(f: &Frame, path: &str, sha256: attestry_proof::hash::Hash) -> Response {
    let detail = format!("{} {path} (SHA-256 {sha256})", f.say("ban-refused"));
    respond(Refusal { detail, place: "files".to_owned() })
}

fn refuse(f: &Frame, message: &str, place: String) -> Response {
    respond(Refusal { detail: f.say(message), place })
}

fn respond(refusal: Refusal) -> Response {
    let headers = [(header::CACHE_CONTROL, "private, no-store")];
    (StatusCode::UNPROCESSABLE_ENTITY, headers, Json(refusal)).into_response()
}

fn of_answers(error: &AnswersError) -> (&'static str, String) {
    match error {
        AnswersError::Unanswered { section, key } => {
            ("submit-refused-missing", format!("answers/{}/{key}", section.replace('.', "/")))
        }
        AnswersError::UnknownClause { kind, .. } => {
            ("submit-refused", format!("answers/clauses/{kind}"))
        }
        AnswersError::Payload { kind, error } => of_payload(*kind, error),
        AnswersError::Text(_) | AnswersError::Catalogue(_) | AnswersError::NoDeliverable => {
            ("submit-refused", String::new())
        }
    }
}

fn of_payload(kind: StatementKind, error: &PayloadError) -> (&'static str, String) {
    match error {
        // Its longest texts say why findings stay.
        PayloadError::TooLarge { .. } if kind == StatementKind::RedactionCheck => {
            ("submit-refused-long", SEARCH.to_owned())
        }
        PayloadError::TooLarge { .. } => ("submit-refused-long", format!("answers/{kind}")),
        PayloadError::Field { field, .. } => ("submit-refused", answer_of(kind, field)),
        _ => ("submit-refused", format!("answers/{kind}")),
    }
}

/// The path of the answer that a field of a payload was made of.
fn answer_of(kind: StatementKind, field: &str) -> String {
    match field.split_once('.') {
        Some(("body", rest)) => format!("answers/{kind}/{}", rest.replace('.', "/")),
        Some((_, rest)) if rest.starts_with("answers") => format!("answers/clauses/{kind}"),
        Some((_, rest)) => {
            let name = rest.split('.').next().unwrap_or_default();
            format!("answers/{}", name.replace('_', "-"))
        }
        None => format!("answers/{kind}"),
    }
}

fn of_report(error: &ReportError) -> (&'static str, String) {
    let message = match error {
        ReportError::Form(_) | ReportError::Unsearched { .. } => "submit-report-other",
        ReportError::DenyList => "submit-report-words",
        ReportError::Open { .. } => "submit-fault-reason",
        ReportError::TooMany { .. } => "submit-search-many",
        ReportError::Contradiction { channel, .. } => {
            let place = format!("answers/redaction-check/hidden_channels/{channel}");
            return ("submit-fault-found", place);
        }
    };
    (message, SEARCH.to_owned())
}

#[cfg(test)]
mod tests {
    use attestry_proof::payload::error::FieldProblem;

    use super::*;

    #[test]
    fn what_is_refused_is_found_in_the_form() {
        let kind = StatementKind::NdaCheck;
        let of = |field| of_payload(kind, &PayloadError::field(field, FieldProblem::Repeated)).1;
        assert_eq!(of("body.exclusions"), "answers/nda-check/exclusions");
        assert_eq!(of("envelope.answers.text"), "answers/clauses/nda-check");
        assert_eq!(of("envelope.work_period"), "answers/work-period");
        let missing =
            AnswersError::Unanswered { section: "nda-check.agreements".into(), key: "nda".into() };
        assert_eq!(of_answers(&missing).1, "answers/nda-check/agreements/nda");
    }
}
