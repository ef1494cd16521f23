//! `attestry program`: data collections, their members, and the work that waits in them.

use std::process::ExitCode;

use attestry_api::{
    identity::programs::{MemberInfo, OpenRequest},
    intake::submissions::SubmissionShown,
};
use attestry_proof::key::Thumbprint;
use attestry_sdk::members::sign_own;
use reqwest::Method;

use super::{
    agreement, block_on,
    output::{Failure, Output},
    pin::Caller,
};

/// What to do with programs.
#[derive(clap::Subcommand)]
pub enum Command {
    /// Create a program (administrators of the operations program).
    Open(OpenArguments),
    /// List the programs that you have access to.
    List(Caller),
    /// List the members of a program (administrators, legal officers).
    Members(MembersArguments),
    /// Permanently erase a member's name and e-mail address (administrators, legal officers).
    Forget(ForgetArguments),
    /// Show or turn on dual control: links go only by e-mail, and two officers approve staff roles and erasures.
    DualControl(super::approval::DualControlArguments),
    /// Show the retention period, or set it (administrators). Legal officers and auditors also see
    /// the submissions that are due for disposal.
    Retention(RetentionArguments),
    /// Show whether files may be uploaded before they are anonymized, or set it (administrators).
    Originals(OriginalsArguments),
    /// Show whether contractors must decide about every item that the anonymizer lists, or set it (administrators).
    Decisions(super::decisions::Arguments),
    /// Show whether work that the second reader recognized or did not read needs approval, or set it (administrators).
    Approval(super::recognition::RuleArguments),
    /// Show suspended keys and how recently staff must have used single sign-on, or set that (administrators).
    SignIn(super::sign_in_rule::Arguments),
    /// Show a program's data use agreement, or set it (administrators).
    Agreement(agreement::SetArguments),
    /// List a program's submissions, for example those awaiting review.
    Work(WorkArguments),
}

/// Terms of a new program.
#[derive(clap::Args)]
pub struct OpenArguments {
    /// Program name. It appears in the log, so choose one that reveals nothing confidential.
    name: String,
    /// Clearance policy: standard; reviewed if reviewers read every file and no scan is
    /// required; or commissioned if work that was not done on the job is accepted too.
    #[arg(long, default_value = "standard")]
    clearance: String,
    /// Maximum residual risk: none-known, low, medium or high.
    #[arg(long, default_value = "low")]
    allowed_risk: String,
    /// Retention period in days, after which legal officers are asked to decide on disposal.
    /// Default: none.
    #[arg(long, value_name = "DAYS")]
    retention_days: Option<u32>,
    /// Title, stored encrypted.
    #[arg(long)]
    title: Option<String>,
    /// The client for whom the work is collected, stored encrypted.
    #[arg(long)]
    client: Option<String>,
    #[command(flatten)]
    caller: Caller,
}

/// Whose members.
#[derive(clap::Args)]
pub struct MembersArguments {
    /// Program name.
    name: String,
    /// Continue with keys enrolled at this position or later.
    #[arg(long, default_value_t = 0)]
    from: u64,
    #[command(flatten)]
    caller: Caller,
}

/// Whom to erase.
#[derive(clap::Args)]
pub struct ForgetArguments {
    /// ID of one of the member's keys, from `program members`.
    #[arg(allow_hyphen_values = true)]
    thumbprint: String,
    /// Confirm the erasure, which cannot be undone.
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    caller: Caller,
}

/// Whose content, and for how long it is kept.
#[derive(clap::Args)]
pub struct RetentionArguments {
    /// Program name.
    name: String,
    /// Set the retention period, in days from the contractor's last attestation. Legal officers are
    /// then asked to decide on disposal.
    #[arg(long, value_name = "DAYS", conflicts_with = "no_time")]
    days: Option<u32>,
    /// Remove the retention period, and keep content indefinitely.
    #[arg(long)]
    no_time: bool,
    #[command(flatten)]
    caller: Caller,
}

/// A program, and its new rule for original files.
#[derive(clap::Args)]
pub struct OriginalsArguments {
    /// Program name.
    name: String,
    /// Forbid uploading originals. Contractors anonymize on their own device, and portals cannot
    /// prepare drafts.
    #[arg(long, conflicts_with = "allow")]
    forbid: bool,
    /// Allow uploading originals, as a new program does.
    #[arg(long)]
    allow: bool,
    #[command(flatten)]
    caller: Caller,
}

