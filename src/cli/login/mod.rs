//! `attestry login`, `logins` and `logout`: the services and key files that commands use without `--server` and `--key`.

pub(super) mod defaults;
pub(super) mod saving;

use std::{fs, io, path::PathBuf, process::ExitCode};

use attestry_client::Client;
use attestry_platform::keys::Signer as _;
use attestry_sdk::{
    login::{Login, login_file},
    named_login::LoginName,
};
use attestry_terminal::shell_word;
use clap::builder::{OsStringValueParser, TypedValueParser};

use super::{
    block_on,
    output::{Failure, Output},
    passphrase::Unlocking,
    pin::Pin,
    trust::fingerprint,
};

/// ID of `--as`.
pub(super) const OPTION: &str = "login-name";

pub(super) fn name_parser() -> impl TypedValueParser<Value = LoginName> {
    OsStringValueParser::new().try_map(|text| LoginName::parse(&text))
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

pub fn run(
    arguments: &Arguments,
    name: Option<&LoginName>,
    output: &Output,
) -> Result<ExitCode, Failure> {
    let Arguments { server, key, trust, unlocking } = arguments;
    name.map(|name| name.require_available(key)).transpose()?;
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
    let login = name.map_or_else(|| Login::save(server, key), |name| name.save(server, key))?;
    let fingerprint = pin.log_key().map(fingerprint).unwrap_or_default();
    output.good(format_args!("logged in to {} as {}", login.server, record.roles.join(", ")));
    if let Some(name) = name {
        output.line(format_args!("  login        {name}"));
    }
    output.line(format_args!("  key          {}", login.key.display()));
    output.line(format_args!("  program      {}", record.program));
    output.line(format_args!("  fingerprint  {fingerprint}"));
    if is_new && trust.is_none() {
        output.line("  Confirm the fingerprint with the operator through a separate channel.");
    }
    output.json(&serde_json::json!({
        "server": login.server, "file": login.key, "key": record, "fingerprint": fingerprint,
        "login": name.map(LoginName::to_string),
    }));
    Ok(ExitCode::SUCCESS)
}

/// Lists the saved logins, without contacting their services.
pub fn list(output: &Output) -> ExitCode {
    let named = LoginName::all().into_iter().map(|name| (Some(name.to_string()), name.read()));
    let mut logins = Vec::new();
    for (name, saved) in std::iter::once((None, Login::read())).chain(named) {
        match saved {
            Ok(saved) => logins.extend(saved.map(|login| (name, login))),
            Err(reason) => output.caution(reason),
        }
    }
    for (name, Login { server, key }) in &logins {
        let name = name.as_deref().unwrap_or("(default)");
        let note = if key.exists() { "" } else { " (the key file is missing)" };
        output.line(format_args!("{name:<16}  {server}  {}{note}", key.display()));
    }
    if logins.is_empty() {
        output.line("there is no saved login; create one with: attestry enroll LINK");
    }
    let rows = logins.iter().map(|(name, login)| {
        serde_json::json!({ "login": name, "server": login.server, "file": login.key })
    });
    output.json(&serde_json::json!({ "logins": Vec::from_iter(rows) }));
    ExitCode::SUCCESS
}

pub fn logout(name: Option<&LoginName>, output: &Output) -> Result<ExitCode, Failure> {
    let (removed, saved) = match name {
        Some(name) => (true, name.remove().map_err(Failure::usage)?),
        None => {
            let saved = Login::read().ok().flatten();
            (remove_default()?, saved)
        }
    };
    output.good(match name {
        Some(name) => format!("removed the login {name}; the key file is unchanged"),
        None if removed => "removed the saved login; the key file is unchanged".to_owned(),
        None => "there is no default login".to_owned(),
    });
    if let Some(Login { server, key }) = saved.filter(|login| login.key.exists()) {
        let option = name.map(|name| format!(" --as {}", shell_word(name.to_string())));
        let command = saving::login_command(&server, &key) + &option.unwrap_or_default();
        output.line(format_args!("  to log in again: {command}"));
    }
    if name.is_none() && !LoginName::all().is_empty() {
        output.line("  your named logins remain; `attestry logins` lists them");
    }
    output.json(&serde_json::json!({ "removed": removed }));
    Ok(ExitCode::SUCCESS)
}

/// Returns whether there was a default login.
fn remove_default() -> Result<bool, Failure> {
    match login_file().map(fs::remove_file) {
        Some(Ok(())) => Ok(true),
        Some(Err(error)) if error.kind() != io::ErrorKind::NotFound => {
            Err(Failure::usage(format!("the saved login cannot be removed: {error}")))
        }
        _ => Ok(false),
    }
}
