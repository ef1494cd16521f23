//! Why something is allowed or not, rule by rule.

use askama::Template;
use attestry_api::{
    policies::{ExplainRequest, explained::ExplainAnswer},
    problem::Problem,
};
use attestry_http::{App, AppState};
use attestry_policy::access::{Action, ResourceKind};
use attestry_service::kernel::{authorize::Thing, explain::Explained};
use attestry_store::ledger::KeyRecord;
use axum::{
    extract::{Query, State},
    response::Response,
};
use serde::Deserialize;

use super::{status_of, to_mend};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
};

#[derive(Template)]
#[template(path = "explain.html")]
struct ExplainPage<'a> {
    f: &'a Frame,
    asked: &'a Asked,
    /// The actions that can be evaluated.
    actions: Vec<&'static str>,
    answer: Option<ExplainAnswer>,
    /// What the rules say that decided, and those that would have allowed it.
    deciding: Vec<String>,
    near: Vec<String>,
    trouble: Option<Problem>,
}

/// A question, as it is typed.
#[derive(Deserialize)]
pub(super) struct Asked {
    /// Key of whoever would do it; empty for somebody who is not signed in.
    #[serde(default)]
    who: String,
    #[serde(default)]
    action: String,
    /// Number of a submission or key, where it is about one.
    #[serde(default)]
    what: String,
}

/// `GET /rules/explain`.
pub(super) async fn show(
    State(app): App,
    f: Frame,
    Query(asked): Query<Asked>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let program = Thing::Program(&key.program);
    app.service.authorize(Some(key), Action::ExplainDecision, program)?;
    let (answer, trouble) = match Action::parse(&asked.action) {
        None => (None, None),
        Some(action) => match answer(&app, key, &asked, action).await {
            Ok(answer) => (Some(answer), None),
            Err(problem) => (None, Some(to_mend(problem)?)),
        },
    };
    let actions = Action::ALL.iter().map(|it| it.as_str()).collect();
    let gists = |named: fn(&ExplainAnswer) -> &[String]| {
        answer.as_ref().map(|answer| gists(answer, named(answer))).unwrap_or_default()
    };
    let (deciding, near) = (gists(|it| &it.deciding), gists(|it| &it.near));
    let status = status_of(trouble.as_ref());
    Ok(f.show_as(
        status,
        Kept::No,
        &ExplainPage { f: &f, asked: &asked, actions, answer, deciding, near, trouble },
    ))
}

/// What rules with these names say; the name of one that says nothing. That no rule allows it is none.
fn gists(answer: &ExplainAnswer, named: &[String]) -> Vec<String> {
    let rules = answer.rules.iter().filter(|rule| named.contains(&rule.id));
    rules.map(|rule| rule.says.clone().unwrap_or_else(|| rule.id.clone())).collect()
}

async fn answer(
    app: &AppState,
    key: &KeyRecord,
    asked: &Asked,
    action: Action,
) -> Result<ExplainAnswer, Problem> {
    let request = ExplainRequest {
        who: or(&asked.who, "visitor"),
        action: action.as_str().to_owned(),
        what: match action.resource() {
            ResourceKind::Log => "log".to_owned(),
            ResourceKind::Program => format!("program:{}", key.program),
            ResourceKind::Member => or(&asked.what, asked.who.trim()),
            ResourceKind::Submission => or(&asked.what, "new-submission"),
        },
        second_officer: None,
    };
    let question = request.question()?;
    let Explained { policy, explanation, situation } =
        app.service.kernel.explain_decision(key, &question).await?;
    Ok(ExplainAnswer::new(policy, &explanation, situation))
}

/// What was typed, or something else where nothing was.
fn or(typed: &str, otherwise: &str) -> String {
    let typed = typed.trim();
    if typed.is_empty() { otherwise.to_owned() } else { typed.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::words::Language;

    #[test]
    fn actions_have_names_and_empty_answers_have_defaults() {
        let name = |action: &str| Language::English.find("action", action).unwrap();
        assert_eq!(name("readContent"), "Read a submission’s content");
        assert_eq!(name("listOwnSubmissions"), "List own submissions");
        assert_eq!((or(" a ", "b"), or(" ", "b")), ("a".into(), "b".into()));
    }
}
