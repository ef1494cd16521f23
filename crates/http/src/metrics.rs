//! Counts and durations by route pattern, in Prometheus' text format.

use std::{
    sync::{Mutex, PoisonError},
    time::{Duration, Instant},
};

use attestry_api::problem::Problem;
use attestry_service::{ServiceError, installation::Replication, kernel::health::Dependency};
use axum::{
    Router,
    extract::{MatchedPath, Request, State},
    http::{Method, StatusCode, header},
    response::{IntoResponse as _, Response},
    routing::{any, get},
};
use metrics_exporter_prometheus::{BuildError, Matcher, PrometheusBuilder, PrometheusHandle};

use super::{AppState, probes};

/// Upper bounds of the buckets for durations, in seconds.
const SECONDS: [f64; 12] =
    [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 5.0];
/// Upper bounds of the buckets for batch sizes.
const ENTRIES: [f64; 8] = [1.0, 4.0, 16.0, 64.0, 128.0, 256.0, 512.0, 1024.0];

/// How often samples are folded into their buckets. Until then, or until a scrape, each one takes memory.
const UPKEEP_EVERY: Duration = Duration::from_secs(5);

/// The recorder of this process: there can be one, and services that share the process share it.
static RECORDER: Mutex<Option<PrometheusHandle>> = Mutex::new(None);

/// Installs the recorder, or finds the one installed before.
///
/// # Errors
/// [`BuildError`] if the process has a recorder of another kind.
pub fn install() -> Result<PrometheusHandle, BuildError> {
    // The lock covers the installation, so that of two services that start at once only one makes
    // it.
    let mut recorder = RECORDER.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(installed) = &*recorder {
        return Ok(installed.clone());
    }
    let handle = PrometheusBuilder::new()
        .set_buckets_for_metric(Matcher::Suffix("_seconds".into()), &SECONDS)?
        .set_buckets_for_metric(Matcher::Suffix("_entries".into()), &ENTRIES)?
        .install_recorder()?;
    register_zeros();
    let upkept = handle.clone();
    let upkeep = move || {
        loop {
            std::thread::sleep(UPKEEP_EVERY);
            upkept.run_upkeep();
        }
    };
    if let Err(error) = std::thread::Builder::new().name("metrics".to_owned()).spawn(upkeep) {
        tracing::warn!(%error, "metrics will take memory until they are scraped");
    }
    Ok(recorder.insert(handle).clone())
}

/// Exports the series that alerts watch from the start: Prometheus sees no increase in a counter that first appears at 1.
fn register_zeros() {
    metrics::gauge!("attestry_batch_pending_entries").increment(0.0);
    metrics::counter!("attestry_security_events_lost_total").increment(0);
    for outcome in ["committed", "failed"] {
        metrics::counter!("attestry_batches_total", "outcome" => outcome).increment(0);
    }
}

/// The page of metrics.
pub(super) async fn page(app: &AppState) -> Response {
    ([(header::CONTENT_TYPE, "text/plain; version=0.0.4")], render(app).await).into_response()
}

/// Takes the metrics out of `router`. Returns the rest, and a router that has only them.
#[doc(hidden)]
pub fn split_off(router: Router, app: AppState) -> [Router; 2] {
    let moved = async || Problem::not_found("metrics are served on a separate address");
    [
        Router::new().route("/metrics", any(moved)).fallback_service(router),
        Router::new().route("/metrics", get(async |State(app)| page(&app).await)).with_state(app),
    ]
}

/// All metrics as text. How it is with checkpoints is looked up now: where none is signed any more, nothing happens
/// that would be counted.
async fn render(app: &AppState) -> String {
    let (not_ready, failing, ()) = tokio::join!(
        probes::not_ready(app),
        app.service.audit.failing_dependencies(),
        count_work(app)
    );
    let flag = |is_set: bool| f64::from(u8::from(is_set));
    metrics::gauge!("attestry_ready").set(flag(not_ready.is_none()));
    metrics::gauge!("attestry_log_stopped").set(flag(probes::not_live(app).is_some()));
    metrics::gauge!("attestry_disk_full").set(flag(failing.contains(&Dependency::Disk)));
    for dependency in Dependency::ALL {
        metrics::gauge!("attestry_dependency_up", "dependency" => dependency.label())
            .set(flag(!failing.contains(&dependency)));
    }
    let log = app.service.log();
    // The checkpoint first, for the log only grows.
    let checkpoint = log.checkpoint();
    let waiting = log.head().size.0.saturating_sub(checkpoint.head.size.0);
    metrics::gauge!("attestry_checkpoint_timestamp_seconds").set(checkpoint.signed_at as f64);
    metrics::gauge!("attestry_checkpoint_waiting_entries").set(waiting as f64);
    app.metrics.render()
}

/// Without the database, the last values stay.
async fn count_work(app: &AppState) {
    let count = async {
        let backed_up_at = app.service.audit.backed_up_at().await?.unwrap_or(0);
        metrics::gauge!("attestry_backup_timestamp_seconds").set(backed_up_at as f64);
        app.service.log().refuse_if_lost()?;
        if let Some((state, lag)) = app.service.audit.replication().await? {
            for it in Replication::ALL {
                metrics::gauge!("attestry_replica_state", "state" => it.label())
                    .set(u8::from(it == state));
            }
            metrics::gauge!("attestry_replica_lag_seconds").set(lag);
        }
        let (pending, waiting_s) = app.service.audit.erasure_backlog().await?;
        metrics::gauge!("attestry_erasures_pending").set(pending as f64);
        metrics::gauge!("attestry_erasure_waiting_seconds").set(waiting_s as f64);
        metrics::gauge!("attestry_cases_overdue")
            .set(app.service.legal.overdue_cases().await? as f64);
        Ok::<_, ServiceError>(())
    };
    match tokio::time::timeout(probes::DATABASE_WAIT_MAX, count).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => tracing::warn!(%error, "some metrics could not be updated"),
        Err(_) => tracing::warn!("some metrics could not be updated in time"),
    }
}

/// A request that is being served.
pub(super) struct Measurement {
    /// The route's pattern; never the path itself, which names submissions.
    route: Option<MatchedPath>,
    method: &'static str,
    started: Instant,
}

impl Measurement {
    pub(super) fn begin(request: &Request) -> Self {
        let (route, method) = (request.extensions().get().cloned(), label_of(request.method()));
        Self { route, method, started: Instant::now() }
    }

    /// The method and the route's pattern.
    pub(super) fn operation(&self) -> (&'static str, &str) {
        (self.method, self.route.as_ref().map_or("none", MatchedPath::as_str))
    }

    pub(super) fn end(self, status: StatusCode) {
        let (method, route) = self.operation();
        let (route, status) = (route.to_owned(), status.as_str().to_owned());
        metrics::counter!("attestry_requests_total", "route" => route.clone(), "method" => method, "status" => status)
            .increment(1);
        metrics::histogram!("attestry_request_seconds", "route" => route)
            .record(self.started.elapsed());
    }
}

/// The method, if it is a common one: callers make up others, and each label value takes memory for
/// ever.
fn label_of(method: &Method) -> &'static str {
    match *method {
        Method::GET => "GET",
        Method::HEAD => "HEAD",
        Method::POST => "POST",
        Method::PUT => "PUT",
        Method::PATCH => "PATCH",
        Method::DELETE => "DELETE",
        Method::OPTIONS => "OPTIONS",
        _ => "other",
    }
}
