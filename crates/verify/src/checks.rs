//! The list behind a verdict: what is proven, what is believed and from where, what was not checked, and what failed.
//!
//! The verdict and its headline follow from this list alone.

mod packs;
mod releases;

use std::collections::HashSet;
use std::path::Path;

use serde::Serialize;

use crate::age::StatusDate;
use crate::report::{KeysFrom, Report};
use crate::verdict::Verdict;

/// What a line of the list rests on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case", tag = "basis", content = "source")]
pub(crate) enum Basis {
    /// It follows from signatures and hashes under the trust policy.
    Proven,
    Believed(Source),
    NotChecked,
    Failed,
}

/// Who or what is believed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Source {
    Service,
    StateFile,
    Cache,
    User,
}

/// One line of the list.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Check {
    /// The topic; stable.
    pub(crate) code: &'static str,
    #[serde(flatten)]
    pub(crate) basis: Basis,
    /// The file or directory, unless the line is about all inputs.
    pub(crate) input: Option<String>,
    pub(crate) text: String,
    /// What the headline says about it, if a reader of that line alone has to know.
    #[serde(skip)]
    pub(crate) headline: Option<String>,
}

/// The file that was given with `--status`.
#[derive(Clone, Debug)]
pub(crate) struct LogInput {
    pub(crate) file: String,
    /// An export is checked against its checkpoint. The statuses in a state file are not signed.
    pub(crate) is_export: bool,
    /// Whether it was compared with anything.
    pub(crate) is_used: bool,
    /// Proven statuses that it lacks, although it reaches past them.
    pub(crate) omitted: Vec<u64>,
}

const STATEMENTS: &str = "statements";

impl Check {
    fn about(&mut self, input: &str) -> &mut Self {
        self.input = Some(input.to_owned());
        self
    }

    fn headline(&mut self, text: impl Into<String>) {
        self.headline = Some(text.into());
    }

    /// Repeats its text in the headline.
    fn in_headline(&mut self) {
        self.headline = Some(self.text.clone());
    }

    /// Whether it counts among the problems beside statements.
    pub(crate) fn is_other_problem(&self) -> bool {
        self.basis == Basis::Failed && self.code != STATEMENTS
    }
}

/// The list of one report, while it is built.
struct List<'a> {
    report: &'a Report,
    checks: Vec<Check>,
}

/// Lists everything that a report has found.
pub(crate) fn of(report: &Report) -> Vec<Check> {
    let mut list = List { report, checks: Vec::new() };
    list.log();
    list.packs();
    list.releases();
    list.files();
    list.signed_claims();
    list.other_inputs();
    list.currency();
    list.add("truth", Basis::NotChecked, "whether what anyone signed is true");
    list.checks
}

