//! The exposure table, the list of runs and the certificate say where the content really went.

use reqwest::Method;
use serde_json::{Value, json};
use uuid::Uuid;

use super::{Scene, scope::certificate};
use crate::api::{
    duplicates::{BRIEF, text},
    flags::Office,
    recipients::Taken,
    reports::says,
    sessions::sign_in,
    support::{Call, Member, Server, Step, Work, new_id, purged, used},
};

const RELEASES: &str = "/api/v1/programs/pilot/releases";
/// The days on which the tests' runs and deletions take place.
const BEFORE_DELETION: &str = "2026-02-03";
const AFTER_DELETION: &str = "2026-02-05";

pub(super) async fn rows(scene: &Scene, case: Uuid, activity: &str) -> Vec<Value> {
    let call = scene.server.get(format!("/api/v1/cases/{case}/exposure")).by(&scene.first);
    let rows = call.send().await.status(200).json();
    rows.as_array().unwrap().iter().filter(|it| it["activity"] == activity).cloned().collect()
}

async fn train(
    server: &Server,
    lab: &Member,
    release: &Value,
    model: &str,
    day: &str,
    only: &[Uuid],
) {
    let report = used(server, lab, release, model, only).edit("evaluation", "training");
    let used_at = |day| format!(r#""used_at":"{day}"#);
    let report = report.edit("Finch 2", model).edit(&used_at(BEFORE_DELETION), &used_at(day));
    server.send(&report, lab).await.status(201);
}

#[tokio::test]
async fn a_run_counts_only_for_what_its_lab_had_at_the_time() {
    let taken = Taken::new().await;
    let Taken { officers, lab, works: [work, _], .. } = &taken;
    let server = taken.server();
    let admin = server.person(&["admin"], "ida@example.org").await;
    let late = server.person(&["consumer"], "late@example.org").await;
    let colleague = server.person(&["consumer"], "colleague@example.org").await;
    let body = json!({ "version": "2.0", "purpose": "training" });
    let release = server.post(RELEASES).json(&body).by(&admin).send().await.status(201).json();
    let content = format!("{RELEASES}/2.0/content");
    server.get(&content).by(lab).send().await.status(200);
    train(server, lab, &release, "model-early", BEFORE_DELETION, &[]).await;

    let case = officers.objected(work).await;
    officers.reaches(case, "propagating").await;
    server.get(&content).by(&late).send().await.status(200);
    train(server, &late, &release, "clean-never-had-it", AFTER_DELETION, &[]).await;
    train(server, &colleague, &release, "model-of-a-colleague", AFTER_DELETION, &[]).await;
    server.send(&purged(server, lab, &release, work.id), lab).await.status(201);
    train(server, lab, &release, "clean-after-deletion", AFTER_DELETION, &[]).await;
    train(server, lab, &release, "model-reported-late", BEFORE_DELETION, &[]).await;
    train(server, lab, &release, "model-that-names-it", AFTER_DELETION, &[work.id]).await;

    let expected =
        ["model-early", "model-of-a-colleague", "model-reported-late", "model-that-names-it"];
    let listed = server.get(format!("/api/v1/uses?case={case}")).by(&officers.first).send().await;
    for runs in [
        rows(officers, case, "trained").await,
        listed.status(200).json().as_array().unwrap().clone(),
    ] {
        let mut models = Vec::from_iter(runs.iter().map(|it| it["model"].as_str().unwrap()));
        models.sort_unstable();
        assert_eq!(models, expected);
    }
    let text = certificate(officers, case).await;
    assert!(
        text.contains("3 models trained on it; 1 model possibly") && !text.contains("clean-"),
        "{text}"
    );
}

#[tokio::test]
async fn a_head_request_is_no_download() {
    let taken = Taken::new().await;
    let server = taken.server();
    let lab = server.person(&["consumer"], "curious@example.org").await;
    let made = server.post(format!("{RELEASES}/1.0/links")).json(&json!({})).by(&lab).send().await;
    let link = made.status(201).json()["link"].as_str().unwrap().replace(&server.url, "");
    let browser = sign_in(server, &lab).await;
    let head = |path: &str| Call::new(server, Method::HEAD, path);
    for call in [
        head(&link),
        head(&format!("{RELEASES}/1.0/content")).by(&lab),
        browser.call(server, Method::HEAD, "/releases/1.0/download"),
    ] {
        assert!(call.send().await.status(200).header("content-type").starts_with("application/"));
    }
    head(&format!("{RELEASES}/1.0/content")).by(&taken.officers.owner).send().await.status(403);
    head(&format!("{RELEASES}/9.0/content")).by(&lab).send().await.status(404);

    let case = taken.officers.objected(&taken.works[0]).await;
    taken.officers.reaches(case, "propagating").await;
    assert_eq!(rows(&taken.officers, case, "received").await.len(), 1);
    assert_eq!(taken.recipients(case).await, crate::api::recipients::told(&[(&taken.lab, "due")]));
}

#[tokio::test]
async fn a_copy_in_another_submission_is_exposure_too() {
    let office = Office::on(Server::start().await).await;
    let (scene, secret) = (&office.scene, text(&[0..500, 1_000..1_500], u32::MAX));
    let (server, owner) = (&scene.server, &scene.owner);
    let submit = async || {
        let work = Work::with_files(server, owner, [BRIEF, &[("a.txt", &secret)]]).await.unwrap();
        work.attest(server, owner).await;
        office.accept(&work, owner).await;
        work
    };
    let copy = submit().await;
    let admin = server.person(&["admin"], "ida@example.org").await;
    let lab = server.person(&["consumer"], "lab@example.org").await;
    let body = json!({ "version": "1", "purpose": "training" });
    let release = server.post(RELEASES).json(&body).by(&admin).send().await.status(201).json();
    server.get(format!("{RELEASES}/1/content")).by(&lab).send().await.status(200);
    train(server, &lab, &release, "Heron", BEFORE_DELETION, &[]).await;

    let case = scene.objected(&submit().await).await;
    scene.reaches(case, "closed").await;
    for activity in ["received", "trained"] {
        let [row] = &rows(scene, case, activity).await[..] else { panic!("no row for {activity}") };
        assert_eq!(row["release"], "pilot 1 (a copy in another submission)");
        assert_eq!(row["submissions"], json!([copy.id]));
    }
    let text = certificate(scene, case).await;
    for words in ["1 recipient downloaded a copy", "1 model trained", "Heron", "any other program"]
    {
        assert!(text.contains(words), "{words} is not in {text}");
    }
}

#[tokio::test]
async fn a_model_counts_once_and_the_letter_tells_of_a_stored_copy() {
    let office = Office::on(Server::start().await).await;
    let (scene, secret) = (&office.scene, text(&[0..500, 1_000..1_500], u32::MAX));
    let (server, owner) = (&scene.server, &scene.owner);
    let admin = server.person(&["admin"], "ida@example.org").await;
    let lab = server.person(&["consumer"], "lab@example.org").await;
    let mut claimed = Uuid::nil();
    for version in ["1", "2"] {
        let work = Work::with_files(server, owner, [BRIEF, &[("a.txt", &secret)]]).await.unwrap();
        work.attest(server, owner).await;
        office.accept(&work, owner).await;
        claimed = work.id;
        let body = json!({ "version": version, "purpose": "training" });
        let release = server.post(RELEASES).json(&body).by(&admin).send().await.status(201).json();
        server.get(format!("{RELEASES}/{version}/content")).by(&lab).send().await.status(200);
        train(server, &lab, &release, "Heron", BEFORE_DELETION, &[]).await;
    }
    let case = scene.objected_to(&[claimed.to_string()]).await;
    let is_erased = async || (scene.state(case).await != "remediating").then_some(());
    scene.until("the erasure", is_erased).await;
    let text = certificate(scene, case).await;
    assert!(text.contains("1 model trained"), "{text}");
    let reply = server.get(format!("/api/v1/cases/{case}/reply")).by(&scene.first).send().await;
    let draft = reply.status(200).json()["draft"].to_string();
    assert!(draft.contains("in 1 submission outside this case"), "{draft}");
}

#[tokio::test]
async fn a_copy_in_an_earlier_version_counts_for_the_releases_that_had_it() {
    // Whether the copy is edited, and whether it is amended only after the claim.
    for (nth, is_amended_late) in [(40, false), (40, true), (u32::MAX, false)] {
        let office = Office::on(Server::start().await).await;
        let (scene, words) = (&office.scene, [0..500, 1_000..1_500]);
        let (server, owner, officer) = (&scene.server, &scene.owner, &scene.first);
        let admin = server.person(&["admin"], "ida@example.org").await;
        let lab = server.person(&["consumer"], "lab@example.org").await;
        let submit = async |id, content: Vec<u8>| {
            let work =
                Work::under(id, server, owner, [BRIEF, &[("a.txt", &content)]]).await.unwrap();
            work.attest(server, owner).await;
            office.accept(&work, owner).await;
            server.settle().await;
        };
        let deliver = async |version: &str, model| {
            let body = json!({ "version": version, "purpose": "training" });
            let release =
                server.post(RELEASES).json(&body).by(&admin).send().await.status(201).json();
            server.get(format!("{RELEASES}/{version}/content")).by(&lab).send().await.status(200);
            train(server, &lab, &release, model, BEFORE_DELETION, &[]).await;
        };
        let (copy, claimed) = (new_id(), new_id());
        let amend = async || {
            submit(copy, text(&[5_000..5_500, 6_000..6_500], u32::MAX)).await;
            deliver("2", "clean").await;
        };
        submit(copy, text(&words, nth)).await;
        deliver("1", "Heron").await;
        if !is_amended_late {
            amend().await;
        }
        submit(claimed, text(&words, u32::MAX)).await;
        let case = scene.decided_against(&[claimed.to_string()]).await;
        server.settle().await;
        if is_amended_late {
            amend().await;
        }
        let check = async || {
            let models = Vec::from_iter(
                rows(scene, case, "trained").await.into_iter().map(|it| it["model"].clone()),
            );
            assert_eq!(models, ["Heron"], "{nth} {is_amended_late}");
            let reply = server.get(format!("/api/v1/cases/{case}/reply")).by(officer).send().await;
            let draft = reply.status(200).json()["draft"].to_string();
            says(
                &draft,
                &["in 1 submission outside this case", "No legal hold preserves any copy"],
            );
        };
        check().await;
        server.step(officer, case, &Step::new("remediating", "erasure-approved")).await;
        scene.reaches(case, "closed").await;
        check().await;
        says(&certificate(scene, case).await, &["1 model trained"]);
        assert!(
            !server.service.ledger().submission(copy).await.unwrap().unwrap().cleared.is_empty()
        );
    }
}
