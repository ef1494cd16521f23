//! What each job does in one run.

use std::{
    collections::HashMap,
    sync::{Arc, atomic::Ordering},
    time::{Duration, Instant},
};

use attestry_connectors::{mail::Courier, timestamp::Authority, webhook::Caller, witness::Witness};
use attestry_proof::size::TreeSize;
use futures_util::future::BoxFuture;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

use super::runner::{Next, Scope, Target, Task};
use crate::{
    Service, ServiceError,
    intake::IntakeService,
    kernel::{Kernel, setback},
    notifications::outbox::Round,
    transparency::timestamps::Attempts,
};

/// Delay after the mail server could not be reached.
const MAIL_RETRY: Duration = Duration::from_secs(10);
/// Time from one check of the open cases to the next. Events in between share an e-mail.
const REMIND_EVERY_S: i64 = 60;

/// Drafts change without a log entry, so the index looks for changes this often, and before each search.
const INDEX_ITEMS_EVERY: Duration = Duration::from_secs(15);

/// Time from the start to the first sweep.
const SWEEP_FIRST: Duration = Duration::from_secs(60);
/// Time from one sweep to the next.
const SWEEP_EVERY: Duration = Duration::from_secs(3600);

type Run<'a> = BoxFuture<'a, Result<Next, ServiceError>>;

impl Target for Service {
    fn closing(&self) -> &CancellationToken {
        &self.kernel.closing
    }

    fn kernel(&self) -> Option<&Kernel> {
        Some(&self.kernel)
    }
}

impl Target for IntakeService {
    fn closing(&self) -> &CancellationToken {
        &self.kernel.closing
    }

    fn kernel(&self) -> Option<&Kernel> {
        Some(&self.kernel)
    }
}

impl Service {
    /// Does one page of everything that follows from statements. A step that fails holds up no other.
    ///
    /// # Errors
    /// A failing store.
    pub fn catch_up(&self) -> BoxFuture<'_, Result<(), ServiceError>> {
        Box::pin(async { self.catch_up_page().await.map(drop) })
    }

    /// Returns whether more decisions or statuses may be due.
    fn catch_up_page(&self) -> BoxFuture<'_, Result<bool, ServiceError>> {
        Box::pin(async {
            if let Err(error) = Box::pin(self.legal.hold_later_matches()).await {
                setback::note("new matches could not be put under their legal holds", &error);
            }
            if let Err(error) = Box::pin(self.legal.follow_revocations()).await {
                setback::note("work could not be suspended after a revocation", &error);
            }
            if let Err(error) = Box::pin(self.clearance.follow_claims()).await {
                setback::note("copies of quarantined content could not be flagged", &error);
            }
            let is_behind = self.clearance.publish_due().await?;
            // Only once all of a large change is published, so that few notices cover it.
            if !is_behind && let Err(error) = self.releases.notify_consumers().await {
                setback::note("consumers could not be notified", &error);
            }
            if let Err(error) = self.legal.remind_custodians().await {
                setback::note("custodians could not be reminded", &error);
            }
            if let Err(error) = self.legal.open_retention_cases().await {
                setback::note("retention periods could not be checked", &error);
            }
            if let Err(error) = self.notifications.complete_recoveries().await {
                setback::note("lost keys could not be replaced", &error);
            }
            let followed = Box::pin(self.follow_cases_without_delaying_recalls()).await;
            if let Err(error) = Box::pin(self.portal.follow_drafts()).await {
                setback::note("events about drafts could not be recorded", &error);
            }
            followed.map(|()| is_behind)
        })
    }

    /// A large erasure takes long. Withdrawals and holds that come meanwhile must still take effect.
    async fn follow_cases_without_delaying_recalls(&self) -> Result<(), ServiceError> {
        const PAUSE: std::time::Duration = std::time::Duration::from_millis(900);
        let ended = tokio_util::sync::CancellationToken::new();
        let following = async {
            let _ends = ended.drop_guard_ref();
            self.legal.follow_cases().await
        };
        let recall = || async {
            Box::pin(self.legal.open_withdrawal_cases()).await?;
            if !Box::pin(self.clearance.publish_due()).await? {
                Box::pin(self.releases.notify_consumers()).await?;
            }
            Ok::<_, ServiceError>(())
        };
        let recalling = async {
            while tokio::time::timeout(PAUSE, ended.cancelled()).await.is_err() {
                if let Err(error) = recall().await {
                    setback::note("withdrawals and holds could not be followed", &error);
                }
            }
        };
        tokio::join!(following, recalling).0
    }
}

pub(super) struct CatchUp;

impl Task<Service> for CatchUp {
    fn name(&self) -> &'static str {
        "catch-up"
    }

    fn run<'a>(&'a mut self, service: &'a Service) -> Run<'a> {
        const PAUSE_WHEN_BEHIND: Duration = Duration::from_millis(20);
        Box::pin(async {
            let is_behind = service.catch_up_page().await?;
            Ok(if is_behind { Next::After(PAUSE_WHEN_BEHIND) } else { Next::Tick })
        })
    }
}

pub(super) struct CountAnswers;

impl Task<Service> for CountAnswers {
    fn name(&self) -> &'static str {
        "count-answers"
    }

    fn run<'a>(&'a mut self, service: &'a Service) -> Run<'a> {
        Box::pin(async { service.releases.count_next_release(None).await.map(|_| Next::Tick) })
    }
}

pub(super) struct CleanUp;

impl Task<Service> for CleanUp {
    fn name(&self) -> &'static str {
        "clean-up"
    }

    /// It refreshes by itself, and only if there is work.
    fn scope(&self) -> Scope {
        Scope::Membership
    }

    fn run<'a>(&'a mut self, service: &'a Service) -> Run<'a> {
        Box::pin(async { service.legal.clean_up_unopened().await.map(|()| Next::Tick) })
    }
}

