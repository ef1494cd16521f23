//! Time, injected: nothing below the composition root asks the operating system.

use chrono::{DateTime, Utc};

/// Where the time comes from.
pub trait Clock: Send + Sync {
    /// The current time in UTC.
    fn now(&self) -> DateTime<Utc>;
}

/// The operating system's clock.
#[derive(Clone, Copy, Debug, Default)]
pub struct SystemClock;

impl Clock for SystemClock {
    fn now(&self) -> DateTime<Utc> {
        Utc::now()
    }
}

/// How one clock compares with another that it is `ahead_s` seconds ahead of: "2 minutes ahead of", "3 hours behind".
#[doc(hidden)]
pub fn difference(ahead_s: i64) -> String {
    let seconds = ahead_s.unsigned_abs();
    let (unit, name) = match seconds {
        0..55 => (1, "second"),
        55..7200 => (60, "minute"),
        7200..172_800 => (3600, "hour"),
        _ => (86_400, "day"),
    };
    let count = (seconds + unit / 2) / unit;
    let plural = if count == 1 { "" } else { "s" };
    format!("{count} {name}{plural} {}", if ahead_s < 0 { "behind" } else { "ahead of" })
}
