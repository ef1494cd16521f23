//! The first administrator's set-up page, and the checks that its script makes before it spends the link.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, open::Enrolls};
use attestry_service::{
    identity::invitee::{Invitee, RowProblem},
    notifications::test_mail::TestMail,
    setup::first_problem,
};
use attestry_store::ledger::Role;
use axum::{
    Form, Json, Router,
    extract::State,
    response::Response,
    routing::{get, post},
};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::frame::Frame;

pub(crate) fn routes() -> Router<AppState> {
    Router::new().route("/setup", get(show).post(check)).route("/setup/mail", post(test_mail))
}

#[derive(Template)]
#[template(path = "first-run.html")]
struct SetupPage<'a> {
    f: &'a Frame,
    has_mail: bool,
}

/// `GET /setup`.
async fn show(State(app): App, _: Enrolls, f: Frame) -> Response {
    f.show(&SetupPage { f: &f, has_mail: app.service.notifications.can_send() })
}

#[derive(Deserialize)]
struct People {
    code: String,
    /// The administrator and then their colleagues, as JSON.
    people: String,
}

/// `POST /setup`: the first name or address that cannot be used. Nothing is stored.
async fn check(
    State(app): App,
    _: Enrolls,
    f: Frame,
    Form(form): Form<People>,
) -> Result<Json<Value>, Problem> {
    app.service.require_setup_code(&form.code).await?;
    let people: Vec<Invitee> = serde_json::from_str(&form.people)
        .map_err(|_| Problem::malformed("the list of people is incomplete"))?;
    let problem = first_problem(&people).map(|(row, problem)| {
        let (column, message) = match problem {
            RowProblem::NoName => (0, "import-no-name"),
            RowProblem::TooLong => (0, "mend-too-long"),
            RowProblem::BadCharacters => (0, "mend-characters"),
            RowProblem::Duplicate | RowProblem::SharedAddress => (1, "first-same-address"),
            _ => (1, "import-bad-address"),
        };
        json!({ "row": row, "column": column, "message": f.say(message) })
    });
    Ok(Json(json!({ "problem": problem })))
}

#[derive(Deserialize)]
struct Test {
    code: String,
    email: String,
}

/// `POST /setup/mail`: sends a test e-mail, and says what to do if that fails.
async fn test_mail(
    State(app): App,
    _: Enrolls,
    f: Frame,
    Form(form): Form<Test>,
) -> Result<Json<Value>, Problem> {
    let result = app.service.send_test_mail(&form.code, &form.email).await?;
    let (message, cause) = match &result {
        TestMail::Accepted => ("first-mail-sent", ""),
        TestMail::NotConfigured => ("first-mail-none", ""),
        TestMail::Unreachable(cause) => ("first-mail-unreachable", cause.as_str()),
        TestMail::Refused(cause) => ("first-mail-refused", cause.as_str()),
    };
    Ok(Json(
        json!({ "is_sent": result == TestMail::Accepted, "message": f.say(message), "cause": cause }),
    ))
}
