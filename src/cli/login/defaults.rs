//! Fills in `--server`, `--key` and `--trust` from a login or from variables.
//!
//! The order of precedence is: those options, `--as`, `ATTESTRY_SERVER` and `ATTESTRY_KEY`, `ATTESTRY_LOGIN`, and last
//! the default login.

use std::{env, ffi::OsString};

use attestry_client::pin::path_beside;
use attestry_sdk::{
    login::Login,
    named_login::{self, LoginName},
};
use clap::{
    Arg, ArgMatches, Command,
    error::{ContextKind, ContextValue},
};

use super::OPTION;
use crate::cli::configuration::{Setting, to_flag, variable};

/// The variables that say who runs a command.
pub(in crate::cli) const VARIABLES: [&str; 3] =
    ["ATTESTRY_SERVER", "ATTESTRY_KEY", named_login::VARIABLE];

/// A command, and what its command line has.
struct Invocation<'a> {
    command: &'a Command,
    given: &'a ArgMatches,
}

/// The options that a command needs and was not given.
pub(in crate::cli) fn settings(
    command: &Command,
    given: &ArgMatches,
) -> Result<Vec<Setting>, String> {
    let invocation = Invocation { command, given };
    let chosen = given.try_get_one::<LoginName>(OPTION).ok().flatten();
    if let Some(name) = chosen
        && !invocation.manages_login()
    {
        name.require()?;
        if invocation.has("key") {
            return Err(
                "--as and a key file both say who you are; give only one of them".to_owned()
            );
        }
    }
    let wanted = invocation.wanted(chosen.is_some());
    let reads_variable = chosen.is_none() && (!wanted.is_empty() || invocation.manages_login());
    let from_variable = if reads_variable { LoginName::from_variable()? } else { None };
    let name = chosen.or(from_variable.as_ref());

    let mut settings = Vec::new();
    if let Some(name) = from_variable.as_ref().filter(|_| invocation.manages_login()) {
        let flag = Some(OsString::from(format!("--as={name}")));
        settings.push(Setting { origin: named_login::VARIABLE.to_owned(), flag });
    }
    for option in wanted {
        let id = option.get_id().as_str();
        let Some((origin, value)) = invocation.lookup(id, name, chosen.is_some())? else {
            continue;
        };
        let flag = match option.get_long() {
            Some(long) => to_flag(long, option, &value).map_err(|it| format!("{origin}: {it}"))?,
            None => Some(value),
        };
        settings.push(Setting { origin, flag });
    }
    Ok(settings)
}

impl Invocation<'_> {
    fn option(&self, id: &str) -> Option<&Arg> {
        self.command.get_arguments().find(|option| option.get_id() == id)
    }

    fn has(&self, id: &str) -> bool {
        self.option(id).is_some() && self.given.value_source(id).is_some()
    }

    /// Whether the command takes a key that is not enrolled yet. A login's key is.
    fn takes_new_key(&self) -> bool {
        ["enroll", "replace"].contains(&self.command.get_name())
    }

    /// Whether `--as` names the login that the command saves or removes.
    fn manages_login(&self) -> bool {
        self.takes_new_key() || ["login", "logout"].contains(&self.command.get_name())
    }

    /// The options to fill in.
    fn wanted(&self, has_chosen_login: bool) -> Vec<&Arg> {
        let enrolls = self.command.get_name() == "enroll";
        // Where the service is optional, a command works offline or takes a link.
        let needs_service = if enrolls {
            self.has("code")
        } else {
            has_chosen_login || ["server", "key", "trust"].into_iter().any(|id| self.has(id))
        };
        [("server", needs_service), ("key", needs_service || enrolls), ("trust", false)]
            .into_iter()
            .filter(|(id, _)| !self.has(id))
            .filter_map(|(id, is_needed)| {
                self.option(id).filter(|option| is_needed || option.is_required_set())
            })
            .collect()
    }

    /// An option's value, and where it comes from.
    fn lookup(
        &self,
        id: &str,
        name: Option<&LoginName>,
        is_chosen: bool,
    ) -> Result<Option<(String, OsString)>, String> {
        let from_variable = || env::var_os(variable(id)).map(|value| (variable(id), value));
        let from_login = |origin: String, login: Login| {
            let value = match id {
                "server" => login.server.into(),
                "key" => login.require_key()?.key.into_os_string(),
                _ => path_beside(&login.key).into_os_string(),
            };
            Ok::<_, String>((format!("{origin} (--{id})"), value))
        };
        let named = || {
            let Some(name) = name else { return Ok(None) };
            // A login that is being created can take its server from elsewhere, but never its key.
            let may_be_new = self.takes_new_key() || self.manages_login() && self.has("key");
            let login = if may_be_new { name.read()? } else { Some(name.require()?) };
            login.map(|login| from_login(format!("the login {name}"), login)).transpose()
        };
        if id == "trust" {
            // What a verifier trusts is always stated, so the default login does not supply it.
            return named();
        }
        if id == "key" && self.takes_new_key() {
            return Ok(from_variable().filter(|_| name.is_none()));
        }
        if !is_chosen && let Some(found) = from_variable() {
            return Ok(Some(found));
        }
        match named()?.or_else(from_variable) {
            None => Login::read()?
                .map(|login| from_login("the saved login".to_owned(), login))
                .transpose(),
            found => Ok(found),
        }
    }
}

/// Advice for a command line that lacks an option which a login would supply.
pub(in crate::cli) fn tip(error: &clap::Error) -> Option<String> {
    let Some(ContextValue::Strings(missing)) = error.get(ContextKind::InvalidArg) else {
        return None;
    };
    let lacks = |option: &str| missing.iter().any(|it| it.starts_with(option));
    let names = Vec::from_iter(LoginName::all().iter().map(LoginName::to_string)).join(", ");
    if !names.is_empty() && (lacks("--server ") || lacks("--trust ")) {
        return Some(format!("or add --as with one of your logins: {names}"));
    }
    lacks("--server ").then(|| {
        "to omit --server and --key, run `attestry login` or set ATTESTRY_SERVER and ATTESTRY_KEY"
            .to_owned()
    })
}
