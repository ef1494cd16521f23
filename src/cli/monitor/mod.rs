//! `attestry monitor`: follows a log as a member, and checks what `sync` takes on the service's word.

mod history;
pub(super) mod proofs;
mod state;

use std::{
    collections::HashMap,
    path::{Path, PathBuf},
    process::ExitCode,
    time::Duration,
};

use attestry_api::identity::keys::KeyInfo;
use attestry_client::Client;
use attestry_platform::keys::Signer as _;
use attestry_proof::{
    cose::{SignedStatement, StatementError},
    hash::Hash,
    log::tile::{EntryBundleId, parse_bundle},
};
use attestry_sdk::sync::follow::{
    CHECKPOINT_RETRIES, CHECKPOINT_RETRY_DELAY, REQUESTS_AT_ONCE, trusted_checkpoint,
};
use attestry_verify::{
    follow::FollowError,
    monitor::{Findings, Kind, Severity},
};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};

use self::state::State;
use super::{
    block_on,
    output::{Failure, Output, REFUSED},
    pin::Caller,
};

/// Bundles that are fetched ahead.
const BUNDLES_AHEAD: usize = 4;

/// Which log, and what is known of it.
#[derive(clap::Args)]
pub struct Arguments {
    /// State file. It is created on the first run. Evidence of a fork or rollback is written beside it.
    #[arg(long, value_name = "FILE", required_unless_present = "proofs")]
    state: Option<PathBuf>,
    /// Instead, compare this status proof with the whole log, and exit: with 1 if it is false. The evidence is written beside it.
    /// May be repeated.
    #[arg(long = "proof", value_name = "FILE", conflicts_with_all = ["state", "every"])]
    proofs: Vec<PathBuf>,
    /// Check once and exit: with 1 if there is a problem.
    #[arg(long)]
    once: bool,
    /// Seconds between checks.
    #[arg(long, value_name = "SECONDS", default_value_t = 60, conflicts_with = "once", value_parser = clap::value_parser!(u64).range(1..=86_400))]
    every: u64,
    #[command(flatten)]
    caller: Caller,
}

/// How a check ended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Clean,
    Problems,
    /// Monitoring cannot go on.
    Stopped,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    block_on(async {
        let stop = attestry_terminal::stop_signal()?;
        tokio::select! {
            ended = watch(arguments, output) => ended,
            () = stop => if arguments.once || arguments.state.is_none() { Err(Failure::service("interrupted")) } else { Ok(ExitCode::SUCCESS) },
        }
    })
}

async fn watch(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let mut client = arguments.caller.connect().await?;
    let Some(state) = &arguments.state else {
        let are_true = proofs::check(&client, &arguments.proofs, output).await?;
        return Ok(if are_true { ExitCode::SUCCESS } else { ExitCode::from(REFUSED) });
    };
    let mut is_first = true;
    loop {
        match check(&client, state, is_first, output).await {
            Ok(Outcome::Clean) if arguments.once => return Ok(ExitCode::SUCCESS),
            Ok(Outcome::Problems) if arguments.once => return Ok(ExitCode::from(REFUSED)),
            Ok(Outcome::Stopped) => return Ok(ExitCode::from(REFUSED)),
            Ok(Outcome::Clean | Outcome::Problems) => {}
            Err(failure) if arguments.once || failure.code() != super::output::SERVICE => {
                return Err(failure);
            }
            Err(failure) => {
                output.caution(format_args!("{failure}; trying again in {} s", arguments.every))
            }
        }
        is_first = false;
        tokio::time::sleep(Duration::from_secs(arguments.every)).await;
        // The log may have been restored under a successor meanwhile.
        let origin = client.about().await.map(|about| about.origin);
        if origin.is_ok_and(|origin| origin != client.origin()) {
            client = arguments.caller.connect().await?;
        }
    }
}

