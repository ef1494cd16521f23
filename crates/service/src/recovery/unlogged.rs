//! Restrictions that no entry records, which a restore can lose even if it loses no entry.

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::size::LeafIndex;
use attestry_store::full::FullLedger;

use super::{PAGE, journal::Safeguards};
use crate::{
    ServiceError,
    kernel::safeguards::record::{Retired, Rule, Setting},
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
                Rule::ApprovalRequired => ledger.file_notes().set_requires_approval(program, true),
                Rule::DecisionsRequired => {
                    ledger.file_notes().set_requires_decisions(program, true)
                }
            };
            change.await?;
        }
    }
    Ok(())
}

/// Removes the passkeys, passphrases and webhooks that their holders removed or replaced.
pub(super) async fn replay_retirements(
    ledger: &FullLedger,
    records: &[&Retired],
) -> Result<(), ServiceError> {
    let retired = BTreeSet::from_iter(records.iter().map(|it| it.version.0));
    let mut from = LeafIndex(0);
    while !retired.is_empty() {
        let keys = ledger.keys(from, PAGE).await?;
        let Some(last) = keys.last() else { break };
        from = LeafIndex(last.enrolled.0 + 1);
        for key in keys.iter().map(|it| it.key.thumbprint()) {
            for wrapped in ledger.accounts().wrapped_keys_of(key).await? {
                if retired.contains(&Retired::version_of_wrapped_key(&wrapped)) {
                    ledger.accounts().remove_wrapped_key(key, wrapped.id).await?;
                }
            }
            let webhook = ledger.webhooks().webhook(key).await?;
            if webhook.is_some_and(|it| retired.contains(&Retired::version_of_webhook(&it))) {
                ledger.webhooks().drop_webhook(key).await?;
            }
        }
    }
    Ok(())
}

impl Safeguards {
    /// Applies the journaled settings and removals to a ledger that needs no succession.
    ///
    /// # Errors
    /// A failing store. It can be repeated.
    #[doc(hidden)]
    pub async fn keep_unlogged_restrictions(
        &self,
        ledger: &FullLedger,
    ) -> Result<(), ServiceError> {
        let all = self.all();
        replay_settings(ledger, &all.settings).await?;
        replay_retirements(ledger, &all.retirements).await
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
