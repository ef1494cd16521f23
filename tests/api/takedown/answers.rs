//! What whoever sent a notice sees and says by the case link.

use attestry::service::cases::ANSWERS_MAX;
use serde_json::{Value, json};

use super::mail::Desk;
use crate::api::support::{Answer, Refusal, Step};

const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const NOT_FOUND: Refusal = (404, "not-found", "Not found");
const CASE_STEP: Refusal = (409, "case-step", "Step not possible");
const TOO_MANY: Refusal = (409, "too-many-answers", "Too many answers");
const TOO_LARGE: Refusal = (413, "too-large", "Too large");

const QUESTION: &str = "Which of the two papers do you mean?";
const PLANTED: &str = "The one about Quillfeather's kestrels.";

/// The path of a case link, for calls without a key.
fn path(desk: &Desk, link: &str) -> String {
    link.strip_prefix(&desk.server.url).unwrap().to_owned()
}

async fn say(desk: &Desk, link: &str, answer: &Value) -> Answer {
    let path = format!("{}/answers", path(desk, link));
    desk.server.post(path).json(answer).send().await
}

async fn seen(desk: &Desk, link: &str) -> Value {
    desk.server.get(path(desk, link)).send().await.status(200).json()
}

async fn ask(desk: &Desk, case: uuid::Uuid) {
    let asks = Step::new("needs-info", "content-not-found").because(QUESTION);
    desk.server.step(&desk.officer, case, &asks).await;
}

#[tokio::test]
async fn a_question_is_seen_and_answered_without_an_account() {
    let desk = Desk::new().await;
    let (case, link) = desk.noticed_on("gdpr-erasure", &[]).await;
    let before = seen(&desk, &link).await;
    assert_eq!(
        (&before["question"], &before["may_say"]),
        (&Value::Null, &json!(["objection-withdrawn"]))
    );
    say(&desk, &link, &json!({ "says": "answer", "text": "Hello?" })).await.refused(CASE_STEP);
    ask(&desk, case).await;
    let asked = seen(&desk, &link).await;
    assert_eq!(asked["question"]["statement"], QUESTION, "{asked}");
    let fields = asked["question"]["fields"].as_array().unwrap();
    let excerpt = fields.iter().find(|it| it["name"] == "excerpt").unwrap();
    assert_eq!((&excerpt["required"], &excerpt["kind"]), (&json!(false), &json!("text")));
    assert!(!asked["clocks"].as_array().unwrap().is_empty(), "{asked}");

    for (answer, says) in [
        (json!({ "says": "answer" }), "it is empty"),
        (json!({ "says": "maybe", "text": "x" }), "one of"),
        (json!({ "says": "answer", "fields": { "shoe-size": "43" } }), "shoe-size"),
        (json!({ "says": "answer", "fields": { "contact-email": "me" } }), "e-mail"),
        (json!({ "says": "answer", "files": ["AB"] }), "SHA-256"),
        (json!({ "says": "answer", "text": "x".repeat(16_001) }), "16001"),
        (json!({ "says": "answer", "more": 1 }), "more"),
    ] {
        let problem = say(&desk, &link, &answer).await.refused(MALFORMED);
        assert!(problem["detail"].as_str().unwrap().contains(says), "{says}: {problem}");
    }
    let long = json!({ "says": "answer", "text": "x".repeat(70_000) });
    say(&desk, &link, &long).await.refused(TOO_LARGE);

    let file = "ab".repeat(32);
    let answer = json!({ "says": "answer", "text": PLANTED, "fields": { "excerpt": "kestrels" }, "files": [file] });
    let told = say(&desk, &link, &answer).await.status(201);
    assert_eq!(told.header("cache-control"), "no-store");
    let told = told.json();
    assert_eq!((&told["state"], &told["question"]), (&json!("acknowledged"), &Value::Null));
    let size = desk.server.size();
    // Sent again because the receipt got lost.
    say(&desk, &link, &answer).await.status(201);
    assert_eq!(desk.server.size(), size);
    let shown = desk.server.case(&desk.officer, case).await;
    let received = shown["answers"][0]["received"].as_str().unwrap();
    assert!(received.contains(PLANTED) && received.contains(&file), "{shown}");
    assert!(!desk.is_on_disk(PLANTED), "it is sealed");
    let public = desk.server.get("/api/v1/register/cases").send().await.status(200);
    assert!(!String::from_utf8(public.body).unwrap().contains("kestrels"));
    desk.fsck().await;
}

