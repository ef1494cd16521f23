//! Wrapped keys, links by e-mail, and recovery. The service cannot read a ciphertext, so any base64 stands for one.

use std::sync::{Arc, atomic::Ordering};

use attestry::{service::jobs::keep_sending, store::ledger::Role};
use attestry_proof::{
    hash::Hash,
    payload::{fields::KeyId, hold::HoldScope, key_event::RotationReason},
};
use reqwest::Method;
use serde_json::{Value, json};

use crate::api::{
    replacement::replace,
    reports::{report, says},
    sessions::sign_in,
    support::{
        Answer, MailServer, Member, Refusal, Server, Work, approval, courier, fsck, hold, random,
        review,
    },
    takedown::matter_id,
};

const NOT_FOUND: Refusal = (404, "not-found", "Not found");
const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const UNAUTHENTICATED: Refusal = (401, "unauthenticated", "Not authenticated");
const NOT_APPROVED: Refusal = (403, "not-approved", "Not approved by two officers");
const WRAPPED: &str = "/api/v1/wrapped-keys";
const ADA: &str = "ada@example.org";
const CIPHERTEXT: &str = "YSBjaXBoZXJ0ZXh0IHRoYXQgc3RhbmRzIG91dA==";

fn passkey() -> Value {
    json!({ "ciphertext": CIPHERTEXT, "passkey_secret": Hash(random()).to_hex() })
}

fn passphrase() -> Value {
    json!({ "ciphertext": CIPHERTEXT })
}

async fn add(server: &Server, member: &Member, wrapped: &Value) -> Answer {
    server.post(WRAPPED).json(wrapped).by(member).send().await
}

async fn by_passkey(server: &Server, passkey: &Value) -> Answer {
    let body = json!({ "passkey_secret": passkey["passkey_secret"] });
    server.post("/api/v1/wrapped-key-lookups").json(&body).send().await
}

async fn by_link(server: &Server, code: &str) -> Answer {
    server.post("/api/v1/wrapped-key-lookups").json(&json!({ "code": code })).send().await
}

async fn new_key(server: &Server, path: &str, code: &str, key: &Member, wrapped: &Value) -> Answer {
    let body = json!({ "code": code, "public_key": key.public_base64(), "wrapped_key": wrapped });
    server.post(path).json(&body).by(key).send().await
}

async fn stored(server: &Server, member: &Member) -> usize {
    let accounts = server.service.full_ledger().accounts();
    accounts.wrapped_keys_of(member.thumbprint()).await.unwrap().len()
}

/// Gives the service a mail server.
pub async fn mail(server: &Server) -> MailServer {
    let post = MailServer::start().await;
    tokio::spawn(keep_sending(Arc::downgrade(&server.service), Some(courier(post.port))));
    while !server.service.notifications.can_send() {
        tokio::task::yield_now().await;
    }
    post
}

async fn ask_for_link(server: &Server, email: &str) -> Answer {
    server.post("/api/v1/account-links").json(&json!({ "email": email })).send().await
}

async fn body_of(post: &mut MailServer, to: &str) -> String {
    post.message_to(to).await["body"].as_str().unwrap().to_owned()
}

async fn code_for(post: &mut MailServer, to: &str) -> String {
    let body = body_of(post, to).await;
    body.split_once("/replace#").unwrap().1.split_whitespace().next().unwrap().to_owned()
}

