//! An upgrade that rewords the clause texts invalidates nothing; a change of substance retires the old text.

use std::sync::Arc;

use attestry::{assets, service::policies::Policies};
use attestry_policy::clauses::CATALOGUE_PATH;
use serde_json::json;

use crate::api::{
    clock::{self, DAY},
    releases::Scene,
    support::{Step, Work, case_approval, hold, hold_on, hold_release, review},
    takedown,
};

/// The built-in policies without the restated texts.
fn earlier_policies() -> Arc<Policies> {
    let mut files = assets::policies();
    files.retain(|(_, bytes)| !String::from_utf8_lossy(bytes).contains("\nrestates:"));
    let (_, catalog) = files.iter_mut().find(|(path, _)| path == CATALOGUE_PATH).unwrap();
    let end = String::from_utf8_lossy(catalog).find("# The following texts reword").unwrap();
    catalog.truncate(end);
    Arc::new(Policies::load(files).unwrap())
}

/// The built-in policies with an effort text that restates none.
fn changed_policies() -> Policies {
    let mut files = assets::policies();
    let (_, catalog) = files.iter_mut().find(|(path, _)| path == CATALOGUE_PATH).unwrap();
    catalog.extend(
        b"[[text]]\nset = 'effort'\nversion = '3.0'\nlocale = 'en'\nfile = 'clauses/new.md'\nclauses = ['new']\n",
    );
    let text = "---\nset: effort\nversion: 3.0\nlocale: en\neffective: 2020-01-01\n---\n## 1. New {#new}\n";
    files.push(("clauses/new.md".into(), text.into()));
    Policies::load(files).unwrap()
}

#[tokio::test]
async fn restated_texts_stay_valid_and_acceptable_after_an_upgrade() {
    let scene = Scene::on(clock::start_under(None, &earlier_policies()).await).await;
    let cleared = scene.cleared().await;
    let Scene { server, owner, reviewer, .. } = scene;
    let before = server.shown(&owner, cleared.id).await;
    assert_eq!(before["state"], "cleared");
    // Past the day of grace that follows any new text.
    clock::wait(&server, 3 * DAY);
    let pending = Work::stored(&server, &owner).await;
    let (drafts, late) = (pending.statements(&server, &owner), server.draft(&owner));
    assert!(String::from_utf8_lossy(&late.payload).contains(r#""version":"1.0""#));

    let server = clock::restarted(server).await;
    let offered = server.service.policies();
    assert_eq!(offered.clauses().current("effort", "en").unwrap().version(), "2.0");
    let again = server.post(format!("/api/v1/submissions/{}/clearance", cleared.id));
    again.json(&json!({})).by(&reviewer).send().await.status(201);
    assert_eq!(server.shown(&owner, cleared.id).await["cleared_for"], before["cleared_for"]);

    for draft in drafts {
        server.send(&draft, &owner).await.status(201);
    }
    let leaves = pending.leaves(&server, &owner).await;
    server
        .send(&review(&server, &reviewer, pending.id, &leaves, true), &reviewer)
        .await
        .status(201);
    assert_eq!(server.shown(&owner, pending.id).await["state"], "cleared");

    server.service.adopt_policies(changed_policies()).await.unwrap();
    server.send(&late, &owner).await.refused((422, "text-superseded", "Clause text superseded"));
}

#[tokio::test]
async fn an_approval_text_that_denies_any_duty_to_preserve_is_refused_during_a_hold() {
    let scene = takedown::Scene::on(clock::start_under(None, &earlier_policies()).await).await;
    let takedown::Scene { server, owner, first, second, .. } = &scene;
    let work = Work::attested(server, owner).await;
    let case = scene.quarantined("gdpr-erasure", &[work.id.to_string()]).await;
    server.step(first, case, &Step::new("reviewing", "review-begun")).await;
    server
        .step(first, case, &Step::new("upheld", "erasure-due").because("It is about them."))
        .await;
    let id = takedown::matter_id();
    server.send(&hold(server, second, id, hold_on(&[work.id])), second).await.status(201);

    let approval = case_approval(server, second, &server.case(second, case).await);
    let refused = server.send(&approval, second).await.status(409).json();
    assert!(refused["detail"].as_str().unwrap().contains("a legal hold covers"), "{refused}");
    server.send(&hold_release(server, second, id), second).await.status(201);
    scene.approved(case).await;
}
