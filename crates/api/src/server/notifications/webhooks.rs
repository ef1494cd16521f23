//! Conversions between the service's records and API types: webhooks.

use crate::{notifications::webhooks::WebhookInfo, server::bridge::FromRecord};

impl WebhookInfo {
    #[doc(hidden)]
    pub fn of<Webhook>(webhook: Webhook, secret: Option<String>) -> Self
    where
        Self: FromRecord<Webhook>,
    {
        Self { secret, ..Self::from_record(webhook) }
    }
}
