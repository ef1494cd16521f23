//! Takedown cases: somebody objects, officers decide, and what follows is done.
//!
//! What is said in a case is a statement under the case's own key. The rules in `takedown.toml` say
//! which steps there are; here is found out whether what they ask for is there.

mod access_request;
mod alert;
mod approve;
mod attach;
mod case_file;
mod certificate;
mod certified_recipients;
mod claimant;
mod comparison;
mod copies;
mod counter;
mod deadlines;
#[doc(hidden)]
pub mod deletions;
pub(crate) mod disclosure;
mod edit;
mod events;
mod preparation;
mod reply;

mod documents;
mod exposure;
mod extend;
mod files;
mod findings;
mod follow;
mod forms;
mod leads;
mod letters;
mod list;
mod marks;
mod matter;
mod mistakes;
mod misuse;
mod next;
pub mod notice;
mod open;
mod other_claims;
mod progress;
mod related;
mod reminders;
pub(super) mod requester;
pub(crate) mod response;
mod restored;
mod retention;
mod route;
mod said;
mod step;
mod submitter;
mod suspension;
mod tell;
mod unstated;
mod withdrawal;
mod years;

pub use self::{
    attach::{ATTACHED_BYTES_MAX, AttachedFile},
    claimant::{ANSWERS_MAX, Answer, FollowedCase, Question},
    counter::{COUNTER_NOTICES_MAX, CounterTold},
    extend::ExtensionTold,
    forms::{FieldFault, FieldNeed, FormField, NoticeForm},
    list::{read as read_list, write as write_list},
    marks::{AlikeCase, SAME_NOTICES_MAX},
    next::NextStep,
    notice::{Arrival, Notice, NoticeReceived},
    said::StepTold,
    submitter::{CounterForm, OwnCase},
    tell::{CaseClock, CaseOnBoard, CaseTold, PublicCase},
    years::YearOfCases,
};

#[doc(hidden)]
pub use self::{
    case_file::{CaseFile, ExportedPackage, ItemText},
    deadlines::REPLY_DEADLINE,
    documents::check_document,
    events::{CaseEvent, EventKind},
    leads::Leads,
    matter::{Matter, MatterSummary},
    next::{CaseAction, Obstacle},
    requester::Identity,
};
pub(crate) use self::{
    step::{DUPLICATE, ids_in},
    years::Counted,
};
use attestry_policy::takedown::{Rules, State};
use attestry_proof::payload::case::CaseState;

pub use self::claimant::ATTACHED_MAX;
use crate::{ServiceError, kernel::policies::Policies};

/// Concerned submissions read at once.
const CONCERNED_PAGE: u32 = 1_000;

/// The state in the words of the rules.
fn state_of(state: CaseState) -> Result<State, ServiceError> {
    State::parse(state.as_str()).ok_or_else(|| unruled(state.as_str()))
}

fn unruled(word: &str) -> ServiceError {
    let reason = format!("the current takedown policy does not define {word:?}");
    ServiceError::Malformed { what: "takedown policy", reason }
}

/// The takedown rules of a bundle.
fn rules_of(policies: &Policies) -> Result<&Rules, ServiceError> {
    policies.takedown().ok_or_else(|| unruled("takedown.toml"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn statements_and_rules_know_the_same_states() {
        let said: Vec<&str> = CaseState::ALL.iter().map(|state| state.as_str()).collect();
        let ruled: Vec<&str> = State::ALL.iter().map(|state| state.as_str()).collect();
        assert_eq!(said, ruled);
    }
}
