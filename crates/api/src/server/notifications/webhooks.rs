//! Conversions between the service's records and API types: webhooks.

use attestry_service::notifications::webhooks::WebhookTold;

use crate::{notifications::webhooks::WebhookInfo, server::format::time};

impl WebhookInfo {
    #[doc(hidden)]
    pub fn of(told: WebhookTold, secret: Option<String>) -> Self {
        Self { url: told.url, registered_at: time(told.registered_at), secret }
    }
}
