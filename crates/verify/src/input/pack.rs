//! Packs: ZIP archives, read into memory within limits. Nothing is extracted to disk.
//!
//! The files that people made are hashed as they are read, and only where an index names them.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufReader, Cursor, Read, Seek, SeekFrom};
use std::path::Path;

use attestry_proof::hash::Hash;
use attestry_proof::manifest::MAX_OPENINGS_BYTES;
use attestry_proof::pack::{
    CHECKPOINT, FILES, INDEX, MAX_INDEX_BYTES, PAYLOADS, POLICIES, PackFile, STATEMENTS, combined,
    production,
};
use attestry_proof::payload::fields::Digest;
use md5::{Digest as _, Md5};
use zip::read::ZipFile;
use zip::{CompressionMethod, ZipArchive};

use crate::arguments::{InputError, PackFault};
use crate::digest::ContentHasher;

/// Bytes of a file that are hashed at once.
pub(super) const PIECE_BYTES: usize = 256 << 10;
/// An archive up to this size is read at once.
const IN_MEMORY_BYTES: u64 = 32 << 20;

/// What a pack may be.
#[derive(Clone, Copy, Debug)]
pub(super) struct Limits {
    /// Most entries.
    pub(super) entries: usize,
    /// How many times an entry may expand, once it is beyond [`Limits::free`].
    pub(super) ratio: u64,
    /// Bytes that an entry may have whatever its ratio.
    pub(super) free: u64,
    /// Most bytes of all entries together, expanded.
    pub(super) total: u64,
}

/// How many times its own size an archive may take in memory. Evidence is mostly hashes and signatures, which do not
/// compress.
const ARCHIVE_RATIO: u64 = 20;
/// Bytes that any archive may take in memory.
const ARCHIVE_FREE_BYTES: u64 = 64 << 20;

impl Default for Limits {
    fn default() -> Self {
        Self { entries: 500_000, ratio: 200, free: 1 << 20, total: 2 << 30 }
    }
}

/// What was read.
#[derive(Debug, Default)]
pub(super) struct Archive {
    /// All entries but directories and [`FILES`], in the order of their names.
    pub(super) entries: Vec<(String, Vec<u8>)>,
    /// What is under [`FILES`], by digest, in the order of the names.
    pub(super) natives: Vec<PackFile>,
    /// MD5 of the same, by SHA-256.
    pub(super) md5: BTreeMap<Hash, [u8; 16]>,
    /// Whether it is a combined pack. Then `natives` has all that is not evidence of its own.
    pub(super) is_combined: bool,
}

/// Reads all entries; those under [`FILES`] are hashed if there is an index, else left alone.
pub(super) fn read(path: &Path, limits: &Limits) -> Result<Archive, InputError> {
    let error = |source| InputError::Read { path: path.to_owned(), source };
    let (file, headers) = (File::open(path).map_err(error)?, File::open(path).map_err(error)?);
    let length = file.metadata().map_err(error)?.len();
    // Seeking to each of many small entries costs more than reading them.
    if length <= IN_MEMORY_BYTES {
        let mut bytes = Vec::with_capacity(usize::try_from(length).unwrap_or_default());
        file.take(length).read_to_end(&mut bytes).map_err(error)?;
        return read_bytes(path, &bytes, limits);
    }
    read_from(path, BufReader::new(file), headers, limits)
}

/// As [`read`], for an archive in memory; `path` names it in errors.
pub(super) fn read_bytes(
    path: &Path,
    bytes: &[u8],
    limits: &Limits,
) -> Result<Archive, InputError> {
    read_from(path, Cursor::new(bytes), Cursor::new(bytes), limits)
}

