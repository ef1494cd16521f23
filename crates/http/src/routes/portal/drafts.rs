//! Drafts that a service account prepares, and their event feed.

use attestry_api::{
    intake::submissions::CustodyInfo,
    portal::{DraftEvent, DraftEventPage, DraftInfo, DraftPage, TaskDraftRequest},
    problem::Problem,
};
use attestry_proof::size::LeafIndex;
use attestry_service::portal::Put;
use axum::{
    Json,
    body::Body,
    extract::{Path, Query, State},
    http::StatusCode,
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use super::{Account, Acting, draft_id};
use crate::{
    App, AppState,
    auth::{BODY_BYTES_MAX, Caller, read_body},
    purpose::PurposeQuery,
    routes::{intake::submissions::Start, registration::statements::json_body},
};

const PAGE: u32 = 100;
const PAGE_MAX: u32 = 1_000;

pub(super) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(list, create))
        .routes(routes!(show, erase))
        .routes(routes!(custody))
        .routes(routes!(events))
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct DraftsQuery {
    /// Only the draft with this external ID. The result is then one page.
    external_id: Option<String>,
    /// `next` of the previous page.
    after: Option<Uuid>,
    /// Most drafts; 100 by default, and at most 1,000.
    limit: Option<u32>,
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct EventsQuery {
    /// `next` of the previous response. Without it, the feed starts at its first event.
    after: Option<i64>,
    /// Most events; 100 by default, and at most 1,000.
    limit: Option<u32>,
}

fn page_size(limit: Option<u32>) -> u32 {
    limit.unwrap_or(PAGE).clamp(1, PAGE_MAX)
}

/// Create a draft for a contractor to sign, or update the waiting one with this external ID (service accounts).
#[utoipa::path(
    post, path = "/api/v1/drafts", operation_id = "create_draft", tag = "Portal", request_body = TaskDraftRequest,
    responses(
        (status = 200, body = DraftInfo, description = "The existing draft; one that was signed or erased is not changed"),
        (status = 201, body = DraftInfo, description = "The new draft, with its signing URL and the files to upload"),
        (status = 400, body = Problem, description = "The request is malformed, or the person is not a contractor"),
        (status = 401, body = Problem, description = "Missing or revoked token"),
        (status = 403, body = Problem, description = "The account lacks the scope create, or the program forbids uploading originals"),
        (status = 409, body = Problem, description = "The draft is on legal hold, or a file is banned"),
        (status = 410, body = Problem, description = "The draft was erased"),
    ),
    security(("service-account" = []))
)]
async fn create(
    State(app): App,
    Account(account): Account,
    body: Body,
) -> Result<(StatusCode, Json<DraftInfo>), Problem> {
    let request: TaskDraftRequest = json_body(&read_body(body, BODY_BYTES_MAX).await?)?;
    let (draft, put) = match request.into_parts()? {
        (new, Some(prompt)) => {
            app.service.portal.put_draft_with_prompt(&account, new, prompt).await?
        }
        (new, None) => app.service.portal.put_draft(&account, new).await?,
    };
    let (status, outcome) = match put {
        Put::Created => (StatusCode::CREATED, "created"),
        Put::Updated => (StatusCode::OK, "updated"),
        Put::Unchanged => (StatusCode::OK, "unchanged"),
    };
    let outcome = Some(outcome.to_owned());
    Ok((status, Json(DraftInfo { outcome, ..DraftInfo::of(draft, &app.base_url) })))
}

/// List a service account's drafts, those of a legal officer's program, or those that wait for the caller's signature.
#[utoipa::path(
    get, path = "/api/v1/drafts", operation_id = "list_drafts", tag = "Portal", params(DraftsQuery),
    responses(
        (status = 200, body = DraftPage, description = "A page of drafts"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The account lacks the scope read"),
    ),
    security(("service-account" = []), ("request-token" = []))
)]
async fn list(
    State(app): App,
    Query(query): Query<DraftsQuery>,
    Acting(actor, _): Acting,
) -> Result<Json<DraftPage>, Problem> {
    let limit = page_size(query.limit);
    let drafts = match &query.external_id {
        Some(id) => app.service.portal.drafts_with_external_id(&actor, id).await?,
        None => app.service.portal.portal_drafts(&actor, query.after, limit).await?,
    };
    let has_more = query.external_id.is_none() && drafts.len() == limit as usize;
    let next = drafts.last().filter(|_| has_more).map(|draft| draft.id);
    let drafts = drafts.into_iter().map(|draft| DraftInfo::of(draft, &app.base_url)).collect();
    Ok(Json(DraftPage { drafts, next }))
}

