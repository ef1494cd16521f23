//! What consumers said about releases, told again from their statements.

use std::collections::HashMap;

use attestry_proof::{hash::Hash, key::Thumbprint, payload::Payload};
use attestry_store::{
    audit::{Place, RawConsumer},
    ledger::StoreError,
};
use attestry_vault::SubmissionKey;
use uuid::Uuid;

use super::{Check, Facts, ROWS_PER_PAGE, derived::Said, matters::different};
use crate::releases::uses::{RUNS, run_fingerprint, terms_fingerprint};

/// Where what a payload says is kept; `None` if it says nothing about a release that is.
pub(super) const fn table_of(payload: &Payload) -> Option<&'static str> {
    match payload {
        Payload::Use(_) => Some("uses"),
        Payload::ReleaseReceived(_) => Some("arrivals"),
        Payload::Agreement(_) => Some("agreements"),
        Payload::AgreementAccepted(_) => Some("acceptances"),
        _ => None,
    }
}

impl Check<'_> {
    /// Compares uses and arrivals of releases with what was said of them.
    pub(super) async fn uses(&mut self, facts: &Facts) {
        let Some(vault) = self.subject.vault else { return };
        let runs = vault.existing_key(RUNS).await.ok();
        let told = self.told_uses(facts, runs.as_ref()).await;
        self.settle("uses", told);
    }

    async fn told_uses(
        &mut self,
        facts: &Facts,
        runs: Option<&SubmissionKey>,
    ) -> Result<(), StoreError> {
        let (mut missing, mut keys, mut after) = (facts.consumers.clone(), HashMap::new(), -1);
        missing.retain(|_, table| ["uses", "arrivals"].contains(table));
        loop {
            let page = self.subject.ledger.consumers(after, ROWS_PER_PAGE).await?;
            let Some(last) = page.last() else { break };
            after = last.index;
            for row in page {
                let known = u64::try_from(row.index).ok().and_then(|index| missing.remove(&index));
                let table = if row.run.is_some() { "uses" } else { "arrivals" };
                let problems = match self.said_at(&mut keys, row.index).await? {
                    Some(said) if known == Some(table) => problems(&row, &said, facts, runs),
                    _ => vec!["its log entry is not a matching, readable statement".into()],
                };
                for problem in problems {
                    self.findings.report(Place::row(table, row.index), problem);
                }
            }
        }
        for (index, table) in missing {
            let problem = "is missing, but the log entry at that position records it";
            self.findings.report(Place::row(table, index), problem);
        }
        Ok(())
    }
}

fn problems(
    row: &RawConsumer,
    said: &Said,
    facts: &Facts,
    runs: Option<&SubmissionKey>,
) -> Vec<String> {
    let holder = Hash::from_slice(&row.holder).map(Thumbprint);
    let by = holder.is_some_and(|key| facts.first_key(key) == facts.first_key(said.issuer));
    let release = |id: Uuid| id.as_bytes().as_slice() == row.release;
    match &said.payload {
        Payload::ReleaseReceived(said) => {
            different(&[("release", release(said.body().release.0)), ("holder", by)])
        }
        Payload::Use(said) => {
            let said = said.body();
            let of = facts.releases.get(&said.release.0).and_then(|known| known.said.as_ref());
            let program = of.map(|release| release.program.as_str());
            let named = said.members.named().iter().map(|id| id.0.simple().to_string());
            let named: Vec<String> = named.collect();
            let mark = |found: &Option<Vec<u8>>, expected: &dyn Fn(&SubmissionKey) -> Hash| {
                runs.is_some_and(|key| found.as_deref() == Some(expected(key).as_bytes()))
            };
            let run = |key: &SubmissionKey| {
                run_fingerprint(key, program.unwrap_or_default(), said.run.as_str())
            };
            different(&[
                ("release", release(said.release.0)),
                ("holder", by),
                ("program", program.is_none() || program == row.program.as_deref()),
                ("run", program.is_none() || mark(&row.run, &run)),
                ("terms", mark(&row.terms, &|key| terms_fingerprint(key, said))),
                ("whole", row.whole == Some(named.is_empty())),
                ("used_members", row.members == named.join(",")),
            ])
        }
        _ => Vec::new(),
    }
}
