//! Logged flags as input to the policy engine.

use attestry_policy::clearance::Flags;
use attestry_proof::payload::{flags::FlagFacts, text::Name};

/// The flags in the form that the rules read.
pub fn policy_flags(facts: &FlagFacts) -> Flags {
    let words = |names: &[Name]| names.iter().map(|name| name.as_str().to_owned()).collect();
    let mut flags = Flags::default();
    flags.adverse_answers = words(&facts.adverse_answers);
    flags.duplicate_content = words(&facts.duplicate_content);
    flags.waived = words(&facts.waived);
    flags
}
