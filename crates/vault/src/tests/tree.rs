//! The key tree: what a rotation touches, crashes, several processes, and keyrings of earlier releases.

use std::{collections::BTreeSet, path::Path, sync::Arc};

use attestry_platform::entropy::OsEntropy;
use attestry_proof::hash::Hash;
use attestry_store::keyring::Epoch;
use futures_util::future::try_join_all;
use sqlx::{AssertSqlSafe, Connection as _, SqliteConnection};
use uuid::Uuid;

use super::{OTHER, Rig, SUBJECT, body, content, faults::flat, parts};
use crate::{FileKek, KeyEncryption as _, KeysError, UploadError, Vault, VaultParts, move_root};

async fn connect(dir: &Path) -> SqliteConnection {
    SqliteConnection::connect(dir.join("keyring.db").to_str().unwrap()).await.unwrap()
}

async fn execute(rig: &Rig, sql: String) {
    let mut keyring = connect(rig.dir.path()).await;
    sqlx::raw_sql(AssertSqlSafe(sql)).execute(&mut keyring).await.unwrap();
    keyring.close().await.unwrap();
}

async fn column(rig: &Rig, sql: &'static str) -> BTreeSet<Vec<u8>> {
    let mut keyring = connect(rig.dir.path()).await;
    let rows: Vec<Vec<u8>> = sqlx::query_scalar(sql).fetch_all(&mut keyring).await.unwrap();
    keyring.close().await.unwrap();
    rows.into_iter().collect()
}

const KEYS: &str = "SELECT wrapped FROM submission_keys WHERE wrapped IS NOT NULL";
const DIRTY: &str = "SELECT wrapped FROM key_nodes WHERE dirty = 1";

/// Makes the keys of subjects 0, 1, … in this order of leaves.
async fn fill(vault: &Vault, leaves: u128) -> Vec<[u8; 32]> {
    let mut keys = Vec::new();
    for leaf in 0..leaves {
        let ids = (leaf * 256..(leaf + 1) * 256).map(Uuid::from_u128);
        let made = try_join_all(ids.map(|id| vault.submission_key(id))).await.unwrap();
        keys.extend(made.iter().map(|key| *key.as_bytes()));
    }
    keys
}

/// Every key but that of subject 0 is what it was.
async fn require_survivors(vault: &Vault, keys: &[[u8; 32]]) {
    vault.forget_keys();
    let ids: BTreeSet<Uuid> = (1..keys.len() as u128).map(Uuid::from_u128).collect();
    vault.remember_keys(&ids).await.unwrap();
    for (id, key) in ids.into_iter().zip(&keys[1..]) {
        assert_eq!(vault.existing_key(id).await.unwrap().as_bytes(), key);
    }
}

#[tokio::test]
async fn a_rotation_rewraps_only_the_leaf_of_what_was_erased() {
    let rig = Rig::new().await;
    let keys = fill(&rig.vault, 4).await;
    let before = column(&rig, KEYS).await;
    rig.vault.rotate_keys().await.unwrap();
    assert_eq!(column(&rig, KEYS).await, before);

    rig.vault.erase_submission(Uuid::nil()).await.unwrap();
    assert_eq!(column(&rig, DIRTY).await.len(), 1);
    assert_eq!(rig.vault.rotate_keys().await.unwrap(), Epoch(3));
    assert_eq!(column(&rig, KEYS).await.difference(&before).count(), 255);
    assert!(column(&rig, DIRTY).await.is_empty());
    let rig = rig.restart().await;
    require_survivors(&rig.vault, &keys).await;
}

