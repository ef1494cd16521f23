//! The checks that only PostgreSQL has: whether a failover could lose commits, and whether the write-ahead log is archived.

use std::time::Duration;

use attestry_service::installation::{Finding, Verdict};
use attestry_store::postgres::{Address, Archiving, Replication, StandbyState};

use super::{Arguments, probes::Check};

const MANUAL: &str = "see docs/operations/postgresql-recovery.md.";

/// How long these checks wait for the database, whose outage fails a check of its own.
const DATABASE_WAIT: Duration = Duration::from_secs(6);

/// If a file has waited this long, archiving has stalled.
const ARCHIVE_WAIT_SECONDS_MAX: i64 = 300;

#[derive(Clone, Copy)]
pub(super) enum PostgresCheck {
    Failover,
    Archive,
}

/// None on SQLite.
pub(super) fn checks(arguments: &Arguments) -> Vec<Check> {
    if !arguments.storage.names_database() {
        return Vec::new();
    }
    vec![Check::Postgres(PostgresCheck::Failover), Check::Postgres(PostgresCheck::Archive)]
}

impl PostgresCheck {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Failover => "failover",
            Self::Archive => "wal-archive",
        }
    }

    pub(super) async fn run(self, address: Option<Address>) -> Finding {
        let Some(address) = address else { return not_checked("no database is named") };
        let read = async {
            match self {
                Self::Failover => address.replication().await.map(|it| failover(&it)),
                Self::Archive => address.archiving().await.map(|it| archive(&it)),
            }
        };
        match tokio::time::timeout(DATABASE_WAIT, read).await {
            Ok(Ok(finding)) => finding,
            Ok(Err(error)) => not_checked(&error.to_string()),
            Err(_) => not_checked("the database gave no answer"),
        }
    }
}

fn not_checked(reason: &str) -> Finding {
    Verdict::Warning
        .because(format_args!("not checked: {reason}"), "Repair the database, and check again.")
}

/// One finding for all problems, so that none hides another. Each is a status, a detail and a next step.
fn combined(problems: &[(Verdict, String, &str)]) -> Option<Finding> {
    if problems.is_empty() {
        return None;
    }
    let has_failed = problems.iter().any(|(status, _, _)| *status == Verdict::Failed);
    let status = if has_failed { Verdict::Failed } else { Verdict::Warning };
    let details = Vec::from_iter(problems.iter().map(|(_, detail, _)| detail.as_str()));
    let steps = Vec::from_iter(problems.iter().map(|(_, _, step)| *step));
    Some(status.because(details.join("; "), format_args!("{}; {MANUAL}", steps.join(". "))))
}

fn failover(replication: &Replication) -> Finding {
    let names = |state: StandbyState| {
        let standbys = replication.standbys.iter().filter(|it| it.state == state);
        Vec::from_iter(standbys.map(|it| format!("{:?}", it.name)))
    };
    let synchronous = names(StandbyState::Synchronous);
    let asynchronous = names(StandbyState::Asynchronous);
    let hidden = names(StandbyState::Hidden);
    let required = replication.required_standbys;
    let level = replication.synchronous_commit.as_str();

    let mut problems = Vec::new();
    if required == 0 {
        problems.push((
            Verdict::Warning,
            "no synchronous standby is configured, so a failover could lose commits".to_owned(),
            "Add a standby, and name it in synchronous_standby_names",
        ));
    } else if synchronous.len() + hidden.len() < required {
        problems.push((
            Verdict::Failed,
            format!(
                "too few synchronous standbys are streaming (required: {required}), so writes wait, and a failover could lose commits"
            ),
            "Start the standby, and check that synchronous_standby_names has its application_name",
        ));
    }
    if !matches!(level, "on" | "remote_apply") {
        problems.push((
            Verdict::Warning,
            format!(
                "synchronous_commit is {level}, so a failover could lose commits that are not on a standby's disk yet"
            ),
            "Set synchronous_commit to on for the service's user and database",
        ));
    }
    if !asynchronous.is_empty() {
        problems.push((
            Verdict::Warning,
            format!(
                "promoting an asynchronous standby could lose commits: {}",
                asynchronous.join(", ")
            ),
            "Exclude asynchronous standbys from failover",
        ));
    }
    if !hidden.is_empty() {
        problems.push((
            Verdict::Warning,
            format!(
                "this user may not see whether these standbys are synchronous: {}",
                hidden.join(", ")
            ),
            "Grant pg_read_all_stats to the service's user",
        ));
    }
    combined(&problems).unwrap_or_else(|| {
        let names = synchronous.join(", ");
        if synchronous.len() > required {
            Finding::ok(format_args!(
                "each commit waits for {required} of {names}, so promote only the one that has received the most"
            ))
        } else {
            Finding::ok(format_args!("each commit waits for {names}"))
        }
    })
}

