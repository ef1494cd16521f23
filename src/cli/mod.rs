//! The command line: one file for each command.
//!
//! Exit codes: 0 done, 1 refused or not verified, 2 unusable input or usage, 3 the service cannot
//! be reached or failed.

mod agreement;
mod approval;
mod backup;
mod ban;
mod call;
mod check;
mod completions;
mod configuration;
mod custody;
mod decisions;
mod draw;
mod enroll;
mod export;
mod flags;
mod format;
mod fsck;
mod help;
mod home;
mod invite;
mod key;
mod key_changes;
mod lineage;
mod login;
mod member_lookup;
mod migrate;
mod model;
mod monitor;
mod new_file;
mod office;
mod organization;
mod originals;
mod output_files;
mod passphrase;
pub mod pin;
mod policy;
mod portal;
mod program;
mod purge;
mod recognition;
mod recover_admin;
mod register;
mod release;
mod reread;
mod restore;
mod restore_losses;
mod review;
mod scrub;
mod selection;
mod serve;
mod sign_in_rule;
mod status;
mod storage;
pub mod submit;
mod summary;
mod sync;
mod takedown;
mod trust;
mod uses;
mod verify;
mod webhook;
mod withdraw;
mod witness;
mod worker;
mod writable;

/// The answers file.
pub mod answers {
    pub use attestry_sdk::answers::{Answers, FileError, MAX_ANSWERS_BYTES, parse};
}

/// What commands print, and their exit codes.
pub mod output {
    pub use attestry_client::failure::{Failure, REFUSED, SERVICE, USAGE};
    pub use attestry_terminal::Output;
}

/// The client of the HTTP API.
pub use attestry_client as client;

use std::process::ExitCode;

use attestry_sdk::named_login::LoginName;
use attestry_terminal::block_on;
use clap::{CommandFactory as _, Parser, Subcommand};

use self::{
    help::GroupedHelp as _,
    output::{Failure, Output},
};

#[doc(hidden)]
pub use {self::call::call, attestry_terminal::Outcome};

const EXIT_CODES: &str = "Exit codes: 0 success, 1 refused or not verified, 2 invalid input or usage,\n\
     3 service unreachable or failed";

