//! Refusals as pages, for people who opened an address in a browser. Programs, and everything under
//! `/api/`, get problem details (RFC 9457).

use askama::Template;
use attestry_api::problem::{Cause, Problem};
use attestry_http::{AppState, wants_page};
use axum::{
    extract::Request,
    http::{StatusCode, header},
    middleware::Next,
    response::Response,
};

use super::{
    frame::{Frame, Kept},
    words::{Language, Marked},
};

/// Routes of the API that a browser is sent to.
const SIGN_IN_ROUTES: &str = "/api/v1/oidc/";
/// Problem types that have a message `problem-TYPE`.
pub(super) const EXPLAINED: [&str; 30] = [
    "malformed-request",
    "payload-schema",
    "too-large",
    "forbidden",
    "no-role",
    "not-yours",
    "unknown-key",
    "revoked-key",
    "key-suspended",
    "sign-in-required",
    "has-key",
    "last-admin",
    "withdrawn",
    "locked",
    "erased",
    "on-hold",
    "case-step",
    "case-moved-on",
    "concerned-list",
    "notice-repeated",
    "too-many-answers",
    "review-outdated",
    "text-superseded",
    "purpose-missing",
    "version-taken",
    "nothing-to-release",
    "agreement-not-accepted",
    "link-expired",
    "stale",
    "busy",
];
/// Those that scripts meet when they sign in, upload or register a statement.
pub(super) const FOR_SCRIPTS: [&str; 9] = [
    "forbidden",
    "key-suspended",
    "sign-in-required",
    "unknown-key",
    "revoked-key",
    "withdrawn",
    "locked",
    "case-moved-on",
    "review-outdated",
];
/// Types whose detail says more than their message can, so that it is shown too.
const SPECIFIC: [&str; 3] = ["malformed-request", "case-step", "concerned-list"];

/// A problem as a page shows it.
#[derive(Debug, Default)]
pub struct Explanation {
    /// What happened and what to do, in the reader's language.
    pub message: Option<String>,
    /// The conditions of a case step that are not met, in the reader's language.
    pub unmet: Vec<String>,
    /// What only the service or its policy can say, in English.
    pub reason: Option<Marked>,
    /// The API's detail with its rule IDs and field names, for a support request.
    pub technical: Option<String>,
}

#[derive(Template)]
#[template(path = "fault.html")]
struct FaultPage<'a> {
    f: &'a Frame,
    kind: &'static str,
    told: Explanation,
    request_id: &'a str,
}

/// Whether a refusal of this request is shown as a page.
pub(super) fn is_for_people(request: &Request) -> bool {
    let path = request.uri().path();
    (!path.starts_with("/api/") || path.starts_with(SIGN_IN_ROUTES))
        && wants_page(request.headers())
}

/// Shows a refusal as a page.
pub(super) async fn for_people(app: &AppState, request: Request, next: Next) -> Response {
    let (parts, body) = request.into_parts();
    let asked = parts.clone();
    let response = next.run(Request::from_parts(parts, body)).await;
    let Some(problem) = response.extensions().get::<Problem>() else { return response };
    let frame = Frame::of(app, &asked).await;
    let mut page = page(&frame, problem, &response);
    for name in [header::RETRY_AFTER, header::ALLOW] {
        if let Some(value) = response.headers().get(&name) {
            page.headers_mut().insert(name, value.clone());
        }
    }
    if let Some(id) = response.headers().get("x-request-id") {
        page.headers_mut().insert("x-request-id", id.clone());
    }
    page
}

fn page(frame: &Frame, problem: &Problem, response: &Response) -> Response {
    let kind = match problem.status() {
        StatusCode::NOT_FOUND | StatusCode::GONE => "missing",
        StatusCode::UNAUTHORIZED => "unknown",
        StatusCode::FORBIDDEN if problem.is("key-needed") => "key",
        StatusCode::FORBIDDEN if problem.is("csrf") => "outdated",
        StatusCode::FORBIDDEN => "forbidden",
        StatusCode::TOO_MANY_REQUESTS => "many",
        StatusCode::SERVICE_UNAVAILABLE => "busy",
        status if status.is_server_error() => "failed",
        _ => "refused",
    };
    let id = response.headers().get("x-request-id").and_then(|value| value.to_str().ok());
    let mut told = frame.explain(problem);
    if kind == "outdated" {
        told =
            Explanation { technical: Some(problem.detail().to_owned()), ..Explanation::default() };
    }
    let page = FaultPage { f: frame, kind, told, request_id: id.unwrap_or_default() };
    frame.show_as(problem.status(), Kept::No, &page)
}

