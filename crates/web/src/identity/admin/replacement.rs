//! A new key for somebody who lost theirs: what the two officers sign who agree to it. Its holder makes
//! it on a page of their own ([`crate::identity::session`]).

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_proof::payload::{
    Payload,
    fields::{Date, KeyId},
    key_approval::{IdentityMethod, IdentityProof, KeyApproval},
};
use attestry_service::{
    identity::members::PersonProfile,
    kernel::authorize::{Action, Thing},
};
use attestry_store::ledger::KeyRecord;
use axum::{
    Form,
    extract::{Path, State},
    response::Response,
};
use chrono::DateTime;

use super::{
    member::find,
    program::{Member, member_of},
    status_of, to_mend,
};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    legal::office::{official, read},
    registration::sign,
    typed::{Typed, mend},
};

#[derive(Template)]
#[template(path = "program-replacement.html")]
struct ReplacementPage<'a> {
    f: &'a Frame,
    member: Member,
    /// Where the new key is made.
    link: String,
    methods: &'a [IdentityMethod],
    typed: &'a Typed,
    trouble: Option<Problem>,
}

/// `GET /program/members/{key}/replacement`.
pub(super) async fn blank(
    State(app): App,
    f: Frame,
    Path(lost): Path<String>,
) -> Result<Response, Problem> {
    let Some(reader) = f.member() else { return Ok(to_sign_in(&f)) };
    let lost = lost_key(&app, &reader.caller.key, &lost).await?;
    Ok(page(&app, &f, lost, (&Typed::default(), None)))
}

/// `POST /program/members/{key}/replacement`: the statement that comes of the answers, to be signed.
pub(super) async fn draft(
    State(app): App,
    f: Frame,
    Path(lost): Path<String>,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let typed = Typed::new(pairs);
    let Some(reader) = f.member() else { return Ok(to_sign_in(&f)) };
    let officer = &reader.caller.key;
    let lost = lost_key(&app, officer, &lost).await?;
    match approval(&app, officer, &lost.0, &typed).await {
        Ok(payload) => {
            let place = format!("/program/members/{}", lost.0.key.thumbprint());
            sign::ask(&app, &f, &[payload], (&place, f.path()))
        }
        Err(problem) => Ok(page(&app, &f, lost, (&typed, Some(to_mend(problem)?)))),
    }
}

type Holder = (KeyRecord, Option<PersonProfile>);

/// The key in an address, for an officer who may agree that it is replaced.
async fn lost_key(app: &AppState, officer: &KeyRecord, lost: &str) -> Result<Holder, Problem> {
    let (record, profile) = find(app, officer, lost).await?;
    app.service.authorize(Some(officer), Action::ApproveKey, Thing::Key(&record))?;
    Ok((record, profile))
}

fn page(
    app: &AppState,
    f: &Frame,
    (lost, profile): Holder,
    (typed, trouble): (&Typed, Option<Problem>),
) -> Response {
    let member = member_of(&lost, profile);
    let link = format!("{}/replace#{}", app.base_url, member.key);
    let status = status_of(trouble.as_ref());
    let methods = IdentityMethod::ALL;
    f.show_as(status, Kept::No, &ReplacementPage { f, member, link, methods, typed, trouble })
}

async fn approval(
    app: &AppState,
    officer: &KeyRecord,
    lost: &KeyRecord,
    typed: &Typed,
) -> Result<Payload, Problem> {
    let method = IdentityMethod::parse(typed.get("identity"))
        .ok_or_else(|| mend("identity", "mend-identity"))?;
    let seen = typed.get("seen").lines().map(str::trim).filter(|line| !line.is_empty());
    let seen = seen.map(|line| read("seen", line));
    let replacement: KeyId =
        typed.get("replacement").trim().parse().map_err(|_| mend("replacement", "mend-key"))?;
    if replacement.0 == lost.key.thumbprint() {
        return Err(mend("replacement", "mend-lost-key"));
    }
    let today = DateTime::from_timestamp(app.service.now(), 0).unwrap_or_default().date_naive();
    let body = KeyApproval {
        lost: KeyId(lost.key.thumbprint()),
        replacement,
        program: read("program", &lost.program)?,
        identity_proof: IdentityProof {
            method,
            documents_seen: seen.collect::<Result<_, _>>()?,
            date: Date(today),
        },
        officer_is_another_person: true,
    };
    official(app, officer, body).await
}
