//! The contractor's copy of what they signed: a PDF with the signed statements and their receipts attached.

use attestry_proof::{
    hash::Hash,
    manifest::{Manifest, RequestPart, Role},
    payload::{Payload, summary::Lines},
};

use crate::{
    pdf::{Cell, Column, Document, Imprint, Table, TypesetError},
    report::{bytes, utc},
    verifier::kind_name,
};

/// Name of the attachment.
const PROOF: &str = "statements.cose";
/// Most files that are listed.
const FILES_MAX: usize = 500;

/// What a contractor signed about one submission.
#[derive(Debug)]
pub struct Signed {
    /// The contractor's name, if it is on record.
    pub signer: Option<String>,
    /// Name of the program.
    pub program: String,
    /// Name of the log.
    pub origin: String,
    /// The files of each side.
    pub sides: Vec<Manifest>,
    /// Questions and answers in plain words; may be empty.
    pub answers: Vec<(String, String)>,
    /// The clause texts, then the notices, as Markdown.
    pub texts: Vec<String>,
    /// The statements with their positions and leaf hashes, in the order of the log.
    pub statements: Vec<(u64, Hash, Payload)>,
    /// The same statements with their receipts, as a CBOR sequence that verifies by itself.
    pub proof: Vec<u8>,
}

impl Signed {
    /// Typesets the copy; `None` if there is no attestation.
    ///
    /// # Errors
    /// See [`TypesetError`].
    pub fn to_pdf(&self) -> Result<Option<Vec<u8>>, TypesetError> {
        let payloads = || self.statements.iter().map(|(_, _, payload)| payload);
        let (Some(envelope), Some((first, ..)), Some((last, leaf, _))) = (
            payloads().rev().find_map(Payload::envelope),
            self.statements.first(),
            self.statements.last(),
        ) else {
            return Ok(None);
        };
        let subject = envelope.subject;
        let mut document = Document::new(Imprint {
            title: format!("Signed declaration, submission {subject}"),
            heading: format!("Signed declaration · submission {subject}"),
            warning: None,
            position: [format!("Log {} · entry {last}", self.origin), format!("Leaf {leaf}")],
            as_of: envelope.stated_at,
            id: format!("declaration {subject} {leaf}"),
        })?;
        let title = payloads().find_map(Payload::title).unwrap_or("Your submission");
        document.title("YOUR COPY", "Signed declaration", title);
        let receipt = format!("Entries {first} to {last} of the log {}", self.origin);
        let facts = [
            ("Signed by", self.signer.clone().unwrap_or_else(|| "Name not on record".into())),
            ("Stated at", utc(envelope.stated_at)),
            ("Program", self.program.clone()),
            ("Submission", subject.to_string()),
            ("Receipt", receipt),
        ];
        pairs(&mut document, "Who signed, and when", facts);
        self.files(&mut document);
        if let Some(originals) = payloads().rev().find_map(Payload::originals) {
            document
                .note(&format!("The original files were {} to the service.", originals.meaning()));
        }
        if !self.answers.is_empty() {
            document.section("Your answers");
            let answers = self.answers.iter().map(|(label, value)| (label.as_str(), value.clone()));
            pairs(&mut document, "Your answers", answers);
        }
        for text in &self.texts {
            markdown(&mut document, text);
        }
        self.appendix(&mut document);
        document.finish_with_proof(PROOF, self.proof.clone()).map(Some)
    }

    fn files(&self, document: &mut Document) {
        document.section("Files");
        let files = || {
            self.sides.iter().flat_map(|side| side.files().iter().map(|file| (side.role(), file)))
        };
        let rows = files().take(FILES_MAX).map(|(role, file)| {
            let part = match (role, RequestPart::of(&file.path)) {
                (Role::Deliverable, _) => "Deliverable",
                (_, Some(RequestPart::Reference)) => "Reference file",
                (_, Some(RequestPart::Rubric)) => "Rubric",
                _ => "Task request",
            };
            let name = Cell::text(file.path.clone()).and_faint(bytes(file.size));
            [Cell::strong(part), name, Cell::digest(file.sha256.to_string())]
        });
        let columns = [("Part", 16.0), ("File", 48.0), ("SHA-256", 36.0)]
            .map(|(name, share)| Column { name, share });
        document.table(Table { summary: "The submitted files", columns, rows: rows.collect() });
        let more = files().count().saturating_sub(FILES_MAX);
        if more > 0 {
            document.note(&format!("The manifests list {more} more files."));
        }
    }

    /// Every member of every statement. What all of them repeat is shown once.
    fn appendix(&self, document: &mut Document) {
        document.section("Appendix: statements and receipts");
        document.paragraph(&format!(
            "The file *{PROOF}* is attached to this PDF. It contains the signed statements and the \
             log's receipts, and it is the proof; these pages are a rendering of it. Save the \
             attachment and check it on the service's verification page, or offline with \
             attestry verify."
        ));
        let summaries: Vec<Lines> = self.statements.iter().map(|(.., it)| it.summary()).collect();
        let mut common = summaries.first().cloned().unwrap_or_default();
        common.retain(|line| summaries.iter().all(|lines| lines.contains(line)));
        for ((index, leaf, payload), lines) in self.statements.iter().zip(summaries) {
            document.subsection(&format!("Entry {index}: {}", kind_name(payload.kind().as_str())));
            let own = lines.into_iter().filter(|line| !common.contains(line));
            let own = own.filter(|(label, _)| *label != "Statement");
            pairs(document, "One statement", own.chain([("Leaf hash", leaf.to_string())]));
        }
        document.subsection("In every statement");
        pairs(document, "What every statement says", common);
    }
}

fn pairs<'a>(
    document: &mut Document,
    summary: &str,
    pairs: impl IntoIterator<Item = (&'a str, String)>,
) {
    let rows = pairs.into_iter().map(|(label, value)| [Cell::strong(label), Cell::text(value)]);
    let columns = [45.0, 55.0].map(|share| Column { name: "", share });
    document.table(Table { summary, columns, rows: rows.collect() });
}

/// A clause text: every word stays, and the marks for headings and emphasis take effect.
fn markdown(document: &mut Document, text: &str) {
    let parts = text.strip_prefix("---\n").and_then(|rest| rest.split_once("\n---\n"));
    let (front, body) = parts.unwrap_or(("", text));
    for block in body.split("\n\n").map(str::trim).filter(|block| !block.is_empty()) {
        let block = block.replace('\n', " ");
        if let Some(heading) = block.strip_prefix("# ") {
            document.section(heading);
            document.note(&front.replace('\n', " · "));
        } else if let Some(heading) = block.strip_prefix("## ") {
            document.subsection(heading.rsplit_once(" {#").map_or(heading, |(title, _)| title));
        } else {
            let words = block.split(' ').map(|word| {
                let is_emphasized = word.starts_with('_') || word.ends_with('_');
                if is_emphasized { word.replace('_', "") } else { word.replace("**", "*") }
            });
            document.paragraph(&words.collect::<Vec<_>>().join(" "));
        }
    }
}
