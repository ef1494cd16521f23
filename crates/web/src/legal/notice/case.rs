//! The page of a case, for whoever has its link: where it stands, what comes next, what is asked.

use std::collections::BTreeMap;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, open::FilesNotices, routes::legal::notices::too_many};
use attestry_proof::payload::case::AnswerSays;
use attestry_service::legal::cases::{
    Answer, CaseClock, FieldNeed, FollowedCase, FormField, StepTold,
};
use axum::{
    Form,
    extract::{Path, State},
    http::StatusCode,
    response::{IntoResponse as _, Redirect, Response},
};
use chrono::{DateTime, Utc};

use super::{
    Peer, peer_of,
    question::{Asked, FILES, Faults},
};
use crate::{
    frame::{Frame, Kept},
    typed::Typed,
    words::Time,
};

#[derive(Template)]
#[template(path = "received.html")]
struct ReceivedPage<'a> {
    f: &'a Frame,
    id: String,
    link: String,
}

/// `GET /notices/{secret}/received`: the link is shown to be kept.
pub(crate) async fn received(
    State(app): App,
    _: FilesNotices,
    f: Frame,
    Path(secret): Path<String>,
) -> Result<Response, Problem> {
    let case = app.service.legal.case_by_link(&secret).await?;
    let link = format!("{}/notices/{secret}", app.base_url);
    let page = ReceivedPage { f: &f, id: case.case.id.to_string(), link };
    Ok(f.show_as(StatusCode::OK, Kept::No, &page))
}

#[derive(Template)]
#[template(path = "case.html")]
pub(super) struct CasePage<'a> {
    f: &'a Frame,
    secret: &'a str,
    id: String,
    class: String,
    state: &'static str,
    history: Vec<(String, Time)>,
    clocks: Vec<Clock>,
    extensions: Vec<Longer>,
    question: Option<Asking>,
    decisions: Vec<Decision>,
    said: Vec<(String, Time)>,
    counters: Vec<Counter>,
    /// Whether the case erased something.
    has_erased: bool,
    /// The submissions that it erased or keeps in quarantine.
    removed: Vec<uuid::Uuid>,
    may_attach: bool,
    may_withdraw: bool,
    may_file: bool,
    same_as: Option<String>,
    /// What was typed in an answer that was not taken, and why.
    text: &'a str,
    trouble: Option<Problem>,
}

/// A time within which something has to happen.
struct Clock {
    title: String,
    source: String,
    earliest: Option<Time>,
    due: Time,
}

/// A time that an officer made longer.
struct Longer {
    at: Time,
    title: String,
    due: Time,
    reason: String,
}

/// What an officer asks.
struct Asking {
    at: Time,
    statement: String,
    fields: Vec<Asked>,
}

/// What an officer decided.
struct Decision {
    state: &'static str,
    at: Time,
    means: String,
    statement: String,
}

/// What the other side says.
struct Counter {
    at: Time,
    fields: Vec<(String, String)>,
}

/// `GET /notices/{secret}`.
pub(crate) async fn follow(
    State(app): App,
    _: FilesNotices,
    f: Frame,
    Path(secret): Path<String>,
) -> Result<Response, Problem> {
    let case = app.service.legal.case_by_link(&secret).await?;
    let nothing = Typed::default();
    let removed = app.service.legal.removed_by_link(&secret).await?;
    let has_erased = app.service.legal.certifies_erasure_by_link(&secret).await?;
    let page = page(&app, &f, &secret, case, &nothing, None).await?;
    let page = CasePage { removed, has_erased, ..page };
    Ok(f.show_as(StatusCode::OK, Kept::No, &page))
}

/// `POST /notices/{secret}`: an answer, or the objection taken back.
pub(crate) async fn answer(
    State(app): App,
    _: FilesNotices,
    f: Frame,
    Path(secret): Path<String>,
    peer: Peer,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    // Who has no link takes nothing from the quota of those who have one.
    let case = app.service.legal.case_by_link(&secret).await?;
    let typed = Typed::new(pairs);
    match say(&app, &secret, &case, &typed, peer).await {
        Ok(()) => Ok(Redirect::to(&format!("/notices/{secret}#said")).into_response()),
        Err(problem) => {
            let trouble = Some(problem.clone());
            let page = page(&app, &f, &secret, case, &typed, trouble).await?;
            Ok(f.show_as(problem.status(), Kept::No, &page))
        }
    }
}

