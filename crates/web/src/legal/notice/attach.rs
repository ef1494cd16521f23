//! Attaching a file by the case link. It comes after the notice: browsers forget a chosen file when answers
//! are shown to be checked.

use attestry_api::problem::Problem;
use attestry_http::{App, AppState, open::FilesNotices, routes::legal::notices::too_many};
use attestry_service::legal::cases::ATTACHED_BYTES_MAX;
use axum::{
    Router,
    extract::{DefaultBodyLimit, Multipart, Path, State, multipart::MultipartError},
    http::StatusCode,
    response::{IntoResponse as _, Redirect, Response},
    routing::post,
};

use super::{Peer, case::page, peer_of};
use crate::{
    frame::{Frame, Kept},
    typed::{Typed, mend},
};

/// Name of the field with the file.
const FILE: &str = "file";
/// Most bytes of the form around it.
const AROUND_BYTES_MAX: usize = 16 << 10;

/// The route whose body may take long and is whole in memory.
pub(crate) fn patient() -> Router<AppState> {
    let limit = DefaultBodyLimit::max(ATTACHED_BYTES_MAX + AROUND_BYTES_MAX);
    Router::new().route("/notices/{secret}/files", post(attach).layer(limit))
}

/// `POST /notices/{secret}/files`.
async fn attach(
    State(app): App,
    _: FilesNotices,
    f: Frame,
    Path(secret): Path<String>,
    peer: Peer,
    form: Multipart,
) -> Result<Response, Problem> {
    // Who has no link takes nothing from the quota of those who have one.
    let case = app.service.legal.case_by_link(&secret).await?;
    match take(&app, &secret, peer, form).await {
        Ok(()) => Ok(Redirect::to(&format!("/notices/{secret}#said")).into_response()),
        Err(problem) => {
            let (nothing, trouble) = (Typed::default(), Some(problem.clone()));
            let page = page(&app, &f, &secret, case, &nothing, trouble).await?;
            Ok(f.show_as(problem.status(), Kept::No, &page))
        }
    }
}

async fn take(
    app: &AppState,
    secret: &str,
    peer: Peer,
    mut form: Multipart,
) -> Result<(), Problem> {
    app.admit_file(peer_of(peer)).await.map_err(too_many)?;
    while let Some(field) = form.next_field().await.map_err(broken)? {
        if field.name() != Some(FILE) {
            continue;
        }
        let name = field.file_name().unwrap_or_default().to_owned();
        let bytes = field.bytes().await.map_err(broken)?;
        // What browsers send when nothing was chosen.
        if name.is_empty() && bytes.is_empty() {
            break;
        }
        app.service.legal.attach_by_link(secret, &name, bytes.into()).await?;
        return Ok(());
    }
    Err(mend("file", "mend-file"))
}

fn broken(error: MultipartError) -> Problem {
    match error.status() {
        StatusCode::PAYLOAD_TOO_LARGE => {
            let detail = format!("a file has at most {} MB", ATTACHED_BYTES_MAX >> 20);
            Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "too-large", "Too large", detail)
        }
        _ => mend("file", "mend-file-cut"),
    }
}
