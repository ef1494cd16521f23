//! Conversions between the service's records and API types: timestamps.

use attestry_export::TimeBound;

use crate::transparency::timestamps::TimeStampInfo;

impl From<TimeBound> for TimeStampInfo {
    fn from(bound: TimeBound) -> Self {
        let TimeBound { size, existed_by, authority } = bound;
        Self { size, existed_by: existed_by.to_string(), authority }
    }
}
