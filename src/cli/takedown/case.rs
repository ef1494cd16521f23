//! `attestry case`: what legal officers see of takedown cases, and what they decide. What is for those who
//! submitted the content is in [`own`].

use std::{collections::BTreeSet, fmt::Write as _, path::PathBuf, process::ExitCode};

use attestry_api::legal::cases::{CaseDetails, CaseInfo, CaseShown, OpenCaseRequest};
use attestry_api::legal::matters::{CaseListed, LetterRequest};
use attestry_api::releases::uses::{Inclusion, UseDetails};
use attestry_client::Client;
use attestry_proof::payload::{
    case::CaseState,
    fields::{Date, Digest, KeyId},
    text::{Name, Passage},
};
use attestry_sdk::{
    signing::preview::catalogue,
    statements::{StepDecision, case_approval, next_step},
};
use attestry_terminal::{describe_use, plain};
use uuid::Uuid;

use super::{
    super::{
        block_on,
        office::Signing,
        output::{Failure, Output},
        pin::Caller,
    },
    attached, extend, matter, messages, own, read, recipients, register, reply, state,
};

/// What to do with cases.
#[derive(clap::Subcommand)]
pub enum Command {
    /// List the cases in your program.
    List(Caller),
    /// Show a case: its notice, affected content, deadlines and available steps.
    Show(ShowArguments),
    /// List the messages about a case and their delivery status.
    Messages(messages::Arguments),
    /// Open a case for a notice or order that arrived by e-mail, post or other means.
    Open(OpenArguments),
    /// Attach a letter, the claimant's samples or internal documents to a case.
    Attach(matter::AttachArguments),
    /// Find the submissions that a case's letter and samples point to.
    Matches(ShowArguments),
    /// Show who read, received or used a case's content, and who has confirmed its deletion.
    Exposure(ShowArguments),
    /// Follow an erasure until it ends; exits with 1 if anything listed is not erased.
    Wait(ShowArguments),
    /// Download the certificate of a case's erasure or lasting quarantine.
    Certificate(matter::CertificateArguments),
    /// Set a case's owner, and the claimant's address and deadline.
    Edit(reply::EditArguments),
    /// Describe a submission for the claimant, or add a private note on it.
    Describe(reply::DescribeArguments),
    /// Show, change or preview the reply to the claimant.
    Reply(reply::ReplyArguments),
    /// Record that you sent the claimant an acknowledgment, the decision or a reply.
    Sent(reply::SentArguments),
    /// Move a case to its next state.
    Step(StepArguments),
    /// Approve the erasure in an upheld case, as the second legal officer.
    Approve(ApproveArguments),
    /// Download an attachment of a case.
    File(attached::Arguments),
    /// Extend a deadline once, where the law allows it.
    Extend(extend::Arguments),
    /// Escalate a recipient who has not confirmed deletion.
    Escalate(recipients::EscalateArguments),
    /// Show the cases about your submission: their status, reasons and counter-notice options.
    About(own::AboutArguments),
    /// File a signed counter-notice in a case about your submission.
    Object(own::ObjectArguments),
}

/// Which case.
#[derive(clap::Args)]
pub struct ShowArguments {
    /// Case ID.
    pub(super) case: Uuid,
    #[command(flatten)]
    pub(super) caller: Caller,
}

/// What came.
#[derive(clap::Args)]
pub struct OpenArguments {
    /// The ground, by its name in takedown.toml.
    #[arg(long)]
    ground: String,
    /// Text file with the notice as received.
    #[arg(long, value_name = "FILE", required_unless_present = "letter")]
    received: Option<PathBuf>,
    /// The claimant's name, with --letter in place of --received.
    #[arg(
        long,
        value_name = "NAME",
        required_unless_present = "received",
        conflicts_with = "received"
    )]
    claimant: Option<String>,
    /// The organization that the claimant writes for. The certificate names it.
    #[arg(long, value_name = "NAME", conflicts_with = "received")]
    organization: Option<String>,
    #[command(flatten)]
    documents: matter::Documents,
    /// How it arrived: letter, e-mail, telephone, in-person or other.
    #[arg(long)]
    means: Option<String>,
    /// Date of receipt, such as 2026-03-01. Deadlines run from this date. Default: today.
    #[arg(long, value_name = "DAY")]
    arrived: Option<String>,
    #[command(flatten)]
    caller: Caller,
}

