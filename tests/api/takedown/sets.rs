//! Packs and erasures work on sets of submissions, and one that cannot be read does not stop the others.

use std::{fs, io::Cursor, pin::Pin, time::Duration};

use attestry_proof::{cose::Subject, size::LeafIndex};
use attestry_verify::Arguments;
use futures_util::{FutureExt as _, future::join_all};
use serde_json::{Value, json};
use uuid::Uuid;

use super::{Scene, matter_id};
use crate::api::{
    append_cost::{Cost, assert_bounded, cost_of, counter, is_alone},
    flags::Office,
    support::{Server, Work, hold, hold_on, new_id},
};

async fn submit(scene: &Scene, count: usize) -> Vec<Uuid> {
    submit_works(scene, count).await.iter().map(|work| work.id).collect()
}

async fn submit_works(scene: &Scene, count: usize) -> Vec<Work> {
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
        work
    };
    let mut ids = Vec::new();
    for some in Vec::from_iter(0..count).chunks(4) {
        ids.extend(join_all(some.iter().map(one)).await);
    }
    ids
}

/// The number of verified members, and the pack.
pub async fn export(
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

/// Overwrites a submission's stored files and file lists. The result restores them.
pub async fn damage(server: &Server, id: Uuid) -> impl FnOnce() + use<> {
    let (vault, mut intact) = (server.service.vault(), Vec::new());
    for file in vault.content_of(id).await.unwrap().0 {
        let record = vault.file_record(id, file).await.unwrap().unwrap();
        let holder = match record.place {
            attestry_store::files::Place::Packed { pack, .. } => pack,
            attestry_store::files::Place::Parts(_) => record.object,
        };
        for part in
            fs::read_dir(server.directory.path().join(format!("data/vault/objects/{holder}")))
                .unwrap()
        {
            let path = part.unwrap().path();
            intact.push((fs::read(&path).unwrap(), path));
        }
    }
    intact.iter().for_each(|(bytes, path)| fs::write(path, vec![0; bytes.len()]).unwrap());
    move || intact.iter().for_each(|(bytes, path)| fs::write(path, bytes).unwrap())
}

async fn cleared(office: &Office, id: Uuid, memo: &[u8]) -> Work {
    let Scene { server, owner, .. } = &office.scene;
    let work = Work::under(id, server, owner, [&[("brief.txt", b"Write.")], &[("memo.txt", memo)]])
        .await
        .unwrap();
    work.attest(server, owner).await;
    office.accept(&work, owner).await;
    server.settle().await;
    assert!(office.is_cleared(&work).await);
    work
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
    let mut all = Vec::new();
    let mut measure = async |count| {
        let ids = submit(&scene, count).await;
        scene.server.settle().await;
        let pack = cost_of(async { assert_eq!(export(&scene, &ids, true).await.0, count) }).await;
        let case = scene.objected_to(&lines(&ids)).await;
        assert_eq!(progress(&scene, case).await["ordered"], 0);
        let erasure = cost_of(scene.server.service.follow_cases()).await;
        assert_eq!(progress(&scene, case).await["erased"], count);
        all.extend(ids);
        [pack, erasure]
    };
    let added = (SIZES[1] - SIZES[0]) as u64;
    // How entries fall into batches depends on timing, and each commit has its own statements.
    let reads = |it: Cost| it.statements.saturating_sub(10 * it.guard_writes);
    assert_bounded(
        async || [measure(SIZES[0]).await, measure(SIZES[1]).await],
        |few, many| reads(many) < reads(few) + added && many.commits < few.commits + added / 2,
    )
    .await;
    assert_eq!(export(&scene, &all, false).await.0, all.len(), "several batches");
    assert_eq!(counter("sql_merges_failed"), 0);
}

#[tokio::test]
async fn decisions_and_statuses_share_statements_and_commits() {
    const SIZES: [usize; 2] = [4, 36];
    if !is_alone("api::takedown::sets::decisions_and_statuses_share_statements_and_commits") {
        return;
    }
    let office = Office::on(crate::api::clock::start().await).await;
    let scene @ Scene { server, first, owner, .. } = &office.scene;
    let measure = async |count: usize| {
        let works = submit_works(scene, count).await;
        for work in &works {
            office.accept(work, owner).await;
        }
        server.settle().await;
        let ids = Vec::from_iter(works.iter().map(|work| work.id));
        assert!(office.is_cleared(&works[count - 1]).await);
        let held = async {
            server.send(&hold(server, first, matter_id(), hold_on(&ids)), first).await.status(201);
            server.settle().await;
        };
        let cost = cost_of(held).await;
        assert!(!office.is_cleared(&works[count - 1]).await);
        [cost]
    };
    let added = (SIZES[1] - SIZES[0]) as u64;
    // How entries fall into batches depends on timing, and each commit has its own statements.
    let reads = |it: Cost| it.statements.saturating_sub(15 * it.guard_writes);
    // A decision outside a set takes more than twenty statements.
    assert_bounded(
        async || [measure(SIZES[0]).await, measure(SIZES[1]).await],
        |few, many| reads(many) < reads(few) + 6 * added && many.commits < few.commits + added,
    )
    .await;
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
    let mut ids = submit(&scene, 3).await;
    ids.push(damaged);
    let case = scene.decided_against(&lines(&ids)).await;
    server.settle().await;
    let repair = damage(server, damaged).await;
    let entries = async || {
        server
            .service
            .ledger()
            .entries_about(Subject::Submission(damaged), LeafIndex(0), 100)
            .await
            .unwrap()
            .len()
    };
    let before = entries().await;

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

    let alone = json!({ "of": { "submissions": [damaged] }, "reader": "legal" });
    for request in [
        server.post("/api/v1/packs?purpose=legal").json(&alone),
        server.get(format!("/api/v1/submissions/{damaged}/pack?purpose=legal")),
    ] {
        assert_eq!(
            request.by(first).send().await.status(500).json()["title"],
            "Stored data is damaged"
        );
    }
    assert_eq!(entries().await, before, "no export of it is logged");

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
    let status = async || {
        server.get(format!("/api/v1/submissions/{damaged}")).by(first).send().await.json()["status"]
            .clone()
    };
    assert_eq!(status().await, "erasing");
    assert!(
        server
            .service
            .legal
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

    repair();
    let erasing = json!({ "of": { "submissions": [damaged] }, "reader": "legal", "natives": true });
    let refused = server
        .post("/api/v1/packs?purpose=legal")
        .json(&erasing)
        .by(first)
        .send()
        .await
        .status(400)
        .json();
    assert!(
        refused["detail"].as_str().unwrap().contains(&format!("{damaged} is being erased")),
        "{refused}"
    );
    server.clock_ahead.fetch_add(61, std::sync::atomic::Ordering::SeqCst);
    let done = follow().await;
    assert_eq!((&done["erased"], &done["failed"]), (&json!(3), &json!([])));
    assert_eq!(status().await, "erased");
}

#[tokio::test]
async fn a_damaged_copy_loses_its_clearance_with_the_original() {
    for is_erased in [false, true] {
        let office = Office::on(crate::api::clock::start().await).await;
        let scene = &office.scene;
        let original = cleared(&office, new_id(), &[b'm'; 5000]).await;
        let copy = cleared(&office, new_id(), &[b'm'; 5000]).await;
        let repair = damage(&scene.server, copy.id).await;
        match is_erased {
            true => scene.objected_to(&lines(&[original.id])).await,
            false => scene.decided_against(&lines(&[original.id])).await,
        };
        scene.server.service.catch_up().await.unwrap();
        assert!(!office.is_cleared(&copy).await);
        let flag = if is_erased { "erased-content" } else { "disputed-content" }.to_owned();
        assert!(office.blocking(&copy).await.contains(&flag));
        repair();
        scene.server.settle().await;
        assert!(!office.is_cleared(&copy).await && office.blocking(&copy).await.contains(&flag));
    }
}

#[tokio::test]
async fn a_consumer_gets_no_files_from_before_an_amendment() {
    let office = Office::on(crate::api::clock::start().await).await;
    let (Scene { server, first, .. }, id) = (&office.scene, new_id());
    let mut sizes = Vec::new();
    for memo in ["For Halvorsen Freight", "For a client"] {
        cleared(&office, id, memo.as_bytes()).await;
        sizes.push(server.service.log().head().size.0);
    }
    for (reader, at, status) in
        [("consumer", sizes[0], 400), ("consumer", sizes[1], 200), ("legal", sizes[0], 200)]
    {
        let request =
            json!({ "of": { "submissions": [id] }, "reader": reader, "natives": true, "at": at });
        server
            .post("/api/v1/packs?purpose=legal")
            .json(&request)
            .by(first)
            .send()
            .await
            .status(status);
        let single = format!(
            "/api/v1/submissions/{id}/pack?purpose=legal&redact_for={reader}&natives=true&at={at}"
        );
        server.get(single).by(first).send().await.status(status);
    }
}

#[tokio::test]
async fn a_release_right_after_a_hold_ends_has_all_the_work() {
    let scene = crate::api::releases::Scene::on(crate::api::clock::start().await).await;
    let server = &scene.server;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let officer = server.person(&["legal"], "lena@example.org").await;
    let (ids, matter) = ([scene.cleared().await.id, scene.cleared().await.id], matter_id());
    server.send(&hold(server, &officer, matter, hold_on(&ids[..1])), &officer).await.status(201);
    server.settle().await;
    server
        .send(&crate::api::support::hold_release(server, &officer, matter), &officer)
        .await
        .status(201);
    assert!(server.service.ledger().people().is_undecided(ids[0]).await.unwrap());
    assert_eq!(scene.create(&admin, "1.0", "evaluation").await.status(201).json()["count"], 2);
}

async fn findings(
    scene: &Scene,
    case: Uuid,
) -> (attestry_export::erasure::Certificate, attestry_export::erasure::Findings) {
    let officer = scene.server.service.key(scene.first.thumbprint()).await.unwrap();
    scene.server.service.legal.checked_certificate_of_case(&officer, case).await.unwrap()
}

#[tokio::test]
async fn a_restart_that_destroys_damaged_work_is_counted_and_so_are_its_copies() {
    const MEMO: &[u8] = &[b'm'; 5000];
    for file in [String::new(), format!(" {}", attestry_proof::hash::Hash::of(MEMO).to_hex())] {
        let office = Office::on(crate::api::clock::start().await).await;
        let [damaged, copy, sound] = [(); 3].map(|()| new_id());
        for (id, memo) in [(damaged, MEMO), (copy, MEMO), (sound, b"Other work")] {
            cleared(&office, id, memo).await;
        }
        let mut scene = office.scene;
        let _never_repaired = damage(&scene.server, damaged).await;
        let case = scene.objected_to(&[format!("{damaged}{file}"), sound.to_string()]).await;
        scene.server.service.follow_cases().await.unwrap();
        let (early, found) = findings(&scene, case).await;
        assert_eq!((early.not_erased, found.copies), (1, 1));

        scene.server = crate::api::clock::restarted(scene.server).await;
        scene.server.service.follow_cases().await.unwrap();
        let (certificate, _) = findings(&scene, case).await;
        let erased =
            &certificate.erasures.iter().find(|it| it.erased.subject.0 == damaged).unwrap().erased;
        assert!(erased.objects_deleted > 0 && erased.keys_destroyed > 0, "{erased:?}");
    }
}

#[tokio::test]
async fn a_restart_as_soon_as_an_order_is_in_the_journal_still_bans_its_files() {
    const MEMO: &[u8] = &[b'm'; 5000];
    let office = Office::on(crate::api::clock::start().await).await;
    let (work, mut scene) = (cleared(&office, new_id(), MEMO).await, office.scene);
    let case = scene.objected_to(&lines(&[work.id])).await;
    let is_journaled = || !scene.server.service.log().journal().records().unwrap().is_empty();
    tokio::select! {
        biased;
        _ = scene.server.service.follow_cases() => panic!("it ended first"),
        () = std::future::poll_fn(|_| if is_journaled() { std::task::Poll::Ready(()) } else { std::task::Poll::Pending }) => {}
    }
    scene.server = crate::api::clock::restarted(scene.server).await;
    scene.server.service.follow_cases().await.unwrap();
    assert_eq!(progress(&scene, case).await["erased"], 1);
    assert!(
        Work::with_files(
            &scene.server,
            &scene.owner,
            [&[("brief.txt", b"Another.")], &[("memo.txt", MEMO)]]
        )
        .await
        .is_err()
    );
}

#[tokio::test]
async fn only_a_pack_for_legal_has_quarantined_files_and_only_it_counts_as_an_export() {
    let scene = Scene::on(crate::api::clock::start().await).await;
    let (Scene { server, first, .. }, ids) = (&scene, submit(&scene, 1).await);
    let case = scene.decided_against(&lines(&ids)).await;
    for (reader, status) in
        [("contractor", 400), ("reviewer", 400), ("auditor", 400), ("public", 200), ("legal", 200)]
    {
        for (natives, status) in [(false, 200), (true, status)] {
            let request =
                json!({ "of": { "submissions": ids }, "reader": reader, "natives": natives });
            server
                .post("/api/v1/packs?purpose=legal")
                .json(&request)
                .by(first)
                .send()
                .await
                .status(status);
        }
    }
    server
        .step(first, case, &crate::api::support::Step::new("remediating", "erasure-approved"))
        .await;
    server.service.follow_cases().await.unwrap();
    assert_eq!(findings(&scene, case).await.1.exports, 1);
}

#[tokio::test]
async fn only_a_pack_for_legal_has_a_held_draft_whose_erasure_is_ordered() {
    const MEMO: &[u8] = &[b'm'; 5000];
    let office = Office::on(crate::api::clock::start().await).await;
    let (work, scene @ Scene { server, first, .. }) =
        (cleared(&office, new_id(), MEMO).await, &office.scene);
    let portal = crate::api::portal::Portal::new(server, "portal", &["create"]).await;
    let (draft, matter) =
        (portal.prepare_with("copy", "owner@example.org", MEMO.into()).await, matter_id());
    server.send(&hold(server, first, matter, hold_on(&[draft])), first).await.status(201);
    let export = |of: &Value, reader| {
        let request = json!({ "of": of, "reader": reader, "natives": true });
        server.post("/api/v1/packs?purpose=legal").json(&request).by(first).send()
    };
    let held = json!({ "hold": matter });
    let person = json!({ "person": scene.owner.thumbprint().to_string() });
    let has_draft = async |of, reader| {
        let files = crate::api::matters::unzipped(&export(of, reader).await.status(200).body);
        files.keys().any(|path| path.starts_with("drafts/"))
    };
    assert!(!has_draft(&held, "auditor").await && has_draft(&person, "contractor").await);
    scene.objected_to(&lines(&[work.id])).await;
    server.service.follow_cases().await.unwrap();
    assert!(!has_draft(&person, "contractor").await);
    assert!(!has_draft(&held, "auditor").await && has_draft(&held, "legal").await);
}

/// If the database answers without delay, one poll can take the erasure past the point of no return before the hold is sent.
/// Such an attempt proves nothing, so it is repeated.
#[tokio::test]
async fn a_hold_that_comes_during_the_search_for_copies_stops_the_erasure() {
    for _ in 0..5 {
        let office = Office::on(crate::api::clock::start().await).await;
        // Storing the marks of its text is the last write before that point.
        let text = String::from_iter((0..600).map(|number| {
            format!(
                "word{} ",
                char::from_u32(0x61 + number % 26)
                    .unwrap()
                    .to_string()
                    .repeat(1 + number as usize / 26)
            )
        }));
        let (work, scene @ Scene { server, .. }) =
            (cleared(&office, new_id(), text.as_bytes()).await, &office.scene);
        let case = scene.objected_to(&lines(&[work.id])).await;
        let safeguards = || server.service.log().journal().safeguards().unwrap().len();
        let (before, mut erasing) = (safeguards(), Box::pin(server.service.follow_cases()));
        // The search ends by journaling its bans.
        tokio::select! {
            biased;
            _ = &mut erasing => continue,
            () = std::future::poll_fn(|_| if safeguards() > before { std::task::Poll::Ready(()) } else { std::task::Poll::Pending }) => {}
        }
        let mut erasing = Box::pin(futures_util::future::maybe_done(erasing));
        hold_program_during(scene, erasing.as_mut(), Duration::from_secs(2)).await;
        let was_in_time = server.service.log().journal().records().unwrap().is_empty();
        erasing.as_mut().await;
        erasing.as_mut().take_output().unwrap().unwrap();
        if was_in_time {
            let expected = json!({ "is_running": true, "total": 1, "ordered": 1, "searched": 1, "erased": 0, "held": 1, "failed": [] });
            assert_eq!(progress(scene, case).await, expected);
            assert_eq!(server.service.vault().not_destroyed(&[work.id]).await.unwrap(), [work.id]);
            return;
        }
    }
    panic!("every hold came after the point of no return");
}

#[tokio::test]
async fn the_exposure_and_the_certificate_count_the_same_exports_of_an_erased_file() {
    const MEMO: &[u8] = &[b'm'; 5000];
    let office = Office::on(crate::api::clock::start().await).await;
    let (id, scene @ Scene { server, first, .. }) =
        (cleared(&office, new_id(), MEMO).await.id, &office.scene);
    let case = scene
        .objected_to(&[format!("{id} {}", attestry_proof::hash::Hash::of(MEMO).to_hex())])
        .await;
    export(scene, &[id], true).await;
    server.service.follow_cases().await.unwrap();
    export(scene, &[id], true).await;
    let rows = server
        .get(format!("/api/v1/cases/{case}/exposure?purpose=legal"))
        .by(first)
        .send()
        .await
        .status(200)
        .json();
    let exported = rows.as_array().unwrap().iter().find(|it| it["activity"] == "exported").unwrap();
    assert_eq!((&exported["count"], findings(scene, case).await.1.exports), (&json!(1), 1));
    let text = super::scope::certificate(scene, case).await;
    assert!(text.contains("Small files are stored together"), "{text}");
}

#[tokio::test]
async fn a_hold_checks_the_statuses_of_its_own_work_and_of_no_other() {
    let scene = crate::api::releases::Scene::on(crate::api::clock::start().await).await;
    let server = &scene.server;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let officer = server.person(&["legal"], "lena@example.org").await;
    let (ids, matters) =
        ([scene.cleared().await.id, scene.cleared().await.id], [matter_id(), matter_id()]);
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    for (id, matter) in ids.into_iter().zip(matters) {
        server.send(&hold(server, &officer, matter, hold_on(&[id])), &officer).await.status(201);
    }
    server.settle().await;
    // The end of a hold requests a check of every suspended member.
    server
        .send(&crate::api::support::hold_release(server, &officer, matters[0]), &officer)
        .await
        .status(201);
    let left =
        server.service.ledger().releases().recalls().unwrap().status_checks(10).await.unwrap();
    assert_eq!(Vec::from_iter(left.iter().map(|(_, id)| *id)), ids[1..]);
}

/// Places a hold while an erasure takes one step per `pace`. If it stood still, it might keep a connection that the hold needs.
async fn hold_program_during(
    scene: &Scene,
    mut erasing: Pin<&mut impl Future>,
    pace: Duration,
) -> Uuid {
    let (Scene { server, first, .. }, id) = (scene, matter_id());
    let statement = hold(server, first, id, attestry_proof::payload::hold::HoldScope::Program);
    let mut sent = Box::pin(server.send(&statement, first));
    loop {
        if let Ok(answer) = tokio::time::timeout(pace, &mut sent).await {
            answer.status(201);
            return id;
        }
        let _ = erasing.as_mut().now_or_never();
    }
}

/// Each round lets the erasure get further before the hold comes, until the hold comes too late.
#[tokio::test]
async fn a_hold_that_is_acknowledged_before_the_journal_has_the_order_stops_the_erasure() {
    let office = Office::on(crate::api::clock::start().await).await;
    let scene @ Scene { server, first, .. } = &office.scene;
    let is_journaled = || !server.service.log().journal().records().unwrap().is_empty();
    let work = cleared(&office, new_id(), &[b'm'; 5000]).await;
    scene.objected_to(&lines(&[work.id])).await;
    for steps in (0..).step_by(3) {
        let mut erasing = Box::pin(futures_util::future::maybe_done(server.service.follow_cases()));
        let mut taken = 0;
        std::future::poll_fn(|context| {
            taken += 1;
            if taken > steps || is_journaled() {
                std::task::Poll::Ready(())
            } else {
                erasing.as_mut().poll(context)
            }
        })
        .await;
        // On a busy machine, the first hold must still be in time.
        let pace = Duration::from_millis(if steps == 0 { 2_000 } else { 100 });
        let id = hold_program_during(scene, erasing.as_mut(), pace).await;
        let was_in_time = !is_journaled();
        erasing.as_mut().await;
        erasing.as_mut().take_output().unwrap().unwrap();
        let kept = server.service.vault().not_destroyed(&[work.id]).await.unwrap();
        if !was_in_time {
            assert!(steps > 0);
            return;
        }
        assert_eq!(kept, [work.id], "after {steps} steps");
        server.send(&crate::api::support::hold_release(server, first, id), first).await.status(201);
    }
}

#[tokio::test]
async fn a_zip_download_names_a_damaged_member_and_has_the_others() {
    let taken = crate::api::recipients::Taken::new().await;
    let (server, [damaged, intact]) = (taken.server(), taken.works.each_ref().map(|it| it.id));
    let session = crate::api::sessions::sign_in(server, &taken.lab).await;
    let download = async || {
        let call = session.call(server, reqwest::Method::GET, "/releases/1.0/download");
        let files = crate::api::matters::unzipped(&call.send().await.status(200).body);
        let has = |id: Uuid| files.iter().any(|it| it.0.starts_with(&format!("submissions/{id}")));
        let notice = files.iter().find(|it| it.0 == "NOT-SENT.txt");
        let named = notice.map(|it| str::from_utf8(it.1.as_ref()).unwrap().lines().last().unwrap());
        (has(damaged), has(intact), named.map(str::to_owned))
    };
    let repair = damage(server, damaged).await;
    assert_eq!(download().await, (false, true, Some(damaged.to_string())));
    repair();
    assert_eq!(download().await, (true, true, None));
}
