//! `attestry bench combined-pack`: one audit pack of many submissions, at two sizes.

use std::{
    fs,
    ops::Range,
    path::Path,
    process::ExitCode,
    time::{Duration, Instant},
};

use attestry_api::{
    legal::packs::{CombinedPackRequest, PackSubject},
    releases::ReleaseRequest,
};
use attestry_client::{Client, failure::Failure};
use attestry_platform::{
    entropy::{OsEntropy, random_bytes},
    keys::Signer as _,
};
use attestry_proof::payload::{
    fields::{KeyId, SubmissionId},
    hold::{Hold, HoldRelease, HoldScope},
};
use attestry_sdk::{
    Progress,
    signing::{SigningOptions, preview::catalogue},
    statements::{ReviewDecision, draft_review},
};
use attestry_service::kernel::own_ids::own_id;
use attestry_terminal::{Output, block_on};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use serde::Serialize;
use uuid::Uuid;

use super::{
    child::{ServiceProcess, peak_of},
    machine::Machine,
    members::{Enroller, sign_and_register},
    pack::submit_all,
    statements::value,
};

/// Submissions in flight. Each waits for a checkpoint, and a key may have 64 drafts.
const CONCURRENCY: usize = 48;
const POLL: Duration = Duration::from_millis(200);
/// Longest wait for the next submission to be cleared.
const CLEARANCE_TIMEOUT: Duration = Duration::from_secs(120);

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of submissions in the first pack.
    #[arg(long, default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..=25_000))]
    submissions: u32,
    /// The second pack has this many times as many; 1 omits it.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=100))]
    times: u32,
}

#[derive(Debug, Serialize)]
struct Measured {
    submissions: usize,
    statements: usize,
    pack_bytes: u64,
    export_seconds: f64,
    verify_and_replay_seconds: f64,
    hold_seconds: f64,
    service_memory_peak_bytes: Option<u64>,
    client_memory_peak_bytes: Option<u64>,
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start or refuses, or a pack that does not verify.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let directory = tempfile::tempdir().map_err(Failure::service)?;
    let service = ServiceProcess::start(&directory.path().join("data"))?;
    let packs = block_on(measure(arguments, &service, directory.path(), output))?;
    service.stop()?;
    output.json(&serde_json::json!({ "packs": packs, "machine": Machine::this() }));
    Ok(ExitCode::SUCCESS)
}

async fn measure(
    arguments: &Arguments,
    service: &ServiceProcess,
    directory: &Path,
    output: &Output,
) -> Result<Vec<Measured>, Failure> {
    let (trust, pack) = (directory.join("trust.policy"), directory.join("pack.zip"));
    let (enroller, admin) = Enroller::first(service, &trust).await?;
    let contractor = enroller.member(&admin, "contractor", "cara").await?;
    let reviewer = enroller.member(&admin, "reviewer", "rosa").await?.for_purpose("review");
    let release_admin = enroller.member(&admin, "admin", "eve").await?;
    let officer = enroller.member(&admin, "legal", "lena").await?.for_purpose("legal");
    let mut sizes = vec![arguments.submissions, arguments.submissions * arguments.times];
    sizes.dedup();
    let (mut packs, mut submitted) = (Vec::new(), 0);
    for size in sizes {
        submit_cleared(submitted..size, (&contractor, &reviewer), directory).await?;
        submitted = size;
        let of = PackSubject::Release(release_all(&release_admin, size).await?);
        let request = CombinedPackRequest { of, reader: "legal".into(), natives: false, at: None };
        let file = fs::File::create(&pack).map_err(Failure::service)?;
        let started = Instant::now();
        let pack_bytes = officer.combined_pack(&request, &file, |_, _| {}).await?;
        let export_seconds = started.elapsed().as_secs_f64();
        let report = attestry_sdk::verify::verify(
            &attestry_verify::Arguments::of(vec![pack.clone()], trust.clone()),
            false,
            &Progress::default(),
        )?;
        let (true, [found]) = (report.verified, &report.combined_packs[..]) else {
            return Err(Failure::refused(report.to_text(false)));
        };
        let own = fs::read_to_string("/proc/self/status").unwrap_or_default();
        let measured = Measured {
            submissions: found.submissions,
            statements: found.statements,
            pack_bytes,
            export_seconds,
            verify_and_replay_seconds: started.elapsed().as_secs_f64() - export_seconds,
            hold_seconds: hold_and_release(&officer, &contractor).await?,
            service_memory_peak_bytes: service.memory_peak_bytes(),
            client_memory_peak_bytes: peak_of(&own),
        };
        show(&measured, output);
        packs.push(measured);
    }
    Ok(packs)
}

