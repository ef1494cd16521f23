//! `--cache`: what is not read again, that it is said, and whom nobody can fool by it.

// Everything here is a test.
#![allow(clippy::unwrap_used)]

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use attestry_verify::release::CacheState;
use attestry_verify::{Arguments, InputError, Report, run};
use tempfile::TempDir;

use crate::releases::{Released, TASKS, codes, the_release};
use crate::world::{arguments, write};

/// A release on disk, and a place for a cache.
struct Held {
    folder: TempDir,
    trust: PathBuf,
}

impl Held {
    fn new() -> Self {
        Self::of(&Released::new())
    }

    fn of(released: &Released) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let trust = write(folder.path(), "trust.policy", &released.world.policy().to_bytes());
        released.write(&folder.path().join("release"));
        Self { folder, trust }
    }

    fn release(&self) -> PathBuf {
        self.folder.path().join("release")
    }

    fn cache(&self) -> PathBuf {
        self.folder.path().join("verified.cache")
    }

    fn verify(&self, cache: Option<&Path>) -> Result<Report, InputError> {
        let cache = cache.map(Path::to_owned);
        run(&Arguments { cache, ..arguments(&[&self.release()], &self.trust) })
    }

    /// What the cache was good for, and how many files were not read.
    fn verified(&self) -> (CacheState, u64) {
        let report = self.verify(Some(&self.cache())).unwrap();
        assert!(report.verified, "{}", report.to_json());
        let cache = the_release(&report).cache.as_ref().unwrap();
        assert_eq!(the_release(&report).files, 4, "all are counted");
        (cache.state, cache.files)
    }

    fn file(&self) -> PathBuf {
        self.release().join(format!("submissions/{}/request/résumé.txt", TASKS[0]))
    }
}

#[test]
fn files_that_look_as_before_are_not_read_again_and_every_report_says_so() {
    let held = Held::new();
    assert_eq!(held.verified(), (CacheState::New, 0));
    assert_eq!(held.verified(), (CacheState::Used, 4));
    let report = held.verify(Some(&held.cache())).unwrap();
    let sentence = "4 files were skipped";
    for told in [report.to_text(false), report.to_junit()] {
        assert!(told.contains(sentence), "{told}");
    }
    assert!(
        report.to_json().contains("\"cache\": {\n        \"files\": 4"),
        "{}",
        report.to_json()
    );
    let without = held.verify(None).unwrap();
    assert!(the_release(&without).cache.is_none() && !without.to_text(false).contains("again"));
    // What was written anew with the same content is read, with all of its submission.
    let content = fs::read(held.file()).unwrap();
    fs::write(held.file(), content).unwrap();
    assert_eq!(held.verified(), (CacheState::Used, 2));
    assert_eq!(held.verified(), (CacheState::Used, 4));
}

#[test]
fn another_content_of_the_same_size_is_found_with_and_without_it() {
    let held = Held::new();
    held.verified();
    let before = fs::metadata(held.file()).unwrap();
    let content = String::from_utf8(fs::read(held.file()).unwrap()).unwrap();
    fs::write(held.file(), content.to_uppercase()).unwrap();
    // Whoever changes a file can set its time back, but not that of the change.
    let file = File::options().append(true).open(held.file()).unwrap();
    file.set_modified(before.modified().unwrap()).unwrap();
    drop(file);
    let after = fs::metadata(held.file()).unwrap();
    assert_eq!(
        (after.len(), after.modified().unwrap()),
        (before.len(), before.modified().unwrap())
    );
    for cache in [None, Some(held.cache()), Some(held.cache())] {
        let report = held.verify(cache.as_deref()).unwrap();
        assert_eq!(codes(&report), ["file-changed"], "{}", report.to_json());
    }
}

#[test]
fn what_is_missing_or_added_is_found_with_it() {
    let held = Held::new();
    held.verified();
    write(&held.release(), &format!("submissions/{}/request/more.txt", TASKS[0]), b"");
    assert_eq!(codes(&held.verify(Some(&held.cache())).unwrap()), ["file-extra"]);
    fs::remove_file(held.file()).unwrap();
    let report = held.verify(Some(&held.cache())).unwrap();
    assert_eq!(codes(&report), ["file-extra", "file-missing"]);
}

#[test]
fn a_cache_of_another_release_or_a_damaged_one_is_good_for_nothing() {
    let held = Held::new();
    held.verified();
    let mut later = Released::new();
    later.release_anew();
    let other = Held::of(&later);
    fs::copy(held.cache(), other.cache()).unwrap();
    assert_eq!(other.verified(), (CacheState::OtherRelease, 0));
    assert_eq!(other.verified(), (CacheState::Used, 4));
    let bytes = fs::read(held.cache()).unwrap();
    fs::write(held.cache(), &bytes[..bytes.len() - 1]).unwrap();
    assert_eq!(held.verified(), (CacheState::Damaged, 0));
    assert_eq!(held.verified(), (CacheState::Used, 4));
}

#[test]
fn nothing_else_is_written_over() {
    let held = Held::new();
    let members = held.release().join("members.jsonl");
    let before = fs::read(&members).unwrap();
    let error = held.verify(Some(&members)).unwrap_err();
    assert!(matches!(error, InputError::Cache { .. }), "{error}");
    assert_eq!(fs::read(&members).unwrap(), before);
    let arguments = Arguments {
        cache: Some(held.cache()),
        ..arguments(&[&held.release(), &held.release()], &held.trust)
    };
    let error = run(&arguments).unwrap_err();
    assert!(matches!(error, InputError::CacheOfSeveral { found: 2 }), "{error}");
}
