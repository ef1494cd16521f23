//! Where releases went: which runs used them, and what became of one submission.

use attestry_api::{
    problem::Problem,
    releases::uses::{LineageInfo, ReleaseLineage, RunQuestion, UseInfo},
};
use attestry_proof::size::LeafIndex;
use axum::{
    Json,
    extract::{Path, Query, State},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    routes::{
        intake::submissions::submission_id,
        legal::cases::{Before, case_id},
        registration::statements::json_body,
    },
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(list, find)).routes(routes!(lineage))
}

/// Filter for the list of runs.
#[derive(Deserialize, IntoParams)]
struct Run {
    /// The consumer's name for the run; omit it for all runs.
    run: Option<String>,
    /// Only runs that used content affected by this case (legal officers).
    case: Option<String>,
}

/// List the runs that used releases of the caller's program, newest first. Legal officers,
/// administrators and auditors see all runs; consumers see their own.
#[utoipa::path(
    get, path = "/api/v1/uses", operation_id = "list_uses", tag = "Releases", params(Run, Before),
    responses(
        (status = 200, body = Vec<UseInfo>, description = "At most 200, newest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a consumer, legal officer, administrator or auditor of the program"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn list(
    State(app): App,
    Query(of): Query<Run>,
    Query(page): Query<Before>,
    caller: Caller,
) -> Result<Json<Vec<UseInfo>>, Problem> {
    let (key, before) = (&caller.key, page.index());
    let uses = match (of.run.as_deref(), of.case.as_deref()) {
        (run, None) => app.service.releases.uses(key, run, before).await?,
        (None, Some(case)) => app.service.legal.uses_in_case(key, case_id(case)?, before).await?,
        (Some(_), Some(_)) => {
            return Err(Problem::malformed("filter by run or by case, not both"));
        }
    };
    Ok(Json(uses.iter().map(UseInfo::from).collect()))
}

/// Look up what a run used. Same as `GET` with `run`, but keeps the run's name out of the URL.
#[utoipa::path(
    post, path = "/api/v1/uses", operation_id = "find_uses", tag = "Releases", request_body = RunQuestion,
    responses(
        (status = 200, body = Vec<UseInfo>, description = "At most 200, newest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a consumer, legal officer, administrator or auditor of the program"),
    ),
    security(("request-token" = []))
)]
async fn find(State(app): App, body: SignedBody) -> Result<Json<Vec<UseInfo>>, Problem> {
    let RunQuestion { run, before } = json_body(&body.bytes)?;
    let before = LeafIndex(before.unwrap_or(u64::MAX));
    let uses = app.service.releases.uses(&body.key, Some(&run), before).await?;
    Ok(Json(uses.iter().map(UseInfo::from).collect()))
}

/// Get the lineage of a submission: its releases, their recipients and the runs that used it,
/// newest first, 200 at a time. Consumers see only their own activity.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/lineage", operation_id = "show_lineage", tag = "Releases",
    params(("id" = Uuid, Path, description = "Submission"), Before),
    responses(
        (status = 200, body = LineageInfo, description = "The submission's lineage"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn lineage(
    State(app): App,
    Path(id): Path<String>,
    Query(page): Query<Before>,
    caller: Caller,
) -> Result<Json<LineageInfo>, Problem> {
    let submission = submission_id(&id)?;
    let found = app.service.releases.lineage(&caller.key, submission, page.index()).await?;
    Ok(Json(LineageInfo {
        submission,
        releases: found.releases.iter().map(ReleaseLineage::from).collect(),
        uses: found.uses.iter().map(UseInfo::from).collect(),
    }))
}