/// A step.
#[derive(clap::Args)]
pub struct StepArguments {
    /// Case ID.
    case: Uuid,
    /// The new state; `attestry case show` lists the options.
    to: String,
    /// Reason code from takedown.toml.
    #[arg(long, value_name = "CODE")]
    reason: String,
    /// Text that the notified parties can read: a statement of reasons, a question or an answer.
    #[arg(long, value_name = "TEXT")]
    because: Option<String>,
    /// Set the affected content: SUBMISSION, or SUBMISSION:SHA256 for one of its files; may be
    /// repeated. Default: unchanged.
    #[arg(long = "concerns", value_name = "WHAT")]
    concerns: Vec<String>,
    /// Leave out a source or version that would be added to the listed files: SUBMISSION:SHA256; may be repeated.
    #[arg(long = "omit", value_name = "WHAT", requires = "concerns")]
    omitted: Vec<String>,
    /// Add every submission of this key's holder, under any of their keys, to the affected content;
    /// may be repeated.
    #[arg(long = "person", value_name = "THUMBPRINT", allow_hyphen_values = true)]
    people: Vec<String>,
    /// SHA-256 hash of evidence that is stored elsewhere; may be repeated.
    #[arg(long = "evidence", value_name = "SHA256")]
    evidence: Vec<String>,
    /// For a step to countered: the date on which the counter-notice was received, such as
    /// 2026-03-01. Its deadlines run from this date. Default: today.
    #[arg(long, value_name = "DAY")]
    arrived: Option<String>,
    /// Change the ground of the case.
    #[arg(long)]
    ground: Option<String>,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    signing: Signing,
}

/// An agreement.
#[derive(clap::Args)]
pub struct ApproveArguments {
    /// Case ID.
    case: Uuid,
    /// Optional comment.
    #[arg(long)]
    note: Option<String>,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    signing: Signing,
}

pub fn run(command: Command, output: &Output) -> Result<ExitCode, Failure> {
    match command {
        Command::List(caller) => list(&caller, output),
        Command::Show(arguments) => show(&arguments, output),
        Command::Messages(arguments) => messages::run(&arguments, output),
        Command::Open(arguments) => open(&arguments, output),
        Command::Attach(arguments) => matter::attach(&arguments, output),
        Command::Matches(arguments) => matter::matches(&arguments, output),
        Command::Wait(arguments) => super::progress::wait(&arguments, output),
        Command::Exposure(arguments) => matter::exposure(&arguments, output),
        Command::Certificate(arguments) => matter::certificate(&arguments, output),
        Command::Edit(arguments) => reply::edit(arguments, output),
        Command::Describe(arguments) => reply::describe(arguments, output),
        Command::Reply(arguments) => reply::reply(&arguments, output),
        Command::Sent(arguments) => reply::sent(arguments, output),
        Command::Step(arguments) => step(&arguments, output),
        Command::Approve(arguments) => approve(&arguments, output),
        Command::File(arguments) => attached::run(&arguments, output),
        Command::Extend(arguments) => extend::run(&arguments, output),
        Command::Escalate(arguments) => recipients::escalate(&arguments, output),
        Command::About(arguments) => own::about(&arguments, output),
        Command::Object(arguments) => own::object(&arguments, output),
    }
}

fn list(caller: &Caller, output: &Output) -> Result<ExitCode, Failure> {
    let (cases, referred, is_of_operations) = block_on(async {
        let client = caller.connect().await?;
        Ok((
            client.cases_with_claimants().await?,
            client.referred_copies().await?,
            client.own_program().await? == "operations",
        ))
    })?;
    if cases.is_empty() {
        output.line("no cases");
    }
    for CaseListed { case: CaseInfo { id, program, ground, channel, state, .. }, claimant } in
        &cases
    {
        let claimant = claimant
            .as_ref()
            .map(|name| format!("; claimant: {}", plain(name)))
            .unwrap_or_default();
        let state = super::names::case(state);
        let is_elsewhere = is_of_operations && program != "operations";
        let note = if is_elsewhere { "; only that program's officers can open it" } else { "" };
        output.line(format_args!(
            "{id}  {state:<21}  {ground}, by {channel}, in {program}{claimant}{note}"
        ));
    }
    for submission in &referred {
        output.caution(format_args!("{submission} has a copy of content that a third party claims, and no case lists it; check who has received it"));
    }
    output.json(&serde_json::json!({ "cases": cases, "referred_copies": referred }));
    Ok(ExitCode::SUCCESS)
}

