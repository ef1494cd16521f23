//! What a checker asks of the vault: whether what is on record is there, whole and under its key.

use std::ops::Range;

use attestry_proof::hash::Hash;
use attestry_store::files::{ObjectId, Part, Place, StoredFile};
use attestry_verify::digest::ContentHasher;
use futures_util::{StreamExt as _, TryStreamExt as _, stream::BoxStream};
use object_store::{ObjectStoreExt as _, path::Path};
use uuid::Uuid;

use super::{
    KeysError, Vault, VaultError,
    keys::ObjectKey,
    object::{ObjectError, PACK_PART},
    read, records,
    stream::PartPlace,
};

/// A part of an object as it lies in the object store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StoredPart {
    /// A part by object and number.
    Part {
        /// Which object.
        object: ObjectId,
        /// Which part.
        part: u32,
    },
    /// Something the vault did not put there.
    Foreign {
        /// Its path in the object store.
        path: String,
    },
}

impl Vault {
    /// Checks a stored file without opening its content: its key opens, its parts fill it, and each
    /// lies in the object store with the right length and a header of this key and place.
    ///
    /// # Errors
    /// The first [`VaultError`] that reading the file would meet, but for changes within the
    /// content.
    pub async fn check_file(
        &self,
        subject: Uuid,
        sha256: Hash,
        file: &StoredFile,
    ) -> Result<(), VaultError> {
        let key = self.object_key(subject, file.object).await?;
        match &file.place {
            Place::Parts(parts) => {
                if !read::is_contiguous(parts, file.size) {
                    return Err(VaultError::PartsDisagree { object: file.object });
                }
                self.check_parts(&key, (subject, file.object, sha256), parts).await
            }
            Place::Packed { pack, offset } => {
                let part = Part { number: 0, start: 0, length: file.size };
                let place = place(subject, file.object, sha256, part);
                let packed = Some((*pack, *offset));
                self.objects()
                    .read_part(&key, place, read::stored_length(part, &key), packed)
                    .await?;
                Ok(())
            }
        }
    }

    /// As [`Vault::check_file`], for the record of this name, which must be the one that the digest finds.
    #[doc(hidden)]
    pub async fn check_record(
        &self,
        subject: Uuid,
        (sha256, name): (Hash, Hash),
    ) -> Result<(), VaultError> {
        let is_found = self.stored_names(subject, &[sha256]).await?.contains(&(sha256, name));
        let file = self.file(subject, sha256).await?.filter(|_| is_found);
        let (file, _) = file.ok_or(VaultError::FileUnknown { subject, sha256 })?;
        self.check_file(subject, sha256, &file).await
    }

    /// Checks the parts of a file that is still arriving, as [`Vault::check_file`] does; answers
    /// with the bytes on record.
    ///
    /// # Errors
    /// As [`Vault::check_file`].
    pub async fn check_upload(
        &self,
        subject: Uuid,
        sha256: Hash,
        object: ObjectId,
    ) -> Result<u64, VaultError> {
        let key = self.object_key(subject, object).await?;
        let mut parts = self.files().parts(object).await?;
        let received = parts.last().map_or(0, |part| part.start.saturating_add(part.length));
        if !read::is_contiguous(&parts, received) {
            return Err(VaultError::PartsDisagree { object });
        }
        records::unpad(&mut parts, &key);
        self.check_parts(&key, (subject, object, sha256), &parts).await?;
        Ok(received)
    }

    /// Opens a whole stored file, holding one window of it, and answers with the SHA-256 of what
    /// came out.
    ///
    /// # Errors
    /// As [`Vault::open_file`].
    pub async fn hash_file(&self, subject: Uuid, sha256: Hash) -> Result<Hash, VaultError> {
        let mut pieces = self.open_file(subject, sha256, None).await?.into_stream();
        let mut hasher = ContentHasher::default();
        while let Some(piece) = pieces.next().await {
            hasher.update(&piece?);
        }
        Ok(hasher.finish())
    }

    /// Where a stored file is in the object store: each object and part, with the range of the file that it holds.
    #[doc(hidden)]
    pub async fn extents(
        &self,
        subject: Uuid,
        sha256: Hash,
    ) -> Result<Vec<(ObjectId, u32, Range<u64>)>, VaultError> {
        let file = self.file(subject, sha256).await?;
        let (file, _) = file.ok_or(VaultError::FileUnknown { subject, sha256 })?;
        let extent = |part: &Part| (file.object, part.number, part.start..part.start + part.length);
        Ok(match &file.place {
            Place::Parts(parts) => parts.iter().map(extent).collect(),
            Place::Packed { pack, .. } => vec![(*pack, PACK_PART, 0..file.size)],
        })
    }

