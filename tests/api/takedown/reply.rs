//! The reply to a claimant: what meets a deadline, and what the package says.

use serde_json::{Value, json};
use uuid::Uuid;

use super::{Scene, matter_id, routing::page};
use crate::api::{
    clock::{self, DAY},
    matters::{assert_verifies, attach, open, text_of, unzipped},
    recipients::Taken,
    reports::says,
    support::{Answer, Step, Work, fsck, hold, hold_on, used},
};

async fn edit(scene: &Scene, case: Uuid, edit: Value) -> Answer {
    let call = scene.server.post(format!("/api/v1/cases/{case}/edits")).json(&edit);
    call.by(&scene.first).send().await
}

async fn sent(scene: &Scene, case: Uuid, what: &str) -> Answer {
    edit(scene, case, json!({ "sent": { "what": what, "means": "letter", "to": "Vane & Orr" } }))
        .await
}

async fn reply(scene: &Scene, case: Uuid) -> Value {
    let call = scene.server.get(format!("/api/v1/cases/{case}/reply")).by(&scene.first);
    call.send().await.status(200).json()
}

pub(super) async fn package(scene: &Scene, case: Uuid) -> Answer {
    let request = json!({ "of": { "case": case }, "reader": "claimant" });
    scene.server.post("/api/v1/packs?purpose=case").json(&request).by(&scene.first).send().await
}

/// The names of the deadlines that have not been met.
async fn running(scene: &Scene, case: Uuid) -> Vec<String> {
    let shown = scene.server.case(&scene.first, case).await;
    let clocks = shown["clocks"].as_array().unwrap().iter().filter(|it| it["met"].is_null());
    clocks.map(|it| it["name"].as_str().unwrap().to_owned()).collect()
}

async fn uphold(scene: &Scene, case: Uuid, work: &Work) {
    let (server, officer) = (&scene.server, &scene.first);
    let list = server.case_list(officer, case, &[work.id.to_string()]).await;
    for step in [
        Step::new("triaged", "content-identified").concerns(list),
        Step::new("quarantined", "content-locked"),
        Step::new("reviewing", "review-begun"),
        Step::new("upheld", "secret-shown").because("The rates are theirs."),
    ] {
        server.step(officer, case, &step).await;
    }
}

