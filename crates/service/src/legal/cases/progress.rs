//! How far the erasure of a case has come.

use attestry_api::legal::matters::ErasureProgress;
use attestry_proof::payload::case::CaseState;
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use crate::{ServiceError, boxed, legal::LegalService};

impl LegalService {
    #[boxed]
    pub async fn erasure_progress(
        &self,
        officer: &KeyRecord,
        case: Uuid,
    ) -> Result<ErasureProgress, ServiceError> {
        let record = self.case_for_outsider(officer, case).await?;
        let [total, ordered, searched, erased, held] =
            self.kernel.ledger.scope().erasure_stages(case).await?;
        let mut failed = Vec::from_iter(
            self.stuck_orders.lock().values().filter(|it| it.case == case).map(|it| it.submission),
        );
        failed.sort_unstable();
        Ok(ErasureProgress {
            is_running: record.state == CaseState::Remediating,
            total,
            ordered,
            searched,
            erased,
            held,
            failed,
        })
    }
}
