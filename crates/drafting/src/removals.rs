//! What anonymizing did, in the terms of a `redaction-check`.

use std::collections::BTreeSet;

use attestry_proof::payload::redaction_check::{RedactionCategory, RedactionMethod, Removal};
pub use attestry_scrub::browser::{is_stand_in, is_stand_in_rule, with_stand_ins};
use attestry_scrub::{Channel, Copied, Plan, browser::removals};
use serde::{Deserialize, Serialize};

/// What was replaced in some copies or removed from them. It holds none of the values.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Removals {
    /// The number of places for each category and method.
    pub removed: Vec<Removal>,
    /// The hidden channels that content was removed from.
    #[serde(default)]
    pub cleaned: BTreeSet<Channel>,
}

impl Removals {
    /// Counts one copy that was made with `plan`.
    pub fn add_copy(&mut self, copied: &Copied, plan: &Plan) {
        for removal in removals(std::slice::from_ref(copied), plan) {
            let category = RedactionCategory::parse(removal.category);
            let method = RedactionMethod::parse(removal.method).unwrap_or(RedactionMethod::Removed);
            self.count(category.unwrap_or(RedactionCategory::Identifier), method, removal.places);
        }
        self.cleaned.extend(copied.removed.iter().map(|removed| removed.channel));
    }

    /// Adds the counts of other copies.
    pub fn merge(&mut self, other: Self) {
        for Removal { category, method, places } in other.removed {
            self.count(category, method, places.into());
        }
        self.cleaned.extend(other.cleaned);
    }

    fn count(&mut self, category: RedactionCategory, method: RedactionMethod, places: u64) {
        let places = u32::try_from(places).unwrap_or(u32::MAX);
        match self.removed.iter_mut().find(|it| (it.category, it.method) == (category, method)) {
            Some(removal) => removal.places = removal.places.saturating_add(places),
            None if places > 0 => self.removed.push(Removal { category, method, places }),
            None => {}
        }
    }
}
