//! The drafts and notice attachments of a combined pack.

use std::io::{self, Write};

use attestry_export::{Native, archive::PackWriter, combined::Other};
use attestry_proof::pack::production::{OtherFile, other_path};
use chrono::DateTime;

use super::natives::Natives;
use crate::{
    ServiceError,
    audit::AuditService,
    kernel::genesis::timestamp,
    legal::inventory::{Item, kind_name},
};

impl AuditService {
    /// A row for each file of these items, in their order.
    pub(super) async fn describe_items(&self, items: &[Item]) -> Result<Vec<Other>, ServiceError> {
        let mut rows = Vec::new();
        for Item { record, title, files } in items {
            let profile = match record.person {
                Some(person) => self.identity.profile(person).await?,
                None => None,
            };
            let contractor = profile.map(|profile| profile.name).unwrap_or_default();
            let stored_at =
                timestamp(DateTime::from_timestamp(record.stored_at, 0).unwrap_or_default())?;
            rows.extend(files.iter().map(|file| Other {
                kind: kind_name(record.kind),
                id: record.id,
                title: title.clone().unwrap_or_default(),
                contractor: contractor.clone(),
                stored_at,
                path: file.path.clone(),
                size: file.size,
                sha256: file.sha256,
            }));
        }
        Ok(rows)
    }
}

/// Copies the files of the items that `rows` describe; returns their lines for a production's load file.
pub(super) fn write_items(
    (items, rows): (&[Item], &[Other]),
    natives: &mut Natives<'_>,
    archive: &mut PackWriter<impl Write>,
) -> io::Result<String> {
    let (mut lines, mut rows) = (String::new(), rows.iter());
    for item in items {
        for (number, row) in (1..=item.files.len()).zip(&mut rows) {
            let (path, sha256) = (other_path(row.kind, row.id, &row.path), row.sha256);
            let native = Native { path, size: row.size, sha256 };
            let md5 = natives.write(item.record.vault_id, &native, archive)?;
            let file = OtherFile {
                side: row.kind,
                family: row.id,
                number: (number, item.files.len()),
                path: &row.path,
                size: row.size,
                digests: (sha256, md5),
                custodian: &row.contractor,
                stored_at: row.stored_at,
                has_text: natives.has_text(sha256),
            };
            lines += &file.line();
        }
    }
    Ok(lines)
}