/// `headers` is a second reader of the same archive.
fn read_from(
    path: &Path,
    reader: impl Read + Seek,
    mut headers: impl Read + Seek,
    limits: &Limits,
) -> Result<Archive, InputError> {
    let refuse = |fault| InputError::PackRefused { path: path.to_owned(), fault };
    let unreadable = |source| InputError::Pack { path: path.to_owned(), source };
    let mut archive = ZipArchive::new(reader).map_err(unreadable)?;
    let (found, limit) = (archive.len(), limits.entries);
    if found > limit {
        return Err(refuse(PackFault::Entries { found, limit }));
    }
    if archive.has_duplicate_names() {
        return Err(refuse(PackFault::DuplicateName));
    }
    if archive.has_overlapping_entries().map_err(unreadable)? {
        return Err(refuse(PackFault::Overlap));
    }
    let is_combined = is_combined(&archive);
    let has_index = is_combined || archive.index_for_name(INDEX).is_some();
    if has_index && archive.offset() != 0 {
        return Err(refuse(PackFault::Prefix));
    }
    let mut found = Archive { is_combined, ..Archive::default() };
    let length = headers.seek(SeekFrom::End(0)).map_err(|error| unreadable(error.into()))?;
    let total = limits.total.min(ARCHIVE_FREE_BYTES.max(length.saturating_mul(ARCHIVE_RATIO)));
    let (mut left, mut piece) = (total, vec![0; PIECE_BYTES]);
    for number in 0..archive.len() {
        let entry = archive.by_index(number).map_err(unreadable)?;
        let local = local_name(&mut headers, entry.header_start());
        if has_index && local.map_err(|e| unreadable(e.into()))? != entry.name_raw() {
            return Err(refuse(PackFault::Name { entry: number }));
        }
        let Some(name) = name_of(&entry, number, has_index).map_err(refuse)? else { continue };
        let most = limits.free.max(entry.compressed_size().saturating_mul(limits.ratio));
        let is_content = name.starts_with(FILES) || (has_index && production::is_content(&name));
        if is_content || (is_combined && !is_combined_evidence(&name)) {
            if has_index && entry.compression() != CompressionMethod::Stored {
                return Err(refuse(PackFault::Compressed { entry: number }));
            }
            if has_index
                && !found
                    .hash(name, entry.take(most + 1), most, &mut piece)
                    .map_err(|e| unreadable(e.into()))?
            {
                return Err(refuse(PackFault::Ratio { entry: number, limit: limits.ratio }));
            }
            continue;
        }
        let longest = size_limit(&name);
        let require = |size: u64| match size {
            _ if size > most => {
                Err(refuse(PackFault::Ratio { entry: number, limit: limits.ratio }))
            }
            _ if size > left => Err(refuse(PackFault::Total { limit: total })),
            _ if size > longest => Err(refuse(PackFault::Total { limit: longest })),
            _ => Ok(()),
        };
        // Sizes in the headers are claims: enough to refuse an entry, while what comes out is counted.
        require(entry.size())?;
        let mut bytes = Vec::new();
        let read = entry.take(most.min(left).min(longest) + 1).read_to_end(&mut bytes);
        read.map_err(|source| unreadable(source.into()))?;
        require(bytes.len() as u64)?;
        left -= bytes.len() as u64;
        found.entries.push((name, bytes));
    }
    found.sorted().map_err(refuse)
}

/// Most bytes of an entry that is read into memory.
pub(super) fn size_limit(name: &str) -> u64 {
    let is_index = name == INDEX || name == combined::INDEX;
    (if is_index { MAX_INDEX_BYTES } else { MAX_OPENINGS_BYTES }) as u64
}

/// The name of an entry; `None` for a folder. With an index, names are strict.
fn name_of<R: Read + ?Sized>(
    entry: &ZipFile<'_, R>,
    number: usize,
    has_index: bool,
) -> Result<Option<String>, PackFault> {
    let name = match std::str::from_utf8(entry.name_raw()) {
        Ok(name) => name.to_owned(),
        Err(_) if has_index => return Err(PackFault::Name { entry: number }),
        Err(_) => String::from_utf8_lossy(entry.name_raw()).into_owned(),
    };
    match entry.is_dir() {
        true if has_index && entry.size() > 0 => Err(PackFault::Name { entry: number }),
        true => Ok(None),
        false => Ok(Some(name)),
    }
}