#[tokio::test]
async fn a_full_branch_is_followed_by_another() {
    let rig = Rig::new().await;
    let keys = fill(&rig.vault, 1).await;
    for first in (256..65_536).step_by(8160) {
        let ids: Vec<Uuid> = (first..first + 8160).map(Uuid::from_u128).collect();
        let tree = rig.vault.inner.submission_keys.tree().unwrap();
        tree.create(attestry_store::keyring::tree::KeyKind::Subject, &ids).await.unwrap();
    }
    const BRANCHES: &str = "SELECT wrapped FROM key_nodes WHERE level = 1";
    assert_eq!(column(&rig, BRANCHES).await.len(), 1);
    let last = rig.vault.submission_key(Uuid::max()).await.unwrap();
    assert_eq!(column(&rig, BRANCHES).await.len(), 2);
    rig.vault.erase_submission(Uuid::nil()).await.unwrap();
    rig.vault.rotate_keys().await.unwrap();
    require_survivors(&rig.vault, &keys).await;
    assert_eq!(rig.vault.existing_key(Uuid::max()).await.unwrap().as_bytes(), last.as_bytes());
    assert_eq!(rig.vault.damaged_key_nodes().await.unwrap(), [""; 0]);
}

#[tokio::test]
async fn a_rotation_that_fails_at_any_level_loses_nothing_and_is_finished_by_the_next() {
    for level in 0..3 {
        let rig = Rig::new().await;
        let keys = fill(&rig.vault, 2).await;
        rig.vault.erase_submission(Uuid::nil()).await.unwrap();
        let fail = format!(
            "CREATE TRIGGER fail BEFORE UPDATE OF wrapped ON key_nodes WHEN NEW.level = {level}
             BEGIN SELECT RAISE(ABORT, 'power cut'); END"
        );
        execute(&rig, fail).await;
        assert!(rig.vault.rotate_keys().await.is_err(), "{level}");
        assert_eq!(rig.vault.parts().kek.epochs().await.unwrap()[0], Epoch(1));
        execute(&rig, "DROP TRIGGER fail".into()).await;
        let rig = rig.restart().await;
        require_survivors(&rig.vault, &keys).await;
        let epoch = rig.vault.rotate_keys().await.unwrap();
        assert_eq!(rig.vault.parts().kek.epochs().await.unwrap(), [epoch]);
        assert!(column(&rig, DIRTY).await.is_empty());
        require_survivors(&rig.vault, &keys).await;
    }
}

#[tokio::test]
async fn a_damaged_neighbor_stops_the_rotation_before_an_epoch_is_destroyed() {
    let rig = Rig::new().await;
    rig.vault.submission_key(SUBJECT).await.unwrap();
    rig.vault.submission_key(OTHER).await.unwrap();
    rig.vault.erase_submission(SUBJECT).await.unwrap();
    execute(&rig, "UPDATE submission_keys SET wrapped = zeroblob(73) WHERE leaf = 0".into()).await;
    let refused = rig.vault.rotate_keys().await.unwrap_err();
    assert_eq!(refused.to_string(), "the keyring contains an invalid wrapped key");
    assert_eq!(rig.vault.parts().kek.epochs().await.unwrap(), [Epoch(1)]);
}

#[tokio::test]
async fn a_process_follows_what_another_erases_and_rotates() {
    let rig = Rig::new().await;
    let other = Vault::open(parts(rig.dir.path()).await).await.unwrap();
    let (erased, kept) = (rig.upload(SUBJECT, b"one").await, rig.upload(SUBJECT, b"two").await);
    assert_eq!(rig.read(SUBJECT, kept).await, b"two");
    other.erase_files(SUBJECT, &[erased]).await.unwrap();
    other.rotate_keys().await.unwrap();

    // This process still remembers the old root and the old files key.
    rig.vault.put_many(SUBJECT, vec![(Hash::of(b"late"), "late".into())]).await.unwrap();
    assert_eq!(rig.read(SUBJECT, kept).await, b"two");
    let key = rig.vault.submission_key(OTHER).await.unwrap();
    assert_eq!(rig.vault.rotate_keys().await.unwrap(), Epoch(3));
    assert_eq!(other.existing_key(OTHER).await.unwrap().as_bytes(), key.as_bytes());
    assert_eq!(rig.restart().await.read(SUBJECT, Hash::of(b"late")).await, b"late");
}

