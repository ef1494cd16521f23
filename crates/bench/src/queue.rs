//! `attestry bench fill-queue`: a log with many submissions that await review, for the page benchmark.

use std::{path::PathBuf, process::ExitCode, time::Duration};

use attestry_client::failure::Failure;
use attestry_platform::{entropy::OsEntropy, keys::file};
use attestry_service::intake::drafts::DRAFTS_MAX;
use attestry_terminal::{Output, block_on};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};

use super::{
    append::{Driver, address_of},
    child::{ServiceOptions, ServiceProcess},
    declaration::Declaration,
    load::RequestMode,
    members::Enroller,
    receipts::Signatures,
    search::wait_for_index,
};

/// Requests in flight.
const CONNECTIONS: usize = 32;
/// Contractors who submit at a time, which keeps signatures fresh and memory bounded.
const GROUP: u32 = 16;

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// New folder for the data directory, data, and the keys reviewer.pem and admin.pem.
    folder: PathBuf,
    /// Number of submissions, each with its files and seven statements.
    #[arg(long, default_value_t = 100_000)]
    submissions: u32,
    #[command(flatten)]
    subject: ServiceOptions,
}

/// Fills the log.
///
/// # Errors
/// A folder that exists, or a service that does not start or refuses.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { folder, submissions, subject } = arguments;
    std::fs::create_dir(folder)
        .map_err(|error| Failure::usage(format!("{}: {error}", folder.display())))?;
    let service = subject.start_with(&folder.join("data"), &["--no-scan"])?;
    block_on(fill(arguments, &service))?;
    service.stop()?;
    output.good(format_args!("{submissions} submissions await review in {}", folder.display()));
    output.json(&serde_json::json!({ "submissions": submissions }));
    Ok(ExitCode::SUCCESS)
}

async fn fill(arguments: &Arguments, service: &ServiceProcess) -> Result<(), Failure> {
    let trust = arguments.folder.join("trust.policy");
    let (enroller, admin) = Enroller::first(service, &trust).await?;
    for role in ["reviewer", "admin"] {
        let (member, path) = (
            enroller.member(&admin, role, role).await?,
            arguments.folder.join(format!("{role}.pem")),
        );
        file::write(&path, member.signer()?, None, &OsEntropy).map_err(Failure::service)?;
    }
    let (declaration, about) = (Declaration::of(&admin).await?, admin.about().await?);
    for first in (0..arguments.submissions).step_by((GROUP * DRAFTS_MAX) as usize) {
        let numbers = first..arguments.submissions.min(first.saturating_add(GROUP * DRAFTS_MAX));
        let (count, mut contractors) = (numbers.len(), Vec::new());
        for number in numbers.clone().take(GROUP as usize) {
            contractors
                .push(enroller.member(&admin, "contractor", &format!("cara{number}")).await?);
        }
        let uploads = stream::iter(numbers.zip(contractors.iter().cycle()));
        let uploads = uploads
            .map(|(number, contractor)| declaration.upload_and_sign(contractor, number, false));
        let statements = uploads.buffered(CONNECTIONS).try_concat().await?;
        let (address, shape) =
            (address_of(service.url())?, RequestMode::Atomic(statements.len() / count));
        let driver = Driver { address, about: &about, connections: CONNECTIONS, shape };
        driver.run(statements, Signatures::Shared).await?;
    }
    let officer = enroller.member(&admin, "legal", "lena").await?.for_purpose("legal");
    wait_for_index(&officer, Duration::MAX).await.map(drop)
}
