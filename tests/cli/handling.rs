//! A release after ordinary handling, and files that were copied out of it.

use std::{fs, os::unix::fs::symlink, path::Path, process::Command};

use serde_json::{Value, json};

use crate::cli::{
    purge::published,
    releases::{Released, codes, copied},
    support::{DONE, JOB_INTERVAL_MS, REFUSED, USAGE, attestry, names, program},
};
use crate::support::wait::until;

/// Leaves litter at every level of a release; returns how many files and folders that is.
pub fn litter(release: &Path, ids: &[String; 2]) -> usize {
    let top = [
        ".DS_Store",
        "__MACOSX/._README.md",
        ".cache/huggingface/.gitignore",
        "statements/._00000099-release.cose",
        "statements/._earlier.checkpoint",
        "submissions/Thumbs.db",
    ];
    let inner = ["desktop.ini", "request/request/~$mail.txt", "deliverable/work/__MACOSX/a"];
    let inner = ids.iter().flat_map(|id| inner.map(|name| format!("submissions/{id}/{name}")));
    let all: Vec<String> = top.map(String::from).into_iter().chain(inner).collect();
    for path in all.iter().map(|name| release.join(name)) {
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, "litter").unwrap();
    }
    all.len()
}

fn shell(folder: &Path, script: &str) {
    let mut shell = Command::new("sh");
    shell.args(["-euc", script]).current_dir(folder).env("GIT_CONFIG_GLOBAL", "/dev/null");
    let output = shell.output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

fn zip(folder: &Path, prefix: &str, to: &Path) {
    let mut archive = zip::ZipWriter::new(fs::File::create(to).unwrap());
    for name in names(folder) {
        archive
            .start_file(format!("{prefix}{name}"), zip::write::SimpleFileOptions::default())
            .unwrap();
        std::io::copy(&mut fs::File::open(folder.join(name)).unwrap(), &mut archive).unwrap();
    }
    archive.finish().unwrap();
}

/// It verifies with so many paths ignored, but not strictly; returns the report.
fn survives(released: &Released, name: &str, ignored: usize) -> Value {
    let path = released.scene.path(name);
    let (code, report) = released.verify(&path, &[]);
    let found =
        (code, &report["releases"][0]["members_read"], report["ignored"].as_array().unwrap().len());
    assert_eq!(found, (DONE, &json!(2), ignored), "{name}: {report}");
    assert_eq!(released.verify(&path, &["--strict"]).0, REFUSED, "{name}");
    report
}

#[test]
fn a_release_survives_git_caches_litter_and_zip_but_no_change() {
    let released = Released::taken_along();
    let Released { scene, ids } = &released;
    let (root, release) = (scene.path(""), scene.path("release"));
    assert_eq!(released.verify(&release, &["--strict"]).0, DONE);
    let mail = format!("submissions/{}/request/request/mail.txt", ids[0]);

    // Each deliverable is a repository itself.
    copied(&release, &scene.path("committed"));
    shell(
        &root,
        "cd committed; git init -q; git add -A; git -c user.name=A -c user.email=a@example.com commit -qm all
         cd ..; git clone -q -c core.autocrlf=true committed cloned
         for work in cloned/submissions/*/deliverable/work; do git -C $work status; done",
    );
    survives(&released, "cloned", 1);

    // As `tar` and version 0.1.0 store them.
    copied(&release, &scene.path("plain"));
    shell(
        &scene.path("plain"),
        "rm tasks.jsonl; for work in submissions/*/deliverable/work; do
           mv $work/%2Egit $work/.git; git -C $work status; done",
    );
    survives(&released, "plain", 2);
    let added = format!("plain/submissions/{}/deliverable/work/.git/added", ids[0]);
    fs::write(scene.path(&added), "").unwrap();
    assert_eq!(codes(&released.verify(&scene.path("plain"), &[]).1), ["file-extra"]);

    // The cache of Hugging Face has a link for each file.
    let blobs = copied(&release, &scene.path("blobs"));
    for name in names(&release) {
        for folder in ["linked", "snapshot"] {
            fs::create_dir_all(scene.path(folder).join(&name).parent().unwrap()).unwrap();
        }
        fs::hard_link(blobs.join(&name), scene.path("linked").join(&name)).unwrap();
        symlink(blobs.join(&name), scene.path("snapshot").join(&name)).unwrap();
    }
    for folder in ["linked", "snapshot"] {
        survives(&released, folder, 0);
    }
    fs::write(blobs.join(&mail), "Another.\n").unwrap();
    for folder in ["linked", "snapshot"] {
        assert_eq!(codes(&released.verify(&scene.path(folder), &[]).1), ["file-changed"]);
    }

    let count = litter(&release, ids);
    survives(&released, "release", count);
    assert_eq!(released.export("1.0", "release").0, DONE);
    for prefix in ["", "data/release/"] {
        zip(&release, prefix, &scene.path("release.zip"));
        let report = survives(&released, "release.zip", count);
        assert!(!report.to_string().contains("attestry-verify-"), "{report}");
    }
    fs::write(release.join(&mail).with_file_name("more.txt"), "").unwrap();
    zip(&release, "", &scene.path("release.zip"));
    assert_eq!(codes(&released.verify(&scene.path("release.zip"), &[]).1), ["file-extra"]);
    // Without its list of members, it does not pass for an archive of loose statements.
    let bare = copied(&scene.path("committed/statements"), &scene.path("bare"));
    zip(&bare, "statements/", &scene.path("bare.zip"));
    let (code, report) = released.verify(&scene.path("bare.zip"), &[]);
    assert_eq!((code, report["unmatched"].as_array().unwrap().len()), (REFUSED, 1), "{report}");
}

#[test]
fn a_loose_file_is_found_with_its_status_and_a_proof() {
    let released = Released::taken_along();
    let Released { scene, ids } = &released;
    let loose = ids.each_ref().map(|id| {
        let file = format!("release/submissions/{id}/deliverable/work/large.bin");
        fs::copy(scene.path(&file), scene.path(id)).unwrap();
        scene.at(id)
    });
    let (root, proofs, other) = (scene.at(""), scene.at("proofs"), scene.at("trust.policy"));
    let check = |more: &[&str]| scene.run("lab", &[&["check", "--in", &root], more].concat());

    let answer = check(&[&loose[0], "--proof", &proofs]).exits(DONE).json();
    let found = &answer["files"][0]["matches"][0];
    let said = [&found["status"], &found["submission"], &found["version"]];
    assert_eq!(said, [&json!("cleared"), &json!(ids[0]), &json!("1.0")], "{answer}");
    assert!(!answer.to_string().contains(&ids[1]), "{answer}");
    let proof = Path::new(found["proof"].as_str().unwrap());
    assert_eq!(released.verify(proof, &["--released", &loose[0]]).0, DONE);
    assert_eq!(released.verify(proof, &["--released", &loose[1]]).0, REFUSED);

    released.withdraw(&ids[1]);
    published(scene, 1);
    let statuses = || {
        let answer = check(&[&loose[0], &loose[1], &other]).exits(REFUSED).json();
        answer["files"].as_array().unwrap().iter().map(|it| it["status"].clone()).collect::<Value>()
    };
    assert_eq!(statuses(), json!(["cleared", "recalled", "not-found"]));
    scene.run("lab", &["purge", &scene.at("release")]).exits(DONE);
    assert_eq!(statuses(), json!(["cleared", "not-found", "not-found"]));

    // A list that was edited to include a file proves nothing.
    let list = scene.path("release/openings.jsonl");
    let edited = fs::read_to_string(&list).unwrap().replace("large.bin", "large.dat");
    fs::write(list, edited).unwrap();
    assert!(check(&[&loose[0]]).exits(REFUSED).json()["error"].is_string());
    scene.run("lab", &["check", &loose[0], "--in", &proofs]).exits(USAGE);
}

#[test]
fn a_loose_file_is_suspended_as_soon_as_a_hold_is_placed() {
    let Released { scene, ids } = Released::taken_along();
    // Without its background jobs, the service does not log the suspension.
    let scene = scene.restarted_as(|_, arguments| {
        let slow = |word| if word == JOB_INTERVAL_MS { "60000" } else { word };
        program(&Vec::from_iter(arguments.iter().copied().map(slow)))
    });
    scene.join("operations", "legal", "holly");
    let files = ids
        .each_ref()
        .map(|id| scene.at(&format!("release/submissions/{id}/deliverable/work/large.bin")));
    let statuses = |code| {
        let answer =
            scene.run("lab", &["check", &files[0], &files[1], "--in", &scene.at("release")]);
        let answer = answer.exits(code).json();
        answer["files"].as_array().unwrap().iter().map(|it| it["status"].clone()).collect::<Value>()
    };
    let hold = [
        "hold",
        "place",
        "--program",
        "operations",
        "--matter",
        "A v. B",
        "--authority",
        "A letter.",
        "--yes",
    ];
    scene
        .run("holly", &[&hold[..], &["--submission", &ids[0], "--preserve-only"]].concat())
        .exits(DONE);
    assert_eq!(statuses(DONE), json!(["cleared", "cleared"]));
    scene.run("holly", &[&hold[..], &["--submission", &ids[1]]].concat()).exits(DONE);
    assert_eq!(statuses(REFUSED), json!(["cleared", "suspended"]));

    // A later download lacks the held work, and that must not read as a recall.
    let scene = scene.restarted();
    let later = scene.at("later");
    let export = ["release", "export", "pilot", "1.0", &later, "--skip-unavailable"];
    until("the logged suspension", || (scene.run("lab", &export).code == DONE).then_some(()));
    let caller = ["--server", &scene.url(), "--key", &scene.key("lab")];
    let shown = attestry(&[&["check", &files[1], "--in", &later], &caller[..]].concat());
    assert!(
        shown.exits(REFUSED).stdout.contains("left out of your download because it is suspended")
    );
}
