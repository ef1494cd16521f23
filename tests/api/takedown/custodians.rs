//! Those whom a hold names: told by letter, reminded, and what they answer.

use std::collections::BTreeMap;

use attestry::config::Storage;
use attestry_proof::{
    hash::Hash,
    payload::{fields::KeyId, hold::HoldScope, key_event::MemberRole},
};
use serde_json::{Value, json};
use uuid::Uuid;

use super::{damage::execute, holds::matter_id};
use crate::api::{
    clock::{self, DAY, wait},
    support::{
        MailServer, Member, Refusal, Server, Work, acknowledges, courier, fsck, hold, hold_on,
        hold_release, hold_telling,
    },
};

const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const NOT_FOUND: Refusal = (404, "not-found", "Not found");
const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");

/// A service that does nothing by itself, an officer, and a mail server.
struct Office {
    server: Server,
    officer: Member,
    post: MailServer,
}

impl Office {
    async fn new() -> Self {
        let server = clock::start().await;
        let officer = server.person(&["legal"], "officer@example.org").await;
        Self { server, officer, post: MailServer::start().await }
    }

    async fn holds(&self, scope: HoldScope, custodians: &[&Member]) -> Uuid {
        let (server, officer, id) = (&self.server, &self.officer, matter_id());
        let draft = hold_telling(server, officer, (id, scope), custodians);
        server.send(&draft, officer).await.status(201);
        id
    }

    async fn shown(&self, by: &Member, id: Uuid) -> Value {
        self.server.get(format!("/api/v1/holds/{id}")).by(by).send().await.status(200).json()
    }

    /// What officers are shown of somebody.
    async fn custodian(&self, id: Uuid, member: &Member) -> Value {
        let shown = self.shown(&self.officer, id).await;
        let key = member.thumbprint().to_string();
        let custodians = shown["custodians"].as_array().unwrap();
        let found = custodians.iter().find(|it| it["key"] == key.as_str());
        found.unwrap_or_else(|| panic!("{shown}")).clone()
    }

    async fn state(&self, id: Uuid, member: &Member) -> String {
        self.custodian(id, member).await["state"].as_str().unwrap().to_owned()
    }

    /// Lets days pass, and the service do what is due then.
    async fn after(&self, days: i64) {
        wait(&self.server, days * DAY);
        self.server.service.catch_up().await.unwrap();
    }

    /// Sends what is due, which must be letters to these addresses and nobody else; answers with them.
    async fn delivered(&mut self, to: &[&str]) -> BTreeMap<String, Value> {
        let mut courier = courier(self.post.port);
        self.server.service.send_due(Some(&mut courier)).await.unwrap();
        let mut letters = BTreeMap::new();
        for _ in to {
            self.post.next().await;
            let letter = self.post.next().await;
            letters.insert(letter["to"][0].as_str().unwrap().to_owned(), letter);
        }
        assert_eq!(letters.keys().collect::<Vec<_>>(), to, "each once, in this order");
        letters
    }

    /// Answers as somebody named, in their role.
    async fn acknowledged(&self, id: Uuid, member: &Member, role: MemberRole) -> u64 {
        let shown = self.shown(member, id).await;
        let placed = Hash::from_hex(shown["placed_leaf"].as_str().unwrap()).unwrap();
        let draft = acknowledges(&self.server, (member, role), id, placed);
        let answer = self.server.send(&draft, member).await.status(201).json();
        answer["index"].as_u64().unwrap()
    }
}

fn subject(letter: &Value) -> &str {
    letter["headers"]["subject"].as_str().unwrap()
}

