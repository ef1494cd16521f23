//! The methods of [`Service`] that forward to the notifications domain, where each is documented.

use attestry_connectors::{
    mail::Courier,
    webhook::{Caller, Reach},
};
use attestry_store::ledger::KeyRecord;

use super::{outbox::Round, webhooks::WebhookTold};
use crate::{Service, ServiceError};

delegate! {
    to notifications;

    async fn send_due(&'a self, courier: Option<&'a mut Courier>) -> Result<Round, ServiceError>;
    async fn register_webhook(
        &'a self,
        caller: &'a KeyRecord,
        reach: Reach,
        url: &'a str,
    ) -> Result<(WebhookTold, String), ServiceError>;
    async fn webhook(&'a self, caller: &'a KeyRecord) -> Result<Option<WebhookTold>, ServiceError>;
    async fn remove_webhook(&'a self, caller: &'a KeyRecord) -> Result<(), ServiceError>;
    async fn call_due(&'a self, caller: &'a Caller) -> Result<(), ServiceError>;
}

impl Service {
    /// Sets the URL that links in e-mails begin with, without a trailing slash.
    #[doc(hidden)]
    pub fn set_public_url(&self, url: &str) {
        self.notifications.public_url.set(Some(url.to_owned()));
    }
}
