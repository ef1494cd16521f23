//! Which log positions were committed in a span of time.

use std::ops::Range;

use attestry_proof::size::LeafIndex;

use super::Kernel;
use crate::ServiceError;

impl Kernel {
    /// The part of the log that came from one Unix second to another, both included; without one of them
    /// it is open on that side.
    pub(crate) async fn came_within(
        &self,
        (from, until): (Option<i64>, Option<i64>),
    ) -> Result<Range<LeafIndex>, ServiceError> {
        let size = self.log.head().size.0;
        let moments = [from, until.map(|until| until.saturating_add(1))];
        let searches = moments.into_iter().flatten().map(|moment| Search::new(moment, size));
        let found = self.ended(searches.collect()).await?;
        let mut found = found.into_iter().map(|search| LeafIndex(search.low));
        let first = from.and_then(|_| found.next()).unwrap_or_default();
        Ok(first..found.next().unwrap_or(LeafIndex(u64::MAX)))
    }

    /// These searches at their end. All of them look at once: it takes as many questions as the size has
    /// digits in binary.
    pub(crate) async fn ended(
        &self,
        mut searches: Vec<Search>,
    ) -> Result<Vec<Search>, ServiceError> {
        loop {
            let middles: Vec<LeafIndex> = searches.iter().filter_map(Search::middle).collect();
            if middles.is_empty() {
                return Ok(searches);
            }
            let mut times = self.ledger.committed_at(&middles).await?.into_iter();
            for search in searches.iter_mut().filter(|search| search.middle().is_some()) {
                let time = times.next().flatten().unwrap_or(i64::MAX);
                search.look(time.div_euclid(1_000));
            }
        }
    }
}

/// Looks for the first entry that came at a moment or later, by halves.
pub(crate) struct Search {
    pub(crate) moment: i64,
    pub(crate) low: u64,
    high: u64,
}

impl Search {
    pub(crate) const fn new(moment: i64, size: u64) -> Self {
        Self { moment, low: 0, high: size }
    }

    /// The entry whose time is asked for next; `None` once it is found.
    const fn middle(&self) -> Option<LeafIndex> {
        if self.low < self.high {
            Some(LeafIndex(u64::midpoint(self.low, self.high)))
        } else {
            None
        }
    }

    /// Goes on with the time of the middle.
    const fn look(&mut self, time: i64) {
        let middle = u64::midpoint(self.low, self.high);
        if time < self.moment {
            self.low = middle + 1;
        } else {
            self.high = middle;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_entry_of_a_day_is_found() {
        let times = [10, 10, 20, 30, 30, 30, 40];
        let first = |moment: i64| {
            let mut search = Search::new(moment, times.len() as u64);
            while let Some(middle) = search.middle() {
                search.look(times[usize::try_from(middle.0).unwrap()]);
            }
            search.low
        };
        let found = [0, 10, 11, 20, 30, 31, 40, 41].map(first);
        assert_eq!(found, [0, 0, 2, 2, 3, 6, 6, 7]);
        assert_eq!(Search::new(10, 0).middle(), None);
    }
}
