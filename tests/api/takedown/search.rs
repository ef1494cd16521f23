//! Officers find what an objection is about by words, files and excerpts, and leave a record of it.

use attestry::service::{access::Stated, search::LookedFor};
use attestry_proof::{
    hash::Hash,
    payload::{
        StatementKind,
        access::{AccessPurpose, SessionMethod},
        hold::HoldScope,
    },
};
use chrono::DateTime;
use futures_util::FutureExt as _;
use serde_json::{Value, json};
use uuid::Uuid;

use super::Scene;
use crate::api::support::{Member, Refusal, Work};
use crate::support::{TIMEOUT, wait::eventually};

const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const PURPOSE: Refusal = (400, "purpose-missing", "Purpose required");
const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");
const NOT_FOUND: Refusal = (404, "not-found", "Not found");

/// Words that stand in the files of one piece of work.
const TEXT: &str = "The unpublished rates for the north route\nare 14 and 17 cents.";

/// Reads whatever the log has, as the service does by itself.
async fn follow(scene: &Scene) {
    while scene.server.service.follow_log().await.unwrap() {}
}

async fn search(scene: &Scene, by: &Member, request: Value) -> Value {
    let call = scene.server.post("/api/v1/searches?purpose=case").json(&request).by(by);
    call.send().await.status(200).json()
}

/// The day that is so many days after today, in UTC.
fn day(scene: &Scene, after: i64) -> String {
    let at = DateTime::from_timestamp(scene.server.now() + after * 86_400, 0).unwrap();
    at.date_naive().to_string()
}

fn ids(answer: &Value) -> Vec<Uuid> {
    let found = answer["found"].as_array().unwrap().iter();
    found.map(|it| it["submission"].as_str().unwrap().parse().unwrap()).collect()
}

/// Work with these words in its files, and everything stated about it.
async fn work(scene: &Scene, text: &str) -> Work {
    let work = Work::stored_with(&scene.server, &scene.owner, text).await;
    for draft in work.statements(&scene.server, &scene.owner) {
        scene.server.register(&draft.signed(&scene.owner).encode()).await;
    }
    work
}

