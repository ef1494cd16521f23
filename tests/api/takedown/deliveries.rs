//! Deletion requests, the exposure table and `fsck` agree on what each download was sent.

use std::sync::Arc;

use attestry::service::releases::Download;
use attestry_proof::payload::access::SessionMethod;
use futures_util::StreamExt as _;
use serde_json::json;
use uuid::Uuid;

use super::{exposure::rows, matter_id, reply::package};
use crate::api::{
    clock,
    matters::{text_of, unzipped},
    recipients::{Taken, told},
    support::{Member, Server, Step, Work, fsck, hold, hold_on, hold_release, purged},
};

/// A download that is logged, and of which nothing is sent yet.
async fn begin(server: &Server, lab: &Member) -> Download {
    let key = server.service.key(lab.thumbprint()).await.unwrap();
    let release = ("pilot", "1.0");
    server.service.download_release(&key, release, None, SessionMethod::Token).await.unwrap()
}

async fn finish(server: &Server, download: Download) {
    let pieces: Vec<_> = Arc::clone(&server.service).send_release(download).collect().await;
    assert!(pieces.iter().all(Result::is_ok));
}

async fn download_while_held(taken: &Taken, lab: &Member, held: Uuid) {
    let (server, officer, id) = (taken.server(), &taken.officers.first, matter_id());
    server.send(&hold(server, officer, id, hold_on(&[held])), officer).await.status(201);
    taken.take_along(lab).await;
    server.send(&hold_release(server, officer, id), officer).await.status(201);
}

#[tokio::test]
async fn a_lab_is_not_asked_for_work_that_was_withdrawn_before_its_download_reached_it() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works: [work, _], .. } = &taken;
    let server = taken.server();
    let slow = server.person(&["consumer"], "slow@example.org").await;
    let download = begin(server, &slow).await;
    let case = officers.withdrawn(work).await;
    assert_eq!(taken.recipients(case).await.len(), 2);
    assert_eq!(rows(officers, case, "received").await.len(), 2);

    finish(server, download).await;
    let [(asked, _)] = &taken.recipients(case).await[..] else { panic!("one lab has it") };
    assert_eq!(*asked, lab.thumbprint().to_string());
    assert_eq!(rows(officers, case, "received").await.len(), 1);
    assert_eq!(taken.removals(&slow).await, json!([]));
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn a_lab_is_asked_for_what_it_was_sent_and_confirms_only_that() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works: [sent, held], release } = &taken;
    let server = taken.server();
    let other = server.person(&["consumer"], "other@example.org").await;
    download_while_held(&taken, &other, held.id).await;
    let case = officers.objected_to(&[sent.id.to_string(), held.id.to_string()]).await;
    officers.reaches(case, "propagating").await;
    assert_eq!(taken.removals(&other).await[0]["submissions"], json!([sent.id]));
    assert_eq!(taken.removals(lab).await[0]["submissions"].as_array().unwrap().len(), 2);

    for by in [lab, &other] {
        server.send(&purged(server, by, release, sent.id), by).await.status(201);
    }
    assert_eq!(taken.recipients(case).await, told(&[(lab, "due"), (&other, "purge-confirmed")]));
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn fsck_expects_no_request_to_a_lab_that_was_sent_none_of_it() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works: [held, _], .. } = &taken;
    let other = taken.server().person(&["consumer"], "other@example.org").await;
    download_while_held(&taken, &other, held.id).await;
    let case = officers.objected(held).await;
    officers.reaches(case, "propagating").await;
    assert_eq!(taken.recipients(case).await, told(&[(lab, "due")]));
    fsck(taken.officers.server).await;
}

#[tokio::test]
async fn the_exposure_gives_the_end_of_a_download_only_if_it_is_known() {
    let taken = Taken::on(clock::start().await).await;
    let Taken { officers, works: [work, _], .. } = &taken;
    let server = taken.server();
    let slow = server.person(&["consumer"], "slow@example.org").await;
    let gone = server.person(&["consumer"], "gone@example.org").await;
    let (download, _abandoned) = (begin(server, &slow).await, begin(server, &gone).await);
    clock::wait(server, 600);
    finish(server, download).await;
    let case = officers.decided_against(&[work.id.to_string()]).await;

    let files = unzipped(&package(officers, case).await.status(200).body);
    let table = String::from_utf8_lossy(&files["matter/exposure.csv"]);
    let seconds =
        |cell: &str| chrono::DateTime::parse_from_rfc3339(cell).ok().map(|it| it.timestamp());
    let received = table.lines().filter(|row| row.contains("Received it in a release"));
    let mut durations = Vec::from_iter(received.map(|row| {
        let cells = Vec::from_iter(row.rsplit(','));
        seconds(cells[2]).map(|end| (end - seconds(cells[3]).unwrap()) / 600)
    }));
    durations.sort_unstable();
    assert_eq!(durations, [None, Some(0), Some(1)], "{table}");
}

#[tokio::test]
async fn a_claimant_cannot_tell_held_work_from_other_work_that_is_not_cleared() {
    let taken = Taken::new().await;
    let Taken { officers, works: [held, _], .. } = &taken;
    let (server, officer) = (taken.server(), &officers.first);
    let unreviewed = Work::attested(server, &officers.owner).await;
    server
        .send(&hold(server, officer, matter_id(), hold_on(&[held.id])), officer)
        .await
        .status(201);
    let received = json!({ "ground": "gdpr-erasure", "received": "A letter." });
    let opened = server.post("/api/v1/cases").json(&received).by(officer).send().await;
    let case = opened.status(201).json()["case"].as_str().unwrap().parse().unwrap();
    officers.reaches(case, "acknowledged").await;
    let list =
        server.case_list(officer, case, &[held.id.to_string(), unreviewed.id.to_string()]).await;
    server.step(officer, case, &Step::new("triaged", "content-identified").concerns(list)).await;
    let files = unzipped(&package(officers, case).await.status(200).body);
    let text = text_of(&files["matter/response.pdf"]);
    assert_eq!(text.matches("The whole submission not cleared").count(), 2, "{text}");
}
