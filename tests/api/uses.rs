//! What consumers say about releases, who is shown it, and how it is found from both ends.

use serde_json::{Value, json};
use uuid::Uuid;

use crate::api::{
    releases::Scene,
    rotation::rotate,
    support::{Answer, Draft, Member, Refusal, Server, Step, Work, arrived, fsck, purged, used},
};

const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");
const REVOKED: Refusal = (403, "revoked-key", "Key revoked");
const NOT_FOUND: Refusal = (404, "not-found", "Not found");
const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const SCHEMA: Refusal = (422, "payload-schema", "Invalid payload");
const STATED: Refusal = (409, "run-stated", "Run already recorded");

/// Two cleared submissions, released as "1.0".
struct Released {
    scene: Scene,
    admin: Member,
    works: [Work; 2],
    release: Value,
}

impl Released {
    async fn new() -> Self {
        let scene = Scene::new().await;
        let admin = scene.server.person(&["admin"], "eve@example.org").await;
        let works = [scene.cleared().await, scene.cleared().await];
        let release = scene.create(&admin, "1.0", "evaluation").await.status(201).json();
        Self { scene, admin, works, release }
    }

    fn use_of(&self, run: &str, only: &[Uuid]) -> Draft {
        used(&self.scene.server, &self.scene.consumer, &self.release, run, only)
    }

    async fn say(&self, draft: &Draft) -> Answer {
        self.scene.server.send(draft, &self.scene.consumer).await
    }
}

async fn runs(server: &Server, by: &Member, query: &str) -> Vec<String> {
    let listed = server.get(format!("/api/v1/uses{query}")).by(by).send().await.status(200).json();
    names(&listed)
}

fn names(uses: &Value) -> Vec<String> {
    uses.as_array().unwrap().iter().map(|it| it["run"].as_str().unwrap().to_owned()).collect()
}

async fn lineage(server: &Server, by: &Member, id: Uuid) -> Value {
    let path = format!("/api/v1/submissions/{id}/lineage");
    server.get(path).by(by).send().await.status(200).json()
}

#[tokio::test]
async fn runs_are_found_from_the_work_and_the_work_from_runs() {
    let released = Released::new().await;
    let Released { scene, admin, works, release } = &released;
    let server = &scene.server;
    let [first, second] = [works[0].id, works[1].id];
    let whole = released.say(&released.use_of("all of it", &[])).await.status(201).json();
    released.say(&released.use_of("a part & more", &[second])).await.status(201);
    released.say(&arrived(server, &scene.consumer, release, 2)).await.status(201);

    let found = lineage(server, admin, first).await;
    assert_eq!(names(&found["uses"]), ["all of it"]);
    assert_eq!(
        names(&lineage(server, admin, second).await["uses"]),
        ["a part & more", "all of it"]
    );
    let [listed] = &found["releases"].as_array().unwrap()[..] else { panic!("{found}") };
    assert_eq!(
        (&listed["release"]["leaf"], &listed["release"]["version"]),
        (&release["leaf"], &json!("1.0"))
    );
    assert_eq!(listed["arrivals"][0]["key"], scene.consumer.thumbprint().to_string());

    let path = "/api/v1/uses?run=a%20part%20%26%20more";
    let run = server.get(path).by(admin).send().await.status(200).json();
    let asked = |question: Value| server.post("/api/v1/uses").json(&question).by(admin).send();
    let found = asked(json!({ "run": "a part & more" })).await.status(200).json();
    assert_eq!(found, run);
    let older = json!({ "run": "a part & more", "before": run[0]["index"] });
    assert_eq!(asked(older).await.status(200).json(), json!([]));
    asked(json!({})).await.refused(MALFORMED);
    assert_eq!((&run[0]["only"], &run[0]["model"]), (&json!([second]), &json!("Finch 2")));
    assert_eq!(runs(server, admin, "").await, ["a part & more", "all of it"]);
    let before = format!("?before={}", whole["index"].as_u64().unwrap() + 1);
    assert_eq!(runs(server, admin, &before).await, ["all of it"]);
    assert_eq!(runs(server, admin, "?run=another").await, [""; 0]);
    let path = format!("/api/v1/submissions/{second}/lineage{before}");
    let older = server.get(path).by(admin).send().await.status(200).json();
    assert_eq!(names(&older["uses"]), ["all of it"], "{older}");

    // What was said is sealed: the database alone names neither run nor model.
    let ledger = server.service.ledger();
    let (_, stored) = ledger
        .payload(attestry_proof::size::LeafIndex(whole["index"].as_u64().unwrap()))
        .await
        .unwrap()
        .unwrap();
    assert!(format!("{stored:?}").contains("Sealed"), "{stored:?}");
    fsck(released.scene.server).await;
}

