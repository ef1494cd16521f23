//! `attestry custody`: every statement about a submission, case or hold, in order, and any gap between them.

use std::{path::PathBuf, process::ExitCode};

use attestry_api::{
    intake::submissions::{CustodyInfo, RecordInfo, SubmissionInfo},
    releases::uses::{UseInfo, names_grader},
    transparency::timestamps::TimeStampInfo,
};
use attestry_client::{Client, write};
use attestry_export::{
    TimeBound,
    page::custody_page,
    timeline::{event_name, timeline_file},
};
use attestry_proof::{
    cose::Subject,
    custody::{CustodyEvent, CustodyRecord, to_csv},
    payload::{StatementKind, redaction_check::Originals},
};
use attestry_service::kernel::own_ids::is_own_id;
use uuid::Uuid;

use super::{
    block_on, originals,
    output::{Failure, Output},
    pin::Caller,
};

/// About what.
#[derive(clap::Args)]
pub struct Arguments {
    /// ID of a submission, or of a portal draft, case or legal hold that you handle.
    subject: Uuid,
    #[command(flatten)]
    caller: Caller,
    /// For a submission that was a portal draft: show the chain of the draft's original files.
    #[arg(long)]
    originals: bool,
    /// Show every line of every payload.
    #[arg(long)]
    full: bool,
    /// Write the chain of custody as an HTML page with a diagram.
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
    /// Write the chain of custody as CSV (RFC 4180).
    #[arg(long, value_name = "FILE")]
    csv: Option<PathBuf>,
    /// Write only the diagram (SVG).
    #[arg(long, value_name = "FILE")]
    svg: Option<PathBuf>,
    /// Purpose of accessing another member's submission: review, legal, audit, support or case. It
    /// is logged.
    #[arg(long)]
    purpose: Option<String>,
}

/// The submission, unless the chain is of something else; the state of a draft's originals; and the events.
type Chain = (Option<SubmissionInfo>, Option<originals::State>, Vec<CustodyInfo>);

async fn fetch(arguments: &Arguments) -> Result<(Chain, Vec<RecordInfo>, Vec<UseInfo>), Failure> {
    let client = arguments.caller.connect().await?;
    let client = match &arguments.purpose {
        Some(purpose) => client.for_purpose(purpose),
        None => client,
    };
    let chain = fetch_chain(&client, arguments).await?;
    if chain.0.is_none() {
        return Ok((chain, Vec::new(), Vec::new()));
    }
    let records = client.typed_records(arguments.subject).await?;
    Ok((chain, records, fetch_graders(&client, arguments.subject).await?))
}

/// The judges and experts that consumers named as recipients, if the caller may see reported uses.
async fn fetch_graders(client: &Client, submission: Uuid) -> Result<Vec<UseInfo>, Failure> {
    let mut uses = match client.lineage(submission).await {
        Ok(lineage) => lineage.uses,
        Err(failure) if failure.status().is_some_and(|it| [403, 404].contains(&it.as_u16())) => {
            Vec::new()
        }
        Err(failure) => return Err(failure),
    };
    uses.retain(|it| names_grader(&it.kind, &it.run, &it.model));
    Ok(uses)
}

async fn fetch_chain(client: &Client, arguments: &Arguments) -> Result<Chain, Failure> {
    let id = arguments.subject;
    if is_own_id(id) {
        return Ok((None, None, client.custody(id).await?));
    }
    let purpose = arguments.purpose.as_deref().unwrap_or("legal");
    if arguments.originals {
        let events = client.originals_custody(id).await?;
        return Ok((None, originals::state(client, id, purpose).await?, events));
    }
    match client.submission(id).await {
        Ok(submission) => {
            let events = client.custody(id).await?;
            if arguments.purpose.is_none() {
                return Ok((Some(submission), None, events));
            }
            Ok((Some(submission), originals::state(client, id, purpose).await?, events))
        }
        // It may be a draft that is not signed yet.
        Err(failure) if failure.status().is_some_and(|it| it.as_u16() == 404) => {
            let events = client.originals_custody(id).await.map_err(|_| failure)?;
            Ok((None, originals::state(client, id, purpose).await?, events))
        }
        Err(failure) => Err(failure),
    }
}

