//! Anonymizing by party. A client, employer, person or project is one decision, which covers its names, domains,
//! addresses, numbers and logo in every file. What has only weak evidence is suggested, and not replaced.
//!
//! [`Scanner::plan`](crate::Scanner::plan) lists the values, the user edits the [`Plan`], and a
//! [`Copier`](crate::Copier) carries it out. A plan holds the original values, so it stays with the contractor.

mod allowance;
mod area;
pub(crate) mod code;
mod decisions;
mod edit;
mod evidence;
mod forms;
mod group;
mod guard;
mod named;
mod parties;
pub(crate) mod passages;
pub(crate) mod pictures;
mod plan;
mod probe;
mod remaining;
mod replacer;
pub(crate) mod stand_in;
mod stripped;
mod survey;
mod table;
mod variants;
mod verdict;
mod vocabulary;

#[doc(hidden)]
pub use allowance::Allowance;
pub(crate) use area::PlannedArea;
#[doc(hidden)]
pub use decisions::{Decisions, Remains, RemainsSearch};
pub(crate) use edit::Edit;
pub(crate) use evidence::{Columns, Evidence};
#[doc(hidden)]
pub use group::Group;
#[doc(hidden)]
pub use named::{NameCheck, PartyNames};
#[doc(hidden)]
pub use passages::DecisionCheck;
pub use plan::{Action, EntityKind, Kept, Plan, PlanError, Row};
pub(crate) use probe::Probe;
pub(crate) use replacer::Replacer;
#[doc(hidden)]
pub use survey::Survey;
pub(crate) use vocabulary::Vocabulary;
