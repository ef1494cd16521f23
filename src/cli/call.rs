//! Runs a command inside another program, which gets its JSON result in place of printed output. It is kept for programs
//! that were written against it; new ones use `attestry-sdk`.

use std::{ffi::OsString, process::ExitCode};

use attestry_terminal::{Outcome, captured};

use super::{
    Arguments, Command, configuration, enroll, invite, key,
    output::{Failure, Output, REFUSED, SERVICE, USAGE},
    purge, release, scrub, status, submit, sync, uses,
};

/// Runs a client command, given its arguments without the program's name. It blocks, so call it outside an async runtime.
#[must_use]
pub fn call(arguments: Vec<OsString>) -> Outcome {
    let (ended, outcome) = captured(|| dispatch(arguments));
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
        Command::Key(command) => key::run(command, parsed.login.as_ref(), output),
        Command::Enroll(arguments) => enroll::run(arguments, parsed.login.as_ref(), output),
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
