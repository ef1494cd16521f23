//! More time for a case: once, in time, with a reason that whoever sent the notice is told.

use serde_json::{Value, json};

use super::mail::Desk;
use crate::api::{
    clock::{DAY, wait},
    support::{MailServer, Refusal, case_extension, courier},
};

const CASE_STEP: Refusal = (409, "case-step", "Step not possible");
const WHY: &str = "There are 240 files, and each has to be read.";

/// A clock of a case, by its name.
fn clock(shown: &Value, name: &str) -> Value {
    let clocks = shown["clocks"].as_array().unwrap().iter();
    let mut named = clocks.filter(|clock| clock["name"] == name);
    named.next().unwrap_or_else(|| panic!("{name}: {shown}")).clone()
}

#[tokio::test]
async fn an_officer_takes_more_time_once_and_the_sender_is_told_why() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    for (ground, name) in [("gdpr-erasure", "answer"), ("ccpa-deletion", "respond")] {
        let (case, link) = desk.noticed_on(ground, &[]).await;
        let before = server.case(officer, case).await;
        let longest = clock(&before, name)["due_if_extended"].as_str().unwrap().to_owned();
        assert!(longest.as_str() > clock(&before, name)["due"].as_str().unwrap(), "{before}");
        for (deadline, due) in
            [("erase", None), (name, Some("2036-01-01T00:00:00Z")), ("no-such-time", None)]
        {
            let draft = case_extension(server, officer, &before, (deadline, due));
            server.send(&draft, officer).await.refused(CASE_STEP);
        }
        let draft = case_extension(server, officer, &before, (name, None));
        server.send(&draft, officer).await.status(201);

        let shown = server.case(officer, case).await;
        let now = clock(&shown, name);
        assert_eq!((&now["due"], &now["due_if_extended"]), (&json!(longest), &Value::Null));
        assert_eq!(shown["case"]["state"], before["case"]["state"], "the case stays where it is");
        let path = link.strip_prefix(&server.url).unwrap();
        let followed = server.get(path).send().await.status(200).json();
        assert_eq!(clock(&followed, name)["due"], json!(longest), "{followed}");
        assert_eq!(followed["extensions"][0]["reason"], WHY, "{followed}");
        assert_eq!(followed["extensions"][0]["due"], json!(longest), "{followed}");
        let again = case_extension(server, officer, &before, (name, Some(longest.as_str())));
        server.send(&again, officer).await.refused(CASE_STEP);
    }
    let mut post = MailServer::start().await;
    server.service.send_due(Some(&mut courier(post.port))).await.unwrap();
    let mut told = 0;
    for _ in 0..4 {
        post.next().await;
        let letter = post.next().await;
        let body = letter["body"].as_str().unwrap();
        if letter["headers"]["subject"].as_str().unwrap().contains("Deadline extended") {
            assert!(body.contains(WHY) && body.contains("We will respond before 20"), "{body}");
            told += 1;
        }
    }
    assert_eq!(told, 2, "each sender once");
    post.stop().await;
    desk.fsck().await;
}

#[tokio::test]
async fn time_that_is_over_is_not_made_longer() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let (case, _) = desk.noticed_on("gdpr-erasure", &[]).await;
    let seen = server.case(officer, case).await;
    assert_eq!(server.service.legal.overdue_cases().await.unwrap(), 0);
    wait(server, 40 * DAY);
    assert_eq!(server.service.legal.overdue_cases().await.unwrap(), 1);
    let shown = server.case(officer, case).await;
    let over = clock(&shown, "answer");
    assert_eq!((&over["overdue"], &over["due_if_extended"]), (&json!(true), &Value::Null));
    let late = case_extension(server, officer, &seen, ("answer", None));
    server.send(&late, officer).await.refused(CASE_STEP);
}
