//! Erasing what does not want to be erased: one object in the way, or a crash in the middle.

use std::{
    ffi::OsStr,
    fs,
    os::unix::ffi::OsStrExt as _,
    path::{Path, PathBuf},
};

use attestry::config::Storage;
use attestry_proof::hash::Hash;
use bytes::Bytes;
use futures_util::stream;

use super::{
    Scene,
    erasure::{Needles, Storehouse, copy_tree, open, planted, put_back, require_all},
};
use crate::api::support::{Refusal, Step, Work, findings, stopped};

const FILE_ERASED: Refusal = (409, "file-erased", "File was erased");

/// Puts something into a directory of the object store that the store cannot list, so that what is in
/// there cannot be deleted; answers with what it was.
fn obstruct(directory: &Path) -> PathBuf {
    let path = directory.join(OsStr::from_bytes(b"\xff"));
    fs::write(&path, b"in the way").unwrap();
    path
}

/// Plants work, and obstructs an object of it.
async fn stuck(scene: &Scene) -> (Work, Needles, PathBuf) {
    let storehouse = Storehouse::of(&scene.server);
    let before = storehouse.objects();
    let (work, needles) = planted(scene).await;
    let object = storehouse.objects().into_keys().find(|path| !before.contains_key(path)).unwrap();
    (work, needles, obstruct(object.parent().unwrap()))
}

/// A machine can be lost in this state, and its restore must not refuse the replica.
#[tokio::test]
async fn an_erasure_that_has_destroyed_only_the_keys_is_no_damage() {
    crate::api::support::stay_on_sqlite();
    let scene = Scene::new().await;
    let (server, storehouse) = (&scene.server, Storehouse::of(&scene.server));
    let (whole, ..) = stuck(&scene).await;
    let before = storehouse.objects();
    // Too large for a pack, so each has an object of its own to obstruct.
    let [listed, replaced] = [0, 1].map(|byte| vec![byte; 3 << 19]);
    let partial = Work::attested(server, &scene.owner).await;
    let (file, path) = (Hash::of(&listed), format!("/api/v1/submissions/{}/files", partial.id));
    server.put(format!("{path}/{file}")).body(listed).by(&scene.owner).send().await.status(201);
    let portal = crate::api::portal::Portal::new(server, "portal", &["create"]).await;
    let draft = portal.prepare_with("job", "owner@example.org", replaced.clone()).await;
    for object in storehouse.objects().into_keys().filter(|path| !before.contains_key(path)) {
        obstruct(object.parent().unwrap());
    }
    let vault = server.service.vault();

    scene.objected_to(&[whole.id.to_string(), format!("{} {file}", partial.id)]).await;
    // The same as when a portal replaces the file: no order records this deletion.
    let draft = server.service.full_ledger().portal().portal_draft(draft).await.unwrap().unwrap();
    vault.erase_files(draft.vault_id, &[Hash::of(&replaced)]).await.unwrap_err();
    let are_keys_gone = async || {
        let is_file_gone = vault.hash_file(partial.id, file).await.is_err();
        (is_file_gone && vault.existing_key(whole.id).await.is_err()).then_some(())
    };
    scene.until("the keys are destroyed", are_keys_gone).await;
    vault.finish_deletions().await.unwrap_err();

    let directory = stopped(scene.server).await;
    let storage = Storage::new(directory.path().join("data"), None);
    let mut found = findings(&storage).await;
    // The obstacles themselves cannot be listed.
    found.retain(|finding| !finding.starts_with("objects"));
    assert_eq!(found, [""; 0]);
}

#[tokio::test]
async fn the_sweep_finishes_a_deletion_that_no_order_asks_for() {
    crate::api::support::stay_on_sqlite();
    let scene = Scene::new().await;
    let (server, storehouse) = (&scene.server, Storehouse::of(&scene.server));
    let (before, bytes) = (storehouse.objects(), vec![1; 3 << 19]);
    let portal = crate::api::portal::Portal::new(server, "portal", &["create"]).await;
    let draft = portal.prepare_with("job", "owner@example.org", bytes.clone()).await;
    let draft = server.service.full_ledger().portal().portal_draft(draft).await.unwrap().unwrap();
    let (vault, file) = (server.service.vault(), Hash::of(&bytes));
    let object = vault.file_record(draft.vault_id, file).await.unwrap().unwrap().object.to_string();
    let mut added = storehouse.objects().into_keys().filter(|path| !before.contains_key(path));
    let part = added
        .find(|path| path.to_string_lossy().replace('-', "").contains(&object.replace('-', "")))
        .unwrap();
    let obstacle = obstruct(part.parent().unwrap());
    vault.erase_files(draft.vault_id, &[file]).await.unwrap_err();
    assert!(part.exists());

    fs::remove_file(obstacle).unwrap();
    server.service.sweep().await.unwrap();
    assert!(!part.exists());
    assert!(!vault.content_of(draft.vault_id).await.unwrap().0.contains(&file));
}

