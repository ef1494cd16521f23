//! The summary of a whole matter, which heads a response package.

use attestry_proof::{custody::harmless, hash::Hash, payload::fields::Timestamp};
use uuid::Uuid;

use crate::{
    combined::facts_table,
    pdf::{Cell, Color, Column, Document, Imprint, Table, TypesetError},
    report::utc,
};

/// The directory of a case's pack that holds the matter.
pub const DIRECTORY: &str = "matter/";
/// Most rows of a table in the PDF.
const ROWS_MAX: usize = 1_000;

/// Whom a package is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    /// The operator's own lawyers.
    Counsel,
    /// The other side.
    Claimant,
}

/// A step of the case, or something that a party wrote.
#[derive(Debug)]
pub struct Event {
    pub at: Timestamp,
    /// Whether only the day of that is known.
    pub is_day_only: bool,
    pub title: String,
    pub text: String,
}

/// A row of the exposure table.
#[derive(Debug)]
pub struct Contact {
    pub who: String,
    pub activity: &'static str,
    /// Whether it is logged, reported or only possible.
    pub basis: &'static str,
    pub details: String,
    pub submissions: Vec<Uuid>,
    pub period: Option<(Timestamp, Timestamp)>,
    /// Whether the period ends with the start of a download whose end is not on record.
    pub is_open_ended: bool,
    pub deletion: &'static str,
}

/// A submission that the case lists.
#[derive(Debug)]
pub struct Item {
    pub submission: Uuid,
    /// What an officer says it is; empty if they have not.
    pub description: String,
    /// How much of it is meant.
    pub extent: String,
    pub status: String,
}

/// An officer's letter to the claimant.
#[derive(Debug)]
pub struct CoverLetter {
    pub address: String,
    pub text: String,
    /// Whether the facts have changed since it was written.
    pub is_outdated: bool,
}

