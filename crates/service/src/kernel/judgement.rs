//! The outcome of validating a statement: what the log must recheck, and what commits with it.

use attestry_store::ledger::{Effect, Precondition};

/// What a judgement rests on, and what follows from it.
pub(crate) type Judgement = (Vec<Precondition>, Vec<Effect>);
