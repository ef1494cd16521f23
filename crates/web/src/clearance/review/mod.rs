//! The review page: a submission's risks, files and attestations, and the review to sign.

pub(crate) mod changes;
mod decisions;
pub(crate) mod file;
mod findings;
mod names;
pub(crate) mod queue;
mod verdict;
pub(crate) mod view;

use askama::Template;
use attestry_api::{intake::decisions::ApprovalInfo, problem::Problem};
use attestry_http::{
    App, AppState, auth::Caller, purpose::session_method,
    routes::intake::submissions::submission_id,
};
use attestry_proof::{
    manifest::{FileRecord, Manifest},
    payload::{
        access::AccessPurpose,
        flags::Flag,
        redaction_check::Originals,
        review::{ReviewTopic, SendBackCode},
    },
    size::LeafIndex,
};
use attestry_service::{
    ServiceError,
    clearance::{compare::is_history, flags::Obstacles, review::Attested},
    intake::task::TaskCheck,
    kernel::{access::Stated, authorize::Action},
};
use attestry_store::ledger::Role;
use axum::{
    Form,
    extract::{Path, Query, State},
    http::StatusCode,
    response::{IntoResponse as _, Redirect, Response},
};
use serde::Deserialize;
use uuid::Uuid;

use self::{
    findings::Scanned,
    names::{NameList, NamesQuery},
};
use crate::{
    act::Act,
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    intake::submission::{erased_among, size, status},
    registration::{clause::ClauseView, sign},
    titles::SubmissionNames,
    typed::{Typed, mend},
    words::Time,
};

/// Files of a side, and findings, that a page lists at once.
pub(crate) const LISTED: usize = 200;

/// The purpose of an access, which follows from the reader's role.
fn purpose(caller: &Caller) -> AccessPurpose {
    let roles = &caller.key.roles;
    if roles.contains(Role::Reviewer) {
        AccessPurpose::Review
    } else if roles.contains(Role::Legal) {
        AccessPurpose::Legal
    } else {
        AccessPurpose::Audit
    }
}

/// The same as it is logged.
fn stated(caller: &Caller) -> Stated {
    let session = session_method(caller.session.as_ref());
    Stated { purpose: Some(purpose(caller)), note: None, session }
}

#[derive(Template)]
#[template(path = "review.html")]
struct ReviewPage<'a> {
    f: &'a Frame,
    id: String,
    name: String,
    state: &'static str,
    /// Whether the reader comes from signing another review.
    has_signed: bool,
    /// Until when another reviewer has claimed it.
    claimed_until: Option<Time>,
    obstacles: Obstacles,
    /// Flags that the reader can waive.
    waivable: Vec<Flag>,
    /// Files and findings that come before those listed.
    from: usize,
    sides: Vec<Side>,
    /// The files of the document view, as JSON.
    viewed: String,
    /// The message that says whether the originals were uploaded.
    originals: &'static str,
    is_listed_anew: bool,
    task: Option<TaskCheck>,
    /// What all attestations say alike.
    shared: Lines,
    statements: Vec<Said>,
    scan: Option<Scanned>,
    decided: decisions::Decided,
    /// Whether the program requires decisions that are missing.
    is_undecided: bool,
    /// Set if the program requires approval of recognized or unread work.
    approval: Option<ApprovalInfo>,
    may_approve: bool,
    /// The hashes of listed files that have been erased.
    erased: std::collections::BTreeSet<String>,
    has_model: bool,
    /// What the model found, if the reviewer asked.
    names: Option<NameList>,
    /// Leaf hashes of what the review rests on.
    read: Vec<String>,
    /// The text to sign on this page, if accepting is routine: there is no blocking flag and no open finding.
    routine: Option<ClauseView>,
    /// This submission, and those that its flags refer to.
    titles: SubmissionNames,
    may_accept: bool,
    may_send_back: bool,
    topics: &'a [ReviewTopic],
    codes: &'a [SendBackCode],
    typed: &'a Typed,
    trouble: Option<Problem>,
}

impl ReviewPage<'_> {
    /// Where the next part of the lists begins.
    fn rest(&self) -> usize {
        self.from.saturating_add(LISTED)
    }

    /// What was typed in the field of a row.
    fn typed_at(&self, name: &str, row: usize) -> &str {
        self.typed.all(name).nth(row).unwrap_or_default()
    }

    /// Why the reviewer said that a finding may stay.
    fn because(&self, finding: &str) -> &str {
        let mut pairs = self.typed.all("finding").zip(self.typed.all("because"));
        pairs.find(|(id, _)| *id == finding).map_or("", |(_, reason)| reason)
    }

    fn was(&self, name: &str, row: usize, value: &str) -> bool {
        self.typed_at(name, row) == value
    }
}

struct Side {
    role: &'static str,
    files: Vec<Listed>,
    /// Files that are not listed.
    more: usize,
}

struct Listed {
    path: String,
    sha256: String,
    size: String,
}

