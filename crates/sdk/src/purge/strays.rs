//! Files in and beside a release that are not part of it: keeps the user's own when a member is deleted, and finds copies
//! of recalled work before the consumer signs that none is left.

use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    fs::{self, File},
    io::{self, BufRead as _, BufReader, Read, Seek as _},
    path::{Path, PathBuf},
};

use attestry_proof::{hash::Hash, manifest::FileRecord, release::MemberOpenings};
use attestry_verify::{
    digest::ContentHasher,
    release::{OPENINGS, SUBMISSIONS, is_litter, place_in},
};
use uuid::Uuid;
use walkdir::WalkDir;

use super::staging::Staging;
use crate::{
    directory::{Writer, lists::each_opening, remove_all, remove_empty_folders},
    download::repair::is_behind_link,
    scan::files::sha256_of,
};

/// The hashes and sizes of the copies that were found, kept with the saved files until the copies are gone. The release
/// itself no longer has them.
const FOUND_COPIES: &str = "copies-of-recalled-files.json";
/// Folders that tools derive from the files beside them.
const DERIVED: [&str; 2] = [".git", "__pycache__"];
/// The most bytes of one compressed archive that are searched.
const ARCHIVE_BYTES_MAX: u64 = 4 << 30;
/// The length of an ID.
const ID_BYTES: u64 = 36;

/// Files by size and hash.
#[derive(Default)]
struct Contents(BTreeMap<u64, BTreeSet<String>>);

impl Contents {
    fn add(&mut self, size: u64, hash: Hash) {
        // An empty file is a copy of nothing.
        if size > 0 {
            self.0.entry(size).or_default().insert(hash.to_hex());
        }
    }

    /// The hash of content that is one of these files. It is read only if its size fits.
    fn find(&self, size: u64, hash: impl FnOnce() -> io::Result<Hash>) -> Option<Hash> {
        let hashes = self.0.get(&size)?;
        hash().ok().filter(|found| hashes.contains(&found.to_hex()))
    }
}

/// The files of a member, with their paths below `root`.
fn places<'a>(
    root: &'a Path,
    member: &'a MemberOpenings,
) -> impl Iterator<Item = (PathBuf, &'a FileRecord)> {
    [&member.request, &member.deliverable].into_iter().flat_map(move |side| {
        side.files().iter().map(move |file| {
            (place_in(root, member.submission, side.role(), &file.path).into(), file)
        })
    })
}

/// The files below a folder. Links are not followed, but one to a file counts as that file.
fn files_below(folder: &Path) -> impl Iterator<Item = (PathBuf, u64)> + use<> {
    WalkDir::new(folder).into_iter().flatten().filter_map(|entry| {
        let size = fs::metadata(entry.path()).ok().filter(fs::Metadata::is_file)?.len();
        Some((entry.into_path(), size))
    })
}

/// Moves the user's own files out of the staged members, so that only released files, edits of them and their copies are
/// deleted. Edits that an export has saved are deleted too.
pub(super) fn separate(
    writer: &Writer,
    staging: &Staging,
    staged: &[MemberOpenings],
) -> io::Result<()> {
    let roots = writer.saved().roots().clone();
    let saved = Vec::from_iter(
        roots.iter().flat_map(|root| fs::read_dir(root).into_iter().flatten().flatten()),
    );
    for member in staged {
        for folder in saved.iter().map(fs::DirEntry::path) {
            for (name, _) in
                places(&folder, member).filter(|(name, _)| !is_behind_link(&folder, name))
            {
                if folder.join(&name).is_file() {
                    fs::remove_file(folder.join(name))?;
                }
            }
        }
        let (mut listed, mut contents) = (HashSet::new(), Contents::default());
        for (name, file) in places(staging.path(), member) {
            listed.insert(name);
            contents.add(file.size, file.sha256);
        }
        let folder = staging.path().join(SUBMISSIONS).join(member.submission.to_string());
        for (path, size) in Vec::from_iter(files_below(&folder)) {
            let name = path.strip_prefix(staging.path()).map_err(io::Error::other)?;
            let is_derived =
                name.iter().any(|part| is_litter(part) || DERIVED.iter().any(|it| part == *it));
            if !listed.contains(name)
                && !is_derived
                && contents.find(size, || sha256_of(&path)).is_none()
            {
                writer.saved().take(&path, name)?;
            }
        }
    }
    roots.iter().for_each(|root| remove_empty_folders(root));
    Ok(())
}

