//! Releases: only what is cleared gets in, only those who may take it along, and that is logged.

mod disclosure;
mod recalls;

use std::{collections::BTreeMap, io::Read as _, sync::Arc};

use attestry_proof::{
    cose::SignedStatement,
    payload::{
        Payload,
        access::{AccessAct, AccessObject, AccessPurpose, SessionMethod},
        hold::HoldScope,
        withdrawal::{Purpose, Scope},
    },
    release::{Member as Listed, MemberList, MemberOpenings},
    size::LeafIndex,
};
use futures_util::StreamExt as _;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::api::{
    support::{
        Answer, Draft, Member, Refusal, Server, Work, fsck, hold, hold_on, hold_release, review,
        withdrawal,
    },
    takedown::{self, holds::matter_id},
};

const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");
const NOTHING: Refusal = (409, "nothing-to-release", "Nothing to release");
const TAKEN: Refusal = (409, "version-taken", "Version already exists");
const NOT_FOUND: Refusal = (404, "not-found", "Not found");
const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const RELEASES: &str = "/api/v1/programs/pilot/releases";

pub struct Scene {
    pub server: Server,
    pub owner: Member,
    pub reviewer: Member,
    pub consumer: Member,
}

impl Scene {
    pub async fn new() -> Self {
        Self::on(Server::start().await).await
    }

    pub async fn on(server: Server) -> Self {
        let owner = server.person(&["contractor"], "ada@example.org").await;
        let reviewer = server.person(&["reviewer"], "bob@example.org").await;
        let consumer = server.person(&["consumer"], "lab@example.org").await;
        // The first administrator is one of operations; programs have their own.
        Self { server, owner, reviewer, consumer }
    }

    pub async fn cleared(&self) -> Work {
        let work = Work::attested(&self.server, &self.owner).await;
        let leaves = work.leaves(&self.server, &self.owner).await;
        let draft = review(&self.server, &self.reviewer, work.id, &leaves, true);
        self.server.send(&draft, &self.reviewer).await.status(201);
        work
    }

    pub async fn withdraw(&self, work: &Work, scope: Scope) {
        let policies = self.server.service.policies();
        let payload = withdrawal(policies.clauses(), work.id, scope).to_bytes();
        let draft = Draft::new(&self.owner, work.id, payload, self.server.now());
        self.server.send(&draft, &self.owner).await.status(201);
    }

    pub async fn create(&self, by: &Member, version: &str, purpose: &str) -> Answer {
        let body = json!({ "version": version, "purpose": purpose });
        self.server.post(RELEASES).json(&body).by(by).send().await
    }

    async fn members(&self, version: &str) -> Vec<Uuid> {
        let path = format!("{RELEASES}/{version}/members");
        let lines = self.server.get(path).by(&self.consumer).send().await.status(200).body;
        let lines = lines.split_inclusive(|byte| *byte == b'\n');
        lines.map(|line| Listed::parse_line(line).unwrap().submission).collect()
    }

    pub async fn content(&self, version: &str, after: Option<Uuid>) -> BTreeMap<String, Vec<u8>> {
        let after = after.map(|after| format!("?after={after}")).unwrap_or_default();
        let path = format!("{RELEASES}/{version}/content{after}");
        let archive = self.server.get(path).by(&self.consumer).send().await.status(200).body;
        files_of(&archive)
    }
}

/// What a tar archive has, by name.
pub fn files_of(archive: &[u8]) -> BTreeMap<String, Vec<u8>> {
    let mut archive = tar::Archive::new(archive);
    let entries = archive.entries().unwrap().map(|entry| {
        let mut entry = entry.unwrap();
        let (name, mut bytes) = (entry.path().unwrap().display().to_string(), Vec::new());
        entry.read_to_end(&mut bytes).unwrap();
        (name, bytes)
    });
    entries.collect()
}

fn sorted(mut ids: Vec<Uuid>) -> Vec<Uuid> {
    ids.sort();
    ids
}

