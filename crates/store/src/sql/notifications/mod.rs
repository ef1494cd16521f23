//! E-mail and webhooks.

pub(super) mod outbox;
pub(super) mod webhooks;
