//! Packs and erasures work on sets of submissions, and one that cannot be read does not stop the others.

use std::{fs, io::Cursor};

use attestry_verify::Arguments;
use futures_util::future::join_all;
use serde_json::{Value, json};
use uuid::Uuid;

use super::{Scene, matter_id};
use crate::api::{
    append_cost::{Cost, cost_of, counter, is_alone},
    support::{Work, hold, hold_on},
};

async fn submit(scene: &Scene, count: usize) -> Vec<Uuid> {
    let one = async |_| {
        let text = Vec::from_iter((0..60).map(|_| {
            crate::api::support::new_id()
                .to_string()
                .replace(|it: char| it.is_ascii_digit(), "o")
                .replace('-', " ")
        }))
        .join(" ");
        let work = Work::with_files(
            &scene.server,
            &scene.owner,
            [&[("brief.txt", b"Write a memo.")], &[("memo.txt", text.as_bytes())]],
        )
        .await
        .unwrap();
        work.attest(&scene.server, &scene.owner).await;
        work.id
    };
    let mut ids = Vec::new();
    for some in Vec::from_iter(0..count).chunks(4) {
        ids.extend(join_all(some.iter().map(one)).await);
    }
    ids
}

/// The number of verified members, and the pack.
async fn export(
    scene: &Scene,
    ids: &[Uuid],
    natives: bool,
) -> (usize, zip::ZipArchive<Cursor<Vec<u8>>>) {
    let Scene { server, first, .. } = scene;
    let request = json!({ "of": { "submissions": ids }, "reader": "legal", "natives": natives });
    let pack = server
        .post("/api/v1/packs?purpose=legal")
        .json(&request)
        .by(first)
        .send()
        .await
        .status(200)
        .body
        .to_vec();
    let at = |name: &str| server.directory.path().join(name);
    fs::write(
        at("log.policy"),
        format!("log {}\nquorum none\n", server.service.log().verifier_key()),
    )
    .unwrap();
    fs::write(at("pack.zip"), &pack).unwrap();
    let report =
        attestry_verify::run(&Arguments::of(vec![at("pack.zip")], at("log.policy"))).unwrap();
    assert!(report.verified, "{}", report.to_text(false));
    assert_eq!(
        report.to_text(false).contains("INCOMPLETE"),
        report.combined_packs[0].submissions < ids.len()
    );
    (report.combined_packs[0].submissions, zip::ZipArchive::new(Cursor::new(pack)).unwrap())
}

async fn progress(scene: &Scene, case: Uuid) -> Value {
    scene
        .server
        .get(format!("/api/v1/cases/{case}/progress"))
        .by(&scene.first)
        .send()
        .await
        .status(200)
        .json()
}

fn lines(ids: &[Uuid]) -> Vec<String> {
    ids.iter().map(Uuid::to_string).collect()
}

#[tokio::test]
async fn no_statement_is_run_for_each_submission() {
    const SIZES: [usize; 2] = [4, 64];
    if !is_alone("api::takedown::sets::no_statement_is_run_for_each_submission") {
        return;
    }
    let scene = Scene::on(crate::api::clock::start().await).await;
    let (mut costs, mut all) = (Vec::new(), Vec::new());
    for count in SIZES {
        let ids = submit(&scene, count).await;
        scene.server.settle().await;
        let pack = cost_of(async { assert_eq!(export(&scene, &ids, false).await.0, count) }).await;
        let case = scene.objected_to(&lines(&ids)).await;
        assert_eq!(progress(&scene, case).await["ordered"], 0);
        costs.push([pack, cost_of(scene.server.service.follow_cases()).await]);
        assert_eq!(progress(&scene, case).await["erased"], count);
        all.extend(ids);
    }
    let added = (SIZES[1] - SIZES[0]) as u64;
    for (few, many) in costs[0].into_iter().zip(costs[1]) {
        // How entries fall into batches depends on timing, and each commit has its own statements.
        let reads = |it: Cost| it.statements.saturating_sub(10 * it.guard_writes);
        assert!(
            reads(many) < reads(few) + added && many.commits < few.commits + added / 2,
            "{costs:?}"
        );
    }
    assert_eq!(export(&scene, &all, false).await.0, all.len(), "several batches");
    assert_eq!(counter("sql_merges_failed"), 0);
}

