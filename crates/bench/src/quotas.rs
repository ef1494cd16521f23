//! `attestry bench quotas`: one contractor's submissions, alone and while another contractor is at every limit.

use std::{
    cell::RefCell,
    collections::BTreeMap,
    path::Path,
    process::ExitCode,
    time::{Duration, Instant},
};

use attestry_client::{Client, Part, failure::Failure};
use attestry_platform::entropy::{OsEntropy, random_bytes, random_uuid};
use attestry_proof::hash::Hash;
use attestry_sdk::{Progress, submit::deliver};
use attestry_terminal::{Output, block_on};
use futures_util::{StreamExt as _, future::try_join_all, stream};
use reqwest::{Body, Method};
use serde::Serialize;
use serde_json::{Value, json};
use tokio::{
    sync::oneshot,
    time::{MissedTickBehavior, interval, sleep},
};
use uuid::Uuid;

use super::{
    child::ServiceProcess,
    intake::prepare,
    machine::{Machine, median},
    members::Enroller,
    statements::Template,
};

/// The default request rate, and a storage limit that is reached in seconds.
const FLAGS: [&str; 4] = ["--max-requests-per-second", "500", "--max-stored-mib", "64"];
/// Clients that read the contractor's profile, which is costly to compute, and clients that sign. The latter alone
/// offer more than the permitted rate.
const READERS: u32 = 48;
const READ_EVERY: Duration = Duration::from_millis(60);
const SIGNERS: u32 = 36;
/// Time for the burst allowance to run out before the clock starts.
const WARM_UP: Duration = Duration::from_secs(14);
/// Between submissions, so that the scan of one is not timed with the next.
const PAUSE: Duration = Duration::from_millis(300);
const MEMORY_BYTES_MAX: u64 = 1 << 30;

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of submissions in each phase: idle, loaded, and idle again.
    #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u32).range(1..))]
    submissions: u32,
}

#[derive(Serialize)]
struct Report {
    /// Medians, from the first upload to the last receipt.
    idle_ms: f64,
    loaded_ms: f64,
    ratio: f64,
    slowest_loaded_ms: f64,
    /// The other contractor's response counts, by kind and status.
    answers: BTreeMap<String, u64>,
    memory_peak_bytes: Option<u64>,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// A submission fails, a limit was not reached, or the service took more than 1 GiB.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let directory = tempfile::tempdir().map_err(Failure::service)?;
    let service = ServiceProcess::start_with(&directory.path().join("data"), None, &FLAGS)?;
    let report = block_on(measure(arguments.submissions, &service, directory.path()))?;
    service.stop()?;
    output.heading("a submission while another contractor is at every limit");
    output.line(format_args!("  {}, clients and service together", report.machine));
    output.row("idle, ms", report.idle_ms, 1);
    output.row("loaded, ms", report.loaded_ms, 1);
    output.row("ratio", report.ratio, 2);
    output.row("slowest loaded, ms", report.slowest_loaded_ms, 1);
    output.row("service peak memory, MiB", report.memory_peak_bytes.unwrap_or(0) >> 20, 0);
    for (answer, count) in &report.answers {
        output.row(answer, *count, 0);
    }
    let mut limits = ["read 429", "upload 413", "draft 429", "anonymize 200"].into_iter();
    if let Some(limit) = limits.find(|limit| !report.answers.contains_key(*limit)) {
        return Err(Failure::refused(format!("the load never got the answer \"{limit}\"")));
    }
    if report.memory_peak_bytes > Some(MEMORY_BYTES_MAX) {
        return Err(Failure::refused("the service took more than 1 GiB"));
    }
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

async fn measure(
    count: u32,
    service: &ServiceProcess,
    directory: &Path,
) -> Result<Report, Failure> {
    let trust = directory.join("trust.policy");
    let (enroller, admin) = Enroller::first(service, &trust).await?;
    let contractor = enroller.member(&admin, "contractor", "cara").await?;
    let other = enroller.member(&admin, "contractor", "max").await?;
    let mut prepared = Vec::new();
    for number in 0..3 * count {
        prepared.push(
            prepare(&contractor, (number, false), &directory.join(number.to_string())).await?,
        );
    }
    let phase = async |number: usize| {
        let mut times = Vec::new();
        for submission in &prepared[number * count as usize..][..count as usize] {
            sleep(PAUSE).await;
            let started = Instant::now();
            deliver(&contractor, submission, &Progress::default()).await?;
            times.push(started.elapsed().as_secs_f64() * 1000.0);
        }
        Ok::<_, Failure>(times)
    };

    let mut idle = phase(0).await?;
    let (stop, stopped) = oneshot::channel::<()>();
    // On a separate thread, so that it never blocks the timed client.
    let load = std::thread::spawn(move || {
        let load = Load { client: other, answers: RefCell::default() };
        block_on(async {
            tokio::select! {
                failed = load.run() => failed,
                _ = stopped => Ok(()),
            }
        })?;
        Ok::<_, Failure>(load.answers.take())
    });
    sleep(WARM_UP).await;
    let loaded = phase(1).await?;
    drop(stop);
    let answers = load.join().map_err(|_| Failure::service("the load panicked"))??;
    sleep(WARM_UP).await;
    idle.extend(phase(2).await?);

    let slowest_loaded_ms = loaded.iter().copied().fold(0.0, f64::max);
    let (idle_ms, loaded_ms) = (median(idle), median(loaded));
    Ok(Report {
        idle_ms,
        loaded_ms,
        ratio: loaded_ms / idle_ms,
        slowest_loaded_ms,
        answers,
        memory_peak_bytes: service.memory_peak_bytes(),
        machine: Machine::this(),
    })
}

/// The contractor who exceeds every quota.
struct Load {
    client: Client,
    answers: RefCell<BTreeMap<String, u64>>,
}

impl Load {
    /// Ends only with an error.
    async fn run(&self) -> Result<(), Failure> {
        let (client, draft) = (&self.client, random_uuid(&OsEntropy));
        let about = client.about().await?;
        let template = Template::new(&about.clause_sets, &about.origin)?;
        let read = async || client.get_signed_bytes("/api/v1/profile").await.map(drop);
        let sign = async || {
            client.register(template.fresh(client.signer()?)?.bytes.to_vec()).await.map(drop)
        };
        let second = Duration::from_secs(1);
        let upload = async || self.upload(draft, 4 << 20).await;
        let open_draft = async || self.upload(random_uuid(&OsEntropy), 16).await;
        let (largest, too_large) =
            (anonymizer_request(256, 100_000), anonymizer_request(200_000, 10_000));
        let anonymize = async |body: &Vec<u8>| {
            let body = ("application/octet-stream", body.clone());
            // The response has data after its JSON line, so only a status is an error.
            let sent =
                client.send_bytes::<Value>(Method::POST, "/submissions/new/copies", body).await;
            sent.map(drop).or_else(|failure| failure.status().map_or(Ok(()), |_| Err(failure)))
        };
        let (largest, too_large) =
            (async || anonymize(&largest).await, async || anonymize(&too_large).await);
        let trickle = async || self.trickle(draft).await;
        tokio::try_join!(
            try_join_all((0..2).map(|_| self.repeat("slow upload", second, &trickle))),
            self.repeat("upload", second / 4, &upload),
            self.repeat("draft", second / 25, &open_draft),
            self.repeat("anonymize", second / 50, &largest),
            self.repeat("oversized stand-in", second, &too_large),
            try_join_all((0..READERS).map(|_| self.repeat("read", READ_EVERY, &read))),
            try_join_all((0..SIGNERS).map(|_| self.repeat("statement", READ_EVERY, &sign))),
        )
        .map(drop)
    }