/// A case, and the usage records of the runs that may have used its content.
async fn with_uses(client: &Client, id: Uuid) -> Result<(CaseShown, Vec<UseDetails>), Failure> {
    let case = client.case_shown(id).await?;
    let uses = if case.details.uses.is_empty() {
        Vec::new()
    } else {
        client.use_details(Some(id)).await?
    };
    Ok((case, uses))
}

fn show(arguments: &ShowArguments, output: &Output) -> Result<ExitCode, Failure> {
    let (case, uses) =
        block_on(async { with_uses(&arguments.caller.connect().await?, arguments.case).await })?;
    output.heading(format_args!("case {}", case.details.case.id));
    output.line(told(&case, &uses));
    tell_contractors(&case, output);
    for submission in &case.without_address {
        output.line(format_args!(
            "  no e-mail address is known for the contractor of {submission}: notify them by \
             other means"
        ));
    }
    tell_related(&case, output);
    crate::cli::flags::tell_duplicates(&case.duplicate_submissions, output);
    let mut json = serde_json::json!(case);
    json["uses"] = serde_json::json!(uses);
    output.json(&json);
    Ok(ExitCode::SUCCESS)
}

fn tell_related(case: &CaseShown, output: &Output) {
    for file in &case.related_files {
        output.line(format_args!("  leaves a source or version of an affected file: {file}"));
    }
}

/// What the case does to each contractor's name and address.
fn tell_contractors(case: &CaseShown, output: &Output) {
    for contractor in &case.contractors {
        let fate = match contractor.identity.as_str() {
            "erased-with-case" => {
                "the case was upheld as their own request, so the erasure includes their name and \
                 e-mail address"
            }
            "still-needed" => {
                "this is their own request, but they have other work, another open case or another \
                 program, so their name is kept and the case does not close automatically (run \
                 attestry program forget later, and close it with --reason contractor-kept)"
            }
            _ => {
                "their name and e-mail address are kept (if this is their own request, uphold it \
                 with --reason contractor-request)"
            }
        };
        output.line(format_args!("  contractor {}: {fate}", contractor.key));
    }
}

/// A case, in lines.
fn told(
    CaseShown { details, paused_deadlines, matter, .. }: &CaseShown,
    uses: &[UseDetails],
) -> String {
    let CaseDetails { case, concerned, notice, history, next, approvals, .. } = details;
    let mut text = format!(
        "  {} in {}, by {}: {}\n",
        case.ground,
        case.program,
        case.channel,
        super::names::case(if matter.is_unacknowledged && case.state == "acknowledged" {
            "received"
        } else {
            &case.state
        })
    );
    let mut line = |words: std::fmt::Arguments<'_>| {
        // Writing into a string does not fail.
        let _written = writeln!(text, "{words}");
    };
    for (position, entry) in history.iter().enumerate() {
        match (position, &matter.received_on) {
            (0, Some(day)) => {
                line(format_args!("  {day:<20}  {}", super::names::case(&entry.state)))
            }
            (1, Some(_)) if entry.state == "acknowledged" => {
                line(format_args!("  {}  taken up", entry.at))
            }
            _ => line(format_args!("  {}  {}", entry.at, super::names::case(&entry.state))),
        }
    }
    for fact in reply::lines(matter) {
        line(format_args!("  {fact}"));
    }
    for told in times_of(details, paused_deadlines, matter.received_on.is_some()) {
        line(format_args!("  {told}"));
    }
    if concerned.is_empty() && matter.is_about_content {
        line(format_args!("  no affected content has been identified yet"));
    }
    for what in concerned {
        line(format_args!("  affects {what}"));
    }
    for (officer, decision) in approvals {
        line(format_args!("  approved by {officer}: {decision}"));
    }
    if details.case.state == CaseState::Remediating.as_str() {
        line(format_args!("  follow the erasure with: attestry case wait {}", details.case.id));
    }
    if details.ordered > 0 {
        line(format_args!("  erased: {} of {} orders", details.erased, details.ordered));
    }
    for recipient in recipients_of(details) {
        line(format_args!("  {recipient}"));
    }
    let mut quote = |what: String, written: &str| {
        line(format_args!("  {what}:\n"));
        for part in readable(written).lines() {
            // What strangers wrote shall not steer the terminal.
            line(format_args!("    {}", plain(part)));
        }
        line(format_args!(""));
    };
    if let Some(notice) = notice {
        quote("notice as received".into(), notice);
    }
    for answer in &details.answers {
        quote(format!("{}, {}", answer.says, answer.at), &answer.received);
    }
    for counter in &details.counter_notices {
        let fields = counter.notice.fields.iter().map(|(name, text)| format!("{name}: {text}\n"));
        let what = format!("counter-notice for {}, {}", counter.submission, counter.notice.at);
        quote(what, &fields.collect::<String>());
    }
    for other in others_like(details) {
        line(format_args!("  {other}"));
    }
    for used in uses {
        let is_certain = used.inclusion.is_none_or(|it| it == Inclusion::Reported);
        let how = if is_certain { "used" } else { "possibly used" };
        let version = &used.info.release.version;
        line(format_args!("  {how} by {}; release {version}", describe_use(&used.info)));
        for note in attestry_terminal::describe_use_notes(used) {
            line(format_args!("    {note}"));
        }
    }
    match next.is_empty() {
        true => line(format_args!("  there is no next step")),
        false => line(format_args!("  next: {}", super::names::steps(next))),
    }
    text.trim_end().to_owned()
}