/// A compliance and provenance ledger for contributed work.
#[derive(Parser)]
#[command(name = "attestry", version, about, propagate_version = true, after_help = EXIT_CODES)]
#[command(grouped_by_role())]
struct Arguments {
    /// Print one JSON object instead of text.
    #[arg(long, global = true)]
    json: bool,
    /// Named login to use or save. Default: ATTESTRY_LOGIN.
    #[arg(id = login::OPTION, short = 'a', long = "as", value_name = "LOGIN", global = true)]
    #[arg(value_parser = login::name_parser())]
    login: Option<LoginName>,
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Run the service.
    Serve(Box<serve::Arguments>),
    /// Check an installation and its configuration.
    Doctor(Box<serve::Arguments>),
    /// Create, inspect, rotate and revoke keys.
    #[command(subcommand)]
    Key(key::Command),
    /// Confirm a log's key and write a trust policy.
    Trust(trust::Arguments),
    /// Accept an invitation, and save a login for it.
    Enroll(enroll::Arguments),
    /// Invite a member, or everyone in a spreadsheet.
    Invite(invite::Arguments),
    /// List, sign and decline requests under dual control.
    ///
    /// For administrators and legal officers.
    #[command(subcommand)]
    Approval(approval::Command),
    /// Manage the service accounts of contractor portals.
    #[command(subcommand)]
    ServiceAccount(portal::accounts::Command),
    /// Import, list and erase drafts for contractors to sign.
    #[command(subcommand)]
    Draft(portal::Command),
    /// Save a login for a key that is already enrolled.
    Login(login::Arguments),
    /// List your saved logins.
    Logins,
    /// Remove a saved login. Its key file stays.
    Logout,
    /// Scan files offline for sensitive information and redact it.
    Scrub(scrub::Arguments),
    /// Install, check or remove the name recognition model.
    #[command(subcommand)]
    Model(model::Command),
    /// Attest to a piece of work and submit it.
    Submit(submit::Arguments),
    /// Show the status of a submission.
    Status(status::Arguments),
    /// Accept a submission, or send it back with reasons.
    Review(review::Arguments),
    /// Request clearance decisions for a submission.
    Clear(review::ClearArguments),
    /// Retry the files that the service failed to read.
    Reread(reread::Arguments),
    /// List or waive the flags that block clearance.
    Waive(flags::Arguments),
    /// Approve recognized or unread work for clearance.
    Approve(recognition::Arguments),
    /// Manage bans on files that were erased in a takedown.
    #[command(subcommand)]
    Ban(ban::Command),
    /// Withdraw consent for a submission.
    Withdraw(withdraw::Arguments),
    /// File and follow a takedown notice or erasure request.
    ///
    /// No key is needed.
    #[command(subcommand)]
    Notice(takedown::notice::Command),
    /// Handle takedown cases; contractors file counter-notices.
    #[command(subcommand)]
    Case(takedown::case::Command),
    /// List and acknowledge deletion requests.
    #[command(subcommand)]
    Removals(takedown::recipients::Command),
    /// Manage your webhook for deletion requests.
    #[command(subcommand)]
    Webhook(webhook::Command),
    /// Place, acknowledge and release legal holds.
    #[command(subcommand)]
    Hold(takedown::hold::Command),
    /// Search submissions by keyword, file, excerpt, status or date.
    Search(takedown::search::Arguments),
    /// Record a company's other names, or exclude its work.
    #[command(subcommand)]
    Organization(organization::Command),
    /// Show the chain of custody of a submission.
    Custody(custody::Arguments),
    /// Export an audit pack.
    ///
    /// It covers submissions, a case, a legal hold, a person or a release.
    Export(export::Arguments),
    /// Download and compare releases; administrators create them.
    #[command(subcommand)]
    Release(release::Command),
    /// Record that a run used a release.
    Use(uses::Arguments),
    /// Draft the training-data summary of a model or a release.
    Summary(summary::Arguments),
    /// Trace a submission to releases and runs, or a run to its data.
    Lineage(lineage::Arguments),
    /// Verify statements, proofs, audit packs and releases offline.
    Verify(verify::Command),
    /// Check that files are in your release and still cleared.
    Check(check::Arguments),
    /// Fetch suspensions, recalls and lost clearances from the log.
    Sync(sync::Arguments),
    /// Audit a log, and report changes of roles and keys.
    ///
    /// Checks the log's consistency, signatures and entitlements.
    Monitor(monitor::Arguments),
    /// Cosign the checkpoints of logs that you trust.
    Witness(witness::Arguments),
    /// Delete recalled submissions from your copy and confirm it.
    ///
    /// Suspended submissions are preserved.
    Purge(purge::Arguments),
    /// Run an end-to-end demo; with --keep, explore it yourself.
    Demo(attestry_demo::Arguments),
    /// Manage programs, and list their members and submissions.
    #[command(subcommand)]
    Program(program::Command),
    /// Check the integrity of a stopped service's data.
    Fsck(fsck::Arguments),
    /// Move a stopped service to PostgreSQL, S3 or Transit.
    ///
    /// The copy is verified.
    Migrate(migrate::Arguments),
    /// Back up a running service, storing its secret keys separately.
    Backup(backup::Arguments),
    /// Test or restore a backup.
    ///
    /// Also continues a log that has lost entries or its guard.
    Restore(restore::Arguments),
    /// Invite a new administrator after a key was lost or stolen.
    ///
    /// Run it on the host, and stop the service first.
    RecoverAdmin(recover_admin::Arguments),
    /// Show or raise the log's format version.
    ///
    /// Run it on the host, and stop the service first.
    Format(format::Arguments),
    /// Validate policies, and explain or replay their decisions.
    #[command(subcommand)]
    Policy(policy::Command),
    /// Run benchmarks on this machine.
    #[command(subcommand)]
    Bench(attestry_bench::Benchmark),
    /// Print a completion script for a shell.
    Completions(completions::Arguments),
    /// Render a PDF page for the service.
    #[command(hide = true)]
    DrawPage(draw::Arguments),
    /// Read documents for the service.
    #[command(hide = true, name = attestry_worker::COMMAND)]
    Worker(worker::Arguments),
}