/// A number with its noun.
fn counted(count: impl TryInto<u64>, noun: &str) -> String {
    let count = count.try_into().unwrap_or(u64::MAX);
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

impl List<'_> {
    fn add(&mut self, code: &'static str, basis: Basis, text: impl Into<String>) -> &mut Check {
        let at = self.checks.len();
        self.checks.push(Check { code, basis, input: None, text: text.into(), headline: None });
        &mut self.checks[at]
    }

    /// Adds a failure unless the verdict is `verified`, and returns whether it is.
    fn require(&mut self, code: &'static str, input: &str, verdict: Verdict, what: &str) -> bool {
        if verdict != Verdict::Verified {
            let outcome =
                if verdict == Verdict::Failed { "does not verify" } else { "is not proven" };
            self.add(code, Basis::Failed, format!("{what} {outcome}")).about(input);
        }
        verdict == Verdict::Verified
    }

    /// What a comparison with the file of `--status` rests on.
    fn basis_of_log(&self) -> Basis {
        match &self.report.log {
            Some(log) if log.is_export => Basis::Proven,
            Some(_) => Basis::Believed(Source::StateFile),
            None => Basis::NotChecked,
        }
    }

    fn log(&mut self) {
        let report = self.report;
        let (verified, all) = (report.summary.verified, report.summary.statements);
        if verified > 0 {
            let text = format!(
                "the signature and the place in the log of {}",
                counted(verified, "statement")
            );
            self.add(STATEMENTS, Basis::Proven, text);
        }
        if verified != all {
            self.add(STATEMENTS, Basis::Failed, counted(all.abs_diff(verified), "statement"));
        }
        for (origin, size) in &report.forks {
            self.add("fork", Basis::Failed, format!("{origin} has two roots for size {size}"));
        }
        for (origin, index) in &report.forked_entries {
            self.add("fork", Basis::Failed, format!("{origin} has two entries at index {index}"));
        }
        for checkpoint in report.checkpoints.iter().filter(|it| !it.trusted) {
            self.add("checkpoint", Basis::Failed, "the checkpoint does not meet the trust policy")
                .about(checkpoint.file.as_deref().unwrap_or_default());
        }
        if report.keys_from == KeysFrom::User {
            self.add(
                "log-keys",
                Basis::Believed(Source::User),
                "the log's other keys are those of --keys",
            )
            .in_headline();
        }
        if !report.witnesses_asked_for {
            let text =
                "the log shows everyone the same history; the trust policy requires no witness";
            self.add("witnesses", Basis::Believed(Source::Service), text);
        }
        if !report.unlinked.is_empty() {
            self.add("history", Basis::NotChecked, "whether all checkpoints belong to one history");
        }
        if report.caveats.lines().next().is_some() {
            let text = "who holds the keys that are listed above under Rotations or Officers";
            self.add("key-holders", Basis::Believed(Source::Service), text);
        }
    }

    fn files(&mut self) {
        for openings in &self.report.openings {
            self.require("openings", &openings.file, openings.verdict, "the file list");
        }
        for files in &self.report.files {
            if self.require("files", &files.directory, files.verdict, "the folder") {
                let text =
                    format!("it has the {} of its file list", counted(files.matching, "file"));
                self.add("files", Basis::Proven, text).about(&files.directory);
            }
        }
    }

    fn signed_claims(&mut self) {
        let proofs = &self.report.status_proofs;
        for proof in proofs {
            if !self.require("status-proof", &proof.file, proof.verdict, "the status proof") {
                continue;
            }
            let status = self
                .add("status-proof", Basis::Believed(Source::Service), proof.description())
                .about(&proof.file);
            if proofs.len() == 1 {
                status.in_headline();
            }
        }
        if proofs.iter().any(|it| it.verdict == Verdict::Verified) {
            let text = "that nothing is omitted is the service's signed word, which any member's monitor can check";
            self.add("status-omissions", Basis::Believed(Source::Service), text).in_headline();
        }
        for totals in &self.report.training_totals {
            if self.require("totals", &totals.file, totals.verdict, "the signature on the totals") {
                self.add("totals", Basis::Believed(Source::Service), totals.description())
                    .about(&totals.file)
                    .in_headline();
            }
        }
    }

    /// Whatever belongs to no pack, release or signed claim.
    fn other_inputs(&mut self) {
        let report = self.report;
        for unmatched in &report.unmatched {
            self.add("unmatched", Basis::Failed, "it belongs to nothing that was verified")
                .about(&unmatched.file);
        }
        for pdf in &report.pdfs {
            let text = "the attached statements were checked, not the pages; compare the pages with what --all lists";
            self.add("pages", Basis::NotChecked, text).about(pdf).in_headline();
        }
        for archive in &report.unindexed {
            let text = "not an audit pack: it has no index, so its completeness cannot be checked";
            self.add("index", Basis::NotChecked, text)
                .about(archive)
                .headline("an archive is not an audit pack");
        }
        let claims = report.status_proofs.iter().map(|it| &it.file);
        let claims = claims.chain(report.training_totals.iter().map(|it| &it.file));
        let containers: HashSet<&Path> = (report.packs.iter().map(|it| &it.file))
            .chain(report.combined_packs.iter().map(|it| &it.file))
            .chain(report.releases.iter().map(|it| &it.directory))
            .map(Path::new)
            .chain(claims.filter_map(|name| Path::new(name).parent()))
            .collect();
        let is_loose =
            |name: &&String| !Path::new(name).ancestors().any(|it| containers.contains(it));
        if report.statements.iter().map(|it| &it.file).any(|name| is_loose(&name)) {
            let text = match &report.log {
                Some(log) if log.is_used => {
                    "statements outside a pack or release were not compared with the log"
                }
                Some(_) => "completeness was not checked: --status takes a pack or release",
                None => {
                    "other entries of the log, such as revocations and withdrawals, were not checked"
                }
            };
            self.add("other-entries", Basis::NotChecked, text).in_headline();
        }
        let ignored = report.ignored.iter().filter(is_loose).count();
        if ignored > 0 {
            let files = counted(ignored, "other file");
            self.add("ignored", Basis::NotChecked, format!("{files}; --all lists them"))
                .headline(format!("the verdict does not cover {files}"));
        }
    }

    /// How current the statuses are, and who says so.
    fn currency(&mut self) {
        let report = self.report;
        if let Some(age) = &report.status_age {
            let basis = match (report.status_date, &report.log) {
                _ if age.too_old => Basis::Failed,
                (StatusDate::NotChecked | StatusDate::Unknown, _) => Basis::NotChecked,
                (_, Some(log)) if !log.is_export => Basis::Believed(Source::StateFile),
                _ => Basis::Believed(Source::Service),
            };
            self.add("age", basis, age.summary.clone()).in_headline();
        }
        let Some(log) = &report.log else { return };
        if let Some(first) = log.omitted.first() {
            let text = format!(
                "it lacks entry {first}, a status that the other inputs prove, so it was changed or is of another history; \
                 delete it and run `attestry sync` again"
            );
            self.add("log-state", Basis::Failed, text).about(&log.file);
        } else if log.is_used && !log.is_export {
            let text = "it is not signed, so whoever can write to it can remove a recall; for proof, use `attestry sync --export`";
            self.add("log-state", Basis::Believed(Source::StateFile), text)
                .about(&log.file)
                .headline("the state file is believed, not proven");
        }
    }
}
