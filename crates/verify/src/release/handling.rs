//! What ordinary handling does to a release without changing its content: litter from desktops, the files of git and
//! of download tools, and links in place of files. Strict verification accepts none of it.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fs::{self, DirEntry, FileType};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use attestry_proof::litter::Litter;

/// Stops git from converting line ends. It is part of a release as long as it has [`GIT_ATTRIBUTES_TEXT`].
pub const GIT_ATTRIBUTES: &str = ".gitattributes";
/// What an export writes to [`GIT_ATTRIBUTES`].
pub const GIT_ATTRIBUTES_TEXT: &str =
    "# Converting line ends would change the released files.\n* -text\n";
pub(super) const GIT: &str = ".git";

/// What notebooks, linters, editors and network file systems leave in a release, in lower case; `*` stands for any text.
/// Nothing that a tool would execute belongs here, such as `__pycache__`, `.RData` or `.vscode`.
const TOOL_LEFTOVERS: [&str; 11] = [
    ".ipynb_checkpoints",
    ".virtual_documents",
    ".~*.ipynb",
    ".pytest_cache",
    ".mypy_cache",
    ".ruff_cache",
    ".rhistory",
    "*~",
    "#*#",
    ".nfs0*",
    ".fuse_hidden*",
];

fn is_tool_leftover(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    TOOL_LEFTOVERS.iter().any(|pattern| match pattern.split_once('*') {
        Some((start, end)) => name.strip_prefix(start).is_some_and(|rest| rest.ends_with(end)),
        None => name == *pattern,
    })
}

/// Whether desktops, editors or everyday tools create files or folders of this name.
#[must_use]
pub fn is_litter(name: &OsStr) -> bool {
    name.to_str().is_some_and(|name| Litter::of(name).is_some() || is_tool_leftover(name))
}

/// Whether git or a Hugging Face download left this at the top of a release.
pub(super) fn is_from_tool(entry: &DirEntry) -> bool {
    match entry.file_name().to_str() {
        Some(GIT) => true,
        Some(GIT_ATTRIBUTES | ".gitignore") => entry.path().is_file(),
        Some(".cache") => fs::read_dir(entry.path()).is_ok_and(|mut inside| {
            inside.all(|it| {
                it.is_ok_and(|it| it.file_name() == "huggingface" || is_litter(&it.file_name()))
            })
        }),
        _ => false,
    }
}

/// How strict a verification is, and what it has ignored.
#[derive(Debug, Default)]
pub(crate) struct Handling {
    pub(super) is_strict: bool,
    ignored: Mutex<BTreeSet<PathBuf>>,
}

impl Handling {
    pub(crate) fn new(is_strict: bool) -> Self {
        Self { is_strict, ignored: Mutex::default() }
    }

    /// Lists a path as ignored; `false` if nothing may be ignored.
    pub(super) fn ignore(&self, path: PathBuf) -> bool {
        if !self.is_strict {
            self.paths().insert(path);
        }
        !self.is_strict
    }

    pub(crate) fn ignore_litter(&self, entry: &DirEntry) -> bool {
        is_litter(&entry.file_name()) && self.ignore(entry.path())
    }

    pub(super) fn has_ignored(&self, path: &Path) -> bool {
        self.paths().contains(path)
    }

    /// What an entry counts as: a link to a regular file counts as that file. A link to a folder is never followed.
    pub(super) fn kind(&self, entry: &DirEntry) -> io::Result<FileType> {
        let kind = entry.file_type()?;
        if self.is_strict || !kind.is_symlink() {
            return Ok(kind);
        }
        let target = fs::metadata(entry.path()).ok().map(|it| it.file_type());
        Ok(target.filter(FileType::is_file).unwrap_or(kind))
    }

    /// The ignored paths, in order.
    pub(crate) fn ignored(&self) -> Vec<String> {
        self.paths().iter().map(|path| path.display().to_string()).collect()
    }

    fn paths(&self) -> MutexGuard<'_, BTreeSet<PathBuf>> {
        self.ignored.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
