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

const MINUTE_S: i64 = 60;
const HOUR_S: i64 = 60 * MINUTE_S;
const DAY_S: i64 = 24 * HOUR_S;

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
    median: Option<String>,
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
    let cases = app.service.legal.public_cases(LeafIndex(before)).await?;
    let last = cases.last().map(|case| case.opened);
    let older = match last {
        Some(last) if !app.service.legal.public_cases(last).await?.is_empty() => Some(last.0),
        _ => None,
    };
    let years = app.service.legal.years_of_cases().await?;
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
        median: it.decided_after_s_median.map(|seconds| {
            let (unit, count) = rounded(seconds);
            f.with(unit, "count", count)
        }),
    }
}

/// A duration as the message of a unit that suits it, and the nearest number of that unit.
fn rounded(seconds: i64) -> (&'static str, i64) {
    let count = |unit: i64| (seconds + unit / 2) / unit;
    if count(MINUTE_S) < 60 {
        ("minutes", count(MINUTE_S).max(1))
    } else if count(HOUR_S) < 48 {
        ("hours", count(HOUR_S))
    } else {
        ("days", count(DAY_S))
    }
}

fn names_of(releases: &[(String, String)]) -> String {
    let names = releases.iter().map(|(program, version)| format!("{program} {version}"));
    names.collect::<Vec<_>>().join(", ")
}

fn row(f: &Frame, case: &PublicCase) -> Row {
    let at = |entry: Option<&(_, i64)>| f.day(entry.map_or(0, |(_, at)| *at));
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_median_is_given_in_a_unit_that_suits_it() {
        let seconds = [3, 170, HOUR_S - 10, 25 * HOUR_S, 3 * DAY_S + HOUR_S];
        let expected = [("minutes", 1), ("minutes", 3), ("hours", 1), ("hours", 25), ("days", 3)];
        assert_eq!(seconds.map(rounded), expected);
    }
}
