//! One member: who holds the key, what it may do, and ending it.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, routes::identity::keys::parse_thumbprint};
use attestry_proof::payload::key_event::RevocationReason;
use attestry_service::{
    ServiceError,
    identity::members::PersonProfile,
    kernel::authorize::{Action, Thing},
};
use attestry_store::ledger::{KeyRecord, Role};
use axum::{
    extract::{Path, State},
    response::{IntoResponse as _, Redirect, Response},
};
use uuid::Uuid;

use super::{
    program::{Member, member_of},
    status_of, to_mend,
};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    typed::mend,
};

#[derive(Template)]
#[template(path = "program-member.html")]
struct MemberPage<'a> {
    f: &'a Frame,
    member: Member,
    may_end: bool,
    /// Whether the reader may agree that a new key takes the place of this one.
    may_replace: bool,
    /// Whether the key ended, and its holder can come back.
    may_invite: bool,
    /// Whether it is known who holds it, and the reader may erase that.
    may_forget: bool,
    /// Whether they take releases along, on terms that the reader may set.
    may_set_terms: bool,
    /// The person who holds the key, if the reader exports their data.
    exportable: Option<Uuid>,
    is_own: bool,
    /// Whether the key has an unconfirmed deletion request.
    owes_deletion: bool,
    reasons: &'a [RevocationReason],
    trouble: Option<Problem>,
}

/// `GET /program/members/{key}`.
pub(super) async fn show(
    State(app): App,
    f: Frame,
    Path(thumbprint): Path<String>,
) -> Result<Response, Problem> {
    page(&app, &f, &thumbprint, None).await
}

/// `POST /program/members/{key}`: the key ends.
pub(super) async fn end(
    State(app): App,
    f: Frame,
    Path(thumbprint): Path<String>,
    act: Act,
) -> Result<Response, Problem> {
    let key = parse_thumbprint(&thumbprint)?;
    let ended = match RevocationReason::parse(act.typed.get("reason")) {
        None => Err(mend("reason", "mend-reason")),
        Some(reason) => {
            let ended = app.service.revoke(&act.key, key, reason, None).await;
            ended.map(|_| reason).map_err(Problem::from)
        }
    };
    match ended {
        // Whoever lost it needs the next one.
        Ok(RevocationReason::Lost) => {
            Ok(Redirect::to(&format!("/program/members/{key}")).into_response())
        }
        Ok(_) => Ok(Redirect::to("/program").into_response()),
        Err(problem) => page(&app, &f, &thumbprint, Some(to_mend(problem)?)).await,
    }
}

/// Whoever has or had a key, for a reader who may see the members of its program.
pub(super) async fn find(
    app: &AppState,
    reader: &KeyRecord,
    thumbprint: &str,
) -> Result<(KeyRecord, Option<PersonProfile>), Problem> {
    let missing = || Problem::not_found("no member has this key");
    let record = match app.service.kernel.key(parse_thumbprint(thumbprint)?).await {
        Err(ServiceError::UnknownKey { .. }) => return Err(missing()),
        record => record?,
    };
    // A position enrols one key, so this is the member.
    let mut found =
        app.service.identity.members(reader, &record.program, record.enrolled, 1).await?;
    found.pop().ok_or_else(missing)
}

/// Whether whoever has or had a key goes on with another one.
async fn has_another(app: &AppState, record: &KeyRecord) -> Result<bool, Problem> {
    let Some(person) = app.service.identity.holder_of(record).await? else { return Ok(false) };
    let keys = app.service.ledger().people().keys_of(person).await.map_err(ServiceError::from)?;
    let is_another = |it: &KeyRecord| it.revoked.is_none() && it.program == record.program;
    Ok(keys.iter().any(|it| is_another(it) && it.enrolled != record.enrolled))
}

async fn page(
    app: &AppState,
    f: &Frame,
    thumbprint: &str,
    trouble: Option<Problem>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(f)) };
    let key = &member.caller.key;
    let (record, profile) = find(app, key, thumbprint).await?;
    let (has_ended, has_another) = (record.revoked.is_some(), has_another(app, &record).await?);
    let may = |action, thing| app.service.authorize(Some(key), action, thing).is_ok();
    // Unconfirmed requests come first.
    let requests = app.service.ledger().recipients().asked_of(record.key.thumbprint(), 1).await;
    let owes_deletion =
        requests.map_err(ServiceError::from)?.iter().any(|it| it.confirmed.is_none());
    let status = status_of(trouble.as_ref());
    Ok(f.show_as(
        status,
        Kept::No,
        &MemberPage {
            f,
            member: member_of(&record, profile),
            may_end: !has_ended && may(Action::RevokeKey, Thing::Key(&record)),
            may_replace: !has_another && may(Action::ApproveKey, Thing::Key(&record)),
            may_invite: has_ended
                && !has_another
                && may(Action::Invite, Thing::Program(&record.program)),
            may_forget: app.service.identity.holder_of(&record).await?.is_some()
                && may(Action::ForgetPerson, Thing::Key(&record)),
            may_set_terms: !has_ended
                && record.roles.contains(Role::Consumer)
                && may(Action::SetAgreement, Thing::Program(&record.program)),
            exportable: app.service.identity.holder_of(&record).await?.filter(|_| f.is_officer()),
            is_own: record.key.thumbprint() == key.key.thumbprint(),
            owes_deletion,
            reasons: RevocationReason::ALL,
            trouble,
        },
    ))
}
