//! The terms of a program: opening one, how long it keeps content, and whether it accepts original files.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_policy::words::ResidualRisk;
use attestry_service::{
    identity::programs::{NewProgram, ProgramProfile},
    kernel::authorize::{Action, Thing},
};
use axum::{
    extract::State,
    response::{IntoResponse as _, Redirect, Response},
};

use super::{status_of, to_mend};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    typed::{Typed, mend},
};

/// Ways of deciding about clearance that are explained to people; rules in force may lack one.
const CLEARANCES: [&str; 3] = ["standard", "reviewed", "commissioned"];

#[derive(Template)]
#[template(path = "program-new.html")]
struct NewPage<'a> {
    f: &'a Frame,
    clearances: Vec<&'static str>,
    risks: &'a [ResidualRisk],
    typed: &'a Typed,
    trouble: Option<Problem>,
}

/// `GET /program/new`.
pub(super) async fn blank(State(app): App, f: Frame) -> Result<Response, Problem> {
    let defaults = [("clearance", "standard"), ("risk", "low")];
    ask(
        &app,
        &f,
        (&Typed::new(defaults.map(|(name, it)| (name.to_owned(), it.to_owned())).into()), None),
    )
}

fn ask(
    app: &AppState,
    f: &Frame,
    (typed, trouble): (&Typed, Option<Problem>),
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(f)) };
    app.service.authorize(Some(&member.caller.key), Action::CreateProgram, Thing::Log)?;
    let policies = app.service.policies();
    let clearances = CLEARANCES.into_iter();
    let clearances = clearances.filter(|name| policies.engine().knows_clearance_policy(name));
    let (clearances, risks) = (clearances.collect(), ResidualRisk::ALL);
    let status = status_of(trouble.as_ref());
    Ok(f.show_as(status, Kept::No, &NewPage { f, clearances, risks, typed, trouble }))
}

/// `POST /program/new`: the program is there, and needs somebody who looks after it.
pub(super) async fn open(State(app): App, f: Frame, act: Act) -> Result<Response, Problem> {
    match opened(&app, &act).await {
        Ok(name) => {
            Ok(Redirect::to(&format!("/program/invite?program={name}&role=admin")).into_response())
        }
        Err(problem) => ask(&app, &f, (&act.typed, Some(to_mend(problem)?))),
    }
}

/// Opens a program, whose name is plain letters, digits, dots and hyphens.
async fn opened(app: &AppState, Act { key, typed }: &Act) -> Result<String, Problem> {
    let told = |name: &str| typed.filled(name).unwrap_or_default().to_owned();
    let profile = ProgramProfile { title: told("title"), client: told("client") };
    let allowed_risk =
        ResidualRisk::parse(typed.get("risk")).ok_or_else(|| mend("risk", "mend-risk"))?;
    let new = NewProgram {
        name: typed.filled("name").unwrap_or_default(),
        clearance_policy: typed.get("clearance"),
        allowed_risk,
        retention_days: None,
        profile: (profile != ProgramProfile::default()).then_some(&profile),
    };
    Ok(app.service.identity.open_program(key, new).await?.name)
}

/// `POST /program/retention`.
pub(super) async fn retention(State(app): App, act: Act) -> Result<Response, Problem> {
    let days = match act.typed.filled("days") {
        None => None,
        Some(days) => Some(days.parse().map_err(|_| mend("days", "mend-days"))?),
    };
    app.service.identity.set_retention(&act.key, &act.key.program, days).await?;
    Ok(Redirect::to("/program#retention").into_response())
}

/// `POST /program/originals`.
pub(super) async fn originals(State(app): App, act: Act) -> Result<Response, Problem> {
    let allowed = act.typed.get("allowed").parse::<bool>();
    let allowed = allowed.map_err(|_| Problem::malformed("`allowed` must be true or false"))?;
    app.service.identity.set_allows_originals(&act.key, &act.key.program, allowed).await?;
    Ok(Redirect::to("/program#originals").into_response())
}

/// `POST /program/decisions`.
pub(super) async fn decisions(State(app): App, act: Act) -> Result<Response, Problem> {
    let required = act.typed.get("required").parse::<bool>();
    let required = required.map_err(|_| Problem::malformed("`required` must be true or false"))?;
    app.service.identity.set_requires_decisions(&act.key, &act.key.program, required).await?;
    Ok(Redirect::to("/program#decisions").into_response())
}

/// `POST /program/approval`.
pub(super) async fn approval(State(app): App, act: Act) -> Result<Response, Problem> {
    let required = act.typed.get("required").parse::<bool>();
    let required = required.map_err(|_| Problem::malformed("`required` must be true or false"))?;
    app.service.clearance.set_requires_approval(&act.key, &act.key.program, required).await?;
    Ok(Redirect::to("/program#approval").into_response())
}

/// `POST /program/sign-in`.
pub(super) async fn sign_in(State(app): App, act: Act) -> Result<Response, Problem> {
    let hours = act
        .typed
        .filled("hours")
        .map(|it| it.parse())
        .transpose()
        .map_err(|_| mend("hours", "mend-hours"))?;
    app.service.identity.require_sign_in(&act.key, &act.key.program, hours).await?;
    Ok(Redirect::to("/program#sign-in").into_response())
}

/// `POST /program/title`.
pub(super) async fn rename(State(app): App, act: Act) -> Result<Response, Problem> {
    app.service.identity.rename_program(&act.key, act.typed.get("title")).await?;
    Ok(Redirect::to("/program").into_response())
}
