//! The browser's download against `attestry release export`, and `/verify` against `attestry verify`.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{Read as _, Write as _},
    path::Path,
};

use zip::{ZipArchive, ZipWriter, write::SimpleFileOptions};

use super::{Site, download, open_verifier, verdict_on};
use crate::cli::{
    releases::Released,
    review::accept,
    support::{DONE, names},
};

type Files = BTreeMap<String, Vec<u8>>;

fn unzip(path: &Path) -> Files {
    let mut archive = ZipArchive::new(File::open(path).unwrap()).unwrap();
    let count = archive.len();
    let read = |number| {
        let (mut entry, mut bytes) = (archive.by_index(number).unwrap(), Vec::new());
        entry.read_to_end(&mut bytes).unwrap();
        (String::from_utf8(entry.name_raw().to_vec()).unwrap(), bytes)
    };
    (0..count).map(read).collect()
}

fn read_folder(folder: &Path) -> Files {
    names(folder)
        .into_iter()
        .map(|name| (name.clone(), fs::read(folder.join(name)).unwrap()))
        .collect()
}

/// A release with a third member that has these files, and its consumer's browser.
struct Consumer {
    released: Released,
    site: Site,
}

impl Consumer {
    fn with(files: &[(&str, &[u8])]) -> Self {
        let released = Released::new();
        let scene = &released.scene;
        for (name, content) in files {
            fs::create_dir_all(scene.path(name).parent().unwrap()).unwrap();
            fs::write(scene.path(name), content).unwrap();
        }
        scene.join("pilot", "contractor", "cleo");
        accept(scene, "rosa", &scene.submission_of("cleo"));
        released.create("1.0");
        scene.trust();
        let site = Site::of(scene);
        site.sign_in("/releases", &scene.key("lab"));
        site.shows("Releases");
        Self { released, site }
    }

    fn download(&self) -> Files {
        let archive = download(&self.site, "1.0", self.released.scene.directory.path());
        open_verifier(&self.site);
        self.judge_archive(&archive, true, "later recalls were not checked");
        unzip(&archive)
    }

    /// Both verifiers come to this verdict, and the page says this.
    #[track_caller]
    fn judge(&self, files: &Files, verifies: bool, words: &str) {
        let file = tempfile::NamedTempFile::with_suffix(".zip").unwrap();
        let mut zip = ZipWriter::new(file.as_file());
        for (name, bytes) in files {
            zip.start_file(name.as_str(), SimpleFileOptions::default()).unwrap();
            zip.write_all(bytes).unwrap();
        }
        zip.finish().unwrap();
        self.judge_archive(file.path(), verifies, words);
    }

    #[track_caller]
    fn judge_archive(&self, archive: &Path, verifies: bool, words: &str) {
        let (code, report) = self.released.verify(archive, &[]);
        assert_eq!(code == DONE, verifies, "{words}: {report}");
        let (verdict, text) = verdict_on(&self.site, archive);
        assert_eq!(verdict, if verifies { "verified" } else { "failed" }, "{words}: {text}");
        assert!(text.contains(words), "{words}: {text}");
        assert_eq!(text.contains("Sign receipt"), verifies, "{text}");
    }
}

#[test]
fn the_download_is_complete_and_both_verifiers_agree_on_it() {
    let prompt = format!("\u{feff}{}", "Prüfen Sie die Tarife.\r\n".repeat(2_000));
    let consumer = Consumer::with(&[
        ("work/large.bin", &[9; 1_000]),
        ("work/why? résumé.txt", b"Because."),
        ("work/aux.txt", b"Other notes."),
        ("request/prompt/task.md", prompt.as_bytes()),
        ("request/rubric/points.json", b"[]"),
        ("request/rubric/grading.txt", b"Is it short?\n"),
    ]);
    let (released, files) = (&consumer.released, consumer.download());
    assert_eq!(released.export("1.0", "exported").0, DONE);
    let exported = read_folder(&released.scene.path("exported"));
    assert_eq!(Vec::from_iter(files.keys()), Vec::from_iter(exported.keys()));
    // The proofs differ, because the log has grown.
    let proofs = ["statements/", "checkpoint", "attestations.cose", "SHA256SUMS"];
    for name in files.keys().filter(|name| !proofs.iter().any(|it| name.starts_with(it))) {
        assert!(files[name] == exported[name], "{name}");
    }
    assert_eq!(released.export("1.0", "exported").0, DONE);
    consumer.judge(&read_folder(&released.scene.path("exported")), true, "3 submissions");

    saved_again(&consumer, &files);
    damaged(&consumer, &files);
    wrong_files(&consumer);

    let gone = &released.ids[0];
    released.withdraw(gone);
    let mut rest = consumer.download();
    assert!(consumer.site.words().contains("Left out as recalled or suspended"));
    assert!(!rest.keys().any(|name| name.contains(gone)));
    let mut stale = files;
    stale.extend(rest.extract_if(.., |name, _| name.ends_with("-status.cose")));
    consumer.judge(&stale, false, &format!("submission {gone} is recalled"));
    consumer.judge(&rest, false, &format!("submission {gone} is missing"));
}

