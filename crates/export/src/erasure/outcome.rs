//! What a certificate says about the outcome of its case, and who signs for it.

use attestry_proof::payload::case::CaseState;

use super::{Certificate, Findings, counted};
use crate::{
    pdf::{Cell, Column, Document, Table},
    report::utc,
};

pub(super) const QUARANTINE_REMAINS: [&str; 3] = [
    "*The content itself* is still stored, in encrypted form, and is in the operator's backups. Copies in portal drafts, which no release delivers, are not counted here.",
    "*The quarantine can end* if a legal officer reopens the case or accepts a counter-notice. This certificate describes the time at which it was issued.",
    "*Copies outside this service*, such as the contractor's own and those exported for review or legal purposes, are not covered.",
];

impl Certificate {
    /// `erasure` or `quarantine`.
    #[must_use]
    pub const fn remedy(&self) -> &'static str {
        if self.erasures.is_empty() { "quarantine" } else { "erasure" }
    }

    /// The decision and its result, in a line.
    #[must_use]
    pub fn outcome(&self, found: &Findings) -> String {
        let decision = match found.decision {
            Some((CaseState::PartlyUpheld, at)) => format!("Upheld in part on {}. ", utc(at)),
            Some((_, at)) => format!("Upheld on {}. ", utc(at)),
            None => String::new(),
        };
        let is_complete = self.not_erased
            + self.drafts_not_erased
            + found.never_held.len()
            + found.still_readable.len()
            == 0;
        if self.erasures.is_empty() {
            format!(
                "{decision}The service keeps {} in quarantine.",
                counted(found.quarantined.len(), "submission")
            )
        } else if is_complete {
            decision + "The content that the certificate lists was erased."
        } else {
            decision + "Not all of the case's content was erased."
        }
    }
}

pub(super) fn quarantined(document: &mut Document, found: &Findings) {
    document.section("What is quarantined");
    document.paragraph(
        "*This content was not erased.* It is not cleared for any use, no release delivers it, and only legal officers can open its \
         files. The service checked each submission when it issued this certificate.",
    );
    let rows = found.quarantined.iter().map(|id| {
let extent = found.quarantined_files.get(id).map_or_else(|| Cell::text("The whole submission"), |files| {
let cell = Cell::text("Only these files. What this certificate says of recipients and exposure applies to them alone.");
files.iter().fold(cell, |cell, file| cell.and_digest("SHA-256", file.to_string()))
});
[found.described(*id), extent]
}).collect();
    document.table(Table {
        summary: "The quarantined submissions",
        columns: [
            Column { name: "Submission", share: 40.0 },
            Column { name: "The case is about", share: 60.0 },
        ],
        rows,
    });
}

pub(super) fn signature_block(document: &mut Document, operator: Option<&str>) {
    document.keep_together(190.0);
    document.section("Signature");
    document.paragraph("I have reviewed this certificate, and confirm that it agrees with the records of the organization named below.");
    match operator {
        Some(name) => document.filled("Organization", name),
        None => document.blank("Organization"),
    }
    for label in ["Name and title", "Date", "Signature"] {
        document.blank(label);
    }
    document.skip(10.0);
}
