//! Links to releases: good without credentials, for a short time, and for no more than their maker may.

use std::collections::BTreeMap;

use attestry_proof::{
    hash::Hash,
    payload::{
        Payload,
        access::{AccessAct, SessionMethod},
        withdrawal::Scope,
    },
    size::LeafIndex,
};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::api::{
    clock::{self, wait},
    releases::{Scene, files_of},
    support::{Answer, Member, Refusal, Server, Work, accepts, fsck},
};

const FORBIDDEN: Refusal = (403, "forbidden", "Not allowed");
const REVOKED: Refusal = (403, "revoked-key", "Key revoked");
const NOT_ACCEPTED: Refusal = (403, "agreement-not-accepted", "Agreement not accepted");
const NOT_FOUND: Refusal = (404, "not-found", "Not found");
const ENDED: Refusal = (410, "link-expired", "Link expired");
const TOO_MANY: Refusal = (429, "too-many-requests", "Too many requests");
const MALFORMED: Refusal = (400, "malformed-request", "Malformed request");
const LINKS: &str = "/api/v1/programs/pilot/releases/1.0/links";

async fn make(server: &Server, by: &Member, body: Value) -> Answer {
    server.post(LINKS).json(&body).by(by).send().await
}

/// The path of a link that is good for an hour.
async fn link(server: &Server, by: &Member) -> String {
    let made = make(server, by, json!({})).await.status(201).json();
    made["link"].as_str().unwrap().strip_prefix(&server.url).unwrap().to_owned()
}

/// Two members that are released, and an administrator.
async fn released(server: Server) -> (Scene, Member, [Work; 2]) {
    let scene = Scene::on(server).await;
    let admin = scene.server.person(&["admin"], "eve@example.org").await;
    let works = [scene.cleared().await, scene.cleared().await];
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    (scene, admin, works)
}

async fn taken(server: &Server, path: &str) -> BTreeMap<String, Vec<u8>> {
    files_of(&server.get(path).send().await.status(200).body)
}

#[tokio::test]
async fn a_repair_gets_only_the_usable_members_that_it_names() {
    let (scene, _, works) = released(Server::start().await).await;
    let (server, ids) = (&scene.server, works.each_ref().map(|work| work.id));
    let repair = format!("{}?after={}&again=", link(server, &scene.consumer).await, Uuid::max());
    let sent = async |again: String| {
        let files = taken(server, &format!("{repair}{again}")).await;
        ids.map(|id| files.keys().any(|name| name.starts_with(&format!("submissions/{id}"))))
    };
    assert_eq!(sent(format!("{},{}", ids[1], Uuid::nil())).await, [false, true]);
    scene.withdraw(&works[1], attestry_proof::payload::withdrawal::Scope::Everything).await;
    assert_eq!(sent(format!("{},{}", ids[1], ids[0])).await, [true, false]);
    for again in ["1".to_owned(), vec![ids[0].to_string(); 151].join(",")] {
        server.get(format!("{repair}{again}")).send().await.refused(MALFORMED);
    }
}

