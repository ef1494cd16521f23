//! Conversions between the service's records and API types: uses.

use attestry_api::releases::uses::{ArrivalInfo, ReleaseLineage, UseInfo};
use attestry_store::releases::uses::ConsumerRecord;

use crate::releases::uses::{ReleaseOf, UseTold};

impl From<&UseTold> for UseInfo {
    fn from(UseTold { index, by, release, said }: &UseTold) -> Self {
        let named = said.members.named();
        Self {
            index: index.0,
            key: by.to_string(),
            release: release.into(),
            run: said.run.to_string(),
            kind: said.kind.to_string(),
            model: said.model.to_string(),
            used_at: said.used_at.to_string(),
            results: said.results.map(|digest| digest.to_string()),
            only: (!named.is_empty()).then(|| named.iter().map(|id| id.0).collect()),
        }
    }
}

impl From<&ReleaseOf> for ReleaseLineage {
    fn from(ReleaseOf { release, arrivals }: &ReleaseOf) -> Self {
        let arrival =
            |it: &ConsumerRecord| ArrivalInfo { index: it.index.0, key: it.holder.to_string() };
        Self { release: release.into(), arrivals: arrivals.iter().map(arrival).collect() }
    }
}
