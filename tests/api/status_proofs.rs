//! Status proofs: true ones verify with their age, and a false one that the service signed is refuted.

use std::{
    fs,
    time::{Duration, SystemTime},
};

use attestry_proof::{
    cose::{Attachments, UnsignedStatement, statement::split_statements},
    hash::Hash,
    status_proof::StatusClaim,
};
use serde_json::json;

use crate::{
    api::{
        matters::{verify, write_trust},
        recipients::Taken,
        support::Server,
    },
    cli::{
        page::verdict_on,
        support::{DONE, REFUSED, attestry},
    },
};

/// A proof with another claim under the service's own signature, and with genesis and these entries.
fn forged(
    server: &Server,
    proof: &[u8],
    entries: &[u8],
    change: impl FnOnce(&mut StatusClaim),
) -> Vec<u8> {
    let parts = split_statements(proof, 8).unwrap();
    let (mut claim, _, signed) = StatusClaim::in_statement(parts[0]).unwrap();
    change(&mut claim);
    let payload = serde_json::to_vec(&claim).unwrap();
    let unsigned = UnsignedStatement::new(signed.header().clone(), Hash::of(&payload)).unwrap();
    let signature = server.service.log().signers().service.sign(&unsigned.to_be_signed()).unwrap();
    let first = Attachments { payload: Some(payload), ..Attachments::default() }
        .encode(&unsigned.attach(signature))
        .unwrap();
    [&first, entries, parts[2]].concat()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_true_proof_verifies_and_a_false_one_becomes_evidence() {
    let taken = Taken::new().await;
    let (server, id) = (taken.server(), taken.works[0].id);
    let path = format!("/api/v1/submissions/{id}/status-proof");
    server.get(&path).send().await.status(401);
    let cleared = server.get(&path).by(&taken.lab).send().await.status(200).body;
    assert!(cleared.len() <= 8 << 10, "{} bytes", cleared.len());
    let mut report = verify(server, &[&cleared]).await;
    let days = |count: u64| Duration::from_secs(count * 86_400);
    for (limit, is_met) in [(None, true), (Some(days(4)), true), (Some(days(2)), false)] {
        report.check_age(SystemTime::now() + days(3), limit);
        let text = report.to_text(false);
        assert!(
            report.verified == is_met
                && text.contains("3 days old")
                && text.contains("was cleared for"),
            "{text}"
        );
    }
    let mut redated = cleared.clone();
    redated[cleared.windows(5).position(|it| it == b"as_of").unwrap() + 10] += 1;
    assert!(!verify(server, &[&redated]).await.verified);
    let mut unsigned = cleared.clone();
    unsigned[split_statements(&cleared, 8).unwrap()[0].len() - 40] ^= 1;
    assert_eq!(
        verify(server, &[&unsigned]).await.status_proofs[0].code,
        Some("status-proof-signature")
    );

    taken.officers.withdraw(id).await;
    let withdrawn = server.get(&path).by(&taken.lab).send().await.status(200).body;
    let (old, new) =
        (split_statements(&cleared, 8).unwrap(), split_statements(&withdrawn, 8).unwrap());
    let earlier = StatusClaim::in_statement(old[0]).unwrap().0;
    let tomorrow =
        attestry_proof::payload::fields::Timestamp::from_unix_seconds(server.now() + 86_400)
            .unwrap();
    let beyond = forged(server, &withdrawn, new[1], |claim| claim.entries.push(claim.size));
    assert!(!verify(server, &[&beyond]).await.verified);
    let lies = [
        forged(server, &withdrawn, old[1], |claim| claim.status_entry = earlier.status_entry),
        forged(server, &withdrawn, new[1], |claim| {
            claim.entries.retain(|index| *index != earlier.entries[0])
        }),
        forged(server, &withdrawn, new[1], |claim| claim.entries.insert(0, 1)),
        forged(server, &cleared, old[1], |claim| claim.as_of = tomorrow),
    ];
    let folder = tempfile::tempdir().unwrap();
    let [trust, key, proof, evidence] =
        ["log.policy", "lab.pem", "status.cose", "status.evidence.cose"]
            .map(|name| folder.path().join(name).display().to_string());
    write_trust(server, trust.as_ref()).await;
    taken.lab.write_key(key.as_ref());
    let monitor = |bytes: &[u8]| {
        fs::write(&proof, bytes).unwrap();
        attestry(&[
            "--json",
            "monitor",
            "--proof",
            &proof,
            "--server",
            &server.url,
            "--key",
            &key,
            "--trust",
            &trust,
        ])
    };
    assert_eq!(monitor(&cleared).exits(DONE).json()["proofs"][0]["later_status"], "withdrawn");
    verdict_on(&proof, &trust).verified().shows("cleared, training, evaluation");
    for lie in lies {
        assert!(verify(server, &[&lie]).await.verified, "by itself, a lie cannot be told");
        assert_eq!(monitor(&lie).exits(REFUSED).json()["proofs"][0]["evidence"], json!(evidence));
        let report = verify(server, &[&fs::read(&evidence).unwrap()]).await;
        assert_eq!(
            (report.verified, report.status_proofs[0].code),
            (false, Some("status-proof-false"))
        );
    }
    verdict_on(&evidence, &trust).refused("false status proof");
}
