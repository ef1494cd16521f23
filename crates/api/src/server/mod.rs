//! Conversions between API types and the service's records.

mod clearance;
pub mod format;
mod identity;
mod intake;
mod legal;
mod notifications;
mod policies;
mod portal;
pub mod problem;
mod registration;
mod releases;
mod transparency;
