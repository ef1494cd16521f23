//! `attestry migrate`: moves a stopped service from SQLite to PostgreSQL.

use std::{io::IsTerminal as _, process::ExitCode};

use indicatif::ProgressBar;
use serde_json::json;

use super::{
    block_on,
    output::{Failure, Output},
    storage::{StorageArguments, database_failure},
};
use crate::app::database::migrate;

/// What to move, and where.
#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    storage: StorageArguments,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let address = arguments.storage.address()?;
    let address =
        address.ok_or_else(|| Failure::usage("specify the target with --database URL"))?;
    let storage = arguments.storage.storage();
    let is_watched = !output.is_json() && std::io::stderr().is_terminal();
    let bar = if is_watched { ProgressBar::new_spinner() } else { ProgressBar::hidden() };
    let progress = |table: &str, rows: u64| bar.set_message(format!("{table}: {rows} rows"));
    let migrated =
        block_on(async { migrate(&storage, &address, &progress).await.map_err(database_failure) });
    bar.finish_and_clear();
    let migrated = migrated?;
    match &migrated.imported {
        Some(imported) => {
            output.good(format_args!("the ledger is now in {address}"));
            output.line(format_args!("  entries  {}", imported.head.size));
            output.line(format_args!("  root     {}", imported.head.root.to_hex()));
            output.line(format_args!(
                "  rows     {} in {} tables, all compared and equal",
                imported.rows, imported.tables
            ));
        }
        None => output.good(format_args!("the ledger is already in {address}")),
    }
    output.line(format_args!(
        "Start the service with the same --database, and keep the data directory: it still holds the keys and the files.\n\
         Once the database is backed up, delete {}: erasures do not reach it.",
        migrated.set_aside.display()
    ));
    output.json(&json!({
        "database": address.to_string(),
        "sqlite_files": migrated.set_aside.display().to_string(),
        "copied": migrated.imported.map(|imported| json!({
            "entries": imported.head.size.0,
            "root": imported.head.root.to_hex(),
            "tables": imported.tables,
            "rows": imported.rows,
        })),
    }));
    Ok(ExitCode::SUCCESS)
}
