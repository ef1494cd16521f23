//! The compare-and-swap contract, as one suite for every guard.

use std::sync::{Arc, Mutex};

use attestry::{
    log::{
        guard::{FileGuard, Guard, GuardError},
        journal::{FileJournal, Journal, JournalRecord},
    },
    store::ledger::Head,
};
use attestry_proof::{
    hash::Hash,
    size::{LeafIndex, TreeSize},
};
use attestry_remote::{Bucket, BucketGuard, S3Settings};
use object_store::memory::InMemory;

use crate::support::{ORIGIN, fake_s3::FakeS3, s3::S3};

fn head(size: u64) -> Head {
    Head { size: TreeSize(size), root: Hash::of(&size.to_be_bytes()) }
}

fn rival(size: u64) -> Head {
    Head { root: Hash([9; 32]), ..head(size) }
}

/// `open` opens the same guard each time, which is empty at first.
fn keeps_the_contract<G: Guard>(open: impl Fn() -> G) {
    let guard = open();
    assert_eq!((guard.read().unwrap(), guard.is_armed()), (None, false));
    guard.arm().unwrap();
    assert!(guard.is_armed());
    assert!(!guard.advance(Some(head(1)), head(2)).unwrap());
    assert!(guard.advance(None, head(2)).unwrap());
    assert!(guard.advance(Some(head(2)), head(5)).unwrap());
    assert!(!guard.is_armed());

    for (from, to, why) in [
        (None, head(9), "it is not empty"),
        (Some(head(2)), head(9), "it has moved on"),
        (Some(rival(5)), head(9), "it holds another root"),
        (Some(head(5)), head(4), "backwards"),
        (Some(head(5)), rival(5), "a second root for one size"),
    ] {
        assert!(!guard.advance(from, to).unwrap(), "{why}");
        assert_eq!(guard.read().unwrap(), Some(head(5)), "{why}");
    }
    // A write whose answer was lost can be repeated.
    assert!(guard.advance(Some(head(2)), head(5)).unwrap());
    guard.probe().unwrap();
    let order = JournalRecord {
        submission: uuid::Uuid::nil(),
        ordered: LeafIndex(3),
        leaf: Hash([7; 32]),
        files: None,
    };
    guard.journal().append(std::slice::from_ref(&order)).unwrap();
    drop(guard);

    let guard = open();
    assert_eq!(guard.read().unwrap(), Some(head(5)));
    assert_eq!(guard.journal().records().unwrap(), [order]);
    // Only a restore goes back, and it too must know what the guard holds.
    assert!(!guard.replace(Some(head(4)), head(3)).unwrap());
    assert!(guard.replace(Some(head(5)), head(3)).unwrap());
    assert_eq!(guard.read().unwrap(), Some(head(3)));
}

/// What the shipped guards promise besides: `record` never goes back, and of racing writers one wins.
fn keeps_the_whole_contract<G: Guard>(open: impl Fn() -> G) {
    keeps_the_contract(&open);
    let guard = open();
    guard.record(head(6)).unwrap();
    guard.record(head(4)).unwrap();
    assert!(guard.record(rival(6)).is_err());
    assert_eq!(guard.read().unwrap(), Some(head(6)));
    let winners: Vec<Head> = std::thread::scope(|scope| {
        let guard = &guard;
        let race =
            |to| scope.spawn(move || guard.advance(Some(head(6)), to).unwrap().then_some(to));
        [7, 8, 9, 10].map(head).map(race).into_iter().filter_map(|it| it.join().unwrap()).collect()
    });
    assert_eq!(winners, [guard.read().unwrap().unwrap()]);
}

fn in_bucket(variables: &[(&str, String)]) {
    let variable =
        |name: &str| variables.iter().find(|(it, _)| *it == name).map(|(_, it)| it.clone());
    let settings = S3Settings::from_variables(&variable, false).unwrap();
    let bucket = Bucket::new("--guard", "s3://guard/log", &settings).unwrap();
    keeps_the_whole_contract(|| bucket.guard(ORIGIN).unwrap());
}

#[test]
fn in_a_directory() {
    let directory = tempfile::tempdir().unwrap();
    keeps_the_whole_contract(|| FileGuard::open(directory.path(), ORIGIN).unwrap());
}

#[test]
fn in_any_object_store() {
    let store = Arc::new(InMemory::new());
    keeps_the_whole_contract(|| {
        BucketGuard::open(Arc::clone(&store) as _, "memory", ORIGIN).unwrap()
    });
}

#[test]
fn over_the_s3_protocol() {
    let s3 = FakeS3::start();
    in_bucket(&s3.variables());
}

#[test]
#[ignore = "needs MinIO"]
fn in_minio() {
    let s3 = S3::start();
    s3.create_bucket("guard");
    in_bucket(&s3.variables());
}

/// A library user's guard with only the required methods, whose `record` stores any head.
struct Minimal(Arc<Mutex<Option<Option<Head>>>>, FileJournal);

impl Guard for Minimal {
    fn read(&self) -> Result<Option<Head>, GuardError> {
        Ok(self.0.lock().unwrap().flatten())
    }

    fn arm(&self) -> Result<(), GuardError> {
        self.0.lock().unwrap().get_or_insert(None);
        Ok(())
    }

    fn is_armed(&self) -> bool {
        *self.0.lock().unwrap() == Some(None)
    }

    fn record(&self, head: Head) -> Result<(), GuardError> {
        *self.0.lock().unwrap() = Some(Some(head));
        Ok(())
    }

    fn journal(&self) -> &dyn Journal {
        &self.1
    }
}

#[test]
fn with_the_default_methods() {
    let (head, directory) = (Arc::default(), tempfile::tempdir().unwrap());
    keeps_the_contract(|| {
        Minimal(Arc::clone(&head), FileJournal::open(directory.path(), ORIGIN).unwrap())
    });
}

#[test]
fn a_directory_that_is_replaced_under_an_open_guard_records_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let guard = FileGuard::open(directory.path(), ORIGIN).unwrap();
    guard.record(head(2)).unwrap();
    let (file, copy) = (directory.path().join("head"), directory.path().join("copy"));
    std::fs::copy(&file, &copy).unwrap();
    std::fs::rename(&copy, &file).unwrap();
    let error = guard.advance(Some(head(2)), head(3)).unwrap_err();
    assert!(error.to_string().contains("replaced"), "{error}");
}
