//! `attestry release`: made by a running service, taken along, and verified with no network.

mod faults;
mod handed_over;

use std::{
    fs,
    os::unix::fs::symlink,
    path::{Path, PathBuf},
};

use serde_json::{Value, json};

use crate::cli::{
    prepared::Prepared,
    review::{accept, reviewed_program},
    scene::Scene,
    support::{DONE, REFUSED, USAGE, attestry, names},
    sync::published,
};

/// Two cleared submissions, somebody who releases them, and somebody who uses them.
pub struct Released {
    pub scene: Scene,
    pub ids: [String; 2],
}

impl Released {
    pub fn new() -> Self {
        static MADE: Prepared<[String; 2]> = Prepared::new();
        let (scene, ids) = MADE.copy(|| {
            let scene = reviewed_program();
            scene.join("pilot", "admin", "eve");
            scene.join("pilot", "consumer", "lab");
            let first = scene.submission_of("cara");
            scene.join("pilot", "contractor", "carl");
            // The same deliverable twice would be flagged as a duplicate.
            fs::write(scene.path("work/large.bin"), vec![8; 200_000]).unwrap();
            let second = scene.submission_of("carl");
            let mut ids = [first, second];
            ids.iter().for_each(|id| accept(&scene, "rosa", id));
            ids.sort();
            (scene, ids)
        });
        Self { scene, ids }
    }

    /// The same with release 1.0, which somebody took along to `release`, and with `trust.policy`.
    pub fn taken_along() -> Self {
        static MADE: Prepared<[String; 2]> = Prepared::new();
        let (scene, ids) = MADE.copy(|| {
            let released = Self::new();
            released.create("1.0");
            released.scene.trust();
            assert_eq!(released.export("1.0", "release").0, DONE);
            (released.scene, released.ids)
        });
        Self { scene, ids }
    }

    pub fn create(&self, version: &str) -> Value {
        let create =
            ["release", "create", "pilot", "--purpose", "evaluation", "--version", version];
        self.scene.run("eve", &create).exits(DONE).json()
    }

    pub fn export(&self, version: &str, to: &str) -> (i32, Value) {
        let to = self.scene.at(to);
        let run = self.scene.run("lab", &["release", "export", "pilot", version, &to]);
        (run.code, run.json())
    }

    /// The one who can withdraw it is whoever submitted it.
    pub fn withdraw(&self, id: &str) {
        let withdraw = ["withdraw", id, "--reason", "changed-mind", "--yes"];
        let mut members = ["cara", "carl"].into_iter();
        assert!(members.any(|member| self.scene.run(member, &withdraw).code == DONE), "{id}");
    }

    /// Verifies a directory by what is on disk alone.
    pub fn verify(&self, directory: &Path, more: &[&str]) -> (i32, Value) {
        let trust = self.scene.at("trust.policy");
        let directory = directory.to_str().unwrap();
        let verify = ["--json", "verify", directory, "--trust", &trust];
        let run = attestry(&[&verify, more].concat());
        (run.code, run.json())
    }
}

/// What a script beside this file prints.
pub fn python(script: &str, arguments: &[&Path]) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut python = std::process::Command::new(root.join("tests/.tools/venv/bin/python"));
    let run = python.arg(root.join("tests/cli").join(script)).args(arguments).output();
    let run = run.unwrap();
    assert!(run.status.success(), "{run:?}");
    String::from_utf8(run.stdout).unwrap()
}

/// Metadata as the library of the standard reads it.
fn croissant(path: &Path) -> Value {
    serde_json::from_str(&python("croissant.py", &[path])).unwrap()
}

/// What of the provenance metadata does not fit its schema.
fn misfits(path: &Path) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    python("schema.py", &[&root.join("tests/cli/provenance.schema.json"), path])
}

/// The data card counts by occupation, effort and kind of file.
fn require_card(directory: &Path) {
    let card = fs::read_to_string(directory.join("README.md")).unwrap();
    for row in [
        "| submissions in this copy | 2 |",
        "| 11-3071.00 Management | 2 | 42 |",
        "| 16 to 40 | 2 |",
        "| text and code | 4 | 72 |",
    ] {
        assert!(card.contains(row), "{row} is not in\n{card}");
    }
}

