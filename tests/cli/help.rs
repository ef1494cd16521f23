//! Help, versions and mistakes in the command line.

use crate::cli::support::{DONE, USAGE, attestry};

const COMMANDS: [&str; 53] = [
    "approve",
    "organization",
    "reread",
    "approval",
    "monitor",
    "recover-admin",
    "witness",
    "service-account",
    "draft",
    "status",
    "serve",
    "key",
    "trust",
    "enroll",
    "invite",
    "scrub",
    "submit",
    "review",
    "clear",
    "withdraw",
    "custody",
    "verify",
    "check",
    "fsck",
    "doctor",
    "bench",
    "demo",
    "program",
    "policy",
    "notice",
    "case",
    "hold",
    "export",
    "search",
    "sync",
    "release",
    "use",
    "lineage",
    "summary",
    "purge",
    "removals",
    "webhook",
    "waive",
    "format",
    "ban",
    "migrate",
    "backup",
    "restore",
    "model",
    "login",
    "logins",
    "logout",
    "completions",
];

#[test]
fn help_names_every_command() {
    let help = attestry(&["--help"]).exits(DONE).stdout;
    for command in COMMANDS {
        let line = help.lines().find(|line| line.trim_start().starts_with(&format!("{command} ")));
        let line = line.unwrap_or_else(|| panic!("{command} is not in\n{help}"));
        assert!(line.trim().len() > command.len() + 10, "{line}");
    }
    // Nothing is there that this test does not know.
    assert_eq!(listed(&help), COMMANDS.len(), "{help}");
    assert!(help.contains("\nReviewers:\n  review "), "{help}");
    assert!(help.lines().all(|line| line.len() <= 80), "{help}");
    assert_eq!(attestry(&["help"]).exits(DONE).stdout, help);
    for arguments in [["help", "review"], ["review", "--help"]] {
        assert!(attestry(&arguments).exits(DONE).stdout.contains("--send-back"));
    }
}

/// Commands that a help text lists.
fn listed(help: &str) -> usize {
    let listed = help.split("Usage:").nth(1).unwrap().split("Options:").next().unwrap();
    listed.lines().filter(|line| line.starts_with("  ") && !line.starts_with("   ")).count()
}

#[test]
fn exit_codes_are_told() {
    let help = attestry(&["--help"]).exits(DONE).stdout;
    assert!(help.contains("Exit codes:"), "{help}");
}

#[test]
fn the_version_is_that_of_the_package() {
    let version = attestry(&["--version"]).exits(DONE).stdout;
    assert_eq!(version.trim(), concat!("attestry ", env!("CARGO_PKG_VERSION")));
}

#[test]
fn mistakes_are_usage_errors_in_words_and_in_json() {
    for arguments in [
        &["sing"][..],
        &[],
        &["key"],
        &["key", "new"],
        &["submit", "--yes"],
        &["serve", "--listen", "here"],
        &["bench", "append", "--entries", "0"],
        &["custody", "not-an-id", "--server", "x", "--key", "y"],
    ] {
        let run = attestry(arguments).exits(USAGE);
        assert!(run.stdout.is_empty() && !run.stderr.is_empty(), "{run:?}");
        let run = attestry(&[&["--json"], arguments].concat()).exits(USAGE);
        let object = run.json();
        assert_eq!(object["exit_code"], USAGE);
        assert!(object["error"].as_str().unwrap().len() > 10, "{object}");
    }
}

#[test]
fn a_measurement_is_one_object() {
    let run = attestry(&["--json", "bench", "append", "--entries", "40", "--connections", "4"]);
    let report = run.exits(DONE).json();
    for name in ["entries_per_second", "latency_ms_p50", "latency_ms_p99", "bytes_per_entry"] {
        assert!(report[name].as_f64().is_some_and(|number| number > 0.0), "{name}: {report}");
    }
    let run = attestry(&["--json", "bench", "release", "--members", "3", "--rounds", "1"]);
    assert_eq!(run.exits(DONE).json()["members"], 3);
}

#[test]
#[ignore = "takes minutes; tests/run --deep"]
fn the_other_benchmarks_run_on_small_inputs() {
    let run =
        attestry(&["--json", "bench", "submissions", "--submissions", "3", "--connections", "2"]);
    let report = run.exits(DONE).json();
    assert!(
        report["entries"] == 21 && report["searchable_share_of_bound"].as_f64() > Some(0.0),
        "{report}"
    );
    let run = attestry(&["--json", "bench", "replica", "--submissions", "3", "--connections", "2"]);
    assert!(run.exits(DONE).json()["restored_entries"].as_u64() >= Some(21));
    let run = attestry(&["--json", "bench", "intake", "--submissions", "2", "--memo-every", "0"]);
    assert_eq!(run.exits(DONE).json()["cleared"], 2);
    let run = attestry(&["--json", "bench", "content", "--documents", "3", "--queries", "2"]);
    assert!(run.exits(DONE).json()["index_bytes"].as_u64().is_some_and(|bytes| bytes > 0));
    let documents = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/guides");
    let run = attestry(&["--json", "bench", "similar", documents]);
    assert!(run.exits(DONE).json()["recall"].as_f64().is_some_and(|recall| recall > 0.0));

    let run = attestry(&["--json", "bench", "combined-pack", "--submissions", "1", "--times", "2"]);
    assert_eq!(run.exits(DONE).json()["packs"][1]["submissions"], 2);
    let run = attestry(&[
        "--json",
        "bench",
        "takedown",
        "--submissions",
        "2",
        "--entries",
        "4",
        "--queries",
        "1",
        "--urgent",
    ]);
    assert_eq!(run.exits(DONE).json()["erased"], 2);
    let folder = tempfile::tempdir().unwrap();
    let filled = folder.path().join("queue");
    attestry(&["bench", "fill-queue", filled.to_str().unwrap(), "--submissions", "2"]).exits(DONE);
    assert!(filled.join("reviewer.pem").exists() && filled.join("data/ledger.db").exists());
    let run = attestry(&["--json", "bench", "matter", filled.to_str().unwrap(), "--queries", "1"]);
    assert_eq!(run.exits(DONE).json()["submissions_in_case"], 1);
    let run = attestry(&["--json", "bench", "drafts", "--drafts", "3"]);
    assert_eq!(run.exits(DONE).json()["drafts"], 3);
    let run = attestry(&["--json", "bench", "monitor", "--entries", "40", "--withdrawals", "2"]);
    assert!(run.exits(DONE).json()["entries"].as_u64().is_some_and(|entries| entries > 44));
    let run = attestry(&["--json", "bench", "verify", "--entries", "40"]);
    assert!(!run.exits(DONE).json().as_object().unwrap().is_empty());
}
