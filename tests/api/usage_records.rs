//! A usage record says nothing by default, and nothing against what its signer's client knows.

use std::collections::BTreeMap;

use attestry_proof::payload::withdrawal::Scope;
use serde_json::Value;

use crate::{
    api::{releases::Scene, support::lab::Lab},
    cli::support::{DONE, REFUSED, USAGE},
};

/// Records a run, and returns its kind and the clauses that it does not affirm.
fn signed(lab: &Lab, run: &str, more: &str) -> (String, BTreeMap<String, String>) {
    let done = lab
        .run(&format!("--json use pilot 1.0 --model m --yes --run {run} --out {run}{more}"))
        .exits(DONE)
        .json();
    let payload: Value =
        serde_json::from_slice(&lab.read(done["payload_file"].as_str().unwrap())).unwrap();
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let answers = payload["envelope"]["answers"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|it| it["answer"] != "yes");
    (
        text(&payload["body"]["kind"]),
        answers.map(|it| (text(&it["clause"]), text(&it["text"]))).collect(),
    )
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn kind_date_and_recalls_are_signed_as_they_are() {
    let scene = Scene::new().await;
    let (gone, kept) = (scene.cleared().await, scene.cleared().await);
    let admin = scene.server.person(&["admin"], "eve@example.org").await;
    let release = scene.create(&admin, "1.0", "training").await.status(201).json();
    let lab = Lab::of(&scene.server, &scene.consumer).await;
    assert_eq!(signed(&lab, "plain", ""), ("training".to_owned(), BTreeMap::new()));
    assert!(signed(&lab, "other", " --kind evaluation").1["purpose"].contains("for training"));
    for (at, cause) in
        [("2099-01-01T00:00:00Z", "in the future"), ("2020-01-01T00:00:00Z", "only created at")]
    {
        lab.run(&format!("use pilot 1.0 --model m --yes --run dated --at {at}"))
            .exits(USAGE)
            .says(cause);
    }

    let created: attestry_proof::payload::fields::Timestamp =
        release["created_at"].as_str().unwrap().parse().unwrap();
    let is_later = async || (scene.server.now() > created.unix_seconds()).then_some(());
    crate::support::wait::eventually("the next second", is_later).await;
    scene.withdraw(&gone, Scope::Everything).await;
    scene.server.settle().await;
    lab.write("gone.txt", gone.id.to_string());
    lab.write("kept.txt", kept.id.to_string());
    assert!(
        signed(&lab, "late", " --only gone.txt").1["current"].starts_with("1 of the submissions")
    );
    assert!(signed(&lab, "early", &format!(" --only gone.txt --at {created}")).1.is_empty());
    assert!(signed(&lab, "rest", " --only kept.txt").1.is_empty());
    assert!(signed(&lab, "whole", " --included-recalled").1.contains_key("current"));
    let again = |run: &str| {
        lab.run(&format!("use pilot 1.0 --model m --yes --included-recalled --run {run}"))
    };
    again("whole").exits(DONE).prints("already recorded");
    lab.run(&format!("use pilot 1.0 --model m --yes --run whole --at {created}"))
        .exits(DONE)
        .says("the time was not changed");
    again("plain").exits(REFUSED).says("does not say that it included recalled work");
    lab.run("use pilot 1.0 --model m --yes --run warned").exits(DONE).says("--included-recalled");
}
