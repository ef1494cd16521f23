//! The signing link of a draft that a portal prepared: the submit page, starting from its files.

use std::sync::Arc;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, purpose::session_method, routes::intake::submissions::submission_id};
use attestry_proof::hash::Hash;
use attestry_service::{
    ServiceError,
    kernel::access::Stated,
    portal::{Actor, Content, DraftFile, Part},
};
use attestry_store::portal::DraftStatus;
use axum::{
    extract::{Path, State},
    http::StatusCode,
    response::{IntoResponse as _, Redirect, Response},
};
use serde::Serialize;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
};

/// What the page's scripts start from.
#[derive(Serialize)]
pub(super) struct Handed {
    submission: Uuid,
    /// Changes when the portal changes the files, so that the browser's copy of the old ones is not restored.
    revision: String,
    title: Option<String>,
    occupation: Option<String>,
    files: Vec<Value>,
    #[serde(skip)]
    pub return_url: Option<String>,
}

impl Handed {
    fn of(id: Uuid, content: Content) -> Self {
        let file = |DraftFile { part, path, size, sha256 }: DraftFile| {
            let (role, path) = match part {
                Part::Deliverable => ("deliverable", path),
                _ => ("request", format!("{}/{path}", part.as_str())),
            };
            let url = format!("/api/v1/drafts/{id}/files/{sha256}");
            json!({ "role": role, "path": path, "size": size, "type": "", "sha256": sha256, "url": url })
        };
        let files: Vec<Value> = content.files.into_iter().map(file).collect();
        let revision = Hash::of(json!(files).to_string().as_bytes()).to_hex();
        Self {
            submission: id,
            revision,
            title: content.title,
            occupation: content.occupation,
            files,
            return_url: content.return_url,
        }
    }
}

/// Why a draft cannot be signed.
#[derive(Template)]
#[template(path = "submit/unavailable.html")]
struct UnavailablePage<'a> {
    f: &'a Frame,
    message: &'static str,
}

/// `GET /drafts/{id}`.
pub(crate) async fn page(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let unavailable = |status: StatusCode, message: &'static str| {
        Ok(f.show_as(status, Kept::No, &UnavailablePage { f: &f, message }))
    };
    let actor = Actor::Member(Arc::clone(&member.caller.key));
    let stated = Stated {
        purpose: None,
        note: None,
        session: session_method(member.caller.session.as_ref()),
    };
    let draft = match app.service.portal.portal_draft(&actor, id, &stated).await {
        // A legal officer can reach it, but does not sign it.
        Err(ServiceError::NotFound { .. } | ServiceError::PurposeMissing) => {
            return unavailable(StatusCode::NOT_FOUND, "prepared-not-yours");
        }
        draft => draft?,
    };
    if app.service.ledger().submission(id).await.map_err(ServiceError::from)?.is_some() {
        // A signature that was interrupted is finished as an amendment.
        let rest = if draft.status == DraftStatus::Waiting { "/amend" } else { "" };
        return Ok(Redirect::to(&format!("/submissions/{id}{rest}")).into_response());
    }
    match draft.content.filter(|_| draft.status == DraftStatus::Waiting) {
        None => unavailable(StatusCode::GONE, "prepared-erased"),
        Some(_) if !draft.missing.is_empty() => {
            unavailable(StatusCode::CONFLICT, "prepared-incomplete")
        }
        Some(content) => {
            super::show(&app, &f, &member.caller, None, Some(Handed::of(id, content))).await
        }
    }
}

/// `POST /drafts/{id}`: the contractor declines, which erases the draft.
pub(crate) async fn decline(
    State(app): App,
    Path(id): Path<String>,
    act: Act,
) -> Result<Response, Problem> {
    app.service.portal.erase_draft(&Actor::Member(act.key), submission_id(&id)?).await?;
    Ok(Redirect::to("/submissions").into_response())
}
