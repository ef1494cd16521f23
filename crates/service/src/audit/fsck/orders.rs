//! Orders to erase, told again from their statements, and what the journal beside the guard has of them.

use std::collections::{BTreeSet, HashMap, HashSet};

use attestry_proof::{
    hash::Hash,
    payload::{
        Payload,
        erasure::{ErasureOrdered, ErasureScope},
    },
};
use attestry_store::{
    audit::{Place, RawErasure},
    ledger::StoreError,
};
use attestry_vault::SubmissionKey;
use uuid::Uuid;

use super::{Check, Facts, ROWS_PER_PAGE};
use crate::{intake::banned::fingerprint_here, kernel::own_ids::REFUSED_FILES};

type Keys = HashMap<Uuid, Option<SubmissionKey>>;

impl Check<'_> {
    /// Compares orders to erase with what was said of them, and with the journal.
    pub(super) async fn orders(&mut self, facts: &Facts) {
        // Without keys nothing of it can be read, and every order would be missed.
        if self.subject.vault.is_none() {
            return;
        }
        let told = self.told_orders(facts).await;
        self.settle("erasures", told);
    }

    async fn told_orders(&mut self, facts: &Facts) -> Result<(), StoreError> {
        let journal = self.subject.journal.unwrap_or_default();
        let journalled: HashSet<(u64, Hash)> =
            journal.iter().map(|record| (record.ordered.0, record.leaf)).collect();
        let mut unrecorded: BTreeSet<u64> = facts.orders.clone();
        let (mut keys, mut erased_before) = (Keys::new(), HashSet::new());
        let mut after = -1;
        loop {
            let page = self.subject.ledger.erasures(after, ROWS_PER_PAGE).await?;
            let Some(last) = page.last() else { break };
            after = last.ordered;
            for row in page {
                let mut problems =
                    self.order_problems((&mut keys, &mut erased_before), &row).await?;
                let position = u64::try_from(row.ordered).unwrap_or(u64::MAX);
                unrecorded.remove(&position);
                let known = Hash::from_slice(&row.leaf).map(|leaf| (position, leaf));
                let in_journal = known.is_some_and(|order| journalled.contains(&order));
                if self.subject.journal.is_some() && row.journalled && !in_journal {
                    problems.push("it has disappeared from the erasure journal".into());
                }
                for problem in problems {
                    self.findings.report(Place::row("erasures", row.ordered), problem);
                }
            }
        }
        for index in unrecorded {
            let problem = "is missing, but the log entry at that position ordered it";
            self.findings.report(Place::row("erasures", index), problem);
        }
        // Orders beyond a restored size may be lost, and the restore gave them again. The log does not say where an
        // abandoned successor began.
        let shared = |it: &attestry_proof::payload::succession::Succession| {
            if it.abandoned.is_empty() { it.size } else { 0 }
        };
        let restored = self.lineage.successions().iter().map(shared).min().unwrap_or(u64::MAX);
        let is_unknown = |at: u64| at < restored && !facts.orders.contains(&at);
        for record in journal.iter().filter(|it| is_unknown(it.ordered.0)) {
            let problem = format!(
                "it has an erasure order at entry {}, but the log has none",
                record.ordered
            );
            self.findings.report(Place::whole("erasure journal"), problem);
        }
        Ok(())
    }

    async fn order_problems(
        &mut self,
        (keys, erased_before): (&mut Keys, &mut HashSet<(Uuid, Hash)>),
        row: &RawErasure,
    ) -> Result<Vec<String>, StoreError> {
        let said = self.said_at(keys, row.ordered).await?;
        let Some((leaf, order)) = said.and_then(|said| match said.payload {
            Payload::ErasureOrdered(order) => Some((said.leaf_hash, order.body().clone())),
            _ => None,
        }) else {
            return Ok(vec![
                "the log entry at that position is not a readable erasure order".into(),
            ]);
        };
        let files = self.opened_digests(order.case.0, row.files.clone()).await;
        let row = &RawErasure { files, ..row.clone() };
        let mut same = vec![
            ("order_leaf", leaf == row.leaf),
            ("submission", order.subject.0.as_bytes().as_slice() == row.submission),
            ("case_id", order.case.0.as_bytes().as_slice() == row.case),
            ("files", same_files(&order, row)),
            ("journalled", row.journalled || row.erased.is_none()),
        ];
        if let Some(erased) = row.erased {
            let said = self.said_at(keys, erased).await?;
            if let Some(Payload::Erased(done)) = said.as_ref().map(|said| &said.payload) {
                self.note_false_certificate(&order, done.body().keys_destroyed, erased_before);
            }
            let ends = said.is_some_and(|said| match said.payload {
                Payload::Erased(said) => said.body().order.0.as_bytes().as_slice() == leaf,
                _ => false,
            });
            same.push(("erased_index", ends));
            same.push(("refused_files", self.refuses(&order).await?));
        }
        let different = same.into_iter().filter(|(_, same)| !same);
        Ok(different.map(|(what, _)| format!("{what} does not match its statements")).collect())
    }

    /// Earlier releases accepted any hash in a case's list, and certified every listed file as destroyed.
    fn note_false_certificate(
        &mut self,
        order: &ErasureOrdered,
        destroyed: u64,
        erased_before: &mut HashSet<(Uuid, Hash)>,
    ) {
        let ErasureScope::Files(files) = &order.scope else { return };
        let new =
            files.iter().filter(|file| erased_before.insert((order.subject.0, file.0))).count();
        if destroyed < new as u64 {
            let remark = format!(
                "the case destroyed {destroyed} of the {new} files that it lists in {}, because the others were \
                 not stored there; a certificate that an earlier release issued for it is false, so check the \
                 submission and issue the certificate again",
                order.subject
            );
            self.findings.note(Place::row("cases", order.case.0), remark);
        }
    }

    /// Whether single files that were erased are kept from coming back.
    async fn refuses(&self, order: &ErasureOrdered) -> Result<bool, StoreError> {
        let (ErasureScope::Files(files), Some(vault)) = (&order.scope, self.subject.vault) else {
            return Ok(true);
        };
        let Ok(key) = vault.existing_key(REFUSED_FILES).await else { return Ok(false) };
        for file in files {
            let fingerprint = fingerprint_here(&key, order.subject.0, &file.0);
            if !self.subject.ledger.is_refused(fingerprint).await? {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

/// What is erased names no files any more: their digests would tell that they were here.
fn same_files(order: &ErasureOrdered, row: &RawErasure) -> bool {
    match (&order.scope, &row.files) {
        (ErasureScope::Everything, None) => true,
        (ErasureScope::Files(_), Some(bytes)) if bytes.is_empty() => row.erased.is_some(),
        (ErasureScope::Files(files), Some(bytes)) => {
            let named: Vec<u8> = files.iter().flat_map(|file| file.0.0).collect();
            row.erased.is_none() && named == *bytes
        }
        _ => false,
    }
}