/// Times that run or ran, and those that were made longer, a line each.
fn times_of(details: &CaseDetails, paused: &[String], is_entered: bool) -> Vec<String> {
    let mut lines = Vec::new();
    for clock in &details.clocks {
        let how = match (&clock.met, clock.overdue) {
            // Only the day of a recorded message is known.
            (Some(met), _) if is_entered => format!("met {}", met.split('T').next().unwrap_or(met)),
            (Some(met), _) => format!("met {met}"),
            (None, _) if paused.contains(&clock.name) => "paused by a legal hold".to_owned(),
            (None, true) => format!("OVERDUE since {}", clock.due),
            (None, false) => format!("due {}", clock.due),
        };
        lines.push(format!("deadline {}: {}, {how} ({})", clock.name, clock.title, clock.source));
        if let (Some(earliest), None) = (&clock.due_earliest, &clock.met) {
            lines.push(format!("  not before {earliest}"));
        }
        if let Some(due) = &clock.due_if_extended {
            lines.push(format!("  can be extended to {due}: attestry case extend"));
        }
    }
    let longer = details.extensions.iter().map(|it| {
        format!("extended {}: {}, to {}: {}", it.at, it.title, it.due, plain(&it.reason))
    });
    lines.extend(longer);
    lines
}

/// A notice or an answer with one line for each field. Anything else is returned as it is.
fn readable(written: &str) -> String {
    #[derive(serde::Deserialize)]
    struct Form {
        #[serde(default)]
        text: String,
        fields: std::collections::BTreeMap<String, String>,
        #[serde(default)]
        files: Vec<String>,
    }
    let Ok(Form { text, fields, files }) = serde_json::from_str(written) else {
        return written.to_owned();
    };
    let fields = fields.iter().map(|(name, value)| format!("{name}: {value}"));
    let lines = Some(text)
        .filter(|it| !it.is_empty())
        .into_iter()
        .chain(fields)
        .chain(files.iter().map(|it| format!("file: {it}")));
    Vec::from_iter(lines).join("\n")
}

/// Who has copies, and how far they are, a line each.
fn recipients_of(details: &CaseDetails) -> Vec<String> {
    let counts = details
        .recipients_in
        .iter()
        .map(|(state, count)| format!("{count} {}", super::names::recipient(state)));
    let counts: Vec<String> = counts.collect();
    let heading = (!counts.is_empty()).then(|| format!("recipients: {}", counts.join(", ")));
    heading.into_iter().chain(details.recipients.iter().map(recipients::line)).collect()
}

/// Cases that may be, or are, about the same, a line each.
fn others_like(details: &CaseDetails) -> Vec<String> {
    let alike = details
        .alike
        .iter()
        .map(|alike| format!("possible duplicate of {} ({})", alike.case, alike.by.join(", ")));
    let same_as = details.same_as.iter().map(|other| format!("duplicate of {other}"));
    let repeated_by = details.repeated_by.iter().map(|other| format!("duplicated by {other}"));
    alike.chain(same_as).chain(repeated_by).collect()
}