#[tokio::test]
async fn a_release_lists_what_is_cleared_and_is_made_once() {
    let scene = Scene::new().await;
    let admin = scene.server.person(&["admin"], "eve@example.org").await;
    scene.create(&admin, "1.0", "evaluation").await.refused(NOTHING);
    let (first, second) = (scene.cleared().await, scene.cleared().await);
    let waiting = Work::attested(&scene.server, &scene.owner).await;
    let made = scene.create(&admin, "1.0", "evaluation").await.status(201).json();
    let ids = sorted(vec![first.id, second.id]);
    assert_eq!(scene.members("1.0").await, ids, "and not {}", waiting.id);
    let again = scene.create(&admin, "1.0", "evaluation").await.status(200).json();
    assert_eq!(again, made);
    scene.create(&admin, "1.0", "training").await.refused(TAKEN);
    scene.create(&admin, "1.1", "resale").await.refused(MALFORMED);
    scene.create(&admin, "A b", "training").await.refused(MALFORMED);

    // What was said is what is shown, in the log for everybody.
    let index = made["index"].as_u64().unwrap();
    let entry = scene.server.service.entry(LeafIndex(index)).await.unwrap();
    let statement = SignedStatement::parse_entry(&entry.entry).unwrap();
    let path = format!("/api/v1/payloads/{}", statement.payload_digest());
    let payload = scene.server.get(path).send().await.status(200).body;
    let Payload::Release(said) = Payload::parse(&payload, false).unwrap() else { panic!() };
    assert_eq!((said.body().count, said.body().previous), (2, None));
    assert!(said.body().judged_at <= index);

    let next = scene.create(&admin, "1.1", "evaluation").await.status(201).json();
    assert_eq!(next["previous"], made["leaf"]);
    let other = scene.create(&admin, "1.2", "training").await.status(201).json();
    assert_eq!(other["previous"], Value::Null, "another purpose is another line of releases");
    let listed = scene.server.get(RELEASES).by(&scene.consumer).send().await.status(200).json();
    assert_eq!(listed, json!([other, next, made]));
    fsck(scene.server).await;
}

/// A hold on a release covers its members and nothing else, and ends like any other.
#[tokio::test]
async fn members_of_a_release_are_held_together() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let legal = server.person(&["legal"], "law@example.org").await;
    let (first, second) = (scene.cleared().await, scene.cleared().await);
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    let later = scene.cleared().await;

    let id = matter_id();
    let placed = hold(server, &legal, id, HoldScope::Release("1.0".parse().unwrap()));
    server.send(&placed, &legal).await.status(201);
    for (work, is_held) in [(&first, true), (&second, true), (&later, false)] {
        let record = server.service.ledger().submission(work.id).await.unwrap().unwrap();
        assert_eq!(record.held, is_held, "nobody destroys what is held");
    }
    server.settle().await;
    let (members, others) = (sorted(vec![first.id, second.id]), vec![later.id]);
    scene.create(&admin, "1.1", "evaluation").await.status(201);
    assert_eq!(scene.members("1.1").await, others, "what is held is not cleared");

    server.send(&hold_release(server, &legal, id), &legal).await.status(201);
    server.settle().await;
    scene.create(&admin, "1.2", "evaluation").await.status(201);
    assert_eq!(scene.members("1.2").await, sorted([members, others].concat()));
    fsck(scene.server).await;
}

#[tokio::test]
async fn what_is_withdrawn_held_or_disputed_stays_out() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let legal = server.person(&["legal"], "law@example.org").await;
    let [kept, withdrawn, partly, held] = [
        scene.cleared().await,
        scene.cleared().await,
        scene.cleared().await,
        scene.cleared().await,
    ];
    scene.withdraw(&withdrawn, Scope::Everything).await;
    let purposes = vec![Purpose::Evaluation];
    scene.withdraw(&partly, Scope::Purposes(purposes)).await;
    let id = matter_id();
    server.send(&hold(server, &legal, id, hold_on(&[held.id])), &legal).await.status(201);
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    assert_eq!(scene.members("1.0").await, [kept.id]);
    scene.create(&admin, "1.0-training", "training").await.status(201);
    assert_eq!(scene.members("1.0-training").await, sorted(vec![kept.id, partly.id]));

    // Once nothing is in the way, it is decided again, and in the next one.
    server.send(&hold_release(server, &legal, id), &legal).await.status(201);
    server.settle().await;
    scene.create(&admin, "1.1", "evaluation").await.status(201);
    assert_eq!(scene.members("1.1").await, sorted(vec![kept.id, held.id]));
    let everything = hold(server, &legal, matter_id(), HoldScope::Program);
    server.send(&everything, &legal).await.status(201);
    scene.create(&admin, "1.2", "evaluation").await.refused(NOTHING);
}

