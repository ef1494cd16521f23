//! A public notice reaches someone who can act on it, or the administrators are warned.

use serde_json::{Value, json};
use uuid::Uuid;

use super::{Scene, matter_id, notices::notice};
use crate::api::{
    sessions::sign_in,
    support::{
        MailServer, Member, Server, Step, Work, case_approval, courier, fsck, hold_in, hold_on,
        hold_release,
    },
};

const BANNER: &str = "id=\"notices-unhandled\"";

/// Sends a notice that names these submissions; answers with its case once that is acknowledged.
pub(super) async fn noticed(scene: &Scene, named: &[Uuid]) -> Uuid {
    let server = &scene.server;
    let mut notice = notice(server, "gdpr-erasure");
    let named: Vec<String> = named.iter().map(Uuid::to_string).collect();
    notice["fields"]["material"] = json!(format!("A text about me: {}", named.join(", ")));
    let sent = server.post("/api/v1/notices").json(&notice).send().await.status(201).json();
    server.service.catch_up().await.unwrap();
    sent["case"].as_str().unwrap().parse().unwrap()
}

async fn status(server: &Server, by: &Member, path: String) -> u16 {
    server.get(path).by(by).send().await.status.as_u16()
}

async fn opens_case(server: &Server, by: &Member, case: Uuid) -> bool {
    let listed = server.get("/api/v1/cases").by(by).send().await.status(200).json();
    let opens = status(server, by, format!("/api/v1/cases/{case}")).await == 200;
    assert_eq!(listed.to_string().contains(&case.to_string()), opens, "{listed}");
    opens
}

async fn opens_work(server: &Server, by: &Member, work: &Work) -> bool {
    let path = format!("/api/v1/submissions/{}/files/{}?purpose=legal", work.id, work.file());
    status(server, by, path).await == 200
}

pub(super) async fn page(server: &Server, by: &Member, path: &str) -> String {
    let call = sign_in(server, by).await.get(server, path);
    let page = call.header("accept", "text/html,application/xhtml+xml").send().await.status(200);
    String::from_utf8(page.body).unwrap()
}

/// The e-mails to the staff about a case, once there are so many.
async fn alerts(scene: &Scene, case: Uuid, count: usize) -> Vec<Value> {
    let service = &scene.server.service;
    // The acknowledgement to the claimant comes besides them.
    let queued = async || service.ledger().outbox().about(case, 100).await.unwrap().len();
    scene.until("the staff is alerted", async || (queued().await > count).then_some(())).await;
    assert_eq!(queued().await, count + 1);
    let due = service.ledger().outbox().due(attestry::store::outbox::Channel::Mail, i64::MAX, 100);
    let due = due.await.unwrap().len();
    let mut post = MailServer::start().await;
    service.send_due(Some(&mut courier(post.port))).await.unwrap();
    let mut sent = Vec::new();
    for _ in 0..due {
        post.next().await;
        sent.push(post.next().await);
    }
    sent.retain(|message| message["to"][0] != "zephyrine@example.org");
    sent.sort_by_key(|message| message["to"].to_string());
    sent
}

fn addresses(messages: &[Value]) -> Vec<&str> {
    messages.iter().map(|message| message["to"][0].as_str().unwrap()).collect()
}

async fn erase(scene: &Scene, [first, second]: [&Member; 2], case: Uuid, works: &[&Work]) {
    let server = &scene.server;
    let lines: Vec<String> = works.iter().map(|work| work.id.to_string()).collect();
    let list = server.case_list(first, case, &lines).await;
    server.step(first, case, &Step::new("triaged", "content-identified").concerns(list)).await;
    server.step(first, case, &Step::new("quarantined", "content-locked")).await;
    for work in works {
        assert!(opens_work(server, second, work).await);
        page(server, second, &format!("/submissions/{}?purpose=legal", work.id)).await;
    }
    server.step(first, case, &Step::new("reviewing", "review-begun")).await;
    server.step(first, case, &Step::new("upheld", "erasure-due").because("It is about you.")).await;
    let approval = case_approval(server, second, &server.case(second, case).await);
    server.send(&approval, second).await.status(201);
    server.step(first, case, &Step::new("remediating", "erasure-approved")).await;
    let closed = async || {
        let shown = server.case(first, case).await;
        (shown["case"]["state"] == "closed").then_some(shown)
    };
    assert_eq!(scene.until("closed", closed).await["erased"], works.len());
}

/// Work in the program "other", whose contractor has no address.
async fn other_work(server: &Server) -> Work {
    server.open_program("other").await;
    Work::attested(server, &server.member_of("other", &["contractor"]).await).await
}

