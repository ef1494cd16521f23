//! The members of a compact package: each submission's public statuses, with receipts under the package's checkpoint.

use std::io::{self, Write};

use attestry_export::{archive::PackWriter, compact::StatusTable};
use attestry_log::Snapshot;
use attestry_proof::{
    cose::{Attachments, ContentType, SignedStatement},
    pack::combined::CombinedIndex,
    payload::{
        Payload,
        fields::SubmissionId,
        status::{Status, SubmissionStatus},
    },
};
use attestry_store::sets::{SET_SIZE, in_sets, regroup};
use uuid::Uuid;

use super::members::Members;
use crate::{ServiceError, audit::AuditService};

#[derive(Default)]
struct Statuses {
    /// A CBOR sequence.
    proven: Vec<u8>,
    /// The statement that began the last status, with its position in the log.
    last: Option<(u64, Status)>,
}

impl Members<'_> {
    /// Logs the export of each member, and writes it. A damaged one is noted in the pack's progress instead.
    pub(super) fn write_statuses(
        self,
        index: &CombinedIndex,
        archive: &mut PackWriter<impl Write>,
    ) -> io::Result<StatusTable> {
        let (mut table, snapshot) = (StatusTable::new()?, &self.pack.gathering.snapshot);
        for ids in Vec::from_iter(self.pack.chosen.submissions.iter().copied()).chunks(4 * SET_SIZE)
        {
            let loading = in_sets(ids.iter().map(|id| self.service.statuses_of(*id, snapshot)));
            let mut readable = Vec::new();
            for (id, statuses) in ids.iter().zip(self.runtime.block_on(loading)) {
                match statuses {
                    Ok(statuses) => readable.push((*id, statuses)),
                    Err(error) => self.leave_out(*id, error)?,
                }
            }
            self.log(&Vec::from_iter(readable.iter().map(|(id, _)| *id)))
                .map_err(io::Error::other)?;
            for (id, Statuses { proven, last }) in readable {
                table.add(SubmissionId(id), last.as_ref())?;
                archive.add(&index.path_of(SubmissionId(id)), &proven)?;
                self.pack.progress.lock().written += 1;
            }
        }
        Ok(table)
    }
}

impl AuditService {
    /// The first status, the one that ended the last clearance, and the last one, both as it was first and last stated.
    async fn statuses_of(&self, id: Uuid, snapshot: &Snapshot) -> Result<Statuses, ServiceError> {
        let mut entries = self.kernel.all_entries_about(id).await?;
        entries.retain(|it| {
            it.content_type == ContentType::Status.as_str() && it.index.0 < snapshot.head.size.0
        });

        regroup().await;
        let mut all = Vec::new();
        for entry in entries {
            let statement = SignedStatement::parse_entry(&entry.entry)?;
            let payload = self.kernel.public_payload(statement.payload_digest()).await?;
            if let Payload::Status(said) = Payload::parse(&payload, false)? {
                all.push((entry.index, statement, payload, said.body().clone()));
            }
        }
        let cleared = all.iter().rposition(|(.., it)| it.status == SubmissionStatus::Cleared);
        let since =
            start_of_last(&Vec::from_iter(all.iter().map(|(.., it)| (it.status, &it.purposes))));
        let kept = [Some(0), cleared.map(|at| at + 1), Some(since), all.len().checked_sub(1)];
        let mut statuses = Statuses::default();
        for (at, (index, statement, payload, status)) in
            all.into_iter().enumerate().filter(|(at, _)| kept.contains(&Some(*at)))
        {
            if at == since {
                statuses.last = Some((index.0, status));
            }
            let path = self.kernel.log.inclusion(index, snapshot.head.size).await?;
            let attachments = Attachments {
                receipts: vec![snapshot.receipt(index, &path)],
                payload: Some(payload),
                ..Attachments::default()
            };
            statuses.proven.extend(attachments.encode(&statement)?);
        }
        Ok(statuses)
    }
}

/// Where the last run of equal items begins. A status is stated again when a legal hold changes what recipients must do.
fn start_of_last(all: &[impl PartialEq]) -> usize {
    all.iter().rposition(|it| Some(it) != all.last()).map_or(0, |at| at + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repeated_status_dates_from_its_first_statement() {
        assert_eq!(start_of_last(&["cleared", "quarantined", "erased", "erased", "erased"]), 2);
        assert_eq!(start_of_last(&["cleared", "quarantined", "cleared"]), 2);
        assert_eq!(start_of_last(&["erased", "erased"]), 0);
        assert_eq!(start_of_last(&[""; 0]), 0);
    }
}