#[tokio::test]
async fn roles_of_the_program_decide_who_makes_sees_and_takes_releases() {
    let scene = Scene::new().await;
    let server = &scene.server;
    let admin = server.person(&["admin"], "eve@example.org").await;
    scene.cleared().await;
    scene.create(&scene.consumer, "1.0", "evaluation").await.refused(FORBIDDEN);
    scene.create(&scene.reviewer, "1.0", "evaluation").await.refused(FORBIDDEN);
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    server.open_program("other").await;
    let stranger = server.member_of("other", &["consumer", "admin"]).await;
    for path in ["", "/1.0", "/1.0/members", "/1.0/content"] {
        for nobody in [&stranger, &scene.owner] {
            server.get(format!("{RELEASES}{path}")).by(nobody).send().await.refused(FORBIDDEN);
        }
        server.get(format!("{RELEASES}{path}")).send().await.status(401);
    }
    server.get(format!("{RELEASES}/1.0")).by(&admin).send().await.status(200);
    server.get(format!("{RELEASES}/1.0/content")).by(&admin).send().await.refused(FORBIDDEN);
    server.get(format!("{RELEASES}/2.0")).by(&scene.consumer).send().await.refused(NOT_FOUND);
}

#[tokio::test]
async fn a_download_is_logged_and_has_files_and_what_proves_them() {
    let scene = Scene::new().await;
    let admin = scene.server.person(&["admin"], "eve@example.org").await;
    let works = [scene.cleared().await, scene.cleared().await, scene.cleared().await];
    let made = scene.create(&admin, "1.0", "evaluation").await.status(201).json();
    let before = scene.server.size().0;
    let content = scene.content("1.0", None).await;
    let log = scene.server.service.ledger();
    let (id, index) = (made["id"].as_str().unwrap(), made["index"].as_u64().unwrap());
    let id: Uuid = id.parse().unwrap();
    let (bytes, _) = scene.server.service.payload_of(id, LeafIndex(before)).await.unwrap().unwrap();
    let Payload::Access(said) = Payload::parse(&bytes, true).unwrap() else { panic!() };
    let said = said.body();
    assert_eq!((said.subject.0, said.by.0), (id, scene.consumer.thumbprint()));
    let what = (said.act, said.object, said.purpose);
    assert_eq!(what, (AccessAct::Download, AccessObject::Release(index), AccessPurpose::Use));
    assert_eq!(log.head().await.unwrap().unwrap().size.0, before + 1, "one for all members");

    let mut list = MemberList::default();
    for member in scene.members("1.0").await {
        let openings = MemberOpenings::parse_line(&content[&format!("openings/{member}")]).unwrap();
        let work = works.iter().find(|work| work.id == member).unwrap();
        assert_eq!(openings.deliverable.files()[0].sha256, work.file());
        let path = format!("submissions/{member}/deliverable/work.txt");
        assert_eq!(attestry_proof::hash::Hash::of(&content[&path]), work.file());
        assert!(!content[&format!("attestations/{member}")].is_empty());
        list.push_line(line_of(&scene, member).await.as_bytes()).unwrap();
    }
    assert_eq!(list.commitment().unwrap().to_hex(), made["commitment"].as_str().unwrap());

    // From the second on, and without the third once it is withdrawn: a published word says why.
    let ids = scene.members("1.0").await;
    let third = works.iter().find(|work| work.id == ids[2]).unwrap();
    scene.withdraw(third, Scope::Everything).await;
    let rest = scene.content("1.0", Some(ids[0])).await;
    let has = |id: Uuid| rest.keys().any(|name| name.contains(&id.to_string()));
    assert_eq!(ids.iter().map(|id| has(*id)).collect::<Vec<_>>(), [false, true, false]);
    assert!(rest.keys().any(|name| name.ends_with("-status.cose")), "{:?}", rest.keys());
    assert!(!content.keys().any(|name| name.ends_with("-status.cose")));
    fsck(scene.server).await;
}

