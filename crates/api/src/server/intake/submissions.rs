//! Conversions between the service's records and API types: submissions.

use attestry_service::audit::custody::CustodyEvent;
use attestry_store::ledger::ManifestRecord;
use chrono::{DateTime, SecondsFormat};

use crate::{
    intake::submissions::{CustodyInfo, ManifestInfo},
    transparency::timestamps::TimeStampInfo,
};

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

impl From<CustodyEvent> for CustodyInfo {
    fn from(event: CustodyEvent) -> Self {
        let time = |at: Option<DateTime<chrono::Utc>>| {
            at.map_or_else(String::new, |at| at.to_rfc3339_opts(SecondsFormat::AutoSi, true))
        };
        Self {
            index: event.index.0,
            leaf_hash: event.leaf_hash.to_hex(),
            previous: event.previous.map(|hash| hash.to_hex()),
            issuer: event.issuer.to_string(),
            issued_at: time(DateTime::from_timestamp(event.issued_at, 0)),
            logged_at: time(DateTime::from_timestamp_millis(event.logged_at_ms)),
            payload_sha256: event.payload_digest.to_hex(),
            kind: event.kind.map(|kind| kind.as_str().to_owned()),
            summary: event.summary.map(|lines| {
                lines.into_iter().map(|(label, value)| (label.to_owned(), value)).collect()
            }),
            record: event.record,
            time: event.time.map(TimeStampInfo::from),
        }
    }
}
