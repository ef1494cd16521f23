//! `attestry restore`: restores a backup, and continues a log that has lost entries or its guard.

use std::process::ExitCode;

use attestry_service::recovery::Recovered;

use super::{
    block_on,
    output::{Failure, Output},
    storage::StorageArguments,
};
use crate::app::restore::{Request, restore};

/// What to restore, and where.
#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    storage: StorageArguments,
    /// The --to of the backup, for the newest one there, or SRC/backups/ID for another. Omit it to continue with the
    /// data that is in place, such as a database recovered to a point in time.
    #[arg(long, value_name = "SRC", requires = "keys_from")]
    from: Option<String>,
    /// The --keys-to of the backup.
    #[arg(long, value_name = "SRC", requires = "from")]
    keys_from: Option<String>,
    /// New name under which the log continues if entries or the guard are lost. Never reuse a name.
    #[arg(long, value_name = "ORIGIN")]
    successor: Option<String>,
    /// Confirm that the old origin ends permanently.
    #[arg(long, requires = "successor")]
    yes: bool,
    /// Restore although files are missing or damaged, or fsck has other findings. Such files stay unreadable.
    #[arg(long)]
    accept_damage: bool,
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let (storage, address) = (arguments.storage.storage(), arguments.storage.address()?);
    let request = Request {
        storage: &storage,
        address: address.as_ref(),
        source: arguments.from.as_deref().zip(arguments.keys_from.as_deref()),
        successor: arguments.successor.as_deref(),
        is_confirmed: arguments.yes,
        accepts_damage: arguments.accept_damage,
    };
    let restored = block_on(async { restore(&request, arguments.storage.backends()?).await })?;
    if let Some(backup) = &restored.backup {
        output.good(format_args!("verified and restored the backup {backup}"));
    }
    if let Some(damage) = &restored.damage {
        output.line(format_args!(
            "Restored with damage. {damage}\nFor the whole list, run: attestry fsck"
        ));
    }
    match restored.succession.as_ref().zip(restored.applied.as_ref()) {
        None => output.good(format_args!(
            "no entry is lost: {} continues with {} entries",
            restored.origin, restored.entries
        )),
        Some((succession, applied)) => {
            output.good(succession);
            show(applied, output);
            output.line(
                "Register the new origin with your witnesses, update any --origin setting, and take a new backup.",
            );
        }
    }
    output.line("Start the service with the same storage options.");
    output.json(&restored);
    Ok(ExitCode::SUCCESS)
}

fn show(applied: &Recovered, output: &Output) {
    output.line("Applied again from the journal:");
    for (name, count) in [
        ("withdrawals", applied.withdrawals),
        ("legal holds", applied.holds),
        ("releases of legal holds", applied.hold_releases),
        ("revoked or rotated keys", applied.revocations),
        ("enrolled keys, without names", applied.enrollments),
        ("erasures", applied.erasures),
    ] {
        output.row(name, count, 0);
    }
    if applied.suspended > 0 {
        output.line(format_args!(
            "Submissions suspended until a legal officer releases them: {}. See:",
            applied.suspended
        ));
        applied
            .cases
            .iter()
            .for_each(|case| output.line(format_args!("  attestry case show {case}")));
    }
}
