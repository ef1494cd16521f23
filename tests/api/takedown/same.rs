//! Notices about the same thing, notices that come again and again, and what a submission's record says
//! of cases that let go of it.

use attestry::service::cases::SAME_NOTICES_MAX;
use attestry_policy::takedown::FieldKind;
use serde_json::{Value, json};
use uuid::Uuid;

use super::{mail::Desk, notices::notice};
use crate::api::support::{Refusal, Step, Work};

const CASE_STEP: Refusal = (409, "case-step", "Step not possible");
const REPEATED: Refusal = (409, "notice-repeated", "Duplicate notice");

/// What each of a case's possible doubles shares with it.
pub(super) async fn alike(desk: &Desk, case: Uuid) -> Vec<(String, Value)> {
    let shown = desk.server.case(&desk.officer, case).await;
    let alike = shown["alike"].as_array().unwrap().iter();
    alike.map(|it| (it["case"].as_str().unwrap().to_owned(), it["by"].clone())).collect()
}

#[tokio::test]
async fn notices_about_the_same_are_shown_and_linked() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let owner = server.person(&["contractor"], "owner@example.org").await;
    let work = Work::attested(server, &owner).await;
    let number = work.id.to_string();
    let said = [("claimant", "Zoë Q."), ("excerpt", "Quarterly plan, 2026")];
    let same = [("claimant", "zoe\u{308} q"), ("excerpt", "quarterly PLAN 2026.")];
    let (first, _) = desk.noticed_on("gdpr-erasure", &said).await;
    let (second, link) = desk.noticed_on("dsa-notice", &same).await;
    let (third, _) = desk.noticed_on("dsa-notice", &[("submission", &number)]).await;
    let (other, _) = desk.noticed_on("dsa-notice", &[("excerpt", "Quarterly plan, 2026")]).await;
    assert_eq!(alike(&desk, second).await, [(first.to_string(), json!(["text"]))]);
    assert_eq!(alike(&desk, other).await, [], "somebody else says so");
    assert_eq!(alike(&desk, third).await, []);
    let list = server.case_list(officer, first, std::slice::from_ref(&number)).await;
    let triaged = Step::new("triaged", "content-identified").concerns(list);
    server.step(officer, first, &triaged).await;
    assert_eq!(alike(&desk, third).await, [(first.to_string(), json!(["submission"]))]);
    let found = alike(&desk, first).await;
    assert!(found.contains(&(third.to_string(), json!(["submission"]))), "{found:?}");
    for text in ["Quarterly plan", "quarterly plan", "zoë q"] {
        assert!(!desk.is_on_disk(text), "{text} is sealed");
    }

    for unnamed in ["It is the same.", &format!("It is the same as {second}.")] {
        let step = Step::new("rejected", "duplicate").because(unnamed);
        server.try_step(officer, second, &step).await.refused(CASE_STEP);
    }
    let because = format!("It is the same as case {first}, which goes on.");
    server.step(officer, second, &Step::new("rejected", "duplicate").because(&because)).await;
    let shown = server.case(officer, second).await;
    assert_eq!(shown["same_as"], first.to_string());
    let shown = server.case(officer, first).await;
    assert_eq!(shown["repeated_by"], json!([second.to_string()]));
    let path = link.strip_prefix(&server.url).unwrap();
    let told = server.get(path).send().await.status(200).json();
    assert_eq!(told["same_as"], first.to_string());
    assert_eq!(told["reasons"][0]["statement"], because, "{told}");
    desk.fsck().await;
}

#[tokio::test]
async fn the_same_notice_again_and_again_opens_no_more_cases() {
    let desk = Desk::new().await;
    let server = &desk.server;
    let same = notice(server, "gdpr-erasure");
    for _ in 0..SAME_NOTICES_MAX {
        server.post("/api/v1/notices").json(&same).send().await.status(201);
    }
    let size = server.size();
    server.post("/api/v1/notices").json(&same).send().await.refused(REPEATED);
    assert_eq!(server.size(), size);
    let other = notice(server, "gdpr-erasure");
    server.post("/api/v1/notices").json(&other).send().await.status(201);
}

#[tokio::test]
async fn nobody_is_flooded_with_letters_by_way_of_notices() {
    let desk = Desk::new().await;
    let mut written = 0;
    for _ in 0..25 {
        let (case, _) =
            desk.noticed_on("gdpr-erasure", &[("contact-email", "victim@example.org")]).await;
        let path = format!("/api/v1/cases/{case}/messages");
        let listed = desk.server.get(path).by(&desk.officer).send().await.status(200).json();
        written += listed.as_array().unwrap().len();
    }
    assert_eq!(written, 20, "notices are taken all the same");
}

