//! Submissions: their custody, payloads sent ahead, and manifests.

use attestry_api::{
    intake::submissions::{
        CustodyInfo, FailedFileInfo, ManifestInfo, ManifestRequest, ProfileInfo, RecordInfo,
        RereadInfo, SubmissionInfo, SubmissionShown, UNANSWERED_HEADER,
    },
    problem::Problem,
};
use attestry_proof::size::LeafIndex;
use attestry_service::{Service, ServiceError, kernel::authorize::Action};
use attestry_store::ledger::{ManifestRecord, SubmissionRecord};
use axum::{
    Json,
    body::Body,
    extract::{Path, Query, State},
    http::StatusCode,
    response::IntoResponse,
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};
use uuid::Uuid;

use crate::{
    App, AppState,
    auth::{Caller, SignedBody, read_body, require_digest},
    purpose::PurposeQuery,
    routes::{registration::statements::json_body, transparency::log::digest},
};

/// Submissions in one answer.
const SUBMISSIONS_MAX: u32 = 200;
/// Largest payload.
const PAYLOAD_BYTES_MAX: usize = attestry_proof::payload::MAX_PAYLOAD_BYTES;

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(list))
        .routes(routes!(show))
        .routes(routes!(custody))
        .routes(routes!(records))
        .routes(routes!(envelope))
        .routes(routes!(profile))
        .routes(routes!(stage_payload))
        .routes(routes!(put_manifest))
        .routes(routes!(reread))
}

/// Read again the files on which the service's reader failed (those who may read the content).
///
/// The files are indexed and scanned in the background. A scan is logged only if its result differs.
#[utoipa::path(
    post, path = "/api/v1/rereads/{id}", tag = "Submissions",
    params(("id" = uuid::Uuid, Path, description = "A submission, or for legal officers also a draft or a case")),
    responses(
        (status = 200, body = RereadInfo, description = "What is read again, if anything"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller may not read the content"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn reread(
    State(app): App,
    Path(id): Path<String>,
    body: SignedBody,
) -> Result<Json<RereadInfo>, Problem> {
    let reread = app.service.legal.reread(&body.key, submission_id(&id)?).await?;
    let files = reread
        .files
        .into_iter()
        .map(|it| FailedFileInfo { sha256: it.sha256.to_hex(), reason: it.failure.to_string() });
    Ok(Json(RereadInfo { is_queued: reread.is_queued, files: files.collect() }))
}

pub(in crate::routes) fn info(
    record: &SubmissionRecord,
    manifests: &[ManifestRecord],
) -> SubmissionInfo {
    SubmissionInfo {
        id: record.id,
        owner: record.owner.to_string(),
        opened_index: record.opened.0,
        program: record.program.clone(),
        state: record.state().as_str().to_owned(),
        cleared_for: record.cleared.iter().map(|it| it.as_str().to_owned()).collect(),
        missing: record.attested.missing().map(|it| it.as_str().to_owned()).collect(),
        withdrawn: record.lifecycle().is_withdrawn(),
        manifests: manifests.iter().map(ManifestInfo::from).collect(),
    }
}

#[derive(Deserialize, IntoParams)]
struct Before {
    /// Continue with submissions opened before this position.
    before: Option<u64>,
}

/// List the caller's submissions, newest first.
#[utoipa::path(
    get, path = "/api/v1/submissions", operation_id = "list_submissions", tag = "Submissions", params(Before),
    responses(
        (status = 200, body = Vec<SubmissionInfo>, description = "At most 200, newest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
    ),
    security(("request-token" = []))
)]
async fn list(
    State(app): App,
    Query(page): Query<Before>,
    caller: Caller,
) -> Result<Json<Vec<SubmissionInfo>>, Problem> {
    let before = LeafIndex(page.before.unwrap_or(u64::MAX));
    let records = app.service.kernel.own_submissions(&caller.key, before, SUBMISSIONS_MAX).await?;
    let ledger = app.service.ledger();
    let mut submissions = Vec::with_capacity(records.len());
    for record in records {
        let manifests = ledger.manifests_of(record.id).await.map_err(ServiceError::from)?;
        submissions.push(info(&record, &manifests));
    }
    Ok(Json(submissions))
}

