//! `attestry login` and `logout`: the service and key file that commands use when `--server` and `--key` are omitted.

use std::{
    env, fs, io,
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_client::{Client, write};
use attestry_platform::keys::Signer as _;
use serde::{Deserialize, Serialize};

use super::{
    block_on,
    output::{Failure, Output},
    passphrase::Unlocking,
    pin::Pin,
    trust::fingerprint,
};

/// A saved login. It names the key file, and holds no secret.
#[derive(Serialize, Deserialize)]
pub(super) struct Login {
    pub(super) server: String,
    pub(super) key: PathBuf,
}

fn file() -> Option<PathBuf> {
    let named = env::var_os("XDG_STATE_HOME").map(PathBuf::from).filter(|it| it.is_absolute());
    let state = named.or_else(|| Some(env::home_dir()?.join(".local/state")))?;
    Some(state.join("attestry/login.json"))
}

impl Login {
    /// The saved login, if there is one.
    pub(super) fn read() -> Result<Option<Self>, String> {
        let Some(file) = file() else { return Ok(None) };
        let read = match fs::read(&file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => Err(error.to_string()),
            Ok(bytes) => serde_json::from_slice(&bytes).map_err(|error| error.to_string()),
        };
        read.map(Some).map_err(|reason| {
            format!(
                "the saved login {} cannot be read ({reason}); remove it with: attestry logout",
                file.display()
            )
        })
    }

    fn save(server: &str, key: &Path) -> Result<Self, Failure> {
        let file = file().ok_or_else(|| {
            Failure::usage("there is no home directory to save the login in; set XDG_STATE_HOME")
        })?;
        let key = std::path::absolute(key).map_err(Failure::usage)?;
        let login = Self { server: server.trim_end_matches('/').to_owned(), key };
        write(&file, &serde_json::to_vec_pretty(&login).map_err(Failure::usage)?)?;
        Ok(login)
    }
}

/// Saves a login for a key that was just enrolled, unless one exists whose key file is still there.
pub(super) fn save_first(server: &str, key: &Path, output: &Output) {
    let is_library = super::call::capture(|_| {});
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
    let removed = match file().map(fs::remove_file) {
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
