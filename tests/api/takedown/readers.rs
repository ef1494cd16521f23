//! A pack has what its reader may have, and nothing that the service refuses them.

use serde_json::{Value, json};

use super::Scene;
use crate::api::{
    duplicates::BRIEF,
    matters::{assert_verifies, attach, text_of, unzipped},
    support::{Step, Work, counter_notice},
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
