//! Flags on a submission: the warning to its contractor, what reviewers are shown, and `attestry waive`.

use std::process::ExitCode;

use attestry_api::clearance::flags::{DuplicateInfo, FlagsInfo};
use attestry_client::Client;
use attestry_platform::entropy::{OsEntropy, random_bytes};
use attestry_proof::{
    cose::Subject,
    payload::{
        Official, Payload,
        fields::{Salt, SubmissionId},
        flags::{Flag, WAIVER_CLAUSES},
        key_event::MemberRole,
        review::{Review, ReviewVerdict, ReviewedFinding},
        text::{Line, Passage},
    },
};
use attestry_sdk::{signing::preview::catalogue, submit::newest_about};
use attestry_terminal::plain;
use uuid::Uuid;

use super::{
    block_on,
    office::Signing,
    output::{Failure, Output},
    pin::Caller,
    register::{prompting, report_saved},
};

/// Which flags to waive.
#[derive(clap::Args)]
pub struct Arguments {
    /// Submission ID.
    subject: Uuid,
    #[command(flatten)]
    caller: Caller,
    /// A flag and the reason for waiving it: FLAG=REASON; may be repeated. Without it, the flags are
    /// listed and nothing is signed.
    #[arg(long = "flag", value_name = "FLAG=REASON")]
    flags: Vec<String>,
    #[command(flatten)]
    signing: Signing,
}

pub fn waive(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let waived: Vec<_> = arguments.flags.iter().map(|it| waived(it)).collect::<Result<_, _>>()?;
    let (subject, signing) = (arguments.subject, &arguments.signing);
    let object = block_on(async {
        let client = arguments.caller.connect().await?.for_purpose("legal");
        let flags = client.flags(subject).await?;
        tell(&flags, output);
        if waived.is_empty() {
            output.line(match flags.flags.iter().any(|it| it.blocks) {
                true => "nothing was waived; to waive a flag, add --flag FLAG=REASON",
                false => "no flag blocks this submission",
            });
            return Ok(serde_json::json!(flags));
        }
        let catalogue = catalogue(&client).await?;
        let envelope =
            signing.options(output)?.envelope(&catalogue, WAIVER_CLAUSES, MemberRole::Legal)?;
        let body = Review {
            subject: SubmissionId(subject),
            verdict: ReviewVerdict::Accepted,
            rests_on: newest_about(&client, subject).await?.leaves(),
            redaction_countersigned: false,
            accepted_findings: waived,
            reasons: Vec::new(),
        };
        let payload = Official::new(Salt(random_bytes(&OsEntropy)), envelope, body);
        let payload: Payload = payload.map_err(Failure::usage)?.into();
        let (out, about) = (signing.out.as_deref(), Subject::Submission(subject));
        let said = prompting(out, signing.yes, output)
            .sign_payload(&client, about, &payload, &catalogue)
            .await?;
        output.good(format_args!("waiver logged: entry {}", said.registered.index));
        let mut object = report_saved(&said, output);
        tell_outcome(&client, subject, &mut object, output).await?;
        Ok(object)
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}

fn waived(text: &str) -> Result<ReviewedFinding, Failure> {
    let unusable = |what: &str| Failure::usage(format!("--flag {text}: {what}"));
    let (flag, reason) =
        text.split_once('=').ok_or_else(|| unusable("use the format FLAG=REASON"))?;
    let flag = Flag::parse(flag.trim()).filter(|flag| flag.needs_waiver());
    let flag =
        flag.ok_or_else(|| unusable("no such flag can be waived; omit --flag to list them"))?;
    Ok(ReviewedFinding {
        finding: Line::new(flag.as_str()).map_err(|error| unusable(&error.to_string()))?,
        reason: Passage::new(reason.trim())
            .map_err(|error| unusable(&format!("the reason: {error}")))?,
    })
}

/// Lists the flags on a submission.
pub(super) fn tell(info: &FlagsInfo, output: &Output) {
    for flag in &info.flags {
        let mark = match (&flag.waiver, flag.blocks) {
            (Some(_), _) => "waived",
            (None, true) => "blocks clearance",
            (None, false) => "for the reviewer",
        };
        output.line(format_args!("! {} ({mark}): {}", plain(&flag.flag), plain(&flag.meaning)));
        for answer in &flag.answers {
            output.line(format_args!("    {}", plain(answer)));
        }
        for path in &flag.paths {
            output.line(format_args!("    file {}", plain(path)));
        }
        for other in &flag.others {
            output.line(format_args!("    also in submission {other}"));
        }
    }
    for flag in &info.corrected {
        output.line(format_args!(
            "! {} was raised by an answer that the contractor has replaced",
            plain(flag)
        ));
    }
}

/// Says whether a submission is cleared now, and if it was accepted and is not, why.
pub(super) async fn tell_outcome(
    client: &Client,
    subject: Uuid,
    object: &mut serde_json::Value,
    output: &Output,
) -> Result<(), Failure> {
    let now = client.submission(subject).await?;
    output.line(format_args!("  {subject} is {}", status(&now.state)));
    object["state"] = now.state.clone().into();
    object["cleared_for"] = now.cleared_for.into();
    if now.state == "reviewed" {
        let info = client.flags(subject).await?;
        for rule in &info.refused_by {
            output.line(format_args!("  ✗ {}", plain(rule)));
        }
        for flag in info.flags.iter().filter(|flag| flag.blocks) {
            output.line(format_args!("    {}: {}", plain(&flag.flag), plain(&flag.meaning)));
        }
        if info.refused_by.iter().any(|rule| rule.contains("residual risk")) {
            super::reread::suggest(subject, output);
        }
        object["obstacles"] = serde_json::json!(info);
    }
    Ok(())
}

/// A submission's state for people: `reviewed` is accepted work that is not cleared.
pub(super) fn status(state: &str) -> &str {
    if state == "reviewed" { "reviewed, not cleared" } else { state }
}

/// Lists the submissions outside a case that have its content.
pub(super) fn tell_duplicates(duplicates: &[DuplicateInfo], output: &Output) {
    for DuplicateInfo { submission, program, of, files, cleared } in duplicates {
        let (program, status) = (plain(program), if *cleared { "cleared" } else { "not cleared" });
        output.line(format_args!(
            "  duplicate: {submission} in {program} ({status}) has {files} of the files of {of}"
        ));
    }
    if !duplicates.is_empty() {
        output.line(
            "  A claim's quarantine or an erasure keeps a duplicate out of releases while its current version has the files. Erase them in a case too, or \
             unblock them with `attestry waive`.",
        );
    }
}
