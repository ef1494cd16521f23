//! Whoever submitted the content: told what happens to it, heard against it, and given it back.

use serde_json::{Value, json};
use uuid::Uuid;

use super::{mail::Desk, notices::require_counts};
use crate::api::{
    clock::{DAY, wait},
    support::{
        Draft, MailServer, Member, Refusal, Server, Step, Work, counter_notice, courier, review,
    },
};

const NOT_FOUND: Refusal = (404, "not-found", "Not found");
const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");
const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const CASE_STEP: Refusal = (409, "case-step", "Step not possible");

const REASONS: &str = "The report was licensed to one client alone.";
const FORM: &str = "dmca-counter-notice";
/// What the form requires.
const FIELDS: [(&str, &str); 7] = [
    ("signature", "A. Lovelace"),
    ("material", "My report about looms."),
    ("mistake", "yes"),
    ("claimant", "Ada Lovelace"),
    ("contact-address", "12 Loom Street"),
    ("contact-telephone", "+1 555 0100"),
    ("jurisdiction", "yes"),
];

pub(super) fn objects(desk: &Desk, owner: &Member, work: &Work, case: Uuid) -> Draft {
    counter_notice(&desk.server, owner, (work.id, case), (FORM, &FIELDS))
}

async fn own_cases(server: &Server, by: &Member, work: &Work) -> Value {
    let path = format!("/api/v1/submissions/{}/cases", work.id);
    server.get(path).by(by).send().await.status(200).json()
}

/// What the case link of somebody shows.
async fn followed(desk: &Desk, link: &str) -> Value {
    let path = link.strip_prefix(&desk.server.url).unwrap();
    desk.server.get(path).send().await.status(200).json()
}

async fn reads(server: &Server, by: &Member, work: &Work) -> u16 {
    let path = format!("/api/v1/submissions/{}/files/{}?purpose=review", work.id, work.file());
    server.get(path).by(by).send().await.status.as_u16()
}

impl Desk {
    pub(super) async fn locks(&self, case: Uuid, works: &[&Work]) {
        let Self { server, officer, .. } = self;
        let lines: Vec<String> = works.iter().map(|work| work.id.to_string()).collect();
        let list = server.case_list(officer, case, &lines).await;
        let triaged = Step::new("triaged", "content-identified").concerns(list);
        server.step(officer, case, &triaged).await;
        server.step(officer, case, &Step::new("quarantined", "content-locked")).await;
    }

    pub(super) async fn upholds(&self, case: Uuid) {
        let Self { server, officer, .. } = self;
        server.step(officer, case, &Step::new("reviewing", "review-begun")).await;
        let upheld = Step::new("upheld", "infringement-shown").because(REASONS);
        server.step(officer, case, &upheld).await;
    }

    async fn catches_up(&self) {
        for _ in 0..2 {
            self.server.service.catch_up().await.unwrap();
        }
    }
}