#[tokio::test]
async fn a_wrapped_key_is_released_only_for_its_passkey_and_changed_only_by_its_key() {
    let server = Server::start().await;
    let (ada, other, wrapped) = (Member::new(), server.contractor().await, passkey());
    let code = server.invite_person("pilot", &["contractor"], ADA).await;
    for bad in ["", "not base64", &"A".repeat(1028)] {
        let bad = json!({ "ciphertext": bad });
        new_key(&server, "/api/v1/enrollments", &code, &ada, &bad).await.refused(MALFORMED);
    }
    new_key(&server, "/api/v1/enrollments", "unknown", &ada, &wrapped).await.status(403);
    by_passkey(&server, &wrapped).await.refused(NOT_FOUND);
    new_key(&server, "/api/v1/enrollments", &code, &ada, &wrapped).await.status(201);
    let found = by_passkey(&server, &wrapped).await.status(200).json();
    assert_eq!(found["wrapped_key"]["ciphertext"], CIPHERTEXT);
    assert_eq!(found["awaits_approval"], false);
    by_passkey(&server, &passkey()).await.refused(NOT_FOUND);
    // The ID, which a session can list, releases nothing.
    let id = &found["wrapped_key"]["id"];
    by_passkey(&server, &json!({ "passkey_secret": id })).await.refused(NOT_FOUND);

    let path = format!("{WRAPPED}/{}", id.as_str().unwrap());
    let session = sign_in(&server, &ada).await;
    session.call(&server, Method::DELETE, &path).send().await.refused(UNAUTHENTICATED);
    let call = session.call(&server, Method::POST, WRAPPED).json(&passphrase());
    call.send().await.refused(UNAUTHENTICATED);
    server.delete(&path).by(&other).send().await.refused(NOT_FOUND);
    add(&server, &other, &wrapped).await.refused(MALFORMED);
    assert_eq!(server.get(WRAPPED).by(&other).send().await.status(200).json(), json!([]));

    // A second passphrase replaces the first, even at the limit.
    add(&server, &ada, &passphrase()).await.status(201);
    for _ in 2..10 {
        add(&server, &ada, &passkey()).await.status(201);
    }
    add(&server, &ada, &passkey()).await.refused(MALFORMED);
    add(&server, &ada, &passphrase()).await.status(201);
    server.delete(&path).by(&ada).send().await.status(204);
    by_passkey(&server, &wrapped).await.refused(NOT_FOUND);
    let listed = session.get(&server, WRAPPED).send().await.status(200).json();
    assert_eq!(listed.as_array().unwrap().len(), 9);
    let accounts = server.service.full_ledger().accounts();
    for record in accounts.wrapped_keys_of(ada.thumbprint()).await.unwrap() {
        assert!(!String::from_utf8_lossy(&record.sealed).contains(CIPHERTEXT));
    }
    fsck(server).await;
}

#[tokio::test]
async fn wrapped_keys_end_with_their_key_and_with_their_person() {
    let server = Server::start().await;
    let mut members = Vec::new();
    for name in ["revoked", "rotated", "erased", "kept"] {
        let member = server.person(&["contractor"], &format!("{name}@example.org")).await;
        add(&server, &member, &passkey()).await.status(201);
        add(&server, &member, &passphrase()).await.status(201);
        members.push(member);
    }
    server.revoke(&server.admin, &members[0], "left-program").await.status(201);
    let old = server.service.key(members[1].thumbprint()).await.unwrap();
    server.service.rotate(&old, Member::new().public, RotationReason::Scheduled).await.unwrap();
    let person = format!("/api/v1/keys/{}/person", members[2].thumbprint());
    server.delete(person).by(&server.admin).send().await.status(204);
    server.service.ledger().drop_expired(server.now() + 30 * 86_400).await.unwrap();
    for (member, left) in members.iter().zip([0, 0, 0, 2]) {
        assert_eq!(stored(&server, member).await, left);
    }
    fsck(server).await;
}

#[tokio::test]
async fn a_contractor_whose_name_is_erased_can_still_sign_in_to_withdraw() {
    let server = Server::start().await;
    let (member, method) = (server.person(&["contractor"], "ada@example.org").await, passkey());
    server.submission(&member).await;
    add(&server, &member, &passphrase()).await.status(201);
    let person = format!("/api/v1/keys/{}/person", member.thumbprint());
    let refused = server.delete(&person).by(&server.admin).send().await.status(400).json();
    assert!(refused["detail"].as_str().unwrap().contains("add a passkey first"), "{refused}");

    add(&server, &member, &method).await.status(201);
    server.delete(&person).by(&server.admin).send().await.status(204);
    server.service.ledger().drop_expired(server.now() + 30 * 86_400).await.unwrap();
    assert_eq!(stored(&server, &member).await, 1);
    let found = by_passkey(&server, &method).await.status(200).json().to_string();
    assert!(found.contains(CIPHERTEXT) && !found.contains("ada@"), "{found}");
    fsck(server).await;
}

