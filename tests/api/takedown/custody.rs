//! The chain of statements about a case or a hold, for whoever handles it.

use serde_json::{Value, json};
use uuid::Uuid;

use super::{Scene, matter_id};
use crate::api::support::{Member, Refusal, Work, hold_on, hold_release, hold_telling};

const NOT_FOUND: Refusal = (404, "not-found", "Not found");

fn path(id: Uuid) -> String {
    format!("/api/v1/submissions/{id}/custody")
}

/// Kinds of the events, each of which has to name the one before it and to say what it is about.
async fn kinds(scene: &Scene, officer: &Member, id: Uuid) -> Vec<String> {
    let events = scene.server.get(path(id)).by(officer).send().await.status(200).json();
    let mut before = Value::Null;
    let mut kinds = Vec::new();
    for event in events.as_array().unwrap() {
        assert_eq!(event["previous"], before, "{event}");
        assert!(event["summary"].as_array().is_some_and(|lines| !lines.is_empty()), "{event}");
        before = event["leaf_hash"].clone();
        kinds.push(event["kind"].as_str().unwrap().to_owned());
    }
    kinds
}

#[tokio::test]
async fn officers_read_the_chain_of_a_case_and_of_a_hold_and_nobody_else_does() {
    let scene = Scene::new().await;
    let (server, first) = (&scene.server, &scene.first);
    let work = Work::attested(server, &scene.owner).await;
    let case = scene.withdrawn(&work).await;
    scene.locked(case).await;
    let steps = ["case-opened", "case-moved", "case-step", "case-step"];
    assert_eq!(kinds(&scene, first, case).await, steps);

    let id = matter_id();
    let placed = hold_telling(server, first, (id, hold_on(&[work.id])), &[&scene.owner]);
    server.send(&placed, first).await.status(201);
    server.send(&hold_release(server, first, id), first).await.status(201);
    assert_eq!(kinds(&scene, &scene.second, id).await, ["hold", "hold-release"]);
    let from = server.get(format!("{}?from=1000000", path(id))).by(first).send().await;
    assert_eq!(from.status(200).json(), json!([]));

    // A hold names its owner here, who reads what to keep, and not who else is named.
    server.open_program("other").await;
    let stranger = server.person_in("other", &["legal"], "other@example.org").await;
    for subject in [case, id, matter_id()] {
        for reader in [&scene.owner, &stranger] {
            server.get(path(subject)).by(reader).send().await.refused(NOT_FOUND);
        }
    }
    server.get(path(matter_id())).by(first).send().await.refused(NOT_FOUND);
}
