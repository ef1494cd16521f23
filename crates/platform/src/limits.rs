//! Protocol limits that the service and its clients must agree on.

/// Most events of one answer.
pub const CUSTODY_EVENTS_MAX: u32 = 1000;

/// Furthest accepted claim of a future time: clocks differ.
pub const ISSUED_AT_AHEAD_MAX_S: i64 = 5 * 60;

/// Uses in one answer.
pub const USES_MAX: u32 = 200;
