//! What one member can take of the service is bounded, and counted per person.

use std::num::NonZeroU32;

use attestry_proof::payload::withdrawal::Scope;
use attestry_service::kernel::quotas::Quotas;
use futures_util::FutureExt as _;
use serde_json::json;
use tokio::{io::AsyncWriteExt as _, net::TcpStream};

use crate::api::{
    sessions::sign_in,
    support::{Answer, Draft, Member, Server, withdrawal},
};

const COPIES: &str = "/submissions/new/copies";

async fn anonymize(server: &Server, member: &Member, stand_in: usize, times: usize) -> Answer {
    let text = "Borealis\n".repeat(times);
    let row = json!({
        "kind": "term", "value": "Borealis", "count": 0, "action": "replace",
        "stand_in": "x".repeat(stand_in), "reason": "", "context": "",
    });
    let head = json!({
        "files": [{ "part": "prompt", "name": "a.txt", "size": text.len(), "mayStay": false }],
        "title": "Memo", "names": "", "party": "", "plan": { "rows": [row] }, "findsNames": false,
    });
    server.post(COPIES).body(format!("{head}\n{text}")).by(member).send().await
}

#[tokio::test]
async fn the_rate_is_counted_per_person_and_never_stops_a_withdrawal() {
    let server = Server::start().await;
    server.open_program("second").await;
    let ann = server.person_in("pilot", &["contractor"], "ann@example.org").await;
    let also_ann = server.person_in("second", &["contractor"], "Ann+2@example.org").await;
    let ben = server.contractor().await;
    let id = server.submission(&ann).await;
    server
        .service
        .set_quotas(Quotas { requests_per_second: NonZeroU32::new(1), ..Quotas::default() });
    let refusal = async |member: &Member| {
        let answer = server.get("/api/v1/profile").by(member).send().await;
        (answer.status == 429).then_some(answer)
    };
    let refused = server.until("the limit is reached", async || refusal(&ann).await).await;
    assert!(!refused.header("retry-after").is_empty());
    assert!(refused.json()["detail"].as_str().unwrap().contains("your limit of 1 requests"));
    // A key with an allowance of its own would pass ten times.
    let mut passed = 0;
    while refusal(&also_ann).await.is_none() {
        passed += 1;
    }
    assert!(passed < 10, "{passed}");
    assert!(refusal(&ben).await.is_none());

    assert_ne!(
        server.get(format!("/api/v1/submissions/{id}/envelope")).by(&ann).send().await.status,
        429
    );
    let payload = withdrawal(server.service.policies().clauses(), id, Scope::Everything);
    server.send(&Draft::new(&ann, id, payload.to_bytes(), server.now()), &ann).await.status(201);
}

#[tokio::test]
async fn the_anonymizer_refuses_copies_that_would_be_far_larger_than_the_request() {
    let server = Server::start().await;
    let ann = server.contractor().await;
    for (stand_in, times, words) in [(200_000, 10_000, "at most 256 bytes"), (256, 140_000, "")] {
        let answer = anonymize(&server, &ann, stand_in, times).await;
        assert!(answer.body.len() < 1 << 20, "{} bytes", answer.body.len());
        assert!(String::from_utf8_lossy(&answer.body).contains(words));
        assert!(answer.status.is_client_error(), "{}", answer.status);
    }
    let copy = anonymize(&server, &ann, 3, 2).await.status(200).body;
    assert!(copy.to_ascii_lowercase().ends_with(b"\nxxx\nxxx\n"));
}

#[tokio::test]
async fn stalled_uploads_to_the_anonymizer_block_only_their_senders() {
    let server = Server::start().await;
    let address = server.url.strip_prefix("http://").unwrap();
    let mut stalled = Vec::new();
    for _ in 0..2 {
        let member = server.contractor().await;
        let browser = sign_in(&server, &member).await;
        let head = format!(
            "POST {COPIES} HTTP/1.1\r\nhost: {address}\r\ncookie: {}\r\nx-csrf-token: {}\r\ncontent-length: 9000\r\n\r\n{{",
            browser.cookie(),
            browser.csrf
        );
        let is_taken = async || {
            let mut connection = TcpStream::connect(address).await.unwrap();
            connection.write_all(head.as_bytes()).await.unwrap();
            stalled.push(connection);
            (anonymize(&server, &member, 3, 1).await.status == 429).then_some(())
        };
        server.until("the upload has its sender's turn", is_taken).await;
    }
    anonymize(&server, &server.contractor().await, 3, 1).await.status(200);
}

#[tokio::test]
async fn one_member_has_two_reads_computed_at_once_and_delays_nothing_else() {
    let server = Server::start().await;
    server
        .service
        .set_quotas(Quotas { requests_per_second: NonZeroU32::new(500), ..Quotas::default() });
    let key = async || server.service.key(server.contractor().await.thumbprint()).await.unwrap();
    let (ann, ben) = (key().await, key().await);
    let admit = async |key, is_read| {
        server.service.identity.admit_member(key, is_read).await.unwrap().unwrap()
    };
    let (first, _second) = (admit(&ann, true).await, admit(&ann, true).await);
    let mut third = Box::pin(admit(&ann, true));
    assert!((&mut third).now_or_never().is_none());
    admit(&ann, false).await;
    admit(&ben, true).await;
    assert!((&mut third).now_or_never().is_none());
    first.answered();
    third.await;
}