/// Labels and values of a statement's summary.
type Lines = Vec<(&'static str, String)>;

/// A statement of the contractor.
struct Said {
    kind: &'static str,
    index: LeafIndex,
    lines: Lines,
}

/// Which part of long lists is shown.
#[derive(Deserialize)]
pub(crate) struct Part {
    #[serde(default)]
    pub(crate) from: usize,
}

/// How the reader came to the page.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Arrival {
    signed: bool,
    /// Whether they take it over from another reviewer.
    take: bool,
}

/// `GET /review/{id}`. Opening it is logged, and claims it for a reviewer.
pub(crate) async fn show(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Query(Part { from }): Query<Part>,
    Query(query): Query<NamesQuery>,
    Query(arrival): Query<Arrival>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let (caller, typed) = (&member.caller, Typed::default());
    if arrival.take {
        app.service.clearance.claim_review(&caller.key, id, true).await?;
        // Reloading the page must not take it over again.
        return Ok(Redirect::to(f.path()).into_response());
    }
    let names = if query.names && app.service.has_name_model() {
        Some(app.service.clearance.names_for_review(&caller.key, id, &stated(caller)).await?)
    } else {
        None
    };
    let mut page = page(&app, &f, caller, (id, from), &typed).await?;
    page.names = names.map(NameList::from);
    page.has_signed = arrival.signed;
    Ok(f.show(&page))
}

/// `POST /review/{id}`: the review that comes of the answers, to be signed.
pub(crate) async fn draft(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Form(pairs): Form<Vec<(String, String)>>,
) -> Result<Response, Problem> {
    let (id, typed) = (submission_id(&id)?, Typed::new(pairs));
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let caller = &member.caller;
    let problem = match verdict::statement(&app, &caller.key, id, &typed).await {
        // Officers have no queue; they are shown the result of their waiver.
        Ok(payload) if payload.waiver().is_some() => {
            return sign::ask(&app, &f, &[payload], (f.path(), f.path())).await;
        }
        Ok(payload) => match claim(&app, caller, id).await? {
            Some(_) => mend("claim", "review-claim-lost").with_status(StatusCode::CONFLICT),
            None if typed.get("do").ends_with("-next") => {
                let next = format!("/review/next?after={id}&signed=true");
                let is_confirmed = is_confirmed(&app, &f, caller, id, &typed).await?;
                return sign::ask_and_advance(
                    &app,
                    &f,
                    &[payload],
                    (&next, f.path()),
                    is_confirmed,
                )
                .await;
            }
            None => return sign::ask(&app, &f, &[payload], ("/review", f.path())).await,
        },
        Err(problem) if problem.status().is_client_error() => problem,
        Err(problem) => return Err(problem),
    };
    let mut page = page(&app, &f, caller, (id, 0), &typed).await?;
    let status = problem.status();
    page.trouble = Some(problem);
    Ok(f.show_as(status, Kept::No, &page))
}

/// `POST /review/{id}/approval`.
pub(crate) async fn approve(
    State(app): App,
    Path(id): Path<String>,
    act: Act,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let version = act
        .typed
        .get("version")
        .parse()
        .map_err(|_| Problem::malformed("`version` must be a number"))?;
    app.service.clearance.approve(&act.key, id, version).await?;
    Ok(Redirect::to(&format!("/review/{id}#approval")).into_response())
}

/// The text that reviewers sign.
fn certification(app: &AppState) -> Option<ClauseView> {
    app.service.policies().clauses().current("review", sign::LOCALE).map(ClauseView::of)
}

/// Whether the reviewer chose "Accept and sign" under the current text, and no flag has blocked the work since.
async fn is_confirmed(
    app: &AppState,
    f: &Frame,
    caller: &Caller,
    id: Uuid,
    typed: &Typed,
) -> Result<bool, Problem> {
    Ok(typed.is("do", "accept-next")
        && typed.is("csrf_token", f.csrf_token())
        && typed.filled("finding").is_none()
        && certification(app).is_some_and(|text| typed.is("confirmed", &text.sha256))
        && is_unflagged(&app.service.clearance.obstacles(&caller.key, id).await?))
}

/// Whether the flags allow accepting with one click. A named client does not block, but must not pass unnoticed.
fn is_unflagged(obstacles: &Obstacles) -> bool {
    !obstacles.blocks() && obstacles.raised.iter().all(|it| it.flag != Flag::NamedParty)
}

/// Claims the submission if the caller can review it. Returns until when another reviewer has it.
async fn claim(app: &AppState, caller: &Caller, id: Uuid) -> Result<Option<i64>, Problem> {
    match app.service.clearance.claim_review(&caller.key, id, false).await {
        Err(ServiceError::Forbidden(_)) => Ok(None),
        claimed => Ok(claimed?),
    }
}

