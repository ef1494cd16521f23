//! A portal prepares drafts, only their contractors sign them, and events tell the portal what became of them.

use attestry::webhook::{Caller, Reach};
use attestry_proof::{
    hash::Hash,
    payload::{
        fields::KeyId,
        hold::{HeldByQuery, HoldScope},
        withdrawal::{Purpose, Scope},
    },
};
use attestry_service::kernel::quotas::Quotas;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::api::{
    clock,
    originals::{assert_forbidden, set_allowed},
    support::{
        Answer, Call, Member, Receiver, Refusal, Server, Work, fsck, hold, hold_in, hold_on,
        hold_release, review,
    },
    takedown::{Scene, holds::matter_id},
};

const ON_HOLD: Refusal = (409, "on-hold", "On legal hold");
const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const ACCOUNTS: &str = "/api/v1/programs/pilot/service-accounts";
const OWNER: &str = "owner@example.org";

/// A service account of the program "pilot".
pub struct Portal<'a> {
    server: &'a Server,
    account: Value,
}

/// The deliverable of a job.
pub fn content(job: &str) -> Vec<u8> {
    format!("The original of {job}.").into_bytes()
}

fn request(job: &str, contractor: &str, file: &[u8]) -> Value {
    let file = json!({
        "part": "deliverable", "path": "work.txt", "size": file.len(), "sha256": Hash::of(file).to_hex(),
    });
    json!({ "external_id": job, "contractor": contractor, "title": "Memo", "files": [file] })
}

fn file_path(id: Uuid, file: &[u8]) -> String {
    format!("/api/v1/drafts/{id}/files/{}", Hash::of(file))
}

impl<'a> Portal<'a> {
    pub async fn new(server: &'a Server, name: &str, scopes: &[&str]) -> Self {
        Self::with(server, name, json!({ "scopes": scopes })).await
    }

    async fn with(server: &'a Server, name: &str, body: Value) -> Self {
        let call = server.put(format!("{ACCOUNTS}/{name}")).json(&body).by(&server.admin);
        Self { server, account: call.send().await.status(200).json() }
    }

    async fn send(&self, call: Call<'_>) -> Answer {
        call.token(self.account["token"].as_str().unwrap()).send().await
    }

    async fn post(&self, body: &Value) -> Answer {
        self.send(self.server.post("/api/v1/drafts").json(body)).await
    }

    pub async fn prepare(&self, job: &str, contractor: &str) -> Uuid {
        self.prepare_with(job, contractor, content(job)).await
    }

    pub async fn prepare_with(&self, job: &str, contractor: &str, file: Vec<u8>) -> Uuid {
        let draft = self.post(&request(job, contractor, &file)).await.status(201).json();
        assert_eq!(draft["missing"], json!([Hash::of(&file).to_hex()]));
        let id = draft["id"].as_str().unwrap().parse().unwrap();
        self.send(self.server.put(file_path(id, &file)).body(file)).await.status(204);
        id
    }

    pub async fn erase(&self, id: Uuid) -> Answer {
        self.send(self.server.delete(format!("/api/v1/drafts/{id}"))).await
    }

    /// The whole feed, read two events at a time.
    async fn events(&self) -> Vec<Value> {
        self.server.service.catch_up().await.unwrap();
        let (mut events, mut after) = (Vec::new(), json!(0));
        loop {
            let call = self.server.get(format!("/api/v1/draft-events?limit=2&after={after}"));
            let page = self.send(call).await.status(200).json();
            if page["next"] == after {
                return events;
            }
            events.extend(page["events"].as_array().unwrap().clone());
            after = page["next"].clone();
        }
    }

    async fn reported(&self) -> Vec<String> {
        let text = |value: &Value| value.as_str().unwrap().to_owned();
        let line =
            |it: &Value| format!("{} {}", text(&it["data"]["external_id"]), text(&it["type"]));
        self.events().await.iter().map(line).collect()
    }
}

