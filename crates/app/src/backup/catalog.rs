//! The backups at a destination, in the order of the log. Their IDs begin with a time, but a clock can be wrong.

use std::collections::BTreeMap;

use attestry_client::failure::{Failure, REFUSED};

use super::{
    manifest::{BACKUPS, Manifest, Unverified, complete},
    place::Place,
};

/// The complete backups at a destination. Their signatures are not checked.
pub(crate) struct Catalog {
    /// Oldest first.
    pub backups: Vec<Manifest>,
    /// The IDs of those whose manifest is damaged, or from a newer version.
    pub unreadable: Vec<String>,
}

impl Catalog {
    pub async fn read(place: &Place) -> Result<Self, Failure> {
        let (mut backups, mut unreadable) = (Vec::new(), Vec::new());
        for id in complete(&place.names(BACKUPS).await?) {
            match Unverified::read(place, id).await {
                Ok(read) => backups.push(read.manifest),
                Err(failure) if failure.code() == REFUSED => unreadable.push(id.to_owned()),
                Err(failure) => return Err(failure),
            }
        }
        // A successor can be shorter than the log that it replaces, so sizes are compared only within one origin.
        let mut last_written = BTreeMap::new();
        for it in &backups {
            let last: &mut (u64, String) = last_written.entry(it.origin.clone()).or_default();
            *last = (it.sequence, it.id.clone()).max(last.clone());
        }
        backups.sort_by_key(|it| (last_written.get(&it.origin), it.size, it.sequence));
        Ok(Self { backups, unreadable })
    }

    pub fn next_sequence(&self) -> u64 {
        self.backups.iter().map(|it| it.sequence).max().unwrap_or(0).saturating_add(1)
    }

    /// The backup to restore. If an unreadable one may be newer, it is that one, so that no older one is taken silently.
    pub fn newest(&self) -> Option<&str> {
        let newest = self.backups.last().map(|it| it.id.as_str());
        newest.max(self.unreadable.last().map(String::as_str))
    }
}