#[tokio::test]
async fn whoever_a_hold_names_is_told_reminded_and_told_of_its_end() {
    let mut office = Office::new().await;
    let server = &office.server;
    let owner = server.person(&["contractor"], "owner@example.org").await;
    let editor = server.person(&["reviewer"], "editor@example.org").await;
    let unknown = server.member(&["reviewer"]).await;
    let work = Work::attested(server, &owner).await;
    let on = HoldScope::Contractor(KeyId(owner.thumbprint()));
    let id = office.holds(on, &[&editor, &unknown]).await;

    assert_eq!(office.state(id, &owner).await, "waiting", "the scope names its contractor");
    assert_eq!(office.state(id, &editor).await, "waiting");
    let nowhere = office.custodian(id, &unknown).await;
    assert_eq!((&nowhere["state"], &nowhere["told_at"]), (&json!("no-address"), &Value::Null));
    let letters = office.delivered(&["editor@example.org", "owner@example.org"]).await;
    for letter in letters.values() {
        let body = letter["body"].as_str().unwrap();
        assert!(subject(letter).contains(&id.to_string()), "{letter}");
        for words in ["Example v. Example", "/holds/", &id.to_string()] {
            assert!(body.contains(words), "{words}: {body}");
        }
        assert!(
            !body.contains(&work.id.to_string()),
            "no content, and none of its numbers: {body}"
        );
    }
    let told = office.custodian(id, &editor).await;
    assert_eq!((&told["state"], &told["reminded"]), (&json!("told"), &json!(0)));
    assert!(told["told_at"].is_string() && told["next_reminder"].is_string(), "{told}");

    let index = office.acknowledged(id, &editor, MemberRole::Reviewer).await;
    let answered = office.custodian(id, &editor).await;
    assert_eq!(answered["acknowledged_index"], json!(index), "{answered}");
    assert_eq!(
        (&answered["state"], &answered["next_reminder"]),
        (&json!("acknowledged"), &Value::Null)
    );

    office.after(2).await;
    office.delivered(&[]).await;
    for reminders in 1..=3 {
        office.after(if reminders == 1 { 1 } else { 14 }).await;
        // Again at once does nothing again.
        office.server.service.catch_up().await.unwrap();
        let letters = office.delivered(&["owner@example.org"]).await;
        assert!(subject(&letters["owner@example.org"]).starts_with("Reminder"), "{letters:?}");
        assert_eq!(office.custodian(id, &owner).await["reminded"], reminders);
        assert_eq!(office.state(id, &owner).await, "told");
    }
    office.after(7).await;
    let silent = office.custodian(id, &owner).await;
    assert_eq!((&silent["state"], &silent["next_reminder"]), (&json!("unanswered"), &Value::Null));
    let nowhere = office.custodian(id, &unknown).await;
    assert_eq!((&nowhere["state"], &nowhere["reminded"]), (&json!("no-address"), &json!(0)));
    assert!(nowhere["unanswered_at"].is_string(), "{nowhere}");

    // An answer that comes late is one.
    office.acknowledged(id, &owner, MemberRole::Contractor).await;
    assert_eq!(office.state(id, &owner).await, "acknowledged");
    let release = hold_release(&office.server, &office.officer, id);
    office.server.send(&release, &office.officer).await.status(201);
    let letters = office.delivered(&["editor@example.org", "owner@example.org"]).await;
    assert!(letters.values().all(|it| subject(it).contains("Legal hold released")), "{letters:?}");
    assert!(
        letters.values().all(|it| it.to_string().contains("Example v. Example")),
        "{letters:?}"
    );
    office.after(400).await;
    office.delivered(&[]).await;
    office.post.stop().await;
    fsck(office.server).await;
}

#[tokio::test]
async fn whoever_a_hold_names_sees_what_to_keep_and_nothing_else() {
    let office = Office::new().await;
    let (server, officer) = (&office.server, &office.officer);
    let owner = server.person(&["contractor"], "owner@example.org").await;
    let editor = server.person(&["reviewer"], "editor@example.org").await;
    let work = Work::attested(server, &owner).await;
    let id = office.holds(hold_on(&[work.id]), &[&editor, officer]).await;
    office.holds(HoldScope::Program, &[]).await;

    let shown = office.shown(&editor, id).await;
    assert_eq!(shown["matter"], "Example v. Example, 26-cv-1");
    assert_eq!(shown["submissions"], json!([work.id]));
    let custodians = shown["custodians"].as_array().unwrap();
    assert_eq!(custodians.len(), 1, "{shown}");
    assert_eq!(custodians[0]["key"], editor.thumbprint().to_string());
    assert!(!shown.to_string().contains("A letter of 2 February"), "{shown}");
    let listed = async |by: &Member, query: &str| -> Vec<Value> {
        let listed = server.get(format!("/api/v1/holds{query}")).by(by).send().await.status(200);
        let listed = listed.json();
        listed.as_array().unwrap().iter().map(|hold| hold["id"].clone()).collect()
    };
    assert_eq!(listed(&editor, "").await, [json!(id)]);
    assert_eq!(listed(officer, "").await.len(), 2);
    assert_eq!(listed(officer, "?mine=true").await, [json!(id)]);
    assert!(listed(&owner, "").await.is_empty());
    server.get(format!("/api/v1/holds/{id}")).by(&owner).send().await.refused(NOT_FOUND);

    let placed = Hash::from_hex(shown["placed_leaf"].as_str().unwrap()).unwrap();
    let answer = async |by: &Member, role, placed| {
        server.send(&acknowledges(server, (by, role), id, placed), by).await
    };
    answer(&owner, MemberRole::Contractor, placed).await.refused(NOT_FOUND);
    answer(&editor, MemberRole::Reviewer, Hash([1; 32])).await.refused(MALFORMED);
    answer(&editor, MemberRole::Legal, placed).await.refused(MALFORMED);
    answer(&editor, MemberRole::Reviewer, placed).await.status(201);
    answer(&editor, MemberRole::Reviewer, placed).await.refused(MALFORMED);
    server.send(&hold_release(server, officer, id), officer).await.status(201);
    answer(officer, MemberRole::Legal, placed).await.refused(MALFORMED);
}

