//! The hidden command with which `attestry serve` starts its workers.

use std::process::ExitCode;

use super::output::Failure;

#[derive(clap::Args)]
pub struct Arguments {
    /// The limit on its memory.
    #[arg(long)]
    memory_bytes: u64,
    /// By how much it lowers its priority.
    #[arg(long)]
    niceness: i32,
}

pub fn run(arguments: &Arguments) -> Result<ExitCode, Failure> {
    attestry_worker::serve_on_stdio(arguments.memory_bytes, arguments.niceness)
        .map_err(Failure::service)?;
    Ok(ExitCode::SUCCESS)
}
