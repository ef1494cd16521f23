//! Keeps a copy of the guard's journals in the ledger, so that backups and the replica can rebuild a lost guard.

use std::{
    collections::HashMap,
    path::Path,
    sync::{Arc, Mutex, PoisonError},
};

use attestry_client::failure::Failure;
use attestry_log::{
    guard::{Guard, GuardError},
    journal::{self, Journal, JournalError, JournalRecord},
};
use attestry_store::{ledger::Head, replica::Link};

/// The first byte of a copied record names its journal.
const ERASURE: u8 = 0;
const SAFEGUARD: u8 = 1;
/// Records in one append. A guard in a bucket writes each append as one object.
const RECORDS_AT_ONCE: usize = 64;

fn erasures(records: &[JournalRecord]) -> impl Iterator<Item = Vec<u8>> {
    records.iter().map(|record| [&[ERASURE], journal::encode(record).as_slice()].concat())
}

fn safeguards(records: &[Vec<u8>]) -> impl Iterator<Item = Vec<u8>> {
    records.iter().map(|record| [&[SAFEGUARD], record.as_slice()].concat())
}

fn read(journal: &dyn Journal) -> Result<Vec<Vec<u8>>, JournalError> {
    Ok(erasures(&journal.records()?).chain(safeguards(&journal.safeguards()?)).collect())
}

/// The records that `present` lacks, in order. Duplicates count.
fn missing(mut records: Vec<Vec<u8>>, present: &[Vec<u8>]) -> Vec<Vec<u8>> {
    let mut counts = HashMap::<&[u8], i64>::new();
    for record in present {
        *counts.entry(record).or_default() += 1;
    }
    records.retain(|record| {
        counts.get_mut(record.as_slice()).is_none_or(|count| {
            *count -= 1;
            *count < 0
        })
    });
    records
}

/// Gives a new or outdated guard the copied records that it lacks, and then this head.
pub(crate) fn rebuild(
    guard: &dyn Guard,
    copied: Vec<Vec<u8>>,
    head: Head,
) -> Result<(), GuardError> {
    let journal = guard.journal();
    for records in missing(copied, &read(journal)?).chunks(RECORDS_AT_ONCE) {
        let of = |kind: u8| records.iter().filter_map(move |it| it.strip_prefix(&[kind]));
        let orders = of(ERASURE).map(journal::decode_one).collect::<Option<Vec<_>>>();
        journal.append(
            &orders.ok_or_else(|| JournalError::Damaged { path: "ledger.db".into(), at: 0 })?,
        )?;
        journal.append_safeguards(&Vec::from_iter(of(SAFEGUARD).map(<[u8]>::to_vec)))?;
    }
    guard.arm()?;
    guard.record(head)
}

/// A guard whose journals are copied.
pub(super) struct Copied {
    guard: Arc<dyn Guard>,
    link: Arc<Link>,
    /// Held during an append, so that the copy has the journals' order.
    appending: Mutex<()>,
}

impl Copied {
    /// Also copies what the journals gained without a replica, or just before a crash.
    pub fn new(
        guard: Arc<dyn Guard>,
        link: Arc<Link>,
        copied: &[Vec<u8>],
    ) -> Result<Self, Failure> {
        link.copy_journal(missing(read(guard.journal()).map_err(Failure::service)?, copied));
        Ok(Self { guard, link, appending: Mutex::new(()) })
    }

    fn copying(
        &self,
        records: impl Iterator<Item = Vec<u8>>,
        append: impl FnOnce(&dyn Journal) -> Result<(), JournalError>,
    ) -> Result<(), JournalError> {
        let _alone = self.appending.lock().unwrap_or_else(PoisonError::into_inner);
        append(self.guard.journal()).map(|()| self.link.copy_journal(records))
    }
}

impl Journal for Copied {
    fn append(&self, records: &[JournalRecord]) -> Result<(), JournalError> {
        self.copying(erasures(records), |journal| journal.append(records))
    }

    fn append_safeguards(&self, records: &[Vec<u8>]) -> Result<(), JournalError> {
        self.copying(safeguards(records), |journal| journal.append_safeguards(records))
    }

    fn records(&self) -> Result<Vec<JournalRecord>, JournalError> {
        self.guard.journal().records()
    }

    fn is_replaying(&self) -> bool {
        self.guard.journal().is_replaying()
    }

    fn note_replaying(&self, replaying: bool) -> Result<(), JournalError> {
        self.guard.journal().note_replaying(replaying)
    }

    fn path(&self) -> &Path {
        self.guard.journal().path()
    }

    fn safeguards(&self) -> Result<Vec<Vec<u8>>, JournalError> {
        self.guard.journal().safeguards()
    }

    fn keeps_safeguards(&self) -> Result<bool, JournalError> {
        self.guard.journal().keeps_safeguards()
    }

    fn safeguards_from(&self, position: u64) -> Result<(Vec<Vec<u8>>, u64), JournalError> {
        self.guard.journal().safeguards_from(position)
    }
}

impl Guard for Copied {
    fn journal(&self) -> &dyn Journal {
        self
    }

    fn read(&self) -> Result<Option<Head>, GuardError> {
        self.guard.read()
    }

    fn arm(&self) -> Result<(), GuardError> {
        self.guard.arm()
    }

    fn is_armed(&self) -> bool {
        self.guard.is_armed()
    }

    fn record(&self, head: Head) -> Result<(), GuardError> {
        self.guard.record(head)
    }

    fn is_shared(&self) -> bool {
        self.guard.is_shared()
    }

    fn replace(&self, from: Option<Head>, to: Head) -> Result<bool, GuardError> {
        self.guard.replace(from, to)
    }

    fn probe(&self) -> Result<(), GuardError> {
        self.guard.probe()
    }
}
