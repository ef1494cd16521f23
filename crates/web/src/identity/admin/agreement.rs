//! What users of releases accept: the text of the program, or one for a single recipient.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, routes::identity::keys::parse_thumbprint};
use attestry_service::{
    ServiceError,
    kernel::authorize::{Action, Thing},
    releases::agreements::{AgreementTold, Party},
};
use attestry_store::ledger::KeyRecord;
use axum::{
    extract::{Query, State},
    response::{IntoResponse as _, Redirect, Response},
};

use super::{
    member::find,
    program::{Member, member_of},
    status_of, to_mend,
};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    typed::Typed,
};

#[derive(Template)]
#[template(path = "program-agreement.html")]
struct AgreementPage<'a> {
    f: &'a Frame,
    /// The one user that it is about.
    recipient: Option<Member>,
    in_force: Option<&'a AgreementTold>,
    /// What stands in the field.
    text: &'a str,
    trouble: Option<Problem>,
}

/// `GET /program/agreement`, for one user with `?recipient=`.
pub(super) async fn show(
    State(app): App,
    f: Frame,
    Query(pairs): Query<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    page(&app, &f, &member.caller.key, (&Typed::new(pairs), None)).await
}

/// `POST /program/agreement`: this text is accepted from now on; an empty one is none.
pub(super) async fn set(State(app): App, f: Frame, act: Act) -> Result<Response, Problem> {
    let Act { key, typed } = &act;
    let recipient = typed.filled("recipient").map(parse_thumbprint).transpose()?;
    let text = typed.filled("text").map(|_| typed.get("text"));
    match app.service.releases.set_agreement(key, &key.program, recipient, text).await {
        Ok(_) => {
            let whose = recipient.map(|key| format!("?recipient={key}")).unwrap_or_default();
            Ok(Redirect::to(&format!("/program/agreement{whose}")).into_response())
        }
        Err(error) => page(&app, &f, key, (typed, Some(to_mend(error.into())?))).await,
    }
}

async fn page(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    (typed, trouble): (&Typed, Option<Problem>),
) -> Result<Response, Problem> {
    app.service.authorize(Some(key), Action::SetAgreement, Thing::Program(&key.program))?;
    let (party, recipient) = match typed.filled("recipient") {
        None => (Party::Everybody, None),
        Some(thumbprint) => {
            let (record, profile) = find(app, key, thumbprint).await?;
            (Party::Recipient(record.key.thumbprint()), Some(member_of(&record, profile)))
        }
    };
    let in_force = match app.service.releases.agreement(key, &key.program, party).await {
        Err(ServiceError::NotFound { what: "agreement", .. }) => None,
        told => Some(told?),
    };
    let in_force = in_force.as_ref();
    let text = match trouble {
        Some(_) => typed.get("text"),
        None => in_force.map_or("", |told| &told.text),
    };
    let status = status_of(trouble.as_ref());
    Ok(f.show_as(status, Kept::No, &AgreementPage { f, recipient, in_force, text, trouble }))
}
