//! `attestry login` and `logout`: the service and key file that commands use when `--server` and `--key` are omitted.

use std::{
    fs, io,
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_client::Client;
use attestry_platform::keys::Signer as _;
use attestry_sdk::login::{Login, login_file};
use attestry_terminal::capture;

use super::{
    block_on,
    output::{Failure, Output},
    passphrase::Unlocking,
    pin::Pin,
    trust::fingerprint,
};

/// Saves a login for a key that was just enrolled, unless one exists whose key file is still there.
pub(super) fn save_first(server: &str, key: &Path, output: &Output) {
    let is_library = capture(|_| {});
    if !is_library && Login::read().is_ok_and(|saved| saved.is_none_or(|saved| !saved.key.exists()))
    {
        save_or_warn(server, key, output);
    }
}

/// Moves the saved login to the new key, if it names the old one.
pub(super) fn follow_rotation(old: &Path, new: &Path, output: &Output) {
    if let (Ok(Some(saved)), Ok(old)) = (Login::read(), fs::canonicalize(old))
        && fs::canonicalize(&saved.key).is_ok_and(|saved| saved == old)
    {
        save_or_warn(&saved.server, new, output);
    }
}

/// The key is already enrolled, so a failure here must not fail the command.
fn save_or_warn(server: &str, key: &Path, output: &Output) {
    match Login::save(server, key) {
        Ok(_) => output.line("  Saved as your login: you can omit --server and --key."),
        Err(failure) => output.caution(format_args!("the login was not saved: {failure}")),
    }
}

/// What to save.
#[derive(clap::Args)]
pub struct Arguments {
    /// URL of the service. Default: ATTESTRY_SERVER, or the saved login.
    #[arg(long, value_name = "URL")]
    server: String,
    /// Your key file; you can download one on the service's Account page. Default: ATTESTRY_KEY, or
    /// the saved login.
    #[arg(long, value_name = "FILE")]
    key: PathBuf,
    /// Trust policy of the log, if you have one. Default: pin the log that responds.
    #[arg(long, value_name = "FILE")]
    trust: Option<PathBuf>,
    #[command(flatten)]
    unlocking: Unlocking,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { server, key, trust, unlocking } = arguments;
    let signer = unlocking.read(key)?;
    let thumbprint = signer.public_key().thumbprint().to_string();
    let (pin, is_new, keys) = block_on(async {
        let (pin, is_new) = Pin::for_enrolment(server, key, trust.as_deref()).await?;
        let client = Client::pinned(server, signer, pin).await?;
        let keys = client.keys().await?;
        Ok((client.pin()?.clone(), is_new, keys))
    })?;
    let record = keys.into_iter().find(|it| it.thumbprint == thumbprint);
    let record = record.filter(|it| it.revoked_index.is_none()).ok_or_else(|| {
        Failure::refused(format!(
            "the key {thumbprint} is not enrolled at {server}, or was revoked; choose another key \
             file, or run: attestry enroll"
        ))
    })?;
    if is_new {
        pin.write_beside(key, server)?;
    }
    let login = Login::save(server, key)?;
    let fingerprint = pin.log_key().map(fingerprint).unwrap_or_default();
    output.good(format_args!("logged in to {} as {}", login.server, record.roles.join(", ")));
    output.line(format_args!("  key          {}", login.key.display()));
    output.line(format_args!("  program      {}", record.program));
    output.line(format_args!("  fingerprint  {fingerprint}"));
    if is_new && trust.is_none() {
        output.line("  Confirm the fingerprint with the operator through a separate channel.");
    }
    output.json(&serde_json::json!({
        "server": login.server, "file": login.key, "key": record, "fingerprint": fingerprint,
    }));
    Ok(ExitCode::SUCCESS)
}

pub fn logout(output: &Output) -> Result<ExitCode, Failure> {
    let removed = match login_file().map(fs::remove_file) {
        Some(Ok(())) => true,
        Some(Err(error)) if error.kind() != io::ErrorKind::NotFound => {
            return Err(Failure::usage(format!("the saved login cannot be removed: {error}")));
        }
        _ => false,
    };
    output.good(match removed {
        true => "removed the saved login; the key file is unchanged",
        false => "there is no saved login",
    });
    output.json(&serde_json::json!({ "removed": removed }));
    Ok(ExitCode::SUCCESS)
}
