//! Exporting again repairs a release, keeps what the user put there, and brings back nothing that was recalled.

use std::{fs, os::unix::fs::symlink, path::Path};

use serde_json::{Value, json};

use super::Cluster;
use crate::cli::{
    purge::{end_hold, hold, published},
    releases::{codes, copied},
    support::{DONE, REFUSED, USAGE, attestry, finish, names},
};

fn append(path: &Path, bytes: &[u8]) {
    fs::write(path, [&fs::read(path).unwrap(), bytes].concat()).unwrap();
}

fn flip_byte(path: &Path, from_end: usize) {
    let mut bytes = fs::read(path).unwrap();
    let at = bytes.len() - from_end;
    bytes[at] ^= 1;
    fs::write(path, bytes).unwrap();
}

fn saved_texts(exported: &Value) -> Vec<String> {
    let paths = exported["saved"].as_array().unwrap().iter().map(|it| it.as_str().unwrap());
    let mut texts = Vec::from_iter(paths.map(|it| fs::read_to_string(it).unwrap_or_default()));
    texts.sort();
    texts
}

#[test]
fn edits_and_extra_files_are_saved_and_only_their_members_are_sent_again() {
    let cluster = Cluster::new();
    let (release, whole) = (cluster.scene().path("release"), cluster.export());
    let member = |number: usize, name: &str| {
        release.join(format!("submissions/{}/{name}", cluster.id(number)))
    };
    let write = |path: &Path, text: &str| {
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    };
    write(&member(0, "deliverable/.ipynb_checkpoints/a-checkpoint.ipynb"), "leftover");
    for (id, _) in cluster.members.iter().filter(|(_, name)| *name == "cody") {
        let request = release.join(format!("submissions/{id}/request/request"));
        fs::rename(request.join("résumé.txt"), request.join("re\u{301}sume\u{301}.txt")).unwrap();
    }
    let (code, report) = cluster.verify(&[]);
    assert_eq!((code, report["ignored"].as_array().unwrap().len()), (DONE, 1), "{report}");

    write(&member(1, "request/request/mail.txt"), "an edit");
    write(&member(2, "deliverable/__pycache__/a.pyc"), "code");
    write(&release.join("README.md"), "my card");
    let (code, report) = cluster.verify(&[]);
    assert_eq!((code, codes(&report)), (REFUSED, vec!["file-changed", "file-extra"]));
    assert!(
        report["releases"][0]["findings"][0]["next_step"].as_str().unwrap().starts_with("export")
    );
    let run = finish(cluster.export_command()).exits(DONE);
    let exported = run.json();
    assert_eq!(
        (&exported["verified"], &exported["repaired"]),
        (&json!(true), &json!([cluster.id(1)]))
    );
    assert_eq!(saved_texts(&exported), ["an edit", "code", "my card"]);
    assert!(run.stderr.contains("release.saved"), "{}", run.stderr);
    let sent = names(&member(1, "")).len();
    assert_eq!((&exported["files_received"], &exported["files"]), (&json!(sent), &whole["files"]));
    assert!(member(0, "deliverable/.ipynb_checkpoints/a-checkpoint.ipynb").exists());

    // What lies at the top may be in use, so it stays.
    write(&release.join("train.py"), "mine");
    let exported = finish(cluster.export_command()).exits(REFUSED).json();
    assert_eq!((codes(&exported["report"]), &exported["saved"]), (vec!["file-extra"], &json!([])));
}

