//! Audit packs.

use attestry_api::{
    legal::packs::{CombinedPackRequest, PackSubject, SUBMISSIONS_HEADER},
    problem::Problem,
};
use attestry_proof::{format::FormatVersion, pack::Reader, size::TreeSize};
use attestry_service::audit::export::{PackRequest, PackScope, PackageRequest};
use axum::{
    body::Body,
    extract::{Path, Query, State},
    http::{HeaderName, HeaderValue, header},
    response::{IntoResponse, Response},
};
use serde::Deserialize;
use utoipa::IntoParams;
use utoipa_axum::{router::OpenApiRouter, routes};

use crate::{
    App, AppState,
    auth::{Caller, SignedBody},
    purpose::PurposeQuery,
    routes::{intake::submissions::submission_id, registration::statements::json_body},
};

pub(in crate::routes) fn routes() -> OpenApiRouter<AppState> {
    OpenApiRouter::new().routes(routes!(pack)).routes(routes!(combined_pack))
}

#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct PackQuery {
    /// Whether to include the submission's files.
    #[serde(default)]
    natives: bool,
    /// The audience to withhold payloads from: `legal` and `auditor` (nothing is withheld),
    /// `contractor`, `reviewer`, `consumer`, `public`.
    redact_for: Option<String>,
    /// The log size to export at. Defaults to the latest.
    at: Option<u64>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct FormatQuery {
    /// The format version of the tools that will verify the pack. Defaults to the log's. Version 3 adds earlier versions
    /// of the work, extracted text, and columns for review platforms.
    format_version: Option<u32>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
struct MatterQuery {
    /// Whether a case's pack for `legal` has the whole matter, as it is now. By default it does, unless `at` is given.
    matter: Option<bool>,
    /// For a case and the reader `claimant`: the compact package, which has only the public statuses of each submission.
    /// Verifiers before 0.1.4 do not read it; its own `verify.html` does.
    #[serde(default)]
    compact: bool,
}

impl FormatQuery {
    /// The tools of a later release read the latest version of this one.
    fn version(&self) -> Result<Option<FormatVersion>, Problem> {
        let known = self.format_version.map(|asked| asked.min(FormatVersion::LATEST.0).to_string());
        known.map(|it| it.parse().map_err(|reason: String| Problem::malformed(reason))).transpose()
    }
}

impl PackQuery {
    fn request(&self) -> Result<PackRequest, Problem> {
        let reader = match &self.redact_for {
            None => Reader::Legal,
            Some(word) => Reader::parse(word).ok_or_else(|| {
                let known = Reader::ALL.map(Reader::as_str).join(", ");
                Problem::malformed(format!("the audience must be one of: {known}"))
            })?,
        };
        Ok(PackRequest { reader, natives: self.natives, at: self.at.map(TreeSize) })
    }
}

/// Export an audit pack: one archive with everything a third party needs to verify a submission. It
/// is byte-identical for the same log position unless content has been erased.
#[utoipa::path(
    get, path = "/api/v1/submissions/{id}/pack", tag = "Submissions",
    params(("id" = uuid::Uuid, Path, description = "Submission"), PackQuery, FormatQuery, PurposeQuery),
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/zip", description = "The audit pack"),
        (status = 400, body = Problem, description = "Purpose missing, or unknown audience"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access"),
        (status = 404, body = Problem, description = "Submission not found or not visible to the caller, or no such position"),
    ),
    security(("request-token" = []))
)]
async fn pack(
    State(app): App,
    Path(id): Path<String>,
    Query(query): Query<PackQuery>,
    Query(format): Query<FormatQuery>,
    Query(purpose): Query<PurposeQuery>,
    caller: Caller,
) -> Result<Response, Problem> {
    let (id, request) = (submission_id(&id)?, query.request()?);
    let stated = purpose.stated(&caller)?;
    let pack = app
        .service
        .audit
        .audit_pack_in(format.version()?, &caller.key, id, request, &stated)
        .await?;
    let name = format!("pack-{id}-{}.zip", pack.dossier().size());
    archive(&name, Body::from_stream(std::sync::Arc::clone(&app.service).send_pack(pack)))
}

/// Export one audit pack for a case, legal hold, person, release or selection, with one index, report
/// and load file. An access record is logged for each submission.
#[utoipa::path(
    post, path = "/api/v1/packs", operation_id = "export_combined_pack", tag = "Takedown",
    params(FormatQuery, MatterQuery, PurposeQuery), request_body = CombinedPackRequest,
    responses(
        (status = 200, body = Vec<u8>, content_type = "application/zip", description = "The audit pack",
            headers(("Attestry-Submissions" = u64, description = "The number of submissions"))),
        (status = 400, body = Problem, description = "Purpose missing, unknown audience, too many submissions, or some that the caller may not export"),
        (status = 401, body = Problem, description = "Missing or invalid token"),
        (status = 403, body = Problem, description = "The caller does not have access"),
        (status = 404, body = Problem, description = "Not found or not visible to the caller, or no such position"),
    ),
    security(("request-token" = []))
)]
async fn combined_pack(
    State(app): App,
    Query(format): Query<FormatQuery>,
    Query(purpose): Query<PurposeQuery>,
    Query(MatterQuery { matter, compact }): Query<MatterQuery>,
    body: SignedBody,
) -> Result<Response, Problem> {
    let stated = purpose.stated_in(body.session.as_ref())?;
    let CombinedPackRequest { of, reader, natives, at } = json_body(&body.bytes)?;
    let is_for_claimant =
        reader == attestry_api::legal::matters::CLAIMANT && matches!(of, PackSubject::Case(_));
    if compact && !is_for_claimant {
        return Err(Problem::malformed("only the claimant's package of a case has a compact form"));
    }
    let request = PackQuery { natives, redact_for: Some(reader).filter(|_| !is_for_claimant), at }
        .request()?;
    let has_matter =
        is_for_claimant || (request.reader == Reader::Legal && matter.unwrap_or(at.is_none()));
    let (service, caller) = (&app.service, &body.key);
    let scope = match of {
        PackSubject::Case(id) => PackScope::Case(id),
        PackSubject::Hold(id) => PackScope::Hold(id),
        PackSubject::Person(who) => {
            PackScope::Person(service.identity.person_named(caller, &who).await?)
        }
        PackSubject::Release(version) => {
            PackScope::Release(service.release_named(caller, &version).await?)
        }
        PackSubject::Submissions(ids) => PackScope::Submissions(ids),
    };
    let format = format.version()?;
    let pack = match scope {
        PackScope::Case(case) if has_matter => {
            service
                .audit
                .response_package(
                    caller,
                    case,
                    PackageRequest {
                        is_for_claimant,
                        is_compact: compact,
                        natives,
                        at: request.at,
                        format,
                    },
                    &stated,
                )
                .await?
        }
        scope => service.audit.combined_pack_in(format, caller, scope, request, &stated).await?,
    };
    let (name, count) = (pack.file_name(), pack.submissions());
    let mut response = archive(&name, Body::from_stream(service.send_combined_pack(pack)))?;
    response.headers_mut().insert(HeaderName::from_static(SUBMISSIONS_HEADER), count.into());
    Ok(response)
}

fn archive(name: &str, body: Body) -> Result<Response, Problem> {
    let name = HeaderValue::from_str(&format!("attachment; filename=\"{name}\""))
        .map_err(|_| Problem::malformed("no file name can be derived for the pack"))?;
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("application/zip")),
        (header::CACHE_CONTROL, HeaderValue::from_static("private, no-store")),
        (header::CONTENT_DISPOSITION, name),
    ];
    Ok((headers, body).into_response())
}
