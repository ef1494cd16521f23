//! `attestry notice`: object to content, and follow what becomes of it. Nobody needs a key.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_api::legal::{
    cases::ClockInfo,
    notices::NoticeRequest,
    parties::{AnswerRequest, AskedFieldInfo, FollowedCaseInfo, ReasonsInfo},
};
use attestry_client::Client;
use attestry_proof::payload::case::AnswerSays;
use attestry_terminal::plain;

use super::super::{
    block_on,
    output::{Failure, Output},
};

/// What to do with notices.
#[derive(clap::Subcommand)]
pub enum Command {
    /// File a takedown notice or erasure request, and print the private case link.
    Send(SendArguments),
    /// Show the status of a case, any request for information and the decision.
    Follow(FollowArguments),
    /// Answer a request for information, withdraw the notice or report a court action.
    Answer(AnswerArguments),
    /// Attach a file of at most 10 MB to a case.
    Attach(AttachArguments),
}

/// A notice.
#[derive(clap::Args)]
pub struct SendArguments {
    /// The ground: dmca-notice, dsa-notice, gdpr-erasure, …. An unknown ground prints the full
    /// list.
    #[arg(long)]
    ground: String,
    /// A field of the ground's form: NAME=TEXT; may be repeated. Missing fields are listed in the
    /// error.
    #[arg(long = "field", value_name = "NAME=TEXT")]
    fields: Vec<String>,
    /// A copy of a file that the notice is about; may be repeated. Only its SHA-256 hash is sent.
    #[arg(long = "copy", value_name = "FILE")]
    copies: Vec<PathBuf>,
    /// URL of the service, such as https://log.example.com.
    #[arg(long, value_name = "URL")]
    server: String,
}

/// A case link.
#[derive(clap::Args)]
pub struct FollowArguments {
    /// The case link from `attestry notice send`.
    link: String,
}

/// What is said by a case link.
#[derive(clap::Args)]
pub struct AnswerArguments {
    /// The case link from `attestry notice send`.
    link: String,
    /// Your message.
    #[arg(long)]
    text: Option<String>,
    /// A field of the notice's form that was missing or has changed: NAME=TEXT; may be repeated.
    #[arg(long = "field", value_name = "NAME=TEXT")]
    fields: Vec<String>,
    /// A copy of another file that the notice is about; may be repeated. Only its SHA-256 hash is
    /// sent.
    #[arg(long = "copy", value_name = "FILE")]
    copies: Vec<PathBuf>,
    /// Withdraw the notice.
    #[arg(long, conflicts_with = "action_filed")]
    withdraw: bool,
    /// Report that you have filed a court action to restrain the use.
    #[arg(long)]
    action_filed: bool,
}

/// A file for a case.
#[derive(clap::Args)]
pub struct AttachArguments {
    /// The case link from `attestry notice send`.
    link: String,
    /// The file to upload.
    file: PathBuf,
}

pub fn run(command: Command, output: &Output) -> Result<ExitCode, Failure> {
    match command {
        Command::Send(arguments) => send(&arguments, output),
        Command::Follow(arguments) => follow(&arguments, output),
        Command::Answer(arguments) => answer(&arguments, output),
        Command::Attach(arguments) => attach(&arguments, output),
    }
}

fn send(arguments: &SendArguments, output: &Output) -> Result<ExitCode, Failure> {
    let fields = fields(&arguments.fields)?;
    let files = arguments.copies.iter().map(|path| sha256_of(path)).collect::<Result<_, _>>()?;
    let notice = NoticeRequest { ground: arguments.ground.clone(), fields, files };
    let sent = block_on(async { Client::new(&arguments.server)?.send_notice(&notice).await })?;
    output.good(format_args!("received: case {}", sent.case));
    output.line(
        "  save this link and keep it private: it gives access to the case and cannot be \
         recovered:",
    );
    output.line(format_args!("  {}", page_of(&sent.link)));
    output.json(&sent);
    if output.require_written().is_err() {
        // Unlike a token or an invitation, the link cannot be issued again.
        output.caution(format_args!("the notice was sent; its link is {}", page_of(&sent.link)));
    }
    Ok(ExitCode::SUCCESS)
}

pub(super) fn sha256_of(path: &Path) -> Result<String, Failure> {
    let digest = attestry_sdk::scan::files::sha256_of(path);
    digest
        .map(|digest| digest.to_string())
        .map_err(|error| Failure::usage(format!("{}: {error}", path.display())))
}

fn follow(arguments: &FollowArguments, output: &Output) -> Result<ExitCode, Failure> {
    let (server, secret) = parts(&arguments.link)?;
    let case = block_on(async { Client::new(server)?.follow_notice(secret).await })?;
    tell(&case, output);
    output.json(&case);
    Ok(ExitCode::SUCCESS)
}

