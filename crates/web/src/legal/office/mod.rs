//! Objections for the legal officers who decide them: what waits for whom, all that is known of a case,
//! and the steps in it. Beside them what officers need for that: finding what is sealed, and holds.

pub(crate) mod bans;
pub(crate) mod certificate;
mod choice;
pub(crate) mod copies;
pub(crate) mod counter;
mod effects;
pub(crate) mod enter;
mod example;
pub(crate) mod export;
pub(crate) mod exposure;
pub(crate) mod holds;
pub(crate) mod letter;
pub(crate) mod longer;
mod matter;
pub(crate) mod organizations;
pub(crate) mod reply;
mod results;
pub(crate) mod search;
pub(crate) mod step;
pub(crate) mod workspace;

use std::{any::Any, collections::BTreeMap, fmt::Display, str::FromStr};

use askama::Template;
use attestry_api::{
    legal::matters::{DocumentInfo, DocumentRole},
    problem::Problem,
};
use attestry_http::{App, AppState, routes::legal::attached::to_be_saved};
use attestry_proof::{
    hash::Hash,
    payload::{
        Official, OfficialBody, Payload, case::CaseChannel, text::Passage, text::ValueError,
    },
    size::LeafIndex,
};
use attestry_service::{
    ServiceError,
    identity::enroll::OPERATIONS,
    legal::cases::{CaseClock, CaseOnBoard, MatterSummary},
};
use attestry_store::ledger::KeyRecord;
use axum::{
    extract::{Path, Query, State},
    http::StatusCode,
    response::Response,
};
use serde::Deserialize;
use uuid::Uuid;

use self::workspace::{show_case, show_matter};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    registration::sign,
    titles::SubmissionNames,
    typed::Typed,
    words::Time,
};

/// What the reader says in an office, under the text in force for it, in the first role of theirs in
/// which it can be said. What the service would refuse is refused here, before anybody signs.
pub(crate) async fn official<B: OfficialBody>(
    app: &AppState,
    reader: &KeyRecord,
    body: B,
) -> Result<Payload, Problem>
where
    Payload: From<Official<B>>,
{
    let payload = drafted(app, reader, body)?;
    app.service.registration.would_take(reader, &payload).await?;
    Ok(payload)
}

/// As [`official`], without asking the service: for a statement that follows another that is not yet signed.
fn drafted<B: OfficialBody>(app: &AppState, reader: &KeyRecord, body: B) -> Result<Payload, Problem>
where
    Payload: From<Official<B>>,
{
    drafted_under(app, reader, body, B::KIND.as_str(), &[])
}

/// As [`drafted`], under this clause set and with exceptions to its clauses.
pub(crate) fn drafted_under<B: OfficialBody>(
    app: &AppState,
    reader: &KeyRecord,
    body: B,
    set: &str,
    exceptions: &[(String, Passage)],
) -> Result<Payload, Problem>
where
    Payload: From<Official<B>>,
{
    let mut roles = B::KIND.speaker().roles().iter().copied();
    let role = roles.find(|role| reader.roles.contains(*role)).ok_or_else(|| {
        let detail = format!("your key has no role in which a {} can be signed", B::KIND.as_str());
        Problem::new(StatusCode::FORBIDDEN, "no-role", "Not in this role", detail)
    })?;
    let envelope = sign::office(app, set, role, exceptions)?;
    let payload = Official::new(sign::salt(), envelope, body);
    Ok(payload.map_err(Problem::invalid_payload)?.into())
}

/// Reads what was typed in a field, or says what is wrong with it.
pub(crate) fn read<T>(field: &str, text: &str) -> Result<T, Problem>
where
    T: FromStr<Err: Display + 'static>,
{
    text.parse::<T>().map_err(|error| {
        let cause: &dyn Any = &error;
        let message = match (cause.downcast_ref::<ValueError>(), field) {
            _ if text.is_empty() => "mend-required",
            (Some(ValueError::TooLong { .. }), _) => "mend-too-long",
            (Some(ValueError::Untrimmed | ValueError::Unprintable), _) => "mend-characters",
            (_, "evidence") => "fault-files",
            (_, "submissions") => "mend-submissions",
            (_, "arrived" | "wrote-on") => "fault-date",
            _ => "mend-answer",
        };
        Problem::malformed(format!("{field}: {error}")).in_field(field, Some(message))
    })
}

/// The purpose of an access from the pages of a case.
fn for_case(f: &Frame) -> attestry_service::kernel::access::Stated {
    let session = attestry_http::purpose::session_method(
        f.member().and_then(|it| it.caller.session.as_ref()),
    );
    attestry_service::kernel::access::Stated {
        purpose: Some(attestry_proof::payload::access::AccessPurpose::Case),
        note: None,
        session,
    }
}

