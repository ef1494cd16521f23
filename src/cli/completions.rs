//! `attestry completions`: a completion script for a shell.

use std::process::ExitCode;

use clap_complete::Shell;

use super::output::Output;

const INSTALLING: &str = "To load completions in every shell, add a line to its startup file:
  bash        source <(attestry completions bash)
  zsh         source <(attestry completions zsh)
  fish        attestry completions fish | source
  powershell  attestry completions powershell | Out-String | Invoke-Expression";

/// Which shell.
#[derive(clap::Args)]
#[command(after_help = INSTALLING)]
pub struct Arguments {
    /// The shell to print a script for.
    #[arg(value_enum)]
    shell: Shell,
}

pub fn run(arguments: &Arguments, mut program: clap::Command, output: &Output) -> ExitCode {
    let mut bytes: Vec<u8> = Vec::new();
    clap_complete::generate(arguments.shell, &mut program, "attestry", &mut bytes);
    let script = String::from_utf8_lossy(&bytes);
    output.line(script.trim_end());
    output.json(&serde_json::json!({ "shell": arguments.shell.to_string(), "script": script }));
    ExitCode::SUCCESS
}