/// Dataset tools read the metadata without an error, as the version of the standard that it is.
fn require_croissant(directory: &Path, ids: &[String; 2]) {
    let metadata = croissant(&directory.join("croissant.json"));
    assert_eq!((&metadata["errors"], &metadata["use_cases"]), (&json!([]), &json!(["evaluation"])));
    assert_eq!(metadata["conforms_to"], "http://mlcommons.org/croissant/1.1");
    let records = metadata["records"].as_array().unwrap();
    let listed: Vec<_> =
        records.iter().map(|it| it["members/submission"].as_str().unwrap()).collect();
    assert_eq!(listed, *ids, "{metadata}");
}

/// Provenance metadata says what the statements say, in the form of its standard.
fn require_provenance(directory: &Path, made: &Value) {
    let path = directory.join("provenance.json");
    assert_eq!(misfits(&path), "");
    let mut metadata: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    let id = format!("urn:uuid:{}", made["id"].as_str().unwrap());
    assert_eq!(metadata["source"]["id"], id);
    assert_eq!(metadata["provenance"]["date"], made["created_at"]);
    assert_eq!(metadata["provenance"]["origin-geography"], json!([{ "country": "ZZ" }]));
    assert_eq!(metadata["use"]["intended-purpose"][0]["code"], "ai-evaluation");
    metadata["provenance"]["date"] = json!("yesterday");
    metadata["use"] = json!({});
    let changed = directory.with_extension("json");
    fs::write(&changed, metadata.to_string()).unwrap();
    assert_eq!(misfits(&changed).lines().count(), 2, "{}", misfits(&changed));
}

pub fn codes(report: &Value) -> Vec<&str> {
    let counts = report["releases"][0]["finding_counts"].as_object();
    counts.into_iter().flatten().map(|(code, _)| code.as_str()).collect()
}

#[test]
fn a_release_is_made_taken_along_and_verified_offline() {
    let released = Released::new();
    let made = released.create("1.0");
    assert_eq!((&made["count"], &made["purpose"]), (&json!(2), &json!("evaluation")));
    let listed = released.scene.run("lab", &["release", "list", "pilot"]).exits(DONE).json();
    assert_eq!(listed["releases"][0]["commitment"], made["commitment"]);
    let (code, exported) = released.export("1.0", "release");
    assert_eq!((code, &exported["verified"]), (DONE, &json!(true)), "{exported}");
    assert_eq!(exported["submissions"], 2);
    let directory = released.scene.path("release");
    let found = names(&directory);
    for name in [
        "README.md",
        "SHA256SUMS",
        "attestations.cose",
        "checkpoint",
        "members.jsonl",
        "openings.jsonl",
        "tasks.jsonl",
        "statements/00000000-genesis.cose",
        &format!("submissions/{}/deliverable/work/src/main.rs", released.ids[0]),
        &format!("submissions/{}/request/request/mail.txt", released.ids[1]),
    ] {
        assert!(found.iter().any(|it| it == name), "{name}: {found:?}");
    }
    let sums = std::process::Command::new("sha256sum")
        .args(["--check", "--strict", "--quiet", "SHA256SUMS"])
        .current_dir(&directory)
        .output()
        .unwrap();
    assert!(sums.status.success(), "{sums:?}");

    require_card(&directory);
    require_croissant(&directory, &released.ids);
    require_provenance(&directory, &made);

    released.scene.trust();
    let Released { scene, .. } = &released;
    keep_for_consumers(&released);
    // Whoever verifies needs no service.
    let (code, report) = released.verify(&directory, &[]);
    assert_eq!((code, &report["releases"][0]["verdict"]), (DONE, &json!("verified")), "{report}");
    assert_eq!(report["releases"][0]["members_read"], 2);
    let junit = scene.at("found.xml");
    let (code, report) = released.verify(&directory, &["--sample", "1", "--junit", &junit]);
    assert_eq!((code, &report["releases"][0]["members_read"]), (DONE, &json!(1)), "{report}");
    assert!(fs::read_to_string(junit).unwrap().contains("failures=\"0\""));
    let judged_at = made["judged_at"].as_u64().unwrap();
    let then = judged_at.to_string();
    assert_eq!(released.verify(&directory, &["--as-of", &then]).0, DONE);
    let later = (judged_at + 1000).to_string();
    let (code, report) = released.verify(&directory, &["--as-of", &later]);
    let status = &report["releases"][0]["status"];
    assert_eq!((code, &status["proven"]), (REFUSED, &json!(false)), "{report}");
    // The same again finds everything there.
    let (code, again) = released.export("1.0", "release");
    assert_eq!((code, &again["files"]), (DONE, &exported["files"]), "{again}");
    let other = scene.run("lab", &["release", "export", "pilot", "2.0", &scene.at("release")]);
    other.exits(REFUSED);
    keep_status_for_consumers(&released);
}