#[tokio::test]
async fn a_counter_notice_brings_content_back_when_its_time_is_over() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let owner = server.person(&["contractor"], "ada@example.org").await;
    let reviewer = server.person(&["reviewer"], "bob@example.org").await;
    let work = Work::attested(server, &owner).await;
    let leaves = work.leaves(server, &owner).await;
    let accepted = review(server, &reviewer, work.id, &leaves, true);
    server.send(&accepted, &reviewer).await.status(201);
    desk.catches_up().await;
    let (word, purposes) = work.public_word(server, &owner).await.unwrap();
    assert_eq!((word.as_str(), purposes.is_empty()), ("cleared", false));

    let (case, link) = desk.noticed_on("dmca-notice", &[]).await;
    assert_eq!(own_cases(server, &owner, &work).await, json!([]));
    desk.locks(case, &[&work]).await;
    desk.catches_up().await;
    assert_eq!(
        (reads(server, &owner, &work).await, reads(server, &reviewer, &work).await),
        (403, 403)
    );
    assert_eq!(work.public_word(server, &owner).await.unwrap().0, "quarantined");
    let told = own_cases(server, &owner, &work).await;
    assert_eq!(
        (&told[0]["locked"], &told[0]["form"]["id"]),
        (&json!(true), &json!(FORM)),
        "{told}"
    );
    desk.upholds(case).await;
    let told = own_cases(server, &owner, &work).await;
    assert_eq!(told[0]["reasons"][0]["statement"], REASONS, "{told}");
    assert_eq!(told[0]["form"]["id"], FORM, "{told}");
    assert!(!told.to_string().contains("Zephyrine"), "nobody is told who objects: {told}");

    server.send(&objects(&desk, &owner, &work, case), &owner).await.status(201);
    let seen = followed(&desk, &link).await;
    assert_eq!(seen["state"], "countered");
    assert_eq!(seen["counter_notices"][0]["fields"]["claimant"], "Ada Lovelace", "{seen}");
    assert_eq!(seen["may_say"], json!(["objection-withdrawn", "action-filed"]));
    let again = objects(&desk, &owner, &work, case).claim(6, server.now() + 1);
    server.send(&again, &owner).await.refused(CASE_STEP);
    assert!(!desk.is_on_disk("12 Loom Street"), "it is sealed");

    let back = Step::new("restored", "counter-notice-unanswered");
    server.try_step(officer, case, &back).await.refused(CASE_STEP);
    wait(server, 9 * DAY);
    server.try_step(officer, case, &back).await.refused(CASE_STEP);
    wait(server, 16 * DAY);
    server.step(officer, case, &back).await;
    assert_eq!(
        (reads(server, &owner, &work).await, reads(server, &reviewer, &work).await),
        (200, 200)
    );
    desk.catches_up().await;
    assert_eq!(
        work.public_word(server, &owner).await.unwrap(),
        ("cleared".into(), purposes.clone())
    );
    server.step(officer, case, &Step::new("closed", "parties-told")).await;
    require_counts(server, [1, 1, 0, 0, 1, 1, 0]).await;
    server.step(officer, case, &Step::new("reopened", "court-ruling")).await;
    desk.catches_up().await;
    assert_ne!(work.public_word(server, &owner).await.unwrap().0, "cleared", "a case is open");
    desk.fsck().await;
}

#[tokio::test]
async fn a_counter_notice_counts_from_the_quarantine_on_and_each_has_its_own_clock() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let ada = server.person(&["contractor"], "ada@example.org").await;
    let bob = server.person(&["contractor"], "bob@example.org").await;
    let (hers, his) = (Work::attested(server, &ada).await, Work::attested(server, &bob).await);
    let (case, _) = desk.noticed_on("dmca-notice", &[]).await;
    desk.locks(case, &[&hers, &his]).await;
    server.send(&objects(&desk, &ada, &hers, case), &ada).await.status(201);
    wait(server, 25 * DAY);
    server.send(&objects(&desk, &bob, &his, case), &bob).await.status(201);
    let key = server.service.key(officer.thumbprint()).await.unwrap();
    let clocks = server.service.case(&key, case).await.unwrap().clocks;
    let restore: Vec<_> = clocks.iter().filter(|clock| clock.name == "restore").collect();
    assert_eq!(restore.iter().map(|clock| clock.overdue).collect::<Vec<_>>(), [true, false]);

    let actions = server.service.legal.case_actions(&key, case).await.unwrap();
    let blocked = actions.iter().find(|it| it.step.to.as_str() == "restored").unwrap();
    assert_eq!((blocked.unmet.len(), blocked.earliest), (1, restore[1].due_earliest));
    wait(server, 25 * DAY);
    server.step(officer, case, &Step::new("restored", "counter-notice-unanswered")).await;
    desk.fsck().await;
}