/// Which work.
#[derive(clap::Args)]
pub struct WorkArguments {
    /// Program name.
    name: String,
    /// all, waiting, sent-back, cleared or second-review.
    #[arg(long, default_value = "waiting")]
    show: String,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(command: Command, output: &Output) -> Result<ExitCode, Failure> {
    match command {
        Command::Open(arguments) => open(arguments, output),
        Command::SignIn(arguments) => super::sign_in_rule::run(&arguments, output),
        Command::List(caller) => list(&caller, output),
        Command::Members(arguments) => members(&arguments, output),
        Command::Forget(arguments) => forget(&arguments, output),
        Command::DualControl(arguments) => super::approval::dual_control(&arguments, output),
        Command::Retention(arguments) => retention(&arguments, output),
        Command::Originals(arguments) => originals(&arguments, output),
        Command::Decisions(arguments) => super::decisions::run(&arguments, output),
        Command::Approval(arguments) => super::recognition::rule(&arguments, output),
        Command::Agreement(arguments) => agreement::set(&arguments, output),
        Command::Work(arguments) => work(&arguments, output),
    }
}

fn open(arguments: OpenArguments, output: &Output) -> Result<ExitCode, Failure> {
    let OpenArguments { name, clearance, allowed_risk, retention_days, title, client, caller } =
        arguments;
    let request = OpenRequest {
        name,
        clearance_policy: clearance,
        allowed_risk,
        retention_days,
        title,
        client,
    };
    let program = block_on(async { caller.connect().await?.open_program(&request).await })?;
    output.good(format_args!("created the program {}", program.name));
    output.json(&program);
    Ok(ExitCode::SUCCESS)
}

fn list(caller: &Caller, output: &Output) -> Result<ExitCode, Failure> {
    let programs = block_on(async { caller.connect().await?.programs().await })?;
    for program in &programs {
        output.line(format_args!(
            "{:<24} clearance {:<10} maximum risk {:<10} {}",
            program.name,
            program.clearance_policy,
            program.allowed_risk,
            program.title.as_deref().unwrap_or_default()
        ));
    }
    output.json(&serde_json::json!({ "programs": programs }));
    Ok(ExitCode::SUCCESS)
}

fn members(arguments: &MembersArguments, output: &Output) -> Result<ExitCode, Failure> {
    let (members, suspended, overdue) = block_on(async {
        let client = arguments.caller.connect().await?;
        let members = client.members(&arguments.name, arguments.from).await?;
        match client.sign_in_status(&arguments.name, None).await {
            // An older service suspends no keys.
            Err(failure) if failure.status() == Some(reqwest::StatusCode::NOT_FOUND) => {
                Ok((members, Vec::new(), Vec::new()))
            }
            status => status.map(|it| (members, it.suspended, it.overdue)),
        }
    })?;
    for MemberInfo { key, name, email, .. } in &members {
        let ended = key.revoked_index.map(|at| format!("  revoked or rotated at entry {at}"));
        let ended = ended
            .or_else(|| suspended.contains(&key.thumbprint).then(|| "  suspended".to_owned()))
            .or_else(|| overdue.contains(&key.thumbprint).then(|| "  sign-in overdue".to_owned()));
        output.line(format_args!(
            "{}  {:<24} {} {}{}",
            key.thumbprint,
            key.roles.join(", "),
            name.as_deref().unwrap_or("(name unknown)"),
            email.as_deref().unwrap_or_default(),
            ended.unwrap_or_default()
        ));
    }
    output.json(&serde_json::json!({ "program": arguments.name, "members": members, "suspended": suspended, "overdue": overdue }));
    Ok(ExitCode::SUCCESS)
}

fn forget(arguments: &ForgetArguments, output: &Output) -> Result<ExitCode, Failure> {
    let key = Thumbprint::from_base64url(&arguments.thumbprint).ok_or_else(|| {
        Failure::usage("a key ID has 43 characters; list them with: attestry program members")
    })?;
    if !arguments.yes {
        return Err(Failure::usage(
            "this permanently erases the member's name and e-mail address, after which they cannot review and their \
             work cannot be reviewed; a key whose roles single sign-on manages is suspended permanently; run it again with --yes",
        ));
    }
    let path = format!("/api/v1/keys/{key}/person");
    let mut is_everywhere = false;
    let requested = block_on(async {
        let client = arguments.caller.connect().await?;
        is_everywhere = client.own_program().await.is_ok_and(|program| program == "operations");
        let Err(refusal) = client.send_signed(Method::DELETE, &path).await else { return Ok(None) };
        // Under dual control, the refusal leaves a request for this key's holder.
        let subject = key.to_string();
        let signed = sign_own(&client, |it| it.act == "erase-identity" && it.subject == subject);
        signed.await.unwrap_or_default().pop().map(Some).ok_or(refusal)
    })?;
    if let Some(request) = requested {
        super::approval::report(&request, output);
        if request.approved_by.len() < request.required {
            output.json(&serde_json::json!({ "request": request }));
            return Ok(ExitCode::from(super::output::REFUSED));
        }
    }
    output.good(format_args!(
        "erased the name and e-mail address of {key}; their keys and submissions remain"
    ));
    output.line(if is_everywhere {
        "  this includes every other program's record with the same e-mail address"
    } else {
        "  other programs may have records of this person, which an administrator of operations can erase"
    });
    output.json(&serde_json::json!({ "erased": key.to_string() }));
    Ok(ExitCode::SUCCESS)
}

fn retention(arguments: &RetentionArguments, output: &Output) -> Result<ExitCode, Failure> {
    let RetentionArguments { name, days, no_time, caller } = arguments;
    if days.is_some() || *no_time {
        let set = block_on(async { caller.connect().await?.set_retention(name, *days).await })?;
        output.good(format_args!("{name}: {}", kept_for(set.days)));
        output.json(&set);
        return Ok(ExitCode::SUCCESS);
    }
    let told = match block_on(async { caller.connect().await?.coming_due(name).await }) {
        Err(refusal) if refusal.problem_type() == Some("forbidden") => {
            return show_period(name, caller, refusal, output);
        }
        told => told?,
    };
    output.line(format_args!("{name}: {}", kept_for(told.days)));
    for due in &told.due {
        let waits = match (due.held, due.case) {
            (_, Some(case)) => format!("  in case {case}"),
            (true, None) => "  on legal hold: disposal waits until it is released".to_owned(),
            (false, None) => String::new(),
        };
        output.line(format_args!("{}  due {}{waits}", due.submission, due.due));
    }
    if told.due.is_empty() && told.days.is_some() {
        output.line(format_args!("nothing is due for disposal before {}", told.until));
    }
    output.json(&told);
    Ok(ExitCode::SUCCESS)
}

/// For a member who may read the program's settings, but not which submissions are due.
fn show_period(
    name: &str,
    caller: &Caller,
    refusal: Failure,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let programs = block_on(async { caller.connect().await?.programs().await })?;
    let program = programs.into_iter().find(|program| program.name == name).ok_or(refusal)?;
    output.line(format_args!("{name}: {}", kept_for(program.retention_days)));
    output.line("  legal officers and auditors also see which submissions are due for disposal");
    output.json(&serde_json::json!({ "program": name, "days": program.retention_days }));
    Ok(ExitCode::SUCCESS)
}

fn kept_for(days: Option<u32>) -> String {
    match days {
        Some(days) => {
            format!("the retention period is {days} days; legal officers then decide on disposal")
        }
        None => "no retention period is set".to_owned(),
    }
}

fn originals(arguments: &OriginalsArguments, output: &Output) -> Result<ExitCode, Failure> {
    let OriginalsArguments { name, forbid, allow, caller } = arguments;
    let setting = block_on(async {
        let client = caller.connect().await?;
        if *forbid || *allow {
            client.set_allows_originals(name, *allow).await
        } else {
            client.originals_setting(name).await
        }
    })?;
    let rule = if setting.allowed { "allowed" } else { "forbidden" };
    output.line(format_args!("{name}: uploading original files is {rule}"));
    output.json(&setting);
    Ok(ExitCode::SUCCESS)
}

fn work(arguments: &WorkArguments, output: &Output) -> Result<ExitCode, Failure> {
    let path = format!("/api/v1/programs/{}/submissions?show={}", arguments.name, arguments.show);
    let work: Vec<SubmissionShown> =
        block_on(async { arguments.caller.connect().await?.get_signed(&path).await })?;
    if work.is_empty() {
        output.line(match arguments.show.as_str() {
            "all" => "no submissions".to_owned(),
            shown => format!("no submissions are {shown}; --show all lists every one"),
        });
    }
    for shown in &work {
        output.line(format_args!(
            "{}  {:<10} created at entry {}",
            shown.submission.id,
            super::flags::status(shown.current_status()),
            shown.submission.opened_index
        ));
    }
    output.json(&serde_json::json!({ "program": arguments.name, "submissions": work }));
    Ok(ExitCode::SUCCESS)
}
