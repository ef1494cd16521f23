//! The lines about audit packs.

use super::{Basis, List, Source, counted};
use crate::combined::CombinedReport;
use crate::packs::{PackReport, ReplayOutcome};

const COMPLETENESS: &str = "completeness";

impl List<'_> {
    pub(super) fn packs(&mut self) {
        for pack in &self.report.packs {
            if self.require("pack", &pack.file, pack.verdict, "the pack") {
                self.pack(pack);
            }
        }
        for pack in &self.report.combined_packs {
            if self.require("pack", &pack.file, pack.verdict, "the pack") {
                self.combined(pack);
            }
        }
        if self.report.lacks_submissions {
            let text =
                "the pack is INCOMPLETE: its unreadable.txt names the submissions that it lacks";
            self.add("unreadable", Basis::NotChecked, text).in_headline();
        }
    }

    fn signed_index(&mut self, file: &str) {
        let text = "its files are those in the index that the service signed";
        self.add("pack", Basis::Proven, text).about(file);
        let text = "the PDFs and other documents, and the notes and times in the chain of custody";
        self.add("documents", Basis::Believed(Source::Service), text).about(file);
    }

    fn pack(&mut self, pack: &PackReport) {
        let (report, file) = (self.report, pack.file.as_str());
        self.signed_index(file);
        if let Some(found) = report.completeness.iter().find(|it| it.file == file) {
            let basis = found.complete_up_to.map_or(Basis::NotChecked, |_| self.basis_of_log());
            let line = self.add(COMPLETENESS, basis, found.summary.clone()).about(file);
            if report.completeness.len() == 1 || basis == Basis::NotChecked {
                line.in_headline();
            } else {
                line.headline("the list above says how far each pack is complete");
            }
        }
        if let Some(note) = pack.replay.note() {
            let basis = if pack.replay == ReplayOutcome::Agrees {
                Basis::Proven
            } else {
                Basis::NotChecked
            };
            self.add("decisions", basis, note).about(file);
        }
        if pack.withheld + pack.erased > 0 {
            let text = format!(
                "the content of {}, which is withheld or erased",
                counted(pack.withheld + pack.erased, "event")
            );
            self.add("payloads", Basis::NotChecked, text).about(file);
        }
    }

    fn combined(&mut self, pack: &CombinedReport) {
        let file = pack.file.as_str();
        self.signed_index(file);
        let statuses = self.report.pack_statuses.iter().find(|it| it.file == file);
        let (is_compared, text) = match statuses {
            Some(statuses) => (statuses.current_up_to.is_some(), statuses.summary()),
            None => (pack.complete_up_to.is_some(), pack.completeness()),
        };
        let basis = if is_compared { self.basis_of_log() } else { Basis::NotChecked };
        self.add(COMPLETENESS, basis, text).about(file).in_headline();
        self.add(
            "selection",
            Basis::Believed(Source::Service),
            "which submissions belong in the pack",
        )
        .about(file)
        .headline("which submissions belong in the pack rests on the service's word");
    }
}
