//! A release in a ZIP archive. It is extracted to a private temporary folder and verified like any other directory.

use std::fs::{self, File};
use std::hash::{BuildHasher as _, RandomState};
use std::io::{self, BufReader, Read as _};
use std::path::{Path, PathBuf};

use zip::ZipArchive;

use super::pack::has_index;
use crate::arguments::InputError;
use crate::release::stored::{encoded, is_refused_by_windows};
use crate::release::{Handling, MEMBERS, ReleaseFolder};
use crate::report::Report;

/// How many times its own size an archive may take on disk, once that is beyond [`FREE_BYTES`].
const RATIO_MAX: u64 = 100;
const FREE_BYTES: u64 = 256 << 20;

type Archive = ZipArchive<BufReader<File>>;

/// The extracted copy, which is deleted when this is dropped.
pub(crate) struct Unzipped {
    archive: PathBuf,
    folder: PathBuf,
}

impl Unzipped {
    /// Extracts a file if it is an archive with a release in it.
    pub(crate) fn of(path: &Path) -> Result<Option<Self>, InputError> {
        let Some(archive) = open(path) else { return Ok(None) };
        let failed = |source| InputError::Read { path: path.to_owned(), source };
        let unzipped = Self { archive: path.to_owned(), folder: private_folder().map_err(failed)? };
        let size = fs::metadata(path).map_err(failed)?.len();
        let limit = FREE_BYTES.max(size.saturating_mul(RATIO_MAX));
        extract(archive, &unzipped.folder, limit).map_err(failed)?;
        Ok(Some(unzipped))
    }

    /// The directory to verify. With anything but litter beside the release, it is a folder above it, which fails.
    pub(crate) fn directory(&self, handling: &Handling) -> PathBuf {
        let mut directory = self.folder.clone();
        while ReleaseFolder::at(&directory).is_none() {
            let entries = fs::read_dir(&directory).into_iter().flatten().flatten();
            let mut entries = entries.filter(|entry| !handling.ignore_litter(entry));
            match (entries.next(), entries.next()) {
                (Some(only), None) if only.path().is_dir() => directory = only.path(),
                _ => break,
            }
        }
        directory
    }

    /// Names files by the archive instead of the temporary folder.
    pub(crate) fn rename_in(&self, report: &mut Report) {
        let names = (report.statements.iter_mut().map(|it| &mut it.file))
            .chain(report.checkpoints.iter_mut().filter_map(|it| it.file.as_mut()))
            .chain(report.releases.iter_mut().map(|it| &mut it.directory))
            .chain(report.release_facts.iter_mut().map(|it| &mut it.directory))
            .chain(report.unmatched.iter_mut().map(|it| &mut it.file))
            .chain(&mut report.lost_entries)
            .chain(&mut report.ignored);
        for name in names {
            if let Ok(inner) = Path::new(name.as_str()).strip_prefix(&self.folder) {
                let path: PathBuf = self.archive.components().chain(inner.components()).collect();
                *name = path.display().to_string();
            }
        }
    }
}

impl Drop for Unzipped {
    fn drop(&mut self) {
        let _nothing_more_to_do = fs::remove_dir_all(&self.folder);
    }
}

fn open(path: &Path) -> Option<Archive> {
    // Opening a named pipe would block, and an archive can be found at the end of any large file.
    let mut file = path.is_file().then(|| File::open(path).ok()).flatten()?;
    let mut magic = [0; 2];
    file.read_exact(&mut magic).ok().filter(|()| magic == *b"PK")?;
    let mut archive = ZipArchive::new(BufReader::new(File::open(path).ok()?)).ok()?;
    let is_list = |name: &str| name.rsplit(['/', '\\']).next() == Some(MEMBERS);
    let has_list = !has_index(path)
        && (0..archive.len()).any(|number| {
            archive
                .by_index(number)
                .is_ok_and(|it| is_list(&String::from_utf8_lossy(it.name_raw())))
        });
    has_list.then_some(archive)
}

fn private_folder() -> io::Result<PathBuf> {
    let name = format!("attestry-verify-{:016x}", RandomState::new().hash_one(std::process::id()));
    let (folder, mut builder) = (std::env::temp_dir().join(name), fs::DirBuilder::new());
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.recursive(false).create(&folder).map(|()| folder)
}

/// Writes regular files only: a link becomes a file that holds its target, which then differs from the release.
fn extract(mut archive: Archive, folder: &Path, limit: u64) -> io::Result<()> {
    if archive.has_duplicate_names()
        || archive.has_overlapping_entries().map_err(io::Error::other)?
    {
        return Err(io::Error::other("the archive has duplicate or overlapping entries"));
    }
    let mut left = limit;
    for number in 0..archive.len() {
        let entry = archive.by_index(number).map_err(io::Error::other)?;
        let name = String::from_utf8_lossy(entry.name_raw()).replace('\\', "/");
        if name.ends_with('/') {
            continue;
        }
        let outside = || io::Error::other(format!("the entry {name:?} leads out of the archive"));
        let path = place(folder, &name).ok_or_else(outside)?;
        fs::create_dir_all(path.parent().unwrap_or(folder))?;
        let written =
            io::copy(&mut entry.take(left.saturating_add(1)), &mut File::create_new(path)?)?;
        left = left.checked_sub(written).ok_or_else(|| {
            io::Error::other(format!("it expands to more than {limit} bytes; extract it yourself"))
        })?;
    }
    Ok(())
}

/// Where an entry goes; `None` unless that is within the folder.
fn place(folder: &Path, name: &str) -> Option<PathBuf> {
    name.split('/').filter(|part| *part != ".").try_fold(folder.to_owned(), |path, part| match part
    {
        "" | ".." => None,
        _ if cfg!(windows) && is_refused_by_windows(part) => {
            Some(encoded(part)).filter(|it| !is_refused_by_windows(it)).map(|it| path.join(&*it))
        }
        _ => Some(path.join(part)),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_entry_leaves_the_folder() {
        let folder = Path::new("folder");
        assert_eq!(place(folder, "./a/b"), Some(folder.join("a").join("b")));
        for name in ["/a", "../a", "a/../../b", "a//b", ""] {
            assert_eq!(place(folder, name), None, "{name}");
        }
    }
}
