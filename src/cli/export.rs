//! `attestry export`: an audit pack, fetched, verified offline, and only then put where it belongs.

use std::{
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_proof::{cose::Subject, pack::Reader, size::TreeSize};
use tempfile::NamedTempFile;
use uuid::Uuid;

use super::{
    block_on,
    output::{Failure, Output},
    pin::{Caller, Pin},
    verify::judge,
};

/// Which submission, and what for.
#[derive(clap::Args)]
pub struct Arguments {
    /// Submission ID.
    subject: Uuid,
    #[command(flatten)]
    caller: Caller,
    /// File to write the audit pack to; it must not exist.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// Include the submission's files.
    #[arg(long)]
    natives: bool,
    /// Withhold what this audience may not see: legal, auditor, contractor, reviewer, consumer or
    /// public. Withheld content stays verifiable by its hash.
    #[arg(long, value_name = "READER")]
    redact_for: Option<String>,
    /// Export as of this log size, as given in an earlier audit pack [default: the latest].
    #[arg(long, value_name = "SIZE")]
    at: Option<u64>,
    /// Purpose of the export: legal, audit or case. It is logged.
    #[arg(long, default_value = "legal")]
    purpose: String,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let out = &arguments.out;
    if out.exists() {
        return Err(Failure::usage(format!(
            "{} already exists and will not be overwritten",
            out.display()
        )));
    }
    let folder = out.parent().filter(|parent| !parent.as_os_str().is_empty());
    let folder = folder.unwrap_or_else(|| Path::new("."));
    let unusable = |error: std::io::Error| Failure::usage(format!("{}: {error}", out.display()));
    // Beside its place, so that it is moved there in one step, and for its owner alone.
    let pack = tempfile::Builder::new().prefix(".attestry-").suffix(".zip").tempfile_in(folder);
    let pack: NamedTempFile = pack.map_err(unusable)?;
    let bytes = block_on(async {
        let client = arguments.caller.connect().await?.for_purpose(&arguments.purpose);
        let reader = arguments.redact_for.as_deref();
        let at = match arguments.at {
            None => {
                client.witnessed(TreeSize(client.about().await?.size)).await?.map(|size| size.0)
            }
            asked => asked,
        };
        let path = pack_path(arguments.subject, arguments.natives, reader, at);
        let bytes = client.pack(&path, pack.as_file()).await?;
        require_asked(arguments, at, pack.path(), client.pin()?)?;
        Ok(bytes)
    })?;
    pack.as_file().sync_all().map_err(unusable)?;
    pack.persist_noclobber(out).map_err(|error| unusable(error.error))?;
    output.good(format_args!("{}: {bytes} bytes, verified offline", out.display()));
    output.line("  verify it anywhere with: attestry verify FILE --trust FILE");
    output.json(&serde_json::json!({ "pack": out, "bytes": bytes, "verified": true }));
    Ok(ExitCode::SUCCESS)
}

/// Verifies the pack, makes its decisions again, and holds it against what was asked for.
fn require_asked(
    arguments: &Arguments,
    at: Option<u64>,
    pack: &Path,
    pin: &Pin,
) -> Result<(), Failure> {
    let verified = attestry_verify::Arguments::of(vec![pack.to_owned()], pin.path().to_owned());
    let report = judge(&verified)?;
    let refused = |what: &str| {
        Failure::refused(format!("the service's response is {what}\n{}", report.to_text(false)))
    };
    let [found] = report.packs.as_slice() else { return Err(refused("not an audit pack")) };
    if !report.verified {
        return Err(refused("not verified"));
    }
    let subject = Subject::Submission(arguments.subject).uri();
    let reader = arguments.redact_for.as_deref().unwrap_or(Reader::Legal.as_str());
    let other = found.subject != subject
        || found.reader != Some(reader.to_owned())
        || at.is_some_and(|size| size != found.size);
    match other {
        true => Err(refused("not the requested audit pack")),
        false => Ok(()),
    }
}

/// The path that a pack is fetched by, but for the purpose.
pub fn pack_path(subject: Uuid, natives: bool, reader: Option<&str>, at: Option<u64>) -> String {
    let mut path = format!("/api/v1/submissions/{subject}/pack?natives={natives}");
    if let Some(reader) = reader {
        path.push_str("&redact_for=");
        path.extend(reader.chars().filter(char::is_ascii_alphanumeric));
    }
    if let Some(size) = at {
        path.push_str(&format!("&at={size}"));
    }
    path
}
