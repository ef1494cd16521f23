//! `attestry policy`: check a folder of policies, ask why something is allowed or not, and decide
//! again what was decided.

mod bundle;
mod check;
mod explain;
mod fault;
mod replay;
mod situation;

use std::process::ExitCode;

use super::output::{Failure, Output};

/// What to do with policies.
#[derive(clap::Subcommand)]
pub enum Command {
    /// Validate the rules, clause texts and re-signing decisions in a folder. Exits with 0 if they
    /// are valid, 1 if not.
    Check(check::Arguments),
    /// Explain whether an action is allowed, and which rules decide. Exits with 0 if allowed, 1 if
    /// denied.
    Explain(explain::Arguments),
    /// Replay a submission's clearance decisions from the logged rules and facts. Exits with 0 if
    /// every decision agrees.
    Replay(replay::Arguments),
}

pub fn run(command: Command, output: &Output) -> Result<ExitCode, Failure> {
    match command {
        Command::Check(arguments) => check::run(&arguments, output),
        Command::Explain(arguments) => explain::run(arguments, output),
        Command::Replay(arguments) => replay::run(&arguments, output),
    }
}