#[tokio::test]
async fn a_process_stores_nothing_for_a_submission_that_another_erased() {
    let rig = Rig::new().await;
    let other = Vault::open(parts(rig.dir.path()).await).await.unwrap();
    let bytes = content(1000);
    rig.vault.begin_upload(SUBJECT, Hash::of(&bytes), 1000).await.unwrap();
    other.erase_submission(SUBJECT).await.unwrap();
    rig.vault.existing_key(SUBJECT).await.unwrap();

    let appended = rig.vault.append(SUBJECT, Hash::of(&bytes), 0, body(&bytes)).await;
    assert!(matches!(appended, Err(UploadError::NotOpen)), "{appended:?}");
    assert!(rig.vault.begin_upload(SUBJECT, Hash::of(&bytes), 1000).await.is_err());
    assert!(rig.vault.put_many(SUBJECT, vec![(Hash::of(b"a"), "a".into())]).await.is_err());
    assert_eq!(rig.stored_parts().len(), 0);
    assert!(rig.vault.not_destroyed(&[SUBJECT]).await.unwrap().is_empty());
    rig.vault.forget_keys();
    assert!(matches!(rig.vault.existing_key(SUBJECT).await, Err(KeysError::Destroyed { .. })));
}

#[tokio::test]
async fn keys_and_files_made_while_another_process_erases_are_not_lost() {
    let rig = Rig::new().await;
    let other = Vault::open(parts(rig.dir.path()).await).await.unwrap();
    rig.upload(SUBJECT, b"first").await;
    let erasing = async {
        for _ in 0..5 {
            other.erase_files(SUBJECT, &[Hash::of(b"first")]).await.unwrap();
            other.rotate_keys().await.unwrap();
        }
    };
    let storing = async {
        for length in 1..20 {
            rig.upload(SUBJECT, &content(length)).await;
        }
        fill(&rig.vault, 2).await
    };
    let ((), keys) = tokio::join!(erasing, storing);
    let rig = rig.restart().await;
    require_survivors(&rig.vault, &keys).await;
    for length in 1..20 {
        assert_eq!(rig.read(SUBJECT, Hash::of(&content(length))).await, content(length));
    }
}

#[tokio::test]
async fn a_flat_keyring_is_read_unchanged_and_then_moves_into_the_tree() {
    let rig = flat().await;
    let keys = fill(&rig.vault, 2).await;
    let before = column(&rig, KEYS).await;
    let rig = rig.restart().await;
    require_survivors(&rig.vault, &keys).await;
    assert_eq!(column(&rig, KEYS).await, before);

    const FLAT: &str = "SELECT wrapped FROM submission_keys WHERE leaf IS NULL";
    // A damaged key stays behind, and keeps its epoch alive.
    execute(&rig, "UPDATE submission_keys SET wrapped = x'00' WHERE subject = zeroblob(16)".into())
        .await;
    rig.vault.convert_keys().await.unwrap();
    assert_eq!(column(&rig, FLAT).await, BTreeSet::from([vec![0]]));
    assert!(matches!(rig.vault.rotate_keys().await, Err(KeysError::Kek(_))));
    rig.vault.erase_submission(Uuid::nil()).await.unwrap();
    assert_eq!(rig.vault.rotate_keys().await.unwrap(), Epoch(2));
    let rig = rig.restart().await;
    require_survivors(&rig.vault, &keys).await;
}

#[tokio::test]
async fn the_root_moves_to_other_key_encryption_keys() {
    let rig = flat().await;
    let keys = fill(&rig.vault, 1).await;
    let dir = rig.dir.path();
    let kek = |name: &str| Arc::new(FileKek::open(&dir.join(name), Arc::new(OsEntropy)).unwrap());
    let (parts, to, third) = (parts(dir).await, kek("to"), kek("third"));
    for _ in 0..2 {
        move_root(&*parts.keyring, &*parts.kek, &*to).await.unwrap();
    }
    assert_eq!(to.epochs().await.unwrap(), [Epoch(1)]);
    assert!(move_root(&*parts.keyring, &*parts.kek, &*third).await.is_err());
    assert!(Vault::open(parts.clone()).await.is_err());
    require_survivors(&Vault::open(VaultParts { kek: to, ..parts }).await.unwrap(), &keys).await;
}
