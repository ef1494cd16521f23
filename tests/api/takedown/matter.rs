//! A matter from its page: later matches of a hold by search, recorded counter-notices, recalls and exports.

use attestry_proof::{
    hash::Hash,
    payload::{
        fields::SubmissionId,
        hold::{HeldByQuery, Hold, HoldScope},
        key_event::MemberRole,
    },
};
use chrono::DateTime;
use reqwest::Method;
use serde_json::{Value, json};
use uuid::Uuid;

use super::{Scene, mail::Desk, matter_id, routing::page};
use crate::api::{
    clock::{DAY, wait},
    recipients::Taken,
    sessions::sign_in,
    support::{
        Answer, Draft, Member, Server, Step, Work, case_step_arrived, fsck, hold, hold_on,
        hold_release, official_under,
    },
};

/// The head of a program, for which there is no reader.
const OPAQUE: &[u8] = b"\x7fELF\x02\x01\x01\0\0\0\0\0\0\0\0\0\x02\0\x3e\0\x01\0\0\0";

async fn work(server: &Server, owner: &Member, name: &str, content: &[u8]) -> Work {
    let (request, files) = ([("request.txt", b"Please do it.".as_slice())], [(name, content)]);
    let work = Work::with_files(server, owner, [request.as_slice(), files.as_slice()]).await;
    let Ok(work) = work else { panic!("the files were refused") };
    work.attest(server, owner).await;
    work
}

async fn index(server: &Server) {
    let service = &server.service;
    while service.follow_log().await.unwrap() || service.intake.read_texts().await.unwrap() {}
}

async fn post(server: &Server, by: &Member, path: &str, fields: &str) -> Answer {
    let browser = sign_in(server, by).await;
    let form = format!("csrf_token={}&{fields}", browser.csrf);
    let call = browser.call(server, Method::POST, path);
    call.header("content-type", "application/x-www-form-urlencoded").body(form).send().await
}

fn text(answer: Answer) -> String {
    String::from_utf8(answer.body).unwrap()
}

async fn is_held(server: &Server, work: &Work) -> bool {
    server.service.ledger().submission(work.id).await.unwrap().unwrap().held
}

#[tokio::test]
async fn a_later_match_is_held_like_any_other_submission() {
    let scene = Scene::new().await;
    let Scene { server, owner, first, .. } = &scene;
    let named = work(server, owner, "rates.txt", b"Quillfeather rates").await;
    let opaque = work(server, owner, "blob.bin", OPAQUE).await;
    let form = "covers=found&words=Quillfeather&matter=A+v.+B&authority=A+letter.";
    let signing = text(post(server, first, "/holds/new", form).await.status(200));
    assert!(signing.contains("1 submission has files that could not be read"), "{signing}");
    let (id, submissions) = (matter_id(), vec![SubmissionId(named.id)]);
    let found = HeldByQuery { query: "Quillfeather".parse().unwrap(), submissions };
    server.send(&hold(server, first, id, HoldScope::Query(found)), first).await.status(201);

    let later = work(server, owner, "notes.txt", b"What Quillfeather pays").await;
    let stranger = server.person_in("main", &["contractor"], "kai@example.org").await;
    let elsewhere = work(server, &stranger, "notes.txt", b"Quillfeather again").await;
    index(server).await;
    scene.until("it is held", async || is_held(server, &later).await.then_some(())).await;
    assert!(!is_held(server, &opaque).await && !is_held(server, &elsewhere).await);
    let shown = server.get(format!("/api/v1/holds/{id}")).by(first).send().await.status(200);
    assert_eq!(shown.json()["submissions"], json!([named.id, later.id]));
    let file = format!("/api/v1/submissions/{}/files/{}", later.id, later.file());
    server.get(file).by(owner).send().await.status(403);
    let of_hold = page(server, first, &format!("/holds/{id}")).await;
    let uncovered = format!("/holds/new?submissions={}", opaque.id);
    assert!(of_hold.contains("Matched later") && of_hold.contains(&uncovered), "{of_hold}");

    // One record, which names the hold to officers alone.
    server.service.catch_up().await.unwrap();
    let record = page(server, first, &format!("/submissions/{}?purpose=legal", later.id)).await;
    assert_eq!(record.matches("Placed on legal hold").count(), 1, "{record}");
    assert!(!json!(later.custody(server, owner).await).to_string().contains(&id.to_string()));
    let pack = format!("/api/v1/submissions/{}/pack?purpose=legal", later.id);
    let pack = server.get(pack).by(first).send().await.status(200).body;
    let mut pack = zip::ZipArchive::new(std::io::Cursor::new(pack)).unwrap();
    let custody = pack.by_name(attestry_proof::pack::CUSTODY_JSON).unwrap();
    let custody: Value = serde_json::from_reader(custody).unwrap();
    assert_eq!(
        custody["events"].as_array().unwrap().last().unwrap()["holds_in_force"],
        json!([id])
    );

    let export = |reader: &str| format!("scope=hold&id={id}&redact_for={reader}");
    post(server, first, "/export", &export("")).await.status(400);
    let exported = post(server, first, "/export", &export("legal")).await.status(200);
    let exported = zip::ZipArchive::new(std::io::Cursor::new(exported.body)).unwrap();
    assert!(exported.file_names().flatten().any(|name| name.contains(&later.id.to_string())));

    server.send(&hold_release(server, first, id), first).await.status(201);
    assert!(!is_held(server, &later).await);
    fsck(scene.server).await;
}