/// The finding that a change to a directory leads to.
type Change<'a> = (&'static str, &'a dyn Fn(&Path));

#[test]
fn whatever_was_changed_on_disk_is_found() {
    let released = Released::taken_along();
    let whole = released.scene.path("release");
    assert_eq!(released.verify(&copied(&whole, &released.scene.path("copy")), &[]).0, DONE);
    let [id, other] = &released.ids;
    let file = |folder: &Path, name: &str| folder.join(format!("submissions/{id}/{name}"));
    let changes: [Change<'_>; 12] = [
        ("file-changed", &|it| {
            fs::write(file(it, "request/request/mail.txt"), "Another.\n").unwrap()
        }),
        ("file-missing", &|it| fs::remove_file(file(it, "request/request/mail.txt")).unwrap()),
        ("file-extra", &|it| fs::write(file(it, "request/request/more.txt"), "").unwrap()),
        ("file-extra", &|it| fs::write(it.join("notes.txt"), "").unwrap()),
        ("file-extra", &|it| fs::create_dir(it.join("submissions/0")).unwrap()),
        ("symbolic-link", &|it| {
            fs::rename(file(it, "request/request/mail.txt"), it.join("submissions/mail")).unwrap();
            symlink(it.join("submissions/mail"), file(it, "request/request/mail.txt")).unwrap();
        }),
        ("hard-link", &|it| {
            let outside = it.with_extension("link");
            fs::hard_link(file(it, "request/request/mail.txt"), outside).unwrap();
        }),
        ("file-capitals", &|it| {
            let named = file(it, "request/request/Mail.txt");
            fs::rename(file(it, "request/request/mail.txt"), named).unwrap();
        }),
        ("members-malformed", &|it| {
            let members = fs::read(it.join("members.jsonl")).unwrap();
            fs::write(it.join("members.jsonl"), &members[..members.len() - 9]).unwrap();
        }),
        ("members-count", &|it| {
            let members = fs::read(it.join("members.jsonl")).unwrap();
            fs::write(it.join("members.jsonl"), &members[..members.len() / 2]).unwrap();
        }),
        ("members-commitment", &|it| {
            let members = fs::read_to_string(it.join("members.jsonl")).unwrap();
            let (at, mut members) = (members.len() - 5, members.into_bytes());
            members[at] = if members[at] == b'0' { b'1' } else { b'0' };
            fs::write(it.join("members.jsonl"), members).unwrap();
        }),
        ("member-missing", &|it| {
            let openings = fs::read_to_string(it.join("openings.jsonl")).unwrap();
            let kept = openings.lines().find(|line| line.contains(id)).unwrap();
            fs::write(it.join("openings.jsonl"), format!("{kept}\n")).unwrap();
            fs::remove_dir_all(it.join("submissions").join(other)).unwrap();
        }),
    ];
    for (number, (expected, change)) in changes.iter().enumerate() {
        let copy = copied(&whole, &released.scene.path(&format!("copy-{number}")));
        change(&copy);
        let strict: &[&str] = if expected.ends_with("-link") { &["--strict"] } else { &[] };
        let (code, report) = released.verify(&copy, strict);
        assert_eq!(code, REFUSED, "{expected}: {report}");
        assert!(codes(&report).contains(expected), "{expected}: {:?}", codes(&report));
    }
    let empty = copied(&whole, &released.scene.path("without"));
    fs::remove_dir_all(empty.join("statements")).unwrap();
    assert_eq!(released.verify(&empty, &[]).0, USAGE);
}