#[tokio::test]
async fn a_link_works_once_expires_is_rate_limited_and_reveals_no_member() {
    let server = crate::api::clock::start().await;
    let ada = server.person(&["contractor"], ADA).await;
    let left = server.person(&["contractor"], "left@example.org").await;
    server.revoke(&server.admin, &left, "misuse").await.status(201);
    add(&server, &ada, &passphrase()).await.status(201);
    ask_for_link(&server, ADA).await.refused(NOT_FOUND);

    let mut post = mail(&server).await;
    ask_for_link(&server, "no address").await.refused(MALFORMED);
    for email in ["unknown@example.org", "left@example.org", " ADA@example.org "] {
        assert!(ask_for_link(&server, email).await.status(202).body.is_empty());
    }
    let code = code_for(&mut post, ADA).await;
    // Opening the page, as a mail scanner does, spends nothing.
    let form = server.post("/replace").header("content-type", "application/x-www-form-urlencoded");
    form.body(format!("code={code}")).send().await.status(200);
    let found = by_link(&server, &code).await.status(200).json();
    assert_eq!(found["wrapped_key"]["ciphertext"], CIPHERTEXT);
    by_link(&server, &code).await.refused(NOT_FOUND);
    new_key(&server, "/api/v1/recoveries", &code, &Member::new(), &passkey())
        .await
        .refused(NOT_FOUND);

    // The sixth of an hour is not sent, and the answer does not say so.
    for _ in 0..5 {
        ask_for_link(&server, ADA).await.status(202);
    }
    let mut codes = Vec::new();
    for _ in 0..4 {
        codes.push(code_for(&mut post, ADA).await);
    }
    let person = server.service.key(ada.thumbprint()).await.unwrap().person.unwrap();
    assert_eq!(server.service.ledger().outbox().about(person, 99).await.unwrap().len(), 5);
    server.clock_ahead.store(29 * 60, Ordering::SeqCst);
    by_link(&server, &codes[0]).await.status(200);
    server.clock_ahead.store(31 * 60, Ordering::SeqCst);
    by_link(&server, &codes[1]).await.refused(NOT_FOUND);
    post.stop().await;
}