/// What is erased cannot be sent, and nobody else's work waits for it.
#[tokio::test]
async fn a_member_with_an_erased_file_is_left_out_and_the_others_come() {
    let scene = Scene::new().await;
    let admin = scene.server.person(&["admin"], "eve@example.org").await;
    let [kept, partly] = [scene.cleared().await, scene.cleared().await];
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    let Scene { server, owner, reviewer, consumer } = scene;
    let first = server.person(&["legal"], "first@example.org").await;
    let second = server.person(&["legal"], "second@example.org").await;
    let officers = takedown::Scene { server, owner, first, second };
    let case = officers.objected_to(&[format!("{} {}", partly.id, partly.file())]).await;
    // Nobody took it along, so nobody has to be told.
    officers.reaches(case, "closed").await;
    let takedown::Scene { server, owner, .. } = officers;
    let scene = Scene { server, owner, reviewer, consumer };
    scene.server.settle().await;

    let content = scene.content("1.0", None).await;
    let has = |id: Uuid| content.keys().any(|name| name.contains(&id.to_string()));
    assert_eq!((has(kept.id), has(partly.id)), (true, false), "{:?}", content.keys());
    assert!(content.keys().any(|name| name.ends_with("-status.cose")), "{:?}", content.keys());
    scene.create(&admin, "1.1", "evaluation").await.status(201);
    assert_eq!(scene.members("1.1").await, [kept.id]);
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_download_ends_when_the_key_does() {
    let scene = Scene::new().await;
    let admin = scene.server.person(&["admin"], "eve@example.org").await;
    scene.cleared().await;
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    let (service, consumer) = (&scene.server.service, &scene.consumer);
    let key = service.key(consumer.thumbprint()).await.unwrap();
    let begun = async || {
        let release = ("pilot", "1.0");
        service.download_release(&key, release, None, SessionMethod::Token).await.unwrap()
    };
    let (first, second) = (begun().await, begun().await);
    let whole: Vec<_> = Arc::clone(service).send_release(first).collect().await;
    assert!(whole.iter().all(Result::is_ok));
    let path = format!("/api/v1/keys/{}/revocation", consumer.thumbprint());
    let lost = json!({ "reason": "lost" });
    scene.server.post(path).json(&lost).by(consumer).send().await.status(201);
    let cut: Vec<_> = Arc::clone(service).send_release(second).collect().await;
    assert!(cut.last().unwrap().is_err());
    // A pipeline hides the failure of curl, so tar must fail too.
    let folder = tempfile::tempdir().unwrap();
    let received: Vec<_> = cut.into_iter().flatten().collect();
    std::fs::write(folder.path().join("cut.tar"), received.concat()).unwrap();
    let mut tar = std::process::Command::new("tar");
    assert!(!tar.args(["-xf", "cut.tar"]).current_dir(&folder).output().unwrap().status.success());
    assert!(folder.path().join("checkpoint").exists());
}

#[tokio::test]
async fn a_download_for_plain_tools_verifies_if_a_member_is_held_meanwhile() {
    let scene = Scene::new().await;
    let (server, service) = (&scene.server, &scene.server.service);
    let admin = server.person(&["admin"], "eve@example.org").await;
    let officer = server.person(&["legal"], "lena@example.org").await;
    let [kept, held] = [scene.cleared().await.id, scene.cleared().await.id];
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    let key = service.key(scene.consumer.thumbprint()).await.unwrap();
    let download = service.download_release(&key, ("pilot", "1.0"), None, SessionMethod::Token);
    let download = download.await.unwrap().for_plain_tools();
    server.send(&hold(server, &officer, matter_id(), hold_on(&[held])), &officer).await.status(201);
    let pieces: Vec<_> =
        Arc::clone(service).send_release(download).map(Result::unwrap).collect().await;

    let folder = tempfile::tempdir().unwrap();
    let (release, trust) = (folder.path().join("release"), folder.path().join("log.policy"));
    tar::Archive::new(&pieces.concat()[..]).unpack(&release).unwrap();
    for (parts, list) in [("openings", "openings.jsonl"), ("attestations", "attestations.cose")] {
        std::fs::rename(release.join(parts).join(kept.to_string()), release.join(list)).unwrap();
        std::fs::remove_dir(release.join(parts)).unwrap();
    }
    std::fs::write(&trust, format!("log {}\nquorum none\n", service.log().verifier_key())).unwrap();
    let report =
        attestry_verify::run(&attestry_verify::Arguments::of(vec![release], trust)).unwrap();
    let text = report.to_text(false);
    assert!(report.verified && text.contains("1 read, 1 no longer cleared and left out"), "{text}");
}

#[tokio::test]
async fn a_download_for_plain_tools_ends_with_the_status_of_a_member_that_was_already_sent() {
    let scene = Scene::new().await;
    let (server, service) = (&scene.server, &scene.server.service);
    let admin = server.person(&["admin"], "eve@example.org").await;
    let officer = server.person(&["legal"], "lena@example.org").await;
    let sent = scene.cleared().await.id;
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    let key = service.key(scene.consumer.thumbprint()).await.unwrap();
    let download =
        service.download_release(&key, ("pilot", "1.0"), Some(sent), SessionMethod::Token);
    let download = download.await.unwrap().for_plain_tools();
    server.send(&hold(server, &officer, matter_id(), hold_on(&[sent])), &officer).await.status(201);
    let pieces: Vec<_> =
        Arc::clone(service).send_release(download).map(Result::unwrap).collect().await;
    let archive = pieces.concat();
    let mut archive = tar::Archive::new(&archive[..]);
    let names: Vec<_> = archive
        .entries()
        .unwrap()
        .map(|it| it.unwrap().path().unwrap().display().to_string())
        .collect();
    assert!(names.last().unwrap().ends_with("-status.cose"), "{names:?}");
}

async fn line_of(scene: &Scene, member: Uuid) -> String {
    let path = format!("{RELEASES}/1.0/members");
    let lines = scene.server.get(path).by(&scene.consumer).send().await.status(200).body;
    let lines = String::from_utf8(lines).unwrap();
    let line = lines.split_inclusive('\n').find(|line| line.contains(&member.to_string()));
    line.unwrap().to_owned()
}

/// Withdrawals race with a release: whoever is in it was cleared when it was logged.
#[tokio::test(flavor = "multi_thread")]
async fn nothing_withdrawn_in_between_gets_in() {
    let scene = Scene::new().await;
    let admin = scene.server.person(&["admin"], "eve@example.org").await;
    let mut works = Vec::new();
    for _ in 0..6 {
        works.push(scene.cleared().await);
    }
    let withdrawing = async {
        for work in &works[1..] {
            scene.withdraw(work, Scope::Everything).await;
        }
    };
    let releasing = async {
        let mut made = Vec::new();
        for version in ["1", "2", "3", "4"] {
            // The service gives up on members that keep changing, and the caller then asks again.
            let mut answer = scene.create(&admin, version, "evaluation").await;
            if answer.status.as_u16() == 409 {
                answer = scene.create(&admin, version, "evaluation").await;
            }
            made.push(answer.status(201).json());
        }
        made
    };
    let ((), made) = tokio::join!(withdrawing, releasing);
    for release in made {
        let index = release["index"].as_u64().unwrap();
        for member in scene.members(release["version"].as_str().unwrap()).await {
            let work = works.iter().find(|work| work.id == member).unwrap();
            let custody = work.custody(&scene.server, &scene.owner).await;
            let withdrawn = custody.iter().find(|event| event["kind"] == "withdrawal");
            let withdrawn = withdrawn.map(|event| event["index"].as_u64().unwrap());
            assert!(withdrawn.is_none_or(|at| at > index), "{member}: {withdrawn:?}, {index}");
        }
    }
    fsck(scene.server).await;
}
