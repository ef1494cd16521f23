//! How the log is: whether it goes on, how fast it grows, who witnesses it, and by when its entries existed;
//! for those who run it also how much room it has, how its last check ended, and what needs a hand.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{
    App, AppState,
    open::{Probes, ReadsLog},
    routes::audit::operations::ailment,
};
use attestry_proof::size::{LeafIndex, TreeSize};
use attestry_service::{
    ServiceError,
    audit::{growth::Growth, storage::StorageTold},
    kernel::authorize::{Action, Thing},
};
use axum::{extract::State, response::Response};

use crate::{frame::Frame, intake::submission::size, transparency::log::may_read, words::Time};

/// Days that are counted.
const DAYS: u32 = 14;
/// Time stamps on the page.
const STAMPS: u32 = 10;

#[derive(Template)]
#[template(path = "log-health.html")]
struct HealthPage<'a> {
    f: &'a Frame,
    ailment: Option<&'static str>,
    /// Whether a witness saw something that is not in the log.
    is_contradicted: bool,
    size: u64,
    /// Entries that the newest signed state covers.
    published: u64,
    /// When the last of them came, for whoever may read entries.
    published_at: Option<Time>,
    /// What is wrong that somebody can mend, for those who run the service.
    needs: Vec<String>,
    storage: Storage,
    witnesses: Vec<Witness>,
    /// For whoever may read entries, as their times are.
    days: Vec<Day>,
    stamps: Vec<Stamp>,
}

/// What the reader sees of the disk.
enum Storage {
    /// The reader neither runs it nor oversees a program.
    Hidden,
    /// It cannot be found out.
    Unknown,
    Known(Kept),
    /// The reader oversees a program, and learns how the last check ended.
    Checked(Option<(Time, u64)>),
}

/// Sizes in words, and the last check.
struct Kept {
    databases: String,
    files: String,
    free: String,
    disk: String,
    /// When everything was checked last, and how much was wrong.
    checked: Option<(Time, u64)>,
}

/// Somebody outside who signs the states of the log.
struct Witness {
    name: String,
    /// The largest state that they signed, and when.
    last: Option<(u64, Time)>,
    is_late: bool,
    /// Since when they contradict the log.
    conflict_since: Option<Time>,
}

struct Day {
    date: String,
    entries: u64,
    /// Of the fullest day, for the drawing.
    percent: u64,
}

struct Stamp {
    size: u64,
    existed_by: Time,
    authority: String,
}

/// `GET /log/health`.
pub(super) async fn show(
    State(app): App,
    _: Probes,
    _: ReadsLog,
    f: Frame,
) -> Result<Response, Problem> {
    let may_read = may_read(&app, &f);
    let growth = if may_read { app.service.audit.growth(DAYS).await? } else { Vec::new() };
    let stamps = app.service.ledger().timestamps().before(TreeSize(u64::MAX), STAMPS).await;
    let stamps = stamps.map_err(ServiceError::from)?.into_iter().map(|stamp| Stamp {
        size: stamp.size.0,
        existed_by: f.time(stamp.existed_by),
        authority: stamp.authority,
    });
    let log = app.service.log();
    let published = log.checkpoint().head.size.0;
    let newest = [LeafIndex(published.saturating_sub(1))];
    let came = app.service.ledger().committed_at(&newest).await.map_err(ServiceError::from)?;
    let came_ms = came.first().copied().flatten().filter(|_| may_read);
    let (storage, needs) = storage(&app, &f).await?;
    let witnesses = app.service.transparency.witnesses().await?;
    let is_contradicted = witnesses.iter().any(|told| told.conflict_since.is_some());
    let witnesses = witnesses.into_iter().map(|told| Witness {
        name: told.name,
        last: told.last.map(|(size, at)| (size.0, f.time(at))),
        is_late: told.is_late,
        conflict_since: told.conflict_since.map(|at| f.time(at)),
    });
    Ok(f.show(&HealthPage {
        f: &f,
        ailment: ailment(&app).await,
        is_contradicted,
        size: log.head().size.0,
        published,
        published_at: came_ms.map(|at| f.time(at.div_euclid(1_000))),
        needs,
        storage,
        witnesses: witnesses.collect(),
        days: days(&growth),
        stamps: stamps.collect(),
    }))
}

/// What those who run the service see, and what they have to do about it.
async fn storage(app: &AppState, f: &Frame) -> Result<(Storage, Vec<String>), Problem> {
    let Some(member) = f.member() else { return Ok((Storage::Hidden, Vec::new())) };
    let key = &member.caller.key;
    let told = match app.service.audit.storage(key).await {
        Err(ServiceError::Forbidden(_)) => return Ok((Storage::Hidden, Vec::new())),
        told => told?,
    };
    let Some(told) = told else { return Ok((Storage::Unknown, Vec::new())) };
    let checked = told.last_check.map(|check| (f.time(check.at), check.findings));
    if app.service.authorize(Some(key), Action::CreateProgram, Thing::Log).is_err() {
        return Ok((Storage::Checked(checked), Vec::new()));
    }
    let kept = Kept {
        databases: size(told.room.databases),
        files: size(told.files),
        free: size(told.room.free),
        disk: size(told.room.size),
        checked,
    };
    Ok((Storage::Known(kept), needs(f, &told)))
}

fn needs(f: &Frame, told: &StorageTold) -> Vec<String> {
    let findings = told.last_check.map_or(0, |check| check.findings);
    let damage = (findings > 0).then(|| f.with("health-needs-repair", "count", findings));
    let room = told.is_nearly_full().then(|| f.say("health-needs-room"));
    damage.into_iter().chain(room).collect()
}

fn days(growth: &[Growth]) -> Vec<Day> {
    let most = growth.iter().map(|day| day.entries).max().unwrap_or(0).max(1);
    let day = |it: &Growth| Day {
        date: chrono::DateTime::from_timestamp(it.day, 0)
            .map(|day| day.format("%Y-%m-%d").to_string())
            .unwrap_or_default(),
        entries: it.entries,
        percent: it.entries.saturating_mul(100).div_ceil(most),
    };
    growth.iter().map(day).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_day_is_drawn_beside_the_fullest_one() {
        let growth = [(86_400, 1), (0, 300)].map(|(day, entries)| Growth { day, entries });
        let drawn: Vec<_> =
            days(&growth).into_iter().map(|day| (day.date, day.entries, day.percent)).collect();
        assert_eq!(drawn, [("1970-01-02".into(), 1, 1), ("1970-01-01".into(), 300, 100)]);
        assert_eq!(days(&[Growth { day: 0, entries: 0 }])[0].percent, 0);
    }
}
