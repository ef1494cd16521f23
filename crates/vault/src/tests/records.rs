//! What the ledger's rows say about files, and the conversion of rows from earlier releases.

use std::sync::Arc;

use attestry_proof::{hash::Hash, manifest::Role};
use attestry_store::{
    confidential::{ColumnCipher as _, Converted},
    files::{ObjectId, PackedFile, Part},
    ledger::{Ledger as _, ManifestRecord},
    sqlite::ledger::SqliteLedger,
};
use uuid::Uuid;

use super::{OTHER, Rig, SUBJECT, body, content};
use crate::{UploadState, keys::ObjectKey, stream::PartPlace};

async fn ledger(rig: &Rig) -> SqliteLedger {
    SqliteLedger::open(&rig.dir.path().join("ledger.db")).await.unwrap()
}

async fn numbers(ledger: &SqliteLedger, sql: &'static str) -> Vec<i64> {
    sqlx::query_scalar(sql).fetch_all(ledger.readers()).await.unwrap()
}

/// Stores the first `received` bytes of a file as an earlier release did; `packed` makes its part a pack.
async fn store_plainly(rig: &Rig, bytes: &[u8], received: usize, packed: bool) -> Hash {
    let (vault, sha256, size) = (&rig.vault, Hash::of(bytes), bytes.len() as u64);
    let object = ObjectId(Uuid::from_u128(u128::from(size)));
    let key = ObjectKey::random(vault.entropy());
    vault.submission_key(SUBJECT).await.unwrap();
    vault.add_object_keys(SUBJECT, &[(object, key.clone())]).await.unwrap();
    let part = u32::from(!packed);
    let place = PartPlace { subject: SUBJECT, object, part, start: 0, sha256 };
    let mut writer = vault.objects().write_part(&key, vault.entropy(), place).await.unwrap();
    writer.write(&bytes[..received]).await.unwrap();
    let length = writer.finish().await.unwrap();
    if packed {
        // As if another file came before it.
        let path = rig.dir.path().join(format!("vault/objects/{object}/0"));
        std::fs::write(&path, [vec![0; 777], std::fs::read(&path).unwrap()].concat()).unwrap();
        let row = PackedFile { sha256, size, object, offset: 777 };
        vault.files().add_packed(SUBJECT, object, &[row]).await.unwrap();
        return sha256;
    }
    vault.files().begin_upload(SUBJECT, sha256, size, object).await.unwrap();
    vault.files().reserve_part(object).await.unwrap();
    vault.files().record_part(object, Part { number: 1, start: 0, length }).await.unwrap();
    sha256
}

#[tokio::test]
async fn records_count_padded_bytes_and_have_no_digest() {
    let rig = Rig::new().await;
    let (large, small) = (content(70_001), content(1000));
    let digests = [rig.upload(SUBJECT, &large).await, Hash::of(&small)];
    rig.vault.put_many(SUBJECT, vec![(digests[1], small.into())]).await.unwrap();
    rig.upload(OTHER, &large).await;
    assert_eq!(rig.vault.stored_bytes().await.unwrap(), 2 * 71_680 + 1024);
    let names = rig.vault.files().digests_of(SUBJECT).await.unwrap();
    let others = rig.vault.files().digests_of(OTHER).await.unwrap();
    assert!(names.iter().all(|name| !digests.contains(name) && !others.contains(name)));
    let mut sorted = digests.to_vec();
    sorted.sort_unstable();
    assert_eq!(rig.vault.content_of(SUBJECT).await.unwrap(), (sorted, 2));
    assert_eq!(rig.vault.file_record(SUBJECT, digests[0]).await.unwrap().unwrap().size, 70_001);
}

#[tokio::test]
async fn old_records_are_read_before_during_and_after_their_conversion() {
    let rig = Rig::new().await;
    let [stored, packed, arrived, arriving] = [70_001, 1000, 3001, 5001].map(content);
    let sha256 = store_plainly(&rig, &stored, stored.len(), false).await;
    rig.vault.complete_upload(SUBJECT, sha256).await.unwrap();
    store_plainly(&rig, &packed, packed.len(), true).await;
    store_plainly(&rig, &arrived, arrived.len(), false).await;
    store_plainly(&rig, &arriving, 2000, false).await;
    let ledger = ledger(&rig).await;
    let (commitment, role) = (Hash([1; 32]), Role::Deliverable);
    let manifest = ManifestRecord {
        submission: SUBJECT,
        commitment,
        role,
        files: 1,
        bytes: 70_001,
        openings: commitment,
    };
    ledger.record_manifest(&manifest).await.unwrap();
    let pending = sqlx::query("INSERT INTO unconverted SELECT DISTINCT subject FROM files");
    pending.execute(ledger.writer()).await.unwrap();
    let store: &dyn attestry_store::confidential::Confidential = &ledger;
    store.use_cipher(Arc::new(rig.vault.clone()));

    let require_readable = async || {
        for bytes in [&stored, &packed] {
            assert_eq!(rig.read(SUBJECT, Hash::of(bytes)).await, *bytes);
        }
        assert_eq!(ledger.manifests_of(SUBJECT).await.unwrap(), [manifest]);
    };
    require_readable().await;
    let page = store.unconverted(10).await.unwrap();
    // A crash between the keys and the records.
    rig.vault.convert_files(&page).await.unwrap();
    require_readable().await;
    let files = rig.vault.convert_files(&page).await.unwrap().remove(0);
    let converted = [Converted { id: SUBJECT, files, aliases: Vec::new(), profile: None }];
    for _ in 0..2 {
        store.convert(&converted).await.unwrap();
        require_readable().await;
    }
    assert!(store.unconverted(10).await.unwrap().is_empty());
    assert!(!rig.vault.files().digests_of(SUBJECT).await.unwrap().contains(&sha256));
    assert_eq!(numbers(&ledger, "SELECT size FROM files ORDER BY size").await, [1024, 71_680]);
    assert_eq!(numbers(&ledger, "SELECT max(pack_offset) FROM files").await, [0]);
    let lengths = numbers(&ledger, "SELECT length FROM parts ORDER BY length").await;
    assert_eq!(lengths, [2000, 3072, 71_680]);
    assert_eq!(numbers(&ledger, "SELECT bytes >> 62 FROM manifests").await, [1]);

    let state = rig.vault.upload_state(SUBJECT, Hash::of(&arriving)).await.unwrap();
    assert_eq!(state, Some(UploadState::Open { size: 5001, offset: 2000 }));
    rig.vault.append(SUBJECT, Hash::of(&arriving), 2000, body(&arriving[2000..])).await.unwrap();
    for bytes in [&arrived, &arriving] {
        rig.vault.complete_upload(SUBJECT, Hash::of(bytes)).await.unwrap();
        assert_eq!(rig.read(SUBJECT, Hash::of(bytes)).await, *bytes);
    }
}

#[tokio::test]
async fn a_list_of_digests_opens_only_for_its_case() {
    let rig = Rig::new().await;
    let digests = vec![Hash([1; 32]), Hash([2; 32])];
    let sealed = rig.vault.seal_digests(SUBJECT, digests.clone()).await.unwrap();
    assert!(sealed.len() == 4 && sealed.iter().all(|it| !digests.contains(it)));
    assert_eq!(rig.vault.open_digests(SUBJECT, sealed.clone()).await.unwrap(), digests);
    assert_eq!(rig.vault.open_digests(SUBJECT, digests.clone()).await.unwrap(), digests);
    rig.vault.submission_key(OTHER).await.unwrap();
    assert!(rig.vault.open_digests(OTHER, sealed).await.is_err());
}
