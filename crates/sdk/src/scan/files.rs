//! The files to scan, named as in a manifest.

use std::{
    fs::File as OsFile,
    io::{self, BufRead as _, BufReader, Read, Seek, SeekFrom},
    path::{Path, PathBuf},
};

use attestry_client::failure::Failure;
use attestry_proof::hash::Hash;
use attestry_scrub::{File, Plan};
use attestry_verify::digest::ContentHasher;

use crate::{
    Meter,
    selection::{Entry, LeftOut, Selection, name_of},
};

const BUFFER_BYTES: usize = 256 << 10;

/// A file on this machine.
#[derive(Clone, Debug)]
pub struct InputFile {
    /// Where it is.
    pub path: PathBuf,
    /// Its name: relative, `/` between names, NFC.
    pub name: String,
    /// Its size when it was found.
    pub size: u64,
    /// What it points to, if it is a symbolic link.
    pub link: Option<String>,
}

impl From<Entry> for InputFile {
    fn from(Entry { path, relative, kind }: Entry) -> Self {
        let link = kind
            .is_symlink()
            .then(|| std::fs::read_link(&path).unwrap_or_default().to_string_lossy().into_owned());
        let size = if link.is_some() { 0 } else { path.metadata().map_or(0, |found| found.len()) };
        Self { name: name_of(Path::new(""), &relative), path, size, link }
    }
}

/// Finds every file at or below `paths`, links and ignored files too. A folder keeps its name.
fn find(paths: &[PathBuf]) -> Result<Vec<InputFile>, Failure> {
    let entries = Selection::with_ignored().walk(paths, None, &mut LeftOut::default())?;
    Ok(entries.into_iter().map(InputFile::from).collect())
}

/// Every file below a folder, with relative names.
pub fn files_below(folder: &Path) -> Result<Vec<InputFile>, Failure> {
    let mut found = find(&[folder.to_path_buf()])?;
    for one in &mut found {
        if let Some((_, name)) = one.name.split_once('/') {
            one.name = name.to_owned();
        }
    }
    Ok(found)
}

impl InputFile {
    /// A scanner input that opens the file lazily.
    #[must_use]
    pub fn open<'c>(&'c self, progress: &'c Meter) -> File<'c> {
        match &self.link {
            Some(target) => File::link(&self.name, target),
            None => File::opened_by(&self.name, || {
                // A pipe or a device would never end.
                if !std::fs::metadata(&self.path)?.is_file() {
                    return Err(io::ErrorKind::InvalidInput.into());
                }
                let file = OsFile::open(&self.path)?;
                Ok(MeteredReader { inner: BufReader::with_capacity(BUFFER_BYTES, file), progress })
            }),
        }
    }
}

/// Reports the bytes read.
struct MeteredReader<'p> {
    inner: BufReader<OsFile>,
    progress: &'p Meter,
}

impl Read for MeteredReader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.inner.read(buffer)?;
        self.progress.add(count as u64).map_err(io::Error::other)?;
        Ok(count)
    }
}

impl Seek for MeteredReader<'_> {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        self.inner.seek(to)
    }
}

/// The first bytes of a file; none if it cannot be read.
fn head(path: &Path) -> Vec<u8> {
    let mut head = Vec::new();
    if path.is_file() {
        let _unreadable =
            std::fs::File::open(path).and_then(|file| file.take(1024).read_to_end(&mut head));
    }
    head
}

/// Whether a file is an anonymization plan, which holds the original values.
pub fn is_plan(path: &Path) -> bool {
    Plan::is_plan(&head(path))
}

/// SHA-256 of a file of any length.
pub fn sha256_of(path: &Path) -> io::Result<Hash> {
    let mut hasher = ContentHasher::default();
    let mut file = BufReader::with_capacity(1 << 20, OsFile::open(path)?);
    loop {
        let bytes = file.fill_buf()?;
        if bytes.is_empty() {
            return Ok(hasher.finish());
        }
        hasher.update(bytes);
        let length = bytes.len();
        file.consume(length);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_keeps_its_name_and_links_are_not_followed() {
        let root = tempfile::tempdir().unwrap();
        let folder = root.path().join("work");
        std::fs::create_dir_all(folder.join(".git")).unwrap();
        std::fs::write(folder.join(".git/HEAD"), "ref: refs/heads/main\n").unwrap();
        #[cfg(unix)]
        std::os::unix::fs::symlink(".", folder.join("loop")).unwrap();
        let found = find(&[folder]).unwrap();
        let names: Vec<&str> = found.iter().map(|one| one.name.as_str()).collect();
        assert_eq!(names, ["work/.git/HEAD", "work/loop"]);
        assert_eq!(found[1].link.as_deref(), Some("."));
        assert!(find(&[root.path().join("nowhere")]).is_err());
    }
}
