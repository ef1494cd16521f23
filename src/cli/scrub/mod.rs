//! `attestry scrub`: scan files for confidential content before anyone signs, and make cleaned or anonymized copies.

mod copies;
mod copy;
mod naming;
mod originals;
mod plan;
mod recognizable;
mod remains;
pub(super) mod second_reader;
pub mod show;
mod summary;

use std::{path::PathBuf, process::ExitCode};

use attestry_client::write;
use attestry_scrub::{
    Hidden, Plan, Report, Severity,
    anonymize::{Action, Group},
};
use attestry_sdk::scan::{new_scanner, scan_inputs, select_inputs, setup::load_rules};
use attestry_terminal::show_progress;

use self::naming::Naming;
use super::{
    output::{Failure, Output, REFUSED, USAGE},
    selection::SelectionFlags,
};

const EXIT_CODES: &str = "Exit codes: 0 no findings at or above the threshold, 1 findings at or above the threshold, undecided images, a decision that did not take effect or, with --strict, anything undecided, \
     2 unreadable content or a file that could not be copied (with or without findings), or invalid usage";

/// What to search.
#[derive(clap::Args)]
#[command(after_help = EXIT_CODES)]
#[command(group = clap::ArgGroup::new("copying").args(["fix", "anonymize"]).multiple(true))]
#[command(group = clap::ArgGroup::new("destination").args(["out", "plan"]).multiple(true))]
pub struct Arguments {
    /// Files and folders to scan, including hidden files and git history. As in submit, desktop
    /// metadata and git-ignored files are skipped.
    #[arg(required = true, value_name = "PATH")]
    paths: Vec<PathBuf>,
    #[command(flatten)]
    selection: SelectionFlags,
    /// File of terms that must not appear in any spelling, separated by line breaks or commas; `#`
    /// starts a comment line. The headings [client], [other side], [people], [products] and
    /// [ticker and domains] say what the terms below them are.
    #[allow(rustdoc::broken_intra_doc_links, reason = "this is the text of --help")]
    #[arg(long, value_name = "FILE")]
    deny_list: Option<PathBuf>,
    /// A folder of rules like policies/scrub. Default: the built-in rules.
    #[arg(long, value_name = "DIR")]
    rules: Option<PathBuf>,
    /// Lowest severity that fails the scan: low, medium, high or critical.
    #[arg(long, value_name = "SEVERITY", default_value = "high", value_parser = severity)]
    threshold: Severity,
    /// Write the report to this file, as canonical JSON.
    #[arg(long, value_name = "FILE")]
    report: Option<PathBuf>,
    /// Write an interactive HTML report to this file. It works offline in any browser.
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
    /// Write copies without hidden content and metadata to --out, and scan the copies.
    #[arg(long, requires = "out")]
    fix: bool,
    /// Like --fix, and also replace each party's names, addresses, numbers and logos with consistent
    /// stand-ins, and remove secrets, signatures and portraits.
    #[arg(long, requires = "destination")]
    anonymize: bool,
    /// CSV file with one row for each value, to edit: replace, redact or keep, by party. It is created if
    /// missing, and extended otherwise. Without --out, only the plan is written. Never submit it.
    #[arg(long, value_name = "FILE", requires = "anonymize")]
    plan: Option<PathBuf>,
    /// Folder for the copies; it must be new or empty.
    #[arg(long, value_name = "DIR", requires = "copying")]
    out: Option<PathBuf>,
    /// What to do with hidden sheets, rows and columns that visible cells depend on, and with
    /// filtered rows: keep, unhide or remove.
    #[arg(long, value_name = "CHOICE", default_value = "keep", value_parser = hidden, requires = "copying")]
    hidden: Hidden,
    /// What to do with the charts, diagrams and scans that are undecided in the plan: keep or
    /// remove. Look at them first.
    #[arg(long, value_name = "CHOICE", value_parser = images, requires = "anonymize")]
    images: Option<Action>,
    /// Find names by rules alone, even if the name model is installed.
    #[arg(long)]
    no_model: bool,
    /// Exit with 1 if any suggestion is undecided, or if the second reader did not read everything or named a client.
    #[arg(long, requires = "anonymize")]
    strict: bool,
    #[command(flatten)]
    second_reader: second_reader::Flags,
}

fn hidden(word: &str) -> Result<Hidden, String> {
    match word {
        "keep" => Ok(Hidden::Keep),
        "unhide" => Ok(Hidden::Unhide),
        "remove" => Ok(Hidden::Remove),
        _ => Err("one of: keep, unhide, remove".to_owned()),
    }
}

fn images(word: &str) -> Result<Action, String> {
    match word {
        "keep" => Ok(Action::Keep),
        "remove" => Ok(Action::Replace),
        _ => Err("one of: keep, remove".to_owned()),
    }
}

/// A severity by its word.
fn severity(word: &str) -> Result<Severity, String> {
    serde_json::from_value(word.into())
        .map_err(|_| "one of: low, medium, high, critical".to_owned())
}

