//! `attestry draft`: drafts that a service account prepares for contractors to sign.

pub mod accounts;
pub(super) mod import;

use std::process::ExitCode;

use attestry_api::portal::DraftInfo;
use attestry_sdk::selection::printable;
use reqwest::Method;
use uuid::Uuid;

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

/// What to do with drafts.
#[derive(clap::Subcommand)]
pub enum Command {
    /// Create a draft for each row of a spreadsheet (service accounts). It is safe to run again.
    Import(import::Arguments),
    /// List the drafts of your program (legal officers), or those that wait for your signature.
    List(ListArguments),
    /// Permanently erase a draft that is not signed (legal officers, or its contractor).
    Erase(EraseArguments),
}

/// Who asks.
#[derive(clap::Args)]
pub struct ListArguments {
    #[command(flatten)]
    caller: Caller,
}

/// The draft to erase.
#[derive(clap::Args)]
pub struct EraseArguments {
    /// ID of the draft.
    draft: Uuid,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(command: &Command, output: &Output) -> Result<ExitCode, Failure> {
    match command {
        Command::Import(arguments) => return import::run(arguments, output),
        Command::List(ListArguments { caller }) => {
            let drafts = block_on(async { caller.connect().await?.drafts().await })?;
            if drafts.is_empty() {
                output.line("there are no drafts");
            }
            for DraftInfo { id, status, held, contractor, external_id, .. } in &drafts {
                let held = if *held == Some(true) { ", on legal hold" } else { "" };
                let contractor = printable(contractor.as_deref().unwrap_or("(erased)"));
                let external_id = printable(external_id);
                output.line(format_args!("{id}  {status}{held}  {contractor}  {external_id}"));
            }
            output.json(&serde_json::json!({ "drafts": drafts }));
        }
        Command::Erase(EraseArguments { draft, caller }) => {
            let path = format!("/api/v1/drafts/{draft}");
            block_on(async { caller.connect().await?.send_signed(Method::DELETE, &path).await })?;
            output.good(format_args!("erased the draft {draft}"));
            output.json(&serde_json::json!({ "erased": draft }));
        }
    }
    Ok(ExitCode::SUCCESS)
}
