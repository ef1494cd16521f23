//! The log itself: who it is, how large it is, and proofs between its sizes.

use attestry_api::{
    problem::Problem,
    transparency::log::{About, ClauseSetInfo, Consistency},
};
use attestry_platform::limits::STATEMENTS_ASKED_MAX;
use attestry_proof::{hash::Hash, payload::succession::Succession, size::TreeSize};
use attestry_service::ServiceError;
use attestry_store::sets::try_in_sets;
use axum::{
    Json,
    extract::{Path, Query, State},
    http::{HeaderValue, header},
    response::{IntoResponse, Response},
};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{App, AppState, EntriesAccess, open::ReadsLog};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(about))
        .routes(routes!(consistency))
        .routes(routes!(published_payload))
        .routes(routes!(published_payloads))
        .routes(routes!(clause_text))
        .routes(routes!(clause_texts))
}

/// A log, its keys, and the restores that it continues.
#[derive(Serialize, ToSchema)]
struct Introduction {
    #[serde(flatten)]
    about: About,
    /// The log's format version. The service logs only what the tools of this version can read.
    format_version: u32,
    /// One for each restore after which the log continued under a new origin, oldest first. Omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(value_type = Vec<SuccessionSchema>, required = false)]
    successions: Vec<Succession>,
}

/// What was restored and what is known to be lost, signed by the old origin's checkpoint key.
#[derive(ToSchema)]
#[schema(as = Succession)]
#[expect(dead_code, reason = "it describes a type of a crate that does not depend on utoipa")]
struct SuccessionSchema {
    /// The vkey of the origin that ends.
    predecessor: String,
    /// The vkey of the origin that continues.
    successor: String,
    /// Entries restored, which is also the position of the succession.
    size: u64,
    /// Their root hash, hex.
    root: String,
    /// The last head that was acknowledged; null if it is unknown.
    last_head: Option<LastHead>,
    /// Origins of earlier successors of the restored tree. All of their own entries are lost.
    abandoned: Vec<String>,
    /// Whether the journal had every withdrawal, legal hold, revocation and erasure since the restored size.
    journal_complete: bool,
    /// Ed25519 signature, in unpadded base64url.
    signature: String,
}

/// The last head that a log acknowledged before it was restored.
#[derive(ToSchema)]
#[expect(dead_code, reason = "it describes a type of a crate that does not depend on utoipa")]
struct LastHead {
    /// The origin that signed it.
    origin: String,
    /// Its size.
    size: u64,
    /// Its root hash, hex.
    root: String,
}

/// Get the log's name, keys, size and clause sets.
///
/// A log that continues another after a restore also lists its signed `successions`.
#[utoipa::path(
    get, path = "/api/v1/log", tag = "Log",
    responses((status = 200, body = Introduction, description = "The current state of the log"))
)]
async fn about(State(app): App, _: ReadsLog) -> Result<Json<Introduction>, Problem> {
    let format_version = app.service.format_version().await?.0;
    let (log, policies) = (app.service.log(), app.service.policies());
    let head = log.head();
    let about = About {
        origin: log.origin().to_owned(),
        note_vkey: log.verifier_key().to_string(),
        receipt_key: log.signers().receipt.public_key().thumbprint().to_string(),
        service_key: log.signers().service.public_key().thumbprint().to_string(),
        size: head.size.0,
        root: head.root.to_hex(),
        entries_public: app.entries == EntriesAccess::Public,
        clause_sets: policies.clauses().texts().iter().map(ClauseSetInfo::from).collect(),
    };
    Ok(Json(Introduction {
        about,
        format_version,
        successions: log.lineage().successions().to_vec(),
    }))
}

#[derive(Deserialize, IntoParams)]
struct Sizes {
    /// Smaller tree size.
    from: u64,
    /// Larger tree size.
    to: u64,
}

/// Get a proof that the tree of size `to` extends the tree of size `from`.
#[utoipa::path(
    get, path = "/api/v1/consistency", tag = "Log", params(Sizes),
    responses(
        (status = 200, body = Consistency, description = "The proof"),
        (status = 404, body = Problem, description = "The log never had these sizes"),
    )
)]
async fn consistency(
    State(app): App,
    _: ReadsLog,
    Query(sizes): Query<Sizes>,
) -> Result<Json<Consistency>, Problem> {
    let path = app.service.log().consistency(TreeSize(sizes.from), TreeSize(sizes.to)).await;
    let path = path.map_err(ServiceError::from)?.into_iter().map(Hash::to_hex).collect();
    Ok(Json(Consistency { from: sizes.from, to: sizes.to, path }))
}

