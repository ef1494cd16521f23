//! Content in a pack's scope that is not part of a submission: portal drafts and notice attachments.

use attestry_proof::{custody::harmless, hash::Hash, payload::fields::Timestamp};
use uuid::Uuid;

use super::ROWS_MAX;
use crate::{
    pdf::{Cell, Column, Document, Table},
    report::utc,
};

/// The table of such files.
pub const OTHER_TABLE: &str = "other-content.csv";

/// One file of a draft or an attachment.
#[derive(Clone, Debug)]
pub struct Other {
    /// `draft` or `attachment`.
    pub kind: &'static str,
    /// The draft or the case.
    pub id: Uuid,
    /// The title of a draft.
    pub title: String,
    /// The name of a draft's contractor, if this reader may know it.
    pub contractor: String,
    /// When it was stored.
    pub stored_at: Timestamp,
    /// Its path.
    pub path: String,
    /// Its size in bytes.
    pub size: u64,
    /// Its SHA-256.
    pub sha256: Hash,
}

/// The table, as CSV.
///
/// # Errors
/// None in practice: it is written to memory.
pub fn other_csv(files: &[Other]) -> std::io::Result<Vec<u8>> {
    let marked = "\u{feff}".as_bytes().to_vec();
    let mut table = csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(marked);
    table.write_record([
        "kind",
        "id",
        "title",
        "contractor",
        "stored_at",
        "path",
        "size",
        "sha256",
    ])?;
    for Other { kind, id, title, contractor, stored_at, path, size, sha256 } in files {
        let (id, at, size) = (id.to_string(), stored_at.to_string(), size.to_string());
        let cells = [*kind, &id, title, contractor, &at, path, &size, &sha256.to_hex()];
        table.write_record(cells.map(harmless))?;
    }
    table.into_inner().map_err(csv::IntoInnerError::into_error)
}

pub(super) fn describe(document: &mut Document, about: &super::About, has_natives: bool) {
    let files = &about.other;
    if files.is_empty() {
        return;
    }
    document.section("Drafts and attachments");
    let place = match has_natives {
        true => "The files are in drafts/ and attachments/.",
        false if about.matter.is_some() => {
            "The attachments are in matter/documents/. The files of drafts are not in this pack."
        }
        false => "The files themselves are not in this pack.",
    };
    document.paragraph(&format!(
        "The service also stores these files. A draft holds originals that a portal uploaded, before \
         anonymization; an attachment belongs to a case. No one has attested to them. {place}"
    ));
    let rows = files.iter().take(ROWS_MAX).map(|file| {
        let kind = if file.kind == "draft" { "Draft" } else { "Attachment to case" };
        let of =
            if file.title.is_empty() { kind.to_owned() } else { format!("{kind}: {}", file.title) };
        [
            Cell::strong(of).and_digest("ID", file.id.to_string()),
            Cell::text(&file.path).and_digest("SHA-256", file.sha256.to_hex()),
            Cell::text(utc(file.stored_at)).and_faint(&file.contractor),
        ]
    });
    let columns = [("Part of", 32.0), ("File", 44.0), ("Stored", 24.0)];
    let columns = columns.map(|(name, share)| Column { name, share });
    document.table(Table { summary: "Drafts and attachments", columns, rows: rows.collect() });
    if files.len() > ROWS_MAX {
        document.paragraph(&format!("{OTHER_TABLE} lists all {} files.", files.len()));
    }
}
