//! How fast the log grows, for whoever looks after it.

use super::AuditService;
use crate::{ServiceError, boxed, kernel::arrivals::Search};

const DAY_S: i64 = 24 * 3_600;

/// Entries that came on one day (UTC).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Growth {
    /// When the day began, Unix seconds.
    pub day: i64,
    /// How many.
    pub entries: u64,
}

impl AuditService {
    /// How much the log grew on each of the last days, the newest first; today is one of them.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn growth(&self, days: u32) -> Result<Vec<Growth>, ServiceError> {
        let (size, today) =
            (self.kernel.log.head().size.0, self.kernel.now().div_euclid(DAY_S) * DAY_S);
        let begins = (0..i64::from(days)).map(|ago| today - ago * DAY_S);
        let searches = begins.map(|begin| Search::new(begin, size)).collect();
        let searches = self.kernel.ended(searches).await?;
        let ends = std::iter::once(size).chain(searches.iter().map(|search| search.low));
        let days = searches.iter().zip(ends);
        Ok(days
            .map(|(it, end)| Growth { day: it.moment, entries: end.saturating_sub(it.low) })
            .collect())
    }
}
