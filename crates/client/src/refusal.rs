//! A refusal of the service or of a proxy before it, in the terms of the command line.

use attestry_api::problem::Denial;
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
    if let Some(denial) = text("detail").and_then(Denial::parse) {
        return Failure::refused(denied(denial)).with_status(status).with_statement(statement);
    }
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
    let message = format!("{title}{detail}");
    let failure = if status.is_server_error() {
        Failure::service(message)
    } else {
        Failure::refused(message)
    };
    failure.with_status(status).with_statement(statement)
}

/// A denial in plain words, then the identifiers that `attestry policy explain` uses.
fn denied(Denial { action, rule_ids, says }: Denial<'_>) -> String {
    format!(
        "you are not allowed to do this. Access policy: {says} (action: {action}; rule IDs: \
         {rule_ids})"
    )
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

    #[test]
    fn a_denial_ends_with_its_identifiers() {
        let detail = "createRelease is not allowed (default-deny): no rule allows it in this case; \
                      relevant rules: administrators may create releases";
        assert_eq!(
            denied(Denial::parse(detail).unwrap()),
            "you are not allowed to do this. Access policy: administrators may create releases \
             (action: createRelease; rule IDs: default-deny)"
        );
        assert!(Denial::parse("the URL is not allowed (private): use another").is_none());
    }
}
