//! Destroying keys and what they sealed. Each step can be repeated after a crash.
//!
//! When it may be done, and what must be on record before, is decided elsewhere.

use std::collections::{BTreeSet, HashMap, HashSet};

use attestry_proof::hash::Hash;
use attestry_store::{
    files::Deletion,
    keyring::{Epoch, SubmissionKeyState},
    sets::{in_sets, try_in_sets},
};
use futures_util::StreamExt as _;
use uuid::Uuid;

use super::{KeysError, StoredPart, Vault, VaultError};

/// Objects asked about at a time.
const OBJECTS_PER_QUESTION: usize = 65_536;
/// Submissions whose objects are deleted at the same time, and whose records go in one transaction: others write between
/// those.
const SUBJECTS_AT_ONCE: usize = 512;

impl Vault {
    /// Destroys the submission's key and with it every payload, file and object key under it; then
    /// deletes the sealed objects and the records. The submission never gets a key again.
    ///
    /// Old copies of the keyring stay readable until [`Vault::rotate_keys`] has run.
    ///
    /// # Errors
    /// See [`VaultError`]. The key is destroyed first: after any error nothing new can be read.
    pub async fn erase_submission(&self, subject: Uuid) -> Result<(), VaultError> {
        match self.erase_submissions(&[subject]).await?.pop() {
            Some((_, error)) => Err(error),
            None => Ok(()),
        }
    }

    /// As [`Vault::erase_submission`], for many: their keys go first. Answers with those
    /// of which something is left, which keep the others from nothing.
    ///
    /// # Errors
    /// See [`VaultError`]; what was destroyed is not known then, and it can be repeated.
    pub async fn erase_submissions(
        &self,
        subjects: &[Uuid],
    ) -> Result<Vec<(Uuid, VaultError)>, VaultError> {
        self.inner.submission_keys.destroy(subjects).await?;
        // What is recorded from here on is deleted by its sender; what was recorded before is found below.
        let mut left = Vec::new();
        for some in subjects.chunks(SUBJECTS_AT_ONCE) {
            let deleted = in_sets(some.iter().map(|subject| self.delete_objects(*subject))).await;
            let mut gone = Vec::with_capacity(some.len());
            for (subject, deleted) in some.iter().zip(deleted) {
                match deleted {
                    Ok(()) => gone.push(*subject),
                    Err(error) => left.push((*subject, error)),
                }
            }
            // Records last: they are the list of what is still to be deleted.
            self.files().forget_subjects(&gone).await?;
        }
        Ok(left)
    }

    async fn delete_objects(&self, subject: Uuid) -> Result<(), VaultError> {
        for object in self.files().objects_of(subject).await? {
            self.objects().delete(object).await?;
        }
        Ok(())
    }

    /// Which of these submissions are not destroyed: their key is there, or is not known to be gone,
    /// or something of their content is on record.
    ///
    /// # Errors
    /// See [`VaultError`].
    pub async fn not_destroyed(&self, subjects: &[Uuid]) -> Result<Vec<Uuid>, VaultError> {
        let states = self.keyring().submission_keys(subjects).await?;
        let destroyed: HashSet<Uuid> = states
            .into_iter()
            .filter(|state| matches!(state, SubmissionKeyState::Destroyed { .. }))
            .map(|state| state.subject())
            .collect();
        let objects = try_in_sets(subjects.iter().map(|it| self.files().objects_of(*it))).await?;
        let left = subjects
            .iter()
            .zip(objects)
            .filter(|(it, objects)| !destroyed.contains(it) || !objects.is_empty());
        Ok(left.map(|(subject, _)| *subject).collect())
    }

    /// SHA-256 of every stored file of a submission, and how many sealed objects hold its content.
    ///
    /// # Errors
    /// [`VaultError::Files`].
    pub async fn content_of(&self, subject: Uuid) -> Result<(Vec<Hash>, u64), VaultError> {
        let names = self.files().digests_of(subject).await?;
        let mut files = self.digests_named(subject, &names).await?;
        files.sort_unstable();
        let objects = self.files().objects_of(subject).await?.len();
        Ok((files, objects as u64))
    }

    /// The sizes that a submission's keys record. A file of an earlier release, or one with several keys, is left out.
    ///
    /// # Errors
    /// If the keyring fails.
    #[doc(hidden)]
    pub async fn known_sizes(&self, subject: Uuid) -> Result<HashMap<Hash, u64>, VaultError> {
        if self.live_key(subject).await?.is_none() {
            return Ok(HashMap::new());
        }
        let mut sizes = HashMap::new();
        for file in self.described_files(subject).await? {
            sizes.entry(file.sha256).and_modify(|it| *it = None).or_insert(Some(file.size));
        }
        Ok(sizes.into_iter().filter_map(|(file, size)| Some((file, size?))).collect())
    }

