//! `attestry case file`: a file that whoever sent a notice attached.

use std::{io::Write as _, path::PathBuf, process::ExitCode};

use attestry_proof::{hash::Hash, payload::fields::Digest};
use uuid::Uuid;

use super::{
    super::{
        block_on,
        output::{Failure, Output},
        pin::Caller,
    },
    read,
};

/// Which file.
#[derive(clap::Args)]
pub struct Arguments {
    /// Case ID.
    case: Uuid,
    /// SHA-256 hash of the file, from `attestry case show`.
    sha256: String,
    /// File to write; it must not exist. The attachment has not been checked: open it with care.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Digest(sha256) = read("SHA256", &arguments.sha256)?;
    let content = block_on(async {
        arguments.caller.connect().await?.attached_file(arguments.case, sha256).await
    })?;
    if Hash::of(&content) != sha256 {
        return Err(Failure::service("the service sent a different file"));
    }
    let path = arguments.out.display();
    let unusable = |error: std::io::Error| Failure::usage(format!("{path}: {error}"));
    let mut file = std::fs::File::create_new(&arguments.out).map_err(unusable)?;
    file.write_all(&content).map_err(unusable)?;
    output.good(format_args!("saved: {path}"));
    output.json(&serde_json::json!({ "sha256": sha256.to_hex(), "size": content.len() }));
    Ok(ExitCode::SUCCESS)
}
