//! A pack has what its reader may have, and nothing that the service refuses them.

use serde_json::{Value, json};

use super::{Scene, matter_id};
use crate::api::{
    duplicates::{BRIEF, text},
    matters::{assert_verifies, attach, text_of, unzipped},
    portal::Portal,
    support::{Step, Work, counter_notice, hold, hold_on},
};

async fn pack(scene: &Scene, of: Value, reader: &str) -> Vec<u8> {
    let request = json!({ "of": of, "reader": reader, "natives": true });
    let call = scene.server.post("/api/v1/packs?purpose=legal").json(&request).by(&scene.first);
    let pack = call.send().await.status(200).body;
    assert_verifies(&scene.server, &pack).await;
    pack
}

/// Packs are not compressed.
fn has(pack: &[u8], marker: &str) -> bool {
    pack.windows(marker.len()).any(|it| it == marker.as_bytes())
}

#[tokio::test]
async fn only_legal_officers_get_the_attachments_of_a_case() {
    let scene = Scene::new().await;
    let (server, officer) = (&scene.server, &scene.first);
    let work = Work::attested(server, &scene.owner).await;
    let case = crate::api::matters::open(server, officer, "dsa-notice").await;
    let advice = "Our position is weak, and we should settle.";
    attach(server, officer, case, "internal", "weak-position.txt", advice.as_bytes())
        .await
        .status(201);
    let list = server.case_list(officer, case, &[work.id.to_string()]).await;
    server.step(officer, case, &Step::new("triaged", "content-identified").concerns(list)).await;

    assert!(has(&pack(&scene, json!({ "case": case }), "legal").await, advice));
    for reader in ["auditor", "reviewer", "contractor", "public"] {
        let pack = pack(&scene, json!({ "case": case }), reader).await;
        assert!(!has(&pack, advice) && !has(&pack, "weak-position"), "{reader}");
        let report = text_of(&unzipped(&pack)["report.pdf"]);
        assert!(reader != "auditor" || report.contains("only legal officers may read"), "{report}");
    }
}

#[tokio::test]
async fn an_access_export_leaves_out_only_quarantined_files_and_has_the_counter_notice() {
    let scene = Scene::new().await;
    let (server, owner, officer) = (&scene.server, &scene.owner, &scene.first);
    let contents = ["The disputed tariff.", "An undisputed memo."];
    let mut works = Vec::new();
    for content in contents {
        let work = Work::with_files(server, owner, [BRIEF, &[("a.txt", content.as_bytes())]]).await;
        works.push(work.unwrap());
        works.last().unwrap().attest(server, owner).await;
    }
    let case = scene.quarantined("trade-secret", &[works[0].id.to_string()]).await;
    server.step(officer, case, &Step::new("reviewing", "review-begun")).await;
    server.step(officer, case, &Step::new("upheld", "secret-shown").because("It is theirs.")).await;
    let objection = "I worked these rates out myself.";
    let fields =
        [("claimant", "Ada"), ("contact-email", "owner@example.org"), ("explanation", objection)];
    let draft = counter_notice(server, owner, (works[0].id, case), ("objection", &fields));
    server.send(&draft, owner).await.status(201);

    let pack =
        pack(&scene, json!({ "person": owner.thumbprint().to_string() }), "contractor").await;
    assert_eq!([contents[0], contents[1], objection].map(|it| has(&pack, it)), [false, true, true]);
    let report = text_of(&unzipped(&pack)["report.pdf"]);
    assert!(report.contains(&format!("but not their files: {}", works[0].id)), "{report}");
    let exposure = server.get(format!("/api/v1/cases/{case}/exposure")).by(officer).send().await;
    let exposure = exposure.status(200).json();
    let activities = Vec::from_iter(exposure.as_array().unwrap().iter().map(|it| &it["activity"]));
    assert_eq!(activities, [&json!("exported-records")]);
}

#[tokio::test]
async fn an_access_export_leaves_out_a_copy_of_claimed_content() {
    let scene = Scene::new().await;
    let (server, owner) = (&scene.server, &scene.owner);
    let secret = [b"the-tariff ".to_vec(), text(&[0..500, 1_000..1_500], u32::MAX)].concat();
    let mut works = Vec::new();
    for _ in 0..2 {
        let work = Work::with_files(server, owner, [BRIEF, &[("a.txt", &secret)]]).await.unwrap();
        work.attest(server, owner).await;
        works.push(work);
    }
    let person = json!({ "person": owner.thumbprint().to_string() });
    assert!(has(&pack(&scene, person.clone(), "contractor").await, "the-tariff"));

    let case = scene.objected(&works[0]).await;
    scene.reaches(case, "closed").await;
    server.settle().await;
    let export = pack(&scene, person, "contractor").await;
    assert!(!has(&export, "the-tariff"));
    let report = text_of(&unzipped(&export)["report.pdf"]);
    assert!(report.contains(&format!("but not their files: {}", works[1].id)), "{report}");

    let request = json!({ "of": { "case": case }, "reader": "claimant" });
    let call = server.post("/api/v1/packs?purpose=case").json(&request).by(&scene.first);
    let package = call.send().await.status(200).body;
    let report = text_of(&unzipped(&package)["report.pdf"]);
    assert!(
        !report.contains("None visible") && report.contains("See matter/response.pdf"),
        "{report}"
    );
}

#[tokio::test]
async fn a_draft_with_a_claimed_file_is_not_exported_and_the_letter_tells_of_it() {
    let scene = Scene::new().await;
    let (server, owner, officer) = (&scene.server, &scene.owner, &scene.first);
    let secret = [b"the-tariff ".to_vec(), text(&[0..500, 1_000..1_500], u32::MAX)].concat();
    let work = Work::with_files(server, owner, [BRIEF, &[("a.txt", &secret)]]).await.unwrap();
    work.attest(server, owner).await;
    let portal = Portal::new(server, "portal", &["create"]).await;
    let draft = portal.prepare_with("copy", "owner@example.org", secret).await;
    portal.prepare_with("other", "owner@example.org", b"An undisputed memo.".to_vec()).await;
    let case = scene.decided_against(&[work.id.to_string()]).await;
    let export =
        pack(&scene, json!({ "person": owner.thumbprint().to_string() }), "contractor").await;
    assert_eq!(["the-tariff", "An undisputed memo."].map(|it| has(&export, it)), [false, true]);

    server.send(&hold(server, officer, matter_id(), hold_on(&[draft])), officer).await.status(201);
    server.step(officer, case, &Step::new("remediating", "erasure-approved")).await;
    let letter = async || {
        let reply = server.get(format!("/api/v1/cases/{case}/reply")).by(officer).send().await;
        Some(reply.status(200).json()["draft"].to_string())
            .filter(|it| it.contains("We have erased"))
    };
    let letter = scene.until("the erasure", letter).await;
    assert!(letter.contains("We still store a copy in 1 portal draft."), "{letter}");
}
