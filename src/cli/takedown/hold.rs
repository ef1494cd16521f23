//! `attestry hold`: what legal officers keep from being destroyed, and what others answer.

use std::{collections::BTreeSet, process::ExitCode};

use attestry_api::{
    identity::keys::KeyInfo,
    legal::{
        holds::{CustodianInfo, HoldInfo},
        searches::{ContentSearchRequest, SearchRequest},
    },
};
use attestry_client::Client;
use attestry_platform::{
    entropy::{OsEntropy, random_bytes},
    keys::Signer as _,
};
use attestry_proof::payload::{
    OfficialBody as _,
    fields::{KeyId, SubmissionId},
    flags::PRESERVATION_CLAUSES,
    hold::{HeldByQuery, Hold, HoldAcknowledged, HoldRelease, HoldScope, MAX_HELD},
    key_event::MemberRole,
};
use attestry_sdk::signing::preview::catalogue;
use attestry_service::legal::holds::{programs_of, what_somebody_has};
use uuid::Uuid;

use super::{
    super::{
        block_on,
        member_lookup::Members,
        office::Signing,
        output::{Failure, Output},
        pin::Caller,
    },
    read, register, state,
};

/// What to do with holds.
#[derive(clap::Subcommand)]
pub enum Command {
    /// List the legal holds in your program (legal officers), or those that name you as a
    /// custodian.
    List(ListArguments),
    /// Show a legal hold.
    Show(ShowArguments),
    /// Place a legal hold, which prevents erasure of the content it covers and, without --preserve-only, stops its use (legal officers).
    Place(PlaceArguments),
    /// Acknowledge a legal hold that names you as a custodian.
    Acknowledge(AcknowledgeArguments),
    /// Release a legal hold (legal officers).
    Release(ReleaseArguments),
}

/// Who asks.
#[derive(clap::Args)]
pub struct ListArguments {
    /// Only legal holds that name you as a custodian.
    #[arg(long)]
    mine: bool,
    #[command(flatten)]
    caller: Caller,
}

/// Which hold.
#[derive(clap::Args)]
pub struct ShowArguments {
    /// Legal hold ID.
    hold: Uuid,
    #[command(flatten)]
    caller: Caller,
}

/// A new hold.
#[derive(clap::Args)]
pub struct PlaceArguments {
    /// Cover this submission; may be repeated.
    #[arg(long = "submission", value_name = "ID", conflicts_with_all = ["contractor", "everything", "release"])]
    submissions: Vec<Uuid>,
    /// Cover all current and future submissions and drafts of this key's holder, under any of their
    /// keys.
    #[arg(
        long,
        value_name = "THUMBPRINT",
        allow_hyphen_values = true,
        conflicts_with = "everything"
    )]
    contractor: Option<String>,
    /// Cover all current and future submissions and drafts in the program.
    #[arg(long, conflicts_with = "release")]
    everything: bool,
    /// Cover all submissions in the release with this version, such as 1.0.
    #[arg(long, value_name = "VERSION", conflicts_with = "contractor")]
    release: Option<String>,
    /// Cover all current and future submissions and drafts that match these keywords; OR separates
    /// alternatives. Files that cannot be read are not searched; hold them with --submission.
    #[arg(
        long,
        value_name = "WORDS",
        conflicts_with_all = ["submissions", "contractor", "everything", "release"]
    )]
    found_by: Option<String>,
    /// Cover the holder's submissions, drafts and downloaded releases so far. Later content is not
    /// covered. Also pass the key to --custodian to notify its holder.
    #[arg(
        long,
        value_name = "THUMBPRINT",
        allow_hyphen_values = true,
        conflicts_with_all = ["submissions", "contractor", "everything", "release", "found_by"]
    )]
    kept_by: Option<String>,
    /// Only prevent erasure. The work can still be read, cleared and released.
    #[arg(long)]
    preserve_only: bool,
    /// The program whose content the hold covers; operations stands for all programs.
    #[arg(long)]
    program: String,
    /// The legal matter, such as a dispute or request.
    #[arg(long)]
    matter: String,
    /// The authority for the hold, and where it is documented.
    #[arg(long)]
    authority: String,
    /// Key ID of a custodian who must preserve their copies; may be repeated.
    #[arg(long = "custodian", value_name = "THUMBPRINT", allow_hyphen_values = true)]
    custodians: Vec<String>,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    signing: Signing,
}

