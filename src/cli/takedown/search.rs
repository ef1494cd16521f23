//! `attestry search`: find submissions by what is sealed (legal officers).

use std::{path::PathBuf, process::ExitCode};

use attestry_api::legal::searches::{FoundInfo, SearchRequest};
use attestry_client::Client;
use attestry_proof::hash::Hash;
use uuid::Uuid;

use super::{
    super::{
        block_on,
        output::{Failure, Output},
        pin::Caller,
    },
    notice::sha256_of,
};

/// What is looked for; whatever is given has to fit.
#[derive(clap::Args)]
pub struct Arguments {
    /// Keywords that must all appear in attestation answers or file names.
    words: Vec<String>,
    /// A copy of one of the submission's files, or its SHA-256 hash. Only the hash is sent.
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
    /// Find everything this key submitted or downloaded in a release.
    #[arg(
        long,
        value_name = "THUMBPRINT",
        allow_hyphen_values = true,
        conflicts_with_all = ["words", "file", "case"]
    )]
    kept_by: Option<String>,
    /// A passage that appears in a file. This reads the content of every file.
    #[arg(long, value_name = "TEXT")]
    excerpt: Option<String>,
    /// Submission status, such as attested or cleared.
    #[arg(long)]
    state: Option<String>,
    /// Earliest submission date (UTC), such as 2026-03-01.
    #[arg(long, value_name = "DAY")]
    from: Option<String>,
    /// Latest submission date (UTC).
    #[arg(long, value_name = "DAY")]
    until: Option<String>,
    /// Record the search in this case.
    #[arg(long)]
    case: Option<Uuid>,
    /// Program to search. Default: your key's program.
    #[arg(long)]
    program: Option<String>,
    /// Purpose of the search: legal, case or audit. It is logged with each result.
    #[arg(long, default_value = "legal")]
    purpose: String,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let file = arguments.file.as_ref().map(|file| match file.to_str() {
        Some(text) if Hash::from_hex(text).is_some() => Ok(text.to_owned()),
        _ => sha256_of(file),
    });
    let words = arguments.words.join(" ");
    let request = SearchRequest {
        case: arguments.case,
        program: arguments.program.clone(),
        words: (!words.is_empty()).then_some(words),
        file: file.transpose()?,
        kept_by: arguments.kept_by.clone(),
        excerpt: arguments.excerpt.clone(),
        state: arguments.state.clone(),
        from: arguments.from.clone(),
        until: arguments.until.clone(),
        after: None,
    };
    let (found, _) = block_on(async {
        let client = arguments.caller.connect().await?.for_purpose(&arguments.purpose);
        find(&client, request, output).await
    })?;
    if found.is_empty() {
        output.line("nothing was found");
    }
    for FoundInfo { submission, program, state, .. } in &found {
        output.line(format_args!("{submission}  {state:<11}  in {program}"));
    }
    output.json(&serde_json::json!({ "found": found }));
    Ok(ExitCode::SUCCESS)
}

/// Everything that a search finds, page after page, and how many entries are not searched yet.
///
/// # Errors
/// A [`Failure`] unless the caller is a legal officer.
pub(super) async fn find(
    client: &Client,
    mut request: SearchRequest,
    output: &Output,
) -> Result<(Vec<FoundInfo>, u64), Failure> {
    let (mut all, mut unsearched) = (Vec::new(), 0);
    loop {
        let answer = client.search(&request).await?;
        all.extend(answer.found);
        unsearched = answer.unsearched.max(unsearched);
        if answer.unread > 0 {
            output.line(format_args!(
                "  the files of {} submissions could not be read",
                answer.unread
            ));
        }
        if unsearched > 0 && answer.next.is_none() {
            output.line(format_args!("  {unsearched} recent entries are not indexed yet"));
        }
        // A service that does not go on is not asked for ever.
        if answer.next.is_none() || answer.next == request.after {
            return Ok((all, unsearched));
        }
        request.after = answer.next;
    }
}