#[tokio::test]
async fn what_an_objection_is_about_is_found_and_the_search_is_on_record() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let (wanted, other) = (work(&scene, TEXT).await, work(&scene, "Nothing of interest.").await);
    follow(&scene).await;
    let case: Uuid = {
        let received = json!({ "ground": "trade-secret", "received": "Our rates are in it." });
        let opened = server.post("/api/v1/cases").json(&received).by(&scene.first).send().await;
        opened.status(201).json()["case"].as_str().unwrap().parse().unwrap()
    };
    // As if whoever objects had sent the bytes of the list that the search will leave, and it was refused.
    let parties = server.service.ledger().parties();
    let list = Hash::of(format!("{}\n", wanted.id).as_bytes());
    parties.note_unstated(case, list).await.unwrap();
    let excerpt = "unpublished rates, for the NORTH route are 14";
    let found = search(&scene, &scene.first, json!({ "case": case, "excerpt": excerpt })).await;
    assert_eq!((ids(&found), &found["read"]), (vec![wanted.id], &json!(2)), "{found}");
    assert_eq!((&found["list"]["count"], &found["next"]), (&json!(1), &Value::Null), "{found}");
    assert_eq!(found["list"]["sha256"], json!(list.to_hex()));
    let noted = parties.unstated().await.unwrap();
    assert!(noted.is_empty(), "the next start would destroy what is named: {noted:?}");

    let content = format!("Deliverable of {}\n{TEXT}", wanted.id);
    let file = Hash::of(content.as_bytes()).to_hex();
    let by_file = search(&scene, &scene.second, json!({ "case": case, "file": file })).await;
    assert_eq!(ids(&by_file), [wanted.id]);
    // Both were stated in the same words; a word that neither has finds none.
    let both = search(&scene, &scene.first, json!({ "words": "contractor zeppelin" })).await;
    assert!(ids(&both).is_empty(), "{both}");
    let both = search(&scene, &scene.first, json!({ "words": "Contractor" })).await;
    // Their order depends on which of them the index read together.
    let (mut found, mut expected) = (ids(&both), [wanted.id, other.id]);
    found.sort_unstable();
    expected.sort_unstable();
    assert_eq!(found, expected, "{both}");

    // Whoever is found can see that, and the case says what was looked for.
    let custody = server.get(format!("/api/v1/submissions/{}/custody", wanted.id));
    let custody = custody.by(&scene.owner).send().await.status(200).json();
    let opened = custody.as_array().unwrap().iter().filter(|it| it["kind"] == "access").count();
    assert_eq!(opened, 3, "{custody}");
    // It may be another day by now.
    let (from, until) = (day(&scene, -1), day(&scene, 1));
    let attested = json!({ "case": case, "state": "attested", "from": from, "until": until });
    let found = search(&scene, &scene.first, attested).await;
    assert_eq!((ids(&found).len(), &found["list"]["count"]), (2, &json!(2)), "{found}");
    let about = attestry_proof::cose::Subject::Submission(case);
    let entries = server.service.ledger().entries_about(about, Default::default(), 99).await;
    let mut searched = Vec::new();
    for entry in entries.unwrap() {
        let payload = server.service.payload_of(case, entry.index).await.unwrap().unwrap();
        let payload: Value = serde_json::from_slice(&payload.0).unwrap();
        if payload["type"] == StatementKind::CaseSearched.as_str() {
            searched.push(payload["body"].clone());
        }
    }
    let [first, second, third] = &searched[..] else { panic!("{searched:?}") };
    assert_eq!((&first["excerpt"], &first["found"]["count"]), (&json!(excerpt), &json!(1)));
    assert_eq!(second["file"], json!(file));
    assert_eq!((&third["state"], &third["found"]["count"]), (&json!("attested"), &json!(2)));
    assert_eq!((&third["program"], &third["words"]), (&json!("pilot"), &Value::Null), "{third}");
    let (first, last) = (format!("{from}T00:00:00Z"), format!("{until}T23:59:59Z"));
    assert_eq!((&third["begun_from"], &third["begun_until"]), (&json!(first), &json!(last)));
    nothing_is_found_where_or_when_it_is_not(&scene).await;
    crate::api::support::fsck(scene.server).await;
}

async fn nothing_is_found_where_or_when_it_is_not(scene: &Scene) {
    let (past, future) = (day(scene, -2), day(scene, 2));
    for request in [
        json!({ "state": "cleared" }),
        json!({ "state": "cleared", "words": "contractor" }),
        json!({ "until": past }),
        json!({ "until": past, "words": "contractor" }),
        json!({ "state": "attested", "from": future }),
    ] {
        let found = search(scene, &scene.first, request.clone()).await;
        assert!(ids(&found).is_empty() && found["next"].is_null(), "{request}: {found}");
    }
}

async fn a_hold_names_what_came_a_moment_ago(scene: &Scene, mut ids: [Uuid; 2]) {
    ids.sort_unstable();
    let service = &scene.server.service;
    let officer = service.key(scene.first.thumbprint()).await.unwrap();
    let (purpose, session) = (Some(AccessPurpose::Legal), SessionMethod::Token);
    let stated = Stated { purpose, note: None, session };
    let looked_for = LookedFor { words: Some("contractor".into()), ..LookedFor::default() };
    let query = "contractor".parse().unwrap();
    let scope = service.found_to_hold(&officer, query, looked_for, &stated).await.unwrap();
    let HoldScope::Query(held) = scope else { panic!("{scope:?}") };
    assert_eq!(held.submissions.iter().map(|it| it.0).collect::<Vec<_>>(), ids);
}

