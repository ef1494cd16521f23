//! Entries, and what proves them.

use attestry_api::{problem::Problem, transparency::entries::EntryInfo};
use attestry_platform::limits::STATEMENTS_ASKED_MAX;
use attestry_proof::{
    cose::{Attachments, SignedStatement, Subject, statement::MAX_PAYLOAD_BYTES},
    size::{LeafIndex, TreeSize},
};
use attestry_service::{
    ServiceError,
    kernel::authorize::{Action, Thing},
};
use attestry_store::sets::try_in_sets;
use axum::{
    Json,
    extract::{FromRequestParts as _, Path, Query, Request, State},
    http::{HeaderValue, header},
    response::{IntoResponse, Response},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState,
    auth::Caller,
    open::ReadsLog,
    purpose::PurposeQuery,
    routes::registration::scrapi::{COSE, entry_id},
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(entry))
        .routes(routes!(proof))
        .routes(routes!(transparent_statement))
        .routes(routes!(transparent_statements))
        .routes(routes!(payload))
}

/// Get the public header of an entry.
#[utoipa::path(
    get, path = "/api/v1/entries/{index}", tag = "Entries",
    params(("index" = u64, Path, description = "Position")),
    responses(
        (status = 200, body = EntryInfo, description = "The entry's header"),
        (status = 401, body = Problem, description = "This log restricts encrypted entries to members"),
        (status = 404, body = Problem, description = "No such entry"),
    )
)]
async fn entry(
    State(app): App,
    Path(index): Path<String>,
    request: Request,
) -> Result<Json<EntryInfo>, Problem> {
    let (index, statement) = statement(&app, &index).await?;
    require_reader(&app, &[&statement], request).await?;
    let header = statement.header();
    Ok(Json(EntryInfo {
        index: index.0,
        leaf_hash: statement.leaf_hash().to_hex(),
        subject: header.subject.uri(),
        issuer: header.issuer.to_string(),
        issued_at: header.issued_at,
        content_type: header.content_type.as_str().to_owned(),
        payload_sha256: statement.payload_digest().to_hex(),
    }))
}

#[derive(Deserialize, IntoParams)]
struct Wait {
    /// Wait for the next checkpoint if none covers the entry yet.
    #[serde(default)]
    wait: bool,
}

/// Get a `.tlog-proof` (C2SP tlog-proof) against a cosigned checkpoint if one covers the entry,
/// otherwise against the latest.
#[utoipa::path(
    get, path = "/api/v1/entries/{index}/proof", tag = "Entries",
    params(("index" = u64, Path, description = "Position"), Wait),
    responses(
        (status = 200, body = String, content_type = "text/plain", description = "The proof"),
        (status = 404, body = Problem, description = "No such entry, or no checkpoint covers it yet"),
    )
)]
async fn proof(
    State(app): App,
    _: ReadsLog,
    Path(index): Path<String>,
    Query(wait): Query<Wait>,
) -> Result<Response, Problem> {
    let index = entry_id(&index)?;
    let proof = checkpointed_proof(&app, index, wait.wait).await?;
    Ok(([(header::CONTENT_TYPE, HeaderValue::from_static("text/plain; charset=utf-8"))], proof)
        .into_response())
}

/// Get the transparent statement: the entry with a receipt, a checkpoint proof and the signer's key
/// attached.
///
/// At format version 1, a typed record that holds an exact status also has its payload attached.
#[utoipa::path(
    get, path = "/api/v1/entries/{index}/statement", tag = "Entries",
    params(("index" = u64, Path, description = "Position"), Wait),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/cose", description = "The transparent statement"),
        (status = 401, body = Problem, description = "This log restricts encrypted entries to members"),
        (status = 404, body = Problem, description = "No such entry, or no checkpoint covers it yet"),
    )
)]
async fn transparent_statement(
    State(app): App,
    Path(index): Path<String>,
    Query(wait): Query<Wait>,
    request: Request,
) -> Result<Response, Problem> {
    let (index, statement) = statement(&app, &index).await?;
    require_reader(&app, &[&statement], request).await?;
    let attachments = attachments(&app, index, &statement, wait.wait).await?;
    let bytes = attachments.encode(&statement).map_err(ServiceError::from)?;
    Ok(([(header::CONTENT_TYPE, HeaderValue::from_static(COSE))], bytes).into_response())
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct Positions {
    /// Up to 64 positions, separated by commas.
    entries: String,
}

/// Get several transparent statements as a CBOR sequence, in the order of the request.
///
/// A published statement also has its payload attached.
#[utoipa::path(
    get, path = "/api/v1/transparent-statements", tag = "Entries", params(Positions, Wait),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/cbor-seq", description = "The transparent statements"),
        (status = 400, body = Problem, description = "Too many positions"),
        (status = 401, body = Problem, description = "This log restricts encrypted entries to members"),
        (status = 404, body = Problem, description = "One of the entries does not exist, or no checkpoint covers it yet"),
    )
)]
async fn transparent_statements(
    State(app): App,
    Query(Positions { entries }): Query<Positions>,
    Query(wait): Query<Wait>,
    request: Request,
) -> Result<Response, Problem> {
    if entries.split(',').count() > STATEMENTS_ASKED_MAX {
        return Err(Problem::malformed(format!(
            "ask for at most {STATEMENTS_ASKED_MAX} entries at a time"
        )));
    }
    let found =
        try_in_sets(Vec::from_iter(entries.split(',').map(|it| statement(&app, it)))).await?;
    require_reader(&app, &Vec::from_iter(found.iter().map(|(_, it)| it)), request).await?;
    let prove = async |(index, statement): &(LeafIndex, SignedStatement)| {
        let mut attachments = attachments(&app, *index, statement, wait.wait).await?;
        if !statement.header().content_type.is_sealed() {
            let payload = app.service.kernel.public_payload(statement.payload_digest()).await?;
            attachments.payload = Some(payload).filter(|it| it.len() <= MAX_PAYLOAD_BYTES);
        }
        Ok::<_, Problem>(attachments.encode(statement).map_err(ServiceError::from)?)
    };
    let sequence = try_in_sets(Vec::from_iter(found.iter().map(prove))).await?.concat();
    let kind = HeaderValue::from_static("application/cbor-seq");
    Ok(([(header::CONTENT_TYPE, kind)], sequence).into_response())
}