/// Puts a problem into the reader's language.
pub(super) fn explain(language: Language, problem: &Problem) -> Explanation {
    let detail = problem.detail();
    // A reader who mistyped an address is not looking for a route.
    if problem.cause() == Some(&Cause::NoRoute) {
        return Explanation::default();
    }
    let said = |message: String| Explanation {
        message: Some(message),
        technical: Some(detail.to_owned()),
        ..Explanation::default()
    };
    if let Some(id) = problem.mend().and_then(|mend| mend.message) {
        let technical = (detail != Language::English.say(id)).then(|| detail.to_owned());
        return Explanation { technical, ..said(language.say(id)) };
    }
    if let Some(id) = problem.cause().and_then(message_id) {
        return said(language.say(id));
    }
    let reason = match problem.cause() {
        Some(Cause::Denied { action, explanation, .. }) => {
            let message =
                language.say_with("denied", "action", language.say(&format!("action-{action}")));
            return Explanation { reason: Some(Marked::sentence(explanation)), ..said(message) };
        }
        Some(Cause::UnmetConditions { needs }) => {
            let unmet = needs.iter().map(|need| language.say(&format!("unmet-{need}"))).collect();
            return Explanation { unmet, ..said(language.say("unmet")) };
        }
        Some(Cause::InvalidPayload | Cause::AnswerRequired { .. }) => "",
        Some(Cause::StepRefused { reason }) => reason,
        _ => detail,
    };
    let kind = EXPLAINED.into_iter().find(|kind| problem.is(kind));
    let message = match problem.mend() {
        Some(_) => Some(language.say("mend-answer")),
        None => kind.and_then(|kind| language.find("problem", kind)),
    };
    let is_plain = kind.is_none_or(|kind| SPECIFIC.contains(&kind));
    let reason = Some(reason).filter(|reason| is_plain && !reason.is_empty());
    Explanation {
        message,
        unmet: Vec::new(),
        technical: (reason.unwrap_or_default() != detail).then(|| detail.to_owned()),
        reason: reason.map(Marked::sentence),
    }
}

/// The message of a cause that needs no further explanation.
const fn message_id(cause: &Cause) -> Option<&'static str> {
    Some(match cause {
        Cause::ExcerptTooShort { .. } => "mend-excerpt",
        Cause::SearchEmpty => "mend-search-empty",
        Cause::SearchOperator => "mend-search-operator",
        Cause::SearchDates => "mend-search-dates",
        Cause::SearchProgram => "mend-search-program",
        Cause::HoldTooLarge { .. } => "mend-hold-many",
        Cause::InvalidReceiptDate => "mend-received",
        Cause::OfficerIsParty => "mend-party",
        Cause::CaseMovedOn { .. } => "problem-case-moved-on",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use attestry_policy::access::Action;
    use attestry_proof::hash::Hash;

    use super::*;
    use attestry_service::{ServiceError, kernel::authorize::Refusal};

    fn step(cause: Cause) -> Problem {
        Problem::new(StatusCode::CONFLICT, "case-step", "Step not possible", "Refused")
            .because(cause)
    }

    #[test]
    fn the_words_of_a_detail_decide_nothing() {
        for name in
            ["`a`.txt", "the start date is after the end date", "attest is not allowed (x): y"]
        {
            let told = explain(Language::English, &Problem::not_found(format!("no file {name}")));
            assert_eq!(told.message, None);
            assert!(told.reason.unwrap().to_string().starts_with("No file"), "{name}");
        }
    }

    #[test]
    fn unmet_conditions_of_a_step_are_sentences_in_both_languages() {
        let needs = vec!["no-hold".into(), "waiting-time-over".into()];
        let problem = step(Cause::UnmetConditions { needs });
        for language in Language::ALL {
            let told = explain(language, &problem);
            let expected = ["unmet-no-hold", "unmet-waiting-time-over"].map(|id| language.say(id));
            assert_eq!(told.unmet, expected);
            assert_eq!(told.reason, None);
            assert_eq!(told.technical.as_deref(), Some(problem.detail()));
        }
        let told = explain(Language::German, &step(Cause::OfficerIsParty));
        assert_eq!(told.message, Some(Language::German.say("mend-party")));
    }

    #[test]
    fn a_denial_names_the_action_and_no_rule_id() {
        let refusal = Refusal {
            action: Action::ListSubmissions,
            bundle: Hash::of(b""),
            rules: vec!["default-deny".to_owned()],
            says: "reviewers may list submissions".to_owned(),
        };
        let problem = Problem::from(ServiceError::Forbidden(Box::new(refusal)));
        let told = explain(Language::English, &problem);
        let expected = "You do not have permission for this action: List all submissions.";
        assert_eq!(told.message.as_deref(), Some(expected));
        assert_eq!(told.reason.unwrap().to_string(), "Reviewers may list submissions.");
    }

    #[test]
    fn payload_fields_appear_only_in_the_technical_details() {
        let told =
            explain(Language::English, &Problem::invalid_payload("`body.reason` is required"));
        assert!(told.message.is_some() && told.reason.is_none() && told.technical.is_some());
        let told = explain(Language::English, &Problem::not_found("there is no such file"));
        assert_eq!(told.reason.unwrap().to_string(), "There is no such file.");
        assert_eq!((told.message, told.technical), (None, None));
    }
}
