//! `attestry webhook`: be called when something has to be removed from releases that were taken along.

use std::process::ExitCode;

use attestry_api::notifications::webhooks::{WebhookInfo, WebhookRequest};
use reqwest::Method;

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

const PATH: &str = "/api/v1/webhooks";

/// What to do with the webhook of this key.
#[derive(clap::Subcommand)]
pub enum Command {
    /// Register a webhook URL, replacing any existing one.
    Add(AddArguments),
    /// Show your webhook.
    List(Arguments),
    /// Remove your webhook.
    Remove(Arguments),
}

/// Where to call.
#[derive(clap::Args)]
pub struct AddArguments {
    /// A public https URL.
    #[arg(value_name = "URL")]
    url: String,
    #[command(flatten)]
    caller: Caller,
}

/// Who asks.
#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    caller: Caller,
}

pub fn run(command: &Command, output: &Output) -> Result<ExitCode, Failure> {
    match command {
        Command::Add(arguments) => {
            let request = WebhookRequest { url: arguments.url.clone() };
            let webhook: WebhookInfo = block_on(async {
                arguments.caller.connect().await?.send_json(Method::POST, PATH, &request).await
            })?;
            output.good(format_args!("webhook registered: {}", webhook.url));
            output.line(
                "  deliveries are signed (Standard Webhooks) with this secret, which will not be \
                 shown again:",
            );
            output.line(format_args!("  {}", webhook.secret.as_deref().unwrap_or_default()));
            output.json(&webhook);
        }
        Command::List(arguments) => {
            let webhooks: Vec<WebhookInfo> =
                block_on(async { arguments.caller.connect().await?.get_signed(PATH).await })?;
            if webhooks.is_empty() {
                output.line("no webhook is registered");
            }
            for WebhookInfo { url, registered_at, .. } in &webhooks {
                output.line(format_args!("{url}  since {registered_at}"));
            }
            output.json(&serde_json::json!({ "webhooks": webhooks }));
        }
        Command::Remove(arguments) => {
            block_on(async {
                arguments.caller.connect().await?.send_signed(Method::DELETE, PATH).await
            })?;
            output.good("webhook removed");
            output.json(&serde_json::json!({ "webhooks": [] }));
        }
    }
    Ok(ExitCode::SUCCESS)
}
