//! What need not be kept any more: officers are asked, and nothing goes without two of them.

use attestry::service::drafts::ABANDONED_AFTER_S;
use attestry_proof::payload::{
    StatementKind,
    fields::{KeyId, SubmissionId},
    hold::{HeldByQuery, HoldScope},
};
use serde_json::{Value, json};
use uuid::Uuid;

use super::{Scene, holds::matter_id};
use crate::api::{
    clock::{self, DAY, wait},
    support::{Refusal, Server, Step, Work, fsck, hold, hold_on, hold_release},
};

const CASE_STEP: Refusal = (409, "case-step", "Step not possible");
const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");
const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");

/// A service that does nothing by itself.
async fn scene() -> Scene {
    Scene::on(clock::start().await).await
}

async fn after(server: &Server, days: i64) {
    wait(server, days * DAY);
    server.service.catch_up().await.unwrap();
}

/// Cases on the ground of retention that are not closed, with what each concerns, the newest first.
async fn asked(scene: &Scene) -> Vec<(Uuid, Vec<Uuid>)> {
    let mut asked = Vec::new();
    for case in scene.cases().await {
        let shown = scene.server.case(&scene.first, case).await;
        if shown["case"]["ground"] == "retention" && shown["case"]["state"] != "closed" {
            assert_eq!(shown["case"]["channel"], "retention");
            let lines = shown["concerned"].as_array().unwrap().iter();
            asked.push((case, lines.map(|it| it.as_str().unwrap().parse().unwrap()).collect()));
        }
    }
    asked
}

async fn coming(scene: &Scene) -> Value {
    let call = scene.server.get("/api/v1/programs/pilot/retention").by(&scene.first);
    call.send().await.status(200).json()
}

fn due(told: &Value) -> Vec<Value> {
    told["due"].as_array().unwrap().iter().map(|it| it["submission"].clone()).collect()
}

async fn upheld(scene: &Scene, case: Uuid) {
    scene.locked(case).await;
    let (server, first) = (&scene.server, &scene.first);
    server.step(first, case, &Step::new("reviewing", "review-begun")).await;
    let step = Step::new("upheld", "retention-over").because("Nobody needs it any more.");
    server.step(first, case, &step).await;
}

#[tokio::test]
async fn what_is_over_goes_through_two_officers_and_nothing_before() {
    let scene = scene().await;
    let (server, first) = (&scene.server, &scene.first);
    let old = Work::attested(server, &scene.owner).await;
    let renewed = Work::attested(server, &scene.owner).await;
    server.set_retention("pilot", Some(90)).await;
    after(server, 50).await;
    let young = Work::attested(server, &scene.owner).await;
    // Its time counts from what its owner said last.
    let again = renewed.statement(server, &scene.owner, StatementKind::Effort);
    server.send(&again, &scene.owner).await.status(201);
    assert!(due(&coming(&scene).await).is_empty());
    after(server, 20).await;
    let told = coming(&scene).await;
    assert_eq!((due(&told), &told["days"]), (vec![json!(old.id)], &json!(90)), "{told}");
    assert!(asked(&scene).await.is_empty(), "its time is not over");

    after(server, 21).await;
    let found = asked(&scene).await;
    assert_eq!(found.len(), 1);
    let (case, concerned) = &found[0];
    assert_eq!(concerned, &[old.id]);
    assert_eq!(coming(&scene).await["due"][0]["case"], json!(case));
    // Weeks pass: nobody is asked twice, and nothing goes by itself.
    for _ in 0..3 {
        after(server, 5).await;
    }
    assert_eq!(asked(&scene).await.len(), 1);
    assert_eq!(server.shown(first, old.id).await["state"], "quarantined");

    upheld(&scene, *case).await;
    let destroy = Step::new("remediating", "erasure-approved");
    server.try_step(first, *case, &destroy).await.refused(CASE_STEP);
    scene.approved(*case).await;
    server.step(first, *case, &destroy).await;
    server.service.catch_up().await.unwrap();
    assert_eq!(scene.state(*case).await, "closed");
    assert_eq!(server.shown(first, old.id).await["state"], "erased");
    for kept in [young, renewed] {
        assert_eq!(server.shown(first, kept.id).await["state"], "attested");
    }
    fsck(scene.server).await;
}

