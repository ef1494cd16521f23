//! `attestry bench soak`: a mixed load below the peak rate, then three times that rate.

use std::{
    net::SocketAddr,
    path::Path,
    process::ExitCode,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use attestry_client::{Client, failure::Failure};
use attestry_platform::{
    entropy::{OsEntropy, random_bytes},
    keys::LocalSigner,
};
use attestry_policy::clauses::ClauseCatalogue;
use attestry_proof::payload::{
    fields::SubmissionId,
    hold::HoldScope,
    withdrawal::{Scope, WithdrawalReason},
};
use attestry_sdk::{
    signing::{SigningOptions, preview::catalogue},
    statements::draft_withdrawal,
};
use attestry_service::kernel::own_ids::own_id;
use attestry_terminal::{Output, block_on};
use futures_util::future::try_join;
use http::{Request, StatusCode, header};
use http_body_util::Full;
use serde::Serialize;
use tokio::{
    task::JoinSet,
    time::{Instant, sleep_until},
};
use uuid::Uuid;

use super::{
    append::{address_of, contractors},
    child::{ServiceOptions, ServiceProcess},
    fill::fill,
    load,
    machine::{Machine, median},
    members::{Enroller, sign_and_register},
    statements::Template,
};

/// How long the peak rate is measured, and how long the overload lasts.
const PHASE: Duration = Duration::from_secs(10);
/// Connections below the peak, and during the overload.
const CONNECTIONS: usize = 128;
const OVERLOAD_CONNECTIONS: usize = 3_000;
/// Interval between rounds of reads, a withdrawal and a legal hold.
const ROUND: Duration = Duration::from_secs(1);
/// Limits past which the run fails.
const MEMORY_GROWTH_MAX: f64 = 1.15;
const RECOVERY_MAX: Duration = Duration::from_secs(5);

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Seconds of load at 80% of the peak rate. The overload that follows opens 3,000 connections.
    #[arg(long, default_value_t = 1_200, value_parser = clap::value_parser!(u32).range(4..))]
    seconds: u32,
    #[command(flatten)]
    subject: ServiceOptions,
}

#[derive(Debug, Serialize)]
struct Report {
    peak_per_second: f64,
    steady: Phase,
    overload: Phase,
    /// The median of the last quarter of the steady load, divided by that of the second.
    memory_growth: Option<f64>,
    memory_peak_bytes: Option<u64>,
    /// From the end of the overload until all requests complete and a new attestation is logged.
    recovery_seconds: f64,
    machine: Machine,
}

#[derive(Debug, Serialize)]
struct Phase {
    logged_per_second: f64,
    shed_per_second: f64,
    /// Each is a withdrawal and a legal hold.
    rounds: usize,
    slowest_round_seconds: f64,
}

/// Measures and prints.
///
/// # Errors
/// A request fails, or the service misses a limit.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let directory = tempfile::tempdir().map_err(Failure::service)?;
    let service = arguments.subject.start(&directory.path().join("data"))?;
    let time = Duration::from_secs(arguments.seconds.into());
    let report = block_on(measure(time, &service, directory.path()))?;
    service.stop()?;
    output.heading(format_args!("peak: {:.0} attestations per second", report.peak_per_second));
    output.line(format_args!("  {}, client and service together", report.machine));
    for (name, phase) in [("80% of peak", &report.steady), ("3 times peak", &report.overload)] {
        output.heading(name);
        output.row("logged per second", phase.logged_per_second, 0);
        output.row("shed per second", phase.shed_per_second, 0);
        output.row("withdrawals, each with a legal hold", phase.rounds, 0);
        output.row("slowest of them, s", phase.slowest_round_seconds, 2);
    }
    output.row("recovery, s", report.recovery_seconds, 2);
    if let Some(growth) = report.memory_growth {
        output.row("memory at 80%, last quarter / second", growth, 2);
    }
    let faults = [
        (report.steady.shed_per_second > 0.0, "requests were shed below the peak rate"),
        (report.memory_growth.is_some_and(|it| it > MEMORY_GROWTH_MAX), "memory kept growing"),
        (report.overload.shed_per_second == 0.0, "nothing was shed during the overload"),
        (report.recovery_seconds > RECOVERY_MAX.as_secs_f64(), "recovery took too long"),
    ];
    if let Some((_, fault)) = faults.iter().find(|(is_so, _)| *is_so) {
        return Err(Failure::refused(format!("{fault}: {}", serde_json::json!(report))));
    }
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

async fn measure(
    time: Duration,
    service: &ServiceProcess,
    directory: &Path,
) -> Result<Report, Failure> {
    let trust = directory.join("trust.policy");
    let (enroller, admin) = Enroller::first(service, &trust).await?;
    let about = admin.about().await?;
    let senders = Arc::new(Senders {
        address: address_of(service.url())?,
        template: Template::new(&about.clause_sets, &about.origin)?,
        signers: contractors(&admin, service.url()).await?,
    });
    let contractor = enroller.member(&admin, "contractor", "cara").await?;
    let rounds = (time + 2 * PHASE).div_duration_f64(ROUND) as usize;
    let submissions = fill(rounds, &admin, std::slice::from_ref(contractor.signer()?)).await?;
    let mut priority = PriorityTraffic {
        officer: enroller.member(&admin, "legal", "lena").await?.for_purpose("legal"),
        catalogue: catalogue(&admin).await?,
        signing: SigningOptions::default(),
        submissions: submissions.into_iter().map(|(_, id)| id).collect(),
        contractor,
        memory: Vec::new(),
    };

    let (peak_per_second, _) = senders.send(CONNECTIONS, f64::INFINITY, PHASE).await?;
    let sending = senders.send(CONNECTIONS, 0.8 * peak_per_second, time);
    let steady = Phase::of(try_join(sending, priority.work(service, time)).await?);
    let quarter = priority.memory.len() / 4;
    let of_quarter = |at: usize| median(priority.memory[at * quarter..][..quarter].to_vec());
    let memory_growth = (quarter > 0).then(|| of_quarter(3) / of_quarter(1));

    let ends = Instant::now() + PHASE;
    let sending = senders.send(OVERLOAD_CONNECTIONS, 3.0 * peak_per_second, PHASE);
    let overload = Phase::of(try_join(sending, priority.work(service, PHASE)).await?);
    admin.register(senders.template.fresh(&senders.signers[0])?.bytes.to_vec()).await?;
    Ok(Report {
        peak_per_second,
        steady,
        overload,
        memory_growth,
        memory_peak_bytes: service.memory_peak_bytes(),
        recovery_seconds: ends.elapsed().as_secs_f64(),
        machine: Machine::this(),
    })
}

