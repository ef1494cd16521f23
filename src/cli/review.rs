//! `attestry review`: countersign a submission, or send it back with reasons.

use std::process::ExitCode;

use attestry_api::intake::task::TaskProblem;
use attestry_proof::{
    cose::Subject,
    payload::{
        review::{ReviewTopic, ReviewedFinding, SendBackCode, SendBackReason},
        text::{Line, Passage},
    },
};
use attestry_sdk::{
    signing::preview::catalogue,
    statements::{ReviewDecision, draft_review},
};
use attestry_terminal::{plain, print_decision};
use uuid::Uuid;

use super::{
    block_on, flags,
    office::Signing,
    output::{Failure, Output},
    pin::Caller,
    register::{prompting, report_saved},
};

/// What to review, and what it came to.
#[derive(clap::Args)]
pub struct Arguments {
    /// Submission ID.
    subject: Uuid,
    #[command(flatten)]
    caller: Caller,
    /// Accept the submission, countersigning its redaction check.
    #[arg(long, conflicts_with = "reasons", required_unless_present = "reasons")]
    accept: bool,
    /// Send it back: ABOUT:CODE:TEXT, where ABOUT is files, manifest, own-work, nda-check,
    /// redaction-check, task-authority or effort, and CODE is missing, unclear, contradiction,
    /// not-redacted, wrong-files or other; may be repeated.
    #[arg(long = "send-back", value_name = "ABOUT:CODE:TEXT")]
    reasons: Vec<String>,
    /// Allow a finding to remain, with a reason: FINDING=REASON; may be repeated.
    #[arg(long = "finding", value_name = "FINDING=REASON")]
    findings: Vec<String>,
    #[command(flatten)]
    signing: Signing,
}

pub fn run(arguments: Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let reasons = arguments.reasons.iter().map(|text| reason(text)).collect::<Result<_, _>>()?;
    let findings = arguments.findings.iter().map(|text| finding(text)).collect::<Result<_, _>>()?;
    let verdict = ReviewDecision { reasons, findings };
    let (subject, signing) = (arguments.subject, &arguments.signing);
    let object = block_on(async {
        let client = arguments.caller.connect().await?.for_purpose("review");
        let catalogue = catalogue(&client).await?;
        let payload =
            draft_review(&client, &catalogue, subject, &signing.options(output)?, verdict).await?;
        // Locked content has no flags to show; the service then says why it refuses the review.
        let raised = client.flags(subject).await.unwrap_or_else(|failure| {
            output.caution(format_args!("the flags cannot be shown: {failure}"));
            Default::default()
        });
        flags::tell(&raised, output);
        let decisions = client.decisions(subject).await;
        match &decisions {
            Ok(decisions) => super::decisions::tell(decisions, output),
            Err(failure) => {
                output.caution(format_args!("the undecided items cannot be shown: {failure}"))
            }
        }
        let problems = client.task_problems(subject).await;
        match &problems {
            Ok(problems) => problems.iter().for_each(|it| output.caution(describe(it))),
            Err(failure) => output.caution(format_args!("the task cannot be checked: {failure}")),
        }
        let out = signing.out.as_deref();
        let about = Subject::Submission(subject);
        let said = prompting(out, signing.yes, output)
            .sign_payload(&client, about, &payload, &catalogue)
            .await?;
        output.good(format_args!("reviewed: entry {}", said.registered.index));
        let mut object = report_saved(&said, output);
        object["task_problems"] = serde_json::json!(problems.ok());
        object["flags"] = serde_json::json!(raised.flags);
        object["decisions"] = serde_json::json!(decisions.ok().map(|it| it.files));
        flags::tell_outcome(&client, subject, &mut object, output).await?;
        Ok(object)
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}

fn describe(TaskProblem { code, file }: &TaskProblem) -> String {
    let text = match code.as_str() {
        "no-prompt" => "the task has no prompt, so an agent would get only files",
        "no-attachment" => "the prompt mentions an attachment, but there is none",
        "missing-file" => "the prompt mentions a file that is missing:",
        "has-deliverable" => {
            "an agent would get a file that contains the deliverable, or part of it:"
        }
        "rubric-visible" => "an agent would get a file that is named like a rubric:",
        "rubric-in-prompt" => "the prompt seems to contain a rubric",
        "rubric-unclear" => "the rubric cannot be scored, because its points are unclear",
        other => other,
    };
    plain(format!("{text} {file}").trim_end()).to_string()
}

fn reason(text: &str) -> Result<SendBackReason, Failure> {
    let mut parts = text.splitn(3, ':');
    let mut next = || parts.next().unwrap_or_default();
    let (about, code, words) = (next(), next(), next());
    let unusable = |what: &str| Failure::usage(format!("--send-back {text}: {what}"));
    Ok(SendBackReason {
        about: ReviewTopic::parse(about)
            .ok_or_else(|| unusable("use the format ABOUT:CODE:TEXT; see --help"))?,
        code: SendBackCode::parse(code).ok_or_else(|| unusable("unknown code; see --help"))?,
        text: Passage::new(words).map_err(|error| unusable(&error.to_string()))?,
    })
}

fn finding(text: &str) -> Result<ReviewedFinding, Failure> {
    let unusable = |what: &str| Failure::usage(format!("--finding {text}: {what}"));
    let (finding, reason) = text.split_once('=').ok_or_else(|| unusable("FINDING=REASON"))?;
    Ok(ReviewedFinding {
        finding: Line::new(finding).map_err(|error| unusable(&error.to_string()))?,
        reason: Passage::new(reason).map_err(|error| unusable(&error.to_string()))?,
    })
}

/// Which submission to decide about.
#[derive(clap::Args)]
pub struct ClearArguments {
    /// Submission ID.
    subject: Uuid,
    #[command(flatten)]
    caller: Caller,
    /// training, evaluation or redistribution; may be repeated. Default: all that the contractor
    /// consented to.
    #[arg(long = "purpose", value_name = "PURPOSE")]
    purposes: Vec<String>,
}

/// Asks for a decision; exit code 1 if something asked for is not granted.
pub fn clear(arguments: &ClearArguments, output: &Output) -> Result<ExitCode, Failure> {
    let (decided, raised) = block_on(async {
        let client = arguments.caller.connect().await?.for_purpose("review");
        let decided = client.clear(arguments.subject, &arguments.purposes).await?;
        let is_flagged = decided.iter().any(|it| it.missing.iter().any(|word| word == "other"));
        // The decisions are logged and are told, even if the caller may not read the flags.
        let raised = if is_flagged { client.flags(arguments.subject).await.ok() } else { None };
        Ok((decided, raised.unwrap_or_default()))
    })?;
    if decided.is_empty() {
        output
            .line("the contractor has not consented to any purpose, so there is nothing to decide");
    }
    for decision in &decided {
        print_decision(decision, output);
    }
    if decided.iter().any(|it| it.missing.iter().any(|word| word == "risk")) {
        super::reread::suggest(arguments.subject, output);
    }
    flags::tell(&raised, output);
    output.json(&serde_json::json!({
        "submission": arguments.subject, "decisions": decided, "flags": raised.flags,
    }));
    let granted = !decided.is_empty() && decided.iter().all(|decision| decision.granted);
    Ok(ExitCode::from(if granted { 0 } else { super::output::REFUSED }))
}
