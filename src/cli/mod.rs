//! The command line: one file for each command.
//!
//! Exit codes: 0 done, 1 refused or not verified, 2 unusable input or usage, 3 the service cannot
//! be reached or failed.

mod agreement;
pub mod answers;
mod ban;
mod bench;
pub mod client;
mod custody;
mod demo;
mod draw;
mod enroll;
mod export;
mod facts;
mod flags;
mod fsck;
mod held;
mod key;
mod key_changes;
mod lineage;
mod newest;
mod office;
pub mod output;
mod passphrase;
pub mod pin;
mod policy;
mod program;
mod purge;
mod register;
mod release;
mod review;
mod scrub;
mod selection;
mod serve;
pub mod submit;
mod sync;
mod takedown;
mod trust;
mod uses;
mod verify;
mod webhook;
mod withdraw;
mod witnessed;

use std::process::ExitCode;

use clap::{Parser, Subcommand};

use self::output::{Failure, Output};

const EXIT_CODES: &str = "Exit codes: 0 done, 1 refused or not verified, 2 unusable input or usage, \
    3 the service cannot be reached or failed";

/// A compliance and provenance ledger for contributed work.
#[derive(Parser)]
#[command(name = "attestry", version, about, propagate_version = true, after_help = EXIT_CODES)]
struct Arguments {
    /// Print one JSON object instead of text.
    #[arg(long, global = true)]
    json: bool,
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Run the service.
    Serve(serve::Arguments),
    /// Make or show a key.
    #[command(subcommand)]
    Key(key::Command),
    /// Fetch a log's key, compare its fingerprint and write a trust policy.
    Trust(trust::Arguments),
    /// Enrol a key with an invitation.
    Enroll(enroll::Arguments),
    /// Invite a member (administrators).
    Invite(enroll::InviteArguments),
    /// Search files for what must not leave, visible and hidden, offline.
    Scrub(scrub::Arguments),
    /// Attest to a piece of work and submit it.
    Submit(submit::Arguments),
    /// Countersign a submission, or send it back with reasons (reviewers).
    Review(review::Arguments),
    /// Ask what a submission may be used for (reviewers).
    Clear(review::ClearArguments),
    /// List the flags that block a submission's clearance, or waive them (legal officers).
    Waive(flags::Arguments),
    /// Manage bans on files that were erased in a takedown (legal officers).
    #[command(subcommand)]
    Ban(ban::Command),
    /// Take consent back.
    Withdraw(withdraw::Arguments),
    /// Object to content, and follow what becomes of it; nobody needs a key.
    #[command(subcommand)]
    Notice(takedown::notice::Command),
    /// Handle takedown cases (legal officers).
    #[command(subcommand)]
    Case(takedown::case::Command),
    /// See what to remove from releases that you took along, and say that you read it.
    #[command(subcommand)]
    Removals(takedown::recipients::Command),
    /// Be called when something has to be removed from releases that you took along (consumers).
    #[command(subcommand)]
    Webhook(webhook::Command),
    /// Keep content from being destroyed (legal officers).
    #[command(subcommand)]
    Hold(takedown::hold::Command),
    /// Find submissions by what is sealed (legal officers).
    Search(takedown::search::Arguments),
    /// Show every statement about a submission.
    Custody(custody::Arguments),
    /// Take everything about a submission along, for somebody who has to check it (legal officers).
    Export(export::Arguments),
    /// Release what is cleared, and take releases along.
    #[command(subcommand)]
    Release(release::Command),
    /// State which run used a release (consumers).
    Use(uses::Arguments),
    /// Show where a submission went, or what a run used.
    Lineage(lineage::Arguments),
    /// Verify statements, proofs, packs and directories offline.
    Verify(attestry_verify::Arguments),
    /// Follow a log, and learn which submissions may not be used any more.
    Sync(sync::Arguments),
    /// Delete what was recalled from a release on disk, keep what is suspended, and sign that it is gone (consumers).
    Purge(purge::Arguments),
    /// Show the main job from end to end, on built-in samples.
    Demo(demo::Arguments),
    /// Open programs, and list their members and work.
    #[command(subcommand)]
    Program(program::Command),
    /// Check a data directory that no service is using.
    Fsck(fsck::Arguments),
    /// Check policies, ask why something is allowed or not, or decide again what was decided.
    #[command(subcommand)]
    Policy(policy::Command),
    /// Measure this machine.
    #[command(subcommand)]
    Bench(bench::Command),
    /// Draw a page of a PDF file for the service.
    #[command(hide = true)]
    DrawPage(draw::Arguments),
}

/// Runs the command of this process's arguments.
pub fn run() -> ExitCode {
    let Arguments { json, command } = match Arguments::try_parse() {
        Ok(arguments) => arguments,
        Err(error) => return unusable(&error),
    };
    let output = Output::new(json);
    let result = match command {
        Command::Serve(arguments) => serve::run(arguments, &output),
        Command::Key(command) => key::run(command, &output),
        Command::Trust(arguments) => trust::run(arguments, &output),
        Command::Enroll(arguments) => enroll::run(arguments, &output),
        Command::Invite(arguments) => enroll::invite(arguments, &output),
        Command::Scrub(arguments) => scrub::run(arguments, &output),
        Command::Submit(arguments) => submit::run(arguments, &output),
        Command::Review(arguments) => review::run(arguments, &output),
        Command::Clear(arguments) => review::clear(&arguments, &output),
        Command::Waive(arguments) => flags::waive(&arguments, &output),
        Command::Ban(command) => ban::run(&command, &output),
        Command::Withdraw(arguments) => withdraw::run(arguments, &output),
        Command::Notice(command) => takedown::notice::run(command, &output),
        Command::Case(command) => takedown::case::run(command, &output),
        Command::Removals(command) => takedown::recipients::run(&command, &output),
        Command::Webhook(command) => webhook::run(&command, &output),
        Command::Hold(command) => takedown::hold::run(command, &output),
        Command::Search(arguments) => takedown::search::run(&arguments, &output),
        Command::Custody(arguments) => custody::run(arguments, &output),
        Command::Export(arguments) => export::run(&arguments, &output),
        Command::Release(command) => release::run(command, &output),
        Command::Use(arguments) => uses::run(&arguments, &output),
        Command::Lineage(arguments) => lineage::run(&arguments, &output),
        Command::Verify(arguments) => verify::run(&arguments, &output),
        Command::Sync(arguments) => sync::run(&arguments, &output),
        Command::Purge(arguments) => purge::run(&arguments, &output),
        Command::Demo(arguments) => demo::run(arguments, &output),
        Command::Program(command) => program::run(command, &output),
        Command::Fsck(arguments) => fsck::run(arguments, &output),
        Command::Policy(command) => policy::run(command, &output),
        Command::Bench(command) => bench::run(command, &output),
        Command::DrawPage(arguments) => draw::run(&arguments),
    };
    match result {
        Ok(code) => code,
        Err(failure) => output.fail(&failure),
    }
}

/// Prints help and version to standard output, errors to standard error; in JSON mode errors are an object.
fn unusable(error: &clap::Error) -> ExitCode {
    if !error.use_stderr() {
        let _printed = error.print();
        return ExitCode::SUCCESS;
    }
    if std::env::args_os().any(|argument| argument == "--json") {
        return Output::new(true).fail(&Failure::usage(error.render().to_string().trim()));
    }
    let _printed = error.print();
    ExitCode::from(output::USAGE)
}

/// Runs a future on a runtime of its own, with a thread for each core.
fn block_on<T>(future: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    runtime.map_err(|error| Failure::service(format!("no runtime: {error}")))?.block_on(future)
}