#[test]
fn every_part_is_repaired_with_a_key_and_with_a_link() {
    let cluster = Cluster::new();
    let (scene, release) = (cluster.scene(), cluster.scene().path("release"));
    cluster.export();
    let whole = copied(&release, &scene.path("whole"));
    let named =
        |end: &str| release.join(names(&whole).into_iter().rfind(|it| it.ends_with(end)).unwrap());
    let at = |name: &str| release.join(name);
    let member = at("submissions").join(cluster.id(1));
    let link =
        scene.run("lab", &["release", "link", "pilot", "1.0"]).exits(DONE).json()["link"].take();
    let fetch = [
        "--json",
        "release",
        "fetch",
        link.as_str().unwrap(),
        &scene.at("release"),
        "--trust",
        &scene.at("trust.policy"),
    ];
    let damages: [(&str, &dyn Fn()); 7] = [
        ("the concurrent exports of 3922034", &|| {
            let openings = fs::read_to_string(at("openings.jsonl")).unwrap();
            let lines = Vec::from_iter(openings.split_inclusive('\n'));
            fs::write(
                at("openings.jsonl"),
                [lines[0], lines[0], lines[2], &lines[3][..90], lines[1], lines[3]].concat(),
            )
            .unwrap();
            let attestations = fs::read(at("attestations.cose")).unwrap();
            fs::write(at("attestations.cose"), [&attestations[..9_000], &attestations].concat())
                .unwrap();
            fs::write(at("openings.jsonl.part"), lines[2]).unwrap();
            fs::write(at("members.jsonl.part"), "{").unwrap();
            fs::remove_dir_all(&member).unwrap();
        }),
        ("lost lists", &|| {
            for name in ["members.jsonl", "openings.jsonl", "attestations.cose", "tasks.jsonl"] {
                fs::remove_file(at(name)).unwrap();
            }
            fs::write(member.join("notes.txt"), "mine").unwrap();
        }),
        ("edited lists", &|| {
            flip_byte(&at("members.jsonl"), 5);
            flip_byte(&at("attestations.cose"), 5);
            append(&at("openings.jsonl"), b"mine\n");
        }),
        ("a damaged key and checkpoint", &|| {
            flip_byte(&named("-key-enrolled.cose"), 5);
            flip_byte(&at("checkpoint"), 9);
        }),
        ("lost evidence", &|| {
            fs::remove_dir_all(at("statements")).unwrap();
            fs::remove_file(at("checkpoint")).unwrap();
        }),
        ("a link in place of a folder", &|| {
            fs::rename(member.join("request"), scene.path("elsewhere")).unwrap();
            symlink(scene.path("elsewhere"), member.join("request")).unwrap();
        }),
        ("a folder in place of a file, and another case", &|| {
            fs::remove_file(named("large.bin")).unwrap();
            fs::create_dir(named("large.bin")).unwrap();
            fs::rename(
                member.join("request/request/mail.txt"),
                member.join("request/request/Mail.txt"),
            )
            .unwrap();
        }),
    ];
    let files = |folder: &Path| names(&folder.join("submissions"));
    for (number, (name, damage)) in damages.iter().enumerate() {
        damage();
        let run = if number % 2 == 0 { finish(cluster.export_command()) } else { attestry(&fetch) };
        assert_eq!(run.code, DONE, "{name}: {}{}", run.stdout, run.stderr);
        assert_eq!(cluster.verify(&["--strict"]).0, DONE, "{name}");
        assert_eq!(files(&release), files(&whole), "{name}");
        assert_eq!(
            fs::read(at("tasks.jsonl")).unwrap(),
            fs::read(whole.join("tasks.jsonl")).unwrap()
        );
        fs::remove_dir_all(&release).unwrap();
        copied(&whole, &release);
    }

    // Another release is not damage.
    cluster.released.create("2.0");
    assert_eq!(cluster.released.export("2.0", "release").0, USAGE);
    assert_eq!(cluster.released.export("2.0", "second").0, DONE);
    let before = names(&scene.path("second"));
    attestry(
        &fetch
            .map(|it| it.to_owned().replace("/release", "/second"))
            .each_ref()
            .map(String::as_str),
    )
    .exits(USAGE);
    assert_eq!((names(&release), names(&scene.path("second"))), (names(&whole), before));
}

#[test]
fn a_repair_leaves_held_work_alone_and_brings_back_no_recalled_work() {
    let cluster = Cluster::new();
    let (scene, release) = (cluster.scene(), cluster.scene().path("release"));
    cluster.export();
    let mail = |number: usize| {
        release.join(format!("submissions/{}/request/request/mail.txt", cluster.id(number)))
    };
    fs::write(mail(1), "an edit of work that is withdrawn later").unwrap();
    let saved = cluster.export()["saved"][0].take();
    let placed = hold(scene, &["--submission", cluster.id(0)]);
    cluster.withdraw(1);
    published(scene, 2);
    let purged = finish(cluster.command(&["purge", &scene.at("release")])).exits(DONE).json();
    assert_eq!((&purged["removed"], &purged["copies"]), (&json!([cluster.id(1)]), &json!([])));
    assert!(!Path::new(saved.as_str().unwrap()).exists());

    fs::write(mail(0), "an edit of held work").unwrap();
    fs::write(release.join("openings.jsonl"), "").unwrap();
    for status in names(&release).iter().filter(|it| it.ends_with("-status.cose")) {
        flip_byte(&release.join(status), 5);
    }
    let exported = cluster.export();
    assert_eq!(
        (codes(&exported["report"]), &exported["submissions"]),
        (vec!["not-cleared"], &json!(2))
    );
    assert_eq!(fs::read_to_string(mail(0)).unwrap(), "an edit of held work");
    assert!(!mail(1).exists());

    end_hold(scene, &placed);
    published(scene, 1);
    let exported = cluster.export();
    assert_eq!((&exported["verified"], &exported["submissions"]), (&json!(true), &json!(3)));
    assert_eq!(saved_texts(&exported), ["an edit of held work"]);
}

