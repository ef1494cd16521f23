//! What a browser needs to anonymize by itself: the module, its worker and the scanner's rules.

use attestry_api::problem::Problem;
use attestry_http::{App, AppState, auth::Caller};
use attestry_service::intake::browser_module::{BrowserModule, ModuleFile};
use axum::{
    extract::State,
    http::{HeaderMap, HeaderValue, header},
    response::{IntoResponse as _, Response},
};
use flate2::Compression;
use serde_json::{Value, json};

use super::may_submit;
use crate::packed;

/// A worker has the policy of its own script. This one may compile WebAssembly, and can make no request.
const WORKER_POLICY: &str = "default-src 'none'; script-src 'wasm-unsafe-eval'";
const WASM: &str = "wasm";
const SCRIPT: &str = "js";

fn name(file: &ModuleFile, extension: &str) -> String {
    format!("anonymizer-{}.{extension}", file.sha256.to_hex())
}

/// Where the page finds the module's parts.
pub(super) fn locations(app: &AppState, module: &BrowserModule) -> Value {
    json!({
        "wasm": format!("/assets/{}", name(&module.wasm, WASM)),
        "sha256": module.wasm.sha256.to_hex(),
        "script": format!("/assets/{}", name(&module.script, SCRIPT)),
        "rules": format!("/submissions/new/rules?policies={}", app.service.policies().digest().to_hex()),
    })
}

/// A file of the module, if `asked` is its name.
pub(crate) fn serve(app: &AppState, asked: &str, headers: &HeaderMap) -> Option<Response> {
    let module = app.service.browser_module()?;
    let files = [
        (&module.wasm, WASM, "application/wasm"),
        (&module.script, SCRIPT, "text/javascript; charset=utf-8"),
    ];
    let (file, _, kind) = files.into_iter().find(|(file, end, _)| name(file, end) == asked)?;
    let brotli = file.brotli.as_ref().filter(|_| packed::is_accepted(headers, "br"));
    let headers = [
        (header::CONTENT_TYPE, kind),
        (header::CACHE_CONTROL, "public, max-age=31536000, immutable"),
        (header::CONTENT_SECURITY_POLICY, WORKER_POLICY),
    ];
    let response = (headers, brotli.unwrap_or(&file.bytes).clone()).into_response();
    Some(encoded(response, brotli.map(|_| "br")))
}

/// `GET /submissions/new/rules`: the rule files in force, by name. The page's URL for them changes with the policies.
pub(crate) async fn rules(
    State(app): App,
    caller: Caller,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    may_submit(&app, &caller.key)?;
    let (policies, is_packed) = (app.service.policies(), packed::is_accepted(&headers, "gzip"));
    let files = policies.scan_files().into_iter();
    let rules = Value::from_iter(files.map(|(name, bytes)| (name, String::from_utf8_lossy(bytes))))
        .to_string();
    let body =
        if is_packed { packed::gzip(&rules, Compression::fast()) } else { rules.into_bytes() };
    let headers = [
        (header::CONTENT_TYPE, "application/json"),
        (header::CACHE_CONTROL, "private, max-age=86400"),
    ];
    Ok(encoded((headers, body).into_response(), is_packed.then_some("gzip")))
}

fn encoded(mut response: Response, coding: Option<&'static str>) -> Response {
    response.headers_mut().insert(header::VARY, HeaderValue::from_static("accept-encoding"));
    if let Some(coding) = coding {
        response.headers_mut().insert(header::CONTENT_ENCODING, HeaderValue::from_static(coding));
    }
    response
}
