//! The outcome for one release, as data. Names and codes are stable.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::Ordering;

use attestry_proof::payload::recall::Disposition;
use serde::ser::SerializeStruct as _;
use serde::{Serialize, Serializer};

use super::cache::{CacheReport, CacheState};
use super::finding::ReleaseFault;
use super::lists::Listed;
use super::membership::ProvenFile;
use super::tally::Tally;
use super::{Options, Stated};
use crate::verdict::Verdict;

/// One release on disk.
#[derive(Clone, Debug, Serialize)]
pub struct ReleaseReport {
    /// The directory.
    pub directory: String,
    /// `verified` if every member that is here is as released and may be used, `not-proven` if the
    /// latter is not shown as of the size asked for, else `failed`.
    pub verdict: Verdict,
    /// Its id.
    pub id: Option<String>,
    /// Leaf hash of its statement, hex.
    pub leaf: Option<String>,
    /// The program.
    pub program: Option<String>,
    /// What it is called.
    pub name: Option<String>,
    /// Its version.
    pub version: Option<String>,
    /// What members are cleared for.
    pub purpose: Option<String>,
    /// Position of its statement.
    pub index: Option<u64>,
    /// Number of members.
    pub members: u64,
    /// Members whose files were read.
    pub members_read: u64,
    /// Members that are not here because they may not be used any more.
    pub members_left_out: u64,
    /// Whether only some members were read.
    pub sampled: bool,
    /// Files that are as released.
    pub files: u64,
    /// Bytes of them.
    pub bytes: u64,
    /// With a proof for some files, where those are in the release. No member is read then.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub proven_files: Option<Vec<ProvenFile>>,
    /// What was taken from a cache instead of reading it; `null` if none was asked for.
    pub cache: Option<CacheReport>,
    /// Statements of contractors that are verified; `null` if they were not looked at.
    pub attestations: Option<u64>,
    /// Whether members may be used.
    pub status: StatusReport,
    /// Number of findings of each kind, by code.
    pub finding_counts: BTreeMap<&'static str, u64>,
    /// The first of them.
    pub findings: Vec<ReleaseFinding>,
}

/// What is known about whether members may still be used.
#[derive(Clone, Debug, Default, Serialize)]
pub struct StatusReport {
    /// Size of the log as of which the service judged every member.
    pub judged_at: u64,
    /// Size asked about; where a log was followed, the size that it was followed to.
    pub as_of: u64,
    /// Whether it is proven that all others were usable as of that size.
    pub proven: bool,
    /// Members known not to be usable any more.
    pub taken_back: usize,
}

/// One thing that is wrong. In JSON it also has its `disposition` and its `next_step`.
#[derive(Clone, Debug)]
pub struct ReleaseFinding {
    /// Which kind.
    pub code: &'static str,
    /// The submission, if it is about one.
    pub submission: Option<String>,
    /// Path in the directory, if it is about one file.
    pub path: Option<String>,
    /// A sentence.
    pub reason: String,
}

impl ReleaseFinding {
    /// Whether the member has to be kept or deleted; `None` for findings of other kinds.
    #[must_use]
    pub fn disposition(&self) -> Option<Disposition> {
        match self.code {
            "not-cleared" | "quarantined" => Some(Disposition::Suspended),
            "withdrawn" | "erased" => Some(Disposition::Recalled),
            _ => None,
        }
    }
}

impl Serialize for ReleaseFinding {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut finding = serializer.serialize_struct("ReleaseFinding", 6)?;
        finding.serialize_field("code", self.code)?;
        finding.serialize_field("submission", &self.submission)?;
        finding.serialize_field("path", &self.path)?;
        finding.serialize_field("reason", &self.reason)?;
        finding.serialize_field("disposition", &self.disposition())?;
        finding.serialize_field("next_step", self.next_step())?;
        finding.end()
    }
}

impl From<&ReleaseFault> for ReleaseFinding {
    fn from(fault: &ReleaseFault) -> Self {
        let submission = fault.submission().map(|id| id.to_string());
        let path = fault.path().map(str::to_owned);
        Self { code: fault.code(), submission, path, reason: fault.to_string() }
    }
}

impl ReleaseReport {
    /// For a directory in which no statement says what it should hold.
    pub(super) fn unknown(directory: &Path, tally: Tally) -> Self {
        let mut report = Self {
            directory: directory.display().to_string(),
            verdict: Verdict::Failed,
            id: None,
            leaf: None,
            program: None,
            name: None,
            version: None,
            purpose: None,
            index: None,
            members: 0,
            members_read: 0,
            members_left_out: 0,
            sampled: false,
            files: 0,
            bytes: 0,
            proven_files: None,
            cache: None,
            attestations: None,
            status: StatusReport::default(),
            finding_counts: BTreeMap::new(),
            findings: Vec::new(),
        };
        report.add(tally);
        report
    }

    pub(super) fn new(
        directory: &Path,
        Stated { release, index, leaf, .. }: &Stated<'_>,
        listed: &Listed,
        (options, cache): (Options<'_>, Option<CacheState>),
        tally: Tally,
    ) -> Self {
        let files_remembered = tally.files_remembered.load(Ordering::Relaxed);
        let followed_to = options.followed.map(|followed| followed.size().0);
        let as_of = followed_to.or(options.as_of).unwrap_or(release.judged_at);
        // As of an earlier size the service judged nobody, and nothing here says what came in between.
        let proven = followed_to.is_some() || as_of == release.judged_at;
        let mut report = Self {
            id: Some(release.release.to_string()),
            leaf: Some(leaf.to_hex()),
            program: Some(release.program.to_string()),
            name: Some(release.name.to_string()),
            version: Some(release.version.to_string()),
            purpose: Some(release.purpose.to_string()),
            index: Some(index.0),
            members: release.count,
            members_read: tally.members.load(Ordering::Relaxed),
            members_left_out: listed.left_out,
            sampled: options.sample.is_some_and(|wanted| wanted < listed.here.len() as u64),
            files: tally.files.load(Ordering::Relaxed),
            bytes: tally.bytes.load(Ordering::Relaxed),
            cache: cache.map(|state| CacheReport { files: files_remembered, state }),
            attestations: (!options.skip_attestations)
                .then(|| tally.attestations.load(Ordering::Relaxed)),
            status: StatusReport {
                judged_at: release.judged_at,
                as_of,
                proven,
                taken_back: listed.taken_back,
            },
            ..Self::unknown(directory, tally)
        };
        report.verdict = match (report.findings.is_empty(), proven) {
            (false, _) => Verdict::Failed,
            (true, false) => Verdict::NotProven,
            (true, true) => Verdict::Verified,
        };
        report
    }

    fn add(&mut self, tally: Tally) {
        let mut found = tally.into_found();
        // Threads come to them in any order.
        found.first.sort_by_cached_key(|it| (it.code, it.reason.clone()));
        self.findings = found.first;
        self.finding_counts = found.counts;
    }
}
