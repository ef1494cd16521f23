//! The public register of objections: what became of them, never who objects or what they wrote.

use askama::Template;
use attestry_api::problem::Problem;
use attestry_http::{App, open::FilesNotices};
use attestry_proof::size::LeafIndex;
use attestry_service::legal::cases::{PublicCase, YearOfCases};
use axum::{
    extract::{Query, State},
    response::Response,
};

use crate::{frame::Frame, transparency::log::Before, words::Time};

/// Seconds of a day.
const DAY: i64 = 24 * 3600;

#[derive(Template)]
#[template(path = "register.html")]
struct RegisterPage<'a> {
    f: &'a Frame,
    years: Vec<Year>,
    cases: Vec<Row>,
    /// Position before which older cases were opened.
    older: Option<u64>,
    is_newest: bool,
}

struct Year {
    year: i32,
    class: String,
    received: u64,
    upheld: u64,
    rejected: u64,
    undecided: u64,
    days: Option<i64>,
}

struct Row {
    id: String,
    class: String,
    state: &'static str,
    opened: u64,
    received: Time,
    since: Time,
    erased: u64,
    releases: String,
}

/// `GET /register`.
pub(crate) async fn register(
    State(app): App,
    _: FilesNotices,
    f: Frame,
    Query(page): Query<Before>,
) -> Result<Response, Problem> {
    let before = page.before.unwrap_or(u64::MAX);
    let cases = app.service.public_cases(LeafIndex(before)).await?;
    let last = cases.last().map(|case| case.opened);
    let older = match last {
        Some(last) if !app.service.public_cases(last).await?.is_empty() => Some(last.0),
        _ => None,
    };
    let years = app.service.years_of_cases().await?;
    Ok(f.show(&RegisterPage {
        f: &f,
        years: years.iter().rev().map(|year| year_of(&f, year)).collect(),
        cases: cases.iter().map(|case| row(&f, case)).collect(),
        older,
        is_newest: page.before.is_none(),
    }))
}

fn year_of(f: &Frame, it: &YearOfCases) -> Year {
    Year {
        year: it.year,
        class: f.word("class", &it.class),
        received: it.received,
        upheld: it.upheld,
        rejected: it.rejected,
        undecided: it.undecided,
        // Whoever waited an hour waited for a day's decision.
        days: it.decided_after_s_median.map(|seconds| (seconds + DAY - 1) / DAY),
    }
}

fn names_of(releases: &[(String, String)]) -> String {
    let names = releases.iter().map(|(program, version)| format!("{program} {version}"));
    names.collect::<Vec<_>>().join(", ")
}

fn row(f: &Frame, case: &PublicCase) -> Row {
    let at = |entry: Option<&(_, i64)>| f.time(entry.map_or(0, |(_, at)| *at));
    Row {
        id: case.id.to_string(),
        class: f.word("class", &case.class),
        state: case.state.as_str(),
        opened: case.opened.0,
        received: at(case.history.first()),
        since: at(case.history.last()),
        erased: case.erased,
        releases: names_of(&case.releases),
    }
}
