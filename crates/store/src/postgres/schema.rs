//! The schema's steps, and what is checked before a database is used.

use std::collections::BTreeSet;

use attestry_proof::format::FormatVersion;
use sqlx::{PgConnection, PgPool, migrate::Migrator};

use crate::{
    db::{self, Pool},
    ledger::StoreError,
    sqlite::migrations::migrator,
};

/// A step that has run never changes. Each later SQLite step needs one here.
const STEPS: [(&str, &str); 24] = [
    ("0001_schema", include_str!("../../migrations/postgres/0001_schema.sql")),
    ("0002_key_tree", include_str!("../../migrations/postgres/0002_key_tree.sql")),
    ("0003_nodes", include_str!("../../migrations/postgres/0003_nodes.sql")),
    ("0004_failed_mail", include_str!("../../migrations/postgres/0004_failed_mail.sql")),
    ("0005_accounts", include_str!("../../migrations/postgres/0005_accounts.sql")),
    ("0006_administration", include_str!("../../migrations/postgres/0006_administration.sql")),
    ("0007_hold_matches", include_str!("../../migrations/postgres/0007_hold_matches.sql")),
    ("0008_banned_texts", include_str!("../../migrations/postgres/0008_banned_texts.sql")),
    ("0009_portal", include_str!("../../migrations/postgres/0009_portal.sql")),
    ("0010_persons", include_str!("../../migrations/postgres/0010_persons.sql")),
    ("0011_governance", include_str!("../../migrations/postgres/0011_governance.sql")),
    ("0012_originals", include_str!("../../migrations/postgres/0012_originals.sql")),
    ("0013_format_version", include_str!("../../migrations/postgres/0013_format_version.sql")),
    ("0014_case_scope", include_str!("../../migrations/postgres/0014_case_scope.sql")),
    ("0015_lost_releases", include_str!("../../migrations/postgres/0015_lost_releases.sql")),
    ("0016_named_party", include_str!("../../migrations/postgres/0016_named_party.sql")),
    ("0017_decisions", include_str!("../../migrations/postgres/0017_decisions.sql")),
    ("0018_ban_order", include_str!("../../migrations/postgres/0018_ban_order.sql")),
    (
        "0019_provider_sign_ins",
        include_str!("../../migrations/postgres/0019_provider_sign_ins.sql"),
    ),
    ("0020_file_deletions", include_str!("../../migrations/postgres/0020_file_deletions.sql")),
    ("0021_matters", include_str!("../../migrations/postgres/0021_matters.sql")),
    ("0022_approval_setting", include_str!("../../migrations/postgres/0022_approval_setting.sql")),
    ("0023_delivery_end", include_str!("../../migrations/postgres/0023_delivery_end.sql")),
    ("0024_answer_counts", include_str!("../../migrations/postgres/0024_answer_counts.sql")),
];

/// Also tells Attestry's schema from another program's.
const STEPS_TABLE: &str = "attestry_migrations";

/// What a usable database holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Contents {
    /// No log: no tables, or empty ones.
    Nothing,
    /// Part of a log that is being copied from SQLite.
    Import,
    /// A log.
    Log,
}

/// A failed statement, or else the result of a check with the reason for a refusal.
type Checked<T> = Result<Result<T, &'static str>, sqlx::Error>;

pub(super) fn migrations() -> Migrator {
    let mut migrator = migrator(&STEPS);
    migrator.dangerous_set_table_name(STEPS_TABLE);
    migrator
}

/// Runs the missing steps. First it notes if a release of format version 2 last served the log, because the steps erase
/// that difference, and an upgrade may be interrupted between any two of them.
pub(super) async fn upgrade(pool: &PgPool) -> Result<(), StoreError> {
    const NOTE_FORMAT: &str = "DO $$ BEGIN
        IF to_regclass('entries') IS NOT NULL AND to_regclass('attestry_migrations') IS NOT NULL THEN
            IF (SELECT max(version) FROM attestry_migrations) <= 9 AND EXISTS (SELECT 1 FROM entries) THEN
                COMMENT ON TABLE attestry_migrations IS 'format version 2';
            END IF;
        END IF;
    END $$";
    sqlx::query(NOTE_FORMAT).execute(pool).await?;
    Ok(migrations().run(pool).await?)
}

