//! One audit pack for a case, a legal hold, a person, a release or selected search results.

use attestry_api::problem::Problem;
use attestry_http::{App, AppState, auth::Caller, purpose::session_method, session::acts};
use attestry_proof::{pack::Reader, payload::access::AccessPurpose};
use attestry_service::{
    audit::export::{PackRequest, PackScope, PackageRequest},
    kernel::access::Stated,
};
use axum::{
    Form, Json,
    body::Body,
    extract::{Query, State},
    http::{HeaderMap, HeaderValue, header},
    response::{IntoResponse as _, Response},
};

use super::read;
use crate::{
    frame::Frame,
    identity::session::to_sign_in,
    typed::{Typed, mend},
};

/// `POST /export`. The export is logged, so it takes more than an address.
pub(crate) async fn download(
    State(app): App,
    f: Frame,
    headers: HeaderMap,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let typed = Typed::new(pairs);
    let caller = acts(&app, &headers, typed.get("csrf_token")).await?;
    let Some(caller) = caller else { return Ok(to_sign_in(&f)) };
    let id = read("id", typed.get("id"))?;
    let scope = match typed.get("scope") {
        "case" => PackScope::Case(id),
        "hold" => PackScope::Hold(id),
        "person" => PackScope::Person(id),
        "release" => PackScope::Release(id),
        _ => return Err(Problem::malformed("the scope must be case, hold, person or release")),
    };
    send(&app, &caller, scope, &typed).await
}

/// `GET /export/progress`: the caller's own export, or `null` until this node has begun it.
pub(crate) async fn progress(
    State(app): App,
    f: Frame,
    Query(pairs): Query<Vec<(String, String)>>,
) -> Response {
    let Some(member) = f.member() else { return to_sign_in(&f) };
    let progress = Typed::new(pairs)
        .get("ticket")
        .parse()
        .ok()
        .and_then(|it| app.service.export_progress(&member.caller.key, it));
    ([(header::CACHE_CONTROL, "private, no-store")], Json(progress)).into_response()
}

/// The pack for the reader that the form names.
pub(super) async fn send(
    app: &AppState,
    caller: &Caller,
    scope: PackScope,
    typed: &Typed,
) -> Result<Response, Problem> {
    let is_compact = typed.is("redact_for", "claimant-compact");
    let is_for_claimant = (is_compact
        || typed.is("redact_for", attestry_api::legal::matters::CLAIMANT))
        && matches!(scope, PackScope::Case(_));
    let reader =
        Reader::parse(typed.get("redact_for")).or(is_for_claimant.then_some(Reader::Public));
    let reader = reader.ok_or_else(|| mend("redact_for", "pack-for-missing"))?;
    let request = PackRequest { reader, natives: typed.is("natives", "true"), at: None };
    let is_in_case = matches!(scope, PackScope::Case(_)) || typed.filled("case").is_some();
    let stated = Stated {
        purpose: Some(if is_in_case { AccessPurpose::Case } else { AccessPurpose::Legal }),
        note: None,
        session: session_method(caller.session.as_ref()),
    };
    let format = typed.filled("format_version").map(str::parse).transpose();
    let format = format.map_err(|reason: String| Problem::malformed(reason))?;
    let pack = match scope {
        PackScope::Case(case) if is_for_claimant || reader == Reader::Legal => {
            let request = PackageRequest {
                is_for_claimant,
                is_compact,
                natives: request.natives,
                at: None,
                format,
            };
            app.service.audit.response_package(&caller.key, case, request, &stated).await?
        }
        scope => {
            app.service.audit.combined_pack_in(format, &caller.key, scope, request, &stated).await?
        }
    };
    if let Ok(ticket) = typed.get("ticket").parse() {
        app.service.watch_export(&pack, ticket);
    }
    let name = HeaderValue::try_from(format!("attachment; filename=\"{}\"", pack.file_name()))
        .map_err(|_| Problem::malformed("no file name can be derived for the pack"))?;
    let headers = [
        (header::CONTENT_TYPE, HeaderValue::from_static("application/zip")),
        (header::CACHE_CONTROL, HeaderValue::from_static("private, no-store")),
        (header::CONTENT_DISPOSITION, name),
    ];
    Ok((headers, Body::from_stream(app.service.send_combined_pack(pack))).into_response())
}
