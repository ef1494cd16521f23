//! Time, injected: nothing below the composition root asks the operating system.

use std::{
    sync::{Mutex, PoisonError},
    time::{Duration, Instant},
};

use chrono::{DateTime, Utc};

/// A clock that gains or loses more than this against the system's uptime has jumped.
const JUMP_S: i64 = 600;
/// How long a jump has to last before the new time is believed.
const SETTLING: Duration = Duration::from_secs(24 * 3600);

/// Where the time comes from.
pub trait Clock: Send + Sync {
    /// The current time in UTC.
    fn now(&self) -> DateTime<Utc>;

    /// Whether it recently jumped forward, and may still be corrected. Nothing should then expire for good.
    #[doc(hidden)]
    fn has_jumped(&self) -> bool {
        false
    }
}

/// The operating system's clock.
#[derive(Clone, Copy, Debug, Default)]
pub struct SystemClock;

impl Clock for SystemClock {
    fn now(&self) -> DateTime<Utc> {
        Utc::now()
    }

    fn has_jumped(&self) -> bool {
        static WATCH: Mutex<Option<JumpWatch>> = Mutex::new(None);
        let mut watch = WATCH.lock().unwrap_or_else(PoisonError::into_inner);
        let now = (Instant::now(), self.now().timestamp());
        watch.get_or_insert(JumpWatch { believed: now, differs_since: None }).has_jumped(now)
    }
}

/// Compares the wall clock, in Unix seconds, with the monotonic one.
struct JumpWatch {
    believed: (Instant, i64),
    differs_since: Option<Instant>,
}

impl JumpWatch {
    fn has_jumped(&mut self, now @ (instant, wall): (Instant, i64)) -> bool {
        let elapsed = i64::try_from((instant - self.believed.0).as_secs()).unwrap_or(i64::MAX);
        let ahead_s = wall - self.believed.1 - elapsed;
        if ahead_s.abs() <= JUMP_S {
            self.differs_since = None;
        } else if instant - *self.differs_since.get_or_insert(instant) >= SETTLING {
            *self = Self { believed: now, differs_since: None };
        }
        self.differs_since.is_some() && ahead_s > 0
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_jump_forward_is_believed_after_a_day_unless_it_is_corrected() {
        let start = Instant::now();
        let mut watch = JumpWatch { believed: (start, 0), differs_since: None };
        let mut at = |hours: u32, ahead_s: i64| {
            let seconds = hours * 3600;
            let instant = start + Duration::from_secs(seconds.into());
            watch.has_jumped((instant, i64::from(seconds) + ahead_s))
        };
        // A small correction; a jump and its correction; a jump back and its correction.
        assert_eq!(
            [at(1, 30), at(2, 7200), at(3, 0), at(4, -7200), at(5, 0)],
            [false, true, false, false, false]
        );
        assert_eq!(
            [at(30, 7200), at(53, 7200), at(54, 7200), at(55, 7200)],
            [true, true, false, false]
        );
    }
}
