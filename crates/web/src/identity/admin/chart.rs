//! The dashboard's bar chart of submissions per day.

use attestry_service::identity::workload::DailyIntake;
use chrono::{DateTime, Datelike as _};

use crate::frame::Frame;

pub(super) struct IntakeChart {
    /// Oldest first.
    pub bars: Vec<Bar>,
    /// The top of the scale. It is even, so that the middle line is a whole number.
    pub top: u32,
    pub total: u32,
}

pub(super) struct Bar {
    pub day: String,
    pub count: u32,
    /// Of the top of the scale.
    pub percent: u64,
}

impl IntakeChart {
    pub(super) const DAYS: u32 = 30;

    pub(super) fn new(f: &Frame, days: &[DailyIntake]) -> Self {
        let top = scale(days.iter().map(|it| it.count).max().unwrap_or(0));
        let bar = |it: &DailyIntake| {
            let date = DateTime::from_timestamp(it.day, 0).unwrap_or_default();
            Bar {
                day: format!(
                    "{} {}",
                    f.with("intake-day", "day", date.day()),
                    f.word("month", date.month())
                ),
                count: it.count,
                percent: (u64::from(it.count) * 100).div_ceil(top.into()),
            }
        };
        Self {
            bars: days.iter().map(bar).collect(),
            top,
            total: days.iter().map(|it| it.count).sum(),
        }
    }
}

/// An even, round number that is at least `most`.
fn scale(most: u32) -> u32 {
    let step = 10_u32.pow(most.max(1).ilog10()).max(2);
    most.max(4).div_ceil(step).saturating_mul(step)
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_scale_is_round_and_holds_the_largest_day() {
        assert_eq!([0, 5, 10, 11, 870, 100_001].map(super::scale), [4, 6, 10, 20, 900, 200_000]);
    }
}