#[tokio::test]
async fn whoever_went_to_court_keeps_it_locked() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let owner = server.person(&["contractor"], "ada@example.org").await;
    let work = Work::attested(server, &owner).await;
    let (case, link) = desk.noticed_on("dmca-notice", &[]).await;
    let reviewer = server.person(&["reviewer"], "reviewer@example.org").await;
    let waiting = async || {
        let queue = server.get("/api/v1/programs/pilot/submissions?show=waiting").by(&reviewer);
        queue.send().await.status(200).json().as_array().unwrap().len()
    };
    assert_eq!(waiting().await, 1);
    desk.locks(case, &[&work]).await;
    assert_eq!(waiting().await, 0, "nobody can review quarantined work");
    desk.upholds(case).await;
    server.send(&objects(&desk, &owner, &work, case), &owner).await.status(201);
    let filed = json!({ "says": "action-filed", "text": "1:26-cv-00017" });
    let path = format!("{}/answers", link.strip_prefix(&server.url).unwrap());
    server.post(path).json(&filed).send().await.status(201);
    let kept = Step::new("propagating", "action-filed").because("A court was asked.");
    server.step(officer, case, &kept).await;
    desk.catches_up().await;
    assert_eq!(reads(server, &owner, &work).await, 403);
    let told = own_cases(server, &owner, &work).await;
    let last = told[0]["reasons"].as_array().unwrap().last().unwrap();
    assert_eq!(last["statement"], "A court was asked.", "{told}");
}

#[tokio::test]
async fn nobody_objects_for_somebody_else_or_without_the_whole_form() {
    let desk = Desk::new().await;
    let Desk { server, .. } = &desk;
    let owner = server.person(&["contractor"], "ada@example.org").await;
    let stranger = server.person(&["contractor"], "eve@example.org").await;
    let legal = server.person(&["legal"], "lena@example.org").await;
    let (work, other) =
        (Work::attested(server, &owner).await, Work::attested(server, &owner).await);
    let (case, _) = desk.noticed_on("dmca-notice", &[]).await;
    desk.locks(case, &[&work]).await;
    desk.upholds(case).await;
    let size = server.size();
    let path = format!("/api/v1/submissions/{}/cases", work.id);
    server.get(path.clone()).by(&stranger).send().await.refused(NOT_FOUND);
    server.get(path).by(&legal).send().await.refused(FORBIDDEN);
    server.send(&objects(&desk, &stranger, &work, case), &stranger).await.refused(NOT_FOUND);
    server.send(&objects(&desk, &owner, &other, case), &owner).await.refused(NOT_FOUND);
    let without = |name: &str| -> Vec<(&str, &str)> {
        FIELDS.into_iter().filter(|(field, _)| *field != name).collect()
    };
    for (name, _) in FIELDS {
        let fields = without(name);
        let draft = counter_notice(server, &owner, (work.id, case), (FORM, &fields));
        let problem = server.send(&draft, &owner).await.refused(MALFORMED);
        assert!(problem["detail"].as_str().unwrap().contains(name), "{name}: {problem}");
    }
    for (form, name, text) in
        [("objection", "mistake", "yes"), (FORM, "mistake", "no"), (FORM, "shoe-size", "43")]
    {
        let mut fields = without(name);
        fields.push((name, text));
        let draft = counter_notice(server, &owner, (work.id, case), (form, &fields));
        server.send(&draft, &owner).await.refused(MALFORMED);
    }
    assert_eq!(server.size(), size, "nothing was logged");
}

#[tokio::test]
async fn where_several_submitted_each_is_heard_and_nothing_comes_back_unasked() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let ada = server.person(&["contractor"], "ada@example.org").await;
    let bob = server.person(&["contractor"], "bob@example.org").await;
    let (hers, his) = (Work::attested(server, &ada).await, Work::attested(server, &bob).await);
    let (case, link) = desk.noticed_on("dmca-notice", &[]).await;
    desk.locks(case, &[&hers, &his]).await;
    desk.upholds(case).await;
    server.send(&objects(&desk, &ada, &hers, case), &ada).await.status(201);
    wait(server, 25 * DAY);
    let back = Step::new("restored", "counter-notice-unanswered");
    let problem = server.try_step(officer, case, &back).await.refused(CASE_STEP);
    assert!(problem["detail"].as_str().unwrap().contains(&his.id.to_string()), "{problem}");
    server.send(&objects(&desk, &bob, &his, case), &bob).await.status(201);
    let notices = followed(&desk, &link).await["counter_notices"].clone();
    assert_eq!(notices.as_array().unwrap().len(), 2, "{notices}");
    // The other side has the whole time for the second one too.
    server.try_step(officer, case, &back).await.refused(CASE_STEP);
    wait(server, 25 * DAY);
    server.step(officer, case, &back).await;
    assert_eq!((reads(server, &ada, &hers).await, reads(server, &bob, &his).await), (200, 200));
    desk.fsck().await;
}

