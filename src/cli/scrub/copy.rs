//! `--fix` and `--anonymize`: plan, copy, and scan the copies.

use std::{collections::BTreeSet, path::Path};

use attestry_scrub::{
    Copier, Plan, Report, Scanner,
    anonymize::{Action, EntityKind},
};
use attestry_sdk::{
    Stage,
    scan::files::{InputFile, files_below},
};
use attestry_service::intake::{
    removals::{is_stand_in, with_stand_ins},
    scan::THRESHOLD,
};
use attestry_terminal::show_progress;

use super::{
    Arguments,
    copies::{self, Copies},
    originals::Originals,
    plan, recognizable, remains,
    second_reader::Session,
    summary,
};
use crate::cli::output::{Failure, Output};

/// The copies, and what a scan says of them.
pub(super) struct Outcome {
    pub(super) copies: Copies,
    pub(super) report: Report,
    /// The report without stand-ins and without what the plan keeps.
    pub(super) remaining: Report,
}

/// Makes the plan with `naming`, which may have the model, and the copies with `scanner`. Without `--out` it stops
/// after the plan, which it leaves in `plan` either way.
pub(super) fn run(
    arguments: &Arguments,
    found: &[InputFile],
    (scanner, naming): (&Scanner, &Scanner),
    (plan, mut reader): (&mut Plan, Option<&mut Session>),
    output: &Output,
) -> Result<Option<Outcome>, Failure> {
    let (out, plan_file) = (arguments.out.as_deref(), arguments.plan.as_deref());
    *plan = plan::read(plan_file, out)?;
    out.map_or(Ok(()), copies::require_empty)?;
    let private: Vec<&Path> = plan_file.into_iter().chain(arguments.deny_list.as_deref()).collect();
    let originals = Originals::new(found, &private, arguments.anonymize)?;
    let mut copier = Copier::new(scanner).with_hidden(arguments.hidden);
    if arguments.anonymize {
        *plan = plan::extend(std::mem::take(plan), naming, &originals, output)?;
        if let Some(action) = arguments.images {
            for row in
                plan.rows.iter_mut().filter(|row| row.kind == EntityKind::Image && row.is_open())
            {
                (row.action, row.is_suggestion) = (action, false);
            }
        }
        plan::warn_of_mistakes(plan, output);
        let checked = copier.with_plan(plan);
        plan_file.map_or(Ok(()), |path| plan::save(plan, path))?;
        let name = plan_file.map_or_else(
            || "the plan (save it with --plan FILE)".to_owned(),
            |it| it.display().to_string(),
        );
        copier = checked.map_err(|error| Failure::usage(format!("{name}: {error}")))?;
    }
    let Some(out) = out else {
        summary::plan(plan, None, output);
        recognizable::suggestions(plan, output);
        output.json(&serde_json::json!({ "plan": plan_file, "rows": plan.rows.len() }));
        return Ok(None);
    };
    let mut copies = Copies::write(&copier, plan, &originals, out, output)?;
    summary::plan(plan, Some(&copies.by_row), output);
    summary::copies(&copies, output);

    // What remains is what counts: the copies are scanned as if they had been given.
    let written = if copies.records.is_empty() { Vec::new() } else { files_below(out)? };
    if arguments.anonymize {
        let rows = plan.rows.clone();
        remains::inherit(&written, scanner, plan, &copies)?;
        remains::search(&written, (scanner, &copies), plan, reader.as_deref_mut())?;
        for name in reader.iter().flat_map(|it| it.recognized()) {
            copies
                .records
                .entry(name.to_owned())
                .and_modify(|(.., record)| record.recognized = true);
        }
        for row in plan.rows.iter().filter(|it| {
            it.kind == EntityKind::Passage && it.action != Action::Keep && it.count == 0
        }) {
            output.caution(format_args!(
                "the passage {:?} was not found in the copies, so nothing was removed for it",
                row.value
            ));
        }
        for name in scanner.name_check(plan).kept_names(plan) {
            output.caution(format_args!("{name:?} names a listed party, and stays because the plan keeps it; delete its row to have it replaced"));
        }
        remains::record(&written, scanner, plan, &mut copies)?;
        plan_file.filter(|_| plan.rows != rows).map_or(Ok(()), |path| plan::save(plan, path))?;
    }
    let progress = show_progress(output)
        .start(Stage::Scanning, Some(written.iter().map(|one| one.size).sum()));
    let (known, scanner) =
        (with_stand_ins(plan), if arguments.anonymize { scanner } else { naming });
    let (report, kept) =
        scanner.scan_with_plan(written.iter().map(|one| one.open(&progress)).collect(), &known);
    drop(progress);
    let blocking: BTreeSet<&str> = report.blocking(THRESHOLD).ids().collect();
    let mut settled = BTreeSet::new();
    for kept in &kept {
        let is_blocking = blocking.contains(kept.id.as_str());
        match (plan.rows.get(kept.row), copies.records.get_mut(&kept.file)) {
            (Some(row), Some((.., record))) if is_blocking => record.keep(row),
            // `submit` would stop at it, so it is shown.
            _ if is_blocking => continue,
            _ => {}
        }
        settled.insert(kept.id.as_str());
    }
    if let Err(error) = std::mem::take(&mut copies.records)
        .into_values()
        .try_for_each(|(size, digest, record)| record.save(size, digest))
    {
        output.caution(format_args!(
            "submit will not know what was removed from these copies: {error}"
        ));
    }
    let mut remaining = report.clone();
    remaining.findings.retain(|it| !settled.contains(it.id.as_str()) && !is_stand_in(it));
    remaining.counts.findings = remaining.findings.len() as u64;
    Ok(Some(Outcome { copies, report, remaining }))
}