#[tokio::test]
async fn a_contractor_recovers_with_an_email_link_and_one_officer() {
    let server = Server::start().await;
    let lost = server.person(&["contractor"], ADA).await;
    let reviewer = server.person(&["reviewer"], "bob@example.org").await;
    let legal = server.person(&["legal"], "eve@example.org").await;
    let work = Work::attested(&server, &lost).await;
    let leaves = work.leaves(&server, &lost).await;
    server.send(&review(&server, &reviewer, work.id, &leaves, true), &reviewer).await.status(201);
    let old = passkey();
    add(&server, &lost, &old).await.status(201);
    // A key that was revoked as lost can still be recovered.
    server.revoke(&server.admin, &lost, "lost").await.status(201);

    let mut post = mail(&server).await;
    ask_for_link(&server, ADA).await.status(202);
    let (code, new, wrapped) = (code_for(&mut post, ADA).await, Member::new(), passkey());
    new_key(&server, "/api/v1/recoveries", &code, &new, &wrapped).await.status(202);
    let alert = body_of(&mut post, "eve@example.org").await;
    let page = format!("{}/program/members/{}/replacement", server.url, lost.thumbprint());
    assert!(alert.contains(&page) && !alert.contains(ADA), "{alert}");
    server.service.catch_up().await.unwrap();
    assert_eq!(by_passkey(&server, &wrapped).await.status(200).json()["awaits_approval"], true);
    replace(&server, &lost, &new, &new).await.refused(NOT_APPROVED);

    // The e-mail proof covers the requested key and no other.
    let other = Member::new();
    for key in [&other, &new] {
        server
            .send(&approval(&server, (&legal, Role::Legal), &lost, key), &legal)
            .await
            .status(201);
    }
    replace(&server, &lost, &other, &other).await.refused(NOT_APPROVED);
    server.service.catch_up().await.unwrap();
    assert!(body_of(&mut post, ADA).await.contains("was approved"));
    assert_eq!(by_passkey(&server, &wrapped).await.status(200).json()["awaits_approval"], false);
    by_passkey(&server, &old).await.refused(NOT_FOUND);
    let shown = server.shown(&new, work.id).await;
    assert_eq!(shown["state"], "cleared");
    assert_eq!(shown["owner"], new.thumbprint().to_string());

    let later = Work::attested(&server, &new).await;
    let recovery = "Account recovery. The key replaced a lost one, with the approval of Name of \
        eve@example.org. The request came by a single-use link e-mailed to ada@example.org.";
    let earlier = "Earlier key: Invitation from an administrator";
    says(&report(&server, &legal, later.id, "legal").await, &[recovery, earlier]);

    // A legal hold that names the lost key reaches the work that it submitted.
    let file = format!("/api/v1/submissions/{}/files/{}", work.id, work.file());
    server.get(&file).by(&new).send().await.status(200);
    let scope = HoldScope::Contractor(KeyId(lost.thumbprint()));
    server.send(&hold(&server, &legal, matter_id(), scope), &legal).await.status(201);
    server.get(&file).by(&new).send().await.status(403);
    fsck(server).await;
}

#[tokio::test]
async fn one_officer_is_not_enough_for_staff_for_an_officers_link_or_after_a_decline() {
    let server = Server::start().await;
    let contractor = server.person(&["contractor"], ADA).await;
    let staff = server.person(&["contractor", "reviewer"], "bob@example.org").await;
    let legal = server.person(&["legal"], "eve@example.org").await;
    let officer = server.service.key(legal.thumbprint()).await.unwrap();
    add(&server, &contractor, &passphrase()).await.status(201);
    let mut post = mail(&server).await;

    let request = async |post: &mut MailServer, code: &str| {
        let new = Member::new();
        new_key(&server, "/api/v1/recoveries", code, &new, &passkey()).await.status(202);
        body_of(post, "eve@example.org").await;
        new
    };
    let is_refused = async |lost: &Member, new: &Member| {
        server.send(&approval(&server, (&legal, Role::Legal), lost, new), &legal).await.status(201);
        server.service.catch_up().await.unwrap();
        replace(&server, lost, new, new).await.refused(NOT_APPROVED);
    };

    ask_for_link(&server, ADA).await.status(202);
    let code = code_for(&mut post, ADA).await;
    let declined = request(&mut post, &code).await;
    let decline = server.service.identity.decline_recovery(
        &officer,
        contractor.thumbprint(),
        declined.thumbprint(),
    );
    decline.await.unwrap();
    is_refused(&contractor, &declined).await;

    let code = server
        .service
        .identity
        .create_recovery_link(&officer, contractor.thumbprint())
        .await
        .unwrap();
    by_link(&server, &code).await.refused(NOT_FOUND);
    let by_officers_link = request(&mut post, &code).await;
    is_refused(&contractor, &by_officers_link).await;

    ask_for_link(&server, "bob@example.org").await.status(202);
    let code = code_for(&mut post, "bob@example.org").await;
    let new = request(&mut post, &code).await;
    is_refused(&staff, &new).await;

    // The wrapped copy of a key that will never be enrolled is deleted; one that waits is kept.
    server.service.ledger().drop_expired(server.now() + 86_400).await.unwrap();
    assert_eq!((stored(&server, &declined).await, stored(&server, &new).await), (0, 1));
}
