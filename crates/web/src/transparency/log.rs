//! The log, for people who want to look into it: its newest entries, and each entry with its proof.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, AppState, open::ReadsLog};
use attestry_platform::keys::fingerprint;
use attestry_proof::{
    cose::{ContentType, SignedStatement, Subject},
    log::tile::levels_of,
    payload::{Payload, StatementKind},
    size::LeafIndex,
};
use attestry_service::{
    ServiceError,
    kernel::authorize::{Action, Thing},
};
use attestry_store::ledger::EntryRecord;
use axum::{
    extract::{Path, Query, State},
    response::Response,
};
use serde::Deserialize;

use crate::{frame::Frame, words::Time};

/// Letters of a digest in a list.
const DIGEST_LETTERS: usize = 16;
/// Entries on one page.
const ENTRIES: u64 = 25;
/// What everybody is told of statements that are sealed.
const SEALED: &str = "sealed";

#[derive(Template)]
#[template(path = "log.html")]
struct LogPage<'a> {
    f: &'a Frame,
    size: u64,
    root: String,
    key: String,
    fingerprint: String,
    url: &'a str,
    rows: Vec<Row>,
    /// First entry of the page with older ones.
    older: Option<u64>,
    is_newest: bool,
    /// Level of the tile above all others.
    top: usize,
    /// The position of each succession, and the origin that ended there.
    successions: Vec<(u64, &'a str)>,
}

/// What the list says of an entry.
struct Row {
    index: u64,
    kind: String,
    leaf: String,
    /// Unless it is sealed and the reader is nobody who may read entries.
    at: Option<Time>,
}

#[derive(Deserialize)]
pub(crate) struct Before {
    pub(crate) before: Option<u64>,
}

/// `GET /log`.
pub(crate) async fn log(
    State(app): App,
    _: ReadsLog,
    f: Frame,
    Query(page): Query<Before>,
) -> Result<Response, Problem> {
    let log = app.service.log();
    let checkpoint = log.checkpoint();
    let size = checkpoint.head.size.0;
    let end = page.before.unwrap_or(size).min(size);
    let first = end.saturating_sub(ENTRIES);
    let count = u32::try_from(end - first).unwrap_or(0);
    let ledger = app.service.ledger();
    let mut entries = ledger.entries(LeafIndex(first), count).await.map_err(ServiceError::from)?;
    let indices: Vec<LeafIndex> = entries.iter().map(|entry| entry.index).collect();
    let mut times = ledger.committed_at(&indices).await.map_err(ServiceError::from)?;
    entries.reverse();
    times.reverse();
    let may_read = may_read(&app, &f);
    let rows = entries.iter().zip(times);
    let rows = rows.map(|(entry, time)| row(&f, entry, time, may_read)).collect();
    Ok(f.show(&LogPage {
        f: &f,
        size,
        root: checkpoint.head.root.to_hex(),
        key: log.verifier_key().to_string(),
        fingerprint: fingerprint(log.verifier_key()),
        url: &app.base_url,
        rows,
        older: Some(first).filter(|first| *first > 0),
        is_newest: end == size,
        top: levels_of(checkpoint.head.size).saturating_sub(1),
        successions: log
            .lineage()
            .successions()
            .iter()
            .map(|it| (it.size, it.old_origin()))
            .collect(),
    }))
}

fn row(f: &Frame, entry: &EntryRecord, committed_at_ms: Option<i64>, may_read: bool) -> Row {
    let kind = kind(&entry.content_type);
    let at = committed_at_ms.filter(|_| may_read || kind != SEALED);
    Row {
        index: entry.index.0,
        kind: f.word("kind", kind),
        leaf: entry.leaf_hash.to_hex().chars().take(DIGEST_LETTERS).collect(),
        at: at.map(|at| f.time(at.div_euclid(1000))),
    }
}

/// What everybody may know of a statement: that it is sealed, or which kind of public one it is.
fn kind(content_type: &str) -> &str {
    if ContentType::parse(content_type).is_some_and(ContentType::is_sealed) {
        return SEALED;
    }
    let word = content_type.strip_prefix("application/vnd.attestry.");
    let word = word.and_then(|rest| rest.strip_suffix("+json"));
    word.filter(|word| StatementKind::parse(word).is_some()).unwrap_or("unreadable")
}

#[derive(Template)]
#[template(path = "entry.html")]
struct EntryPage<'a> {
    f: &'a Frame,
    index: u64,
    kind: &'a str,
    leaf: String,
    key: String,
    /// What whoever may read entries sees.
    header: Option<Header>,
    /// What a public statement says, as labels and values.
    says: Vec<(&'static str, String)>,
    last: u64,
}

struct Header {
    logged_at: Time,
    issuer: String,
    issued_at: Time,
    subject: String,
    payload: String,
}

/// `GET /log/{index}`.
pub(crate) async fn entry(
    State(app): App,
    _: ReadsLog,
    f: Frame,
    Path(index): Path<String>,
) -> Result<Response, Problem> {
    let missing = || Problem::not_found("the log has no such entry");
    let index: u64 = index.parse().map_err(|_| missing())?;
    if index >= app.service.log().head().size.0 {
        return Err(missing());
    }
    let entry = app.service.kernel.entry(LeafIndex(index)).await?;
    let ledger = app.service.ledger();
    let times = ledger.committed_at(&[entry.index]).await.map_err(ServiceError::from)?;
    let logged_at = times.first().copied().flatten().unwrap_or(0).div_euclid(1000);
    let statement = SignedStatement::parse_entry(&entry.entry).map_err(ServiceError::from)?;
    let is_public = !statement.header().content_type.is_sealed();
    let says = if is_public { says(&app, &statement).await? } else { Vec::new() };
    let is_readable = is_public || may_read(&app, &f);
    let log = app.service.log();
    Ok(f.show(&EntryPage {
        f: &f,
        index,
        kind: kind(&entry.content_type),
        leaf: entry.leaf_hash.to_hex(),
        key: log.verifier_key().to_string(),
        header: is_readable.then(|| header(&f, &statement, logged_at)),
        says,
        last: log.head().size.0.saturating_sub(1),
    }))
}

pub(crate) fn may_read(app: &AppState, f: &Frame) -> bool {
    let reader = f.member().map(|member| &*member.caller.key);
    app.service.authorize(reader, Action::ReadEntries, Thing::Log).is_ok()
}

fn header(f: &Frame, statement: &SignedStatement, logged_at: i64) -> Header {
    let header = statement.header();
    let subject = match header.subject {
        Subject::Submission(id) => id.to_string(),
        Subject::Key(thumbprint) => thumbprint.to_string(),
    };
    Header {
        logged_at: f.time(logged_at),
        issuer: header.issuer.to_string(),
        issued_at: f.time(header.issued_at),
        subject,
        payload: statement.payload_digest().to_hex(),
    }
}

async fn says(
    app: &AppState,
    statement: &SignedStatement,
) -> Result<Vec<(&'static str, String)>, Problem> {
    let bytes = app.service.kernel.public_payload(statement.payload_digest()).await?;
    let payload = Payload::parse(&bytes, false).map_err(ServiceError::from)?;
    Ok(payload.summary())
}
