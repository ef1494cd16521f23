//! Setting up a key for an invitation or a recovery link, and managing the ways to unlock it. The page creates and
//! wraps the key. A link's code is in its fragment, which a browser does not send.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, open::Enrolls};
use attestry_proof::size::LeafIndex;
use attestry_store::{identity::sessions::SessionMethod, ledger::Role};
use axum::{
    Form, Json, Router,
    extract::State,
    http::header,
    response::{IntoResponse as _, Response},
    routing::get,
};
use serde::{Deserialize, Serialize};

use super::session::to_sign_in;
use crate::{frame::Frame, navigation::title_of};

pub(crate) fn routes() -> Router<AppState> {
    Router::new()
        .route("/enroll", get(enroll).post(invitation))
        .route("/replace", get(replace).post(recovery_link))
        .route("/account", get(account))
}

#[derive(Template)]
#[template(path = "enroll.html")]
struct EnrollPage<'a> {
    f: &'a Frame,
    /// Whether no one is enrolled, so that a link can only have come from the service's own output.
    is_new: bool,
}

/// `GET /enroll`.
async fn enroll(State(app): App, _: Enrolls, f: Frame) -> Response {
    let keys = app.service.ledger().keys(LeafIndex(0), 1).await;
    f.show(&EnrollPage { f: &f, is_new: keys.is_ok_and(|keys| keys.is_empty()) })
}

#[derive(Template)]
#[template(path = "replace.html")]
struct ReplacePage<'a> {
    f: &'a Frame,
    has_mail: bool,
}

/// `GET /replace`.
async fn replace(State(app): App, _: Enrolls, f: Frame) -> Response {
    f.show(&ReplacePage { f: &f, has_mail: app.service.notifications.can_send() })
}

#[derive(Deserialize)]
struct Code {
    code: String,
}

/// The account that a link is for, in the reader's language.
#[derive(Serialize)]
struct Described {
    /// Labels with their lines.
    facts: Vec<(String, Vec<String>)>,
    /// What password managers call it.
    name: String,
    /// Whether a key that a passphrase wraps could be released again. If not, the fallback is a key file.
    stores_passphrase: bool,
    /// Whether it is the first link of a new service, which leads to the set-up page.
    is_first: bool,
}

impl Described {
    async fn new(app: &AppState, f: &Frame, program: &str, email: Option<String>) -> Self {
        let name = email.clone().unwrap_or_else(|| program.to_owned());
        let stores_passphrase = email.is_some() && app.service.is_mail_working();
        let mut facts =
            vec![(f.say("account-program"), vec![title_of(app, f.language(), program).await])];
        facts.extend(email.map(|email| (f.say("account-email"), vec![email])));
        Self { facts, name, stores_passphrase, is_first: false }
    }

    fn respond(self) -> Response {
        ([(header::CACHE_CONTROL, "private, no-store")], Json(self)).into_response()
    }
}

/// `POST /enroll`: who invites, to what, and what to have ready.
async fn invitation(
    State(app): App,
    _: Enrolls,
    f: Frame,
    Form(Code { code }): Form<Code>,
) -> Result<Response, Problem> {
    let invitation = app.service.identity.require_invitation(&code).await?;
    let by = match invitation.inviter {
        Some(key) => {
            let inviter = app.service.kernel.key(key).await?;
            let is_of_program = inviter.program == invitation.program;
            if is_of_program { "enroll-by-program" } else { "enroll-by-service" }
        }
        None if invitation.opens_the_log() => "enroll-by-operator",
        None => "enroll-by-sign-in",
    };
    let email = app.service.identity.address_of(invitation.person).await?;
    let mut described = Described::new(&app, &f, &invitation.program, email).await;
    described.stores_passphrase |= invitation.inviter.is_none() && !invitation.opens_the_log();
    let role = |role: &Role| {
        let word = role.as_str();
        format!("{}: {}", f.word("member", word), f.word("member-may", word))
    };
    let roles = invitation.roles.as_slice().iter().map(role).collect();
    described.facts.push((f.say("enroll-invited-as"), roles));
    let sender = app.service.identity.sender(&invitation.program, invitation.inviter).await?;
    let inviter =
        sender.inviter.map_or_else(|| f.say(by), |it| format!("{} ({})", it.name, it.email));
    let lines = [inviter].into_iter().chain(sender.organization).collect();
    described.facts.insert(0, (f.say("enroll-invited-by"), lines));
    if invitation.roles.contains(Role::Contractor) {
        described.facts.push((f.say("enroll-ready"), vec![f.say("enroll-ready-contractor")]));
    }
    described.is_first = app.service.require_setup_code(&code).await.is_ok();
    Ok(described.respond())
}

/// `POST /replace`: whose account a recovery link is for. The link is not spent.
async fn recovery_link(
    State(app): App,
    _: Enrolls,
    f: Frame,
    Form(Code { code }): Form<Code>,
) -> Result<Response, Problem> {
    let link = app.service.identity.account_link(&code).await?;
    let lost = app.service.kernel.key(link.thumbprint).await?;
    let email = app.service.identity.address_of(Some(link.person)).await?;
    let mut described = Described::new(&app, &f, &lost.program, email).await;
    // An officer's link is for members whom e-mail may not reach.
    described.stores_passphrase &= link.by_email;
    Ok(described.respond())
}

#[derive(Template)]
#[template(path = "account.html")]
struct AccountPage<'a> {
    f: &'a Frame,
    name: String,
    stores_passphrase: bool,
}

/// `GET /account`.
async fn account(State(app): App, f: Frame) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let stored = app.service.identity.wrapped_keys(key).await?;
    let email = app.service.identity.address_of(key.person).await?;
    let Described { name, stores_passphrase, .. } =
        Described::new(&app, &f, &key.program, email).await;
    let is_single_sign_on =
        member.caller.session.is_some_and(|it| it.method == SessionMethod::Oidc);
    let stores_passphrase =
        stores_passphrase || is_single_sign_on || stored.iter().any(|it| !it.is_passkey);
    Ok(f.show(&AccountPage { f: &f, name, stores_passphrase }))
}
