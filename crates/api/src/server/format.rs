//! How times and counts are written in responses.

use std::collections::BTreeMap;

use attestry_store::legal::recipients::RecipientState;
use chrono::{DateTime, SecondsFormat};

/// Recipients in each state, by its word.
pub fn counted(recipients: Vec<(RecipientState, u64)>) -> BTreeMap<String, u64> {
    let word = |(state, count): (RecipientState, u64)| (state.as_str().to_owned(), count);
    recipients.into_iter().map(word).collect()
}

pub fn time(seconds: i64) -> String {
    let time = DateTime::from_timestamp(seconds, 0).unwrap_or_default();
    time.to_rfc3339_opts(SecondsFormat::Secs, true)
}