async fn signed(server: &Server, owner: &Member, id: Uuid) -> Work {
    let request = [("request.txt", &b"Write a memo."[..])];
    let deliverable = [("work.txt", &b"The anonymized copy."[..])];
    let work = Work::under(id, server, owner, [&request, &deliverable]).await.unwrap();
    work.attest(server, owner).await;
    work
}

/// Whether the vault still has the original of a job.
async fn is_stored(server: &Server, id: Uuid, file: &[u8]) -> bool {
    let draft = server.service.full_ledger().portal().portal_draft(id).await.unwrap().unwrap();
    !server.service.vault().stored(draft.vault_id, &[Hash::of(file)]).await.unwrap().is_empty()
}

#[tokio::test]
async fn a_portal_hears_of_the_last_purpose_that_is_withdrawn_as_the_contractor_does() {
    let scene = Scene::new().await;
    let (server, owner) = (&scene.server, &scene.owner);
    let portal = Portal::with(server, "acme", json!({ "scopes": ["create", "read"] })).await;
    let id = portal.prepare("job", OWNER).await;
    signed(server, owner, id).await;
    scene.withdraw_for(id, Scope::Purposes(vec![Purpose::Training])).await;
    assert_eq!(portal.reported().await, ["job draft.submitted"]);
    scene
        .withdraw_for(id, Scope::Purposes(vec![Purpose::Evaluation, Purpose::Redistribution]))
        .await;
    let shown = server.get(format!("/api/v1/submissions/{id}")).by(owner).send().await;
    assert_eq!(shown.status(200).json()["status"], "withdrawn");
    assert_eq!(portal.reported().await, ["job draft.submitted", "job draft.withdrawn"]);
}

