//! E-mail and webhooks.

pub mod messages;
pub mod webhooks;
