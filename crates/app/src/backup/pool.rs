//! The vault's objects at a destination. They never change, so all backups share one copy, under the vault's names.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::File,
    io::{self, BufRead as _, BufReader, BufWriter, Write as _},
    path::Path,
};

use attestry_client::failure::Failure;
use attestry_store::files::{Files, ObjectId};
use chrono::{DateTime, Utc};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use object_store::path::Path as Name;
use uuid::Uuid;

use super::place::{Checksum, Place};

/// Objects copied concurrently.
pub(crate) const COPIES_AT_ONCE: usize = 4;
/// Objects per ledger query.
const PAGE: usize = 4096;

/// One part of an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Part(Uuid, u32);

impl Part {
    pub const fn new(object: ObjectId, number: u32) -> Self {
        Self(object.0, number)
    }

    pub fn parse(name: &str) -> Option<Self> {
        let (object, number) = name.strip_prefix("objects/")?.split_once('/')?;
        Some(Self(object.parse().ok()?, number.parse().ok()?)).filter(|part| part.name() == name)
    }

    pub const fn object(self) -> ObjectId {
        ObjectId(self.0)
    }

    pub fn name(self) -> String {
        format!("objects/{}/{}", ObjectId(self.0), self.1)
    }
}

/// Streams the lines of an object list: name, size and SHA-256.
pub(crate) fn read_list(
    path: &Path,
) -> Result<impl Iterator<Item = Result<(Part, Checksum), Failure>> + use<>, Failure> {
    let parse = |line: io::Result<String>| {
        let line = line.map_err(Failure::service)?;
        let mut words = line.split(' ');
        let mut read = || {
            let part = Part::parse(words.next()?)?;
            let size = words.next()?.parse().ok()?;
            Some((part, Checksum { size, sha256: words.next()?.parse().ok()? }))
        };
        read().ok_or_else(|| Failure::refused("the backup's list of objects cannot be read"))
    };
    let file = File::open(path).map_err(Failure::service)?;
    Ok(BufReader::new(file).lines().map(parse))
}

/// A part at the destination.
struct Stored {
    size: u64,
    /// By the destination's clock.
    modified: DateTime<Utc>,
    checksum: Option<Checksum>,
    /// Whether it is known to decrypt.
    is_checked: bool,
}

/// What a destination holds.
pub(super) struct Pool<'a> {
    place: &'a Place,
    parts: BTreeMap<Part, Stored>,
    /// Parts that the vault has too, or that a backup lists.
    needed: BTreeSet<Part>,
    /// Parts that have another size in the vault, or that are on record and missing there.
    differing: BTreeSet<Part>,
    /// Parts that this run replaced, because they were damaged.
    pub repaired: BTreeSet<Part>,
    /// Parts copied by this run.
    pub copied: u64,
}

impl<'a> Pool<'a> {
    pub async fn read(place: &'a Place) -> Result<Self, Failure> {
        let mut parts = BTreeMap::new();
        let mut listed = place.store.list(Some(&Name::from("objects")));
        while let Some(file) = listed.try_next().await.map_err(|error| place.failed(error))? {
            let stored = Stored {
                size: file.size,
                modified: file.last_modified,
                checksum: None,
                is_checked: false,
            };
            parts.extend(Part::parse(file.location.as_ref()).map(|part| (part, stored)));
        }
        let [needed, differing, repaired] = Default::default();
        Ok(Self { place, parts, needed, differing, repaired, copied: 0 })
    }

    pub fn is_empty(&self) -> bool {
        self.parts.is_empty()
    }

    /// Reuses the checksums in the list of a sound backup, which was completed at `written` by the destination's clock.
    /// A disk can decay unnoticed, so only a bucket's unchanged objects are not decrypted again.
    pub fn learn(&mut self, list: &Path, written: DateTime<Utc>) -> Result<(), Failure> {
        let is_bucket = self.place.is_bucket();
        for line in read_list(list)? {
            let (part, checksum) = line?;
            let is_unchanged =
                |it: &&mut Stored| it.size == checksum.size && it.modified <= written;
            if let Some(stored) = self.parts.get_mut(&part).filter(is_unchanged) {
                (stored.checksum, stored.is_checked) = (Some(checksum), is_bucket);
            }
        }
        Ok(())
    }