fn open(arguments: &OpenArguments, output: &Output) -> Result<ExitCode, Failure> {
    let documents = arguments.documents.read()?;
    let text_of = |path: &PathBuf| {
        std::fs::read_to_string(path).map_err(|error| {
            Failure::usage(format!(
                "{}: {error}; --received takes plain text, and --letter any document",
                path.display()
            ))
        })
    };
    let received = arguments.received.as_ref().map(text_of).transpose()?;
    let ground = arguments.ground.clone();
    let (means, arrived_on) = (arguments.means.clone(), arguments.arrived.clone());
    let result = block_on(async {
        let client = arguments.caller.connect().await?;
        let case = if let Some(received) = received {
            client.open_case(&OpenCaseRequest { ground, received, means, arrived_on }).await?
        } else {
            let claimant = arguments.claimant.clone().unwrap_or_default();
            let letter = documents
                .first()
                .map(|it| attestry_proof::hash::Hash::of(&it.bytes).to_hex())
                .unwrap_or_default();
            let request_id =
                attestry_platform::entropy::random_uuid(&attestry_platform::entropy::OsEntropy);
            client
                .open_for_letter(&LetterRequest {
                    ground,
                    claimant,
                    organization: arguments.organization.clone(),
                    letter,
                    means,
                    arrived_on,
                    request_id,
                })
                .await?
        };
        output.good(format_args!("opened: case {case}"));
        matter::attach_and_match(&client, case, documents, output).await.inspect_err(|_| {
            output
                .caution(format_args!("case {case} is open; continue with `attestry case attach`"));
        })
    })?;
    output.json(&result);
    Ok(ExitCode::SUCCESS)
}

