//! The custody report: the record of one submission, for people to read and to file.

mod answers;
mod facts;
mod overview;
mod sections;
#[cfg(test)]
mod tests;
mod timeline;

use self::facts::Facts;
pub(super) use self::facts::{bytes, utc};
use super::{
    Dossier,
    pdf::{Color, Document, Imprint, TypesetError},
    people::People,
};

/// Typesets the report.
///
/// # Errors
/// See [`TypesetError`].
pub(super) fn report(dossier: &Dossier, people: &People) -> Result<Vec<u8>, TypesetError> {
    let subject = dossier.index.subject;
    let mut document = Document::new(Imprint {
        title: format!("Custody report, submission {subject}"),
        heading: format!("Custody report · submission {subject}"),
        warning: None,
        position: position(dossier),
        as_of: dossier.as_of,
        id: format!("report {subject} {} {}", dossier.index.root, dossier.index.reader.as_str()),
    })?;
    let facts = Facts::of(dossier);
    let title = dossier.evidence.payloads.values().rev().find_map(|payload| payload.title());
    let about = title.map_or_else(|| format!("Submission {subject}"), str::to_owned);
    document.title("AUDIT PACK", "Custody report", &about);
    overview::overview(&mut document, dossier, &facts, people);
    sections::standing(&mut document, dossier, &facts);
    document.skip(10.0);
    document.framed(
        Color::ACCENT,
        &["*This report is a readable summary, not evidence.* The evidence is the signed \
             statements, receipts and checkpoints in the same audit pack, which anyone can verify \
             offline. They prove that the holder of a key made a statement, not that it is true. \
             Names, recipients and times are asserted by the service."],
    );
    answers::answers(&mut document, dossier);
    timeline::timeline(&mut document, dossier, &facts, people);
    sections::matters(&mut document, dossier);
    sections::existence(&mut document, dossier);
    document.new_page();
    sections::record(&mut document, dossier, &facts);
    sections::files(&mut document, dossier);
    sections::left_out(&mut document, dossier);
    sections::keys(&mut document, dossier, &facts);
    sections::digests(&mut document, dossier);
    sections::verify(&mut document);
    document.finish()
}

/// Of which log and position a document is, for the foot of its pages.
pub(super) fn position(dossier: &Dossier) -> [String; 2] {
    let index = &dossier.index;
    let log = format!("Log {} · {} entries", index.origin, index.size);
    [log, format!("Root {}", index.root)]
}
