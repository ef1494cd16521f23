//! Entering an objection of somebody who wrote or called: the form that they would have had, and how it
//! came. The page of the case then has the link to pass on.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState};
use attestry_platform::entropy::{OsEntropy, random_uuid};
use attestry_proof::payload::{
    case::{Entered, Means},
    fields::Date,
};
use attestry_service::{
    kernel::authorize::{Action, Thing},
    legal::cases::{Answer, Arrival, CaseTold, FieldFault, Notice, NoticeForm},
};
use attestry_store::ledger::KeyRecord;
use axum::{
    extract::{Path, State},
    http::StatusCode,
    response::{IntoResponse as _, Redirect, Response},
};
use chrono::DateTime;
use uuid::Uuid;

use super::{Titles, read};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    legal::notice::{
        faults_in, form_of, notice_of,
        question::{Asked, Faults, questions},
    },
    typed::{Typed, mend},
};

pub(super) fn require_officer(app: &AppState, key: &KeyRecord) -> Result<(), Problem> {
    Ok(app.service.authorize(Some(key), Action::HandleCases, Thing::Program(&key.program))?)
}

#[derive(Template)]
#[template(path = "enter-grounds.html")]
struct GroundsPage<'a> {
    f: &'a Frame,
    grounds: Vec<NoticeForm>,
}

/// `GET /cases/new`.
pub(crate) async fn grounds(State(app): App, f: Frame) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    require_officer(&app, &member.caller.key)?;
    Ok(f.show(&GroundsPage { f: &f, grounds: app.service.notice_forms()? }))
}

#[derive(Template)]
#[template(path = "enter.html")]
struct EnterPage<'a> {
    f: &'a Frame,
    form: &'a NoticeForm,
    typed: &'a Typed,
    means: &'a [Means],
    /// The day on which it came, by default today.
    arrived: String,
    /// What tells this form from others: pressing twice opens one case.
    once: Uuid,
    fields: Vec<Asked>,
    trouble: Option<Problem>,
}

