//! Conversions between the service's records and API types: webhooks.

use attestry_api::{
    notifications::webhooks::WebhookInfo,
    server::{bridge::FromRecord, format::time},
};

use crate::notifications::webhooks::WebhookTold;

impl FromRecord<WebhookTold> for WebhookInfo {
    fn from_record(webhook: WebhookTold) -> Self {
        Self { url: webhook.url, registered_at: time(webhook.registered_at), secret: None }
    }
}
