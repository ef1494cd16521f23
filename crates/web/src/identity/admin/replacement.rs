//! An officer's part in replacing a lost key: approving or declining a request, and creating a recovery link. The member
//! sets up the new key on a page of their own ([`crate::identity::account`]).

use std::collections::BTreeSet;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, routes::identity::keys::parse_thumbprint};
use attestry_proof::payload::{
    Payload,
    fields::{Date, KeyId},
    key_approval::{IdentityMethod, IdentityProof, KeyApproval},
};
use attestry_service::{
    ServiceError,
    identity::members::PersonProfile,
    kernel::authorize::{Action, Thing},
};
use attestry_store::{identity::accounts::RecoveryRecord, ledger::KeyRecord};
use axum::{
    Form,
    extract::{Path, State},
    response::{IntoResponse as _, Redirect, Response},
};
use chrono::DateTime;

use super::{
    member::find,
    program::{Member, member_of},
    status_of, to_mend,
};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    legal::office::{official, read},
    registration::sign,
    typed::{Typed, mend},
    words::Time,
};

/// What an approval lists as evidence when the request came by e-mail.
const EMAIL_PROOF: &str = "Single-use link sent to the e-mail address on record";

#[derive(Template)]
#[template(path = "program-replacement.html")]
struct ReplacementPage<'a> {
    f: &'a Frame,
    member: Member,
    is_replaced: bool,
    request: Option<Request>,
    takes_one: bool,
    has_mail: bool,
    /// A recovery link that was just created.
    link: Option<String>,
    methods: &'a [IdentityMethod],
    typed: &'a Typed,
    trouble: Option<Problem>,
}

/// The member's open request.
struct Request {
    key: String,
    by_email: bool,
    requested: Time,
    approvals: usize,
}

/// A key that the reader may approve replacing.
struct Lost {
    record: KeyRecord,
    profile: Option<PersonProfile>,
    request: Option<RecoveryRecord>,
    /// Whether the reader's approval of the request is enough.
    takes_one: bool,
}

impl Lost {
    async fn find(app: &AppState, officer: &KeyRecord, lost: &str) -> Result<Self, Problem> {
        let (record, profile) = find(app, officer, lost).await?;
        app.service.authorize(Some(officer), Action::ApproveKey, Thing::Key(&record))?;
        let requests = app.service.identity.recoveries(officer).await?;
        let request = requests.into_iter().find(|it| it.lost == record.key.thumbprint());
        let takes_one = request.is_some_and(|it| it.by_email)
            && app
                .service
                .authorize(Some(officer), Action::ReplaceKey, Thing::Key(&record))
                .is_ok();
        Ok(Self { record, profile, request, takes_one })
    }
}

/// `GET /program/members/{key}/replacement`.
pub(super) async fn blank(
    State(app): App,
    f: Frame,
    Path(lost): Path<String>,
) -> Result<Response, Problem> {
    let Some(reader) = f.member() else { return Ok(to_sign_in(&f)) };
    let lost = Lost::find(&app, &reader.caller.key, &lost).await?;
    page(&app, &f, lost, None, (&Typed::default(), None)).await
}

/// `POST /program/members/{key}/replacement`: the approval, to be signed.
pub(super) async fn draft(
    State(app): App,
    f: Frame,
    Path(lost): Path<String>,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let typed = Typed::new(pairs);
    let Some(reader) = f.member() else { return Ok(to_sign_in(&f)) };
    let officer = &reader.caller.key;
    let lost = Lost::find(&app, officer, &lost).await?;
    match approval(&app, officer, &lost, &typed).await {
        Ok(payload) => sign::ask(&app, &f, &[payload], (f.path(), f.path())).await,
        Err(problem) => page(&app, &f, lost, None, (&typed, Some(to_mend(problem)?))).await,
    }
}

/// `POST /program/members/{key}/recovery`: declines the request for the key in `decline`, or else creates a link.
pub(super) async fn link_or_decline(
    State(app): App,
    f: Frame,
    Path(lost): Path<String>,
    act: Act,
) -> Result<Response, Problem> {
    let lost = Lost::find(&app, &act.key, &lost).await?;
    let key = lost.record.key.thumbprint();
    if let Some(replacement) = act.typed.filled("decline") {
        app.service
            .identity
            .decline_recovery(&act.key, key, parse_thumbprint(replacement)?)
            .await?;
        return Ok(Redirect::to(&format!("/program/members/{key}/replacement")).into_response());
    }
    let (link, trouble) = match app.service.identity.create_recovery_link(&act.key, key).await {
        Ok(code) => (Some(format!("{}/replace#{code}", app.base_url)), None),
        Err(error) => (None, Some(to_mend(error.into())?)),
    };
    page(&app, &f, lost, link, (&act.typed, trouble)).await
}

async fn page(
    app: &AppState,
    f: &Frame,
    lost: Lost,
    link: Option<String>,
    (typed, trouble): (&Typed, Option<Problem>),
) -> Result<Response, Problem> {
    let (ledger, key) = (app.service.ledger(), lost.record.key.thumbprint());
    let approvals = ledger.people().approvals(key).await.map_err(ServiceError::from)?;
    let mut is_replaced = false;
    for approval in &approvals {
        let new = ledger.key(approval.replacement).await.map_err(ServiceError::from)?;
        is_replaced |= new.is_some_and(|new| new.replaces == Some(key));
    }
    let request = lost.request.map(|request| {
        let new = request.replacement.thumbprint();
        let officers = approvals.iter().filter(|it| it.replacement == new).map(|it| it.officer);
        Request {
            key: new.to_string(),
            by_email: request.by_email,
            requested: f.time(request.requested_at),
            approvals: officers.collect::<BTreeSet<_>>().len(),
        }
    });
    let status = status_of(trouble.as_ref());
    let page = ReplacementPage {
        f,
        member: member_of(&lost.record, lost.profile),
        is_replaced,
        request,
        takes_one: lost.takes_one,
        has_mail: app.service.notifications.can_send(),
        link,
        methods: IdentityMethod::ALL,
        typed,
        trouble,
    };
    Ok(f.show_as(status, Kept::No, &page))
}

async fn approval(
    app: &AppState,
    officer: &KeyRecord,
    lost: &Lost,
    typed: &Typed,
) -> Result<Payload, Problem> {
    let replacement: KeyId =
        typed.get("replacement").trim().parse().map_err(|_| mend("replacement", "mend-key"))?;
    if replacement.0 == lost.record.key.thumbprint() {
        return Err(mend("replacement", "mend-lost-key"));
    }
    let by_email =
        lost.request.is_some_and(|it| it.by_email && it.replacement.thumbprint() == replacement.0);
    let method = match IdentityMethod::parse(typed.get("identity")) {
        Some(method) => method,
        None if by_email && lost.takes_one => IdentityMethod::Organisation,
        None => return Err(mend("identity", "mend-identity")),
    };
    let mut documents_seen = Vec::new();
    for line in by_email.then_some(EMAIL_PROOF).into_iter().chain(typed.get("seen").lines()) {
        if !line.trim().is_empty() {
            documents_seen.push(read("seen", line.trim())?);
        }
    }
    let today = DateTime::from_timestamp(app.service.now(), 0).unwrap_or_default().date_naive();
    let body = KeyApproval {
        lost: KeyId(lost.record.key.thumbprint()),
        replacement,
        program: read("program", &lost.record.program)?,
        identity_proof: IdentityProof { method, documents_seen, date: Date(today) },
        officer_is_another_person: true,
    };
    official(app, officer, body).await
}