impl<'a> EnterPage<'a> {
    fn new(
        f: &'a Frame,
        form: &'a NoticeForm,
        (typed, faults): (&'a Typed, &Faults),
        today: i64,
    ) -> Self {
        let today = DateTime::from_timestamp(today, 0).unwrap_or_default().date_naive();
        let arrived = typed.filled("arrived").map_or_else(|| today.to_string(), str::to_owned);
        let fields = questions(f, form, typed, faults).into_iter().flat_map(|it| it.fields);
        // The browser knows the officer, and nothing of whoever objects. What they did not say can be asked.
        let fields = fields.map(|asked| Asked { known_as: "off", is_required: false, ..asked });
        Self {
            f,
            form,
            typed,
            means: Means::ALL,
            arrived,
            once: typed.get("once").parse().unwrap_or_else(|_| random_uuid(&OsEntropy)),
            fields: fields.collect(),
            trouble: None,
        }
    }

    fn faulty(&self) -> impl Iterator<Item = &Asked> {
        self.fields.iter().filter(|asked| asked.fault.is_some())
    }
}

/// `GET /cases/new/{ground}`.
pub(crate) async fn blank(
    State(app): App,
    f: Frame,
    Path(ground): Path<String>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    require_officer(&app, &member.caller.key)?;
    let (form, nothing) = (form_of(&app, &ground)?, Typed::default());
    Ok(f.show(&EnterPage::new(&f, &form, (&nothing, &Faults::new()), app.service.now())))
}

/// `POST /cases/new/{ground}`: the case is opened, and says who entered it.
pub(crate) async fn open(
    State(app): App,
    f: Frame,
    Path(ground): Path<String>,
    act: Act,
) -> Result<Response, Problem> {
    require_officer(&app, &act.key)?;
    let form = form_of(&app, &ground)?;
    let notice = notice_of(&act.typed, &form);
    let mut faults = faults_in(&app, &notice)?;
    // They said what they said. What is missing can be asked.
    faults.retain(|_, fault| *fault != FieldFault::Missing);
    let mut trouble = None;
    if faults.is_empty() {
        match enter(&app, &act, &notice).await {
            Ok(page) => return Ok(Redirect::to(&page).into_response()),
            Err(problem) if problem.status().is_client_error() => {
                trouble = Some(problem.clone());
            }
            Err(problem) => return Err(problem),
        }
    }
    let page = EnterPage::new(&f, &form, (&act.typed, &faults), app.service.now());
    let page = EnterPage { trouble, ..page };
    Ok(f.show_as(StatusCode::UNPROCESSABLE_ENTITY, Kept::No, &page))
}

/// Answers with the page of the case.
async fn enter(app: &AppState, act: &Act, notice: &Notice) -> Result<String, Problem> {
    let means = Means::parse(act.typed.get("means"));
    let arrival = Arrival {
        means: means.ok_or_else(|| mend("means", "mend-means"))?,
        on: read::<Date>("arrived", act.typed.get("arrived").trim())?,
        form: read::<Uuid>("the form", act.typed.get("once"))?,
    };
    let link_base = format!("{}/notices/", app.base_url);
    let received = app.service.legal.enter_notice(&act.key, notice, arrival, &link_base).await?;
    Ok(format!("/cases/{}", received.case))
}

/// How a notice came that an officer entered, for the page of its case.
pub(super) struct Came {
    /// Who entered it, by name if that is known.
    pub by: String,
    pub means: Option<Means>,
    pub on: Option<Date>,
    /// The link for whoever objects, if the reader passes it on.
    pub link: Option<String>,
}

impl Came {
    pub async fn of(
        app: &AppState,
        key: &KeyRecord,
        told: &CaseTold,
    ) -> Result<Option<Self>, Problem> {
        let Some(Entered { by, means, arrived_on: on }) = told.entered.clone() else {
            return Ok(None);
        };
        let holders = app.service.identity.holders(key, [by.0].into()).await?;
        let name = holders.get(&by.0).map(|person| person.name.clone());
        let link = app.service.legal.link_to_pass_on(key, told.record.id).await?;
        Ok(Some(Self { by: name.unwrap_or_else(|| by.to_string()), means, on, link }))
    }
}

/// The form of a notice with what was sent since; `None` for a letter that was entered as it came.
fn written(told: &CaseTold) -> Option<Notice> {
    let mut notice: Notice = serde_json::from_slice(told.notice.as_deref()?).ok()?;
    for (_, bytes) in &told.answers {
        let answer = serde_json::from_slice::<Answer>(bytes);
        let answer =
            answer.ok().filter(|it| it.says != attestry_proof::payload::case::AnswerSays::FileSent);
        notice.fields.extend(answer.map(|answer| answer.fields).unwrap_or_default());
    }
    Some(notice)
}

/// Whether letters reach whoever objects; otherwise the officer tells them.
pub(super) fn has_address(told: &CaseTold) -> bool {
    let notice = written(told);
    let address = notice.as_ref().and_then(|notice| notice.fields.get("contact-email"));
    address.is_some_and(|address| !address.trim().is_empty())
}

/// Titles of what the form of a notice asks for and nobody has said yet.
pub(super) fn missing(
    app: &AppState,
    told: &CaseTold,
    titles: &Titles,
) -> Result<Vec<String>, Problem> {
    let Some(notice) = written(told) else { return Ok(Vec::new()) };
    let faults = app.service.faults_in(&notice)?.into_iter();
    let missing = faults.filter(|(_, fault)| *fault == FieldFault::Missing);
    let missing = missing.map(|(field, _)| (field.to_owned(), String::new())).collect();
    let titles = titles.fields(&told.record.ground, missing).into_iter();
    Ok(titles.map(|(title, _)| title).collect())
}
