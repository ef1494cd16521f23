//! A file on which the reader fails costs only that file.

use attestry_proof::{
    hash::Hash,
    payload::{
        Payload,
        access::AccessPurpose,
        hold::{HeldByQuery, HoldScope},
        scan::Scan,
    },
};
use attestry_service::{kernel::access::Stated, legal::search::LookedFor};
use serde_json::{Value, json};

use crate::{
    api::{
        duplicates::text,
        flags::Office,
        portal::Portal,
        sessions::sign_in,
        support::{Files, Member, Server, Step, Work, fsck, hold, review},
        takedown::{Scene, matter_id, notice},
    },
    support::{TIMEOUT, worker::TestWorker},
};

const MEMO: &[u8] = b"The lease of the cold store is renewed on the terms of last year.";

async fn last_scan(server: &Server, work: &Work) -> Option<Scan> {
    let index = server.service.ledger().submission(work.id).await.unwrap().unwrap().scan?;
    let (bytes, _) = server.service.payload_of(work.id, index).await.unwrap().unwrap();
    let Payload::Scan(scan) = Payload::parse(&bytes, true).unwrap() else { panic!("no scan") };
    Some(scan.body().clone())
}

async fn search(server: &Server, officer: &Member) -> Value {
    let searched = server.post("/api/v1/searches?purpose=legal").json(&json!({ "words": "lease" }));
    searched.by(officer).send().await.status(200).json()
}

