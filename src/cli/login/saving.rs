//! Keeps the saved logins in step with the commands that enroll or change a key.

use std::{fs, path::Path};

use attestry_platform::keys::{
    Signer as _,
    file::{self, KeyFileError},
};
use attestry_proof::key::Thumbprint;
use attestry_sdk::{login::Login, named_login::LoginName};
use attestry_terminal::{capture, shell_word};

use crate::cli::output::{Failure, Output};

/// Saves the login of a key that was just enrolled: under `name`, or else as the default login if there is none.
/// Returns whether it was saved.
///
/// # Errors
/// A [`Failure`] if the login that the user named could not be saved.
pub(in crate::cli) fn save_enrolled(
    server: &str,
    key: &Path,
    name: Option<&LoginName>,
    output: &Output,
) -> Result<bool, Failure> {
    if let Some(name) = name {
        name.save(server, key).map_err(|failure| {
            Failure::usage(format!(
                "the key is enrolled, but its login was not saved: {failure}\nSave it with: {} --as NAME",
                login_command(server, key)
            ))
        })?;
        output.line(format_args!("  Saved as the login {name}: add --as {name} to any command."));
        return Ok(true);
    }
    let is_library = capture(|_| {});
    let is_first = Login::read().is_ok_and(|saved| saved.is_none_or(|saved| !saved.key.exists()));
    Ok(!is_library && is_first && save_default(server, key, output))
}

/// `stem`, or else the first of `stem-2`, `stem-3` and so on that no login has.
pub(in crate::cli) fn unused_name(stem: &str) -> Option<LoginName> {
    let saved = LoginName::all();
    let valid = |text: &str| match LoginName::parse(text.as_ref()) {
        Ok(name @ LoginName::Own(_)) => Some(name),
        _ => None,
    };
    let numbered = (2..saved.len() + 2).map(|number| format!("{stem}-{number}"));
    std::iter::once(stem.to_owned())
        .chain(numbered)
        .filter_map(|text| valid(&text))
        .find(|name| !saved.contains(name))
}

/// Whether a login's file holds this key. A copy that has a passphrase is recognized only if it equals `file`.
pub(in crate::cli) fn holds_key(saved: &Login, id: Thumbprint, file: Option<&Path>) -> bool {
    match file::read(&saved.key) {
        Ok(signer) => signer.public_key().thumbprint() == id,
        Err(KeyFileError::Protected { .. }) => file
            .and_then(|it| fs::read(it).ok())
            .is_some_and(|bytes| fs::read(&saved.key).is_ok_and(|it| it == bytes)),
        Err(_) => false,
    }
}

/// Moves every login that `has_old_key` to the new key. `used` is the login that the command ran with. Returns whether
/// there was one.
pub(in crate::cli) fn follow_key(
    has_old_key: impl Fn(&Login) -> bool,
    new: &Path,
    used: Option<&LoginName>,
    output: &Output,
) -> bool {
    let default = Login::read().ok().flatten().filter(&has_old_key);
    let mut moved = default.is_some_and(|saved| save_default(&saved.server, new, output));
    let used = used.cloned().or_else(|| LoginName::from_variable().ok().flatten());
    for name in LoginName::all().into_iter().chain(used) {
        let Some(saved) = name.read().ok().flatten().filter(&has_old_key) else { continue };
        match name.replace(&saved.server, new) {
            Ok(()) => {
                output.line(format_args!("  The login {name} now uses the new key."));
                moved = true;
            }
            Err(failure) => {
                output.caution(format_args!("the login {name} still has the old key: {failure}"));
            }
        }
    }
    moved
}

/// For a key that was enrolled while the default login belongs to another.
pub(in crate::cli) fn suggest_login(server: &str, key: &Path, output: &Output) {
    let command = login_command(server, key);
    output
        .line(format_args!("  No login was saved for this key. To save one: {command} --as NAME"));
}

/// The command that saves a login for a key.
pub(in crate::cli) fn login_command(server: &str, key: &Path) -> String {
    format!("attestry login --server {} --key {}", shell_word(server), shell_word(key))
}

/// The key is already enrolled, so a failure here must not fail the command.
fn save_default(server: &str, key: &Path, output: &Output) -> bool {
    let saved = Login::save(server, key);
    match &saved {
        Ok(_) => output.line("  Saved as your login: you can omit --server and --key."),
        Err(failure) => output.caution(format_args!("the login was not saved: {failure}")),
    }
    saved.is_ok()
}
