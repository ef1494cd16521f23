//! `attestry status`: where a submission stands.

use std::process::ExitCode;

use attestry_api::intake::submissions::SubmissionShown;
use attestry_platform::keys::Signer as _;
use attestry_terminal::shell_word;
use uuid::Uuid;

use super::{
    block_on,
    new_file::NewFile,
    output::{Failure, Output},
    pin::Caller,
};

/// Which submission.
#[derive(clap::Args)]
pub struct Arguments {
    /// Submission ID.
    submission: Uuid,
    /// Write a signed, dated proof of its public status to this file, which must not exist. Anyone can verify it offline.
    #[arg(long, value_name = "FILE")]
    proof: Option<std::path::PathBuf>,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    if let Some(path) = &arguments.proof {
        return prove(arguments, path, output);
    }
    let (shown, flags) = block_on(async {
        let (client, id) = (arguments.caller.connect().await?, arguments.submission);
        let shown: SubmissionShown =
            client.get_signed(&format!("/api/v1/submissions/{id}")).await?;
        // Anyone else's look at the flags would be logged. Locked or erased work has none to show.
        let is_own =
            shown.submission.owner == client.signer()?.public_key().thumbprint().to_string();
        let is_locked =
            ["quarantined", "held", "lost", "erasing", "erased"].contains(&shown.current_status());
        let flags = if is_own && !is_locked && !output.is_json() {
            client.flags(id).await.ok()
        } else {
            None
        };
        Ok((shown, flags))
    })?;
    let found = &shown.submission;
    let status = shown.current_status();
    output.line(format_args!("submission {}: {status}", found.id));
    // A new hold is in force before the decisions that end the clearance.
    let cleared_for = if status == "held" { &Vec::new() } else { &found.cleared_for };
    for (label, values) in [
        ("also", &shown.further_statuses),
        ("cleared for", cleared_for),
        ("missing", &found.missing),
    ] {
        if !values.is_empty()
            && (label != "missing" || !["lost", "erasing", "erased", "withdrawn"].contains(&status))
        {
            output.line(format_args!("  {label}: {}", values.join(", ")));
        }
    }
    if status == "lost" {
        output.line("  the service was restored from a backup that does not have it; it is recalled, and can be submitted again unless it was taken down");
    }
    if status == "reviewed" {
        output
            .line("  accepted, but not cleared for any purpose; its page in the browser says why");
    }
    flags.iter().for_each(|it| super::flags::tell(it, output));
    for rule in flags.iter().flat_map(|it| &it.refused_by) {
        output.line(format_args!("  ✗ {}", attestry_terminal::plain(rule)));
    }
    output.json(&shown);
    Ok(ExitCode::SUCCESS)
}

fn prove(
    arguments: &Arguments,
    path: &std::path::Path,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let file = NewFile::at(path)?;
    let (proof, policy) = block_on(async {
        let client = arguments.caller.connect().await?;
        file.write(&client.status_proof(arguments.submission).await?)?;
        let proof = super::monitor::proofs::verified(file.temporary_path(), &client)?;
        Ok((proof, client.pin()?.path().to_owned()))
    })?;
    if proof.submission.0 != arguments.submission {
        return Err(Failure::service("the service sent a proof for another submission"));
    }
    file.keep()?;
    output.good(format_args!("{}: {}", path.display(), proof.description()));
    output.line(format_args!(
        "  verify it anywhere with: attestry verify {} --trust {}",
        shell_word(path),
        shell_word(policy)
    ));
    output.json(&attestry_verify::StatusProofReport { file: path.display().to_string(), ..proof });
    Ok(ExitCode::SUCCESS)
}
