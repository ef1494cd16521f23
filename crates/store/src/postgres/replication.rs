//! What a primary reports about its standbys and about the archiving of its write-ahead log (WAL).

use sqlx::PgConnection;

use super::{Address, PostgresError, pools, schema};

const COMMIT_SETTINGS: &str =
    "SELECT current_setting('synchronous_commit'), current_setting('synchronous_standby_names')";

/// Without `pg_read_all_stats`, a user sees the name of each receiver, and a null state. A logical subscriber has a
/// database, and `pg_basebackup` and `pg_receivewal` replay nothing; none of them can be promoted.
const STANDBYS: &str = "SELECT coalesce(sender.application_name, ''), sender.state, sender.sync_state
    FROM pg_stat_replication sender JOIN pg_stat_activity activity USING (pid)
    WHERE activity.datid IS NULL AND (sender.state IS NULL OR sender.replay_lsn IS NOT NULL) ORDER BY 1";

/// PostgreSQL 14 has no `archive_library`. The command is not read, because it may contain a secret.
const ARCHIVER: &str = "SELECT current_setting('archive_mode') <> 'off',
    concat(current_setting('archive_command'), current_setting('archive_library', true)) <> '',
    current_setting('archive_timeout') <> '0',
    last_archived_wal,
    CASE WHEN last_failed_time > coalesce(last_archived_time, '-infinity') THEN last_failed_wal END,
    has_function_privilege('pg_ls_archive_statusdir()', 'EXECUTE')
    FROM pg_stat_archiver";

/// The archiver's statistics miss a command that hangs, is killed or is not found. Its queue shows those too.
const LONGEST_WAIT: &str =
    "SELECT coalesce(extract(epoch FROM now() - min(modification)), 0)::bigint
    FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'";

/// How a primary replicates the service's commits.
#[doc(hidden)]
pub struct Replication {
    /// As it is in the service's sessions.
    pub synchronous_commit: String,
    /// How many standbys must confirm a commit.
    pub required_standbys: usize,
    /// Those that are connected to the primary now.
    pub standbys: Vec<Standby>,
}

/// A connected standby.
#[doc(hidden)]
pub struct Standby {
    /// Its `application_name`.
    pub name: String,
    /// Whether commits wait for it.
    pub state: StandbyState,
}

/// Whether commits wait for a standby.
#[doc(hidden)]
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum StandbyState {
    /// It is streaming, and counts towards the required confirmations.
    Synchronous,
    /// No commit waits for it at present. This includes a spare, and a standby that is catching up.
    Asynchronous,
    /// The user may not see its state.
    Hidden,
}

/// How a primary archives its WAL.
#[doc(hidden)]
pub struct Archiving {
    /// Whether `archive_mode` is on.
    pub is_on: bool,
    /// Whether an archive command or library is set.
    pub has_command: bool,
    /// Whether `archive_timeout` is set.
    pub has_timeout: bool,
    /// The last file that was archived since the statistics were reset.
    pub last_archived: Option<String>,
    /// The file of the last attempt, if that failed.
    pub failing: Option<String>,
    /// How long the oldest file in the queue has waited; `None` if the user may not list the queue.
    pub longest_wait_seconds: Option<i64>,
}

#[doc(hidden)]
impl Address {
    /// Reads the state of replication, as far as the user may see it.
    ///
    /// # Errors
    /// See [`PostgresError`].
    pub async fn replication(&self) -> Result<Replication, PostgresError> {
        let mut connection = self.connect_to_primary().await?;
        pools::run(&mut connection, pools::SESSION).await?;
        let (synchronous_commit, names): (String, String) =
            sqlx::query_as(COMMIT_SETTINGS).fetch_one(&mut connection).await?;
        let rows: Vec<(String, Option<String>, Option<String>)> =
            sqlx::query_as(STANDBYS).fetch_all(&mut connection).await?;
        let standbys = Vec::from_iter(rows.into_iter().map(|(name, state, sync_state)| {
            let state = match (state.as_deref(), sync_state.as_deref()) {
                (None, _) => StandbyState::Hidden,
                (Some("streaming"), Some("sync" | "quorum")) => StandbyState::Synchronous,
                _ => StandbyState::Asynchronous,
            };
            Standby { name, state }
        }));
        Ok(Replication {
            synchronous_commit,
            required_standbys: required_standbys(&names),
            standbys,
        })
    }

    /// Reads the state of archiving, as far as the user may see it.
    ///
    /// # Errors
    /// See [`PostgresError`].
    pub async fn archiving(&self) -> Result<Archiving, PostgresError> {
        type Row = (bool, bool, bool, Option<String>, Option<String>, bool);
        let mut connection = self.connect_to_primary().await?;
        let (is_on, has_command, has_timeout, last_archived, failing, may_list_queue): Row =
            sqlx::query_as(ARCHIVER).fetch_one(&mut connection).await?;
        let longest_wait_seconds = if may_list_queue {
            let seconds: i64 = sqlx::query_scalar(LONGEST_WAIT).fetch_one(&mut connection).await?;
            Some(seconds)
        } else {
            None
        };
        Ok(Archiving {
            is_on,
            has_command,
            has_timeout,
            last_archived,
            failing,
            longest_wait_seconds,
        })
    }

    /// Refuses a server that a start would refuse: a standby's answers would say nothing about its primary.
    async fn connect_to_primary(&self) -> Result<PgConnection, PostgresError> {
        let mut connection = self.connect().await?;
        self.require_sessions(&mut connection).await?;
        schema::check_server(&mut connection).await?.map_err(|reason| {
            PostgresError::Unsuitable { database: self.to_string(), reason: reason.to_owned() }
        })?;
        Ok(connection)
    }
}

/// Reads `synchronous_standby_names`, which is `[FIRST | ANY] COUNT (NAMES)`, or a bare list of which one must confirm.
fn required_standbys(setting: &str) -> usize {
    if setting.trim().is_empty() {
        return 0;
    }
    // A quoted name may contain a parenthesis.
    let prefix = setting.split_once('(').map(|(start, _)| start).filter(|it| !it.contains('"'));
    let count = prefix.and_then(|prefix| prefix.split_whitespace().next_back());
    count.and_then(|count| count.parse().ok()).unwrap_or(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_form_of_the_setting_gives_its_count() {
        for (setting, count) in [
            ("", 0),
            ("*", 1),
            ("a, b", 1),
            ("2", 1),
            ("\"rack 2 (east)\"", 1),
            ("2 (a, b, c)", 2),
            ("FIRST 2 (a, b, c)", 2),
            ("any 3(*)", 3),
        ] {
            assert_eq!(required_standbys(setting), count, "{setting}");
        }
    }
}