#[tokio::test]
async fn one_object_that_cannot_be_deleted_keeps_no_other_order_waiting() {
    crate::api::support::stay_on_sqlite();
    let scene = Scene::new().await;
    let (server, first) = (&scene.server, &scene.first);
    let (work, needles_of_stuck, obstacle) = stuck(&scene).await;
    let (other, needles) = planted(&scene).await;
    let (older, newer) = (scene.withdrawn(&work).await, scene.withdrawn(&other).await);
    for case in [older, newer] {
        scene.upheld(case).await;
        scene.approved(case).await;
        server.step(first, case, &Step::new("remediating", "erasure-approved")).await;
    }
    scene.reaches(newer, "closed").await;
    let storehouse = Storehouse::of(server);
    assert_eq!(storehouse.found(&needles), [""; 0]);
    assert_eq!(scene.state(older).await, "remediating");
    // What is left of it nobody opens.
    let gone = server.service.vault().existing_key(work.id).await.err().unwrap().to_string();
    assert!(gone.contains("destroyed"), "{gone}");
    let path = format!("/api/v1/submissions/{}/files/{}?purpose=legal", work.id, work.file());
    server.get(path).by(first).send().await.status(403);

    // It is tried again by itself, and at the next start.
    fs::remove_file(obstacle).unwrap();
    let in_between = tempfile::tempdir().unwrap();
    copy_tree(&storehouse.data, in_between.path());
    let directory = stopped(scene.server).await;
    let storage = Storage::new(directory.path().join("data"), None);
    let application = open(&storage).await.unwrap();
    let service = application.service();
    for _ in 0..100 {
        service.catch_up().await.unwrap();
    }
    let record = service.ledger().submission(work.id).await.unwrap().unwrap();
    assert!(record.erased, "{record:?}");
    application.close().await;
    a_copy_from_within_an_erasure_is_erased(in_between.path(), &storage, &needles_of_stuck).await;
}

/// The copy was made between order and completion: its keyring had destroyed the key already, and its
/// vault still had the objects, of which the ledger of today knows nothing.
async fn a_copy_from_within_an_erasure_is_erased(
    copy: &Path,
    storage: &Storage,
    needles: &Needles,
) {
    let restored = Storehouse { data: storage.data.clone() };
    assert_eq!(restored.found(needles), [""; 0]);
    put_back(copy, &storage.data);
    assert!(!restored.found(needles).is_empty(), "the copy has nothing of it");
    open(storage).await.unwrap().close().await;
    assert_eq!(restored.found(needles), [""; 0]);
}

#[tokio::test]
async fn a_restored_copy_is_erased_to_the_end_also_after_a_crash_within_it() {
    crate::api::support::stay_on_sqlite();
    let scene = Scene::new().await;
    let (work, needles) = planted(&scene).await;
    let (kept, _) = planted(&scene).await;
    let case = scene.withdrawn(&work).await;
    let storehouse = Storehouse::of(&scene.server);
    let backup = tempfile::tempdir().unwrap();
    copy_tree(&storehouse.data, backup.path());
    scene.erased(case).await;
    let directory = stopped(scene.server).await;
    let data = directory.path().join("data");
    let storage = Storage::new(data.clone(), None);
    // The ledger of today has no record of the objects.
    put_back(backup.path(), &data);
    let restored = Storehouse { data: data.clone() };
    let back = restored.found(&needles);
    assert!(back.iter().any(|it| it.contains("vault")), "{back:?}");

    // The keys are destroyed, and then something fails.
    fs::create_dir_all(data.join("vault/objects/in-the-way")).unwrap();
    let obstacle = obstruct(&data.join("vault/objects/in-the-way"));
    let failed = open(&storage).await.err().unwrap().to_string();
    assert!(failed.contains("in-the-way"), "{failed}");
    let left = restored.found(&needles);
    assert!(!left.is_empty(), "the crash came in the middle");
    fs::remove_file(obstacle).unwrap();
    let application = open(&storage).await.unwrap();
    application.service().vault().existing_key(kept.id).await.unwrap();
    application.close().await;
    assert_eq!(restored.found(&needles), [""; 0]);
}

