//! What was changed behind the service's back in the tables of releases is found.

use attestry::config::Storage;
use serde_json::json;

use crate::api::{
    support::{Server, Work, accepts, arrived, findings, review, stopped, used},
    takedown::damage::execute,
};

const AGREEMENT: &str = "/api/v1/programs/pilot/agreement";

/// A change, and a part of the line that tells it.
const CHANGES: [(&str, &str); 29] = [
    ("UPDATE releases SET program = 'other'", "program does not match its statement"),
    ("UPDATE releases SET version = '2.0'", "version does not match its statement"),
    ("UPDATE releases SET leaf_hash = zeroblob(32)", "leaf_hash does not match its statement"),
    ("UPDATE releases SET id = randomblob(16)", "no statement created this release"),
    ("DELETE FROM releases", "is missing, but entry"),
    ("DELETE FROM release_members", "release_members"),
    ("UPDATE release_members SET clearance = zeroblob(32)", "not the members that its statement"),
    ("DELETE FROM clearances", "clearances"),
    ("UPDATE clearances SET leaf_hash = zeroblob(32)", "clearances"),
    ("DELETE FROM uses", "is missing, but the log entry at that position records it"),
    ("UPDATE uses SET leaf_index = 3", "its log entry is not a matching"),
    ("UPDATE uses SET release = zeroblob(16)", "release does not match its statements"),
    ("UPDATE uses SET program = 'other'", "program does not match its statements"),
    ("UPDATE uses SET holder = zeroblob(32)", "holder does not match its statements"),
    ("UPDATE uses SET run = zeroblob(32)", "run does not match its statements"),
    ("UPDATE uses SET terms = zeroblob(32)", "terms does not match its statements"),
    ("UPDATE uses SET whole = 1", "whole does not match its statements"),
    ("DELETE FROM used_members", "used_members does not match its statements"),
    ("DELETE FROM arrivals", "is missing, but the log entry at that position records it"),
    ("UPDATE arrivals SET holder = zeroblob(32)", "holder does not match its statements"),
    ("DELETE FROM agreements", "is missing, but the log entry at that position records it"),
    ("UPDATE agreements SET recipient = zeroblob(32)", "recipient does not match its statements"),
    ("UPDATE agreements SET version = 9", "version does not match its statements"),
    ("UPDATE agreements SET sha256 = zeroblob(32)", "sha256 does not match its statements"),
    ("UPDATE agreements SET sha256 = NULL, text = NULL", "sha256 does not match its statements"),
    ("UPDATE agreements SET text = zeroblob(99)", "its text cannot be decrypted"),
    ("DELETE FROM acceptances", "is missing, but the log entry at that position records it"),
    ("UPDATE acceptances SET version = 9", "version does not match its statements"),
    ("UPDATE acceptances SET holder = zeroblob(32)", "holder does not match its statements"),
];

#[tokio::test]
async fn every_change_to_releases_is_named() {
    crate::api::support::stay_on_sqlite();
    let server = Server::start().await;
    let owner = server.person(&["contractor"], "ada@example.org").await;
    let reviewer = server.person(&["reviewer"], "bob@example.org").await;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let work = Work::attested(&server, &owner).await;
    let leaves = work.leaves(&server, &owner).await;
    let accepted = review(&server, &reviewer, work.id, &leaves, true);
    server.send(&accepted, &reviewer).await.status(201);
    let release = json!({ "version": "1.0", "purpose": "evaluation" });
    let made = server.post("/api/v1/programs/pilot/releases").json(&release).by(&admin);
    let release = made.send().await.status(201).json();
    let lab = server.person(&["consumer"], "lab@example.org").await;
    server.send(&used(&server, &lab, &release, "1", &[work.id]), &lab).await.status(201);
    server.send(&arrived(&server, &lab, &release, 1), &lab).await.status(201);
    let agreement = server.put(AGREEMENT).json(&json!({ "text": "Use it well." })).by(&admin);
    agreement.send().await.status(200);
    let agreement = server.get(AGREEMENT).by(&lab).send().await.status(200).json();
    server.send(&accepts(&server, &lab, &agreement), &lab).await.status(201);
    let directory = stopped(server).await;
    let storage = Storage::new(directory.path().join("data"), None);
    assert_eq!(findings(&storage).await, [""; 0]);
    let kept = directory.path().join("kept.db");
    std::fs::copy(storage.ledger(), &kept).unwrap();
    for (change, told) in CHANGES {
        std::fs::copy(&kept, storage.ledger()).unwrap();
        execute(&storage, change).await;
        let found = findings(&storage).await;
        assert!(found.iter().any(|line| line.contains(told)), "{change}: {told}\n{found:#?}");
    }
}
