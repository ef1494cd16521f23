//! The search in decoded text, which a reader needs where only it can map a match back to its source.

use std::ops::Range;

use crate::recognize::Label;

/// What a search found.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum What {
    /// A match of the rule at this position.
    Rule(usize),
    /// A term of the deny-list.
    DenyList,
    /// A name that the model found.
    Model(Label),
    /// A value of the plan, by its row.
    Planned(usize),
    /// A match of a rule that is part of a stand-in.
    StandIn,
}

/// Something found, with its bytes in the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Hit {
    pub start: usize,
    pub end: usize,
    pub what: What,
}

pub trait Search: Sync {
    /// Everything in a text, in order of place.
    fn hits(&self, text: &str) -> Vec<Hit>;

    /// What begins in a range of a text, in order of place.
    fn hits_in(&self, text: &str, core: Range<usize>) -> Vec<Hit>;

    /// Shows a searched text to the plan that is being made, if any.
    fn observe(&self, text: &str, hits: &[Hit], is_unescaped: bool);
}
