//! What a reader of anonymized copies could still recognize, most telling first.

use attestry_scrub::{
    Plan, Report,
    anonymize::{Action, EntityKind, Group, Row},
};
use attestry_sdk::selection::printable;

use super::summary::shown;
use crate::cli::output::Output;

/// Lines of each sort, and of each group of suggestions.
const SHOWN: usize = 6;
const ITEMS_SHOWN: usize = 40;

fn kept_images(plan: &Plan) -> impl Iterator<Item = &Row> {
    plan.rows
        .iter()
        .filter(|row| row.kind == EntityKind::Image && row.action == Action::Keep && row.count > 0)
}

pub(super) fn undecided_images(plan: &Plan) -> usize {
    kept_images(plan).filter(|row| row.is_open()).count()
}

/// How many suggestions of a group wait for a decision.
pub(super) fn count(plan: &Plan, group: Group) -> usize {
    plan.suggestions().into_iter().filter(|row| row.group() == Some(group)).count()
}

fn some(lines: &[String], most: usize, output: &Output) {
    lines.iter().take(most).for_each(|line| output.line(format_args!("  {line}")));
    if lines.len() > most {
        output.line(format_args!("  and {} more; --plan FILE lists all", lines.len() - most));
    }
}

fn line(row: &Row) -> String {
    format!("{:<15}{}  ×{}  ({})", row.kind.as_str(), shown(row), row.count, printable(&row.reason))
}

/// A column with the number of its undecided values, and some of them.
fn column(plan: &Plan, name: &str) -> String {
    let own = plan.rows.iter().filter(|row| row.column == name && row.is_open() && row.count > 0);
    let examples = Vec::from_iter(own.clone().take(SHOWN).map(|row| row.value.as_str())).join(", ");
    format!("  {}: {}, such as {}", printable(name), own.count(), printable(&examples))
}

/// Each group under its reason, and each item with its context.
fn groups(plan: &Plan, output: &Output) {
    let mut open = plan.suggestions();
    open.retain(|row| row.group().is_some());
    for rows in open.chunk_by(|one, other| one.group() == other.group()) {
        let heading = rows[0].group().map_or("", Group::reason);
        let item = |row: &&Row| {
            if !row.column.is_empty() {
                return column(plan, &row.column);
            }
            let detail = if row.reason == heading { &row.context } else { &row.reason };
            format!("  {:<24} ×{:<3} {}", printable(&row.value), row.count, printable(detail))
        };
        output.line(format_args!("  {heading}:"));
        some(&Vec::from_iter(rows.iter().map(item)), ITEMS_SHOWN, output);
    }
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
    if !plan.suggestions().is_empty() {
        output.heading("suggested, and not applied until you decide");
    }
    groups(plan, output);
    some(&Vec::from_iter(kept_images(plan).filter(|row| row.is_open()).map(line)), SHOWN, output);
}

pub(super) fn show(plan: &Plan, remaining: &Report, output: &Output) {
    let unread = remaining.not_read.iter().filter(|it| it.reason.hides_something());
    let unread = unread.map(|it| format!("{:<15}{}", "not read", printable(&it.path.join(" › "))));
    let lists = [kept_parties(plan), kept_images(plan).map(line).collect(), unread.collect()];
    let has_terms = plan.suggestions().iter().any(|row| row.group().is_some());
    if has_terms || lists.iter().any(|it| !it.is_empty()) {
        output.heading("a reader could still recognize");
    }
    some(&lists[0], SHOWN, output);
    groups(plan, output);
    lists[1..].iter().for_each(|lines| some(lines, SHOWN, output));
    if has_terms {
        output.line(
            "  To replace a term, add it to the deny list, or change its action in the plan.",
        );
        output.line(
            "  When you submit, the reviewer sees the terms that you kept or left undecided.",
        );
    }
    if count(plan, Group::Unapplied) > 0 {
        output.caution(
            "a decision did not take effect; see above. In the plan, keep the passage, or add a term that replaces it everywhere",
        );
    }
    if count(plan, Group::Named) > 0 {
        output.caution("a name on the deny list may still be in the copies; see above");
    }
    match undecided_images(plan) {
        0 => {}
        count => output.caution(format_args!(
            "undecided images: {count}; look at them, then add --images keep or --images remove, or decide about each \
             in the plan"
        )),
    }
}

/// Says that nothing has judged what the copies say, and points to the passages with amounts and dates.
pub(super) fn substance(plan: &Plan, output: &Output) {
    output.heading("the substance was not judged");
    output.line("  Facts and figures alone can identify a client, or be a trade secret, legal advice or inside information.");
    let facts =
        plan.rows.iter().filter(|row| row.count > 0 && row.group().is_some_and(Group::is_fact));
    let lines = Vec::from_iter(
        facts.map(|row| format!("  {:<24} {}", printable(&row.value), printable(&row.context))),
    );
    if !lines.is_empty() {
        output.line("  Read the passages with these amounts and dates. Each can be replaced or redacted in the plan:");
    }
    some(&lines, 2 * SHOWN, output);
}
