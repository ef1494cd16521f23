//! What was verified before: for each member whose files were read and are as released, a digest of what
//! the file system said of them then. Where it says the same again, content need not be read again.
//!
//! That rests on the file system and on whoever can write the cache, so it is used only where it is asked
//! for, and the report says of how many files.

use std::collections::HashSet;
use std::fs;
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use attestry_proof::hash::Hash;
use attestry_proof::release::{MAX_MEMBERS, Member, MemberOpenings};
use serde::Serialize;
use uuid::Uuid;

use super::inode::Inode;
use super::stored::locate;

/// What every cache begins with.
const MAGIC: &[u8; 20] = b"attestry/verified/v1";
/// Bytes of a digest that are kept: enough that nobody finds another file system with the same.
const SEEN_BYTES: usize = 16;
/// Bytes of an entry: the submission and the digest.
const ENTRY_BYTES: usize = 16 + SEEN_BYTES;
const HASH_BYTES: usize = 32;
/// Largest cache, in bytes.
pub(crate) const MAX_CACHE_BYTES: usize = MAGIC.len() + 2 * HASH_BYTES + MAX_MEMBERS * ENTRY_BYTES;

/// Members of one release that were verified.
///
/// Bytes: `attestry/verified/v1`, the leaf hash of the release's statement, entries of 32 bytes (id of the
/// submission, first half of the digest) in ascending order, and SHA-256 of all before it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cache {
    release: Hash,
    entries: Vec<Entry>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    submission: Uuid,
    seen: Seen,
}

type Seen = [u8; SEEN_BYTES];

/// Why bytes are no cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CacheError {
    /// They begin otherwise: this is some other file.
    #[error("it is a different kind of file")]
    OtherFile,
    /// They were cut off or changed.
    #[error("it is damaged")]
    Damaged,
}

/// What a cache was good for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum CacheState {
    /// There was none yet.
    New,
    /// It is of this release.
    Used,
    /// It is of another release, and nothing was taken from it.
    OtherRelease,
    /// It is damaged, and nothing was taken from it.
    Damaged,
}

/// What was taken from a cache.
#[derive(Clone, Debug, Serialize)]
pub struct CacheReport {
    /// Files whose content was not read again.
    pub files: u64,
    /// What the cache was good for.
    pub state: CacheState,
}

impl CacheReport {
    /// What whoever reads the report has to know.
    #[must_use]
    pub fn sentence(&self) -> String {
        let files = self.files;
        match self.state {
            CacheState::New => "no cache yet, so every file was read".to_owned(),
            CacheState::OtherRelease => {
                "for a different release, so every file was read".to_owned()
            }
            CacheState::Damaged => "damaged, so every file was read".to_owned(),
            CacheState::Used => format!(
                "{files} files were skipped because their size, times and inode are unchanged; \
                 omit --cache to read all files"
            ),
        }
    }
}

impl Cache {
    /// Reads a cache.
    ///
    /// # Errors
    /// See [`CacheError`].
    pub fn parse(bytes: &[u8]) -> Result<Self, CacheError> {
        let rest = bytes.strip_prefix(MAGIC).ok_or(CacheError::OtherFile)?;
        let (rest, sum) = rest.split_last_chunk::<HASH_BYTES>().ok_or(CacheError::Damaged)?;
        let (release, entries) = rest.split_first_chunk().ok_or(CacheError::Damaged)?;
        let entries = entries.chunks(ENTRY_BYTES).map(Entry::read).collect::<Option<Vec<_>>>();
        let entries = entries.ok_or(CacheError::Damaged)?;
        let ascend = entries.is_sorted_by(|one, next| one.submission < next.submission);
        if !ascend
            || entries.len() > MAX_MEMBERS
            || Hash::of(&bytes[..bytes.len() - HASH_BYTES]).0 != *sum
        {
            return Err(CacheError::Damaged);
        }
        Ok(Self { release: Hash(*release), entries })
    }

    /// Writes what [`Cache::parse`] reads.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let length = MAGIC.len() + 2 * HASH_BYTES + self.entries.len() * ENTRY_BYTES;
        let mut bytes = Vec::with_capacity(length);
        bytes.extend(MAGIC);
        bytes.extend(self.release.0);
        for Entry { submission, seen } in &self.entries {
            bytes.extend(submission.as_bytes());
            bytes.extend(seen);
        }
        let sum = Hash::of(&bytes);
        bytes.extend(sum.0);
        bytes
    }
}

impl Entry {
    fn read(bytes: &[u8]) -> Option<Self> {
        let (submission, seen) = bytes.split_first_chunk()?;
        Some(Self { submission: Uuid::from_bytes(*submission), seen: seen.try_into().ok()? })
    }
}

/// A cache in use: what it knew, and what is verified now.
#[derive(Debug)]
pub(crate) struct Memory {
    pub(super) state: CacheState,
    release: Hash,
    known: Vec<Entry>,
    now: Mutex<Now>,
}

#[derive(Debug, Default)]
struct Now {
    verified: Vec<Entry>,
    /// Members with a file that is not as released.
    wrong: HashSet<Uuid>,
}

impl Memory {
    /// What was found where a cache should be.
    ///
    /// # Errors
    /// [`CacheError::OtherFile`]: whatever it is, it is not to be written over.
    pub(crate) fn of(bytes: &[u8]) -> Result<Self, CacheError> {
        let (state, cache) = match Cache::parse(bytes) {
            _ if bytes.is_empty() => (CacheState::New, None),
            Ok(cache) => (CacheState::Used, Some(cache)),
            Err(CacheError::Damaged) => (CacheState::Damaged, None),
            Err(error) => return Err(error),
        };
        let (release, known) =
            cache.map_or((Hash([0; HASH_BYTES]), Vec::new()), |it| (it.release, it.entries));
        Ok(Self { state, release, known, now: Mutex::default() })
    }

