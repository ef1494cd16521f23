//! Files in and beside a release that are not part of it: keeps the user's own when a member is deleted, and finds copies
//! of recalled work before the consumer signs that none is left.

use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    fs::{self, File},
    io::{self, BufRead as _, BufReader, Read, Seek as _},
    path::{Path, PathBuf},
};

use attestry_proof::{hash::Hash, litter::Litter};
use attestry_verify::{
    digest::ContentHasher,
    release::{OPENINGS, SUBMISSIONS, read_whole},
};
use uuid::Uuid;
use walkdir::WalkDir;

use super::{
    inventory::{MemberFile, listed_files, summed_files},
    staging::Staging,
};
use crate::{
    directory::{Writer, lists::each_opening, remove_all, remove_empty_folders},
    download::repair::is_behind_link,
    scan::files::sha256_of,
};

/// The hashes and sizes of the copies that were found, until the copies are gone: the lists no longer have them. Verifiers
/// ignore a file of this name.
const FOUND_COPIES: &str = ".#attestry-copies";
const FOUND_COPIES_BYTES_MAX: usize = 256 << 20;
/// Folders that tools derive from the files beside them.
const CACHES: [&str; 4] = ["__pycache__", ".pytest_cache", ".mypy_cache", ".ruff_cache"];
/// The most bytes of one compressed archive that are searched.
const ARCHIVE_BYTES_MAX: u64 = 4 << 30;
/// The length of an ID.
const ID_BYTES: u64 = 36;

/// Stands for the size of a file of which only the hash is known.
const UNKNOWN_SIZE: u64 = u64::MAX;

/// Files by size and hash.
#[derive(Default)]
struct Contents(BTreeMap<u64, BTreeSet<String>>);

impl Contents {
    fn of(files: &[MemberFile]) -> Self {
        let mut contents = Self::default();
        for file in files {
            contents.add(file.size.unwrap_or(UNKNOWN_SIZE), file.sha256.clone());
        }
        contents
    }

    fn add(&mut self, size: u64, sha256: String) {
        // An empty file is a copy of nothing.
        if size > 0 {
            self.0.entry(size).or_default().insert(sha256);
        }
    }

    fn remove(&mut self, sha256: &str) {
        self.0.retain(|_, hashes| {
            hashes.remove(sha256);
            !hashes.is_empty()
        });
    }

    /// The hash of content that is one of these files. It is read only if its size may fit.
    fn find(&self, size: u64, hash: impl FnOnce() -> io::Result<Hash>) -> Option<Hash> {
        let may_fit = self.0.contains_key(&size)
            || self.0.contains_key(&UNKNOWN_SIZE)
            || size == UNKNOWN_SIZE && !self.0.is_empty();
        let found =
            may_fit.then(hash)?.ok().filter(|it| *it != ContentHasher::default().finish())?;
        let hex = found.to_hex();
        self.0.values().any(|hashes| hashes.contains(&hex)).then_some(found)
    }
}

/// The files below a folder. Links are not followed, but one to a file counts as that file.
pub(super) fn files_below(folder: &Path) -> impl Iterator<Item = (PathBuf, u64)> + use<> {
    WalkDir::new(folder).into_iter().flatten().filter_map(|entry| {
        let size = fs::metadata(entry.path()).ok().filter(fs::Metadata::is_file)?.len();
        Some((entry.into_path(), size))
    })
}

/// Moves the user's own files out of the staged members, so that only released files, edits of them and their exact copies
/// are deleted. Edits that an export has saved are deleted too.
pub(super) fn separate(
    writer: &Writer,
    staging: &Staging,
    staged: &[MemberFile],
) -> io::Result<()> {
    let roots = writer.saved().roots().clone();
    for folder in roots.iter().flat_map(|root| fs::read_dir(root).into_iter().flatten().flatten()) {
        let folder = folder.path();
        for file in staged.iter().filter(|it| !is_behind_link(&folder, &it.place)) {
            if folder.join(&file.place).is_file() {
                fs::remove_file(folder.join(&file.place))?;
            }
        }
    }
    let (listed, contents) =
        (HashSet::<_>::from_iter(staged.iter().map(|it| it.place.as_path())), Contents::of(staged));
    for submission in BTreeSet::from_iter(staged.iter().map(|it| it.submission)) {
        let folder = staging.path().join(SUBMISSIONS).join(submission.to_string());
        for (path, size) in Vec::from_iter(files_below(&folder)) {
            let name = path.strip_prefix(staging.path()).map_err(io::Error::other)?;
            let is_generated = name.iter().filter_map(|part| part.to_str()).any(is_generated);
            if !listed.contains(name)
                && !is_generated
                && contents.find(size, || sha256_of(&path)).is_none()
            {
                writer.saved().take(&path, name)?;
            }
        }
    }
    roots.iter().for_each(|root| remove_empty_folders(root));
    Ok(())
}

/// Whether a file or folder of this name has none of the user's work. An editor's files may have unsaved work.
fn is_generated(name: &str) -> bool {
    CACHES.contains(&name) || Litter::of(name).is_some_and(|it| it != Litter::Editor)
}

/// Looks for recalled work among the files that the release does not list, and among the saved ones.
struct Search {
    recalled: BTreeSet<String>,
    contents: Contents,
    found: Contents,
}

