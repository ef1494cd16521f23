//! Holds: what one is on, nobody destroys.

use attestry::{service::ServiceError, store::ledger::Role};
use attestry_proof::payload::{fields::KeyId, hold::HoldScope};
use serde_json::json;
use uuid::Uuid;

use super::{Scene, routing::page};
use crate::api::{
    replacement::replace,
    support::{Member, Refusal, Step, Work, approval, hold, hold_on, hold_release, new_id, random},
};

/// A new id for a hold: those of version 4 are for submissions.
pub fn matter_id() -> Uuid {
    uuid::Builder::from_custom_bytes(random()).into_uuid()
}

const CASE_STEP: Refusal = (409, "case-step", "Step not possible");
const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");
const ERASED: Refusal = (410, "erased", "Submission erased");

#[tokio::test]
async fn what_is_held_is_not_destroyed_until_the_hold_is_released() {
    let scene = Scene::new().await;
    let (server, first) = (&scene.server, &scene.first);
    for scope in ["submission", "contractor", "program"] {
        let work = Work::attested(server, &scene.owner).await;
        let case = scene.withdrawn(&work).await;
        scene.upheld(case).await;
        scene.approved(case).await;
        let id = matter_id();
        let on = match scope {
            "submission" => hold_on(&[work.id]),
            "contractor" => HoldScope::Contractor(KeyId(scene.owner.thumbprint())),
            _ => HoldScope::Program,
        };
        server.send(&hold(server, first, id, on), first).await.status(201);
        let destroy = Step::new("remediating", "erasure-approved");
        server.try_step(first, case, &destroy).await.refused(CASE_STEP);
        let (path, warning) = (format!("/cases/{case}"), "The content is under legal hold.");
        assert!(page(server, first, &path).await.contains(warning), "{scope}");
        server.send(&hold_release(server, first, id), first).await.status(201);
        assert!(!page(server, first, &path).await.contains(warning), "{scope}");
        server.step(first, case, &destroy).await;
        scene.reaches(case, "closed").await;
    }
}

#[tokio::test]
async fn a_hold_covers_what_comes_later() {
    let scene = Scene::new().await;
    let (server, first) = (&scene.server, &scene.first);
    let id = matter_id();
    let on = HoldScope::Contractor(KeyId(scene.owner.thumbprint()));
    server.send(&hold(server, first, id, on), first).await.status(201);
    let work = Work::attested(server, &scene.owner).await;
    let case = scene.withdrawn(&work).await;
    scene.upheld(case).await;
    scene.approved(case).await;
    let destroy = Step::new("remediating", "erasure-approved");
    server.try_step(first, case, &destroy).await.refused(CASE_STEP);
    let shown = server.get("/api/v1/holds").by(first).send().await.status(200).json();
    assert_eq!(shown[0]["id"], json!(id), "{shown}");
    assert_eq!(shown[0]["released_index"], json!(null));
}

#[tokio::test]
async fn what_is_held_or_locked_is_not_told_to_whoever_corrects_it() {
    let scene = Scene::new().await;
    let (server, first) = (&scene.server, &scene.first);
    let work = Work::attested(server, &scene.owner).await;
    let said = async |by: &Member| {
        let key = server.service.key(by.thumbprint()).await.unwrap();
        server.service.said_before(&key, work.id).await
    };
    let before = said(&scene.owner).await.unwrap();
    assert_eq!((before.said.len(), before.sides.len()), (7, 2), "{before:?}");
    let officer = said(first).await;
    assert!(matches!(officer, Err(ServiceError::Forbidden(_))), "{officer:?}");

    let id = matter_id();
    server.send(&hold(server, first, id, hold_on(&[work.id])), first).await.status(201);
    let held = said(&scene.owner).await.unwrap();
    assert!(held.said.is_empty() && held.sides.is_empty(), "{held:?}");
    server.send(&hold_release(server, first, id), first).await.status(201);

    let received = json!({ "ground": "gdpr-erasure", "received": "A letter." });
    let opened = server.post("/api/v1/cases").json(&received).by(first).send().await;
    let case = opened.status(201).json()["case"].as_str().unwrap().parse().unwrap();
    scene.reaches(case, "acknowledged").await;
    let list = server.case_list(first, case, &[work.id.to_string()]).await;
    let step = Step::new("triaged", "content-identified").concerns(list);
    server.step(first, case, &step).await;
    server.step(first, case, &Step::new("quarantined", "content-locked")).await;
    let locked = said(&scene.owner).await;
    assert!(matches!(locked, Err(ServiceError::Locked { .. })), "{locked:?}");
}

