//! Finding and hashing the files of one side of a submission.

use std::{
    fs::File,
    io::{self, Read as _},
    path::{Path, PathBuf},
    sync::atomic::{AtomicUsize, Ordering},
};

use attestry_client::failure::Failure;
use attestry_platform::entropy::Entropy;
use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Manifest, ManifestError, Role},
};
use attestry_verify::digest::ContentHasher;

use crate::{
    Meter,
    selection::{Entry, name_of, printable},
};

const READ_BYTES: usize = 1 << 20;

/// A file on this machine and its name in the manifest.
#[derive(Clone, Debug)]
pub struct LocalFile {
    /// Where it is.
    pub path: PathBuf,
    /// Its name in the manifest: relative, `/` between names, NFC.
    pub name: String,
    /// Its size when it was found.
    pub size: u64,
}

/// One side of a submission, hashed.
#[derive(Debug)]
pub struct Side {
    /// Its manifest.
    pub manifest: Manifest,
    /// Where each file is, by SHA-256, in the order of the manifest.
    pub sources: Vec<(Hash, PathBuf, u64)>,
}

/// The files that were selected, if a manifest can list all of them.
pub(super) fn listable(role: Role, entries: Vec<Entry>) -> Result<Vec<LocalFile>, Failure> {
    let mut files = Vec::with_capacity(entries.len());
    for Entry { path, relative, kind } in entries {
        let name = name_of(Path::new(""), &relative);
        if !kind.is_file() {
            return Err(Failure::usage(format!(
                "{} is a {}, but a manifest can list only regular files; replace it with the \
                 file itself, or leave it out with --exclude '{}'",
                path.display(),
                if kind.is_symlink() { "symbolic link" } else { "special file" },
                printable(&name)
            )));
        }
        if relative.to_str().is_none() {
            let path = path.display();
            return Err(Failure::usage(format!("{path}: the name is not UTF-8; rename it")));
        }
        let size = path.metadata().map_err(|error| unreadable(&path, &error))?.len();
        files.push(LocalFile { path, name, size });
    }
    // Names are checked here, before the files are scanned and hashed.
    let unhashed = |(at, file): (usize, &LocalFile)| {
        record(file, Hash::default(), Hash::of(&at.to_be_bytes()).0)
    };
    manifest(role, &files, files.iter().enumerate().map(unhashed).collect())?;
    Ok(files)
}

fn record(file: &LocalFile, sha256: Hash, salt: [u8; 32]) -> FileRecord {
    let media_type =
        mime_guess::from_path(&file.name).first_or_octet_stream().essence_str().to_owned();
    FileRecord { path: file.name.clone(), size: file.size, media_type, sha256, salt }
}

/// The manifest of the records of `files`; an error names paths instead of positions.
fn manifest(
    role: Role,
    files: &[LocalFile],
    records: Vec<FileRecord>,
) -> Result<Manifest, Failure> {
    const ADVICE: &str = "or leave it out with --exclude";
    let path = |at: usize| printable(&files[at].path.to_string_lossy());
    Manifest::new(role, records).map_err(|error| {
        let reason = match error {
            ManifestError::Record { index, source } => {
                format!("{}: {source}; rename it, {ADVICE}", path(index))
            }
            ManifestError::DuplicatePath { first, second }
                if files[first].path == files[second].path =>
            {
                format!("{} is given twice", path(first))
            }
            ManifestError::DuplicatePath { first, second } => format!(
                "{} and {} have the same name on a case-insensitive file system; rename one, \
                 {ADVICE}",
                path(first),
                path(second)
            ),
            ManifestError::FileIsDirectory { file, inside } => format!(
                "{} has the same name as a folder of {} on a case-insensitive file system; \
                 rename one, {ADVICE}",
                path(file),
                path(inside)
            ),
            other => other.to_string(),
        };
        Failure::usage(format!("the {} cannot be listed: {reason}", role.as_str()))
    })
}

/// Hashes the files on every core and makes the manifest.
pub fn hash(
    role: Role,
    files: &[LocalFile],
    entropy: &dyn Entropy,
    progress: &Meter,
) -> Result<Side, Failure> {
    let digests = hash_all(files, progress)?;
    let mut records = Vec::with_capacity(files.len());
    for (file, digest) in files.iter().zip(&digests) {
        let mut salt = [0; 32];
        entropy.fill(&mut salt);
        records.push(record(file, *digest, salt));
    }
    let manifest = manifest(role, files, records)?;
    let sources = files
        .iter()
        .zip(digests)
        .map(|(file, digest)| (digest, file.path.clone(), file.size))
        .collect();
    Ok(Side { manifest, sources })
}

