//! The browser's download of a release.

use std::sync::Arc;

use attestry_api::problem::Problem;
use attestry_http::{App, purpose::session_method};
use axum::{
    body::Body,
    extract::{Path, State},
    http::{Method, header},
    response::{IntoResponse as _, Response},
};

use crate::{frame::Frame, identity::session::to_sign_in};

/// `GET /releases/{version}/download`.
pub(super) async fn zip(
    State(app): App,
    f: Frame,
    method: Method,
    Path(version): Path<String>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let (key, session) = (&member.caller.key, session_method(member.caller.session.as_ref()));
    let body = if method == Method::HEAD {
        app.service.releases.downloadable(key, &key.program, &version).await?;
        attestry_http::unsent_body()
    } else {
        let download = app.service.releases.download_zip(key, &version, session).await?;
        Body::from_stream(Arc::clone(&app.service).send_zip(download))
    };
    // Program names and versions have no characters that need quoting.
    let disposition = format!("attachment; filename=\"{}-{version}.zip\"", key.program);
    let headers = [
        (header::CONTENT_TYPE, "application/zip"),
        (header::CACHE_CONTROL, "private, no-store"),
        (header::CONTENT_DISPOSITION, disposition.as_str()),
    ];
    Ok((headers, body).into_response())
}