#[tokio::test]
async fn only_the_contractor_signs_a_draft_and_the_portal_hears_what_becomes_of_it() {
    let scene = Scene::new().await;
    let (server, owner) = (&scene.server, &scene.owner);
    let reviewer = server.person(&["reviewer"], "rosa@example.org").await;
    let mut receiver = Receiver::start(&[]).await;
    let body = json!({ "scopes": ["create", "read", "erase"], "webhook_url": receiver.url });
    let portal = Portal::with(server, "acme", body).await;
    let (id, original) = (portal.prepare("job", " Owner@Example.org").await, content("job"));

    let downloaded = server.get(file_path(id, &original)).by(owner).send().await;
    assert_eq!(downloaded.status(200).body, original);
    let other = server.person(&["contractor"], "other@example.org").await;
    let upload = format!("/api/v1/submissions/{id}/files/{}", Hash::of(b"x"));
    server.get(file_path(id, &original)).by(&other).send().await.status(404);
    server.put(&upload).body("x").by(&other).send().await.status(404);
    portal.send(server.put(&upload).body("x")).await.status(401);
    assert!(portal.events().await.is_empty() && !server.is_submission(id).await);

    let work = signed(server, owner, id).await;
    assert_eq!(portal.reported().await, ["job draft.submitted"]);
    assert!(!is_stored(server, id, &original).await, "only what was signed is kept");
    portal.erase(id).await.refused(MALFORMED);
    for accepts in [false, true] {
        let leaves = work.leaves(server, owner).await;
        server.send(&review(server, &reviewer, id, &leaves, accepts), &reviewer).await.status(201);
        portal.events().await;
    }
    let case = scene.withdrawn(&work).await;
    scene.erased(case).await;
    let mut reported = portal.reported().await;
    let count = reported.len();
    // Between its acceptance and its clearance, the job may find it submitted again.
    if reported[2] == "job draft.submitted" {
        reported.remove(2);
    }
    let statuses = ["submitted", "sent_back", "cleared", "withdrawn", "erased"];
    assert_eq!(reported, statuses.map(|status| format!("job draft.{status}")));

    server.service.call_due(&Caller::new(Reach::Loopback).unwrap()).await.unwrap();
    let mut delivered = std::collections::BTreeMap::new();
    while delivered.len() < count {
        let event =
            receiver.next().await.verified(portal.account["webhook_secret"].as_str().unwrap());
        delivered.insert(event["id"].as_i64(), event);
    }
    assert_eq!(Vec::from_iter(delivered.into_values()), portal.events().await);
    let again = portal.post(&request("job", OWNER, &original)).await.status(200).json();
    assert_eq!((&again["status"], &again["missing"]), (&json!("erased"), &json!([])));
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_draft_waits_until_it_is_erased_and_a_hold_prevents_that() {
    let scene = Scene::on(clock::start().await).await;
    let (server, owner, officer) = (&scene.server, &scene.owner, &scene.first);
    let portal = Portal::new(server, "acme", &["create", "read", "erase"]).await;
    let (first, second) = (portal.prepare("a", OWNER).await, portal.prepare("b", OWNER).await);
    let forget = format!("/api/v1/keys/{}/person", owner.thumbprint());

    let contractor = HoldScope::Contractor(KeyId(owner.thumbprint()));
    for scope in [hold_on(&[first]), contractor, HoldScope::Program] {
        let id = matter_id();
        server.send(&hold(server, officer, id, scope), officer).await.status(201);
        portal.erase(first).await.refused(ON_HOLD);
        portal.post(&request("a", OWNER, b"Another file.")).await.refused(ON_HOLD);
        server.delete(&forget).by(officer).send().await.refused(ON_HOLD);
        let shown = server.get(format!("/api/v1/drafts/{first}?purpose=legal")).by(officer);
        assert_eq!(shown.send().await.status(200).json()["held"], true);
        server.send(&hold_release(server, officer, id), officer).await.status(201);
    }
    let file = file_path(first, &content("a"));
    server.get(&file).by(officer).send().await.status(400);
    server.get(format!("{file}?purpose=legal")).by(officer).send().await.status(200);
    let custody = server.get(format!("/api/v1/submissions/{first}/custody")).by(officer);
    let accesses = custody.send().await.status(200).json();
    assert_eq!(accesses.as_array().unwrap().len(), 4, "three views and a download: {accesses}");

    // The contractor began to upload, and left.
    let upload = format!("/api/v1/submissions/{first}/files/{}", Hash::of(b"x"));
    server.put(&upload).body("x").by(owner).send().await.status(201);
    clock::wait(server, 400 * clock::DAY);
    assert_eq!(server.service.sweep().await.unwrap().drafts, 0);
    server.get(&file).by(owner).send().await.status(200);

    for _ in 0..2 {
        portal.erase(first).await.status(204);
    }
    assert_eq!(portal.reported().await, ["a draft.erased"]);
    server.put(&upload).body("x").by(owner).send().await.status(410);
    server.delete(&forget).by(officer).send().await.status(204);
    assert!(!is_stored(server, first, &content("a")).await);
    assert!(!is_stored(server, second, &content("b")).await);
    assert_eq!(portal.reported().await, ["a draft.erased", "b draft.erased"]);
    let again = portal.post(&request("b", OWNER, &content("b"))).await.status(200).json();
    assert_eq!((&again["status"], &again["contractor"]), (&json!("erased"), &Value::Null));
    fsck(scene.server).await;
}

#[tokio::test]
async fn an_unsigned_draft_is_reported_erased_only_when_it_is() {
    let scene = Scene::on(clock::start().await).await;
    let (server, owner) = (&scene.server, &scene.owner);
    let portal = Portal::new(server, "acme", &["create", "read", "erase"]).await;
    let status = async |id: Uuid| {
        portal.send(server.get(format!("/api/v1/drafts/{id}"))).await.status(200).json()["status"]
            .clone()
    };

    // The signature was interrupted, and the erasure waits for a repair.
    let id = portal.prepare("a", OWNER).await;
    let work = Work::under(
        id,
        server,
        owner,
        [&[("brief.txt", b"Write.")], &[("memo.txt", &[b'm'; 5000])]],
    )
    .await
    .unwrap();
    let first = work.statements(server, owner).into_iter().next().unwrap();
    server.register(&first.signed(owner).encode()).await;
    let repair = super::takedown::sets::damage(server, id).await;
    scene.objected_to(&[id.to_string()]).await;
    assert!(portal.reported().await.is_empty());
    assert_eq!(status(id).await, "suspended");
    repair();
    clock::wait(server, clock::DAY);
    assert_eq!(portal.reported().await, ["a draft.erased"]);
    assert_eq!(status(id).await, "erased");
    assert!(!is_stored(server, id, &content("a")).await);
}

#[tokio::test]
async fn operations_finds_every_draft_but_reads_only_what_it_holds() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let visitor = server.person_in("operations", &["legal"], "op@example.org").await;
    let id = Portal::new(server, "acme", &["create"]).await.prepare("a", OWNER).await;
    let found = async |officer: &Member| {
        let search = async || {
            let body = json!({ "search": { "words": "original" } });
            let call = server.post("/api/v1/searches/content?purpose=legal").json(&body);
            let found = call.by(officer).send().await.status(200).json()["other"]["found"].take();
            (found[0]["id"] == json!(id)).then(|| json!([found[0]["title"], found[0]["files"]]))
        };
        server.until("the index", search).await
    };
    let readable = json!(["Memo", ["deliverable/work.txt"]]);
    assert_eq!(found(&scene.first).await, readable);
    assert_eq!(found(&visitor).await, json!([null, []]));
    let reread = || server.post(format!("/api/v1/rereads/{id}")).json(&json!({})).by(&visitor);
    assert_eq!(reread().send().await.status(200).json()["files"], json!([]));
    let placed = hold_in(server, (&visitor, "operations"), (matter_id(), hold_on(&[id])), &[]);
    server.send(&placed, &visitor).await.status(201);
    assert_eq!(found(&visitor).await, readable);
}

