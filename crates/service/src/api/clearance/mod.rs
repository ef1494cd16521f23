//! Conversions between the service's records and API types: clearance.

mod flags;

use attestry_api::{clearance::ClearAnswer, registration::statements::Registered};

use crate::clearance::clear::Decided;

impl From<Decided> for ClearAnswer {
    fn from(decided: Decided) -> Self {
        let Decided { purpose, decision, logged } = decided;
        Self {
            purpose: purpose.as_str().to_owned(),
            granted: decision.cleared,
            deciding: decision.deciding.iter().map(|id| id.as_str().to_owned()).collect(),
            missing: decision.missing.iter().map(|word| word.as_str().to_owned()).collect(),
            registered: Registered::new(&logged),
        }
    }
}
