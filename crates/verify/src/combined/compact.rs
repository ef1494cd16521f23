//! Compact packs: each member is the sequence of its public statuses, proven under the pack's one checkpoint.

use std::collections::BTreeMap;
use std::num::NonZeroUsize;

use attestry_proof::cose::statement::split_statements;
use attestry_proof::pack::combined::{CombinedIndex, STATUSES_MAX};
use attestry_proof::payload::fields::SubmissionId;
use attestry_proof::payload::status::SubmissionStatus;
use serde::Serialize;

use super::{CombinedReport, Examine, Failures, GivenCombined, Problem, batches, unreadable};
use crate::completeness::shared_size;
use crate::follow::{Follower, Listed};
use crate::input::Inputs;
use crate::pool;
use crate::release::Progress;
use crate::verdict::{Event, Finding, StatementVerdict, Verdict};
use crate::verifier::Verifier;

/// What a verified compact pack proves about its submissions.
#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct PackStatuses {
    pub(crate) file: String,
    /// How many submissions have each status as their last in the pack.
    statuses: BTreeMap<&'static str, usize>,
    without_status: usize,
    /// The state file has no other status up to this entry; `None` if that was not checked.
    pub(crate) current_up_to: Option<u64>,
    /// Submissions that have another status in the state file, from after that entry.
    changed_since: usize,
}

/// A member's statuses in log order.
type Statuses = Vec<(Listed, SubmissionStatus)>;

impl GivenCombined {
    pub(super) fn check_statuses(
        &self,
        index: &CombinedIndex,
        (verifier, state): (&Verifier, Option<&Follower>),
        examine: Examine<'_>,
        (jobs, progress): (NonZeroUsize, &Progress),
        report: &mut CombinedReport,
    ) -> Result<PackStatuses, Problem> {
        let with_shared_size = |state| {
            let size = shared_size((&index.origin, index.size), state, verifier);
            size.map(|size| (state, size)).map_err(|problem| {
                Problem(Verdict::NotProven, "pack-other-log", problem.to_string())
            })
        };
        let state = state.map(with_shared_size).transpose()?;
        let current_up_to = state.and_then(|(_, size)| size.checked_sub(1));
        let mut found =
            PackStatuses { file: self.name.clone(), current_up_to, ..PackStatuses::default() };
        let mut failures = Failures::default();
        for batch in batches(&mut self.open()?, index, progress) {
            let batch = batch?;
            let check = |(id, bytes): &(SubmissionId, Vec<u8>)| {
                progress.member();
                progress.file(bytes.len() as u64);
                let statuses = self.statuses_of(index, *id, bytes, examine)?;
                let has_changed =
                    state.map_or(Ok(false), |state| compare_with_log(*id, &statuses, state))?;
                Ok((statuses, has_changed))
            };
            for ((id, _), checked) in batch.iter().zip(pool::map(jobs, &batch, check)) {
                let Some((statuses, has_changed)) = failures.note(*id, checked, report) else {
                    continue;
                };
                report.statements += statuses.len();
                found.changed_since += usize::from(has_changed);
                match statuses.last() {
                    Some((_, status)) => *found.statuses.entry(status.as_str()).or_default() += 1,
                    None => found.without_status += 1,
                }
            }
        }
        failures.into_result().map(|()| found)
    }

    fn statuses_of(
        &self,
        index: &CombinedIndex,
        id: SubmissionId,
        bytes: &[u8],
        examine: Examine<'_>,
    ) -> Result<Statuses, Problem> {
        if bytes.is_empty() {
            return Ok(Vec::new());
        }
        let name = index.path_of(id);
        let items = split_statements(bytes, STATUSES_MAX).map_err(|it| unreadable(&name, &it))?;
        let (report, verdicts) = examine(Inputs::of_statuses(&self.entries, &name, &items))
            .map_err(|error| unreadable(&name, &error))?;
        let own = verdicts.iter().filter(|(file, _)| file.starts_with(&name));
        let statuses: Option<Statuses> = own.map(|(_, it)| proven_status(it, id, index)).collect();
        let is_whole = |all: &Statuses| {
            all.len() == items.len() && all.is_sorted_by(|a, b| a.0.index < b.0.index)
        };
        statuses.filter(|all| report.verified && is_whole(all)).ok_or_else(|| {
            let reason =
                "its file has a statement that is not a verified status of it, or is out of order";
            Problem(Verdict::Failed, "pack-statement", reason.to_owned())
        })
    }
}

/// The status, if the service signed it about this submission and the pack's checkpoint covers it.
fn proven_status(
    verdict: &StatementVerdict,
    id: SubmissionId,
    index: &CombinedIndex,
) -> Option<(Listed, SubmissionStatus)> {
    let (Finding::Proven(anchor), Some(Event::Status(status, _))) =
        (&verdict.finding, &verdict.event)
    else {
        return None;
    };
    let checkpoint = anchor.checkpoint.checkpoint();
    let is_here = (checkpoint.size().0, checkpoint.root()) == (index.size, index.root.0);
    let entry = Listed::new(anchor.index.0, verdict.described.as_ref()?.leaf);
    (is_here && status.subject == id && verdict.standing.entitled).then_some((entry, status.status))
}

/// Fails if the part of the log that both cover contradicts the pack. Returns whether the status has changed since.
fn compare_with_log(
    id: SubmissionId,
    statuses: &Statuses,
    (state, shared): (&Follower, u64),
) -> Result<bool, Problem> {
    let mut packed = statuses.iter().map(|(entry, _)| entry).filter(|it| it.index < shared);
    if let Some(logged) = state.entries_about(id.0)
        && let Some(other) = packed.find(|entry| !logged.contains(entry))
    {
        let reason =
            format!("the pack and the state file have different entries at {}", other.index);
        return Err(Problem(Verdict::Failed, "pack-history", reason));
    }
    let is_packed = |at: u64| statuses.iter().any(|(entry, _)| entry.index == at);
    let logged = state.words().get(&id.0);
    if let Some(it) = logged.filter(|it| it.index < shared && !is_packed(it.index)) {
        let reason =
            format!("the pack omits entry {}, which sets the status to {}", it.index, it.status);
        return Err(Problem(Verdict::Failed, "pack-incomplete", reason));
    }
    let is_newer = logged.is_some_and(|it| it.index >= shared)
        || state.lost_statuses_of(id.0).next().is_some();
    let in_force = state.status_in_force(id.0).map(|it| it.status);
    Ok(is_newer && in_force != statuses.last().map(|(_, status)| *status))
}

impl PackStatuses {
    /// What the verdict line says.
    pub(crate) fn summary(&self) -> String {
        let mut counts =
            Vec::from_iter(self.statuses.iter().map(|(status, count)| format!("{count} {status}")));
        if self.without_status > 0 {
            counts.push(format!("{} without a public status", self.without_status));
        }
        if counts.is_empty() {
            return "the pack has no submissions".to_owned();
        }
        let current = match (self.current_up_to, self.changed_since) {
            (None, _) => "whether these are the latest was not checked; use --status with a current state file".to_owned(),
            (Some(last), 0) => format!("the state file has no other status up to entry {last}, and each status still applies"),
            (Some(last), count) => format!("the status of {count} has CHANGED since entry {last}; get a new pack"),
        };
        format!("last status of its submissions: {}; {current}", counts.join(", "))
    }
}
