//! What a reader of anonymized copies could still recognize, most telling first.

use attestry_scrub::{
    Plan, Report,
    anonymize::{Action, EntityKind, Row},
};
use attestry_sdk::selection::printable;

use super::summary::shown;
use crate::cli::output::Output;

/// Lines of each sort.
const SHOWN: usize = 6;

fn kept_images(plan: &Plan) -> impl Iterator<Item = &Row> {
    plan.rows
        .iter()
        .filter(|row| row.kind == EntityKind::Image && row.action == Action::Keep && row.count > 0)
}

pub(super) fn undecided_images(plan: &Plan) -> usize {
    kept_images(plan).filter(|row| row.is_open()).count()
}

fn some(lines: &[String], output: &Output) {
    lines.iter().take(SHOWN).for_each(|line| output.line(format_args!("  {line}")));
    if lines.len() > SHOWN {
        output.line(format_args!("  and {} more; --plan FILE lists all", lines.len() - SHOWN));
    }
}

fn line(row: &Row) -> String {
    format!("{:<15}{}  ×{}  ({})", row.kind.as_str(), shown(row), row.count, printable(&row.reason))
}

fn terms(plan: &Plan) -> Vec<String> {
    plan.suggestions().into_iter().filter(|row| row.kind != EntityKind::Image).map(line).collect()
}

/// Parties that the user keeps.
fn kept_parties(plan: &Plan) -> Vec<String> {
    let is_kept = |row: &&Row| {
        row.action == Action::Keep && row.kind != EntityKind::Image && !row.party.is_empty()
    };
    plan.rows
        .iter()
        .filter(|row| is_kept(row) && !row.is_open() && row.count > 0)
        .map(line)
        .collect()
}

/// Before there are copies.
pub(super) fn suggestions(plan: &Plan, output: &Output) {
    let lists = [terms(plan), kept_images(plan).filter(|row| row.is_open()).map(line).collect()];
    if lists.iter().any(|it| !it.is_empty()) {
        output.heading("suggested, and not applied until you decide");
    }
    lists.iter().for_each(|lines| some(lines, output));
}

pub(super) fn show(plan: &Plan, remaining: &Report, output: &Output) {
    let unread = remaining.not_read.iter().filter(|it| it.reason.hides_something());
    let unread = unread.map(|it| format!("{:<15}{}", "not read", printable(&it.path.join(" › "))));
    let lists =
        [kept_parties(plan), terms(plan), kept_images(plan).map(line).collect(), unread.collect()];
    if lists.iter().any(|it| !it.is_empty()) {
        output.heading("a reader could still recognize");
    }
    lists.iter().for_each(|lines| some(lines, output));
    if !lists[1].is_empty() {
        output.line(
            "  To replace a term, add it to the deny list, or change its action in the plan.",
        );
    }
    match undecided_images(plan) {
        0 => {}
        count => output.caution(format_args!(
            "undecided images: {count}; look at them, then add --images keep or --images remove, or decide about each \
             in the plan"
        )),
    }
}