#[tokio::test]
async fn an_entered_notice_is_acknowledged_only_by_a_message() {
    let scene = Scene::on(clock::start().await).await;
    let (server, officer) = (&scene.server, &scene.first);
    let case = open(server, officer, "dsa-notice").await;
    let matter = async || server.case(officer, case).await["matter"].clone();
    let public =
        async || server.get("/api/v1/register/cases").send().await.status(200).json().to_string();
    let [awaited] = &matter().await["awaiting_message"].as_array().unwrap().clone()[..] else {
        panic!("{}", matter().await)
    };
    let awaited = awaited.as_str().unwrap().to_owned();
    assert!(
        matter().await["is_unacknowledged"] == true
            && running(&scene, case).await.contains(&awaited)
    );
    assert!(!public().await.contains("acknowledged") && public().await.contains("T00:00:00Z"));
    let response =
        text_of(&unzipped(&package(&scene, case).await.status(200).body)["matter/response.pdf"]);
    assert!(!response.contains("Acknowledged") && !response.contains("12:00"), "{response}");

    for (mistake, cause) in [
        (json!({ "what": "decision", "means": "letter", "to": "Vane" }), "has not been decided"),
        (json!({ "what": "acknowledgment", "means": "letter" }), "whom it was sent to"),
        (
            json!({ "what": "acknowledgment", "means": "letter", "to": "Vane", "on": "2999-01-01" }),
            "in the future",
        ),
        (
            json!({ "what": "acknowledgment", "means": "letter", "to": "Vane", "on": "2001-01-01" }),
            "which is later",
        ),
        (
            json!({ "what": "reply", "means": "letter", "to": "Vane", "package": "ab".repeat(32) }),
            "not a package",
        ),
    ] {
        let refused =
            edit(&scene, case, json!({ "address": "", "sent": mistake })).await.status(400).json();
        says(refused["detail"].as_str().unwrap(), &[cause]);
    }
    assert!(running(&scene, case).await.contains(&awaited));

    for _ in 0..2 {
        assert_eq!(
            sent(&scene, case, "acknowledgment").await.status(200).json()["sent"]
                .as_array()
                .unwrap()
                .len(),
            1
        );
    }
    assert!(
        matter().await["is_unacknowledged"] == false
            && !running(&scene, case).await.contains(&awaited)
    );
    assert!(public().await.contains("acknowledged"));
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_closed_case_stays_on_the_board_until_the_claimant_has_the_reply() {
    let scene = Scene::on(clock::start().await).await;
    let (server, officer) = (&scene.server, &scene.first);
    let case = open(server, officer, "trade-secret").await;
    let day = chrono::DateTime::from_timestamp(server.now() + 3 * DAY, 0).unwrap().date_naive();
    edit(&scene, case, json!({ "deadline": day.to_string() })).await.status(200);
    server
        .step(officer, case, &Step::new("rejected", "not-shown").because("Nothing shows it."))
        .await;
    server.step(officer, case, &Step::new("closed", "parties-told")).await;
    clock::wait(server, 5 * DAY);
    assert_eq!(running(&scene, case).await, ["claimant's deadline"]);
    says(&page(server, officer, "/cases").await, &["Reply to the claimant", "Overdue"]);

    sent(&scene, case, "reply").await.status(200);
    assert_eq!(running(&scene, case).await, [""; 0]);
    assert!(!page(server, officer, "/cases").await.contains("Reply to the claimant"));
    // A later deadline asks for another reply, but a correction does not.
    for (days, is_due) in [(9, true), (0, false), (-1, false)] {
        edit(
            &scene,
            case,
            json!({ "deadline": (day + chrono::TimeDelta::days(days)).to_string() }),
        )
        .await
        .status(200);
        assert_eq!(!running(&scene, case).await.is_empty(), is_due, "{days}");
    }
}

#[tokio::test]
async fn the_package_has_the_officers_words_and_nothing_that_is_withheld() {
    let taken = Taken::new().await;
    let Taken { officers: scene, lab, works: [work, other], release } = &taken;
    let (server, officer) = (taken.server(), &scene.first);
    server.send(&used(server, lab, release, "run-of-the-lab", &[]), lab).await.status(201);
    let case = open(server, officer, "trade-secret").await;
    attach(server, officer, case, "internal", "advice.txt", b"We should settle.").await.status(201);
    uphold(scene, case, work).await;
    let unlisted = json!({ "items": [{ "submission": other.id, "description": "A plan" }] });
    edit(scene, case, unlisted).await.status(400);

    let proposed = reply(scene, case).await;
    says(
        proposed["draft"].as_str().unwrap(),
        &["We have upheld your request", "1 submission in quarantine", "not under a legal hold"],
    );
    let [recipient] = &proposed["recipients"].as_array().unwrap()[..] else { panic!("{proposed}") };
    let (name, letter) =
        (recipient["name"].as_str().unwrap(), "Dear Ms Vane, we enclose our response.");
    let item = json!({ "submission": work.id, "description": "Tariff <b>2026</b>", "exhibit": "Exhibit B", "note": "Probably public." });
    let changes = json!({ "address": "1 Quay Street", "items": [item], "cover_letter": letter, "recipients": [{ "key": recipient["key"], "withheld": true }] });
    edit(scene, case, changes).await.status(200);

    // The letter was written when nothing was held.
    server
        .send(&hold(server, officer, matter_id(), hold_on(&[work.id])), officer)
        .await
        .status(201);
    assert_eq!(reply(scene, case).await["is_outdated"], true);
    assert!(package(scene, case).await.status.is_client_error());
    for secret in [name.to_uppercase(), "Finch\n2".to_owned()] {
        edit(scene, case, json!({ "cover_letter": format!("It went to {secret}.") }))
            .await
            .status(200);
        says(
            package(scene, case).await.status(400).json()["detail"].as_str().unwrap(),
            &["which is withheld"],
        );
    }
    edit(scene, case, json!({ "cover_letter": letter })).await.status(200);

    let package = package(scene, case).await.status(200).body;
    assert_verifies(server, &package).await;
    let files = unzipped(&package);
    let pages = String::from_iter(
        files.iter().filter(|(path, _)| path.ends_with(".pdf")).map(|(_, pdf)| text_of(pdf)),
    );
    says(
        &pages,
        &[
            letter,
            "Vane & Orr 1 Quay Street",
            "Tariff <b>2026</b>",
            "Exhibit B",
            "Recipient 1 (name withheld)",
            "Privilege log",
            "Internal document",
        ],
    );
    let everything = format!("{pages}{}", String::from_utf8_lossy(&package));
    for secret in
        [name, "Finch 2", "run-of-the-lab", "Probably public", "We should settle", "advice.txt"]
    {
        assert!(!everything.contains(secret), "{secret}");
    }
    let preview = server.get(format!("/api/v1/cases/{case}/reply.pdf")).by(officer).send().await;
    says(&text_of(&preview.status(200).body), &[letter, "Tariff <b>2026</b>"]);

    // A colleague's later export is not the one that this officer sent.
    let request = json!({ "of": { "case": case }, "reader": "claimant" });
    server
        .post("/api/v1/packs?purpose=case")
        .json(&request)
        .by(&scene.second)
        .send()
        .await
        .status(200);
    let dispatch = json!({ "sent": { "what": "reply", "means": "letter", "package": "latest" } });
    let recorded = edit(scene, case, dispatch).await.status(200).json();
    assert_eq!(recorded["sent"][0]["package"], attestry_proof::hash::Hash::of(&package).to_hex());
    assert_eq!(recorded["sent"][0]["to"], "1 Quay Street");
    assert!(
        page(server, officer, &format!("/cases/{case}")).await.contains("Tariff &#60;b&#62;2026")
    );
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn a_form_that_was_opened_earlier_undoes_nothing_that_a_colleague_saved() {
    let scene = Scene::new().await;
    let (server, officer) = (&scene.server, &scene.first);
    let case = open(server, officer, "trade-secret").await;
    let facts = reply(&scene, case).await["facts"].as_str().unwrap().to_owned();
    let day = chrono::DateTime::from_timestamp(server.now(), 0).unwrap().date_naive().to_string();
    edit(&scene, case, json!({ "deadline": day, "cover_letter": "Theirs." })).await.status(200);

    let browser = crate::api::sessions::sign_in(server, officer).await;
    let csrf = &browser.csrf;
    let save = async |letter: &str, saved: &str| {
        let fields = format!(
            "csrf_token={csrf}&facts={facts}&address=Quay&address-was=&deadline=&deadline-was=&cover-letter={letter}&cover-letter-was=Draft&saved-letter={saved}"
        );
        let call = browser.call(server, reqwest::Method::POST, format!("/cases/{case}/edits"));
        call.header("content-type", "application/x-www-form-urlencoded").body(fields).send().await
    };
    save("Draft", "").await.status(303);
    let matter = server.case(officer, case).await["matter"].clone();
    assert_eq!((&matter["address"], &matter["deadline"]), (&json!("Quay"), &json!(day)));
    says(
        str::from_utf8(&save("Mine", "").await.status(400).body).unwrap(),
        &["another cover letter", ">Mine</textarea>"],
    );
    assert_eq!(reply(&scene, case).await["cover_letter"], "Theirs.");
    save("Mine", "Theirs.").await.status(303);
    assert_eq!(reply(&scene, case).await["cover_letter"], "Mine");
}

#[tokio::test]
async fn a_package_from_before_the_decision_is_not_taken_for_the_reply() {
    let scene = Scene::new().await;
    let work = Work::attested(&scene.server, &scene.owner).await;
    let case = open(&scene.server, &scene.first, "trade-secret").await;
    package(&scene, case).await.status(200);
    uphold(&scene, case, &work).await;
    let dispatch = json!({ "sent": { "what": "reply", "means": "letter", "to": "Vane", "package": "latest" } });
    says(
        edit(&scene, case, dispatch).await.status(400).json()["detail"].as_str().unwrap(),
        &["before the decision"],
    );
}

#[tokio::test]
async fn a_case_has_an_owner_who_can_act_in_it() {
    let scene = Scene::new().await;
    let case = open(&scene.server, &scene.first, "trade-secret").await;
    let assign = async |to: &crate::api::support::Member| {
        edit(&scene, case, json!({ "owner": to.thumbprint().to_string() })).await
    };
    let first = scene.server.case(&scene.first, case).await["matter"]["owner"].clone();
    assert!(first.is_string(), "whoever enters a notice owns its case");
    assign(&scene.owner).await.status(400);
    assert!(assign(&scene.second).await.status(200).json()["owner"].is_string());
    assert!(edit(&scene, case, json!({ "owner": "" })).await.status(200).json()["owner"].is_null());
}

#[tokio::test]
async fn a_request_for_access_has_a_clock_and_never_quarantines() {
    let scene = Scene::new().await;
    let (server, officer) = (&scene.server, &scene.first);
    let work = Work::attested(server, &scene.owner).await;
    let request = json!({ "ground": "gdpr-access", "claimant": "Name of owner@example.org", "letter": "ab".repeat(32), "request_id": work.id });
    let opened = server.post("/api/v1/letters").json(&request).by(officer).send().await;
    let case: Uuid = opened.status(201).json()["case"].as_str().unwrap().parse().unwrap();
    let shown = server.case(officer, case).await;
    assert!(
        !shown["next"].to_string().contains("quarantined")
            && !shown["next"].to_string().contains("triaged"),
        "{shown}"
    );
    let call = server.put(format!("/api/v1/cases/{case}/list")).body(format!("{}\n", work.id));
    if call.by(officer).send().await.status.is_success() {
        let list = server.case_list(officer, case, &[work.id.to_string()]).await;
        let listing = Step::new("upheld", "access-due").because("It is due.").concerns(list);
        assert!(server.try_step(officer, case, &listing).await.status.is_client_error());
    }
    server
        .step(officer, case, &Step::new("upheld", "access-due").because("You are who you say."))
        .await;
    assert_eq!(running(&scene, case).await, ["answer"]);
    let closing = Step::new("closed", "access-provided").because("Your data was sent.");
    server.try_step(officer, case, &closing).await.status(409);
    let response =
        text_of(&unzipped(&package(&scene, case).await.status(200).body)["matter/response.pdf"]);
    assert!(
        response.contains("not the copy of the person") && !response.contains("None on record"),
        "{response}"
    );
    let stranger = server.person(&["contractor"], "dan@example.org").await;
    for (person, status) in [(&stranger, 400), (&scene.owner, 200)] {
        let request =
            json!({ "of": { "person": person.thumbprint().to_string() }, "reader": "contractor" });
        let export =
            server.post("/api/v1/packs?purpose=legal").json(&request).by(officer).send().await;
        let file = attestry_proof::hash::Hash::of(&export.status(200).body).to_hex();
        let dispatch = json!({ "what": "reply", "means": "e-mail", "to": "Ada", "package": file });
        edit(&scene, case, json!({ "sent": dispatch })).await.status(status);
    }
    server.step(officer, case, &closing).await;
    assert_eq!(running(&scene, case).await, [""; 0]);
    let shown = server.case(officer, case).await;
    assert_eq!(
        (&shown["concerned"], &shown["matter"]["is_unacknowledged"]),
        (&json!([]), &json!(false))
    );
}

#[tokio::test]
async fn an_export_answers_a_request_for_access_only_if_nobody_else_can_have_asked() {
    let scene = Scene::new().await;
    let (server, officer) = (&scene.server, &scene.first);
    let mut members = Vec::new();
    for (name, email) in [
        ("Ann Lee", "ann@example.org"),
        ("ANN LEE", "lee@example.org"),
        ("Bo Chan", "bo@example.org"),
    ] {
        let body = json!({ "roles": ["contractor"], "program": "pilot", "person": { "name": name, "email": email } });
        let invited = server.post("/api/v1/invitations").json(&body).by(&server.admin).send().await;
        let member = crate::api::support::Member::new();
        server.enroll(&member, invited.status(201).json()["code"].as_str().unwrap()).await;
        members.push(member);
    }
    for (claimant, email, answers) in [
        ("Ann Lee", None, None),
        ("Ann Lee", Some("private@example.net"), None),
        ("Ann Lee", Some("Lee@example.org"), Some(1)),
        ("Bo Chan", Some("private@example.net"), Some(2)),
        ("Bo Chan", Some("ann@example.org"), Some(0)),
    ] {
        let fields = match email {
            Some(email) => json!({ "claimant": claimant, "contact-email": email }),
            None => json!({ "claimant": claimant, "contact-address": "1 High Street" }),
        };
        let notice = json!({ "ground": "gdpr-access", "fields": fields });
        let opened = server.post("/api/v1/notices").json(&notice).send().await;
        let case: Uuid = opened.status(201).json()["case"].as_str().unwrap().parse().unwrap();
        server.service.catch_up().await.unwrap();
        server.step(officer, case, &Step::new("upheld", "access-due").because("Verified.")).await;
        for (number, member) in members.iter().enumerate() {
            let request = json!({ "of": { "person": member.thumbprint().to_string() }, "reader": "contractor" });
            let export =
                server.post("/api/v1/packs?purpose=legal").json(&request).by(officer).send().await;
            let file = attestry_proof::hash::Hash::of(&export.status(200).body).to_hex();
            let dispatch =
                json!({ "what": "reply", "means": "e-mail", "to": "Ann", "package": file });
            let recorded = edit(&scene, case, json!({ "sent": dispatch })).await;
            assert_eq!(
                recorded.status.is_success(),
                answers == Some(number),
                "{claimant}, {email:?}, member {number}"
            );
        }
    }
}

#[tokio::test]
async fn a_name_that_the_reasons_give_cannot_be_withheld() {
    for is_withheld_first in [false, true] {
        let taken = Taken::new().await;
        let (scene, server) = (&taken.officers, taken.server());
        let case = scene.quarantined("trade-secret", &[taken.works[0].id.to_string()]).await;
        let lab = reply(scene, case).await["recipients"][0].clone();
        let withholding = json!({ "recipients": [{ "key": lab["key"], "withheld": true }] });
        if is_withheld_first {
            edit(scene, case, withholding.clone()).await.status(200);
        }
        server.step(&scene.first, case, &Step::new("reviewing", "review-begun")).await;
        let reasons = format!("{} received it.", lab["name"].as_str().unwrap());
        let decision = Step::new("upheld", "secret-shown").because(&reasons);
        server.step(&scene.first, case, &decision).await;
        let refused = if is_withheld_first {
            package(scene, case).await
        } else {
            edit(scene, case, withholding).await
        };
        says(refused.status(400).json()["detail"].as_str().unwrap(), &["history", "withheld"]);
    }
}
