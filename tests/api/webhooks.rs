//! Recipients who want to be called are, at public addresses only, until they answer.

use attestry::{
    store::outbox::Channel,
    webhook::{Caller, Reach},
};
use attestry_proof::payload::withdrawal::{Purpose, Scope};
use serde_json::{Value, json};
use sqlx::{Connection as _, SqliteConnection};
use uuid::Uuid;

use crate::api::{
    clock,
    recipients::{Taken, told},
    support::{MailServer, Member, Receiver, Refusal, Server, courier, stay_on_sqlite},
};

const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");
const NOT_FOUND: Refusal = (404, "not-found", "Not found");
const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const WEBHOOKS: &str = "/api/v1/webhooks";

async fn register(server: &Server, by: &Member, url: &str) -> Value {
    let call = server.post(WEBHOOKS).json(&json!({ "url": url })).by(by);
    call.send().await.status(201).json()
}

pub async fn call(server: &Server, reach: Reach) {
    server.service.call_due(&Caller::new(reach).unwrap()).await.unwrap();
}

/// Somebody who can be called and not written to, and the case that asks them to remove something.
async fn asked(taken: &Taken, url: &str) -> (Member, Value, Uuid) {
    let nameless = taken.server().member(&["consumer"]).await;
    taken.take_along(&nameless).await;
    let webhook = register(taken.server(), &nameless, url).await;
    taken.officers.withdraw(taken.works[1].id).await;
    taken.server().service.catch_up().await.unwrap();
    (nameless, webhook, taken.officers.cases().await[0])
}

#[tokio::test]
async fn a_recipient_is_called_again_until_they_take_it() {
    let taken = Taken::on(clock::start().await).await;
    let server = taken.server();
    let mut receiver = Receiver::start(&[500, 302]).await;
    let (nameless, webhook, case) = asked(&taken, &receiver.url).await;
    let secret = webhook["secret"].as_str().unwrap();
    call(server, Reach::Loopback).await;
    let first = receiver.next().await;
    let said = first.verified(secret);
    assert_eq!((&said["type"], &said["data"]["case"]), (&json!("recipient.asked"), &json!(case)));
    let release = &said["data"]["releases"][0];
    assert_eq!(release["submissions"], json!([taken.works[1].id]), "{said}");

    // Not at once, and not where somebody else points to.
    call(server, Reach::Loopback).await;
    receiver.is_left_alone();
    clock::wait(server, 61);
    call(server, Reach::Loopback).await;
    let again = receiver.next().await;
    assert_eq!(
        (again.verified(secret), again.header("webhook-id")),
        (said, first.header("webhook-id"))
    );
    receiver.is_left_alone();
    let states = told(&[(&taken.lab, "due"), (&nameless, "due")]);
    assert_eq!(taken.recipients(case).await, states);
    clock::wait(server, 121);
    call(server, Reach::Loopback).await;
    assert_ne!(
        receiver.next().await.header("webhook-timestamp"),
        first.header("webhook-timestamp")
    );
    let states = told(&[(&taken.lab, "due"), (&nameless, "sent")]);
    assert_eq!(taken.recipients(case).await, states);
    clock::wait(server, 3_600);
    call(server, Reach::Loopback).await;
    receiver.is_left_alone();
}

#[tokio::test]
async fn calls_and_mail_wait_while_their_keys_cannot_be_read() {
    stay_on_sqlite();
    let taken = Taken::on(clock::start().await).await;
    let (server, mut post) = (taken.server(), MailServer::start().await);
    let mut receiver = Receiver::start(&[]).await;
    let (nameless, _, case) = asked(&taken, &receiver.url).await;
    let url = format!("sqlite:{}", server.directory.path().join("data/keyring.db").display());
    let mut keyring = SqliteConnection::connect(&url).await.unwrap();
    let mut alter = async |statement| sqlx::query(statement).execute(&mut keyring).await.unwrap();

    alter("ALTER TABLE submission_keys RENAME TO away").await;
    server.service.vault().forget_keys();
    call(server, Reach::Loopback).await;
    server.service.send_due(Some(&mut courier(post.port))).await.unwrap_err();
    receiver.is_left_alone();

    alter("ALTER TABLE away RENAME TO submission_keys").await;
    clock::wait(server, 61);
    call(server, Reach::Loopback).await;
    server.service.send_due(Some(&mut courier(post.port))).await.unwrap();
    receiver.next().await;
    while post.next().await["to"] != json!(["lab@example.org"]) {}
    assert_eq!(taken.recipients(case).await, told(&[(&taken.lab, "sent"), (&nameless, "sent")]));
}

#[tokio::test]
async fn a_receiver_is_left_alone_as_long_as_it_asks_up_to_a_day() {
    for (asked_s, waited_s) in [(1, 60), (7_200, 7_200), (u64::MAX, clock::DAY)] {
        let taken = Taken::on(clock::start().await).await;
        let server = taken.server();
        let mut receiver = Receiver::asking_to_wait(&[429], asked_s).await;
        asked(&taken, &receiver.url).await;
        call(server, Reach::Loopback).await;
        receiver.next().await;
        clock::wait(server, waited_s - 30);
        call(server, Reach::Loopback).await;
        receiver.is_left_alone();
        clock::wait(server, 31);
        call(server, Reach::Loopback).await;
        receiver.next().await;
    }
}

