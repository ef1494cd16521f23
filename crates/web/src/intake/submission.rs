//! What a contractor handed in: where it stands, what proves it, and all that happened to it.

use std::collections::BTreeSet;

use askama::Template;
use attestry_api::problem::Problem;
use attestry_export::timeline::is_waiver;
use attestry_http::{
    App, AppState, auth::Caller, purpose::PurposeQuery, routes::intake::submissions::submission_id,
};
use attestry_policy::words::State as Standing;
use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Manifest},
    payload::{StatementKind, access::AccessPurpose, case::CaseState},
    record::EndClient,
    size::LeafIndex,
};
use attestry_service::{
    ServiceError,
    audit::custody::CustodyEvent,
    clearance::{flags::Obstacles, review::Sides},
    intake::reread::FailedFile,
    kernel::authorize::Action,
    legal::cases::OwnCase,
};
use attestry_store::ledger::SubmissionRecord;
use axum::{
    extract::{Path, Query, State},
    http::header,
    response::{IntoResponse as _, Redirect, Response},
};
use uuid::Uuid;

use super::{
    list::{may_withdraw, own_status},
    timeline::{self, Event},
};
use crate::{
    act::Act,
    clearance::review::{LISTED, Part},
    frame::Frame,
    identity::session::to_sign_in,
    legal::accused::Accusation,
    titles::SubmissionNames,
    transparency::log::Before,
    words::Time,
};

/// Why others than the owner open a record, the most frequent first.
const PURPOSES: [AccessPurpose; 5] = [
    AccessPurpose::Legal,
    AccessPurpose::Case,
    AccessPurpose::Audit,
    AccessPurpose::Review,
    AccessPurpose::Support,
];

/// `GET /submissions/{id}/statements`: what the reader signed about it, to keep.
pub(crate) async fn statements(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let sequence = app.service.audit.own_statements(&member.caller.key, id).await?;
    let headers = [
        (header::CONTENT_TYPE, "application/cbor-seq"),
        (header::CACHE_CONTROL, "private, no-store"),
    ];
    Ok((headers, sequence).into_response())
}

#[derive(Template)]
#[template(path = "submission.html")]
struct SubmissionPage<'a> {
    f: &'a Frame,
    id: String,
    title: Option<String>,
    may_withdraw: bool,
    /// Whether the reader handed it in, with this key or one that they lost.
    is_own: bool,
    /// Whether they are a custodian of an active hold on it.
    must_preserve: bool,
    /// Whether the reader can state it anew.
    may_amend: bool,
    /// Whether something has to be said before it goes on.
    is_unfinished: bool,
    /// Whether the reader can look at the files of others.
    reads_files: bool,
    /// For which purpose the reader can take the record along with its proofs.
    pack_for: Option<&'static str>,
    /// Whether they can take along what they signed.
    keeps_own: bool,
    state: &'static str,
    obstacles: Obstacles,
    failed: Vec<FailedFile>,
    needs_new_scan: bool,
    purposes: Vec<&'static str>,
    missing: Vec<&'static str>,
    manifests: Vec<Files>,
    /// Files of each side that come before those listed.
    from: usize,
    /// Why the reader cannot open files that they handed in.
    kept_back: Option<&'static str>,
    cases: Vec<Case>,
    steps: Vec<Vec<Event>>,
    /// The position and the provider of each reading by a second reader.
    readings: Vec<(LeafIndex, String)>,
    /// The answers about the end client, the newest first.
    end_clients: Vec<String>,
    /// The submissions that its flags refer to.
    titles: SubmissionNames,
    /// The first of these events, if there are others before it.
    older: Option<u64>,
    /// For which purpose the reader opened it, if they had to say.
    purpose: Option<&'static str>,
}

impl SubmissionPage<'_> {
    /// Where the next part of the files begins.
    fn rest(&self) -> usize {
        self.from.saturating_add(LISTED)
    }
}

struct Files {
    role: &'static str,
    /// Whether an amendment replaced them.
    is_earlier: bool,
    files: u64,
    bytes: String,
    /// SHA-256 of the list itself.
    openings: String,
    /// Those that the reader handed in and can open.
    listed: Vec<Listed>,
    /// How many come after these.
    more: usize,
}

struct Listed {
    path: String,
    sha256: String,
    size: String,
    is_erased: bool,
}

struct Case {
    id: Uuid,
    ground: String,
    state: &'static str,
    since: Time,
    is_locked: bool,
    /// Whether the reader can object to it now.
    is_open: bool,
    /// Whether it erased some of the submission.
    has_erased: bool,
    accusation: Accusation,
}

