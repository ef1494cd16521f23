//! Forgetting who a member is: what goes, what stays, and whether that is meant.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, routes::identity::keys::parse_thumbprint};
use attestry_service::{
    ServiceError,
    kernel::authorize::{Action, Thing},
};
use axum::{
    extract::{Path, State},
    response::{IntoResponse as _, Redirect, Response},
};

use super::{
    member::find,
    program::{Member, member_of},
    status_of,
};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    typed::mend,
};

#[derive(Template)]
#[template(path = "program-forget.html")]
struct ForgetPage<'a> {
    f: &'a Frame,
    member: Member,
    is_own: bool,
    /// Whether the reader also erases the records that other programs have.
    is_everywhere: bool,
    has_dual_control: bool,
    trouble: Option<Problem>,
}

/// `GET /program/members/{key}/forget`.
pub(super) async fn ask(
    State(app): App,
    f: Frame,
    Path(thumbprint): Path<String>,
) -> Result<Response, Problem> {
    page(&app, &f, &thumbprint, None).await
}

/// `POST /program/members/{key}/forget`: nobody knows any more who holds the key.
pub(super) async fn forget(
    State(app): App,
    f: Frame,
    Path(thumbprint): Path<String>,
    act: Act,
) -> Result<Response, Problem> {
    if !act.typed.is("sure", "yes") {
        let trouble = mend("sure", "mend-sure");
        return page(&app, &f, &thumbprint, Some(trouble)).await;
    }
    let key = parse_thumbprint(&thumbprint)?;
    match app.service.legal.forget_member(&act.key, key).await {
        Ok(()) => Ok(Redirect::to(&format!("/program/members/{key}")).into_response()),
        Err(held @ (ServiceError::OwnerOnHold | ServiceError::Malformed { .. })) => {
            page(&app, &f, &thumbprint, Some(held.into())).await
        }
        Err(ServiceError::Forbidden(refusal))
            if refusal.action == Action::ForgetPerson
                && refusal.rules == [attestry_service::governance::DUAL_CONTROL_RULE] =>
        {
            Ok(Redirect::to("/program/approvals").into_response())
        }
        Err(error) => Err(error.into()),
    }
}

async fn page(
    app: &AppState,
    f: &Frame,
    thumbprint: &str,
    trouble: Option<Problem>,
) -> Result<Response, Problem> {
    let Some(reader) = f.member() else { return Ok(to_sign_in(f)) };
    let key = &reader.caller.key;
    let (record, profile) = find(app, key, thumbprint).await?;
    app.service.authorize(Some(key), Action::ForgetPerson, Thing::Key(&record))?;
    if app.service.identity.holder_of(&record).await?.is_none() {
        return Err(Problem::not_found("nobody knows who holds this key"));
    }
    let status = status_of(trouble.as_ref());
    let is_own = record.key.thumbprint() == key.key.thumbprint();
    let has_dual_control = app.service.dual_control_since(&record.program).await?.is_some();
    let is_everywhere = key.program == attestry_service::identity::enroll::OPERATIONS;
    let member = member_of(&record, profile);
    Ok(f.show_as(
        status,
        Kept::No,
        &ForgetPage { f, member, is_own, is_everywhere, has_dual_control, trouble },
    ))
}
