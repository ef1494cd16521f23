//! Inviting one person. The link is e-mailed if possible, and shown once.

use askama::Template;
use attestry_api::{
    identity::keys::{InviteRequest, PersonRequest},
    problem::Problem,
};
use attestry_http::{App, AppState, routes::identity::keys::create_invitation};
use attestry_proof::hash::Hash;
use attestry_service::{
    ServiceError,
    identity::enroll::{Invited, OPERATIONS},
    kernel::authorize::{Action, Thing},
};
use attestry_store::ledger::{KeyRecord, Role, Roles};
use axum::{
    extract::{Path, Query, State},
    response::{IntoResponse as _, Redirect, Response},
};

use super::{
    dashboard::default_program,
    member::find,
    program::{Member, member_of},
    status_of, to_mend,
};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    navigation::title_of,
    typed::Typed,
    words::Time,
};

/// Most programs to choose from.
const CHOICES_MAX: u32 = 1_000;

/// A program that the reader can invite to.
pub(super) struct ProgramChoice {
    pub name: String,
    pub title: String,
}

/// Every program, `operations` last, for an administrator of the service; none for others. Invitees see a
/// program's title, so those who can invite them do too.
pub(super) async fn program_choices(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
) -> Result<Vec<ProgramChoice>, Problem> {
    let programs = match app.service.identity.opened_programs(key, "", CHOICES_MAX).await {
        Err(ServiceError::Forbidden(_)) => return Ok(Vec::new()),
        programs => programs?,
    };
    let names = programs.into_iter().map(|it| it.name).filter(|name| name != OPERATIONS);
    let mut choices = Vec::new();
    for name in Vec::from_iter(names.chain([OPERATIONS.to_owned()])) {
        choices.push(ProgramChoice { title: title_of(app, f.language(), &name).await, name });
    }
    Ok(choices)
}

#[derive(Template)]
#[template(path = "invite.html")]
struct InvitePage<'a> {
    f: &'a Frame,
    program: &'a str,
    programs: Vec<ProgramChoice>,
    /// Whether the program has no administrator, and the reader could be one.
    may_join: bool,
    roles: &'a [Role],
    typed: &'a Typed,
    trouble: Option<Problem>,
}

impl InvitePage<'_> {
    fn is_ticked(&self, role: &Role) -> bool {
        self.typed.all("role").any(|word| word == role.as_str())
    }
}

#[derive(Template)]
#[template(path = "invited.html")]
struct InvitedPage<'a> {
    f: &'a Frame,
    name: &'a str,
    link: String,
    until: Time,
    is_emailed: bool,
    awaits_approval: bool,
}

/// `GET /program/invite`. Whoever had the key `again` is known; addresses of pages name nobody.
pub(super) async fn blank(
    State(app): App,
    f: Frame,
    Query(pairs): Query<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let asked = Typed::new(pairs);
    let (Some(member), Some(key)) = (f.member(), asked.filled("again")) else {
        return ask(&app, &f, (&asked, None)).await;
    };
    let (record, profile) = find(&app, &member.caller.key, key).await?;
    let Member { name, email, roles, .. } = member_of(&record, profile);
    let roles = roles.into_iter().map(|role| ("role", role.to_owned()));
    let known = [("name", name), ("email", email), ("program", record.program.clone())]
        .into_iter()
        .chain(roles);
    let typed = Typed::new(known.map(|(field, text)| (field.to_owned(), text)).collect());
    ask(&app, &f, (&typed, None)).await
}

/// `POST /program/invite`.
pub(super) async fn send(State(app): App, f: Frame, act: Act) -> Result<Response, Problem> {
    let typed = &act.typed;
    let person = PersonRequest {
        name: typed.filled("name").unwrap_or_default().to_owned(),
        email: typed.filled("email").unwrap_or_default().to_owned(),
    };
    let name = person.name.clone();
    let request = InviteRequest {
        roles: typed.all("role").map(str::to_owned).collect(),
        program: typed
            .filled("program")
            .unwrap_or_else(|| default_program(&app, &act.key))
            .to_owned(),
        person: Some(person),
    };
    let program = request.program.clone();
    match create_invitation(&app, &act.key, request).await {
        Ok(told) if told.awaits_approval && act.key.program == program => {
            Ok(Redirect::to("/program/approvals").into_response())
        }
        Ok(mut told) => {
            // Turning dual control on ends every invitation whose link was shown.
            if told.emailed
                && app.service.is_mail_working()
                && app.service.awaits_dual_control(&program).await?
            {
                let invitation = app.service.identity.require_invitation(&told.code).await?;
                app.service
                    .notifications
                    .withhold_links(vec![Invited { code: String::new(), invitation }])
                    .await?;
                told.link.clear();
            }
            let until = f.time(told.expires_at);
            let (is_emailed, awaits_approval) = (told.emailed, told.awaits_approval);
            Ok(f.show(&InvitedPage {
                f: &f,
                name: &name,
                link: told.link,
                until,
                is_emailed,
                awaits_approval,
            }))
        }
        Err(problem) => ask(&app, &f, (typed, Some(to_mend(problem)?))).await,
    }
}

async fn ask(
    app: &AppState,
    f: &Frame,
    (typed, trouble): (&Typed, Option<Problem>),
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(f)) };
    let key = &member.caller.key;
    app.service.authorize(Some(key), Action::Invite, Thing::Program(&key.program))?;
    let programs = program_choices(app, f, key).await?;
    let chosen = typed.filled("program").filter(|name| programs.iter().any(|it| it.name == *name));
    let program = chosen.unwrap_or_else(|| default_program(app, key));
    let may_join = program != key.program
        && f.reader_name().is_some()
        && app.service.identity.progress(key, program).await?.administrators == 0;
    let status = status_of(trouble.as_ref());
    Ok(f.show_as(
        status,
        Kept::No,
        &InvitePage { f, program, programs, may_join, roles: Role::ALL, typed, trouble },
    ))
}

/// `POST /program/invitations/{id}`: the invitation is worth nothing any more.
pub(super) async fn cancel(
    State(app): App,
    Path(id): Path<String>,
    act: Act,
) -> Result<Response, Problem> {
    let id = Hash::from_hex(&id);
    let id = id.ok_or_else(|| Problem::not_found("there is no such invitation"))?;
    app.service.identity.cancel_invitation(&act.key, id).await?;
    Ok(Redirect::to("/program").into_response())
}

/// `POST /program/join`: an administrator of the service invites themselves, as an administrator of another program.
pub(super) async fn join(State(app): App, act: Act) -> Result<Response, Problem> {
    let (key, program) = (&act.key, act.typed.get("program"));
    app.service.authorize(Some(key), Action::CreateProgram, Thing::Log)?;
    let profile = match app.service.identity.own_profile(key).await? {
        Some(profile) if app.service.dual_control_since(program).await?.is_none() => profile,
        _ => {
            return Err(Problem::malformed(
                "you need an invitation to this program; create one with your name and address",
            ));
        }
    };
    let invited = app
        .service
        .identity
        .invite_person(key, Roles::new(vec![Role::Admin]), program, &profile)
        .await?;
    Ok(Redirect::to(&format!("/enroll?joining#{}", invited.code)).into_response())
}
