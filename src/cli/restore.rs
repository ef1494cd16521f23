//! `attestry restore`: restores a backup, and continues a log that has lost entries or its guard.

use std::process::ExitCode;

use attestry_app::replica::Setting;
use attestry_app::restore::{Replayed, Request, Store, drill_with_replica, restore_with_replica};
use attestry_service::recovery::Recovered;
use attestry_terminal::block_on_few_threads;

use super::{
    output::{Failure, Output, REFUSED},
    storage::StorageArguments,
};

/// The successor with which backups were tested before there was `--drill`. It never ends a real log.
const DRILL_SUCCESSOR: &str = "drill.invalid";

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
    /// Only test the backup, and report whether it is whole. It reads the replica, if one is named. No other store of the
    /// service is used, whatever the options, variables and configuration file say. It needs room for the databases in TMPDIR.
    #[arg(long, requires = "from", conflicts_with = "accept_damage")]
    drill: bool,
    /// New name under which the log continues if entries or the guard are lost. Never reuse a name.
    #[arg(long, value_name = "ORIGIN")]
    successor: Option<String>,
    /// Give the successor new signing keys, after a theft of the host or a backup. It works on a healthy log too.
    /// Clients must then confirm the new fingerprint.
    #[arg(long, requires = "successor", conflicts_with = "drill")]
    new_keys: bool,
    /// Confirm that the old origin ends permanently.
    #[arg(long, requires = "successor")]
    yes: bool,
    /// Restore although files are missing or damaged, or fsck has other findings. Such files stay unreadable.
    #[arg(long)]
    accept_damage: bool,
    /// Filled in by `configuration`.
    #[arg(long, hide = true, value_name = "OPTION")]
    configured: Vec<String>,
}

impl Arguments {
    fn source(&self) -> Option<(&str, &str)> {
        self.from.as_deref().zip(self.keys_from.as_deref())
    }

    fn unnamed_stores(&self) -> Vec<Store> {
        let is_configured =
            |store: Store| self.configured.iter().any(|name| name == store.option());
        // The default guard follows from the data directory.
        let is_derived = |store| {
            store == Store::Guard && !self.storage.has_guard() && is_configured(Store::Data)
        };
        Store::ALL.into_iter().filter(|store| is_configured(*store) || is_derived(*store)).collect()
    }

    /// Whether this is the former drill command, and would reach anything but new directories.
    fn is_unsafe_drill(&self) -> bool {
        self.successor.as_deref().is_some_and(|name| name.eq_ignore_ascii_case(DRILL_SUCCESSOR))
            && (self.from.is_none()
                || self.storage.has_other_stores()
                || !self.unnamed_stores().is_empty()
                || self.storage.storage().guard.exists())
    }
}

pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    if arguments.drill || arguments.is_unsafe_drill() {
        return run_drill(arguments, output);
    }
    let unnamed = arguments.unnamed_stores();
    let (storage, address) = (arguments.storage.storage(), arguments.storage.address()?);
    let request = Request {
        storage: &storage,
        address: address.as_ref(),
        source: arguments.source(),
        successor: arguments.successor.as_deref(),
        is_confirmed: arguments.yes,
        wants_new_keys: arguments.new_keys,
        accepts_damage: arguments.accept_damage,
        unnamed: &unnamed,
    };
    let (restored, replica) = block_on_few_threads(async {
        restore_with_replica(&request, arguments.storage.backends()?).await
    })?;
    if let Some(backup) = &restored.backup {
        output.good(format_args!("verified and restored the backup {backup}"));
    }
    if let Some(replayed) =
        replica.as_ref().filter(|it| !it.is_complete() || restored.damage.is_none())
    {
        show_replayed(replayed, output);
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
                "Register the new origin with your witnesses, update any --origin setting, give out the log's new \
                 fingerprint, and take a new backup.",
            );
        }
    }
    let successor = restored.succession.as_ref().and_then(|it| it.verify().ok());
    let fingerprint = successor.map(|[_, key]| super::trust::fingerprint(&key));
    if let Some(fingerprint) = fingerprint.as_ref().filter(|_| arguments.new_keys) {
        output.line(format_args!(
            "The new fingerprint is {fingerprint}. Clients refuse the log until their users confirm it with `attestry \
             trust`. Back up to a new, empty place, and copy the keys directory to any other nodes."
        ));
    } else if let Some(fingerprint) = &fingerprint {
        output.line(format_args!("The new fingerprint is {fingerprint}."));
    }
    let is_complete = replica.as_ref().is_some_and(Replayed::is_complete);
    if restored.backup.is_some() && !is_complete || restored.succession.is_some() {
        output.line(
            "Sessions, open invitations, account links and service accounts have ended: invite and create them again.",
        );
    }
    let may_be_lost =
        if is_complete { Vec::new() } else { super::restore_losses::show(&restored, output) };
    if restored.backup.is_some() && matches!(arguments.storage.replica(), Setting::Off) {
        output.caution("If the old replica turns up again, delete it. It does not know of this restore, and restoring from it would fork the log.");
    }
    if attestry_app::signing_keys::needs_import(&storage, &arguments.storage.backends()?) {
        output.caution(
            "The signing keys are now files. Import them with `attestry migrate` before you start the service or take a \
             backup. New keys need a name in --signing-keys that is not in use.",
        );
    }
    output.line("Start the service with the same storage options.");
    let mut json = serde_json::json!(restored);
    json["replica"] = serde_json::json!(replica);
    json["may_be_lost"] = may_be_lost.into();
    if let Some(fingerprint) = fingerprint {
        json["fingerprint"] = fingerprint.into();
    }
    output.json(&json);
    Ok(ExitCode::SUCCESS)
}