/// The answer of somebody whom a hold names.
#[derive(clap::Args)]
pub struct AcknowledgeArguments {
    /// Legal hold ID.
    hold: Uuid,
    /// Note for the legal officer: what you hold, and who else may have copies.
    #[arg(long)]
    note: Option<String>,
    /// Role to sign as. Default: your key's first role.
    #[arg(long)]
    role: Option<String>,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    signing: Signing,
}

/// The end of a hold.
#[derive(clap::Args)]
pub struct ReleaseArguments {
    /// Legal hold ID.
    hold: Uuid,
    /// Reason for releasing this legal hold.
    #[arg(long)]
    reason: String,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    signing: Signing,
}

pub fn run(command: Command, output: &Output) -> Result<ExitCode, Failure> {
    match command {
        Command::List(arguments) => list(&arguments, output),
        Command::Show(arguments) => show(&arguments, output),
        Command::Place(arguments) => place(&arguments, output),
        Command::Acknowledge(arguments) => acknowledge(&arguments, output),
        Command::Release(arguments) => release(&arguments, output),
    }
}

fn list(arguments: &ListArguments, output: &Output) -> Result<ExitCode, Failure> {
    let holds = block_on(async { arguments.caller.connect().await?.holds(arguments.mine).await })?;
    if holds.is_empty() {
        output.line("no legal holds");
    }
    for hold in &holds {
        tell(hold, output);
    }
    output.json(&serde_json::json!({ "holds": holds }));
    Ok(ExitCode::SUCCESS)
}

fn show(arguments: &ShowArguments, output: &Output) -> Result<ExitCode, Failure> {
    let (hold, members) = block_on(async {
        let client = arguments.caller.connect().await?;
        let hold = client.hold(arguments.hold).await?;
        let keys = Vec::from_iter(hold.custodians.iter().map(|it| &it.key));
        let program = client.own_program().await.unwrap_or_default();
        let members = Members::find(&client, &program, &keys).await;
        Ok((hold, members))
    })?;
    tell(&hold, output);
    for submission in &hold.submissions {
        output.line(format_args!("  {submission}"));
    }
    for custodian in &hold.custodians {
        let key = &custodian.key;
        let name = members.name(key).map_or_else(|| key.clone(), |name| format!("{name} ({key})"));
        let ended = members
            .revoked_at(key)
            .map(|at| format!("; this key was revoked or rotated at entry {at}"));
        output.line(format_args!(
            "  custodian {name}: {}{}",
            reached(custodian),
            ended.unwrap_or_default()
        ));
    }
    output.json(&hold);
    Ok(ExitCode::SUCCESS)
}

fn tell(hold: &HoldInfo, output: &Output) {
    let state = match hold.released_index {
        None => format!("active since entry {}", hold.placed_index),
        Some(index) => format!("released at entry {index}"),
    };
    let scope = hold.scope.as_deref().unwrap_or("(payload erased)");
    let matter = hold.matter.as_deref().unwrap_or_default();
    output.line(format_args!("{}  {state}  on {scope}  {matter}", hold.id));
}

/// How far somebody was reached, in words.
fn reached(custodian: &CustodianInfo) -> String {
    let at = |time: &Option<String>| time.clone().unwrap_or_default();
    let told = match custodian.state.as_str() {
        "no-address" => "not notified: no e-mail address is known".to_owned(),
        "no-letter" => "not notified: letters.toml has no template for this".to_owned(),
        "waiting" => "notification pending: the e-mail is queued, and is sent only if the service has a mail server".to_owned(),
        "not-delivered" => "not notified: the e-mail could not be delivered".to_owned(),
        "acknowledged" => {
            let index = custodian.acknowledged_index.unwrap_or_default();
            let at = at(&custodian.acknowledged_at);
            format!("acknowledged {at}, entry {index}")
        }
        _ => format!("notified {}, reminded {} times", at(&custodian.told_at), custodian.reminded),
    };
    match &custodian.unanswered_at {
        Some(end) if custodian.acknowledged_index.is_none() => {
            format!("{told}; no response, reminders ended {end}")
        }
        _ => told,
    }
}

