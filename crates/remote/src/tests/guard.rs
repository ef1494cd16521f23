use std::sync::Arc;

use attestry_log::{
    guard::{Guard as _, GuardError},
    journal::{JournalError, JournalRecord},
};
use attestry_proof::{
    hash::Hash,
    size::{LeafIndex, TreeSize},
};
use attestry_store::ledger::Head;
use object_store::memory::InMemory;
use uuid::Uuid;

use super::{is_outage, mock::Mock};
use crate::{BucketGuard, RemoteError};

const ORIGIN: &str = "example.org/log";

fn head(size: u64) -> Head {
    Head { size: TreeSize(size), root: Hash::of(&size.to_be_bytes()) }
}

fn record(number: u8) -> JournalRecord {
    let files = number.checked_sub(1).map(|count| vec![Hash([number; 32]); count.into()]);
    let (submission, ordered) = (Uuid::from_bytes([number; 16]), LeafIndex(number.into()));
    JournalRecord { submission, ordered, leaf: Hash([7; 32]), files }
}

fn two_nodes(mock: &Mock) -> [BucketGuard; 2] {
    [(); 2].map(|()| mock.bucket().guard(ORIGIN).unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn only_one_node_advances_from_a_head() {
    let mock = Mock::start().await;
    let [one, other] = two_nodes(&mock);
    assert_eq!((one.read().unwrap(), one.is_armed()), (None, false));
    one.arm().unwrap();
    assert!(one.is_armed());
    assert!(other.advance(None, head(2)).unwrap());
    assert!(!one.advance(None, head(3)).unwrap());
    one.arm().unwrap();
    assert_eq!((one.read().unwrap(), one.is_armed()), (Some(head(2)), false));

    let requests = mock.requests_of(|| assert!(one.advance(Some(head(2)), head(3)).unwrap()));
    assert_eq!(requests, ["PUT p/head"]);
    assert!(!other.advance(Some(head(2)), head(2)).unwrap());
    assert!(!other.advance(Some(head(2)), head(4)).unwrap());

    other.record(head(2)).unwrap();
    assert!(other.record(Head { size: TreeSize(3), root: head(4).root }).is_err());
    assert_eq!(mock.bucket().remembered(None).unwrap(), Some(head(3)));
    assert!(matches!(mock.bucket().guard("another.org/log"), Err(GuardError::OtherLog { .. })));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_write_whose_answer_was_lost_counts_once() {
    let mock = Mock::start().await;
    let [one, other] = two_nodes(&mock);
    for (from, to) in [(None, head(2)), (Some(head(2)), head(3))] {
        mock.state().lost_answers = 1;
        assert!(one.advance(from, to).unwrap());
        assert_eq!(other.read().unwrap(), Some(to));
    }
    mock.state().lost_answers = 1;
    one.journal().append(&[record(0), record(1)]).unwrap();
    one.journal().append(&[record(2)]).unwrap();
    assert_eq!(other.journal().records().unwrap(), [0, 1, 2].map(record));
}

#[tokio::test(flavor = "multi_thread")]
async fn throttling_is_retried_and_an_outage_leaves_the_guard_usable() {
    let mock = Mock::start().await;
    let [guard, _] = two_nodes(&mock);
    mock.state().throttled = 2;
    assert!(guard.advance(None, head(2)).unwrap());

    mock.state().throttled = usize::MAX;
    assert!(is_outage(&guard.advance(Some(head(2)), head(3)).unwrap_err()));
    mock.state().throttled = 0;
    // A missing bucket is not an empty guard.
    mock.state().refusal = Some((404, "NoSuchBucket"));
    assert!(is_outage(&guard.read().unwrap_err()));
    assert!(is_outage(&guard.journal().records().unwrap_err()));
    assert!(is_outage(&guard.journal().append(&[record(0)]).unwrap_err()));

    mock.state().refusal = None;
    assert!(guard.advance(Some(head(2)), head(3)).unwrap());
    guard.journal().append(&[record(1)]).unwrap();
    assert_eq!(guard.journal().records().unwrap(), [record(1)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn journals_are_shared_and_read_incrementally() {
    let mock = Mock::start().await;
    let nodes = two_nodes(&mock);
    let [one, other] = nodes.each_ref().map(|node| node.journal());
    for (number, journal) in (0..).zip([one, other, other, one]) {
        journal.append(&[record(number)]).unwrap();
    }
    assert_eq!(other.records().unwrap(), [0, 1, 2, 3].map(record));
    one.append(&[record(4)]).unwrap();
    let requests = mock.requests_of(|| assert_eq!(other.records().unwrap().len(), 5));
    assert_eq!(requests, [4, 5].map(|number| format!("GET p/erased/{number:020}")));

    let safeguards = [b"hold".to_vec(), Vec::new()];
    one.append_safeguards(&safeguards).unwrap();
    let (_, position) = one.safeguards_from(0).unwrap();
    other.append_safeguards(&safeguards).unwrap();
    assert_eq!(one.safeguards_from(position).unwrap(), (safeguards.to_vec(), 2));
    assert_eq!(one.safeguards().unwrap(), [safeguards.clone(), safeguards].concat());
    for is_replaying in [true, false] {
        one.note_replaying(is_replaying).unwrap();
        assert_eq!(other.is_replaying(), is_replaying);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_changed_moved_or_missing_object_is_damage() {
    let mock = Mock::start().await;
    let [guard, _] = two_nodes(&mock);
    guard.record(head(2)).unwrap();
    for number in 0..3 {
        guard.journal().append(&[record(number)]).unwrap();
    }
    let name = |number: u64| format!("p/erased/{number:020}");
    let is_damaged = || {
        let records = mock.bucket().guard(ORIGIN).unwrap().journal().records();
        matches!(records, Err(JournalError::Damaged { .. }))
    };
    assert!(!is_damaged());
    let first = mock.state().objects[&name(0)].clone();
    mock.state().objects.insert(name(1), first);
    assert!(is_damaged());
    mock.state().objects.remove(&name(1));
    assert!(is_damaged());
    mock.state().objects.get_mut("p/head").unwrap().0[50] ^= 1;
    let error = guard.read().unwrap_err();
    assert!(error.to_string().contains("damaged") && !is_outage(&error), "{error}");
}

#[test]
fn concurrent_appends_lose_nothing() {
    let store = Arc::new(InMemory::new());
    let open = || BucketGuard::open(Arc::clone(&store) as _, "memory", ORIGIN).unwrap();
    std::thread::scope(|scope| {
        for node in 0..4 {
            let guard = open();
            scope.spawn(move || {
                for number in node * 10..node * 10 + 10 {
                    guard.journal().append(&[record(number)]).unwrap();
                }
            });
        }
    });
    let mut records = open().journal().records().unwrap();
    records.sort_by_key(|record| record.ordered);
    assert_eq!(records, (0..40).map(record).collect::<Vec<_>>());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_store_that_ignores_a_condition_is_refused() {
    let mock = Mock::start().await;
    mock.bucket().check_conditions().await.unwrap();
    for (header, says) in
        [("if-match", "ignores If-Match"), ("if-none-match", "ignores If-None-Match")]
    {
        mock.state().ignores = header;
        let error = mock.bucket().check_conditions().await.unwrap_err();
        assert!(matches!(&error, RemoteError::Unsuitable(said) if said.contains(says)), "{error}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn writes_are_paced_in_a_store_that_allows_one_per_second() {
    let mock = Mock::start().await;
    mock.state().limits_writes = true;
    let [one, other] = two_nodes(&mock);
    assert!(one.advance(None, head(1)).unwrap());
    for size in 1..4 {
        assert!(one.advance(Some(head(size)), head(size + 1)).unwrap());
    }
    assert!(mock.state().too_soon <= 1);
    assert!(!other.advance(None, head(2)).unwrap());
    assert!(other.advance(Some(head(4)), head(5)).unwrap());
    assert_eq!(one.read().unwrap(), Some(head(5)));

    one.journal().append(&[record(0)]).unwrap();
    other.journal().append(&[record(1)]).unwrap();
    assert_eq!(one.journal().records().unwrap(), [0, 1].map(record));
}

#[tokio::test(flavor = "multi_thread")]
async fn throttling_is_not_taken_for_an_enforced_condition() {
    let check = async |ignored: &'static str| {
        let mock = Mock::start().await;
        mock.state().limits_writes = true;
        mock.state().ignores = ignored;
        mock.bucket().check_conditions().await.map_err(|error| error.to_string())
    };
    let (enforcing, ignoring) = tokio::join!(check(""), check("if-match"));
    assert_eq!(enforcing, Ok(()));
    assert!(ignoring.unwrap_err().contains("ignores If-Match"));
}
