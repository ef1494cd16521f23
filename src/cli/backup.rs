//! `attestry backup`: backs up a service, running or not.

use std::process::ExitCode;

use attestry_app::backup::{Source, backup_with_replica};

use super::{
    block_on,
    output::{Failure, Output, REFUSED},
    storage::StorageArguments,
};

/// What to back up, and where.
#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    storage: StorageArguments,
    /// Directory or s3://BUCKET/PREFIX for the ledger, the keyring and the encrypted files. Backups older than 30 days
    /// are deleted there. For a bucket, ATTESTRY_BACKUP_AWS_* variables override AWS_*.
    #[arg(long, value_name = "DEST")]
    to: String,
    /// Another such place for the secret keys. Restrict access to it: for a bucket, set
    /// ATTESTRY_BACKUP_KEYS_AWS_ACCESS_KEY_ID and ATTESTRY_BACKUP_KEYS_AWS_SECRET_ACCESS_KEY.
    #[arg(long, value_name = "DEST")]
    keys_to: String,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let (storage, address) = (arguments.storage.storage(), arguments.storage.address()?);
    let (written, replica) = block_on(async {
        let backends = arguments.storage.backends()?;
        let source = Source { storage: &storage, backends: &backends, address: address.as_ref() };
        backup_with_replica(&source, (&arguments.to, &arguments.keys_to)).await
    })?;
    let (id, origin) = (&written.id, &written.origin);
    match written.damage {
        None => output.good(format_args!("wrote and checked the backup {id} of {origin}")),
        Some(_) => output.line(format_args!("wrote the damaged backup {id} of {origin}")),
    }
    output.line(format_args!("  entries  {}", written.entries));
    output.line(format_args!("  root     {}", written.root));
    output.line(format_args!(
        "  objects  {}, {} copied now",
        written.objects, written.objects_copied
    ));
    if let Some(replica) = &replica {
        output.line(format_args!("  replica  later changes go to {replica}"));
    }
    for id in &written.expired {
        output.line(format_args!("  deleted  {id}"));
    }
    output.line(format_args!(
        "Its keys must be deleted by {}. Later backups to the same places do that; delete any other copies yourself.",
        written.delete_keys_by
    ));
    if let Some(damage) = &written.damage {
        output.line(format_args!(
            "This backup is damaged, and restoring it needs --accept-damage. {damage}\nIf a large erasure was under way, \
             back up again. Otherwise run: attestry fsck"
        ));
    }
    written.warnings.iter().for_each(|warning| output.caution(warning));
    let mut json = serde_json::json!(written);
    json["replica"] = replica.into();
    output.json(&json);
    Ok(if written.damage.is_some() { ExitCode::from(REFUSED) } else { ExitCode::SUCCESS })
}
