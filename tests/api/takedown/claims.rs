//! A claim follows its content, also after another case has erased it.

use serde_json::json;
use uuid::Uuid;

use super::{routing::noticed, scope::certificate};
use crate::api::{
    duplicates::{BRIEF, text},
    flags::Office,
    recipients::Taken,
    support::{Answer, Server, Step, Work, fsck, purged},
};

/// The secret, without every `nth` word.
fn secret(nth: u32) -> Vec<u8> {
    text(&[0..500, 1_000..1_500], nth)
}

const WHOLE: u32 = u32::MAX;

async fn submit(office: &Office, content: &[u8]) -> Result<Work, Answer> {
    let (server, owner) = (&office.scene.server, &office.scene.owner);
    let work = Work::with_files(server, owner, [BRIEF, &[("report.txt", content)]]).await?;
    work.attest(server, owner).await;
    office.accept(&work, owner).await;
    server.settle().await;
    Ok(work)
}

async fn withdraw_and_erase(office: &Office, work: &Work) -> Uuid {
    let case = office.scene.withdrawn(work).await;
    office.scene.erased(case).await;
    office.scene.server.service.catch_up().await.unwrap();
    case
}

async fn steps(office: &Office, case: Uuid, steps: &[Step<'_>]) {
    for step in steps {
        office.scene.server.step(&office.scene.first, case, step).await;
    }
}

fn upholding() -> [Step<'static>; 2] {
    [
        Step::new("reviewing", "review-begun"),
        Step::new("upheld", "secret-shown").because("It is theirs."),
    ]
}

fn rejecting() -> [Step<'static>; 3] {
    [
        Step::new("reviewing", "review-begun"),
        Step::new("rejected", "not-shown").because("It is not theirs."),
        Step::new("closed", "parties-told"),
    ]
}

async fn assert_blocked(office: &Office, works: &[&Work], flag: &str) {
    for work in works {
        assert_eq!(office.blocking(work).await, [flag]);
        assert!(!office.is_cleared(work).await);
    }
}

async fn assert_banned(office: &Office) {
    let refused = submit(office, &secret(WHOLE)).await.err().expect("the file is banned");
    refused.refused((409, "file-erased", "File was erased"));
}

#[tokio::test]
async fn withdrawn_content_stays_flagged_and_is_banned_once_the_claim_is_upheld() {
    let office = Office::on(Server::start().await).await;
    let claimed = submit(&office, &secret(WHOLE)).await.unwrap();
    let earlier = submit(&office, &secret(WHOLE)).await.unwrap();
    let case = office.scene.quarantined("trade-secret", &[claimed.id.to_string()]).await;
    withdraw_and_erase(&office, &claimed).await;

    let again = submit(&office, &secret(WHOLE)).await.unwrap();
    let edited = submit(&office, &secret(17)).await.unwrap();
    let unrelated = submit(&office, &text(&[3_000..3_500, 4_000..4_500], WHOLE)).await.unwrap();
    assert_blocked(&office, &[&earlier, &again, &edited], "disputed-content").await;

    steps(&office, case, &upholding()).await;
    assert_banned(&office).await;
    let later = submit(&office, &secret(19)).await.unwrap();
    assert_blocked(&office, &[&earlier, &again, &edited, &later], "erased-content").await;
    assert!(office.is_cleared(&unrelated).await);

    // Later steps of the case do not bring a lifted ban back.
    let lift = json!({ "sha256": attestry_proof::hash::Hash::of(&secret(WHOLE)).to_hex(), "reason": "It is public now." });
    let server = &office.scene.server;
    server.post("/api/v1/lifted-bans").json(&lift).by(&office.scene.first).send().await.status(201);
    steps(&office, case, &[Step::new("propagating", "stays-locked")]).await;
    office.scene.reaches(case, "closed").await;
    assert!(office.is_cleared(&submit(&office, &secret(WHOLE)).await.unwrap()).await);
    fsck(office.scene.server).await;
}

#[tokio::test]
async fn a_failed_claim_frees_withdrawn_content_and_a_reopened_one_finds_it_again() {
    let office = Office::on(Server::start().await).await;
    let claimed = submit(&office, &secret(WHOLE)).await.unwrap();
    let earlier = submit(&office, &secret(WHOLE)).await.unwrap();
    let case = office.scene.quarantined("trade-secret", &[claimed.id.to_string()]).await;
    withdraw_and_erase(&office, &claimed).await;
    steps(&office, case, &rejecting()).await;
    let again = submit(&office, &secret(WHOLE)).await.unwrap();
    assert!(office.is_cleared(&earlier).await && office.is_cleared(&again).await);

    steps(&office, case, &[Step::new("reopened", "new-evidence")]).await;
    assert!(!office.is_cleared(&earlier).await && !office.is_cleared(&again).await);
    assert_blocked(&office, &[&earlier, &again], "disputed-content").await;
}

#[tokio::test]
async fn a_lasting_quarantine_becomes_a_ban_when_its_content_is_withdrawn() {
    let office = Office::on(Server::start().await).await;
    let claimed = submit(&office, &secret(WHOLE)).await.unwrap();
    let case = office.scene.quarantined("trade-secret", &[claimed.id.to_string()]).await;
    steps(&office, case, &upholding()).await;
    steps(&office, case, &[Step::new("propagating", "stays-locked")]).await;
    office.scene.reaches(case, "closed").await;
    withdraw_and_erase(&office, &claimed).await;
    assert_banned(&office).await;
    assert!(certificate(&office.scene, case).await.contains("Certificate of erasure"));
}

#[tokio::test]
async fn a_notice_that_names_the_work_counts_once_an_officer_lists_it() {
    let office = Office::on(Server::start().await).await;
    let claimed = submit(&office, &secret(WHOLE)).await.unwrap();
    let case = noticed(&office.scene, &[claimed.id]).await;
    withdraw_and_erase(&office, &claimed).await;
    let again = submit(&office, &secret(WHOLE)).await.unwrap();
    assert!(office.is_cleared(&again).await, "a notice alone restricts nothing");

    let (server, officer) = (&office.scene.server, &office.scene.first);
    let list = server.case_list(officer, case, &[claimed.id.to_string()]).await;
    steps(&office, case, &[Step::new("triaged", "content-identified").concerns(list)]).await;
    assert!(!office.is_cleared(&again).await);
    assert_blocked(&office, &[&again], "disputed-content").await;
}

#[tokio::test]
async fn an_upheld_claim_gets_a_certificate_whichever_case_erased_the_content() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works: [work, _], release } = &taken;
    let (server, officer) = (taken.server(), &officers.first);
    let case = officers.quarantined("trade-secret", &[work.id.to_string()]).await;
    let withdrawal = officers.withdrawn(work).await;
    officers.upheld(withdrawal).await;
    officers.approved(withdrawal).await;
    server.step(officer, withdrawal, &Step::new("remediating", "erasure-approved")).await;
    officers.reaches(withdrawal, "propagating").await;
    let link = format!("/cases/{case}/erasure.pdf");
    let browser = crate::api::sessions::sign_in(server, officer).await;
    browser.get(server, &link).send().await.status(404);

    for step in upholding() {
        server.step(officer, case, &step).await;
    }

    assert!(super::routing::page(server, officer, &format!("/cases/{case}")).await.contains(&link));
    let text = certificate(officers, case).await;
    for words in [
        "Upheld on",
        "Erased 1 submission",
        "under another procedure",
        "Decided",
        "0 of 1 confirmed",
    ] {
        assert!(text.contains(words), "{words} is not in {text}");
    }
    let pdf = browser.get(server, &link).send().await.status(200).body;
    let report = crate::api::matters::verify(server, &[&pdf]).await.to_text(true);
    assert!(!format!("{text}{report}").contains(&withdrawal.to_string()), "{report}");

    server.send(&purged(server, lab, release, work.id), lab).await.status(201);
    assert!(certificate(officers, case).await.contains("1 of 1 confirmed"));
    server.step(officer, case, &Step::new("propagating", "stays-locked")).await;
    officers.reaches(case, "closed").await;
    assert!(certificate(officers, case).await.contains("1 of 1 confirmed"));
}

#[tokio::test]
async fn the_upload_of_a_refused_amendment_is_not_banned_with_the_claimed_work() {
    let office = Office::on(Server::start().await).await;
    let (scene, other) = (&office.scene, text(&[3_000..3_500, 4_000..4_500], WHOLE));
    let claimed = submit(&office, &secret(WHOLE)).await.unwrap();
    let unrelated = submit(&office, &other).await.unwrap();
    let case = scene.decided_against(&[claimed.id.to_string()]).await;
    let path = format!(
        "/api/v1/submissions/{}/files/{}",
        claimed.id,
        attestry_proof::hash::Hash::of(&other)
    );
    scene.server.put(path).body(other).by(&scene.owner).send().await.status(201);
    steps(&office, case, &[Step::new("remediating", "erasure-approved")]).await;
    scene.reaches(case, "closed").await;
    assert_banned(&office).await;
    assert!(office.is_cleared(&unrelated).await);
}
