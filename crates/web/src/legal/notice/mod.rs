//! Objecting to content, without an account: one question at a time, then everything to check, then
//! sent. The whole form is one page, of which the address shows a part, so that going back keeps what
//! was typed and the service keeps nothing that was not sent.

pub(crate) mod attach;
pub(crate) mod case;
pub(crate) mod question;

use std::net::SocketAddr;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{
    App, AppState,
    open::FilesNotices,
    routes::legal::notices::{NOTICE_BYTES_MAX, too_many},
};
use attestry_proof::hash::Hash;
use attestry_service::legal::cases::{FieldFault, Notice, NoticeForm};
use axum::{
    Extension, Form,
    extract::{ConnectInfo, Path, State},
    http::StatusCode,
    response::{IntoResponse as _, Redirect, Response},
};

use self::question::{Asked, Faults, Question, questions};
use crate::{
    frame::{Frame, Kept},
    typed::Typed,
};

/// The peer of a connection, where the service sees it.
type Peer = Option<Extension<ConnectInfo<SocketAddr>>>;

#[derive(Template)]
#[template(path = "grounds.html")]
struct GroundsPage<'a> {
    f: &'a Frame,
    grounds: Vec<NoticeForm>,
}

/// `GET /notices/new`.
pub(crate) async fn grounds(
    State(app): App,
    _: FilesNotices,
    f: Frame,
) -> Result<Response, Problem> {
    Ok(f.show(&GroundsPage { f: &f, grounds: app.service.notice_forms()? }))
}

#[derive(Template)]
#[template(path = "notice.html")]
struct NoticePage<'a> {
    f: &'a Frame,
    form: &'a NoticeForm,
    questions: Vec<Question>,
    /// Whether it was sent to be checked.
    is_checked: bool,
    /// Why it was not taken, though every field is filled in well.
    trouble: Option<Problem>,
}

impl NoticePage<'_> {
    fn faulty(&self) -> impl Iterator<Item = &Asked> {
        self.answers().filter(|asked| asked.fault.is_some())
    }

    fn answers(&self) -> impl Iterator<Item = &Asked> {
        self.questions.iter().flat_map(|question| &question.fields)
    }
}

/// The form of a ground on which anybody may object.
pub(crate) fn form_of(app: &AppState, ground: &str) -> Result<NoticeForm, Problem> {
    let form = app.service.notice_forms()?.into_iter().find(|form| form.ground == ground);
    form.ok_or_else(|| Problem::not_found("there is no form for this ground"))
}

/// `GET /notices/new/{ground}`.
pub(crate) async fn blank(
    State(app): App,
    _: FilesNotices,
    f: Frame,
    Path(ground): Path<String>,
) -> Result<Response, Problem> {
    let form = form_of(&app, &ground)?;
    let questions = questions(&f, &form, &Typed::default(), &Faults::new());
    let page = NoticePage { f: &f, form: &form, questions, is_checked: false, trouble: None };
    Ok(f.show(&page))
}

/// `POST /notices/new/{ground}`: to be checked, or to be sent.
pub(crate) async fn filled(
    State(app): App,
    _: FilesNotices,
    f: Frame,
    Path(ground): Path<String>,
    peer: Peer,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let form = form_of(&app, &ground)?;
    let typed = Typed::new(pairs);
    let notice = notice_of(&typed, &form);
    let faults = faults_in(&app, &notice)?;
    let (mut status, mut trouble) = (StatusCode::OK, None);
    if !faults.is_empty() {
        status = StatusCode::UNPROCESSABLE_ENTITY;
    } else if typed.is("do", "send") {
        match send(&app, &notice, peer).await {
            Ok(path) => return Ok(Redirect::to(&path).into_response()),
            Err(problem) => {
                status = problem.status();
                trouble = Some(problem.clone());
            }
        }
    }
    let questions = questions(&f, &form, &typed, &faults);
    let page = NoticePage { f: &f, form: &form, questions, is_checked: true, trouble };
    Ok(f.show_as(status, Kept::ForGoingBack, &page))
}

/// What has to be corrected in a notice.
pub(crate) fn faults_in(app: &AppState, notice: &Notice) -> Result<Faults, Problem> {
    let mut faults: Faults = app.service.faults_in(notice)?.into_iter().collect();
    if notice.files.iter().any(|file| Hash::from_hex(file).is_none()) {
        faults.insert(question::FILES, FieldFault::Unfit);
    }
    Ok(faults)
}

/// Answers with the page that confirms it.
async fn send(app: &AppState, notice: &Notice, peer: Peer) -> Result<String, Problem> {
    app.admit_notice(peer_of(peer)).await.map_err(too_many)?;
    let fields = notice.fields.iter().map(|(name, text)| name.len() + text.len());
    let bytes = fields.sum::<usize>() + notice.files.iter().map(String::len).sum::<usize>();
    if bytes > NOTICE_BYTES_MAX {
        return Err(too_long());
    }
    let link_base = format!("{}/notices/", app.base_url);
    let received = app.service.legal.take_notice(notice, &link_base).await?;
    let secret = received.link.strip_prefix(&link_base).unwrap_or_default();
    Ok(format!("/notices/{secret}/received"))
}

fn too_long() -> Problem {
    let detail = "all of it together has at most 64 KiB; shorten the longest answers";
    Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "too-large", "Too large", detail)
}

fn peer_of(peer: Peer) -> Option<std::net::IpAddr> {
    peer.map(|Extension(ConnectInfo(address))| address.ip())
}

/// What was typed in the form of a ground.
pub(crate) fn notice_of(typed: &Typed, form: &NoticeForm) -> Notice {
    let fields = typed.fields(form.fields.iter().map(|field| field.name));
    Notice { ground: form.ground.clone(), fields, files: typed.digests(question::FILES) }
}
