//! Offline verification of releases, audit packs and receipts. Unlike `attestry-verify`, it also replays the clearance
//! decisions in audit packs.

use std::{
    path::Path,
    sync::mpsc::{self, RecvTimeoutError},
    thread,
    time::Duration,
};

use attestry_client::failure::Failure;
use attestry_verify::{PackReport, ReplayOutcome, Verdict};

use crate::{Error, Event, Progress, Stage, replay::Replayer};

pub use attestry_verify::{Arguments, Report};

const REPORT_INTERVAL: Duration = Duration::from_millis(100);

/// Verifies a release on disk under the trust policy `trust`. With the `state` file of [`crate::sync::sync`], members that
/// were suspended or recalled since the download are findings too.
///
/// # Errors
/// [`Error::NotVerified`] with the findings, or a path that is no release.
pub fn verify_release(
    directory: &Path,
    trust: &Path,
    state: Option<&Path>,
    progress: &Progress,
) -> Result<Report, Error> {
    let mut arguments = Arguments::of(vec![directory.to_owned()], trust.to_owned());
    arguments.status = state.map(Path::to_owned);
    let report = verify(&arguments, false, progress)?;
    if !report.verified {
        return Err(Error::NotVerified {
            message: report.to_text(false),
            report: Box::new(report),
        });
    }
    if report.releases.is_empty() {
        return Err(Failure::usage(format!("{} is not a release", directory.display())).into());
    }
    Ok(report)
}

/// Verifies anything that `attestry verify` does. The verdict is [`Report::verified`]. If `is_strict`, links and desktop
/// litter in a release are findings.
///
/// # Errors
/// Input that cannot be read.
pub fn verify(
    arguments: &Arguments,
    is_strict: bool,
    progress: &Progress,
) -> Result<Report, Error> {
    let replayer = Replayer::default();
    let replay = |pack: &mut PackReport| replay_decisions(pack, &replayer);
    showing(progress, |counters| {
        if is_strict {
            attestry_verify::run_strictly(arguments, counters, &replay)
        } else {
            attestry_verify::run_replaying(arguments, counters, &replay)
        }
    })
}

/// As [`verify`], for the process that holds the lock of the release's directory.
pub(crate) fn verify_as_writer(
    arguments: &Arguments,
    progress: &Progress,
) -> Result<Report, Error> {
    showing(progress, |counters| attestry_verify::run_as_writer(arguments, counters))
}

/// Runs a verification, and passes its progress on.
fn showing(
    progress: &Progress,
    run: impl FnOnce(&attestry_verify::release::Progress) -> Result<Report, attestry_verify::InputError>,
) -> Result<Report, Error> {
    progress.check()?;
    let counters = &attestry_verify::release::Progress::default();
    let _stage = progress.start(Stage::Verifying, None);
    let report = thread::scope(|scope| {
        let (_running, ended) = mpsc::channel::<()>();
        scope.spawn(move || {
            while ended.recv_timeout(REPORT_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                counters.take_wait_report().iter().for_each(|it| progress.emit(Event::Waiting(it)));
                progress.emit(Event::Verifying(counters));
                if progress.check().is_err() {
                    counters.cancel();
                }
            }
        });
        run(counters)
    });
    progress.check()?;
    Ok(report.map_err(Failure::usage)?)
}

fn replay_decisions(pack: &mut PackReport, replayer: &Replayer) {
    pack.replay = replayer.replay(&pack.given);
    let shown_all = pack.withheld == 0 && pack.erased == 0;
    if pack.replay == ReplayOutcome::Unreadable && shown_all {
        pack.verdict = Verdict::Failed;
        pack.code = Some("pack-replay");
        pack.fault = Some("the decisions cannot be replayed, although nothing was withheld".into());
    }
    if pack.replay == ReplayOutcome::Differs {
        pack.verdict = Verdict::Failed;
        pack.code = Some("pack-replay");
        pack.fault =
            Some("the rules in the audit pack do not reproduce the logged decisions".into());
    }
}

/// Finding codes for a member that is on disk but not cleared.
const NOT_CLEARED_CODES: [&str; 5] =
    ["withdrawn", "quarantined", "erased", "not-cleared", "cleared-anew"];

/// Whether nothing is damaged or unproven, although members of a release may be suspended or recalled.
#[must_use]
pub fn is_intact(report: &Report) -> bool {
    let excused = report.releases.iter().filter(|release| {
        let codes = &release.finding_counts;
        release.status.proven
            && !codes.is_empty()
            && codes.keys().all(|code| NOT_CLEARED_CODES.contains(code))
    });
    report.summary.verified == report.summary.statements
        && report.summary.other_problems == excused.count()
}
