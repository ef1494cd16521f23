//! An output file that appears only once it is complete and checked, and never replaces another.

use std::{
    fs::File,
    io::{self, Write as _},
    path::Path,
};

use tempfile::NamedTempFile;

use super::output::Failure;

pub struct NewFile<'a> {
    path: &'a Path,
    temporary: NamedTempFile,
}

fn unusable(path: &Path, error: &io::Error) -> Failure {
    Failure::usage(format!("{}: {error}", path.display()))
}

impl<'a> NewFile<'a> {
    /// Creates a temporary file beside `path`, which only its owner can read.
    pub fn at(path: &'a Path) -> Result<Self, Failure> {
        if path.exists() {
            return Err(Failure::usage(format!(
                "{} already exists and will not be overwritten",
                path.display()
            )));
        }
        let folder = path
            .parent()
            .filter(|parent| !parent.as_os_str().is_empty())
            .unwrap_or_else(|| Path::new("."));
        let temporary = tempfile::Builder::new()
            .prefix(".attestry-")
            .tempfile_in(folder)
            .map_err(|error| unusable(path, &error))?;
        Ok(Self { path, temporary })
    }

    pub fn as_file(&self) -> &File {
        self.temporary.as_file()
    }

    pub fn temporary_path(&self) -> &Path {
        self.temporary.path()
    }

    pub fn write(&self, bytes: &[u8]) -> Result<(), Failure> {
        self.as_file().write_all(bytes).map_err(|error| unusable(self.path, &error))
    }

    /// Gives the file its name.
    pub fn keep(self) -> Result<(), Failure> {
        self.as_file().sync_all().map_err(|error| unusable(self.path, &error))?;
        self.temporary
            .persist_noclobber(self.path)
            .map(drop)
            .map_err(|error| unusable(self.path, &error.error))
    }
}
