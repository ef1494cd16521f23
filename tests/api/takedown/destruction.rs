//! Nothing is destroyed without authority, whichever ids callers choose.

use attestry::service::{drafts::ABANDONED_AFTER_S, sealing::record_id};
use attestry_proof::hash::Hash;
use uuid::Uuid;

use super::{Scene, matter_id};
use crate::api::{
    clock::{self, DAY},
    support::{Work, fsck, hold, hold_on},
};

/// The id under which the keyring has a submission's files key.
pub fn files_key_id(submission: Uuid) -> Uuid {
    let digest = Hash::of_parts(&[b"attestry/files-key/v1", submission.as_bytes()]);
    Uuid::from_slice(&digest.0[..16]).unwrap()
}

/// Work whose files key has an id that a submission may have: 15 in 16 do.
async fn victim(scene: &Scene) -> Work {
    loop {
        let work = Work::attested(&scene.server, &scene.owner).await;
        if files_key_id(work.id).get_version_num() != 8 {
            return work;
        }
    }
}

async fn read(scene: &Scene, work: &Work) -> Hash {
    let file = scene.server.service.vault().open_file(work.id, work.file(), None).await.unwrap();
    Hash::of(&file.into_bytes().await.unwrap())
}

#[tokio::test]
async fn an_abandoned_draft_under_a_derived_id_destroys_nothing_of_another_contractor() {
    let scene = Scene::on(clock::start().await).await;
    let (server, work) = (&scene.server, victim(&scene).await);
    let placed = hold(server, &scene.first, matter_id(), hold_on(&[work.id]));
    server.send(&placed, &scene.first).await.status(201);
    let other = server.person(&["contractor"], "other@example.org").await;
    let upload = async |id: Uuid| {
        let path = format!("/api/v1/submissions/{id}/files/{}", Hash::of(b"draft"));
        server.put(path).body(*b"draft").by(&other).send().await
    };
    upload(files_key_id(work.id)).await.status(201);
    upload(record_id(work.id)).await.status(400);

    clock::wait(server, ABANDONED_AFTER_S + DAY);
    assert_eq!(server.service.sweep().await.unwrap().drafts, 1);
    assert_eq!(read(&scene, &work).await, work.file());
    fsck(scene.server).await;
}

#[tokio::test]
async fn an_erasure_spares_the_submission_that_has_the_id_of_its_files_key() {
    let scene = Scene::new().await;
    let (server, work) = (&scene.server, victim(&scene).await);
    let other = server.person(&["contractor"], "other@example.org").await;
    let id = files_key_id(work.id);
    let path = format!("/api/v1/submissions/{id}/files/{}", Hash::of(b"kept"));
    server.put(&path).body(*b"kept").by(&other).send().await.status(201);
    server.send(&server.draft_about(&other, id), &other).await.status(201);

    scene.erased(scene.withdrawn(&work).await).await;
    assert_eq!(server.get(path).by(&other).send().await.status(200).body, b"kept");
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_hold_cannot_take_the_id_of_a_case_or_a_person() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let (work, kept) = (victim(&scene).await, victim(&scene).await);
    let case = scene.withdrawn(&work).await;
    let person = server.service.key(scene.owner.thumbprint()).await.unwrap().person.unwrap();
    for id in [case, person] {
        let placed = hold(server, &scene.first, id, hold_on(&[kept.id]));
        let refused = server.send(&placed, &scene.first).await.status(400).json();
        assert!(refused["detail"].as_str().unwrap().contains("in use"), "{refused}");
    }
}

#[tokio::test]
async fn extracted_text_is_erased_with_its_document() {
    let scene = Scene::new().await;
    let (server, owner) = (&scene.server, &scene.owner);
    let request: [(&str, &[u8]); 5] = [
        ("in/Brief.md", b"Draft a rota for the ward for four weeks."),
        ("prompt/request.txt", b"Please draft a rota for the ward for five weeks."),
        ("prompt/in/Brief (extracted from md).txt", b"Its text."),
        ("rubric/Brief.docx", b"Another document."),
        ("rubric/Brief (extracted from docx).txt", b"Other text."),
    ];
    let work = Work::under(
        crate::api::support::new_id(),
        server,
        owner,
        [&request, &[("memo.txt", b"A memo.")]],
    )
    .await
    .unwrap();
    work.attest(server, owner).await;
    let hashes = request.map(|(_, content)| Hash::of(content));
    let case = scene.objected_to(&[format!("{} {}", work.id, hashes[0])]).await;
    scene.reaches(case, "closed").await;
    let stored = server.service.vault().stored(work.id, &hashes).await.unwrap();
    assert_eq!(hashes.map(|it| stored.contains(&it)), [false, false, false, true, true]);
}
