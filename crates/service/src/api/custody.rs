//! Conversions between the service's records and API types: custody events.

use attestry_api::{intake::submissions::CustodyInfo, transparency::timestamps::TimeStampInfo};
use chrono::{DateTime, SecondsFormat};

use crate::audit::custody::CustodyEvent;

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
