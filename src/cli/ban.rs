//! Bans on erased files: the check before a contractor signs, and `attestry ban lift`.

use std::{path::Path, process::ExitCode};

use attestry_api::clearance::flags::{BannedAnswer, BannedQuestion, LiftRequest, Lifted};
use attestry_client::Client;
use attestry_http::routes::clearance::flags::{FILES_ASKED_MAX, ban_message};
use attestry_proof::{hash::Hash, manifest::FileRecord};
use attestry_service::intake::common::is_common;
use reqwest::Method;
use sha2::{Digest as _, Sha256};
use uuid::Uuid;

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

/// Banned files that a refusal names.
const NAMED_MAX: usize = 20;

#[derive(clap::Subcommand)]
pub enum Command {
    /// Lift the ban on a file, so that it can be submitted again.
    Lift(LiftArguments),
}

/// Which ban to lift.
#[derive(clap::Args)]
pub struct LiftArguments {
    /// The file's SHA-256 hash, as shown in the error message, or a copy of the file.
    #[arg(value_name = "SHA256_OR_FILE")]
    file: String,
    /// Reason, in at most 120 characters. It is logged.
    #[arg(long, value_name = "TEXT")]
    reason: String,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(Command::Lift(arguments): &Command, output: &Output) -> Result<ExitCode, Failure> {
    let sha256 = match Hash::from_hex(&arguments.file.trim().to_lowercase()) {
        Some(sha256) => sha256,
        None => digest_of(Path::new(&arguments.file)).map_err(|error| {
            Failure::usage(format!(
                "{} is neither a SHA-256 hash nor a readable file: {error}",
                arguments.file
            ))
        })?,
    };
    let request = LiftRequest { sha256: sha256.to_hex(), reason: arguments.reason.clone() };
    let lifted: Lifted = block_on(async {
        let client = arguments.caller.connect().await?;
        client.send_json(Method::POST, "/api/v1/lifted-bans", &request).await
    })?;
    output.good(format_args!("the ban on {sha256} is lifted"));
    output.json(&lifted);
    Ok(ExitCode::SUCCESS)
}

fn digest_of(path: &Path) -> std::io::Result<Hash> {
    let (mut file, mut hasher) = (std::fs::File::open(path)?, Sha256::new());
    let mut buffer = vec![0; 1 << 16];
    loop {
        match std::io::Read::read(&mut file, &mut buffer)? {
            0 => return Ok(Hash(hasher.finalize().into())),
            read => hasher.update(&buffer[..read]),
        }
    }
}

/// Refuses files that the service would refuse, by their paths. Only digests are sent.
pub(super) async fn refuse_banned(
    client: &Client,
    submission: Uuid,
    files: &[&FileRecord],
) -> Result<(), Failure> {
    let path = format!("/api/v1/submissions/{submission}/files/banned");
    let mut refused = Vec::new();
    for some in files.chunks(FILES_ASKED_MAX) {
        let digests = |common: bool| {
            let files = some.iter().filter(|file| is_common(&file.path) == common);
            files.map(|file| file.sha256.to_hex()).collect()
        };
        let question = BannedQuestion { sha256: digests(false), common: digests(true) };
        let answer: BannedAnswer = client.send_json(Method::POST, &path, &question).await?;
        let banned = some.iter().filter(|file| answer.banned.contains(&file.sha256.to_hex()));
        refused.extend(banned.map(|file| ban_message(&file.path, file.sha256)));
    }
    if refused.is_empty() {
        return Ok(());
    }
    let more = refused.len().saturating_sub(NAMED_MAX);
    refused.truncate(NAMED_MAX);
    refused.extend((more > 0).then(|| format!("and {more} more files")));
    Err(Failure::refused(format!("nothing was signed or uploaded:\n  {}", refused.join("\n  "))))
}
