//! Names and free text reach only those who review or handle a submission. Every field that takes text gets a marker,
//! and everything that each role can fetch is searched for it.

use attestry::{cli::answers, service::interview::Context};
use attestry_proof::{
    cose::{SignedStatement, statement::split_statements},
    payload::{
        Payload, StatementKind,
        withdrawal::{Purpose, Scope},
    },
    release::{Facts, FactsAttachments, SignedFacts},
};
use base64::{
    Engine as _,
    engine::general_purpose::{STANDARD_NO_PAD, URL_SAFE_NO_PAD},
};
use serde_json::{Value, json};

use super::Scene;
use crate::api::{
    sessions::sign_in,
    support::{Draft, MailServer, Member, Server, Work, courier, fsck, random, review, withdrawal},
};

const ATTESTED: &str = "ZqAttested";
const REVIEWED: &str = "ZqReviewed";
const WITHDRAWN: &str = "ZqWithdrawn";
/// In the name and the address of the contractor's invitation.
const INVITED: &str = "zqinvited";
const MARKERS: [&str; 4] = [ATTESTED, REVIEWED, WITHDRAWN, INVITED];

/// A clause of each statement to which an exception does not block clearance.
const DESCRIPTIVE: [&str; 7] = [
    "files-complete",
    "authorship",
    "immunity-notice",
    "searched",
    "request-faithful",
    "time-honest",
    "withdrawal-understood",
];

/// JSON pointers to all strings.
fn strings(value: &Value, at: &str) -> Vec<String> {
    let below = |name: &dyn std::fmt::Display, value| strings(value, &format!("{at}/{name}"));
    match value {
        Value::String(_) => vec![at.to_owned()],
        Value::Array(all) => {
            all.iter().enumerate().flat_map(|(name, it)| below(&name, it)).collect()
        }
        Value::Object(all) => all.iter().flat_map(|(name, it)| below(name, it)).collect(),
        _ => Vec::new(),
    }
}

/// The statement with the marker in every string that takes it, and in an exception to a clause.
fn marked(mut draft: Draft, marker: &str) -> Draft {
    let mut payload: Value = serde_json::from_slice(&draft.payload).unwrap();
    for answer in payload["envelope"]["answers"].as_array_mut().unwrap() {
        if DESCRIPTIVE.iter().any(|clause| answer["clause"] == *clause) {
            (answer["answer"], answer["text"]) = (json!("exception"), json!("Text"));
        }
    }
    for at in strings(&payload, "") {
        let mut changed = payload.clone();
        *changed.pointer_mut(&at).unwrap() = json!(format!("{marker} in {at}"));
        if Payload::parse(changed.to_string().as_bytes(), true).is_ok() {
            payload = changed;
        }
    }
    draft.payload = payload.to_string().into_bytes();
    draft
}

/// The attestations of a piece of work, with an employer, a co-author, a licence and every other list filled in.
fn attestations(server: &Server, owner: &Member, work: &Work) -> Vec<Draft> {
    let said = include_str!("../../../docs/samples/01-board-memo/answers.toml")
        .replace(
            "third_party_content = []",
            r#"third_party_content = [{ description = "A", source = "B", licence = "C" }]"#,
        )
        .replace(
            r#"ai_assistance = "none""#,
            r#"ai_assistance = { used = { tools = ["A"], extent = "B" } }"#,
        );
    let plain =
        Payload::parse(&work.statement(server, owner, StatementKind::OwnWork).payload, true)
            .unwrap();
    let (envelope, policies) = (plain.envelope().unwrap(), server.service.policies());
    let context = Context {
        subject: work.id,
        manifests: &envelope.manifests,
        catalogue: policies.clauses(),
        scan: &work.searched.scan,
        accepted: &[],
        now: envelope.stated_at,
        tool: &envelope.tool,
        earlier: &|_, _| None,
    };
    let payloads = answers::parse(&said).unwrap().attestations(&context, random).unwrap();
    let drafts = payloads.iter().map(|it| Draft::new(owner, work.id, it.to_bytes(), server.now()));
    work.statements(server, owner).into_iter().take(2).chain(drafts).collect()
}

/// Which markers the bytes have, as they are or in base64 at any offset. CBOR, tar and packs do not compress.
fn markers_in(bytes: &[u8]) -> Vec<&'static str> {
    let text = String::from_utf8_lossy(bytes);
    let has = |marker: &&str| {
        let encoded = (0..3).flat_map(|skipped| {
            let rest = &marker.as_bytes()[skipped..];
            let whole = &rest[..rest.len() / 3 * 3];
            [STANDARD_NO_PAD.encode(whole), URL_SAFE_NO_PAD.encode(whole)]
        });
        encoded.chain([(*marker).to_owned()]).any(|form| text.contains(&form))
    };
    MARKERS.into_iter().filter(has).collect()
}