fn step(arguments: &StepArguments, output: &Output) -> Result<ExitCode, Failure> {
    let to = CaseState::parse(&arguments.to).ok_or_else(|| {
        let words: Vec<&str> = CaseState::ALL.iter().map(|state| state.as_str()).collect();
        Failure::usage(format!("the state must be one of: {}", words.join(", ")))
    })?;
    let arrived = arguments.arrived.as_deref();
    let arrived = arrived.map(|day| read::<Date>("--arrived", day)).transpose()?;
    if arrived.is_some() && to != CaseState::Countered {
        return Err(Failure::usage("--arrived applies only to a step to countered"));
    }
    let because = arguments.because.as_deref();
    let statement = because.map(|text| read::<Passage>("--because", text)).transpose()?;
    let reason: Name = read("--reason", &arguments.reason)?;
    let evidence: Vec<Digest> =
        arguments.evidence.iter().map(|hex| read("--evidence", hex)).collect::<Result<_, _>>()?;
    let lines = arguments.concerns.iter().map(|what| line_of(what)).collect::<Result<_, _>>()?;
    let people = arguments.people.iter().map(|key| read::<KeyId>("--person", key));
    let people: Vec<KeyId> = people.collect::<Result<_, _>>()?;
    let object = block_on(async {
        let client = arguments.caller.connect().await?;
        let ground = arguments.ground.as_deref();
        let mut lines = with_work_of(&client, arguments.case, (lines, &people), output).await?;
        for what in &arguments.omitted {
            lines.push(format!("-{}", line_of(what)?));
        }
        if lines.iter().any(|line| line.contains(' ')) {
            for added in client.keep_completed_list(arguments.case, lines.clone()).await?.added {
                let added = added.replace(' ', ":");
                output.caution(format_args!(
                    "also affected, as a source, extract or version of a listed file: {added} (--omit leaves it out)"
                ));
            }
        }
        if reason.as_str() == "contractor-request" {
            output.caution("this reason also erases the contractor's name and e-mail address");
        }
        if let Some(end) = client.case_shown(arguments.case).await?.waiting_periods.get(to.as_str())
        {
            output.caution(match to {
CaseState::Upheld | CaseState::PartlyUpheld => format!("the contractor then has time for a counter-notice: nothing can be erased before {end}"),
_ => format!("this starts a waiting period; counted from today, it ends at {end}"),
});
        }
        if !lines.is_empty() {
            let listed = client.case(arguments.case).await?.concerned;
            let id_in = |line: &String| line.split(' ').next().unwrap_or_default().to_owned();
            for dropped in &listed.iter().map(id_in).collect::<BTreeSet<_>>()
                - &lines.iter().map(id_in).collect()
            {
                output.caution(format_args!("{dropped} leaves the case. Any legal hold on it stays; to narrow one, place a new hold and release the old one"));
            }
        }
        let next = StepDecision { to, reason, statement, lines, evidence, ground };
        let body = next_step(&client, arguments.case, next).await?;
        let (catalogue, signing) = (catalogue(&client).await?, &arguments.signing);
        let mut payload = signing.options(output)?.draft(&catalogue, body)?;
        if let Some(day) = arrived {
            payload = payload.with_arrival(day).map_err(Failure::usage)?;
        }
        let object =
            register(&client, (arguments.case, &payload), (&catalogue, signing), output).await?;
        after(&client, arguments.case, output).await?;
        Ok(object)
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}

/// These lines, or else the case's list, with all the work of these people.
async fn with_work_of(
    client: &Client,
    case: Uuid,
    (mut lines, people): (Vec<String>, &[KeyId]),
    output: &Output,
) -> Result<Vec<String>, Failure> {
    if people.is_empty() {
        return Ok(lines);
    }
    let shown = client.case(case).await?;
    if lines.is_empty() {
        lines = shown.concerned.into_iter().filter(|line| !line.ends_with(')')).collect();
    }
    // A public notice is a case of `operations`, also when a program's officers handle it.
    let program = match &client.programs().await?[..] {
        [own] => own.name.clone(),
        _ => shown.case.program,
    };
    for key in people {
        let work = client.inventory(&program, Some(("person", &key.to_string()))).await?;
        if work.count == 0 {
            return Err(Failure::refused(format!("the holder of {key} has no submissions here")));
        }
        output.line(format_args!("  the holder of {key} has {} submissions", work.count));
        let ids: BTreeSet<String> = work.submissions.iter().map(Uuid::to_string).collect();
        lines.retain(|line| !line.split(' ').next().is_some_and(|id| ids.contains(id)));
        lines.extend(ids);
    }
    Ok(lines)
}

/// A line of the list: `SUBMISSION`, or `SUBMISSION SHA256`.
fn line_of(what: &str) -> Result<String, Failure> {
    let (id, file) = what.split_once(':').map_or((what, None), |(id, file)| (id, Some(file)));
    let id: Uuid = read("--concerns", id)?;
    Ok(match file {
        None => id.to_string(),
        Some(hex) => format!("{id} {}", read::<Digest>("--concerns", hex)?.0),
    })
}

/// Where the case is now, and what is next.
async fn after(client: &Client, case: Uuid, output: &Output) -> Result<(), Failure> {
    let shown = client.case(case).await?;
    output.line(format_args!("  case status: {}", super::names::case(&shown.case.state)));
    if !shown.next.is_empty() {
        output.line(format_args!("  next: {}", super::names::steps(&shown.next)));
    }
    Ok(())
}

fn approve(arguments: &ApproveArguments, output: &Output) -> Result<ExitCode, Failure> {
    let note = arguments.note.as_deref();
    let note = note.map(|text| read::<Passage>("--note", text)).transpose()?;
    let object = block_on(async {
        let client = arguments.caller.connect().await?;
        let (shown, uses) = with_uses(&client, arguments.case).await?;
        let body = case_approval(&shown.details, note)?;
        // What is agreed to is shown before it is signed.
        output.line(told(&shown, &uses));
        tell_contractors(&shown, output);
        tell_related(&shown, output);
        state(&client, body, &arguments.signing, output).await
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_case_concerns_is_a_submission_or_a_file_of_one() {
        let id = "6f1c2a1e-0d3c-4b6e-9a51-0f0e6d2c9b7a";
        let file = "ab".repeat(32);
        assert_eq!(line_of(id).unwrap(), id);
        assert_eq!(line_of(&format!("{id}:{file}")).unwrap(), format!("{id} {file}"));
        for bad in ["", "all", &format!("{id}:"), &format!("{id}:ab"), &format!("{id} {file}")] {
            assert!(line_of(bad).is_err(), "{bad:?}");
        }
    }
}
