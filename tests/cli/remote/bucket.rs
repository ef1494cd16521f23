//! The vault's store and the guard against MinIO, with versioning on.

use attestry_log::guard::Guard as _;
use attestry_platform::clock::{Clock as _, SystemClock};
use attestry_proof::{hash::Hash, size::TreeSize};
use attestry_remote::{Bucket, S3Settings};
use attestry_store::ledger::Head;
use chrono::TimeDelta;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use object_store::{MultipartUpload, ObjectStore, ObjectStoreExt as _, path::Path};

use crate::cli::s3::S3;

const MIB: usize = 1 << 20;

fn bucket(server: &S3, url: &str) -> Bucket {
    let variables = server.variables();
    let variable =
        |name: &str| variables.iter().find(|(it, _)| *it == name).map(|(_, it)| it.clone());
    Bucket::new("--vault", url, &S3Settings::from_variables(&variable, false).unwrap()).unwrap()
}

async fn upload(store: &dyn ObjectStore, name: &str, content: &[u8]) -> Box<dyn MultipartUpload> {
    let mut upload = store.put_multipart(&Path::from(name)).await.unwrap();
    for piece in content.chunks(MIB + 99) {
        upload.put_part(piece.to_vec().into()).await.unwrap();
    }
    upload
}

/// As the vault deletes an object.
async fn delete(store: &dyn ObjectStore, object: &str) -> object_store::Result<()> {
    for part in store.list(Some(&Path::from(object))).try_collect::<Vec<_>>().await? {
        store.delete(&part.location).await?;
    }
    Ok(())
}

#[tokio::test]
#[ignore = "needs MinIO"]
async fn deleting_leaves_no_version_marker_or_upload() {
    let server = S3::start();
    server.create_bucket("files");
    let (vault, neighbor) =
        (bucket(&server, "s3://files/vault"), bucket(&server, "s3://files/vault2"));
    let (store, content) = (vault.objects(), b"seven b".repeat(MIB));
    upload(&*store, "objects/a/1", &content).await.complete().await.unwrap();
    let (path, range) = (Path::from("objects/a/1"), 5 * MIB - 9..5 * MIB + 9);
    let read = store.get_range(&path, range.start as u64..range.end as u64).await.unwrap();
    assert_eq!(read, content[range]);
    store.put(&path, "again".into()).await.unwrap();
    // Someone else's deletion hides a part behind a marker, and a node dies during an upload.
    store.put(&Path::from("objects/a/2"), "hidden".into()).await.unwrap();
    server.require("DELETE", "/files/vault/objects/a/2", &[]);
    upload(&*store, "objects/a/3", &content).await;
    let mut running = upload(&*store, "objects/ab/1", &content).await;
    assert_eq!((server.versions("files").len(), server.uploads("files").len()), (4, 2));

    delete(&*store, "objects/a").await.unwrap();
    assert_eq!(server.versions("files"), [""; 0]);
    assert_eq!(server.uploads("files"), ["vault/objects/ab/1"]);
    assert_eq!(
        vault.abort_uploads_before(SystemClock.now() - TimeDelta::hours(1)).await.unwrap(),
        0
    );
    running.complete().await.unwrap();

    upload(&*store, "objects/b/1", &content).await;
    upload(&*neighbor.objects(), "objects/b/1", &content).await;
    assert_eq!(
        vault.abort_uploads_before(SystemClock.now() + TimeDelta::hours(1)).await.unwrap(),
        1
    );
    assert_eq!(server.uploads("files"), ["vault2/objects/b/1"]);
}

#[tokio::test]
#[ignore = "needs MinIO"]
async fn listings_go_beyond_their_first_page() {
    const PARTS: usize = 1003;
    let server = S3::start();
    server.create_bucket("files");
    let store = bucket(&server, "s3://files").objects();
    let put = async |part: usize| {
        store.put(&Path::from(format!("objects/a/{part:04}")), "x".into()).await
    };
    stream::iter(0..PARTS).map(put).buffer_unordered(8).try_collect::<Vec<_>>().await.unwrap();
    server.require("DELETE", "/files/objects/a/1002", &[]);
    let count = async |prefix: Option<Path>| {
        store.list(prefix.as_ref()).try_collect::<Vec<_>>().await.unwrap().len()
    };
    assert_eq!(count(None).await, PARTS - 1);
    assert_eq!(count(Some(Path::from("objects/a"))).await, PARTS);
}

#[tokio::test]
#[ignore = "needs MinIO"]
async fn a_bucket_that_keeps_versions_fails_the_deletion() {
    let server = S3::start();
    server.require("PUT", "/plain", &[]);
    bucket(&server, "s3://plain/vault").check_deletion().await.unwrap();
    assert_eq!(server.versions("plain"), [""; 0]);

    let retention = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>\
        <Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>";
    server.require("PUT", "/locked", &["-H", "x-amz-bucket-object-lock-enabled: true"]);
    server.require("PUT", "/locked?object-lock=", &["--data", retention]);
    let locked = bucket(&server, "s3://locked/vault");
    let said = locked.check_deletion().await.unwrap_err().to_string();
    assert!(said.contains("Object Lock"), "{said}");
    locked.objects().put(&Path::from("objects/a/1"), "kept".into()).await.unwrap();
    assert!(delete(&*locked.objects(), "objects/a").await.is_err());
}

#[tokio::test]
#[ignore = "needs MinIO"]
async fn of_nodes_that_race_one_advances_the_guard() {
    let server = S3::start();
    server.create_bucket("guard");
    let place = bucket(&server, "s3://guard/log");
    place.check_conditions().await.unwrap();
    let nodes = [0_u8, 1, 2].map(|node| (node, place.guard("example.org/log").unwrap()));
    let mut from = None;
    for size in 1..=10 {
        let won: Vec<Head> = std::thread::scope(|scope| {
            let racers = nodes.each_ref().map(|(node, guard)| {
                let to = Head { size: TreeSize(size), root: Hash::of(&[*node]) };
                scope.spawn(move || {
                    guard.journal().append_safeguards(&[vec![*node]]).unwrap();
                    guard.advance(from, to).unwrap().then_some(to)
                })
            });
            racers.into_iter().filter_map(|racer| racer.join().unwrap()).collect()
        });
        from = nodes[0].1.read().unwrap();
        assert_eq!(won, [from.unwrap()]);
    }
    assert_eq!(nodes[1].1.journal().safeguards().unwrap().len(), 30);
}
