//! Conversions between the service's types and the JSON bodies of `attestry-api`.

mod clearance;
mod custody;
mod identity;
mod legal;
mod policies;
mod portal;
mod problem;
mod releases;
mod webhooks;
