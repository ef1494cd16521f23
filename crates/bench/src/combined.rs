//! `attestry bench combined-pack`: one audit pack of many submissions, at two sizes.

use std::{fs, process::ExitCode, time::Instant};

use attestry_api::legal::packs::{CombinedPackRequest, PackSubject};
use attestry_client::{Client, failure::Failure};
use attestry_platform::entropy::{OsEntropy, random_bytes};
use attestry_proof::payload::{
    fields::{KeyId, SubmissionId},
    hold::{HoldRelease, HoldScope},
};
use attestry_sdk::{
    Progress,
    signing::{SigningOptions, preview::catalogue},
};
use attestry_service::kernel::own_ids::own_id;
use attestry_terminal::{Output, block_on};
use serde::Serialize;

use super::{
    child::peak_of,
    corpus::{Corpus, CorpusOptions},
    machine::Machine,
    members::sign_and_register,
    statements::value,
    urgent,
};

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of submissions in the first pack.
    #[arg(long, default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..=25_000))]
    submissions: u32,
    /// The second pack has this many times as many; 1 omits it.
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=100))]
    times: u32,
    #[command(flatten)]
    corpus: CorpusOptions,
}

#[derive(Debug, Serialize)]
struct Measured {
    submissions: usize,
    statements: usize,
    pack_bytes: u64,
    export_seconds: f64,
    verify_and_replay_seconds: f64,
    hold_seconds: f64,
    slowest_urgent_seconds: Option<f64>,
    service_memory_peak_bytes: Option<u64>,
    client_memory_peak_bytes: Option<u64>,
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start or refuses, or a pack that does not verify.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    if arguments.times > 1 && arguments.corpus.subject.database.is_some() {
        return Err(Failure::usage("a database holds one log, so --database needs --times 1"));
    }
    let (mut sizes, mut packs) =
        (vec![arguments.submissions, arguments.submissions * arguments.times], Vec::new());
    sizes.dedup();
    for size in sizes {
        let corpus = arguments.corpus.open(size)?;
        let measured = block_on(measure(arguments, &corpus))?;
        corpus.service.stop()?;
        show(&measured, output);
        packs.push(measured);
    }
    output.json(&serde_json::json!({ "packs": packs, "machine": Machine::this() }));
    Ok(ExitCode::SUCCESS)
}

async fn measure(arguments: &Arguments, corpus: &Corpus) -> Result<Measured, Failure> {
    let ((enroller, admin), pack) =
        (corpus.admin().await?, corpus.directory.path().join("pack.zip"));
    let officer = enroller.member(&admin, "legal", "lena").await?.for_purpose("legal");
    corpus.settle(&officer).await?;
    let of = PackSubject::Release(corpus.contents.release.clone());
    let request = CombinedPackRequest { of, reader: "legal".into(), natives: false, at: None };
    let file = fs::File::create(&pack).map_err(Failure::service)?;
    let export = async {
        let started = Instant::now();
        Ok((
            officer.combined_pack(&request, &file, |_, _| {}).await?,
            started.elapsed().as_secs_f64(),
        ))
    };
    let ((pack_bytes, export_seconds), slowest_urgent_seconds) =
        urgent::during(arguments.corpus.urgent, corpus, &officer, export).await?;
    let started = Instant::now();
    let report = attestry_sdk::verify::verify(
        &attestry_verify::Arguments::of(vec![pack], corpus.trust.clone()),
        false,
        &Progress::default(),
    )?;
    let verify_and_replay_seconds = started.elapsed().as_secs_f64();
    let found = match &report.combined_packs[..] {
        [found] if report.verified && found.submissions == corpus.contents.submissions.len() => {
            found
        }
        _ => return Err(Failure::refused(report.to_text(false))),
    };
    let contractor = value(&officer.submission(corpus.contents.submissions[0]).await?.owner)?;
    Ok(Measured {
        submissions: found.submissions,
        statements: found.statements,
        pack_bytes,
        export_seconds,
        verify_and_replay_seconds,
        slowest_urgent_seconds,
        hold_seconds: hold_and_release(&officer, contractor).await?,
        service_memory_peak_bytes: corpus.service.memory_peak_bytes(),
        client_memory_peak_bytes: peak_of(
            &fs::read_to_string("/proc/self/status").unwrap_or_default(),
        ),
    })
}

/// Seconds to place a legal hold on the contractor, including the scope preview.
async fn hold_and_release(officer: &Client, key: KeyId) -> Result<f64, Failure> {
    let (catalogue, signing) = (catalogue(officer).await?, SigningOptions::default());
    let hold = SubmissionId(own_id(random_bytes(&OsEntropy)));

    let body = super::statements::hold(hold, HoldScope::Contractor(key))?;
    let started = Instant::now();
    officer.inventory("main", Some(("person", &key.to_string()))).await?;
    sign_and_register(officer, hold.0, &signing.draft(&catalogue, body)?).await?;
    let seconds = started.elapsed().as_secs_f64();
    let body = HoldRelease { hold, reason: value("Settled.")? };
    sign_and_register(officer, hold.0, &signing.draft(&catalogue, body)?).await?;
    Ok(seconds)
}

fn show(measured: &Measured, output: &Output) {
    let mebibytes = |bytes: Option<u64>| bytes.unwrap_or_default() >> 20;
    output.heading(format_args!("{} submissions", measured.submissions));
    output.line(format_args!("  {}, client and service together", Machine::this()));
    output.row("export, s", measured.export_seconds, 1);
    output.row("verify and replay, s", measured.verify_and_replay_seconds, 1);
    output.row("legal hold on one contractor, s", measured.hold_seconds, 2);
    if let Some(seconds) = measured.slowest_urgent_seconds {
        output.row("slowest hold and withdrawal meanwhile, s", seconds, 2);
    }
    output.row("pack, MiB", mebibytes(Some(measured.pack_bytes)), 0);
    output.row("service memory, MiB", mebibytes(measured.service_memory_peak_bytes), 0);
    output.row("client memory, MiB", mebibytes(measured.client_memory_peak_bytes), 0);
}
