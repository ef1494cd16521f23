//! What was found so far, by all threads together, and how far they are.

use std::{
    collections::BTreeMap,
    sync::{
        Mutex, PoisonError,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
};

use attestry_proof::payload::withdrawal::Purpose;
use uuid::Uuid;

use super::{
    TASKS,
    facts::BasisCounts,
    finding::{FileFault, ReleaseFault},
    report::ReleaseFinding,
};

/// Most findings that are kept; all are counted.
pub const FINDINGS_MAX: usize = 1_000;

/// How far a verification is, for whoever shows it.
#[derive(Debug, Default)]
pub struct Progress {
    members: AtomicU64,
    members_total: AtomicU64,
    files: AtomicU64,
    bytes: AtomicU64,
    is_cancelled: AtomicBool,
    wait: Mutex<Option<String>>,
}

impl Progress {
    /// Stops the verification after the files that are being read. It returns an error, and writes no cache.
    pub fn cancel(&self) {
        self.is_cancelled.store(true, Ordering::Relaxed);
    }

    pub(crate) fn is_cancelled(&self) -> bool {
        self.is_cancelled.load(Ordering::Relaxed)
    }

    /// A sentence about a writer that the verification is waiting for, if there is a new one since the last call.
    #[doc(hidden)]
    pub fn take_wait_report(&self) -> Option<String> {
        self.wait.lock().unwrap_or_else(PoisonError::into_inner).take()
    }

    pub(crate) fn report_wait(&self, report: String) {
        *self.wait.lock().unwrap_or_else(PoisonError::into_inner) = Some(report);
    }

    pub(crate) fn restart(&self) {
        for counter in [&self.members, &self.members_total, &self.files, &self.bytes] {
            counter.store(0, Ordering::Relaxed);
        }
    }

    /// Members looked at, and how many there are.
    #[must_use]
    pub fn members(&self) -> (u64, u64) {
        (self.members.load(Ordering::Relaxed), self.members_total.load(Ordering::Relaxed))
    }

    /// Files read.
    #[must_use]
    pub fn files(&self) -> u64 {
        self.files.load(Ordering::Relaxed)
    }

    /// Bytes read.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }

    pub(crate) fn begin(&self, members: u64) {
        self.members_total.fetch_add(members, Ordering::Relaxed);
    }

    pub(crate) fn member(&self) {
        self.members.fetch_add(1, Ordering::Relaxed);
    }

    pub(crate) fn file(&self, bytes: u64) {
        self.files.fetch_add(1, Ordering::Relaxed);
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
    }
}

/// Findings, and numbers of what is as it should be.
#[derive(Debug, Default)]
pub(super) struct Tally {
    found: Mutex<Found>,
    pub(super) files: AtomicU64,
    /// Those of them whose content was read another time and not now.
    pub(super) files_remembered: AtomicU64,
    pub(super) bytes: AtomicU64,
    pub(super) members: AtomicU64,
    pub(super) attestations: AtomicU64,
    pub(super) bases: BasisCounts,
    tasks_differ: AtomicBool,
    is_unlimited: bool,
}

/// Findings: how many of each kind, and the first of them.
#[derive(Debug, Default)]
pub(super) struct Found {
    pub(super) counts: BTreeMap<&'static str, u64>,
    pub(super) first: Vec<ReleaseFinding>,
}

impl Tally {
    /// A tally that keeps every finding.
    pub(super) fn unlimited() -> Self {
        Self { is_unlimited: true, ..Self::default() }
    }

    /// Whether there is a finding with any other code than this one.
    pub(super) fn has_other_than(&self, code: &str) -> bool {
        self.found
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .counts
            .keys()
            .any(|it| *it != code)
    }

    pub(super) fn fault(&self, fault: ReleaseFault) {
        self.add(ReleaseFinding::from(&fault));
    }

    pub(super) fn purposes_narrowed(&self, submission: Uuid, withdrawn: &[Purpose]) {
        let withdrawn = Vec::from_iter(withdrawn.iter().map(|it| it.as_str())).join(" or ");
        let reason = format!(
            "{submission} may no longer be used for {withdrawn}, which {TASKS} and the card still permit; run \
             `attestry purge` to update them"
        );
        self.add(ReleaseFinding {
            code: "purposes-narrowed",
            submission: Some(submission.to_string()),
            path: None,
            reason,
        });
    }

    pub(super) fn add(&self, finding: ReleaseFinding) {
        let mut found = self.found.lock().unwrap_or_else(PoisonError::into_inner);
        *found.counts.entry(finding.code).or_default() += 1;
        if self.is_unlimited || found.first.len() < FINDINGS_MAX {
            found.first.push(finding);
        }
    }

    /// Says that `tasks.jsonl` is another one, once: where a line is missing, no later one fits.
    pub(super) fn tasks_differ(&self) {
        if !self.tasks_differ.swap(true, Ordering::Relaxed) {
            self.fault(ReleaseFault::File { path: TASKS.to_owned(), fault: FileFault::Tasks });
        }
    }

    /// Whether nothing is wrong so far.
    pub(super) fn is_clean(&self) -> bool {
        self.found.lock().unwrap_or_else(PoisonError::into_inner).first.is_empty()
    }

    pub(super) fn into_found(self) -> Found {
        self.found.into_inner().unwrap_or_else(PoisonError::into_inner)
    }
}