#[tokio::test]
async fn two_holds_end_with_the_second() {
    let scene = Scene::new().await;
    let (server, first) = (&scene.server, &scene.first);
    let work = Work::attested(server, &scene.owner).await;
    let case = scene.withdrawn(&work).await;
    scene.upheld(case).await;
    scene.approved(case).await;
    let ids = [matter_id(), matter_id()];
    for id in ids {
        server.send(&hold(server, first, id, hold_on(&[work.id])), first).await.status(201);
    }
    let destroy = Step::new("remediating", "erasure-approved");
    for id in ids {
        server.try_step(first, case, &destroy).await.refused(CASE_STEP);
        server.send(&hold_release(server, first, id), first).await.status(201);
    }
    server.step(first, case, &destroy).await;
    scene.reaches(case, "closed").await;
    // A hold that comes too late says so, and does not seem to keep anything.
    let late = hold(server, first, matter_id(), hold_on(&[work.id]));
    server.send(&late, first).await.refused(ERASED);
    crate::api::support::fsck(scene.server).await;
}

#[tokio::test]
async fn holds_are_for_officers_and_once_each() {
    let scene = Scene::new().await;
    let (server, first) = (&scene.server, &scene.first);
    let work = Work::attested(server, &scene.owner).await;
    let id = matter_id();
    let by_owner = hold(server, &scene.owner, id, hold_on(&[work.id]));
    let answer = server.send(&by_owner, &scene.owner).await;
    assert!([403, 422].contains(&answer.status.as_u16()), "{}", answer.status);
    server.send(&hold(server, first, id, hold_on(&[work.id])), first).await.status(201);
    let again = hold(server, first, id, hold_on(&[work.id]));
    assert_eq!(server.send(&again, first).await.status.as_u16(), 400);
    let unknown = hold(server, first, matter_id(), hold_on(&[new_id()]));
    assert_eq!(server.send(&unknown, first).await.status.as_u16(), 404);
    let seen = server.get("/api/v1/holds").by(&scene.owner).send().await.status(200).json();
    assert_eq!(seen, json!([]), "no hold names the owner");
    server.send(&hold_release(server, first, id), first).await.status(201);
    let twice = server.send(&hold_release(server, first, id), first).await;
    assert_eq!(twice.status.as_u16(), 400);
    // Only officers read what is held, not even whoever submitted it.
    server.send(&hold(server, first, matter_id(), HoldScope::Program), first).await.status(201);
    let path = format!("/api/v1/submissions/{}/files/{}", work.id, work.file());
    let problem = server.get(path.clone()).by(&scene.owner).send().await.refused(FORBIDDEN);
    assert_eq!(problem["policy"]["rules"], json!(["held-content"]), "{problem}");
    server.get(format!("{path}?purpose=legal")).by(first).send().await.status(200);
}

#[tokio::test]
async fn a_hold_on_a_key_that_was_rotated_is_on_the_one_that_took_over() {
    let scene = Scene::new().await;
    let (server, first) = (&scene.server, &scene.first);
    let work = Work::attested(server, &scene.owner).await;
    let now = crate::api::rotation::rotate(server, &scene.owner).await;
    let id = matter_id();
    let on = HoldScope::Contractor(KeyId(scene.owner.thumbprint()));
    server.send(&hold(server, first, id, on), first).await.status(201);
    let scene = Scene { owner: now, ..scene };
    let case = scene.withdrawn(&work).await;
    scene.upheld(case).await;
    scene.approved(case).await;
    let destroy = Step::new("remediating", "erasure-approved");
    scene.server.try_step(&scene.first, case, &destroy).await.refused(CASE_STEP);
    let release = hold_release(&scene.server, &scene.first, id);
    scene.server.send(&release, &scene.first).await.status(201);
    scene.server.step(&scene.first, case, &destroy).await;
    scene.reaches(case, "closed").await;
    crate::api::support::fsck(scene.server).await;
}

#[tokio::test]
async fn a_hold_stays_on_whoever_lost_their_key() {
    let scene = Scene::new().await;
    let (server, first) = (&scene.server, &scene.first);
    let admin = server.person(&["admin"], "dan@example.org").await;
    let mut keys = vec![scene.owner.thumbprint()];
    let mut works = vec![Work::attested(server, &scene.owner).await];
    let mut owner = None;
    for _ in 0..2 {
        let (lost, new) = (owner.as_ref().unwrap_or(&scene.owner), Member::new());
        for (officer, capacity) in [(first, Role::Legal), (&admin, Role::Admin)] {
            let word = approval(server, (officer, capacity), lost, &new);
            server.send(&word, officer).await.status(201);
        }
        replace(server, lost, &new, &new).await.status(201);
        works.push(Work::attested(server, &new).await);
        keys.push(new.thumbprint());
        owner = Some(new);
    }
    for key in keys {
        let id = matter_id();
        let on = HoldScope::Contractor(KeyId(key));
        server.send(&hold(server, first, id, on), first).await.status(201);
        for work in &works {
            let record = server.service.ledger().submission(work.id).await.unwrap().unwrap();
            assert!(record.held, "{key}");
        }
        server.send(&hold_release(server, first, id), first).await.status(201);
        let record = server.service.ledger().submission(works[0].id).await.unwrap().unwrap();
        assert!(!record.held);
    }
    crate::api::support::fsck(scene.server).await;
}
