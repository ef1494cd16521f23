//! Tests of the SQLite keyring.

use super::*;
use crate::sqlite::{
    migrations,
    pool::{self, PoolRole},
};

const LIVE: fn(WrappedSubmissionKey) -> SubmissionKeyState = SubmissionKeyState::Live;

fn subject_of(number: u128) -> Uuid {
    Uuid::from_u128(number)
}

fn wrapped(number: u128, epoch: u32, fill: u8) -> WrappedSubmissionKey {
    WrappedSubmissionKey {
        subject: subject_of(number),
        epoch: Epoch(epoch),
        wrapped: vec![fill; 73],
    }
}

fn object_key(object: u128, number: u128, fill: u8) -> WrappedObjectKey {
    let object = ObjectId(Uuid::from_u128(object));
    WrappedObjectKey { object, subject: subject_of(number), wrapped: vec![fill; 73] }
}

async fn keyring() -> (tempfile::TempDir, SqlKeyring) {
    let dir = tempfile::tempdir().unwrap();
    let keyring = SqlKeyring::open(&dir.path().join("keyring.db")).await.unwrap();
    (dir, keyring)
}

/// Whether any file of the keyring holds the bytes.
fn on_disk(dir: &tempfile::TempDir, needle: &[u8]) -> bool {
    std::fs::read_dir(dir.path()).unwrap().any(|file| {
        let bytes = std::fs::read(file.unwrap().path()).unwrap();
        bytes.windows(needle.len()).any(|window| window == needle)
    })
}

#[tokio::test]
async fn the_first_key_of_a_subject_wins() {
    let (_dir, keyring) = keyring().await;
    let first: Vec<_> = (0..600).map(|number| wrapped(number, 1, 1)).collect();
    let states = keyring.ensure_submission_keys(&first).await.unwrap();
    assert_eq!(states, first.iter().cloned().map(LIVE).collect::<Vec<_>>());

    let second: Vec<_> = (590..700).map(|number| wrapped(number, 1, 2)).collect();
    let states = keyring.ensure_submission_keys(&second).await.unwrap();
    let expected: Vec<_> = (590..700)
        .map(|number| LIVE(wrapped(number, 1, if number < 600 { 1 } else { 2 })))
        .collect();
    assert_eq!(states, expected);

    let known = keyring.submission_keys(&[subject_of(0), subject_of(9999)]).await.unwrap();
    assert_eq!(known, vec![LIVE(wrapped(0, 1, 1))]);
    assert_eq!(keyring.submission_key(subject_of(9999)).await.unwrap(), None);
}

#[tokio::test]
async fn keys_survive_reopening() {
    let (dir, keyring) = keyring().await;
    keyring.ensure_submission_keys(&[wrapped(1, 1, 1)]).await.unwrap();
    keyring.insert_object_keys(&[object_key(5, 1, 3)]).await.unwrap();
    keyring.close().await;
    let keyring = SqlKeyring::open(&dir.path().join("keyring.db")).await.unwrap();
    let state = keyring.submission_key(subject_of(1)).await.unwrap();
    assert_eq!(state, Some(LIVE(wrapped(1, 1, 1))));
    let key = keyring.object_key(ObjectId(Uuid::from_u128(5))).await.unwrap();
    assert_eq!(key, Some(object_key(5, 1, 3)));
}

#[tokio::test]
async fn a_destroyed_submission_key_is_gone_from_disk_and_stays_gone() {
    let (dir, keyring) = keyring().await;
    let keys: Vec<_> = (0..50).map(|number| wrapped(number, 1, number as u8 + 1)).collect();
    keyring.ensure_submission_keys(&keys).await.unwrap();
    keyring.insert_object_keys(&[object_key(5, 7, 201), object_key(6, 8, 202)]).await.unwrap();
    assert!(on_disk(&dir, &[8; 73]) && on_disk(&dir, &[201; 73]));

    keyring.destroy_submission_keys(&[subject_of(7)]).await.unwrap();
    assert!(!on_disk(&dir, &[8; 73]), "submission key left behind");
    assert!(!on_disk(&dir, &[201; 73]), "object key left behind");
    assert!(on_disk(&dir, &[9; 73]) && on_disk(&dir, &[202; 73]), "a survivor was lost");

    let gone = SubmissionKeyState::Destroyed { subject: subject_of(7) };
    let states = keyring.ensure_submission_keys(&[wrapped(7, 1, 99)]).await.unwrap();
    assert_eq!(states, vec![gone.clone()]);
    assert_eq!(keyring.submission_key(subject_of(7)).await.unwrap(), Some(gone));
    assert!(!on_disk(&dir, &[99; 73]));
}

