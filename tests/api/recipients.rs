//! A takedown reaches everybody who holds a copy: they are asked, answer, and the case waits for them.

use attestry::{config::Storage, store::outbox::Channel};
use attestry_proof::payload::{
    consumer::{Leftover, Remains},
    hold::HoldScope,
};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::api::{
    clock,
    releases::Scene,
    support::{
        MailServer, Member, Refusal, Server, Step, Work, courier, findings, fsck, hold,
        hold_release, purged, purged_but, stopped,
    },
    takedown,
};
use crate::support::wait::eventually;

const NOT_FOUND: Refusal = (404, "not-found", "Not found");
const NOT_POSSIBLE: Refusal = (409, "case-step", "Step not possible");
const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const RELEASES: &str = "/api/v1/programs/pilot/releases";

/// A release with two members, a lab that took it along, and officers.
pub struct Taken {
    pub officers: takedown::Scene,
    pub lab: Member,
    pub works: [Work; 2],
    pub release: Value,
}

impl Taken {
    pub async fn new() -> Self {
        Self::on(Server::start().await).await
    }

    pub async fn on(server: Server) -> Self {
        let scene = Scene::on(server).await;
        let works = [scene.cleared().await, scene.cleared().await];
        let admin = scene.server.person(&["admin"], "eve@example.org").await;
        let release = scene.create(&admin, "1.0", "evaluation").await.status(201).json();
        let Scene { server, owner, consumer: lab, .. } = scene;
        let first = server.person(&["legal"], "first@example.org").await;
        let second = server.person(&["legal"], "second@example.org").await;
        let officers = takedown::Scene { server, owner, first, second };
        let taken = Self { officers, lab, works, release };
        taken.take_along(&taken.lab).await;
        taken
    }

    pub fn server(&self) -> &Server {
        &self.officers.server
    }

    pub async fn take_along(&self, by: &Member) {
        self.server().get(format!("{RELEASES}/1.0/content")).by(by).send().await.status(200);
    }

    /// Recipients of a case by key, with their states.
    pub async fn recipients(&self, case: Uuid) -> Vec<(String, String)> {
        let shown = self.server().case(&self.officers.first, case).await;
        let text = |value: &Value| value.as_str().unwrap().to_owned();
        let recipients = shown["recipients"].as_array().unwrap().iter();
        let mut told: Vec<_> =
            recipients.map(|it| (text(&it["key"]), text(&it["state"]))).collect();
        told.sort();
        told
    }

    pub async fn removals(&self, by: &Member) -> Value {
        self.server().get("/api/v1/removals").by(by).send().await.status(200).json()
    }

    async fn escalate(&self, case: Uuid, of: &Member, reason: &str) -> crate::api::support::Answer {
        let path = format!("/api/v1/cases/{case}/recipients/{}/escalation", of.thumbprint());
        let call = self.server().post(path).json(&json!({ "reason": reason }));
        call.by(&self.officers.first).send().await
    }
}

pub fn told(of: &[(&Member, &str)]) -> Vec<(String, String)> {
    let told = of.iter().map(|(key, state)| (key.thumbprint().to_string(), (*state).to_owned()));
    let mut told: Vec<_> = told.collect();
    told.sort();
    told
}