/// The date so many days before now.
fn day(server: &Server, ago: i64) -> String {
    let then = DateTime::from_timestamp(server.now() - ago * 24 * 3600, 0).unwrap();
    then.date_naive().to_string()
}

async fn record_counter_notice(desk: &Desk, case: Uuid, arrived: &str) -> Answer {
    let Desk { server, officer, .. } = desk;
    let mut step = Step::new("countered", "counter-notice").because("It is my own work.");
    step.evidence.push(Hash::of(b"A letter."));
    let shown = server.case(officer, case).await;
    server.send(&case_step_arrived(server, officer, &shown, &step, Some(arrived)), officer).await
}

#[tokio::test]
async fn a_recorded_counter_notice_runs_from_its_arrival_on_a_clock_of_its_own() {
    let desk = Desk::new().await;
    let Desk { server, officer, .. } = &desk;
    let owner = server.person(&["contractor"], "ada@example.org").await;
    let work = Work::attested(server, &owner).await;
    let (case, _) = desk.noticed_on("dmca-notice", &[]).await;
    desk.locks(case, &[&work]).await;
    wait(server, 40 * DAY);
    for (ago, cause) in [(-2, "in the future"), (43, "before the case began")] {
        let refused = record_counter_notice(&desk, case, &day(server, ago)).await.status(400);
        assert!(text(refused).contains(cause));
    }
    let (first, second) = (day(server, 30), day(server, 2));
    record_counter_notice(&desk, case, &first).await.status(201);

    // The page signs the way back and a further counter-notice together.
    let after = server.case(officer, case).await["case"]["after"].clone();
    let form = format!(
        "after={}&reason=counter-notice&text=Mine.&evidence={}&arrived={second}",
        after.as_str().unwrap(),
        "ab".repeat(32)
    );
    let path = format!("/cases/{case}/steps/countered");
    let signing = text(post(server, officer, &path, &form).await.status(200));
    assert_eq!(signing.matches("class=\"statement\"").count(), 2);
    assert!(signing.contains("Counter-notice received on") && signing.contains(&second));
    server.step(officer, case, &Step::new("quarantined", "counter-notice-weighed")).await;
    record_counter_notice(&desk, case, &second).await.status(201);

    let key = server.service.key(officer.thumbprint()).await.unwrap();
    let clocks = server.service.case(&key, case).await.unwrap().clocks;
    let restore = clocks.iter().filter(|clock| clock.name == "restore");
    let restore = restore.map(|clock| (clock.started.date_naive().to_string(), clock.overdue));
    assert_eq!(restore.collect::<Vec<_>>(), [(first, true), (second, false)]);
    let back = Step::new("restored", "counter-notice-unanswered");
    server.try_step(officer, case, &back).await.status(409);
    let shown = page(server, officer, &format!("/cases/{case}")).await;
    assert!(shown.contains("The waiting period ends on"), "{shown}");
    wait(server, 25 * DAY);
    server.step(officer, case, &back).await;
    desk.fsck().await;
}