/// What the options name.
fn named(arguments: &PlaceArguments) -> Result<HoldScope, Failure> {
    Ok(match (&arguments.contractor, arguments.everything) {
        _ if arguments.release.is_some() => {
            let name = arguments.release.as_deref().unwrap_or_default();
            HoldScope::Release(read("--release", name)?)
        }
        (Some(key), _) => HoldScope::Contractor(read::<KeyId>("--contractor", key)?),
        (None, true) => HoldScope::Program,
        (None, false) if arguments.submissions.is_empty() => {
            return Err(Failure::usage(
                "specify what the legal hold covers: --submission, --contractor, --release, \
                 --found-by, --kept-by or --everything",
            ));
        }
        (None, false) => HoldScope::Submissions(
            arguments.submissions.iter().copied().map(SubmissionId).collect(),
        ),
    })
}

/// What is looked for: in words, and as the service is asked.
fn sought(arguments: &PlaceArguments) -> Result<(String, SearchRequest), Failure> {
    let program = programs_of(&arguments.program).map(str::to_owned);
    let request = SearchRequest { program, ..SearchRequest::default() };
    if let Some(key) = &arguments.kept_by {
        let holder = read::<KeyId>("--kept-by", key)?;
        let kept_by = Some(key.clone());
        return Ok((what_somebody_has(holder.0), SearchRequest { kept_by, ..request }));
    }
    let words = arguments.found_by.clone().unwrap_or_default();
    Ok((words.clone(), SearchRequest { words: Some(words), ..request }))
}

/// What a search finds, with the words that were looked for.
async fn found(
    client: &Client,
    arguments: &PlaceArguments,
    output: &Output,
) -> Result<HoldScope, Failure> {
    let (words, request) = sought(arguments)?;
    let query = read("--found-by", &words)?;
    let all = super::search::all_pages(client, ContentSearchRequest::new(request, None)).await?;
    let (found, unsearched) = (all.search.found, all.search.unsearched);
    if unsearched > 0 && arguments.kept_by.is_none() {
        output.caution(format_args!(
            "{unsearched} recent entries or submissions are not indexed yet; the legal hold will \
             cover those that match, and none can be erased before that is known"
        ));
    } else if unsearched > 0 {
        return Err(Failure::refused(format!(
            "{unsearched} recent entries are not indexed yet, so the legal hold could miss a \
             submission; try again in a moment"
        )));
    }
    let found: BTreeSet<Uuid> = found.iter().map(|it| it.submission).collect();
    let drafts = all.other.found.iter().filter(|it| it.kind == "draft").count() as u64;
    let unlisted = all.other.total.saturating_sub(all.other.found.len() as u64);
    tell_coverage((found.len() as u64, drafts + unlisted), arguments.kept_by.is_none(), output);
    let unread = all.search.unread + all.other.unread;
    if unread > 0 {
        output.caution(format_args!(
            "submissions, drafts and notices with files that could not be read in full: {unread}; \
             a legal hold misses any match in such a file, and attestry search lists them"
        ));
    }
    // A hold by keywords does not cover attachments.
    for it in all.reader_failures.iter().filter(|it| it.kind != "attachment") {
        let text = format!("{} in {} {} was not read: {}", it.path, it.kind, it.id, it.reason);
        output.caution(attestry_terminal::plain(&text));
    }
    super::search::show_names(&all.names, output);
    match found.len() {
        0 if arguments.kept_by.is_some() && drafts == 0 => Err(Failure::refused(format!(
            "no submissions match {words:?}, so no legal hold was placed"
        ))),
        count if count > MAX_HELD => Err(Failure::refused(format!(
            "{count} submissions match {words:?}, but a legal hold can list at most {MAX_HELD}; \
             add keywords, or use --contractor, --release or --everything"
        ))),
        _ => {
            let submissions = found.into_iter().map(SubmissionId).collect();
            Ok(HoldScope::Query(HeldByQuery { query, submissions }))
        }
    }
}

/// Says what a scope covers now, before the officer signs.
fn tell_coverage((submissions, drafts): (u64, u64), covers_later: bool, output: &Output) {
    let later = if covers_later { "; it will cover what matches later" } else { "" };
    match submissions + drafts {
        0 => output.caution(format_args!("nothing is in the scope of this legal hold now{later}")),
        _ => {
            output.line(format_args!("  in scope now: {submissions} submissions, {drafts} drafts"))
        }
    }
}