pub(super) async fn check_server(connection: &mut PgConnection) -> Checked<()> {
    const FAULTS: [(&str, &str); 5] = [
        (
            "SELECT current_setting('server_version_num')::int < 140000",
            "Attestry needs PostgreSQL 14 or newer",
        ),
        ("SELECT pg_is_in_recovery()", "it is a read-only standby; connect to the primary"),
        (
            "SELECT current_setting('fsync') = 'off'",
            "the server has fsync off, so a power cut would lose acknowledged entries; turn it on",
        ),
        (
            "SELECT current_setting('server_encoding') <> 'UTF8'",
            "its encoding is not UTF-8; create it with ENCODING 'UTF8'",
        ),
        (
            "SELECT NOT coalesce(has_schema_privilege(quote_ident(current_schema())::regnamespace, 'CREATE'), false)",
            "the user cannot create tables in any schema of the search path; make the user the database's owner",
        ),
    ];
    for (is_faulty, reason) in FAULTS {
        if holds(connection, is_faulty).await? {
            return Ok(Err(reason));
        }
    }
    Ok(Ok(()))
}

pub(super) async fn contents(connection: &mut PgConnection) -> Checked<Contents> {
    const TABLES: &str =
        "SELECT tablename::text FROM pg_tables WHERE schemaname = current_schema()";
    const APPLIED: &str = "SELECT version, checksum FROM attestry_migrations ORDER BY version";
    let tables: Vec<String> = sqlx::query_scalar(TABLES).fetch_all(&mut *connection).await?;
    if tables.iter().all(|table| table == STEPS_TABLE) {
        return Ok(Ok(Contents::Nothing));
    }
    if !tables.iter().any(|table| table == STEPS_TABLE) {
        return Ok(Err("it holds another program's tables; use an empty database or schema"));
    }
    let applied: Vec<(i64, Vec<u8>)> = sqlx::query_as(APPLIED).fetch_all(&mut *connection).await?;
    let known: Vec<_> =
        migrations().iter().map(|step| (step.version, step.checksum.to_vec())).collect();
    if !known.starts_with(&applied) {
        return Ok(Err("its schema is from a newer version of Attestry; run that version"));
    }
    if tables.iter().any(|table| table == "log_format") {
        let later =
            sqlx::query_scalar("SELECT EXISTS (SELECT 1 FROM log_format WHERE version > $1)");
        let is_later: bool =
            later.bind(i64::from(FormatVersion::LATEST.0)).fetch_one(&mut *connection).await?;
        if is_later {
            return Ok(Err(
                "its log has the format version of a newer version of Attestry; run that version",
            ));
        }
    }
    if holds(connection, "SELECT EXISTS (SELECT 1 FROM pending_import)").await? {
        return Ok(Ok(Contents::Import));
    }
    let has_log =
        holds(connection, "SELECT EXISTS (SELECT 1 FROM head) OR EXISTS (SELECT 1 FROM entries)")
            .await?;
    Ok(Ok(if has_log { Contents::Log } else { Contents::Nothing }))
}

async fn holds(
    connection: &mut PgConnection,
    condition: &'static str,
) -> Result<bool, sqlx::Error> {
    sqlx::query_scalar(condition).fetch_one(connection).await
}

/// The tables, views, indexes and triggers that the applied steps create but that are missing, invalid or disabled.
pub(crate) async fn integrity(pool: &Pool) -> Result<Vec<String>, StoreError> {
    const WORKING: &str = "WITH own AS (SELECT oid, relname FROM pg_class
            WHERE relnamespace = quote_ident(current_schema())::regnamespace)
        SELECT relname::text FROM own WHERE oid NOT IN (SELECT indexrelid FROM pg_index WHERE NOT indisvalid)
        UNION SELECT tgname::text FROM pg_trigger JOIN own ON own.oid = tgrelid WHERE tgenabled IN ('O', 'A')";
    let working: Vec<String> = db::query_scalar(WORKING).fetch_all(pool).await?;
    let working = BTreeSet::from_iter(working);
    // A check does not upgrade the schema.
    let applied: Vec<i64> =
        db::query_scalar("SELECT version FROM attestry_migrations").fetch_all(pool).await?;
    let mut created: Vec<&str> = Vec::new();
    for line in STEPS.iter().take(applied.len()).flat_map(|(_, sql)| sql.lines()) {
        let kinds = ["TABLE ", "UNLOGGED TABLE ", "VIEW ", "INDEX ", "UNIQUE INDEX ", "TRIGGER "];
        let name_after = |verb: &str| {
            let definition = line.strip_prefix(verb)?;
            let name = kinds.into_iter().find_map(|kind| definition.strip_prefix(kind))?;
            name.split([' ', ';']).next()
        };
        created.retain(|name| Some(*name) != name_after("DROP "));
        created.extend(name_after("CREATE "));
    }
    let broken = created.into_iter().filter(|name| !working.contains(*name));
    Ok(broken.map(|name| format!("{name} is missing, invalid or disabled")).collect())
}
