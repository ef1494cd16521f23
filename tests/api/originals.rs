//! A `redaction-check` says whether the original files were uploaded, and a program can forbid uploading them.

use attestry_proof::payload::{
    Payload, StatementKind,
    redaction_check::Originals::{self, NotUploaded, Uploaded},
};
use serde_json::json;
use uuid::Uuid;

use crate::api::{
    portal::Portal,
    routes::pages::handed_in,
    sessions::sign_in,
    support::{Answer, Member, Server, Work, fsck, new_id},
};

const SETTING: &str = "/api/v1/programs/pilot/originals";
const OWNER: &str = "owner@example.org";

pub async fn set_allowed(server: &Server, allowed: bool) {
    let body = json!({ "allowed": allowed });
    server.put(SETTING).json(&body).by(&server.admin).send().await.status(200);
    assert_eq!(server.get(SETTING).by(&server.admin).send().await.status(200).json(), body);
}

pub fn assert_forbidden(answer: Answer) {
    let problem = answer.status(403).json();
    assert!(
        problem["detail"].as_str().unwrap().contains("forbids uploading original"),
        "{problem}"
    );
}

/// Signs and sends a `redaction-check`.
async fn state(
    server: &Server,
    owner: &Member,
    work: &Work,
    originals: Option<Originals>,
) -> Answer {
    let mut draft = work.statement(server, owner, StatementKind::RedactionCheck);
    let payload = Payload::parse(&draft.payload, true).unwrap();
    draft.payload = payload.with_originals(originals).unwrap().to_bytes();
    server.send(&draft, owner).await
}

/// The summary's value for what the submit page claims; empty if it has no such row.
async fn drafted(server: &Server, owner: &Member, id: Uuid, claimed: Option<Originals>) -> String {
    let browser = sign_in(server, owner).await;
    let mut body = handed_in(server, id);
    body["originals"] = json!(claimed);
    let call = server.post("/submissions/new/statements").json(&body);
    let call = call.header("cookie", browser.cookie()).header("x-csrf-token", &browser.csrf);
    let answer = call.send().await.status(200).json();
    let row = answer["rows"].as_array().unwrap().iter().find(|row| row[1] == "Originals");
    row.map_or("", |row| row[2].as_str().unwrap()).to_owned()
}

async fn page(server: &Server, member: &Member, path: &str) -> String {
    let browser = sign_in(server, member).await;
    let answer = server.get(path).header("cookie", browser.cookie()).send().await.status(200);
    String::from_utf8_lossy(&answer.body).into_owned()
}

#[tokio::test]
async fn an_amendment_claims_no_more_than_the_version_before_it() {
    let server = Server::start().await;
    let owner = server.person(&["contractor"], OWNER).await;
    let claims = [None, Some(NotUploaded), Some(Uploaded)];
    for (claimed, shown) in claims.into_iter().zip(["", "Not uploaded", "Uploaded"]) {
        assert_eq!(drafted(&server, &owner, new_id(), claimed).await, shown);
    }
    for (earlier, expected) in [
        (None, ["", "", "Uploaded"]),
        (Some(NotUploaded), ["", "Not uploaded", "Uploaded"]),
        (Some(Uploaded), ["Uploaded"; 3]),
    ] {
        let work = Work::stored(&server, &owner).await;
        state(&server, &owner, &work, earlier).await.status(201);
        for (claimed, shown) in claims.into_iter().zip(expected) {
            assert_eq!(drafted(&server, &owner, work.id, claimed).await, shown, "{earlier:?}");
        }
        let custody = page(&server, &owner, &format!("/submissions/{}", work.id)).await;
        for originals in [Uploaded, NotUploaded] {
            let words = format!("original files {}", originals.meaning());
            assert_eq!(custody.contains(&words), earlier == Some(originals), "{words}");
        }
    }
}

#[tokio::test]
async fn work_from_a_portal_was_uploaded_and_may_say_so_after_that_is_forbidden() {
    let server = Server::start().await;
    let owner = server.person(&["contractor"], OWNER).await;
    let id = Portal::new(&server, "acme", &["create"]).await.prepare("job", OWNER).await;
    set_allowed(&server, false).await;
    assert_eq!(drafted(&server, &owner, id, Some(NotUploaded)).await, "Uploaded");

    let request = [("request.txt", &b"Write a memo."[..])];
    let deliverable = [("work.txt", &b"The anonymized copy."[..])];
    let work = Work::under(id, &server, &owner, [&request, &deliverable]).await.unwrap();
    let problem = state(&server, &owner, &work, Some(NotUploaded)).await.status(400).json();
    assert!(problem["detail"].as_str().unwrap().contains("portal"), "{problem}");
    state(&server, &owner, &work, Some(Uploaded)).await.status(201);
    fsck(server).await;
}

#[tokio::test]
async fn forbidding_originals_ends_scans_by_the_service_in_that_program_only() {
    let server = Server::start().await;
    let owner = server.person(&["contractor"], OWNER).await;
    let other = server.member_of("main", &["contractor"]).await;
    let admin = server.member_of("pilot", &["admin"]).await;
    let scan = || {
        let call = server.post(format!("/api/v1/submissions/{}/findings", new_id()));
        call.header("content-type", "application/cbor-seq").body(&b"\x65a.txt\x42Hi"[..])
    };
    scan().by(&owner).send().await.status(200);
    assert!(!page(&server, &admin, "/program").await.contains("need the command line"));

    set_allowed(&server, false).await;
    server.put(SETTING).json(&json!({})).by(&admin).send().await.status(400);
    let unknown = server.put("/api/v1/programs/none/originals").json(&json!({ "allowed": true }));
    unknown.by(&server.admin).send().await.status(404);
    assert_forbidden(scan().by(&owner).send().await);
    scan().by(&other).send().await.status(200);
    let warns = page(&server, &admin, "/program").await.contains("need the command line");
    assert_eq!(warns, server.service.browser_module().is_none());
}

#[tokio::test]
async fn forbidding_originals_leaves_the_submit_page_only_the_second_pass() {
    let server = Server::start().await;
    let owner = server.person(&["contractor"], OWNER).await;
    let send = async |operation: &str| {
        let body = format!("{}\nHi", json!({ "files": [{ "name": "a.txt", "size": 2 }] }));
        server.post(format!("/submissions/new/{operation}")).body(body).by(&owner).send().await
    };
    for operation in ["copies", "view"] {
        set_allowed(&server, true).await;
        send(operation).await.status(200);
        set_allowed(&server, false).await;
        assert_forbidden(send(operation).await);
    }
    send("check").await.status(200);
    let submit = page(&server, &owner, "/submissions/new").await;
    assert!(submit.contains("forbids uploading originals") && !submit.contains("anonymize-go"));
}