/// A matter, as far as its audience may know it.
#[derive(Debug)]
pub struct Response {
    pub audience: Audience,
    pub case: Uuid,
    pub ground: String,
    pub origin: String,
    pub operator: Option<String>,
    pub claimant: Option<String>,
    pub cover_letter: Option<CoverLetter>,
    pub outcome: String,
    pub issued_at: Timestamp,
    /// Size and root of the checkpoint that `proof` leads to.
    pub checkpoint: (u64, Hash),
    pub content: Vec<Item>,
    pub events: Vec<Event>,
    /// `None` if it is withheld.
    pub exposure: Option<Vec<Contact>>,
    pub is_upheld: bool,
    pub has_lost_records: bool,
    /// Each file of the package, and what it is.
    pub files: Vec<[String; 2]>,
    /// What is left out, and why.
    pub withheld: Vec<[String; 2]>,
    /// The privileged items among that: their day, what they are, and how many.
    pub privilege_log: Vec<(String, &'static str, usize)>,
    /// False for a request for access, which has neither content nor exposure.
    pub is_about_content: bool,
    /// The recipients' statements, as a CBOR sequence that verifies by itself.
    pub proof: Vec<u8>,
}

fn day(at: Timestamp) -> String {
    at.to_string().chars().take("YYYY-MM-DD".len()).collect()
}

/// A submission's ID, under an officer's description if there is one.
pub(crate) fn described(submission: Uuid, description: &str) -> Cell {
    if description.is_empty() {
        Cell::digest(submission.to_string())
    } else {
        Cell::text(description).and_digest("ID", submission.to_string())
    }
}

pub(crate) fn issuer(operator: Option<&str>, origin: &str) -> String {
    operator.map_or_else(
        || format!("the operator of {origin}"),
        |name| format!("{name}, the operator of {origin}"),
    )
}

fn table<const N: usize>(
    document: &mut Document,
    summary: &str,
    columns: [(&'static str, f32); N],
    rows: impl ExactSizeIterator<Item = [Cell; N]>,
) {
    let count = rows.len();
    if count == 0 {
        return document.paragraph("None on record.");
    }
    document.table(Table {
        summary,
        columns: columns.map(|(name, share)| Column { name, share }),
        rows: rows.take(ROWS_MAX).collect(),
    });
    if count > ROWS_MAX {
        document.note(&format!("These are the first {ROWS_MAX} of {count} rows."));
    }
}

impl Response {
    /// Typesets the summary.
    ///
    /// # Errors
    /// See [`TypesetError`].
    pub fn to_pdf(&self) -> Result<Vec<u8>, TypesetError> {
        let (case, (size, root)) = (self.case, self.checkpoint);
        let is_internal = self.audience == Audience::Counsel;
        let mut document = Document::new(Imprint {
            title: format!("Response package, case {case}"),
            heading: format!("Response package · case {case}"),
            warning: match &self.cover_letter {
                Some(letter) if letter.is_outdated => Some("COVER LETTER OUTDATED".to_owned()),
                _ => is_internal.then(|| "FOR COUNSEL ONLY".to_owned()),
            },
            position: [format!("Log {} · size {size}", self.origin), format!("Root {root}")],
            as_of: self.issued_at,
            id: format!("response {case} {root} {is_internal}"),
        })?;
        self.letter(&mut document);
        document.title("TAKEDOWN CASE", "Response package", &self.ground);
        let facts = vec![
            ("Case", case.to_string()),
            ("Claimant", self.claimant.clone().unwrap_or_default()),
            ("Outcome", self.outcome.clone()),
            (
                "Prepared for",
                if is_internal { "The operator's counsel" } else { "The claimant" }.to_owned(),
            ),
            (
                "Issued",
                format!(
                    "{} by {}",
                    utc(self.issued_at),
                    issuer(self.operator.as_deref(), &self.origin)
                ),
            ),
        ];
        facts_table(&mut document, "Summary", facts);
        if is_internal {
            let warning = "*Do not send this version to the other side.* It has internal notes, legal holds and the names of contractors. \
                           Export the version for the claimant instead.";
            document.framed(Color::ALERT, &[warning]);
        }
        if self.is_about_content {
            document.section(if self.is_upheld { "Affected content" } else { "Content examined" });
            document.paragraph("Legal officers identified these submissions. This package does not assert that the service has no other relevant content.");
            let rows = self.content.iter().map(|it| {
                [
                    described(it.submission, &it.description),
                    Cell::text(&it.extent),
                    Cell::strong(&it.status),
                ]
            });
            table(
                &mut document,
                "The submissions",
                [("Submission", 56.0), ("Extent", 24.0), ("Status", 20.0)],
                rows,
            );
        }

        document.section("History");
        let rows = self.events.iter().map(|it| {
            let title = Cell::strong(&it.title);
            [
                Cell::text(if it.is_day_only { day(it.at) } else { utc(it.at) }),
                if it.text.is_empty() { title } else { title.and_text(&it.text) },
            ]
        });
        table(&mut document, "The history", [("When", 28.0), ("What", 72.0)], rows);
        if self.is_about_content {
            self.exposure(&mut document);
        }

        let pairs = |rows: &[[String; 2]]| {
            Vec::from_iter(rows.iter().map(|[what, about]| [Cell::strong(what), Cell::text(about)]))
                .into_iter()
        };
        document.section("What this package contains");
        table(&mut document, "The files", [("File", 44.0), ("Contents", 56.0)], pairs(&self.files));
        document.section("What this package withholds");
        table(
            &mut document,
            "The withheld material",
            [("Material", 50.0), ("Reason", 50.0)],
            pairs(&self.withheld),
        );

        self.privileged(&mut document);
        document.section("How to verify this package");
        document.paragraph(
            "Get the log's trust policy from a source that you trust. Then run *attestry verify package.zip --trust log.policy*, or choose \
             both files in *verify.html*. That checks the submissions' records, and that the service signed every file. To check the \
             recipients' signatures, verify this PDF in the same way; they are attached to it. The text of these pages rests on the \
             service's records.",
        );
        document.finish_with_proof("statements.cose", self.proof.clone())
    }

    fn letter(&self, document: &mut Document) {
        let Some(letter) = &self.cover_letter else { return };
        document.title(
            "TAKEDOWN CASE",
            "Cover letter",
            self.operator.as_deref().unwrap_or(&self.origin),
        );
        let heading = format!("{}\nOur reference: case {}", day(self.issued_at), self.case);
        for text in [letter.address.as_str(), &heading].into_iter().chain(letter.text.split("\n\n"))
        {
            document.typed(text);
        }
        document.new_page();
    }

    fn privileged(&self, document: &mut Document) {
        if self.privilege_log.is_empty() {
            return;
        }
        document.section("Privilege log");
        document.paragraph(
            "A legal officer of the operator made or attached each of these items while handling this claim. The operator withholds \
             them as privileged. Items of one kind and day share a row.",
        );
        let rows = self.privilege_log.iter().map(|(day, item, count)| {
            [Cell::text(day), Cell::strong(*item), Cell::text(count.to_string())]
        });
        table(
            document,
            "The privileged items",
            [("Date (UTC)", 28.0), ("Item", 52.0), ("Number", 20.0)],
            rows,
        );
    }

    fn exposure(&self, document: &mut Document) {
        let Some(exposure) = &self.exposure else { return };
        document.section("Exposure");
        document.paragraph(
            "A row is *logged* if the service itself showed or sent the content; it logs every access except the contractor's own. A row is \
             *reported* if a recipient signed a report, which the service cannot check. A row is *only possible* if the records do not rule \
             it out, as after an interrupted download.",
        );
        document.paragraph(crate::erasure::SCOPE);
        if self.has_lost_records {
            document.paragraph(
                "*The log was restored from a backup,* so later accesses and uses may be missing.",
            );
        }
        let rows = exposure.iter().map(|it| {
            let when = match it.period {
                None => "Not on record".to_owned(),
                Some((first, _)) if it.is_open_ended => format!("From {}", utc(first)),
                Some((first, last)) if first == last => utc(first),
                Some((first, last)) => format!("{} to {}", utc(first), utc(last)),
            };
            let listed = it
                .submissions
                .iter()
                .filter(|id| self.content.iter().any(|item| item.submission == **id))
                .count();
            let extent = match listed {
                0 => format!("Other submissions: {}", it.submissions.len()),
                _ => format!("{listed} of {} submissions", self.content.len()),
            };
            let what = Cell::strong(it.activity).and_text(format!("{}. {extent}", it.basis));
            [
                Cell::text(&it.who),
                if it.details.is_empty() { what } else { what.and_faint(&it.details) },
                Cell::text(when),
                Cell::text(it.deletion),
            ]
        });
        table(
            document,
            "The exposure",
            [("Who", 21.0), ("What", 35.0), ("When", 27.0), ("Deletion", 17.0)],
            rows,
        );
    }

    /// The exposure table, with a row for each submission.
    ///
    /// # Errors
    /// None in practice: it is written to memory.
    pub fn exposure_csv(&self) -> std::io::Result<Vec<u8>> {
        let mut table = csv::WriterBuilder::new()
            .terminator(csv::Terminator::CRLF)
            .from_writer(Vec::from("\u{feff}"));
        table.write_record([
            "submission",
            "who",
            "activity",
            "details",
            "not_before",
            "not_after",
            "deletion",
            "basis",
        ])?;
        for contact in self.exposure.iter().flatten() {
            let (first, last) = contact
                .period
                .map(|(first, last)| (first.to_string(), last.to_string()))
                .unwrap_or_default();
            let last = if contact.is_open_ended { String::new() } else { last };
            for id in &contact.submissions {
                table.write_record(
                    [
                        &id.to_string(),
                        &contact.who,
                        contact.activity,
                        &contact.details,
                        &first,
                        &last,
                        contact.deletion,
                        contact.basis,
                    ]
                    .map(harmless),
                )?;
            }
        }
        table.into_inner().map_err(csv::IntoInnerError::into_error)
    }
}