/// The name of an entry as it stands before its bytes. A program that reads an archive from front to back
/// goes by it, so it must be the one that was checked.
fn local_name(file: &mut (impl Read + Seek), start: u64) -> io::Result<Vec<u8>> {
    const FIXED_BYTES: usize = 30;
    let mut fixed = [0; FIXED_BYTES];
    file.seek(SeekFrom::Start(start))?;
    file.read_exact(&mut fixed)?;
    let mut name = vec![0; usize::from(u16::from_le_bytes([fixed[26], fixed[27]]))];
    file.read_exact(&mut name)?;
    Ok(name)
}

/// Whether a file is an archive with an index.
pub(super) fn has_index(path: &Path) -> bool {
    let opened = File::open(path).ok();
    let archive = opened.and_then(|file| ZipArchive::new(BufReader::new(file)).ok());
    archive.is_some_and(|archive| archive.index_for_name(INDEX).is_some() || is_combined(&archive))
}

/// An archive that lost one of the two files is still judged as a combined pack, and fails.
fn is_combined(archive: &ZipArchive<impl Read + Seek>) -> bool {
    let has = |name| archive.index_for_name(name).is_some();
    !has(INDEX) && (has(combined::SIGNATURE) || (has(combined::INDEX) && has(combined::TABLE)))
}

/// Whether a file of a combined pack is read into memory.
pub(super) fn is_combined_evidence(name: &str) -> bool {
    [combined::INDEX, combined::SIGNATURE, CHECKPOINT].contains(&name)
        || [STATEMENTS, PAYLOADS, POLICIES].iter().any(|directory| name.starts_with(directory))
}

impl Archive {
    /// The same in the order of the names, each of which must be there once.
    pub(super) fn sorted(mut self) -> Result<Self, PackFault> {
        self.entries.sort_unstable_by(|(a, _), (b, _)| a.cmp(b));
        self.natives.sort_unstable_by(|a, b| a.path.cmp(&b.path));
        let twice = self.entries.windows(2).any(|pair| pair[0].0 == pair[1].0)
            || self.natives.windows(2).any(|pair| pair[0].path == pair[1].path);
        if twice { Err(PackFault::DuplicateName) } else { Ok(self) }
    }

    /// Hashes a file; `false` if it has more than `most` bytes.
    pub(super) fn hash(
        &mut self,
        path: String,
        mut file: impl Read,
        most: u64,
        piece: &mut [u8],
    ) -> io::Result<bool> {
        let mut sha256 = ContentHasher::default();
        let mut md5 = path.starts_with(FILES).then(Md5::new);
        let mut size = 0;
        loop {
            let read = file.read(piece)?;
            if read == 0 {
                break;
            }
            size += read as u64;
            sha256.update(&piece[..read]);
            md5.iter_mut().for_each(|md5| md5.update(&piece[..read]));
        }
        let sha256 = sha256.finish();
        self.md5.extend(md5.map(|md5| (sha256, md5.finalize().into())));
        self.natives.push(PackFile { path, size, sha256: Digest(sha256) });
        Ok(size <= most)
    }
}

#[cfg(test)]
mod tests {
    use std::io::{Cursor, Write as _};

    use zip::write::SimpleFileOptions;

    use super::*;

    fn read_with(limits: Limits) -> Result<Archive, InputError> {
        let files = [("b", 300), ("a", 200), ("files/x", 900)];
        read_packed(&files, limits, CompressionMethod::Deflated)
    }

    fn read_these(files: &[(&str, usize)], limits: Limits) -> Result<Archive, InputError> {
        read_packed(files, limits, CompressionMethod::Stored)
    }