async fn attachments(
    app: &AppState,
    index: LeafIndex,
    statement: &SignedStatement,
    wait: bool,
) -> Result<Attachments, Problem> {
    let issuer = statement.header().issuer;
    let issuer_key = match app.service.log().service_key(issuer) {
        Some(service) => service,
        None => app.service.kernel.key(issuer).await?.key,
    };
    Ok(Attachments {
        receipts: vec![app.service.log().receipt(index).await.map_err(ServiceError::from)?],
        issuer_key: Some(issuer_key),
        log_proof: Some(checkpointed_proof(app, index, wait).await?),
        payload: app.service.kernel.status_record(index, statement.header()).await?,
    })
}

/// Get the exact bytes that the statement commits to (the submission's owner, and roles that may
/// read all content).
#[utoipa::path(
    get, path = "/api/v1/entries/{index}/payload", tag = "Entries",
    params(("index" = u64, Path, description = "Position"), PurposeQuery),
    responses(
        (status = 200, body = String, content_type = "application/json", description = "The payload"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 404, body = Problem, description = "Entry not found or not visible to the caller, or its payload was erased"),
    ),
    security(("request-token" = []))
)]
async fn payload(
    State(app): App,
    Path(index): Path<String>,
    Query(purpose): Query<PurposeQuery>,
    caller: Caller,
) -> Result<Response, Problem> {
    let (index, statement) = statement(&app, &index).await?;
    let bytes = match statement.header().subject {
        Subject::Submission(submission) => {
            let stated = purpose.stated(&caller)?;
            app.service.kernel.open_payload(&caller.key, submission, index, &stated).await?
        }
        Subject::Key(_) => {
            app.service.authorize(None, Action::ReadLog, Thing::Log)?;
            Some(app.service.kernel.public_payload(statement.payload_digest()).await?)
        }
    };
    let bytes = bytes
        .ok_or_else(|| Problem::not_found(format!("the payload of entry {index} was erased")))?;
    Ok(([(header::CONTENT_TYPE, HeaderValue::from_static("application/json"))], bytes)
        .into_response())
}

/// Sealed statements are read as entry bundles are: by anybody, or by members only. What the
/// service publishes is what verifiers derive keys from, so anybody reads that.
async fn require_reader(
    app: &AppState,
    statements: &[&SignedStatement],
    request: Request,
) -> Result<(), Problem> {
    let sealed = statements.iter().copied().filter(|it| it.header().content_type.is_sealed());
    let sealed = Vec::from_iter(sealed);
    if sealed.len() < statements.len() {
        app.service.authorize(None, Action::ReadLog, Thing::Log)?;
    }
    if sealed.is_empty() { Ok(()) } else { require_member(app, &sealed, request).await }
}

/// Entries are for everybody if the rules say so, else for members.
pub(in crate::routes) async fn may_read_entries(
    app: &AppState,
    request: Request,
) -> Result<(), Problem> {
    require_member(app, &[], request).await
}

async fn require_member(
    app: &AppState,
    statements: &[&SignedStatement],
    request: Request,
) -> Result<(), Problem> {
    if app.service.authorize(None, Action::ReadEntries, Thing::Log).is_ok() {
        return Ok(());
    }
    let (mut parts, _body) = request.into_parts();
    let caller = Caller::from_request_parts(&mut parts, app).await?;
    // Restricted staff can still acknowledge a legal hold, and need its receipt.
    let own = caller.key.key.thumbprint();
    let is_own = !statements.is_empty() && statements.iter().all(|it| it.header().issuer == own);
    if is_own && app.service.key_restriction(&caller.key).is_some() {
        return Ok(());
    }
    Ok(app.service.authorize(Some(&caller.key), Action::ReadEntries, Thing::Log)?)
}

async fn statement(app: &AppState, index: &str) -> Result<(LeafIndex, SignedStatement), Problem> {
    let index = entry_id(index)?;
    let entry = app.service.kernel.entry(index).await?;
    Ok((index, SignedStatement::parse_entry(&entry.entry).map_err(ServiceError::from)?))
}

async fn checkpointed_proof(
    app: &AppState,
    index: LeafIndex,
    wait: bool,
) -> Result<Vec<u8>, Problem> {
    let log = app.service.log();
    if wait && index.0 < log.head().size.0 {
        log.checkpoint_beyond(TreeSize(index.0)).await;
    }
    Ok(app.service.transparency.proof_file(index).await?)
}
