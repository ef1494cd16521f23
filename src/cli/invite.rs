//! `attestry invite`: invites one person or a list of them, or resends invitations.

use std::{
    fs::File,
    io::Read as _,
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_api::identity::{
    invitations::{BATCH_MAX, BatchAnswer, BatchMode, BatchPerson, BatchRequest, BatchResult},
    keys::{InviteRequest, PersonRequest},
};
use attestry_client::Client;
use attestry_sdk::members::sign_grants;
use attestry_service::{
    identity::{
        invitee::Invitee,
        roster::{self, ROSTER_BYTES_MAX, RosterError, Row},
    },
    kernel::policies::Policies,
    notifications::invitations::Outcome,
};
use reqwest::Method;
use serde::Serialize;

use super::{
    approval, block_on,
    output::{Failure, Output, REFUSED},
    pin::Caller,
};

const AWAITS_APPROVAL: &str = "under dual control, a staff invitation is e-mailed once two officers of the program \
                               have signed it; see: attestry approval list";

/// Statuses, and how the summary counts them.
const TOTALS: [(&str, &str); 7] = [
    ("invited", "invited"),
    ("new", "would be invited"),
    ("already-invited", "already invited"),
    ("already-member", "already enrolled"),
    ("former-member", "former members, whom you can invite individually"),
    ("duplicate", "repeated rows"),
    ("error", "rows with errors"),
];

/// Whom to invite.
#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    caller: Caller,
    /// Role to grant; may be repeated. Default with --from: contractor.
    #[arg(long = "role", value_name = "ROLE", required_unless_present_any = ["from", "resend"])]
    roles: Vec<String>,
    /// Program to invite the member to.
    #[arg(long, default_value = "main")]
    program: String,
    /// The person's name, stored encrypted. Reviews and clearance require a known identity.
    #[arg(long, requires = "email")]
    name: Option<String>,
    /// The person's e-mail address, stored encrypted. It identifies the person and receives the invitation.
    #[arg(long)]
    email: Option<String>,
    /// CSV or xlsx file with the columns Name, Email and optionally External ID. Skips members and people with an open
    /// invitation, so it is safe to run again.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["name", "email"])]
    from: Option<PathBuf>,
    /// Sheet to read, if several have a list.
    #[arg(long, value_name = "NAME", requires = "from")]
    sheet: Option<String>,
    /// Check the file and report what would happen, without inviting anyone.
    #[arg(long, requires = "from", conflicts_with_all = ["resend", "name", "email"])]
    dry_run: bool,
    /// Send a new link to --email, or to everyone in --from who has not enrolled. Their earlier links stop working.
    #[arg(long, conflicts_with = "roles")]
    resend: bool,
}

/// A row, and what happened to it.
#[derive(Serialize)]
struct Line {
    row: u32,
    #[serde(flatten)]
    invitee: Invitee,
    #[serde(flatten)]
    result: BatchResult,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let rows = match (&arguments.from, &arguments.email) {
        (Some(path), _) => read(path, arguments.sheet.as_deref())?,
        (None, Some(email)) if arguments.resend => {
            let invitee = Invitee { email: email.clone(), ..Invitee::default() };
            vec![Row { number: 1, invitee, problem: None }]
        }
        (None, None) if arguments.resend => {
            return Err(Failure::usage("--resend needs --email ADDRESS or --from FILE"));
        }
        (None, _) => return invite_one(arguments, output),
    };
    let mut lines = Vec::with_capacity(rows.len());
    let sent = block_on(async {
        let client = arguments.caller.connect().await?;
        send(&client, arguments, rows, &mut lines).await?;
        let waits =
            |line: &&Line| line.result.invitation.as_ref().is_some_and(|it| it.awaits_approval);
        let waiting: Vec<&str> =
            lines.iter().filter(waits).map(|line| line.invitee.email.as_str()).collect();
        let roles = (!arguments.resend).then_some(&arguments.roles[..]);
        sign_grants(&client, &arguments.program, roles, &waiting).await.map(drop)
    });
    lines.sort_by_key(|line| line.row);
    match sent {
        Err(failure) if lines.is_empty() => Err(failure),
        // Links are shown once, so those of the earlier batches are still printed.
        Err(failure) => {
            report(&lines, output);
            output
                .caution(format_args!("stopped early: {failure}; run the command again to finish"));
            Ok(ExitCode::from(failure.code()))
        }
        Ok(()) => {
            report(&lines, output);
            let has_errors = lines.iter().any(|line| line.result.status == "error");
            Ok(if has_errors { ExitCode::from(REFUSED) } else { ExitCode::SUCCESS })
        }
    }
}

