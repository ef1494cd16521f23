//! Ids of what the service seals besides submissions: programs, persons, what is said about keys.
//!
//! Sealing keys are found by id, and callers choose the ids of submissions. Those here are UUIDs of
//! version 8 (RFC 9562 §5.8), which no submission may have: nobody reaches the key of a person by
//! beginning a submission of the same name, or has it destroyed by leaving that one behind.

use attestry_proof::{cose::Subject, size::LeafIndex};
use uuid::{Builder, Uuid, Version};

use super::Kernel;
use crate::ServiceError;

/// Owns the key that fingerprints banned files, and that encrypts journal records which a restore must be able to read.
pub(crate) const REFUSED_FILES: Uuid = own_id(*b"attestry-refused");

/// The id made of these bytes, but for the six bits that say what it is.
#[must_use]
pub const fn own_id(bytes: [u8; 16]) -> Uuid {
    Builder::from_custom_bytes(bytes).into_uuid()
}

/// Whether no submission may have this id: it is of a case, a hold or something else of the service's own.
#[must_use]
pub fn is_own_id(id: Uuid) -> bool {
    id.get_version() == Some(Version::Custom)
}

/// Refuses a submission with an id of the service's own.
///
/// # Errors
/// [`ServiceError::Malformed`].
pub(crate) fn require_submission_id(id: Uuid) -> Result<(), ServiceError> {
    if !is_own_id(id) {
        return Ok(());
    }
    Err(ServiceError::Malformed {
        what: "submission",
        reason: "version 8 UUIDs are reserved for the service; use a random (version 4) UUID"
            .into(),
    })
}

/// Refuses an id that a submission could have, for what is none.
///
/// # Errors
/// [`ServiceError::Malformed`].
pub(crate) fn require_own_id(what: &'static str, id: Uuid) -> Result<(), ServiceError> {
    if is_own_id(id) {
        return Ok(());
    }
    let reason = "its id is a random UUID of version 8; those of version 4 are for submissions";
    Err(ServiceError::Malformed { what, reason: reason.into() })
}

impl Kernel {
    /// A fresh id of the service's own.
    pub(crate) fn new_own_id(&self) -> Uuid {
        own_id(self.random())
    }

    /// Refuses an id that a caller chose if it belongs to a person, or to anything in the log. The two would
    /// share a key and a custody record.
    pub(crate) async fn require_unused_id(
        &self,
        what: &'static str,
        id: Uuid,
    ) -> Result<(), ServiceError> {
        let entries = self.ledger.entries_about(Subject::Submission(id), LeafIndex(0), 1).await?;
        if entries.is_empty()
            && self.ledger.people().person(id).await?.is_none()
            && self.destroyer().portal_draft(id).await?.is_none()
        {
            return Ok(());
        }
        Err(ServiceError::Malformed {
            what,
            reason: "this ID is already in use; choose a new one".into(),
        })
    }
}

#[cfg(test)]
mod tests {
    use attestry_platform::entropy::{OsEntropy, random_uuid};

    use super::*;

    #[test]
    fn own_ids_and_those_of_submissions_never_meet() {
        assert!(require_submission_id(random_uuid(&OsEntropy)).is_ok());
        assert!(require_submission_id(Uuid::nil()).is_ok());
        for bytes in [[0; 16], [0xff; 16], *random_uuid(&OsEntropy).as_bytes()] {
            assert!(require_submission_id(own_id(bytes)).is_err());
        }
    }
}
