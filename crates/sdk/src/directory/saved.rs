//! Keeps the edited, damaged and extra files that a writer has to move out of a release.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use attestry_platform::keys::file::create_private_directory;

use super::exists;

/// The suffix of the folder beside the release.
const SUFFIX: &str = ".saved";
/// The folder inside a release that is a mount point, or whose parent is read-only. Verifiers ignore it.
const INSIDE: &str = ".#attestry-saved";

pub(crate) struct Saved {
    /// Beside the release, and inside it.
    roots: [PathBuf; 2],
    /// This writer's numbered folder in each root.
    folders: [Option<PathBuf>; 2],
    paths: Vec<PathBuf>,
}

impl Saved {
    pub(super) fn new(directory: &Path) -> io::Result<Self> {
        let directory = fs::canonicalize(directory)?;
        let mut name = directory.file_name().unwrap_or_default().to_owned();
        name.push(SUFFIX);
        let roots = [directory.with_file_name(name), directory.join(INSIDE)];
        Ok(Self { roots, folders: [None, None], paths: Vec::new() })
    }

    /// The two places for saved files. Each has a numbered folder for every command that saved any.
    pub(crate) const fn roots(&self) -> &[PathBuf; 2] {
        &self.roots
    }

    /// Moves `from`, if it exists, to the relative path `name` in this writer's folder.
    pub(crate) fn take(&mut self, from: &Path, name: &Path) -> io::Result<()> {
        if !exists(from) {
            return Ok(());
        }
        let path = self.take_into(0, from, name).or_else(|_| self.take_into(1, from, name))?;
        self.paths.push(path);
        Ok(())
    }

    pub(super) fn take_paths(&mut self) -> Vec<PathBuf> {
        std::mem::take(&mut self.paths)
    }

    fn take_into(&mut self, root: usize, from: &Path, name: &Path) -> io::Result<PathBuf> {
        let is_free = |folder: &PathBuf| {
            let path = folder.join(name);
            !exists(&path)
                && path
                    .ancestors()
                    .skip(1)
                    .all(|it| !it.starts_with(folder) || !exists(it) || is_folder(it))
        };
        let folder =
            self.folders[root].clone().filter(is_free).unwrap_or_else(|| self.new_folder(root));
        let path = folder.join(name);
        let moved = create_private_directory(path.parent().unwrap_or(&folder))
            .and_then(|()| fs::rename(from, &path));
        moved.inspect_err(|_| super::remove_empty_folders(&self.roots[root]))?;
        self.folders[root] = Some(folder);
        Ok(path)
    }

    fn new_folder(&self, root: usize) -> PathBuf {
        let numbers = fs::read_dir(&self.roots[root]).into_iter().flatten().flatten();
        let last = numbers.filter_map(|it| it.file_name().to_str()?.parse::<u32>().ok()).max();
        self.roots[root].join((u64::from(last.unwrap_or(0)) + 1).to_string())
    }
}

/// Whether it is a folder, and not a link to one.
pub(crate) fn is_folder(path: &Path) -> bool {
    path.symlink_metadata().is_ok_and(|it| it.is_dir())
}
