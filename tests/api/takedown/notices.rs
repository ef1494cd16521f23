//! Notices: anybody may send one and follow it, and nobody learns more than that.

use std::collections::{BTreeMap, BTreeSet};

use attestry::service::{
    ServiceError,
    cases::{Arrival, Notice},
};
use attestry_policy::takedown::{AGREED, Field, FieldKind};
use attestry_proof::payload::case::Means;
use serde_json::{Value, json};
use uuid::Uuid;

use super::Scene;
use crate::api::support::{Member, Refusal, Server, Step, Work, new_id};

const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const TOO_LARGE: Refusal = (413, "too-large", "Too large");
const NOT_FOUND: Refusal = (404, "not-found", "Not found");

const TOO_MANY: Refusal = (429, "too-many-requests", "Too many requests");

/// What a rights-holder writes that nobody else may see.
const PLANTED: &str = "Zephyrine Quillfeather <script>alert(1)</script>";

/// A notice with everything that its form asks for.
pub fn notice(server: &Server, ground: &str) -> Value {
    let policies = server.service.policies();
    let rules = policies.takedown().unwrap();
    let ground_of = rules.ground(ground).unwrap();
    let missing = rules.missing_fields(ground_of, &std::collections::BTreeSet::new());
    let value = |field: &Field| match field.kind() {
        FieldKind::Email => "zephyrine@example.org".to_owned(),
        FieldKind::Date => "2026-02-03".to_owned(),
        FieldKind::Agreement => AGREED.to_owned(),
        FieldKind::Choice => rules.field(*field).unwrap().choices[0].0.to_string(),
        // Nobody sends the same notice many times.
        FieldKind::Text => format!("{PLANTED} {}", new_id()),
        _ => PLANTED.to_owned(),
    };
    let fields: BTreeMap<String, String> =
        missing.iter().map(|field| (field.as_str().to_owned(), value(field))).collect();
    assert!(!fields.is_empty());
    json!({ "ground": ground, "fields": fields })
}

/// Requires that everybody is told of one class of cases in one year, with these numbers: received, upheld,
/// rejected, undecided, countered, restored, erased.
pub async fn require_counts(server: &Server, counts: [u64; 7]) {
    let names = ["received", "upheld", "rejected", "undecided", "countered", "restored", "erased"];
    let years = server.get("/api/v1/register/years").send().await.status(200).json();
    let [year] = &years.as_array().unwrap()[..] else { panic!("{years}") };
    assert_eq!(names.map(|name| year[name].as_u64().unwrap()), counts, "{years}");
    let table = server.get("/api/v1/register/years.csv").send().await.status(200).body;
    let table = String::from_utf8(table).unwrap();
    let mut lines = table.lines();
    let heading = format!("year,class,{},decided_after_s_median", names.join(","));
    assert_eq!(lines.next(), Some(heading.as_str()));
    let counts = counts.map(|count| count.to_string()).join(",");
    let (class, median) = (year["class"].as_str().unwrap(), &year["decided_after_s_median"]);
    let line = format!("{},{class},{counts},{median}", year["year"]);
    assert_eq!(lines.collect::<Vec<_>>(), [line]);
}

async fn officers(server: &Server) -> [Member; 2] {
    [
        server.person_in("operations", &["legal"], "op1@example.org").await,
        server.person_in("operations", &["legal"], "op2@example.org").await,
    ]
}

#[tokio::test]
async fn a_notice_needs_no_account_and_its_link_follows_the_case_to_the_end() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let work = Work::attested(server, &scene.owner).await;
    let [first, second] = officers(server).await;
    let sent = server.post("/api/v1/notices").json(&notice(server, "gdpr-erasure")).send().await;
    let sent = sent.status(201).json();
    let case: Uuid = sent["case"].as_str().unwrap().parse().unwrap();
    let link = sent["link"].as_str().unwrap().strip_prefix(&server.url).unwrap().to_owned();
    scene
        .until("acknowledged", async || {
            let shown = server.get(link.clone()).send().await.status(200);
            assert_eq!(shown.header("cache-control"), "no-store");
            (shown.json()["state"] == "acknowledged").then_some(())
        })
        .await;
    let shown = server.case(&first, case).await;
    assert!(shown["notice"].as_str().unwrap().contains("Zephyrine"), "{shown}");
    assert!(!shown["clocks"].as_array().unwrap().is_empty(), "{shown}");

    let list = server.case_list(&first, case, &[work.id.to_string()]).await;
    let triaged = Step::new("triaged", "content-identified").concerns(list);
    server.step(&first, case, &triaged).await;
    server.step(&first, case, &Step::new("quarantined", "content-locked")).await;
    server.step(&first, case, &Step::new("reviewing", "review-begun")).await;
    let upheld = Step::new("upheld", "erasure-due").because("It is about you.");
    server.step(&first, case, &upheld).await;
    let shown = server.case(&second, case).await;
    let approval = crate::api::support::case_approval(server, &second, &shown);
    server.send(&approval, &second).await.status(201);
    server.step(&second, case, &Step::new("remediating", "erasure-approved")).await;
    let public = scene
        .until("closed", async || {
            let shown = server.get(link.clone()).send().await.status(200).json();
            (shown["state"] == "closed").then_some(shown)
        })
        .await;
    assert_eq!(public["erased"], 1, "{public}");
    for path in ["/api/v1/register/cases", "/api/v1/register/cases.csv"] {
        let register = server.get(path).send().await.status(200);
        let text = String::from_utf8(register.body).unwrap();
        assert!(text.contains(&case.to_string()) && text.contains("closed"), "{text}");
        for secret in ["Zephyrine", "script", link.rsplit('/').next().unwrap()] {
            assert!(!text.contains(secret), "{text}");
        }
        assert!(!text.contains(&work.id.to_string()), "nobody is told which: {text}");
    }
    require_counts(server, [1, 1, 0, 0, 0, 0, 1]).await;
    crate::api::support::fsck(scene.server).await;
}

