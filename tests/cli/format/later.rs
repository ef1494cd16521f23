//! Reading what a later release wrote.

use attestry_proof::{
    cose::{ContentType, Header, Subject, UnsignedStatement, statement::Algorithm},
    hash::{Hash, leaf_hash},
};
use attestry_service::Service;
use attestry_store::ledger::{Candidate, StoredPayload};
use serde_json::{Value, json};
use uuid::Uuid;

use super::{fails_with, opened};
use crate::cli::{
    releases::Released,
    support::{REFUSED, USAGE, attestry},
};

/// A withdrawn status with more members, as a later release might write it.
fn later_status(service: &Service, id: &str, more: &Value) -> Candidate {
    let body = json!({ "subject": id, "status": "withdrawn", "purposes": [], "effective_at": "2026-03-01T00:00:00Z" });
    let mut payload = json!({ "schema": 1, "type": "status", "body": body });
    payload.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let (bytes, log) = (payload.to_string().into_bytes(), service.log());
    let (signer, subject) = (&log.signers().service, Subject::Submission(id.parse().unwrap()));
    let (issuer, issued_at, content_type) =
        (signer.public_key().thumbprint(), service.now(), ContentType::Status);
    let audience = log.origin().to_owned();
    let header =
        Header { algorithm: Algorithm::EdDsa, issuer, subject, audience, issued_at, content_type };
    let unsigned = UnsignedStatement::new(header, Hash::of(&bytes)).unwrap();
    let signature = signer.sign(&unsigned.to_be_signed()).unwrap();
    let statement = unsigned.attach(signature);
    Candidate {
        entry: statement.entry_bytes(),
        leaf_hash: statement.leaf_hash(),
        issued_at,
        subject,
        issuer,
        content_type: content_type.as_str(),
        payload_digest: Hash::of(&bytes),
        payload: StoredPayload::Public(bytes),
        preconditions: Vec::new(),
        effects: Vec::new(),
    }
}

fn with_later_content_type(mut candidate: Candidate) -> Candidate {
    let at = candidate.entry.windows(11).position(|it| it == b"status+json").unwrap();
    candidate.entry[at..at + 6].copy_from_slice(b"future");
    let content_type = "application/vnd.attestry.future+json";
    Candidate { leaf_hash: leaf_hash(&candidate.entry), content_type, ..candidate }
}

#[test]
fn recalls_are_carried_out_beside_an_entry_that_needs_a_later_release() {
    let Released { scene, ids: [unclear, recalled] } = Released::taken_along();
    let scene = scene.restarted_after(|data| {
        opened(data, async |service| {
            let other = later_status(service, &Uuid::from_u128(7).to_string(), &json!({}));
            for candidate in [
                later_status(
                    service,
                    &unclear,
                    &json!({ "unless": "held", "critical": ["unless"] }),
                ),
                with_later_content_type(other),
                later_status(service, &recalled, &json!({ "remark": "optional" })),
            ] {
                service.log().append(candidate).await.unwrap();
            }
        });
    });
    let (state, release) = (scene.at("log.state"), scene.at("release"));
    let synced = scene
        .run("lab", &["sync", "--state", &state])
        .exits(REFUSED)
        .says("update Attestry")
        .json();
    assert_eq!(
        (&synced["recalled"], &synced["suspended"]),
        (&json!([recalled]), &json!([unclear]))
    );
    let verified =
        attestry(&["verify", &release, "--trust", &scene.at("trust.policy"), "--status", &state]);
    verified.exits(USAGE).says("update Attestry");
    fails_with(&scene.run("lab", &["purge", &release, "--state", &state]), "update Attestry");
    let is_kept = |id: &str| scene.path("release/submissions").join(id).exists();
    assert!(is_kept(&unclear) && !is_kept(&recalled) && !scene.path("release.purge").exists());
    let monitored = scene
        .run("lab", &["monitor", "--once", "--state", &scene.at("monitor.state")])
        .exits(REFUSED)
        .json();
    let problems =
        monitored["findings"].as_array().unwrap().iter().filter(|it| it["severity"] == "problem");
    assert_eq!(Vec::from_iter(problems.map(|it| &it["kind"])), ["unknown-format"; 2]);
}