async fn named(server: &Server, officer: &Member) -> Value {
    let body = json!({ "search": { "words": "lease" } });
    let searched = server.post("/api/v1/searches/content?purpose=legal").json(&body);
    searched.by(officer).send().await.status(200).json()["reader_failures"].take()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_attachment_is_named_and_can_be_read_again() {
    let program = TestWorker::new("abort");
    let server = Server::with_workers(program.settings(TIMEOUT)).await;
    let officer = server.person_in("operations", &["legal"], "lea@example.org").await;
    let other = server.person_in("main", &["contractor"], "ada@example.org").await;
    let sent = server.post("/api/v1/notices").json(&notice(&server, "dsa-notice")).send().await;
    let sent = sent.status(201).json();
    server.service.catch_up().await.unwrap();
    let (case, link) = (sent["case"].as_str().unwrap(), sent["link"].as_str().unwrap());
    let path = link.strip_prefix(&server.url).unwrap();
    server.post(format!("{path}/files?name=letter.txt")).body(MEMO).send().await.status(201);
    let failed = async || Some(named(&server, &officer).await).filter(Value::is_array);
    let failed = server.until("the failure", failed).await;
    assert_eq!((&failed[0]["kind"], &failed[0]["id"]), (&json!("attachment"), &json!(case)));
    assert!(failed[0]["path"].as_str().unwrap().ends_with("letter.txt"), "{failed}");

    program.turn("real");
    let reread = || server.post(format!("/api/v1/rereads/{case}")).json(&json!({}));
    reread().by(&other).send().await.status(404);
    assert_eq!(reread().by(&officer).send().await.status(200).json()["queued"], true);
    let body = json!({ "search": { "words": "lease" } });
    let found = async || {
        let searched = server.post("/api/v1/searches/content?purpose=legal").json(&body);
        Some(searched.by(&officer).send().await.json()).filter(|it| it["other"]["total"] == 1)
    };
    assert_eq!(server.until("the index", found).await["reader_failures"], Value::Null);
}

#[tokio::test(flavor = "multi_thread")]
async fn it_is_not_read_blocks_clearance_shows_in_searches_and_can_be_read_again() {
    let program = TestWorker::new("abort");
    let server = Server::with_workers(program.settings(TIMEOUT)).await;
    let owner = server.person_in("main", &["contractor"], "ada@example.org").await;
    let reviewer = server.person_in("main", &["reviewer"], "bob@example.org").await;
    let officer = server.person_in("main", &["legal"], "lea@example.org").await;
    let Ok(work) = Work::with_files(
        &server,
        &owner,
        [&[("request.txt", b"Please write it.")], &[("memo.txt", MEMO)]],
    )
    .await
    else {
        panic!("refused")
    };
    work.attest(&server, &owner).await;
    server.service.scan_due().await.unwrap();

    let scan = last_scan(&server, &work).await.unwrap();
    assert_eq!((scan.not_read, scan.unaccepted_count), (2, 4));
    let report =
        server.service.vault().open_file(work.id, scan.report_sha256.0, None).await.unwrap();
    let report: Value = serde_json::from_slice(&report.into_bytes().await.unwrap()).unwrap();
    assert_eq!(report["findings"][0]["why"], "Not scanned, because the reader crashed");
    assert_eq!(report["notRead"][0]["path"], json!(["memo.txt"]));
    let leaves = work.leaves(&server, &owner).await;
    server.send(&review(&server, &reviewer, work.id, &leaves, true), &reviewer).await;
    let record = server.service.ledger().submission(work.id).await.unwrap().unwrap();
    assert!(record.cleared.is_empty());
    server
        .until("the index", async || (search(&server, &officer).await["unread"] == 1).then_some(()))
        .await;
    // A failure is remembered, so nothing tries these files again by itself.
    let starts = program.starts();
    assert_eq!(
        (search(&server, &officer).await["found"].clone(), program.starts()),
        (json!([]), starts)
    );

    let failures = named(&server, &officer).await;
    let memo = json!({ "kind": "submission", "id": work.id, "path": "memo.txt", "reason": "the reader crashed" });
    assert_eq!((&failures[0], failures.as_array().unwrap().len()), (&memo, 2));
    let by_excerpt = json!({ "excerpt": "the cold store is renewed" });
    let searched = server.post("/api/v1/searches?purpose=legal").json(&by_excerpt);
    assert_eq!(searched.by(&officer).send().await.status(200).json()["unread"], 1);
    let stranger = server.person_in("operations", &["admin"], "sam@example.org").await;
    let refused = server.post(format!("/api/v1/rereads/{}", work.id)).json(&json!({}));
    refused.by(&stranger).send().await.status(404);
    let browser = sign_in(&server, &owner).await;
    let page = browser.get(&server, format!("/submissions/{}", work.id)).send().await.status(200);
    assert!(
        String::from_utf8_lossy(&page.body).contains("<bdi>memo.txt</bdi>: Reading it failed.")
    );

    program.turn("real");
    let reread = async || {
        server
            .post(format!("/api/v1/rereads/{}", work.id))
            .json(&json!({}))
            .by(&reviewer)
            .send()
            .await
            .status(200)
            .json()
    };
    let queued = reread().await;
    assert_eq!(
        (&queued["queued"], &queued["files"][0]),
        (
            &json!(true),
            &json!({ "sha256": Hash::of(MEMO).to_hex(), "reason": "the reader crashed" })
        )
    );
    server
        .until("a new scan", async || {
            last_scan(&server, &work).await.filter(|scan| scan.not_read == 0)
        })
        .await;
    let found = server
        .until("the index", async || {
            Some(search(&server, &officer).await).filter(|it| it["found"] != json!([]))
        })
        .await;
    assert_eq!(found["unread"], 0);
    assert_eq!(reread().await, json!({ "queued": false, "files": [] }));
    fsck(server).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_file_is_blamed_when_no_worker_starts() {
    let program = TestWorker::new("absent");
    let server = Server::with_workers(program.settings(TIMEOUT)).await;
    let owner = server.person_in("main", &["contractor"], "ada@example.org").await;
    let Ok(work) = Work::with_files(
        &server,
        &owner,
        [&[("request.txt", b"Please write it.")], &[("memo.txt", MEMO)]],
    )
    .await
    else {
        panic!("refused")
    };
    work.attest(&server, &owner).await;
    assert!(server.service.scan_due().await.is_err() && last_scan(&server, &work).await.is_none());
    program.turn("real");
    server.service.scan_due().await.unwrap();
    assert_eq!(last_scan(&server, &work).await.unwrap().not_read, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_queued_once_the_failed_files_are_erased() {
    let program = TestWorker::new("abort");
    let scene = Scene::on(Server::with_workers(program.settings(TIMEOUT)).await).await;
    let (server, owner) = (&scene.server, &scene.owner);
    let Ok(work) = Work::with_files(server, owner, [&[("a.txt", MEMO)], &[("b.txt", MEMO)]]).await
    else {
        panic!("refused")
    };
    work.attest(server, owner).await;
    server.service.scan_due().await.unwrap();
    let case = scene.objected_to(&[format!("{} {}", work.id, Hash::of(MEMO))]).await;
    scene.reaches(case, "closed").await;
    let reread = server.post(format!("/api/v1/rereads/{}", work.id)).json(&json!({}));
    let answer = reread.by(&scene.first).send().await.status(200).json();
    assert_eq!(answer, json!({ "queued": false, "files": [] }));
}

/// A submission on which the reader has failed, with this deliverable.
async fn failed_work(scene: &Scene, deliverable: &[u8]) -> Work {
    let (server, owner) = (&scene.server, &scene.owner);
    let sides: [Files<'_>; 2] = [&[("a.txt", b"Please write it.")], &[("b.txt", deliverable)]];
    let work = Work::with_files(server, owner, sides).await.unwrap();
    work.attest(server, owner).await;
    server.service.scan_due().await.unwrap();
    let is_named = async || named(server, &scene.first).await.is_array().then_some(());
    server.until("the failure", is_named).await;
    work
}

async fn hold_by(scene: &Scene, words: &str) {
    let found = HeldByQuery { query: words.parse().unwrap(), submissions: vec![] };
    let placed = hold(&scene.server, &scene.first, matter_id(), HoldScope::Query(found));
    scene.server.send(&placed, &scene.first).await.status(201);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_file_is_read_before_its_erasure_so_that_edited_copies_are_flagged() {
    let program = TestWorker::new("abort");
    let office = Office::on(Server::with_workers(program.settings(TIMEOUT)).await).await;
    let scene = &office.scene;
    let report = |nth| text(&[0..500, 1_000..1_500], nth);
    let erased = failed_work(scene, &report(u32::MAX)).await;
    program.turn("real");
    scene.reaches(scene.objected(&erased).await, "closed").await;

    let edited = report(17);
    let sides: [Files<'_>; 2] = [&[("a.txt", b"Please write it.")], &[("c.txt", &edited)]];
    let copy = Work::with_files(&scene.server, &scene.owner, sides).await.unwrap();
    copy.attest(&scene.server, &scene.owner).await;
    office.accept(&copy, &scene.owner).await;
    assert_eq!(office.blocking(&copy).await, ["erased-content"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_file_is_read_before_it_is_destroyed_under_a_keyword_hold() {
    let program = TestWorker::new("abort");
    let scene = Scene::on(Server::with_workers(program.settings(TIMEOUT)).await).await;
    let server = &scene.server;
    let work = failed_work(&scene, MEMO).await;
    let portal = Portal::new(server, "acme", &["create", "erase"]).await;
    let draft = portal.prepare("Quillfeather", "owner@example.org").await;
    let has_failed = async || {
        named(server, &scene.first).await.to_string().contains(&draft.to_string()).then_some(())
    };
    server.until("the draft's failure", has_failed).await;
    let case = scene.decided_against(&[work.id.to_string()]).await;
    hold_by(&scene, "lease OR Quillfeather").await;

    // An officer of operations can ask for another attempt, but does not learn the files.
    let visitor = server.person_in("operations", &["legal"], "op@example.org").await;
    let reread = server.post(format!("/api/v1/rereads/{draft}")).json(&json!({})).by(&visitor);
    assert_eq!(reread.send().await.status(200).json(), json!({ "queued": true, "files": [] }));
    server.until("the draft's failure", has_failed).await;

    program.turn("real");
    portal.erase(draft).await.status(409);
    let step = Step::new("remediating", "erasure-approved");
    let refused = server.try_step(&scene.first, case, &step).await;
    assert!(refused.json().to_string().contains("hold"), "{}", refused.json());
    assert_eq!(scene.state(case).await, "upheld");
    // That attempt did not scan, so the page still offers one that does.
    let browser = sign_in(server, &scene.first).await;
    let page = browser.get(server, format!("/submissions/{}?purpose=legal", work.id)).send().await;
    assert!(String::from_utf8_lossy(&page.status(200).body).contains("/reread"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_that_fails_again_is_still_erased_under_a_keyword_hold() {
    let program = TestWorker::new("abort");
    let scene = Scene::on(Server::with_workers(program.settings(TIMEOUT)).await).await;
    let work = failed_work(&scene, MEMO).await;
    hold_by(&scene, "lease").await;
    scene.reaches(scene.objected(&work).await, "closed").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_read_that_hangs_delays_no_erasure_of_other_work() {
    let program = TestWorker::new("real");
    let office = Office::on(Server::with_workers(program.settings(TIMEOUT * 10)).await).await;
    let (scene, report) = (&office.scene, text(&[0..500, 1_000..1_500], u32::MAX));
    let (server, owner) = (&scene.server, &scene.owner);
    let submit = async |file: &[u8]| {
        let sides: [Files<'_>; 2] = [&[("a.txt", b"Please write it.")], &[("b.txt", file)]];
        let work = Work::with_files(server, owner, sides).await.unwrap();
        work.attest(server, owner).await;
        work
    };
    let (first, second) =
        (submit(&report).await, submit(&text(&[5_000..5_500, 6_000..6_500], 9)).await);
    let case = scene.decided_against(&[second.id.to_string()]).await;
    // An erasure ends the idle workers, so the next read gets one that hangs.
    scene.reaches(scene.objected(&first).await, "closed").await;
    program.turn("hang");
    let starts = program.starts();
    submit(MEMO).await;
    let is_read = async || {
        search(server, &scene.first).await;
        (program.starts() > starts).then_some(())
    };
    server.until("a worker", is_read).await;
    server.step(&scene.first, case, &Step::new("remediating", "erasure-approved")).await;
    scene.reaches(case, "closed").await;
}

/// Submits a report as a new contractor.
async fn report_by(scene: &Scene, address: &str, report: &[u8]) -> (Work, Member) {
    let author = scene.server.person(&["contractor"], address).await;
    let sides: [Files<'_>; 2] = [&[("a.txt", b"Please write it.")], &[("c.txt", report)]];
    let work = Work::with_files(&scene.server, &author, sides).await.unwrap();
    work.attest(&scene.server, &author).await;
    (work, author)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_loses_its_clearance_once_the_unread_original_is_read() {
    let program = TestWorker::new("abort");
    let office = Office::on(Server::with_workers(program.settings(TIMEOUT)).await).await;
    let (scene, report) = (&office.scene, |nth| text(&[0..500, 1_000..1_500], nth));
    let server = &scene.server;
    let original = failed_work(scene, &report(u32::MAX)).await;
    program.turn("real");
    let (copy, copier) = report_by(scene, "ben@example.org", &report(17)).await;
    server.service.scan_due().await.unwrap();
    office.accept(&copy, &copier).await;
    assert!(office.is_cleared(&copy).await);

    let reread = server.post(format!("/api/v1/rereads/{}", original.id)).json(&json!({}));
    reread.by(&scene.owner).send().await.status(200);
    let is_flagged = async || (!office.is_cleared(&copy).await).then_some(());
    server.until("the comparison", is_flagged).await;
    assert_eq!(office.blocking(&copy).await, ["duplicate"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_loses_its_clearance_once_the_slow_original_is_read() {
    let program = TestWorker::new("late");
    let office = Office::on(Server::with_workers(program.settings(TIMEOUT * 10)).await).await;
    let (scene, report) = (&office.scene, |nth| text(&[0..500, 1_000..1_500], nth));
    let server = &scene.server;
    report_by(scene, "ann@example.org", &report(u32::MAX)).await;
    server.until("a slow worker", async || program.is_waiting().then_some(())).await;
    let (copy, copier) = report_by(scene, "ben@example.org", &report(17)).await;
    office.accept(&copy, &copier).await;
    server.until("the clearance", async || office.is_cleared(&copy).await.then_some(())).await;

    program.resume();
    let is_flagged = async || (!office.is_cleared(&copy).await).then_some(());
    server.until("the comparison", is_flagged).await;
    assert_eq!(office.blocking(&copy).await, ["duplicate"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn reads_that_hang_in_every_slot_delay_no_hold_and_no_erasure() {
    let program = TestWorker::new("real");
    let scene = Scene::on(Server::with_workers(program.settings(TIMEOUT * 10)).await).await;
    let server = &scene.server;
    let mut reports = Vec::new();
    for (address, from) in [("ann@example.org", 0), ("ben@example.org", 5_000)] {
        let report = text(&[from..from + 500, from + 1_000..from + 1_500], u32::MAX);
        reports.push(report_by(&scene, address, &report).await.0);
    }
    let case = scene.decided_against(&[reports[1].id.to_string()]).await;
    // An erasure ends the idle workers, so the next reads get workers that hang.
    scene.reaches(scene.objected(&reports[0]).await, "closed").await;
    program.turn("hang");
    // More than the index ever reads at once.
    for at in 0..9 {
        report_by(&scene, &format!("slow{at}@example.org"), MEMO).await;
    }
    let officer = server.service.key(scene.first.thumbprint()).await.unwrap();
    let looked_for = LookedFor { words: Some("lease".into()), ..LookedFor::default() };
    let session = attestry_http::purpose::session_method(None);
    let stated = Stated { purpose: Some(AccessPurpose::Legal), note: None, session };
    let service = server.service.detailed();
    let found = service.found_to_hold(&officer, "lease".parse().unwrap(), looked_for, &stated);
    let scope = tokio::time::timeout(TIMEOUT, found).await.unwrap().unwrap();
    let id = matter_id();
    server.send(&hold(server, &scene.first, id, scope), &scene.first).await.status(201);
    let browser = sign_in(server, &scene.first).await;
    let page = browser.get(server, format!("/holds/{id}")).send().await.status(200);
    assert!(String::from_utf8_lossy(&page.body).contains("submissions are still being read"));

    server.step(&scene.first, case, &Step::new("remediating", "erasure-approved")).await;
    scene.reaches(case, "closed").await;
}

#[tokio::test]
async fn a_programs_officer_searches_the_attachments_of_the_notices_that_they_handle() {
    let scene = Scene::new().await;
    let server = &scene.server;
    Work::attested(server, &scene.owner).await;
    let stranger = server.person_in("main", &["legal"], "far@example.org").await;
    let sent = server.post("/api/v1/notices").json(&notice(server, "dsa-notice")).send().await;
    let sent = sent.status(201).json();
    server.service.catch_up().await.unwrap();
    let path = sent["link"].as_str().unwrap().strip_prefix(&server.url).unwrap();
    server.post(format!("{path}/files?name=letter.txt")).body(MEMO).send().await.status(201);
    let found = async |officer: &Member| {
        let body = json!({ "search": { "words": "lease" } });
        let searched = server.post("/api/v1/searches/content?purpose=legal").json(&body);
        searched.by(officer).send().await.status(200).json()["other"].take()
    };
    let is_found = async || (found(&scene.first).await["total"] == 1).then_some(());
    server.until("the index", is_found).await;
    assert_eq!(found(&stranger).await, json!({ "found": [], "total": 0, "unread": 0 }));
}
