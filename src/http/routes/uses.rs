//! Where releases went: which runs used them, and what became of one submission.

use attestry_proof::size::LeafIndex;
use axum::{
    Json,
    extract::{Path, Query, State},
};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{
    cases::{Before, case_id},
    statements::json_body,
    submissions::submission_id,
};
use crate::{
    http::{
        App, AppState,
        auth::{Caller, SignedBody},
        problem::Problem,
    },
    service::uses::{ReleaseOf, UseTold},
    store::{releases::ReleaseRecord, uses::ConsumerRecord},
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(list, find)).routes(routes!(lineage))
}

/// The identifiers of a release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ReleaseName {
    /// Its ID.
    pub id: Uuid,
    /// Its program.
    pub program: String,
    /// Its version.
    pub version: String,
    /// What members are cleared for.
    pub purpose: String,
    /// Leaf hash of its statement, hex. Statements about the release refer to it.
    pub leaf: String,
}

/// A run that used a release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct UseInfo {
    /// Position of the statement.
    pub index: u64,
    /// The consumer's key.
    pub key: String,
    /// Which release.
    pub release: ReleaseName,
    /// The consumer's name for the run.
    pub run: String,
    /// `evaluation` or `training`.
    pub kind: String,
    /// The model that was evaluated or trained.
    pub model: String,
    /// When the release was used.
    pub used_at: String,
    /// SHA-256 of the file with its results, hex.
    pub results: Option<String>,
    /// The members that it used; absent if it used all.
    pub only: Option<Vec<Uuid>>,
}

/// A consumer's confirmation that they received and verified a release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ArrivalInfo {
    /// Position of the statement.
    pub index: u64,
    /// The consumer's key.
    pub key: String,
}

/// A release that lists a submission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ReleaseLineage {
    /// Which release.
    pub release: ReleaseName,
    /// The consumers' receipts for it.
    pub arrivals: Vec<ArrivalInfo>,
}

/// The lineage of a submission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LineageInfo {
    /// The submission.
    pub submission: Uuid,
    /// Releases that list it, newest first.
    pub releases: Vec<ReleaseLineage>,
    /// Runs that used it, newest first.
    pub uses: Vec<UseInfo>,
}

/// Filter for the list of runs.
#[derive(Deserialize, IntoParams)]
struct Run {
    /// The consumer's name for the run; omit it for all runs.
    run: Option<String>,
    /// Only runs that used content affected by this case (legal officers).
    case: Option<String>,
}

/// The run to look up. Its name goes in the body because it may be confidential and URLs are often
/// logged.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RunQuestion {
    /// The consumer's name for the run.
    pub run: String,
    /// Return only records before this position.
    pub before: Option<u64>,
}

impl From<&ReleaseRecord> for ReleaseName {
    fn from(record: &ReleaseRecord) -> Self {
        Self {
            id: record.id,
            program: record.program.clone(),
            version: record.version.clone(),
            purpose: record.purpose.to_string(),
            leaf: record.leaf.to_hex(),
        }
    }
}

impl From<&UseTold> for UseInfo {
    fn from(UseTold { index, by, release, said }: &UseTold) -> Self {
        let named = said.members.named();
        Self {
            index: index.0,
            key: by.to_string(),
            release: release.into(),
            run: said.run.to_string(),
            kind: said.kind.to_string(),
            model: said.model.to_string(),
            used_at: said.used_at.to_string(),
            results: said.results.map(|digest| digest.to_string()),
            only: (!named.is_empty()).then(|| named.iter().map(|id| id.0).collect()),
        }
    }
}

impl From<&ReleaseOf> for ReleaseLineage {
    fn from(ReleaseOf { release, arrivals }: &ReleaseOf) -> Self {
        let arrival =
            |it: &ConsumerRecord| ArrivalInfo { index: it.index.0, key: it.holder.to_string() };
        Self { release: release.into(), arrivals: arrivals.iter().map(arrival).collect() }
    }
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
        (run, None) => app.service.uses(key, run, before).await?,
        (None, Some(case)) => app.service.uses_in_case(key, case_id(case)?, before).await?,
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
    let uses = app.service.uses(&body.key, Some(&run), before).await?;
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
    let found = app.service.lineage(&caller.key, submission, page.index()).await?;
    Ok(Json(LineageInfo {
        submission,
        releases: found.releases.iter().map(ReleaseLineage::from).collect(),
        uses: found.uses.iter().map(UseInfo::from).collect(),
    }))
}
