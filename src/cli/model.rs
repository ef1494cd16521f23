//! `attestry model`: the model that finds names. The separate program `attestry-names` downloads and runs it.

use std::{
    env,
    ffi::OsString,
    fs,
    path::PathBuf,
    process::{Command as Process, ExitCode, Stdio},
};

use attestry_connectors::names::{Model, layout};
use attestry_scrub::recognize::Recognizer as _;
use serde_json::json;

use super::output::{Failure, Output};

/// Builds the program and installs the model, in a checkout of the source.
const BUILD: &str = "cargo run --release --manifest-path crates/names/Cargo.toml -- install";

/// A sentence in which a working model finds names.
const SAMPLE: &str = "Maria Lopez works for Siemens in Madrid.";

/// What to do with the name model.
#[derive(clap::Subcommand)]
pub enum Command {
    /// Download the model from Hugging Face (260 MB), check its SHA-256 hash and install it.
    #[command(after_help = "The model is installed for this user, or in ATTESTRY_MODEL_DIR. \
        HF_ENDPOINT names a mirror.")]
    Install(InstallArguments),
    /// Show which model is installed, and check that it works.
    Status,
    /// Delete the model that `attestry model install` installed.
    Remove,
}

/// Which model to install, and from where.
#[derive(clap::Args)]
pub struct InstallArguments {
    /// Copy config.json, vocab.txt and model.safetensors from this folder instead.
    #[arg(long, value_name = "DIR")]
    from: Option<PathBuf>,
    /// dslim/distilbert-NER (the default), or dslim/bert-base-NER: a little more accurate, half as fast.
    #[arg(long, value_name = "NAME")]
    model: Option<String>,
}

pub fn run(command: &Command, output: &Output) -> Result<ExitCode, Failure> {
    match command {
        Command::Install(arguments) => install(arguments, output)?,
        Command::Status => status(output)?,
        Command::Remove => remove(output)?,
    }
    Ok(ExitCode::SUCCESS)
}

/// `attestry-names` beside this program, on the path, or with an installed model.
fn program() -> Option<PathBuf> {
    let beside = layout::program_folder();
    let path = env::var_os("PATH").unwrap_or_default();
    let on_path = env::split_paths(&path).filter(|folder| folder.is_absolute());
    let installed = Model::find().map(|model| model.folder().to_owned());
    let folders = beside.into_iter().chain(on_path).chain(installed);
    folders.map(|folder| folder.join(layout::PROGRAM)).find(|program| program.is_file())
}

fn install(arguments: &InstallArguments, output: &Output) -> Result<(), Failure> {
    let mut options: Vec<OsString> = Vec::new();
    if let Some(folder) = &arguments.from {
        options.extend([OsString::from("--from"), OsString::from(folder)]);
    }
    if let Some(name) = &arguments.model {
        options.extend([OsString::from("--model"), OsString::from(name)]);
    }
    let Some(program) = program() else {
        let options: String = options.iter().map(|it| format!(" {}", it.display())).collect();
        return Err(Failure::usage(format!(
            "the program {} is not beside attestry or on the path. It comes with the release \
             archive. To build it and install the model, run this in the source folder:\n  \
             {BUILD}{options}",
            layout::PROGRAM
        )));
    };
    let mut process = Process::new(&program);
    let status = process.arg("install").args(options).stdout(Stdio::null()).status();
    let status = status
        .map_err(|error| Failure::usage(format!("cannot start {}: {error}", program.display())))?;
    let model = Model::find().filter(|_| status.success());
    let model = model.ok_or_else(|| Failure::refused("the model was not installed"))?;
    show(&model, output);
    output.line("`attestry scrub` now uses it, and `attestry serve` does from its next start.");
    Ok(())
}

fn status(output: &Output) -> Result<(), Failure> {
    let Some(model) = Model::find() else {
        output.line("No model is installed, so names may be missed. Run: attestry model install");
        output.json(&json!({ "installed": false }));
        return Ok(());
    };
    check(&model)
        .map_err(|reason| Failure::refused(format!("{reason}. Run: attestry model install")))?;
    show(&model, output);
    Ok(())
}

/// Checks the model's files against their hashes, and that it finds names.
pub(super) fn check(model: &Model) -> Result<(), String> {
    let broken = |reason: &str| format!("{} does not work: {reason}", model.name());
    let mut process = Process::new(model.folder().join(layout::PROGRAM));
    let verified = process.arg("verify").arg(model.folder()).output();
    let verified = verified.map_err(|error| broken(&error.to_string()))?;
    if !verified.status.success() {
        let message = String::from_utf8_lossy(&verified.stderr);
        return Err(broken(message.trim().trim_start_matches("error: ")));
    }
    if model.names(SAMPLE).map_err(|error| broken(&error.0))?.is_empty() {
        return Err(broken("it finds no names"));
    }
    Ok(())
}

fn show(model: &Model, output: &Output) {
    let folder = model.folder().display().to_string();
    output.good(format_args!("{} is installed in {folder}", model.name()));
    output.json(&json!({ "installed": true, "model": model.name(), "folder": folder }));
}

fn remove(output: &Output) -> Result<(), Failure> {
    let model = layout::root().and_then(|root| Model::under(&root));
    match &model {
        Some(model) => {
            let folder = model.folder();
            fs::remove_dir_all(folder).map_err(|error| {
                Failure::usage(format!("cannot delete {}: {error}", folder.display()))
            })?;
            output.good(format_args!("{} is removed", model.name()));
        }
        None if Model::find().is_some() => {}
        None => output.line("No model is installed."),
    }
    let bundled = Model::find();
    if let Some(bundled) = &bundled {
        output.line(format_args!(
            "The model in {} is part of this installation, and stays in use. To scan without it, set {} to an empty folder.",
            bundled.folder().display(),
            layout::FOLDER_VARIABLE
        ));
    }
    output.json(&json!({ "installed": bundled.is_some(), "removed": model.is_some() }));
    Ok(())
}