#[tokio::test]
async fn what_is_erased_is_not_found_and_what_is_lost_is_made_again() {
    let scene = Scene::new().await;
    let (gone, kept) = (work(&scene, TEXT).await, work(&scene, TEXT).await);
    a_hold_names_what_came_a_moment_ago(&scene, [gone.id, kept.id]).await;
    follow(&scene).await;
    let words = json!({ "words": "contractor" });
    assert_eq!(ids(&search(&scene, &scene.first, words.clone()).await).len(), 2);
    let case = scene.withdrawn(&gone).await;
    scene.erased(case).await;
    let search_terms = scene.server.service.ledger().search();
    let next = search_terms.progress().await.unwrap().unwrap();
    assert_eq!(ids(&search(&scene, &scene.first, words.clone()).await), [kept.id]);
    for (state, found) in [("erased", gone.id), ("uncleared", kept.id)] {
        assert_eq!(ids(&search(&scene, &scene.first, json!({ "state": state })).await), [found]);
    }
    // Terms of another log, or made with another key, are none.
    let other = attestry::store::search::Progress { last_leaf: Some(Hash([7; 32])), ..next };
    search_terms.note_progress(other).await.unwrap();
    follow(&scene).await;
    assert_eq!(ids(&search(&scene, &scene.first, words).await), [kept.id]);
    nobody_waits_for_a_long_page(&scene, kept.id).await;
    crate::api::support::fsck(scene.server).await;
}

async fn nobody_waits_for_a_long_page(scene: &Scene, known: Uuid) {
    // The index begins to read a page of the log, and never finishes. Only a page with a new entry makes it wait.
    let _reading = eventually("a read that has to wait for the database", async || {
        let unrelated = scene.server.draft_about(&scene.owner, crate::api::support::new_id());
        scene.server.register(&unrelated.signed(&scene.owner).encode()).await;
        let mut reading = Box::pin(scene.server.service.follow_log());
        reading.as_mut().now_or_never().is_none().then_some(reading)
    })
    .await;
    let found = search(scene, &scene.first, json!({ "words": "contractor" }));
    let found = tokio::time::timeout(TIMEOUT, found).await;
    assert_eq!(ids(&found.expect("the search waits for the whole page")), [known]);
}

#[tokio::test]
async fn nobody_else_searches_and_nothing_is_looked_for_everywhere() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let ask = async |path: &str, by: &Member, request: Value| {
        server.post(path).json(&request).by(by).send().await
    };
    let (path, words) = ("/api/v1/searches?purpose=legal", json!({ "words": "contractor" }));
    let reviewer = server.person(&["reviewer"], "reviewer@example.org").await;
    for nobody in [&scene.owner, &reviewer] {
        ask(path, nobody, words.clone()).await.refused(FORBIDDEN);
    }
    ask("/api/v1/searches", &scene.first, words.clone()).await.refused(PURPOSE);
    for nothing in [
        json!({}),
        json!({ "words": "-- !" }),
        json!({ "words": "-- !", "excerpt": "the unpublished rates" }),
        json!({ "words": "hours NOT employer" }),
        json!({ "words": "hours OR" }),
        json!({ "words": "contract*" }),
        json!({ "excerpt": "short" }),
        json!({ "file": "AB" }),
        json!({ "words": "contractor", "after": "yesterday" }),
        json!({ "words": "contractor", "program": "main" }),
        json!({ "state": "lost" }),
        json!({ "state": "Attested" }),
        json!({ "from": "1 March" }),
        json!({ "from": "2026-03-02", "until": "2026-03-01" }),
        json!({ "word": "contractor" }),
    ] {
        let said = ask(path, &scene.first, nothing.clone()).await;
        assert_eq!(said.refused(MALFORMED)["status"], 400, "{nothing}");
    }
    let unknown = json!({ "words": "contractor", "case": Uuid::new_v4() });
    ask(path, &scene.first, unknown).await.refused(NOT_FOUND);
    // An officer of all programs looks into every one, and reads files in one at a time.
    let everywhere = server.person_in("operations", &["legal"], "op@example.org").await;
    let work = work(&scene, TEXT).await;
    // It came a moment ago.
    assert_eq!(ids(&search(&scene, &everywhere, words).await), [work.id]);
    let excerpt = json!({ "excerpt": "the unpublished rates" });
    ask(path, &everywhere, excerpt).await.refused(MALFORMED);
    let excerpt = json!({ "excerpt": "the unpublished rates", "program": "pilot" });
    assert_eq!(ids(&search(&scene, &everywhere, excerpt).await), [work.id]);
}
