//! Bringing the keys and file records of earlier releases up to date.

use std::collections::HashMap;

use attestry_proof::hash::Hash;
use attestry_store::{
    confidential::{PlainFile, Unconverted},
    files::ObjectId,
};

use super::{Vault, VaultError, keys::FileFacts, padding::padded, records::record_name};

/// Files, each with the new name and size of its record.
type Renamed = Vec<(PlainFile, Hash, u64)>;

impl Vault {
    /// Moves the keys that a key-encryption key wraps into the key tree. A damaged key stays, for `fsck` to report.
    #[doc(hidden)]
    pub async fn convert_keys(&self) -> Result<(), VaultError> {
        if let Some(tree) = self.inner.submission_keys.tree() {
            tree.adopt().await?;
        }
        Ok(())
    }

    /// Adds each file's digest and size to its key, and returns what the records of each subject are to become. That
    /// comes first, and can be repeated. Objects stay as they are, without padding. A file whose key does not open
    /// keeps its record.
    #[doc(hidden)]
    pub async fn convert_files(&self, page: &[Unconverted]) -> Result<Vec<Renamed>, VaultError> {
        let Some(tree) = self.inner.submission_keys.tree() else {
            return Ok(vec![Vec::new(); page.len()]);
        };
        loop {
            let (mut renamed, mut changes) = (Vec::new(), Vec::new());
            for Unconverted { id: subject, files, .. } in page {
                let mut names = Vec::new();
                let found = match files.is_empty() {
                    true => None,
                    false => usable(self.object_keys(*subject).await)?,
                };
                if let Some((old, wrappers)) = found {
                    let submission_key = self.existing_key(*subject).await?;
                    let files: HashMap<ObjectId, &PlainFile> =
                        files.iter().map(|file| (file.object, file)).collect();
                    let mut new = old.clone();
                    for row in &mut new {
                        let Some(&file) = files.get(&row.object) else { continue };
                        let Ok((mut key, under)) = wrappers.open(row) else { continue };
                        let facts = *key.file.get_or_insert(FileFacts {
                            sha256: file.sha256,
                            size: file.size,
                            unpadded_at: file.is_whole.then_some(file.pack_offset),
                        });
                        // Otherwise the record has its keyed name already.
                        if facts.sha256 == file.sha256 {
                            *row = self.wrap(&key, under, *subject, file.object)?;
                            let name = record_name(&submission_key, &file.sha256);
                            names.push((*file, name, padded(file.size)));
                        }
                    }
                    changes.push((*subject, old, new));
                }
                renamed.push(names);
            }
            if changes.is_empty() || tree.swap_object_keys(&changes).await? {
                return Ok(renamed);
            }
        }
    }
}

/// `None` for keys that are destroyed or damaged.
fn usable<T>(result: Result<T, VaultError>) -> Result<Option<T>, VaultError> {
    match result {
        Err(error) if error.is_transient() => Err(error),
        result => Ok(result.ok()),
    }
}
