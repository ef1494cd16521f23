//! The plan of `--anonymize`: read from `--plan` if that exists, extended by a scan, and saved there.

use std::path::Path;

use attestry_client::write;
use attestry_scrub::{
    Plan, Scanner,
    anonymize::{Action, EntityKind},
};
use attestry_sdk::Stage;
use attestry_terminal::show_progress;

use super::originals::Originals;
use crate::cli::output::{Failure, Output};

/// Most bytes of a plan file.
const BYTES_MAX: u64 = 64 << 20;
/// Most listed names whose absence is pointed out. A long list may serve for many jobs.
const NOT_FOUND_SHOWN: usize = 5;

/// The plan in a file; an empty one if there is no such file yet.
pub(super) fn read(path: Option<&Path>, out: Option<&Path>) -> Result<Plan, Failure> {
    let Some(path) = path else { return Ok(Plan::default()) };
    let unusable =
        |error: &dyn std::fmt::Display| Failure::usage(format!("{}: {error}", path.display()));
    if out.is_some_and(|out| is_inside(path, out)) {
        return Err(unusable(&"the plan holds the original values; keep it outside --out"));
    }
    match path.metadata() {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(Plan::default()),
        Err(error) => Err(unusable(&error)),
        Ok(found) if !found.is_file() => Err(unusable(&"it is not a file")),
        Ok(found) if found.len() == 0 => Ok(Plan::default()),
        Ok(found) if found.len() > BYTES_MAX => {
            Err(unusable(&format!("it has more than {BYTES_MAX} bytes")))
        }
        Ok(_) => Plan::parse(&std::fs::read(path).map_err(|error| unusable(&error))?)
            .map_err(|error| unusable(&error)),
    }
}

/// Whether a path lies in a folder, though neither may exist yet.
fn is_inside(path: &Path, folder: &Path) -> bool {
    let resolved = |path: &Path| {
        let path = std::path::absolute(path).ok()?;
        path.ancestors()
            .find_map(|known| Some(known.canonicalize().ok()?.join(path.strip_prefix(known).ok()?)))
    };
    resolved(path).zip(resolved(folder)).is_some_and(|(path, folder)| path.starts_with(folder))
}

pub(super) fn extend(
    plan: Plan,
    scanner: &Scanner,
    originals: &Originals,
    output: &Output,
) -> Result<Plan, Failure> {
    // The files are read twice: to find the values, and to count their forms.
    let progress = show_progress(output).start(Stage::Planning, Some(2 * originals.bytes()));
    let survey = scanner.survey(plan, || originals.open(&progress));
    drop(progress);
    let survey = survey.map_err(Failure::usage)?;
    if survey.has_other_stand_ins {
        output.caution(
            "some files already have stand-ins; give the --plan that made them, or a party may get a second one, and \
             stand-ins that you chose yourself may be replaced",
        );
    }
    if !survey.languages.is_empty() {
        let languages = survey.languages.join(", ");
        output.caution(format_args!(
            "fewer names are found in text that is not English ({languages}); read it with care"
        ));
    }
    for name in survey.not_found.iter().take(NOT_FOUND_SHOWN) {
        output.caution(format_args!(
            "{name:?} is on the deny list, and was found nowhere; check its spelling, and look for it in scans and images"
        ));
    }
    if survey.unlisted > 0 {
        let count = survey.unlisted;
        output.caution(format_args!(
            "{count} more unusual words or numbers are not listed; anonymize fewer files at a time"
        ));
    }
    Ok(survey.plan)
}

/// Points out edits of the plan that have no effect.
pub(super) fn warn_of_mistakes(plan: &Plan, output: &Output) {
    const SHOWN: usize = 10;
    let mistakes = plan.rows.iter().zip(2..).filter_map(|(row, number)| {
        // A row that the anonymizer made has a context. One of an earlier version's files may rightly match nothing.
        let is_typed = row.context.is_empty()
            && row.party.is_empty()
            && !matches!(row.kind, EntityKind::Image | EntityKind::Area | EntityKind::Passage);
        let problem = match row.action {
            Action::Keep
                if !row.stand_in.is_empty()
                    && row.party.is_empty()
                    && row.is_open()
                    && row.kind != EntityKind::Passage =>
            {
                "has a stand-in, but stays until its action is replace"
            }
            Action::Replace | Action::Redact if row.count == 0 && is_typed => {
                "matches nothing in these files"
            }
            _ => return None,
        };
        Some(format!("row {number} of the plan ({}) {problem}", super::summary::shown(row)))
    });
    mistakes.take(SHOWN).for_each(|mistake| output.caution(mistake));
}

/// Replaces the file in one step, so that a full disk cannot lose the user's decisions.
pub(super) fn save(plan: &Plan, path: &Path) -> Result<(), Failure> {
    let partial = path.with_added_extension("partial");
    write(&partial, &plan.to_csv())?;
    std::fs::rename(&partial, path)
        .map_err(|error| Failure::usage(format!("{}: {error}", path.display())))
}
