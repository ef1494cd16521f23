//! A submission's attestations are logged together or not at all.

use attestry_proof::payload::withdrawal::Scope;
use futures_util::future::{join, join_all};
use serde_json::{Value, json};

use crate::api::support::{Draft, Member, Server, Work, fsck, withdrawal};

async fn signed_work(server: &Server, owner: &Member) -> (Work, Vec<Vec<u8>>) {
    let work = Work::stored(server, owner).await;
    let drafts = work.statements(server, owner);
    (work, drafts.iter().map(|draft| draft.signed(owner).encode()).collect())
}

fn withdrawing(server: &Server, owner: &Member, work: &Work) -> Vec<u8> {
    let payload = withdrawal(server.service.policies().clauses(), work.id, Scope::Everything);
    Draft::new(owner, work.id, payload.to_bytes(), server.now()).signed(owner).encode()
}

fn column(results: &Value, name: &str) -> Vec<Value> {
    results.as_array().unwrap().iter().map(|it| it[name].clone()).collect()
}

#[tokio::test]
async fn one_bad_statement_logs_nothing_and_is_named() {
    let server = crate::api::clock::start().await;
    let (owner, other) = (server.contractor().await, server.contractor().await);
    let (work, good) = signed_work(&server, &owner).await;
    let (drafts, size) = (work.statements(&server, &owner), server.size());
    let signed = |draft: Draft| draft.signed(&owner).encode();
    for (position, bad, status, kind) in [
        (0, drafts[0].signed(&other).encode(), 403, "signature-invalid"),
        (6, drafts[6].signed(&other).encode(), 403, "signature-invalid"),
        (3, drafts[3].signed(&owner).bare().encode(), 400, "payload-missing"),
        (4, signed(drafts[4].clone().edit("\"salt\"", "\"pepper\"")), 422, "payload-schema"),
        (5, signed(drafts[5].clone().claim(6, 1_000_000_000)), 400, "stale-iat"),
        (6, signed(server.draft(&owner)), 400, "malformed-request"),
        (6, server.draft_about(&other, work.id).signed(&other).encode(), 400, "malformed-request"),
        (6, signed(drafts[2].clone()), 400, "malformed-request"),
        (2, withdrawing(&server, &owner, &work), 400, "malformed-request"),
    ] {
        let mut statements = good.clone();
        statements[position] = bad;
        let problem = server.attest(&statements).await.status(status).json();
        assert_eq!(problem["type"], format!("urn:attestry:problem:{kind}"));
        assert_eq!(problem["statement"], position, "{problem}");
        assert!(
            problem["detail"].as_str().unwrap().contains(&format!("statement {} ", position + 1)),
            "{problem}"
        );
    }
    for statements in
        [vec![], [&good[..], &good[..1]].concat(), vec![good[0].clone(), good[1][..99].to_vec()]]
    {
        server.attest(&statements).await.status(400);
    }
    assert_eq!(server.size(), size);
    let results = server.attest(&good).await.status(201).json();
    assert_eq!(column(&results, "index"), Vec::from_iter(size.0..size.0 + 7));
    fsck(server).await;
}

#[tokio::test]
async fn a_request_can_be_repeated_after_an_earlier_client_a_restart_and_a_revocation() {
    let server = crate::api::clock::start().await;
    let owner = server.contractor().await;
    let ((_, statements), (_, unfinished)) =
        (signed_work(&server, &owner).await, signed_work(&server, &owner).await);
    for statement in statements[..3].iter().chain(&unfinished[..2]) {
        server.register(statement).await;
    }
    let first = server.attest(&statements).await.status(201).json();
    assert_eq!(column(&first, "appended"), [false, false, false, true, true, true, true]);
    let server = crate::api::clock::restarted(server).await;
    for is_revoked in [false, true] {
        if is_revoked {
            server.revoke(&server.admin, &owner, "lost").await.status(201);
        }
        let again = server.attest(&statements).await.status(201).json();
        assert_eq!(column(&again, "index"), column(&first, "index"));
        assert_eq!(column(&again, "appended"), [false; 7]);
    }
    let problem = server.attest(&unfinished).await.status(403).json();
    assert_eq!(problem["cause"]["code"], "key-revoked");
    assert_eq!(
        [&problem["type"], &problem["statement"]],
        [&json!("urn:attestry:problem:revoked-key"), &json!(2)]
    );
    fsck(server).await;
}

#[tokio::test]
async fn nothing_comes_between_the_statements_of_a_submission() {
    let server = crate::api::clock::start().await;
    let owner = server.contractor().await;
    let works = join_all((0..6).map(|_| signed_work(&server, &owner))).await;
    let race = async |(number, (work, statements)): (usize, &(Work, Vec<Vec<u8>>))| {
        // The first is withdrawn beforehand, the second afterwards, and the others meanwhile.
        let withdrawal = withdrawing(&server, &owner, work);
        match number {
            0 => drop(server.register(&withdrawal).await),
            1 => drop(server.attest(statements).await.status(201)),
            _ => {}
        }
        let (answer, withdrawn) =
            join(server.attest(statements), server.register(&withdrawal)).await;
        let events = work.custody(&server, &owner).await;
        let attested =
            events.iter().filter(|it| it["kind"] != "withdrawal" && it["kind"] != "status");
        let attested = Vec::from_iter(attested.map(|it| it["index"].as_u64().unwrap()));
        match attested.first().copied() {
            Some(first) => {
                assert_eq!(attested, Vec::from_iter(first..first + 7));
                assert_eq!(column(&answer.status(201).json(), "index"), attested);
                assert!(first < withdrawn);
            }
            None => assert_eq!(answer.status(409).json()["type"], "urn:attestry:problem:withdrawn"),
        }
        attested.len()
    };
    assert_eq!(join_all(works.iter().enumerate().map(race)).await[..2], [0, 7]);
    fsck(server).await;
}
