//! Legal operations cover a whole person and everything stored. `../model` tries their combinations.

use std::{
    collections::BTreeMap,
    io::{Cursor, Read as _},
};

use attestry_proof::payload::withdrawal::{Purpose, Scope};
use serde_json::{Value, json};

use super::{Scene, mail::Desk};
use crate::api::{
    clock,
    flags::Office,
    support::{Answer, Draft, Member, Server, Work, fsck, review, stay_on_sqlite, withdrawal},
};

async fn export(server: &Server, officer: &Member, of: Value, reader: &str) -> Answer {
    let request = json!({ "of": of, "reader": reader, "natives": true });
    server.post("/api/v1/packs?purpose=legal").json(&request).by(officer).send().await
}

fn unpacked(answer: Answer) -> BTreeMap<String, Vec<u8>> {
    let mut archive = zip::ZipArchive::new(Cursor::new(answer.status(200).body)).unwrap();
    let count = archive.len();
    let entry = |at| {
        let (mut entry, mut bytes) = (archive.by_index(at).unwrap(), Vec::new());
        entry.read_to_end(&mut bytes).unwrap();
        (entry.name().unwrap().to_string(), bytes)
    };
    (0..count).map(entry).collect()
}

/// The rows of the load file, by column name.
fn load_file(pack: &BTreeMap<String, Vec<u8>>) -> Vec<BTreeMap<String, String>> {
    let text = std::str::from_utf8(&pack["loadfile.dat"]).unwrap().trim_start_matches('\u{feff}');
    let cells = |line: &str| -> Vec<String> {
        line.split('\u{14}').map(|cell| cell.trim_matches('þ').to_owned()).collect()
    };
    let names = cells(text.lines().next().unwrap());
    text.lines().skip(1).map(|line| names.iter().cloned().zip(cells(line)).collect()).collect()
}

fn linked<'a>(pack: &'a BTreeMap<String, Vec<u8>>, link: &str) -> &'a [u8] {
    &pack[&link.replace('\\', "/")]
}

#[tokio::test]
async fn a_production_has_every_version_and_says_which_one_a_release_delivered() {
    let office = Office::on(Server::start().await).await;
    let Scene { server, owner, first, .. } = &office.scene;
    let request = [("brief.txt", &b"Write a memo."[..])];
    let disputed = [("rates.txt", &b"The rates of Acme."[..])];
    let work = Work::with_files(server, owner, [&request, &disputed]).await.unwrap();
    work.attest(server, owner).await;
    office.accept(&work, owner).await;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let body = json!({ "version": "1.0", "purpose": "evaluation" });
    let created = server.post("/api/v1/programs/pilot/releases").json(&body).by(&admin).send();
    created.await.status(201);
    let harmless = [("memo.txt", &b"Nothing to see."[..])];
    let amended = Work::under(work.id, server, owner, [&request, &harmless]).await.unwrap();
    amended.attest(server, owner).await;

    let pack = unpacked(export(server, first, json!({ "release": "1.0" }), "legal").await);
    let rows = load_file(&pack);
    let row = |name: &str| rows.iter().find(|row| row["FILENAME"] == name).unwrap();
    let fields = |name| ["VERSION", "ISCURRENT", "RELEASES"].map(|it| row(name)[it].as_str());
    assert_eq!((fields("rates.txt"), fields("memo.txt")), (["1", "N", "1.0"], ["2", "Y", ""]));
    let old = row("rates.txt");
    assert_eq!(linked(&pack, &old["NATIVELINK"]), disputed[0].1);
    assert_eq!(linked(&pack, &old["TEXTLINK"]), disputed[0].1);
    assert_eq!(old["CUSTODIANNAME"], "Name of owner@example.org");
    assert_eq!(old["DATESUPERSEDED"], row("memo.txt")["DATESUBMITTED"]);
    assert_eq!((&old["FAMILYID"], &old["BEGATTACH"]), (&work.id.to_string(), &rows[0]["DOCID"]));
    let table = String::from_utf8_lossy(&pack["submissions.csv"]);
    assert!(table.contains("1.0: task request version 1 and deliverable version 1"), "{table}");

    let other = server.person(&["contractor"], "other@example.org").await;
    let both = json!({ "submissions": [work.id, Work::attested(server, &other).await.id] });
    let refused = export(server, first, both, "contractor").await.status(400).json();
    assert!(refused["detail"].as_str().unwrap().contains("by 2 contractors"), "{refused}");
}

