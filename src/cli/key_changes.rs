//! `attestry key rotate`, `approve` and `replace`: how one key takes over from another.

use std::{path::PathBuf, process::ExitCode};

use attestry_client::Client;
use attestry_platform::{
    clock::{Clock as _, SystemClock},
    entropy::{OsEntropy, random_bytes},
    keys::Signer as _,
};
use attestry_proof::{
    cose::Subject,
    key::Thumbprint,
    payload::{
        Official, Payload,
        fields::{Date, KeyId, Salt},
        key_approval::{IdentityMethod, IdentityProof, KeyApproval},
        key_event::MemberRole,
        text::{Line, Name},
    },
};
use attestry_sdk::{login::Login, named_login::LoginName, signing::preview::catalogue};

use super::{
    block_on,
    login::saving,
    office::Signing,
    output::{Failure, Output},
    passphrase::{Unlocking, read_next},
    pin::{Caller, Pin, path_beside},
    register::{prompting, report_saved},
};

/// The key that takes over.
#[derive(clap::Args)]
pub struct RotateArguments {
    #[command(flatten)]
    caller: Caller,
    /// The new key file. Create it first with: attestry key new.
    #[arg(long, value_name = "FILE")]
    to: PathBuf,
    /// scheduled, suspected-compromise or device-change.
    #[arg(long, default_value = "scheduled")]
    reason: String,
    /// File with the new key's passphrase on its first line. Default: prompt if the key has one.
    #[arg(long, value_name = "FILE")]
    new_passphrase_file: Option<PathBuf>,
}

pub fn rotate(
    arguments: &RotateArguments,
    login: Option<&LoginName>,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let new = read_next(&arguments.to, arguments.new_passphrase_file.as_deref())?;
    let (old, answer) = block_on(async {
        let client = arguments.caller.connect().await?;
        let answer = client.rotate(&new, &arguments.reason).await?;
        client.pin()?.write_beside(&arguments.to, client.base())?;
        Ok((client.signer()?.public_key().thumbprint(), answer))
    })?;
    output.good(format_args!(
        "rotated to {} at entry {}; the old key can no longer sign",
        answer.key.thumbprint, answer.registered.index
    ));
    output.line(format_args!("  sign with {} from now on", arguments.to.display()));
    saving::follow_key(
        |saved| saving::holds_key(saved, old, Some(arguments.caller.key_file())),
        &arguments.to,
        login,
        output,
    );
    output.json(&answer);
    Ok(ExitCode::SUCCESS)
}

/// What an officer approves.
#[derive(clap::Args)]
pub struct ApproveArguments {
    /// ID of the lost key.
    #[arg(allow_hyphen_values = true)]
    lost: String,
    /// ID of the replacement key, as given to you by its holder.
    #[arg(long = "with", value_name = "THUMBPRINT", allow_hyphen_values = true)]
    replacement: String,
    #[command(flatten)]
    caller: Caller,
    /// How you verified the holder's identity: in-person, video, notary or organisation.
    #[arg(long, value_name = "METHOD")]
    identity: String,
    /// Evidence that you saw, without document numbers; may be repeated.
    #[arg(long = "seen", value_name = "DOCUMENT")]
    seen: Vec<String>,
    /// Role to sign as: legal or admin. Default: your key's role.
    #[arg(long)]
    role: Option<String>,
    #[command(flatten)]
    signing: Signing,
}

