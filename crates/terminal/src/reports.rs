//! Results that both the commands and the demo print.

use attestry_api::{
    clearance::ClearAnswer,
    releases::uses::{Inclusion, LineageDetails, ReleaseLineage, ReleaseName, UseDetails, UseInfo},
};

use crate::output::{Output, plain};

/// Prints a clearance decision.
pub fn print_decision(decision: &ClearAnswer, output: &Output) {
    let rules = decision.deciding.join(", ");
    let (purpose, index) = (&decision.purpose, decision.registered.index);
    if decision.granted {
        output.good(format_args!("cleared for {purpose}: entry {index} (rule: {rules})"));
    } else {
        output.line(format_args!("✗ not cleared for {purpose}: entry {index} (rule: {rules})"));
        // The code `other` adds nothing to the rule's name.
        if decision.missing.iter().any(|reason| reason != "other") {
            output.line(format_args!("  reason codes: {}", decision.missing.join(", ")));
        }
    }
}

/// Prints a submission's releases and runs.
pub fn print_lineage(lineage: &LineageDetails, output: &Output) {
    output.heading(format_args!("submission {}", lineage.submission));
    if lineage.releases.is_empty() {
        output.line("  it is not in any release");
    }
    for ReleaseLineage { release, arrivals } in &lineage.releases {
        output.line(format_args!("  → {}", describe_release(release)));
        for arrival in arrivals {
            let (key, index) = (&arrival.key, arrival.index);
            output.line(format_args!(
                "      received and verified by the holder of {key}, entry {index}"
            ));
        }
        for used in lineage.uses.iter().filter(|used| used.info.release == *release) {
            output.line(format_args!("      → {}", describe_use(&used.info)));
            for note in describe_use_notes(used) {
                output.line(format_args!("        {note}"));
            }
        }
    }
}

/// The lines that qualify a usage record: whether its run included the work in question, and its exceptions.
pub fn describe_use_notes(used: &UseDetails) -> Vec<String> {
    let inclusion = used.inclusion.and_then(|it| match it {
        Inclusion::Reported => None,
        Inclusion::Possible => Some("only possible: it is not certain that the lab received this work"),
        Inclusion::LeftOut => Some(
            "left out, according to the lab: this work was already suspended, recalled or superseded",
        ),
        Inclusion::RuledOut => {
            Some("not included: the lab had not received this work, or had confirmed its deletion")
        }
    });
    let exceptions = used
        .exceptions
        .iter()
        .map(|it| format!("exception to clause {}: {}", plain(&it.clause), plain(&it.text)));
    inclusion.map(str::to_owned).into_iter().chain(exceptions).collect()
}

pub fn describe_release(release: &ReleaseName) -> String {
    let ReleaseName { program, version, purpose, .. } = release;
    format!("release {version} of {program}, for {purpose}")
}

/// A usage record on one line.
pub fn describe_use(used: &UseInfo) -> String {
    let UseInfo { run, kind, model, used_at, key, index, .. } = used;
    let what = if attestry_api::releases::uses::names_grader(kind, run, model) {
        "shared for grading with".to_owned()
    } else {
        format!("{kind} of")
    };
    format!(
        "run {}: {what} {}, {used_at}, by the holder of {key}, entry {index}",
        plain(run),
        plain(model)
    )
}
