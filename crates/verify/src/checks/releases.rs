//! The lines about releases, and about proofs that files are in one.

use std::path::Path;

use super::{Basis, List, Source, counted};
use crate::release::{ProvenFile, ReleaseReport};

impl List<'_> {
    pub(super) fn releases(&mut self) {
        for release in &self.report.releases {
            let what = if release.proven_files.is_some() { "the proof" } else { "the release" };
            if !self.require("release", &release.directory, release.verdict, what) {
                continue;
            }
            match &release.proven_files {
                Some(files) => self.file_proof(release, files),
                None => self.release(release),
            }
            self.newer_statuses(release);
        }
    }

    /// A status does not name its files, and only the statuses before it show whether they were amended.
    fn newer_statuses(&mut self, release: &ReleaseReport) {
        for proof in self.report.status_proofs.iter().filter(|it| !it.purposes.is_empty()) {
            if proof.claim.status_entry.is_none_or(|it| it < release.status.as_of) {
                continue;
            }
            let text = format!(
                "the status of {} is newer than the release and may be for amended files; export the release again, which reports it if its files have changed",
                proof.submission
            );
            self.add("newer-status", Basis::NotChecked, text)
                .about(&release.directory)
                .in_headline();
        }
    }

    fn file_proof(&mut self, release: &ReleaseReport, files: &[ProvenFile]) {
        let directory = release.directory.as_str();
        let mut given = Vec::from_iter(files.iter().map(|it| &it.file));
        given.dedup();
        let text =
            format!("{} in the release, which {}", counted(given.len(), "file"), cleared(release));
        self.add("files", Basis::Proven, text).about(directory);
        self.recalls(release, "each submission with these files");
        self.add(
            "other-members",
            Basis::NotChecked,
            "the release's other files and members, and their status",
        )
        .about(directory)
        .headline("only the given files were checked, not the rest of the release");
        self.add("attestations", Basis::NotChecked, "the contractors' attestations")
            .about(directory);
    }

    fn release(&mut self, release: &ReleaseReport) {
        let directory = release.directory.as_str();
        let here = release.members.saturating_sub(release.members_left_out);
        let text = format!(
            "it lists the {} that {}",
            counted(release.members, "member"),
            cleared(release)
        );
        self.add("release", Basis::Proven, text).about(directory);
        if release.members_left_out > 0 {
            let left_out = format!(
                "no longer cleared and left out: {} of {}",
                release.members_left_out,
                counted(release.members, "member")
            );
            let basis = if self.report.log.is_some() { self.basis_of_log() } else { Basis::Proven };
            self.add("left-out", basis, left_out).about(directory).in_headline();
        }
        if here > 0 {
            self.contents(release, here);
            self.recalls(release, "every member in this copy");
        }
        let text = "README.md, croissant.json, provenance.json and files.jsonl, which nobody signed, apart from the purpose that they state";
        self.add("documents", Basis::NotChecked, text).about(directory);
        let ignored =
            self.report.ignored.iter().filter(|it| Path::new(it).starts_with(directory)).count();
        if ignored > 0 {
            let text = format!("{} that desktops or tools left", counted(ignored, "file"));
            self.add("ignored", Basis::NotChecked, text).about(directory);
        }
    }

    fn contents(&mut self, release: &ReleaseReport, here: u64) {
        let directory = release.directory.as_str();
        let cached = release.cache.as_ref().map_or(0, |it| it.files);
        if release.files > cached {
            let text = format!("{} as released", counted(release.files - cached, "file"));
            self.add("files", Basis::Proven, text).about(directory);
        }
        if cached > 0 {
            let text = format!("{} unchanged since an earlier check", counted(cached, "file"));
            self.add("files", Basis::Believed(Source::Cache), text)
                .about(directory)
                .headline(format!("the cache is believed for {}", counted(cached, "file")));
        }
        if release.sampled {
            let unread = counted(here.saturating_sub(release.members_read), "member");
            self.add("files", Basis::NotChecked, format!("the files and attestations of {unread}"))
                .about(directory)
                .headline(format!(
                    "only {} of {} were read",
                    release.members_read,
                    counted(here, "member")
                ));
        }
        let Some(facts) = self.report.release_facts.iter().find(|it| it.directory == directory)
        else {
            let text = "the contractors' attestations were not checked, nor the purposes and other facts that tasks.jsonl takes from them";
            return self
                .add("attestations", Basis::NotChecked, text)
                .about(directory)
                .in_headline();
        };
        if facts.signed_by_contractor > 0 {
            let members = counted(facts.signed_by_contractor, "member");
            let text = format!(
                "contractors signed the files, consent, occupation and effort of {members}"
            );
            self.add("attestations", Basis::Proven, text).about(directory);
        }
        if facts.vouched_by_service > 0 {
            let text = format!(
                "the consent, occupation and effort of {}",
                counted(facts.vouched_by_service, "member")
            );
            self.add("attestations", Basis::Believed(Source::Service), text).about(directory);
        }
    }

    fn recalls(&mut self, release: &ReleaseReport, members: &str) {
        let (basis, status) = (self.basis_of_log(), &release.status);
        if basis == Basis::NotChecked {
            let text = format!(
                "suspensions and recalls after log size {} that are not among the inputs; use --status",
                status.judged_at
            );
            return self
                .add("recalls", basis, text)
                .about(&release.directory)
                .headline("later recalls were not checked");
        }
        let text = format!("{members} is still cleared at log size {}", status.as_of);
        self.add("recalls", basis, text).about(&release.directory).in_headline();
    }
}

fn cleared(release: &ReleaseReport) -> String {
    let purpose = release.purpose.as_deref().unwrap_or_default();
    format!("the service signed as cleared for {purpose} at log size {}", release.status.judged_at)
}
