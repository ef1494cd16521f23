//! A program: who its members are, who is invited, and its terms.

use askama::Template;
use attestry_api::{identity::sign_in_rule::SignInStatus, problem::Problem};
use attestry_http::{App, AppState};
use attestry_proof::{hash::Hash, payload::fields::Digest, size::LeafIndex};
use attestry_service::{
    ServiceError,
    identity::{members::PersonProfile, programs::ProgramProfile},
    kernel::authorize::{Action, Thing},
};
use attestry_store::{
    identity::people::ProgramRecord,
    ledger::{Invitation, KeyRecord, Role, Roles},
};
use axum::{
    extract::{Query, State},
    response::Response,
};
use serde::Deserialize;

use crate::{frame::Frame, identity::session::to_sign_in, words::Time};

/// Members on one page.
const MEMBERS: u32 = 100;
/// Invitations on it.
const INVITATIONS: u32 = 100;
/// Programs that are looked through for the reader's own.
const PROGRAMS: u32 = 10;
/// Programs that whoever opens them sees on one page.
const OPENED: u32 = 100;

#[derive(Template)]
#[template(path = "program.html")]
struct ProgramPage<'a> {
    f: &'a Frame,
    program: &'a str,
    terms: Option<Terms>,
    members: Vec<Member>,
    /// Whether the reader may know whose keys they are.
    is_named: bool,
    /// Where the list of members goes on.
    more: Option<u64>,
    /// Members who have asked to replace a lost key, by key and name.
    lost_keys: Vec<(String, String)>,
    invited: Vec<Invited>,
    /// The last of them, if there may be more.
    last_invited: Option<Hash>,
    may_invite: bool,
    may_release: bool,
    may_open: bool,
    may_set_retention: bool,
    allows_originals: bool,
    requires_decisions: bool,
    requires_approval: bool,
    sign_in: SignInStatus,
    lacks_browser_module: bool,
    /// For whoever runs the service: whether some public notices would reach no one.
    lacks_notice_officer: bool,
    /// Every program of the service, for whoever may open them.
    opened: Vec<Opened>,
    /// The last of them, if there are more.
    last_opened: Option<String>,
}

/// What was said when the program was opened, and since.
pub(super) struct Terms {
    title: String,
    client: String,
    policy: String,
    risk: &'static str,
    days: Option<u32>,
}

/// Somebody with a key.
pub(super) struct Member {
    pub key: String,
    /// Empty if nobody knows, or it was erased.
    pub name: String,
    pub email: String,
    pub roles: Vec<&'static str>,
    pub enrolled: u64,
    pub revoked: Option<u64>,
}

/// A program as somebody sees it who may invite into it.
struct Opened {
    name: String,
    since: Time,
}

struct Invited {
    id: String,
    /// Empty if nobody said.
    name: String,
    email: String,
    /// Whether it is for a known person, and made by an administrator.
    can_resend: bool,
    roles: Vec<&'static str>,
    /// The program, if it is another one.
    elsewhere: Option<String>,
    until: Time,
}

#[derive(Deserialize)]
pub(super) struct From {
    /// Continue with members who joined at this position or later.
    #[serde(default)]
    from: u64,
    /// Continue with programs after this one.
    #[serde(default)]
    after: String,
    /// Continue with invitations after this one.
    invited: Option<Digest>,
}

