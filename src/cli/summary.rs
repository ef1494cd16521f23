//! `attestry summary`: drafts the training-data summary of a model or a release.

use std::{path::PathBuf, process::ExitCode};

use attestry_api::releases::uses::TotalsQuestion;
use attestry_client::{Client, write};
use attestry_export::summary::{JSON, MARKDOWN, PROOF, to_json, to_markdown};
use attestry_proof::{cose::statement::split_statements, totals::Totals};
use attestry_terminal::plain;
use base64::{Engine as _, engine::general_purpose::STANDARD};

use super::{
    block_on,
    output::{Failure, Output},
    pin::Caller,
};

/// More than the totals and the entries that introduce a log's keys.
const STATEMENTS_MAX: usize = 256;

/// Which data, and where to.
#[derive(clap::Args)]
pub struct Arguments {
    /// A model in your own usage records, in any capitals.
    #[arg(long, value_name = "NAME", required_unless_present = "release")]
    model: Option<String>,
    /// The version of a release of your program.
    #[arg(long, value_name = "VERSION", conflicts_with = "model")]
    release: Option<String>,
    /// A folder for summary.md, summary.json and totals.cose, which must not exist yet.
    #[arg(long, value_name = "DIR", value_parser = super::home::expanded())]
    out: PathBuf,
    #[command(flatten)]
    caller: Caller,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let Arguments { model, release, out, caller } = arguments;
    // Counsel may have filled in an earlier draft.
    if let Some(file) =
        [MARKDOWN, JSON, PROOF].map(|name| out.join(name)).iter().find(|it| it.exists())
    {
        return Err(Failure::usage(format!(
            "{} already exists; choose another folder with --out",
            file.display()
        )));
    }
    let question = TotalsQuestion { model: model.clone(), release: release.clone() };
    let (totals, proof) =
        block_on(async { verified_totals(&caller.connect().await?, &question).await })?;
    let draft = to_json(&totals);
    std::fs::create_dir_all(out)
        .map_err(|error| Failure::usage(format!("{}: {error}", out.display())))?;
    write(&out.join(PROOF), &proof)?;
    write(&out.join(JSON), format!("{draft:#}\n").as_bytes())?;
    write(&out.join(MARKDOWN), to_markdown(&totals).as_bytes())?;
    output.good(format_args!(
        "drafted the summary for {}: {}",
        plain(&totals.title()),
        out.join(MARKDOWN).display()
    ));
    for dataset in &totals.datasets {
        output.line(format_args!("  submissions for {}: {}", dataset.purpose, dataset.submissions));
    }
    output.json(&draft);
    Ok(ExitCode::SUCCESS)
}

/// The totals that the service signed, and their proof.
async fn verified_totals(
    client: &Client,
    question: &TotalsQuestion,
) -> Result<(Totals, Vec<u8>), Failure> {
    let unsigned = || {
        Failure::refused(
            "the service's signature on the totals does not verify, so nothing was written",
        )
    };
    let proof =
        STANDARD.decode(client.training_totals(question).await?.proof).map_err(|_| unsigned())?;
    let file = tempfile::NamedTempFile::new().map_err(Failure::usage)?;
    std::fs::write(&file, &proof).map_err(Failure::usage)?;
    let arguments = attestry_verify::Arguments::of(
        vec![file.path().to_owned()],
        client.pin()?.path().to_owned(),
    );
    let is_verified = attestry_verify::run(&arguments).is_ok_and(|report| report.verified);
    let statements = split_statements(&proof, STATEMENTS_MAX).map_err(|_| unsigned())?;
    let first = statements.first().filter(|_| is_verified).and_then(|it| Totals::in_statement(it));
    Ok((first.ok_or_else(unsigned)?.0, proof))
}
