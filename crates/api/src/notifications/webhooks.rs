//! Request and response bodies: webhooks.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A webhook to register.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WebhookRequest {
    /// A public https URL.
    pub url: String,
}

/// The caller's webhook.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
pub struct WebhookInfo {
    /// Its URL.
    pub url: String,
    /// When it was registered.
    pub registered_at: String,
    /// The secret that signs deliveries (Standard Webhooks, `whsec_…`). It is shown once, at
    /// registration.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub secret: Option<String>,
}
