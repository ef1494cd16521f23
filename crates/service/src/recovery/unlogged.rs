//! Restrictions that no entry records, which a restore can lose even if it loses no entry.

use std::collections::BTreeMap;

use attestry_store::full::FullLedger;

use super::journal::Safeguards;
use crate::{
    ServiceError,
    kernel::safeguards::record::{Rule, Setting},
};

/// Turns on the rules whose last record says so. It turns none off, because that change may have failed.
pub(super) async fn replay_settings(
    ledger: &FullLedger,
    records: &[&Setting],
) -> Result<(), ServiceError> {
    let last: BTreeMap<(&str, Rule), bool> =
        records.iter().map(|it| ((it.program.as_str(), it.rule), it.is_on)).collect();
    for ((program, rule), is_on) in last {
        if is_on {
            let change = match rule {
                Rule::OriginalsForbidden => ledger.people().set_allows_originals(program, false),
                Rule::DecisionsRequired => {
                    ledger.file_notes().set_requires_decisions(program, true)
                }
            };
            change.await?;
        }
    }
    Ok(())
}

impl Safeguards {
    /// Applies the journaled settings to a ledger that needs no succession.
    ///
    /// # Errors
    /// A failing store. It can be repeated.
    #[doc(hidden)]
    pub async fn keep_settings(&self, ledger: &FullLedger) -> Result<(), ServiceError> {
        replay_settings(ledger, &self.all().settings).await
    }
}

/// Ends the requests for approval and for a new key, since an officer may have declined them after the data was saved.
///
/// # Errors
/// A failing store. It can be repeated.
#[doc(hidden)]
pub async fn end_open_requests(ledger: &FullLedger, now: i64) -> Result<(), ServiceError> {
    for program in ledger.people().programs("", u32::MAX).await? {
        for request in ledger.governance().requests(&program.name, now).await? {
            ledger.governance().remove_request(request.id).await?;
        }
    }
    for request in ledger.accounts().recoveries(now).await? {
        ledger.accounts().remove_recovery(request.lost, request.replacement.thumbprint()).await?;
    }
    Ok(())
}
