//! The files of one member on disk against the lists that the release commits to.

use std::borrow::Cow;
use std::collections::HashMap;
use std::fs::{self, File, Metadata};
use std::io;
use std::path::Path;
use std::time::SystemTime;

use attestry_proof::hash::Hash;
use attestry_proof::manifest::{FileRecord, Manifest};
use unicode_normalization::UnicodeNormalization as _;

use super::finding::FileFault;
use super::handling::{GIT, Handling, is_litter};
use super::inode::Inode;
use super::lines::read_up_to;
use super::stored::encoded;
use crate::digest::ContentHasher;

/// Bytes read at once: most files are one read, and what was read is still near the processor when it is hashed.
const CHUNK_BYTES: usize = 1 << 17;
/// Deepest directory; paths of a manifest cannot be deeper.
const DEPTH_MAX: usize = 2048;

/// What files are read into. It begins at a page of memory, as the system's copy of a file does: into anything a few
/// bytes behind that, some processors (AMD Zen 3) copy five times as slowly.
#[repr(align(4096))]
pub(super) struct Buffer(pub(super) [u8; CHUNK_BYTES]);

impl Buffer {
    pub(super) fn new() -> Box<Self> {
        Box::new(Self([0; CHUNK_BYTES]))
    }
}

/// A name and what is wrong with what goes by it.
pub(super) type Wrong = (String, FileFault);

/// Names below a directory, and what each is.
#[derive(Default)]
struct Names {
    files: HashMap<String, Kind>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    File,
    Link,
    Other,
}

/// Compares names: answers with the listed files that are there, and with what is wrong.
pub(super) fn names<'m>(
    directory: &Path,
    manifest: &'m Manifest,
    handling: &Handling,
) -> (Vec<&'m FileRecord>, Vec<Wrong>) {
    let (mut there, mut wrong) = (Vec::with_capacity(manifest.files().len()), Vec::new());
    let mut names = Names::default();
    if let Err(error) = names.collect(directory, "", 0, handling) {
        wrong.push((String::new(), FileFault::Unreadable(error)));
    }
    let (mut missing, mut has_repository) = (Vec::new(), false);
    for file in manifest.files() {
        let mut name = encoded(&file.path);
        if name != file.path
            && !names.files.contains_key(&*name)
            && names.files.contains_key(&file.path)
        {
            has_repository |= file.path.split('/').any(|part| part == GIT);
            name = file.path.as_str().into();
        }
        match names.files.remove(&*name) {
            Some(Kind::File) => there.push(file),
            Some(Kind::Link) => wrong.push((name.into_owned(), FileFault::SymbolicLink)),
            Some(Kind::Other) => wrong.push((name.into_owned(), FileFault::Special)),
            None => missing.push((file, name)),
        }
    }
    if !handling.is_strict && missing.iter().any(|(_, path)| !path.is_ascii()) {
        there.extend(names.take_other_forms(&mut missing));
    }
    if !missing.is_empty() {
        let mut folded: HashMap<String, String> =
            names.files.keys().map(|name| (fold(name), name.clone())).collect();
        for (_, path) in missing {
            let Some(found) = folded.remove(&fold(&path)) else {
                wrong.push((path.into_owned(), FileFault::Missing));
                continue;
            };
            names.files.remove(&found);
            let fault = match found.nfc().eq(path.chars()) {
                true => FileFault::NotNormalized,
                false => FileFault::Capitals { found },
            };
            wrong.push((path.into_owned(), fault));
        }
    }
    let mut extra: Vec<String> = names.files.into_keys().collect();
    extra.retain(|name| {
        let index = || is_git_index(&directory.join(name)).then_some(name.as_str());
        let litter = litter_in(name, has_repository).or_else(index);
        !litter.is_some_and(|litter| handling.ignore(directory.join(litter)))
    });
    extra.sort_unstable();
    wrong.extend(extra.into_iter().map(|name| (name, FileFault::Extra)));
    (there, wrong)
}

/// The start of an unlisted path that is litter. A `.git` folder is litter unless a released one is stored under that name.
fn litter_in(path: &str, has_repository: bool) -> Option<&str> {
    let mut end = 0;
    for name in path.split('/') {
        end += name.len();
        if is_litter(name.as_ref()) || (name == GIT && !has_repository) {
            return Some(&path[..end]);
        }
        end += 1;
    }
    None
}

/// Whether a file is the index of a repository, which `git status` rewrites.
pub(super) fn is_git_index(path: &Path) -> bool {
    path.ends_with(".git/index") && read_up_to(path, 4).is_ok_and(|head| head.starts_with(b"DIRC"))
}

/// Maps names that differ in capitals or normalisation only to one text.
fn fold(name: &str) -> String {
    name.to_uppercase().to_lowercase().nfc().collect()
}

