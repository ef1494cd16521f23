//! Installs and runs the named-entity model of Attestry's scanner. It is a separate program so that
//! building `attestry` does not build an inference library, and so that the model runs in a process
//! that can be stopped.
//!
//! Only `install` uses the network.

#![forbid(unsafe_code)]

mod catalog;
mod encoder;
mod install;
mod serve;
mod source;
mod tagger;
mod weights;

use attestry_model_layout as layout;
use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use source::Source;

type Error = Box<dyn std::error::Error + Send + Sync>;
type Result<T> = std::result::Result<T, Error>;

const USAGE: &str = "\
Installs and runs the model that `attestry scrub` and `attestry serve` use to find names.

Usage: attestry-names install [--from DIR] [--model NAME]
       attestry-names verify DIR
       attestry-names serve DIR

  install       Download the model from Hugging Face (or HF_ENDPOINT), check it and install it
                with this program in the per-user data folder (or ATTESTRY_MODEL_DIR)
  --from DIR    Copy config.json, vocab.txt and model.safetensors from DIR instead
  --model NAME  dslim/distilbert-NER (the default) or dslim/bert-base-NER
  verify        Check an installed model against its pinned SHA-256 hashes
  serve         Label text from standard input; the scanner starts this itself";

/// Exit code for invalid arguments.
const USAGE_ERROR: u8 = 2;

#[derive(Debug, PartialEq, Eq)]
enum Command {
    Help,
    Version,
    Install { from: Option<PathBuf>, model: Option<String> },
    Verify(PathBuf),
    Serve(PathBuf),
}

fn main() -> ExitCode {
    let arguments: Vec<OsString> = std::env::args_os().skip(1).collect();
    let Some(command) = parse(&arguments) else {
        eprintln!("{USAGE}");
        return ExitCode::from(USAGE_ERROR);
    };
    match run(command) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn parse(arguments: &[OsString]) -> Option<Command> {
    if arguments.iter().any(|argument| argument == "--help" || argument == "-h") {
        return Some(Command::Help);
    }
    let (command, rest) = arguments.split_first()?;
    match (command.to_str()?, rest) {
        ("--version", []) => Some(Command::Version),
        ("verify", [folder]) => Some(Command::Verify(folder.into())),
        ("serve", [folder]) => Some(Command::Serve(folder.into())),
        ("install", _) => {
            let (mut from, mut model) = (None, None);
            for pair in rest.chunks(2) {
                match pair {
                    [option, value] if option == "--from" => from = Some(PathBuf::from(value)),
                    [option, value] if option == "--model" => {
                        model = Some(value.to_str()?.to_owned());
                    }
                    _ => return None,
                }
            }
            Some(Command::Install { from, model })
        }
        _ => None,
    }
}

fn run(command: Command) -> Result<()> {
    match command {
        Command::Help => println!("{USAGE}"),
        Command::Version => println!("attestry-names {}", env!("CARGO_PKG_VERSION")),
        Command::Install { from, model } => run_install(from.as_deref(), model.as_deref())?,
        Command::Verify(folder) => println!("{} is intact", install::verify(&folder)?.name),
        Command::Serve(folder) => serve::serve(&folder, io::stdin().lock(), io::stdout().lock())?,
    }
    Ok(())
}

fn run_install(from: Option<&Path>, name: Option<&str>) -> Result<()> {
    let model = match (name, from) {
        (Some(name), _) => catalog::named(name)?,
        (None, Some(folder)) => install::identify(folder).unwrap_or(catalog::DEFAULT),
        (None, None) => catalog::DEFAULT,
    };
    let root = layout::root().ok_or_else(|| {
        format!("there is no home directory; set {} to a folder", layout::FOLDER_VARIABLE)
    })?;
    let source = from.map_or_else(Source::hub, |folder| Source::Folder(folder.to_owned()));
    let folder = install::install(&root, model, &source)?;
    println!("Installed {} in {}", model.name, folder.display());
    println!("`attestry scrub` now uses it, and `attestry serve` does from its next start.");
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(line: &str) -> Option<Command> {
        parse(&line.split_whitespace().map(OsString::from).collect::<Vec<_>>())
    }

    #[test]
    fn arguments_are_parsed_or_refused() {
        let install = Command::Install { from: Some("a".into()), model: Some("b".into()) };
        assert_eq!(parsed("install --model b --from a"), Some(install));
        assert_eq!(parsed("install --help"), Some(Command::Help));
        for line in ["", "install --from", "install --to a", "serve", "serve a b", "other"] {
            assert_eq!(parsed(line), None, "{line}");
        }
    }
}