#[tokio::test]
async fn consumers_see_their_own_and_officers_see_all() {
    let released = Released::new().await;
    let Released { scene, works, release, .. } = &released;
    let server = &scene.server;
    let rival = server.person(&["consumer"], "rival@example.org").await;
    released.say(&released.use_of("1", &[])).await.status(201);
    // What one consumer calls a run is no matter of another's.
    server.send(&used(server, &rival, release, "1", &[]), &rival).await.status(201);
    server.send(&used(server, &rival, release, "2", &[]), &rival).await.status(201);
    server.send(&arrived(server, &rival, release, 2), &rival).await.status(201);
    for role in ["legal", "admin", "auditor"] {
        let officer = server.person(&[role], &format!("{role}@example.org")).await;
        assert_eq!(runs(server, &officer, "").await, ["2", "1", "1"], "{role}");
        assert_eq!(runs(server, &officer, "?run=1").await.len(), 2, "{role}");
    }
    assert_eq!(runs(server, &scene.consumer, "").await, ["1"]);
    assert_eq!(runs(server, &scene.consumer, "?run=2").await, [""; 0]);
    let own = lineage(server, &scene.consumer, works[0].id).await;
    assert_eq!(names(&own["uses"]), ["1"]);
    assert_eq!(own["releases"][0]["arrivals"], json!([]), "{own}");
    for nobody in [&scene.owner, &scene.reviewer] {
        server.get("/api/v1/uses").by(nobody).send().await.refused(FORBIDDEN);
        let path = format!("/api/v1/submissions/{}/lineage", works[0].id);
        server.get(path).by(nobody).send().await.refused(NOT_FOUND);
    }
    let waiting = Work::attested(server, &scene.owner).await;
    let path = format!("/api/v1/submissions/{}/lineage", waiting.id);
    server.get(path).by(&scene.consumer).send().await.refused(NOT_FOUND);

    // A new key has what the old one said, and cannot say it anew.
    let next = rotate(server, &rival).await;
    assert_eq!(runs(server, &next, "").await, ["2", "1"]);
    server.send(&used(server, &next, release, "2", &[works[0].id]), &next).await.refused(STATED);
    fsck(released.scene.server).await;
}

#[tokio::test]
async fn only_consumers_of_the_program_speak_about_its_releases() {
    let released = Released::new().await;
    let Released { scene, admin, works, release } = &released;
    let server = &scene.server;
    server.open_program("other").await;
    let stranger = server.member_of("other", &["consumer"]).await;
    let ended = server.person(&["consumer"], "ended@example.org").await;
    server.revoke(&ended, &ended, "left-program").await.status(201);
    let size = server.size();
    for (by, refusal) in
        [(&stranger, FORBIDDEN), (admin, FORBIDDEN), (&scene.owner, FORBIDDEN), (&ended, REVOKED)]
    {
        server.send(&used(server, by, release, "1", &[]), by).await.refused(refusal);
        server.send(&arrived(server, by, release, 2), by).await.refused(refusal);
        server.send(&purged(server, by, release, works[0].id), by).await.refused(refusal);
    }
    // One that is no release, and one that another statement made.
    let mut unknown = release.clone();
    unknown["id"] = json!(crate::api::takedown::matter_id());
    released.say(&used(server, &scene.consumer, &unknown, "1", &[])).await.refused(NOT_FOUND);
    let mut other = release.clone();
    other["leaf"] = json!("0".repeat(64));
    released.say(&used(server, &scene.consumer, &other, "1", &[])).await.refused(MALFORMED);
    // What the release does not have cannot have been used, arrived or removed.
    let elsewhere = crate::api::support::new_id();
    released.say(&released.use_of("1", &[works[0].id, elsewhere])).await.refused(MALFORMED);
    released.say(&arrived(server, &scene.consumer, release, 3)).await.refused(MALFORMED);
    let removed = purged(server, &scene.consumer, release, elsewhere);
    released.say(&removed).await.refused(MALFORMED);
    let draft = purged(server, &scene.consumer, release, works[0].id);
    let case = draft.clone().edit("\"case\":null", &format!("\"case\":\"{elsewhere}\""));
    released.say(&case).await.refused(NOT_FOUND);
    assert_eq!(server.size(), size, "nothing of it was logged");
    released.say(&draft).await.status(201);
}

