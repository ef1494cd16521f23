//! `attestry doctor`: runs every check at once against the settings of `serve`, and reports within a fixed time.

mod postgres;
mod probes;

use std::{
    process::ExitCode,
    sync::{Arc, mpsc},
    thread,
    time::{Duration, Instant},
};

use attestry_service::installation::{Finding, Verdict};
use serde::Serialize;

use self::probes::Check;
use super::Arguments;
use crate::cli::output::{Output, REFUSED};

/// A check that takes longer has failed. The command ends within ten seconds.
const DEADLINE: Duration = Duration::from_secs(8);

#[derive(Serialize)]
struct Row {
    name: &'static str,
    #[serde(flatten)]
    finding: Finding,
}

pub(in crate::cli) fn run(arguments: Arguments, output: &Output) -> ExitCode {
    let deadline = Instant::now() + DEADLINE;
    let arguments = Arc::new(arguments);
    let checks = Check::all().chain(postgres::checks(&arguments));
    let running =
        Vec::from_iter(checks.map(|check| (check.name(), start(check, Arc::clone(&arguments)))));
    let mut rows = Vec::new();
    for (name, result) in running {
        let finding = result.recv_timeout(deadline.saturating_duration_since(Instant::now())).unwrap_or_else(|_| {
            Verdict::Failed.because(
                format_args!("no answer within {} seconds", DEADLINE.as_secs()),
                "Check its address, that it is running, and any firewall. If it or this machine is only busy, try again.",
            )
        });
        show(name, &finding, output);
        rows.push(Row { name, finding });
    }
    let count = |status: Verdict| rows.iter().filter(|row| row.finding.status == status).count();
    let failed = count(Verdict::Failed);
    let warnings = count(Verdict::Warning);
    output.line(format_args!("\n{failed} failed, {warnings} with a warning"));
    output.json(&serde_json::json!({ "checks": rows, "failed": failed, "warnings": warnings }));
    if failed == 0 { ExitCode::SUCCESS } else { ExitCode::from(REFUSED) }
}

/// Each check has its own thread, which is abandoned if it hangs: a dead mount or a name lookup cannot be cancelled.
fn start(check: Check, arguments: Arc<Arguments>) -> mpsc::Receiver<Finding> {
    let (report, result) = mpsc::channel();
    thread::spawn(move || {
        let _too_late = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
            Ok(runtime) => report.send(runtime.block_on(check.run(&arguments))),
            Err(error) => report
                .send(Verdict::Failed.because(error, "Raise this user's limit on open files.")),
        };
    });
    result
}

fn show(name: &str, finding: &Finding, output: &Output) {
    let status = match finding.status {
        Verdict::Ok => "ok",
        Verdict::Off => "off",
        Verdict::Warning => "warning",
        Verdict::Failed => "FAILED",
    };
    output.line(format_args!("{status:<8} {name:<15} {}", finding.detail.trim_end()));
    if let Some(next_step) = &finding.next_step {
        output.line(format_args!("{:24} {next_step}", ""));
    }
}