/// Runs the command of this process's arguments.
pub fn run() -> ExitCode {
    let Arguments { json, login, command } = match configuration::parse::<Arguments>() {
        Ok(arguments) => arguments,
        Err(error) => return unusable(&error),
    };
    let (output, login) = (Output::new(json), login.as_ref());
    // A full disk under a server's log must not keep it from starting, and a worker's parent checks its answers.
    let is_server = matches!(
        command,
        Command::Serve(_) | Command::Witness(_) | Command::Worker(_) | Command::DrawPage(_)
    );
    if !is_server && let Err(failure) = writable::require_writable_output() {
        return output.fail(&failure);
    }
    let result = match command {
        Command::Serve(arguments) => serve::run(*arguments, &output),
        Command::Doctor(arguments) => Ok(serve::doctor::run(*arguments, &output)),
        Command::Key(command) => key::run(command, login, &output),
        Command::Trust(arguments) => trust::run(arguments, &output),
        Command::Enroll(arguments) => enroll::run(arguments, login, &output),
        Command::Invite(arguments) => invite::run(&arguments, &output),
        Command::ServiceAccount(command) => portal::accounts::run(&command, &output),
        Command::Draft(command) => portal::run(&command, &output),
        Command::Login(arguments) => login::run(&arguments, login, &output),
        Command::Logins => Ok(login::list(&output)),
        Command::Approval(command) => approval::run(&command, &output),
        Command::Monitor(arguments) => monitor::run(&arguments, &output),
        Command::Witness(arguments) => witness::run(&arguments, &output),
        Command::RecoverAdmin(arguments) => recover_admin::run(&arguments, &output),
        Command::Format(arguments) => format::run(&arguments, &output),
        Command::Logout => login::logout(login, &output),
        Command::Scrub(arguments) => scrub::run(arguments, &output),
        Command::Model(command) => model::run(&command, &output),
        Command::Submit(arguments) => submit::run(arguments, &output),
        Command::Status(arguments) => status::run(&arguments, &output),
        Command::Review(arguments) => review::run(arguments, &output),
        Command::Clear(arguments) => review::clear(&arguments, &output),
        Command::Organization(command) => organization::run(command, &output),
        Command::Reread(arguments) => reread::run(&arguments, &output),
        Command::Waive(arguments) => flags::waive(&arguments, &output),
        Command::Approve(arguments) => recognition::approve(&arguments, &output),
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
        Command::Summary(arguments) => summary::run(&arguments, &output),
        Command::Lineage(arguments) => lineage::run(&arguments, &output),
        Command::Verify(arguments) => verify::run(&arguments, &output),
        Command::Check(arguments) => check::run(&arguments, &output),
        Command::Sync(arguments) => sync::run(&arguments, &output),
        Command::Purge(arguments) => purge::run(&arguments, &output),
        Command::Demo(arguments) => attestry_demo::run(arguments, &output),
        Command::Program(command) => program::run(command, &output),
        Command::Fsck(arguments) => fsck::run(arguments, &output),
        Command::Migrate(arguments) => migrate::run(&arguments, &output),
        Command::Backup(arguments) => backup::run(&arguments, &output),
        Command::Restore(arguments) => restore::run(&arguments, &output),
        Command::Policy(command) => policy::run(command, &output),
        Command::Bench(benchmark) => benchmark.run(&output),
        Command::Completions(shell) => Ok(completions::run(&shell, Arguments::command(), &output)),
        Command::DrawPage(arguments) => draw::run(&arguments),
        Command::Worker(arguments) => worker::run(&arguments),
    };
    output.finish(result)
}

/// Prints help and version to standard output, errors to standard error; in JSON mode errors are an object.
fn unusable(error: &clap::Error) -> ExitCode {
    if !error.use_stderr() {
        return match error.print() {
            Err(lost) if lost.kind() != std::io::ErrorKind::BrokenPipe => Output::new(false)
                .fail(&Failure::usage(format!("standard output could not be written: {lost}"))),
            _ => ExitCode::SUCCESS,
        };
    }
    if std::env::args_os().any(|argument| argument == "--json") {
        return Output::new(true).fail(&Failure::usage(error.render().to_string().trim()));
    }
    let _printed = error.print();
    ExitCode::from(output::USAGE)
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    /// clap checks this only with debug assertions, which are off. The first of two such flags hides the other.
    #[test]
    fn no_command_has_a_flag_twice() {
        let mut commands = vec![super::Arguments::command()];
        while let Some(command) = commands.pop() {
            let mut seen = std::collections::HashSet::new();
            for flag in command.get_arguments().filter_map(clap::Arg::get_long) {
                assert!(seen.insert(flag), "{} has --{flag} twice", command.get_name());
            }
            commands.extend(command.get_subcommands().cloned());
        }
    }
}
