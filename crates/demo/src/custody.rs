//! The demo's last step: the chain of custody of one submission, read from an audit pack that was verified offline.

use std::{
    collections::HashMap,
    fs::File,
    path::{Path, PathBuf},
};

use attestry_client::failure::Failure;
use attestry_export::timeline::{event_name, event_note};
use attestry_platform::keys::Signer as _;
use attestry_proof::custody::{CustodyEvent, CustodyRecord};
use attestry_sdk::{Progress, sync::sync, verify::verify};
use attestry_terminal::{Output, shell_word};

use super::{
    RunningService,
    members::MEMBERS,
    packs::{self, COUNSEL},
    playground::program_name,
    steps::{SubmittedSample, client, signer},
};

/// An audit pack, and the state of the log that shows whether it omits an entry.
pub struct Evidence {
    pack: PathBuf,
    state: PathBuf,
}

/// Exports the submission's pack as a legal officer.
pub async fn export(
    running: &RunningService,
    out_dir: &Path,
    submitted: &SubmittedSample,
) -> Result<Evidence, Failure> {
    let folder = out_dir.with_file_name("audit");
    let evidence = Evidence { pack: folder.join("pack.zip"), state: folder.join("log.state") };
    let counsel = client(running, out_dir, COUNSEL).await?.for_purpose("legal");
    let size = sync(&counsel, &evidence.state, None, &Progress::default()).await?.size;
    packs::download(&counsel, submitted, Some(size), &evidence.pack).await?;
    Ok(evidence)
}

/// Verifies the pack, and prints its chain and the verdict.
pub fn show(evidence: &Evidence, out_dir: &Path, output: &Output) -> Result<(), Failure> {
    let trust = out_dir.join("trust.policy");
    let mut arguments = attestry_verify::Arguments::of(vec![evidence.pack.clone()], trust.clone());
    arguments.status = Some(evidence.state.clone());
    let mut report = verify(&arguments, false, &Progress::default())?;
    report.check_age(std::time::SystemTime::now(), None);
    let text = report.to_text(output.has_color());
    if !report.verified {
        return Err(Failure::refused(format!("the audit pack: {text}")));
    }
    let signers = signers(out_dir)?;
    let row = |entry: &str, signer: &str, event: &str| {
        output.line(format_args!("  {entry:>5}  {signer:<24}  {event}"));
    };
    row("Entry", "Signed by", "Event");
    for event in &read_chain(&evidence.pack)?.events {
        let signer = signers.get(&event.signed_by.key).map_or("The service", String::as_str);
        row(&event.index.to_string(), signer, &describe(event));
    }
    output.line(format_args!("\n{}", text.lines().last().unwrap_or_default()));
    output.line(format_args!(
        "  try it yourself: {} verify {} --trust {} --status {}",
        program_name(),
        shell_word(&evidence.pack),
        shell_word(trust),
        shell_word(&evidence.state)
    ));
    Ok(())
}

fn describe(event: &CustodyEvent) -> String {
    let note = event_note(event).map(|note| format!(" - {note}"));
    let purpose = event.purpose.as_ref().map(|purpose| format!(" ({purpose})"));
    format!("{}{}{}", event_name(event), note.unwrap_or_default(), purpose.unwrap_or_default())
}

/// The members' names and roles, by key ID.
fn signers(out_dir: &Path) -> Result<HashMap<String, String>, Failure> {
    let mut signers = HashMap::new();
    for member in &MEMBERS {
        let key = signer(out_dir, member.id)?.public_key().thumbprint();
        signers.insert(key.to_string(), format!("{}, {}", member.name, member.role));
    }
    Ok(signers)
}

fn read_chain(pack: &Path) -> Result<CustodyRecord, Failure> {
    let file = File::open(pack).map_err(Failure::usage)?;
    let mut archive = zip::ZipArchive::new(file).map_err(Failure::usage)?;
    let chain = archive.by_name("custody.json").map_err(Failure::usage)?;
    serde_json::from_reader(std::io::BufReader::new(chain)).map_err(Failure::usage)
}