#[tokio::test]
async fn a_case_waits_for_everybody_who_took_it_along_before_it_was_locked() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works, .. } = &taken;
    let server = taken.server();
    let other = server.person(&["consumer"], "other@example.org").await;
    let late = server.person(&["consumer"], "late@example.org").await;
    // Twice is one recipient.
    taken.take_along(lab).await;
    taken.take_along(&other).await;
    let case = officers.objected(&works[0]).await;
    taken.take_along(&late).await;
    officers.reaches(case, "propagating").await;
    assert_eq!(taken.recipients(case).await, told(&[(lab, "due"), (&other, "due")]));
    assert_eq!(taken.removals(&late).await, json!([]));
    let asked = taken.removals(lab).await;
    assert_eq!((&asked[0]["version"], &asked[0]["case"]), (&json!("1.0"), &json!(case)));
    assert_eq!(asked[0]["submissions"], json!([works[0].id]), "{asked}");

    let path = format!("/api/v1/removals/{case}/acknowledgement");
    server.post(&path).by(&late).send().await.refused(NOT_FOUND);
    server.post(&path).by(lab).send().await.status(200);
    let states = told(&[(lab, "acknowledged"), (&other, "due")]);
    assert_eq!(taken.recipients(case).await, states);

    // To have read it is not to have done it, and an officer cannot pass over anybody.
    let closed = Step::new("closed", "recipients-escalated").because("Counsel wrote to both.");
    server.try_step(&officers.first, case, &closed).await.refused(NOT_POSSIBLE);
    taken.escalate(case, lab, "Counsel wrote to them.").await.status(200);
    server.try_step(&officers.first, case, &closed).await.refused(NOT_POSSIBLE);
    taken.escalate(case, &other, " ").await.refused(MALFORMED);
    taken.escalate(case, &late, "They have nothing.").await.refused(NOT_FOUND);
    let escalated = taken.escalate(case, &other, "The contract ended.").await.status(200).json();
    assert_eq!(escalated[0]["escalation"]["reason"], "The contract ended.");
    // What is noted later stands beside it.
    taken.escalate(case, &other, "Again.").await.status(200);
    let officer = server.service.key(officers.first.thumbprint()).await.unwrap();
    let noted = server.service.case(&officer, case).await.unwrap().recipients.0;
    let noted = noted.iter().find(|it| it.record.recipient == other.thumbprint()).unwrap();
    let reasons: Vec<&str> = noted.escalations.iter().map(|it| it.reason.as_str()).collect();
    assert_eq!(reasons, ["Again.", "The contract ended."]);
    server.service.catch_up().await.unwrap();
    assert_eq!(officers.state(case).await, "propagating", "nobody confirmed, so an officer closes");
    server.step(&officers.first, case, &closed).await;
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn what_is_withdrawn_is_asked_back_at_once_and_by_letter() {
    let taken = Taken::on(clock::start().await).await;
    let server = taken.server();
    // Nobody knows where to write to.
    let nameless = server.member(&["consumer"]).await;
    taken.take_along(&nameless).await;
    taken.officers.withdraw(taken.works[1].id).await;
    server.service.catch_up().await.unwrap();
    let case = taken.officers.cases().await[0];
    let states = told(&[(&taken.lab, "due"), (&nameless, "failed")]);
    assert_eq!(taken.recipients(case).await, states);

    let mut post = MailServer::start().await;
    server.service.send_due(Some(&mut courier(post.port))).await.unwrap();
    let letter = loop {
        let letter = post.next().await;
        if letter["to"] == json!(["lab@example.org"]) {
            break letter;
        }
    };
    let body = letter["body"].as_str().unwrap();
    for words in ["pilot 1.0", &taken.works[1].id.to_string(), &case.to_string(), "/removals"] {
        assert!(body.contains(words), "{words}: {body}");
    }
    assert!(!body.contains(&taken.works[0].id.to_string()), "{body}");
    let states = told(&[(&taken.lab, "sent"), (&nameless, "failed")]);
    assert_eq!(taken.recipients(case).await, states);
    // Once.
    server.service.catch_up().await.unwrap();
    assert_eq!(taken.recipients(case).await, states);
}

