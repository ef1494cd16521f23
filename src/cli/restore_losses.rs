//! What `attestry restore` says about the things that it may have lost.

use attestry_app::restore::Restored;
use attestry_service::recovery::inventory::{Fate, may_be_lost};

use super::output::Output;

/// Prints them, with the next steps, and returns their names.
pub(super) fn show(restored: &Restored, output: &Output) -> Vec<&'static str> {
    let succession = restored.succession.as_ref();
    let kinds = may_be_lost(succession);
    for (fate, heading) in [
        (
            Fate::Check,
            "Restrictions that are lost if they are newer than the data, and must be repeated:",
        ),
        (Fate::Lost, "Also lost, if newer than the data:"),
    ] {
        if kinds.iter().any(|kind| kind.fate == fate) {
            output.line(heading);
        }
        for kind in kinds.iter().filter(|kind| kind.fate == fate) {
            output.line(format_args!("  - {}", kind.name));
        }
    }
    if let Some(applied) = restored.applied.as_ref().filter(|it| !it.checks.is_empty()) {
        output.caution(
            "Releases and consumers' downloads are paused in each program, until a legal officer has checked these \
             restrictions and closed its case.",
        );
        for (program, case) in &applied.checks {
            output.line(format_args!("  {program}: attestry case show {case}"));
        }
        output.line(format_args!(
            "Contractors to whom an e-mail about the loss is queued: {}. Tell any who joined later yourself, because \
             their addresses are lost.",
            applied.notified_contractors
        ));
    }
    // A journal that is incomplete, or that an earlier release wrote, may lack a change of keys.
    if let Some(succession) = succession
        && succession.new_keys().is_none()
        && !(succession.journal_complete && succession.abandoned.is_empty())
    {
        output.caution(
            "The log continues with the signing keys of the restored data. If you replaced those since, replace them \
             again before you start the service: run restore without --from, with another --successor and --new-keys.",
        );
    }
    kinds.iter().map(|kind| kind.name).collect()
}
