//! Who took releases along, and what they confirmed to be gone, told again from what was said.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{
        Payload,
        access::{AccessAct, AccessObject},
        consumer::Removed,
    },
};
use attestry_store::{audit::Place, ledger::StoreError};
use uuid::Uuid;

use super::{Check, Facts, ROWS_PER_PAGE, derived::Said};

/// What the statements about a release say of those who took it along. Keys of one holder are the same
/// here: the first one.
#[derive(Debug, Default)]
struct Taken {
    /// By whom, and where that is said.
    downloads: BTreeSet<(Hash, i64)>,
    /// The positions of downloads by a key that was not enrolled then. A restore logs those of an undone replacement,
    /// and records them for the lost key, which the log does not name.
    restated: BTreeSet<i64>,
    /// What is gone at whom, and where that is said last.
    purges: BTreeMap<(Hash, Uuid), i64>,
}

impl Taken {
    fn take(&mut self, said: &Said, facts: &Facts) {
        match &said.payload {
            Payload::Access(access) => {
                let access = access.body();
                if matches!(
                    (access.act, access.object),
                    (AccessAct::Download, AccessObject::Release(_))
                ) {
                    let enrolled = facts.keys.get(&access.by.0).map(|key| key.enrolled);
                    match enrolled.is_some_and(|at| at < said.index.unsigned_abs()) {
                        true => self.downloads.insert((facts.first_key(access.by.0).0, said.index)),
                        false => self.restated.insert(said.index),
                    };
                }
            }
            Payload::PurgeConfirmed(purge) => {
                let is_gone = purge.body().remaining().next().is_none();
                let holder = facts.first_key(said.issuer).0;
                if let Removed::Submissions(named) = &purge.body().removed {
                    for id in named {
                        match is_gone {
                            true => self.purges.insert((holder, id.0), said.index),
                            false => self.purges.remove(&(holder, id.0)),
                        };
                    }
                }
            }
            _ => {}
        }
    }
}

impl Check<'_> {
    /// Compares who took a release along, and what is gone there, with the statements about it.
    pub(super) async fn taken_along(&mut self, id: Uuid, facts: &Facts) -> Result<(), StoreError> {
        let Some(told) = self.told_taken(id, facts).await? else { return Ok(()) };
        let holder =
            |key: &[u8]| Hash::from_slice(key).map(|key| facts.first_key(Thumbprint(key)).0);
        let rows = self.subject.ledger.downloads(id).await?;
        let (restated, rows): (Vec<_>, Vec<_>) =
            rows.iter().partition(|(_, index)| told.restated.contains(index));
        let rows = rows.iter().map(|(key, index)| Some((holder(key)?, *index)));
        if rows.collect::<Option<BTreeSet<_>>>() != Some(told.downloads)
            || restated.len() != told.restated.len()
        {
            let problem = "they do not match the downloads in the log";
            self.findings.report(Place::row("release_downloads", id), problem);
        }
        let rows = self.subject.ledger.purges(id).await?;
        let rows = rows.iter().map(|(key, submission, index)| {
            Some(((holder(key)?, Uuid::from_slice(submission).ok()?), *index))
        });
        if rows.collect::<Option<BTreeMap<_, _>>>() != Some(told.purges) {
            let problem = "it does not match the recipients' deletion confirmations";
            self.findings.report(Place::row("release_purges", id), problem);
        }
        Ok(())
    }

    /// `None` if some of it cannot be read, which is reported with the entries.
    async fn told_taken(&mut self, id: Uuid, facts: &Facts) -> Result<Option<Taken>, StoreError> {
        if self.subject.vault.is_none() {
            return Ok(None);
        }
        let (mut told, mut keys, mut after) = (Taken::default(), HashMap::new(), -1);
        loop {
            let page = self.subject.ledger.entries_about(id, after, ROWS_PER_PAGE).await?;
            let Some(last) = page.last() else { return Ok(Some(told)) };
            after = *last;
            for index in page {
                match self.said_at(&mut keys, index).await? {
                    Some(said) => told.take(&said, facts),
                    None => return Ok(None),
                }
            }
        }
    }

    /// Whoever has a copy of what a case takes down is asked, and nobody else.
    pub(super) async fn recipients(&mut self) -> Result<(), StoreError> {
        for (case, problem) in self.subject.ledger.recipients_apart(ROWS_PER_PAGE).await? {
            self.findings.report(Place::bytes("case_recipients", &case), problem);
        }
        Ok(())
    }
}
