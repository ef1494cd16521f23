//! Everything that was given, read and sorted by what it is.

mod classify;
mod folder;
mod pack;
mod pdf;
mod walk;
mod zipped;

use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use attestry_proof::hash::Hash;
use attestry_proof::key::PublicKey;
use attestry_proof::manifest::Manifest;
use attestry_proof::pack::{INDEX, POLICIES, SIGNATURE, TIMESTAMPS, combined};

pub(crate) use classify::ConsistencyPath;
use classify::{Content, classify};
use walk::Found;
pub(crate) use zipped::Unzipped;

use crate::arguments::InputError;
use crate::combined::GivenCombined;
use crate::evidence::PayloadStore;
use crate::packs::GivenPack;
use crate::pool;

/// Most bytes read in all.
const BYTES_MAX: u64 = 4 << 30;

/// A file, by the name it is reported under.
#[derive(Clone, Debug)]
pub(crate) struct Item {
    pub(crate) name: String,
    pub(crate) bytes: Vec<u8>,
}

impl Item {
    /// Name without extension: what a proof or receipt beside a statement shares with it.
    pub(crate) fn stem(&self) -> &str {
        stem(&self.name)
    }
}

/// Openings of a manifest, and the directory with its files if one lies beside.
#[derive(Debug)]
pub(crate) struct OpeningsFile {
    pub(crate) name: String,
    pub(crate) manifest: Manifest,
    pub(crate) files: Option<PathBuf>,
}

/// The input, sorted.
#[derive(Debug, Default)]
pub(crate) struct Inputs {
    pub(crate) statements: Vec<Item>,
    pub(crate) payloads: PayloadStore,
    /// Name and digest of every payload file.
    pub(crate) payload_files: Vec<(String, Hash)>,
    pub(crate) proofs: Vec<Item>,
    pub(crate) receipts: Vec<Item>,
    pub(crate) checkpoints: Vec<Item>,
    pub(crate) consistency: Vec<(String, ConsistencyPath)>,
    pub(crate) keys: Vec<PublicKey>,
    pub(crate) openings: Vec<OpeningsFile>,
    /// Packs with an index.
    pub(crate) packs: Vec<Arc<GivenPack>>,
    /// Combined packs. Their members are read later, one at a time.
    pub(crate) combined: Vec<GivenCombined>,
    /// PDFs with statements attached.
    pub(crate) pdfs: Vec<String>,
    /// Indexes of packs that were unpacked.
    pub(crate) unpacked: Vec<String>,
    /// Archives without one.
    pub(crate) unindexed: Vec<String>,
    /// Files that claim by their name to be evidence and are not.
    pub(crate) malformed: Vec<String>,
    /// Files that are not evidence.
    pub(crate) ignored: Vec<String>,
}

impl Inputs {
    /// Reads files, directories and packs.
    ///
    /// # Errors
    /// See [`InputError`].
    pub(crate) fn gather(paths: &[PathBuf], jobs: NonZeroUsize) -> Result<Self, InputError> {
        let mut inputs = Self::default();
        let mut found = Vec::new();
        for path in paths {
            walk::walk(path, &mut found)?;
        }
        let total = AtomicU64::new(0);
        let read = pool::map(jobs, &found, |file: &Found| {
            let content = if file.is_folder { Content::Pack } else { classify::read(file)? };
            let size = content.size() as u64;
            if total.fetch_add(size, Ordering::Relaxed).saturating_add(size) > BYTES_MAX {
                return Err(InputError::TooMuch { limit: BYTES_MAX });
            }
            Ok(content)
        });
        for (file, content) in found.into_iter().zip(read) {
            match content? {
                Content::Pack if file.explicit || file.is_folder => inputs.add_pack(&file, jobs)?,
                // A pack in a folder is judged; whatever else is an archive there is no evidence.
                Content::Pack if pack::has_index(&file.path) => inputs.add_pack(&file, jobs)?,
                Content::Unknown | Content::Policy if file.explicit => {
                    return Err(InputError::Unrecognised { path: file.path });
                }
                content => inputs.add(file.name, content, file.files),
            }
        }
        Ok(inputs)
    }

    fn add_pack(&mut self, file: &Found, jobs: NonZeroUsize) -> Result<(), InputError> {
        let limits = pack::Limits::default();
        let found = if file.is_folder {
            folder::read(&file.path, &limits, &mut self.ignored)?
        } else {
            pack::read(&file.path, &limits)?
        };
        if found.is_combined {
            for (name, bytes) in &found.entries {
                if is_shared_evidence(name) {
                    self.add(format!("{}/{name}", file.name), classify(name, bytes), None);
                }
            }
            let place = (file.name.as_str(), file.path.as_path());
            self.combined.push(GivenCombined::of(place, found.entries, found.natives, found.md5));
        } else {
            let given = GivenPack::of(&file.name, &found.entries, found.natives, found.md5);
            self.add_entries(&file.name, &found.entries, given, jobs);
        }
        Ok(())
    }

