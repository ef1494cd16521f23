//! Inviting many people at once.

use attestry_api::{
    identity::invitations::{
        BATCH_MAX, BatchAnswer, BatchMode, BatchPerson, BatchRequest, BatchResult,
    },
    problem::Problem,
};
use attestry_service::{
    identity::invitee::Invitee,
    notifications::invitations::{Mode, Outcome},
};
use axum::{Json, extract::State};
use utoipa_axum::{router::OpenApiRouter, routes};

use super::keys::{created, parse_roles};
use crate::{App, AppState, auth::SignedBody, routes::registration::statements::json_body};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(invite_batch))
}

/// Invite a list of people, or resend their invitations (administrators). Repeating a request invites no one twice.
#[utoipa::path(
    post, path = "/api/v1/invitations/batch", tag = "Keys", request_body = BatchRequest,
    responses(
        (status = 200, body = BatchAnswer, description = "A result for each person; links are shown once"),
        (status = 400, body = Problem, description = "Too many people, or no valid role"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not an administrator"),
        (status = 404, body = Problem, description = "No such program"),
    ),
    security(("request-token" = []))
)]
async fn invite_batch(State(app): App, body: SignedBody) -> Result<Json<BatchAnswer>, Problem> {
    let BatchRequest { program, roles, mode, people } = json_body(&body.bytes)?;
    if people.len() > BATCH_MAX {
        let detail = format!("a request can list at most {BATCH_MAX} people; send several");
        return Err(Problem::malformed(detail));
    }
    let roles = parse_roles(roles.iter().map(String::as_str))?;
    let invitees: Vec<Invitee> = people.into_iter().map(invitee_of).collect();
    let mode = match mode {
        BatchMode::Invite => Mode::Invite,
        BatchMode::Preview => Mode::Preview,
        BatchMode::Resend => Mode::Resend,
    };
    let outcomes =
        app.service.notifications.invite_all(&body.key, &program, &roles, &invitees, mode).await?;
    let mut results = Vec::with_capacity(outcomes.len());
    for outcome in outcomes {
        results.push(result_of(&app, outcome).await?);
    }
    Ok(Json(BatchAnswer { results }))
}

fn invitee_of(BatchPerson { name, email, external_id }: BatchPerson) -> Invitee {
    let external_id = external_id.map(|id| id.trim().to_owned()).filter(|id| !id.is_empty());
    Invitee { name, email, external_id }
}

async fn result_of(app: &AppState, outcome: Outcome) -> Result<BatchResult, Problem> {
    let status = outcome.as_str().to_owned();
    let (problem, invitation) = match outcome {
        Outcome::Invited(invited) => {
            let emailed = app.service.notifications.can_send();
            (None, Some(created(app, *invited, emailed).await?))
        }
        Outcome::Skipped(problem) => (Some(problem.to_string()), None),
        _ => (None, None),
    };
    Ok(BatchResult { status, problem, invitation })
}