impl Names {
    /// Takes the missing files that are here under exactly one name in another Unicode form, as a Mac writes them.
    fn take_other_forms<'m>(
        &mut self,
        missing: &mut Vec<(&'m FileRecord, Cow<'m, str>)>,
    ) -> Vec<&'m FileRecord> {
        let mut forms: HashMap<String, Vec<String>> = HashMap::new();
        for name in self.files.keys() {
            forms.entry(name.nfc().collect()).or_default().push(name.clone());
        }
        let found =
            missing.extract_if(.., |(_, path)| match forms.get(&**path).map(Vec::as_slice) {
                Some([name]) if self.files.get(name) == Some(&Kind::File) => {
                    self.files.remove(name).is_some()
                }
                _ => false,
            });
        found.map(|(file, _)| file).collect()
    }

    fn collect(
        &mut self,
        directory: &Path,
        prefix: &str,
        depth: usize,
        handling: &Handling,
    ) -> io::Result<()> {
        let entries = match fs::read_dir(directory) {
            // Then its files are missing, which is said of each.
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            entries => entries?,
        };
        for entry in entries {
            let entry = entry?;
            let (name, kind) = (entry.file_name(), handling.kind(&entry)?);
            // A name that is no text has a replacement character, and is listed nowhere.
            let name = format!("{prefix}{}", name.to_string_lossy());
            let kind = match kind {
                kind if kind.is_dir() && depth < DEPTH_MAX => {
                    // Listed files in a folder that cannot be read are reported as missing.
                    match self.collect(&entry.path(), &format!("{name}/"), depth + 1, handling) {
                        Ok(()) => continue,
                        Err(_) => Kind::Other,
                    }
                }
                kind if kind.is_symlink() => Kind::Link,
                kind if kind.is_file() && entry.file_name().to_str().is_some() => Kind::File,
                _ => Kind::Other,
            };
            self.files.insert(name, kind);
        }
        Ok(())
    }
}

/// Reads a file once and holds it against its record; answers with its length.
pub(super) fn content(
    path: &Path,
    record: &FileRecord,
    is_strict: bool,
    buffer: &mut [u8],
) -> Result<u64, FileFault> {
    let mut file = File::open(path).map_err(FileFault::Unreadable)?;
    let before = file.metadata().map_err(FileFault::Unreadable)?;
    if let Some(Inode { links, .. }) = Inode::of(&before).filter(|it| is_strict && it.links > 1) {
        return Err(FileFault::HardLink { links });
    }
    let (found, required) = (before.len(), record.size);
    if found != required {
        return Err(FileFault::Size { found, required });
    }
    let (digest, length) = hash(&mut file, required, buffer).map_err(FileFault::Unreadable)?;
    // One read saw the whole file with the right content, so there was no time for it to change.
    if required < buffer.len() as u64 && digest == record.sha256 && length == required {
        return Ok(length);
    }
    let after = file.metadata().map_err(FileFault::Unreadable)?;
    if length != required || stamp(&before) != stamp(&after) {
        return Err(FileFault::Unsteady);
    }
    match digest == record.sha256 {
        true => Ok(length),
        false => Err(FileFault::Content { found: digest, required: record.sha256 }),
    }
}

/// Reads as much as there was: what came since shows in the file's times.
pub(super) fn hash(
    file: &mut impl io::Read,
    size: u64,
    buffer: &mut [u8],
) -> io::Result<(Hash, u64)> {
    let (mut hasher, mut length) = (ContentHasher::default(), 0);
    while length < size {
        match file.read(buffer) {
            Ok(0) => break,
            Ok(read) => {
                hasher.update(&buffer[..read]);
                length += read as u64;
            }
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    Ok((hasher.finish(), length))
}

/// What changes when somebody writes.
fn stamp(metadata: &Metadata) -> (u64, Option<SystemTime>, Option<Inode>) {
    (metadata.len(), metadata.modified().ok(), Inode::of(metadata))
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::os::unix::fs::FileExt as _;
    use std::sync::atomic::{AtomicBool, Ordering};
    use std::thread;

    use super::*;

    #[test]
    fn nothing_is_said_about_a_file_that_somebody_writes_to() {
        let directory = tempfile::tempdir().unwrap();
        let (path, bytes) = (directory.path().join("work.txt"), vec![7_u8; 1 << 16]);
        fs::write(&path, &bytes).unwrap();
        let record = FileRecord {
            path: "work.txt".to_owned(),
            size: bytes.len() as u64,
            media_type: "text/plain".to_owned(),
            sha256: Hash::of(&bytes),
            salt: [7; 32],
        };
        // A byte at a time, so that there is time to write.
        let mut byte = [0_u8];
        assert!(content(&path, &record, false, &mut byte).is_ok());
        let is_noticed = AtomicBool::new(false);
        thread::scope(|scope| {
            scope.spawn(|| {
                let file = File::options().write(true).open(&path).unwrap();
                while !is_noticed.load(Ordering::Relaxed) {
                    // The same content: its times alone tell.
                    file.write_all_at(&bytes, 0).unwrap();
                }
            });
            let mut looks = (0..100).map(|_| content(&path, &record, false, &mut byte));
            let found = looks.any(|found| matches!(found, Err(FileFault::Unsteady)));
            is_noticed.store(true, Ordering::Relaxed);
            assert!(found);
        });
    }
}
