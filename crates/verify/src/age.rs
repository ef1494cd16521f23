//! How old the statuses behind a verdict are. The caller supplies the time.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use serde::Serialize;

use crate::follow::Follower;
use crate::report::{Report, time};
use crate::verdict::{Event, StatementVerdict};

/// How far ahead of this computer's clock a date may be.
const CLOCK_SKEW_S: i64 = 300;

/// The option that limits the age.
#[derive(Clone, Copy, Debug, clap::Args)]
pub struct AgeLimit {
    /// Fail unless every status is known to be at most this old, such as 12h or 7days. The age is that of a status proof, of
    /// the last `attestry sync` for --status, or else of the release.
    #[arg(long, value_name = "AGE", value_parser = humantime::parse_duration)]
    pub max_age: Option<Duration>,
}

/// When the oldest status behind a verdict was current, in Unix seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StatusDate {
    /// The input says nothing about the present status of some of its work.
    NotChecked,
    /// A state file of an earlier version has no date.
    Unknown,
    /// A release without a state file.
    Release(i64),
    Known(i64),
}

/// The age of the statuses, as the report gives it.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct StatusAge {
    as_of: Option<String>,
    seconds: Option<u64>,
    pub(crate) too_old: bool,
    pub(crate) summary: String,
}

impl StatusDate {
    pub(crate) fn of(
        report: &Report,
        log: Option<&Follower>,
        statements: &[(String, StatementVerdict)],
    ) -> Self {
        let proofs = report.status_proofs.iter();
        let has_uncovered_pack = !report.combined_packs.is_empty()
            || report.packs.iter().any(|pack| !proofs.clone().any(|it| it.covers(pack)));
        let oldest_proof = proofs.map(|it| it.as_of.unix_seconds()).min();
        let oldest = |at: i64| at.min(oldest_proof.unwrap_or(at));
        if !has_uncovered_pack && report.releases.is_empty() {
            return oldest_proof.map_or(Self::NotChecked, Self::Known);
        }
        if let Some(log) = log {
            return log.current_at().map(oldest).map_or(Self::Unknown, Self::Known);
        }
        let releases = statements
            .iter()
            .filter(|(_, it)| !has_uncovered_pack && matches!(it.event, Some(Event::Release(_))));
        let created =
            releases.filter_map(|(_, it)| Some(it.described.as_ref()?.header.issued_at)).min();
        created.map(oldest).map_or(Self::NotChecked, Self::Release)
    }
}

/// An age in its largest whole unit.
fn rounded(seconds: u64) -> String {
    let units = [(86_400, "day"), (3_600, "hour"), (60, "minute")];
    let Some((unit, name)) = units.into_iter().find(|(unit, _)| seconds >= *unit) else {
        return "less than a minute".to_owned();
    };
    format!("{} {name}{}", seconds / unit, if seconds / unit == 1 { "" } else { "s" })
}

impl Report {
    /// Adds the age of the statuses to the verdict, which fails unless they are known to be at most `max_age` old.
    pub fn check_age(&mut self, now: SystemTime, max_age: Option<Duration>) {
        let now = now
            .duration_since(UNIX_EPOCH)
            .map_or(0, |it| i64::try_from(it.as_secs()).unwrap_or(i64::MAX));
        let date = match self.status_date {
            StatusDate::NotChecked if max_age.is_none() => return,
            StatusDate::NotChecked | StatusDate::Unknown => None,
            StatusDate::Release(at) | StatusDate::Known(at) => Some(at),
        };
        let seconds = date
            .map(|at| now.saturating_sub(at))
            .filter(|age| *age >= -CLOCK_SKEW_S)
            .map(|age| age.max(0).unsigned_abs());
        let mut summary = match (self.status_date, seconds) {
            (StatusDate::NotChecked, _) if !self.combined_packs.is_empty() => "the present status was not checked; use --status, or verify status proofs by themselves, such as those in a response package's matter/status".to_owned(),
(StatusDate::NotChecked, _) => "the present status was not checked; add a status proof, or --status for a pack or release".to_owned(),
            (StatusDate::Unknown, _) => "the age of the status is unknown; run `attestry sync` to date the state file".to_owned(),
            (_, None) => "the status is dated in the future; check this computer's clock".to_owned(),
            (StatusDate::Release(_), Some(age)) => {
                format!("the status is that of the release, which is {} old; use --status for later recalls", rounded(age))
            }
            (StatusDate::Known(_), Some(age)) => format!("the status is {} old", rounded(age)),
        };
        let exceeded = max_age.filter(|limit| seconds.is_none_or(|age| age > limit.as_secs()));
        if let Some(limit) = exceeded {
            summary =
                format!("--max-age {} is not met: {summary}", humantime::format_duration(limit));
            if matches!(self.status_date, StatusDate::Known(_)) && seconds.is_some() {
                summary += "; run `attestry sync`, or get a new status proof or export; an export is as old as its last entry";
            }
        }
        self.status_age = Some(StatusAge {
            as_of: date.map(time),
            seconds,
            too_old: exceeded.is_some(),
            summary,
        });
        self.decide();
    }
}
