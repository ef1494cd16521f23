//! Agreements: no release is handed over before its recipient accepted the text in force, all of it.

use attestry_proof::size::LeafIndex;
use serde_json::{Value, json};

use crate::api::{
    releases::Scene,
    rotation::rotate,
    support::{Member, Refusal, Server, accepts, fsck},
};

const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");
const NOT_ACCEPTED: Refusal = (403, "agreement-not-accepted", "Agreement not accepted");
const NOT_FOUND: Refusal = (404, "not-found", "Not found");
const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const SUPERSEDED: Refusal = (422, "text-superseded", "Clause text superseded");
const TOO_LARGE: Refusal = (413, "too-large", "Too large");
const AGREEMENT: &str = "/api/v1/programs/pilot/agreement";
const CONTENT: &str = "/api/v1/programs/pilot/releases/1.0/content";

async fn set(server: &Server, by: &Member, text: Value) -> crate::api::support::Answer {
    server.put(AGREEMENT).json(&json!({ "text": text })).by(by).send().await
}

async fn set_for(
    server: &Server,
    by: &Member,
    whom: &Member,
    text: Value,
) -> crate::api::support::Answer {
    let body = json!({ "text": text, "recipient": whom.thumbprint().to_string() });
    server.put(AGREEMENT).json(&body).by(by).send().await
}

fn agreement_of(whom: &Member) -> String {
    format!("{AGREEMENT}?recipient={}", whom.thumbprint())
}

async fn shown(server: &Server, by: &Member) -> Value {
    server.get(AGREEMENT).by(by).send().await.status(200).json()
}

/// A release that needs no agreement yet, and the administrator who made it.
async fn released() -> (Scene, Member) {
    let scene = Scene::new().await;
    let admin = scene.server.person(&["admin"], "eve@example.org").await;
    scene.cleared().await;
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    (scene, admin)
}

#[tokio::test]
async fn a_release_is_handed_over_once_its_agreement_is_accepted() {
    let (scene, admin) = released().await;
    let (server, consumer) = (&scene.server, &scene.consumer);
    server.get(AGREEMENT).by(consumer).send().await.refused(NOT_FOUND);
    server.get(CONTENT).by(consumer).send().await.status(200);

    let first = set(server, &admin, json!("Use it well.\n")).await.status(200).json();
    let digest = attestry_proof::hash::Hash::of(b"Use it well.\n").to_hex();
    assert_eq!((&first["version"], &first["sha256"]), (&json!(1), &json!(digest)));
    let size = server.size();
    let refused = server.get(CONTENT).by(consumer).send().await.refused(NOT_ACCEPTED);
    let detail = refused["detail"].as_str().unwrap();
    assert!(detail.contains(&digest) && detail.contains("release accept pilot"), "{detail}");
    assert_eq!(server.size(), size, "what was not handed over is no access");
    let read = shown(server, consumer).await;
    assert_eq!((&read["text"], &read["due"]), (&json!("Use it well.\n"), &json!(true)));
    // Whoever looks after recipients is none.
    let legal = server.person(&["legal"], "law@example.org").await;
    server.get(CONTENT).by(&legal).send().await.status(200);
    assert_eq!(shown(server, &legal).await["due"], false);

    let accepted =
        server.send(&accepts(server, consumer, &read), consumer).await.status(201).json();
    let now = shown(server, consumer).await;
    assert_eq!((&now["accepted_index"], &now["due"]), (&accepted["index"], &json!(false)));
    server.get(CONTENT).by(consumer).send().await.status(200);
    // Each recipient accepts for themselves; a new key of one has what the old one accepted.
    let rival = server.person(&["consumer"], "rival@example.org").await;
    server.get(CONTENT).by(&rival).send().await.refused(NOT_ACCEPTED);
    let next = rotate(server, consumer).await;
    server.get(CONTENT).by(&next).send().await.status(200);

    // The same text is the same; another one is accepted anew.
    let size = server.size();
    assert_eq!(set(server, &admin, json!("Use it well.\n")).await.status(200).json(), first);
    assert_eq!(server.size(), size);
    let second = set(server, &admin, json!("Use it better.\n")).await.status(200).json();
    assert_eq!(second["version"], 2);
    server.get(CONTENT).by(&next).send().await.refused(NOT_ACCEPTED);
    server.send(&accepts(server, &next, &read), &next).await.refused(SUPERSEDED);
    let read = shown(server, &next).await;
    server.send(&accepts(server, &next, &read), &next).await.status(201);
    server.get(CONTENT).by(&next).send().await.status(200);

    // Nothing to accept; and what was accepted once counts for its own version only.
    assert_eq!(set(server, &admin, Value::Null).await.status(200).json()["version"], 3);
    server.get(CONTENT).by(&rival).send().await.status(200);
    set(server, &admin, json!("Use it better.\n")).await.status(200);
    server.get(CONTENT).by(&next).send().await.refused(NOT_ACCEPTED);
    fsck(scene.server).await;
}