fn run_drill(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let source = arguments.source().ok_or_else(|| {
        Failure::usage(format!(
            "{DRILL_SUCCESSOR} cannot succeed a log. To test a backup, run: attestry restore --drill --from SRC --keys-from SRC"
        ))
    })?;
    if !arguments.drill {
        output.caution(format_args!(
            "--successor {DRILL_SUCCESSOR} would reach a service's stores here, so this runs as --drill and restores nothing"
        ));
    }
    let (drilled, of_replica) = block_on_few_threads(async {
        // Dropping the drill deletes its directory, which holds the log's secret keys.
        let interrupted = attestry_terminal::stop_signal()?;
        tokio::select! {
            drilled = drill_with_replica(source, arguments.storage.replica(), arguments.storage.allows_instance_credentials()) => drilled,
            () = interrupted => Err(Failure::service("the drill was interrupted")),
        }
    })?;
    match &drilled.damage {
        None => output
            .good(format_args!("the backup {} is whole, and every file decrypts", drilled.backup)),
        Some(damage) => {
            let or_replica = if of_replica.replica.is_some() { " or its replica" } else { "" };
            output.line(format_args!(
                "The backup {}{or_replica} is DAMAGED. {damage}",
                drilled.backup
            ))
        }
    }
    output.line(format_args!("  origin   {}", drilled.origin));
    output.line(format_args!("  entries  {}", drilled.entries));
    output.line(format_args!("  taken    {}", drilled.created_at));
    of_replica.replica.iter().filter(|_| drilled.whole).for_each(|it| show_replayed(it, output));
    if let Some([earlier, later]) = &of_replica.compared {
        output.good(format_args!(
            "the backup {earlier} and the replica give exactly the backup {later}"
        ));
    }
    if let Some(location) = &of_replica.untested_replica {
        output.caution(format_args!(
            "The replica was not tested. To test it, add: --replica {location}"
        ));
    }
    output.line(match of_replica.replica {
        Some(_) => "This was a drill: nothing was restored, and the replica was only read.",
        None => "This was a drill: nothing was restored, and no store of the service was used.",
    });
    let mut json = serde_json::json!(drilled);
    json["replica"] = serde_json::json!(of_replica.replica);
    json["compared"] = serde_json::json!(of_replica.compared);
    json["untested_replica"] = serde_json::json!(of_replica.untested_replica);
    output.json(&json);
    Ok(if drilled.whole { ExitCode::SUCCESS } else { ExitCode::from(REFUSED) })
}

fn show(applied: &Recovered, output: &Output) {
    output.line("Applied again from the journal:");
    for (name, count) in [
        ("withdrawals", applied.withdrawals),
        ("legal holds", applied.holds),
        ("releases of legal holds", applied.hold_releases),
        ("revoked or rotated keys", applied.revocations),
        ("enrolled keys, without names", applied.enrollments),
        ("suspended keys", applied.suspended_keys),
        ("reinstated keys", applied.reinstated_keys),
        ("sign-in requirements", applied.sign_in_requirements),
        ("erasures", applied.erasures),
        ("lifted bans", applied.lifted_bans),
    ] {
        output.row(name, count, 0);
    }
    for hold in &applied.lost_holds {
        output.caution(format_args!(
            "The legal hold {hold} could not be placed again, so the work that it may cover is suspended. A legal officer must place it again."
        ));
    }
    for key in &applied.undone_replacements {
        output.caution(format_args!(
            "The replacement of the lost key {} is undone, so its holder has no valid key, and any work of theirs is suspended. \
             Officers must approve the replacement again, unless the holder's identity was erased.",
            key.0
        ));
    }
    for key in &applied.revoked_replacements {
        output.caution(format_args!(
            "The replacement key {} was revoked later, and cannot be enrolled again. Find out why before you approve another key for its holder.",
            key.0
        ));
    }
    if !applied.follow_up.is_empty() {
        output.caution("The cases of some erasures are lost, with their deletion requests and certificates. A legal officer must ask the recipients again. See:");
        applied
            .follow_up
            .iter()
            .for_each(|case| output.line(format_args!("  attestry case show {case}")));
    }
    if applied.lost_releases > 0 {
        output.caution(format_args!(
            "Downloaded releases that are lost: {}. They are recalled, and their recipients are notified when the \
             service starts. Submissions in them that are lost too, and must be submitted again: {}. Make a new release.",
            applied.lost_releases, applied.lost_submissions
        ));
    }
    if let Some(version) = applied.raised_format {
        output.line(format_args!(
            "The log now has format version {version}, because earlier tools cannot follow a new name."
        ));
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

fn show_replayed(replayed: &Replayed, output: &Output) {
    let Replayed { entries, transactions, gap } = replayed;
    let added = format!("{entries} entries in {transactions} transactions after the backup");
    match gap {
        None => output.good(format_args!("the replica is complete, with {added}")),
        Some(gap) => output.caution(format_args!(
            "The replica is incomplete: {gap}. It gave {added}, and any later change is lost. It protects nothing \
             until you start the service and take a backup."
        )),
    }
}
