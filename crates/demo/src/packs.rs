//! The demo's audit pack: exported before the erasure, and still verifiable afterwards.

use std::path::{Path, PathBuf};

use attestry_client::{Client, failure::Failure, write};
use attestry_sdk::{Progress, statements::pack_path};
use attestry_terminal::Output;

use super::{
    RunningService,
    steps::{SubmittedSample, client},
};

/// The legal officer who exports audit packs.
pub const COUNSEL: &str = "mara";

/// An exported pack.
#[derive(serde::Serialize)]
pub struct ExportedPack {
    /// Its path.
    pub file: PathBuf,
    /// Statements in it.
    pub statements: usize,
}

/// Exports an audit pack, with files, for the submission that will be erased.
pub async fn export(
    running: &RunningService,
    out_dir: &Path,
    submissions: &[SubmittedSample],
    output: &Output,
) -> Result<ExportedPack, Failure> {
    let submitted = submissions.last();
    let submitted = submitted.ok_or_else(|| Failure::usage("this build has no samples"))?;
    let client = client(running, out_dir, COUNSEL).await?.for_purpose("legal");
    let file = out_dir.join("pack.zip");
    let bytes = download(&client, submitted, None, &file).await?;
    let statements = check(&file, out_dir)?;
    output.good(format_args!(
        "{COUNSEL} exports an audit pack for {}: {statements} statements and the files, {bytes} \
         bytes",
        submitted.sample
    ));
    Ok(ExportedPack { file, statements })
}

/// Writes a submission's pack, with its files, and returns its size in bytes.
pub async fn download(
    client: &Client,
    submitted: &SubmittedSample,
    log_size: Option<u64>,
    file: &Path,
) -> Result<u64, Failure> {
    // Owner-only permissions, like all member files.
    write(file, b"")?;
    let pack = std::fs::File::options().write(true).open(file);
    let pack = pack.map_err(|error| Failure::usage(format!("{}: {error}", file.display())))?;
    client.pack(&pack_path(submitted.id, true, None, log_size), &pack).await
}

/// Verifies the pack again.
pub fn verify_again(
    exported: &ExportedPack,
    out_dir: &Path,
    output: &Output,
) -> Result<(), Failure> {
    let statements = check(&exported.file, out_dir)?;
    output.good(format_args!(
        "the earlier audit pack still verifies: {statements} statements and every file"
    ));
    Ok(())
}

fn check(file: &Path, out_dir: &Path) -> Result<usize, Failure> {
    let arguments =
        attestry_verify::Arguments::of(vec![file.to_owned()], out_dir.join("trust.policy"));
    let report = attestry_sdk::verify::verify(&arguments, false, &Progress::default())?;
    match report.verified && report.packs.len() == 1 {
        true => Ok(report.statements.len()),
        false => Err(Failure::refused(format!("the audit pack: {}", report.to_text(false)))),
    }
}
