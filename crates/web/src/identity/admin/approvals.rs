//! Dual control: turning it on, and signing or declining the requests of the officer's program.

use askama::Template;
use attestry_api::{
    identity::approvals::{ApprovalRequestInfo, HolderInfo},
    problem::Problem,
};
use attestry_http::{App, AppState, routes::identity::approvals::request_info};
use attestry_proof::hash::Hash;
use attestry_service::kernel::authorize::{Action, Thing};
use axum::{
    extract::{Path, State},
    response::{IntoResponse as _, Redirect, Response},
};

use super::{status_of, to_mend};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
};

const PATH: &str = "/program/approvals";

#[derive(Template)]
#[template(path = "program-approvals.html")]
struct ApprovalsPage<'a> {
    f: &'a Frame,
    thumbprint: String,
    /// The entry that turned dual control on.
    since: Option<u64>,
    may_request: bool,
    /// Staff invitations that turning dual control on would end.
    ending: usize,
    requests: Vec<ApprovalRequestInfo>,
    trouble: Option<Problem>,
}

impl ApprovalsPage<'_> {
    fn holder(&self, member: &HolderInfo) -> String {
        match &member.person {
            Some(person) => format!("{} <{}>", person.name, person.email),
            None => member.key.clone(),
        }
    }

    fn roles<'r>(&self, roles: impl Iterator<Item = &'r str>) -> String {
        roles.map(|role| self.f.word("member", role).to_string()).collect::<Vec<_>>().join(", ")
    }

    /// Signing again retries a request that has enough signatures.
    fn awaits_others(&self, request: &ApprovalRequestInfo) -> bool {
        request.approved_by.len() < request.required
            && request.approved_by.iter().any(|member| member.key == self.thumbprint)
    }
}

/// `GET /program/approvals`.
pub(super) async fn show(State(app): App, f: Frame) -> Result<Response, Problem> {
    page(&app, &f, None).await
}

/// `POST /program/approvals`: requests dual control.
pub(super) async fn request(State(app): App, f: Frame, act: Act) -> Result<Response, Problem> {
    match app.service.request_dual_control(&act.key).await {
        Ok(_) => Ok(Redirect::to(PATH).into_response()),
        Err(error) => page(&app, &f, Some(to_mend(error.into())?)).await,
    }
}

/// `POST /program/approvals/{id}`: declines a request.
pub(super) async fn decline(
    State(app): App,
    Path(id): Path<String>,
    act: Act,
) -> Result<Response, Problem> {
    let id = Hash::from_hex(&id).ok_or_else(|| Problem::not_found("there is no such request"))?;
    app.service.decline(&act.key, id).await?;
    Ok(Redirect::to(PATH).into_response())
}

async fn page(app: &AppState, f: &Frame, trouble: Option<Problem>) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(f)) };
    let key = &member.caller.key;
    let requests =
        app.service.approval_requests(key).await?.into_iter().map(request_info).collect();
    let since = app.service.dual_control_since(&key.program).await?.map(|index| index.0);
    let ending = if since.is_none() { app.service.invited_staff(&key.program).await? } else { 0 };
    let may_request =
        app.service.authorize(Some(key), Action::Invite, Thing::Program(&key.program)).is_ok();
    let (thumbprint, status) = (key.key.thumbprint().to_string(), status_of(trouble.as_ref()));
    let page = ApprovalsPage { f, thumbprint, since, may_request, ending, requests, trouble };
    Ok(f.show_as(status, Kept::No, &page))
}