#[tokio::test]
async fn an_account_reaches_its_own_drafts_within_its_scopes_until_it_is_revoked() {
    let server = Server::start().await;
    server.invite_person("pilot", &["contractor"], OWNER).await;
    let portal = Portal::new(&server, "acme", &["create"]).await;
    let id = portal.prepare("job", OWNER).await;
    let path = format!("/api/v1/drafts/{id}");
    portal.erase(id).await.status(403);
    portal.send(server.get(&path)).await.status(403);
    let rival = Portal::new(&server, "rival", &["create", "read", "erase"]).await;
    rival.erase(id).await.status(404);
    assert_ne!(rival.prepare("job", OWNER).await, id);

    for (pointer, value, cause) in [
        ("/contractor", "stranger@example.org", "invite them"),
        ("/external_id", " ", "external ID"),
        ("/title", "Two\nlines", "title"),
        ("/return_url", "javascript:alert(1)", "return URL"),
        ("/files/0/path", "../work.txt", "../work.txt"),
        ("/files/0/part", "cover", "part"),
    ] {
        let mut body = request("other", OWNER, b"x");
        body["return_url"] = Value::Null;
        *body.pointer_mut(pointer).unwrap() = json!(value);
        let problem = portal.post(&body).await.refused(MALFORMED);
        assert!(problem["detail"].as_str().unwrap().contains(cause), "{problem}");
    }

    let large = vec![7; 200_000];
    let updated = portal.post(&request("job", OWNER, &large)).await.status(200).json();
    assert_eq!((&updated["id"], &updated["outcome"]), (&json!(id), &json!("updated")));
    assert!(!is_stored(&server, id, &content("job")).await);
    for (body, status) in [(vec![7; 100_000], 400), (vec![8; 200_000], 400), (large.clone(), 204)] {
        portal.send(server.put(file_path(id, &large)).body(body)).await.status(status);
    }
    portal.send(server.put(file_path(id, b"x")).body("x")).await.status(404);

    server.delete(format!("{ACCOUNTS}/acme")).by(&server.admin).send().await.status(204);
    portal.post(&request("job", OWNER, &large)).await.status(401);
    let renewed = Portal::new(&server, "acme", &["read"]).await;
    assert_eq!(renewed.send(server.get(&path)).await.status(200).json()["missing"], json!([]));
    fsck(server).await;
}

