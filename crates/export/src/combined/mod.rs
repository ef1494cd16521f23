//! The documents of a combined pack: one report, one table of submissions and the README.

mod other;
mod person;

use std::collections::BTreeMap;

use attestry_proof::{
    custody::{CustodyEvent, harmless},
    pack::combined::{CombinedIndex, Scope},
    payload::fields::Timestamp,
};

pub use self::{
    other::{OTHER_TABLE, Other, other_csv},
    person::{Key, Person, Program},
};
use crate::{
    Dossier, TypesetError,
    pdf::{Cell, Color, Column, Document, Imprint, Table},
    people::People,
    report::{self, Row, utc},
    timeline::{event_name, event_note},
};

/// Most submissions for which the report has answers, clauses and a timeline.
pub const DETAILED_MAX: usize = 25;
/// Lists the submissions that a pack lacks because they cannot be read, one ID per line.
pub const UNREADABLE: &str = "unreadable.txt";
/// Most rows of a table in the report.
const ROWS_MAX: usize = 1_000;
const COLUMNS: [&str; 9] = [
    "number",
    "submission",
    "title",
    "attested_by",
    "attested_at",
    "review",
    "received_by",
    "status",
    "versions_delivered",
];

/// What a combined pack is about, as far as its reader may know.
#[derive(Debug, Default)]
pub struct About {
    /// The matter, person or release, in a few words.
    pub title: String,
    /// Labels and values for the first page.
    pub facts: Vec<(&'static str, String)>,
    /// The events of the case, hold or release, each with its signer's name if known.
    pub history: Vec<(CustodyEvent, Option<String>)>,
    /// The person whose data it is.
    pub person: Option<Person>,
    /// The files of the drafts and notice attachments in its scope.
    pub other: Vec<Other>,
    /// Whom the matter of a case is included for, if it is.
    pub matter: Option<crate::response::Audience>,
}

/// The first sentence below the facts of a README.
const START: &str = "Start with report.pdf.";

/// A row for each submission, collected while the members are written.
pub struct Summary {
    table: csv::Writer<Vec<u8>>,
    count: usize,
    rows: Vec<(String, Row)>,
    statuses: BTreeMap<String, usize>,
    /// Submissions whose earlier versions are not in the pack.
    abridged: usize,
    /// Submissions that are left out because they cannot be read.
    unreadable: Vec<String>,
    refers_to_response: bool,
}

impl Summary {
    /// An empty summary.
    ///
    /// # Errors
    /// None in practice: the table is written to memory.
    pub fn new() -> std::io::Result<Self> {
        // Spreadsheets need the byte order mark to read UTF-8.
        let marked = "\u{feff}".as_bytes().to_vec();
        let mut table =
            csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(marked);
        table.write_record(COLUMNS)?;
        Ok(Self {
            table,
            count: 0,
            rows: Vec::new(),
            statuses: BTreeMap::new(),
            abridged: 0,
            unreadable: Vec::new(),
            refers_to_response: false,
        })
    }

    /// Adds a submission.
    ///
    /// # Errors
    /// As [`Self::new`].
    pub fn add(&mut self, dossier: &Dossier, people: &People) -> std::io::Result<()> {
        self.count += 1;
        self.abridged += usize::from(dossier.omits_versions());
        let (id, mut row) = (dossier.index.subject.to_string(), report::row(dossier, people));
        if self.refers_to_response {
            "See matter/response.pdf".clone_into(&mut row.received_by);
        }
        let Row { title, attested_by, attested_at, review, received_by, status, delivered } = &row;
        let number = self.count.to_string();
        let cells =
            [&number, &id, title, attested_by, attested_at, review, received_by, status, delivered];
        self.table.write_record(cells.map(|cell| harmless(cell)))?;
        *self.statuses.entry(status.clone()).or_default() += 1;
        if self.rows.len() < ROWS_MAX {
            self.rows.push((id, row));
        }
        Ok(())
    }

    /// Leaves the recipients and the details to the response of a claimant's package.
    #[doc(hidden)]
    pub const fn refer_to_response(&mut self) {
        self.refers_to_response = true;
    }

    /// Notes a submission that is left out, because it cannot be read.
    pub fn add_unreadable(&mut self, id: impl ToString) {
        self.unreadable.push(id.to_string());
    }

    fn omitted_members(&self) -> Option<String> {
        let (count, first) = (self.unreadable.len(), self.unreadable.chunks(10).next()?.join("\n"));
        Some(format!(
            "{count} of {} submissions could not be read, and this pack lacks them. {UNREADABLE} has the full list.\n{first}",
            count + self.count
        ))
    }

    fn omitted_versions(&self) -> Option<String> {
        let count = self.abridged;
        (count > 0).then(|| format!("Not included: this pack has only the current version of {count} amended submission{}.", if count == 1 { "" } else { "s" }))
    }