fn answer(arguments: &AnswerArguments, output: &Output) -> Result<ExitCode, Failure> {
    let (server, secret) = parts(&arguments.link)?;
    let says = match (arguments.withdraw, arguments.action_filed) {
        (true, _) => AnswerSays::ObjectionWithdrawn,
        (_, true) => AnswerSays::ActionFiled,
        _ => AnswerSays::Answer,
    };
    let answer = AnswerRequest {
        says: says.as_str().to_owned(),
        text: arguments.text.clone().unwrap_or_default(),
        fields: fields(&arguments.fields)?,
        files: arguments.copies.iter().map(|path| sha256_of(path)).collect::<Result<_, _>>()?,
    };
    let case = block_on(async { Client::new(server)?.answer_notice(secret, &answer).await })?;
    output.good(format_args!("received; case status: {}", super::names::case(&case.case.state)));
    output.json(&case);
    Ok(ExitCode::SUCCESS)
}

fn attach(arguments: &AttachArguments, output: &Output) -> Result<ExitCode, Failure> {
    let (server, secret) = parts(&arguments.link)?;
    let path = &arguments.file;
    let content = std::fs::read(path)
        .map_err(|error| Failure::usage(format!("{}: {error}", path.display())))?;
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let case =
        block_on(async { Client::new(server)?.attach_to_notice(secret, (&name, content)).await })?;
    output.good("received: the legal officers can now open the file");
    output.json(&case);
    Ok(ExitCode::SUCCESS)
}

/// The case page behind a case link of the API.
fn page_of(link: &str) -> String {
    link.replacen("/api/v1/notices/", "/notices/", 1)
}

/// Service and secret of a case link.
fn parts(link: &str) -> Result<(&str, &str), Failure> {
    // Those from the web pages open a page.
    let parts = link.split_once("/api/v1/notices/").or_else(|| link.split_once("/notices/"));
    parts.ok_or_else(|| Failure::usage("a case link must end in /notices/ followed by a secret"))
}

/// Fields as they are given: NAME=TEXT, each once.
pub(super) fn fields(given: &[String]) -> Result<BTreeMap<String, String>, Failure> {
    let mut fields = BTreeMap::new();
    for field in given {
        let (name, text) = field
            .split_once('=')
            .ok_or_else(|| Failure::usage(format!("--field {field}: use the format NAME=TEXT")))?;
        if fields.insert(name.to_owned(), text.to_owned()).is_some() {
            return Err(Failure::usage(format!("--field {name} is given twice")));
        }
    }
    Ok(fields)
}

/// Of a receipt at midnight, only the day is known.
pub(super) fn history_line(entry: &attestry_api::legal::notices::CaseStateInfo) -> String {
    let day = entry.at.strip_suffix("T00:00:00Z").filter(|_| entry.state == "received");
    format!("  {:<20}  {}", day.unwrap_or(&entry.at), super::names::case(&entry.state))
}

fn tell(followed: &FollowedCaseInfo, output: &Output) {
    let case = &followed.case;
    output.heading(format_args!("case {}, {}", case.id, case.class));
    for entry in &case.history {
        output.line(history_line(entry));
    }
    if case.erased > 0 {
        output.line(format_args!("  erased: {}", case.erased));
    }
    if let Some(other) = followed.same_as {
        output.line(format_args!("  duplicate of case {other}, which continues"));
    }
    tell_reasons(&followed.reasons, output);
    tell_clocks(&followed.clocks, output);
    for longer in &followed.extensions {
        let (title, due) = (&longer.title, &longer.due);
        output.line(format_args!(
            "  deadline extended: {title}, due {due}: {}",
            plain(&longer.reason)
        ));
    }
    for said in &followed.said {
        output.line(format_args!("  you sent: {}, {}", said.says, said.at));
    }
    for counter in &followed.counter_notices {
        output.line(format_args!("  the contractor filed a counter-notice, {}:", counter.at));
        for (name, text) in &counter.fields {
            output.line(format_args!("    {name}: {}", plain(text)));
        }
    }
    if let Some(question) = &followed.question {
        output.line(format_args!("  information requested: {}", plain(&question.step.statement)));
        tell_fields(&question.fields, output);
    }
    if !followed.may_say.is_empty() {
        output.line(format_args!("  attestry notice answer: {}", followed.may_say.join(", ")));
    }
}

pub(super) fn tell_reasons(reasons: &[ReasonsInfo], output: &Output) {
    for told in reasons {
        output.line(format_args!(
            "  {}, {}: {}",
            super::names::case(&told.state),
            told.at,
            told.means
        ));
        output.line(format_args!("    {}", plain(&told.statement)));
    }
}

pub(super) fn tell_clocks(clocks: &[ClockInfo], output: &Output) {
    for clock in clocks.iter().filter(|clock| clock.met.is_none()) {
        let not_before = clock.due_earliest.as_ref();
        let not_before = not_before.map(|at| format!("not before {at}, ")).unwrap_or_default();
        output.line(format_args!("  {}: {not_before}by {}", clock.title, clock.due));
    }
}

pub(super) fn tell_fields(fields: &[AskedFieldInfo], output: &Output) {
    for field in fields {
        let required = if field.required { ", required" } else { "" };
        output.line(format_args!("    {} ({}{required}): {}", field.name, field.kind, field.asks));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_printed_link_opens_the_page_and_still_works_in_commands() {
        let page = page_of("https://log.example/api/v1/notices/ab12");
        assert_eq!(page, "https://log.example/notices/ab12");
        assert_eq!(parts(&page).unwrap(), ("https://log.example", "ab12"));
    }
}
