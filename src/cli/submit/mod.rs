//! `attestry submit`: list the files, search them, show what will be signed with the clause texts it names, sign
//! it, send it, keep the proofs, and verify them before anything is claimed.
//!
//! Everything signed is written to the output directory before it is sent. The same command with
//! the same `--out` continues where it was interrupted: nothing is signed twice, nothing that is
//! stored is sent again. A run that differs from what was signed there is refused.

mod ask;
mod files;
mod prepare;
mod reading;
mod resume;
mod search;
mod upload;

use std::{
    io::IsTerminal as _,
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_client::{Client, write};
use attestry_platform::{entropy::OsEntropy, keys::Signer as _};
use attestry_proof::{
    cose::{SignedStatement, key::encode_key_set},
    manifest::RequestPart,
    payload::{Payload, redaction_check::Originals},
    size::LeafIndex,
};
use attestry_service::registration::interview::{
    declare::{ScanFacts, with_originals},
    earlier::Newest,
    report::SearchReport,
};
use indicatif::{ProgressBar, ProgressStyle};
use uuid::Uuid;

use super::{
    answers::{self, Answers},
    block_on,
    held::require_verified,
    newest::newest_about,
    output::{Failure, Output},
    pin::Caller,
    scrub::{is_plan, record::Record},
    selection::{LeftOut, Selection},
};

pub(super) use self::{
    prepare::tool,
    reading::{Reading, catalogue, confirm, kept_texts},
};
pub use self::{
    prepare::{Prepared, sign},
    search::{SearchOptions, Searched},
};

/// What to submit.
#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    caller: Caller,
    /// The task request: a file or directory; may be repeated.
    #[arg(long, value_name = "PATH", required = true)]
    request: Vec<PathBuf>,
    /// Material that came with the task request: a file or directory; may be repeated.
    #[arg(long, value_name = "PATH")]
    reference: Vec<PathBuf>,
    /// How a result is graded: a file or directory; may be repeated.
    #[arg(long, value_name = "PATH")]
    rubric: Vec<PathBuf>,
    /// The deliverable: a file, directory or git repository; may be repeated.
    #[arg(long, value_name = "PATH", required = true, num_args = 1..)]
    deliverable: Vec<PathBuf>,
    #[command(flatten)]
    selection: Selection,
    /// File with your attestation answers; see docs/samples/answers.example.toml. Without it, you are
    /// asked, and your earlier answers about yourself and each employer are reused.
    #[arg(long, value_name = "FILE")]
    answers: Option<PathBuf>,
    /// Amend this submission of yours, for example after it was sent back. Each new statement
    /// supersedes the earlier one.
    #[arg(long, value_name = "SUBMISSION")]
    amend: Option<Uuid>,
    /// Directory for statements, payloads, clause texts and openings. Rerun the same command to
    /// resume after an interruption; use a new directory if files or answers changed.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// File of terms that must not appear in any file, in any spelling, separated by line breaks or
    /// commas; `#` starts a comment line. It is not uploaded.
    #[arg(long, value_name = "FILE")]
    deny_list: Option<PathBuf>,
    /// File of findings to keep, each with a reason, as saved from the HTML scan report.
    #[arg(long, value_name = "FILE")]
    accept: Option<PathBuf>,
    /// Keep all content that could not be scanned, giving this reason.
    #[arg(long, value_name = "TEXT")]
    unread_because: Option<String>,
    /// Sign without prompting. Statements and clause texts are still printed; with --json, the
    /// output gives their file paths under --out instead.
    #[arg(long)]
    yes: bool,
}

/// What a submission needs besides a client.
#[derive(Debug)]
pub struct Submission<'a> {
    /// What was asked for.
    pub request: &'a [PathBuf],
    /// What answered it.
    pub deliverable: &'a [PathBuf],
    /// Answers.
    pub answers: &'a Answers,
    /// Output directory.
    pub out: &'a Path,
    /// What is stated anew about a submission of one's own; `None` for a new one.
    pub amends: Option<&'a Newest>,
    /// How the files are searched before anything is signed.
    pub search: SearchOptions<'a>,
    /// Whether what is in the way is counted only, and not shown.
    pub quiet: bool,
}

/// A [`Submission`] whose task request may have parts, and whose answers may still have to be asked for.
struct Job<'a> {
    /// Paths of the task request. Those of a part are listed in its folder.
    request: Vec<(Option<RequestPart>, &'a [PathBuf])>,
    deliverable: &'a [PathBuf],
    answers: Option<&'a Answers>,
    out: &'a Path,
    amends: Option<&'a Newest>,
    search: SearchOptions<'a>,
    quiet: bool,
    /// Whether to sign without asking.
    yes: bool,
}