#[tokio::test]
async fn an_unreadable_submission_is_named_and_the_others_are_done() {
    let scene = Scene::on(crate::api::clock::start().await).await;
    let Scene { server, first, .. } = &scene;
    const MEMO: &[u8] = &[b'm'; 2000];
    let work = Work::with_files(
        server,
        &scene.owner,
        [&[("brief.txt", b"Write.")], &[("memo.txt", MEMO)]],
    )
    .await
    .unwrap();
    work.attest(server, &scene.owner).await;
    let damaged = work.id;
    server.settle().await;
    let objects = walkdir::WalkDir::new(server.directory.path().join("data/vault/objects"))
        .into_iter()
        .map(|it| it.unwrap().into_path());
    let objects = Vec::from_iter(objects.filter(|it| it.is_file()));
    let own = server.service.vault().content_of(damaged).await.unwrap().0;
    let mut ids = submit(&scene, 3).await;
    ids.push(damaged);
    let case = scene.decided_against(&lines(&ids)).await;
    server.settle().await;
    let mut intact = Vec::new();
    for file in own {
        let record = server.service.vault().file_record(damaged, file).await.unwrap().unwrap();
        let holder = match record.place {
            attestry_store::files::Place::Packed { pack, .. } => pack,
            attestry_store::files::Place::Parts(_) => record.object,
        };
        intact.extend(
            objects
                .iter()
                .filter(|it| it.to_string_lossy().contains(&holder.to_string()))
                .map(|it| (it, fs::read(it).unwrap())),
        );
    }
    intact.iter().for_each(|(path, bytes)| fs::write(path, vec![0; bytes.len()]).unwrap());

    let request = json!({ "of": { "submissions": ids }, "reader": "consumer", "natives": true });
    server.post("/api/v1/packs?purpose=legal").json(&request).by(first).send().await.status(400);
    for natives in [false, true] {
        let (members, mut pack) = export(&scene, &ids, natives).await;
        let mut text = |name| std::io::read_to_string(pack.by_name(name).unwrap()).unwrap();
        assert_eq!((members, text("unreadable.txt")), (3, format!("{damaged}\n")));
        assert!(
            text("README.txt").contains("INCOMPLETE: 1 of 4")
                && !text("submissions.csv").contains(&damaged.to_string())
        );
    }

    server
        .step(first, case, &crate::api::support::Step::new("remediating", "erasure-approved"))
        .await;
    server.send(&hold(server, first, matter_id(), hold_on(&ids[..1])), first).await.status(201);
    let follow = async || {
        server.service.follow_cases().await.unwrap();
        progress(&scene, case).await
    };
    let expected = json!({ "is_running": true, "total": 4, "ordered": 3, "searched": 2, "erased": 2, "held": 1, "failed": [damaged] });
    assert_eq!(follow().await, expected);
    assert!(
        server
            .service
            .checked_certificate_of_case(
                &server.service.key(first.thumbprint()).await.unwrap(),
                case
            )
            .await
            .unwrap()
            .1
            .is_unfinished
    );
    let again = Work::with_files(
        server,
        &scene.owner,
        [&[("brief.txt", b"Another.")], &[("memo.txt", MEMO)]],
    )
    .await;
    assert!(again.is_err(), "its files are banned even so");

    intact.iter().for_each(|(path, bytes)| fs::write(path, bytes).unwrap());
    server.clock_ahead.fetch_add(61, std::sync::atomic::Ordering::SeqCst);
    let done = follow().await;
    assert_eq!((&done["erased"], &done["failed"]), (&json!(3), &json!([])));
}
