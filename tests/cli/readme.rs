//! The walkthrough of the manual, line by line as it is written, by someone at a terminal who answers yes.

use std::{path::Path, process::Stdio};

use crate::cli::support::{DONE, Service, finish, text};

const WALKTHROUGH: &str = include_str!("../../docs/command-line/walkthrough.md");
const ADDRESS: &str = "http://127.0.0.1:8080";

/// Runs a shell line on a terminal of its own, and types the answer that follows it.
pub const AT_A_TERMINAL: &str = "
import os, subprocess, sys
keyboard, terminal = os.openpty()
os.write(keyboard, sys.argv[2].encode() + b'\\n')
sys.exit(subprocess.run(['sh', '-c', sys.argv[1]], stdin=terminal).returncode)
";

/// The commands of the section, without comments, and with continued lines joined.
fn walkthrough() -> Vec<String> {
    let section =
        WALKTHROUGH.split_once("\n## Commands\n").unwrap().1.split("\n## ").next().unwrap();
    let joined = section.replace("\\\n", "");
    let lines = joined.lines().filter_map(|line| line.strip_prefix("    "));
    lines.filter(|line| !line.starts_with('#')).map(str::to_owned).collect()
}

/// The word that follows `mark`.
fn after(mark: &str, printed: &str) -> Option<String> {
    Some(printed.rsplit_once(mark)?.1.split_whitespace().next()?.to_owned())
}

#[test]
fn every_line_of_the_walkthrough_works_in_order() {
    let folder = tempfile::tempdir().unwrap();
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs");
    std::os::unix::fs::symlink(docs, folder.path().join("docs")).unwrap();
    let lines = walkthrough();
    assert!(lines.len() >= 30, "{lines:#?}");

    // The one difference from the manual: a free port.
    let data = folder.path().join("ledger");
    let serve = lines[0].strip_prefix("attestry serve --data ledger ").unwrap();
    let service = Service::start_with(&data, &serve.split(' ').collect::<Vec<_>>());
    let mut code = after("/enroll#", service.announced()["admin_link"].as_str().unwrap()).unwrap();
    let mut submission = String::new();

    let programs = Path::new(env!("CARGO_BIN_EXE_attestry")).parent().unwrap();
    let path = format!("{}:{}", text(programs), std::env::var("PATH").unwrap());
    for line in &lines[1..] {
        let typed = line.replace(ADDRESS, service.url()).replace("SUBMISSION", &submission);
        let mut command = std::process::Command::new("python3");
        command.args(["-c", AT_A_TERMINAL, &typed.replace("#CODE", &format!("#{code}")), "y"]);
        command.current_dir(folder.path()).env("PATH", &path).env("NO_COLOR", "1");
        command.env("XDG_STATE_HOME", folder.path().join("state"));
        command.env_remove("ATTESTRY_SERVER").env_remove("ATTESTRY_KEY");
        command.env("ATTESTRY_MODEL_DIR", crate::cli::support::NO_MODEL);
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let run = finish(command);
        assert_eq!(run.code, DONE, "{line}: {run:?}");
        code = after("/enroll#", &run.stdout).unwrap_or(code);
        if line.starts_with("attestry submit ") {
            submission = after("✓ submission ", &run.stdout).unwrap();
        }
    }
    let memo = format!("release/submissions/{submission}/deliverable");
    assert!(folder.path().join(memo).is_dir());
}
