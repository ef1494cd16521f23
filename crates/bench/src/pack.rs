//! `attestry bench pack`: an audit pack of a large submission, exported and verified.

use std::{path::Path, process::ExitCode, time::Instant};

use attestry_assets as assets;
use attestry_client::{Client, failure::Failure, write};
use attestry_platform::entropy::{OsEntropy, random_bytes};
use attestry_sdk::{Progress, answers, statements::pack_path, submit::Submission};
use attestry_terminal::{Output, block_on};
use serde::Serialize;

use super::{
    child::ServiceProcess,
    machine::{Machine, median},
    members::Enroller,
};

/// Answers that fit any files.
pub(super) const ANSWERS: &str = "01-board-memo/answers.toml";
/// The employer in `ANSWERS`.
pub const EMPLOYER: &str = "Haldenbrook";
/// The shared task request.
pub const REQUEST: &[u8] = b"Please make these files.\n";
/// Statements per submission or amendment.
const STATEMENTS_EACH: usize = 7;

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// Number of files in the deliverable.
    #[arg(long, default_value_t = 1000, value_parser = clap::value_parser!(u32).range(1..))]
    files: u32,
    /// Minimum number of statements by the contractor.
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..))]
    statements: u32,
    /// Number of rounds. The median is reported.
    #[arg(long, default_value_t = 9, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
}

/// The results.
#[derive(Debug, Serialize)]
struct Report {
    files: u32,
    statements: usize,
    pack_bytes: u64,
    pack_with_files_bytes: u64,
    export_seconds: f64,
    export_with_files_seconds: f64,
    verify_seconds: f64,
    verify_and_replay_seconds: f64,
    verify_with_files_seconds: f64,
    machine: Machine,
}

/// Measures and prints.
///
/// # Errors
/// A service that does not start or refuses, or a pack that does not verify.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let directory = tempfile::tempdir().map_err(Failure::service)?;
    let service = ServiceProcess::start(&directory.path().join("data"))?;
    let report = block_on(measure(arguments, &service, directory.path()))?;
    service.stop()?;
    output.heading(format_args!("{} files, {} statements", report.files, report.statements));
    output.line(format_args!("  {}, client and service together", report.machine));
    output.row("export without files, s", report.export_seconds, 3);
    output.row("export with files, s", report.export_with_files_seconds, 3);
    output.row("verify, s", report.verify_seconds, 3);
    output.row("verify and replay, s", report.verify_and_replay_seconds, 3);
    output.row("verify with files, s", report.verify_with_files_seconds, 3);
    output.row("pack without files, bytes", report.pack_bytes, 0);
    output.row("pack with files, bytes", report.pack_with_files_bytes, 0);
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

async fn measure(
    arguments: &Arguments,
    service: &ServiceProcess,
    directory: &Path,
) -> Result<Report, Failure> {
    let trust = directory.join("trust.policy");
    let (enroller, admin) = Enroller::first(service, &trust).await?;
    let contractor = enroller.member(&admin, "contractor", "cara").await?;
    let officer = enroller.member(&admin, "legal", "lena").await?.for_purpose("legal");

    let size = (arguments.files, arguments.statements);
    let id = submit_all(size, &contractor, directory).await?;
    let pack = directory.join("pack.zip");
    let export = |natives| {
        let (officer, pack) = (&officer, &pack);
        async move {
            let file = std::fs::File::create(pack).map_err(Failure::service)?;
            let started = Instant::now();
            let bytes = officer.pack(&pack_path(id, natives, None, None), &file).await?;
            Ok::<_, Failure>((started.elapsed().as_secs_f64(), bytes))
        }
    };
    let (mut plain, mut with_files) = (Vec::new(), Vec::new());
    let (mut verify, mut replay, mut verify_files) = (Vec::new(), Vec::new(), Vec::new());
    let (mut pack_bytes, mut pack_with_files_bytes, mut statements) = (0, 0, 0);
    for _ in 0..arguments.rounds {
        let (seconds, bytes) = export(false).await?;
        plain.push(seconds);
        pack_bytes = bytes;
        let started = Instant::now();
        let report = attestry_verify::run(&files(&pack, &trust)).map_err(Failure::service)?;
        verify.push(started.elapsed().as_secs_f64());
        statements = report.statements.len();
        let started = Instant::now();
        require(&attestry_sdk::verify::verify(
            &files(&pack, &trust),
            false,
            &Progress::default(),
        )?)?;
        replay.push(started.elapsed().as_secs_f64());
        let (seconds, bytes) = export(true).await?;
        with_files.push(seconds);
        pack_with_files_bytes = bytes;
        let started = Instant::now();
        require(&attestry_verify::run(&files(&pack, &trust)).map_err(Failure::service)?)?;
        verify_files.push(started.elapsed().as_secs_f64());
    }
    Ok(Report {
        files: arguments.files,
        statements,
        pack_bytes,
        pack_with_files_bytes,
        export_seconds: median(plain),
        export_with_files_seconds: median(with_files),
        verify_seconds: median(verify),
        verify_and_replay_seconds: median(replay),
        verify_with_files_seconds: median(verify_files),
        machine: Machine::this(),
    })
}

fn files(pack: &Path, trust: &Path) -> attestry_verify::Arguments {
    attestry_verify::Arguments::of(vec![pack.to_owned()], trust.to_owned())
}

fn require(report: &attestry_verify::Report) -> Result<(), Failure> {
    match report.verified {
        true => Ok(()),
        false => Err(Failure::refused(report.to_text(false))),
    }
}

/// Submits `files` small files, and amends until there are at least `statements` statements.
///
/// # Errors
/// The service refuses, or nothing can be written to `directory`.
pub async fn submit_all(
    (files, statements): (u32, u32),
    client: &Client,
    directory: &Path,
) -> Result<uuid::Uuid, Failure> {
    let work = directory.join("work");
    for number in 0..files {
        let text = hex::encode(random_bytes::<512>(&OsEntropy));
        write(&work.join(format!("{:03}/{number}.txt", number / 100)), text.as_bytes())?;
    }
    submit_work(statements, client, directory).await
}

/// The same for the files in `directory/work`.
pub(super) async fn submit_work(
    statements: u32,
    client: &Client,
    directory: &Path,
) -> Result<uuid::Uuid, Failure> {
    let (request, work) = (directory.join("request.txt"), directory.join("work"));
    write(&request, REQUEST)?;
    let samples = assets::samples();
    let answers = samples.iter().find(|(path, _)| path == ANSWERS);
    let (_, answers) = answers.ok_or_else(|| Failure::usage("a sample is missing"))?;
    let answers = answers::parse(&String::from_utf8_lossy(answers)).map_err(Failure::usage)?;
    let rounds = (statements as usize).div_ceil(STATEMENTS_EACH).max(1);
    let mut id = None;
    for round in 0..rounds {
        let mut submission =
            Submission::new([&request], [&work], directory.join(format!("out-{round}")));
        submission.amend = id;
        submission.unread_because = Some("Random letters of a measurement.".to_owned());
        id = Some(
            attestry_sdk::submit::submit(client, &submission, &answers, &Progress::default())
                .await?
                .submission,
        );
    }
    id.ok_or_else(|| Failure::usage("nothing was submitted"))
}