/// Keeps up with the log, so that searches and decisions find no backlog. Files cost far more to read: they get one round
/// per tick while the log grows, and otherwise pauses as long as each round took.
#[derive(Default)]
pub(super) struct Index {
    size: Option<TreeSize>,
    /// When drafts and attachments were last compared with the index.
    items_at: Option<Instant>,
}

impl Task<Service> for Index {
    fn name(&self) -> &'static str {
        "index"
    }

    fn scope(&self) -> Scope {
        Scope::EveryNode
    }

    fn run<'a>(&'a mut self, service: &'a Service) -> Run<'a> {
        Box::pin(async {
            let (started, size) = (Instant::now(), service.log().head().size);
            let is_idle = self.size.replace(size) == Some(size);
            if service.follow_log().await? {
                return Ok(Next::After(Duration::ZERO));
            }
            let mut more = service.intake.read_texts().await?;
            service.clearance.compare_late_texts().await?;
            if self.items_at.is_none_or(|at| at.elapsed() >= INDEX_ITEMS_EVERY) {
                let is_behind = service.legal.follow_items().await?;
                self.items_at = (!is_behind).then(Instant::now);
                more |= is_behind;
            }
            Ok(if more && is_idle { Next::After(started.elapsed()) } else { Next::Tick })
        })
    }
}

#[derive(Default)]
pub(super) struct Scan {
    failed: HashMap<Uuid, Instant>,
}

impl Task<Service> for Scan {
    fn name(&self) -> &'static str {
        "scan"
    }

    fn scope(&self) -> Scope {
        Scope::EveryNode
    }

    fn start(&mut self, service: &Service) -> Next {
        service.intake.is_scanning.store(true, Ordering::Relaxed);
        Next::Tick
    }

    fn run<'a>(&'a mut self, service: &'a Service) -> Run<'a> {
        Box::pin(async { service.intake.scan_all(&mut self.failed).await.map(|()| Next::Tick) })
    }
}

pub(super) struct Mail {
    courier: Option<Courier>,
    /// When open cases are next checked for reminders, Unix seconds.
    remind_at: i64,
}

impl Mail {
    pub(super) const fn new(courier: Option<Courier>) -> Self {
        Self { courier, remind_at: 0 }
    }
}

impl Task<Service> for Mail {
    fn name(&self) -> &'static str {
        "mail"
    }

    fn start(&mut self, service: &Service) -> Next {
        service.notifications.has_mail_server.store(self.courier.is_some(), Ordering::Relaxed);
        let for_tests =
            self.courier.as_ref().map(|it| tokio::sync::Mutex::new(it.another()).into());
        service.notifications.test_courier.set(for_tests);
        Next::Tick
    }

    fn retry(&self) -> Next {
        Next::After(MAIL_RETRY)
    }

    fn run<'a>(&'a mut self, service: &'a Service) -> Run<'a> {
        Box::pin(async {
            service.legal.route_notices().await;
            if service.now() >= self.remind_at {
                self.remind_at = service.now() + REMIND_EVERY_S;
                if let Err(error) = service.legal.remind_officers().await {
                    setback::note("legal officers could not be reminded", &error);
                }
            }
            if service.send_due(self.courier.as_mut()).await? == Round::NoServer {
                setback::fail_run();
                return Ok(Next::After(MAIL_RETRY));
            }
            let is_behind = self.courier.is_some() && service.notifications.has_mail_due().await?;
            Ok(if is_behind { Next::After(Duration::ZERO) } else { Next::Tick })
        })
    }
}

pub(super) struct Webhooks(pub(super) Caller);

impl Task<Service> for Webhooks {
    fn name(&self) -> &'static str {
        "webhooks"
    }

    fn run<'a>(&'a mut self, service: &'a Service) -> Run<'a> {
        Box::pin(async { service.call_due(&self.0).await.map(|_| Next::Tick) })
    }
}

pub(super) struct Timestamps(pub(super) Authority, pub(super) Attempts);

impl Task<Service> for Timestamps {
    fn name(&self) -> &'static str {
        "timestamps"
    }

    fn run<'a>(&'a mut self, service: &'a Service) -> Run<'a> {
        Box::pin(async { service.stamp_due(&self.0, &mut self.1).await.map(|()| Next::Tick) })
    }
}

pub(super) struct Cosign(pub(super) Arc<Witness>, pub(super) Attempts);

impl Task<Service> for Cosign {
    fn name(&self) -> &'static str {
        "cosign"
    }

    fn run<'a>(&'a mut self, service: &'a Service) -> Run<'a> {
        Box::pin(async {
            if let Err(error) = service.cosign_due(&self.0, &mut self.1).await {
                setback::note(
                    format_args!("{} could not be asked to cosign", self.0.name()),
                    &error,
                );
            }
            Ok(Next::Tick)
        })
    }
}

pub(crate) struct Sweep;

impl Task<IntakeService> for Sweep {
    fn name(&self) -> &'static str {
        "sweep"
    }

    fn start(&mut self, _: &IntakeService) -> Next {
        Next::After(SWEEP_FIRST)
    }

    fn retry(&self) -> Next {
        Next::After(SWEEP_EVERY)
    }

    fn run<'a>(&'a mut self, intake: &'a IntakeService) -> Run<'a> {
        Box::pin(async {
            let swept = intake.sweep().await?;
            if swept != Default::default() {
                tracing::info!(swept.drafts, swept.uploads, "deleted abandoned drafts and uploads");
            }
            Ok(Next::After(SWEEP_EVERY))
        })
    }
}