#[tokio::test]
async fn a_subject_without_key_can_be_barred_too() {
    let (_dir, keyring) = keyring().await;
    keyring.destroy_submission_keys(&[subject_of(1)]).await.unwrap();
    let states = keyring.ensure_submission_keys(&[wrapped(1, 1, 1)]).await.unwrap();
    assert_eq!(states, vec![SubmissionKeyState::Destroyed { subject: subject_of(1) }]);
}

#[tokio::test]
async fn destroying_one_object_key_keeps_its_neighbours() {
    let (dir, keyring) = keyring().await;
    keyring.insert_object_keys(&[object_key(5, 1, 201), object_key(6, 1, 202)]).await.unwrap();
    keyring.destroy_object_keys(&[ObjectId(Uuid::from_u128(5))]).await.unwrap();
    assert!(!on_disk(&dir, &[201; 73]));
    assert_eq!(keyring.object_key(ObjectId(Uuid::from_u128(5))).await.unwrap(), None);
    let survivor = keyring.object_key(ObjectId(Uuid::from_u128(6))).await.unwrap();
    assert_eq!(survivor, Some(object_key(6, 1, 202)));
}

#[tokio::test]
async fn replaced_object_keys_leave_nothing_of_the_old_ones() {
    let (dir, keyring) = keyring().await;
    let old = [object_key(5, 1, 201), object_key(6, 1, 202)];
    keyring.ensure_submission_keys(&[wrapped(9, 1, 91)]).await.unwrap();
    keyring.insert_object_keys(&old).await.unwrap();
    keyring.insert_object_keys(&[object_key(7, 2, 203)]).await.unwrap();
    let new = [object_key(6, 1, 212)];
    keyring.replace_object_keys(subject_of(1), &wrapped(9, 1, 92), &new).await.unwrap();
    assert_eq!(keyring.object_keys_of(subject_of(1)).await.unwrap(), new);
    assert_eq!(keyring.object_keys_of(subject_of(2)).await.unwrap(), [object_key(7, 2, 203)]);
    let state = keyring.submission_key(subject_of(9)).await.unwrap();
    assert_eq!(state, Some(LIVE(wrapped(9, 1, 92))));
    for gone in [201, 202, 91] {
        assert!(!on_disk(&dir, &[gone; 73]), "{gone}");
    }

    keyring.destroy_submission_keys(&[subject_of(1), subject_of(9)]).await.unwrap();
    keyring.replace_object_keys(subject_of(1), &wrapped(9, 1, 93), &new).await.unwrap();
    assert_eq!(keyring.object_keys_of(subject_of(1)).await.unwrap(), []);
    let state = keyring.submission_key(subject_of(9)).await.unwrap();
    assert_eq!(state, Some(SubmissionKeyState::Destroyed { subject: subject_of(9) }));
}

#[tokio::test]
async fn the_number_of_orders_is_in_the_file() {
    let (dir, keyring) = keyring().await;
    assert_eq!(keyring.orders_carried_out().await.unwrap(), 0);
    keyring.note_carried_out(70_000).await.unwrap();
    keyring.close().await;
    let keyring = SqlKeyring::open(&dir.path().join("keyring.db")).await.unwrap();
    assert_eq!(keyring.orders_carried_out().await.unwrap(), 70_000);
}

#[tokio::test]
async fn a_checkpoint_that_another_reader_blocks_is_reported() {
    let (dir, keyring) = keyring().await;
    keyring.insert_object_keys(&[object_key(5, 1, 201)]).await.unwrap();
    let other = pool::open(&dir.path().join("keyring.db"), PoolRole::Readers { connections: 1 })
        .await
        .unwrap();
    let mut reader = other.begin().await.unwrap();
    sqlx::query("SELECT * FROM object_keys").fetch_all(&mut *reader).await.unwrap();
    db::query("PRAGMA busy_timeout = 50").execute(&keyring.writer).await.unwrap();

    let refused = keyring.destroy_object_keys(&[ObjectId(Uuid::from_u128(5))]).await;
    assert!(matches!(refused, Err(KeyringError::NotSettled)), "{refused:?}");
    drop(reader);
    other.close().await;
    keyring.settle().await.unwrap();
    assert!(!on_disk(&dir, &[201; 73]));
}

