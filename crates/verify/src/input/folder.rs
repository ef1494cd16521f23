//! An audit pack that was extracted to a folder. It is read like the archive, so it gets the same verdict.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::Path;

use attestry_proof::pack::{
    CUSTODY_CSV, CUSTODY_JSON, FILES, INDEX, LOAD_FILE, MAX_INDEX_BYTES, SIGNATURE, combined,
    production,
};
use unicode_normalization::UnicodeNormalization as _;

use super::pack::{Archive, Limits, PIECE_BYTES, is_combined_evidence, size_limit};
use crate::arguments::{InputError, PackFault};
use crate::release::is_litter;

/// Deeper than any path in a pack.
const DEPTH_MAX: usize = 128;

/// Whether a folder has any of the files that only packs have. If its index was deleted, it is still a pack, and fails.
pub(super) fn is_pack(folder: &Path) -> bool {
    let has = |name: &&str| folder.join(name).is_file();
    let has_index = || {
        let bytes = crate::release::read_whole(&folder.join(INDEX), MAX_INDEX_BYTES);
        bytes.is_ok_and(|it| attestry_proof::pack::PackIndex::is_one(&it))
    };
    [SIGNATURE, CUSTODY_JSON, CUSTODY_CSV, LOAD_FILE, combined::SIGNATURE].iter().any(has)
        || is_combined(folder)
        || (has(&INDEX) && has_index())
}

fn is_combined(folder: &Path) -> bool {
    let has = |name: &str| folder.join(name).is_file();
    !has(INDEX)
        && (has(combined::SIGNATURE)
            || (has(combined::TABLE)
                && (has(combined::INDEX) || folder.join(combined::MEMBERS).is_dir())))
}

/// Reads a pack, and adds the files that a desktop left in it to `litter`.
pub(super) fn read(
    folder: &Path,
    limits: &Limits,
    litter: &mut Vec<String>,
) -> Result<Archive, InputError> {
    let refuse = |fault| InputError::PackRefused { path: folder.to_owned(), fault };
    let mut names = Vec::new();
    list(folder, "", &mut names, litter, limits)?;
    let mut found = Archive { is_combined: is_combined(folder), ..Archive::default() };
    let (mut left, mut piece) = (limits.total, vec![0; PIECE_BYTES]);
    for name in names {
        let path = folder.join(&name);
        let failed = |source| InputError::Read { path: path.clone(), source };
        // A named pipe would be waited for.
        if !path.is_file() {
            return Err(failed(io::Error::other("not a regular file")));
        }
        // A Mac decomposes the accents in names.
        let (name, file) = (name.nfc().collect::<String>(), File::open(&path).map_err(failed)?);
        let size = file.metadata().map_err(failed)?.len();
        if name.starts_with(FILES)
            || production::is_content(&name)
            || (found.is_combined && !is_combined_evidence(&name))
        {
            found.hash(name, file.take(size), size, &mut piece).map_err(failed)?;
            continue;
        }
        let limit = left.min(size_limit(&name));
        if size > limit {
            return Err(refuse(PackFault::Total { limit }));
        }
        let mut bytes = Vec::new();
        file.take(size).read_to_end(&mut bytes).map_err(failed)?;
        left -= size;
        found.entries.push((name, bytes));
    }
    found.sorted().map_err(refuse)
}

/// Adds the relative paths of everything but folders.
fn list(
    root: &Path,
    prefix: &str,
    names: &mut Vec<String>,
    litter: &mut Vec<String>,
    limits: &Limits,
) -> Result<(), InputError> {
    let failed = |source| InputError::Read { path: root.join(prefix), source };
    for entry in fs::read_dir(root.join(prefix)).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        let name = format!("{prefix}{}", entry.file_name().to_string_lossy());
        if is_litter(&entry.file_name()) {
            litter.push(entry.path().display().to_string());
        } else if entry.file_type().map_err(failed)?.is_dir()
            && prefix.matches('/').count() < DEPTH_MAX
        {
            list(root, &format!("{name}/"), names, litter, limits)?;
        } else if names.len() == limits.entries {
            let fault = PackFault::Entries { found: limits.entries + 1, limit: limits.entries };
            return Err(InputError::PackRefused { path: root.to_owned(), fault });
        } else {
            names.push(name);
        }
    }
    Ok(())
}
