//! A refusal of the service or of a proxy before it, in the terms of the command line.

use attestry_api::problem::Cause;
use attestry_platform::clock::difference;
use reqwest::{Response, StatusCode};

use super::Failure;

const PROBLEM: &str = "urn:attestry:problem:";

/// What the user is told. `clock_ahead_s` is how far this machine's clock is ahead of the service's.
pub(super) async fn refusal(response: Response, clock_ahead_s: i64) -> Failure {
    let status = response.status();
    let body = response.bytes().await.unwrap_or_default();
    let problem: serde_json::Value = serde_json::from_slice(&body).unwrap_or_default();
    let text = |member: &str| problem.get(member).and_then(|value| value.as_str());
    let statement = problem["statement"].as_u64().and_then(|it| it.try_into().ok());
    let cause = serde_json::from_value(problem["cause"].clone()).ok();
    let kind = text("type").and_then(|kind| kind.strip_prefix(PROBLEM));
    let detail = match (kind.and_then(|kind| reworded(kind, clock_ahead_s)), text("detail")) {
        (Some(detail), _) => detail,
        (None, Some(detail)) => detail.to_owned(),
        (None, None) if status == StatusCode::PAYLOAD_TOO_LARGE => format!(
            "a proxy in front of the service answered {status}; ask the operator to raise its \
             request size limit (nginx: client_max_body_size)"
        ),
        (None, None) => format!("the service answered {status}"),
    };
    let title = text("title").map_or_else(String::new, |title| format!("{title}: "));
    let message = match &cause {
        // The identifiers are those that `attestry policy explain` uses.
        Some(Cause::Denied { action, rules, explanation }) => format!(
            "you are not allowed to do this. Access policy: {explanation} (action: {action}; rule \
             IDs: {})",
            rules.join(", ")
        ),
        _ => format!("{title}{detail}"),
    };
    let failure = if status.is_server_error() {
        Failure::service(message)
    } else {
        Failure::refused(message)
    };
    failure.with_status(status).with_statement(statement).with_problem(kind, cause)
}

/// Problems whose own text tells a program what to send.
fn reworded(kind: &str, clock_ahead_s: i64) -> Option<String> {
    Some(match kind {
        "purpose-missing" => {
            "state the purpose of your access with --purpose review, legal, audit, support or \
             case; every access is logged with its purpose"
                .to_owned()
        }
        "payload-missing" | "manifest-not-stored" => {
            "the service does not have everything that this statement refers to; run the same command again".to_owned()
        }
        "stale-iat" if clock_ahead_s.abs() > attestry_platform::limits::ISSUED_AT_AHEAD_MAX_S => {
            wrong_clock(clock_ahead_s)
        }
        "stale-iat" => {
            "the statement was signed more than a day ago, or while your clock was wrong; check the clock and sign \
             again (for submit: with a new --out)"
                .to_owned()
        }
        _ => return None,
    })
}

pub(super) fn wrong_clock(ahead_s: i64) -> String {
    format!("your clock is {} the service's; check the clock and try again", difference(ahead_s))
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn forbidden(cause: serde_json::Value) -> Failure {
        let problem = serde_json::json!({ "type": format!("{PROBLEM}forbidden"), "detail": "no", "cause": cause });
        refusal(http::Response::builder().status(403).body(problem.to_string()).unwrap().into(), 0)
            .await
    }

    #[tokio::test]
    async fn a_known_cause_is_typed_and_an_unknown_one_keeps_its_detail() {
        let cause = Cause::Denied {
            action: "createRelease".into(),
            rules: vec!["default-deny".into()],
            explanation: "administrators may create releases".into(),
        };
        let denied = forbidden(serde_json::json!(cause)).await;
        assert_eq!(denied.problem_cause(), Some(&cause));
        assert_eq!(
            denied.to_string(),
            "you are not allowed to do this. Access policy: administrators may create releases \
             (action: createRelease; rule IDs: default-deny)"
        );
        let later = forbidden(serde_json::json!({ "code": "of-a-later-release" })).await;
        assert_eq!((later.problem_type(), later.problem_cause()), (Some("forbidden"), None));
        assert_eq!(later.to_string(), "no");
    }
}