/// Letters that are due, by recipient and subject.
async fn letters(desk: &Desk, post: &mut MailServer, count: usize) -> Vec<(String, Value)> {
    let mut courier = courier(post.port);
    desk.server.service.send_due(Some(&mut courier)).await.unwrap();
    let mut letters = Vec::new();
    for _ in 0..count {
        post.next().await;
        let letter = post.next().await;
        letters.push((letter["to"][0].as_str().unwrap().to_owned(), letter));
    }
    letters.sort_by(|(a, _), (b, _)| a.cmp(b));
    letters
}

#[tokio::test]
async fn whoever_submitted_is_written_to_at_every_turn() {
    let desk = Desk::new().await;
    let Desk { server, officer, second } = &desk;
    let owner = server.person(&["contractor"], "ada@example.org").await;
    let unnamed = server.contractor().await;
    let work = Work::attested(server, &owner).await;
    let other = Work::attested(server, &unnamed).await;
    let mut post = MailServer::start().await;
    let (case, _) = desk.noticed_on("dmca-notice", &[("contact-email", "zoe@example.org")]).await;
    letters(&desk, &mut post, 1).await;
    desk.locks(case, &[&work, &other]).await;
    let subject = |letter: &Value| letter["headers"]["subject"].as_str().unwrap().to_owned();
    let body = |letter: &Value| letter["body"].as_str().unwrap().to_owned();
    let told = letters(&desk, &mut post, 1).await;
    assert_eq!(told[0].0, "ada@example.org");
    assert!(subject(&told[0].1).contains("quarantined"), "{told:?}");
    assert!(body(&told[0].1).contains(&work.id.to_string()), "{told:?}");
    assert!(!body(&told[0].1).contains(&other.id.to_string()), "theirs alone: {told:?}");
    desk.upholds(case).await;
    let told = letters(&desk, &mut post, 2).await;
    assert_eq!((told[0].0.as_str(), told[1].0.as_str()), ("ada@example.org", "zoe@example.org"));
    for (_, letter) in &told {
        assert!(body(letter).contains(REASONS), "{letter}");
    }
    assert!(!told[0].1.to_string().contains("Zephyrine"), "{told:?}");
    assert!(!body(&told[1].1).contains(&work.id.to_string()), "{told:?}");
    server.send(&objects(&desk, &owner, &work, case), &owner).await.status(201);
    let told = letters(&desk, &mut post, 1).await;
    assert_eq!(told[0].0, "zoe@example.org");
    assert!(!body(&told[0].1).contains("Loom"), "the copy is behind the link: {told:?}");
    let refused = Step::new("propagating", "counter-notice-refused").because("It lacks a licence.");
    server.step(officer, case, &refused).await;
    let told = letters(&desk, &mut post, 1).await;
    assert!(body(&told[0].1).contains("It lacks a licence."), "{told:?}");

    // What is destroyed is told as well.
    let gone = Work::attested(server, &owner).await;
    let (case, _) = desk.noticed_on("gdpr-erasure", &[("contact-email", "zoe@example.org")]).await;
    letters(&desk, &mut post, 2).await;
    desk.locks(case, &[&gone]).await;
    letters(&desk, &mut post, 1).await;
    server.step(officer, case, &Step::new("reviewing", "review-begun")).await;
    server.step(officer, case, &Step::new("upheld", "erasure-due").because(REASONS)).await;
    letters(&desk, &mut post, 2).await;
    let shown = server.case(second, case).await;
    let approval = crate::api::support::case_approval(server, second, &shown);
    server.send(&approval, second).await.status(201);
    server.step(officer, case, &Step::new("remediating", "erasure-approved")).await;
    desk.catches_up().await;
    let told = letters(&desk, &mut post, 3).await;
    for ((_, letter), word) in told.iter().zip(["erased", "erased", "closed"]) {
        assert!(subject(letter).contains(word), "{told:?}");
    }
    post.stop().await;
}