impl Phase {
    fn of(((logged_per_second, shed_per_second), rounds): ((f64, f64), Vec<f64>)) -> Self {
        let slowest_round_seconds = rounds.iter().copied().fold(0.0, f64::max);
        Self { logged_per_second, shed_per_second, rounds: rounds.len(), slowest_round_seconds }
    }
}

/// Contractors who send attestations, signed as they go.
struct Senders {
    address: SocketAddr,
    template: Template,
    signers: Vec<LocalSigner>,
}

/// When each request is due, even if earlier ones are pending.
struct Schedule {
    started: Instant,
    time: Duration,
    per_second: f64,
    next: AtomicU64,
}

impl Schedule {
    /// Waits until the next request is due; returns whether there is one.
    async fn next(&self) -> bool {
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        let due = Duration::from_secs_f64(number as f64 / self.per_second);
        let is_in_time = due.max(self.started.elapsed()) < self.time;
        if is_in_time && due > self.started.elapsed() {
            sleep_until(self.started + due).await;
        }
        is_in_time
    }
}

impl Senders {
    /// Offers a rate for some time; returns how many requests per second were logged, and how many shed.
    async fn send(
        self: &Arc<Self>,
        connections: usize,
        per_second: f64,
        time: Duration,
    ) -> Result<(f64, f64), Failure> {
        let (started, next) = (Instant::now(), AtomicU64::new(0));
        let schedule = Arc::new(Schedule { started, time, per_second, next });
        let mut workers = JoinSet::new();
        for number in 0..connections {
            let connection = load::connect(self.address).await?;
            workers.spawn(Arc::clone(self).work(number, connection, Arc::clone(&schedule)));
        }
        let (mut logged, mut shed) = (0, 0);
        while let Some(worked) = workers.join_next().await {
            let counts = worked.map_err(Failure::service)??;
            (logged, shed) = (logged + counts.0, shed + counts.1);
        }
        let seconds = started.elapsed().as_secs_f64();
        Ok((f64::from(logged) / seconds, f64::from(shed) / seconds))
    }

    async fn work(
        self: Arc<Self>,
        number: usize,
        mut connection: load::Connection,
        schedule: Arc<Schedule>,
    ) -> Result<(u32, u32), Failure> {
        let (mut logged, mut shed, mut again) = (0, 0, None);
        while schedule.next().await {
            let statement = match again.take() {
                Some(statement) => statement,
                None => self.template.fresh(&self.signers[number % self.signers.len()])?.bytes,
            };
            let request = Request::post("/entries")
                .header(header::HOST, self.address.to_string())
                .header(header::CONTENT_TYPE, "application/cose")
                .body(Full::new(statement.clone()))
                .map_err(Failure::service)?;
            match load::round_trip(&mut connection, request).await?.0 {
                StatusCode::CREATED => logged += 1,
                StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE => {
                    (shed, again) = (shed + 1, Some(statement));
                }
                status => return Err(Failure::refused(format!("the service answered {status}"))),
            }
        }
        Ok((logged, shed))
    }
}

/// Traffic that must survive any load.
struct PriorityTraffic {
    contractor: Client,
    officer: Client,
    catalogue: ClauseCatalogue,
    signing: SigningOptions,
    /// The contractor's submissions that are not withdrawn yet.
    submissions: Vec<Uuid>,
    /// The service's resident bytes after each round.
    memory: Vec<f64>,
}

impl PriorityTraffic {
    /// Does a round each second; returns the seconds that each took.
    async fn work(
        &mut self,
        service: &ServiceProcess,
        time: Duration,
    ) -> Result<Vec<f64>, Failure> {
        let (ends, mut rounds) = (Instant::now() + time, Vec::new());
        while Instant::now() + ROUND <= ends
            && let Some(id) = self.submissions.pop()
        {
            let started = Instant::now();
            self.round(id).await?;
            rounds.push(started.elapsed().as_secs_f64());
            self.memory.extend(service.memory_bytes().map(|bytes| bytes as f64));
            sleep_until(started + ROUND).await;
        }
        Ok(rounds)
    }

    async fn round(&self, id: Uuid) -> Result<(), Failure> {
        let hold = own_id(random_bytes(&OsEntropy));
        let body = super::statements::hold(
            SubmissionId(hold),
            HoldScope::Submissions(vec![SubmissionId(id)]),
        )?;
        let held = self.signing.draft(&self.catalogue, body)?;
        let withdrawing = async {
            let (contractor, why) = (&self.contractor, (WithdrawalReason::ChangedMind, false));
            let payload =
                draft_withdrawal(contractor, &self.catalogue, id, Scope::Everything, why, None);
            sign_and_register(contractor, id, &payload.await?).await
        };
        let reading = self.officer.custody(id);
        tokio::try_join!(sign_and_register(&self.officer, hold, &held), withdrawing, reading)
            .map(drop)
    }
}
