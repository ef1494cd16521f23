//! The vault's objects at a destination. They never change, so all backups share one copy, under the vault's names.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::File,
    io::{self, BufRead as _, BufReader, BufWriter, Write as _},
    path::Path,
};

use attestry_client::failure::Failure;
use attestry_store::files::{Files, ObjectId};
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
    fn parse(name: &str) -> Option<Self> {
        let (object, number) = name.strip_prefix("objects/")?.split_once('/')?;
        Some(Self(object.parse().ok()?, number.parse().ok()?)).filter(|part| part.name() == name)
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

/// What a destination holds.
pub(super) struct Pool<'a> {
    place: &'a Place,
    /// Sizes, and checksums where known.
    parts: BTreeMap<Part, (u64, Option<Checksum>)>,
    /// Parts that the vault has too, or that a backup lists.
    needed: BTreeSet<Part>,
    /// Parts copied by this run.
    pub copied: u64,
}

impl<'a> Pool<'a> {
    pub async fn read(place: &'a Place) -> Result<Self, Failure> {
        let mut parts = BTreeMap::new();
        let mut listed = place.store.list(Some(&Name::from("objects")));
        while let Some(file) = listed.try_next().await.map_err(|error| place.failed(error))? {
            parts.extend(Part::parse(file.location.as_ref()).map(|part| (part, (file.size, None))));
        }
        Ok(Self { place, parts, needed: BTreeSet::new(), copied: 0 })
    }

    pub fn is_empty(&self) -> bool {
        self.parts.is_empty()
    }

    /// Reuses the checksums in an earlier backup's list, so that its objects are not reread.
    pub fn learn(&mut self, list: &Path) -> Result<(), Failure> {
        for line in read_list(list)? {
            let (part, checksum) = line?;
            if let Some(known) = self.parts.get_mut(&part).filter(|it| it.0 == checksum.size) {
                known.1 = Some(checksum);
            }
        }
        Ok(())
    }

    /// Copies vault objects that the pool lacks, skipping any that are deleted concurrently.
    pub async fn fill(&mut self, vault: &Place) -> Result<(), Failure> {
        let mut missing = Vec::new();
        let mut listed = vault.store.list(None);
        while let Some(file) = listed.try_next().await.map_err(|error| vault.failed(error))? {
            let Some(part) = Part::parse(file.location.as_ref()) else { continue };
            self.needed.insert(part);
            if self.parts.get(&part).is_none_or(|(size, _)| *size != file.size) {
                missing.push(part);
            }
        }
        let place = self.place;
        let copy = |part: Part| async move {
            let name = part.name();
            let copied = vault.copy(&name, Some((place, name.as_str())), None).await?;
            Ok::<_, Failure>((part, copied))
        };
        let mut copies = stream::iter(missing).map(copy).buffer_unordered(COPIES_AT_ONCE);
        while let Some((part, copied)) = copies.try_next().await? {
            if let Some(checksum) = copied {
                self.parts.insert(part, (checksum.size, Some(checksum)));
                self.copied += 1;
            }
        }
        Ok(())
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
                let checksum = match self.parts.get(part).and_then(|known| known.1) {
                    Some(checksum) => checksum,
                    // An interrupted run copied it.
                    None => self.place.copy_existing(&name, None, None).await?,
                };
                self.parts.insert(*part, (checksum.size, Some(checksum)));
                self.needed.insert(*part);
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
