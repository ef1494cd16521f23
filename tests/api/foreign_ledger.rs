//! A service on a ledger that another program wrote, which lacks every optional store.

use attestry::service::ServiceError;
use attestry_proof::manifest::Role;
use serde_json::json;

use crate::api::{
    clock::start_on_foreign_ledger,
    releases,
    support::{Work, hold, hold_on, hold_release, new_id},
    takedown,
};

#[tokio::test]
async fn work_is_cleared_released_and_withdrawn() {
    let scene = releases::Scene::on(start_on_foreign_ledger().await).await;
    assert!(scene.server.service.ledger().built_in().is_none());
    let (kept, withdrawn) = (scene.cleared().await, scene.cleared().await);
    let admin = scene.server.member(&["admin"]).await;
    scene.create(&admin, "1", "evaluation").await.status(201);
    let has = async |work: &Work| {
        let id = work.id.to_string();
        scene.content("1", None).await.keys().any(|name| name.contains(&id))
    };
    assert!(has(&kept).await && has(&withdrawn).await);
    scene.withdraw(&withdrawn, attestry_proof::payload::withdrawal::Scope::Everything).await;
    assert!(has(&kept).await && !has(&withdrawn).await);
}

#[tokio::test]
async fn work_is_found_held_erased_and_banned() {
    let scene = takedown::Scene::on(start_on_foreign_ledger().await).await;
    let (server, officer) = (&scene.server, &scene.first);
    // A very short file is not banned.
    let text = "The terms of the agreement. ".repeat(100);
    let work = Work::stored_with(server, &scene.owner, &text).await;
    work.attest(server, &scene.owner).await;
    let other = Work::attested(server, &scene.owner).await;

    let search = server.post("/api/v1/searches?purpose=case").json(&json!({ "words": "work" }));
    let found = search.by(officer).send().await.status(200).json()["found"].to_string();
    assert!([work.id, other.id].iter().all(|id| found.contains(&id.to_string())), "{found}");

    let id = takedown::holds::matter_id();
    server.send(&hold(server, officer, id, hold_on(&[work.id])), officer).await.status(201);
    let covered = server.service.full_ledger().coverage().covered(id, 10).await.unwrap();
    assert_eq!(covered, [work.id]);
    server.send(&hold_release(server, &scene.second, id), &scene.second).await.status(201);

    let case = scene.objected(&work).await;
    server.service.catch_up().await.unwrap();
    assert_eq!(server.case(officer, case).await["erased"], 1);
    assert!(server.service.ledger().submission(work.id).await.unwrap().unwrap().erased);
    let content = format!("Deliverable of {}\n{text}", work.id);
    let again = (Role::Deliverable, content.as_bytes());
    let (_, recorded) = Work::offer(server, &scene.owner, new_id(), again).await;
    recorded.refused((409, "file-erased", "File was erased"));
}

#[tokio::test]
async fn an_operation_that_needs_a_missing_store_names_it() {
    let server = start_on_foreign_ledger().await;
    let account = server.put("/api/v1/programs/pilot/service-accounts/acme");
    let refused = account.json(&json!({ "scopes": ["read"] })).by(&server.admin).send().await;
    let detail = refused.status(400).json()["detail"].to_string();
    assert!(detail.contains("no store for service accounts"), "{detail}");

    let inventory = server.service.full_ledger().inventory();
    let error = ServiceError::from(inventory.count_submissions(None).await.unwrap_err());
    assert!(error.to_string().contains("no store for the inventory"), "{error}");
    assert!(!error.is_transient());
}

#[tokio::test]
async fn the_members_of_a_program_are_listed() {
    let server = start_on_foreign_ledger().await;
    let member = server.person(&["contractor"], "ada@example.org").await;
    let directory = server.service.full_ledger().directory();
    let keys = directory.keys("pilot").await.unwrap();
    let key = keys.iter().find(|it| it.thumbprint == member.thumbprint()).unwrap();
    assert!((key.enrolled_at - server.now()).abs() < 600);
    let persons = directory.persons("pilot").await.unwrap();
    assert!(persons.iter().any(|it| Some(it.id) == key.person));
}
