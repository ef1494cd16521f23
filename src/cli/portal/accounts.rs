//! `attestry service-account`: the credentials with which a portal prepares drafts.

use std::{
    fs,
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_api::portal::{ServiceAccountInfo, ServiceAccountRequest};
use reqwest::Method;

use crate::cli::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

/// What to do with service accounts.
#[derive(clap::Subcommand)]
pub enum Command {
    /// Create a service account, or replace the token and scopes of an existing one.
    Create(CreateArguments),
    /// List the service accounts of a program.
    List(Program),
    /// Revoke a service account's token and open invitations, and remove its webhook. Its drafts can still be signed.
    Revoke(Named),
}

/// The program, and who asks.
#[derive(clap::Args)]
pub struct Program {
    /// Program of the service account. Default: your own, or main for an administrator of operations.
    #[arg(long, value_parser = name)]
    program: Option<String>,
    #[command(flatten)]
    caller: Caller,
}

/// One account.
#[derive(clap::Args)]
pub struct Named {
    /// Name of the account: a-z, 0-9 and hyphens.
    #[arg(value_parser = name)]
    name: String,
    #[command(flatten)]
    within: Program,
}

/// The account to create.
#[derive(clap::Args)]
pub struct CreateArguments {
    #[command(flatten)]
    account: Named,
    /// What it may do: create, read or erase its own drafts, or invite contractors; may be repeated.
    #[arg(long = "scope", value_name = "SCOPE", value_delimiter = ',', value_parser = ["create", "read", "erase", "invite"],
          default_values = ["create", "read"])]
    scopes: Vec<String>,
    /// Public https URL that receives its events.
    #[arg(long, value_name = "URL")]
    webhook: Option<String>,
    /// Write the token to this file, readable only by you, instead of printing it.
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
}

/// Names are part of a URL's path. The service checks the rest.
fn name(text: &str) -> Result<String, &'static str> {
    let fits = |it: char| it.is_ascii_alphanumeric() || "-_.".contains(it);
    match !text.is_empty() && text.chars().all(fits) {
        true => Ok(text.to_owned()),
        false => Err("use a-z, 0-9 and hyphens"),
    }
}

impl Program {
    /// A client, and the path of the program's service accounts.
    async fn connect(&self) -> Result<(attestry_client::Client, String), Failure> {
        let client = self.caller.connect().await?;
        let program =
            attestry_sdk::members::program_or_own(&client, self.program.as_deref()).await?;
        Ok((client, format!("/api/v1/programs/{program}/service-accounts")))
    }
}

pub fn run(command: &Command, output: &Output) -> Result<ExitCode, Failure> {
    match command {
        Command::Create(arguments) => create(arguments, output)?,
        Command::List(within) => {
            let accounts: Vec<ServiceAccountInfo> = block_on(async {
                let (client, path) = within.connect().await?;
                client.get_signed(&path).await
            })?;
            if accounts.is_empty() {
                output.line("the program has no service accounts");
            }
            for ServiceAccountInfo { name, scopes, revoked, created_at, .. } in &accounts {
                let state = if *revoked { "revoked".to_owned() } else { scopes.join(", ") };
                output.line(format_args!("{name}  {state}  created {created_at}"));
            }
            output.json(&serde_json::json!({ "service_accounts": accounts }));
        }
        Command::Revoke(Named { name, within }) => {
            block_on(async {
                let (client, path) = within.connect().await?;
                client.send_signed(Method::DELETE, &format!("{path}/{name}")).await
            })?;
            output.good(format_args!("revoked the service account {name}"));
            output.json(&serde_json::json!({ "revoked": name }));
        }
    }
    Ok(ExitCode::SUCCESS)
}

fn create(arguments: &CreateArguments, output: &Output) -> Result<(), Failure> {
    let CreateArguments { account: Named { name, within }, scopes, webhook, token_file } =
        arguments;
    let request = ServiceAccountRequest { scopes: scopes.clone(), webhook_url: webhook.clone() };
    // The request ends the account's earlier token, so the new one must have a place first.
    token_file.as_deref().map(require_writable).transpose()?;
    let mut account: ServiceAccountInfo = block_on(async {
        let (client, path) = within.connect().await?;
        client.send_json(Method::PUT, &format!("{path}/{name}"), &request).await
    })?;
    output.good(format_args!("service account {name} may: {}", account.scopes.join(", ")));
    if let Some(file) = token_file {
        let token = account.token.take().unwrap_or_default();
        attestry_client::write(file, format!("{token}\n").as_bytes()).map_err(|error| {
            Failure::usage(format!(
                "{error}; the new token is lost, and any earlier one has stopped working, so run this command again"
            ))
        })?;
        output.line(format_args!("  token           in {}", file.display()));
    } else {
        output.line(format_args!("  token           {}", account.token.as_deref().unwrap_or("")));
    }
    if let Some(secret) = &account.webhook_secret {
        output.line(format_args!("  webhook secret  {secret}"));
    }
    output.line(
        "  Secrets are not shown again. Any earlier token of this account has stopped working.",
    );
    output.json(&account);
    Ok(())
}

/// Leaves an existing file as it is.
fn require_writable(file: &Path) -> Result<(), Failure> {
    let checked = if file.exists() {
        fs::File::options().append(true).open(file).map(drop)
    } else {
        attestry_client::write(file, b"")?;
        fs::remove_file(file)
    };
    checked.map_err(|error| Failure::usage(format!("{}: {error}", file.display())))
}