#[tokio::test]
async fn gone_ends_the_webhook_and_no_other_status_does() {
    for (status, remaining) in [(410, 0), (404, 1)] {
        let taken = Taken::on(clock::start().await).await;
        let server = taken.server();
        let mut receiver = Receiver::start(&[status]).await;
        let (nameless, ..) = asked(&taken, &receiver.url).await;
        call(server, Reach::Loopback).await;
        receiver.next().await;
        let listed = server.get(WEBHOOKS).by(&nameless).send().await.status(200).json();
        assert_eq!(listed.as_array().unwrap().len(), remaining, "{status}");
        taken.officers.withdraw(taken.works[0].id).await;
        server.service.catch_up().await.unwrap();
        call(server, Reach::Loopback).await;
        match remaining {
            0 => receiver.is_left_alone(),
            _ => drop(receiver.next().await),
        }
    }
}

#[tokio::test]
async fn whoever_loses_the_purpose_of_a_release_is_told_once() {
    let taken = Taken::new().await;
    let (server, work) = (taken.server(), taken.works[0].id);
    let mut receiver = Receiver::start(&[]).await;
    let webhook = register(server, &taken.lab, &receiver.url).await;
    let letters_after = async |purposes: &[Purpose]| {
        taken.officers.withdraw_for(work, Scope::Purposes(purposes.to_vec())).await;
        server.service.ledger().outbox().due(Channel::Mail, i64::MAX, 9).await.unwrap().len()
    };
    assert_eq!(letters_after(&[Purpose::Training]).await, 0, "the release is for evaluation");
    assert_eq!(letters_after(&[Purpose::Evaluation]).await, 1);
    assert_eq!(letters_after(&[Purpose::Training, Purpose::Evaluation]).await, 1);
    call(server, Reach::Loopback).await;
    let said = receiver.next().await.verified(webhook["secret"].as_str().unwrap());
    assert_eq!((&said["type"], &said["data"]["case"]), (&json!("consent.narrowed"), &Value::Null));
    assert_eq!(said["data"]["releases"][0]["submissions"], json!([work]), "{said}");
    crate::api::support::fsck(taken.officers.server).await;
}

#[tokio::test]
async fn who_cannot_be_called_is_told_to_the_officers() {
    for (answers, reach, wait, problem) in [
        // They want nothing more.
        (&[410][..], Reach::Loopback, 0, "410"),
        // The operator does not let it go there any more.
        (&[], Reach::Public, 0, "not allowed"),
        // Nobody took it for days.
        (&[500], Reach::Loopback, 6 * clock::DAY, "gave up"),
    ] {
        let taken = Taken::on(clock::start().await).await;
        let server = taken.server();
        let receiver = Receiver::start(answers).await;
        let (nameless, _, case) = asked(&taken, &receiver.url).await;
        call(server, reach).await;
        clock::wait(server, wait);
        call(server, reach).await;
        let states = told(&[(&taken.lab, "due"), (&nameless, "failed")]);
        assert_eq!(taken.recipients(case).await, states, "{problem}");
        let shown = server.case(&taken.officers.first, case).await;
        let recipients = shown["recipients"].as_array().unwrap();
        let said = |it: &Value| it["problem"].as_str().is_some_and(|it| it.contains(problem));
        assert!(recipients.iter().any(said), "{problem}: {shown}");
        assert!(!shown.to_string().contains("/hook"), "an address may have a secret in it");
    }
}

#[tokio::test]
async fn only_consumers_are_called_and_only_at_public_addresses() {
    let server = Server::start().await;
    let lab = server.person(&["consumer"], "lab@example.org").await;
    let admin = server.person(&["admin"], "admin@example.org").await;
    let url = "https://lab.example.org/hook";
    server.post(WEBHOOKS).json(&json!({ "url": url })).by(&admin).send().await.refused(FORBIDDEN);
    for inside in [
        "http://10.0.0.1/",
        "https://10.0.0.1/",
        "https://169.254.169.254/latest/meta-data",
        "https://[fd00::1]/",
        "https://0x0a.1/",
        "http://lab.example.org/hook",
        "https://lab:secret@lab.example.org/",
        "file:///etc/passwd",
        "lab",
    ] {
        let call = server.post(WEBHOOKS).json(&json!({ "url": inside })).by(&lab);
        call.send().await.refused(MALFORMED);
    }
    let listed = async || server.get(WEBHOOKS).by(&lab).send().await.status(200).json();
    assert_eq!(listed().await, json!([]));
    let secret = register(&server, &lab, "https://lab.example.org/old").await["secret"].clone();
    assert_ne!(register(&server, &lab, url).await["secret"], secret);
    let found = listed().await;
    assert_eq!((&found[0]["url"], found.as_array().unwrap().len()), (&json!(url), 1));
    assert_eq!(found[0].get("secret"), None, "it is told once");
    server.delete(WEBHOOKS).by(&lab).send().await.status(204);
    server.delete(WEBHOOKS).by(&lab).send().await.refused(NOT_FOUND);
    assert_eq!(listed().await, json!([]));
}
