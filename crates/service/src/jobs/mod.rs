//! Background jobs: each [`Runner`] is driven by an injected [`Tick`]. The service starts one for its own upkeep, and
//! the application another for everything else.
//!
//! Every job is idempotent and keeps its progress in the ledger, so a run that fails or is cut off is made up for by
//! the next one.

mod membership;
mod runner;
mod tasks;
mod tick;
mod upkeep;

use std::sync::{Arc, Weak};

use attestry_connectors::{mail::Courier, timestamp::Authority, webhook::Caller, witness::Witness};

use self::runner::Task;
pub(crate) use self::{
    membership::{Heartbeat, IndexJournal, Reconcile},
    tasks::Sweep,
};
pub use self::{runner::Runner, tick::Tick};
use crate::Service;

/// Something that a service does in the background.
pub struct Job(Box<dyn Task<Service>>);

impl Job {
    /// Makes due clearance decisions, publishes statuses, sends reminders and advances cases.
    #[must_use]
    pub fn catch_up() -> Self {
        Self(Box::new(tasks::CatchUp))
    }

    /// Deletes what this node stored for cases that an outage kept from opening.
    #[doc(hidden)]
    #[must_use]
    pub fn clean_up() -> Self {
        Self(Box::new(tasks::CleanUp))
    }

    /// Counts what contractors declared about newly released work, for training-data summaries.
    #[doc(hidden)]
    #[must_use]
    pub fn count_answers() -> Self {
        Self(Box::new(tasks::CountAnswers))
    }

    /// Adds new log entries to the search index.
    #[must_use]
    pub fn index() -> Self {
        Self(Box::<tasks::Index>::default())
    }

    /// Drops what this node keeps of content that other nodes erase. Every node of several must run it.
    #[must_use]
    pub fn purge() -> Self {
        Self(Box::<membership::Purge>::default())
    }

    /// Scans submissions for sensitive data.
    #[must_use]
    pub fn scan() -> Self {
        Self(Box::<tasks::Scan>::default())
    }

    /// Routes notices, reminds legal officers and sends queued e-mail. Without a mail server, messages wait until they expire.
    #[must_use]
    pub fn mail(courier: Option<Courier>) -> Self {
        Self(Box::new(tasks::Mail::new(courier)))
    }

    /// Delivers queued webhooks.
    #[must_use]
    pub fn webhooks(caller: Caller) -> Self {
        Self(Box::new(tasks::Webhooks(caller)))
    }

    /// Has checkpoints timestamped.
    #[must_use]
    pub fn timestamps(authority: Authority) -> Self {
        Self(Box::new(tasks::Timestamps(authority, Default::default())))
    }

    /// Has one witness cosign checkpoints.
    #[must_use]
    pub fn cosign(witness: Arc<Witness>) -> Self {
        Self(Box::new(tasks::Cosign(witness, Default::default())))
    }

    async fn run_alone(self, service: Weak<Service>) {
        runner::drive(service, self.0, Tick::default().subscribe()).await;
    }
}

/// Runs [`Job::catch_up`] every second, until the service closes.
pub async fn keep_up(service: Weak<Service>) {
    Job::catch_up().run_alone(service).await;
}

/// Runs [`Job::index`] every second, until the service closes.
pub async fn keep_finding(service: Weak<Service>) {
    Job::index().run_alone(service).await;
}

/// Runs [`Job::scan`] every second, until the service closes.
pub async fn keep_scanning(service: Weak<Service>) {
    Job::scan().run_alone(service).await;
}

/// Runs [`Job::mail`] every second, until the service closes.
pub async fn keep_sending(service: Weak<Service>, courier: Option<Courier>) {
    Job::mail(courier).run_alone(service).await;
}

/// Runs [`Job::webhooks`] every second, until the service closes.
pub async fn keep_calling(service: Weak<Service>, caller: Caller) {
    Job::webhooks(caller).run_alone(service).await;
}

/// Runs [`Job::timestamps`] every second, until the service closes.
pub async fn keep_stamping(service: Weak<Service>, authority: Authority) {
    Job::timestamps(authority).run_alone(service).await;
}

/// Runs [`Job::cosign`] every second, until the service closes.
pub async fn keep_cosigning(service: Weak<Service>, witness: Arc<Witness>) {
    Job::cosign(witness).run_alone(service).await;
}