#[tokio::test]
async fn a_new_key_answers_for_the_one_that_was_named() {
    let office = Office::new().await;
    let editor = office.server.person(&["reviewer"], "editor@example.org").await;
    let id = office.holds(HoldScope::Program, &[&editor]).await;
    let now = crate::api::rotation::rotate(&office.server, &editor).await;
    office.acknowledged(id, &now, MemberRole::Reviewer).await;
    assert_eq!(office.state(id, &now).await, "acknowledged");
    // The old one means the same holder, once.
    let again = office.holds(HoldScope::Program, &[&editor, &now]).await;
    let shown = office.shown(&office.officer, again).await;
    assert_eq!(shown["custodians"].as_array().unwrap().len(), 1, "{shown}");
    fsck(office.server).await;
}

#[tokio::test]
async fn only_members_near_by_are_named() {
    let office = Office::new().await;
    let (server, officer) = (&office.server, &office.officer);
    server.open_program("other").await;
    let far = server.person_in("other", &["contractor"], "far@example.org").await;
    let tries = async |custodians: &[&Member]| {
        let about = (matter_id(), HoldScope::Program);
        server.send(&hold_telling(server, officer, about, custodians), officer).await
    };
    tries(&[&far]).await.refused(FORBIDDEN);
    let stranger = tries(&[&Member::new()]).await.refused(MALFORMED);
    assert!(stranger["detail"].as_str().unwrap().contains("not enrolled"), "{stranger}");
    // Whoever runs the service has copies of everything.
    tries(&[&server.admin]).await.status(201);
}

#[tokio::test]
async fn letters_that_nobody_takes_tell_nobody() {
    let mut office = Office::new().await;
    let editor = office.server.person(&["reviewer"], "never@example.org").await;
    let later = office.server.person(&["reviewer"], "later@example.org").await;
    let id = office.holds(HoldScope::Program, &[&editor, &later]).await;
    let mut courier = courier(office.post.port);
    office.server.service.send_due(Some(&mut courier)).await.unwrap();
    assert_eq!(office.state(id, &editor).await, "not-delivered");
    assert_eq!(office.state(id, &later).await, "waiting");
    office.post.next().await;
    office.post.next().await;
    // The first letter is written again, not a reminder of something that nobody read; and none while
    // one waits.
    office.after(3).await;
    let messages = office.server.service.ledger().outbox().about(id, 100).await.unwrap();
    let occasions: Vec<&str> = messages.iter().map(|it| it.occasion.as_str()).collect();
    assert_eq!(occasions, ["hold-placed"; 3]);
    assert_eq!(office.custodian(id, &editor).await["told_at"], Value::Null);
}

#[tokio::test]
async fn a_hold_of_which_nobody_was_told_is_told_after_all() {
    crate::api::support::stay_on_sqlite();
    let mut office = Office::new().await;
    let editor = office.server.person(&["reviewer"], "editor@example.org").await;
    let id = office.holds(HoldScope::Program, &[&editor]).await;
    let storage = Storage::new(office.server.directory.path().join("data"), None);
    // As earlier versions left it.
    execute(
        &storage,
        "DELETE FROM hold_custodians; DELETE FROM custodian_letters; DELETE FROM outbox;
         UPDATE holds SET custodians_due = 1",
    )
    .await;
    let shown = office.shown(&office.officer, id).await;
    assert_eq!(shown["custodians"], json!([]), "{shown}");
    for _ in 0..2 {
        office.server.service.catch_up().await.unwrap();
    }
    office.delivered(&["editor@example.org"]).await;
    assert_eq!(office.state(id, &editor).await, "told");
    fsck(office.server).await;
}

#[tokio::test]
async fn a_release_that_is_not_there_cannot_be_held() {
    let office = Office::new().await;
    let (server, officer) = (&office.server, &office.officer);
    let scope = HoldScope::Release("spring-2026".parse().unwrap());
    let draft = hold(server, officer, matter_id(), scope);
    let refused = server.send(&draft, officer).await.refused(NOT_FOUND);
    assert!(refused["detail"].as_str().unwrap().contains("spring-2026"), "{refused}");
}
