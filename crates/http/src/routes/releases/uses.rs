//! Where releases went: which runs used them, and what became of one submission.

use attestry_api::{
    problem::Problem,
    releases::uses::{
        LineageDetails, ReleaseLineage, RunQuestion, SignedTotals, TotalsQuestion, UseCheck,
        UseDetails, UseQuestion,
    },
};
use attestry_proof::{
    payload::{consumer::MAX_NAMED, fields::SubmissionId},
    size::LeafIndex,
};
use attestry_service::releases::totals::TotalsOf;
use axum::{
    Json,
    extract::{Path, Query, State},
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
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
    OpenApiRouter::new()
        .routes(routes!(list, find))
        .routes(routes!(check))
        .routes(routes!(lineage))
        .routes(routes!(totals))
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
        (status = 200, body = Vec<UseDetails>, description = "At most 200, newest first"),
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
) -> Result<Json<Vec<UseDetails>>, Problem> {
    let (key, before) = (&caller.key, page.index());
    let (releases, legal) = (&app.service.releases, &app.service.legal);
    Ok(Json(match (of.run.as_deref(), of.case.as_deref()) {
        (run, None) => releases.use_details(&releases.uses(key, run, before).await?, None).await?,
        (None, Some(case)) => legal.use_details_in_case(key, case_id(case)?, before).await?,
        (Some(_), Some(_)) => {
            return Err(Problem::malformed("filter by run or by case, not both"));
        }
    }))
}

/// Look up what a run used. Same as `GET` with `run`, but keeps the run's name out of the URL.
#[utoipa::path(
    post, path = "/api/v1/uses", operation_id = "find_uses", tag = "Releases", request_body = RunQuestion,
    responses(
        (status = 200, body = Vec<UseDetails>, description = "At most 200, newest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a consumer, legal officer, administrator or auditor of the program"),
    ),
    security(("request-token" = []))
)]
async fn find(State(app): App, body: SignedBody) -> Result<Json<Vec<UseDetails>>, Problem> {
    let RunQuestion { run, before } = json_body(&body.bytes)?;
    let before = LeafIndex(before.unwrap_or(u64::MAX));
    let uses = app.service.releases.uses(&body.key, Some(&run), before).await?;
    Ok(Json(app.service.releases.use_details(&uses, None).await?))
}

/// Get the lineage of a submission: its releases, their recipients and the runs that used it,
/// newest first, 200 at a time. Consumers see only their own activity.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/lineage", operation_id = "show_lineage", tag = "Releases",
    params(("id" = Uuid, Path, description = "Submission"), Before),
    responses(
        (status = 200, body = LineageDetails, description = "The submission's lineage"),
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
) -> Result<Json<LineageDetails>, Problem> {
    let submission = submission_id(&id)?;
    let found = app.service.releases.lineage(&caller.key, submission, page.index()).await?;
    Ok(Json(LineageDetails {
        submission,
        releases: found.releases.iter().map(ReleaseLineage::from).collect(),
        uses: app.service.releases.use_details(&found.uses, Some(submission)).await?,
    }))
}

/// Check a usage record before signing it: which of its submissions could not be used (consumers).
#[utoipa::path(
    post, path = "/api/v1/use-checks", operation_id = "check_use", tag = "Releases", request_body = UseQuestion,
    responses(
        (status = 200, body = UseCheck, description = "What the signer has to know"),
        (status = 400, body = Problem, description = "Invalid time, or submissions that are not in the release"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "Not a consumer of the program"),
        (status = 404, body = Problem, description = "No such release"),
    ),
    security(("request-token" = []))
)]
async fn check(State(app): App, body: SignedBody) -> Result<Json<UseCheck>, Problem> {
    let UseQuestion { program, version, run, used_at, mut only } = json_body(&body.bytes)?;
    let used_at =
        used_at.parse().map_err(|error| Problem::malformed(format!("used_at: {error}")))?;
    only.sort_unstable();
    only.dedup();
    if only.len() > MAX_NAMED {
        return Err(Problem::malformed(format!("list at most {MAX_NAMED} submissions")));
    }
    let (releases, members) =
        (&app.service.releases, Vec::from_iter(only.into_iter().map(SubmissionId)));
    let release = releases.release(&body.key, &program, &version).await?;
    Ok(Json(releases.check_use(&body.key, &release, &run, &members, used_at).await?))
}

/// Get the signed totals for a training-data summary of one of the caller's models, or of a release.
#[utoipa::path(
    post, path = "/api/v1/training-totals", operation_id = "training_totals", tag = "Releases", request_body = TotalsQuestion,
    responses(
        (status = 200, body = SignedTotals, description = "The totals"),
        (status = 400, body = Problem, description = "Neither a model nor a release, or both"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller may not read the program's releases"),
        (status = 404, body = Problem, description = "No such release, or the caller has recorded no use of the model"),
    ),
    security(("request-token" = []))
)]
async fn totals(State(app): App, body: SignedBody) -> Result<Json<SignedTotals>, Problem> {
    let question: TotalsQuestion = json_body(&body.bytes)?;
    let of = match (&question.model, &question.release) {
        (Some(model), None) => TotalsOf::Model(model),
        (None, Some(version)) => TotalsOf::Release(version),
        _ => return Err(Problem::malformed("name either a model or a release")),
    };
    let (totals, proof) = app.service.audit.signed_totals(&body.key, of).await?;
    Ok(Json(SignedTotals { totals, proof: STANDARD.encode(proof) }))
}
