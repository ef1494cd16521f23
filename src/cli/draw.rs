//! `attestry draw-page`: a page of the PDF file at standard input as PNG, or the sizes of all its pages.
//! The service asks this of itself (`crates/connectors/src/raster/`); it is no command for people.

use std::{
    io::{Read as _, Write as _, stdin, stdout},
    process::ExitCode,
};

use attestry_connectors::raster::{answer, confine};

use super::output::Failure;

#[derive(clap::Args)]
pub struct Arguments {
    /// Page number, starting at 1. Omit it to print the page sizes.
    #[arg(long)]
    page: Option<u32>,
}

pub fn run(arguments: &Arguments) -> Result<ExitCode, Failure> {
    confine().map_err(Failure::service)?;
    let mut pdf = Vec::new();
    stdin().lock().read_to_end(&mut pdf).map_err(Failure::usage)?;
    let answer =
        answer(pdf, arguments.page).ok_or_else(|| Failure::refused("nothing to render"))?;
    let mut stdout = stdout().lock();
    stdout.write_all(&answer).and_then(|()| stdout.flush()).map_err(Failure::service)?;
    Ok(ExitCode::SUCCESS)
}