pub fn approve(arguments: &ApproveArguments, output: &Output) -> Result<ExitCode, Failure> {
    let lost = thumbprint(&arguments.lost)?;
    let replacement = thumbprint(&arguments.replacement)?;
    let signing = &arguments.signing;
    let object = block_on(async {
        let client = arguments.caller.connect().await?;
        let catalogue = catalogue(&client).await?;
        let keys = client.keys().await?;
        let find = |wanted: Thumbprint| {
            let wanted = wanted.to_string();
            keys.iter().find(move |key| key.thumbprint == wanted)
        };
        let record = find(lost).ok_or_else(|| {
            Failure::refused(format!("the key {lost} is not enrolled in this log"))
        })?;
        let own = find(client.signer()?.public_key().thumbprint());
        let roles = own.map(|key| key.roles.clone()).unwrap_or_default();
        let capacity = capacity(arguments.role.as_deref(), &roles)?;
        let body = KeyApproval {
            lost: KeyId(lost),
            replacement: KeyId(replacement),
            program: Name::new(record.program.as_str()).map_err(Failure::service)?,
            identity_proof: identity_proof(arguments)?,
            officer_is_another_person: true,
        };
        let envelope = signing.options(output)?.envelope(&catalogue, "key-approval", capacity)?;
        let salt = Salt(random_bytes(&OsEntropy));
        let payload: Payload = Official::new(salt, envelope, body).map_err(Failure::usage)?.into();
        let (about, out) = (Subject::Key(lost), signing.out.as_deref());
        let said = prompting(out, signing.yes, output)
            .sign_payload(&client, about, &payload, &catalogue)
            .await?;
        output.good(format_args!("approved: entry {}", said.registered.index));
        output.line(
            "  once there are enough approvals, a request made in a browser takes effect by itself; \
             otherwise the holder runs: attestry key replace",
        );
        Ok(report_saved(&said, output))
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}

fn identity_proof(arguments: &ApproveArguments) -> Result<IdentityProof, Failure> {
    let method = IdentityMethod::parse(&arguments.identity).ok_or_else(|| {
        Failure::usage("--identity must be one of: in-person, video, notary, organisation")
    })?;
    let seen = arguments.seen.iter().map(|text| {
        Line::new(text.as_str()).map_err(|error| Failure::usage(format!("--seen: {error}")))
    });
    let date = Date(SystemClock.now().date_naive());
    Ok(IdentityProof { method, documents_seen: seen.collect::<Result<_, _>>()?, date })
}

fn capacity(asked: Option<&str>, roles: &[String]) -> Result<MemberRole, Failure> {
    let role = match asked {
        Some(word) => MemberRole::parse(word),
        None => [MemberRole::Legal, MemberRole::Admin]
            .into_iter()
            .find(|role| roles.iter().any(|word| word == role.as_str())),
    };
    role.filter(|role| matches!(role, MemberRole::Legal | MemberRole::Admin)).ok_or_else(|| {
        Failure::usage(
            "only legal officers and administrators can approve: use --role legal or admin",
        )
    })
}

/// The key that takes the place of a lost one.
#[derive(clap::Args)]
pub struct ReplaceArguments {
    /// ID of the lost key.
    #[arg(allow_hyphen_values = true)]
    lost: String,
    /// The new key file.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// URL of the service. Default: ATTESTRY_SERVER, or the saved login.
    #[arg(long, value_name = "URL")]
    server: String,
    /// Trust policy of the log, if you have one. Default: pin the log that responds.
    #[arg(long, value_name = "FILE")]
    trust: Option<PathBuf>,
    #[command(flatten)]
    unlocking: Unlocking,
}

pub fn replace(
    arguments: &ReplaceArguments,
    login: Option<&LoginName>,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let lost = thumbprint(&arguments.lost)?;
    // A stolen key's file is still there.
    let has_lost_key = |saved: &Login| saving::holds_key(saved, lost, None);
    if let Some(name) = login
        && !name.read().is_ok_and(|saved| saved.as_ref().is_some_and(has_lost_key))
    {
        name.require_available(&arguments.key)?;
    }
    let signer = arguments.unlocking.read(&arguments.key)?;
    let server = &arguments.server;
    let (pin, pinned, answer) = block_on(async {
        let trust = arguments.trust.as_deref();
        let (pin, new) = Pin::for_enrolment(server, &arguments.key, trust).await?;
        let client = Client::pinned(server, signer, pin.clone()).await?;
        Ok((pin, new, client.replace(lost).await?))
    })?;
    if pinned {
        pin.write_beside(&arguments.key, server)?;
    }
    output.good(format_args!(
        "{} replaced the lost key at entry {}",
        answer.key.thumbprint, answer.registered.index
    ));
    output.line(format_args!("  log pinned in {}", path_beside(&arguments.key).display()));
    let moved = saving::follow_key(has_lost_key, &arguments.key, login, output);
    if (login.is_some() || !moved) && !saving::save_enrolled(server, &arguments.key, login, output)?
    {
        saving::suggest_login(server, &arguments.key, output);
    }
    output.json(&answer);
    Ok(ExitCode::SUCCESS)
}

pub(super) fn thumbprint(text: &str) -> Result<Thumbprint, Failure> {
    Thumbprint::from_base64url(text).ok_or_else(|| {
        Failure::usage("a key ID has 43 characters; print it with: attestry key show")
    })
}