/// Every route that is read, for each value of its parameters that is about this work.
async fn paths(server: &Server, owner: &Member, work: &Work) -> Vec<String> {
    let custody = work.custody(server, owner).await;
    let all = |name: &str| {
        custody.iter().map(|it| it[name].to_string().replace('"', "")).collect::<Vec<_>>()
    };
    let one = |value: &dyn ToString| vec![value.to_string()];
    let values = [
        ("/entries/{id}", all("index").iter().map(|index| format!("/entries/{index}")).collect()),
        ("{id}", one(&work.id)),
        ("{index}", all("index")),
        ("{sha256}", all("payload_sha256")),
        ("{name}", one(&"pilot")),
        ("{version}", one(&"1.0")),
        ("{thumbprint}", one(&owner.thumbprint())),
        ("{key}", one(&owner.thumbprint())),
        ("{*path}", one(&format!("000.p/{}", server.size()))),
    ];
    let routes =
        include_str!("../route-table.txt").lines().filter_map(|line| line.strip_prefix("GET "));
    let mut paths: Vec<String> =
        routes.map(|route| route.split([' ', ',']).next().unwrap().to_owned()).collect();
    paths.sort();
    paths.dedup();
    for (name, values) in values {
        let filled = |path: &String| match path.contains(name) {
            true => values.iter().map(|value| path.replace(name, value)).collect(),
            false => vec![path.clone()],
        };
        paths = paths.iter().flat_map(filled).collect();
    }
    paths.retain(|path| !path.contains('{'));
    paths
        .iter()
        .map(|path| format!("{path}?wait=0&from=0&purpose=review&submission={}", work.id))
        .collect()
}

/// The markers that a caller finds at all these paths, each with a path that has it.
async fn found_by(
    server: &Server,
    caller: Option<&Member>,
    paths: &[String],
) -> Vec<(&'static str, String)> {
    let mut cookie = String::new();
    if let Some(caller) = caller {
        cookie = sign_in(server, caller).await.cookie();
    }
    let mut found = Vec::new();
    for path in paths {
        let body = server.get(path).header("cookie", &cookie).send().await.body;
        found.extend(markers_in(&body).into_iter().map(|marker| (marker, path.clone())));
    }
    found.sort();
    found.dedup_by_key(|(marker, _)| *marker);
    found
}

async fn marked_work(scene: &Scene) -> Work {
    let Scene { server, owner, reviewer, .. } = scene;
    let work = Work::stored(server, owner).await;
    let mut planted = 0;
    for draft in attestations(server, owner, &work) {
        let draft = marked(draft, ATTESTED);
        planted += String::from_utf8_lossy(&draft.payload).matches(ATTESTED).count();
        server.send(&draft, owner).await.status(201);
    }
    assert!(planted >= 45, "{planted} fields");
    let leaves = work.leaves(server, owner).await;
    for accepts in [false, true] {
        let draft = marked(review(server, reviewer, work.id, &leaves, accepts), REVIEWED);
        server.send(&draft, reviewer).await.status(201);
    }
    work
}