#[tokio::test]
async fn names_hold_nothing_that_steers_a_terminal() {
    let released = Released::new().await;
    for (from, to) in [
        ("\"run\":\"1\"", r#""run":"1\u001b[2J""#),
        ("\"run\":\"1\"", r#""run":"1\n2""#),
        ("\"model\":\"Finch 2\"", r#""model":"Finch\u202e 2""#),
        ("\"model\":\"Finch 2\"", "\"model\":\"\""),
        ("\"kind\":\"evaluation\"", "\"kind\":\"resale\""),
    ] {
        released.say(&released.use_of("1", &[]).edit(from, to)).await.refused(SCHEMA);
    }
    released.say(&released.use_of("1", &[])).await.status(201);
}

#[tokio::test]
async fn a_run_is_stated_once_for_each_release() {
    let released = Released::new().await;
    let Released { scene, admin, works, .. } = &released;
    let server = &scene.server;
    let draft = released.use_of("1", &[]);
    let first = released.say(&draft).await.status(201).json();
    // The same bytes again are the same statement.
    let again = released.say(&draft).await.status(201).json();
    assert_eq!((&again["index"], &again["appended"]), (&first["index"], &json!(false)));
    released.say(&released.use_of("1", &[])).await.refused(STATED);
    released.say(&released.use_of("1", &[works[0].id])).await.refused(STATED);

    // With another release too, if it is the same run.
    let second = scene.create(admin, "2.0", "evaluation").await.status(201).json();
    let with_second = used(server, &scene.consumer, &second, "1", &[]);
    let other_model = with_second.clone().edit("Finch 2", "Finch 3");
    released.say(&other_model).await.refused(STATED);
    released.say(&with_second).await.status(201);
    assert_eq!(runs(server, &scene.consumer, "?run=1").await.len(), 2);

    // Of two at once one is accepted.
    let [one, other] = [released.use_of("2", &[]), released.use_of("2", &[works[0].id])];
    let (one, other) = tokio::join!(released.say(&one), released.say(&other));
    let mut found = [one.status.as_u16(), other.status.as_u16()];
    found.sort_unstable();
    assert_eq!(found, [201, 409]);
    fsck(released.scene.server).await;
}

#[tokio::test]
async fn a_case_shows_every_run_that_touched_what_it_concerns() {
    let released = Released::new().await;
    let Released { scene, works, .. } = &released;
    let server = &scene.server;
    let officer = server.person(&["legal"], "law@example.org").await;
    released.say(&released.use_of("whole", &[])).await.status(201);
    released.say(&released.use_of("first", &[works[0].id])).await.status(201);
    released.say(&released.use_of("second", &[works[1].id])).await.status(201);
    let received = json!({ "ground": "gdpr-erasure", "received": "A letter." });
    let opened = server.post("/api/v1/cases").json(&received).by(&officer).send().await;
    let case: Uuid = opened.status(201).json()["case"].as_str().unwrap().parse().unwrap();
    server.service.follow_cases().await.unwrap();
    assert_eq!(server.case(&officer, case).await["uses"], json!([]));
    let list = server.case_list(&officer, case, &[works[0].id.to_string()]).await;
    let step = Step::new("triaged", "content-identified").concerns(list);
    server.step(&officer, case, &step).await;
    let shown = server.case(&officer, case).await;
    assert_eq!(names(&shown["uses"]), ["first", "whole"]);
    // The case itself shows the newest; the rest follows by pages, for whoever handles it.
    let of_case = format!("?case={case}");
    assert_eq!(runs(server, &officer, &of_case).await, ["first", "whole"]);
    let older = format!("{of_case}&before={}", shown["uses"][0]["index"]);
    assert_eq!(runs(server, &officer, &older).await, ["whole"]);
    let path = format!("/api/v1/uses{of_case}");
    server.get(&path).by(&scene.consumer).send().await.refused(NOT_FOUND);
    server.get(format!("{path}&run=1")).by(&officer).send().await.refused(MALFORMED);
}