/// One SHA-256 for each file, in the same order.
fn hash_all(files: &[LocalFile], progress: &Meter) -> Result<Vec<Hash>, Failure> {
    let next = AtomicUsize::new(0);
    // Each worker claims the next file, until none is left or one fails.
    let work = || {
        let mut buffer = vec![0; READ_BYTES];
        let mut hashed = Vec::new();
        loop {
            let at = next.fetch_add(1, Ordering::Relaxed);
            let Some(file) = files.get(at) else { return Ok(hashed) };
            match hash_one(file, &mut buffer, progress) {
                Ok(digest) => hashed.push((at, digest)),
                Err(failure) => {
                    next.store(files.len(), Ordering::Relaxed);
                    return Err(failure);
                }
            }
        }
    };
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let results: Vec<Result<Vec<(usize, Hash)>, Failure>> = std::thread::scope(|scope| {
        let workers: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
        let died = || Err(Failure::usage("hashing stopped unexpectedly"));
        workers.into_iter().map(|worker| worker.join().unwrap_or_else(|_| died())).collect()
    });
    let mut digests = vec![Hash::default(); files.len()];
    for result in results {
        for (at, digest) in result? {
            digests[at] = digest;
        }
    }
    Ok(digests)
}

fn hash_one(file: &LocalFile, buffer: &mut [u8], progress: &Meter) -> Result<Hash, Failure> {
    let mut source = File::open(&file.path).map_err(|error| unreadable(&file.path, &error))?;
    let mut hasher = ContentHasher::default();
    let mut total = 0;
    loop {
        let count = source.read(buffer).map_err(|error| unreadable(&file.path, &error))?;
        if count == 0 {
            break;
        }
        hasher.update(&buffer[..count]);
        total += count as u64;
        progress.add(count as u64)?;
    }
    if total != file.size {
        return Err(Failure::usage(format!(
            "{} changed while it was being read; try again",
            file.path.display()
        )));
    }
    Ok(hasher.finish())
}

fn unreadable(path: &Path, error: &io::Error) -> Failure {
    Failure::usage(format!("{}: {error}", path.display()))
}

#[cfg(test)]
mod tests {
    use attestry_platform::entropy::OsEntropy;

    use super::*;
    use crate::selection::{LeftOut, Selection};

    fn find(paths: &[PathBuf]) -> Result<Vec<LocalFile>, Failure> {
        listable(
            Role::Deliverable,
            Selection::default().walk(paths, None, &mut LeftOut::default())?,
        )
    }

    #[test]
    fn errors_name_invalid_manifest_paths() {
        for (names, said) in [
            (["notes.txt", "NOTES.txt"], ["/notes.txt", "/NOTES.txt"]),
            (["plan", "Plan/a.txt"], ["/plan ", "/Plan/a.txt"]),
            (["a.txt", "line\nbreak"], ["/line\\nbreak", "control character"]),
            (["a.txt", "back\\slash"], ["/back\\slash", "--exclude"]),
        ] {
            let root = tempfile::tempdir().unwrap();
            for path in names.map(|name| root.path().join(name)) {
                std::fs::create_dir_all(path.parent().unwrap()).unwrap();
                std::fs::write(path, "text").unwrap();
            }
            let refused = find(&[root.path().to_owned()]).unwrap_err().to_string();
            assert!(said.iter().all(|words| refused.contains(words)), "{refused}");
        }
    }

    #[test]
    fn a_directory_keeps_its_name_and_its_hidden_files() {
        let root = tempfile::tempdir().unwrap();
        let folder = root.path().join("repo");
        std::fs::create_dir_all(folder.join(".git")).unwrap();
        std::fs::write(folder.join(".git/HEAD"), "ref: refs/heads/main\n").unwrap();
        std::fs::write(folder.join("main.rs"), "fn main() {}\n").unwrap();
        let files = find(&[folder]).unwrap();
        let names: Vec<&str> = files.iter().map(|file| file.name.as_str()).collect();
        assert_eq!(names, ["repo/.git/HEAD", "repo/main.rs"]);
        let side = hash(
            Role::Deliverable,
            &files,
            &OsEntropy,
            &crate::Progress::default().start(crate::Stage::Hashing, None),
        )
        .unwrap();
        assert_eq!(side.manifest.count(), 2);
        assert_eq!(side.sources[1].0, Hash::of(b"fn main() {}\n"));
    }

    #[cfg(unix)]
    #[test]
    fn a_symbolic_link_and_an_empty_folder_are_refused() {
        let root = tempfile::tempdir().unwrap();
        assert!(find(&[root.path().to_path_buf()]).is_err());
        std::os::unix::fs::symlink("/etc/hostname", root.path().join("link")).unwrap();
        let refused = find(&[root.path().to_path_buf()]).unwrap_err().to_string();
        assert!(refused.contains("symbolic link"), "{refused}");
    }
}
