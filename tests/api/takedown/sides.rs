//! What each side says in a case counts, is read by whom it is for, and by nobody else.

use attestry::service::policies::Policies;
use attestry_proof::payload::StatementKind;
use serde_json::json;

use super::{counter::objects, mail::Desk, same::alike};
use crate::api::{
    clock::{DAY, wait},
    support::{Member, Refusal, Server, Step, Work},
};

const NOT_FOUND: Refusal = (404, "not-found", "Not found");
const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");
const CASE_STEP: Refusal = (409, "case-step", "Step not possible");
const LOCKED: Refusal = (409, "locked", "Submission quarantined");

async fn says(server: &Server, link: &str, answer: serde_json::Value) {
    let path = format!("{}/answers", link.strip_prefix(&server.url).unwrap());
    server.post(path).json(&answer).send().await.status(201);
}

#[tokio::test]
async fn nothing_is_added_to_what_is_locked() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let owner = server.person(&["contractor"], "ada@example.org").await;
    let work = Work::attested(server, &owner).await;
    let (case, _) = desk.noticed_on("dmca-notice", &[]).await;
    desk.locks(case, &[&work]).await;
    let more = || work.statement(server, &owner, StatementKind::Effort);
    server.send(&more(), &owner).await.refused(LOCKED);
    let rejected = Step::new("rejected", "not-shown").because("It is theirs.");
    server.step(officer, case, &Step::new("reviewing", "review-begun")).await;
    server.step(officer, case, &rejected).await;
    server.step(officer, case, &Step::new("closed", "parties-told")).await;
    server.send(&more(), &owner).await.status(201);
}

#[tokio::test]
async fn a_shorter_list_brings_nothing_back_that_nobody_asked_for() {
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
    let list = server.case_list(officer, case, &[hers.id.to_string()]).await;
    let back = Step::new("restored", "counter-notice-unanswered").concerns(list);
    let problem = server.try_step(officer, case, &back).await.refused(CASE_STEP);
    assert!(problem["detail"].as_str().unwrap().contains(&his.id.to_string()), "{problem}");

    // Nor does anything, once a court was asked.
    server.send(&objects(&desk, &bob, &his, case), &bob).await.status(201);
    wait(server, 25 * DAY);
    says(server, &link, json!({ "says": "action-filed", "text": "1:26-cv-00017" })).await;
    let back = Step::new("restored", "counter-notice-unanswered");
    let problem = server.try_step(officer, case, &back).await.refused(CASE_STEP);
    assert!(problem["detail"].as_str().unwrap().contains("court"), "{problem}");
    let kept = Step::new("propagating", "action-filed").because("A court was asked.");
    server.step(officer, case, &kept).await;
}

#[tokio::test]
async fn nothing_is_destroyed_unseen_for_an_objection_that_was_taken_back() {
    let desk = Desk::new().await;
    let Desk { server, officer, second } = &desk;
    let owner = server.person(&["contractor"], "ada@example.org").await;
    let work = Work::attested(server, &owner).await;
    let (case, link) = desk.noticed_on("gdpr-erasure", &[]).await;
    desk.locks(case, &[&work]).await;
    server.step(officer, case, &Step::new("reviewing", "review-begun")).await;
    server.step(officer, case, &Step::new("upheld", "erasure-due").because("It is.")).await;
    let shown = server.case(second, case).await;
    let approval = crate::api::support::case_approval(server, second, &shown);
    server.send(&approval, second).await.status(201);
    says(server, &link, json!({ "says": "objection-withdrawn", "text": "We settled." })).await;
    let destroy = Step::new("remediating", "erasure-approved");
    let problem = server.try_step(officer, case, &destroy).await.refused(CASE_STEP);
    assert!(problem["detail"].as_str().unwrap().contains("withdrew the notice"), "{problem}");
    server.step(officer, case, &destroy.because("A duty to erase it is left.")).await;
}