/// Get a draft with its files (its service account, its contractor, legal officers).
#[utoipa::path(
    get, path = "/api/v1/drafts/{id}", operation_id = "get_draft", tag = "Portal",
    params(("id" = Uuid, Path, description = "Draft"), PurposeQuery),
    responses(
        (status = 200, body = DraftInfo, description = "The draft"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Draft not found or not visible to the caller"),
    ),
    security(("service-account" = []), ("request-token" = []))
)]
async fn show(
    State(app): App,
    Path(id): Path<String>,
    Query(purpose): Query<PurposeQuery>,
    Acting(actor, session): Acting,
) -> Result<Json<DraftInfo>, Problem> {
    let stated = purpose.stated_in(session.as_ref())?;
    let draft = app.service.portal.portal_draft(&actor, draft_id(&id)?, &stated).await?;
    Ok(Json(DraftInfo::of(draft, &app.base_url)))
}

/// Get the chain of custody of a draft's original files, also after it was signed (legal officers).
#[utoipa::path(
    get, path = "/api/v1/drafts/{id}/custody", operation_id = "draft_custody", tag = "Portal",
    params(("id" = Uuid, Path, description = "Draft"), Start),
    responses(
        (status = 200, body = Vec<CustodyInfo>, description = "At most 1,000 events, oldest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Draft not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn custody(
    State(app): App,
    Path(id): Path<String>,
    Query(page): Query<Start>,
    caller: Caller,
) -> Result<Json<Vec<CustodyInfo>>, Problem> {
    let (id, from) = (draft_id(&id)?, LeafIndex(page.from));
    let events = app.service.audit.originals_custody(&caller.key, id, from).await?;
    Ok(Json(events.into_iter().map(CustodyInfo::from).collect()))
}

/// Erase a draft that is not signed (its service account, its contractor, legal officers).
#[utoipa::path(
    delete, path = "/api/v1/drafts/{id}", operation_id = "erase_draft", tag = "Portal",
    params(("id" = Uuid, Path, description = "Draft")),
    responses(
        (status = 204, description = "Its files and their keys are destroyed, and the erasure is logged"),
        (status = 400, body = Problem, description = "The draft was signed"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Draft not found or not visible to the caller"),
        (status = 409, body = Problem, description = "The draft is on legal hold"),
    ),
    security(("service-account" = []), ("request-token" = []))
)]
async fn erase(
    State(app): App,
    Path(id): Path<String>,
    Acting(actor, _): Acting,
) -> Result<StatusCode, Problem> {
    app.service.portal.erase_draft(&actor, draft_id(&id)?).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Read the events about the account's drafts, oldest first (service accounts).
#[utoipa::path(
    get, path = "/api/v1/draft-events", operation_id = "list_draft_events", tag = "Portal", params(EventsQuery),
    responses(
        (status = 200, body = DraftEventPage, description = "A page of events"),
        (status = 401, body = Problem, description = "Missing or revoked token"),
        (status = 403, body = Problem, description = "The account lacks the scope read"),
    ),
    security(("service-account" = []))
)]
async fn events(
    State(app): App,
    Query(query): Query<EventsQuery>,
    Account(account): Account,
) -> Result<Json<DraftEventPage>, Problem> {
    let after = query.after.unwrap_or(0);
    let events = app.service.portal.draft_events(&account, after, page_size(query.limit)).await?;
    let next = events.last().map_or(after, |event| event.id);
    Ok(Json(DraftEventPage { events: events.into_iter().map(DraftEvent::from).collect(), next }))
}
