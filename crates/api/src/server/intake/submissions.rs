//! Conversions between the store's records and API types: submissions.

use attestry_store::ledger::ManifestRecord;

use crate::intake::submissions::ManifestInfo;

impl From<&ManifestRecord> for ManifestInfo {
    fn from(record: &ManifestRecord) -> Self {
        Self {
            commitment: record.commitment.to_hex(),
            role: record.role.as_str().to_owned(),
            files: record.files,
            bytes: record.bytes,
            openings: record.openings.to_hex(),
        }
    }
}