async fn say(
    app: &AppState,
    secret: &str,
    case: &FollowedCase,
    typed: &Typed,
    peer: Peer,
) -> Result<(), Problem> {
    app.admit_answer(peer_of(peer)).await.map_err(too_many)?;
    let says = AnswerSays::parse(typed.get("says"))
        .ok_or_else(|| Problem::malformed("the form does not say what it is for"))?;
    let asked = case.question.iter().flat_map(|question| &question.fields);
    let names = asked.map(|(text, _)| text.field.as_str());
    let fields = if says == AnswerSays::Answer { typed.fields(names) } else { BTreeMap::new() };
    let text = typed.get("text").trim().to_owned();
    let answer = Answer { says, text, fields, files: typed.digests(FILES) };
    app.service.legal.answer_by_link(secret, &answer).await?;
    Ok(())
}

pub(super) async fn page<'a>(
    app: &AppState,
    f: &'a Frame,
    secret: &'a str,
    case: FollowedCase,
    typed: &'a Typed,
    trouble: Option<Problem>,
) -> Result<CasePage<'a>, Problem> {
    let may = |says| case.may_say.contains(&says);
    let (may_withdraw, may_file) =
        (may(AnswerSays::ObjectionWithdrawn), may(AnswerSays::ActionFiled));
    let told = |(says, at): &(AnswerSays, i64)| (f.word("said", says.as_str()), f.time(*at));
    let question = case.question.map(|question| Asking {
        at: f.time(question.step.at),
        statement: question.step.statement,
        fields: question.fields.into_iter().map(|(text, _)| asked(f, text, typed)).collect(),
    });
    let counters = case
        .counter_notices
        .into_iter()
        .map(|told| Counter { at: f.time(told.record.at), fields: told.in_words });
    let extensions = case.extensions.into_iter().rev().map(|told| Longer {
        at: f.time(told.at),
        title: told.title,
        due: f.time(told.due),
        reason: told.reason,
    });
    let public = case.case;
    let is_entered = app.service.legal.is_entered(public.id).await?;
    let history = public.history.iter().enumerate().rev().map(|(position, (state, at))| {
        let at = if is_entered && position == 0 { f.day(*at) } else { f.time(*at) };
        (f.word("case", state.as_str()), at)
    });
    Ok(CasePage {
        f,
        secret,
        id: public.id.to_string(),
        class: f.word("class", &public.class),
        state: public.state.as_str(),
        history: history.collect(),
        clocks: case
            .clocks
            .into_iter()
            .filter(|it| it.met.is_none())
            .map(|it| clock(f, it))
            .collect(),
        extensions: extensions.collect(),
        question,
        decisions: case.reasons.into_iter().rev().map(|step| decision(f, step)).collect(),
        said: case.answers.iter().rev().map(told).collect(),
        counters: counters.collect(),
        has_erased: public.erased > 0,
        removed: Vec::new(),
        may_attach: case.may_attach,
        may_withdraw,
        may_file,
        same_as: case.same_as.map(|id| id.to_string()),
        text: typed.get("text"),
        trouble,
    })
}

/// A field of the notice that can be corrected; none has to be.
fn asked(f: &Frame, text: attestry_policy::takedown::FieldText, typed: &Typed) -> Asked {
    let field = FormField {
        name: text.field.as_str(),
        title: text.title.to_string(),
        asks: text.asks.to_string(),
        kind: text.field.kind().as_str(),
        need: FieldNeed::Optional,
        choices: text.choices.iter().map(|(id, it)| (id.to_string(), it.to_string())).collect(),
    };
    Asked::new(f, &field, typed, &Faults::new())
}

fn clock(f: &Frame, clock: CaseClock) -> Clock {
    let time = |at: DateTime<Utc>| f.time(at.timestamp());
    Clock {
        title: clock.title,
        source: clock.source,
        earliest: clock.due_earliest.map(time),
        due: time(clock.due),
    }
}

fn decision(f: &Frame, step: StepTold) -> Decision {
    Decision {
        state: step.to.as_str(),
        at: f.time(step.at),
        means: step.means,
        statement: step.statement,
    }
}
