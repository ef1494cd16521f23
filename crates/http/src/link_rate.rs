//! How often releases are taken along by links: each time becomes an entry of the log, and nobody knows who
//! has the link.

use std::{num::NonZeroU32, time::Duration};

use attestry_proof::key::Thumbprint;
use governor::{
    DefaultKeyedRateLimiter, Quota, RateLimiter,
    clock::{Clock as _, DefaultClock},
};

use super::AppState;

/// Downloads at once by the links of one key: enough for a connection that breaks again and again.
pub const DOWNLOADS_AT_ONCE: NonZeroU32 = NonZeroU32::new(60).unwrap();
/// Time after which one more is allowed.
const ONE_MORE_EVERY: Duration = Duration::from_secs(10);
/// Keys that are remembered before those that have been quiet are forgotten.
const KEYS_KEPT: usize = 10_000;

/// Counts downloads by the key that made the link.
pub struct LinkRate {
    of_key: DefaultKeyedRateLimiter<Thumbprint>,
    clock: DefaultClock,
}

impl Default for LinkRate {
    fn default() -> Self {
        let quota =
            Quota::with_period(ONE_MORE_EVERY).unwrap_or(Quota::per_minute(NonZeroU32::MIN));
        let of_key = RateLimiter::keyed(quota.allow_burst(DOWNLOADS_AT_ONCE));
        Self { of_key, clock: DefaultClock::default() }
    }
}

impl LinkRate {
    /// Takes one from the quota of a key.
    ///
    /// # Errors
    /// How long to wait.
    pub fn take(&self, key: Thumbprint) -> Result<(), Duration> {
        if self.of_key.len() > KEYS_KEPT {
            self.of_key.retain_recent();
        }
        self.of_key.check_key(&key).map_err(|until| until.wait_time_from(self.clock.now()))
    }
}

impl AppState {
    /// As [`LinkRate::take`], counted over all nodes.
    pub(crate) async fn admit_download(&self, key: Thumbprint) -> Result<(), Duration> {
        self.links.take(key)?;
        let name = format!("links:{key}");
        self.service.admit(&name, (DOWNLOADS_AT_ONCE.get(), ONE_MORE_EVERY)).await
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::hash::Hash;

    use super::*;

    #[test]
    fn links_of_one_key_do_not_use_up_what_others_have() {
        let (rate, [one, other]) =
            (LinkRate::default(), [1, 2].map(|byte| Thumbprint(Hash([byte; 32]))));
        for _ in 0..DOWNLOADS_AT_ONCE.get() {
            rate.take(one).unwrap();
        }
        let wait = rate.take(one).unwrap_err();
        assert!(wait > Duration::ZERO && wait <= ONE_MORE_EVERY, "{wait:?}");
        rate.take(other).unwrap();
    }
}