#[tokio::test]
async fn what_somebody_handed_in_or_took_along_is_found_by_their_key() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works, .. } = &taken;
    let server = taken.server();
    let ask = async |request: Value| {
        let call = server.post("/api/v1/searches?purpose=legal").json(&request);
        call.by(&officers.first).send().await
    };
    let has = async |person: &Member| {
        let request = json!({ "kept_by": person.thumbprint().to_string() });
        let answer = ask(request).await.status(200).json();
        let found = answer["found"].as_array().unwrap().iter();
        found.map(|it| it["submission"].as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    let mut both = works.each_ref().map(|work| work.id.to_string());
    both.sort();
    assert_eq!(has(lab).await, both, "taken along");
    assert_eq!(has(&officers.owner).await, both, "handed in");
    assert_eq!(has(&officers.second).await, [""; 0]);
    let new = crate::api::rotation::rotate(server, lab).await;
    for key in [lab, &new] {
        assert_eq!(has(key).await, both, "by the key before and the one now");
    }

    let key = lab.thumbprint().to_string();
    ask(json!({ "kept_by": "nobody" })).await.refused(MALFORMED);
    ask(json!({ "kept_by": key, "words": "contractor" })).await.refused(MALFORMED);
    let unknown = Member::new().thumbprint().to_string();
    ask(json!({ "kept_by": unknown })).await.refused(NOT_FOUND);
}

#[tokio::test]
async fn who_has_a_new_key_is_asked_by_it() {
    let taken = Taken::new().await;
    let new = crate::api::rotation::rotate(taken.server(), &taken.lab).await;
    let case = taken.officers.objected(&taken.works[0]).await;
    taken.officers.reaches(case, "propagating").await;
    assert_eq!(taken.recipients(case).await, told(&[(&new, "due")]));
    let newer = crate::api::rotation::rotate(taken.server(), &new).await;
    assert_eq!(taken.recipients(case).await, told(&[(&newer, "due")]));
    assert_eq!(taken.removals(&newer).await.as_array().unwrap().len(), 1);
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn a_case_closes_once_everybody_confirmed() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works, release } = &taken;
    let server = taken.server();
    let other = server.person(&["consumer"], "other@example.org").await;
    taken.take_along(&other).await;
    let case = officers.objected(&works[0]).await;
    officers.reaches(case, "propagating").await;
    // Another submission is not the one.
    server.send(&purged(server, lab, release, works[1].id), lab).await.status(201);
    assert_eq!(taken.recipients(case).await[0].1, "due");
    server.send(&purged(server, lab, release, works[0].id), lab).await.status(201);
    assert_eq!(taken.recipients(case).await, told(&[(lab, "purge-confirmed"), (&other, "due")]));
    server.service.catch_up().await.unwrap();
    assert_eq!(officers.state(case).await, "propagating");
    server.send(&purged(server, &other, release, works[0].id), &other).await.status(201);
    let closed = officers.reaches(case, "closed").await;
    assert_eq!(closed["recipients_in"], json!({ "purge-confirmed": 2 }), "{closed}");
    let register = server.get("/api/v1/register/cases").send().await.status(200).json();
    assert_eq!(register[0]["recipients"], json!({ "purge-confirmed": 2 }), "{register}");
    let table = server.get("/api/v1/register/cases.csv").send().await.status(200).body;
    let table = String::from_utf8(table).unwrap();
    assert!(table.lines().next().unwrap().contains("erased,recipients,confirmed"), "{table}");
    assert!(table.lines().nth(1).unwrap().contains(",1,2,2,"), "{table}");
    assert!(table.lines().nth(1).unwrap().ends_with(",pilot/1.0"), "{table}");
    releases_are_named_once_something_is_locked(officers, &works[1]).await;
    fsck(taken.officers.server).await;
}

/// What somebody only says it is about is nobody else's to know.
async fn releases_are_named_once_something_is_locked(officers: &takedown::Scene, work: &Work) {
    let (server, first) = (&officers.server, &officers.first);
    let received = json!({ "ground": "gdpr-erasure", "received": "A letter." });
    let opened = server.post("/api/v1/cases").json(&received).by(first).send().await;
    let case: Uuid = opened.status(201).json()["case"].as_str().unwrap().parse().unwrap();
    officers.reaches(case, "acknowledged").await;
    let list = server.case_list(first, case, &[work.id.to_string()]).await;
    server.step(first, case, &Step::new("triaged", "content-identified").concerns(list)).await;
    let named = async || {
        let register = server.get("/api/v1/register/cases").send().await.status(200).json();
        assert_eq!(register[0]["id"], json!(case), "{register}");
        register[0]["releases"].clone()
    };
    assert_eq!(named().await, json!([]));
    server.step(first, case, &Step::new("quarantined", "content-locked")).await;
    assert_eq!(named().await, json!([{ "program": "pilot", "version": "1.0" }]));
}

#[tokio::test]
async fn what_remains_somewhere_is_for_an_officer_to_decide() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works, release } = &taken;
    let server = taken.server();
    let case = officers.objected(&works[0]).await;
    officers.reaches(case, "propagating").await;
    let tape = Remains {
        what: "A tape in a bank".parse().unwrap(),
        why: "It is overwritten in spring.".parse().unwrap(),
        until: None,
    };
    let but = (works[0].id, Leftover::Remains(tape));
    server.send(&purged_but(server, lab, release, but), lab).await.status(201);
    let shown = server.case(&officers.first, case).await;
    let [recipient] = &shown["recipients"].as_array().unwrap()[..] else { panic!("{shown}") };
    assert_eq!(recipient["state"], "escalated", "{recipient}");
    let remains = "backups: A tape in a bank. Why: It is overwritten in spring.";
    assert_eq!(recipient["remains"], json!([remains]));
    server.service.catch_up().await.unwrap();
    assert_eq!(officers.state(case).await, "propagating", "nobody but an officer decides that");
    // It is gone after all.
    server.send(&purged(server, lab, release, works[0].id), lab).await.status(201);
    let closed = officers.reaches(case, "closed").await;
    assert_eq!(closed["recipients"][0]["remains"], json!([]), "{closed}");
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn who_does_not_answer_in_time_is_left_to_the_officers() {
    let taken = Taken::on(clock::start().await).await;
    let Taken { officers, lab, works, .. } = &taken;
    let server = taken.server();
    let round = async || server.service.catch_up().await.unwrap();
    officers.withdraw(works[0].id).await;
    round().await;
    let case = officers.cases().await[0];
    officers.upheld(case).await;
    officers.approved(case).await;
    server.step(&officers.first, case, &Step::new("remediating", "erasure-approved")).await;
    round().await;
    round().await;
    assert_eq!(officers.state(case).await, "propagating");
    clock::wait(server, 20 * clock::DAY);
    round().await;
    assert_eq!(taken.recipients(case).await, told(&[(lab, "due")]), "there is time left");
    clock::wait(server, 20 * clock::DAY);
    round().await;
    assert_eq!(taken.recipients(case).await, told(&[(lab, "escalated")]));
    assert_eq!(officers.state(case).await, "propagating");
    // They are marked until an officer does something about them.
    let officer = server.service.key(officers.first.thumbprint()).await.unwrap();
    let is_late = async || {
        let shown = server.service.case(&officer, case).await.unwrap();
        shown.recipients.0[0].is_late()
    };
    assert!(is_late().await);
    taken.escalate(case, lab, "Counsel wrote to them.").await.status(200);
    assert!(!is_late().await);
    let closed = Step::new("closed", "recipients-escalated").because("The contract was ended.");
    server.step(&officers.first, case, &closed).await;
    assert_eq!(officers.state(case).await, "closed");
}

