//! The documents of a compact package: its README, and the table of its submissions' statuses.

use std::{collections::BTreeMap, io};

use attestry_proof::{
    custody::harmless,
    pack::combined::CombinedIndex,
    payload::{fields::SubmissionId, status::Status},
};

use crate::combined::UNREADABLE;

const COLUMNS: [&str; 6] = ["number", "submission", "status", "cleared_for", "since", "log_entry"];
const NO_STATUS: &str = "no public status";

/// A row for each submission, collected while the members are written.
pub struct StatusTable {
    table: csv::Writer<Vec<u8>>,
    counts: BTreeMap<&'static str, usize>,
}

impl StatusTable {
    /// An empty table.
    ///
    /// # Errors
    /// None in practice: the table is written to memory.
    pub fn new() -> io::Result<Self> {
        let mut table =
            csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(Vec::new());
        table.write_record(COLUMNS)?;
        Ok(Self { table, counts: BTreeMap::new() })
    }

    /// Adds a submission with the statement that began its last status, and that entry's position.
    ///
    /// # Errors
    /// As [`Self::new`].
    pub fn add(&mut self, id: SubmissionId, last: Option<&(u64, Status)>) -> io::Result<()> {
        let status = last.map_or(NO_STATUS, |(_, it)| it.status.as_str());
        *self.counts.entry(status).or_default() += 1;
        let details = last.map(|(index, it)| {
            let purposes = Vec::from_iter(it.purposes.iter().map(|it| it.as_str()));
            [purposes.join(", "), it.effective_at.to_string(), index.to_string()]
        });
        let first = [self.count().to_string(), id.to_string(), status.to_owned()];
        let cells = first.into_iter().chain(details.unwrap_or_default());
        Ok(self.table.write_record(cells.map(|cell| harmless(&cell)))?)
    }

    fn count(&self) -> usize {
        self.counts.values().sum()
    }

    /// The page that is read first. `unreadable` is the number of submissions that are left out.
    #[must_use]
    pub fn readme(&self, index: &CombinedIndex, title: &str, unreadable: usize) -> String {
        let counts = self.counts.iter().map(|(status, count)| format!("\n  {count:>10}  {status}"));
        let incomplete = match unreadable {
            0 => String::new(),
            count => format!(
                "INCOMPLETE: {count} more could not be read, and this package lacks them. {UNREADABLE} lists them.\n\n"
            ),
        };
        format!(
            "RESPONSE PACKAGE\n\
             \n\
             About         {title}\n\
             Log           {origin}\n\
             Checkpoint    {size} entries\n\
             Root hash     {root}\n\
             Submissions   {count}{counts}\n\
             \n\
             {incomplete}\
             Start with matter/response.pdf. It describes the case, lists the other files in matter/\n\
             and says what is withheld.\n\
             \n\
             This is the compact form of the package. For each submission, it has up to four of the\n\
             statuses that the log published: the first, the one that ended its last clearance, the one\n\
             that began its present status, and the last. The log publishes none for some work that was\n\
             never cleared. The full form has all statuses, and the hashes and signatures of the\n\
             confidential entries. You can ask for it.\n\
             \n\
             How to verify this package\n\
             \n\
             Obtain a trust file from a source other than this package. Open verify.html in a browser,\n\
             and choose the trust file and the archive. Or run this on the archive, without extracting it:\n\
             \n\
             \x20   attestry verify package.zip --trust FILE\n\
             \n\
             The command needs Attestry 0.1.4 or later. It proves that the service signed each status,\n\
             and that the status is in the log. Add --status FILE to check that no later status was\n\
             omitted. Which submissions belong in the package rests on the service's word.\n\
             \n\
             Contents\n\
             \n\
             matter/          the response, the case's documents and any certificate\n\
             submissions.csv  the last status of each submission, for a spreadsheet\n\
             submissions/     the signed statuses of each submission, with their proofs\n\
             statements/      the entries that name the log's keys; payloads/ has their contents\n\
             checkpoint       the log's signed root hash, to which all proofs lead\n\
             index.json       the hash of every file; index.cose is the service's signature over it\n\
             verify.html      a verifier for browsers; compare its hash with the published one\n",
            title = title.replace(char::is_control, " "),
            origin = index.origin,
            size = index.size,
            root = index.root,
            count = self.count(),
            counts = String::from_iter(counts),
        )
    }

    /// The table, as CSV.
    ///
    /// # Errors
    /// As [`Self::new`].
    pub fn into_csv(self) -> io::Result<Vec<u8>> {
        self.table.into_inner().map_err(csv::IntoInnerError::into_error)
    }
}
