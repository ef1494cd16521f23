//! Why a form gives no statements, in the reader's language, and which step can correct it.

use attestry_proof::{
    hash::Hash,
    manifest::OpeningsError,
    payload::{PayloadError, StatementKind},
};
use attestry_service::registration::interview::{
    AnswersError, questions::Interview, replies, report::ReportError,
};
use axum::{
    Json,
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
};
use serde::Serialize;

use crate::{frame::Frame, intake::wording::Wording};

/// Why there are no statements.
#[derive(Debug, thiserror::Error)]
pub(super) enum Fault {
    #[error(transparent)]
    Answers(#[from] AnswersError),
    #[error(transparent)]
    Report(#[from] ReportError),
    #[error(transparent)]
    Openings(#[from] OpeningsError),
}

/// What the page shows.
#[derive(Serialize)]
struct Refusal {
    detail: String,
    /// The ID of a step; empty if no step can correct it.
    step: &'static str,
    /// IDs of questions, each with its message.
    faults: Vec<(String, String)>,
}

impl Fault {
    pub fn refuse(&self, f: &Frame) -> Response {
        let (message, step) = match self {
            Self::Openings(_) => ("submit-refused-names", "describe"),
            Self::Report(ReportError::DenyList) => ("submit-report-words", "anonymize"),
            Self::Report(ReportError::Open { .. }) => ("submit-fault-reason", "anonymize"),
            Self::Report(ReportError::TooMany { .. })
            | Self::Answers(AnswersError::Payload {
                kind: StatementKind::RedactionCheck,
                error: PayloadError::TooLarge { .. },
            }) => ("submit-reasons-long", "anonymize"),
            Self::Report(_) => ("submit-report-other", "anonymize"),
            Self::Answers(error) => return refuse_form(f, &error.to_string()),
        };
        respond(f.say(message), step, Vec::new())
    }
}

/// Refuses what the page's own checks should have prevented; `detail` is in English.
pub(super) fn refuse_form(f: &Frame, detail: &str) -> Response {
    respond(f.with("submit-refused", "value", detail), "", Vec::new())
}

pub(super) fn refuse_answers(
    f: &Frame,
    interview: &Interview,
    faults: &[replies::Fault],
) -> Response {
    let wording = Wording::new(f.language(), interview);
    let message = |fault: &replies::Fault| {
        let question = interview.questions().iter().find(|it| it.id == fault.question)?;
        Some((question.id.clone(), wording.problem(question, fault.problem)))
    };
    respond(f.say("fault-summary"), "", faults.iter().filter_map(message).collect())
}

/// Refuses a file that was erased in a takedown.
pub(super) fn refuse_banned(f: &Frame, path: &str, sha256: Hash) -> Response {
    let detail = format!("{} {path} (SHA-256 {sha256})", f.say("ban-refused"));
    respond(detail, "describe", Vec::new())
}

fn respond(detail: String, step: &'static str, faults: Vec<(String, String)>) -> Response {
    let headers = [(header::CACHE_CONTROL, "private, no-store")];
    (StatusCode::UNPROCESSABLE_ENTITY, headers, Json(Refusal { detail, step, faults }))
        .into_response()
}
