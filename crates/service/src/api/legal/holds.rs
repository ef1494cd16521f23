//! Conversions between the service's records and API types: holds.

use attestry_api::{
    legal::holds::{CustodianInfo, HoldInfo, InventoryInfo},
    server::format::time,
};
use attestry_proof::payload::hold::HoldScope;

use crate::legal::{custodian_status::CustodianTold, holds::HoldTold, inventory::Listing};

impl From<&CustodianTold> for CustodianInfo {
    fn from(told: &CustodianTold) -> Self {
        Self {
            key: told.key.to_string(),
            state: told.reached.as_str().to_owned(),
            told_at: told.told_at.map(time),
            reminded: told.reminded,
            next_reminder: told.next_reminder.map(time),
            unanswered_at: told.unanswered_at.map(time),
            acknowledged_index: told.acknowledged.map(|(index, _)| index.0),
            acknowledged_at: told.acknowledged.map(|(_, at)| time(at)),
        }
    }
}

impl From<Listing> for InventoryInfo {
    fn from(Listing { count, submissions, drafts }: Listing) -> Self {
        Self::new(count, submissions, drafts)
    }
}

impl From<HoldTold> for HoldInfo {
    fn from(told: HoldTold) -> Self {
        let HoldTold { record, officer, placed, said, custodians } = told;
        let scope = said.as_ref().map(|said| &said.scope);
        Self {
            id: record.id,
            officer: officer.to_string(),
            placed_index: record.placed.0,
            placed_leaf: placed.to_hex(),
            released_index: record.released.map(|index| index.0),
            scope: scope.map(ToString::to_string),
            submissions: scope
                .map(HoldScope::submissions)
                .unwrap_or_default()
                .iter()
                .map(|id| id.0)
                .collect(),
            matter: said.as_ref().map(|said| said.matter.to_string()),
            custodians: custodians.iter().map(CustodianInfo::from).collect(),
        }
    }
}