fn archive(archiving: &Archiving) -> Finding {
    const REPAIR: &str = "Check archive_command, and look for its error in PostgreSQL's log";
    if !archiving.is_on {
        return Verdict::Off.because(
            "archive_mode is off, so the database cannot be recovered to a point in time",
            format_args!("To archive with pgBackRest, {MANUAL}"),
        );
    }
    let mut problems = Vec::new();
    let stalled = archiving.longest_wait_seconds.filter(|it| *it >= ARCHIVE_WAIT_SECONDS_MAX);
    if !archiving.has_command {
        problems.push((
            Verdict::Failed,
            "archive_mode is on without a command, so the write-ahead log piles up".to_owned(),
            "Set archive_command",
        ));
    } else if let Some(file) = &archiving.failing {
        problems.push((
            Verdict::Failed,
            format!("the last attempt to archive {file} failed"),
            REPAIR,
        ));
    } else if let Some(seconds) = stalled {
        let detail = format!("a file has waited {} minutes to be archived", seconds / 60);
        problems.push((Verdict::Failed, detail, REPAIR));
    } else if archiving.last_archived.is_none() {
        problems.push((
            Verdict::Warning,
            "the server has no record of an archived file yet".to_owned(),
            "Test the archive, for example with `pgbackrest check`",
        ));
    }
    if !archiving.has_timeout {
        problems.push((
            Verdict::Warning,
            "archive_timeout is 0, so commits are archived only when a file is full".to_owned(),
            "Set archive_timeout",
        ));
    }
    if archiving.longest_wait_seconds.is_none() {
        problems.push((
            Verdict::Warning,
            "this user may not see whether files are waiting to be archived".to_owned(),
            "Grant EXECUTE on pg_ls_archive_statusdir() to the service's user",
        ));
    }
    combined(&problems).unwrap_or_else(|| {
        let file = archiving.last_archived.as_deref().unwrap_or_default();
        Finding::ok(format_args!("the last archived file is {file}"))
    })
}

#[cfg(test)]
mod tests {
    use attestry_store::postgres::Standby;

    use super::*;

    #[test]
    fn several_standbys_pass_only_if_enough_are_known_to_be_synchronous() {
        use StandbyState::{Asynchronous, Hidden, Synchronous};
        for (required_standbys, states, status, words) in [
            (2, [Synchronous, Synchronous], Verdict::Ok, "waits for \"a\", \"a\""),
            (1, [Synchronous, Synchronous], Verdict::Ok, "received the most"),
            (1, [Synchronous, Asynchronous], Verdict::Warning, "asynchronous"),
            (2, [Synchronous, Asynchronous], Verdict::Failed, "too few"),
            (2, [Hidden, Hidden], Verdict::Warning, "may not see"),
            (3, [Hidden, Hidden], Verdict::Failed, "too few"),
        ] {
            let standbys = Vec::from(states.map(|state| Standby { name: "a".to_owned(), state }));
            let synchronous_commit = "remote_apply".to_owned();
            let finding =
                failover(&Replication { synchronous_commit, required_standbys, standbys });
            assert!(finding.status == status && finding.detail.contains(words), "{finding:?}");
        }
    }
}