#[tokio::test]
async fn a_recall_is_published_when_recipients_are_asked_to_delete() {
    let taken = Taken::new().await;
    let (server, first) = (taken.server(), &taken.officers.first);
    let received = json!({ "ground": "gdpr-erasure", "received": "A letter." });
    let opened = server.post("/api/v1/cases").json(&received).by(first).send().await;
    let case = opened.status(201).json()["case"].as_str().unwrap().parse().unwrap();
    let list = server.case_list(first, case, &[taken.works[0].id.to_string()]).await;
    for step in [
        Step::new("triaged", "content-identified").concerns(list),
        Step::new("quarantined", "content-locked"),
        Step::new("reviewing", "review-begun"),
        Step::new("upheld", "legal-claims").because("It is needed in court."),
        Step::new("propagating", "stays-locked"),
    ] {
        server.step(first, case, &step).await;
    }
    // No background job has run since.
    let feed = server.get("/api/v1/withdrawals?from=0").by(&taken.lab).send().await.status(200);
    let feed = feed.json();
    assert_eq!(feed["withdrawals"].as_array().unwrap().last().unwrap()["disposition"], "recalled");
}

#[tokio::test]
async fn the_pack_of_a_hold_has_matches_that_the_job_has_not_reached() {
    let server = &crate::api::clock::start().await;
    let owner = server.person(&["contractor"], "cara@example.org").await;
    let (officer, id) = (server.person(&["legal"], "lena@example.org").await, matter_id());
    let found = HeldByQuery { query: "Quillfeather".parse().unwrap(), submissions: vec![] };
    server.send(&hold(server, &officer, id, HoldScope::Query(found)), &officer).await.status(201);
    let later = work(server, &owner, "notes.txt", b"What Quillfeather pays").await;
    assert!(!is_held(server, &later).await, "this server runs no jobs");
    let form = format!("scope=hold&id={id}&redact_for=legal");
    let pack = post(server, &officer, "/export", &form).await.status(200).body;
    let pack = zip::ZipArchive::new(std::io::Cursor::new(pack)).unwrap();
    assert!(pack.file_names().flatten().any(|name| name.contains(&later.id.to_string())));
}

#[tokio::test]
async fn a_decision_can_narrow_the_hold_and_warns_of_unlisted_copies() {
    let scene = Scene::new().await;
    let Scene { server, owner, first, .. } = &scene;
    let secret = crate::api::duplicates::text(&[0..500, 1_000..1_500], u32::MAX);
    let (kept, dropped) =
        (work(server, owner, "a.txt", &secret).await, work(server, owner, "b.txt", b"Other").await);
    work(server, owner, "copy.txt", &secret).await;
    let case =
        scene.quarantined("trade-secret", &[kept.id.to_string(), dropped.id.to_string()]).await;
    let body = Hold {
        hold: SubmissionId(matter_id()),
        program: "pilot".parse().unwrap(),
        scope: hold_on(&[kept.id, dropped.id]),
        matter: "A v. B".parse().unwrap(),
        authority: format!("The notice (case {case})").parse().unwrap(),
        custodians: Vec::new(),
    };
    let id = body.hold.0;
    let payload = official_under(server, (MemberRole::Legal, "preservation"), body).to_bytes();
    server.send(&Draft::new(first, id, payload, server.now()), first).await.status(201);
    server.step(first, case, &Step::new("reviewing", "review-begun")).await;
    index(server).await;
    server.settle().await;

    let after = server.case(first, case).await["case"]["after"].as_str().unwrap().to_owned();
    let form =
        format!("after={after}&reason=secret-shown&text=Theirs.&whole=yes&concerned={}", kept.id);
    let path = format!("/cases/{case}/steps/upheld");
    for (narrow, statements) in [("", 1), ("&narrow=yes", 3)] {
        let signing =
            text(post(server, first, &path, &format!("{form}{narrow}")).await.status(200));
        assert_eq!(signing.matches("class=\"statement\"").count(), statements, "{signing}");
        let steps =
            ["Place a narrower legal hold", "Release the legal hold"].map(|it| signing.find(it));
        assert!(narrow.is_empty() || (steps[0].is_some() && steps[0] < steps[1]), "{signing}");
        assert!(signing.contains("have a copy of this content: 1"), "{signing}");
    }
}
