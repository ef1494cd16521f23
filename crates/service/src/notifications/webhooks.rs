//! Webhooks: recipients who want to be called are told what to remove as soon as it is known.
//!
//! A call is tried again like a letter, and is as little a proof: whoever gets one reads the log.

use attestry_connectors::webhook::{Answer, Caller, Notice, Reach, Reply, Secret};
use attestry_platform::entropy::random_uuid;
use attestry_policy::letters::Occasion;
use attestry_proof::{cose::Subject, hash::Hash, key::Thumbprint};
use attestry_store::{
    ledger::KeyRecord,
    notifications::{
        outbox::{Attempt, Channel, MessageRecord, NewMessage},
        webhooks::WebhookRecord,
    },
};
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use serde_json::json;
use uuid::Uuid;

use super::{
    NotificationsService,
    instruction::{Act, Copies, Instruction, PAUSED},
    outbox::{noted, open_beside, register_counters, wait},
};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        safeguards::record::Retired,
        sealing::sealed_under,
        setback,
    },
};

/// Calls of one round, all at once: one that nobody answers keeps no other waiting.
const PAGE: u32 = 20;
/// Submissions of one release that a call names; the standard wants calls small.
const NAMED_MAX: usize = 100;
/// Longest wait that a receiver can ask for, so that a call is still tried a few times before it is given up.
const RETRY_AFTER_S_MAX: i64 = 24 * 3_600;

/// What is sealed of a webhook.
#[derive(Serialize, Deserialize)]
struct Registered {
    url: String,
    secret: String,
}

/// A queued call at the time of an attempt.
enum Call {
    /// With the webhook that its recipient has now.
    Ready(Box<(Notice, WebhookRecord)>),
    Paused,
    /// The recipient no longer has a webhook.
    Unwanted,
}

/// What is sealed of a call.
#[derive(Serialize, Deserialize)]
struct Written {
    recipient: String,
    body: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    instruction: Option<Instruction>,
}

/// A webhook, for whoever registered it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WebhookTold {
    /// The address.
    pub url: String,
    /// When it was registered, Unix seconds.
    pub registered_at: i64,
}

impl NotificationsService {
    /// Registers where the caller wants to be called, in the place of what was registered before; answers
    /// with the secret that they know the service by. Nobody is told it again.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::Malformed`] for an address that is not called, or a
    /// failing store or vault.
    #[boxed]
    pub async fn register_webhook(
        &self,
        caller: &KeyRecord,
        reach: Reach,
        url: &str,
    ) -> Result<(WebhookTold, String), ServiceError> {
        self.kernel.authorize(
            Some(caller),
            Action::KeepWebhook,
            Thing::Program(&caller.program),
        )?;
        let recipient = caller.key.thumbprint();
        let under = sealed_under(Subject::Key(recipient));
        self.keep_webhook((recipient, under), webhook_url(reach, url)?).await
    }

    /// Stores a recipient's webhook under the key of `under`, with a new secret.
    pub(crate) async fn keep_webhook(
        &self,
        (recipient, under): (Thumbprint, Uuid),
        url: String,
    ) -> Result<(WebhookTold, String), ServiceError> {
        let secret = Secret::new(self.kernel.random()).to_text();
        let registered = Registered { url: url.clone(), secret: secret.clone() };
        let sealed = self.seal_beside(under, &webhook_bound(under), &registered).await?;
        let registered_at = self.kernel.now();
        let record = WebhookRecord { recipient, under, sealed, registered_at };
        let retired = self.webhook_retirement(recipient).await?;
        self.kernel.journaled(retired, self.kernel.ledger.webhooks().keep_webhook(&record)).await?;
        Ok((WebhookTold { url, registered_at }, secret))
    }

    /// Where the caller is called.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], or a failing store or vault.
    #[boxed]
    pub async fn webhook(&self, caller: &KeyRecord) -> Result<Option<WebhookTold>, ServiceError> {
        self.kernel.authorize(
            Some(caller),
            Action::KeepWebhook,
            Thing::Program(&caller.program),
        )?;
        let record = self.kernel.ledger.webhooks().webhook(caller.key.thumbprint()).await?;
        let Some(record) = record else { return Ok(None) };
        let Registered { url, .. } = self.open_webhook(&record).await?;
        Ok(Some(WebhookTold { url, registered_at: record.registered_at }))
    }

