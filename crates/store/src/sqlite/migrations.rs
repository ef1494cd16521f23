//! The schema of each SQLite file, step by step. A step that has run never changes.

use sqlx::{
    SqlSafeStr as _,
    migrate::{Migration, MigrationType, Migrator},
};

/// The files of these names in a folder, in order: a number of four digits, and what the step is about.
macro_rules! steps {
    ($folder:literal: $($name:literal),+ $(,)?) => {
        migrator(&[$((
            $name,
            include_str!(concat!("../../migrations/sqlite/", $folder, "/", $name, ".sql")),
        )),+])
    };
}

/// Steps of `ledger.db`.
pub(crate) fn ledger() -> Migrator {
    steps!("ledger":
        "0001_ledger",
        "0002_files",
        "0003_admission",
        "0004_people",
        "0005_sessions",
        "0006_scan",
        "0007_legal",
        "0008_takedown",
        "0009_outbox",
        "0010_timestamps",
        "0011_custodians",
        "0012_retention",
        "0013_parties",
        "0014_releases",
        "0015_held_releases",
        "0016_uses",
        "0017_recipients",
        "0018_agreements",
        "0019_standings",
        "0020_cosignatures",
        "0021_extensions",
        "0022_unscanned",
        "0023_unstated",
        "0024_work_lists",
        "0025_witness_conflicts",
        "0026_own_agreements",
        "0027_duplicates",
        "0028_unaddressed",
        "0029_notice_routes",
        "0030_recalls",
        "0031_confidential",
        "0032_failed_mail",
        "0033_accounts",
        "0034_administration",
        "0035_hold_matches",
        "0036_banned_texts",
        "0037_portal",
        "0038_persons",
        "0039_governance",
        "0040_originals",
        "0041_status_counts",
        "0042_format_version",
        "0043_case_scope",
        "0044_lost_releases",
        "0045_named_party",
        "0046_decisions",
        "0047_ban_order",
        "0048_submission_order",
        "0049_submissions_ordered",
        "0050_provider_sign_ins",
        "0051_replica",
        "0052_file_deletions",
        "0053_matters",
        "0054_approval_setting",
        "0055_delivery_end",
        "0056_answer_counts",
    )
}

/// Steps of `keyring.db`.
pub(crate) fn keyring() -> Migrator {
    steps!("keyring": "0001_keyring", "0002_files_keys", "0003_key_tree", "0004_replica")
}

/// Steps of `tokens.db`.
pub(crate) fn tokens() -> Migrator {
    steps!("tokens": "0001_tokens")
}

/// Steps of `search.db`.
pub(crate) fn search() -> Migrator {
    steps!("search": "0001_search", "0002_numbers", "0003_blocks", "0004_texts", "0005_sketches", "0006_attempts", "0007_late_texts", "0008_phrases", "0009_listed_names", "0010_labelled_names")
}

/// A step has the number of its file.
pub(crate) fn migrator(steps: &[(&'static str, &'static str)]) -> Migrator {
    let migrations = steps.iter().filter_map(|(name, sql)| {
        let (number, about) = name.split_once('_')?;
        let (number, sql) = (number.parse().ok()?, sql.into_sql_str());
        Some(Migration::new(number, about.into(), MigrationType::Simple, sql, false))
    });
    Migrator::with_migrations(migrations.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_file_is_a_step_with_its_number() {
        for (folder, steps) in [
            ("ledger", ledger()),
            ("keyring", keyring()),
            ("tokens", tokens()),
            ("search", search()),
        ] {
            let path = format!("{}/migrations/sqlite/{folder}", env!("CARGO_MANIFEST_DIR"));
            let files = std::fs::read_dir(path).unwrap();
            let mut files: Vec<String> =
                files.map(|it| it.unwrap().file_name().into_string().unwrap()).collect();
            files.sort();
            let name = |step: &Migration| format!("{:04}_{}.sql", step.version, step.description);
            assert_eq!(steps.iter().map(name).collect::<Vec<_>>(), files);
        }
    }
}