/// Get a submission.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}", operation_id = "show_submission", tag = "Submissions",
    params(("id" = Uuid, Path, description = "Submission")),
    responses(
        (status = 200, body = SubmissionShown, description = "The submission"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn show(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<Json<SubmissionShown>, Problem> {
    let id = submission_id(&id)?;
    let (record, _) =
        app.service.kernel.submission_for(&caller.key, Action::ReadSubmission, id).await?;
    Ok(Json(shown(&app.service, &record).await?))
}

pub(crate) async fn shown(
    service: &Service,
    record: &SubmissionRecord,
) -> Result<SubmissionShown, ServiceError> {
    let manifests = service.ledger().manifests_of(record.id).await?;
    let facts = service.kernel.facts_of(record).await?;
    Ok(SubmissionShown {
        submission: info(record, &manifests),
        status: facts.status().as_str().to_owned(),
        further_statuses: facts.further_statuses().map(|it| it.as_str().into()).collect(),
    })
}

#[derive(Deserialize, IntoParams)]
pub(crate) struct Start {
    /// Continue at this position.
    #[serde(default)]
    pub(crate) from: u64,
}

/// Get the chain of custody: every statement about a submission, in order, linked by leaf hashes.
/// Legal officers can also pass the ID of a case or legal hold.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/custody", tag = "Submissions",
    params(("id" = Uuid, Path, description = "Submission, case or legal hold"), Start, PurposeQuery),
    responses(
        (status = 200, body = Vec<CustodyInfo>, description = "At most 1,000 events, oldest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn custody(
    State(app): App,
    Path(id): Path<String>,
    Query(page): Query<Start>,
    Query(purpose): Query<PurposeQuery>,
    caller: Caller,
) -> Result<Json<Vec<CustodyInfo>>, Problem> {
    let stated = purpose.stated(&caller)?;
    let (id, from) = (submission_id(&id)?, LeafIndex(page.from));
    let events = app.service.audit.custody(&caller.key, id, from, &stated).await?;
    Ok(Json(events.into_iter().map(CustodyInfo::from).collect()))
}

/// List the typed records about a submission: entries that the tools of the log's format version pass over. A record
/// is listed for those who may read the statement in it.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/records", operation_id = "submission_records", tag = "Submissions",
    params(("id" = Uuid, Path, description = "Submission"), PurposeQuery),
    responses(
        (status = 200, body = Vec<RecordInfo>, description = "Oldest first"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
    ),
    security(("request-token" = []))
)]
async fn records(
    State(app): App,
    Path(id): Path<String>,
    Query(purpose): Query<PurposeQuery>,
    caller: Caller,
) -> Result<Json<Vec<RecordInfo>>, Problem> {
    let stated = purpose.stated(&caller)?;
    let records =
        app.service.audit.typed_records(&caller.key, submission_id(&id)?, &stated).await?;
    let records = records.into_iter().map(|it| RecordInfo {
        index: it.index.0,
        logged_at: it.logged_at.to_string(),
        payload: String::from_utf8_lossy(&it.payload).into_owned(),
        summary: it.summary.into_iter().map(|(label, value)| (label.to_owned(), value)).collect(),
    });
    Ok(Json(records.collect()))
}

/// Get the envelope of the latest attestation without its answers, for drafting a withdrawal. It is
/// available during a legal hold, and to a key that replaced the lost one. The header
/// `attestry-unanswered` lists members that hold placeholders; a withdrawal of schema 2 omits them.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/envelope", operation_id = "submission_envelope", tag = "Submissions",
    params(("id" = Uuid, Path, description = "Submission")),
    responses(
        (status = 200, body = Object, description = "Signer, governing law and manifests, as in a payload"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller may not withdraw it"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller, or it has no attestation"),
    ),
    security(("request-token" = []))
)]
async fn envelope(
    State(app): App,
    Path(id): Path<String>,
    caller: Caller,
) -> Result<impl IntoResponse, Problem> {
    let signed = app.service.registration.last_envelope(&caller.key, submission_id(&id)?).await?;
    let (mut envelope, unanswered) =
        signed.ok_or_else(|| Problem::not_found("this submission has no attestation"))?;
    envelope.answers.clear();
    Ok(([(UNANSWERED_HEADER, unanswered.join(" "))], Json(envelope)))
}

/// Get the caller's earlier answers about themselves and their employers, and the further questions of
/// their program. The answers come from submissions that are neither withdrawn nor erased.
#[utoipa::path(
    get, path = "/api/v1/profile", operation_id = "contractor_profile", tag = "Submissions",
    responses(
        (status = 200, body = ProfileInfo, description = "Empty answers before the first submission"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller may not list their own submissions"),
    ),
    security(("request-token" = []))
)]
async fn profile(State(app): App, caller: Caller) -> Result<Json<ProfileInfo>, Problem> {
    let remembered = app.service.registration.remembered(&caller.key).await?;
    let further = app.service.policies().questions().of(&caller.key.program);
    Ok(Json(ProfileInfo::new(
        app.service.signer_name(&caller.key).await?,
        further.into_iter().map(|further| further.as_str().to_owned()).collect(),
        remembered.profile.0,
        remembered.employers.into_iter().map(|employer| employer.0).collect(),
    )))
}

