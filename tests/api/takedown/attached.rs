//! Files that whoever sent a notice attaches, for the officers of the case alone.

use attestry::service::cases::{ATTACHED_BYTES_MAX, ATTACHED_MAX};
use attestry_proof::hash::Hash;
use serde_json::{Value, json};

use super::mail::Desk;
use crate::api::support::{Answer, Refusal, Step};

const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const NOT_FOUND: Refusal = (404, "not-found", "Not found");
const CASE_STEP: Refusal = (409, "case-step", "Step not possible");
const TOO_MANY: Refusal = (409, "too-many-answers", "Too many answers");
const TOO_LARGE: Refusal = (413, "too-large", "Too large");

const LETTER: &str = "<script>alert('Quillfeather')</script> A letter about kestrels.";

async fn attach(desk: &Desk, link: &str, name: &str, content: &[u8]) -> Answer {
    let path = link.strip_prefix(&desk.server.url).unwrap();
    desk.server.post(format!("{path}/files?name={name}")).body(content).send().await
}

#[tokio::test]
async fn a_file_reaches_the_officers_and_nobody_else() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let (case, link) = desk.noticed_on("dsa-notice", &[]).await;
    let told = attach(&desk, &link, "..%2FOur%20letter%22.html", LETTER.as_bytes()).await;
    let told = told.status(201).json();
    assert_eq!(
        (&told["said"][0]["says"], &told["may_attach"]),
        (&json!("file-sent"), &json!(true))
    );
    assert!(!desk.is_on_disk("Quillfeather"), "it is sealed");
    let size = server.size();
    attach(&desk, &link, "..%2FOur%20letter%22.html", LETTER.as_bytes()).await.status(201);
    assert_eq!(server.size(), size, "sent again because the answer got lost");

    let sha256 = Hash::of(LETTER.as_bytes());
    let path = format!("/api/v1/cases/{case}/files/{sha256}");
    let file = server.get(path.clone()).by(officer).send().await.status(200);
    assert_eq!(file.body, LETTER.as_bytes());
    assert_eq!(file.header("content-type"), "application/octet-stream");
    let saved = "attachment; filename=\"Our letter_.html\"";
    assert_eq!(file.header("content-disposition"), saved);
    assert_eq!(file.header("x-content-type-options"), "nosniff");

    let stranger = server.person(&["legal"], "pilot@example.org").await;
    server.get(path).by(&stranger).send().await.refused(NOT_FOUND);
    // What else the case keeps is found by no digest.
    let shown = server.case(officer, case).await;
    let received: Vec<&str> =
        [&shown["notice"], &shown["answers"][0]["received"]].map(|it| it.as_str().unwrap()).into();
    assert!(received[1].contains(&sha256.to_hex()), "{shown}");
    for kept in received {
        let path = format!("/api/v1/cases/{case}/files/{}", Hash::of(kept.as_bytes()));
        server.get(path).by(officer).send().await.refused(NOT_FOUND);
    }
    desk.fsck().await;
}

#[tokio::test]
async fn a_file_is_no_silence() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let (case, link) = desk.noticed_on("dsa-notice", &[]).await;
    // Sent before anybody asked, it answers nothing.
    attach(&desk, &link, "a", b"Before.").await.status(201);
    let asks = Step::new("needs-info", "form-incomplete").because("Send us the contract.");
    server.step(officer, case, &asks).await;
    let silent = Step::new("rejected", "no-answer").because("You did not answer.");
    attach(&desk, &link, "b", b"The contract.").await.status(201);
    let refused = server.try_step(officer, case, &silent).await.refused(CASE_STEP);
    assert!(
        refused["detail"].as_str().unwrap().contains("the claimant attached a file"),
        "{refused}"
    );
    let weighed = Step::new("rejected", "not-shown").because("The contract says otherwise.");
    server.step(officer, case, &weighed).await;

    let (case, link) = desk.noticed_on("dsa-notice", &[("explanation", "Another one.")]).await;
    attach(&desk, &link, "a", b"Before.").await.status(201);
    server.step(officer, case, &asks).await;
    server.step(officer, case, &silent).await;
}