#[tokio::test]
async fn an_answer_that_is_sent_several_times_at_once_is_taken_once() {
    let desk = Desk::new().await;
    let (case, link) = desk.noticed_on("gdpr-erasure", &[]).await;
    ask(&desk, case).await;
    let answer = json!({ "says": "answer", "text": PLANTED });
    let sending = (0..5).map(|_| say(&desk, &link, &answer));
    for told in futures_util::future::join_all(sending).await {
        told.status(201);
    }
    let shown = desk.server.case(&desk.officer, case).await;
    assert_eq!(shown["answers"].as_array().unwrap().len(), 1, "{shown}");
    assert_eq!(shown["case"]["state"], "acknowledged", "{shown}");
    desk.fsck().await;
}

#[tokio::test]
async fn an_objection_is_taken_back_once_and_officers_see_it() {
    let desk = Desk::new().await;
    let (case, link) = desk.noticed_on("dsa-notice", &[]).await;
    let back = json!({ "says": "objection-withdrawn", "text": "We settled." });
    let told = say(&desk, &link, &back).await.status(201).json();
    assert_eq!((&told["state"], &told["may_say"]), (&json!("acknowledged"), &json!([])));
    let again = json!({ "says": "objection-withdrawn", "text": "Really." });
    say(&desk, &link, &again).await.refused(CASE_STEP);
    let filed = json!({ "says": "action-filed" });
    say(&desk, &link, &filed).await.refused(CASE_STEP);
    let shown = desk.server.case(&desk.officer, case).await;
    assert_eq!(shown["answers"][0]["says"], "objection-withdrawn");
    let rejected = Step::new("rejected", "objection-withdrawn").because("You took it back.");
    desk.server.step(&desk.officer, case, &rejected).await;
    let told = seen(&desk, &link).await;
    assert_eq!(told["reasons"][0]["statement"], "You took it back.", "{told}");
    assert_eq!(told["reasons"][0]["reason"], "objection-withdrawn");
}

#[tokio::test]
async fn a_link_says_so_much_and_no_more_and_another_one_nothing() {
    let desk = Desk::new().await;
    let (case, link) = desk.noticed_on("gdpr-erasure", &[]).await;
    for number in 0..ANSWERS_MAX {
        ask(&desk, case).await;
        let answer = json!({ "says": "answer", "text": format!("Answer {number}.") });
        say(&desk, &link, &answer).await.status(201);
    }
    ask(&desk, case).await;
    let problem = say(&desk, &link, &json!({ "says": "answer", "text": "One more." })).await;
    problem.refused(TOO_MANY);
    let wrong =
        format!("{}{}", &link[..link.len() - 1], if link.ends_with('0') { '1' } else { '0' });
    let problem = say(&desk, &wrong, &json!({ "says": "answer", "text": "Me." })).await;
    let problem = problem.refused(NOT_FOUND);
    let secret = wrong.rsplit('/').next().unwrap();
    assert!(!problem.to_string().contains(secret), "a secret is not repeated: {problem}");
}

#[tokio::test]
async fn an_officer_does_not_overtake_an_answer() {
    let desk = Desk::new().await;
    let (case, link) = desk.noticed_on("gdpr-erasure", &[]).await;
    ask(&desk, case).await;
    let seen = desk.server.case(&desk.officer, case).await;
    say(&desk, &link, &json!({ "says": "answer", "text": PLANTED })).await.status(201);
    let late = Step::new("rejected", "no-answer").because("You did not answer.");
    let draft = crate::api::support::case_step(&desk.server, &desk.officer, &seen, &late);
    let moved_on = (409, "case-moved-on", "Case has changed");
    desk.server.send(&draft, &desk.officer).await.refused(moved_on);
}

#[tokio::test]
async fn whoever_says_too_much_at_once_by_a_link_has_to_wait() {
    let desk = Desk::new().await;
    let (_, link) = desk.noticed_on("gdpr-erasure", &[]).await;
    let nothing = json!({ "says": "nothing" });
    let mut heard = 0;
    let refused = loop {
        assert!(heard < 150, "no end to it");
        let said = say(&desk, &link, &nothing).await;
        if said.status.as_u16() == 429 {
            break said;
        }
        said.refused(MALFORMED);
        heard += 1;
    };
    refused.refused((429, "too-many-requests", "Too many requests"));
    assert!(heard >= ANSWERS_MAX, "more than one case may say: {heard}");
    // Nobody else is kept from anything: the case is shown, and notices are taken.
    assert_eq!(seen(&desk, &link).await["state"], "acknowledged");
    desk.noticed_on("gdpr-erasure", &[]).await;
}