    /// The pack's [`readme`], with a note if earlier versions of the work are not in the pack.
    #[doc(hidden)]
    #[must_use]
    pub fn readme(&self, index: &CombinedIndex, about: &About) -> String {
        let notes =
            [("INCOMPLETE", self.omitted_members()), ("Earlier versions", self.omitted_versions())];
        let notes = String::from_iter(
            notes.into_iter().filter_map(|(label, note)| Some(format!("{label}: {}\n\n", note?))),
        );
        readme(index, about, self.count).replacen(
            &format!("\n{START}"),
            &format!("\n{notes}{START}"),
            1,
        )
    }

    /// The table, as CSV.
    ///
    /// # Errors
    /// As [`Self::new`].
    pub fn into_csv(self) -> std::io::Result<Vec<u8>> {
        self.table.into_inner().map_err(csv::IntoInnerError::into_error)
    }
}

/// The report of a combined pack, while it is laid out.
pub struct Report {
    document: Document,
    detailed: usize,
}

impl Report {
    /// Lays out the first pages: what the pack is about, and the table of submissions.
    ///
    /// # Errors
    /// See [`TypesetError`].
    pub fn begin(
        (index, as_of): (&CombinedIndex, Timestamp),
        about: &About,
        summary: &Summary,
    ) -> Result<Self, TypesetError> {
        let name = name(index.scope);
        let subject = index.subject.map(|id| id.to_string()).unwrap_or_default();
        let mut document = Document::new(Imprint {
            title: format!("{name}, {}", about.title),
            heading: format!("{name} · {}", about.title),
            warning: None,
            position: [
                format!("Log {} · {} entries", index.origin, index.size),
                format!("Root {}", index.root),
            ],
            as_of,
            id: format!("combined {subject} {} {}", index.root, index.reader.as_str()),
        })?;
        document.title("AUDIT PACK", name, &about.title);
        let mut facts = about.facts.clone();
        facts.push(("Submissions", summary.count.to_string()));
        facts.extend(summary.omitted_members().map(|it| ("INCOMPLETE", it)));
        if !about.other.is_empty() {
            facts.push(("Other files", format!("{} in drafts and attachments", about.other.len())));
        }
        let statuses = summary.statuses.iter().map(|(status, count)| format!("{status} ({count})"));
        facts.push(("Their status", statuses.take(12).collect::<Vec<_>>().join("\n")));
        let has_files = index.natives && crate::readers::shows_file_lists(index.reader);
        facts.push(("Files", if has_files { "included" } else { "not included" }.to_owned()));
        facts.extend(summary.omitted_versions().map(|it| ("Earlier versions", it)));
        facts.push(("Exported for", audience(index)));
        facts.extend(about.matter.map(|_| {
            (
                "The matter",
                "matter/response.pdf describes the case, and lists what is withheld".to_owned(),
            )
        }));
        facts.push(("As of", format!("{}, the first {} log entries", utc(as_of), index.size)));
        facts_table(&mut document, "What this pack contains", facts);
        document.framed(
            Color::ACCENT,
            &["*This report is a readable summary, not evidence.* The evidence is the signed \
               statements in the same pack, which anyone can verify offline; README.txt explains \
               how. Names, recipients, times and the choice of submissions are asserted by the \
               service."],
        );
        if let Some(person) = &about.person {
            person.describe(&mut document);
        }
        submissions(&mut document, summary);
        other::describe(&mut document, about, index.natives);
        history(&mut document, &about.history);
        Ok(Self { document, detailed: 0 })
    }

    /// Adds the pages of one submission.
    pub fn add(&mut self, dossier: &Dossier, people: &People) {
        self.detailed += 1;
        let (id, title) = (dossier.index.subject, report::row(dossier, people).title);
        let below = if title.is_empty() { id.to_string() } else { format!("{title}\n{id}") };
        self.document.new_page();
        self.document.title("AUDIT PACK", &format!("Submission {}", self.detailed), &below);
        report::body(&mut self.document, dossier, people);
    }

    /// Writes the PDF.
    ///
    /// # Errors
    /// See [`TypesetError`].
    pub fn finish(self) -> Result<Vec<u8>, TypesetError> {
        self.document.finish()
    }
}

const fn name(scope: Scope) -> &'static str {
    match scope {
        Scope::Case => "Case report",
        Scope::Hold => "Legal hold report",
        Scope::Person => "Personal data report",
        Scope::Release => "Release report",
        Scope::Selection => "Custody report",
    }
}

fn audience(index: &CombinedIndex) -> String {
    let withheld = match index.reader.is_shown_all() {
        true => "no statement in it was withheld",
        false => "restricted content was withheld",
    };
    format!("{}: {withheld}", index.reader.as_str())
}

/// A table of labels and values, without the empty ones.
pub(crate) fn facts_table(document: &mut Document, summary: &str, facts: Vec<(&str, String)>) {
    let facts = facts.into_iter().filter(|(_, value)| !value.is_empty());
    let rows = facts.map(|(label, value)| [Cell::strong(label), Cell::text(value)]).collect();
    let columns = [22.0, 78.0].map(|share| Column { name: "", share });
    document.table(Table { summary, columns, rows });
}