#[tokio::test]
async fn an_attachment_is_found_and_exported_only_by_the_officers_of_its_case() {
    const LETTER: &[u8] = b"A letter about kestrels.";
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let (case, link) = desk.noticed_on("dsa-notice", &[]).await;
    let path = format!("{}/files?name=letter.txt", link.strip_prefix(&server.url).unwrap());
    server.post(path).body(LETTER).send().await.status(201);
    let search = async |by: &Member| {
        let body = json!({ "search": { "words": "falcons OR kestrels" } });
        let call = server.post("/api/v1/searches/content?purpose=legal").json(&body).by(by);
        let other = call.send().await.status(200).json()["other"].clone();
        (other["unread"] == 0).then(|| other["found"].clone())
    };
    let found = server.until("the attachment is read", async || search(officer).await).await;
    assert_eq!((&found[0]["kind"], &found[0]["id"]), (&json!("attachment"), &json!(case)));
    let stranger = server.person(&["legal"], "pilot@example.org").await;
    assert_eq!(search(&stranger).await, Some(json!([])));

    let pack = unpacked(export(server, officer, json!({ "case": case }), "legal").await);
    assert_eq!(linked(&pack, &load_file(&pack)[0]["NATIVELINK"]), LETTER);
    assert!(!desk.is_on_disk("kestrels"), "the index has no text");
}

#[tokio::test]
async fn the_upgrade_opens_a_case_for_an_erasure_request_that_was_dropped() {
    const MIGRATION: &str = include_str!("../../../migrations/sqlite/ledger/0038_persons.sql");
    stay_on_sqlite();
    let scene = Scene::on(clock::start().await).await;
    let Scene { server, owner, first, .. } = &scene;
    let mut work = Vec::new();
    for erasure in ["requested", "not-requested"] {
        let id = Work::attested(server, owner).await.id;
        let (policies, scope) = (server.service.policies(), Scope::Purposes(Purpose::ALL.to_vec()));
        let payload = withdrawal(policies.clauses(), id, scope).to_bytes();
        let draft = Draft::new(owner, id, payload, server.now()).edit("not-requested", erasure);
        server.send(&draft, owner).await.status(201);
        work.push(id);
    }
    server.change("UPDATE submissions SET case_due = 0").await;
    server.settle().await;
    assert!(scene.cases().await.is_empty());

    server.change(MIGRATION.rsplit("\n\n").next().unwrap()).await;
    server.settle().await;
    server.settle().await;
    let [case] = scene.cases().await[..] else { panic!("one of them asked for erasure") };
    assert_eq!(server.case(first, case).await["concerned"], json!([work[0]]));
    fsck(scene.server).await;
}

#[tokio::test]
async fn what_a_revoked_reviewer_accepted_is_offered_for_a_second_review() {
    let office = Office::on(Server::start().await).await;
    let Scene { server, owner, .. } = &office.scene;
    let other = server.person(&["reviewer"], "ruth@example.org").await;
    let work = Work::attested(server, owner).await;
    office.accept(&work, owner).await;
    let listed = async || {
        let call = server.get("/api/v1/programs/pilot/submissions?show=second-review").by(&other);
        let listed = call.send().await.status(200).json();
        listed.as_array().unwrap().iter().map(|it| it["id"].clone()).collect::<Vec<_>>()
    };
    assert!(listed().await.is_empty());
    server.revoke(&server.admin, &office.reviewer, "misuse").await.status(201);
    assert_eq!(listed().await, [json!(work.id)]);
    let page = office.page(&other, "/review?show=second-review".to_owned()).await;
    assert!(page.contains(&work.id.to_string()), "{page}");

    let again = review(server, &other, work.id, &work.leaves(server, owner).await, false);
    server.send(&again, &other).await.status(201);
    assert!(listed().await.is_empty() && !office.is_cleared(&work).await);
}

#[tokio::test]
async fn a_program_can_allow_work_that_was_not_done_on_the_job() {
    let server = Server::start().await;
    let body = json!({ "name": "made", "clearance_policy": "commissioned" });
    server.post("/api/v1/programs").json(&body).by(&server.admin).send().await.status(201);
    for (program, flags) in [("pilot", 1), ("made", 0)] {
        let owner = server.person_in(program, &["contractor"], "owner@example.org").await;
        let work = Work::stored(&server, &owner).await;
        let work = work.answering(r#"on_the_job = "yes""#, r#"on_the_job = "no""#);
        work.attest(&server, &owner).await;
        let told = server.get(format!("/api/v1/submissions/{}/flags", work.id)).by(&owner).send();
        let told = told.await.status(200).json();
        let raised = told["flags"].as_array().unwrap().iter();
        assert_eq!(raised.filter(|it| it["flag"] == "not-on-the-job").count(), flags, "{told}");
    }
}