fn invite_one(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    if arguments.email.is_some() && arguments.name.is_none() {
        return Err(Failure::usage("--email needs --name"));
    }
    let person = arguments.name.clone().zip(arguments.email.clone());
    let request = InviteRequest {
        roles: arguments.roles.clone(),
        program: arguments.program.clone(),
        person: person.map(|(name, email)| PersonRequest { name, email }),
    };
    let (answer, signed) = block_on(async {
        let client = arguments.caller.connect().await?;
        Ok(attestry_sdk::members::invite(&client, &request).await?)
    })?;
    if answer.link.is_empty() {
        match &signed {
            Some(request) => approval::report(request, output),
            None if answer.awaits_approval => output.caution(AWAITS_APPROVAL),
            None => output.good(
                "the invitation is being e-mailed; under dual control, its link is not shown",
            ),
        }
        output.json(&answer);
        return Ok(ExitCode::SUCCESS);
    }
    output.good("invitation created; it works once and expires in a week:");
    output.line(format_args!("  {}", answer.link));
    match &arguments.email {
        Some(email) if answer.emailed => {
            output.line(format_args!("It is being e-mailed to {email}."))
        }
        Some(_) => output.line("The service has no mail server, so send the link yourself."),
        None => {}
    }
    output.json(&answer);
    Ok(ExitCode::SUCCESS)
}

fn read(path: &Path, sheet: Option<&str>) -> Result<Vec<Row>, Failure> {
    let unusable = |cause: String| Failure::usage(format!("{}: {cause}", path.display()));
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(ROSTER_BYTES_MAX as u64 + 1).read_to_end(&mut bytes))
        .map_err(|error| unusable(error.to_string()))?;
    let policies = Policies::load_trusted(crate::assets::policies()).map_err(Failure::usage)?;
    match roster::read(policies.reading_rules().map_err(Failure::usage)?, &bytes, sheet) {
        Ok(roster) => Ok(roster.rows),
        Err(error @ RosterError::ChooseSheet(_)) => {
            Err(unusable(format!("{error} (--sheet NAME)")))
        }
        Err(error) => Err(unusable(error.to_string())),
    }
}

async fn send(
    client: &Client,
    arguments: &Arguments,
    rows: Vec<Row>,
    lines: &mut Vec<Line>,
) -> Result<(), Failure> {
    let mode = match (arguments.resend, arguments.dry_run) {
        (true, _) => BatchMode::Resend,
        (false, true) => BatchMode::Preview,
        (false, false) => BatchMode::Invite,
    };
    let mut roles = arguments.roles.clone();
    if roles.is_empty() {
        roles.push("contractor".to_owned());
    }
    let (usable, skipped): (Vec<Row>, Vec<Row>) =
        rows.into_iter().partition(|row| row.problem.is_none());
    for batch in usable.chunks(BATCH_MAX) {
        let people = batch.iter().map(|row| {
            let Invitee { name, email, external_id } = row.invitee.clone();
            BatchPerson { name, email, external_id }
        });
        let (program, roles) = (arguments.program.clone(), roles.clone());
        let request = BatchRequest { program, roles, mode, people: people.collect() };
        let answer: BatchAnswer =
            client.send_json(Method::POST, "/api/v1/invitations/batch", &request).await?;
        for (row, result) in batch.iter().zip(answer.results) {
            lines.push(Line { row: row.number, invitee: row.invitee.clone(), result });
        }
    }
    lines.extend(skipped.into_iter().filter_map(|Row { number, invitee, problem }| {
        let problem = problem?;
        let status = Outcome::Skipped(problem).as_str().to_owned();
        let result = BatchResult { status, problem: Some(problem.to_string()), invitation: None };
        Some(Line { row: number, invitee, result })
    }));
    Ok(())
}

fn report(lines: &[Line], output: &Output) {
    let (mut emailed, mut unsent, mut waiting) = (0, 0, 0);
    for Line { row, invitee, result } in lines {
        // The file's text must not control the terminal.
        let email = invitee.email.replace(char::is_control, " ");
        match (&result.problem, &result.invitation) {
            (Some(problem), _) if email.is_empty() => {
                output.line(format_args!("row {row}: {problem}"))
            }
            (Some(problem), _) => output.line(format_args!("row {row} ({email}): {problem}")),
            (None, Some(invitation)) if invitation.awaits_approval => waiting += 1,
            (None, Some(invitation)) if invitation.emailed => emailed += 1,
            (None, Some(invitation)) => {
                unsent += 1;
                output.line(format_args!("{email}  {}", invitation.link));
            }
            (None, None) => {}
        }
    }
    let mut totals = serde_json::Map::new();
    for (status, label) in TOTALS {
        let count = lines.iter().filter(|line| line.result.status == status).count();
        totals.insert(status.to_owned(), count.into());
        if count > 0 {
            output.line(format_args!("{count:>6}  {label}"));
        }
    }
    if emailed > 0 {
        output.good("the invitations are being e-mailed; each works once and expires in a week");
    }
    if waiting > 0 {
        output.caution(AWAITS_APPROVAL);
    }
    if unsent > 0 {
        output.caution(
            "the service has no mail server, so send the links yourself; they are shown only once",
        );
    }
    output.json(&serde_json::json!({ "totals": totals, "rows": lines }));
}