#[tokio::test]
async fn readdressing_a_draft_drops_its_files() {
    let server = Server::start().await;
    server.person(&["contractor"], OWNER).await;
    let eve = server.person(&["contractor"], "eve@example.org").await;
    let id = Portal::new(&server, "portal", &["create"]).await.prepare("job", OWNER).await;
    let taken_over = Portal::new(&server, "portal", &["create"]).await;
    let file = content("job");
    let draft = taken_over.post(&request("job", "eve@example.org", &file)).await.status(200).json();
    assert_eq!(draft["missing"], json!([Hash::of(&file).to_hex()]));
    server.get(file_path(id, &file)).by(&eve).send().await.status(404);
    taken_over.send(server.put(file_path(id, &file)).body(file.clone())).await.status(204);
    server.get(file_path(id, &file)).by(&eve).send().await.status(200);
}

#[tokio::test]
async fn a_service_account_has_quotas() {
    let server = Server::start().await;
    server.person(&["contractor"], OWNER).await;
    let portal = Portal::new(&server, "portal", &["create", "erase"]).await;
    server.service.set_quotas(Quotas {
        portal_drafts: Some(2),
        stored_bytes: Some(1 << 20),
        ..Quotas::default()
    });
    let first = portal.prepare("first", OWNER).await;
    let large = vec![7; 2 << 20];
    let id = portal.post(&request("large", OWNER, &large)).await.status(201).json()["id"]
        .as_str()
        .unwrap()
        .parse()
        .unwrap();
    portal.send(server.put(file_path(id, &large))).await.status(413);
    portal.post(&request("third", OWNER, b"more")).await.status(429);
    portal.erase(first).await;
    server.settle().await;
    portal.post(&request("third", OWNER, b"more")).await.status(201);
}

#[tokio::test]
async fn a_program_that_forbids_originals_refuses_drafts_and_their_files() {
    let server = Server::start().await;
    server.invite_person("pilot", &["contractor"], OWNER).await;
    let portal = Portal::new(&server, "acme", &["create"]).await;
    let file = content("early");
    let draft = portal.post(&request("early", OWNER, &file)).await.status(201).json();
    let id: Uuid = draft["id"].as_str().unwrap().parse().unwrap();
    let upload = || server.put(file_path(id, &file)).body(file.clone());

    set_allowed(&server, false).await;
    assert_forbidden(portal.send(upload()).await);
    assert!(!is_stored(&server, id, &file).await);
    for job in ["early", "late"] {
        assert_forbidden(portal.post(&request(job, OWNER, &file)).await);
    }

    set_allowed(&server, true).await;
    portal.send(upload()).await.status(204);
    portal.prepare("late", OWNER).await;
}

