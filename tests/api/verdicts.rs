//! Any mix of evidence, intact or altered, gets a verdict of which every line is true.

use std::{collections::BTreeSet, fs, time::SystemTime};

use attestry_proof::{cose::statement::split_statements, payload::withdrawal::Scope};
use attestry_verify::Arguments;
use proptest::{
    prelude::*,
    sample::{select, subsequence},
    test_runner::{Config, RngAlgorithm, TestRng, TestRunner},
};
use serde_json::{Value, json};

use crate::{
    api::{
        matters::unzipped,
        releases::Scene,
        support::{hold, hold_on, lab::Lab},
        takedown::matter_id,
    },
    cli::{
        page::{Files, Page},
        support::{DONE, REFUSED, text},
    },
};

/// After the release, the first member is withdrawn and the second is held. The third stays cleared.
const WITHDRAWN: usize = 0;
const HELD: usize = 1;
const CLEARED: usize = 2;

/// A file or folder, and the truth about it.
#[derive(Clone, Copy, Debug)]
struct Input {
    name: &'static str,
    is_intact: bool,
    /// For a release or a file proof, its members. For anything else, the members that it shows to be restricted.
    members: &'static [usize],
}

const fn input(name: &'static str, is_intact: bool, members: &'static [usize]) -> Input {
    Input { name, is_intact, members }
}

const ALL: &[usize] = &[WITHDRAWN, HELD, CLEARED];
const SUBJECTS: [Input; 6] = [
    input("release", true, ALL),
    input("release-updated", true, &[CLEARED]),
    input("release-with-changed-file", false, ALL),
    input("release-with-changed-card", false, ALL),
    input("file-proof-0", true, &[WITHDRAWN]),
    input("file-proof-2", true, &[CLEARED]),
];
const OTHERS: [Input; 11] = [
    input("status-0-before", true, &[]),
    input("status-0-after", true, &[WITHDRAWN]),
    input("status-1-after", true, &[HELD]),
    input("status-2-after", true, &[]),
    input("status-forged", false, &[]),
    input("pack-2.zip", true, &[]),
    input("pack-2", true, &[]),
    input("pack-2-edited", false, &[]),
    input("pack-0.zip", true, &[WITHDRAWN]),
    input("combined.zip", true, &[WITHDRAWN]),
    input("combined", true, &[WITHDRAWN]),
];
const LOGS: [Input; 5] = [
    input("before.state", true, &[]),
    input("before.entries", true, &[]),
    input("after.state", true, &[WITHDRAWN, HELD]),
    input("after.entries", true, &[WITHDRAWN, HELD]),
    input("doctored.state", false, &[HELD]),
];

fn files_in(lab: &Lab, folder: &str) -> Files {
    let root = lab.path(folder);
    let entries = walkdir::WalkDir::new(&root)
        .into_iter()
        .map(Result::unwrap)
        .filter(|it| it.path().is_file());
    entries
        .map(|it| {
            (text(it.path().strip_prefix(&root).unwrap()).to_owned(), fs::read(it.path()).unwrap())
        })
        .collect()
}

fn write_all(lab: &Lab, folder: &str, files: &Files) {
    files.iter().for_each(|(name, bytes)| lab.write(&format!("{folder}/{name}"), bytes));
}