impl<'a> From<&Submission<'a>> for Job<'a> {
    fn from(submission: &Submission<'a>) -> Self {
        let Submission { request, deliverable, answers, out, amends, search, quiet } = *submission;
        let (request, answers) = (vec![(None, request)], Some(answers));
        Self { request, deliverable, answers, out, amends, search, quiet, yes: false }
    }
}

impl Arguments {
    /// With only `--request` and `--answers`, the files are listed under their own names.
    fn request_parts(&self) -> Vec<(Option<RequestPart>, &[PathBuf])> {
        let has_parts =
            self.answers.is_none() || !self.reference.is_empty() || !self.rubric.is_empty();
        let parts = [
            (has_parts.then_some(RequestPart::Prompt), &self.request[..]),
            (Some(RequestPart::Reference), &self.reference[..]),
            (Some(RequestPart::Rubric), &self.rubric[..]),
        ];
        parts.into_iter().filter(|(_, paths)| !paths.is_empty()).collect()
    }
}

/// A statement that is in the log.
#[derive(Clone, Debug, serde::Serialize)]
pub struct Submitted {
    /// Kind of statement.
    pub kind: String,
    /// Its position.
    pub index: u64,
    /// SHA-256 of its payload, hex.
    pub payload: String,
    /// The payload.
    pub payload_file: PathBuf,
    /// The transparent statement.
    pub file: PathBuf,
}

pub fn run(arguments: Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let answers = arguments.answers.as_deref().map(answers::read).transpose()?;
    let (yes, mut left_out) = (arguments.yes, LeftOut::default());
    let (prepared, submitted, policy) = block_on(async {
        let client = arguments.caller.connect().await?;
        let amends = match arguments.amend {
            Some(id) => Some(newest_about(&client, id).await?),
            None => None,
        };
        let submission = Job {
            request: arguments.request_parts(),
            deliverable: &arguments.deliverable,
            answers: answers.as_ref(),
            yes,
            out: &arguments.out,
            amends: amends.as_ref(),
            search: SearchOptions {
                deny_list: arguments.deny_list.as_deref(),
                accept: arguments.accept.as_deref(),
                unread: arguments.unread_because.as_deref(),
            },
            quiet: output.is_json(),
        };
        let selected = (&arguments.selection, &mut left_out);
        let prepared = prepare_selected(&client, &submission, selected, output, |reading| {
            reading.show(yes, output);
            confirm(yes)
        })
        .await?;
        let submitted = send(&client, &arguments.out, &prepared, output).await?;
        Ok((prepared, submitted, client.pin()?.path().to_owned()))
    })?;
    let id = prepared.id;
    let texts = kept_texts(prepared.statements.iter().map(|(_, payload)| payload), &arguments.out);
    output.good(format_args!("submission {id} is in the log"));
    output.line(format_args!(
        "  {} statements verified and saved with their receipts and proofs in {}",
        submitted.len(),
        arguments.out.display()
    ));
    output.line(format_args!(
        "  verify them offline with: attestry verify {} --trust {}",
        arguments.out.display(),
        policy.display()
    ));
    output.json(&serde_json::json!({
        "submission": id, "statements": submitted, "texts": texts, "out": arguments.out,
        "left_out": left_out,
    }));
    Ok(ExitCode::SUCCESS)
}

