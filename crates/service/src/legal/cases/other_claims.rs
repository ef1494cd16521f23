//! The third parties' claims on submissions that another case is about to erase.

use std::collections::{BTreeMap, HashMap};

use attestry_proof::payload::case::CaseState;
use attestry_store::{
    legal::{CaseRecord, ErasureRecord},
    sets::try_in_sets,
};
use uuid::Uuid;

use crate::{ServiceError, kernel::own_ids::is_own_id, legal::LegalService};

/// Cases that are read at once.
const PAGE: u32 = 100;

impl LegalService {
    /// The claims that list or name a submission which one of these orders erases whole. Each case comes with the
    /// position of that order in `orders`.
    pub(in crate::legal) async fn other_claims_on(
        &self,
        orders: &[ErasureRecord],
    ) -> Result<Vec<(Uuid, usize)>, ServiceError> {
        let whole: HashMap<Uuid, usize> = (orders.iter().zip(0..))
            .filter(|(order, _)| {
                order.target.files.is_none() && !is_own_id(order.target.submission)
            })
            .map(|(order, position)| (order.target.submission, position))
            .collect();
        if whole.is_empty() {
            return Ok(Vec::new());
        }
        let mut by_case: BTreeMap<Uuid, Vec<usize>> = BTreeMap::new();
        let (parties, size) = (self.kernel.ledger.parties(), self.kernel.log.head().size);
        let spans = try_in_sets(whole.keys().map(|id| parties.cases_until(*id, size))).await?;
        for (position, spans) in whole.values().zip(spans) {
            for span in spans.iter().filter(|it| it.until.is_none()) {
                by_case.entry(span.case).or_default().push(*position);
            }
        }
        for notice in self.untriaged_cases().await? {
            let named = match self.submissions_meant(&notice).await {
                // It must not hold up every erasure.
                Err(error) if error.is_damage() => continue,
                named => named?,
            };
            by_case
                .entry(notice.id)
                .or_default()
                .extend(named.iter().filter_map(|it| whole.get(&it.id)));
        }
        let mut claims = Vec::new();
        for (case, mut positions) in by_case {
            positions.retain(|position| orders[*position].case != case);
            if !positions.is_empty() && self.is_claim_in_force(case).await? {
                claims.extend(positions.into_iter().map(|position| (case, position)));
            }
        }
        Ok(claims)
    }

    /// The open cases whose content no officer has listed yet.
    async fn untriaged_cases(&self) -> Result<Vec<CaseRecord>, ServiceError> {
        let mut cases = Vec::new();
        for state in [CaseState::Received, CaseState::Acknowledged, CaseState::NeedsInfo] {
            let mut after = None;
            loop {
                let page = self.kernel.ledger.legal().cases_at(state, after, PAGE).await?;
                let Some(last) = page.last() else { break };
                after = Some(last.opened);
                cases.extend(page.into_iter().filter(|it| it.concerned.is_none()));
            }
        }
        Ok(cases)
    }

    /// Whether a case is a third party's claim that is open, or keeps content in quarantine for good.
    async fn is_claim_in_force(&self, case: Uuid) -> Result<bool, ServiceError> {
        let record = self.kernel.case_record(case).await?;
        let has_ended = matches!(record.state, CaseState::Restored | CaseState::Closed);
        Ok(record.is_claim()
            && self.is_about_content(&record)
            && (!has_ended || !self.kernel.ledger.parties().locked_by(case).await?.is_empty()))
    }
}
