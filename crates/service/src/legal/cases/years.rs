//! What became of objections, year by year: the counts that Articles 15 and 24 of the Digital Services Act
//! (Regulation (EU) 2022/2065) ask for, for every ground.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use attestry_proof::payload::case::CaseState;
use attestry_store::legal::CaseOutcome;
use chrono::{DateTime, Datelike as _};
use tokio::time::Instant;

use super::rules_of;
use crate::{ServiceError, boxed, legal::LegalService};

/// Cases in one question.
const PAGE: u32 = 1_000;
/// Time for which counts are good: everybody may ask for them, and they go over every case.
const COUNTED_EVERY: Duration = Duration::from_secs(60);

/// Cases of one class that came in one year.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct YearOfCases {
    /// The year, UTC.
    pub year: i32,
    /// Class of the grounds.
    pub class: String,
    /// How many came.
    pub received: u64,
    /// Of those, decided for whoever objected, in full or in part.
    pub upheld: u64,
    /// Decided against them.
    pub rejected: u64,
    /// Not decided.
    pub undecided: u64,
    /// Where whoever submitted the content objected in turn.
    pub countered: u64,
    /// Where content was returned.
    pub restored: u64,
    /// Submissions, or sets of files of one, that were erased.
    pub erased: u64,
    /// Median time from the notice to the first decision, in seconds; `None` before there is one.
    pub decided_after_s_median: Option<i64>,
}

/// Seconds for which the number of overdue cases is reused.
const OVERDUE_COUNTED_EVERY_S: i64 = 15;

/// Counts, and when they were made.
#[derive(Default)]
pub(crate) struct Counted {
    years: Option<(Instant, Arc<Vec<YearOfCases>>)>,
    /// By the service's clock, which decides what is overdue.
    overdue: Option<(i64, usize)>,
}

impl LegalService {
    /// Counts of all cases, by year and class; at most a minute old.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn years_of_cases(&self) -> Result<Arc<Vec<YearOfCases>>, ServiceError> {
        let mut counted = self.counted_cases.lock().await;
        if let Some((at, years)) = &counted.years
            && at.elapsed() < COUNTED_EVERY
        {
            return Ok(Arc::clone(years));
        }
        let years = Arc::new(self.count_cases().await?);
        counted.years = Some((Instant::now(), Arc::clone(&years)));
        Ok(years)
    }

    /// The number of open cases, in all programs, that have missed a deadline.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn overdue_cases(&self) -> Result<usize, ServiceError> {
        let mut counted = self.counted_cases.lock().await;
        let now = self.kernel.now();
        if let Some((at, overdue)) = counted.overdue
            && (0..OVERDUE_COUNTED_EVERY_S).contains(&(now - at))
        {
            return Ok(overdue);
        }
        let board = self.pending_cases(None).await?;
        let overdue = board.iter().filter(|case| case.clocks.iter().any(|it| it.overdue)).count();
        counted.overdue = Some((now, overdue));
        Ok(overdue)
    }

    async fn count_cases(&self) -> Result<Vec<YearOfCases>, ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let (mut years, mut after) = (BTreeMap::new(), None);
        loop {
            let page = self.kernel.ledger.legal().case_outcomes(after, PAGE).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.opened);
            for case in &page {
                let ground = rules.ground(&case.ground);
                count(&mut years, case, ground.map_or("other", |it| it.public_class.as_str()));
            }
        }
        Ok(years.into_values().map(|(year, times)| with_median(year, times)).collect())
    }
}

type Years<'a> = BTreeMap<(i32, &'a str), (YearOfCases, Vec<i64>)>;

fn count<'a>(years: &mut Years<'a>, case: &CaseOutcome, class: &'a str) {
    let year = DateTime::from_timestamp(case.received_at, 0).unwrap_or_default().year();
    let (counts, times) = years.entry((year, class)).or_default();
    (counts.year, counts.class) = (year, class.to_owned());
    counts.received += 1;
    match case.decision {
        Some(CaseState::Upheld | CaseState::PartlyUpheld) => counts.upheld += 1,
        Some(_) => counts.rejected += 1,
        None => counts.undecided += 1,
    }
    counts.countered += u64::from(case.countered);
    counts.restored += u64::from(case.restored);
    counts.erased += case.erased;
    times.extend(case.decided_at.map(|at| at - case.received_at));
}

fn with_median(year: YearOfCases, mut times: Vec<i64>) -> YearOfCases {
    times.sort_unstable();
    // Of an even number, the lower of the two in the middle: a time that a case did take.
    let median = times.len().checked_sub(1).and_then(|last| times.get(last / 2).copied());
    YearOfCases { decided_after_s_median: median, ..year }
}

#[cfg(test)]
mod tests {
    use attestry_proof::size::LeafIndex;

    use super::*;

    fn case(received_at: i64, decided: Option<(CaseState, i64)>) -> CaseOutcome {
        CaseOutcome {
            opened: LeafIndex(1),
            ground: "dsa-notice".into(),
            received_at,
            decision: decided.map(|(state, _)| state),
            decided_at: decided.map(|(_, at)| received_at + at),
            countered: false,
            restored: false,
            erased: 1,
        }
    }

    #[test]
    fn a_case_counts_in_the_year_in_which_it_came() {
        // 2025-12-31 23:59:59 and the second after it.
        let turn = 1_767_225_600;
        let mut years = Years::new();
        for (at, decided) in [
            (turn - 1, Some((CaseState::Upheld, 30))),
            (turn, Some((CaseState::PartlyUpheld, 10))),
            (turn, Some((CaseState::Rejected, 500))),
            (turn + 9, Some((CaseState::Rejected, 20))),
            (turn + 10, None),
        ] {
            count(&mut years, &case(at, decided), "illegal-content");
        }
        let years: Vec<YearOfCases> =
            years.into_values().map(|(year, times)| with_median(year, times)).collect();
        let [old, new] = &years[..] else { panic!("{years:?}") };
        assert_eq!((old.year, old.received, old.decided_after_s_median), (2025, 1, Some(30)));
        assert_eq!((new.year, new.received, new.erased), (2026, 4, 4));
        assert_eq!((new.upheld, new.rejected, new.undecided), (1, 2, 1));
        assert_eq!(new.decided_after_s_median, Some(20));
    }
}