#[tokio::test]
async fn names_and_addresses_in_a_counter_notice_are_not_for_reviewers() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let owner = server.person(&["contractor"], "ada@example.org").await;
    let reviewer = server.person(&["reviewer"], "bob@example.org").await;
    let legal = server.person(&["legal"], "lena@example.org").await;
    let work = Work::attested(server, &owner).await;
    let (case, _) = desk.noticed_on("dmca-notice", &[]).await;
    desk.locks(case, &[&work]).await;
    desk.upholds(case).await;
    let at = server.size();
    server.send(&objects(&desk, &owner, &work, case), &owner).await.status(201);
    wait(server, 25 * DAY);
    server.step(officer, case, &Step::new("restored", "counter-notice-unanswered")).await;
    let custody = format!("/api/v1/submissions/{}/custody?purpose=review", work.id);
    let payload = format!("/api/v1/entries/{at}/payload?purpose=review");
    let read = async |by: &Member| {
        let lines = server.get(custody.clone()).by(by).send().await.status(200).json();
        (
            lines.to_string().contains("12 Loom Street"),
            server.get(payload.clone()).by(by).send().await,
        )
    };
    let (is_told, opened) = read(&reviewer).await;
    opened.refused(FORBIDDEN);
    assert!(!is_told);
    for by in [&owner, &legal] {
        let (is_told, opened) = read(by).await;
        assert!(is_told && opened.status(200).json().to_string().contains("12 Loom Street"));
    }
}

/// Rules by which whoever submitted content is not told of a DMCA notice.
fn silent_rules() -> Policies {
    let mut files = attestry::assets::policies();
    let (_, bytes) = files.iter_mut().find(|(path, _)| path == "takedown.toml").unwrap();
    let text = String::from_utf8(bytes.clone()).unwrap();
    let ground = "[[ground]]\nid = \"dmca-notice\"\n";
    assert!(text.contains(ground));
    *bytes = text.replace(ground, &format!("{ground}silent = true\n")).into_bytes();
    Policies::load(files).unwrap()
}

#[tokio::test]
async fn a_pack_of_an_old_position_leaves_out_what_the_rules_of_then_did() {
    let desk = Desk::new().await;
    let Desk { server, .. } = &desk;
    let owner = server.person(&["contractor"], "ada@example.org").await;
    let legal = server.person(&["legal"], "lena@example.org").await;
    let work = Work::attested(server, &owner).await;
    let (case, _) = desk.noticed_on("dmca-notice", &[]).await;
    desk.locks(case, &[&work]).await;
    let number = case.to_string();
    let pack = async |size: u64| {
        let query = format!("purpose=legal&redact_for=contractor&at={size}");
        let path = format!("/api/v1/submissions/{}/pack?{query}", work.id);
        let pack = server.get(path).by(&legal).send().await.status(200).body;
        let names_case = pack.windows(number.len()).any(|it| it == number.as_bytes());
        (names_case, pack)
    };
    let then = server.size().0;
    let (names_case, before) = pack(then).await;
    assert!(names_case);
    server.service.adopt_policies(silent_rules()).await.unwrap();
    assert!(pack(then).await.1 == before, "the same position has the same pack");
    assert!(!pack(server.size().0).await.0);
}

#[tokio::test]
async fn a_case_that_must_stay_silent_is_not_found_by_whom_it_is_about() {
    let desk = Desk::new().await;
    let Desk { server, .. } = &desk;
    server.service.adopt_policies(silent_rules()).await.unwrap();
    let owner = server.person(&["contractor"], "ada@example.org").await;
    let legal = server.person(&["legal"], "lena@example.org").await;
    let work = Work::attested(server, &owner).await;
    let (case, _) = desk.noticed_on("dmca-notice", &[]).await;
    desk.locks(case, &[&work]).await;
    desk.upholds(case).await;
    server.send(&objects(&desk, &owner, &work, case), &owner).await.refused(NOT_FOUND);
    let number = case.to_string();
    for (reader, is_named) in [("contractor", false), ("legal", true)] {
        let path =
            format!("/api/v1/submissions/{}/pack?purpose=legal&redact_for={reader}", work.id);
        let pack = server.get(path).by(&legal).send().await.status(200).body;
        let names_case = pack.windows(number.len()).any(|it| it == number.as_bytes());
        assert_eq!(names_case, is_named, "{reader}");
    }
}

#[tokio::test]
async fn answers_without_fields_make_no_cases_alike() {
    let desk = Desk::new().await;
    let mut cases = Vec::new();
    for name in ["Ada", "Bob"] {
        let said = [("claimant", name), ("excerpt", name)];
        let (case, link) = desk.noticed_on("gdpr-erasure", &said).await;
        let back = json!({ "says": "objection-withdrawn", "text": name });
        says(&desk.server, &link, back).await;
        cases.push(case);
    }
    for case in cases {
        assert_eq!(alike(&desk, case).await, []);
    }
}
