//! Runs a command inside another program, which gets its JSON result in place of printed output. The Python client
//! is built on this, so that it signs, verifies and resumes exactly as the command line does.

use std::{cell::RefCell, ffi::OsString, process::ExitCode};

use serde::Serialize;
use serde_json::Value;

use super::{
    Arguments, Command, configuration, enroll, invite, key,
    output::{Failure, Output, REFUSED, SERVICE, USAGE},
    purge, release, scrub, status, submit, sync, uses,
};

thread_local! {
    /// The outcome of the command that this thread runs for [`call`].
    static CAPTURED: RefCell<Option<Outcome>> = const { RefCell::new(None) };
}

/// What a command did.
#[derive(Debug, Default, Serialize)]
pub struct Outcome {
    /// Its exit code.
    pub exit_code: u8,
    /// What it prints with `--json`, if it got that far.
    pub result: Option<Value>,
    /// Why it failed.
    pub error: Option<String>,
    /// Its warnings.
    pub warnings: Vec<String>,
}

/// Runs a client command, given its arguments without the program's name. It blocks, so call it outside an async runtime.
#[must_use]
pub fn call(arguments: Vec<OsString>) -> Outcome {
    CAPTURED.set(Some(Outcome::default()));
    let ended = dispatch(arguments);
    let outcome = CAPTURED.take().unwrap_or_default();
    match ended {
        Ok(code) => {
            let known =
                [REFUSED, USAGE, SERVICE].into_iter().find(|it| code == ExitCode::from(*it));
            Outcome { exit_code: known.unwrap_or_default(), ..outcome }
        }
        Err(failure) => {
            Outcome { exit_code: failure.code(), error: Some(failure.to_string()), ..outcome }
        }
    }
}

/// Names only the client's commands, so that the linker can leave the server out.
fn dispatch(arguments: Vec<OsString>) -> Result<ExitCode, Failure> {
    let arguments = std::iter::once("attestry".into()).chain(arguments).collect();
    let parsed = configuration::parse_from::<Arguments>(arguments);
    let parsed = parsed.map_err(|error| Failure::usage(error.render().to_string().trim()))?;
    let output = &Output::new(true);
    match parsed.command {
        Command::Key(command) => key::run(command, output),
        Command::Enroll(arguments) => enroll::run(arguments, output),
        Command::Invite(arguments) => invite::run(&arguments, output),
        Command::Scrub(arguments) => scrub::run(arguments, output),
        Command::Submit(arguments) => submit::run(arguments, output),
        Command::Status(arguments) => status::run(&arguments, output),
        Command::Release(command) => release::run(command, output),
        Command::Sync(arguments) => sync::run(&arguments, output),
        Command::Purge(arguments) => purge::run(&arguments, output),
        Command::Use(arguments) => uses::run(&arguments, output),
        _ => Err(Failure::usage("this command is available only in the attestry program")),
    }
}

/// Applies `keep` if this thread runs a command for [`call`], and says whether it does.
pub(super) fn capture(keep: impl FnOnce(&mut Outcome)) -> bool {
    CAPTURED.with_borrow_mut(|captured| captured.as_mut().map(keep).is_some())
}
