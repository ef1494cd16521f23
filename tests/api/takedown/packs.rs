//! Combined audit packs, on either database.

use std::fs;

use attestry_verify::Arguments;
use serde_json::json;

use super::{Scene, matter_id};
use crate::api::support::{Work, hold, hold_on};

#[tokio::test]
async fn a_combined_pack_verifies_and_a_request_without_a_valid_scope_is_refused() {
    let scene = Scene::new().await;
    let Scene { server, owner, first, .. } = &scene;
    let (work, other) = (Work::attested(server, owner).await, Work::attested(server, owner).await);
    let held = matter_id();
    server.send(&hold(server, first, held, hold_on(&[work.id])), first).await.status(201);
    let at = |name: &str| server.directory.path().join(name);
    let trust = format!("log {}\nquorum none\n", server.service.log().verifier_key());
    fs::write(at("log.policy"), trust).unwrap();
    let export = async |of: serde_json::Value, query: &str| {
        let request = json!({ "of": of, "reader": "legal", "natives": true });
        server.post(format!("/api/v1/packs{query}")).json(&request).by(first).send().await
    };

    let person = json!({ "person": owner.thumbprint().to_string() });
    let both = json!({ "submissions": [other.id, work.id] });
    for (of, count) in [(json!({ "hold": held }), 1), (person, 2), (both, 2)] {
        let before = server.size();
        let answer = export(of, "?purpose=legal").await.status(200);
        assert_eq!(answer.header("attestry-submissions"), count.to_string());
        assert!(server.size().0 >= before.0 + count, "each submission's export is logged");
        fs::write(at("pack.zip"), &answer.body).unwrap();
        let report = attestry_verify::run(&Arguments::of(vec![at("pack.zip")], at("log.policy")));
        let report = report.unwrap();
        assert!(report.verified, "{}", report.to_text(false));
        assert_eq!(report.combined_packs[0].submissions as u64, count);
    }

    export(json!({ "hold": held }), "").await.status(400);
    export(json!({ "submissions": [] }), "?purpose=legal").await.status(400);
    export(json!({ "submissions": [work.id, held] }), "?purpose=legal").await.status(404);
    let many: Vec<_> = (0..25_001).map(uuid::Uuid::from_u128).collect();
    let refused = export(json!({ "submissions": many }), "?purpose=legal").await.status(400);
    assert!(refused.json()["detail"].as_str().unwrap().contains("at most 25000"));
}