pub fn run(arguments: Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let ((submission, draft, events), records, graders) = block_on(fetch(&arguments))?;
    let record = recorded(arguments.subject, &events);
    let gaps = record.gaps();
    written(&arguments, &record, &time_bounds(&events))?;
    let mut told = serde_json::json!({ "events": events, "gaps": gaps });
    match &submission {
        Some(submission) => {
            introduce(submission, output);
            told["submission"] = serde_json::json!(submission);
        }
        None => {
            let matter = if is_own_id(arguments.subject) { matter(&events) } else { "draft" };
            output.heading(format_args!("{matter} {}", arguments.subject));
            told[matter] = serde_json::json!(arguments.subject);
        }
    }
    // The chain cannot tell this: holds have chains of their own, and routine destruction is not logged.
    if let Some(state) = draft {
        let hold = if state.held { "in force" } else { "none" };
        output.line(format_args!("  legal hold now: {hold}"));
        output.line(format_args!(
            "  the draft's original files now: {}{}",
            if state.stored { "stored" } else { "not stored" },
            if submission.is_some() { "; --originals shows their chain" } else { "" }
        ));
        told["originals"] = serde_json::json!(state);
    }
    output.line("");
    for (event, named) in events.iter().zip(&record.events) {
        let kind = if event.kind.is_some() { event_name(named) } else { "(payload erased)" };
        output.line(format_args!("● entry {:<8} {}  {kind}", event.index, event.logged_at));
        output.line(format_args!(
            "│   signed by {}  at {} by the signer's clock",
            event.issuer, event.issued_at
        ));
        if let Some(time) = &event.time {
            let TimeStampInfo { existed_by, authority, .. } = time;
            output.line(format_args!("│   existed by {existed_by}, according to {authority}"));
        }
        output.line(format_args!("│   leaf {}", event.leaf_hash));
        let lines = event.summary.iter().flatten();
        for (label, value) in lines.filter(|(label, _)| arguments.full || label == Originals::LABEL)
        {
            output.line(format_args!("│     {label:<28}  {value}"));
        }
    }
    match gaps.is_empty() {
        true => {
            output.line(format_args!("\n{} events, each linked to the previous one", events.len()))
        }
        false => output.line(format_args!("\nnot linked to the previous event: entries {gaps:?}")),
    }
    if !records.is_empty() {
        show_records(&records, output);
        told["records"] = serde_json::json!(records);
    }
    if !graders.is_empty() {
        output.line("\nJudges and experts that consumers named as recipients:");
        for used in &graders {
            output.line(format_args!("  {}", attestry_terminal::describe_use(used)));
        }
        told["graders"] = serde_json::json!(graders);
    }
    output.json(&told);
    Ok(ExitCode::from(if gaps.is_empty() { 0 } else { super::output::REFUSED }))
}

fn show_records(records: &[RecordInfo], output: &Output) {
    output.line("\nTyped records, which are not linked into the chain:");
    for record in records {
        output.line(format_args!("● entry {:<8} {}", record.index, record.logged_at));
        for (label, value) in &record.summary {
            output.line(format_args!("│     {label:<28}  {value}"));
        }
    }
}

fn introduce(submission: &SubmissionInfo, output: &Output) {
    output.heading(format_args!("submission {}", submission.id));
    output.line(format_args!(
        "  created by {} at entry {}",
        submission.owner, submission.opened_index
    ));
    for manifest in &submission.manifests {
        let noun = if manifest.files == 1 { "file" } else { "files" };
        output.line(format_args!(
            "  {:<11} {} {noun}, {} bytes",
            manifest.role, manifest.files, manifest.bytes
        ));
    }
    if submission.withdrawn {
        output.line("  all consent was withdrawn");
    }
}

/// What it is that is no submission: a hold begins with the statement of that name.
fn matter(events: &[CustodyInfo]) -> &'static str {
    let first = events.first().and_then(|event| event.kind.as_deref());
    if first == Some(StatementKind::Hold.as_str()) { "hold" } else { "case" }
}

/// The chain as a record.
fn recorded(subject: Uuid, events: &[CustodyInfo]) -> CustodyRecord {
    let events: Vec<CustodyEvent> = events.iter().map(event).collect();
    let size = events.last().map_or(0, |event| event.index + 1);
    CustodyRecord::new(Subject::Submission(subject).uri(), size, events)
}

/// Writes what was asked for beside the text.
fn written(
    arguments: &Arguments,
    record: &CustodyRecord,
    bounds: &[TimeBound],
) -> Result<(), Failure> {
    if let Some(file) = &arguments.html {
        write(file, custody_page(record, bounds).as_bytes())?;
    }
    if let Some(file) = &arguments.csv {
        write(file, &to_csv(record))?;
    }
    if let Some(file) = &arguments.svg {
        write(file, timeline_file(&record.events, &record.gaps()).as_bytes())?;
    }
    Ok(())
}

/// The time stamps that cover events, each once.
fn time_bounds(events: &[CustodyInfo]) -> Vec<TimeBound> {
    let bounds = events.iter().filter_map(|event| {
        let TimeStampInfo { size, existed_by, authority } = event.time.clone()?;
        Some(TimeBound { size, existed_by: existed_by.parse().ok()?, authority })
    });
    let mut bounds: Vec<TimeBound> = bounds.collect();
    bounds.dedup();
    bounds
}

/// The event of a chain. What is not shown is still called by its kind.
fn event(info: &CustodyInfo) -> CustodyEvent {
    let event = info.kind.clone().unwrap_or_else(|| info.record.event.clone());
    CustodyEvent { event, ..info.record.clone() }
}
