//! Policies: which were in force, what became of signatures when a clause changed, and why something
//! is or would be allowed.

use attestry_api::{
    policies::{ClauseInfo, ExplainRequest, PolicyVersionInfo, explained::ExplainAnswer},
    problem::Problem,
};
use attestry_proof::payload::{JSON_SCHEMA, StatementKind};
use attestry_service::kernel::explain::Explained;
use axum::{
    Json,
    extract::{Path, Query, State},
    http::{HeaderValue, header},
    response::{IntoResponse as _, Response},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};

use super::{registration::statements::json_body, transparency::log::digest};
use crate::{App, AppState, auth::SignedBody, open::ReadsLog};

/// Bundles in one answer.
const VERSIONS_MAX: usize = 50;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(versions))
        .routes(routes!(file))
        .routes(routes!(clauses))
        .routes(routes!(explain))
        .routes(routes!(payload_schema))
}

/// Get the JSON Schema (2020-12) of a statement's payload.
#[utoipa::path(
    get, path = "/api/v1/schemas/{type}", tag = "Statements",
    params(("type" = String, Path, description = "The payload's `type`, such as `own-work`, or `payload` for any type")),
    responses(
        (status = 200, body = Object, content_type = "application/schema+json", description = "The schema"),
        (status = 404, body = Problem, description = "No such type"),
    )
)]
async fn payload_schema(Path(kind): Path<String>) -> Result<Response, Problem> {
    let mut schema: serde_json::Map<_, _> = serde_json::from_str(JSON_SCHEMA).unwrap_or_default();
    if kind != "payload" {
        let unknown =
            || Problem::not_found("no payload has this type; /api/v1/schemas/payload lists them");
        let kind = StatementKind::parse(&kind).ok_or_else(unknown)?;
        schema.remove("oneOf");
        schema.insert("$ref".to_owned(), format!("#/$defs/{kind}").into());
    }
    Ok(([(header::CONTENT_TYPE, "application/schema+json")], Json(schema)).into_response())
}

#[derive(Deserialize, IntoParams)]
struct Before {
    /// Continue below this version.
    before: Option<u64>,
}

/// List current and past policy bundles, newest first.
#[utoipa::path(
    get, path = "/api/v1/policies", operation_id = "list_policies", tag = "Policies", params(Before),
    responses((status = 200, body = Vec<PolicyVersionInfo>, description = "At most 50, newest first"))
)]
async fn versions(
    State(app): App,
    _: ReadsLog,
    Query(page): Query<Before>,
) -> Result<Json<Vec<PolicyVersionInfo>>, Problem> {
    let before = page.before.unwrap_or(u64::MAX);
    let versions = app.service.kernel.policy_versions(before, VERSIONS_MAX).await?;
    Ok(Json(versions.iter().map(PolicyVersionInfo::from).collect()))
}

/// Get a file of a current or past policy bundle, such as a rule file or a clause text.
#[utoipa::path(
    get, path = "/api/v1/policies/files/{sha256}", operation_id = "policy_file", tag = "Policies",
    params(("sha256" = String, Path, description = "SHA-256 in hex")),
    responses(
        (status = 200, body = String, content_type = "text/plain", description = "Its exact bytes"),
        (status = 404, body = Problem, description = "No policy version contains this file"),
    )
)]
async fn file(
    State(app): App,
    _: ReadsLog,
    Path(sha256): Path<String>,
) -> Result<Response, Problem> {
    let bytes = app.service.kernel.policy_file(digest(&sha256)?).await?;
    let kind = HeaderValue::from_static("text/plain; charset=utf-8");
    let forever = HeaderValue::from_static("public, max-age=31536000, immutable");
    Ok(([(header::CONTENT_TYPE, kind), (header::CACHE_CONTROL, forever)], bytes).into_response())
}

/// List all versions of the clause texts, and who must sign again after a change.
#[utoipa::path(
    get, path = "/api/v1/clauses", operation_id = "list_clauses", tag = "Policies",
    responses((status = 200, body = Vec<ClauseInfo>, description = "In catalog order"))
)]
async fn clauses(State(app): App, _: ReadsLog) -> Json<Vec<ClauseInfo>> {
    let policies = app.service.policies();
    let catalogue = policies.clauses();
    Json(catalogue.texts().iter().map(|text| ClauseInfo::new(text, catalogue)).collect())
}

/// Explain why an action is or would be allowed or denied (administrators, legal officers and
/// auditors).
#[utoipa::path(
    post, path = "/api/v1/policy/explain", operation_id = "explain_decision", tag = "Policies",
    request_body = ExplainRequest,
    responses(
        (status = 200, body = ExplainAnswer, description = "The decision, rule by rule"),
        (status = 400, body = Problem, description = "No such action, or a malformed name"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access, or the request is about another program"),
        (status = 404, body = Problem, description = "No such key or submission"),
    ),
    security(("request-token" = []))
)]
async fn explain(State(app): App, body: SignedBody) -> Result<Json<ExplainAnswer>, Problem> {
    let request: ExplainRequest = json_body(&body.bytes)?;
    let question = request.question()?;
    let Explained { policy, explanation, situation } =
        app.service.kernel.explain_decision(&body.key, &question).await?;
    Ok(Json(ExplainAnswer::new(policy, &explanation, situation)))
}
