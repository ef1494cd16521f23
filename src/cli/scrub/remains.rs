//! Reads the finished copies for what they still have.

use std::collections::HashSet;

use attestry_scrub::{
    Plan, Scanner, Transcript,
    anonymize::{EntityKind, Group, RemainsSearch, Row},
    second_reader::located_all,
};
use attestry_sdk::scan::files::InputFile;

use super::{
    copies::{Copies, Source},
    second_reader::Session,
};
use crate::cli::output::Failure;

fn each_text(
    copies: &[InputFile],
    scanner: &Scanner,
    mut read: impl FnMut(&str, &Transcript) -> Result<(), Failure>,
) -> Result<(), Failure> {
    // A repository's objects are compressed, and were checked together when they were written.
    for copy in copies.iter().filter(|it| !it.name.split('/').any(|folder| folder == ".git")) {
        let bytes = std::fs::read(&copy.path)
            .map_err(|error| Failure::usage(format!("{}: {error}", copy.path.display())))?;
        read(&copy.name, &scanner.text_of_copy(&copy.name, &bytes))?;
    }
    Ok(())
}

/// Adds to the plan what was undecided in originals that are copies themselves, so that another run does not settle it.
pub(super) fn inherit(
    written: &[InputFile],
    scanner: &Scanner,
    plan: &mut Plan,
    copies: &Copies,
) -> Result<(), Failure> {
    for copy in written {
        let Some((.., record)) = copies.records.get(&copy.name).filter(|it| !it.2.open.is_empty())
        else {
            continue;
        };
        each_text(std::slice::from_ref(copy), scanner, |_, text| {
            let values = Vec::from_iter(record.open.iter().map(|row| row.value.as_str()));
            let found = located_all(&values, &format!("{}{}", text.body, text.rest));
            for (row, _) in record.open.iter().zip(found).filter(|(_, found)| found.is_some()) {
                plan.suggest_again(row);
            }
            Ok(())
        })?;
    }
    Ok(())
}

/// Confirms the plan's decisions in the copies and searches them for the listed names. Then the second reader reads those
/// without any. What each finds is added to the plan.
pub(super) fn search(
    written: &[InputFile],
    (scanner, copies): (&Scanner, &Copies),
    plan: &mut Plan,
    reader: Option<&mut Session>,
) -> Result<(), Failure> {
    let mut decisions = scanner.decision_check(plan).map_err(Failure::usage)?;
    let mut check = scanner.name_check(plan);
    each_text(written, scanner, |name, text| {
        check.add(name, text);
        if let Some(source) = copies.sources.get(name) {
            decisions.add(plan, &source.original, &text.body, &source.replaced);
        }
        Ok(())
    })?;
    decisions.finish(plan);
    check.finish(plan);
    let Some(reader) = reader else { return Ok(()) };
    let listed = scanner.name_check(plan);
    let search = RemainsSearch::new(plan, &listed);
    each_text(written, scanner, |name, text| {
        let original = copies.sources.get(name).map_or("", |it| &it.original);
        reader.read((name, original), text, &listed, search.has_open_name(original, text))
    })?;
    let heads = written.iter().filter_map(|it| it.name.strip_suffix("/HEAD"));
    for folder in heads.filter(|it| it.rsplit('/').next() == Some(".git")) {
        reader.skip_history(folder.to_owned());
    }
    reader.suggest_in(plan);
    Ok(())
}

/// Adds the decisions about each copy to its record. If a file has no copy, its items are no longer counted.
pub(super) fn record(
    written: &[InputFile],
    scanner: &Scanner,
    plan: &mut Plan,
    copies: &mut Copies,
) -> Result<(), Failure> {
    let (search, mut found) = (RemainsSearch::new(plan, &scanner.name_check(plan)), HashSet::new());
    let images =
        Vec::from_iter(plan.suggestions().into_iter().filter(|row| row.kind == EntityKind::Image));
    let lasting = Vec::from_iter(plan.rows.iter().filter(|row| {
        matches!(row.group(), Some(Group::Named | Group::Unapplied | Group::Passage))
    }));
    each_text(written, scanner, |name, text| {
        let Some((Source { original, inserted, .. }, (.., record))) =
            copies.sources.get(name).zip(copies.records.get_mut(name))
        else {
            return Ok(());
        };
        // The original may be an earlier copy, whose stand-ins stay.
        let mut inserted = inserted.clone();
        inserted.extend(record.decisions.take().into_iter().flat_map(|it| it.stand_ins));
        let remains = search.in_copy(original, text, &inserted);
        found.extend(remains.values.iter().chain(&remains.named).cloned());
        let has =
            |row: &&&Row| remains.values.iter().chain(&remains.named).any(|id| *id == row.id());
        record.open = lasting.iter().filter(has).map(|row| Row::clone(row)).collect();
        // The context and the original's name may show values that were removed.
        for row in &mut record.open {
            (row.context, row.place) = Default::default();
        }
        let mut decisions = search.decisions(remains);
        decisions.undecided_others +=
            images.iter().filter(|row| row.context.starts_with(original.as_str())).count();
        record.decisions = Some(decisions);
        Ok(())
    })?;
    if copies.missing() > 0 {
        let is_absent =
            |row: &&mut Row| row.is_open() && row.group().is_some() && !found.contains(&*row.id());
        plan.rows.iter_mut().filter(is_absent).for_each(|row| row.count = 0);
    }
    Ok(())
}