/// `GET /program`.
pub(super) async fn show(
    State(app): App,
    f: Frame,
    Query(page): Query<From>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let program = &key.program;
    let (members, is_named) = members(&app, key, LeafIndex(page.from)).await?;
    let has_more = members.len() == MEMBERS as usize;
    let may = |action| app.service.authorize(Some(key), action, Thing::Program(program)).is_ok();
    let may_invite = may(Action::Invite);
    let after = page.invited.map(|digest| digest.0);
    let invited = if may_invite {
        app.service.identity.invited(key, after, INVITATIONS).await?
    } else {
        Vec::new()
    };
    let may_open = app.service.authorize(Some(key), Action::CreateProgram, Thing::Log).is_ok();
    let opened = if may_open {
        app.service.identity.opened_programs(key, &page.after, OPENED).await?
    } else {
        Vec::new()
    };
    let lost_keys = if is_named { lost_keys(&app, key).await? } else { Vec::new() };
    let allows_originals = app.service.identity.allows_originals(program).await?;
    let last_opened = opened.get(OPENED as usize - 1).map(|last| last.name.clone());
    let opened = opened.into_iter().map(|it| Opened { name: it.name, since: f.time(it.opened_at) });
    Ok(f.show(&ProgramPage {
        f: &f,
        program,
        terms: terms(&app, key).await?,
        more: members.last().filter(|_| has_more).map(|(last, _)| last.enrolled.0 + 1),
        members: members.into_iter().map(|(key, profile)| member_of(&key, profile)).collect(),
        is_named,
        lost_keys,
        last_invited: invited.get(INVITATIONS as usize - 1).map(|(last, _)| last.code_digest),
        invited: invited
            .into_iter()
            .map(|(it, profile)| invited_of(&f, program, (&it, profile)))
            .collect(),
        may_invite,
        may_release: may(Action::CreateRelease),
        may_open,
        lacks_notice_officer: may_open && app.service.legal.lacks_notice_officer().await?,
        may_set_retention: may(Action::SetRetention),
        allows_originals,
        requires_decisions: app.service.intake.requires_decisions(program).await?,
        requires_approval: app.service.clearance.requires_approval(program).await?,
        sign_in: if is_named {
            app.service.identity.sign_in_status(key, program).await?
        } else {
            SignInStatus::default()
        },
        lacks_browser_module: app.service.browser_module().is_none(),
        opened: opened.collect(),
        last_opened,
    }))
}

/// Keys, each with whoever has it, as far as that is known.
type Keys = Vec<(KeyRecord, Option<PersonProfile>)>;

/// Members, and whether the reader may know who they are: auditors see the keys alone.
async fn members(
    app: &AppState,
    reader: &KeyRecord,
    from: LeafIndex,
) -> Result<(Keys, bool), Problem> {
    match app.service.identity.members(reader, &reader.program, from, MEMBERS).await {
        Err(ServiceError::Forbidden(_)) => {
            let keys = app
                .service
                .identity
                .keys_of_program(reader, &reader.program, from, MEMBERS)
                .await?;
            Ok((keys.into_iter().map(|key| (key, None)).collect(), false))
        }
        members => Ok((members?, true)),
    }
}

async fn lost_keys(app: &AppState, reader: &KeyRecord) -> Result<Vec<(String, String)>, Problem> {
    let requests = app.service.identity.recoveries(reader).await?;
    let keys = requests.iter().map(|request| request.lost).collect();
    let holders = app.service.identity.holders(reader, keys).await?;
    Ok(holders.into_iter().map(|(key, person)| (key.to_string(), person.name)).collect())
}

async fn terms(app: &AppState, key: &KeyRecord) -> Result<Option<Terms>, Problem> {
    let seen = app.service.identity.programs(key, "", PROGRAMS).await?;
    let own = seen.into_iter().find(|(record, _)| record.name == key.program);
    Ok(own.map(|(record, profile)| terms_of(record, profile.unwrap_or_default())))
}

fn terms_of(record: ProgramRecord, profile: ProgramProfile) -> Terms {
    Terms {
        title: profile.title,
        client: profile.client,
        policy: record.clearance_policy,
        risk: record.allowed_risk.as_str(),
        days: record.retention_days,
    }
}

pub(super) fn member_of(key: &KeyRecord, profile: Option<PersonProfile>) -> Member {
    let (name, email) = profile.map(|it| (it.name, it.email)).unwrap_or_default();
    Member {
        key: key.key.thumbprint().to_string(),
        name,
        email,
        roles: words(&key.roles),
        enrolled: key.enrolled.0,
        revoked: key.revoked.map(|index| index.0),
    }
}

fn invited_of(
    f: &Frame,
    own: &str,
    (invitation, profile): (&Invitation, Option<PersonProfile>),
) -> Invited {
    let (name, email) = profile.map(|it| (it.name, it.email)).unwrap_or_default();
    Invited {
        id: invitation.code_digest.to_hex(),
        name,
        email,
        can_resend: invitation.person.is_some() && invitation.inviter.is_some(),
        roles: words(&invitation.roles),
        elsewhere: Some(invitation.program.clone()).filter(|program| program != own),
        until: f.time(invitation.expires_at),
    }
}

fn words(roles: &Roles) -> Vec<&'static str> {
    roles.as_slice().iter().copied().map(Role::as_str).collect()
}