pub fn run(arguments: Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let (selection, progress) = (arguments.selection.to_selection(), &show_progress(output));
    let (found, left_out) = select_inputs(&arguments.paths, &selection, progress)?;
    for path in [&arguments.report, &arguments.html].into_iter().flatten() {
        let written = path.canonicalize();
        if found.iter().any(|one| written.as_ref().is_ok_and(|written| *written == one.path)) {
            let path = path.display();
            return Err(Failure::usage(format!("{path} is one of the files being scanned")));
        }
    }
    let rules = load_rules(arguments.rules.as_deref())?;
    let scanner = new_scanner(rules, arguments.deny_list.as_deref(), progress)?;
    let naming = Naming::new(&scanner, arguments.no_model, progress);
    let (mut plan, mut reader) = (Plan::default(), arguments.second_reader.session()?);
    let (report, remaining, copies) = if arguments.fix || arguments.anonymize {
        let Some(done) = copy::run(
            &arguments,
            &found,
            (&scanner, &naming.scanner),
            (&mut plan, reader.as_mut()),
            output,
        )?
        else {
            naming.finish(true, output);
            output.line("\nEdit the plan, then run the same command with --out DIR.");
            let is_open = arguments.strict && !plan.suggestions().is_empty();
            return Ok(if is_open { ExitCode::from(REFUSED) } else { ExitCode::SUCCESS });
        };
        (done.report, Some(done.remaining), Some(done.copies))
    } else {
        (scan_inputs(&naming.scanner, &found, progress)?, None, None)
    };
    keep(&report, &arguments)?;
    let remaining = remaining.as_ref().unwrap_or(&report);
    let missing = copies.as_ref().map_or(0, copies::Copies::missing);
    let undecided = recognizable::undecided_images(&plan);
    let is_judged = reader.as_ref().is_some_and(second_reader::Session::has_read_all);
    let is_identified = reader.as_ref().is_some_and(second_reader::Session::has_recognized);
    let open = match arguments.strict {
        true => {
            plan.suggestions().len() + usize::from(reader.is_some() && !is_judged || is_identified)
        }
        false => undecided + recognizable::count(&plan, Group::Unapplied),
    };
    // The check mark must not stand above a listed name that remains.
    let is_doubtful = open > 0 || is_identified || recognizable::count(&plan, Group::Named) > 0;
    if missing > 0 {
        show::page(&remaining.blocking(arguments.threshold), output);
        output.line("");
        let files =
            if missing == 1 { "1 file has".to_owned() } else { format!("{missing} files have") };
        output.caution(format_args!("{files} no copy, since none could be made safely"));
    } else if is_doubtful && remaining.blocking(arguments.threshold).is_empty() {
        show::minor(remaining, arguments.threshold, output);
        output.line("");
    } else {
        show::report(remaining, arguments.threshold, output);
    }
    let written = [
        ("copies", &arguments.out),
        ("plan", &arguments.plan),
        ("report", &arguments.report),
        ("page", &arguments.html),
    ];
    for (what, path) in written {
        if let Some(path) = path {
            output.line(format_args!("  {what}: {}", path.display()));
        }
    }
    if arguments.anonymize {
        reader.iter().for_each(|it| it.show(output));
        recognizable::show(&plan, remaining, output);
        if !is_judged {
            recognizable::substance(&plan, output);
        }
    }
    if arguments.strict && !plan.suggestions().is_empty() {
        let count = plan.suggestions().len();
        output.caution(format_args!("undecided suggestions: {count}; --strict needs replace, redact or keep for each in the plan"));
    }
    naming.finish(arguments.anonymize, output);
    if output.is_json() {
        let names: Vec<_> = report.model_findings().collect();
        output.json(&serde_json::json!({
            "report": report.without_model(), "model_findings": names, "fixed": copies, "left_out": left_out,
            "suggestions": plan.suggestions(), "undecided_images": undecided, "skipped_languages": naming.skipped(),
            "second_reader": reader.map(|it| it.files),
        }));
    }
    Ok(if missing > 0 {
        ExitCode::from(USAGE)
    } else {
        outcome(remaining, arguments.threshold, open)
    })
}

fn keep(report: &Report, arguments: &Arguments) -> Result<(), Failure> {
    if let Some(path) = &arguments.report {
        write(path, &report.to_canonical_json())?;
    }
    if let Some(path) = &arguments.html {
        write(path, report.to_html().as_bytes())?;
    }
    Ok(())
}

fn outcome(report: &Report, threshold: Severity, undecided: usize) -> ExitCode {
    let blocking = report.blocking(threshold);
    match (blocking.findings.is_empty() && undecided == 0, blocking.not_read.is_empty()) {
        (_, false) => ExitCode::from(USAGE),
        (false, true) => ExitCode::from(REFUSED),
        (true, true) => ExitCode::SUCCESS,
    }
}
