//! A file on which the reader fails costs only that file.

use attestry_proof::{
    hash::Hash,
    payload::{Payload, scan::Scan},
};
use serde_json::{Value, json};

use crate::{
    api::support::{Member, Server, Work, fsck, review},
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

    program.turn("real");
    let reread = async || {
        server
            .post(format!("/api/v1/submissions/{}/reread", work.id))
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