    /// Calls the caller no more, nor for what waits.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`] or a failing store.
    #[boxed]
    pub async fn remove_webhook(&self, caller: &KeyRecord) -> Result<(), ServiceError> {
        self.kernel.authorize(
            Some(caller),
            Action::KeepWebhook,
            Thing::Program(&caller.program),
        )?;
        let key = caller.key.thumbprint();
        let retired = self.webhook_retirement(key).await?;
        match self
            .kernel
            .journaled(retired, self.kernel.ledger.webhooks().drop_webhook(key))
            .await?
        {
            true => Ok(()),
            false => {
                Err(ServiceError::NotFound { what: "webhook for the key", id: key.to_string() })
            }
        }
    }

    /// The journal's record of the end of the recipient's webhook, which keeps a restore from bringing it back.
    async fn webhook_retirement(
        &self,
        recipient: Thumbprint,
    ) -> Result<Option<crate::kernel::safeguards::Safeguard>, ServiceError> {
        let webhook = self.kernel.ledger.webhooks().webhook(recipient).await?;
        Ok(webhook.map(|it| Retired::record(Retired::version_of_webhook(&it))))
    }

    async fn open_webhook(&self, record: &WebhookRecord) -> Result<Registered, ServiceError> {
        let key = self.kernel.vault.existing_key(record.under).await?;
        open_beside(&key, record.under, &webhook_bound(record.under), &record.sealed)
    }