#[test]
fn a_release_may_be_of_some_of_them_and_says_which() {
    let released = Released::new();
    let create = |version: &str, select: &str| {
        let create =
            ["release", "create", "pilot", "--purpose", "evaluation", "--version", version];
        released.scene.run("eve", &[&create[..], &["--select", select]].concat())
    };
    let refused = |version: &str, select: &str, words: &str| {
        let answer = create(version, select).exits(REFUSED).json();
        assert!(answer["error"].as_str().unwrap().contains(words), "{select}: {answer}");
    };
    let conditions = "occupation:11-,23- file:text hours:1..40 attested:2026-01-01..";
    let all = create("all", conditions).exits(DONE).json();
    let name = format!("pilot ({conditions})");
    assert_eq!((&all["count"], &all["name"]), (&json!(2), &json!(name)), "{all}");
    let ids = released.scene.at("ids.txt");
    fs::write(&ids, format!("\u{feff}{}\r\n", released.ids[1])).unwrap();
    let named = format!("ids:{ids}");
    let one = create("one", &named).exits(DONE).json();
    let name = one["name"].as_str().unwrap();
    assert!(one["count"] == 1 && name.starts_with("pilot (1 named, "), "{one}");
    let (code, exported) = released.export("one", "one");
    assert_eq!((code, &exported["submissions"]), (DONE, &json!(1)), "{exported}");
    assert!(released.scene.path("one/submissions").join(&released.ids[1]).is_dir());
    // The same again is the same; another selection is another release.
    assert_eq!(create("one", &named).exits(DONE).json()["leaf"], one["leaf"]);
    refused("one", "hours:1..", "different purpose, selection or name");
    let other = released.scene.at("other.txt");
    fs::write(&other, format!("{}\n", released.ids[0])).unwrap();
    refused("one", &format!("ids:{other}"), "different purpose, selection or name");
    let all = ["release", "create", "pilot", "--purpose", "evaluation", "--version", "one"];
    released.scene.run("eve", &all).exits(REFUSED);
    for none in ["occupation:99", "hours:..0", "attested:..2020-01-01", "file:picture"] {
        refused("none", none, "no submission in the program");
    }
    refused("none", "size:large", "is not a filter");
    create("none", "ids:gone.txt").exits(USAGE);
}

#[test]
fn what_is_withdrawn_afterwards_is_left_out_and_said() {
    let released = Released::taken_along();
    let scene = &released.scene;
    fs::rename(scene.path("release"), scene.path("before")).unwrap();
    released.withdraw(&released.ids[1]);
    let (code, exported) = released.export("1.0", "after");
    let report = &exported["report"]["releases"][0];
    assert_eq!((code, &exported["submissions"]), (DONE, &json!(1)), "{exported}");
    assert_eq!((&report["members"], &report["members_left_out"]), (&json!(2), &json!(1)));
    assert!(!scene.path("after/submissions").join(&released.ids[1]).exists());

    // Whoever took it along before learns of it by the published word.
    for name in names(&scene.path("after/statements")) {
        if name.ends_with("-status.cose") {
            let (from, to) = (scene.path("after/statements"), scene.path("before/statements"));
            fs::copy(from.join(&name), to.join(&name)).unwrap();
        }
    }
    let (code, report) = released.verify(&scene.path("before"), &[]);
    // Their `tasks.jsonl` still permits it, which is reported too.
    assert_eq!((code, codes(&report)), (REFUSED, vec!["file-changed", "withdrawn"]), "{report}");

    released.create("1.1");
    let diff = scene.run("lab", &["release", "diff", "pilot", "1.0", "1.1"]).exits(DONE).json();
    assert_eq!((&diff["went"], &diff["same"]), (&json!([released.ids[1]]), &json!(1)), "{diff}");
}

