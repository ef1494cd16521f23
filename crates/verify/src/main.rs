//! `attestry-verify`: verifies offline. Exit codes: 0 verified, 1 not verified, 2 unusable input.

#![forbid(unsafe_code)]

use std::io::{IsTerminal as _, Write as _};
use std::process::ExitCode;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use attestry_verify::release::Progress;
use attestry_verify::{Arguments, InputError, Report, exit_code, run_showing, run_strictly};
use clap::Parser;

const EXIT_CODES: &str = "Exit codes: 0 verified, 1 not verified, 2 invalid input or usage";

/// Verify evidence from an Attestry log offline.
#[derive(Parser)]
#[command(name = "attestry-verify", version, after_help = EXIT_CODES)]
struct Command {
    #[command(flatten)]
    arguments: Arguments,
    /// For releases: also fail on links, desktop litter and the files of git, and check redundant
    /// signatures.
    #[arg(long)]
    strict: bool,
    #[command(flatten)]
    age: attestry_verify::AgeLimit,
    /// Print one JSON object instead of text.
    #[arg(long)]
    json: bool,
}

/// Time between two looks at how far it is.
const LOOK_EVERY: Duration = Duration::from_millis(200);

/// Verifies, and says how far it is where a person waits.
fn run(arguments: &Arguments, is_strict: bool, for_people: bool) -> Result<Report, InputError> {
    let progress = Progress::default();
    let verify = || match is_strict {
        true => run_strictly(arguments, &progress, &|_| {}),
        false => run_showing(arguments, &progress),
    };
    let shows_counters = for_people && std::io::stderr().is_terminal();
    thread::scope(|scope| {
        let ((_running, ended), progress) = (mpsc::channel(), &progress);
        scope.spawn(move || show(progress, &ended, shows_counters));
        verify()
    })
}

fn show(progress: &Progress, ended: &Receiver<()>, shows_counters: bool) {
    let began = Instant::now();
    while ended.recv_timeout(LOOK_EVERY) == Err(RecvTimeoutError::Timeout) {
        if let Some(wait) = progress.take_wait_report() {
            let _gone = writeln!(std::io::stderr().lock(), "{wait}");
        }
        let (members, total) = progress.members();
        if shows_counters && total > 0 {
            let megabytes = progress.bytes() / 1_000_000;
            let rate = progress.bytes() as f64 / 1e6 / began.elapsed().as_secs_f64();
            let files = progress.files();
            let mut stderr = std::io::stderr().lock();
            let _gone = write!(
                stderr,
                "\r\x1b[K{members} of {total} members, {files} files, {megabytes} MB, {rate:.0} MB/s"
            );
        }
    }
    if shows_counters {
        let _gone = write!(std::io::stderr().lock(), "\r\x1b[K");
    }
}

fn main() -> ExitCode {
    let Command { arguments, strict, age, json } = Command::parse();
    let outcome = run(&arguments, strict, !json);
    let outcome = outcome.and_then(|mut report| {
        report.check_age(std::time::SystemTime::now(), age.max_age);
        arguments.write_junit(&report).map(|()| report)
    });
    let code = exit_code(&outcome);
    let mut stdout = std::io::stdout().lock();
    let written = match &outcome {
        Ok(report) if json => writeln!(stdout, "{}", report.to_json()),
        Ok(report) => {
            let color = stdout.is_terminal() && std::env::var_os("NO_COLOR").is_none();
            write!(stdout, "{}", report.to_text(color))
        }
        Err(error) if json => {
            let error = serde_json::json!({ "error": error.to_string(), "exit_code": code });
            writeln!(stdout, "{error}")
        }
        Err(error) => writeln!(std::io::stderr().lock(), "error: {error}"),
    };
    // A reader that went away changes no verdict.
    if let Err(error) = written.and_then(|()| stdout.flush())
        && error.kind() != std::io::ErrorKind::BrokenPipe
    {
        let _gone = writeln!(
            std::io::stderr().lock(),
            "error: standard output could not be written: {error}"
        );
        return ExitCode::from(2);
    }
    ExitCode::from(code)
}
