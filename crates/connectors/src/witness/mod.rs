//! Witnesses: others who sign a checkpoint once it is proven to continue the last one they saw (C2SP
//! tlog-witness). Asked over HTTP, and believed only under the keys that the operator names.
//!
//! Not here: which checkpoint is shown to whom, and when.

mod asked;
mod reply;
pub mod settings;

pub use self::{
    asked::{Answer, Witness, WitnessError},
    reply::{Cosigned, ReplyError},
};