#[tokio::test]
async fn what_officers_keep_is_asked_about_again_after_as_long() {
    let scene = scene().await;
    let (server, first) = (&scene.server, &scene.first);
    let work = Work::attested(server, &scene.owner).await;
    server.set_retention("pilot", Some(40)).await;
    after(server, 41).await;
    let (case, _) = asked(&scene).await[0].clone();
    scene.locked(case).await;
    server.step(first, case, &Step::new("reviewing", "review-begun")).await;
    let keep = Step::new("rejected", "exception-applies").because("It is needed for a study.");
    server.step(first, case, &keep).await;
    server.step(first, case, &Step::new("restored", "content-returned")).await;
    server.step(first, case, &Step::new("closed", "parties-told")).await;
    after(server, 30).await;
    assert!(asked(&scene).await.is_empty());
    assert_eq!(due(&coming(&scene).await), [json!(work.id)]);
    after(server, 11).await;
    assert_eq!(asked(&scene).await.len(), 1);
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_program_sets_its_time_and_the_log_says_so() {
    let scene = scene().await;
    let (server, first) = (&scene.server, &scene.first);
    let path = "/api/v1/programs/pilot/retention";
    let set =
        async |by, days: Value| server.put(path).json(&json!({ "days": days })).by(by).send().await;
    set(first, json!(30)).await.refused(FORBIDDEN);
    set(&scene.owner, json!(30)).await.refused(FORBIDDEN);
    for wrong in [json!(0), json!(36_526)] {
        set(&server.admin, wrong).await.refused(MALFORMED);
    }
    let size = server.size();
    let admin = server.person(&["admin"], "admin@example.org").await;
    assert_eq!(set(&admin, json!(30)).await.status(200).json()["days"], 30);
    assert_eq!(server.size().0, size.0 + 2, "one for the key, one for the time");
    server.get(path).by(&scene.owner).send().await.refused(FORBIDDEN);
    let listed = server.get("/api/v1/programs").by(&scene.owner).send().await.status(200).json();
    assert_eq!(listed[0]["retention_days"], 30, "{listed}");
    let work = Work::attested(server, &scene.owner).await;
    assert_eq!(due(&coming(&scene).await), [json!(work.id)]);
    assert_eq!(set(&admin, Value::Null).await.status(200).json()["days"], Value::Null);
    after(server, 400).await;
    assert!(asked(&scene).await.is_empty() && due(&coming(&scene).await).is_empty());
    let terms = json!({ "name": "brief", "clearance_policy": "reviewed", "retention_days": 7 });
    let opened = server.post("/api/v1/programs").json(&terms).by(&server.admin).send().await;
    assert_eq!(opened.status(201).json()["retention_days"], 7);
    let terms = json!({ "name": "briefer", "clearance_policy": "reviewed", "retention_days": 0 });
    let call = server.post("/api/v1/programs").json(&terms).by(&server.admin);
    call.send().await.refused(MALFORMED);
    fsck(scene.server).await;
}

/// Each way in which a hold can cover a submission.
fn scopes(scene: &Scene, work: Uuid) -> [HoldScope; 4] {
    let found = vec![SubmissionId(work)];
    [
        hold_on(&[work]),
        HoldScope::Contractor(KeyId(scene.owner.thumbprint())),
        HoldScope::Program,
        HoldScope::Query(HeldByQuery { query: "Kestrel".parse().unwrap(), submissions: found }),
    ]
}

#[tokio::test]
async fn what_is_held_waits_until_the_hold_ends() {
    let scene = scene().await;
    let (server, first) = (&scene.server, &scene.first);
    let work = Work::attested(server, &scene.owner).await;
    server.set_retention("pilot", Some(10)).await;
    let mut last = None;
    for scope in scopes(&scene, work.id) {
        let id = matter_id();
        server.send(&hold(server, first, id, scope.clone()), first).await.status(201);
        if let Some(before) = last.replace(id) {
            server.send(&hold_release(server, first, before), first).await.status(201);
        }
        after(server, 20).await;
        assert!(asked(&scene).await.is_empty(), "{scope}");
        assert_eq!(coming(&scene).await["due"][0]["held"], true, "{scope}");
    }
    server.send(&hold_release(server, first, last.unwrap()), first).await.status(201);
    after(server, 1).await;
    let (case, _) = asked(&scene).await[0].clone();
    // A hold that comes while officers decide is in time until they order it.
    upheld(&scene, case).await;
    scene.approved(case).await;
    let destroy = Step::new("remediating", "erasure-approved");
    for scope in scopes(&scene, work.id) {
        let id = matter_id();
        server.send(&hold(server, first, id, scope.clone()), first).await.status(201);
        server.try_step(first, case, &destroy).await.refused(CASE_STEP);
        server.service.catch_up().await.unwrap();
        assert_ne!(server.shown(first, work.id).await["state"], "erased", "{scope}");
        server.send(&hold_release(server, first, id), first).await.status(201);
    }
    server.step(first, case, &destroy).await;
    server.service.catch_up().await.unwrap();
    assert_eq!(server.shown(first, work.id).await["state"], "erased");
}

#[tokio::test]
async fn nobody_drops_what_is_held_by_leaving_it_unfinished() {
    for whole in [false, true] {
        let scene = scene().await;
        let (server, first) = (&scene.server, &scene.first);
        let unfinished = Work::stored(server, &scene.owner).await;
        let id = matter_id();
        let scope = match whole {
            true => HoldScope::Program,
            false => HoldScope::Contractor(KeyId(scene.owner.thumbprint())),
        };
        server.send(&hold(server, first, id, scope), first).await.status(201);
        wait(server, ABANDONED_AFTER_S + DAY);
        assert_eq!(server.service.sweep().await.unwrap().drafts, 0);
        for draft in unfinished.statements(server, &scene.owner).iter().take(1) {
            server.send(draft, &scene.owner).await.status(201);
        }
        let other = Work::stored(server, &scene.owner).await;
        server.send(&hold_release(server, first, id), first).await.status(201);
        wait(server, ABANDONED_AFTER_S + DAY);
        assert_eq!(server.service.sweep().await.unwrap().drafts, 1, "{}", other.id);
    }
}
