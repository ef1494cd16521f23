//! `attestry export` of a case, hold, person, release or selection.

use std::{collections::BTreeMap, fs, process::Command};

use serde_json::{Value, json};

use crate::cli::{
    export::{export, files, pack, resigned},
    releases::Released,
    scene::Scene,
    support::{DONE, REFUSED, USAGE, attestry},
    takedown::{case_of, office, until},
};

type Files = BTreeMap<String, Vec<u8>>;

fn exported(scene: &Scene, name: &str, what: &[&str]) -> Files {
    let out = scene.at(name);
    scene.run("lena", &[&["export", "--out", &out], what].concat()).exits(DONE);
    files(&out)
}

fn text(files: &Files, path: &str) -> String {
    String::from_utf8(files[path].clone()).unwrap()
}

fn index(files: &Files) -> Value {
    serde_json::from_slice(&files["index.json"]).unwrap()
}

fn members(files: &Files) -> Vec<&str> {
    files
        .keys()
        .filter_map(|path| path.strip_prefix("submissions/")?.strip_suffix(".zip"))
        .collect()
}

fn report(scene: &Scene, files: &Files) -> String {
    fs::write(scene.path("report.pdf"), &files["report.pdf"]).unwrap();
    let text = Command::new("pdftotext").args([&scene.at("report.pdf"), "-"]).output().unwrap();
    String::from_utf8(text.stdout).unwrap().split_whitespace().collect::<Vec<_>>().join(" ")
}

fn mentions(files: &Files, words: &str) -> bool {
    files.values().any(|bytes| memchr::memmem::find(bytes, words.as_bytes()).is_some())
}

/// The rows of a load file, as a review platform reads them with its default delimiters.
fn load_file(files: &Files) -> Vec<Vec<String>> {
    let text = text(files, "loadfile.dat").replace('®', "\n");
    let cells =
        |line: &str| line.split('\u{14}').map(|cell| cell.trim_matches('þ').into()).collect();
    text.split_terminator("\r\n").skip(1).map(cells).collect()
}

/// The pack with its index rewritten and signed by the service's key, as its operator could.
fn forged(scene: &Scene, mut files: Files) -> String {
    let mut index = index(&files);
    let listed =
        files.iter().filter(|(path, _)| !path.starts_with("index.")).map(|(path, bytes)| {
            let sha256 = attestry_proof::hash::Hash::of(bytes).to_hex();
            json!({ "path": path, "size": bytes.len(), "sha256": sha256 })
        });
    index["files"] = listed.collect();
    let index = serde_json::to_vec_pretty(&index).unwrap();
    let key = attestry::keys::file::read(&scene.service.data.join("keys/service.pem")).unwrap();
    files.insert("index.cose".into(), resigned(&files["index.cose"], &index, &key));
    files.insert("index.json".into(), index);
    pack(&scene.path("forged.zip"), &files);
    scene.at("forged.zip")
}

#[test]
fn a_release_hold_or_person_gives_one_pack_that_shows_each_reader_only_their_part() {
    let Released { scene, ids } = Released::taken_along();
    scene.join("pilot", "legal", "lena");
    let matter = ["--matter", "Quillmere v. Example", "--authority", "A letter.", "--yes"];
    let place = ["hold", "place", "--program", "pilot", "--release", "1.0"];
    let placed = scene.run("lena", &[&place[..], &matter].concat()).exits(DONE).json();
    let hold = placed["hold"].as_str().unwrap();

    let held = exported(&scene, "hold.zip", &["--hold", hold, "--natives"]);
    assert_eq!(members(&held), ids);
    assert_eq!((&index(&held)["scope"], &index(&held)["subject"]), (&json!("hold"), &json!(hold)));
    let rows = load_file(&held);
    assert_eq!(rows.len(), held.keys().filter(|path| path.starts_with("files/")).count());
    for row in &rows {
        let native = &held[&row[12].replace('\\', "/")];
        assert_eq!(attestry_proof::hash::Hash::of(native).to_hex(), row[10]);
    }
    let printed = report(&scene, &held);
    for words in ["Legal hold report", "Quillmere v. Example", "cara", "carl", "Submission 2"] {
        assert!(printed.contains(words), "{words}: {printed}");
    }
    assert_eq!(text(&held, "submissions.csv").lines().count(), 3);
    for id in &ids {
        let custody = scene.run("lena", &["custody", id, "--purpose", "legal"]).exits(DONE).stdout;
        assert!(custody.contains(&format!("pack of hold {hold}")), "{custody}");
    }

    let for_lab = exported(&scene, "lab.zip", &["--hold", hold, "--for", "consumer"]);
    assert_eq!((members(&for_lab).len(), &index(&for_lab)["scope"]), (2, &json!("selection")));
    assert!(!mentions(&for_lab, "Quillmere") && !mentions(&for_lab, "cara@"));
    assert!(!report(&scene, &for_lab).contains("Quillmere"));

    let hers = exported(&scene, "cara.zip", &["--person", " Cara@Example.org"]);
    assert_eq!((members(&hers).len(), &index(&hers)["reader"]), (1, &json!("contractor")));
    let person: Value = serde_json::from_slice(&hers["person.json"]).unwrap();
    assert_eq!(person["email"], "cara@example.org");
    assert_eq!(person["keys"][0]["id"], scene.thumbprint("cara"));
    assert_eq!(person["recipients"], json!({ "pilot 1.0, for evaluation": ["example.org"] }));
    let printed = report(&scene, &hers);
    assert!(printed.contains("Article 15") && printed.contains("supervisory"), "{printed}");
    assert!(!printed.contains("Quillmere") && !printed.contains("carl"), "{printed}");
    assert!(!mentions(&hers, "Quillmere") && !mentions(&hers, "rosa@"));
    let reviewer = exported(&scene, "rosa.zip", &["--person", &scene.thumbprint("rosa")]);
    assert!(members(&reviewer).is_empty() && text(&reviewer, "person.json").contains("rosa@"));

    let released = exported(&scene, "release.zip", &["--release", "1.0"]);
    let size = index(&released)["size"].to_string();
    assert_eq!(exported(&scene, "again.zip", &["--release", "1.0", "--at", &size]), released);
    assert_eq!(members(&exported(&scene, "both.zip", &[&ids[1], &ids[0], &ids[1]])), ids);

    let out = ["export", "--out", &scene.at("none.zip")];
    let attempt = |member: &str, what: &[&str]| scene.run(member, &[&out[..], what].concat());
    for what in [["--hold", hold], ["--release", "1.0"], ["--person", "cara@example.org"]] {
        for member in ["rosa", "cara", "lab"] {
            attempt(member, &what).exits(REFUSED);
        }
    }
    attempt("lena", &["--person", "nobody@example.org"]).exits(REFUSED);
    attempt("lena", &["--case", hold]).exits(REFUSED);
    attempt("lena", &["--hold", hold, "--release", "1.0"]).exits(USAGE);
    attempt("lena", &[]).exits(USAGE);
    assert!(!scene.path("none.zip").exists());

    changes_are_found(&scene, &held, &ids);
}

