//! `attestry recover-admin`: the operator invites a new administrator from the host.

use std::{net::SocketAddr, process::ExitCode};

use attestry_app::admin_recovery::recover_admin;
use attestry_http::routes::identity::keys::enrolment_link;
use attestry_proof::key::Thumbprint;
use attestry_service::{
    admin_recovery::AdminRecovery,
    identity::{enroll::OPERATIONS, members::PersonProfile},
};

use super::{
    block_on,
    output::{Failure, Output},
    storage::StorageArguments,
};

/// Which service, and for whom.
#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    storage: StorageArguments,
    /// Program that needs an administrator.
    #[arg(long, default_value = OPERATIONS)]
    program: String,
    /// Name of the new administrator. Required under dual control.
    #[arg(long, requires = "email")]
    name: Option<String>,
    /// E-mail address of the new administrator.
    #[arg(long, requires = "name")]
    email: Option<String>,
    /// Revoke this stolen key, or the key that it was rotated to; may be repeated. Otherwise its thief can revoke the
    /// new administrator.
    #[arg(long, value_name = "KEY", value_parser = key_id, allow_hyphen_values = true)]
    revoke: Vec<Thumbprint>,
    /// URL that clients use, for the link. Default: http:// and the address of --listen.
    #[arg(long, value_name = "URL")]
    public_url: Option<String>,
    /// Address that the service listens on.
    #[arg(long, value_name = "ADDRESS", default_value = "127.0.0.1:8080")]
    listen: SocketAddr,
    /// Confirm that this is publicly logged, and that all staff are notified.
    #[arg(long)]
    yes: bool,
}

fn key_id(text: &str) -> Result<Thumbprint, &'static str> {
    Thumbprint::from_base64url(text).ok_or("a key ID has 43 characters")
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let program = arguments.program.as_str();
    if !arguments.yes {
        return Err(Failure::usage(format!(
            "this invites a new administrator of {program}, records that in the public log, and notifies all staff; \
             run it again with --yes"
        )));
    }
    let person = arguments.name.clone().zip(arguments.email.clone());
    let person = person.map(|(name, email)| PersonProfile { name, email });
    let asked = AdminRecovery { program, person: person.as_ref(), revoke: &arguments.revoke };
    let recovered = block_on(async {
        let (storage, backends) = arguments.storage.connect().await?;
        recover_admin(&storage, backends, asked).await
    })?;
    let base =
        arguments.public_url.clone().unwrap_or_else(|| format!("http://{}", arguments.listen));
    let link = recovered.code.map(|code| enrolment_link(base.trim_end_matches('/'), &code));
    let ids = |keys: &[Thumbprint]| keys.iter().map(ToString::to_string).collect::<Vec<_>>();
    let (revoked, administrators) = (ids(&recovered.revoked), ids(&recovered.administrators));

    output.good(format_args!("logged the recovery as entry {}", recovered.entry));
    revoked.iter().for_each(|key| output.line(format_args!("  revoked {key}")));
    output.line(format_args!(
        "  {} staff members are e-mailed when the service starts with a mail server",
        recovered.notified
    ));
    if !administrators.is_empty() {
        output.caution(format_args!(
            "these administrators' keys are still valid; if one is stolen, run this again with --revoke KEY: {}",
            administrators.join(" ")
        ));
    }
    match &link {
        Some(link) => {
            output.line("Start the service, and give this link to the new administrator. It works once, for a week:");
            output.line(format_args!("  {link}"));
        }
        None => output.line(format_args!(
            "{program} is under dual control. Start the service: the link is e-mailed once one of the program's \
             officers has signed the request."
        )),
    }
    output.json(&serde_json::json!({
        "admin_link": link, "program": program, "entry": recovered.entry.0, "revoked": revoked,
        "administrators": administrators, "notified": recovered.notified,
    }));
    Ok(ExitCode::SUCCESS)
}