#[tokio::test]
async fn only_its_administrators_set_one_and_only_consumers_accept_it() {
    let (scene, admin) = released().await;
    let (server, consumer) = (&scene.server, &scene.consumer);
    server.open_program("other").await;
    let stranger = server.member_of("other", &["admin", "consumer"]).await;
    for nobody in [consumer, &scene.owner, &stranger] {
        set(server, nobody, json!("Mine.")).await.refused(FORBIDDEN);
    }
    for nobody in [&scene.owner, &stranger] {
        server.get(AGREEMENT).by(nobody).send().await.refused(FORBIDDEN);
    }
    for hidden in ["", " \n", "Pay\u{1b}[2J nothing.", "Pay\u{202e} nothing.", "Two\r\nlines."] {
        set(server, &admin, json!(hidden)).await.refused(MALFORMED);
    }
    set(server, &admin, json!("x".repeat((64 << 10) + 1))).await.refused(TOO_LARGE);
    set(server, &admin, json!("x".repeat(64 << 10))).await.status(200);
    let read = shown(server, consumer).await;
    let size = server.size();
    for nobody in [&admin, &scene.owner, &stranger] {
        server.send(&accepts(server, nobody, &read), nobody).await.refused(FORBIDDEN);
    }
    let draft = accepts(server, consumer, &read);
    let partly = draft.clone().edit(
        r#""answer":"yes","text":null"#,
        r#""answer":"exception","text":"Not the second half.""#,
    );
    server.send(&partly, consumer).await.refused(MALFORMED);
    let mut other = read.clone();
    other["number"] = json!(crate::api::takedown::matter_id());
    server.send(&accepts(server, consumer, &other), consumer).await.refused(MALFORMED);
    let unread = draft.clone().edit(read["sha256"].as_str().unwrap(), &"0".repeat(64));
    server.send(&unread, consumer).await.refused(SUPERSEDED);
    assert_eq!(server.size(), size, "nothing of it was logged");
    server.get(CONTENT).by(consumer).send().await.refused(NOT_ACCEPTED);
    server.send(&draft, consumer).await.status(201);

    // The text is sealed: the database alone does not show it.
    let number = read["number"].as_str().unwrap().parse().unwrap();
    let kept = server.service.ledger().agreements().agreement(number, None).await.unwrap().unwrap();
    assert!(
        kept.index > LeafIndex(0) && !kept.text.unwrap().1.windows(9).any(|it| it == [b'x'; 9])
    );
}

#[tokio::test]
async fn a_text_for_one_recipient_takes_the_place_of_the_programs() {
    let (scene, admin) = released().await;
    let (server, lab) = (&scene.server, &scene.consumer);
    let rival = server.person(&["consumer"], "rival@example.org").await;
    set(server, &admin, json!("For all.")).await.status(200);
    let common = shown(server, lab).await;
    for consumer in [lab, &rival] {
        server.send(&accepts(server, consumer, &common), consumer).await.status(201);
    }

    let first = set_for(server, &admin, lab, json!("For the lab.")).await.status(200).json();
    server.get(CONTENT).by(lab).send().await.refused(NOT_ACCEPTED);
    server.get(CONTENT).by(&rival).send().await.status(200);
    assert_eq!(shown(server, &rival).await["text"], "For all.");
    // A new key does not shake it off, and nobody chooses between the two texts.
    let lab = &rotate(server, lab).await;
    server.get(CONTENT).by(lab).send().await.refused(NOT_ACCEPTED);
    let own = shown(server, lab).await;
    assert_eq!((&own["text"], &own["version"]), (&json!("For the lab."), &json!(2)));
    assert_eq!(own["recipient"], lab.thumbprint().to_string());
    server.send(&accepts(server, lab, &common), lab).await.refused(SUPERSEDED);
    server.send(&accepts(server, &rival, &own), &rival).await.refused(SUPERSEDED);

    // What is set for all leaves it alone.
    set(server, &admin, json!("For all, anew.")).await.status(200);
    let accepted = server.send(&accepts(server, lab, &own), lab).await.status(201).json();
    assert_eq!(set_for(server, &admin, lab, json!("For the lab.")).await.status(200).json(), first);
    server.get(CONTENT).by(lab).send().await.status(200);
    let overseen = server.get(agreement_of(lab)).by(&admin).send().await.status(200).json();
    assert_eq!(overseen["accepted_index"], accepted["index"]);

    set_for(server, &admin, lab, Value::Null).await.status(200);
    assert_eq!(shown(server, lab).await["text"], "For all, anew.");
    server.get(CONTENT).by(lab).send().await.refused(NOT_ACCEPTED);
    fsck(scene.server).await;
}

#[tokio::test]
async fn the_terms_of_one_recipient_are_no_business_of_others() {
    let (scene, admin) = released().await;
    let (server, lab) = (&scene.server, &scene.consumer);
    let rival = server.person(&["consumer"], "rival@example.org").await;
    set_for(server, &admin, lab, json!("For the lab.")).await.status(200);
    server.get(agreement_of(lab)).by(&rival).send().await.refused(FORBIDDEN);
    server.get(AGREEMENT).by(&rival).send().await.refused(NOT_FOUND);
    set_for(server, lab, lab, Value::Null).await.refused(FORBIDDEN);

    server.open_program("other").await;
    let stranger = server.member_of("other", &["consumer"]).await;
    rotate(server, &rival).await;
    for no_recipient in [&scene.owner, &stranger, &rival] {
        set_for(server, &admin, no_recipient, json!("Terms.")).await.refused(NOT_FOUND);
        server.get(agreement_of(no_recipient)).by(&admin).send().await.refused(NOT_FOUND);
    }
    server.get(format!("{AGREEMENT}?recipient=lab")).by(&admin).send().await.refused(MALFORMED);
}

/// Of two administrators at once, none overwrites what the other set without knowing.
#[tokio::test]
async fn agreements_that_are_set_at_once_are_counted() {
    let (scene, admin) = released().await;
    let server = &scene.server;
    let (one, other) =
        tokio::join!(set(server, &admin, json!("One.")), set(server, &admin, json!("Other.")));
    let statuses = [one.status.as_u16(), other.status.as_u16()];
    assert!(statuses.iter().all(|status| [200, 409].contains(status)), "{statuses:?}");
    let version = statuses.iter().filter(|status| **status == 200).count();
    assert_eq!(shown(server, &admin).await["version"], version);
    fsck(scene.server).await;
}
