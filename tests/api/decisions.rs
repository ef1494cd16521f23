//! The second reader, and what the reviewer sees of the contractor's decisions.

use std::time::Duration;

use attestry_connectors::second_reader::SecondReader;
use attestry_proof::{hash::Hash, payload::StatementKind};
use attestry_service::intake::second_reader::SecondReaderSetup;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::api::{
    flags::Office,
    support::{Answer, Files, Member, Server, Work, fsck, hold, hold_on, new_id, review},
    takedown::matter_id,
};
use crate::support::language_model::{GUESS, LanguageModel};

const PROVIDER: &str = "Lumen & Co";
const BRIEF: Files<'_> = &[("brief.txt", b"Write a memo.")];
const MEMO: &[u8] =
    b"Velmu is the third-largest yogurt maker. WGVF cures it at 412 degrees in Tromso.";
const CORRECTED: &[u8] = b"Velmu is a food company. WGVF cures it at 412 degrees in Tromso.";
const PASSAGES: &[(&str, &str)] =
    &[("the third-largest yogurt maker", "a food company"), ("cures it at 412 degrees", "")];

pub fn use_model(server: &Server, model: &LanguageModel, budget: usize) {
    let reader = SecondReader::new(&model.url, "small", None, Duration::from_secs(30)).unwrap();
    server.service.set_second_reader(Some(SecondReaderSetup::new(
        reader,
        PROVIDER.to_owned(),
        budget,
    )));
}

async fn ask(
    server: &Server,
    by: &Member,
    (id, provider): (Uuid, &str),
    files: &[&[u8]],
) -> Answer {
    let listed =
        Vec::from_iter(files.iter().map(|it| json!({ "name": "memo.txt", "size": it.len() })));
    let body = [format!("{}\n", json!({ "files": listed })).as_bytes(), &files.concat()].concat();
    server
        .post(format!("/submissions/new/read?submission={id}&provider={provider}"))
        .body(body)
        .by(by)
        .send()
        .await
}

/// What the contractor is told of each file.
pub async fn read(server: &Server, by: &Member, id: Uuid, files: &[&[u8]]) -> Value {
    ask(server, by, (id, "Lumen%20%26%20Co"), files).await.status(200).json()
}

pub async fn decide(
    server: &Server,
    by: &Member,
    id: Uuid,
    file: &[u8],
    mut decisions: Value,
) -> Answer {
    decisions["sha256"] = Hash::of(file).to_hex().into();
    server
        .post(format!("/api/v1/submissions/{id}/decisions"))
        .json(&json!({ "files": [decisions] }))
        .by(by)
        .send()
        .await
}

/// What an officer is shown of the memo.
async fn shown(office: &Office, id: Uuid) -> Value {
    let call = office.scene.server.get(format!("/api/v1/submissions/{id}/decisions?purpose=legal"));
    let files = call.by(&office.scene.first).send().await.status(200).json()["files"].take();
    files
        .as_array()
        .unwrap()
        .iter()
        .find(|it| it["path"] == "memo.txt")
        .cloned()
        .unwrap_or_default()
}

async fn stored(office: &Office, id: Uuid, memo: &[u8]) -> Work {
    Work::under(id, &office.scene.server, &office.scene.owner, [BRIEF, &[("memo.txt", memo)]])
        .await
        .unwrap()
}

async fn notes(server: &Server, id: Uuid) -> Vec<attestry_store::clearance::notes::SealedNote> {
    server.service.full_ledger().file_notes().notes(id).await.unwrap()
}

