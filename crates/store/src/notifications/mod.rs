//! E-mail and webhooks.

pub mod outbox;
pub mod webhooks;
