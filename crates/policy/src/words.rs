//! Closed sets of words that policies, logged facts and answers share.

pub(crate) use attestry_vocabulary::words;
pub use attestry_vocabulary::{Purpose, ResidualRisk, Role, RoleSet, State, Verdict};