    async fn repeat(
        &self,
        kind: &str,
        every: Duration,
        request: &impl AsyncFn() -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let mut ticks = interval(every);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            ticks.tick().await;
            let status = match request().await.map_err(|failure| failure.status()) {
                Ok(()) => "200".to_owned(),
                Err(Some(status)) => status.as_u16().to_string(),
                // The service may close the connection on a body that it refuses.
                Err(None) => "closed".to_owned(),
            };
            *self.answers.borrow_mut().entry(format!("{kind} {status}")).or_default() += 1;
        }
    }

    async fn upload(&self, draft: Uuid, size: usize) -> Result<(), Failure> {
        let content = random_bytes::<16>(&OsEntropy).repeat(size / 16);
        let digest = Hash::of(&content);
        let part = Part { offset: 0, size: size as u64, last: true, body: content.into() };
        self.client.send_part(draft, digest, part).await
    }

    /// An upload of a byte a second.
    async fn trickle(&self, draft: Uuid) -> Result<(), Failure> {
        let bytes = stream::repeat(()).then(async |()| {
            sleep(Duration::from_secs(1)).await;
            Ok::<_, std::io::Error>(&b"x"[..])
        });
        let part = Part { offset: 0, size: 4096, last: true, body: Body::wrap_stream(bytes) };
        self.client.send_part(draft, Hash(random_bytes(&OsEntropy)), part).await
    }
}

/// What the page sends to replace a word that occurs this often with a stand-in of this length.
fn anonymizer_request(stand_in_bytes: usize, occurrences: usize) -> Vec<u8> {
    let text = "Borealis\n".repeat(occurrences);
    let row = json!({
        "kind": "term", "value": "Borealis", "count": 0, "action": "replace",
        "stand_in": "x".repeat(stand_in_bytes), "reason": "", "context": "",
    });
    let head = json!({
        "files": [{ "part": "prompt", "name": "a.txt", "size": text.len(), "mayStay": false }],
        "title": "Memo", "names": "", "party": "", "plan": { "rows": [row] }, "findsNames": false,
    });
    format!("{head}\n{text}").into_bytes()
}