/// Stage a payload before its statement, for tools that register plain COSE.
#[utoipa::path(
    put, path = "/api/v1/submissions/{id}/payloads/{sha256}", tag = "Submissions",
    params(
        ("id" = Uuid, Path, description = "Submission"),
        ("sha256" = String, Path, description = "SHA-256 of the payload, hex"),
    ),
    request_body(content = String, content_type = "application/json"),
    responses(
        (status = 204, description = "Staged until its statement is registered"),
        (status = 400, body = Problem, description = "The digest does not match the path"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
        (status = 410, body = Problem, description = "The submission expired without a statement"),
        (status = 422, body = Problem, description = "Not the payload of a statement about this submission"),
        (status = 429, body = Problem, description = "Too many unfinished submissions"),
    ),
    security(("request-token" = []))
)]
async fn stage_payload(
    State(app): App,
    Path((id, sha256)): Path<(String, String)>,
    caller: Caller,
    body: Body,
) -> Result<StatusCode, Problem> {
    let id = submission_id(&id)?;
    app.service.intake.writable_submission(&caller.key, Action::StagePayload, id).await?;
    let bytes = read_body(body, PAYLOAD_BYTES_MAX).await?;
    require_digest(caller.body, &bytes)?;
    app.service.registration.stage_payload(&caller.key, id, digest(&sha256)?, &bytes).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Record a manifest so that it can be attested to. Its openings and every file it lists must
/// already be stored.
#[utoipa::path(
    put, path = "/api/v1/submissions/{id}/manifests/{commitment}", tag = "Submissions",
    params(
        ("id" = Uuid, Path, description = "Submission"),
        ("commitment" = String, Path, description = "Commitment, hex"),
    ),
    request_body = ManifestRequest,
    responses(
        (status = 200, body = ManifestInfo, description = "Recorded"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller"),
        (status = 409, body = Problem, description = "Files of the manifest are not stored"),
        (status = 422, body = Problem, description = "The openings do not match the commitment"),
    ),
    security(("request-token" = []))
)]
async fn put_manifest(
    State(app): App,
    Path((id, commitment)): Path<(String, String)>,
    body: SignedBody,
) -> Result<Json<ManifestInfo>, Problem> {
    let request: ManifestRequest = json_body(&body.bytes)?;
    let (id, commitment) = (submission_id(&id)?, digest(&commitment)?);
    let openings = digest(&request.openings)?;
    let recorded = app.service.intake.record_manifest(&body.key, id, commitment, openings).await;
    if let Err(attestry_service::ServiceError::FileErased { sha256 }) = recorded
        && let Some(path) = app.service.intake.path_in(id, openings, sha256).await
    {
        let detail = crate::routes::clearance::flags::ban_message(&path, sha256);
        return Err(Problem::new(
            axum::http::StatusCode::CONFLICT,
            "file-erased",
            "File was erased",
            detail,
        ));
    }
    Ok(Json(ManifestInfo::from(&recorded?)))
}

/// Reads an id as it is written in paths.
///
/// # Errors
/// A problem with status 400.
pub fn submission_id(text: &str) -> Result<Uuid, Problem> {
    let id = Uuid::try_parse(text).ok().filter(|id| id.hyphenated().to_string() == text);
    id.ok_or_else(|| Problem::malformed("a submission ID must be a lowercase, hyphenated UUID"))
}
