//! The set-up's test e-mail. It bypasses the outbox, so its result is known at once and nothing is stored or retried.

use std::{sync::atomic::Ordering, time::Duration};

use attestry_connectors::mail::{Delivery, Outgoing};
use attestry_platform::entropy::random_uuid;
use futures_util::future::BoxFuture;

use crate::{Service, ServiceError};

/// Longest wait for the mail server.
const WAIT_MAX: Duration = Duration::from_secs(15);

/// What became of a test e-mail. Texts are the mail client's diagnosis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TestMail {
    /// The mail server accepted it.
    Accepted,
    /// No mail server is configured.
    NotConfigured,
    /// Connecting or logging in failed.
    Unreachable(String),
    /// The mail server refused this message.
    Refused(String),
}

impl Service {
    /// Whether a mail server is configured, and this process has not failed to reach it at the last attempt.
    #[must_use]
    pub fn is_mail_working(&self) -> bool {
        self.notifications.can_send() && !self.notifications.is_unreachable.load(Ordering::Relaxed)
    }

    /// Sends a fixed text to an address, for the holder of the set-up link.
    pub fn send_test_mail<'a>(
        &'a self,
        code: &'a str,
        to: &'a str,
    ) -> BoxFuture<'a, Result<TestMail, ServiceError>> {
        Box::pin(async move {
            self.require_setup_code(code).await?;
            let Some(courier) = self.notifications.test_courier.get() else {
                return Ok(TestMail::NotConfigured);
            };
            let outgoing = Outgoing {
                id: random_uuid(&*self.kernel.entropy),
                at: self.kernel.now(),
                to: to.trim().to_owned(),
                name: None,
                subject: "Test e-mail from Attestry".to_owned(),
                body: format!(
                    "E-mail from {} reaches you. You can finish the setup.\n",
                    self.kernel.log.origin()
                ),
            };
            let send = async {
                let mut courier = courier.lock().await;
                let delivery = courier.deliver(&outgoing).await;
                courier.close().await;
                delivery
            };
            let result = match tokio::time::timeout(WAIT_MAX, send).await {
                Ok(Delivery::Taken) => TestMail::Accepted,
                Ok(Delivery::Later(cause) | Delivery::Never(cause)) => TestMail::Refused(cause),
                Ok(Delivery::NoServer(cause)) => TestMail::Unreachable(cause),
                Err(_) => {
                    TestMail::Unreachable(format!("no answer in {} seconds", WAIT_MAX.as_secs()))
                }
            };
            let is_unreachable = matches!(result, TestMail::Unreachable(_));
            self.notifications.is_unreachable.store(is_unreachable, Ordering::Relaxed);
            Ok(result)
        })
    }
}
