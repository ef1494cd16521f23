//! Looking after a program, its rules, and the log: for administrators, and for whoever oversees them.
//!
//! Forms here change something at once ([`crate::act`]). What they say is judged where the API says
//! it, and what can be mended is said above the form, which keeps what was typed.

mod agreement;
mod approvals;
mod chart;
mod dashboard;
mod due;
mod explain;
mod forget;
mod health;
mod import;
mod invite;
mod links;
mod member;
mod people;
mod program;
mod release;
mod replacement;
mod rules;
mod terms;

use attestry_api::problem::Problem;
use attestry_http::AppState;
use axum::{
    Router,
    extract::DefaultBodyLimit,
    http::StatusCode,
    routing::{get, post},
};

/// The pages of this room.
pub(crate) fn routes() -> Router<AppState> {
    Router::new()
        .route("/dashboard", get(dashboard::show))
        .route("/program", get(program::show))
        .route("/program/people", get(people::list).post(people::search))
        .route("/program/new", get(terms::blank).post(terms::open))
        .route("/program/retention", get(due::show).post(terms::retention))
        .route("/program/title", post(terms::rename))
        .route("/program/join", post(invite::join))
        .route("/program/originals", post(terms::originals))
        .route("/program/decisions", post(terms::decisions))
        .route("/program/approval", post(terms::approval))
        .route("/program/sign-in", post(terms::sign_in))
        .route("/program/agreement", get(agreement::show).post(agreement::set))
        .route("/program/approvals", get(approvals::show).post(approvals::request))
        .route("/program/approvals/{id}", post(approvals::decline))
        .route("/program/invite", get(invite::blank).post(invite::send))
        .route("/program/invitations/{id}", post(invite::cancel))
        .route("/program/invitations/{id}/resend", post(links::resend))
        .route("/program/members/{key}", get(member::show).post(member::end))
        .route("/program/members/{key}/forget", get(forget::ask).post(forget::forget))
        .route(
            "/program/members/{key}/replacement",
            get(replacement::blank).post(replacement::draft),
        )
        .route("/program/members/{key}/recovery", post(replacement::link_or_decline))
        .route("/rules", get(rules::list))
        .route("/rules/changes/{version}", get(rules::changes))
        .route("/rules/texts/{set}", get(rules::text))
        .route("/rules/explain", get(explain::show))
        .route("/log/health", get(health::show))
}

/// The pages that handle thousands of invitations or submissions, and may take longer than other requests.
pub(crate) fn patient() -> Router<AppState> {
    Router::new()
        .route("/program/import", get(import::blank).post(import::preview))
        .route("/program/import/send", post(import::send))
        .route("/program/import/links", post(links::download))
        .route("/program/resend", post(links::resend_expired))
        .layer(DefaultBodyLimit::max(import::FORM_BYTES_MAX))
        .route("/program/release", get(release::blank).post(release::make))
}

/// What to say above a form that can be filled in otherwise. Other refusals are pages of their own.
fn to_mend(problem: Problem) -> Result<Problem, Problem> {
    match problem.status() {
        StatusCode::BAD_REQUEST
        | StatusCode::NOT_FOUND
        | StatusCode::CONFLICT
        | StatusCode::PAYLOAD_TOO_LARGE => Ok(problem),
        _ => Err(problem),
    }
}

/// Status of a page with a form: that of what is said above it.
fn status_of(trouble: Option<&Problem>) -> StatusCode {
    trouble.map_or(StatusCode::OK, Problem::status)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_can_be_typed_otherwise_is_said_above_a_form() {
        let taken = Problem::new(StatusCode::CONFLICT, "taken", "Taken", "choose another");
        for problem in [taken, Problem::malformed("a name is missing")] {
            let status = problem.status();
            let mended = to_mend(problem).unwrap();
            assert_eq!(status_of(Some(&mended)), status);
        }
        assert_eq!(status_of(None), StatusCode::OK);
        for status in
            [StatusCode::FORBIDDEN, StatusCode::UNAUTHORIZED, StatusCode::SERVICE_UNAVAILABLE]
        {
            assert!(to_mend(Problem::new(status, "no", "No", "no")).is_err(), "{status}");
        }
    }
}
