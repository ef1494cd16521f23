//! `attestry use`: state which run used a release, so that whoever objects can be told where work went.

use std::{
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_api::releases::{ReleaseInfo, uses::UseInfo};
use attestry_client::Client;
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    keys::Signer as _,
};
use attestry_proof::{
    hash::Hash,
    payload::{
        consumer::{RunKind, Use, UsedMembers},
        fields::{Digest, SubmissionId, Timestamp},
    },
};
use attestry_service::releases::uses::named_members;

use super::{
    block_on,
    office::Signing,
    output::{Failure, Output},
    pin::Caller,
    release::sha256_of,
    takedown::{read, state},
};

/// Which run.
#[derive(clap::Args)]
pub struct Arguments {
    /// Program name.
    program: String,
    /// Release version.
    #[arg(id = "release-version", value_name = "VERSION")]
    version: String,
    /// Your name for the run, such as its ID in your tracker.
    #[arg(long, value_name = "ID")]
    run: String,
    /// evaluation or training.
    #[arg(long, value_parser = kind)]
    kind: RunKind,
    /// The model that was evaluated or trained.
    #[arg(long, value_name = "NAME")]
    model: String,
    /// Results file. Only its SHA-256 hash is recorded; the file is not uploaded.
    #[arg(long, value_name = "FILE")]
    results: Option<PathBuf>,
    /// File that lists the submissions used, one ID per line. Default: the whole release.
    #[arg(long, value_name = "FILE")]
    only: Option<PathBuf>,
    /// When the release was used, such as 2026-01-31T09:30:00Z [default: now].
    #[arg(long, value_name = "TIME")]
    at: Option<String>,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    signing: Signing,
}

fn kind(text: &str) -> Result<RunKind, String> {
    RunKind::parse(text).ok_or_else(|| "the kind must be evaluation or training".to_owned())
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let results = arguments.results.as_deref().map(|file| {
        sha256_of(file).map_err(|error| Failure::usage(format!("{}: {error}", file.display())))
    });
    let run = Run {
        run: &arguments.run,
        kind: arguments.kind,
        model: &arguments.model,
        results: results.transpose()?,
        members: arguments.only.as_deref().map_or(Ok(UsedMembers::All), only)?,
        used_at: match &arguments.at {
            Some(at) => read("--at", at)?,
            None => Timestamp::new(SystemClock.now())
                .ok_or_else(|| Failure::usage("the clock is outside the years 1 to 9999"))?,
        },
    };
    let object = block_on(async {
        let client = arguments.caller.connect().await?;
        let release = client.release(&arguments.program, &arguments.version).await?;
        let body = run.with(&release)?;
        if let Some(before) = already_stated(&client, &body).await? {
            output.good(format_args!("already recorded: entry {}", before.index));
            return Ok(serde_json::json!({ "kind": "use", "stated_before": before }));
        }
        state(&client, (release.id, body), &arguments.signing, output).await
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}

/// What is said of a run, but for the release.
pub(super) struct Run<'a> {
    pub run: &'a str,
    pub kind: RunKind,
    pub model: &'a str,
    pub results: Option<Hash>,
    pub members: UsedMembers,
    pub used_at: Timestamp,
}

impl Run<'_> {
    /// What is signed.
    ///
    /// # Errors
    /// A [`Failure`] if a name holds what cannot be shown.
    pub(super) fn with(self, release: &ReleaseInfo) -> Result<Use, Failure> {
        Ok(Use {
            release: SubmissionId(release.id),
            stated: read("the release", &release.leaf)?,
            run: read("--run", self.run)?,
            kind: self.kind,
            model: read("--model", self.model)?,
            used_at: self.used_at,
            results: self.results.map(Digest),
            members: self.members,
        })
    }
}

/// Reads ids, a line each.
fn only(file: &Path) -> Result<UsedMembers, Failure> {
    let unusable =
        |reason: &dyn std::fmt::Display| Failure::usage(format!("{}: {reason}", file.display()));
    let text = super::release::read_ids(file).map_err(|error| unusable(&error))?;
    named_members(&text).map_err(|error| unusable(&error))
}

/// The same use by this key, if it was stated before.
async fn already_stated(client: &Client, body: &Use) -> Result<Option<UseInfo>, Failure> {
    let own = client.signer()?.public_key().thumbprint().to_string();
    let named = body.members.named();
    let only = (!named.is_empty()).then(|| named.iter().map(|id| id.0).collect::<Vec<_>>());
    let results = body.results.map(|digest| digest.to_string());
    let same = |used: &UseInfo| {
        used.key == own
            && used.release.id == body.release.0
            && used.kind == body.kind.as_str()
            && used.model == body.model.as_str()
            && (&used.results, &used.only) == (&results, &only)
    };
    Ok(client.uses(body.run.as_str()).await?.into_iter().find(same))
}