    /// One member of a combined pack, completed with the files that the outer archive stores for it.
    ///
    /// # Errors
    /// [`InputError::Pack`] or [`InputError::PackRefused`].
    pub(crate) fn of_member(
        name: &str,
        bytes: &[u8],
        complete: impl FnOnce(&mut GivenPack),
    ) -> Result<Self, InputError> {
        let found = pack::read_bytes(Path::new(name), bytes, &pack::Limits::default())?;
        let mut given = GivenPack::of(name, &found.entries, found.natives, found.md5);
        if let Some(given) = &mut given {
            complete(given);
        }
        let mut inputs = Self::default();
        inputs.add_entries(name, &found.entries, given, NonZeroUsize::MIN);
        Ok(inputs)
    }

    /// The statuses of one member of a compact pack, with the pack's own statements and checkpoint.
    pub(crate) fn of_statuses(
        own: &BTreeMap<String, Vec<u8>>,
        name: &str,
        statuses: &[&[u8]],
    ) -> Self {
        let mut inputs = Self::default();
        for (name, bytes) in own.iter().filter(|(name, _)| is_shared_evidence(name)) {
            inputs.add(name.clone(), classify(name, bytes), None);
        }
        let statuses = statuses.iter().map(|it| it.to_vec()).collect();
        inputs.add(name.to_owned(), Content::Statements(statuses), None);
        inputs
    }

    fn add_entries(
        &mut self,
        archive: &str,
        entries: &[(String, Vec<u8>)],
        given: Option<GivenPack>,
        jobs: NonZeroUsize,
    ) {
        let contents = pool::map(jobs, entries, |(name, bytes)| classify(name, bytes));
        for ((name, _), content) in entries.iter().zip(contents) {
            // An index, its signature and time stamps are judged with the pack.
            let with_pack = name == INDEX || name == SIGNATURE || name.starts_with(TIMESTAMPS);
            if given.is_none() || !with_pack {
                self.add(format!("{archive}/{name}"), content, None);
            }
        }
        match given {
            Some(given) => self.packs.push(Arc::new(given)),
            None => self.unindexed.push(archive.to_owned()),
        }
    }

    fn add(&mut self, name: String, content: Content, files: Option<PathBuf>) {
        match content {
            Content::Statement(bytes) => self.statements.push(Item { name, bytes }),
            Content::Statements(all) => {
                let item = |(number, bytes)| Item { name: format!("{name}/{number}"), bytes };
                self.statements.extend((1..).zip(all).map(item));
            }
            Content::Attached(all) => {
                self.pdfs.push(name.clone());
                self.add(name, Content::Statements(all), None);
            }
            Content::Receipt(bytes) => self.receipts.push(Item { name, bytes }),
            Content::LogProof(bytes) => self.proofs.push(Item { name, bytes }),
            Content::Checkpoint(bytes) => self.checkpoints.push(Item { name, bytes }),
            Content::Consistency(path) => self.consistency.push((name, path)),
            Content::Keys(keys) => self.keys.extend(keys),
            Content::Openings(manifest) => {
                self.openings.push(OpeningsFile { name, manifest: *manifest, files });
            }
            Content::Payload(bytes) => {
                let digest = self.payloads.insert(bytes, named_digest(&name));
                self.payload_files.push((name, digest));
            }
            Content::Malformed => self.malformed.push(name),
            Content::PackIndex => self.unpacked.push(name),
            Content::Policy => {}
            Content::Pack | Content::Unknown => self.ignored.push(name),
        }
    }
}

/// Whether a file that was read from a combined pack is judged by itself, and not with the index or a member.
fn is_shared_evidence(name: &str) -> bool {
    name != combined::INDEX && name != combined::SIGNATURE && !name.starts_with(POLICIES)
}

/// The digest that a file goes by: 64 hex digits before its extension.
fn named_digest(name: &str) -> Option<Hash> {
    Hash::from_hex(Path::new(name).file_stem()?.to_str()?)
}

/// A name up to the last dot of its last segment.
pub(crate) fn stem(name: &str) -> &str {
    let segment = name.rfind('/').map_or(0, |slash| slash + 1);
    match name.rfind('.') {
        Some(dot) if dot > segment => &name[..dot],
        _ => name,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stem_is_the_name_without_its_extension() {
        assert_eq!(stem("a/b.cose"), "a/b");
        assert_eq!(stem("a.d/b"), "a.d/b");
        assert_eq!(stem("a/.hidden"), "a/.hidden");
        assert_eq!(stem("x.tlog-proof"), "x");
    }

    #[test]
    fn only_64_hex_digits_name_a_digest() {
        let digest = Hash::of(b"x");
        assert_eq!(named_digest(&format!("a/{digest}.json")), Some(digest));
        assert_eq!(named_digest("a/own-work.json"), None);
    }
}