    /// Decrypts a range of a stored file, which authenticates it.
    #[doc(hidden)]
    pub async fn check_range(
        &self,
        subject: Uuid,
        sha256: Hash,
        range: Range<u64>,
    ) -> Result<(), VaultError> {
        let pieces = self.open_file(subject, sha256, Some(range)).await?.into_stream();
        Ok(pieces.try_for_each(async |_| Ok(())).await?)
    }

    /// Everything in the object store, in no particular order.
    pub fn stored_parts(&self) -> BoxStream<'static, Result<StoredPart, object_store::Error>> {
        let listed = self.parts().objects.list(None);
        listed.map(|meta| meta.map(|meta| part_of(&meta.location))).boxed()
    }

    /// Checks that the object store answers.
    ///
    /// # Errors
    /// [`VaultError::Listing`].
    pub async fn check_objects(&self) -> Result<(), VaultError> {
        match self.parts().objects.head(&Path::from("objects/none")).await {
            Ok(_) | Err(object_store::Error::NotFound { .. }) => Ok(()),
            Err(error) => Err(VaultError::Listing(error)),
        }
    }

    /// The nodes of the key tree whose keys do not open, each as `LEVEL/NUMBER`.
    #[doc(hidden)]
    pub async fn damaged_key_nodes(&self) -> Result<Vec<String>, KeysError> {
        let Some(tree) = self.inner.submission_keys.tree() else { return Ok(Vec::new()) };
        let damaged = tree.damaged_nodes().await?.into_iter();
        Ok(damaged.map(|(level, number)| format!("{}/{number}", level as u8)).collect())
    }

    /// A stored file with its place; `None` also if its key is destroyed or damaged, since its size is then unknown.
    ///
    /// # Errors
    /// [`VaultError::Files`].
    pub async fn file_record(
        &self,
        subject: Uuid,
        sha256: Hash,
    ) -> Result<Option<StoredFile>, VaultError> {
        match self.file(subject, sha256).await {
            Err(VaultError::ObjectKeyGone { .. } | VaultError::ObjectKey { .. }) => Ok(None),
            found => Ok(found?.map(|(file, _)| file)),
        }
    }

    async fn check_parts(
        &self,
        key: &ObjectKey,
        (subject, object, sha256): (Uuid, ObjectId, Hash),
        parts: &[Part],
    ) -> Result<(), VaultError> {
        for part in parts {
            let place = place(subject, object, sha256, *part);
            self.objects().read_part(key, place, read::stored_length(*part, key), None).await?;
        }
        Ok(())
    }
}

impl VaultError {
    /// The object and part at fault, if it is one.
    #[must_use]
    pub const fn object(&self) -> Option<(ObjectId, Option<u32>)> {
        match self {
            Self::ObjectKeyGone { object }
            | Self::ObjectKey { object, .. }
            | Self::PartsDisagree { object }
            | Self::Object(ObjectError::Store { object, .. }) => Some((*object, None)),
            Self::Object(
                ObjectError::Missing { object, part }
                | ObjectError::Length { object, part, .. }
                | ObjectError::Format { object, part }
                | ObjectError::Misplaced { object, part }
                | ObjectError::OtherKey { object, part }
                | ObjectError::Chunk { object, part, .. },
            ) => Some((*object, Some(*part))),
            _ => None,
        }
    }
}

const fn place(subject: Uuid, object: ObjectId, sha256: Hash, part: Part) -> PartPlace {
    PartPlace { subject, object, part: part.number, start: part.start, sha256 }
}

/// Reads a path back in exactly the form that parts are written to.
fn part_of(path: &Path) -> StoredPart {
    let mut names = path.as_ref().split('/');
    let part = (|| {
        let ("objects", object, part) = (names.next()?, names.next()?, names.next()?) else {
            return None;
        };
        let object = ObjectId(Uuid::try_parse(object).ok()?);
        Some((object, part.parse().ok()?))
    })();
    match part {
        Some((object, part))
            if names.next().is_none() && super::object::part_path(object, part) == *path =>
        {
            StoredPart::Part { object, part }
        }
        _ => StoredPart::Foreign { path: path.to_string() },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_paths_of_parts_are_parts() {
        let object = ObjectId(Uuid::from_u128(0xabc));
        let path = super::super::object::part_path(object, 7);
        assert_eq!(part_of(&path), StoredPart::Part { object, part: 7 });
        let upper = path.to_string().to_uppercase().replace("OBJECTS", "objects");
        for foreign in [
            upper,
            format!("{path}/1"),
            format!("other/{object}/7"),
            format!("objects/{object}/07"),
        ] {
            let path = Path::from(foreign.clone());
            assert_eq!(part_of(&path), StoredPart::Foreign { path: foreign });
        }
    }
}