#[tokio::test]
async fn no_name_or_free_text_reaches_whoever_is_not_meant_to_read_it() {
    let mut scene = Scene::new().await;
    scene.owner = scene.server.person(&["contractor"], &format!("{INVITED}@example.org")).await;
    let Scene { server, owner, reviewer, consumer } = &scene;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let (other, legal) =
        (server.contractor().await, server.person(&["legal"], "law@example.org").await);
    let work = marked_work(&scene).await;
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    let content = scene.content("1.0", None).await;
    assert!(content.contains_key(&format!("attestations/{}", work.id)), "{:?}", content.keys());
    let training = Scope::Purposes(vec![Purpose::Training]);
    let withdraws = withdrawal(server.service.policies().clauses(), work.id, training).to_bytes();
    let mut withdraws: Value = serde_json::from_slice(&withdraws).unwrap();
    withdraws["body"]["note"] = json!("Text");
    let withdraws = Draft::new(owner, work.id, withdraws.to_string().into_bytes(), server.now());
    server.send(&marked(withdraws.clone(), WITHDRAWN), owner).await.status(201);

    let paths = paths(server, owner, &work).await;
    for (role, caller, required) in [
        ("public", None, &[][..]),
        ("consumer", Some(consumer), &[]),
        ("other contractor", Some(&other), &[]),
        ("administrator", Some(&admin), &[INVITED]),
        ("reviewer", Some(reviewer), &[ATTESTED, REVIEWED, WITHDRAWN]),
    ] {
        let found = found_by(server, caller, &paths).await;
        let markers: Vec<&str> = found.iter().map(|(marker, _)| *marker).collect();
        assert_eq!(markers, required, "{role}: {found:?}");
    }
    for reader in ["consumer", "public"] {
        let path =
            format!("/api/v1/submissions/{}/pack?purpose=legal&redact_for={reader}", work.id);
        let pack = server.get(path).by(&legal).send().await.status(200).body;
        assert_eq!(markers_in(&pack), [""; 0], "a pack for {reader}");
    }

    let withdraws = marked(withdraws.edit(r#"["training"]"#, r#"["evaluation"]"#), WITHDRAWN);
    server.send(&withdraws, owner).await.status(201);
    let mut post = MailServer::start().await;
    server.service.send_due(Some(&mut courier(post.port))).await.unwrap();
    let mail = post.message_to("lab@example.org").await.to_string();
    assert!(
        mail.contains(&work.id.to_string()) && markers_in(mail.as_bytes()).is_empty(),
        "{mail}"
    );
    let feed = found_by(
        server,
        Some(consumer),
        &paths.into_iter().filter(|it| it.contains("withdrawals")).collect::<Vec<_>>(),
    )
    .await;
    assert_eq!(feed, []);
}

/// A statement with these facts, signed by this key.
fn with_facts(statement: &[u8], facts: Facts, by: &Member) -> Vec<u8> {
    let leaf = SignedStatement::parse(statement).unwrap().0.leaf_hash();
    let by_contractor = Some(by.sign(&facts.to_be_signed(leaf)));
    SignedFacts { facts, by_contractor, by_service: None }.attach_to(statement).unwrap()
}

#[tokio::test]
async fn facts_are_signed_by_the_contractor_or_else_by_the_service_alone() {
    let scene = Scene::new().await;
    let Scene { server, owner, reviewer, .. } = &scene;
    let (old, new) = (scene.cleared().await, Work::stored(server, owner).await);
    let register =
        async |statement: &[u8]| server.post("/api/v1/statements").cose(statement).send().await;
    let facts_of = |draft: &Draft| Facts::of(&Payload::parse(&draft.payload, true).unwrap());
    let others = facts_of(&old.statement(server, owner, StatementKind::OwnWork)).unwrap();
    for draft in new.statements(server, owner) {
        let mut statement = draft.signed(owner).encode();
        register(&with_facts(&statement, others.clone(), owner)).await.refused(super::MALFORMED);
        if let Some(facts) = facts_of(&draft) {
            register(&with_facts(&statement, facts.clone(), reviewer))
                .await
                .refused(super::MALFORMED);
            statement = with_facts(&statement, facts, owner);
        }
        register(&statement).await.status(201);
    }
    let leaves = new.leaves(server, owner).await;
    server.send(&review(server, reviewer, new.id, &leaves, true), reviewer).await.status(201);
    let admin = server.person(&["admin"], "eve@example.org").await;
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    let content = scene.content("1.0", None).await;
    for (work, is_signed) in [(&old, false), (&new, true)] {
        let statements =
            split_statements(&content[&format!("attestations/{}", work.id)], 8).unwrap();
        assert_eq!(statements.len(), 4);
        for statement in statements {
            assert_eq!(SignedStatement::parse(statement).unwrap().1.payload, None);
            let signed = SignedFacts::attached_to(statement).unwrap().unwrap();
            assert_eq!(
                (signed.by_contractor.is_some(), signed.by_service.is_some()),
                (is_signed, !is_signed)
            );
        }
    }
    fsck(scene.server).await;
}

#[tokio::test]
async fn a_joint_signature_is_checked_for_each_statement_and_released() {
    let scene = Scene::new().await;
    let Scene { server, owner, reviewer, .. } = &scene;
    let work = Work::stored(server, owner).await;
    let drafts = work.statements(server, owner);
    let plain = Vec::from_iter(drafts.iter().map(|draft| draft.signed(owner).encode()));
    for (by, count, position) in [(reviewer, 4, 0), (owner, 3, 6)] {
        assert_eq!(
            server.attest(&by.sign_facts(&plain, count)).await.status(400).json()["statement"],
            position
        );
    }
    let statements = owner.sign_facts(&plain, 4);
    server.register(&statements[0]).await;
    server.attest(&statements).await.status(201);
    let leaves = work.leaves(server, owner).await;
    server.send(&review(server, reviewer, work.id, &leaves, true), reviewer).await.status(201);
    let admin = server.person(&["admin"], "eve@example.org").await;
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    let content = scene.content("1.0", None).await;
    let released = split_statements(&content[&format!("attestations/{}", work.id)], 8).unwrap();
    assert_eq!(released.len(), 4);
    for statement in released {
        let FactsAttachments { facts, joint } = FactsAttachments::of(statement).unwrap();
        assert!(joint.is_some() && joint == FactsAttachments::of(&statements[0]).unwrap().joint);
        assert!(facts.unwrap().by_service.is_some(), "for earlier verifiers");
    }
    fsck(scene.server).await;
}