#[test]
fn an_export_deletes_no_part_of_a_member_that_it_cannot_resume() {
    let cluster = Cluster::new();
    let (scene, release) = (cluster.scene(), cluster.scene().path("release"));
    cluster.export();
    let whole = copied(&release, &scene.path("whole"));
    let folder = |number: usize| release.join("submissions").join(cluster.id(number));
    let large = |number: usize| {
        let name = names(&folder(number)).into_iter().find(|it| it.ends_with("large.bin"));
        folder(number).join(name.unwrap())
    };
    // As if the connection had broken in this member's large file.
    let interrupt_in = |number: usize| {
        fs::remove_dir_all(&release).unwrap();
        copied(&whole, &release);
        let openings = fs::read_to_string(release.join("openings.jsonl")).unwrap();
        let lines = Vec::from_iter(openings.split_inclusive('\n'));
        fs::write(release.join("openings.jsonl"), lines[..number].concat()).unwrap();
        fs::write(release.join("openings.jsonl.part"), lines[number]).unwrap();
        fs::remove_file(release.join("SHA256SUMS")).unwrap();
        (number + 1..4).for_each(|later| fs::remove_dir_all(folder(later)).unwrap());
        fs::File::options().write(true).open(large(number)).unwrap().set_len(1000).unwrap();
        names(&folder(number))
    };
    let purge = || finish(cluster.command(&["purge", &scene.at("release")])).exits(DONE).json();

    // Another member follows the one, and none the other.
    for number in [1, 3] {
        let before = interrupt_in(number);
        let placed = hold(scene, &["--submission", cluster.id(number)]);
        published(scene, 1);
        let exported = cluster.export();
        assert_eq!(
            (codes(&exported["report"]), &exported["submissions"]),
            (vec!["not-cleared"], &json!(3))
        );
        assert_eq!(purge()["removed"], json!([]));
        assert_eq!(
            (names(&folder(number)), large(number).metadata().unwrap().len()),
            (before, 1000)
        );

        end_hold(scene, &placed);
        published(scene, 0);
        let exported = cluster.export();
        assert_eq!((&exported["verified"], &exported["submissions"]), (&json!(true), &json!(4)));
    }

    let before = interrupt_in(2);
    cluster.withdraw(2);
    published(scene, 1);
    assert_eq!((&cluster.export()["verified"], names(&folder(2))), (&json!(false), before));
    assert_eq!(purge()["removed"], json!([cluster.id(2)]));
    assert!(!folder(2).exists());
    assert_eq!(cluster.export()["verified"], true);
}

#[test]
fn export_and_purge_take_over_a_download_by_curl_whose_lists_were_not_joined() {
    let cluster = Cluster::new();
    let (scene, release) = (cluster.scene(), cluster.scene().path("release"));
    let link = scene.run("lab", &["release", "link", "pilot", "1.0"]).exits(DONE).json();
    fs::create_dir(&release).unwrap();
    let mut download = std::process::Command::new("sh");
    download.args(["-c", "curl -fsS \"$0\" | tar -x", link["link"].as_str().unwrap()]);
    assert!(download.current_dir(&release).status().unwrap().success());
    // As if the connection had broken in the last member's openings.
    let last = names(&release.join("openings")).into_iter().find(|it| it.contains(cluster.id(3)));
    fs::write(release.join("openings").join(last.unwrap()), "{\"subm").unwrap();
    fs::remove_dir_all(release.join("submissions").join(cluster.id(3))).unwrap();
    let unpacked = copied(&release, &scene.path("unpacked"));

    let exported = cluster.export();
    assert_eq!((&exported["verified"], &exported["saved"]), (&json!(true), &json!([])));
    assert_eq!((&exported["repaired"], &exported["submissions"]), (&json!([]), &json!(4)));

    cluster.withdraw(1);
    published(scene, 1);
    let purged = finish(cluster.command(&["purge", &scene.at("unpacked")])).exits(DONE);
    assert_eq!(purged.json()["removed"], json!([cluster.id(1)]));
    assert!(!purged.stderr.contains("is lost"), "{}", purged.stderr);
    assert!(!names(&unpacked).iter().any(|it| it.contains(cluster.id(1))));
    assert!(!fs::read_to_string(unpacked.join("openings.jsonl")).unwrap().contains(cluster.id(1)));
}