fn changes_are_found(scene: &Scene, whole: &Files, ids: &[String; 2]) {
    let trust = scene.at("trust.policy");
    let fails = |pack: &str, words: &str| {
        let said = attestry(&["verify", pack, "--trust", &trust]).exits(REFUSED).stdout;
        assert!(said.contains(words), "{words}: {said}");
    };
    let changed = |change: &dyn Fn(&mut Files)| {
        let mut files = whole.clone();
        change(&mut files);
        files
    };
    let [first, second] = ids.each_ref().map(|id| format!("submissions/{id}.zip"));
    let native = format!("files/{}/request/request/mail.txt", ids[0]);
    let policy = whole.keys().find(|path| path.ends_with("/access.cedar")).unwrap();
    for path in [&first, &native, policy, "report.pdf", "index.cose", "index.json"] {
        pack(&scene.path("cut.zip"), &changed(&|files| drop(files.remove(path))));
        fails(&scene.at("cut.zip"), "NOT VERIFIED");
    }
    let edit = |path: &str| changed(&|files| files.get_mut(path).unwrap().push(b'x'));
    fails(&forged(scene, edit(&native)), "request/mail.txt does not match");
    fails(&forged(scene, edit(policy)), "access.cedar does not match");
    fails(&forged(scene, edit("loadfile.dat")), "loadfile.dat does not match");
    let planted = changed(&|files| drop(files.insert("files/planted.txt".into(), vec![1])));
    fails(&forged(scene, planted), "belong to no submission");
    let swapped = changed(&|files| drop(files.insert(first.clone(), whole[&second].clone())));
    fails(&forged(scene, swapped), &format!("submission {}", ids[0]));
}

#[test]
fn a_case_pack_is_checked_for_completeness_and_links_to_a_file_with_a_registered_sign() {
    let scene = office();
    for name in ["Widget® plan.txt", "Widget(R) plan.txt", "Widget%C2%AE plan.txt"] {
        fs::write(scene.path("request").join(name), format!("Please read {name}.\n")).unwrap();
    }
    let id = scene.submission_of("cara");
    scene.run("cara", &["withdraw", &id, "--yes"]).exits(DONE);
    let case = case_of(&scene, &id);
    let inside = exported(&scene, "case.zip", &["--case", &case, "--natives"]);
    assert_eq!(members(&inside), [&id]);
    assert!(report(&scene, &inside).contains("Case report"));

    let (trust, single) = (scene.trust(), export(&scene, &id, "single.zip", &["--natives"]));
    for inside in [&inside, &files(&single)] {
        let rows = load_file(inside);
        assert_eq!(rows.iter().filter(|row| row[7] == "Widget(R) plan.txt").count(), 2);
        for row in rows {
            let native = &inside[&row[12].replace('\\', "/")];
            assert_eq!(attestry_proof::hash::Hash::of(native).to_hex(), row[10]);
        }
    }

    let (pack, state, entries) = (scene.at("case.zip"), scene.at("log.state"), scene.entries());
    until("the newest checkpoint", || {
        let synced = scene.run("lena", &["sync", "--state", &state]).exits(DONE).json();
        (synced["size"].as_u64().unwrap() >= entries).then_some(())
    });
    let verify = ["verify", &pack, "--trust", &trust];
    let said = attestry(&verify).exits(DONE).stdout;
    assert!(said.contains("VERIFIED: completeness was not checked"), "{said}");
    let said = attestry(&[&verify[..], &["--status", &state]].concat()).exits(DONE).stdout;
    assert!(said.contains("VERIFIED: each submission is complete up to entry"), "{said}");
    for pack in [&pack, &single] {
        crate::cli::page::judged(pack, &trust).shows("native files");
    }
}
