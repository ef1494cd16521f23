//! Who had access to a submission inside the service.

use std::collections::BTreeSet;

use attestry_api::legal::matters::Activity;
use attestry_proof::payload::{
    Payload, StatementKind as Kind,
    access::{Access, AccessAct, AccessObject},
    erasure::ErasureScope,
};
use attestry_store::{legal::ConcernedSubmission, sets::regroup};
use uuid::Uuid;

use super::{Availability, Party, RowKey};
use crate::{
    ServiceError,
    kernel::{access::is_export_of_records, read::Kinds},
    legal::{LegalService, cases::findings::order_ends_access},
};

/// What a submission's own entries say.
pub(super) struct Readers {
    pub(super) statuses: Availability,
    /// Each access, with its time.
    pub(super) rows: Vec<(RowKey, i64)>,
}

impl LegalService {
    /// The accesses up to the erasure, and the second reader.
    #[crate::boxed]
    pub(super) async fn readers_of(
        &self,
        case: Uuid,
        target: &ConcernedSubmission,
    ) -> Result<Readers, ServiceError> {
        let id = target.submission;
        let mut files = target.files.clone();
        let mut accesses: Vec<Access> = Vec::new();
        let (mut is_erased, mut gone, mut last_order) = (false, BTreeSet::new(), None);
        let (mut statuses, mut rows) = (Availability::default(), Vec::new());
        let kinds =
            Kinds::OfService(&[Kind::Access, Kind::Erased, Kind::Status, Kind::ErasureOrdered]);
        self.kernel
            .visit_payloads_among(id, kinds, |entry, payload, _| match payload {
                Payload::Access(access) if !is_erased => accesses.push(access.body().clone()),
                Payload::Erased(erased) => is_erased |= last_order == Some(erased.body().order.0),
                Payload::Status(_) => statuses.add(entry.index, &payload),
                Payload::ErasureOrdered(order) => match (&order.body().scope, &mut files) {
                    (scope, _) if order_ends_access(id, scope) => is_erased = true,
                    (ErasureScope::Everything, _) => {
                        last_order.get_or_insert(entry.leaf_hash);
                    }
                    // A case forgets the hashes of the files that it has erased.
                    (ErasureScope::Files(erased), Some(files)) => {
                        gone.extend(erased.iter().map(|it| it.0));
                        if order.body().case.0 == case {
                            files.extend(erased.iter().map(|it| it.0));
                        }
                        if !files.is_empty() && files.iter().all(|it| gone.contains(it)) {
                            last_order.get_or_insert(entry.leaf_hash);
                        }
                    }
                    _ => {}
                },
                _ => {}
            })
            .await?;
        for access in accesses {
            let activity = match (access.act, access.object) {
                _ if self.kernel.log.service_key(access.by.0).is_some() => continue,
                (_, AccessObject::File(file))
                    if files.as_ref().is_some_and(|listed| !listed.contains(&file.0)) =>
                {
                    continue;
                }
                _ if is_export_of_records(&access) => Activity::ExportedRecords,
                (AccessAct::Export, _) => Activity::Exported,
                (AccessAct::Download, AccessObject::File(_)) => Activity::Downloaded,
                (AccessAct::View, AccessObject::File(_)) => Activity::Read,
                _ => Activity::Opened,
            };
            let key = RowKey::new(activity, Party::Member(self.newest_key(access.by.0).await?));
            rows.push((key, access.accessed_at.unix_seconds()));
        }
        regroup().await;
        for open in Box::pin(self.kernel.open_records(id)).await? {
            let Some(reading) = open.record.second_reading() else { continue };
            let key =
                RowKey::new(Activity::SecondReader, Party::Provider(reading.provider.clone()));
            let key = RowKey { model: Some(reading.model.clone()), ..key };
            rows.push((key, self.kernel.entry(open.index).await?.issued_at));
        }
        Ok(Readers { statuses, rows })
    }
}
