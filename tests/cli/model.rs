//! `attestry model`, and scanning with a model: a scripted one, and in the deep run the real one.

use std::{
    fs,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
};

use serde_json::Value;

use crate::cli::support::{DONE, REFUSED, Run, USAGE, finish, program, text};

/// The rules do not find the company.
const MEMO: &str = "Vexlund, as usual, has the lowest price.\n";

/// Labels the first seven bytes of each passage as an organization.
const SCRIPT: &str = r#"#!/bin/sh
[ "$1" = serve ] || exit 0
echo 'attestry-names 1'
while read -r line; do [ -z "$line" ] || echo 0,7,ORG; done
"#;

fn run(root: &Path, arguments: &[&str]) -> Run {
    let mut command = program(arguments);
    command.env("ATTESTRY_MODEL_DIR", root);
    finish(command)
}

pub fn install_script(root: &Path, script: &str) {
    let folder = root.join("names");
    fs::create_dir_all(&folder).expect("a folder");
    fs::write(folder.join("model.txt"), "test/model\n").expect("a marker");
    // A child copies it: another thread's fork could inherit our open file, and Linux would not run it.
    let source = root.join("script");
    fs::write(&source, script).expect("a script");
    fs::set_permissions(&source, fs::Permissions::from_mode(0o755)).expect("a mode");
    let mut copy = std::process::Command::new("cp");
    assert!(copy.arg(source).arg(folder.join("attestry-names")).status().expect("cp").success());
}

fn memo(folder: &Path) -> PathBuf {
    let path = folder.join("memo.txt");
    fs::write(&path, MEMO).expect("a memo");
    path
}

fn model_findings(scan: &Value) -> usize {
    scan["model_findings"].as_array().expect("findings").len()
}

#[test]
fn without_the_program_install_prints_the_command_that_builds_it() {
    let root = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    // Away from the build folder, which may hold the program.
    let copy = root.path().join("attestry");
    fs::hard_link(env!("CARGO_BIN_EXE_attestry"), &copy).unwrap();
    let mut command = std::process::Command::new(copy);
    command.args(["model", "install", "--from", "files"]);
    let output = command.env("PATH", "").env("ATTESTRY_MODEL_DIR", root.path()).output().unwrap();
    assert_eq!(output.status.code(), Some(USAGE));
    let expected = "--manifest-path crates/names/Cargo.toml -- install --from files";
    assert!(String::from_utf8_lossy(&output.stderr).contains(expected), "{output:?}");
}

#[test]
fn an_installed_model_adds_names_but_leaves_the_report_file_the_same() {
    let folder = tempfile::tempdir().unwrap();
    let (root, memo) = (folder.path(), memo(folder.path()));
    let scan = || {
        let report = root.join("report.json");
        let arguments = ["--json", "scrub", text(&memo), "--report", text(&report)];
        (model_findings(&run(root, &arguments).exits(DONE).json()), fs::read(&report).unwrap())
    };
    let status = || run(root, &["--json", "model", "status"]).exits(DONE).json();
    assert_eq!(status()["installed"], false);
    let (none, plain) = scan();
    install_script(root, SCRIPT);
    assert_eq!(status()["model"], "test/model");
    assert_eq!((none, scan()), (0, (1, plain)));
    run(root, &["model", "remove"]).exits(DONE);
    assert_eq!(status()["installed"], false);
    assert!(memo.is_file());
}

#[test]
fn a_model_that_fails_is_reported_and_the_rules_still_run() {
    let folder = tempfile::tempdir().unwrap();
    let (root, memo) = (folder.path(), memo(folder.path()));
    install_script(root, "#!/bin/sh\necho 'cannot load the model'\n");
    run(root, &["scrub", text(&memo)]).exits(DONE).says("cannot load the model");
    run(root, &["model", "status"]).exits(REFUSED).says("attestry model install");
}

#[test]
#[ignore = "needs the release build of attestry-names, and downloads the model"]
fn the_real_model_finds_a_name_that_the_rules_miss() {
    let debug = Path::new(env!("CARGO_BIN_EXE_attestry")).parent().unwrap();
    let root = Path::new(env!("CARGO_TARGET_TMPDIR")).join("distilbert-NER");
    let mut install = program(&["model", "install"]);
    install.env("PATH", debug.with_file_name("release")).env("ATTESTRY_MODEL_DIR", &root);
    finish(install).exits(DONE);
    run(&root, &["model", "status"]).exits(DONE);
    let folder = tempfile::tempdir().unwrap();
    let scan = run(&root, &["--json", "scrub", text(&memo(folder.path()))]).exits(DONE).json();
    assert_eq!(model_findings(&scan), 1, "{scan}");
}