/// Get a published payload (genesis, policy, keys, status) by its SHA-256 hash.
#[utoipa::path(
    get, path = "/api/v1/payloads/{sha256}", tag = "Log",
    params(("sha256" = String, Path, description = "SHA-256 in hex")),
    responses(
        (status = 200, body = String, content_type = "application/json", description = "The payload"),
        (status = 404, body = Problem, description = "No such payload"),
    )
)]
async fn published_payload(
    State(app): App,
    _: ReadsLog,
    Path(sha256): Path<String>,
) -> Result<Response, Problem> {
    let bytes = app.service.kernel.public_payload(digest(&sha256)?).await?;
    Ok(([(header::CONTENT_TYPE, HeaderValue::from_static("application/json"))], bytes)
        .into_response())
}

#[derive(Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct Digests {
    /// Up to 64 SHA-256 hashes in hex, separated by commas.
    sha256: String,
}

/// Get the exact texts of several published payloads, in the order of the request.
#[utoipa::path(
    get, path = "/api/v1/payloads", tag = "Log", params(Digests),
    responses(
        (status = 200, body = Vec<String>, description = "The payloads"),
        (status = 400, body = Problem, description = "Too many hashes, or a malformed one"),
        (status = 404, body = Problem, description = "One of the payloads does not exist"),
    )
)]
async fn published_payloads(
    State(app): App,
    _: ReadsLog,
    Query(Digests { sha256 }): Query<Digests>,
) -> Result<Json<Vec<String>>, Problem> {
    if sha256.split(',').count() > STATEMENTS_ASKED_MAX {
        return Err(Problem::malformed(format!(
            "ask for at most {STATEMENTS_ASKED_MAX} payloads at a time"
        )));
    }
    let digests = sha256.split(',').map(digest).collect::<Result<Vec<_>, _>>()?;
    let reads = Vec::from_iter(digests.into_iter().map(|it| app.service.kernel.public_payload(it)));
    let payloads = try_in_sets(reads).await?;
    Ok(Json(payloads.iter().map(|it| String::from_utf8_lossy(it).into_owned()).collect()))
}

/// Get the exact text of a clause set.
#[utoipa::path(
    get, path = "/api/v1/clauses/{set}/{version}/{locale}", tag = "Log",
    params(
        ("set" = String, Path, description = "Clause set"),
        ("version" = String, Path, description = "Version"),
        ("locale" = String, Path, description = "Language"),
    ),
    responses(
        (status = 200, body = String, content_type = "text/markdown", description = "The text"),
        (status = 404, body = Problem, description = "No such text"),
    )
)]
async fn clause_text(
    State(app): App,
    _: ReadsLog,
    Path((set, version, locale)): Path<(String, String, String)>,
) -> Result<Response, Problem> {
    let policies = app.service.policies();
    let found = policies.clauses().get(&set, &version, &locale);
    let found = found
        .ok_or_else(|| Problem::not_found("no such clause set; GET /api/v1/log lists them"))?;
    let kind = HeaderValue::from_static("text/markdown; charset=utf-8");
    Ok(([(header::CONTENT_TYPE, kind)], found.content().to_owned()).into_response())
}

/// Get the exact texts of all clause sets, in the order in which `GET /api/v1/log` lists them.
#[utoipa::path(
    get, path = "/api/v1/clause-texts", tag = "Log",
    responses((status = 200, body = Vec<String>, description = "The texts"))
)]
async fn clause_texts(State(app): App, _: ReadsLog) -> Json<Vec<String>> {
    let policies = app.service.policies();
    Json(policies.clauses().texts().iter().map(|text| text.content().to_owned()).collect())
}

pub(in crate::routes) fn digest(hex: &str) -> Result<Hash, Problem> {
    Hash::from_hex(hex)
        .ok_or_else(|| Problem::malformed("a SHA-256 hash must be 64 lowercase hex digits"))
}