fn saved_again(consumer: &Consumer, files: &Files) {
    let renamed = |rename: fn(&str) -> String| -> Files {
        files.iter().map(|(name, bytes)| (rename(name), bytes.clone())).collect()
    };
    consumer.judge(&renamed(|name| name.replace('/', "\\")), true, "3 submissions");
    consumer.judge(&renamed(|name| name.replace('é', "e\u{301}")), true, "3 submissions");
    let mut wrapped = renamed(|name| format!("pilot 1.0/{name}"));
    for litter in ["__MACOSX/pilot 1.0/._members.jsonl", "pilot 1.0/statements/.DS_Store"] {
        wrapped.insert(litter.into(), b"Finder".into());
    }
    consumer.judge(&wrapped, true, "Ignored desktop and git files (2)");
    wrapped.insert("notes.txt".into(), b"Mine".into());
    consumer.judge(&wrapped, false, "notes.txt is not part of the release");
}

fn damaged(consumer: &Consumer, files: &Files) {
    let named = |end: &str| files.keys().find(|name| name.ends_with(end)).unwrap();
    let fails = |name: &str, content: Option<Vec<u8>>, words: &str| {
        let mut files = files.clone();
        files.remove(name);
        files.extend(content.map(|bytes| (name.to_owned(), bytes)));
        consumer.judge(&files, false, words);
    };
    // Changes the byte after a text, or the last one, which belongs to a statement's signature.
    for (end, after, words) in [
        ("%61ux.txt", None, "%61ux.txt was changed"),
        ("-release.cose", None, "the signature does not verify"),
        ("-release.cose", Some("\nindex "), "release.cose"),
        ("attestations.cose", None, "the signature does not verify"),
        ("attestations.cose", Some("\"minutes\":"), "attached facts does not verify"),
        ("members.jsonl", Some("\"clearance\":\""), "not the list that the release commits to"),
        ("openings.jsonl", Some("\"sha256\":\""), "do not match the stated commitment"),
        ("tasks.jsonl", Some("die Tari"), "tasks.jsonl does not match"),
        ("tasks.jsonl", Some("\"permitted_purposes\":[\""), "tasks.jsonl does not match"),
        ("checkpoint", Some("\n"), "checkpoint"),
    ] {
        let mut bytes = files[named(end)].clone();
        let find = |text: &str| {
            bytes.windows(text.len()).position(|it| it == text.as_bytes()).unwrap() + text.len()
        };
        let at = after.map_or(bytes.len() - 1, find);
        bytes[at] = if bytes[at] == b'1' { b'2' } else { b'1' };
        fails(named(end), Some(bytes), words);
    }
    fails(named("main.rs"), None, "main.rs is missing");
    fails(named("-key-enrolled.cose"), None, "not signed by an enrolled, active contractor");
    fails("attestations.cose", Some(Vec::new()), "lacks the contractor's signature");
    fails(&format!("{}.bak", named("main.rs")), Some(vec![1]), "main.rs.bak is not part of");
}

fn wrong_files(Consumer { released, site }: &Consumer) {
    let key = || site.browser.text("return document.getElementById('trust-text').value");
    let typed = key();
    for (name, content, advice) in [
        ("cut.zip", "PK\x03\x04", "download it again"),
        ("pilot-1.0.tar", "members.jsonl", "This page reads only ZIP archives"),
        ("notes.txt", "Notes", "Choose the ZIP file of a release"),
    ] {
        fs::write(released.scene.path(name), content).unwrap();
        let (verdict, text) = verdict_on(site, &released.scene.path(name));
        assert!(verdict != "verified" && text.contains(advice), "{text}");
    }
    site.browser.choose("#trust-file", &released.scene.path("notes.txt"));
    site.browser.wait("return document.body.innerText.includes('notes.txt is not a trust file')");
    assert_eq!(key(), typed);
    site.is_sound("verify-wrong-file");
}

#[test]
#[ignore = "submits a file of 70 MiB"]
fn a_large_file_is_hashed_in_pieces() {
    let consumer = Consumer::with(&[("work/large.bin", &vec![9; 70 << 20])]);
    let mut files = consumer.download();
    files.values_mut().max_by_key(|bytes| bytes.len()).unwrap()[69 << 20] = 0;
    consumer.judge(&files, false, "large.bin was changed");
}
