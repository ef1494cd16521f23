//! `verify --status` finds what an operator left out of an audit pack.

use std::fs;

use attestry_proof::custody::{CustodyRecord, to_csv};

use crate::cli::{
    export::{cleared, export, files, pack, relisted, resigned},
    scene::Scene,
    support::{DONE, REFUSED, USAGE, attestry},
    sync::published,
    takedown::until,
};

/// Drops the withdrawal and all that followed it, and signs the index again with the service's key.
fn without_withdrawal(scene: &Scene, whole: &str) -> (String, u64) {
    let mut files = files(whole);
    let mut record: CustodyRecord = serde_json::from_slice(&files["custody.json"]).unwrap();
    let place = record.events.iter().position(|event| event.event == "withdrawal").unwrap();
    let dropped = record.events.split_off(place);
    for event in &dropped {
        files.remove(&format!("statements/{:010}.cose", event.index)).unwrap();
        files.remove(&format!("payloads/{}.json", event.payload_sha256));
    }
    files.insert("custody.json".into(), record.to_json());
    files.insert("custody.csv".into(), to_csv(&record));
    let key = attestry::keys::file::read(&scene.service.data.join("keys/service.pem")).unwrap();
    let index = relisted(&files);
    files.insert("pack.cose".into(), resigned(&files["pack.cose"], &index, &key));
    files.insert("pack.json".into(), index);
    pack(&scene.path("forged.zip"), &files);
    (scene.at("forged.zip"), dropped[0].index)
}

#[test]
fn an_omitted_withdrawal_is_found_with_a_state_an_older_state_or_an_export() {
    let (scene, id) = cleared();
    let (state, trust) = (scene.at("log.state"), scene.trust());
    published(&scene, &state, "cleared");
    let early_state = scene.at("early.state");
    fs::copy(&state, &early_state).unwrap();
    let early = export(&scene, &id, "early.zip", &[]);
    scene.run("cara", &["withdraw", &id, "--yes"]).exits(DONE);
    published(&scene, &state, "withdrawn");
    let whole = export(&scene, &id, "whole.zip", &[]);
    let entries = scene.entries();
    until("the newest checkpoint", || {
        let synced = scene.run("lena", &["sync", "--state", &state]).exits(DONE).json();
        (synced["size"].as_u64().unwrap() >= entries).then_some(())
    });
    let exported = scene.at("log.entries");
    scene.run("lena", &["sync", "--export", &exported]).exits(DONE);
    scene.run("lena", &["sync", "--export", &exported]).exits(USAGE);
    let older = scene.at("older.state");
    let kept = fs::read_to_string(&state).unwrap();
    fs::write(&older, format!("{}}}", kept.rsplit_once(",\"subjects\":").unwrap().0)).unwrap();

    let (forged, withdrawal) = without_withdrawal(&scene, &whole);
    let verify = |pack: &str, status: &str| {
        attestry(&["verify", pack, "--trust", &trust, "--status", status])
    };
    let has = |text: String, words: &str| assert!(text.contains(words), "{words}: {text}");
    let unchecked = "VERIFIED: completeness was not checked";
    has(attestry(&["verify", &forged, "--trust", &trust]).exits(DONE).stdout, unchecked);
    let index: serde_json::Value = serde_json::from_slice(&files(&whole)["pack.json"]).unwrap();
    let last = index["size"].as_u64().unwrap() - 1;
    for status in [&state, &exported] {
        let complete = format!("VERIFIED: complete up to entry {last}");
        has(verify(&whole, status).exits(DONE).stdout, &complete);
        has(verify(&forged, status).exits(REFUSED).stdout, &format!("omits entry {withdrawal} "));
        has(verify(&early, status).exits(DONE).stdout, "its status is ");
    }
    has(verify(&whole, &older).exits(DONE).stdout, unchecked);
    has(verify(&forged, &older).exits(REFUSED).stdout, "which sets the status to");
    has(verify(&forged, &early_state).exits(DONE).stdout, "does not cover the rest of the pack");
    scene.run("lena", &["sync", "--state", &older]).exits(DONE);
    has(verify(&whole, &older).exits(DONE).stdout, "complete up to entry");

    // The export has no names, and fails if it is cut short or changed.
    let mut bytes = fs::read(&exported).unwrap();
    assert!(!String::from_utf8_lossy(&bytes).contains("@example"));
    fs::write(&exported, &bytes[..bytes.len() - 1]).unwrap();
    verify(&whole, &exported).exits(USAGE).says("incomplete or damaged");
    let at = bytes.windows(id.len()).position(|window| window == id.as_bytes()).unwrap();
    bytes[at] = if bytes[at] == b'a' { b'b' } else { b'a' };
    fs::write(&exported, bytes).unwrap();
    verify(&whole, &exported).exits(USAGE);
}