#[tokio::test]
async fn keys_move_between_epochs_page_by_page() {
    let (dir, keyring) = keyring().await;
    // Not in the order of subjects: these are random.
    let keys = [4, 1, 5, 2, 3].map(|number| wrapped(number, 1, number as u8));
    for key in &keys {
        keyring.ensure_submission_keys(std::slice::from_ref(key)).await.unwrap();
    }
    keyring.ensure_submission_keys(&[wrapped(6, 2, 6)]).await.unwrap();

    let page = keyring.keys_before(Epoch(2), None, 3).await.unwrap();
    assert_eq!(page, keys[..3]);
    let rest = keyring.keys_before(Epoch(2), Some(page[2].subject), 3).await.unwrap();
    assert_eq!(rest, keys[3..]);

    let moved = |number, from, fill| Rewrapped {
        subject: subject_of(number),
        from: Epoch(from),
        to: Epoch(3),
        wrapped: vec![fill; 73],
    };
    // The second names an epoch the key has left: it must not overwrite.
    keyring.rewrap(&[moved(1, 1, 101), moved(6, 1, 106)]).await.unwrap();
    keyring.settle().await.unwrap();
    assert!(!on_disk(&dir, &[1; 73]), "the old wrapping is still readable");
    let samples = keyring.epoch_samples().await.unwrap();
    assert_eq!(samples, vec![wrapped(4, 1, 4), wrapped(6, 2, 6), wrapped(1, 3, 101)]);
}

#[tokio::test]
async fn a_files_key_and_a_submission_key_of_one_id_are_two_keys() {
    let (_dir, keyring) = keyring().await;
    let files = keyring.files_keys().unwrap();
    keyring.ensure_submission_keys(&[wrapped(1, 1, 1), wrapped(2, 1, 2)]).await.unwrap();
    files.ensure_submission_keys(&[wrapped(1, 1, 11), wrapped(2, 1, 12)]).await.unwrap();
    keyring.insert_object_keys(&[object_key(5, 2, 201)]).await.unwrap();

    keyring.destroy_submission_keys(&[subject_of(1)]).await.unwrap();
    files.destroy_submission_keys(&[subject_of(2)]).await.unwrap();
    assert_eq!(files.submission_key(subject_of(1)).await.unwrap(), Some(LIVE(wrapped(1, 1, 11))));
    assert_eq!(keyring.submission_key(subject_of(2)).await.unwrap(), Some(LIVE(wrapped(2, 1, 2))));
    assert_eq!(keyring.object_keys_of(subject_of(2)).await.unwrap(), [object_key(5, 2, 201)]);
}

#[tokio::test]
async fn a_keyring_of_schema_1_gets_its_files_keys_moved() {
    use crate::keyring::files_key_id;
    let of = |number| files_key_id(subject_of(number)).as_u128();
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("keyring.db");
    let pool = pool::open(&path, PoolRole::Keyring).await.unwrap();
    let first = migrations::keyring().iter().take(1).cloned().collect();
    sqlx::migrate::Migrator::with_migrations(first).run(&pool).await.unwrap();
    let old = SqlKeyring::new(Pool::from(pool.clone()), Pool::from(pool));
    // Submission 2's files key doubles as the key of a draft, which has a files key of its own.
    let rows = [(1, 1), (of(1), 11), (2, 2), (of(2), 12), (of(of(2)), 13)];
    old.ensure_submission_keys(&rows.map(|(id, fill)| wrapped(id, 1, fill))).await.unwrap();
    old.close().await;

    let keyring = SqlKeyring::open(&path).await.unwrap();
    let expected = |rows: &[(u128, u8)]| -> Vec<_> {
        rows.iter().map(|(id, fill)| wrapped(*id, 1, *fill)).collect()
    };
    let own = keyring.keys_before(Epoch(2), None, 10).await.unwrap();
    assert_eq!(own, expected(&[(1, 1), (2, 2), (of(2), 12)]));
    let files = keyring.files_keys().unwrap().keys_before(Epoch(2), None, 10).await.unwrap();
    assert_eq!(files, expected(&[(of(1), 11), (of(2), 12), (of(of(2)), 13)]));
}