/// A case's attachments; `None` for an officer whose own work it is about.
async fn documents_of(
    app: &AppState,
    key: &KeyRecord,
    case: Uuid,
) -> Result<Option<Vec<DocumentInfo>>, Problem> {
    match app.service.legal.case_documents(key, case).await {
        Err(ServiceError::NotFound { .. }) => Ok(None),
        documents => Ok(Some(documents?)),
    }
}

fn has_letter(documents: &[DocumentInfo]) -> bool {
    documents.iter().any(|it| it.role == Some(DocumentRole::Letter))
}

/// The id of a case or hold in an address.
fn matter_id(text: &str) -> Result<Uuid, Problem> {
    text.parse().map_err(|_| Problem::not_found("there is no such case or hold"))
}

#[derive(Template)]
#[template(path = "cases.html")]
struct BoardPage<'a> {
    f: &'a Frame,
    counts: [(&'static str, usize); 3],
    /// Whether closed cases are there, too.
    has_all: bool,
    rows: Vec<Row>,
    older: Option<u64>,
    /// How many open cases come before the next ones.
    rest: Option<usize>,
    letter: letter::LetterForm,
    /// The copies of content that is claimed in another program, each with its title.
    referred: Vec<(Uuid, String)>,
    /// The same for accepted work that waits for an officer's approval.
    awaiting_approval: Vec<(Uuid, String)>,
}

struct Row {
    id: String,
    claimant: Option<String>,
    owner: Option<String>,
    /// The first submission that it concerns, and whether there are others.
    about: Option<(String, bool)>,
    ground: String,
    state: &'static str,
    received: Time,
    next: Option<Clock>,
    /// Its program, if only the officers there can open it.
    elsewhere: Option<String>,
    /// Whether a legal hold pauses its deletion requests.
    is_paused: bool,
}

/// A time that runs.
struct Clock {
    /// In the takedown rules.
    name: String,
    title: String,
    started: Time,
    earliest: Option<Time>,
    due: Time,
    /// Until when an officer can make it last.
    longest: Option<Time>,
    is_overdue: bool,
}

/// Titles of grounds and of their fields, by name.
struct Titles(BTreeMap<String, Form>);

/// Title of a ground, and the fields of its form.
type Form = (String, Vec<Field>);

/// Name and title of a field, and what each of its choices means.
type Field = (&'static str, String, Vec<(String, String)>);

impl Titles {
    fn of(app: &AppState) -> Result<Self, Problem> {
        let grounds = app.service.ground_titles()?.into_iter();
        let mut titles: BTreeMap<String, Form> =
            grounds.map(|(ground, title)| (ground, (title, Vec::new()))).collect();
        for form in app.service.notice_forms()? {
            let fields =
                form.fields.into_iter().map(|field| (field.name, field.title, field.choices));
            titles.insert(form.ground, (form.title, fields.collect()));
        }
        Ok(Self(titles))
    }

    fn ground(&self, ground: &str) -> String {
        self.0.get(ground).map_or_else(|| ground.to_owned(), |(title, _)| title.clone())
    }

    /// What is written, in the order of the form; what it does not have comes last.
    fn fields(&self, ground: &str, mut written: BTreeMap<String, String>) -> Vec<(String, String)> {
        let titles = self.0.get(ground).map_or(&[][..], |(_, titles)| titles);
        let found = titles.iter().filter_map(|(name, title, choices)| {
            let text = written.remove(*name)?;
            let chosen = choices.iter().find(|(id, _)| *id == text);
            Some((title.clone(), chosen.map_or(text, |(_, means)| means.clone())))
        });
        let mut fields: Vec<(String, String)> = found.collect();
        fields.extend(written);
        fields
    }
}

/// Which cases are shown: `open` ones, or `all`.
#[derive(Default, Deserialize)]
pub(crate) struct Which {
    show: Option<String>,
    before: Option<u64>,
    #[serde(default)]
    from: usize,
}

/// `GET /cases`: what is due first, or all from the newest on.
pub(crate) async fn board(
    State(app): App,
    f: Frame,
    Query(which): Query<Which>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    show_board(&app, &f, &member.caller.key, which, None).await
}

async fn show_board(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    which: Which,
    refused: Option<Refused>,
) -> Result<Response, Problem> {
    let open = match which.show.as_deref() {
        Some("all") => None,
        Some(_) => Some(app.service.legal.open_cases(key, which.from).await?),
        // Where nothing waits, there is still something to look up.
        None => Some(app.service.legal.open_cases(key, which.from).await?)
            .filter(|(open, _)| !open.is_empty()),
    };
    let has_all = open.is_none();
    let before = LeafIndex(which.before.unwrap_or(u64::MAX));
    let (mut board, has_more) = match open {
        Some(open) => open,
        None => (app.service.legal.board_of_cases(key, before).await?, false),
    };
    let rest = has_more.then(|| which.from.saturating_add(board.len()));
    let older = match board.last().map(|last| last.record.opened).filter(|_| has_all) {
        Some(last) if !app.service.legal.cases(key, last).await?.is_empty() => Some(last.0),
        _ => None,
    };
    let (mut concerned, mut paused) = (Vec::with_capacity(board.len()), Vec::new());
    let mut summaries = Vec::new();
    for case in &mut board {
        summaries.push(app.service.legal.matter_summary(key, &case.record).await?);
        let names = app.service.legal.paused_deadlines(&case.record).await?;
        case.clocks.retain(|clock| !names.contains(&clock.name));
        paused.extend((!names.is_empty()).then_some(case.record.id));
        let mut first = Vec::new();
        if is_own(&case.record.program, &key.program) {
            let found = app.service.ledger().legal().concerned(case.record.id, None, 2).await;
            first = found.map_err(ServiceError::from)?;
        }
        concerned.push(first.first().map(|it| (it.submission, first.len() > 1)));
    }
    let referred = app.service.legal.referred_copies(key).await?;
    let waiting = match app.service.clearance.awaiting_approval(key, &key.program).await {
        Err(ServiceError::Forbidden(_)) => Vec::new(),
        waiting => waiting?,
    };
    let listed = referred.iter().chain(&waiting).copied();
    let ids: Vec<Uuid> = concerned.iter().flatten().map(|(id, _)| *id).chain(listed).collect();
    let names = SubmissionNames::load(app, f, &ids).await?;
    let titles = Titles::of(app)?;
    let rows =
        board.into_iter().zip(concerned).zip(summaries).map(|((case, about), summary)| Row {
            about: about.map(|(id, has_more)| (names.of(id), has_more)),
            is_paused: paused.contains(&case.record.id),
            ..row(f, &key.program, case, summary, &titles)
        });
    let rows = rows.collect();
    let deadlines = app.service.legal.next_deadlines(key).await?;
    let due_by = |at: i64| deadlines.iter().flatten().filter(|due| **due < at).count();
    let (overdue, this_week) =
        (due_by(app.service.now()), due_by(app.service.now() + 7 * 24 * 3600));
    let counts = [
        ("count-open-cases", deadlines.len()),
        ("count-due-soon", this_week - overdue),
        ("count-overdue", overdue),
    ];
    let status = refused.as_ref().map_or(StatusCode::OK, |it| it.problem.status());
    let letter = letter::LetterForm::new(app, refused)?;
    let referred = referred.into_iter().map(|id| (id, names.of(id))).collect();
    let awaiting_approval = waiting.into_iter().map(|id| (id, names.of(id))).collect();
    Ok(f.show_as(
        status,
        Kept::No,
        &BoardPage { f, counts, has_all, rows, older, rest, letter, referred, awaiting_approval },
    ))
}

/// Whether an officer of the program `own` can open the cases of `program` that their board lists.
fn is_own(program: &str, own: &str) -> bool {
    program == own || program == OPERATIONS
}

fn row(
    f: &Frame,
    program: &str,
    case: CaseOnBoard,
    summary: MatterSummary,
    titles: &Titles,
) -> Row {
    let CaseOnBoard { record, history, clocks } = case;
    let next = clocks.into_iter().min_by_key(|clock| clock.due);
    let received = history.first().map_or(0, |(_, at)| *at);
    let entered_at = (record.channel == CaseChannel::Officer).then_some(received);
    Row {
        id: record.id.to_string(),
        about: None,
        claimant: summary.claimant,
        owner: summary.owner,
        is_paused: false,
        ground: titles.ground(&record.ground),
        state: summary.state.as_str(),
        received: entered_at.map_or_else(|| f.time(received), |at| f.day(at)),
        next: next.map(|clock| clock_of(f, clock, entered_at)),
        elsewhere: Some(record.program).filter(|it| !is_own(it, program)),
    }
}

/// `entered_at` stands for the receipt of a notice of which only the day is known.
fn clock_of(f: &Frame, clock: CaseClock, entered_at: Option<i64>) -> Clock {
    let started = clock.started.timestamp();
    Clock {
        name: clock.name,
        title: clock.title,
        started: if entered_at.is_some_and(|at| started <= at) {
            f.day(started)
        } else {
            f.time(started)
        },
        earliest: clock.due_earliest.map(|at| f.time(at.timestamp())),
        due: f.time(clock.due.timestamp()),
        longest: clock.due_if_extended.map(|at| f.time(at.timestamp())),
        is_overdue: clock.overdue,
    }
}

/// A form for a case that was not taken.
struct Refused {
    typed: Typed,
    problem: Problem,
}

/// `GET /cases/{id}/files/{sha256}`: a file that whoever objects attached, to be saved.
pub(crate) async fn attached(
    State(app): App,
    f: Frame,
    Path((id, sha256)): Path<(String, String)>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let sha256 =
        Hash::from_hex(&sha256).ok_or_else(|| Problem::not_found("there is no such file"))?;
    let key = &member.caller.key;
    Ok(to_be_saved(app.service.legal.attached_file(key, matter_id(&id)?, sha256).await?))
}