async fn check(
    client: &Client,
    path: &Path,
    is_first: bool,
    output: &Output,
) -> Result<Outcome, Failure> {
    let policy = client.pin()?.policy();
    let mut state = State::read(path, client)?;
    if let Some((conflict, shown)) = history::contradiction(client, &state.follower).await? {
        let evidence = history::write_evidence(path, &conflict)?;
        let succession = history::admission(policy.lineage(), &shown);
        let detail = succession.map_or_else(
            || shown.to_string(),
            |it| history::explain(it, &shown.origin, shown.earlier),
        );
        output.caution(&detail);
        output.line(format_args!(
            "  Keep the evidence. Anyone can check it offline: attestry verify {} --trust FILE\n  The state file is \
             unchanged; to accept the log as it is now, start with a new one.",
            evidence.display()
        ));
        output.json(&serde_json::json!({ "ok": false, "conflict": shown.conflict, "detail": detail, "evidence": evidence, "succession": succession }));
        return Ok(Outcome::Stopped);
    }
    state.follower = state.follower.continued_in(policy.lineage());
    let (from, own) = (state.follower.size().0, client.signer()?.public_key().thumbprint());
    let mut findings = Findings::new(Some(own));
    let logged = client.about().await?.size;
    let own_record: KeyInfo = client.get(&format!("/api/v1/keys/{own}")).await?;
    if let Some(index) = own_record.revoked_index {
        let text = format!(
            "your key {own} was revoked or rotated, so it can no longer read the log; if that was not you, tell \
             the program's officers"
        );
        findings.add(Severity::Problem, index, Kind::OwnKey, text);
        report(&state, from, &findings, output);
        return Ok(Outcome::Stopped);
    }

    read_new(client, &mut state, &mut findings).await?;
    // The checkpoint follows the log by up to a second, and a status follows a withdrawal.
    for _ in 0..CHECKPOINT_RETRIES {
        let is_behind = state.follower.size().0 < logged && !policy.asks_for_witnesses();
        if !is_behind && !state.monitor.awaits_status() {
            break;
        }
        tokio::time::sleep(CHECKPOINT_RETRY_DELAY).await;
        read_new(client, &mut state, &mut findings).await?;
    }
    state.monitor.report_unanswered(&mut findings);
    let problems = findings.count(Severity::Problem);
    state.problems += problems;
    // Printed before it is saved: a crash repeats findings and never drops one.
    if is_first || state.follower.size().0 > from {
        report(&state, from, &findings, output);
        output.require_written()?;
        state.write(path)?;
    }
    Ok(if problems == 0 { Outcome::Clean } else { Outcome::Problems })
}

/// A bundle's bytes, its entries from some position on, and their public payloads.
struct Fetched {
    id: EntryBundleId,
    bytes: Vec<u8>,
    /// Runs of consecutive statements, each with its first position.
    runs: Vec<(u64, Vec<SignedStatement>)>,
    /// The positions between the runs, whose content type this version does not know.
    unknown: Vec<u64>,
    payloads: HashMap<Hash, Vec<u8>>,
}

async fn fetch(client: &Client, id: EntryBundleId, from: u64) -> Result<Fetched, Failure> {
    let bytes = client.entry_bundle(id).await?;
    let entries = parse_bundle(&bytes, id.width).map_err(Failure::refused)?;
    let start = id.index * 256;
    let (mut first, mut run) = (start.max(from), Vec::with_capacity(entries.len()));
    let (mut runs, mut unknown) = (Vec::new(), Vec::new());
    for (index, entry) in (start..).zip(entries).filter(|(index, _)| *index >= from) {
        match SignedStatement::parse_entry(entry) {
            Ok(statement) => run.push(statement),
            Err(StatementError::UnknownContentType) => {
                unknown.push(index);
                runs.push((first, std::mem::take(&mut run)));
                first = index + 1;
            }
            Err(_) => return Err(Failure::refused(format!("entry {index} is not a statement"))),
        }
    }
    runs.push((first, run));
    let statements = runs.iter().flat_map(|(_, run)| run);
    let public = statements.filter(|statement| !statement.header().content_type.is_sealed());
    let digests: Vec<Hash> = public.map(SignedStatement::payload_digest).collect();
    let payloads =
        stream::iter(digests)
            .map(|digest| async move {
                Ok::<_, Failure>((digest, client.public_payload(digest).await?))
            })
            .buffer_unordered(REQUESTS_AT_ONCE)
            .try_collect()
            .await?;
    Ok(Fetched { id, bytes, runs, unknown, payloads })
}