#[tokio::test]
async fn files_that_come_at_the_same_moment_are_bounded_too() {
    let desk = Desk::new().await;
    let (case, link) = desk.noticed_on("dsa-notice", &[]).await;
    let letters: Vec<String> = (0..ATTACHED_MAX + 3).map(|it| format!("Letter {it}.")).collect();
    let sending = letters.iter().map(|letter| attach(&desk, &link, "a", letter.as_bytes()));
    let told = futures_util::future::join_all(sending).await;
    let (taken, refused): (Vec<_>, Vec<_>) =
        told.into_iter().partition(|it| it.status.as_u16() == 201);
    assert_eq!((taken.len(), refused.len()), (ATTACHED_MAX, 3));
    for answer in refused {
        answer.refused(TOO_MANY);
    }
    let shown = desk.server.case(&desk.officer, case).await;
    assert_eq!(shown["answers"].as_array().unwrap().len(), ATTACHED_MAX, "{shown}");
}

#[tokio::test]
async fn files_are_bounded_in_size_number_and_time() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let (case, link) = desk.noticed_on("dsa-notice", &[]).await;
    attach(&desk, &link, "a", b"").await.refused(MALFORMED);
    attach(&desk, &link, "a", &vec![7; ATTACHED_BYTES_MAX + 1]).await.refused(TOO_LARGE);
    let wrong = format!("{}/api/v1/notices/{}", server.url, "0".repeat(64));
    attach(&desk, &wrong, "a", b"A file.").await.refused(NOT_FOUND);
    // It cannot be said without a file.
    let path = link.strip_prefix(&server.url).unwrap();
    let says = json!({ "says": "file-sent", "files": ["ab".repeat(32)] });
    server.post(format!("{path}/answers")).json(&says).send().await.refused(CASE_STEP);
    for number in 1..=ATTACHED_MAX {
        let told = attach(&desk, &link, "a", number.to_string().as_bytes()).await.status(201);
        assert_eq!(told.json()["may_attach"], json!(number < ATTACHED_MAX));
    }
    attach(&desk, &link, "a", b"One more.").await.refused(TOO_MANY);
    // Who sent many files can still answer.
    let back = json!({ "says": "objection-withdrawn" });
    server.post(format!("{path}/answers")).json(&back).send().await.status(201);

    let (closed, link) = desk.noticed_on("dsa-notice", &[]).await;
    for case in [case, closed] {
        let rejected = Step::new("rejected", "objection-withdrawn").because("It was taken back.");
        server.step(officer, case, &rejected).await;
        server.step(officer, case, &Step::new("closed", "parties-told")).await;
    }
    attach(&desk, &link, "a", b"Late.").await.refused(CASE_STEP);
    let path = link.strip_prefix(&server.url).unwrap();
    let followed: Value = server.get(path).send().await.status(200).json();
    assert_eq!(followed["may_attach"], json!(false));
}

#[tokio::test]
async fn notices_that_no_officer_has_taken_up_share_a_limit_on_storage() {
    let desk = Desk::new().await;
    desk.server.service.set_attachment_bytes_max(150_000);
    let (first, link) = desk.noticed_on("dsa-notice", &[]).await;
    let (_, other) = desk.noticed_on("gdpr-erasure", &[]).await;
    attach(&desk, &link, "a", &[1; 100_000]).await.status(201);
    let refused = attach(&desk, &other, "b", &[2; 100_000]).await.refused(CASE_STEP);
    assert!(refused["detail"].as_str().unwrap().contains("your notice is filed"), "{refused}");
    let asked = Step::new("needs-info", "form-incomplete").because("Which work do you mean?");
    desk.server.step(&desk.officer, first, &asked).await;
    attach(&desk, &other, "b", &[2; 100_000]).await.status(201);
}