    fn read_packed(
        files: &[(&str, usize)],
        limits: Limits,
        method: CompressionMethod,
    ) -> Result<Archive, InputError> {
        let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
        writer.add_directory("d/", SimpleFileOptions::default()).unwrap();
        let options = SimpleFileOptions::default().compression_method(method);
        for (name, size) in files {
            writer.start_file(*name, options).unwrap();
            writer.write_all(&vec![b'x'; *size]).unwrap();
        }
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), writer.finish().unwrap().into_inner()).unwrap();
        read(file.path(), &limits)
    }

    fn fault(limits: Limits) -> Option<PackFault> {
        match read_with(limits) {
            Err(InputError::PackRefused { fault, .. }) => Some(fault),
            _ => None,
        }
    }

    #[test]
    fn entries_come_by_name_without_directories_and_files() {
        let found = read_with(Limits::default()).unwrap();
        assert!(found.natives.is_empty());
        let sizes: Vec<_> =
            found.entries.iter().map(|(name, bytes)| (&name[..], bytes.len())).collect();
        assert_eq!(sizes, [("a", 200), ("b", 300)]);
    }

    #[test]
    fn each_limit_holds_at_its_edge() {
        let most = Limits { entries: 4, ratio: 1, free: 300, total: 500 };
        assert!(read_with(most).is_ok());
        let (found, limit) = (4, 3);
        let refused = fault(Limits { entries: limit, ..most });
        assert_eq!(refused, Some(PackFault::Entries { found, limit }));
        assert_eq!(fault(Limits { total: 499, ..most }), Some(PackFault::Total { limit: 499 }));
        let refused = fault(Limits { free: 299, ..most });
        assert_eq!(refused, Some(PackFault::Ratio { entry: 1, limit: 1 }));
        assert!(read_with(Limits { free: 0, ratio: 200, ..most }).is_ok());
    }

    #[test]
    fn a_small_archive_takes_little_memory_whatever_its_entries_may() {
        let generous = Limits { ratio: u64::MAX, ..Limits::default() };
        let files = [("pack.json", usize::try_from(ARCHIVE_FREE_BYTES).unwrap() + 1)];
        let refused = read_packed(&files, generous, CompressionMethod::Deflated);
        assert!(matches!(
            refused,
            Err(InputError::PackRefused {
                fault: PackFault::Total { limit: ARCHIVE_FREE_BYTES },
                ..
            })
        ));
    }

    #[test]
    fn files_are_hashed_where_an_index_may_name_them() {
        let files = [("pack.json", 1), ("files/x", 9000), ("files/a", 3)];
        let found = read_these(&files, Limits::default()).unwrap();
        let sizes: Vec<_> = found.natives.iter().map(|it| (&it.path[..], it.size)).collect();
        assert_eq!(sizes, [("files/a", 3), ("files/x", 9000)]);
        assert_eq!(found.natives[0].sha256, Digest(Hash::of(b"xxx")));
        let md5 = found.md5[&Hash::of(b"xxx")];
        assert_eq!(md5[..4], [0xf5, 0x61, 0xaa, 0xf6]);
        let packed = read_packed(&files, Limits::default(), CompressionMethod::Deflated);
        assert!(matches!(
            packed,
            Err(InputError::PackRefused { fault: PackFault::Compressed { .. }, .. })
        ));
    }

    #[test]
    fn a_file_has_one_name() {
        let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
        let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
        for name in ["pack.json", "payloads/a"] {
            writer.start_file(name, options).unwrap();
            writer.write_all(b"{}").unwrap();
        }
        let good = writer.finish().unwrap().into_inner();
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), &good).unwrap();
        assert!(read(file.path(), &Limits::default()).is_ok());
        let mut bytes = good;
        let local = bytes.windows(10).position(|it| it == b"payloads/a").unwrap();
        bytes[local + 9] = b'b';
        std::fs::write(file.path(), &bytes).unwrap();
        let refused = read(file.path(), &Limits::default());
        assert!(matches!(
            refused,
            Err(InputError::PackRefused { fault: PackFault::Name { entry: 1 }, .. })
        ));
    }

    #[test]
    fn bytes_that_are_no_archive_are_refused() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), b"PK\x03\x04 and nothing else").unwrap();
        assert!(matches!(read(file.path(), &Limits::default()), Err(InputError::Pack { .. })));
    }
}
