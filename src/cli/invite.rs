//! `attestry invite`: invites one person or a list of them, or resends invitations.

use std::{
    collections::BTreeMap,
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
use attestry_proof::format::{Feature, FormatVersion};
use attestry_sdk::members::{program_or_own, sign_grants};
use attestry_service::{
    identity::{
        invitee::Invitee,
        roster::{self, ROSTER_BYTES_MAX, RoleColumn, Roster, RosterError, Row},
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
    register::ask,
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
    /// Role to grant; may be repeated. With --from, it replaces the file's Role column; rows without a role are contractors.
    #[arg(long = "role", value_name = "ROLE", required_unless_present_any = ["from", "resend"])]
    roles: Vec<String>,
    /// Program to invite the member to. Default: your own, or main for an administrator of operations.
    #[arg(long)]
    program: Option<String>,
    /// The person's name, stored encrypted. Reviews and clearance require a known identity.
    #[arg(long, requires = "email")]
    name: Option<String>,
    /// The person's e-mail address, stored encrypted. It identifies the person and receives the invitation.
    #[arg(long)]
    email: Option<String>,
    /// CSV or xlsx file with the columns Name, Email and optionally Role and External ID. Skips members and people with an open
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
    /// Grant the staff roles of a Role column without prompting.
    #[arg(long, requires = "from")]
    yes: bool,
}

impl Arguments {
    fn reads_roles(&self) -> bool {
        self.roles.is_empty() && !self.resend
    }
}

/// Rows by the roles that they get.
type Groups = BTreeMap<Vec<String>, Vec<Row>>;

/// Whom the command names.
enum List<'a> {
    File(&'a Path, Roster),
    Address(&'a str),
}

/// A row, and what happened to it.
#[derive(Serialize)]
struct Line {
    row: u32,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    roles: Vec<String>,
    #[serde(flatten)]
    invitee: Invitee,
    #[serde(flatten)]
    result: BatchResult,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let list = match (&arguments.from, &arguments.email) {
        (Some(path), _) => List::File(path, read(path, arguments, arguments.reads_roles())?),
        (None, Some(email)) if arguments.resend => List::Address(email),
        (None, None) if arguments.resend => {
            return Err(Failure::usage("--resend needs --email ADDRESS or --from FILE"));
        }
        (None, _) => return invite_one(arguments, output),
    };
    let mut lines = Vec::<Line>::new();
    let sent = block_on(async {
        let client = arguments.caller.connect().await?;
        let program = program_or_own(&client, arguments.program.as_deref()).await?;
        for (roles, rows) in list.groups(arguments, client.format_version(), output)? {
            let first = lines.len();
            send(&client, arguments, &program, &roles, rows, &mut lines).await?;
            let waits =
                |line: &&Line| line.result.invitation.as_ref().is_some_and(|it| it.awaits_approval);
            let waiting: Vec<&str> = lines[first..]
                .iter()
                .filter(waits)
                .map(|line| line.invitee.email.as_str())
                .collect();
            sign_grants(&client, &program, (!arguments.resend).then_some(&roles[..]), &waiting)
                .await?;
        }
        Ok(())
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
    let (answer, signed) = block_on(async {
        let client = arguments.caller.connect().await?;
        let request = InviteRequest {
            roles: arguments.roles.clone(),
            program: program_or_own(&client, arguments.program.as_deref()).await?,
            person: person.map(|(name, email)| PersonRequest { name, email }),
        };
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

fn read(path: &Path, arguments: &Arguments, reads_roles: bool) -> Result<Roster, Failure> {
    let unusable = |cause: String| Failure::usage(format!("{}: {cause}", path.display()));
    let mut bytes = Vec::new();
    File::open(path)
        .and_then(|file| file.take(ROSTER_BYTES_MAX as u64 + 1).read_to_end(&mut bytes))
        .map_err(|error| unusable(error.to_string()))?;
    let policies = Policies::load_trusted(crate::assets::policies()).map_err(Failure::usage)?;
    let rules = policies.reading_rules().map_err(Failure::usage)?;
    let roster = roster::read_with_roles(rules, &bytes, arguments.sheet.as_deref(), reads_roles);
    roster.map_err(|error| match error {
        RosterError::ChooseSheet(_) => unusable(format!("{error} (--sheet NAME)")),
        _ => unusable(error.to_string()),
    })
}

impl List<'_> {
    fn groups(
        self,
        arguments: &Arguments,
        format: FormatVersion,
        output: &Output,
    ) -> Result<Groups, Failure> {
        let (path, mut roster) = match self {
            Self::File(path, roster) => (path, roster),
            Self::Address(email) => {
                let invitee = Invitee { email: email.to_owned(), ..Invitee::default() };
                return Ok(Groups::from([(
                    Vec::new(),
                    vec![Row { number: 1, invitee, problem: None }],
                )]));
            }
        };
        let (mut cause, default) = if arguments.reads_roles() {
            ("too few of its cells name a role".to_owned(), vec!["contractor".to_owned()])
        } else {
            ("--role is given".to_owned(), arguments.roles.clone())
        };
        if let (RoleColumn::Read(_), Err(unsupported)) =
            (roster.role_column, format.require(Feature::RoleColumn))
        {
            roster = read(path, arguments, false)?;
            cause = unsupported.to_string();
        }
        if roster.role_column == RoleColumn::Ignored && !arguments.resend {
            output.caution(format_args!(
                "the Role column is ignored because {cause}; everyone gets: {}",
                default.join(", ")
            ));
        }
        let mut groups = Groups::new();
        for row in roster.rows {
            let own = roster.roles.get(&row.number);
            let own =
                own.map(|roles| roles.as_slice().iter().map(|it| it.as_str().to_owned()).collect());
            groups.entry(own.unwrap_or_else(|| default.clone())).or_default().push(row);
        }
        if arguments.reads_roles() && !arguments.dry_run && !arguments.yes {
            confirm_staff(&groups)?;
        }
        Ok(groups)
    }
}

/// At a terminal, lists the staff roles that a Role column grants, and asks. A job title may be spelled like a role.
fn confirm_staff(groups: &Groups) -> Result<(), Failure> {
    let mut staff = String::new();
    for (roles, rows) in
        groups.iter().filter(|(roles, _)| roles.iter().any(|it| it != "contractor"))
    {
        for row in rows.iter().filter(|row| row.problem.is_none()) {
            let email = row.invitee.email.replace(char::is_control, " ");
            staff += &format!("  row {} ({email}): {}\n", row.number, roles.join(", "));
        }
    }
    if staff.is_empty() {
        return Ok(());
    }
    match ask(&format!("The Role column grants these staff roles:\n{staff}Grant them?")) {
        Some(false) => {
            Err(Failure::refused("no one was invited; to ignore the column, add --role contractor"))
        }
        Some(true) | None => Ok(()),
    }
}

async fn send(
    client: &Client,
    arguments: &Arguments,
    program: &str,
    roles: &[String],
    rows: Vec<Row>,
    lines: &mut Vec<Line>,
) -> Result<(), Failure> {
    let mode = match (arguments.resend, arguments.dry_run) {
        (true, _) => BatchMode::Resend,
        (false, true) => BatchMode::Preview,
        (false, false) => BatchMode::Invite,
    };
    let (usable, skipped): (Vec<Row>, Vec<Row>) =
        rows.into_iter().partition(|row| row.problem.is_none());
    for batch in usable.chunks(BATCH_MAX) {
        let people = batch.iter().map(|row| {
            let Invitee { name, email, external_id } = row.invitee.clone();
            BatchPerson { name, email, external_id }
        });
        let (program, roles) = (program.to_owned(), roles.to_vec());
        let request = BatchRequest { program, roles, mode, people: people.collect() };
        let answer: BatchAnswer =
            client.send_json(Method::POST, "/api/v1/invitations/batch", &request).await?;
        for (row, result) in batch.iter().zip(answer.results) {
            lines.push(Line {
                row: row.number,
                roles: request.roles.clone(),
                invitee: row.invitee.clone(),
                result,
            });
        }
    }
    lines.extend(skipped.into_iter().filter_map(|Row { number, invitee, problem }| {
        let problem = problem?;
        let status = Outcome::Skipped(problem).as_str().to_owned();
        let result = BatchResult { status, problem: Some(problem.to_string()), invitation: None };
        Some(Line { row: number, roles: Vec::new(), invitee, result })
    }));
    Ok(())
}

fn report(lines: &[Line], output: &Output) {
    let (mut emailed, mut unsent, mut waiting) = (0, 0, 0);
    for Line { row, roles, invitee, result } in lines {
        // The file's text must not control the terminal.
        let email = invitee.email.replace(char::is_control, " ");
        if ["new", "invited"].contains(&result.status.as_str())
            && roles.iter().any(|it| it != "contractor")
        {
            output.line(format_args!("row {row} ({email}): as {}", roles.join(", ")));
        }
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
