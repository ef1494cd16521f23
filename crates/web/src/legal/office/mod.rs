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
mod results;
pub(crate) mod search;
pub(crate) mod step;

use std::{any::Any, collections::BTreeMap, fmt::Display, str::FromStr};

use askama::Template;
use attestry_api::{
    legal::matters::{DocumentInfo, DocumentRole},
    problem::Problem,
};
use attestry_http::{App, AppState, routes::legal::attached::to_be_saved};
use attestry_proof::{
    hash::Hash,
    payload::{Official, OfficialBody, Payload, case::AnswerSays, text::Passage, text::ValueError},
    size::LeafIndex,
};
use attestry_service::{
    ServiceError,
    identity::enroll::OPERATIONS,
    legal::cases::{Answer, CaseClock, CaseOnBoard, CaseTold, Identity, Notice, StepTold},
};
use attestry_store::{ledger::KeyRecord, legal::CaseApprovalRecord};
use axum::{
    extract::{Path, Query, State},
    http::StatusCode,
    response::Response,
};
use serde::Deserialize;
use uuid::Uuid;

use self::{copies::Copies, enter::Came, matter::Matter, results::SearchPanel};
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
}

struct Row {
    id: String,
    claimant: Option<String>,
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
    let mut claimants = BTreeMap::new();
    for case in &mut board {
        claimants.insert(case.record.id, app.service.legal.claimant_of(key, &case.record).await?);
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
    let ids: Vec<Uuid> = concerned.iter().flatten().map(|(id, _)| *id).collect();
    let names = SubmissionNames::load(app, f, &ids).await?;
    let titles = Titles::of(app)?;
    let rows = board.into_iter().zip(concerned).map(|(case, about)| Row {
        about: about.map(|(id, has_more)| (names.of(id), has_more)),
        is_paused: paused.contains(&case.record.id),
        claimant: claimants.remove(&case.record.id).flatten(),
        ..row(f, &key.program, case, &titles)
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
    Ok(f.show_as(status, Kept::No, &BoardPage { f, counts, has_all, rows, older, rest, letter }))
}

/// Whether an officer of the program `own` can open the cases of `program` that their board lists.
fn is_own(program: &str, own: &str) -> bool {
    program == own || program == OPERATIONS
}

fn row(f: &Frame, program: &str, case: CaseOnBoard, titles: &Titles) -> Row {
    let CaseOnBoard { record, history, clocks } = case;
    let next = clocks.into_iter().min_by_key(|clock| clock.due);
    Row {
        id: record.id.to_string(),
        about: None,
        claimant: None,
        is_paused: false,
        ground: titles.ground(&record.ground),
        state: record.state.as_str(),
        received: f.time(history.first().map_or(0, |(_, at)| *at)),
        next: next.map(|clock| clock_of(f, clock)),
        elsewhere: Some(record.program).filter(|it| !is_own(it, program)),
    }
}

fn clock_of(f: &Frame, clock: CaseClock) -> Clock {
    Clock {
        name: clock.name,
        title: clock.title,
        started: f.time(clock.started.timestamp()),
        earliest: clock.due_earliest.map(|at| f.time(at.timestamp())),
        due: f.time(clock.due.timestamp()),
        longest: clock.due_if_extended.map(|at| f.time(at.timestamp())),
        is_overdue: clock.overdue,
    }
}

#[derive(Template)]
#[template(path = "office-case.html")]
struct CasePage<'a> {
    f: &'a Frame,
    id: String,
    ground: String,
    state: &'static str,
    /// The statement that brought the case to where the reader sees it.
    after: String,
    matter: Matter,
    search: SearchPanel,
    clocks: Vec<Clock>,
    /// The names of those that a legal hold pauses.
    paused: Vec<String>,
    /// Whether whoever objects is written to, or the reader has to tell them.
    has_address: bool,
    /// How an objection came that an officer entered.
    came: Option<Came>,
    said: Vec<Said>,
    /// What the form asks for and nobody has said.
    missing: Vec<String>,
    /// Those whose contractor cannot be e-mailed.
    without_address: Vec<Uuid>,
    other_versions: Vec<(Uuid, attestry_proof::hash::Hash)>,
    /// Names or keys of contractors, each with the message that says what the case does to their name and address.
    contractors: Vec<(String, &'static str)>,
    /// The submissions of the two lists beside the affected ones.
    names: SubmissionNames,
    copies: Copies,
    alike: Vec<String>,
    claimant: Option<String>,
    documents: Option<Vec<DocumentInfo>>,
    exposure: Option<exposure::Exposure>,
    approvals: usize,
    has_agreed: bool,
    /// Whether a restore may have lost its latest steps.
    may_be_outdated: bool,
    /// Whether the case erased something.
    has_erased: bool,
    /// The decision that the reader can agree to as a second officer.
    approvable: Option<String>,
    history: Vec<(&'static str, Time)>,
    /// What was typed and cannot be noted, and why.
    typed: Typed,
    trouble: Option<Problem>,
}

impl CasePage<'_> {
    /// What was written in a form that this page does not have any more.
    fn unsigned(&self) -> Option<&str> {
        let note = self.typed.filled("note").filter(|_| self.approvable.is_none());
        self.typed.filled("text").or(note)
    }
}

/// A form for a case that was not taken.
struct Refused {
    typed: Typed,
    problem: Problem,
}

/// What somebody wrote in a case.
struct Said {
    /// Message that says what it is.
    what: &'static str,
    at: Time,
    /// What is written in the fields of a form.
    fields: Vec<(String, String)>,
    /// What is written without a form.
    text: String,
    files: Vec<String>,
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

/// `GET /cases/{id}`. The query may bring a selection of search results.
pub(crate) async fn case(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Query(pairs): Query<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let id = matter_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let search = SearchPanel::new(&f, Typed::new(pairs), Some(id));
    Box::pin(show_matter(&app, &f, &member.caller.key, (id, None), search)).await
}

async fn show_case(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    (id, refused): (Uuid, Option<Refused>),
) -> Result<Response, Problem> {
    let search = SearchPanel::new(f, Typed::default(), Some(id));
    Box::pin(show_matter(app, f, key, (id, refused), search)).await
}

async fn show_matter(
    app: &AppState,
    f: &Frame,
    key: &KeyRecord,
    (id, refused): (Uuid, Option<Refused>),
    mut search: SearchPanel,
) -> Result<Response, Problem> {
    let told = app.service.legal.case(key, id).await?;
    let actions = app.service.legal.case_actions(key, id).await?;
    let officers = app.service.legal.told_in_case(key, id).await?;
    let contractors = app.service.legal.contractors_in(&told.record).await?;
    let ids: Vec<Uuid> = told.concerned.iter().map(|it| it.submission).collect();
    search.load(app, f, key).await?;
    search.offer(f, &actions, &ids);
    let notice =
        told.notice.as_ref().and_then(|bytes| serde_json::from_slice::<Notice>(bytes).ok());
    search.proposed = notice.and_then(|mut it| it.fields.remove("employer"));
    let titles = Titles::of(app)?;
    let history = told.history.iter().rev();
    let own = key.key.thumbprint();
    let is_about_it = |it: &&CaseApprovalRecord| it.approves == told.record.step_leaf;
    let (mine, others): (Vec<&CaseApprovalRecord>, Vec<&CaseApprovalRecord>) =
        told.approvals.iter().filter(is_about_it).partition(|it| it.officer == own);
    let trouble = refused.as_ref().map(|refused| refused.problem.clone());
    let status =
        trouble.as_ref().or(search.trouble.as_ref()).map_or(StatusCode::OK, Problem::status);
    let holders =
        app.service.identity.holders(key, contractors.iter().map(|it| it.key).collect()).await?;
    let documents = documents_of(app, key, id).await?;
    let shows_exposure = documents.is_some() && (1..=exposure::UNASKED_MAX).contains(&ids.len());
    let mut page = CasePage {
        names: SubmissionNames::default(),
        f,
        id: id.to_string(),
        ground: titles.ground(&told.record.ground),
        state: told.record.state.as_str(),
        after: told.record.step_leaf.to_hex(),
        history: history.map(|(state, at)| (state.as_str(), f.time(*at))).collect(),
        has_address: enter::has_address(&told),
        has_erased: app.service.legal.certifies_erasure(&told.record).await?,
        may_be_outdated: app.service.legal.precedes_loss(told.record.step),
        came: Came::of(app, key, &told).await?,
        said: said(f, &told, officers, &titles),
        // A letter answers the form in its own words.
        missing: if documents.as_deref().is_some_and(has_letter) {
            Vec::new()
        } else {
            enter::missing(app, &told, &titles)?
        },
        copies: Copies::of(app, f, key, &told).await?,
        typed: refused.map_or_else(Typed::default, |refused| refused.typed),
        trouble,
        other_versions: app.service.intake.other_versions(&told.concerned).await?,
        without_address: app.service.legal.without_address(&told.concerned).await?,
        contractors: contractors
            .iter()
            .map(|it| {
                (
                    holders.get(&it.key).map_or_else(|| it.key.to_string(), |it| it.name.clone()),
                    message_of(it.identity),
                )
            })
            .collect(),
        alike: told.alike.iter().map(|alike| alike.case.to_string()).collect(),
        claimant: app.service.legal.claimant_of(key, &told.record).await?,
        documents,
        exposure: if shows_exposure {
            Some(Box::pin(exposure::Exposure::of(app, f, key, id)).await?)
        } else {
            None
        },
        approvals: others.len(),
        has_agreed: !mine.is_empty(),
        approvable: if mine.is_empty() { step::approvable(app, key, &told).await? } else { None },
        matter: Matter::of(
            app,
            f,
            key,
            (&told, &actions),
            search.typed.get("skip").parse().unwrap_or(0),
        )
        .await?,
        search,
        paused: app.service.legal.paused_deadlines(&told.record).await?,
        clocks: told
            .clocks
            .into_iter()
            .filter(|clock| clock.met.is_none())
            .map(|clock| clock_of(f, clock))
            .collect(),
    };
    let mut listed = page.without_address.clone();
    listed.extend(page.other_versions.iter().map(|(id, _)| *id));

    page.names = SubmissionNames::load(app, f, &listed).await?;
    Ok(f.show_as(status, Kept::No, &page))
}

const fn message_of(identity: Identity) -> &'static str {
    match identity {
        Identity::Erased => "contractor-erased-with-case",
        Identity::Needed => "contractor-still-needed",
        Identity::Kept => "contractor-kept",
    }
}

/// Everything that was written for others, the newest first.
fn said(f: &Frame, told: &CaseTold, officers: Vec<StepTold>, titles: &Titles) -> Vec<Said> {
    let ground = &told.record.ground;
    let received = told.history.first().map_or(0, |(_, at)| *at);
    let mut all: Vec<(i64, Said)> = Vec::new();
    if let Some(bytes) = &told.notice {
        let (fields, text, files) = match serde_json::from_slice::<Notice>(bytes) {
            Ok(notice) => (titles.fields(ground, notice.fields), String::new(), notice.files),
            // An officer entered what came by letter.
            Err(_) => (Vec::new(), String::from_utf8_lossy(bytes).into_owned(), Vec::new()),
        };
        let at = f.time(received);
        all.push((received, Said { what: "office-notice", at, fields, text, files }));
    }
    for (record, bytes) in &told.answers {
        let Ok(answer) = serde_json::from_slice::<Answer>(bytes) else { continue };
        let fields = titles.fields(ground, answer.fields);
        let (text, files, at) = (answer.text, answer.files, f.time(record.at));
        let what = match record.says {
            AnswerSays::Answer => "office-answer",
            AnswerSays::ObjectionWithdrawn => "office-withdrawn",
            AnswerSays::ActionFiled => "office-filed",
            AnswerSays::FileSent => continue,
        };
        all.push((record.at, Said { what, at, fields, text, files }));
    }
    for counter in &told.counter_notices {
        let fields = counter.in_words.clone();
        let files = counter.evidence.iter().map(|digest| digest.to_hex()).collect();
        let at = f.time(counter.record.at);
        let text = String::new();
        all.push((counter.record.at, Said { what: "office-counter", at, fields, text, files }));
    }
    for longer in &told.extensions {
        let (what, at, text) = ("office-longer", f.time(longer.at), longer.reason.clone());
        all.push((longer.at, Said { what, at, fields: Vec::new(), text, files: Vec::new() }));
    }
    for step in officers {
        let (what, at, text) = ("office-officer", f.time(step.at), step.statement);
        all.push((step.at, Said { what, at, fields: Vec::new(), text, files: Vec::new() }));
    }
    all.sort_by_key(|(at, _)| std::cmp::Reverse(*at));
    all.into_iter().map(|(_, said)| said).collect()
}