/// Writes every input. Returns the file that each member's file proof is for.
async fn prepare(scene: &Scene, lab: &Lab) -> Vec<String> {
    let server = &scene.server;
    let works = [scene.cleared().await, scene.cleared().await, scene.cleared().await];
    let admin = server.person(&["admin"], "eve@example.org").await;
    let officer = server.person(&["legal"], "lena@example.org").await;
    scene.create(&admin, "1.0", "evaluation").await.status(201);
    lab.run("release export pilot 1.0 release").exits(DONE);
    let (release, mut proven) = (files_in(lab, "release"), Vec::new());
    for (number, work) in works.iter().enumerate() {
        let file = release
            .keys()
            .find(|it| it.starts_with(&format!("submissions/{}/deliverable", work.id)))
            .unwrap();
        lab.offline(&format!("release prove release release/{file} --out file-proof-{number}"))
            .exits(DONE);
        proven.push(format!("release/{file}"));
    }
    let card = String::from_utf8(release["README.md"].clone())
        .unwrap()
        .replace("for evaluation", "for training");
    for (folder, name, bytes) in [
        ("release-with-changed-file", &proven[CLEARED]["release/".len()..], "changed"),
        ("release-with-changed-card", "README.md", &card),
    ] {
        write_all(lab, folder, &release);
        lab.write(&format!("{folder}/{name}"), bytes);
    }
    let observe = async |when: &str| {
        server.settle().await;
        for (number, work) in works.iter().enumerate() {
            let call = server
                .get(format!("/api/v1/submissions/{}/status-proof", work.id))
                .by(&scene.consumer);
            lab.write(&format!("status-{number}-{when}"), call.send().await.status(200).body);
        }
        lab.run(&format!("sync --state {when}.state"));
        lab.run(&format!("sync --export {when}.entries"));
    };
    observe("before").await;
    scene.withdraw(&works[WITHDRAWN], Scope::Everything).await;
    server
        .send(&hold(server, &officer, matter_id(), hold_on(&[works[HELD].id])), &officer)
        .await
        .status(201);
    server.settle().await;
    lab.run("release export pilot 1.0 release-updated").exits(DONE);
    for number in [WITHDRAWN, CLEARED] {
        let call = server
            .get(format!("/api/v1/submissions/{}/pack?purpose=legal", works[number].id))
            .by(&officer);
        lab.write(&format!("pack-{number}.zip"), call.send().await.status(200).body);
    }
    let request = json!({ "of": { "submissions": [works[WITHDRAWN].id, works[CLEARED].id] }, "reader": "legal", "natives": false });
    lab.write(
        "combined.zip",
        server
            .post("/api/v1/packs?purpose=legal")
            .json(&request)
            .by(&officer)
            .send()
            .await
            .status(200)
            .body,
    );
    observe("after").await;

    write_all(lab, "combined", &unzipped(&lab.read("combined.zip")));
    let mut pack = unzipped(&lab.read("pack-2.zip"));
    write_all(lab, "pack-2", &pack);
    lab.write("pack-2/.DS_Store", "left by a Mac");
    pack.retain(|name, _| !name.starts_with("pack."));
    pack.insert("custody.csv".to_owned(), b"edited".to_vec());
    write_all(lab, "pack-2-edited", &pack);
    let mut forged = lab.read("status-2-after");
    let signature = split_statements(&forged, 8).unwrap()[0].len() - 40;
    forged[signature] ^= 1;
    lab.write("status-forged", forged);
    let [before, mut after] = ["before.state", "after.state"]
        .map(|it| serde_json::from_slice::<Value>(&lab.read(it)).unwrap());
    let id = works[WITHDRAWN].id.to_string();
    after["words"][&id] = before["words"][&id].clone();
    after.as_object_mut().unwrap().remove("recalls");
    lab.write("doctored.state", after.to_string());
    proven
}

/// Whether the inputs together verify.
fn is_sound(subject: Option<Input>, others: &[Input], log: Option<Input>) -> bool {
    let proven = BTreeSet::from_iter(others.iter().flat_map(|it| it.members));
    let is_restricted =
        |member| proven.contains(member) || log.is_some_and(|it| it.members.contains(member));
    let knows_withdrawal =
        proven.contains(&WITHDRAWN) || subject.is_some_and(|it| it.name == "release-updated");
    others.iter().chain(&subject).all(|it| it.is_intact)
        && !subject.is_some_and(|it| it.members.iter().any(is_restricted))
        && !(knows_withdrawal && log.is_some_and(|it| !it.is_intact))
}