/// The same for a scope that the options name.
async fn preview(client: &Client, (program, scope): (&str, &HoldScope), output: &Output) {
    let part = match scope {
        HoldScope::Program => None,
        HoldScope::Contractor(key) => Some(("person", key.to_string())),
        HoldScope::Submissions(_) | HoldScope::Query(_) | HoldScope::Release(_) => return,
    };
    let part = part.as_ref().map(|(name, value)| (*name, value.as_str()));
    // An older service has no inventory, and a refusal comes again with the statement.
    if let Ok(listed) = client.inventory(program, part).await {
        tell_coverage((listed.count, listed.drafts), true, output);
    }
}

fn place(arguments: &PlaceArguments, output: &Output) -> Result<ExitCode, Failure> {
    let is_sought = arguments.found_by.is_some() || arguments.kept_by.is_some();
    let named = (!is_sought).then(|| named(arguments)).transpose()?;
    let custodians = arguments.custodians.iter().map(|key| read("--custodian", key));
    let custodians: Vec<KeyId> = custodians.collect::<Result<_, _>>()?;
    let program = read("--program", &arguments.program)?;
    let matter = read("--matter", &arguments.matter)?;
    let authority = read("--authority", &arguments.authority)?;
    // Version 8: never taken for a submission, whose ids are of version 4.
    let id = uuid::Builder::from_custom_bytes(random_bytes(&OsEntropy)).into_uuid();
    let mut object = block_on(async {
        let client = arguments.caller.connect().await?.for_purpose("legal");
        let scope = match named {
            Some(scope) => scope,
            None => found(&client, arguments, output).await?,
        };
        preview(&client, (&arguments.program, &scope), output).await;
        let (hold, signing) = (SubmissionId(id), &arguments.signing);
        let body = Hold { hold, program, scope, matter, authority, custodians };
        let set = if arguments.preserve_only { PRESERVATION_CLAUSES } else { Hold::KIND.as_str() };
        let catalogue = catalogue(&client).await?;
        let payload =
            signing.options(output)?.draft_under(&catalogue, set, MemberRole::Legal, body)?;
        register(&client, (id, &payload), (&catalogue, signing), output).await
    })?;
    output.line(format_args!("  legal hold ID: {id}"));
    object["hold"] = serde_json::json!(id);
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}

fn acknowledge(arguments: &AcknowledgeArguments, output: &Output) -> Result<ExitCode, Failure> {
    let note = arguments.note.as_deref().map(|note| read("--note", note)).transpose()?;
    let object = block_on(async {
        let client = arguments.caller.connect().await?;
        let hold = client.hold(arguments.hold).await?;
        tell(&hold, output);
        let placed = read("the legal hold's statement", &hold.placed_leaf)?;
        let body = HoldAcknowledged { hold: SubmissionId(hold.id), placed, note };
        let role = match &arguments.role {
            Some(role) => role.clone(),
            None => own_role(&client).await?,
        };
        let role = MemberRole::parse(&role)
            .ok_or_else(|| Failure::usage(format!("--role {role}: there is no such role")))?;
        let (catalogue, signing) = (catalogue(&client).await?, &arguments.signing);
        let payload = signing.options(output)?.draft_under(
            &catalogue,
            HoldAcknowledged::KIND.as_str(),
            role,
            body,
        )?;
        register(&client, (hold.id, &payload), (&catalogue, signing), output).await
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}

/// The first role that the caller's key has.
async fn own_role(client: &Client) -> Result<String, Failure> {
    let key = client.signer()?.public_key().thumbprint();
    let info: KeyInfo = client.get(&format!("/api/v1/keys/{key}")).await?;
    let role = info.roles.into_iter().next();
    role.ok_or_else(|| Failure::refused("this key has no role; specify one with --role"))
}

fn release(arguments: &ReleaseArguments, output: &Output) -> Result<ExitCode, Failure> {
    let reason = read("--reason", &arguments.reason)?;
    let body = HoldRelease { hold: SubmissionId(arguments.hold), reason };
    let object = block_on(async {
        let client = arguments.caller.connect().await?;
        state(&client, body, &arguments.signing, output).await
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}
