//! An append-only list of records. Each append creates the next numbered object, so all nodes agree on one order, a
//! reader asks only for the number after the last one it has, and a lost object leaves a gap.
//!
//! An object holds a random ID, and then each record after its length as u64be.

use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use object_store::{PutMode, path::Path};
use tokio::sync::Mutex;
use uuid::Uuid;

use super::place::{CONFLICTS_MAX, Fault, Place};

/// Objects fetched at a time on the first read.
const READS_AT_ONCE: usize = 32;
const ID_BYTES: usize = 16;

pub(super) struct Series {
    place: Place,
    folder: &'static str,
    /// The lowest number that may be free; `None` before the first append.
    next: Mutex<Option<u64>>,
    /// The records of each object that has been read.
    read: Mutex<Vec<Vec<Bytes>>>,
}

impl Series {
    pub fn new(place: Place, folder: &'static str) -> Self {
        Self { place, folder, next: Mutex::new(None), read: Mutex::default() }
    }

    /// The records from the object with this number on, oldest first, and the number of the next object.
    pub async fn read_from(&self, first: u64) -> Result<(Vec<Bytes>, u64), Fault> {
        let mut read = self.read.lock().await;
        if read.is_empty() {
            let listed = stream::iter(0..self.count().await?).map(|number| self.required(number));
            *read = listed.buffered(READS_AT_ONCE).boxed().try_collect().await?;
        }
        while let Some(records) = self.records(read.len() as u64).await? {
            read.push(records);
        }
        Ok((read.get(first as usize..).unwrap_or_default().concat(), read.len() as u64))
    }

    /// After an error the records may be stored nevertheless.
    pub async fn append(&self, records: Vec<Bytes>) -> Result<(), Fault> {
        let mut content = Uuid::new_v4().as_bytes().to_vec();
        for record in &records {
            content.extend_from_slice(&(record.len() as u64).to_be_bytes());
            content.extend_from_slice(record);
        }
        let mut next = self.next.lock().await;
        let mut number = match *next {
            Some(number) => number,
            None => self.count().await?,
        };
        let mut conflicts = 0;
        while conflicts < CONFLICTS_MAX {
            let tried = number;
            let written = self.place.put(&self.name(number), &content, PutMode::Create).await?;
            let mut is_stored = written.is_some();
            number += u64::from(is_stored);
            while !is_stored && let Some((found, _)) = self.place.get(&self.name(number)).await? {
                // Another node's, or this very write, whose first answer was lost.
                is_stored = found == content;
                number += 1;
            }
            *next = Some(number);
            if is_stored {
                return Ok(());
            }
            conflicts += usize::from(number == tried);
        }
        Err(Fault::conflicts())
    }

    fn name(&self, number: u64) -> String {
        format!("{}/{number:020}", self.folder)
    }

    /// One more than the highest number in the folder.
    async fn count(&self) -> Result<u64, Fault> {
        let mut listed = self.place.store.list(Some(&Path::from(self.folder)));
        let mut count = 0_u64;
        while let Some(object) = listed.try_next().await? {
            if let Some(number) = object.location.filename().and_then(|it| it.parse::<u64>().ok()) {
                count = count.max(number.saturating_add(1));
            }
        }
        Ok(count)
    }

    async fn required(&self, number: u64) -> Result<Vec<Bytes>, Fault> {
        self.records(number).await?.ok_or_else(|| Fault::Damaged(self.name(number)))
    }

    async fn records(&self, number: u64) -> Result<Option<Vec<Bytes>>, Fault> {
        let name = self.name(number);
        let Some((content, _)) = self.place.get(&name).await? else { return Ok(None) };
        split(&content).map(Some).ok_or(Fault::Damaged(name))
    }
}

fn split(content: &Bytes) -> Option<Vec<Bytes>> {
    let (mut records, mut rest) = (Vec::new(), content.get(ID_BYTES..)?);
    while !rest.is_empty() {
        let (length, body) = rest.split_first_chunk::<8>()?;
        let (record, after) =
            body.split_at_checked(usize::try_from(u64::from_be_bytes(*length)).ok()?)?;
        records.push(content.slice_ref(record));
        rest = after;
    }
    Some(records)
}
