//! The custody report: the record of one submission, for people to read and to file.

mod answers;
mod facts;
mod identification;
mod matters;
mod overview;
mod sections;
#[cfg(test)]
mod tests;
mod timeline;

use self::facts::Facts;
pub(super) use self::{
    facts::{bytes, utc},
    overview::{Row, row},
};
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
    let title = overview::title(dossier);
    let about = title.map_or_else(|| format!("Submission {subject}"), str::to_owned);
    document.title("AUDIT PACK", "Custody report", &about);
    overview::overview(&mut document, dossier, people);
    overview::standing(&mut document, dossier);
    document.skip(10.0);
    document.framed(
        Color::ACCENT,
        &["*This report is a readable summary, not evidence.* The evidence is the signed \
             statements, receipts and checkpoints in the same audit pack, which anyone can verify \
             offline. They prove that the holder of a key made a statement, not that it is true. \
             Names, recipients and times are asserted by the service."],
    );
    details(&mut document, dossier, &facts, people);
    document.new_page();
    answers::fields(&mut document, dossier);
    sections::record(&mut document, dossier, &facts);
    sections::existence(&mut document, dossier);
    sections::files(&mut document, dossier);
    sections::left_out(&mut document, dossier);
    sections::keys(&mut document, dossier, &facts);
    sections::digests(&mut document, dossier);
    sections::verify(&mut document);
    document.finish()
}

/// What the report says about one submission, without title and appendices.
pub(super) fn body(document: &mut Document, dossier: &Dossier, people: &People) {
    overview::overview(document, dossier, people);
    overview::standing(document, dossier);
    details(document, dossier, &Facts::of(dossier), people);
}

fn details(document: &mut Document, dossier: &Dossier, facts: &Facts, people: &People) {
    answers::answers(document, dossier, people);
    matters::matters(document, dossier, people);
    timeline::timeline(document, dossier, facts, people);
}

/// Of which log and position a document is, for the foot of its pages.
pub(super) fn position(dossier: &Dossier) -> [String; 2] {
    let index = &dossier.index;
    let log = format!("Log {} · {} entries", index.origin, index.size);
    [log, format!("Root {}", index.root)]
}