#[tokio::test]
async fn a_portal_invites_contractors_and_sends_their_task() {
    let server = &Scene::new().await.server;
    server.person(&["reviewer"], "rosa@example.org").await;
    let portal = Portal::new(server, "acme", &["create", "read", "invite"]).await;
    let other = Portal::new(server, "other", &["create", "read"]).await;
    let invite = |email: &str| {
        server.post("/api/v1/contractors").json(&json!({ "name": "Nia", "email": email }))
    };
    other.send(invite("nia@example.org")).await.status(403);
    portal.send(invite("rosa@example.org")).await.refused(MALFORMED);
    portal.post(&request("job", "rosa@example.org", b"work")).await.refused(MALFORMED);
    assert_eq!(
        portal.send(invite(OWNER)).await.status(200).json(),
        json!({ "status": "enrolled", "link": null })
    );
    let invited = portal.send(invite("nia@example.org")).await.status(201).json();
    assert_eq!(portal.send(invite("NIA@example.org")).await.status(200).json(), invited);

    let mut body = request("job 1", "nia@example.org", b"work");
    (body["prompt"], body["occupation"]) = (json!("Write a memo."), json!("Wizard"));
    portal.post(&body).await.refused(MALFORMED);
    body["occupation"] = json!("13-2011");
    let draft = portal.post(&body).await.status(201).json();
    assert_eq!(draft["missing"], json!([Hash::of(b"work").to_hex()]));
    portal.prepare("job 2", OWNER).await;
    let filtered = || server.get("/api/v1/drafts?external_id=job%201");
    let found = portal.send(filtered()).await.status(200).json();
    assert_eq!((&found["drafts"][0]["id"], &found["drafts"][1]), (&draft["id"], &Value::Null));
    assert_eq!(found["drafts"][0]["missing"], draft["missing"]);
    assert_eq!(other.send(filtered()).await.status(200).json()["drafts"], json!([]));

    let code =
        |invited: &Value| invited["link"].as_str().unwrap().split_once('#').unwrap().1.to_owned();
    let (nia, late) = (Member::new(), Member::new());
    server.enroll(&nia, &code(&invited)).await;
    let prompt = file_path(draft["id"].as_str().unwrap().parse().unwrap(), b"Write a memo.");
    assert_eq!(server.get(prompt).by(&nia).send().await.status(200).body, b"Write a memo."[..]);

    let unused = portal.send(invite("late@example.org")).await.status(201).json();
    server.delete(format!("{ACCOUNTS}/acme")).by(&server.admin).send().await.status(204);
    let enrollment = json!({ "code": code(&unused), "public_key": late.public_base64() });
    server.post("/api/v1/keys").json(&enrollment).by(&late).send().await.status(403);
}

#[tokio::test]
async fn a_keyword_hold_keeps_the_originals_and_the_person_before_the_index_has_the_submission() {
    // This server runs no jobs, so only the destruction itself can bring the index up to date.
    let scene = Scene::on(clock::start().await).await;
    let (server, officer) = (&scene.server, &scene.first);
    let portal = Portal::new(server, "acme", &["create", "read", "erase"]).await;
    let found = HeldByQuery { query: "Quillfeather".parse().unwrap(), submissions: vec![] };
    let id = matter_id();
    server.send(&hold(server, officer, id, HoldScope::Query(found)), officer).await.status(201);
    let matching = async |owner: &Member, draft: Uuid| {
        let request = [("request.txt", &b"Write a memo."[..])];
        let text = format!("What Quillfeather pays for {draft}");
        let deliverable = [("work.txt", text.as_bytes())];
        let work = Work::under(draft, server, owner, [&request, &deliverable]).await.unwrap();
        work.attest(server, owner).await;
    };

    let other = server.person(&["contractor"], "other@example.org").await;
    matching(&other, crate::api::support::new_id()).await;
    let forget = format!("/api/v1/keys/{}/person", other.thumbprint());
    server.delete(&forget).by(officer).send().await.refused(ON_HOLD);

    let (held, free) = (portal.prepare("held", OWNER).await, portal.prepare("free", OWNER).await);
    matching(&scene.owner, held).await;
    signed(server, &scene.owner, free).await;
    let destroyed = async |draft: Uuid, job: &str| {
        for _ in 0..100 {
            server.service.catch_up().await.unwrap();
            if !is_stored(server, draft, &content(job)).await {
                return true;
            }
        }
        false
    };
    assert!(destroyed(free, "free").await);
    let original = format!("{}?purpose=legal", file_path(held, &content("held")));
    assert_eq!(server.get(original).by(officer).send().await.status(200).body, content("held"));
    let custody = format!("/api/v1/drafts/{held}/custody");
    let reads = server.get(&custody).by(officer).send().await.status(200).json();
    assert_eq!((reads.as_array().unwrap().len(), &reads[0]["kind"]), (1, &json!("access")));
    server.get(&custody).by(&scene.owner).send().await.status(404);
    server.send(&hold_release(server, officer, id), officer).await.status(201);
    assert!(destroyed(held, "held").await);
    fsck(scene.server).await;
}
