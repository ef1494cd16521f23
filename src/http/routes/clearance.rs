//! Decisions about what a submission may be used for.

use attestry_proof::payload::withdrawal::Purpose;
use axum::{
    Json,
    extract::{Path, State},
    http::StatusCode,
};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};

use super::{
    statements::{Registered, json_body},
    submissions::submission_id,
};
use crate::{
    http::{App, AppState, auth::SignedBody, problem::Problem},
    service::clear::Decided,
    store::ledger::PurposeSet,
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(clear))
}

/// The purposes to decide on.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ClearRequest {
    /// `training`, `evaluation`, `redistribution`. Defaults to all that the contractor consented
    /// to.
    #[serde(default)]
    pub purposes: Option<Vec<String>>,
}

/// A clearance decision, logged with the rules and facts behind it.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct ClearAnswer {
    /// The purpose.
    pub purpose: String,
    /// Whether the submission is cleared for it.
    pub granted: bool,
    /// Names of the rules that decided.
    pub deciding: Vec<String>,
    /// What blocks clearance; empty if cleared.
    pub missing: Vec<String>,
    /// Where it was logged.
    pub registered: Registered,
}

impl From<Decided> for ClearAnswer {
    fn from(decided: Decided) -> Self {
        let Decided { purpose, decision, logged } = decided;
        Self {
            purpose: purpose.as_str().to_owned(),
            granted: decision.cleared,
            deciding: decision.deciding.iter().map(|id| id.as_str().to_owned()).collect(),
            missing: decision.missing.iter().map(|word| word.as_str().to_owned()).collect(),
            registered: Registered::new(&logged),
        }
    }
}

/// Request clearance decisions for a submission (reviewers). Accepting a submission does this
/// automatically.
#[utoipa::path(
    post, path = "/api/v1/submissions/{id}/clearance", operation_id = "clear_submission", tag = "Submissions",
    request_body = ClearRequest,
    params(("id" = uuid::Uuid, Path, description = "Submission")),
    responses(
        (status = 201, body = Vec<ClearAnswer>, description = "The clearance decisions, one statement each"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a reviewer, or the caller's own work"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
        (status = 409, body = Problem, description = "The submission changed during the request; try again"),
    ),
    security(("request-token" = []))
)]
async fn clear(
    State(app): App,
    Path(id): Path<String>,
    body: SignedBody,
) -> Result<(StatusCode, Json<Vec<ClearAnswer>>), Problem> {
    let request: ClearRequest = json_body(&body.bytes)?;
    let id = submission_id(&id)?;
    let parse = |words: Vec<String>| -> Option<PurposeSet> {
        words.iter().map(|word| Purpose::parse(word)).collect()
    };
    let purposes = match request.purposes {
        None => None,
        Some(words) => Some(parse(words).ok_or_else(|| {
            Problem::malformed("the purpose must be one of: training, evaluation, redistribution")
        })?),
    };
    let decided = app.service.clear(&body.key, id, purposes).await?;
    Ok((StatusCode::CREATED, Json(decided.into_iter().map(ClearAnswer::from).collect())))
}
