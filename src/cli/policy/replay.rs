//! `attestry policy replay`: repeats the clearance decisions about a submission.

use std::process::ExitCode;

use attestry_sdk::replay::{Decision, Difference, Replay, ReplayResult, replay};
use attestry_terminal::{block_on, show_progress};
use uuid::Uuid;

use crate::cli::{
    output::{Failure, Output, REFUSED},
    pin::Caller,
};

const CODES: &str = "Each decision agrees, differs or is not replayed. A decision is not replayed if its payload \
     was erased, a fact is redacted or its rules are not archived.\n\nExit codes: 0 every \
     decision agrees, 1 a decision differs or is not replayed, or there is none, 2 invalid input \
     or usage, 3 service unreachable or failed";

/// Whose decisions.
#[derive(clap::Args)]
#[command(after_help = CODES)]
pub struct Arguments {
    /// Submission ID.
    subject: Uuid,
    #[command(flatten)]
    caller: Caller,
    /// Purpose of accessing another member's submission: review, legal, audit, support or case.
    /// Each payload access is logged.
    #[arg(long, default_value = "audit")]
    purpose: String,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let report = block_on(async {
        let client = arguments.caller.connect().await?.for_purpose(&arguments.purpose);
        Ok(replay(&client, arguments.subject, &show_progress(output)).await?)
    })?;
    print(&report, output);
    output.json(&report);
    Ok(ExitCode::from(if report.outcome == ReplayResult::Agrees { 0 } else { REFUSED }))
}

fn print(report: &Replay, output: &Output) {
    output.heading(format_args!("submission {}", report.submission));
    for decision in &report.decisions {
        let Decision { index, logged, outcome, differences, erased_facts, reason, .. } = decision;
        let said = logged.as_ref().map_or_else(
            || "(payload erased)".to_owned(),
            |logged| {
                let word = if logged.granted { "cleared for" } else { "not cleared for" };
                format!("{word} {} by {}", logged.purpose, logged.deciding.join(", "))
            },
        );
        let style = if *outcome == ReplayResult::Agrees { 32 } else { 31 };
        let word = output.paint(
            match outcome {
                ReplayResult::Agrees => "agrees",
                ReplayResult::Differs => "differs",
                _ => "not replayed",
            },
            style,
        );
        output.line(format_args!("● entry {index:<8} {said}: {word}"));
        for Difference { what, logged, found } in differences {
            output.line(format_args!("│   {what}: logged {logged:?}, found {found:?}"));
        }
        if !erased_facts.is_empty() {
            let entries = format_args!("entries {erased_facts:?}");
            output.line(format_args!("│   not checked, since erased: {entries}"));
        }
        if let Some(reason) = reason {
            output.line(format_args!("│   {reason}"));
        }
    }
    output.line(match report.outcome {
        ReplayResult::Agrees => "\nreplaying the logged rules and facts gives the same decisions",
        ReplayResult::Differs => "\nthe replay differs from the log: contact the operator",
        ReplayResult::NotReplayed => "\nsome decisions could not be replayed",
        _ => "this submission has no clearance decisions to replay",
    });
    output.line(
        "the absence of other decisions is not proven; `attestry verify --status` checks that",
    );
}
