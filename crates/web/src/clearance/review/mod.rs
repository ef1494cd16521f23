//! Reviewing: what waits, both sides of a submission with what its contractor says and what was found in
//! it, and the word of the reviewer to sign.

pub(crate) mod changes;
pub(crate) mod file;
mod names;
mod verdict;

use std::collections::HashMap;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{
    App, AppState, auth::Caller, purpose::session_method,
    routes::intake::submissions::submission_id,
};
use attestry_proof::{
    manifest::{FileRecord, Manifest},
    payload::{
        Payload,
        access::AccessPurpose,
        flags::Flag,
        review::{ReviewTopic, SendBackCode},
        scan::FindingCounts,
    },
    size::LeafIndex,
};
use attestry_service::{
    ServiceError,
    clearance::{
        compare::is_history,
        flags::Obstacles,
        review::{Attested, ForReview, FoundInFile, ScanTold},
    },
    kernel::{access::Stated, authorize::Action},
};
use attestry_store::{identity::people::WorkFilter, ledger::Role};
use axum::{
    Form,
    extract::{Path, Query, State},
    response::Response,
};
use serde::Deserialize;

use self::names::{NameList, NamesQuery};
use crate::{
    frame::{Frame, Kept},
    identity::session::to_sign_in,
    intake::submission::{size, status},
    registration::sign,
    typed::Typed,
    words::Time,
};

/// Submissions on one page.
const SUBMISSIONS: u32 = 25;
/// Files of a side, and findings, that a page lists at once.
pub(crate) const LISTED: usize = 200;
/// What the list can show, by the word in its address.
const FILTERS: [(&str, WorkFilter); 4] = [
    ("waiting", WorkFilter::Waiting),
    ("sent-back", WorkFilter::SentBack),
    ("cleared", WorkFilter::Cleared),
    ("all", WorkFilter::All),
];

/// For which purpose somebody opens what is sealed: their office says it.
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
#[template(path = "review-list.html")]
struct ListPage<'a> {
    f: &'a Frame,
    program: &'a str,
    shown: &'static str,
    filters: [&'static str; 4],
    rows: Vec<Row>,
    older: Option<u64>,
}

struct Row {
    id: String,
    state: &'static str,
    opened: Time,
    files: u64,
}

/// Which part of the list is shown.
#[derive(Deserialize)]
pub(crate) struct Which {
    show: Option<String>,
    before: Option<u64>,
}

/// `GET /review`.
pub(crate) async fn list(
    State(app): App,
    f: Frame,
    Query(which): Query<Which>,
) -> Result<Response, Problem> {
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let key = &member.caller.key;
    let asked = FILTERS.into_iter().find(|(word, _)| which.show.as_deref() == Some(*word));
    let (shown, filter) = asked.unwrap_or(FILTERS[0]);
    let before = LeafIndex(which.before.unwrap_or(u64::MAX));
    let found = app.service.work_list(key, &key.program, filter, before, SUBMISSIONS + 1).await;
    let mut records = found?;
    let has_more = records.len() > SUBMISSIONS as usize;
    records.truncate(SUBMISSIONS as usize);
    let opened: Vec<LeafIndex> = records.iter().map(|record| record.opened).collect();
    let ledger = app.service.ledger();
    let times = ledger.committed_at(&opened).await.map_err(ServiceError::from)?;
    let mut rows = Vec::with_capacity(records.len());
    for (record, time) in records.iter().zip(times) {
        let manifests = ledger.manifests_of(record.id).await.map_err(ServiceError::from)?;
        rows.push(Row {
            id: record.id.to_string(),
            state: status(record),
            opened: f.time(time.unwrap_or(0).div_euclid(1000)),
            files: manifests.iter().map(|manifest| manifest.files).sum(),
        });
    }
    let older = opened.last().filter(|_| has_more).map(|last| last.0);
    let filters = FILTERS.map(|(word, _)| word);
    Ok(f.show(&ListPage { f: &f, program: &key.program, shown, filters, rows, older }))
}

#[derive(Template)]
#[template(path = "review.html")]
struct ReviewPage<'a> {
    f: &'a Frame,
    id: String,
    state: &'static str,
    obstacles: Obstacles,
    /// Flags that the reader can waive.
    waivable: Vec<Flag>,
    /// Files and findings that come before those listed.
    from: usize,
    sides: Vec<Side>,
    is_listed_anew: bool,
    statements: Vec<Said>,
    scan: Option<Scanned<'a>>,
    has_model: bool,
    /// What the model found, if the reviewer asked.
    names: Option<NameList>,
    /// Leaf hashes of what the review rests on.
    read: Vec<String>,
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

/// A statement of the contractor.
struct Said {
    kind: &'static str,
    index: LeafIndex,
    lines: Vec<(&'static str, String)>,
}

/// What the service found.
struct Scanned<'a> {
    is_current: bool,
    found: FindingCounts,
    /// Whether the report can be shown.
    is_shown: bool,
    findings: Vec<Found<'a>>,
    more: usize,
}

