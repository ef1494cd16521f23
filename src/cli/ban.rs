//! `attestry ban lift`: allows an erased file again.

use std::{path::Path, process::ExitCode};

use attestry_api::clearance::flags::{LiftRequest, Lifted};
use attestry_proof::hash::Hash;
use attestry_sdk::scan::files::sha256_of;
use reqwest::Method;

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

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
        None => sha256_of(Path::new(&arguments.file)).map_err(|error| {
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