#[tokio::test]
async fn a_notice_that_is_not_one_is_refused_and_opens_nothing() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let size = server.size();
    let good = notice(server, "trade-secret");
    let edit = |edit: &dyn Fn(&mut Value)| {
        let mut notice = good.clone();
        edit(&mut notice);
        notice
    };
    let name = good["fields"].as_object().unwrap().keys().next().unwrap().clone();
    for (notice, says) in [
        (edit(&|it| it["ground"] = json!("because")), "ground"),
        (edit(&|it| it["ground"] = json!("withdrawal")), "ground"),
        (edit(&|it| drop(it["fields"].as_object_mut().unwrap().remove(&name))), name.as_str()),
        (edit(&|it| it["fields"][&name] = json!("  ")), name.as_str()),
        (edit(&|it| it["fields"]["shoe-size"] = json!("43")), "shoe-size"),
        (edit(&|it| it["fields"][&name] = json!("x".repeat(16_001))), "16001"),
        (edit(&|it| it["fields"]["good-faith"] = json!("no")), "good-faith"),
        (edit(&|it| it["fields"]["contact-email"] = json!("me")), "e-mail"),
        (edit(&|it| it["files"] = json!(["AB"])), "SHA-256"),
        (edit(&|it| it["more"] = json!(1)), "more"),
    ] {
        let problem = server.post("/api/v1/notices").json(&notice).send().await.refused(MALFORMED);
        assert!(problem["detail"].as_str().unwrap().contains(says), "{says}: {problem}");
    }
    let long = edit(&|it| it["fields"][&name] = json!("x".repeat(70_000)));
    server.post("/api/v1/notices").json(&long).send().await.refused(TOO_LARGE);
    server.post("/api/v1/notices").body("{").send().await.refused(MALFORMED);
    assert_eq!(server.size(), size);
    for secret in ["", "0", "..%2f..%2f", &"0".repeat(64)] {
        let answer = server.get(format!("/api/v1/notices/{secret}")).send().await;
        assert!([404, 405].contains(&answer.status.as_u16()), "{secret:?}: {}", answer.status);
    }
    let guess = format!("/api/v1/notices/{}", "0".repeat(64));
    let problem = server.get(guess).send().await.refused(NOT_FOUND);
    assert!(!problem.to_string().contains("0000"), "a secret is not repeated: {problem}");
}

#[tokio::test]
async fn floods_of_notices_are_slowed_down_and_nothing_is_written() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let mut taken = 0;
    // From this machine anybody may come, through a proxy: only what all may send together counts.
    let refused = loop {
        assert!(taken < 150, "no end to it");
        let notice = notice(server, "gdpr-erasure");
        let sent = server.post("/api/v1/notices").json(&notice).send().await;
        match sent.status.as_u16() {
            201 => taken += 1,
            _ => break sent,
        }
    };
    let wait: u64 = refused.header("retry-after").parse().unwrap();
    assert!((1..=11).contains(&wait), "{wait}");
    refused.refused(TOO_MANY);
    assert!(taken >= 100, "more than one page: {taken}");
    // However many come, the oldest are found, by everybody and by officers.
    let [officer, _] = officers(server).await;
    for (path, by) in [("/api/v1/register/cases", None), ("/api/v1/cases", Some(&officer))] {
        let (mut seen, mut before) = (BTreeSet::new(), u64::MAX);
        loop {
            let call = server.get(format!("{path}?before={before}"));
            let call = if let Some(officer) = by { call.by(officer) } else { call };
            let page = call.send().await.status(200).json();
            let Some(last) = page.as_array().unwrap().last() else { break };
            before = last["opened_index"].as_u64().unwrap();
            let new = page.as_array().unwrap().iter();
            seen.extend(new.map(|case| case["id"].as_str().unwrap().to_owned()));
        }
        assert_eq!(seen.len(), taken, "{path}");
    }
    let table = server.get("/api/v1/register/cases.csv?before=0").send().await.status(200);
    assert_eq!(table.body.iter().filter(|byte| **byte == b'\n').count(), 1, "only its heading");
}

