//! Agreements of programs and who accepted them, told again from what was said.

use std::collections::{BTreeSet, HashMap};

use attestry_proof::{hash::Hash, key::Thumbprint, payload::Payload};
use attestry_store::{
    audit::{Place, RawAcceptance, RawAgreement},
    ledger::StoreError,
};
use attestry_vault::open_payload;
use uuid::Uuid;

use super::{Check, Facts, ROWS_PER_PAGE, derived::Said, matters::different};

/// Of rows whose statement is another one.
const NOT_SAID: &str = "its log entry is not a matching, readable statement";

impl Check<'_> {
    /// Compares agreements and acceptances with what was said of them, and opens the texts.
    pub(super) async fn agreements(&mut self, facts: &Facts) {
        if self.subject.vault.is_none() {
            return;
        }
        let agreements = self.told_agreements(facts).await;
        self.settle("agreements", agreements);
        let acceptances = self.told_acceptances(facts).await;
        self.settle("acceptances", acceptances);
    }

    async fn told_agreements(&mut self, facts: &Facts) -> Result<(), StoreError> {
        let (mut missing, mut after) = (said_in(facts, "agreements"), -1);
        loop {
            // Texts are up to 64 KiB each.
            let page = self.subject.ledger.agreements(after, ROWS_PER_PAGE / 4).await?;
            let Some(last) = page.last() else { break };
            after = last.index;
            for row in page {
                let mut problems = match self.said_of(&mut missing, row.index).await? {
                    Some(Said { payload: Payload::Agreement(said), .. }) => {
                        let said = said.body();
                        let is_theirs = match (&row.recipient, said.recipient) {
                            (Some(kept), Some(named)) => is_held_with(kept, named.0, facts),
                            (kept, named) => kept.is_none() && named.is_none(),
                        };
                        different(&[
                            ("recipient", is_theirs),
                            ("program", row.program == said.subject.0.as_bytes()),
                            ("version", row.version == i64::from(said.version)),
                            ("sha256", row.sha256 == said.text.map(|text| text.0.0.to_vec())),
                        ])
                    }
                    _ => vec![NOT_SAID.to_owned()],
                };
                problems.extend(self.text_problem(&row).await);
                self.tell("agreements", row.index, problems);
            }
        }
        self.tell_missing("agreements", &missing);
        Ok(())
    }

    async fn told_acceptances(&mut self, facts: &Facts) -> Result<(), StoreError> {
        let (mut missing, mut after) = (said_in(facts, "acceptances"), -1);
        loop {
            let page = self.subject.ledger.acceptances(after, ROWS_PER_PAGE).await?;
            let Some(last) = page.last() else { break };
            after = last.index;
            for row in page {
                let problems = match self.said_of(&mut missing, row.index).await? {
                    Some(said) => acceptance_problems(&row, &said, facts),
                    None => vec![NOT_SAID.to_owned()],
                };
                self.tell("acceptances", row.index, problems);
            }
        }
        self.tell_missing("acceptances", &missing);
        Ok(())
    }

    /// What was said at a position, which is not missing any more.
    async fn said_of(
        &mut self,
        missing: &mut BTreeSet<u64>,
        index: i64,
    ) -> Result<Option<Said>, StoreError> {
        match u64::try_from(index).is_ok_and(|index| missing.remove(&index)) {
            true => self.said_at(&mut HashMap::new(), index).await,
            false => Ok(None),
        }
    }

    /// Why the text that is kept is not the one that was pinned.
    async fn text_problem(&self, row: &RawAgreement) -> Option<String> {
        let RawAgreement { program, sha256, text, .. } = row;
        let (sha256, text) = (sha256.as_deref()?, text.as_deref()?);
        let (program, sha256) = (Uuid::from_slice(program).ok()?, Hash::from_slice(sha256)?);
        let key = match self.subject.vault?.existing_key(program).await {
            Ok(key) => key,
            Err(error) => return Some(format!("its text cannot be decrypted: {error}")),
        };
        match open_payload(&key, program, &sha256, text) {
            Ok(text) if Hash::of(&text) == sha256 => None,
            Ok(_) => Some("its text has a different SHA-256 hash".to_owned()),
            Err(error) => Some(format!("its text cannot be decrypted: {error}")),
        }
    }

    fn tell(&mut self, table: &'static str, index: i64, problems: Vec<String>) {
        for problem in problems {
            self.findings.report(Place::row(table, index), problem);
        }
    }

    fn tell_missing(&mut self, table: &'static str, missing: &BTreeSet<u64>) {
        for index in missing {
            let problem = "is missing, but the log entry at that position records it";
            self.findings.report(Place::row(table, index), problem);
        }
    }
}

/// Positions of what a table has.
fn said_in(facts: &Facts, table: &str) -> BTreeSet<u64> {
    facts.consumers.iter().filter(|(_, known)| **known == table).map(|(index, _)| *index).collect()
}

fn acceptance_problems(row: &RawAcceptance, said: &Said, facts: &Facts) -> Vec<String> {
    let Payload::AgreementAccepted(accepted) = &said.payload else {
        return vec![NOT_SAID.to_owned()];
    };
    let accepted = accepted.body();
    different(&[
        ("program", row.program == accepted.subject.0.as_bytes()),
        ("version", row.version == i64::from(accepted.version)),
        ("holder", is_held_with(&row.holder, said.issuer, facts)),
    ])
}

/// Whether the key in a row is the one that a statement names, or another of the same holder.
fn is_held_with(kept: &[u8], named: Thumbprint, facts: &Facts) -> bool {
    let kept = Hash::from_slice(kept).map(Thumbprint);
    kept.is_some_and(|kept| facts.first_key(kept) == facts.first_key(named))
}