#[derive(Template)]
#[template(path = "purpose.html")]
struct PurposePage<'a> {
    f: &'a Frame,
    id: Uuid,
    name: String,
    purposes: &'a [AccessPurpose],
}

/// `GET /submissions/{id}`.
pub(crate) async fn show(
    State(app): App,
    f: Frame,
    Path(id): Path<String>,
    Query(purpose): Query<PurposeQuery>,
    Query(page): Query<Before>,
    Query(Part { from }): Query<Part>,
) -> Result<Response, Problem> {
    let id = submission_id(&id)?;
    let Some(member) = f.member() else { return Ok(to_sign_in(&f)) };
    let caller: &Caller = &member.caller;
    let (record, _) =
        app.service.kernel.submission_for(&caller.key, Action::ReadSubmission, id).await?;
    let stated = purpose.stated(caller)?;
    let before = LeafIndex(page.before.unwrap_or(u64::MAX));
    let events = match app.service.audit.last_custody(&caller.key, id, before, &stated).await {
        Err(ServiceError::PurposeMissing) => {
            let name = SubmissionNames::load(&app, &f, &[id]).await?.of(id);
            return Ok(f.show(&PurposePage { f: &f, id, name, purposes: &PURPOSES }));
        }
        events => events?,
    };
    let cases = match app.service.legal.cases_about(&caller.key, id).await {
        // They are for whoever submitted it.
        Err(ServiceError::Forbidden(_)) => Vec::new(),
        cases => cases?,
    };
    let standing = record.state();
    let review = |event: &&CustodyEvent| {
        event.kind == Some(StatementKind::Review) && !is_waiver(&event.record)
    };
    let review = events.iter().rfind(review).filter(|_| standing == Standing::SentBack);
    let told = review.map(|event| event.index);
    let exports =
        app.service.kernel.submission_for(&caller.key, Action::ExportContent, id).await.is_ok();
    let older = events.first().filter(|first| first.previous.is_some());
    let may_amend = app.service.registration.amendable(&caller.key, id).await.is_ok()
        && !record.lifecycle().is_lost();
    let is_own = app.service.kernel.is_theirs(&caller.key, &record).await?;
    let reads =
        app.service.kernel.submission_for(&caller.key, Action::ReadContent, id).await.is_ok();
    let obstacles = match reads {
        true => app.service.clearance.obstacles(&caller.key, id).await?,
        false => Obstacles::default(),
    };
    let sides = match reads && is_own {
        true => app.service.clearance.listed_files(&caller.key, id, &stated).await?,
        false => Sides::default(),
    };
    let others: Vec<Uuid> = obstacles.raised.iter().flat_map(|it| it.others.clone()).collect();
    let title = app.service.registration.submission_titles(&caller.key, &[id]).await?.remove(&id);
    let end_clients = app.service.intake.end_clients_for(&caller.key, id).await?;
    let end_clients = Vec::from_iter(end_clients.iter().rev().map(|(_, answer)| match answer {
        EndClient::None => f.say("end-client-none"),
        EndClient::Named(name) => name.to_string(),
        EndClient::Undisclosed => f.say("end-client-undisclosed"),
    }));
    let mut shown_cases = Vec::new();
    for case in &cases {
        shown_cases.push(case_of(&f, case, Accusation::of(&app, &f, &caller.key, id, case).await?));
    }
    let reads_signed = reads
        || (is_own && app.service.registration.own_attestations(&caller.key, id).await.is_ok());
    Ok(f.show(&SubmissionPage {
        end_clients,
        f: &f,
        id: id.to_string(),
        title,
        may_withdraw: is_own && may_withdraw(&record),
        is_own,
        must_preserve: is_own && app.service.legal.must_preserve(&caller.key, id).await?,
        may_amend,
        is_unfinished: [Standing::Received, Standing::SentBack].contains(&standing),
        reads_files: reads && !is_own,
        keeps_own: reads_signed && is_own && !record.lifecycle().is_lost(),
        pack_for: stated.purpose.filter(|_| exports).map(AccessPurpose::as_str),
        older: older.map(|first| first.index.0),
        purpose: stated.purpose.map(AccessPurpose::as_str),
        state: if is_own {
            own_status(&app, &record, obstacles.blocks()).await?
        } else {
            status(&app, &record).await?
        },
        obstacles,
        failed: app.service.intake.failed_files_for(&caller.key, id).await?,
        needs_new_scan: reads && app.service.intake.needs_new_scan(&record).await?,
        purposes: record.cleared.iter().map(|purpose| purpose.as_str()).collect(),
        missing: record.attested.missing().map(|kind| kind.as_str()).collect(),
        manifests: files(&app, id, &sides, from).await?,
        from,
        kept_back: (is_own && !reads).then(|| kept_back(&record)),
        cases: shown_cases,
        readings: app.service.second_readings(&caller.key, id).await?,
        steps: timeline::steps(&app, &f, &caller.key, &events, told).await?,
        titles: SubmissionNames::load(&app, &f, &others).await?,
    }))
}

