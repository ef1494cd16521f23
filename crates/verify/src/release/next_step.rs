//! What a finding about a release means for its reader, and what to do about it.

use super::report::{ReleaseFinding, ReleaseReport};
use crate::report::{CheckpointReport, Report};
use crate::verdict::Verdict;

const INTERRUPTED: &str = "interrupted";
pub(crate) const INTERRUPTED_REASON: &str =
    "an export or a purge of this directory was interrupted, so it is incomplete";
pub(crate) const EXPORT_AGAIN: &str =
    "export the release into this directory again; that repairs it, and keeps your edits";

/// Findings about the status of a member or of the log. All others are about the files on disk.
const STATUS_CODES: [&str; 7] = [
    "withdrawn",
    "quarantined",
    "erased",
    "not-cleared",
    "cleared-anew",
    "purposes-narrowed",
    "quorum-not-met",
];

/// What to do about findings with this code.
pub(crate) fn next_step(code: &str) -> &'static str {
    match code {
        "withdrawn" | "erased" | "purposes-narrowed" => "run `attestry purge` on this directory",
        "quarantined" | "not-cleared" => "do not use the member, and preserve your copies of it",
        "cleared-anew" => "export the release again, and purge it if the finding remains",
        "quorum-not-met" => "export the release again in a minute, once the witnesses have signed",
        INTERRUPTED => "run the export or the purge again",
        "file-extra" => "move the file out of the release's directory, or delete it",
        "file-unsteady" => "verify again when nothing is writing to the file",
        "file-unreadable" => "check the file's permissions, or export the release again",
        "symbolic-link" | "hard-link" => "replace the link with a copy of what it points to",
        "release-ambiguous" => "export each release into a directory of its own",
        "release-not-verified" => {
            "check that the trust policy is that of the release's log, then export the release again"
        }
        "file-not-shown" | "membership-invalid" => "ask for a new proof of this file",
        _ => EXPORT_AGAIN,
    }
}

impl ReleaseFinding {
    /// What to do about it.
    #[must_use]
    pub fn next_step(&self) -> &'static str {
        next_step(self.code)
    }

    /// Whether it is about the files on disk, and not about a status.
    #[doc(hidden)]
    #[must_use]
    pub fn is_damage(&self) -> bool {
        !STATUS_CODES.contains(&self.code)
    }

    /// The finding that replaces damage which an unfinished write may explain.
    pub(super) fn interrupted(submission: Option<String>) -> Self {
        Self { code: INTERRUPTED, submission, path: None, reason: INTERRUPTED_REASON.to_owned() }
    }
}

impl ReleaseReport {
    fn is_damaged(&self) -> bool {
        self.finding_counts.keys().any(|code| !STATUS_CODES.contains(code))
    }

    /// Replaces the findings of damage with one that names the unfinished write.
    pub(crate) fn attribute_to_interruption(&mut self) {
        if !self.is_damaged() {
            return;
        }
        self.findings.retain(|it| !it.is_damage());
        self.finding_counts.retain(|code, _| STATUS_CODES.contains(code));
        if self.finding_counts.is_empty() {
            self.verdict = Verdict::NotProven;
        }
        self.findings.insert(0, ReleaseFinding::interrupted(None));
        self.finding_counts.insert(INTERRUPTED, 1);
    }
}

/// The newest checkpoint may only lack cosignatures. An earlier one that lacks them is not reported.
fn is_damaged_checkpoint(checkpoint: &CheckpointReport) -> bool {
    let is_earlier = checkpoint.file.as_ref().is_some_and(|it| it.ends_with(".checkpoint"));
    !checkpoint.trusted && (checkpoint.size.is_none() || is_earlier)
}

impl Report {
    /// Whether any file differs from what was released or logged.
    #[doc(hidden)]
    #[must_use]
    pub fn is_damaged(&self) -> bool {
        self.has_damaged_evidence() || self.releases.iter().any(ReleaseReport::is_damaged)
    }

    /// Whether a statement, a checkpoint or a proof is wrong or missing, as opposed to lacking cosignatures.
    #[doc(hidden)]
    #[must_use]
    pub fn has_damaged_evidence(&self) -> bool {
        let is_wrong = |verdict| matches!(verdict, Verdict::Failed | Verdict::NotProven);
        self.statements.iter().any(|it| is_wrong(it.verdict))
            || self.checkpoints.iter().any(is_damaged_checkpoint)
            || !self.unmatched.is_empty()
    }
}