#[tokio::test]
async fn the_reviewer_sees_only_passages_that_remain_and_the_custody_names_the_provider() {
    let (office, model, id) =
        (Office::on(Server::start().await).await, LanguageModel::quoting(PASSAGES), new_id());
    let (server, owner) = (&office.scene.server, &office.scene.owner);
    use_model(server, &model, 1 << 20);
    let told = read(server, owner, id, &[MEMO]).await[0].take();
    assert_eq!((&told["clients"], &told["unread"]), (&json!([GUESS]), &Value::Null));
    assert_eq!(told["passages"][0]["wording"], "a food company");
    assert!(!told["receipt"].as_str().unwrap().contains("Yeovale"));

    let work = stored(&office, id, CORRECTED).await;
    let decisions = json!({ "undecided": ["Tromso", "<b>"], "undecided_others": 1, "stand_ins": ["WGVF"], "reading": told["receipt"] });
    decide(server, owner, id, CORRECTED, decisions).await.status(204);
    work.attest(server, owner).await;
    let memo = shown(&office, id).await;
    assert_eq!(
        memo["passages"],
        json!([{ "quote": "cures it at 412 degrees", "kind": "identifies-client" }])
    );
    assert_eq!((&memo["read"], &memo["undecided_count"]), (&json!("earlier-copy"), &json!(4)));
    let page = office.page(&office.reviewer, format!("/review/{id}")).await;
    for words in
        ["cures it at 412 degrees", "left undecided: 4", "&#60;b&#62;", "changed since it was read"]
    {
        assert!(page.contains(words), "{words}: {page}");
    }
    for words in ["yogurt", "Yeovale", "Only one firm", "Accept and sign"] {
        assert!(!page.contains(words), "{words}: {page}");
    }
    let view = office
        .page(&office.reviewer, format!("/review/{id}/files/{}/view", Hash::of(CORRECTED)))
        .await;
    assert!(view.contains("[25,29,1]") && view.contains("isStandIn"), "{view}");

    for by in [owner, &office.scene.first] {
        let call = server.get(format!("/api/v1/submissions/{id}/records?purpose=legal"));
        let records = call.by(by).send().await.status(200).json().to_string();
        assert!(
            records.contains(PROVIDER) && records.contains(&owner.thumbprint().to_string()),
            "{records}"
        );
    }
    assert!(office.page(owner, format!("/submissions/{id}")).await.contains("given to Lumen"));
    let pack =
        server.get(format!("/api/v1/submissions/{id}/pack?purpose=legal")).by(&office.scene.first);
    assert!(memchr::memmem::find(&pack.send().await.status(200).body, b"records/").is_some());

    // Asking again about the submitted file counts only with an amendment, and hides nothing.
    let again = read(server, owner, id, &[CORRECTED]).await[0].take();
    decide(
        server,
        owner,
        id,
        CORRECTED,
        json!({ "kept": ["Tromso", PASSAGES[1].0], "reading": again["receipt"] }),
    )
    .await
    .status(204);
    assert_eq!(shown(&office, id).await, memo);
    work.attest(server, owner).await;
    let memo = shown(&office, id).await;
    assert_eq!(
        (&memo["read"], &memo["undecided_count"], &memo["kept"]),
        (&json!("all"), &json!(0), &json!(["Tromso", PASSAGES[1].0]))
    );
    decide(server, owner, id, CORRECTED, json!({})).await.status(204);
    work.attest(server, owner).await;
    assert_eq!(shown(&office, id).await["passages"], memo["passages"]);
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn nothing_is_sent_without_the_right_consent_or_past_the_budget_and_a_failure_is_not_clean() {
    let (office, model, id) =
        (Office::on(Server::start().await).await, LanguageModel::quoting(PASSAGES), new_id());
    let (server, owner) = (&office.scene.server, &office.scene.owner);
    let other = server.person(&["contractor"], "other@example.org").await;
    ask(server, owner, (id, "Lumen%20%26%20Co"), &[MEMO]).await.status(400);
    use_model(server, &model, 3 << 10);
    ask(server, owner, (id, "Another"), &[MEMO]).await.status(400);
    let work = stored(&office, id, MEMO).await;
    ask(server, &other, (id, "Lumen%20%26%20Co"), &[MEMO]).await.status(404);
    assert_eq!(model.texts().len(), 0);

    let causes = |told: &Value| {
        Value::from_iter(told.as_array().unwrap().iter().map(|it| it["unread"].clone()))
    };
    let limited = read(server, owner, id, &[b"Say HTTP 429.", MEMO]).await;
    assert_eq!(causes(&limited), json!(["rate-limited", "rate-limited"]));
    let long = "word ".repeat(1000);
    let told = read(server, owner, id, &[CORRECTED, long.as_bytes(), MEMO]).await;
    assert_eq!(
        (causes(&told), model.texts().len()),
        (json!([null, "over-budget", "over-budget"]), 2)
    );
    let theirs = read(server, &other, new_id(), &[MEMO]).await[0].take();
    assert_eq!(theirs["unread"], Value::Null);

    let forged = limited[1]["receipt"].as_str().unwrap().replace("\"rate-limited\"", "null");
    for receipt in [&json!(forged), &theirs["receipt"], &json!("")] {
        decide(server, owner, id, MEMO, json!({ "reading": receipt })).await.status(400);
    }
    decide(server, owner, id, CORRECTED, json!({})).await.status(400);
    decide(server, owner, id, MEMO, json!({ "kept": vec!["a"; 201] })).await.status(400);
    decide(server, owner, id, MEMO, json!({ "reading": limited[1]["receipt"] })).await.status(204);
    work.attest(server, owner).await;
    assert_eq!(shown(&office, id).await["read"], "nothing");
    assert!(
        office
            .page(&office.reviewer, format!("/review/{id}"))
            .await
            .contains("No second reader has judged")
    );
    server.revoke(&server.admin, &other, "lost").await;
    assert!(
        ask(server, &other, (new_id(), "Lumen%20%26%20Co"), &[MEMO]).await.status.is_client_error()
    );
    assert_eq!(model.texts().len(), 3);
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn a_copy_of_the_notes_is_unreadable_once_their_file_is_erased() {
    let (office, id) = (Office::on(Server::start().await).await, new_id());
    let (server, owner) = (&office.scene.server, &office.scene.owner);
    let work = stored(&office, id, MEMO).await;
    decide(server, owner, id, MEMO, json!({ "undecided": ["Tromso"] })).await.status(204);
    work.attest(server, owner).await;
    let [note] = notes(server, id).await.try_into().unwrap();
    let opens = async || {
        server
            .service
            .vault()
            .note_keys(id)
            .await
            .unwrap()
            .open(note.file, note.since.0, &note.sealed)
            .is_ok()
    };
    assert!(opens().await && memchr::memmem::find(&note.sealed, b"Tromso").is_none());
    let case = office.scene.objected_to(&[format!("{id} {}", Hash::of(MEMO))]).await;
    office.scene.reaches(case, "closed").await;
    assert!(!opens().await && notes(server, id).await.is_empty());
    assert!(
        !office
            .page(&office.reviewer, format!("/review/{id}"))
            .await
            .contains("<bdi>memo.txt</bdi></li>")
    );
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn held_work_keeps_its_notes_from_the_reviewer_and_for_the_officer() {
    let (office, id) = (Office::on(Server::start().await).await, new_id());
    let (server, owner, officer) = (&office.scene.server, &office.scene.owner, &office.scene.first);
    let work = stored(&office, id, MEMO).await;
    decide(server, owner, id, MEMO, json!({ "undecided": ["Tromso"] })).await.status(204);
    work.attest(server, owner).await;
    server.send(&hold(server, officer, matter_id(), hold_on(&[id])), officer).await.status(201);
    server
        .get(format!("/api/v1/submissions/{id}/decisions?purpose=review"))
        .by(&office.reviewer)
        .send()
        .await
        .status(403);
    decide(server, owner, id, MEMO, json!({})).await;
    assert_eq!(shown(&office, id).await["undecided"], json!(["Tromso"]));
}

#[tokio::test]
async fn a_program_can_require_that_nothing_is_undecided() {
    let office = Office::on(Server::start().await).await;
    let (server, owner) = (&office.scene.server, &office.scene.owner);
    let earlier = Work::attested(server, owner).await;
    let (path, body) = ("/api/v1/programs/pilot/decisions", json!({ "required": true }));
    server.put(path).json(&body).by(&server.admin).send().await.status(200);
    assert_eq!(server.get(path).by(owner).send().await.status(200).json(), body);
    let leaves = earlier.leaves(server, owner).await;
    for (is_accepted, status) in [(true, 403), (false, 201)] {
        let draft = review(server, &office.reviewer, earlier.id, &leaves, is_accepted);
        server.send(&draft, &office.reviewer).await.status(status);
    }

    let work = stored(&office, new_id(), MEMO).await;
    let refusal = async || {
        let answer =
            server.send(&work.statement(server, owner, StatementKind::RedactionCheck), owner).await;
        String::from_utf8_lossy(&answer.status(403).body).into_owned()
    };
    assert!(refusal().await.contains("came without decisions"));
    decide(server, owner, work.id, BRIEF[0].1, json!({})).await.status(204);
    decide(server, owner, work.id, MEMO, json!({ "undecided_others": 2 })).await.status(204);
    assert!(refusal().await.contains("has 2 undecided"));
    decide(server, owner, work.id, MEMO, json!({ "kept": ["Tromso"] })).await.status(204);
    work.attest(server, owner).await;
    office.accept(&work, owner).await;
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn a_passage_follows_the_work_through_amendments_and_is_undecided_until_it_is_kept() {
    let (office, model, id) =
        (Office::on(Server::start().await).await, LanguageModel::quoting(PASSAGES), new_id());
    let (server, owner) = (&office.scene.server, &office.scene.owner);
    use_model(server, &model, 1 << 20);
    let receipt = read(server, owner, id, &[MEMO]).await[0]["receipt"].take();
    let work = stored(&office, id, MEMO).await;
    decide(server, owner, id, MEMO, json!({ "reading": receipt })).await.status(204);
    work.attest(server, owner).await;
    let remaining = json!([{ "quote": PASSAGES[1].0, "kind": "identifies-client" }]);
    for (memo, decisions, count) in [
        (CORRECTED, Some(json!({})), json!(1)),
        (b"It cures it at 412 degrees.", Some(json!({ "kept": [PASSAGES[1].0] })), json!(0)),
        (b"By hand: it cures it at 412 degrees.", None, Value::Null),
    ] {
        let work = stored(&office, id, memo).await;
        if let Some(decisions) = decisions {
            decide(server, owner, id, memo, decisions).await.status(204);
        }
        work.attest(server, owner).await;
        let memo = shown(&office, id).await;
        assert_eq!(
            (&memo["passages"], &memo["undecided_count"], &memo["read"]),
            (&remaining, &count, &json!("earlier-copy"))
        );
    }

    // The contractor keeps the record of their consent.
    let report = crate::api::reports::report(server, &office.scene.first, id, "contractor").await;
    assert!(report.contains("given to Lumen & Co"), "{report}");
    office.scene.reaches(office.scene.objected(&work).await, "closed").await;
    let records = server.get(format!("/api/v1/submissions/{id}/records")).by(owner).send().await;
    assert!(records.status(200).json().to_string().contains(PROVIDER));
    assert!(notes(server, id).await.is_empty());
}
