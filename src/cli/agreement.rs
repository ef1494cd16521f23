//! `attestry program agreement` and `attestry release accept`: what consumers of a program accept before
//! they take a release along.

use std::{
    io::Write as _,
    path::{Path, PathBuf},
    process::ExitCode,
};

use attestry_api::releases::agreements::AgreementInfo;
use attestry_client::write;
use attestry_proof::{hash::Hash, payload::text::is_shown_as_written};
use attestry_sdk::statements::agreement_acceptance;

use super::{
    block_on,
    key_changes::thumbprint,
    office::Signing,
    output::{Failure, Output},
    pin::Caller,
    takedown::state,
};

/// Which program, and what has to be accepted there.
#[derive(clap::Args)]
pub struct SetArguments {
    /// Program name.
    name: String,
    /// File with the exact text that consumers must accept from now on. Omit it to show the current
    /// text.
    #[arg(value_name = "FILE", conflicts_with = "none")]
    file: Option<PathBuf>,
    /// Set an individual agreement for this consumer, overriding the program's: a key ID from
    /// `program members`.
    #[arg(long, value_name = "THUMBPRINT", allow_hyphen_values = true)]
    recipient: Option<String>,
    /// Stop requiring an agreement. With --recipient, revert to the program's agreement.
    #[arg(long)]
    none: bool,
    #[command(flatten)]
    caller: Caller,
}

/// Whose agreement.
#[derive(clap::Args)]
pub struct AcceptArguments {
    /// Program name.
    program: String,
    #[command(flatten)]
    caller: Caller,
    #[command(flatten)]
    signing: Signing,
}

/// Sets the agreement of a program, or shows it.
pub fn set(arguments: &SetArguments, output: &Output) -> Result<ExitCode, Failure> {
    let SetArguments { name, file, recipient, none, caller } = arguments;
    let recipient = recipient.as_deref().map(thumbprint).transpose()?;
    let text = file.as_deref().map(|file| {
        let text = std::fs::read_to_string(file);
        text.map_err(|error| Failure::usage(format!("{}: {error}", file.display())))
    });
    let text = text.transpose()?;
    if text.is_none() && !none {
        let agreement =
            block_on(async { caller.connect().await?.agreement(name, recipient).await })?;
        output.line(shown(&agreement)?);
        output.json(&agreement);
        return Ok(ExitCode::SUCCESS);
    }
    let set =
        block_on(async { caller.connect().await?.set_agreement(name, recipient, text).await })?;
    let who =
        recipient.map_or("consumers must accept".to_owned(), |key| format!("{key} must accept"));
    match &set.sha256 {
        None if recipient.is_some() => {
            output.good(format_args!("{name}: {who} the same agreement as all other consumers"))
        }
        None => output
            .good(format_args!("{name}: {who} no agreement, unless they have an individual one")),
        Some(sha256) => {
            output.good(format_args!(
                "{name}: before the next download, {who} version {}",
                set.version
            ));
            output.line(format_args!(
                "  SHA-256 {sha256}; they will be asked to run: attestry release accept {name}"
            ));
        }
    }
    output.json(&set);
    Ok(ExitCode::SUCCESS)
}

/// Shows the agreement of a program, and accepts it.
pub fn accept(arguments: &AcceptArguments, output: &Output) -> Result<ExitCode, Failure> {
    let AcceptArguments { program, caller, signing } = arguments;
    let object = block_on(async {
        let client = caller.connect().await?;
        let agreement = client.agreement(program, None).await?;
        if let Some(index) = agreement.accepted_index {
            output.good(format_args!("already accepted: entry {index}"));
            return Ok(
                serde_json::json!({ "kind": "agreement-accepted", "accepted_before": index }),
            );
        }
        let text = shown(&agreement)?;
        let kept = signing.out.as_deref().map(|out| keep(&agreement, out)).transpose()?;
        if !output.is_json() {
            output.line(text);
        } else if !(signing.yes && kept.is_some()) {
            let _shown = std::io::stderr().lock().write_all(text.as_bytes());
        }
        let body = agreement_acceptance(&agreement)?;
        let mut object = state(&client, body, signing, output).await?;
        if let Some(kept) = kept {
            object["agreement"] = serde_json::json!(kept);
        }
        Ok(object)
    })?;
    output.json(&object);
    Ok(ExitCode::SUCCESS)
}

/// The text under a line that says which it is.
fn shown(agreement: &AgreementInfo) -> Result<String, Failure> {
    let AgreementInfo { program, version, sha256, text, .. } = agreement;
    if Hash::of(text.as_bytes()).to_hex() != *sha256 {
        return Err(Failure::service("the text of the agreement does not match its SHA-256 hash"));
    }
    if !is_shown_as_written(text) {
        return Err(Failure::refused(
            "the agreement contains invisible, bidirectional or control characters",
        ));
    }
    let whose = if agreement.recipient.is_some() { " (individual to this consumer)" } else { "" };
    Ok(format!(
        "data use agreement of the program {program}{whose}, version {version}, SHA-256 \
         {sha256}\n\n{text}"
    ))
}

/// Writes the text beside the statement that names it.
fn keep(agreement: &AgreementInfo, out: &Path) -> Result<PathBuf, Failure> {
    // The digest was compared, so it has no separators.
    let path = out.join("texts").join(format!("agreement-{}.txt", agreement.sha256));
    write(&path, agreement.text.as_bytes())?;
    Ok(path)
}
