//! `attestry approval` and `attestry program dual-control`: what two officers sign under dual control.

use std::process::ExitCode;

use attestry_api::identity::approvals::{ApprovalRequestInfo, HolderInfo, PersonInfo};
use attestry_client::Client;
use attestry_proof::{hash::Hash, payload::governance::ApprovedAct};

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

/// Digits of a request's ID that are shown, and enough to name it.
const ID_DIGITS: usize = 12;

#[derive(clap::Subcommand)]
pub enum Command {
    /// List the requests that await approval.
    List {
        #[command(flatten)]
        caller: Caller,
    },
    /// Sign a request. The last signature carries it out.
    Sign(Target),
    /// Decline a request.
    Decline(Target),
}

/// Which request.
#[derive(clap::Args)]
pub struct Target {
    /// ID of the request, as `attestry approval list` shows it.
    id: String,
    #[command(flatten)]
    caller: Caller,
}

/// Arguments of `program dual-control`.
#[derive(clap::Args)]
pub struct DualControlArguments {
    /// Request it, and sign as the first of two officers. It cannot be turned off again. Without this, the setting is
    /// shown.
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(command: &Command, output: &Output) -> Result<ExitCode, Failure> {
    match command {
        Command::List { caller } => {
            let requests = block_on(async { caller.connect().await?.approval_requests().await })?;
            if requests.is_empty() {
                output.line("no request awaits approval");
            }
            requests.iter().for_each(|request| describe(request, output));
            output.json(&serde_json::json!({ "requests": requests }));
        }
        Command::Sign(Target { id, caller }) => {
            let signed = block_on(async {
                let client = caller.connect().await?;
                client.approve(&find(&client, id).await?).await
            })?;
            report(&signed, output);
            output.json(&signed);
        }
        Command::Decline(Target { id, caller }) => {
            let declined = block_on(async {
                let client = caller.connect().await?;
                let request = find(&client, id).await?;
                let id = Hash::from_hex(&request.id);
                client
                    .decline(id.ok_or_else(|| Failure::service("the request's ID is malformed"))?)
                    .await?;
                Ok(request)
            })?;
            output.good(format_args!("declined: {}", what(&declined)));
            output.json(&serde_json::json!({ "declined": declined.id }));
        }
    }
    Ok(ExitCode::SUCCESS)
}

pub fn dual_control(
    arguments: &DualControlArguments,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let (since, request) = block_on(async {
        let client = arguments.caller.connect().await?;
        let since = client.dual_control().await?.since;
        if since.is_some() || !arguments.yes {
            return Ok((since, None));
        }
        let signed = client.approve(&client.request_dual_control().await?).await?;
        Ok((client.dual_control().await?.since, Some(signed)))
    })?;
    match (since, &request) {
        (_, Some(request)) => report(request, output),
        (Some(entry), None) => output.line(format_args!("dual control is on, since entry {entry}")),
        (None, None) => {
            output.line("dual control is off; an administrator can request it with --yes")
        }
    }
    output.json(&serde_json::json!({ "since": since, "request": request }));
    Ok(ExitCode::SUCCESS)
}

async fn find(client: &Client, id: &str) -> Result<ApprovalRequestInfo, Failure> {
    let id = id.trim().to_lowercase();
    let mut requests = client.approval_requests().await?;
    requests.retain(|request| id.len() >= ID_DIGITS && request.id.starts_with(&id));
    match <[ApprovalRequestInfo; 1]>::try_from(requests) {
        Ok([request]) => Ok(request),
        Err(_) => Err(Failure::refused(
            "no open request of your program has this ID; list them with: attestry approval list",
        )),
    }
}

/// Says what a signature came to.
pub(super) fn report(request: &ApprovalRequestInfo, output: &Output) {
    describe(request, output);
    if request.approved_by.len() < request.required {
        let id = short_id(request);
        output.caution(format_args!(
            "signed, but not done yet; another officer must run: attestry approval sign {id}"
        ));
        return;
    }
    output.good(match ApprovedAct::parse(&request.act) {
        Some(ApprovedAct::DualControl) => "approved: dual control is on, permanently",
        Some(ApprovedAct::EraseIdentity) => "approved: the name and e-mail address are erased",
        Some(ApprovedAct::Grant) | None => "approved: the invitee is being told by e-mail",
    });
}

fn short_id(request: &ApprovalRequestInfo) -> String {
    request.id.chars().take(ID_DIGITS).collect()
}

fn describe(request: &ApprovalRequestInfo, output: &Output) {
    output.line(format_args!("{}  {}", short_id(request), what(request)));
    let by = match (&request.requested_by, request.by_operator) {
        (Some(member), _) => holder(member),
        (None, true) => "the operator, on the host".to_owned(),
        (None, false) => "single sign-on".to_owned(),
    };
    output.line(format_args!("  requested by {by}"));
    for member in &request.staff {
        output.line(format_args!("  confirms {}: {}", member.roles.join(", "), holder(member)));
    }
    for member in &request.approved_by {
        output.line(format_args!("  signed by {}", holder(member)));
    }
    output.line(format_args!("  {} of {} signatures", request.approved_by.len(), request.required));
    if let Some(reason) = &request.blocked {
        output.line(format_args!(
            "  blocked: {}; sign again once that has ended",
            reason.escape_debug()
        ));
    }
}

fn what(request: &ApprovalRequestInfo) -> String {
    let ApprovalRequestInfo { program, subject, .. } = request;
    let who = request.person.as_ref().map_or_else(|| "an unnamed person".to_owned(), person);
    match ApprovedAct::parse(&request.act) {
        Some(ApprovedAct::DualControl) => format!("turn on dual control in {program}"),
        Some(ApprovedAct::Grant) => {
            format!("grant {} in {program} to {who}", subject.replace(' ', ", "))
        }
        Some(ApprovedAct::EraseIdentity) => format!("erase the identity of {who} (key {subject})"),
        None => format!("{}, which this version does not know", request.act),
    }
}

fn person(PersonInfo { name, email }: &PersonInfo) -> String {
    format!("{name} <{email}>").replace(char::is_control, " ")
}

fn holder(member: &HolderInfo) -> String {
    match &member.person {
        Some(known) => format!("{} (key {})", person(known), member.key),
        None => format!("key {}", member.key),
    }
}