    /// Destroys single files of a submission; unknown ones are no error. A file inside a pack leaves
    /// bytes that no key opens, until the pack is deleted with its last file.
    ///
    /// # Errors
    /// See [`VaultError`]; one file that cannot be deleted keeps the others from nothing.
    pub async fn erase_files(&self, subject: Uuid, files: &[Hash]) -> Result<(), VaultError> {
        let (mut stored, mut failed) = (Vec::new(), None);
        for sha256 in files {
            // One that is still arriving never comes to its end.
            if let Some((_, upload)) = self.recorded_upload(subject, *sha256).await? {
                failed = failed.or(self.discard(upload.object).await.err());
            }
            if let Some((name, file)) = self.recorded_file(subject, *sha256).await? {
                stored.push(Deletion { subject, object: file.object, sha256: name });
            }
        }
        if !stored.is_empty() {
            self.files().begin_deletions(&stored).await?;
        }
        let deleted = self.delete_files(subject, stored).await;
        failed.map_or(deleted, Err)
    }

    /// Finishes the deletions of single files that a crash or a failure interrupted.
    ///
    /// # Errors
    /// See [`VaultError`]; a file that cannot be deleted does not stop the others.
    #[doc(hidden)]
    pub async fn finish_deletions(&self) -> Result<(), VaultError> {
        let begun = self.files().deletions(None).await?;
        let mut failed = None;
        for subject in BTreeSet::from_iter(begun.iter().map(|file| file.subject)) {
            failed = failed.or(self.delete_files(subject, Vec::new()).await.err());
        }
        failed.map_or(Ok(()), Err)
    }

    /// Destroys the keys and objects of these files, and of the submission's other files whose deletion has begun.
    async fn delete_files(&self, subject: Uuid, files: Vec<Deletion>) -> Result<(), VaultError> {
        let mut files = BTreeSet::from_iter(files);
        files.extend(self.files().deletions(Some(subject)).await?);
        self.destroy_object_keys(subject, &files.iter().map(|file| file.object).collect()).await?;
        let mut failed = None;
        for file in files {
            let deleted = async {
                self.objects().delete(file.object).await?;
                Ok(self.files().end_deletion(file).await?)
            };
            failed = failed.or(deleted.await.err());
        }
        failed.map_or(Ok(()), Err)
    }

    /// Destroys those object keys of these submissions that no record needs, as an old copy of the keyring
    /// brings them back after their files were erased. Only while nothing is being stored: a key comes
    /// before its record.
    ///
    /// # Errors
    /// See [`VaultError`].
    pub async fn destroy_unrecorded_keys(&self, subjects: &[Uuid]) -> Result<(), VaultError> {
        let mut objects = Vec::new();
        for subject in subjects {
            let keys = self.keyring().object_keys_of(*subject).await?;
            objects.extend(keys.into_iter().map(|key| key.object));
        }
        let mut unrecorded = HashSet::new();
        for some in objects.chunks(OBJECTS_PER_QUESTION) {
            unrecorded.extend(self.files().unrecorded(some).await?);
        }
        for subject in subjects {
            self.destroy_object_keys(*subject, &unrecorded).await?;
        }
        Ok(())
    }

    /// Deletes what lies in the object store and no record names, as an old copy of it brings it back
    /// after its records are gone; answers with how many objects that were. Only while nothing is
    /// being stored: what is written comes before its record.
    ///
    /// # Errors
    /// See [`VaultError`].
    pub async fn delete_unrecorded(&self) -> Result<u64, VaultError> {
        let mut deleted = 0;
        let mut listed = self.stored_parts().chunks(OBJECTS_PER_QUESTION);
        while let Some(parts) = listed.next().await {
            let mut objects = Vec::with_capacity(parts.len());
            for part in parts {
                match part.map_err(VaultError::Listing)? {
                    StoredPart::Part { object, .. } => objects.push(object),
                    // Not ours to delete.
                    StoredPart::Foreign { .. } => {}
                }
            }
            objects.dedup();
            for object in self.files().unrecorded(&objects).await? {
                self.objects().delete(object).await?;
                deleted += 1;
            }
        }
        Ok(deleted)
    }

    /// How many orders to erase this keyring has carried out; one from an old copy knows of fewer.
    ///
    /// # Errors
    /// [`VaultError::Keyring`].
    pub async fn orders_carried_out(&self) -> Result<u64, VaultError> {
        Ok(self.keyring().orders_carried_out().await?)
    }

    /// Notes in the keyring how many orders were carried out, keys and their rotation included.
    ///
    /// # Errors
    /// [`VaultError::Keyring`].
    pub async fn note_carried_out(&self, orders: u64) -> Result<(), VaultError> {
        Ok(self.keyring().note_carried_out(orders).await?)
    }

    /// Replaces every key that wrapped a destroyed one, up to the key-encryption key, and destroys the
    /// older epochs: after this, no old copy of the keyring opens anything that was erased. With a key
    /// tree, the time that it takes depends on what was destroyed and not on what is left.
    ///
    /// # Errors
    /// See [`KeysError`]; no epoch is destroyed then, or not all of them. It can be repeated.
    pub async fn rotate_keys(&self) -> Result<Epoch, KeysError> {
        self.inner.submission_keys.rotate().await
    }
}
