//! E-mail on send-back, clearance, a new case, a pending approval and a near deadline.

use std::sync::Arc;

use super::{next_mail, with_mail};
use crate::api::{
    clock,
    support::{MailServer, Server, Work, hold, hold_on, hold_release, review},
    takedown::{Scene, matter_id},
};

/// Skips the letters of `policies/letters.toml`, whose subjects end in the ID of a case or legal hold.
async fn next_built_in(post: &mut MailServer) -> [String; 3] {
    loop {
        let mail = next_mail(post).await;
        if mail[1].rsplit(' ').next().unwrap().parse::<uuid::Uuid>().is_err() {
            return mail;
        }
    }
}

/// Checks the next e-mail, and that it has a link instead of a command.
async fn expect(server: &Server, post: &mut MailServer, subject: &str, path: &str) -> String {
    let [to, found, body] = next_built_in(post).await;
    assert_eq!(found, subject, "{body}");
    assert!(body.contains(&format!("{}{path}", server.url)), "{body}");
    assert!(!body.contains("attestry ") && !body.contains("calendar"), "{body}");
    to
}

/// An invitation is sent after all other due mail, so nothing else was due if it comes next.
async fn expect_nothing(server: &Server, post: &mut MailServer) {
    server.invite_person("pilot", &["auditor"], "last@example.org").await;
    let [to, subject, _] = next_built_in(post).await;
    assert_eq!(to, "last@example.org", "{subject}");
}

#[tokio::test]
async fn a_contractor_hears_once_of_a_send_back_and_of_a_clearance() {
    let Scene { server, owner, first: officer, .. } = Scene::new().await;
    let rosa = server.person(&["reviewer"], "rosa@example.org").await;
    let work = Work::attested(&server, &owner).await;
    let mut post = with_mail(&server).await;
    let (leaves, path) = (work.leaves(&server, &owner).await, format!("/submissions/{}", work.id));
    let verdicts = [
        (false, "Changes requested for your submission"),
        (true, "Your submission has been cleared"),
    ];
    for (accepts, subject) in verdicts {
        let draft = review(&server, &rosa, work.id, &leaves, accepts);
        server.send(&draft, &rosa).await.status(201);
        server.service.catch_up().await.unwrap();
        assert_eq!(expect(&server, &mut post, subject, &path).await, "owner@example.org");
    }
    // A legal hold suspends the clearance, and its release restores it.
    let id = matter_id();
    server.send(&hold(&server, &officer, id, hold_on(&[work.id])), &officer).await.status(201);
    server.service.catch_up().await.unwrap();
    server.send(&hold_release(&server, &officer, id), &officer).await.status(201);
    server.service.catch_up().await.unwrap();
    assert_eq!(server.shown(&owner, work.id).await["state"], "cleared");
    expect_nothing(&server, &mut post).await;
}

#[tokio::test]
async fn officers_hear_once_of_a_new_case_a_pending_approval_and_a_deadline() {
    let scene = Scene::on(clock::start().await).await;
    let server = &scene.server;
    tokio::spawn(attestry_service::jobs::keep_up(Arc::downgrade(&server.service)));
    let case = scene.withdrawn(&Work::attested(server, &scene.owner).await).await;
    let mut post = with_mail(server).await;
    let path = format!("/cases/{case}");
    let both = async |post: &mut MailServer, subject: &str| {
        let mut officers = [
            expect(server, post, subject, &path).await,
            expect(server, post, subject, &path).await,
        ];
        officers.sort();
        assert_eq!(officers, ["first@example.org", "second@example.org"]);
    };
    both(&mut post, "New case to handle").await;

    scene.upheld(case).await;
    clock::wait(server, 61);
    let subject = "Your approval is needed for an erasure";
    assert_eq!(expect(server, &mut post, subject, &path).await, "second@example.org");

    let shown = server.case(&scene.first, case).await;
    assert!(!shown["clocks"].as_array().unwrap().is_empty(), "{shown}");
    clock::wait(server, 120 * 24 * 3600);
    both(&mut post, "A case deadline is near").await;
    for _ in 0..2 {
        clock::wait(server, 61);
        expect_nothing(server, &mut post).await;
    }
}
