//! Administrative acts in the log, and which programs they have put under dual control.

use std::collections::{BTreeMap, HashMap};

use attestry_proof::{
    cose::{ContentType, Subject},
    key::Thumbprint,
    payload::{Announcement, Payload, governance::AdminEvent},
    size::LeafIndex,
};
use attestry_store::ledger::{Precondition, StoredPayload};

use super::{
    Kernel,
    security::{Event, KeyChange},
};
use crate::ServiceError;

/// Entries read at a time.
const PAGE: u32 = 500;

/// What this process has read of the events. The log only grows, so nothing here becomes stale.
#[derive(Default)]
pub(super) struct Events(tokio::sync::Mutex<Read>);

#[derive(Default)]
struct Read {
    /// Where to continue, for each key that the service has had.
    next: HashMap<Thumbprint, LeafIndex>,
    dual_control: BTreeMap<String, LeafIndex>,
}

impl Kernel {
    /// Logs an administrative act publicly, and returns its position.
    pub(crate) async fn log_event(
        &self,
        event: AdminEvent,
        preconditions: Vec<Precondition>,
    ) -> Result<LeafIndex, ServiceError> {
        let current = self.ledger.people().policies(1).await?.pop();
        let stated = match current {
            Some(record) => self.policy_stated_at(record.index).await?,
            None => None,
        };
        let program = event.program().as_str();
        let reported = match &event {
            AdminEvent::DualControl { .. } => Event::setting(program, "dual-control", true),
            AdminEvent::EraseIdentity { key, .. } => {
                Event::Key { key: key.0, change: KeyChange::IdentityErasureApproved }
            }
            AdminEvent::AdminRecovery { .. } => {
                Event::setting(program, "administrator-invited-from-host", true)
            }
            AdminEvent::ServiceToken { account, .. } => {
                Event::setting(program, "service-account-token", account.to_string())
            }
            _ => Event::setting(program, "other", true),
        };
        let missing = || ServiceError::NotFound { what: "policy", id: "in this log".to_owned() };
        let payload = Payload::from(Announcement::recording(stated.ok_or_else(missing)?, event)?);
        let service = &*self.log.signers().service;
        let about = (ContentType::Policy, Subject::Key(service.public_key().thumbprint()));
        let candidate =
            self.own_entry(self.now(), about, &payload, (preconditions, vec![])).await?;
        Ok(self.append_reporting(candidate, reported).await?.index)
    }

    /// The entry that put a program under dual control.
    pub(crate) async fn dual_control_since(
        &self,
        program: &str,
    ) -> Result<Option<LeafIndex>, ServiceError> {
        let mut read = self.events.0.lock().await;
        if !read.dual_control.contains_key(program) {
            for key in self.service_keys() {
                self.read_events(key, &mut read).await?;
            }
        }
        Ok(read.dual_control.get(program).copied())
    }

    pub(crate) async fn has_dual_control(&self, program: &str) -> Result<bool, ServiceError> {
        Ok(self.dual_control_since(program).await?.is_some())
    }

    /// The IDs of every key that the service has had, oldest first.
    pub(crate) fn service_keys(&self) -> Vec<Thumbprint> {
        let replaced = self.log.lineage().new_keys().map(|keys| keys.service[0]);
        replaced
            .chain([self.log.signers().service.public_key()])
            .map(|key| key.thumbprint())
            .collect()
    }

    async fn read_events(&self, key: Thumbprint, read: &mut Read) -> Result<(), ServiceError> {
        loop {
            let from = read.next.get(&key).copied().unwrap_or(LeafIndex(0));
            let page = self.ledger.entries_about(Subject::Key(key), from, PAGE).await?;
            for entry in &page {
                if let Some(Payload::Policy(policy)) = self.public_payload_at(entry.index).await?
                    && let Some(AdminEvent::DualControl { program, .. }) = policy.event()
                {
                    read.dual_control.entry(program.as_str().to_owned()).or_insert(entry.index);
                }
                read.next.insert(key, LeafIndex(entry.index.0 + 1));
            }
            if page.len() < PAGE as usize {
                return Ok(());
            }
        }
    }

    /// The payload at a position, if it is public.
    pub(crate) async fn public_payload_at(
        &self,
        index: LeafIndex,
    ) -> Result<Option<Payload>, ServiceError> {
        match self.ledger.payload(index).await? {
            Some((_, StoredPayload::Public(bytes))) => Ok(Some(Payload::parse(&bytes, false)?)),
            _ => Ok(None),
        }
    }
}
