//! `verify --status` on packs from which the operator dropped a legal hold or a case, or the end of one.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::Write as _,
};

use attestry_proof::{
    cose::{SignedStatement, UnsignedStatement},
    custody::{CustodyEvent, CustodyRecord, to_csv},
    hash::Hash,
    log::{tile::parse_bundle, trust::TrustPolicy},
    pack::{PackFile, PackIndex, statement_path},
    payload::fields::Digest,
};
use attestry_verify::{Arguments, follow::Follower};
use serde_json::json;
use uuid::Uuid;
use zip::{CompressionMethod, ZipWriter, write::SimpleFileOptions};

use crate::api::{
    reports::{pack_files, report, says},
    support::{Server, Step, Work, hold, hold_on, hold_release, review},
    takedown::{Scene, matter_id},
};

type Files = BTreeMap<String, Vec<u8>>;

/// Writes the trust policy, and the state that `attestry sync` would.
pub async fn sync(scene: &Scene) {
    let Scene { server, first, .. } = scene;
    let log = server.service.log();
    let trust = format!("log {}\nquorum none\n", log.verifier_key());
    let policy = TrustPolicy::parse(trust.as_bytes()).unwrap();
    let get = async |path: String| server.get(path).by(first).send().await.status(200).body;
    let size = server.size();
    let (note, trusted) = scene
        .until("the newest checkpoint", async || {
            let note = get("/checkpoint".to_owned()).await;
            let trusted = policy.evaluate(&note).unwrap();
            (trusted.checkpoint().size() >= size).then_some((note, trusted))
        })
        .await;
    let mut state = Follower::new(log.origin());
    for id in state.bundles_to(&trusted).unwrap() {
        let bundle = get(format!("/{}", id.path())).await;
        for said in state.take(id, &parse_bundle(&bundle, id.width).unwrap()).unwrap() {
            let payload = get(format!("/api/v1/payloads/{}", said.payload_digest())).await;
            state.hear(&said, &payload).unwrap();
        }
    }
    state.settle(&note, &policy).unwrap();
    fs::write(server.directory.path().join("log.policy"), trust).unwrap();
    state.write(File::create(server.directory.path().join("log.state")).unwrap()).unwrap();
}

/// Drops events from a pack, signs its index again with the service's key, and returns what the verifier prints.
fn verified_without(
    server: &Server,
    whole: &Files,
    drops: impl Fn(&CustodyEvent) -> bool,
) -> String {
    let mut files = whole.clone();
    let record: CustodyRecord = serde_json::from_slice(&files["custody.json"]).unwrap();
    let (dropped, kept): (Vec<_>, Vec<_>) = record.events.into_iter().partition(drops);
    for event in dropped {
        files.remove(&statement_path(event.index)).unwrap();
        files.remove(&format!("payloads/{}.json", event.payload_sha256));
    }
    let record = CustodyRecord::in_pack(record.subject, record.size, kept);
    files.insert("custody.json".into(), record.to_json());
    files.insert("custody.csv".into(), to_csv(&record));
    let mut index = PackIndex::parse(&files.remove("pack.json").unwrap()).unwrap();
    let signed = SignedStatement::parse_entry(&files.remove("pack.cose").unwrap()).unwrap();
    let listed = |(path, bytes): (&String, &Vec<u8>)| PackFile {
        path: path.clone(),
        size: bytes.len() as u64,
        sha256: Digest(Hash::of(bytes)),
    };
    index.files = files.iter().map(listed).collect();
    let index = index.to_json();
    let unsigned = UnsignedStatement::new(signed.header().clone(), Hash::of(&index)).unwrap();
    let signature = server.service.log().signers().service.sign(&unsigned.to_be_signed()).unwrap();
    files.insert("pack.cose".into(), unsigned.attach(signature).entry_bytes());
    files.insert("pack.json".into(), index);

    let at = |name: &str| server.directory.path().join(name);
    let mut writer = ZipWriter::new(File::create(at("pack.zip")).unwrap());
    let stored = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    for (path, bytes) in &files {
        writer.start_file(path.as_str(), stored).unwrap();
        writer.write_all(bytes).unwrap();
    }
    writer.finish().unwrap();
    let mut arguments = Arguments::of(vec![at("pack.zip")], at("log.policy"));
    arguments.status = Some(at("log.state"));
    attestry_verify::run(&arguments).unwrap().to_text(false)
}

#[tokio::test]
async fn an_omitted_hold_or_case_is_found_and_a_case_may_end_where_it_drops_the_submission() {
    let scene = Scene::new().await;
    let Scene { server, owner, first, .. } = &scene;
    let reviewer = server.person(&["reviewer"], "bob@example.org").await;
    let (work, other) = (Work::attested(server, owner).await, Work::attested(server, owner).await);
    let leaves = work.leaves(server, owner).await;
    server.send(&review(server, &reviewer, work.id, &leaves, true), &reviewer).await.status(201);
    server.settle().await;
    let held = matter_id();
    server.send(&hold(server, first, held, hold_on(&[work.id])), first).await.status(201);
    server.settle().await;
    server.send(&hold_release(server, first, held), first).await.status(201);

    let received = json!({ "ground": "gdpr-erasure", "received": "A letter." });
    let opened = server.post("/api/v1/cases").json(&received).by(first).send().await;
    let case: Uuid = opened.status(201).json()["case"].as_str().unwrap().parse().unwrap();
    scene.reaches(case, "acknowledged").await;
    let steps = [
        (Step::new("triaged", "content-identified"), Some(&work)),
        (Step::new("quarantined", "content-locked"), None),
        (Step::new("reviewing", "review-begun"), Some(&other)),
        (Step::new("upheld", "erasure-due").because("It is about them."), None),
    ];
    for (mut step, listed) in steps {
        if let Some(work) = listed {
            step = step.concerns(server.case_list(first, case, &[work.id.to_string()]).await);
        }
        server.step(first, case, &step).await;
        server.settle().await;
    }
    let whole = pack_files(server, first, work.id, "legal").await;
    let redacted = pack_files(server, first, work.id, "contractor").await;
    sync(&scene).await;

    let ends = format!("case {case} is included only up to a step that may have removed");
    for pack in [&whole, &redacted] {
        let verdict = verified_without(server, pack, |_| false);
        says(&verdict, &["\nVERIFIED: complete up to entry", &ends, "cannot rule out other holds"]);
    }
    let record: CustodyRecord = serde_json::from_slice(&whole["custody.json"]).unwrap();
    let about = |id: Uuid, event: &CustodyEvent| event.subject == format!("urn:uuid:{id}");
    let entries = |id| -> Vec<u64> {
        record.events.iter().filter(|event| about(id, event)).map(|event| event.index).collect()
    };
    let (of_hold, of_case) = (entries(held), entries(case));
    // Without payloads, any officer's step may be the one that changed the list.
    let cuts =
        [(&whole, held, of_hold[1]), (&redacted, held, of_hold[1]), (&redacted, case, of_case[2])];
    for (pack, id, from) in
        cuts.into_iter().chain(of_case[1..].iter().map(|at| (&whole, case, *at)))
    {
        let verdict =
            verified_without(server, pack, |event| about(id, event) && event.index >= from);
        says(&verdict, &["NOT VERIFIED", &format!("omits entry {from} ")]);
    }
    for (id, words) in [(held, "omits a legal hold that entry"), (case, "omits a case that entry")]
    {
        says(&verified_without(server, &whole, |event| about(id, event)), &["NOT VERIFIED", words]);
    }

    let text = report(server, first, work.id, "legal").await;
    says(&text, &["Released by Name of first@example.org", "Erasure request under the GDPR"]);
}
