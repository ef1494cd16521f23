//! Many small files in one durable write: a pack holds each under its own key and nonce, so that
//! one can be erased by destroying its key while the others stay readable.

use std::{collections::HashSet, sync::Arc};

use attestry_platform::entropy::{Entropy, random_uuid};
use attestry_proof::hash::Hash;
use attestry_store::files::{ObjectId, PackedFile};
use bytes::Bytes;
use uuid::Uuid;

use super::{
    KeysError, Vault, VaultError,
    keys::{ObjectKey, SubmissionKey},
    object::PACK_PART,
    padding::padded,
    records::record_name,
    stream::{PartCipher, PartPlace},
    upload::UploadError,
};

pub use attestry_platform::limits::{PACK_BYTES_MAX, PACKED_FILE_BYTES_MAX, PACKED_FILES_MAX};

const _: () = assert!(PACKED_FILE_BYTES_MAX == super::stream::CHUNK_BYTES);

impl Vault {
    /// Stores many small files with one object, one keyring commit and one commit of records. All
    /// or none of those that were not stored yet; answers with how many that were.
    ///
    /// # Errors
    /// [`UploadError::BatchTooLarge`], [`UploadError::DigestDiffers`], [`UploadError::Vault`].
    pub async fn put_many(
        &self,
        subject: Uuid,
        files: Vec<(Hash, Bytes)>,
    ) -> Result<usize, UploadError> {
        check_limits(&files)?;
        let digests: Vec<Hash> = files.iter().map(|(sha256, _)| *sha256).collect();
        let stored = self.stored(subject, &digests).await?;
        let key = self.submission_key(subject).await.map_err(VaultError::from)?;
        let entropy = Arc::clone(&self.parts().entropy);
        // Hashing and sealing 8 MiB takes long enough to hold others up.
        let packed = tokio::task::spawn_blocking(move || {
            seal_pack(&key, &*entropy, subject, &files, stored.into_iter().collect())
        });
        let Pack { id, sealed, rows, keys } = packed.await.map_err(|_| VaultError::Stopped)??;
        if rows.is_empty() {
            return Ok(0);
        }
        // Bytes and keys are durable before the records that make them count.
        let (object, keys) = tokio::join!(
            self.objects().put(id, PACK_PART, sealed),
            self.add_object_keys(subject, &keys)
        );
        if matches!(keys, Err(VaultError::Keys(KeysError::Destroyed { .. }))) {
            self.objects().delete(id).await.map_err(VaultError::from)?;
        }
        keys?;
        object.map_err(VaultError::from)?;
        let late = self.files().add_packed(subject, id, &rows).await.map_err(VaultError::from)?;
        let (late, erased) = match self.require_alive(subject).await {
            Ok(()) => (late, None),
            // Erased meanwhile: none of them counts.
            Err(error @ KeysError::Destroyed { .. }) => {
                for row in &rows {
                    let forgotten = self.files().forget_file(subject, row.sha256).await;
                    forgotten.map_err(VaultError::from)?;
                }
                (rows.clone(), Some(VaultError::from(error)))
            }
            Err(error) => return Err(VaultError::from(error).into()),
        };
        if !late.is_empty() {
            let unused: Vec<ObjectId> = late.iter().map(|file| file.object).collect();
            self.keyring().destroy_object_keys(&unused).await.map_err(VaultError::from)?;
        }
        if late.len() == rows.len() {
            self.objects().delete(id).await.map_err(VaultError::from)?;
        }
        match erased {
            Some(error) => Err(error.into()),
            None => Ok(rows.len() - late.len()),
        }
    }
}

struct Pack {
    id: ObjectId,
    sealed: Vec<u8>,
    rows: Vec<PackedFile>,
    keys: Vec<(ObjectId, ObjectKey)>,
}

fn check_limits(files: &[(Hash, Bytes)]) -> Result<(), UploadError> {
    let check = |what, found, required| {
        if found > required {
            return Err(UploadError::BatchTooLarge { what, found, required });
        }
        Ok(())
    };
    check("files in a batch", files.len(), PACKED_FILES_MAX)?;
    let longest = files.iter().map(|(_, bytes)| bytes.len()).max().unwrap_or(0);
    check("bytes of a file in a batch", longest, PACKED_FILE_BYTES_MAX)?;
    check("bytes in a batch", files.iter().map(|(_, bytes)| bytes.len()).sum(), PACK_BYTES_MAX)
}

/// Checks every digest, even of files stored already, and seals each new file once.
fn seal_pack(
    submission_key: &SubmissionKey,
    entropy: &dyn Entropy,
    subject: Uuid,
    files: &[(Hash, Bytes)],
    mut seen: HashSet<Hash>,
) -> Result<Pack, UploadError> {
    let id = ObjectId(random_uuid(entropy));
    let mut pack = Pack { id, sealed: Vec::new(), rows: Vec::new(), keys: Vec::new() };
    for (sha256, bytes) in files {
        let found = Hash::of(bytes);
        if found != *sha256 {
            return Err(UploadError::DigestDiffers { found, required: *sha256 });
        }
        if !seen.insert(*sha256) {
            continue;
        }
        let object = ObjectId(random_uuid(entropy));
        let key = ObjectKey::for_file(entropy, *sha256, bytes.len() as u64);
        let size = padded(bytes.len() as u64);
        let place = PartPlace { subject, object, part: PACK_PART, start: 0, sha256: *sha256 };
        let (mut cipher, header) = PartCipher::seal(&key, entropy, &place);
        let mut chunk = bytes.to_vec();
        chunk.resize(size as usize, 0);
        cipher.seal_chunk(0, true, &mut chunk).map_err(|_| VaultError::Stopped)?;
        let offset = pack.sealed.len() as u64;
        pack.sealed.extend_from_slice(&header);
        pack.sealed.extend_from_slice(&chunk);
        let name = record_name(submission_key, sha256);
        pack.rows.push(PackedFile { sha256: name, size, object, offset });
        pack.keys.push((object, key));
    }
    Ok(pack)
}