/// A change behind the service's back, and a part of the line that tells it.
const CHANGES: [(&str, &str); 9] = [
    ("DELETE FROM release_downloads", "release_downloads"),
    ("UPDATE release_downloads SET leaf_index = leaf_index - 1", "do not match the downloads"),
    ("UPDATE release_downloads SET recipient = zeroblob(32)", "do not match the downloads"),
    ("DELETE FROM release_purges", "does not match the recipients' deletion confirmations"),
    (
        "UPDATE release_purges SET leaf_index = leaf_index + 1",
        "does not match the recipients' deletion confirmations",
    ),
    (
        "UPDATE release_purges SET submission = randomblob(16)",
        "does not match the recipients' deletion confirmations",
    ),
    ("DELETE FROM case_recipients", "a recipient has no deletion request"),
    ("UPDATE case_recipients SET recipient = randomblob(32)", "never downloaded the release"),
    (
        "UPDATE case_recipients SET state = 'purge-confirmed', confirmed = 99999 WHERE confirmed IS NULL",
        "a confirmation is not in the log",
    ),
];

#[tokio::test]
async fn every_change_to_who_has_copies_is_named() {
    crate::api::support::stay_on_sqlite();
    let taken = Taken::new().await;
    let Taken { officers, lab, works, release } = &taken;
    let other = taken.server().person(&["consumer"], "other@example.org").await;
    taken.take_along(&other).await;
    let case = officers.objected(&works[0]).await;
    officers.reaches(case, "propagating").await;
    let gone = purged(taken.server(), lab, release, works[0].id);
    taken.server().send(&gone, lab).await.status(201);
    let directory = stopped(taken.officers.server).await;
    let storage = Storage::new(directory.path().join("data"), None);
    assert_eq!(findings(&storage).await, [""; 0]);
    let kept = directory.path().join("kept.db");
    std::fs::copy(storage.ledger(), &kept).unwrap();
    for (change, told) in CHANGES {
        std::fs::copy(&kept, storage.ledger()).unwrap();
        takedown::damage::execute(&storage, change).await;
        let found = findings(&storage).await;
        assert!(found.iter().any(|line| line.contains(told)), "{change}: {told}\n{found:#?}");
    }
}

#[tokio::test]
async fn consumers_are_told_when_a_recall_that_a_later_hold_suspended_applies_again() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works, release } = &taken;
    let (server, officer) = (taken.server(), &officers.first);
    let case = officers.objected(&works[0]).await;
    officers.reaches(case, "propagating").await;
    server.send(&purged(server, lab, release, works[0].id), lab).await.status(201);
    officers.reaches(case, "closed").await;
    let told = async |occasion: &str| {
        server.service.catch_up().await.unwrap();
        let outbox = server.service.ledger().outbox();
        let unsent = outbox.due(Channel::Mail, i64::MAX, u32::MAX).await.unwrap();
        unsent.iter().filter(|it| it.0.occasion == occasion).count()
    };
    let id = takedown::matter_id();
    server.send(&hold(server, officer, id, HoldScope::Program), officer).await.status(201);
    eventually("the suspension", async || (told("release-suspended").await > 0).then_some(()))
        .await;
    assert_eq!(told("release-recalled").await, 0);
    server.send(&hold_release(server, officer, id), officer).await.status(201);
    eventually("the recall", async || (told("release-recalled").await == 1).then_some(())).await;
}