/// Searches, hashes, shows and signs; or takes up what an earlier run signed.
pub async fn prepare(
    client: &Client,
    submission: &Submission<'_>,
    output: &Output,
    confirm: impl FnOnce(&Reading<'_>) -> Result<(), Failure>,
) -> Result<Prepared, Failure> {
    let selected = (&Selection::default(), &mut LeftOut::default());
    prepare_selected(client, &submission.into(), selected, output, confirm).await
}

async fn prepare_selected(
    client: &Client,
    submission: &Job<'_>,
    (selection, left_out): (&Selection, &mut LeftOut),
    output: &Output,
    confirm: impl FnOnce(&Reading<'_>) -> Result<(), Failure>,
) -> Result<Prepared, Failure> {
    let issuer = client.signer()?.public_key().thumbprint();
    let earlier = Prepared::read(submission, issuer, client.origin())?;
    let catalogue = catalogue(client).await?;
    let rules = crate::cli::submit::search::scan_rules(client).await?;
    let found = prepare::find(submission, selection, left_out)?;
    selection.show(left_out, output);
    if let Some(plan) = found.iter().flatten().find(|file| is_plan(&file.path)) {
        return Err(Failure::usage(format!(
            "{} is an anonymization plan, which holds the original values; move it out of the submission",
            plan.path.display()
        )));
    }
    let record =
        Record::of_files(found.iter().flatten().map(|file| (file.path.as_path(), file.size)));
    let answers = submission.answers.map(|it| it.clone().with_removals(&record.done.removed));
    let submission =
        &Job { answers: answers.as_ref(), request: submission.request.clone(), ..*submission };
    let rules = (rules, &record.kept);
    if let Some((mut signed, manifests)) = earlier {
        let progress = progress(output, "hashing");
        let sides = prepare::hash(&found, &OsEntropy, &progress)?;
        progress.finish_and_clear();
        let resumed = resume::Resumed::read(client, submission, &signed).await?;
        resumed.require_unchanged((&manifests, &sides), &catalogue)?;
        resumed.require_current()?;
        if answers.is_some() {
            let searched = search::search(submission, &found, rules, None, output)?;
            resumed.require_accepted(&searched.accepted)?;
        }
        output.line(format_args!("resuming submission {}: nothing is signed again", signed.id));
        signed.sources.extend(sides.into_iter().flat_map(|side| side.sources));
        return Ok(signed);
    }
    client.require_clock()?;
    let claimed = record.covers_all_files.then_some(Originals::NotUploaded);
    let originals = submission.amends.map_or(claimed, |newest| newest.next_originals(claimed));
    let mut asking = None;
    let drafted = if let Some(answers) = &answers {
        let searched = search::search(submission, &found, rules, None, output)?;
        let (known, progress) = ((&catalogue, &searched), progress(output, "hashing"));
        prepare::draft(submission, &found, known, &OsEntropy, &progress, |context, sides, salt| {
            with_originals(answers.statements(context, sides, salt)?, originals)
        })?
    } else {
        let asking = asking.insert(ask::Asking::begin(client, &catalogue).await?);
        let searched = search::search(submission, &found, rules, asking.party(), output)?;
        let checked = asking.finish(&catalogue)?;
        let report = SearchReport::parse(searched.report()).map_err(Failure::usage)?;
        let facts = ScanFacts {
            removed: record.done.removed.clone(),
            channels: report.channels(&Vec::from_iter(record.done.cleaned.iter().copied())),
        };
        let (known, progress) = ((&catalogue, &searched), progress(output, "hashing"));
        prepare::draft(submission, &found, known, &OsEntropy, &progress, |context, sides, salt| {
            let payloads = asking.interview.statements((&checked, &facts), context, sides, salt)?;
            with_originals(payloads, originals)
        })?
    };
    drafted.refuse_banned(client).await?;
    let reading = Reading::new(&drafted.payloads, &catalogue)?.in_program_of(client).await;
    match asking {
        Some(asking) => asking.confirm(&reading, &found, (submission.yes, output))?,
        None => confirm(&reading)?,
    }
    reading.keep_texts(submission.out)?;
    drafted.sign(client.signer()?, client.origin(), submission.out)
}

/// Sends files and statements, writes what proves them, and verifies that it does.
pub async fn finish(
    client: &Client,
    submission: &Submission<'_>,
    prepared: &Prepared,
    output: &Output,
) -> Result<Vec<Submitted>, Failure> {
    send(client, submission.out, prepared, output).await
}

/// Sends files and statements; returns the position of each statement.
pub(super) async fn deliver(
    client: &Client,
    prepared: &Prepared,
    output: &Output,
) -> Result<Vec<u64>, Failure> {
    let progress = progress(output, "sending");
    upload::send(client, prepared.id, &prepared.sources, &progress).await?;
    progress.finish_and_clear();
    for (commitment, openings) in &prepared.manifests {
        client.put_manifest(prepared.id, *commitment, *openings).await?;
    }
    let mut statements = Vec::with_capacity(prepared.statements.len());
    for (statement, payload) in &prepared.statements {
        statements.push(super::facts::for_registration(client.signer()?, statement, payload)?);
    }
    Ok(client.register_attestations(&statements).await?.iter().map(|it| it.index).collect())
}

async fn send(
    client: &Client,
    out: &Path,
    prepared: &Prepared,
    output: &Output,
) -> Result<Vec<Submitted>, Failure> {
    let places = deliver(client, prepared, output).await?;
    let mut submitted = Vec::with_capacity(places.len());
    for ((statement, payload), index) in prepared.statements.iter().zip(places) {
        let kind = payload.kind().as_str().to_owned();
        let file = keep_statement(client, LeafIndex(index), &kind, statement, out).await?;
        let payload = statement.payload_digest().to_hex();
        let payload_file = out.join("payloads").join(format!("{payload}.json"));
        submitted.push(Submitted { kind, index, payload, payload_file, file });
    }
    let mut held = write_context(client, out).await?;
    held.extend(submitted.iter().flat_map(|one| [one.file.clone(), one.payload_file.clone()]));
    held.extend(prepared.openings(out));
    require_verified(held, client.pin()?)?;
    Ok(submitted)
}

/// Fetches the transparent statement of what was sent and writes it below `out`; answers where.
pub(super) async fn keep_statement(
    client: &Client,
    index: LeafIndex,
    kind: &str,
    sent: &SignedStatement,
    out: &Path,
) -> Result<PathBuf, Failure> {
    let bytes = fetch(client, index, Some(sent)).await?;
    let file = statement_path(out, index, kind);
    write(&file, &bytes)?;
    Ok(file)
}

fn statement_path(out: &Path, LeafIndex(index): LeafIndex, kind: &str) -> PathBuf {
    out.join("statements").join(format!("{index:08}-{kind}.cose"))
}

/// Fetches a transparent statement and checks that it is the one that was sent.
async fn fetch(
    client: &Client,
    index: LeafIndex,
    sent: Option<&SignedStatement>,
) -> Result<Vec<u8>, Failure> {
    let bytes = client.transparent_statement(index).await?;
    let (received, _) = SignedStatement::parse(&bytes).map_err(|error| {
        Failure::service(format!("the service returned a malformed statement: {error}"))
    })?;
    if sent.is_some_and(|sent| sent.entry_bytes() != received.entry_bytes()) {
        return Err(Failure::service(format!(
            "the statement at entry {index} is not the one that was sent"
        )));
    }
    Ok(bytes)
}

/// Adds what an offline verifier derives the keys from: genesis, the enrolment of the caller's key,
/// and a key set. Answers with the files of statements and payloads.
pub async fn write_context(client: &Client, out: &Path) -> Result<Vec<PathBuf>, Failure> {
    let own = client.signer()?.public_key();
    let enrolled =
        client.keys().await?.into_iter().find(|key| key.thumbprint == own.thumbprint().to_string());
    let enrolled = enrolled.map(|key| (key.enrolled_index, "key-enrolled"));
    let mut keys = vec![own];
    let mut written = Vec::new();
    let lineage = client.pin().map(|pin| pin.policy().lineage().clone()).unwrap_or_default();
    // A pin also keeps the successions that a later restore lost.
    let kept = lineage.successions().iter().filter(|it| !lineage.is_lost(it.new_origin(), it.size));
    let context = [(0, "genesis"), (1, "policy")].into_iter().chain(enrolled);
    for (index, kind) in context.chain(kept.map(|it| (it.size, "genesis"))).collect::<Vec<_>>() {
        let bytes = fetch(client, LeafIndex(index), None).await?;
        let (statement, _) = SignedStatement::parse(&bytes).map_err(Failure::service)?;
        let digest = statement.payload_digest();
        let payload = client.public_payload(digest).await?;
        if let Ok(Payload::Genesis(genesis)) = Payload::parse(&payload, false)
            && (index == 0 || genesis.succeeds().is_some_and(|it| it.new_keys().is_some()))
        {
            keys.push(genesis.body().service_key.public_key.0);
            keys.push(genesis.body().receipt_key.public_key.0);
        }
        let file = statement_path(out, LeafIndex(index), kind);
        write(&file, &bytes)?;
        let payload_file = out.join("payloads").join(format!("{digest}.json"));
        write(&payload_file, &payload)?;
        written.extend([file, payload_file]);
    }
    write(&out.join("keys.cbor"), &encode_key_set(&keys))?;
    Ok(written)
}

fn progress(output: &Output, what: &'static str) -> ProgressBar {
    if output.is_json() || !std::io::stderr().is_terminal() {
        return ProgressBar::hidden();
    }
    let style = ProgressStyle::with_template(
        "{msg:>8} [{bar:32}] {bytes}/{total_bytes}  {bytes_per_sec}  {eta}",
    );
    let bar = ProgressBar::new(0).with_message(what);
    match style {
        Ok(style) => bar.with_style(style.progress_chars("=> ")),
        Err(_) => bar,
    }
}

/// Id of a new submission: random, so that it says nothing.
fn new_id(entropy: &dyn attestry_platform::entropy::Entropy) -> Uuid {
    attestry_platform::entropy::random_uuid(entropy)
}