#[test]
fn what_broke_off_goes_on_and_verifies() {
    let scene = reviewed_program();
    scene.join("pilot", "admin", "eve");
    scene.join("pilot", "consumer", "lab");
    // One contractor, so that what proves their key comes anew with the second part.
    let first = scene.submission_of("cara");
    fs::rename(scene.path("cara"), scene.path("first")).unwrap();
    let mut ids = [first, scene.submission_of("cara")];
    ids.iter().for_each(|id| accept(&scene, "rosa", id));
    ids.sort();
    let released = Released { scene, ids };
    released.create("1.0");
    released.scene.trust();
    assert_eq!(released.export("1.0", "release").0, DONE);
    // As if the disk was full while the second member arrived.
    let directory = released.scene.path("release");
    let openings = fs::read_to_string(directory.join("openings.jsonl")).unwrap();
    let first = openings.split_inclusive('\n').next().unwrap();
    fs::write(directory.join("openings.jsonl"), format!("{first}{{\"subm")).unwrap();
    let said = fs::read(directory.join("attestations.cose")).unwrap();
    fs::write(directory.join("attestations.cose"), &said[..said.len() - 9]).unwrap();
    fs::remove_dir_all(directory.join("submissions").join(&released.ids[1])).unwrap();
    let (code, exported) = released.export("1.0", "release");
    assert_eq!((code, &exported["submissions"]), (DONE, &json!(2)), "{exported}");
    let (code, report) = released.verify(&directory, &[]);
    assert_eq!((code, &report["releases"][0]["members_read"]), (DONE, &json!(2)), "{report}");
}

/// Leaves what a consumer holds to the tests of the Python package, which begin there.
fn keep_for_consumers(Released { scene, ids }: &Released) {
    let kept = Path::new(env!("CARGO_TARGET_TMPDIR")).join("consumer");
    let _none_yet = fs::remove_dir_all(&kept);
    let made = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    copied(&scene.path("release"), &made.path().join("release"));
    fs::copy(scene.path("trust.policy"), made.path().join("log.policy")).unwrap();
    scene.join("pilot", "legal", "lena");
    let pack = made.path().join("pack.zip");
    scene.run("lena", &["export", &ids[0], "--out", pack.to_str().unwrap()]).exits(DONE);
    let statements = names(&scene.path("cara/statements"));
    let own_work = statements.iter().find(|name| name.ends_with("-own-work.cose")).unwrap();
    let receipt = scene.path("cara/statements").join(own_work);
    fs::copy(receipt, made.path().join("receipt.cose")).unwrap();
    // In one step, so that nobody reads half of it.
    fs::rename(made.keep(), kept).unwrap();
}

/// Adds what they learn of the log after a member was withdrawn.
fn keep_status_for_consumers(released: &Released) {
    released.withdraw(&released.ids[1]);
    let state = released.scene.at("log.state");
    published(&released.scene, &state, "withdrawn");
    let kept = Path::new(env!("CARGO_TARGET_TMPDIR")).join("consumer/log.state");
    fs::copy(state, kept).unwrap();
}

pub fn copied(from: &Path, to: &Path) -> PathBuf {
    for name in names(from) {
        let target = to.join(&name);
        fs::create_dir_all(target.parent().unwrap()).unwrap();
        fs::copy(from.join(&name), target).unwrap();
    }
    to.to_owned()
}

#[test]
fn an_amendment_with_the_same_files_leaves_a_release_usable() {
    let scene = reviewed_program();
    scene.join("pilot", "admin", "eve");
    scene.join("pilot", "consumer", "lab");
    let id = scene.submission_of("cara");
    accept(&scene, "rosa", &id);
    let released = Released { scene, ids: [id.clone(), id.clone()] };
    released.create("1.0");
    released.scene.trust();
    assert_eq!(released.export("1.0", "release").0, DONE);
    released.scene.amend("cara", &id, "again").exits(DONE);
    accept(&released.scene, "rosa", &id);
    assert_eq!(released.export("1.0", "release").0, DONE);
    let purged =
        released.scene.run("lab", &["purge", &released.scene.at("release")]).exits(DONE).json();
    assert_eq!(
        [&purged["removed"], &purged["suspended"], &purged["cleared_anew"]],
        [&json!([]); 3]
    );
    assert!(released.scene.path("release/submissions").join(&id).exists());
}