/// `POST /submissions/{id}/reread`.
pub(crate) async fn reread(
    State(app): App,
    Path(id): Path<String>,
    Query(purpose): Query<PurposeQuery>,
    act: Act,
) -> Result<Redirect, Problem> {
    let (id, purpose) = (submission_id(&id)?, purpose.stated_in(None)?.purpose);
    app.service.legal.reread(&act.key, id).await?;
    let query = purpose.map(|it| format!("?purpose={}", it.as_str())).unwrap_or_default();
    Ok(Redirect::to(&format!("/submissions/{id}{query}")))
}

/// The status that pages show.
pub(crate) async fn status(
    app: &AppState,
    record: &SubmissionRecord,
) -> Result<&'static str, Problem> {
    Ok(app.service.kernel.facts_of(record).await?.status().as_str())
}

/// What it consists of, with the files of those lists that the reader can open.
async fn files(
    app: &AppState,
    id: Uuid,
    sides: &[Manifest],
    from: usize,
) -> Result<Vec<Files>, Problem> {
    let manifests = app.service.ledger().manifests_of(id).await.map_err(ServiceError::from)?;
    let current = app.service.intake.current_manifests(id).await?;
    let mut files = Vec::with_capacity(manifests.len());
    for manifest in &manifests {
        let side = sides.iter().find(|side| side.commitment() == manifest.commitment);
        let all = side.map_or(&[][..], Manifest::files);
        let part: Vec<&FileRecord> = all.iter().skip(from).take(LISTED).collect();
        let digests: Vec<Hash> = part.iter().map(|file| file.sha256).collect();
        let stored = app.service.vault().stored(id, &digests).await?;
        let listed = |file: &FileRecord| Listed {
            path: file.path.clone(),
            sha256: file.sha256.to_hex(),
            size: size(file.size),
            is_erased: !stored.contains(&file.sha256),
        };
        files.push(Files {
            role: manifest.role.as_str(),
            is_earlier: current.iter().all(|it| it.commitment != manifest.commitment),
            files: manifest.files,
            bytes: size(manifest.bytes),
            openings: manifest.openings.to_hex(),
            listed: part.into_iter().map(listed).collect(),
            more: all.len().saturating_sub(from).saturating_sub(LISTED),
        });
    }
    Ok(files)
}

/// Why files cannot be opened by whoever handed them in.
fn kept_back(record: &SubmissionRecord) -> &'static str {
    match record.state() {
        Standing::Erased => "submission-files-erased",
        _ if record.lifecycle().files_locked() => "submission-files-locked",
        _ => "submission-files-lost-key",
    }
}

fn case_of(f: &Frame, case: &OwnCase, accusation: Accusation) -> Case {
    Case {
        accusation,
        id: case.id,
        ground: case.ground.clone(),
        state: case.state.as_str(),
        since: f.time(case.history.last().map_or(0, |(_, at)| *at)),
        is_locked: case.is_locked,
        is_open: case.form.is_some(),
        has_erased: case.is_concerned
            && case.history.windows(2).any(|pair| {
                (pair[0].0, pair[1].0) == (CaseState::Remediating, CaseState::Propagating)
            }),
    }
}

/// Those of a submission's listed files that have been erased, all by their hashes in hex. The caller has checked access.
pub(crate) async fn erased_among(
    app: &AppState,
    submission: Uuid,
    mut listed: BTreeSet<String>,
) -> Result<BTreeSet<String>, Problem> {
    let hashes = Vec::from_iter(listed.iter().filter_map(|hex| Hash::from_hex(hex)));
    for stored in app.service.vault().stored(submission, &hashes).await? {
        listed.remove(&stored.to_hex());
    }
    Ok(listed)
}

/// Bytes in the largest unit of which there is one.
pub(crate) fn size(bytes: u64) -> String {
    const UNITS: [(&str, u64); 3] = [("GB", 1_000_000_000), ("MB", 1_000_000), ("kB", 1_000)];
    match UNITS.into_iter().find(|(_, unit)| bytes >= *unit) {
        Some((name, unit)) => format!("{}.{} {name}", bytes / unit, bytes % unit * 10 / unit),
        None => format!("{bytes} B"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_are_short() {
        for (bytes, text) in [(0, "0 B"), (999, "999 B"), (1_000, "1.0 kB"), (1_990_000, "1.9 MB")]
        {
            assert_eq!(size(bytes), text);
        }
    }
}