/// Seconds to place a legal hold on the contractor, including the scope preview.
async fn hold_and_release(officer: &Client, contractor: &Client) -> Result<f64, Failure> {
    let (catalogue, signing) = (catalogue(officer).await?, SigningOptions::default());
    let hold = SubmissionId(own_id(random_bytes(&OsEntropy)));
    let key = KeyId(contractor.signer()?.public_key().thumbprint());
    let body = Hold {
        hold,
        program: value("main")?,
        scope: HoldScope::Contractor(key),
        matter: value("A v. B")?,
        authority: value("A letter.")?,
        custodians: Vec::new(),
    };
    let started = Instant::now();
    officer.inventory("main", Some(("person", &key.to_string()))).await?;
    sign_and_register(officer, hold.0, &signing.draft(&catalogue, body)?).await?;
    let seconds = started.elapsed().as_secs_f64();
    let body = HoldRelease { hold, reason: value("Settled.")? };
    sign_and_register(officer, hold.0, &signing.draft(&catalogue, body)?).await?;
    Ok(seconds)
}

/// Submits and accepts single-file submissions, and waits until each is scanned and cleared.
async fn submit_cleared(
    numbers: Range<u32>,
    (client, reviewer): (&Client, &Client),
    into: &Path,
) -> Result<(), Failure> {
    let catalogue = catalogue(reviewer).await?;
    let make = async |number: u32| -> Result<Uuid, Failure> {
        let folder = into.join(number.to_string());
        let id = submit_all((1, 1), client, &folder).await?;
        let verdict = ReviewDecision { reasons: Vec::new(), findings: Vec::new() };
        let review =
            draft_review(reviewer, &catalogue, id, &SigningOptions::default(), verdict).await?;
        sign_and_register(reviewer, id, &review).await?;
        fs::remove_dir_all(&folder).map_err(Failure::service)?;
        Ok(id)
    };
    let submitted = stream::iter(numbers).map(make).buffered(CONCURRENCY);
    for id in submitted.try_collect::<Vec<Uuid>>().await? {
        let started = Instant::now();
        while client.submission(id).await?.cleared_for.is_empty() {
            if started.elapsed() > CLEARANCE_TIMEOUT {
                return Err(Failure::service(format!("submission {id} was not cleared")));
            }
            tokio::time::sleep(POLL).await;
        }
    }
    Ok(())
}

/// Releases `size` submissions and returns the version. A submission shows as cleared after its first purpose, but stays
/// out of releases until all of its purposes are decided.
async fn release_all(release_admin: &Client, size: u32) -> Result<String, Failure> {
    let (started, mut version, mut attempt) = (Instant::now(), size.to_string(), 0);
    loop {
        let purpose = "evaluation".to_owned();
        let request =
            ReleaseRequest { version, purpose, name: None, select: None, submissions: None };
        let created = release_admin.create_release("main", &request).await;
        if created.as_ref().is_ok_and(|it| it.count == u64::from(size))
            || started.elapsed() > CLEARANCE_TIMEOUT
        {
            return Ok(created?.version);
        }
        attempt += 1;
        version = format!("{size}.{attempt}");
        tokio::time::sleep(POLL).await;
    }
}

fn show(measured: &Measured, output: &Output) {
    let mebibytes = |bytes: Option<u64>| bytes.unwrap_or_default() >> 20;
    output.heading(format_args!("{} submissions", measured.submissions));
    output.line(format_args!("  {}; memory peaks include the submitting", Machine::this()));
    output.row("export, s", measured.export_seconds, 1);
    output.row("verify and replay, s", measured.verify_and_replay_seconds, 1);
    output.row("legal hold on the contractor, s", measured.hold_seconds, 2);
    output.row("pack, MiB", mebibytes(Some(measured.pack_bytes)), 0);
    output.row("service memory, MiB", mebibytes(measured.service_memory_peak_bytes), 0);
    output.row("client memory, MiB", mebibytes(measured.client_memory_peak_bytes), 0);
}