/// The same scan as after an erasure, where everything was done for one but the erasing.
#[tokio::test]
async fn an_order_that_the_journal_does_not_take_destroys_nothing() {
    crate::api::support::stay_on_sqlite();
    let scene = Scene::new().await;
    let (server, first) = (&scene.server, &scene.first);
    let (work, needles) = planted(&scene).await;
    let case = scene.withdrawn(&work).await;
    scene.upheld(case).await;
    scene.approved(case).await;
    let storage = Storage::new(server.directory.path().join("data"), None);
    fs::create_dir(storage.guard.join("erased")).unwrap();
    server.step(first, case, &Step::new("remediating", "erasure-approved")).await;
    scene
        .until("ordered", async || {
            let shown = server.case(first, case).await;
            (shown["ordered"] == 1).then_some(())
        })
        .await;
    server.service.erase_due().await.unwrap_err();
    assert_eq!(scene.state(case).await, "remediating");
    require_all(&Storehouse::of(server), &needles);
    let path = format!("/api/v1/submissions/{}/files/{}?purpose=legal", work.id, work.file());
    server.get(path).by(first).send().await.status(403);

    fs::remove_dir(storage.guard.join("erased")).unwrap();
    let directory = stopped(scene.server).await;
    let application = open(&storage).await.unwrap();
    application.service().catch_up().await.unwrap();
    application.close().await;
    assert_eq!(Storehouse { data: directory.path().join("data") }.found(&needles), [""; 0]);
}

#[tokio::test]
async fn a_file_that_is_still_arriving_does_not_outlive_its_erasure() {
    let scene = Scene::new().await;
    let (server, vault) = (&scene.server, scene.server.service.vault());
    let work = Work::attested(server, &scene.owner).await;
    let content = vec![7; 2_000];
    let file = Hash::of(&content);
    let pieces =
        |bytes: &[u8]| stream::iter([Ok::<_, std::io::Error>(Bytes::copy_from_slice(bytes))]);
    vault.begin_upload(work.id, file, content.len() as u64).await.unwrap();
    vault.append(work.id, file, 0, pieces(&content[..1_000])).await.unwrap();
    let lines = [format!("{} {file}", work.id)];
    let case = scene.objected_to(&lines).await;
    let closed = scene.reaches(case, "closed").await;
    assert_eq!(closed["erased"], 1, "what is not there yet is ordered too: {closed}");
    let late = vault.append(work.id, file, 1_000, pieces(&content[1_000..])).await;
    assert!(late.is_err(), "the upload is gone");
    let path = format!("/api/v1/submissions/{}/files/{file}", work.id);
    server.put(path).body(content).by(&scene.owner).send().await.refused(FILE_ERASED);
    assert!(vault.stored(work.id, &[file]).await.unwrap().is_empty());
}

#[tokio::test]
async fn a_list_names_no_more_files_of_one_submission_than_an_order_can() {
    let scene = Scene::new().await;
    let (server, first) = (&scene.server, &scene.first);
    let work = Work::attested(server, &scene.owner).await;
    let case = scene.withdrawn(&work).await;
    let line = |number: u32| format!("{} {}", work.id, Hash::of(&number.to_be_bytes()));
    let lines: Vec<String> = (0..501).map(line).collect();
    // A list that is short enough gets as far as the check of its files.
    for (count, cause) in [(500, "has no file with this hash"), (501, "per line")] {
        let mut lines = lines[..count].to_vec();
        lines.sort_unstable();
        let text: String = lines.iter().map(|line| format!("{line}\n")).collect();
        let call = server.put(format!("/api/v1/cases/{case}/list"));
        let sent = call.header("content-type", "text/plain").body(text).by(first).send().await;
        assert!(sent.status(422).json()["detail"].as_str().unwrap().contains(cause));
    }
}