fn check_lines(lab: &Lab, report: &Value, inputs: &[Input], log: Option<Input>) {
    let checks = report["checks"].as_array().unwrap();
    let is_verified = report["verdict"] == "verified";
    assert_eq!(is_verified, checks.iter().all(|it| it["basis"] != "failed"));
    let basis_of_log = match log {
        None => json!(["not-checked", null]),
        Some(log) if log.name.ends_with(".state") => json!(["believed", "state-file"]),
        Some(_) => json!(["proven", null]),
    };
    for input in inputs {
        let path = lab.path(input.name);
        let is_about = |it: &&Value| {
            it["input"].as_str().is_some_and(|name| std::path::Path::new(name).starts_with(&path))
        };
        let lines = Vec::from_iter(checks.iter().filter(is_about));
        let has = |code: &str| lines.iter().any(|it| it["code"] == code);
        assert!(!lines.is_empty(), "nothing is said about {input:?}");
        assert!(input.is_intact || lines.iter().all(|it| it["basis"] == "failed"), "{lines:?}");
        for line in
            lines.iter().filter(|it| it["code"] == "recalls" || it["code"] == "completeness")
        {
            assert_eq!(json!([line["basis"], line["source"]]), basis_of_log, "{line}");
            assert!(
                log.is_none() || !line["text"].as_str().unwrap().contains("--status"),
                "{line}"
            );
        }
        if is_verified {
            let is_file_proof = input.name.starts_with("file-proof");
            assert_eq!(has("recalls"), is_file_proof || input.name.starts_with("release"));
            assert_eq!(has("other-members"), is_file_proof);
            assert_eq!(
                has("completeness"),
                input.name.starts_with("pack") || input.name.starts_with("combined")
            );
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_line_of_a_verdict_is_true_of_any_mix_of_inputs() {
    let scene = Scene::new().await;
    let lab = Lab::of(&scene.server, &scene.consumer).await;
    let proven = prepare(&scene, &lab).await;
    let seeded = |cases| {
        let config =
            Config { cases, failure_persistence: None, max_shrink_iters: 20, ..Config::default() };
        TestRunner::new_with_rng(config, TestRng::deterministic_rng(RngAlgorithm::ChaCha))
    };
    let check = |subject: Option<Input>, others: &[Input], log: Option<Input>| {
        let inputs = Vec::from_iter(subject.iter().chain(others).copied());
        let mut arguments = Arguments::of(
            inputs.iter().map(|it| lab.path(it.name)).collect(),
            lab.path("log.policy"),
        );
        arguments.status = log.map(|it| lab.path(it.name));
        let file_proof = subject.filter(|it| it.name.starts_with("file-proof"));
        arguments.released.extend(file_proof.map(|it| lab.path(&proven[it.members[0]])));
        let mut report = attestry_verify::run(&arguments).unwrap();
        report.check_age(SystemTime::now(), None);
        let printed = report.to_text(false);
        assert_eq!(
            report.verified,
            is_sound(subject, others, log),
            "{inputs:?} {log:?}\n{printed}"
        );
        check_lines(&lab, &serde_json::to_value(&report).unwrap(), &inputs, log);
        let says_believed = printed.lines().last().unwrap().contains("the state file is believed");
        assert_eq!(
            says_believed,
            report.verified && log.is_some_and(|it| it.name.ends_with(".state")),
            "{printed}"
        );
    };
    for other in OTHERS {
        check(Some(SUBJECTS[0]), &[other], None);
    }
    for subject in SUBJECTS {
        check(Some(subject), &[], Some(LOGS[4]));
    }
    let mixes = (
        prop::option::weighted(0.85, select(&SUBJECTS[..])),
        subsequence(&OTHERS[..], 0..=2),
        prop::option::weighted(0.7, select(&LOGS[..])),
    );
    let mixes = mixes
        .prop_filter("an input", |(subject, others, _)| subject.is_some() || !others.is_empty());
    let each = |(subject, others, log): (_, Vec<Input>, _)| {
        check(subject, &others, log);
        Ok(())
    };
    seeded(80).run(&mixes, each).unwrap();

    // The page takes a release with status proofs.
    let page = std::cell::RefCell::new(Page::open());
    page.borrow().trust(text(&lab.path("log.policy")));
    let in_browser = |subject: Input, proofs: &[Input]| {
        crate::cli::export::pack(&lab.path("zipped"), &files_in(&lab, subject.name));
        let files = Vec::from_iter(
            std::iter::once("zipped").chain(proofs.iter().map(|it| it.name)).map(|it| lab.read(it)),
        );
        let said =
            page.borrow_mut().judge_together(&Vec::from_iter(files.iter().map(Vec::as_slice)));
        assert_eq!(
            said.verdict == "verified",
            is_sound(Some(subject), proofs, None),
            "{subject:?} {proofs:?} {said:?}"
        );
        assert!(
            said.verdict != "verified" || said.words.contains("later recalls were not checked"),
            "{said:?}"
        );
    };
    OTHERS[..5].iter().for_each(|proof| in_browser(SUBJECTS[0], &[*proof]));
    SUBJECTS[..4].iter().for_each(|subject| in_browser(*subject, &[]));
    let each = |(subject, proofs): (_, Vec<Input>)| {
        in_browser(subject, &proofs);
        Ok(())
    };
    seeded(8).run(&(select(&SUBJECTS[..2]), subsequence(&OTHERS[..5], 1..=3)), each).unwrap();

    // Only a strict check fails on a note that a lab adds to the card.
    lab.write(
        "release/README.md",
        [lab.read("release/README.md"), b"\nDo not use this for training.\n".to_vec()].concat(),
    );
    lab.offline("verify release").exits(DONE).prints("README.md");
    lab.offline("verify release --strict").exits(REFUSED).prints("README.md: changed");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_documents_of_a_release_say_what_was_signed_or_that_it_is_unknown() {
    let office = crate::api::flags::Office::on(crate::api::support::Server::start().await).await;
    let crate::api::takedown::Scene { server, owner, first, .. } = &office.scene;
    let work = crate::api::support::Work::stored(server, owner)
        .await
        .answering(r#"on_the_job = "yes""#, r#"on_the_job = "no""#);
    work.attest(server, owner).await;
    office.accept(&work, owner).await;
    office.waive(first, (&work, owner), &["not-on-the-job"]).await.status(201);
    server.settle().await;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let body = json!({ "version": "1.0", "purpose": "training", "name": "Not for evaluation." });
    server.post("/api/v1/programs/pilot/releases").json(&body).by(&admin).send().await.status(201);
    let lab = Lab::of(server, &server.person(&["consumer"], "lab@example.org").await).await;
    lab.run("release export pilot 1.0 release").exits(DONE);
    for name in ["README.md", "croissant.json", "provenance.json"] {
        let document = String::from_utf8(lab.read(&format!("release/{name}"))).unwrap();
        assert!(
            document.contains("Submissions that were: 0. Submissions that were not: 1."),
            "{document}"
        );
        assert!(
            document.contains("Unknown: a release does not say how its files were redacted"),
            "{document}"
        );
        assert!(
            !document.contains("real work") && !document.contains("Human Curator"),
            "{document}"
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_existing_copy_follows_amendments_and_withdrawals() {
    const REFUSED_AND_GRANTED: [&str; 2] =
        [r#"redistribution = "refused""#, r#"redistribution = "granted""#];
    let office = crate::api::flags::Office::on(crate::api::support::Server::start().await).await;
    let crate::api::takedown::Scene { server, owner, .. } = &office.scene;
    let mut work = crate::api::support::Work::stored(server, owner).await;
    work.answers = work.answers.replace(REFUSED_AND_GRANTED[0], REFUSED_AND_GRANTED[1]);
    work.attest(server, owner).await;
    office.accept(&work, owner).await;
    server.settle().await;
    let admin = server.person(&["admin"], "eve@example.org").await;
    let body = json!({ "version": "1.0", "purpose": "training" });
    server.post("/api/v1/programs/pilot/releases").json(&body).by(&admin).send().await.status(201);
    let lab = Lab::of(server, &server.person(&["consumer"], "lab@example.org").await).await;
    let exported = || {
        lab.run("release export pilot 1.0 release").exits(DONE);
        serde_json::from_slice::<Value>(&lab.read("release/tasks.jsonl")).unwrap()["permitted_purposes"].take()
    };
    assert_eq!(exported(), json!(["training", "evaluation", "redistribution"]));

    let work = work.answering(REFUSED_AND_GRANTED[1], REFUSED_AND_GRANTED[0]);
    work.attest(server, owner).await;
    office.accept(&work, owner).await;
    server.settle().await;
    // Until an export, a purge keeps the files out of use, but neither deletes them nor calls them suspended.
    for _ in 0..2 {
        lab.run("purge release").exits(DONE).prints("cleared again");
        let verdict = lab.offline("verify release").exits(REFUSED).prints("cleared-anew").stdout;
        assert!(!verdict.contains("is suspended"), "{verdict}");
        assert!(lab.read("release/tasks.jsonl").is_empty());
        assert!(lab.path(&format!("release/submissions/{}", work.id)).is_dir());
        let card = String::from_utf8(lab.read("release/README.md")).unwrap();
        assert!(card.contains(&format!("| {} | cleared |", work.id)), "{card}");
    }
    assert_eq!([exported(), exported()], [0; 2].map(|_| json!(["training", "evaluation"])));

    // Corrected facts, and a purpose that is granted again, give the same documents as a new download.
    let work = work.answering(r#"on_the_job = "yes""#, r#"on_the_job = "no""#);
    let work = work.answering(REFUSED_AND_GRANTED[0], REFUSED_AND_GRANTED[1]);
    work.attest(server, owner).await;
    office.accept(&work, owner).await;
    office.waive(&office.scene.first, (&work, owner), &["not-on-the-job"]).await.status(201);
    server.settle().await;
    let card = || String::from_utf8(lab.read("release/README.md")).unwrap();
    assert!(card().contains("Submissions that were: 1."));
    assert_eq!(exported(), json!(["training", "evaluation", "redistribution"]));
    lab.run("release export pilot 1.0 new").exits(DONE);
    assert!(card().contains("Submissions that were: 0. Submissions that were not: 1."));
    assert_eq!(lab.read("release/tasks.jsonl"), lab.read("new/tasks.jsonl"));
    lab.offline("verify release --strict").exits(DONE);

    lab.run(&format!("status {} --proof earlier.cose", work.id)).exits(DONE);
    let contractor = Lab::of(server, owner).await;
    let out = lab.path("withdrawal");
    contractor
        .run(&format!("withdraw {} --purpose evaluation --yes --out {}", work.id, text(&out)))
        .exits(DONE);
    lab.offline("verify release withdrawal").exits(REFUSED).prints("purposes-narrowed");
    server.settle().await;
    assert_eq!(exported(), json!(["training", "redistribution"]));
    lab.offline("verify release withdrawal").exits(DONE);
    lab.offline("verify release earlier.cose").prints("but that is outdated");
}
