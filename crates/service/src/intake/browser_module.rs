//! The WebAssembly build of the anonymizer, which the submit page runs on the contractor's device.

use std::{
    io,
    path::{Path, PathBuf},
};

use attestry_proof::hash::Hash;
use attestry_scrub::browser::INTERFACE;
use bytes::Bytes;

const WASM: &str = "anonymizer.wasm";
const SCRIPT: &str = "anonymizer.js";

/// The two files that `.ci/browser-module` builds.
pub struct BrowserModule {
    /// The module itself.
    pub wasm: ModuleFile,
    /// The worker that runs it.
    pub script: ModuleFile,
}

/// One of them.
pub struct ModuleFile {
    /// Its content.
    pub bytes: Bytes,
    /// The hash that it is served under.
    pub sha256: Hash,
    /// Its compressed form, if the folder has one.
    pub brotli: Option<Bytes>,
}

/// Why a folder has no usable module.
#[derive(Debug, thiserror::Error)]
pub enum ModuleError {
    /// A file cannot be read.
    #[error("{0}: {1}; build the browser module with .ci/browser-module")]
    Unreadable(PathBuf, io::Error),
    /// It is of another release, or no module.
    #[error(
        "{0} is not the browser module of this release; build it again with .ci/browser-module"
    )]
    Mismatch(PathBuf),
}

impl BrowserModule {
    /// The folder `browser` beside this program, as in the release archive, or one level up, as in a build directory.
    #[must_use]
    pub fn default_folder() -> Option<PathBuf> {
        let beside = attestry_connectors::names::layout::program_folder()?;
        let mut folders = beside.ancestors().take(2).map(|it| it.join("browser"));
        folders.find(|folder| folder.join(WASM).exists())
    }

    /// # Errors
    /// [`ModuleError`].
    pub fn read(folder: &Path) -> Result<Self, ModuleError> {
        let read = |name: &str| {
            let path = folder.join(name);
            let brotli = std::fs::read(path.with_added_extension("br")).ok().map(Bytes::from);
            let bytes =
                std::fs::read(&path).map_err(|error| ModuleError::Unreadable(path, error))?;
            Ok(ModuleFile { sha256: Hash::of(&bytes), bytes: bytes.into(), brotli })
        };
        let wasm = read(WASM)?;
        if !wasm.bytes.starts_with(b"\0asm")
            || memchr::memmem::find(&wasm.bytes, INTERFACE.as_bytes()).is_none()
        {
            return Err(ModuleError::Mismatch(folder.join(WASM)));
        }
        Ok(Self { wasm, script: read(SCRIPT)? })
    }
}