struct Found<'a> {
    it: &'a FoundInFile,
    severity: &'static str,
    file: String,
    /// Why the contractor says it may stay.
    excuse: Option<String>,
}

/// Which part of long lists is shown.
#[derive(Deserialize)]
pub(crate) struct Part {
    #[serde(default)]
    pub(crate) from: usize,
}

/// `GET /review/{id}`. Opening it is logged.
pub(crate) async fn show(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Query(Part { from }): Query<Part>,
    Query(query): Query<NamesQuery>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let (caller, typed) = (&member.caller, Typed::default());
    let names = if query.names && app.service.has_name_model() {
        Some(app.service.names_for_review(&caller.key, id, &stated(caller)).await?)
    } else {
        None
    };
    let (told, obstacles) = open(&app, caller, id).await?;
    let mut page = page(&app, &f, caller, (&told, obstacles, from), &typed).await;
    page.names = names.map(NameList::from);
    Ok(f.show(&page))
}

/// The flags come first: finding them reads lists of files, for which the rest would hold the only turn.
async fn open(
    app: &AppState,
    caller: &Caller,
    id: uuid::Uuid,
) -> Result<(ForReview, Obstacles), Problem> {
    let obstacles = app.service.obstacles(&caller.key, id).await?;
    Ok((app.service.for_review(&caller.key, id, &stated(caller)).await?, obstacles))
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
    let key = &member.caller.key;
    match verdict::statement(&app, key, id, &typed).await {
        Ok(payload) => {
            // Officers have no work list; they are shown what their waiver came to.
            let stays = payload.waiver().is_some();
            sign::ask(&app, &f, &[payload], (if stays { f.path() } else { "/review" }, f.path()))
        }
        Err(problem) if problem.status().is_client_error() => {
            let (told, obstacles) = open(&app, &member.caller, id).await?;
            let mut page = page(&app, &f, &member.caller, (&told, obstacles, 0), &typed).await;
            page.trouble = Some(problem.clone());
            Ok(f.show_as(problem.status(), Kept::No, &page))
        }
        Err(problem) => Err(problem),
    }
}

async fn page<'a>(
    app: &AppState,
    f: &'a Frame,
    caller: &Caller,
    (told, obstacles, from): (&'a ForReview, Obstacles, usize),
    typed: &'a Typed,
) -> ReviewPage<'a> {
    let (service, id) = (&app.service, told.record.id);
    let may_accept = service.submission_for(&caller.key, Action::Review, id).await.is_ok();
    let may_send_back = service.submission_for(&caller.key, Action::SendBack, id).await.is_ok();
    let open = obstacles.raised.iter().filter(|it| it.blocks() && it.flag.needs_waiver());
    let mut waivable: Vec<Flag> = open.map(|it| it.flag).collect();
    if !waivable.is_empty() && service.waivable(&caller.key, id).await.is_err() {
        waivable.clear();
    }
    ReviewPage {
        f,
        id: id.to_string(),
        state: status(&told.record),
        obstacles,
        waivable,
        from,
        sides: told.sides.iter().map(|manifest| side(manifest, from)).collect(),
        is_listed_anew: told.is_listed_anew,
        statements: told.attested.iter().map(said).collect(),
        scan: told.scan.as_ref().map(|scan| scanned(scan, &told.attested, from)),
        has_model: service.has_name_model(),
        names: None,
        read: told.attested.iter().map(|it| it.leaf.to_hex()).collect(),
        may_accept,
        may_send_back,
        topics: ReviewTopic::ALL,
        codes: SendBackCode::ALL,
        typed,
        trouble: None,
    }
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

fn said(attested: &Attested) -> Said {
    let Attested { index, payload, .. } = attested;
    Said { kind: payload.kind().as_str(), index: *index, lines: payload.summary() }
}

fn scanned<'a>(scan: &'a ScanTold, attested: &[Attested], from: usize) -> Scanned<'a> {
    let redaction = attested.iter().find_map(|it| match &it.payload {
        Payload::RedactionCheck(said) => Some(said.body()),
        _ => None,
    });
    let accepted = redaction.map_or(&[][..], |said| &said.accepted_findings);
    let excuses: HashMap<&str, String> =
        accepted.iter().map(|it| (it.finding.as_str(), it.reason.to_string())).collect();
    let found = |it: &'a FoundInFile| Found {
        it,
        severity: match it.severity {
            Some(attestry_scrub::Severity::Critical) => "critical",
            Some(attestry_scrub::Severity::High) => "high",
            Some(attestry_scrub::Severity::Medium) => "medium",
            Some(attestry_scrub::Severity::Low) => "low",
            None => "not-read",
        },
        file: it.path.join(" › "),
        excuse: excuses.get(it.id.as_str()).cloned(),
    };
    let findings = scan.findings.as_deref();
    let all = findings.unwrap_or_default();
    Scanned {
        is_current: scan.is_current,
        found: scan.said.found,
        is_shown: findings.is_some(),
        findings: all.iter().skip(from).take(LISTED).map(found).collect(),
        more: all.len().saturating_sub(from).saturating_sub(LISTED),
    }
}
