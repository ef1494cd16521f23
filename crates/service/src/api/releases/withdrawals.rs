//! Conversions between the service's records and API types: withdrawals.

use attestry_api::releases::{uses::ReleaseName, withdrawals::WithdrawalInfo};

use crate::releases::withdrawals::Withdrawal;

impl From<&Withdrawal> for WithdrawalInfo {
    fn from(Withdrawal { index, said, releases }: &Withdrawal) -> Self {
        Self {
            index: index.0,
            submission: said.subject.0,
            status: said.status.to_string(),
            purposes: said.purposes.iter().map(ToString::to_string).collect(),
            effective_at: said.effective_at.to_string(),
            releases: releases.iter().map(ReleaseName::from).collect(),
        }
    }
}