/// An audit pack as of a size of the log.
async fn pack(desk: &Desk, by: &crate::api::support::Member, work: &Work, size: u64) -> Vec<u8> {
    let path = format!("/api/v1/submissions/{}/pack?purpose=legal&at={size}", work.id);
    desk.server.get(path).by(by).send().await.status(200).body
}

#[tokio::test]
async fn a_pack_of_an_old_position_keeps_the_cases_of_then_and_gets_no_others() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let owner = server.person(&["contractor"], "owner@example.org").await;
    let legal = server.person(&["legal"], "lena@example.org").await;
    let (work, other) =
        (Work::attested(server, &owner).await, Work::attested(server, &owner).await);
    let (case, _) = desk.noticed_on("gdpr-erasure", &[]).await;
    let before = server.size().0;
    let unnamed = pack(&desk, &legal, &work, before).await;
    let list = server.case_list(officer, case, &[work.id.to_string()]).await;
    let triaged = Step::new("triaged", "content-identified").concerns(list);
    server.step(officer, case, &triaged).await;
    let then = server.size().0;
    let named = pack(&desk, &legal, &work, then).await;
    assert_eq!(
        pack(&desk, &legal, &work, before).await,
        unnamed,
        "the case began before, and was not on it"
    );
    // It turns out to be about something else.
    let list = server.case_list(officer, case, &[other.id.to_string()]).await;
    let locked = Step::new("quarantined", "content-locked").concerns(list);
    server.step(officer, case, &locked).await;
    let number = case.to_string();
    let names_case = |pack: &[u8]| pack.windows(number.len()).any(|it| it == number.as_bytes());
    assert!(names_case(&named) && !names_case(&unnamed));
    assert_eq!(pack(&desk, &legal, &work, then).await, named, "the case let go of it since");
    let now = pack(&desk, &legal, &work, server.size().0).await;
    assert!(names_case(&now), "that it was on it stays on record");
    assert_eq!(pack(&desk, &legal, &work, before).await, unnamed);
}

#[tokio::test]
async fn what_strangers_write_is_nowhere_more_than_text() {
    const HOSTILE: &str = "=HYPERLINK(\"http://x.example\")<script>alert(1)</script>";
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let mut hostile = notice(server, "dsa-notice");
    let policies = server.service.policies();
    let rules = policies.takedown().unwrap();
    let form = rules.form(rules.ground("dsa-notice").unwrap()).unwrap();
    for field in form.fields() {
        if matches!(field.kind(), FieldKind::Line | FieldKind::Text | FieldKind::File) {
            hostile["fields"][field.as_str()] = json!(HOSTILE);
        }
    }
    let sent = server.post("/api/v1/notices").json(&hostile).send().await.status(201).json();
    let (case, link) = (sent["case"].as_str().unwrap(), sent["link"].as_str().unwrap());
    let link = link.strip_prefix(&server.url).unwrap();
    let answers = format!("{link}/answers");
    let asks = Step::new("needs-info", "form-incomplete").because("What?");
    server.service.catch_up().await.unwrap();
    server.step(officer, case.parse().unwrap(), &asks).await;
    let answer = json!({ "says": "answer", "text": HOSTILE, "fields": { "claimant": HOSTILE } });
    server.post(answers).json(&answer).send().await.status(201);
    for (path, by) in [
        (format!("/api/v1/cases/{case}"), Some(officer)),
        (link.to_owned(), None),
        ("/api/v1/register/cases".to_owned(), None),
    ] {
        let call = server.get(path);
        let call = if let Some(officer) = by { call.by(officer) } else { call };
        let shown = call.send().await.status(200);
        assert_eq!(shown.header("content-type"), "application/json");
        assert_eq!(shown.header("x-content-type-options"), "nosniff");
        let text = String::from_utf8(shown.body).unwrap();
        assert_eq!(text.contains("<script>"), by.is_some(), "{text}");
    }
    let table = server.get("/api/v1/register/cases.csv").send().await.status(200).body;
    let table = String::from_utf8(table).unwrap();
    let cells = table.split([',', '\r', '\n']).filter(|cell| !cell.is_empty());
    let mut cells = cells.inspect(|cell| {
        assert!(cell.starts_with(|first: char| first.is_ascii_alphanumeric()), "{cell}");
    });
    assert!(cells.any(|cell| cell == case));
}