/// The files that are copies of recalled work, hold such a copy in an archive, have its row of `tasks.jsonl`, or lie in a
/// folder that is named after it. `staged` has the files of the members that this purge deletes.
pub(super) fn find_copies(
    writer: &Writer,
    recalled: &[Uuid],
    preserved: &HashSet<Uuid>,
    staged: &[MemberFile],
    staging: &Path,
) -> io::Result<Vec<PathBuf>> {
    let (directory, roots) =
        (fs::canonicalize(writer.directory())?, writer.saved().roots().clone());
    let (note, mut contents) = (directory.join(FOUND_COPIES), Contents::of(staged));
    let remembered = read_whole(&note, FOUND_COPIES_BYTES_MAX)
        .ok()
        .and_then(|it| serde_json::from_slice(&it).ok());
    for (size, hashes) in Contents(remembered.unwrap_or_default()).0 {
        contents.0.entry(size).or_default().extend(hashes);
    }
    let sought = HashSet::<String>::from_iter(contents.0.values().flatten().cloned());
    let (mut listed, mut known) =
        (HashSet::new(), HashSet::<Uuid>::from_iter(recalled.iter().copied()));
    let mut justified = HashSet::new();
    let mut keep = |file: MemberFile| {
        let path = directory.join(file.place);
        // Content that a usable member has too is not recalled. A preserved member justifies only its own file.
        if sought.contains(&file.sha256) {
            if preserved.contains(&file.submission) {
                justified.insert(path.clone());
            } else {
                contents.remove(&file.sha256);
            }
        }
        listed.insert(path);
    };
    each_opening(&directory.join(OPENINGS), |member, _| {
        known.insert(member.submission);
        listed_files(&directory, &member).for_each(&mut keep);
    })?;
    summed_files(&directory, |id| !known.contains(&id)).into_iter().for_each(keep);
    let recalled = recalled.iter().map(Uuid::to_string).collect();
    let (mut search, mut copies) =
        (Search { recalled, contents, found: Contents::default() }, Vec::new());
    for root in [&directory, &roots[0]] {
        for (path, size) in files_below(root)
            .filter(|(path, _)| !path.starts_with(staging) && !justified.contains(path))
        {
            let name = path.strip_prefix(root).map_err(io::Error::other)?;
            let is_copy = search.has_content(size, || sha256_of(&path))
                || !listed.contains(&path)
                    && (search.is_named(name) || search.is_within(&path).unwrap_or(false));
            copies.extend(is_copy.then_some(path));
        }
    }
    copies.sort_unstable();
    remember(&search.found, &note)?;
    Ok(copies)
}

fn remember(found: &Contents, note: &Path) -> io::Result<()> {
    if found.0.is_empty() {
        return remove_all(note);
    }
    attestry_client::write(note, &serde_json::to_vec(&found.0)?).map_err(io::Error::other)
}

impl Search {
    fn has_content(&mut self, size: u64, hash: impl FnOnce() -> io::Result<Hash>) -> bool {
        self.contents.find(size, hash).inspect(|hash| self.found.add(size, hash.to_hex())).is_some()
    }

    /// Whether a folder in the path begins with a recalled ID, as `<id> copy` does.
    fn is_named(&self, path: &Path) -> bool {
        let folders = path.parent().into_iter().flatten();
        let mut starts = folders.filter_map(|it| it.to_str()?.get(..ID_BYTES as usize));
        starts.any(|id| self.recalled.contains(id))
    }

    fn is_within(&mut self, path: &Path) -> io::Result<bool> {
        let mut file = BufReader::new(File::open(path)?);
        match file.fill_buf()? {
            [b'P', b'K', 3, 4, ..] => self.is_in_zip(file),
            [0x1f, 0x8b, ..] => {
                let unpacked = |file| flate2::read::GzDecoder::new(file).take(ARCHIVE_BYTES_MAX);
                Ok(self.is_in_tar(unpacked(file)).unwrap_or_else(|_| {
                    self.has_content(UNKNOWN_SIZE, || {
                        hash(unpacked(BufReader::new(File::open(path)?)))
                    })
                }))
            }
            head if head.get(257..262) == Some(b"ustar") => self.is_in_tar(file),
            [b'{' | b'[', ..] => self.has_task_row(file),
            _ => Ok(false),
        }
    }

    fn is_in_zip(&mut self, mut file: BufReader<File>) -> io::Result<bool> {
        file.rewind()?;
        let mut archive = zip::ZipArchive::new(file).map_err(io::Error::other)?;
        for number in 0..archive.len() {
            let Ok(entry) = archive.by_index(number) else { continue };
            let (name, size) =
                (String::from_utf8_lossy(entry.name_raw()).into_owned(), entry.size());
            if self.is_named(name.as_ref()) || self.has_content(size, || hash(entry.take(size))) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn is_in_tar(&mut self, file: impl Read) -> io::Result<bool> {
        for entry in tar::Archive::new(file).entries()? {
            let entry = entry?;
            if self.is_named(&entry.path()?) || self.has_content(entry.size(), || hash(entry)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether JSON has a recalled ID as the value of `task_id`, and a `prompt` among the members that follow.
    fn has_task_row(&self, mut file: BufReader<File>) -> io::Result<bool> {
        let (mut token, mut since_key, mut is_recalled) = (Vec::new(), u8::MAX, false);
        while file.by_ref().take(ID_BYTES + 1).read_until(b'"', &mut token)? > 0 {
            since_key = since_key.saturating_add(1);
            match token.strip_suffix(b"\"") {
                Some(b"task_id") => since_key = 0,
                Some(b"prompt") if is_recalled => return Ok(true),
                Some(value) if since_key == 2 => {
                    is_recalled = str::from_utf8(value).is_ok_and(|id| self.recalled.contains(id));
                }
                _ => {}
            }
            token.clear();
        }
        Ok(false)
    }
}

fn hash(mut content: impl Read) -> io::Result<Hash> {
    let (mut hasher, mut chunk) = (ContentHasher::default(), vec![0; 64 << 10]);
    loop {
        match content.read(&mut chunk)? {
            0 => return Ok(hasher.finish()),
            read => hasher.update(&chunk[..read]),
        }
    }
}
