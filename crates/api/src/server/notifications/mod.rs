//! E-mail and webhooks.

mod messages;
mod webhooks;