#[tokio::test]
async fn whoever_has_a_link_takes_the_release_along_and_that_is_logged() {
    let (scene, _, works) = released(Server::start().await).await;
    let (server, consumer) = (&scene.server, &scene.consumer);
    let path = link(server, consumer).await;
    let at = server.size().0;
    let all = taken(server, &path).await;
    // All that is needed to verify it: with a key the list comes by a route of its own.
    let members = format!("{}/members", LINKS.strip_suffix("/links").unwrap());
    let members = server.get(members).by(consumer).send().await.status(200).body;
    assert_eq!(all["members.jsonl"], members);
    let mut rest = all.clone();
    rest.remove("members.jsonl");
    // Under a name of its own too, so that the next one does not take its place.
    let kept = format!("statements/{}.checkpoint", Hash::of(&all["checkpoint"]));
    assert_eq!(rest.remove(&kept).as_ref(), Some(&all["checkpoint"]));
    let by_key = scene.content("1.0", None).await;
    assert!(rest.keys().eq(by_key.keys()), "{:?}\n{:?}", rest.keys(), by_key.keys());
    let id = server.get("/api/v1/programs/pilot/releases/1.0").by(consumer).send().await;
    let id: Uuid = id.status(200).json()["id"].as_str().unwrap().parse().unwrap();
    let (said, _) = server.service.payload_of(id, LeafIndex(at)).await.unwrap().unwrap();
    let Payload::Access(said) = Payload::parse(&said, true).unwrap() else { panic!() };
    let said = said.body();
    assert_eq!((said.by.0, said.act), (consumer.thumbprint(), AccessAct::Download));
    assert_eq!(said.session, SessionMethod::Link);

    // Where it broke off it goes on; an empty position is the beginning, as scripts send it.
    let mut ids = works.map(|work| work.id);
    ids.sort();
    let later = taken(server, &format!("{path}?after={}", ids[0])).await;
    let has = |id: Uuid| later.contains_key(&format!("openings/{id}"));
    assert_eq!((has(ids[0]), has(ids[1])), (false, true));
    assert!(!later.contains_key("members.jsonl"), "it is there already");
    // Within a member, too: files that are there stay away, and the next one begins where it broke off.
    let side = format!("submissions/{}/request/", ids[1]);
    let file = later.keys().find(|name| name.starts_with(&side)).unwrap();
    let within = async |member: Uuid, there: &str| {
        let query = format!("after={}&within={member}&{there}", ids[0]);
        taken(server, &format!("{path}?{query}")).await.remove(file)
    };
    assert_eq!(within(ids[1], "bytes=2").await.as_deref(), Some(&later[file][2..]));
    assert_eq!(within(ids[1], "files=1").await, None);
    assert_eq!(within(ids[0], "files=1&bytes=2").await.as_ref(), Some(&later[file]));
    assert_eq!(taken(server, &format!("{path}?after=")).await.len(), all.len());
    server.get(format!("{path}?after=1")).send().await.refused(MALFORMED);
    let answer = server.get(path.as_str()).header("range", "bytes=100-").send().await.status(200);
    assert_eq!(answer.header("accept-ranges"), "none");

    for nobody in [&scene.owner, &scene.reviewer] {
        make(server, nobody, json!({})).await.refused(FORBIDDEN);
    }
    for seconds in [0, 59, 86_401] {
        make(server, consumer, json!({ "seconds": seconds })).await.refused(MALFORMED);
    }
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_link_that_was_changed_is_none() {
    let (scene, ..) = released(Server::start().await).await;
    let server = &scene.server;
    let path = link(server, &scene.consumer).await;
    let (folder, secret) = path.rsplit_once('/').unwrap();
    // Release, key, time and fingerprint.
    for at in [0, 30, 72, 80, 117] {
        let mut changed = secret.as_bytes().to_vec();
        changed[at] = if changed[at] == b'A' { b'Q' } else { b'A' };
        let changed = String::from_utf8(changed).unwrap();
        server.get(format!("{folder}/{changed}")).send().await.refused(NOT_FOUND);
    }
    for other in [&secret[1..], &format!("{secret}A"), "x"] {
        server.get(format!("{folder}/{other}")).send().await.refused(NOT_FOUND);
    }
    server.get(path).send().await.status(200);
}

#[tokio::test]
async fn a_link_is_worth_what_its_maker_may_when_it_is_used() {
    let (scene, admin, works) = released(clock::start().await).await;
    let (server, consumer) = (&scene.server, &scene.consumer);
    let (path, short) = (link(server, consumer).await, json!({ "seconds": 60 }));
    let short = make(server, consumer, short).await.status(201).json();
    let short = short["link"].as_str().unwrap().strip_prefix(&server.url).unwrap().to_owned();
    server.get(short.as_str()).send().await.status(200);
    wait(server, 61);
    server.get(short).send().await.refused(ENDED);

    // What was withdrawn since is not handed over.
    scene.withdraw(&works[0], Scope::Everything).await;
    let left = taken(server, &path).await;
    let has = |work: &Work| left.contains_key(&format!("openings/{}", work.id));
    assert_eq!((has(&works[0]), has(&works[1])), (false, true));
    // Neither is anything before a new agreement is accepted.
    let agreement = "/api/v1/programs/pilot/agreement";
    let text = json!({ "text": "Use it well." });
    server.put(agreement).json(&text).by(&admin).send().await.status(200);
    server.get(path.as_str()).send().await.refused(NOT_ACCEPTED);
    make(server, consumer, json!({})).await.refused(NOT_ACCEPTED);
    let shown = server.get(agreement).by(consumer).send().await.status(200).json();
    server.send(&accepts(server, consumer, &shown), consumer).await.status(201);
    server.get(path.as_str()).send().await.status(200);

    server.revoke(consumer, consumer, "lost").await.status(201);
    let size = server.size();
    server.get(path).send().await.refused(REVOKED);
    assert_eq!(server.size(), size, "nothing was handed over");
}

#[tokio::test]
async fn a_link_that_got_around_does_not_fill_the_log() {
    let (scene, ..) = released(Server::start().await).await;
    let server = &scene.server;
    let path = link(server, &scene.consumer).await;
    let allowed = attestry::http::link_rate::DOWNLOADS_AT_ONCE.get();
    // While this goes on, one more is allowed now and then.
    let mut taken = 0;
    let answer = loop {
        let answer = server.get(path.as_str()).send().await;
        if answer.status != 200 {
            break answer;
        }
        taken += 1;
        assert!(taken < 10 * allowed);
    };
    assert!(taken >= allowed, "{taken}");
    assert!(answer.header("retry-after").parse::<u16>().is_ok_and(|wait| wait <= 11));
    answer.refused(TOO_MANY);
    // With the key itself it goes on.
    scene.content("1.0", None).await;
}
