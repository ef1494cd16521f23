//! `attestry migrate`: moves a stopped service to PostgreSQL, S3 or a key service.

use std::{io::IsTerminal as _, path::PathBuf, process::ExitCode};

use attestry_app::{
    config::Storage,
    database::Migrated,
    relocate::{Moved, migrate},
};
use attestry_store::postgres::Address;
use indicatif::ProgressBar;
use serde_json::json;

use super::{
    block_on,
    output::{Failure, Output},
    storage::{StorageArguments, database_failure},
};

/// What to move, and where.
#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    storage: StorageArguments,
    /// The guard's present directory, when --guard names a bucket. Default: DATA.guard.
    #[arg(long, value_name = "DIR")]
    from_guard: Option<PathBuf>,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let (address, to) = (arguments.storage.address()?, arguments.storage.backends()?);
    let has_store = address.is_some()
        || to.has_remote_vault()
        || to.has_remote_guard()
        || !to.has_default_kek();
    if !has_store && !to.has_signing_keys() {
        return Err(Failure::usage(
            "specify a target: --database URL, --vault s3://…, --guard s3://…, --kek URL or --signing-keys URL",
        ));
    }
    if arguments.from_guard.is_some() && !to.has_remote_guard() {
        return Err(Failure::usage("--from-guard needs a target: --guard s3://BUCKET/PREFIX"));
    }
    let storage = Storage::new(arguments.storage.storage().data, arguments.from_guard.clone());
    let is_watched = !output.is_json() && std::io::stderr().is_terminal();
    let bar = if is_watched { ProgressBar::new_spinner() } else { ProgressBar::hidden() };
    let progress = |what: &str, count: u64| bar.set_message(format!("{what}: {count} copied"));
    let moved = block_on(async {
        migrate(&storage, address.as_ref(), &to, &progress).await.map_err(database_failure)
    });
    bar.finish_and_clear();
    let moved = moved?;
    if let Some((address, migrated)) = address.as_ref().zip(moved.database.as_ref()) {
        print_database(address, migrated, output);
    }
    print_others(&storage, &moved, output);
    if to.has_signing_keys() {
        block_on(attestry_app::signing_keys::migrate(&storage, &to))?;
        output.good("the signing keys are now in the key service, and the data directory has only their public keys");
        output.line("  Earlier backups, disk snapshots and other nodes still have the private keys. Make a new backup now.");
    }
    output.line("Start the service with the same options, and keep the data directory.");
    let database = moved.database.as_ref();
    output.json(&json!({
        "database": address.as_ref().map(ToString::to_string),
        "sqlite_files": database.map(|it| it.set_aside.display().to_string()),
        "copied": database.and_then(|it| it.imported.as_ref()).map(|imported| json!({
            "entries": imported.head.size.0,
            "root": imported.head.root.to_hex(),
            "tables": imported.tables,
            "rows": imported.rows,
        })),
        "vault_objects": moved.vault.as_ref().map(|(objects, _)| objects),
        "guard_records": moved.guard,
        "root_key_moved": moved.kek.is_some(),
        "signing_keys_moved": to.has_signing_keys(),
    }));
    Ok(ExitCode::SUCCESS)
}

fn print_database(address: &Address, migrated: &Migrated, output: &Output) {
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
    if migrated.set_aside.is_dir() {
        output.line(format_args!(
            "  Once the database is backed up, delete {}: erasures do not reach it.",
            migrated.set_aside.display()
        ));
    }
}

fn print_others(storage: &Storage, moved: &Moved, output: &Output) {
    if let Some((objects, set_aside)) = &moved.vault {
        output.good(format_args!(
            "the vault is now in S3: {objects} objects, all read back and equal"
        ));
        output.line(format_args!("  Delete {}: erasures do not reach it.", set_aside.display()));
    }
    if let Some(records) = moved.guard {
        output.good(format_args!(
            "the guard is now in S3: its head and {records} journal records, all read back and equal"
        ));
        output.line(format_args!("  {} is no longer used.", storage.guard.display()));
    }
    if let Some(old) = &moved.kek {
        output.good(format_args!(
            "the root key has moved, and the keys in {} are destroyed",
            old.display()
        ));
        output.line("  Make a new backup now.");
    }
}