/// Reads up to the newest trusted checkpoint.
async fn read_new(
    client: &Client,
    state: &mut State,
    findings: &mut Findings,
) -> Result<(), Failure> {
    let refused = |error: FollowError| Failure::refused(error.to_string());
    let State { follower, monitor, .. } = state;
    let (note, trusted) = trusted_checkpoint(client, follower).await?;
    let from = follower.size().0;
    // Another node's checkpoint may lag. A real rollback shows in the next check.
    if trusted.checkpoint().size().0 < from {
        return Ok(());
    }
    let bundles = follower.bundles_to(&trusted).map_err(refused)?;
    let mut bundles =
        stream::iter(bundles).map(|id| fetch(client, id, from)).buffered(BUNDLES_AHEAD);
    while let Some(Fetched { id, bytes, runs, unknown, payloads }) = bundles.try_next().await? {
        let entries = parse_bundle(&bytes, id.width).map_err(Failure::refused)?;
        for published in follower.take(id, &entries).map_err(refused)? {
            let payload = payloads.get(&published.payload_digest()).map(Vec::as_slice);
            // The monitor reports an invalid entry, and goes on.
            let _reported = follower.hear(&published, payload.unwrap_or_default());
        }
        for (first, statements) in runs {
            monitor.examine(first, &statements, &payloads, follower, findings);
        }
        for index in unknown {
            let text = "this entry was not checked: this version does not know its content type, so update Attestry";
            findings.add(Severity::Problem, index, Kind::UnknownFormat, text.to_owned());
        }
    }
    follower.settle(&note, client.pin()?.policy()).map_err(refused)
}

fn report(state: &State, from: u64, findings: &Findings, output: &Output) {
    let listed = findings.listed();
    for finding in &listed {
        let label = match finding.severity {
            Severity::Notice => "notice ",
            Severity::Warning => "WARNING",
            Severity::Problem => "PROBLEM",
        };
        let text = finding.text.replace(char::is_control, " ");
        output.line(format_args!("{label}  entry {}: {text}", finding.index));
    }
    let (size, (keys, dual_control)) = (state.follower.size().0, state.monitor.summary());
    let (problems, warnings) =
        (findings.count(Severity::Problem), findings.count(Severity::Warning));
    let unlisted = problems + warnings + findings.count(Severity::Notice) - listed.len();
    if unlisted > 0 {
        output.caution(format_args!("{unlisted} more findings are counted but not listed: a check lists 10,000 of each severity"));
    }
    let summary = format!(
        "checked {} new entries of {size}: {problems} problems, {warnings} warnings",
        size - from
    );
    if problems == 0 {
        output.good(summary)
    } else {
        output.caution(summary)
    }
    let earlier = state.problems.saturating_sub(problems);
    if earlier > 0 {
        output.caution(format_args!("earlier checks found {earlier} problems"));
    }
    let programs =
        if dual_control.is_empty() { "none".to_owned() } else { dual_control.join(", ") };
    output.line(format_args!("  {keys} keys; programs under dual control: {programs}"));
    output.json(&serde_json::json!({
        "ok": problems == 0, "from": from, "size": size, "problems": problems, "warnings": warnings,
        "earlier_problems": earlier, "dual_control": dual_control, "findings": listed, "unlisted": unlisted,
    }));
}