    /// Copies the vault's objects that the pool lacks. It replaces none, because the vault's may be the damaged one.
    pub async fn fill(&mut self, vault: &Place) -> Result<(), Failure> {
        let mut missing = Vec::new();
        let mut listed = vault.store.list(None);
        while let Some(file) = listed.try_next().await.map_err(|error| vault.failed(error))? {
            let Some(part) = Part::parse(file.location.as_ref()) else { continue };
            self.needed.insert(part);
            match self.parts.get(&part) {
                None => missing.push(part),
                Some(stored) => self.differing.extend((stored.size != file.size).then_some(part)),
            }
        }
        self.copy(vault, missing).await
    }

    /// Copies parts from the vault, skipping any that are deleted concurrently.
    pub async fn copy(&mut self, vault: &Place, parts: Vec<Part>) -> Result<(), Failure> {
        let place = self.place;
        let copy = |part: Part| async move {
            let name = part.name();
            let copied = vault.copy(&name, Some((place, name.as_str())), None).await?;
            Ok::<_, Failure>((part, copied))
        };
        let mut copies = stream::iter(parts).map(copy).buffer_unordered(COPIES_AT_ONCE);
        while let Some((part, copied)) = copies.try_next().await? {
            let Some(checksum) = copied else { continue };
            let stored = Stored {
                size: checksum.size,
                modified: DateTime::<Utc>::MAX_UTC,
                checksum: Some(checksum),
                is_checked: false,
            };
            if self.parts.insert(part, stored).is_some() {
                self.repaired.insert(part);
                self.differing.remove(&part);
            }
            self.copied += 1;
        }
        Ok(())
    }

    pub fn parts(&self) -> impl Iterator<Item = Part> {
        self.parts.keys().copied()
    }

    pub fn is_needed(&self, part: Part) -> bool {
        self.needed.contains(&part)
    }

    pub fn is_checked(&self, part: Part) -> bool {
        self.parts.get(&part).is_some_and(|it| it.is_checked)
    }

    pub fn parts_of(&self, object: ObjectId) -> impl Iterator<Item = Part> {
        self.parts.range(Part::new(object, 0)..=Part::new(object, u32::MAX)).map(|(part, _)| *part)
    }

    /// Notes parts that decrypt, so that another attempt does not read them again.
    pub fn note_checked(&mut self, parts: &BTreeSet<Part>) {
        for part in parts {
            self.parts.entry(*part).and_modify(|it| it.is_checked = true);
        }
    }

    /// The parts that are sound here, and are missing or have another size in the vault.
    pub fn damaged_in_vault(&self) -> impl Iterator<Item = Part> {
        self.differing.iter().copied().filter(|part| self.is_checked(*part))
    }

    /// Lists the parts that a ledger has on record, and returns their number.
    pub async fn write_list(&mut self, files: &dyn Files, path: &Path) -> Result<u64, Failure> {
        let mut list = BufWriter::new(File::create(path).map_err(Failure::service)?);
        let (all, mut count) = (Vec::from_iter(self.parts.keys().copied()), 0);
        for page in all.chunks(PAGE) {
            let mut objects: Vec<ObjectId> = page.iter().map(|part| ObjectId(part.0)).collect();
            objects.dedup();
            let unrecorded = files.unrecorded(&objects).await.map_err(Failure::service)?;
            let unrecorded: BTreeSet<Uuid> = unrecorded.iter().map(|object| object.0).collect();
            for part in page.iter().filter(|part| !unrecorded.contains(&part.0)) {
                let name = part.name();
                let Some(stored) = self.parts.get_mut(part) else { continue };
                let checksum = match stored.checksum {
                    Some(checksum) => checksum,
                    None => self.place.copy_existing(&name, None, None).await?,
                };
                stored.checksum = Some(checksum);
                if self.needed.insert(*part) {
                    self.differing.insert(*part);
                }
                writeln!(list, "{name} {} {}", checksum.size, checksum.sha256)
                    .map_err(Failure::service)?;
                count += 1;
            }
        }
        list.flush().map_err(Failure::service)?;
        Ok(count)
    }

    /// The parts that neither the vault nor the new backup has.
    pub fn spare(&self) -> BTreeSet<Part> {
        self.parts.keys().filter(|part| !self.needed.contains(part)).copied().collect()
    }
}