#[tokio::test]
async fn an_officer_enters_what_somebody_said_and_alone_has_the_link() {
    let scene = Scene::new().await;
    let (server, service) = (&scene.server, &scene.server.service);
    let [first, second, owner] = [&scene.first, &scene.second, &scene.owner];
    let enter = async |by: &Member, fields: &[(&str, &str)], (on, form): (&str, Uuid)| {
        let by = service.key(by.thumbprint()).await.unwrap();
        let fields = fields.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned()));
        let notice =
            Notice { ground: "gdpr-erasure".into(), fields: fields.collect(), files: vec![] };
        let arrival = Arrival { means: Means::Letter, on: on.parse().unwrap(), form };
        service.enter_notice(&by, &notice, arrival, "https://log.example/notices/").await
    };
    // Not all that the form asks for: they said no more.
    let said = [("material", PLANTED), ("contact-email", "zephyrine@example.org")];
    let form = Uuid::new_v4();
    let refused = enter(owner, &said, ("2026-01-02", form)).await;
    assert!(matches!(refused, Err(ServiceError::Forbidden(_))), "{refused:?}");
    let wrong: [(&[(&str, &str)], &str); 5] = [
        (&said, "2999-01-01"),
        (&said, "0202-01-02"),
        (&[("material", " ")], "2026-01-02"),
        (&[("mistake", "yes")], "2026-01-02"),
        (&[("contact-email", "nobody")], "2026-01-02"),
    ];
    for (said, on) in wrong {
        let refused = enter(first, said, (on, form)).await;
        assert!(matches!(refused, Err(ServiceError::Malformed { .. })), "{said:?}: {refused:?}");
    }
    let stored = async || service.vault().stored_bytes().await.unwrap();
    let nothing = stored().await;
    let entered = enter(first, &said, ("2026-01-02", form)).await.unwrap();
    let one_notice = stored().await - nothing;
    let shown = scene.reaches(entered.case, "acknowledged").await;
    assert_eq!(shown["case"]["channel"], "officer");
    // Its times run from the day on which the letter came.
    assert_eq!(shown["history"][0]["at"], "2026-01-02T12:00:00Z", "{shown}");
    for (officer, link) in [(first, Some(entered.link.clone())), (second, None)] {
        let officer = service.key(officer.thumbprint()).await.unwrap();
        assert_eq!(service.link_to_pass_on(&officer, entered.case).await.unwrap(), link);
        let letters = service.messages_about_case(&officer, entered.case).await.unwrap();
        assert_eq!(letters.len(), 1, "they gave an address: {letters:?}");
    }
    let secret = entered.link.rsplit('/').next().unwrap();
    let path = format!("/api/v1/notices/{secret}");
    assert_eq!(server.get(path).send().await.status(200).json()["id"], json!(entered.case));

    // Who presses twice opens one case, whether the first is there already or not.
    let again = enter(first, &said, ("2026-01-02", form)).await.unwrap();
    assert_eq!((again.case, again.link), (entered.case, entered.link));
    let twice = ("2026-01-02", Uuid::new_v4());
    let (one, other) = tokio::join!(enter(first, &said, twice), enter(first, &said, twice));
    let (one, other) = (one.unwrap().case, other.unwrap().case);
    assert_eq!(one, other);
    // Nothing is left of the case that came second.
    assert!(one_notice > 0);
    assert_eq!(stored().await - nothing, 2 * one_notice);
    let changed = enter(first, &said[..1], ("2026-01-02", form)).await.unwrap().case;
    let mut expected = vec![entered.case, one, changed];
    let mut cases = scene.cases().await;
    expected.sort_unstable();
    cases.sort_unstable();
    assert_eq!(cases, expected);
    crate::api::support::fsck(scene.server).await;
}

#[tokio::test]
async fn a_program_says_as_well_how_something_came() {
    let scene = Scene::new().await;
    let (server, officer) = (&scene.server, &scene.first);
    let open = async |means: &str, day: &str| {
        let received = json!({
            "ground": "gdpr-erasure", "received": "A letter.", "means": means, "arrived_on": day,
        });
        server.post("/api/v1/cases").json(&received).by(officer).send().await
    };
    for (means, day) in
        [("pigeon", "2026-01-02"), ("letter", "2 January"), ("letter", "2999-01-01")]
    {
        assert_eq!(open(means, day).await.refused(MALFORMED)["status"], 400, "{means}, {day}");
    }
    let opened = open("letter", "2026-01-02").await.status(201).json();
    let case: Uuid = opened["case"].as_str().unwrap().parse().unwrap();
    let key = server.service.key(officer.thumbprint()).await.unwrap();
    let told = server.service.case(&key, case).await.unwrap();
    let entered = told.entered.unwrap();
    assert_eq!((entered.by.0, entered.means), (officer.thumbprint(), Some(Means::Letter)));
    let shown = server.case(officer, case).await;
    assert_eq!(shown["history"][0]["at"], "2026-01-02T12:00:00Z", "{shown}");
}