fn submissions(document: &mut Document, summary: &Summary) {
    document.section("Submissions");
    if summary.count == 0 {
        return document.paragraph("There are none.");
    }
    let rows = (1_usize..).zip(&summary.rows).map(|(number, (id, row))| {
        let title = if row.title.is_empty() { "Submission" } else { &row.title };
        [
            Cell::text(number.to_string()),
            Cell::strong(title).and_digest("ID", id),
            Cell::text(&row.attested_by).and_faint(&row.attested_at),
            Cell::text(&row.review),
            Cell::text(&row.received_by).and_faint(&row.delivered),
            Cell::strong(&row.status),
        ]
    });
    let columns = [
        ("No.", 6.0),
        ("Submission", 24.0),
        ("Attested by", 19.0),
        ("Review", 19.0),
        ("Received by", 17.0),
        ("Status", 15.0),
    ];
    let columns = columns.map(|(name, share)| Column { name, share });
    document.table(Table { summary: "The submissions", columns, rows: rows.collect() });
    if summary.count > summary.rows.len() {
        document.paragraph(&format!("submissions.csv lists all {} submissions.", summary.count));
    }
    if summary.count > DETAILED_MAX && !summary.refers_to_response {
        document.note(&format!(
            "The answers, clauses and chain of custody of each submission are in submissions/. \
             To have them printed, export up to {DETAILED_MAX} submissions at a time."
        ));
    }
}

fn history(document: &mut Document, events: &[(CustodyEvent, Option<String>)]) {
    if events.is_empty() {
        return;
    }
    document.section("History");
    let rows = events.iter().take(ROWS_MAX).map(|(event, name)| {
        let role = event.signed_by.role.as_deref().unwrap_or("service");
        let by = name.as_ref().map_or_else(|| role.to_owned(), |name| format!("{name}, {role}"));
        [
            Cell::text(utc(event.logged_at)).and_faint(format!("entry {}", event.index)),
            Cell::strong(event_name(event)).and_faint(event_note(event).unwrap_or_default()),
            Cell::text(by),
        ]
    });
    let columns = [("Logged", 26.0), ("Event", 48.0), ("Signed by", 26.0)];
    let columns = columns.map(|(name, share)| Column { name, share });
    document.table(Table { summary: "Events in log order", columns, rows: rows.collect() });
    if events.len() > ROWS_MAX {
        document.paragraph(&format!("statements/ has all {} events.", events.len()));
    }
}

/// The page that is read first.
#[must_use]
pub fn readme(index: &CombinedIndex, about: &About, submissions: usize) -> String {
    let optional = |is_there: bool, line: &'static str| if is_there { line } else { "" };
    let matter = optional(
        about.matter.is_some(),
        "This is a response package: matter/response.pdf describes the whole case, lists the other\nfiles in matter/ and says what is withheld. The rest is the record of its submissions.\n\n",
    );
    let person = optional(
        about.person.is_some(),
        "person.json      what the service stores about the person\n",
    );
    let natives = optional(
        index.natives && crate::readers::shows_file_lists(index.reader),
        "files/           the files of each submission; earlier versions, if included, are in SIDE-vN/\n",
    );
    let text = optional(
        index.natives && index.reader.is_shown_all(),
        "text/            if present, the extracted text of each file, by SHA-256 hash\n",
    );
    let other = optional(
        !about.other.is_empty(),
        "other-content.csv  portal drafts and notice attachments; any files are in drafts/ and attachments/\n",
    );
    format!(
        "AUDIT PACK\n\
         \n\
         About         {title}\n\
         Submissions   {submissions}\n\
         Log           {origin}\n\
         Checkpoint    {size} entries\n\
         Root hash     {root}\n\
         Exported for  {audience}\n\
         \n\
         {matter}{START}\n\
         \n\
         How to verify this pack\n\
         \n\
         Obtain the command-line tool and a trust file from a source other than this pack. Then\n\
         run this on the archive itself, without extracting it:\n\
         \n\
         \x20   attestry verify pack.zip --trust FILE\n\
         \n\
         This proves that each statement was signed by the key that it names and is in the log. It\n\
         does not prove that a statement is true. Add --status FILE to check that no statement about\n\
         a submission was omitted. Which submissions belong in the pack rests on the service's word.\n\
         \n\
         Contents\n\
         \n\
         report.pdf       the summary, and a table of the submissions\n\
         submissions.csv  the same table, for a spreadsheet\n\
         {person}\
         loadfile.dat     load file for review platforms (Concordance, UTF-8)\n\
         {natives}\
         {text}\
         {other}\
         submissions/     the signed statements, answers, chain of custody and any further records of each submission\n\
         statements/      other statements that apply to the whole pack; payloads/ has their contents\n\
         policies/        the policies and clause texts in force\n\
         index.json       the hash of every file; index.cose is the service's signature over it\n\
         verify.html      a verifier for browsers; compare its hash with the published one\n",
        title = about.title.replace(char::is_control, " "),
        origin = index.origin,
        size = index.size,
        root = index.root,
        audience = audience(index),
    )
}