#[tokio::test]
async fn a_notice_about_one_program_is_handled_by_its_officers() {
    let scene = Scene::new().await;
    let Scene { server, first, second, .. } = &scene;
    let (work, elsewhere) = (Work::attested(server, &scene.owner).await, other_work(server).await);
    let stranger = server.person_in("other", &["legal"], "stranger@example.org").await;
    let case = noticed(&scene, &[work.id]).await;
    assert!(opens_case(server, first, case).await);
    assert!(!opens_case(server, &stranger, case).await);
    assert_eq!(status(server, &scene.owner, format!("/api/v1/cases/{case}")).await, 404);
    assert!(page(server, first, "/cases").await.contains(&format!("href=\"/cases/{case}\"")));
    assert!(!page(server, &server.admin, "/dashboard").await.contains(BANNER));

    scene.reaches(case, "acknowledged").await;
    let shown = page(server, first, &format!("/cases/{case}")).await;
    assert!(shown.contains(&format!("href=\"/submissions/{}\"", work.id)), "{shown}");
    let form = page(server, first, &format!("/cases/{case}/steps/quarantined")).await;
    assert!(form.contains(&format!("choose-{}\" data-listed checked", work.id)), "{form}");

    let sent = alerts(&scene, case, 2).await;
    assert_eq!(addresses(&sent), ["first@example.org", "second@example.org"]);
    let body = sent[0]["body"].as_str().unwrap();
    assert!(body.contains(&format!("{}/cases/{case}?program=pilot", server.url)), "{body}");
    assert!(!body.contains("Zephyrine") && !body.contains("/notices/"), "{body}");

    let list = server.put(format!("/api/v1/cases/{case}/list")).body(format!("{}\n", elsewhere.id));
    list.header("content-type", "text/plain").by(first).send().await.status(404);
    erase(&scene, [first, second], case, &[&work]).await;
    assert!(opens_case(server, first, case).await);
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_notice_that_names_nothing_goes_to_the_only_program_in_use() {
    let scene = Scene::new().await;
    let Scene { server, first, .. } = &scene;
    Work::attested(server, &scene.owner).await;
    let case = noticed(&scene, &[]).await;
    assert!(opens_case(server, first, case).await);
    assert!(!page(server, &server.admin, "/dashboard").await.contains(BANNER));
    // With a second program in use, a new notice could be about that one's work.
    other_work(server).await;
    assert!(opens_case(server, first, case).await);
    assert!(!opens_case(server, first, noticed(&scene, &[]).await).await);
    assert!(page(server, &server.admin, "/dashboard").await.contains(BANNER));
}

#[tokio::test]
async fn administrators_are_warned_until_an_officer_of_operations_can_act_in_every_program() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let (work, elsewhere) = (Work::attested(server, &scene.owner).await, other_work(server).await);
    let unrelated = Work::attested(server, &scene.owner).await;
    let admin = server.person_in("operations", &["admin"], "admin@example.org").await;
    assert!(page(server, &admin, "/program").await.contains("has no legal officer"));
    let case = noticed(&scene, &[work.id, elsewhere.id]).await;
    assert!(!opens_case(server, &scene.first, case).await);
    assert!(page(server, &admin, "/program").await.contains(BANNER));
    let sent = alerts(&scene, case, 1).await;
    assert_eq!(addresses(&sent), ["admin@example.org"]);
    assert!(sent[0]["body"].as_str().unwrap().contains("/invite?program=operations&role=legal"));

    let first = server.person_in("operations", &["legal"], "op1@example.org").await;
    let second = server.person_in("operations", &["legal"], "op2@example.org").await;
    assert!(!page(server, &admin, "/program").await.contains(BANNER));
    assert_eq!(addresses(&alerts(&scene, case, 3).await), ["op1@example.org", "op2@example.org"]);
    assert!(
        opens_work(server, &first, &work).await && opens_work(server, &first, &elsewhere).await
    );
    assert!(!opens_work(server, &admin, &work).await);

    // Other work opens only once a search in the case has found it.
    assert!(!opens_work(server, &first, &unrelated).await);
    let search = json!({ "case": case, "file": unrelated.file().to_hex() });
    server.post("/api/v1/searches?purpose=case").json(&search).by(&first).send().await.status(200);
    assert!(opens_work(server, &first, &unrelated).await);
    let hold = matter_id();
    let scope = (hold, hold_on(&[unrelated.id]));
    server
        .send(&hold_in(server, (&first, "operations"), scope, &[&first]), &first)
        .await
        .status(201);
    assert!(!opens_work(server, &scene.owner, &unrelated).await, "it is held");

    erase(&scene, [&first, &second], case, &[&work, &elsewhere]).await;
    assert!(opens_work(server, &first, &unrelated).await, "their office holds it");
    server.send(&hold_release(server, &first, hold), &first).await.status(201);
    assert!(!opens_work(server, &first, &unrelated).await, "the case is closed");
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_case_is_acknowledged_once_opened_and_names_contractors_without_an_address() {
    let scene = Scene::on(crate::api::clock::start().await).await;
    let Scene { server, first, .. } = &scene;
    let known = Work::attested(server, &scene.owner).await;
    let unknown = Work::attested(server, &server.contractor().await).await;
    let received = json!({ "ground": "trade-secret", "received": "A letter." });
    let opened = server.post("/api/v1/cases").json(&received).by(first).send().await;
    let case: Uuid = opened.status(201).json()["case"].as_str().unwrap().parse().unwrap();
    // This service runs no rounds.
    assert_eq!(scene.state(case).await, "acknowledged");
    let list =
        server.case_list(first, case, &[known.id, unknown.id].map(|id| id.to_string())).await;
    server.step(first, case, &Step::new("triaged", "content-identified").concerns(list)).await;
    assert_eq!(server.case(first, case).await["without_address"], json!([unknown.id]));
}

#[tokio::test]
async fn a_contractor_whose_work_a_new_notice_names_stays_known() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let forget = async |email: &str, is_named: bool| {
        let owner = server.person(&["contractor"], email).await;
        let work = Work::attested(server, &owner).await;
        if is_named {
            noticed(&scene, &[work.id]).await;
        }
        let path = format!("/api/v1/keys/{}/person", owner.thumbprint());
        server.delete(path).by(&server.admin).send().await
    };
    forget("named@example.org", true).await.status(409);
    forget("other@example.org", false).await.status(204);
}
