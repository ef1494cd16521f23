//! The first administrator's set-up, and the pages that staff land on.

use attestry_proof::size::LeafIndex;
use serde_json::{Value, json};

use crate::api::{
    accounts::mail,
    clock,
    sessions::sign_in,
    support::{Answer, Member, Server, Work, fsck},
};

pub fn answers(code: &str, key: &Member) -> Value {
    json!({
        "code": code, "public_key": key.public_base64(), "organization": "Northwind", "title": "Finance tasks",
        "person": { "name": "Ada Okafor", "email": "ada@example.org" },
    })
}

async fn set_up(server: &Server, key: &Member, body: &Value) -> Answer {
    server.post("/api/v1/setup").json(body).by(key).send().await
}

#[tokio::test]
async fn a_refusal_spends_nothing_and_only_the_first_key_can_repeat_it() {
    let (server, code) = clock::unopened().await;
    let (operator, member, stranger) = (&server.admin, Member::new(), Member::new());
    let body = answers(&code, operator);
    for (field, wrong) in [
        ("title", json!(" ")),
        ("organization", json!("Two\nlines")),
        ("person", json!({ "name": "Ada", "email": "ada" })),
        ("roles", json!(["owner"])),
        ("dual_control", json!(true)),
    ] {
        let mut body = body.clone();
        body[field] = wrong;
        set_up(&server, operator, &body).await.status(400);
    }
    set_up(&server, operator, &answers("outdated", operator)).await.status(403);
    set_up(&server, &stranger, &body).await.status(401);
    assert!(server.service.ledger().keys(LeafIndex(0), 1).await.unwrap().is_empty());

    let lost = set_up(&server, operator, &body).await.status(201).json();
    set_up(&server, &stranger, &answers(&code, &stranger)).await.status(403);
    set_up(&server, &stranger, &body).await.status(401);
    let again = set_up(&server, operator, &body).await.status(201).json();
    server.try_enroll(&member, lost["code"].as_str().unwrap()).await.status(403);
    server.enroll(&member, again["code"].as_str().unwrap()).await;
    set_up(&server, operator, &body).await.status(403);
    for (key, program, title) in
        [(operator, "operations", "Northwind"), (&member, "main", "Finance tasks")]
    {
        let seen = server.get("/api/v1/programs").by(key).send().await.status(200).json();
        assert_eq!((&seen[0]["name"], &seen[0]["title"]), (&json!(program), &json!(title)));
        let members =
            server.get(format!("/api/v1/programs/{program}/members")).by(key).send().await;
        assert!(members.status(200).json().to_string().contains("Ada Okafor"));
    }
    fsck(server).await;
}

#[tokio::test]
async fn dual_control_is_requested_once_the_invited_staff_have_enrolled() {
    let (server, code) = clock::unopened().await;
    let (_post, ada, mut body) =
        (mail(&server).await, Member::new(), answers(&code, &server.admin));
    body["dual_control"] = true.into();
    let done = set_up(&server, &server.admin, &body).await.status(201).json();
    server.enroll(&ada, done["code"].as_str().unwrap()).await;
    let requests =
        async || server.get("/api/v1/approval-requests").by(&ada).send().await.status(200).json();
    let late = server.invite_person("main", &["reviewer"], "rosa@example.org").await;
    server.person_in("main", &["legal"], "leo@example.org").await;
    assert_eq!(requests().await, json!([]));
    server.enroll(&Member::new(), &late).await;
    assert_eq!(requests().await[0]["staff"].as_array().unwrap().len(), 3);
    assert_eq!(server.service.dual_control_since("main").await.unwrap(), None);
}

#[tokio::test]
async fn landing_pages_count_the_work_of_their_own_program() {
    let server = Server::start().await;
    let contractor = server.person(&["contractor"], "cara@example.org").await;
    Work::attested(&server, &contractor).await;
    server.submission(&contractor).await;
    for (program, counts, intake) in
        [("pilot", "1002", "2 submissions in"), ("main", "0000", "0 submissions in")]
    {
        let staff = server.person_in(program, &["admin", "reviewer"], "ada@example.org").await;
        let cookie = sign_in(&server, &staff).await.cookie();
        let page = async |path: &str| {
            String::from_utf8(
                server.get(path).header("cookie", &cookie).send().await.status(200).body,
            )
            .unwrap()
        };
        // Awaiting review, sent back, cleared, all.
        let queue = page("/review").await;
        assert_eq!(
            String::from_iter(queue.split("class=\"count\">").skip(1).map(|it| &it[..1])),
            counts
        );
        assert!(page("/dashboard").await.contains(intake));
    }
}