/// Looks for recalled work among the files that the release does not list, and among the saved ones.
struct Search {
    recalled: BTreeSet<String>,
    contents: Contents,
    found: Contents,
}

/// The files that are copies of recalled work, hold such a copy in an archive, have its row of `tasks.jsonl`, or lie in a
/// folder that is named after it. `staged` has the file lists of the members that this purge deletes.
pub(super) fn find_copies(
    writer: &Writer,
    recalled: &[Uuid],
    staged: &[MemberOpenings],
    staging: &Path,
) -> io::Result<Vec<PathBuf>> {
    let (directory, roots) =
        (fs::canonicalize(writer.directory())?, writer.saved().roots().clone());
    let notes = roots.each_ref().map(|root| root.join(FOUND_COPIES));
    let mut contents = Contents(
        notes
            .iter()
            .find_map(|it| serde_json::from_slice(&fs::read(it).ok()?).ok())
            .unwrap_or_default(),
    );
    for (_, file) in staged.iter().flat_map(|member| places(&directory, member)) {
        contents.add(file.size, file.sha256);
    }
    let mut listed = HashSet::new();
    each_opening(&directory.join(OPENINGS), |member, _| {
        for (name, file) in places(&directory, &member) {
            listed.insert(directory.join(name));
            // Another member has the same content, so it is not recalled.
            if let Some(hashes) = contents.0.get_mut(&file.size) {
                hashes.remove(&file.sha256.to_hex());
            }
        }
    })?;
    contents.0.retain(|_, hashes| !hashes.is_empty());
    let recalled = recalled.iter().map(Uuid::to_string).collect();
    let (mut search, mut copies) =
        (Search { recalled, contents, found: Contents::default() }, Vec::new());
    for root in [&directory, &roots[0]] {
        for (path, size) in files_below(root).filter(|(path, _)| !path.starts_with(staging)) {
            let name = path.strip_prefix(root).map_err(io::Error::other)?;
            let is_copy = search.has_content(size, || sha256_of(&path))
                || !listed.contains(&path)
                    && (search.is_named(name) || search.is_within(&path).unwrap_or(false));
            copies.extend(is_copy.then_some(path));
        }
    }
    copies.sort_unstable();
    remember(&search.found, &notes)?;
    Ok(copies)
}

fn remember(found: &Contents, notes: &[PathBuf; 2]) -> io::Result<()> {
    if found.0.is_empty() {
        notes.iter().filter(|it| it.exists()).try_for_each(|it| remove_all(it))?;
        notes.iter().filter_map(|it| it.parent()).for_each(remove_empty_folders);
        return Ok(());
    }
    let bytes = serde_json::to_vec(&found.0)?;
    let write = |note: &Path| attestry_client::write(note, &bytes);
    write(&notes[0]).or_else(|_| write(&notes[1])).map_err(io::Error::other)
}

impl Search {
    fn has_content(&mut self, size: u64, hash: impl FnOnce() -> io::Result<Hash>) -> bool {
        self.contents.find(size, hash).inspect(|hash| self.found.add(size, *hash)).is_some()
    }

    /// Whether a folder in the path begins with a recalled ID, as `<id> copy` does.
    fn is_named(&self, path: &Path) -> bool {
        let folders = path.parent().into_iter().flatten();
        folders
            .filter_map(|it| it.to_str()?.get(..ID_BYTES as usize))
            .any(|id| self.recalled.contains(id))
    }

    fn is_within(&mut self, path: &Path) -> io::Result<bool> {
        let mut file = BufReader::new(File::open(path)?);
        match file.fill_buf()? {
            [b'P', b'K', 3, 4, ..] => self.is_in_zip(file),
            [0x1f, 0x8b, ..] => {
                self.is_in_tar(flate2::read::GzDecoder::new(file).take(ARCHIVE_BYTES_MAX))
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
