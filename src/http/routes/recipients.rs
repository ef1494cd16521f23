//! Whoever took releases along: what they have to remove, and how far each of them is.

use axum::{
    Json,
    extract::{Path, State},
};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{cases::case_id, keys::parse_thumbprint, notices::time, statements::json_body};
use crate::{
    http::{
        App, AppState,
        auth::{Caller, SignedBody},
        problem::Problem,
    },
    service::recipients::{RecipientTold, Removal, SeenTo},
    store::recipients::RecipientRecord,
};

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(removals))
        .routes(routes!(acknowledge))
        .routes(routes!(escalate))
}

/// A downloaded release, and the status of the deletion request for it.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct AskedInfo {
    /// Its program.
    pub program: String,
    /// Its version.
    pub version: String,
    /// Its ID.
    pub release: Uuid,
    /// `due`, `sent`, `acknowledged`, `purge-confirmed`, `failed` or `escalated`.
    pub state: String,
    /// When it entered this state.
    pub since: String,
    /// Position of the deletion confirmation.
    pub confirmed_index: Option<u64>,
}

/// A recipient with a copy of content that a case takes down.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct RecipientInfo {
    /// Their key.
    pub key: String,
    /// The release that they downloaded.
    #[serde(flatten)]
    pub asked: AskedInfo,
    /// Why the notification failed, or why an officer must follow up.
    pub problem: Option<String>,
    /// The copies that they report as remaining, and why.
    pub remains: Vec<String>,
    /// The latest escalation.
    pub escalation: Option<EscalationInfo>,
}

/// The escalation of a recipient who has not confirmed deletion.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct EscalationInfo {
    /// Key of the officer.
    pub officer: String,
    /// Why, and what was done.
    pub reason: String,
}

/// A deletion request to the caller.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct RemovalInfo {
    /// The case that requests the deletion.
    pub case: Uuid,
    /// The release.
    #[serde(flatten)]
    pub asked: AskedInfo,
    /// The first 1,000 submissions to delete. The log has the full list.
    pub submissions: Vec<Uuid>,
}

/// The reason for an escalation.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct EscalateRequest {
    /// What was done, for the other officers. It is stored encrypted.
    pub reason: String,
}

impl From<&RecipientRecord> for AskedInfo {
    fn from(record: &RecipientRecord) -> Self {
        Self {
            program: record.release.program.clone(),
            version: record.release.version.clone(),
            release: record.release.id,
            state: record.state.as_str().to_owned(),
            since: time(record.changed_at),
            confirmed_index: record.confirmed.map(|index| index.0),
        }
    }
}

impl From<RecipientTold> for RecipientInfo {
    fn from(RecipientTold { record, remains, escalations }: RecipientTold) -> Self {
        let newest = escalations.into_iter().next();
        let escalation = newest.map(|it| EscalationInfo { officer: it.officer, reason: it.reason });
        Self {
            key: record.recipient.to_string(),
            asked: AskedInfo::from(&record),
            problem: record.problem,
            remains,
            escalation,
        }
    }
}

impl From<Removal> for RemovalInfo {
    fn from(Removal { record, submissions }: Removal) -> Self {
        Self { case: record.case, asked: AskedInfo::from(&record), submissions }
    }
}

/// List the caller's deletion requests for releases they downloaded.
#[utoipa::path(
    get, path = "/api/v1/removals", operation_id = "list_removals", tag = "Releases",
    responses(
        (status = 200, body = Vec<RemovalInfo>, description = "At most 1,000, unconfirmed requests first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn removals(State(app): App, caller: Caller) -> Result<Json<Vec<RemovalInfo>>, Problem> {
    let removals = app.service.removals(&caller.key).await?;
    Ok(Json(removals.into_iter().map(RemovalInfo::from).collect()))
}

/// Acknowledge a deletion request. To confirm the deletion, register a `purge-confirmed` statement.
#[utoipa::path(
    post, path = "/api/v1/removals/{case}/acknowledgement", operation_id = "acknowledge_removal", tag = "Releases",
    params(("case" = Uuid, Path, description = "The case that requests the deletion")),
    responses(
        (status = 200, body = Vec<RemovalInfo>, description = "The caller's deletion requests in this case"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "The case has no deletion request for the caller"),
    ),
    security(("request-token" = []))
)]
async fn acknowledge(
    State(app): App,
    Path(case): Path<String>,
    body: SignedBody,
) -> Result<Json<Vec<RemovalInfo>>, Problem> {
    let removals = app.service.acknowledge_removal(&body.key, case_id(&case)?).await?;
    Ok(Json(removals.into_iter().map(RemovalInfo::from).collect()))
}

/// Escalate a recipient who has not confirmed deletion (legal officers).
#[utoipa::path(
    post, path = "/api/v1/cases/{id}/recipients/{key}/escalation", operation_id = "escalate_recipient", tag = "Takedown",
    params(
        ("id" = Uuid, Path, description = "Case"),
        ("key" = String, Path, description = "Thumbprint of the recipient's key"),
    ),
    request_body = EscalateRequest,
    responses(
        (status = 200, body = Vec<RecipientInfo>, description = "The recipient's releases"),
        (status = 400, body = Problem, description = "The reason is missing"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Case not found or not visible to the caller, or this recipient has no open deletion \
             request"),
        (status = 409, body = Problem, description = "The caller is a party to the case"),
    ),
    security(("request-token" = []))
)]
async fn escalate(
    State(app): App,
    Path((case, key)): Path<(String, String)>,
    body: SignedBody,
) -> Result<Json<Vec<RecipientInfo>>, Problem> {
    let EscalateRequest { reason } = json_body(&body.bytes)?;
    let of = (case_id(&case)?, parse_thumbprint(&key)?);
    let seen_to = SeenTo { reason: &reason, ..SeenTo::default() };
    let told = app.service.escalate_recipient(&body.key, of, &seen_to).await?;
    Ok(Json(told.into_iter().map(RecipientInfo::from).collect()))
}