async fn page<'a>(
    app: &AppState,
    f: &'a Frame,
    caller: &Caller,
    (id, from): (Uuid, usize),
    typed: &'a Typed,
) -> Result<ReviewPage<'a>, Problem> {
    let (service, key) = (&app.service, &caller.key);
    // Long file lists are in memory for one call at a time, so flags come before them.
    let obstacles = service.clearance.obstacles(key, id).await?;
    let decided = decisions::Decided::from(service.intake.decisions(key, id).await?);
    let (told, kinds) = service.clearance.open_review(key, id, &stated(caller)).await?;
    let sides: Vec<Side> = told.sides.iter().map(|manifest| side(manifest, from)).collect();
    let viewed = view::files(&told.sides, told.scan.as_ref(), &kinds, from);
    let task = service.intake.check_task(id, &told.sides).await?;
    drop(told.sides);
    let listed =
        sides.iter().flat_map(|side| &side.files).map(|file| file.sha256.clone()).collect();
    let erased = erased_among(app, id, listed).await?;

    let claimed_until = claim(app, caller, id).await?;
    let is_free = claimed_until.is_none();
    let may_accept =
        is_free && service.kernel.submission_for(key, Action::Review, id).await.is_ok();
    let may_send_back =
        is_free && service.kernel.submission_for(key, Action::SendBack, id).await.is_ok();
    let open = obstacles.raised.iter().filter(|it| it.blocks() && it.flag.needs_waiver());
    let mut waivable: Vec<Flag> = open.map(|it| it.flag).collect();
    if !waivable.is_empty() && service.clearance.waivable(key, id).await.is_err() {
        waivable.clear();
    }
    let approval = match service.clearance.requires_approval(&told.record.program).await? {
        true => service.clearance.approval(key, id).await?,
        false => None,
    };
    let may_approve = approval.as_ref().is_some_and(|it| it.is_waiting)
        && service.clearance.waivable(key, id).await.is_ok();
    let mut ids = vec![id];
    ids.extend(obstacles.raised.iter().flat_map(|it| &it.others));
    let titles = SubmissionNames::load(app, f, &ids).await?;
    let name = titles.of(id);
    let scan = told.scan.as_ref().map(|scan| findings::scanned(scan, &kinds, &told.attested, from));
    let is_routine = told.record.current_review().is_none()
        && is_unflagged(&obstacles)
        && decided.passages.total + decided.recognized.total == 0
        && scan.iter().flat_map(|it| &it.groups).all(|it| it.open == 0);
    let (shared, statements) = summaries(&told.attested);
    Ok(ReviewPage {
        f,
        id: id.to_string(),
        name,
        state: status(app, &told.record).await?,
        has_signed: false,
        claimed_until: claimed_until.map(|at| f.time(at)),
        obstacles,
        waivable,
        from,
        sides,
        viewed,
        task,
        erased,
        originals: match told.attested.iter().find_map(|it| it.payload.originals()) {
            Some(Originals::Uploaded) => "review-originals-uploaded",
            Some(Originals::NotUploaded) => "review-originals-not-uploaded",
            _ => "review-originals-not-stated",
        },
        is_listed_anew: told.is_listed_anew,
        shared,
        statements,
        scan,
        is_undecided: decided.undecided.total + decided.unknown.total > 0
            && service.intake.requires_decisions(&told.record.program).await?,
        decided,
        approval,
        may_approve,
        routine: certification(app).filter(|_| is_routine),
        titles,
        has_model: service.has_name_model(),
        names: None,
        read: told.attested.iter().map(|it| it.leaf.to_hex()).collect(),
        may_accept,
        may_send_back,
        topics: ReviewTopic::ALL,
        codes: SendBackCode::ALL,
        typed,
        trouble: None,
    })
}

fn side(manifest: &Manifest, from: usize) -> Side {
    let listed = |file: &FileRecord| Listed {
        path: file.path.clone(),
        sha256: file.sha256.to_hex(),
        size: size(file.size),
    };
    let files = manifest.files();
    // What fits on one page is on each of them, to be compared with every part of the other side.
    let from = if files.len() > LISTED { from } else { 0 };
    // The work itself comes before the history that git keeps of it.
    let ordered = files
        .iter()
        .filter(|file| !is_history(file))
        .chain(files.iter().filter(|file| is_history(file)));
    Side {
        role: manifest.role().as_str(),
        files: ordered.skip(from).take(LISTED).map(listed).collect(),
        more: files.len().saturating_sub(from).saturating_sub(LISTED),
    }
}

/// The lines that all attestations have, and the rest of each.
fn summaries(attested: &[Attested]) -> (Lines, Vec<Said>) {
    let said = |it: &Attested| Said {
        kind: it.payload.kind().as_str(),
        index: it.index,
        lines: it.payload.summary(),
    };
    let mut statements: Vec<Said> = attested.iter().map(said).collect();
    let mut shared = statements.get(1).map(|second| second.lines.clone()).unwrap_or_default();
    shared.retain(|line| statements.iter().all(|said| said.lines.contains(line)));
    for said in &mut statements {
        said.lines.retain(|line| !shared.contains(line));
    }
    (shared, statements)
}