    /// What a recipient is told by webhook, if they have one; sealed under the key of the case or release that it is
    /// `about`.
    pub(crate) async fn call_about(
        &self,
        (about, occasion): (Uuid, &str),
        recipient: Thumbprint,
        copies: &[Copies<'_>],
        act: Option<Act>,
    ) -> Result<Option<NewMessage>, ServiceError> {
        let releases: Vec<_> = copies
            .iter()
            .map(|(release, submissions)| {
                json!({
                    "program": release.program, "version": release.version,
                    "release": release.id,
                    "submissions": submissions.iter().take(NAMED_MAX).collect::<Vec<_>>(),
                    "names_all": submissions.len() <= NAMED_MAX,
                })
            })
            .collect();
        let at = self.kernel.clock.now();
        let case = (occasion == Occasion::RecipientAsked.as_str()).then_some(about);
        let body = json!({
            // The standard joins words by dots.
            "type": occasion.replace('-', "."),
            "timestamp": at.to_rfc3339_opts(chrono::SecondsFormat::Secs, true),
            "data": { "log": self.kernel.log.origin(), "case": case, "releases": releases },
        });
        self.call_with((about, occasion), recipient, body.to_string(), act.map(|it| it.on(copies)))
            .await
    }

    /// A delivery of this body, if the recipient has a webhook.
    pub(crate) async fn call_with(
        &self,
        (about, occasion): (Uuid, &str),
        recipient: Thumbprint,
        body: String,
        instruction: Option<Instruction>,
    ) -> Result<Option<NewMessage>, ServiceError> {
        if self.kernel.ledger.webhooks().webhook(recipient).await?.is_none() {
            return Ok(None);
        }
        let written = Written { recipient: recipient.to_string(), body, instruction };
        let id = random_uuid(&*self.kernel.entropy);
        let sealed = self.seal_beside(about, &call_bound(id), &written).await?;
        let (occasion, channel) = (occasion.to_owned(), Channel::Webhook);
        Ok(Some(NewMessage { id, about, occasion, channel, sealed, at: self.kernel.now() }))
    }

    /// Makes the calls whose time has come.
    ///
    /// # Errors
    /// A failing store.
    #[boxed]
    pub async fn call_due(&self, caller: &Caller) -> Result<(), ServiceError> {
        register_counters(Channel::Webhook);
        let due =
            self.kernel.ledger.outbox().due(Channel::Webhook, self.kernel.now(), PAGE).await?;
        if !due.is_empty() {
            self.kernel.replicated().await?;
        }
        let calls = due.iter().map(|(record, sealed)| self.call(caller, record, sealed));
        for (attempt, (record, _)) in join_all(calls).await.iter().zip(&due) {
            noted(record, attempt);
            self.kernel.ledger.outbox().tried(record.id, self.kernel.now(), attempt).await?;
        }
        Ok(())
    }

    async fn call(&self, caller: &Caller, record: &MessageRecord, sealed: &[u8]) -> Attempt {
        let now = self.kernel.now();
        if self.is_too_old(record, now) {
            let last = record.problem.as_deref().unwrap_or("no delivery was attempted");
            return Attempt::Failed { problem: format!("gave up: {last}") };
        }
        let reply: Reply = match self.notice_of_call(record, sealed).await {
            Ok(Call::Paused) => Answer::Later(PAUSED.into()).into(),
            Ok(Call::Ready(ready)) => {
                let (notice, webhook) = *ready;
                let reply = caller.exchange(&notice).await;
                if reply.is_gone
                    && let Err(error) = self.end_webhook(&webhook).await
                {
                    tracing::warn!(%error, "the webhook will be removed after its next call");
                }
                reply
            }
            Ok(Call::Unwanted) => Answer::Never("the webhook was removed".into()).into(),
            Err(error) if error.is_transient() => {
                setback::note(
                    format_args!("the webhook delivery {} could not be read", record.id),
                    &error,
                );
                Answer::Later("the service could not read it".into()).into()
            }
            Err(error) => {
                tracing::warn!(id = %record.id, %error, "a webhook delivery cannot be decrypted");
                Answer::Never("it cannot be decrypted".into()).into()
            }
        };
        match reply.answer {
            Answer::Taken => Attempt::Sent,
            Answer::Never(problem) => Attempt::Failed { problem },
            Answer::Later(problem) => {
                let asked_s = i64::try_from(reply.retry_after_s.unwrap_or(0)).unwrap_or(i64::MAX);
                let wait_s = wait(record.attempts).max(asked_s.min(RETRY_AFTER_S_MAX));
                Attempt::Again { next_try: now.saturating_add(wait_s), problem }
            }
        }
    }

    /// Removes a webhook whose receiver answered 410, unless another was registered during the call.
    async fn end_webhook(&self, called: &WebhookRecord) -> Result<(), ServiceError> {
        let webhooks = self.kernel.ledger.webhooks();
        if webhooks.webhook(called.recipient).await?.as_ref() == Some(called) {
            webhooks.drop_webhook(called.recipient).await?;
            tracing::info!(key = %called.recipient, "webhook removed: its receiver answered 410");
        }
        Ok(())
    }

    async fn notice_of_call(
        &self,
        record: &MessageRecord,
        sealed: &[u8],
    ) -> Result<Call, ServiceError> {
        let key = self.kernel.vault.existing_key(record.about).await?;
        let written: Written = open_beside(&key, record.about, &call_bound(record.id), sealed)?;
        let Some(recipient) = Thumbprint::from_base64url(&written.recipient) else {
            return Ok(Call::Unwanted);
        };
        let recipient = match self.identity.latest_key(recipient).await {
            // A service account has no key.
            Err(ServiceError::UnknownKey { .. }) => recipient,
            latest => latest?.key.thumbprint(),
        };
        let Some(webhook) = self.kernel.ledger.webhooks().webhook(recipient).await? else {
            return Ok(Call::Unwanted);
        };
        let Some(outdated) = Box::pin(self.outdated_part(written.instruction.as_ref())).await?
        else {
            return Ok(Call::Paused);
        };
        let Registered { url, secret } = self.open_webhook(&webhook).await?;
        let notice = |secret| Notice {
            id: record.id,
            at: self.kernel.now(),
            url,
            secret,
            body: outdated.remove_from_webhook(written.body),
        };
        Ok(Secret::parse(&secret)
            .map(notice)
            .map_or(Call::Unwanted, |notice| Call::Ready(Box::new((notice, webhook)))))
    }
}

/// The canonical form of a URL that the service may call.
pub(crate) fn webhook_url(reach: Reach, url: &str) -> Result<String, ServiceError> {
    reach
        .parse(url)
        .map(String::from)
        .map_err(|error| ServiceError::Malformed { what: "webhook URL", reason: error.to_string() })
}

fn webhook_bound(under: Uuid) -> Hash {
    Hash::of_parts(&[b"attestry/webhook/v1", under.as_bytes()])
}

fn call_bound(id: Uuid) -> Hash {
    Hash::of_parts(&[b"attestry/call/v1", id.as_bytes()])
}
