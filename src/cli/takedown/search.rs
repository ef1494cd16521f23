//! `attestry search`: find submissions by what is sealed (legal officers).

use std::{
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_api::legal::searches::{
    ContentSearchAnswer, ContentSearchRequest, FoundInfo, FoundItemInfo, ReaderFailureInfo,
    SearchRequest,
};
use attestry_client::Client;
use attestry_proof::hash::Hash;
use attestry_scrub::Scanner;
use attestry_sdk::{
    scan::setup::{load_rules, with_pictures},
    selection::printable,
};
use attestry_service::intake::sketch::Sketch;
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
    /// Keywords that must all appear in attestation answers, file names or file contents; or a
    /// contractor's or an organization's name. OR separates alternatives, and quotation marks that
    /// reach the command enclose a phrase: '"Project Blue"'.
    words: Vec<String>,
    /// Find copies of this file, even if they were anonymized, edited or converted. Only its hash
    /// and a sketch of its text are sent.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["words", "file", "kept_by"])]
    like: Option<PathBuf>,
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
    /// Submission status, such as attested, cleared, withdrawn or held.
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
    let file = file.or_else(|| arguments.like.as_deref().map(sha256_of));
    let example = arguments.like.as_deref().map(sketch_of).transpose()?;
    let is_exact_only = example.as_ref().is_some_and(Vec::is_empty);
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
    let request = ContentSearchRequest::new(request, example);
    let all = block_on(async {
        let client = arguments.caller.connect().await?.for_purpose(&arguments.purpose);
        all_pages(&client, request).await
    })?;
    show(&all, &|_| Vec::new(), output);
    show_names(&all.names, output);
    if !arguments.words.is_empty() {
        output.line(
            "note: anonymized work no longer contains the client's name in its files. These keywords \
             were also looked for in the contractors' answers about their employer and clients. To \
             find copies of a document, use --like FILE.",
        );
    }
    if is_exact_only {
        output
            .line("the example has too little readable text; only exact copies were searched for");
    }
    output.json(&serde_json::json!({
        "found": all.search.found,
        "snippets": all.snippets,
        "other": all.other,
        "names": all.names,
        "unread": all.unread,
        "reader_failures": all.reader_failures,
        "unread_total": all.search.unread,
        "unsearched": all.search.unsearched,
        "exact_only": is_exact_only,
    }));
    Ok(ExitCode::SUCCESS)
}

fn sketch_of(file: &Path) -> Result<Vec<u64>, Failure> {
    let bytes = std::fs::read(file)
        .map_err(|error| Failure::usage(format!("{}: {error}", file.display())))?;
    let scanner = with_pictures(Scanner::new(load_rules(None)?));
    Ok(Sketch::of_file(&scanner, &file.to_string_lossy(), &bytes).marks().to_vec())
}

/// Every page of a search, as one.
pub(super) async fn all_pages(
    client: &Client,
    mut request: ContentSearchRequest,
) -> Result<ContentSearchAnswer, Failure> {
    let mut all = client.search_content(&request).await?;
    // A service that does not go on is not asked for ever.
    while all.search.next.is_some() && all.search.next != request.search.after {
        request.search.after = all.search.next.take();
        let page = client.search_content(&request).await?;
        all.search.found.extend(page.search.found);
        all.search.unread += page.search.unread;
        all.search.unsearched = all.search.unsearched.max(page.search.unsearched);
        all.search.next = page.search.next;
        all.snippets.extend(page.snippets);
        all.unread.extend(page.unread);
        all.reader_failures.extend(page.reader_failures);
        all.statuses.extend(page.statuses);
    }
    Ok(all)
}

pub(super) fn show_names(names: &attestry_api::legal::organizations::NameHints, output: &Output) {
    for (label, list) in [
        ("also searched for", &names.also_searched),
        ("similar or related names, not searched for", &names.suggestions),
    ] {
        if !list.is_empty() {
            output.line(printable(&format!("{label}: {}", list.join("; "))));
        }
    }
    for (label, count) in [
        ("whose contractor may not say who the end client is", names.undisclosed),
        ("that came without an answer about the end client", names.unanswered),
    ] {
        if count > 0 {
            output.line(format_args!("submissions {label}: {count}"));
        }
    }
}

fn show_failures(failures: &[ReaderFailureInfo], output: &Output) {
    if !failures.is_empty() {
        output.line("files that were not read (to try again: attestry reread ID):");
    }
    for ReaderFailureInfo { kind, id, path, reason } in failures {
        output.line(printable(&format!("  {id}  {kind}  {path}: {reason}")));
    }
}

pub(super) fn show(
    all: &ContentSearchAnswer,
    notes: &dyn Fn(Uuid) -> Vec<String>,
    output: &Output,
) {
    if all.search.found.is_empty() && all.other.total == 0 {
        output.line("nothing was found");
    }
    for FoundInfo { submission, program, state, .. } in &all.search.found {
        let state = all.statuses.get(submission).unwrap_or(state);
        output.line(format_args!("{submission}  {state:<11}  in {program}"));
        for note in notes(*submission) {
            output.line(format_args!("  {}", printable(&note)));
        }
        for snippet in all.snippets.iter().filter(|it| it.submission == *submission) {
            let (path, text) = (printable(&snippet.path), printable(&snippet.text));
            output.line(format_args!("  {path}: {text}"));
        }
    }
    for FoundItemInfo { kind, id, program, title, files, .. } in &all.other.found {
        let title = title.as_deref().map(|title| format!("  {}", printable(title)));
        output.line(format_args!("{id}  {kind:<11}  in {program}{}", title.unwrap_or_default()));
        files.iter().for_each(|path| output.line(format_args!("  {}", printable(path))));
    }
    let more = all.other.total.saturating_sub(all.other.found.len() as u64);
    if more > 0 {
        output.line(format_args!("further drafts and attachments that match: {more}"));
    }
    if all.other.unread > 0 {
        let count = all.other.unread;
        output.line(format_args!("drafts and attachments that could not be read in full: {count}"));
    }
    if all.search.unread > 0 {
        let count = all.search.unread;
        output.line(format_args!("submissions with files that could not be read in full: {count}"));
    }
    for unread in &all.unread {
        output.line(format_args!("  {}  files: {}", unread.submission, unread.files));
    }
    show_failures(&all.reader_failures, output);
    if all.search.unsearched > 0 {
        let count = all.search.unsearched;
        output.line(format_args!("entries that are not indexed yet: {count}"));
    }
}