    /// Keeps what is known of this release, and of no other.
    pub(super) fn begin(&mut self, release: Hash) {
        if self.state == CacheState::Used && self.release != release {
            self.state = CacheState::OtherRelease;
            self.known.clear();
        }
        self.release = release;
    }

    pub(super) fn knows(&self, submission: Uuid, seen: Seen) -> bool {
        let place = self.known.binary_search_by_key(&submission, |entry| entry.submission);
        place.is_ok_and(|place| self.known[place].seen == seen)
    }

    /// Notes a member whose files are read now. Should one of them be wrong, [`Memory::refuse`] says so.
    pub(super) fn note(&self, submission: Uuid, seen: Seen) {
        self.change(|now| now.verified.push(Entry { submission, seen }));
    }

    pub(super) fn refuse(&self, submission: Uuid) {
        self.change(|now| {
            now.wrong.insert(submission);
        });
    }

    fn change(&self, change: impl FnOnce(&mut Now)) {
        // A thread that panicked left lists behind that are whole; the panic ends the run by itself.
        change(&mut self.now.lock().unwrap_or_else(PoisonError::into_inner));
    }

    /// What to keep for the next time.
    pub(crate) fn into_cache(self) -> Cache {
        let Now { mut verified, wrong } =
            self.now.into_inner().unwrap_or_else(PoisonError::into_inner);
        // What is new stands first, and of each member the first stays.
        verified.extend(self.known);
        verified.retain(|entry| !wrong.contains(&entry.submission));
        verified.sort_by_key(|entry| entry.submission);
        verified.dedup_by_key(|entry| entry.submission);
        Cache { release: self.release, entries: verified }
    }
}

/// What the file system says of a member's files, with what the release says of them; `None` if one of them
/// is not there, no ordinary file, or goes by several names.
pub(super) fn look(folder: &Path, member: &Member, openings: &MemberOpenings) -> Option<Seen> {
    let mut parts = member.leaf().0.to_vec();
    for manifest in [&openings.request, &openings.deliverable] {
        let side = folder.join(manifest.role().as_str());
        for file in manifest.files() {
            let found = fs::symlink_metadata(side.join(&*locate(&side, &file.path))).ok()?;
            let inode = Inode::of(&found).filter(|inode| found.is_file() && inode.links == 1)?;
            parts.extend(found.len().to_be_bytes());
            parts.extend(inode.number.to_be_bytes());
            parts.extend(inode.times.iter().flat_map(|time| time.to_be_bytes()));
        }
    }
    let digest = Hash::of(&parts).0;
    digest.first_chunk().copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cache(submissions: &[u128]) -> Cache {
        let entry = |id: &u128| Entry { submission: Uuid::from_u128(*id), seen: [7; SEEN_BYTES] };
        Cache { release: Hash::of(b"release"), entries: submissions.iter().map(entry).collect() }
    }

    #[test]
    fn a_cache_has_one_form_and_every_byte_of_it_matters() {
        let bytes = cache(&[1, 2, 9]).to_bytes();
        assert_eq!(Cache::parse(&bytes), Ok(cache(&[1, 2, 9])));
        for at in 0..bytes.len() {
            let mut other = bytes.clone();
            other[at] ^= 1;
            let expected =
                if at < MAGIC.len() { CacheError::OtherFile } else { CacheError::Damaged };
            assert_eq!(Cache::parse(&other), Err(expected), "byte {at}");
            assert!(Cache::parse(&bytes[..at]).is_err(), "cut off at {at}");
        }
        for unordered in [[2, 1], [1, 1]] {
            let bytes = cache(&unordered).to_bytes();
            assert_eq!(Cache::parse(&bytes), Err(CacheError::Damaged));
        }
    }

    #[test]
    fn what_is_wrong_is_forgotten_and_what_is_new_counts() {
        let [first, second, third] = [1, 2, 3].map(Uuid::from_u128);
        let mut memory = Memory::of(&cache(&[1, 2]).to_bytes()).unwrap();
        memory.begin(Hash::of(b"release"));
        assert!(memory.knows(first, [7; SEEN_BYTES]) && !memory.knows(first, [8; SEEN_BYTES]));
        memory.note(second, [8; SEEN_BYTES]);
        memory.note(third, [9; SEEN_BYTES]);
        memory.refuse(third);
        memory.refuse(first);
        let kept = memory.into_cache();
        assert_eq!(kept.entries, [Entry { submission: second, seen: [8; SEEN_BYTES] }]);
    }

    #[test]
    fn another_release_and_damage_give_nothing_and_other_files_stay() {
        let bytes = cache(&[1]).to_bytes();
        let mut other = Memory::of(&bytes).unwrap();
        other.begin(Hash::of(b"another"));
        assert_eq!(other.state, CacheState::OtherRelease);
        assert!(!other.knows(Uuid::from_u128(1), [7; SEEN_BYTES]));
        let damaged = Memory::of(&bytes[..bytes.len() - 1]).unwrap();
        assert_eq!((damaged.state, damaged.known.len()), (CacheState::Damaged, 0));
        assert_eq!(Memory::of(b"").unwrap().state, CacheState::New);
        assert_eq!(Memory::of(b"{}").unwrap_err(), CacheError::OtherFile);
    }
}
