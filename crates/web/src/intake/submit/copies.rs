//! The anonymization step's requests to the service. `attestry_scrub::browser` defines their bodies and responses.

use attestry_api::problem::Problem;
use attestry_http::{
    App, AppState,
    auth::{Caller, read_body, require_digest},
    routes::intake::beforehand::{
        SEARCH_TIME_MAX, SEARCHED_BYTES_MAX, SEARCHED_FILES_MAX, too_long, turn_for,
    },
};
use attestry_scrub::browser::{Error, HEAD_BYTES_MAX, Request};
use attestry_service::intake::anonymize::Operation;
use axum::{
    body::Body,
    extract::{Query, State},
    http::HeaderMap,
    response::Response,
};

use super::may_submit;
use crate::{frame::Frame, view};

/// `POST /submissions/new/copies`: anonymizes originals.
pub(super) async fn copies(
    State(app): App,
    f: Frame,
    caller: Caller,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    may_submit(&app, &caller.key)?;
    let signer = app.service.signer_name(&caller.key).await?.unwrap_or_default();
    run(&app, &f, &caller, &headers, body, Operation::Copies { signer }).await
}

/// `POST /submissions/new/view`: shows an original or its copy.
pub(super) async fn view(
    State(app): App,
    f: Frame,
    caller: Caller,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    may_submit(&app, &caller.key)?;
    run(&app, &f, &caller, &headers, body, Operation::View).await
}

/// `POST /submissions/new/check`: the second pass, on copies that the device made.
pub(super) async fn check(
    State(app): App,
    f: Frame,
    caller: Caller,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    may_submit(&app, &caller.key)?;
    run(&app, &f, &caller, &headers, body, Operation::SecondPass).await
}

/// What the contractor agreed to.
#[derive(serde::Deserialize)]
pub(super) struct Consent {
    submission: uuid::Uuid,
    provider: String,
}

/// `POST /submissions/new/read`: the second reader reads copies.
pub(super) async fn read(
    State(app): App,
    caller: Caller,
    Query(Consent { submission, provider }): Query<Consent>,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    may_submit(&app, &caller.key)?;
    let turn = turn_for(&app, &caller, &headers).await?;
    let work = async {
        let bytes = read_body(body, SEARCHED_BYTES_MAX + HEAD_BYTES_MAX).await?;
        require_digest(caller.body, &bytes)?;
        let files = Vec::from_iter(
            parsed(&bytes)?.files().map(|(name, file)| (name.to_owned(), bytes.slice_ref(file))),
        );
        drop(bytes);
        Ok::<_, Problem>(
            app.service.second_reading(&caller.key, (submission, &provider), turn, files).await?,
        )
    };
    let read = tokio::time::timeout(SEARCH_TIME_MAX, work).await.map_err(|_| too_long())??;
    Ok(view::respond(serde_json::json!(read).to_string().into_bytes()))
}

fn parsed(bytes: &[u8]) -> Result<Request<'_>, Problem> {
    let request = Request::parse(bytes)
        .ok()
        .filter(|it| it.is_within(SEARCHED_FILES_MAX, SEARCHED_BYTES_MAX));
    request.ok_or_else(|| Problem::malformed(Error::Malformed.to_string()))
}

async fn run(
    app: &AppState,
    f: &Frame,
    caller: &Caller,
    headers: &HeaderMap,
    body: Body,
    operation: Operation,
) -> Result<Response, Problem> {
    if !matches!(operation, Operation::SecondPass) {
        app.service.identity.require_originals_allowed(&caller.key.program).await?;
    }
    // The turn comes first, so that files do not fill memory while they wait for it.
    let turn = turn_for(app, caller, headers).await?;
    let work = async {
        let bytes = read_body(body, SEARCHED_BYTES_MAX + HEAD_BYTES_MAX).await?;
        require_digest(caller.body, &bytes)?;
        parsed(&bytes)?.deny_list().map_err(|_| Problem::malformed(f.say("anonymize-bad-name")))?;
        Ok::<_, Problem>(app.service.anonymize(turn, operation, bytes).await?)
    };
    Ok(view::respond(tokio::time::timeout(SEARCH_TIME_MAX, work).await.map_err(|_| too_long())??))
}
