//! What becomes of releases, downloads and released submissions that a restore loses.

use std::fs;

use serde_json::{Value, json};

use crate::cli::{
    cluster::Schema,
    releases::Released,
    restore::{MATTER, SECOND, after_loss, backup, erase, office, on, quarantine, state},
    review::accept,
    scene::Scene,
    support::{DONE, REFUSED, attestry},
    takedown::{reaches, step, until},
};

const CONFIRM: [&str; 7] = ["--copies", "none", "--backups", "none", "--derived", "none", "--yes"];

fn purge(scene: &Scene, member: &str, directory: &str, more: &[&str]) -> Value {
    scene.run(member, &[&["purge", &scene.at(directory)], more].concat()).exits(DONE).json()
}

fn has(scene: &Scene, directory: &str, id: &str) -> bool {
    scene.path(directory).join("submissions").join(id).exists()
}

/// Takes the case of a restore through erasure, until the lab is asked to delete a submission.
fn ask_recipients_again(scene: &Scene, case: &str, submission: &str) {
    step(scene, case, "triaged", "content-identified", &[]);
    step(scene, case, "quarantined", "content-locked", &[]);
    step(scene, case, "reviewing", "review-begun", &[]);
    step(
        scene,
        case,
        "upheld",
        "decision-repeated",
        &["--because", "It was erased before the restore."],
    );
    scene.run("leo", &["case", "approve", case, "--yes"]).exits(DONE);
    step(scene, case, "remediating", "erasure-approved", &[]);
    let requests = || scene.run("lab", &["removals", "list"]).json();
    until("the deletion request", || requests().to_string().contains(submission).then_some(()));
}

/// After a backup, a third submission is cleared, and the lab downloads all three as release 2.0 into `lost`.
fn released_after_backup() -> (Scene, [String; 3]) {
    let (scene, ids) = office();
    backup(&scene, &[]);
    fs::remove_dir_all(scene.path("cara")).unwrap();
    let lost = scene.submission_of("cara");
    accept(&scene, "rosa", &lost);
    let released = Released { scene, ids };
    assert_eq!(released.create("2.0")["count"], 3);
    assert_eq!(released.export("2.0", "lost").0, DONE);
    let Released { scene, ids: [first, second] } = released;
    (scene, [first, second, lost])
}

#[test]
fn a_lost_release_is_recalled_except_what_is_held_and_cases_wait_for_its_recipient() {
    let (scene, [held, erased, lost]) = released_after_backup();
    let place = ["hold", "place", "--program", "pilot", "--submission", &held];
    let hold = scene.run("lena", &[&place[..], &MATTER].concat()).exits(DONE).json();
    let (scene, restored) = after_loss(scene, &[], &SECOND);
    let applied = &restored["applied"];
    assert_eq!([&applied["lost_releases"], &applied["lost_submissions"]], [1, 1], "{applied}");

    let state = scene.at("log.state");
    let synced = scene.run("lab", &["sync", "--state", &state]).exits(DONE).json();
    assert_eq!(synced["recalled"], json!([lost]), "{synced}");
    let verify =
        ["verify", &scene.at("lost"), "--trust", &scene.at("lab.pem.log"), "--status", &state];
    assert!(attestry(&verify).says("attestry purge").code != DONE);
    let export = ["release", "export", "pilot", "2.0", &scene.at("again")];
    assert!(scene.run("lab", &export).exits(REFUSED).stdout.contains("lost in a restore"));
    let create = ["release", "create", "pilot", "--purpose", "evaluation", "--version", "2.0"];
    scene.run("eve", &create).exits(REFUSED);

    erase(&scene, &erased);
    let requests =
        || scene.run("lab", &["removals", "list"]).exits(DONE).json()["removals"].clone();
    until("both deletion requests", || (requests().as_array().unwrap().len() == 2).then_some(()));
    let purged = purge(&scene, "lab", "lost", &CONFIRM);
    assert_eq!((&purged["lost"], &purged["suspended"]), (&json!(true), &json!([held])), "{purged}");
    assert_eq!([&held, &erased, &lost].map(|id| has(&scene, "lost", id)), [true, false, false]);
    assert!(!scene.path("lost/tasks.jsonl").exists());
    assert_eq!(purged["confirmed"].as_array().unwrap().len(), 1);

    assert_eq!(scene.run("cara", &["status", &lost]).exits(DONE).json()["status"], "lost");
    scene.run("cara", &["withdraw", &lost, "--yes"]).exits(DONE);
    assert_eq!(scene.run("cara", &["status", &lost]).exits(DONE).json()["status"], "withdrawn");
    scene
        .run(
            "lena",
            &["hold", "release", hold["hold"].as_str().unwrap(), "--reason", "Settled.", "--yes"],
        )
        .exits(DONE);
    until("the last deletion", || {
        (purge(&scene, "lab", "lost", &[])["removed"] == json!([held])).then_some(())
    });
    let (directory, _) = scene.killed();
    on(directory.path(), "fsck", &[]).exits(DONE);
}

#[test]
fn without_the_journal_purge_deletes_lost_work_once_an_officer_has_checked_the_holds() {
    let (scene, ids) = released_after_backup();
    let (scene, restored) = after_loss(scene, &["log.guard"], &SECOND);
    let sync = ["sync", "--state", &scene.at("log.state")];
    assert_eq!(scene.run("lab", &sync).json()["not_usable"], 2, "they are logged before the start");
    assert_eq!(purge(&scene, "lab", "lost", &CONFIRM)["removed"], json!([]));
    let case = restored["applied"]["cases"][0].as_str().unwrap();
    step(&scene, case, "rejected", "not-shown", &["--because", "Nothing was held."]);
    step(&scene, case, "closed", "parties-told", &[]);
    until("the clearances", || (scene.run("lab", &sync).json()["not_usable"] == 0).then_some(()));
    let purged = purge(&scene, "lab", "lost", &CONFIRM);
    assert_eq!((&purged["lost"], &purged["confirmed"]), (&json!(true), &json!([])), "{purged}");
    assert_eq!(ids.map(|id| has(&scene, "lost", &id)), [false; 3]);
}

#[test]
fn a_verified_withdrawal_stays_in_force_after_restores_lose_it_and_the_lab_can_prove_it() {
    let (scene, [withdrawn, kept]) = office();
    backup(&scene, &[]);
    scene.run("cara", &["withdraw", &withdrawn, "--yes"]).exits(DONE);
    let state = scene.at("log.state");
    let sync = |scene: &Scene| scene.run("lab", &["sync", "--state", &state]).exits(DONE);
    let recalled = json!([withdrawn]);
    until("the recall", || (sync(&scene).json()["recalled"] == recalled).then_some(()));
    let (scene, restored) = after_loss(scene, &["log.guard"], &SECOND);

    // The restore's suspension may stand for a lost hold, so it preserves the files.
    until("the suspension", || (sync(&scene).json()["suspended"] == json!([kept])).then_some(()));
    assert_eq!(purge(&scene, "lab", "release", &["--state", &state])["removed"], json!([]));
    let case = restored["applied"]["cases"][0].as_str().unwrap();
    step(&scene, case, "rejected", "not-shown", &["--because", "Nothing was held."]);
    step(&scene, case, "closed", "parties-told", &[]);
    let fresh = ["sync", "--state", &scene.at("fresh.state")];
    until("the clearances", || (scene.run("lab", &fresh).json()["not_usable"] == 0).then_some(()));

    let synced = sync(&scene).says("stay in force").says("attestry verify").json();
    assert_eq!((&synced["recalled"], &synced["not_usable"]), (&recalled, &json!(1)), "{synced}");
    let evidence = synced["lost"][0]["evidence"].as_str().unwrap();
    let trust = scene.at("lab.pem.log");
    let proven = attestry(&["--json", "verify", evidence, "--trust", &trust]).exits(DONE);
    assert!(proven.stdout.contains(&withdrawn), "{}", proven.stdout);
    let release = scene.at("release");
    let verify = ["verify", &release, "--trust", &trust, "--status", &state];
    let report = attestry(&verify).exits(REFUSED).stdout;
    assert!(report.contains("a restore lost the recall"), "{report}");
    let file = format!("{release}/submissions/{withdrawn}/deliverable/work/large.bin");
    let check = ["check", &file, "--in", &release, "--state", &state];
    assert_eq!(scene.run("lab", &check).exits(REFUSED).json()["files"][0]["status"], "recalled");
    let purged = purge(&scene, "lab", "release", &["--state", &state]);
    assert_eq!((&purged["removed"], &purged["intact"]), (&recalled, &json!(true)), "{purged}");
    assert!(has(&scene, "release", &kept));

    let third = ["--successor", "log.example/third", "--yes"];
    let (scene, _) = after_loss(scene, &[], &third);
    let again = sync(&scene).json();
    assert_eq!((&again["recalled"], &again["lost"][0]), (&recalled, &synced["lost"][0]), "{again}");
}

#[test]
fn a_withdrawal_that_the_journal_repeats_leaves_a_state_that_earlier_versions_read() {
    let (scene, [withdrawn, _]) = office();
    backup(&scene, &[]);
    scene.run("cara", &["withdraw", &withdrawn, "--yes"]).exits(DONE);
    let state = scene.at("log.state");
    let is_logged = |scene: &Scene| {
        let synced = scene.run("lab", &["sync", "--state", &state]).exits(DONE).json();
        (synced["recalled"] == json!([withdrawn]) && synced["lost"].is_null()).then_some(())
    };
    until("the recall", || is_logged(&scene));
    let (scene, _) = after_loss(scene, &[], &SECOND);
    until("the repeated recall", || is_logged(&scene));
    assert!(!fs::read_to_string(&state).unwrap().contains("\"lost\""));
}

#[test]
fn bans_and_claims_on_lost_work_survive_and_officers_ask_the_recipients_of_erased_work_again() {
    let (scene, [_, released]) = office();
    backup(&scene, &[]);
    let files = [9, 10].map(|byte| vec![byte; 200_000]);
    let [erased, claimed] = [0, 1].map(|at| {
        fs::write(scene.path("work/large.bin"), &files[at]).unwrap();
        fs::remove_dir_all(scene.path("cara")).unwrap();
        scene.submission_of("cara")
    });
    quarantine(&scene, &claimed);
    erase(&scene, &erased);
    erase(&scene, &released);
    let (scene, restored) = after_loss(scene, &[], &SECOND);
    for file in files {
        fs::write(scene.path("work/large.bin"), file).unwrap();
        let again = scene.submit(&scene.url(), "again", &["--yes", "--json"]).exits(REFUSED);
        assert!(again.stdout.contains("takedown"), "{}", again.stdout);
    }

    let case = restored["applied"]["follow_up"][0].as_str().unwrap();
    ask_recipients_again(&scene, case, &released);
    purge(&scene, "lab", "release", &CONFIRM);
    reaches(&scene, case, "closed");
}

#[test]
fn a_lost_download_makes_a_recipient_who_can_purge_and_confirm() {
    let (scene, [kept, erased]) = office();
    scene.join("pilot", "consumer", "late");
    backup(&scene, &[]);
    // The download's checkpoint is far beyond the restored log.
    scene.submitted("lost");
    scene.run("late", &["release", "export", "pilot", "1.0", &scene.at("copy")]).exits(DONE);
    let (scene, _) = after_loss(scene, &[], &SECOND);
    erase(&scene, &erased);
    let requests = || scene.run("late", &["removals", "list"]).json();
    until("the deletion request", || requests().to_string().contains(&erased).then_some(()));
    let purged = purge(&scene, "late", "copy", &CONFIRM);
    assert_eq!((&purged["removed"], &purged["lost"]), (&json!([erased]), &Value::Null), "{purged}");
    assert_eq!(purged["confirmed"].as_array().unwrap().len(), 1);
    let tasks = fs::read_to_string(scene.path("copy/tasks.jsonl")).unwrap();
    assert!(has(&scene, "copy", &kept) && tasks.contains(&kept) && !tasks.contains(&erased));
}

#[test]
fn a_claim_on_a_lost_amendment_and_a_withdrawal_of_lost_work_still_count() {
    let (scene, [amended, _, withdrawn]) = released_after_backup();
    let text = |words: u32| {
        (0..words).map(|at| format!("clause{} ", at * 7919 % 1009)).collect::<String>()
    };
    let added = scene.path("work/added.txt");
    fs::write(&added, text(600)).unwrap();
    fs::write(scene.path("work/large.bin"), vec![11; 200_000]).unwrap();
    scene.amend("cara", &amended, "amended").exits(DONE);
    quarantine(&scene, &amended);
    scene.run("cara", &["withdraw", &withdrawn, "--yes"]).exits(DONE);
    let (scene, restored) = after_loss(scene, &[], &SECOND);

    let case = restored["applied"]["cases"][0].as_str().unwrap();
    assert_eq!(
        scene.run("lena", &["case", "show", case]).exits(DONE).json()["case"]["ground"],
        "gdpr-erasure"
    );
    fs::write(scene.path("work/large.bin"), vec![12; 200_000]).unwrap();
    scene.submit(&scene.url(), "again", &["--yes", "--json"]).exits(REFUSED);
    fs::write(&added, text(620)).unwrap();
    fs::remove_dir_all(scene.path("cara")).unwrap();
    let edited = scene.submission_of("cara");
    accept(&scene, "rosa", &edited);
    let flags = || scene.run("lena", &["waive", &edited]).exits(DONE).stdout;
    until("the flag", || flags().contains("erased-content").then_some(()));

    assert_eq!(
        scene.run("cara", &["status", &withdrawn]).exits(DONE).json()["status"],
        "withdrawn"
    );
    until("the deletion request", || {
        scene.run("lab", &["removals", "list"]).stdout.contains(&withdrawn).then_some(())
    });
    let pack = crate::cli::export::export(&scene, &withdrawn, "lost.zip", &[]);
    attestry(&["verify", &pack, "--trust", &scene.trust()]).exits(DONE);
    fs::write(scene.path("report.pdf"), &crate::cli::export::files(&pack)["report.pdf"]).unwrap();
    let report = std::process::Command::new("pdftotext")
        .args([&scene.at("report.pdf"), "-"])
        .output()
        .unwrap();
    let report = String::from_utf8_lossy(&report.stdout);
    assert!(
        report.contains("lost this submission") && !report.contains("Identified by"),
        "{report}"
    );
}

#[test]
fn an_erased_file_is_followed_up_and_its_contractor_cannot_lift_the_ban() {
    let (scene, [own, _]) = office();
    let link = scene.invite_person("operations", "legal", "cara");
    scene.enroll("cara-officer", &link);
    backup(&scene, &[]);
    let file = scene.path(&format!("release/submissions/{own}/deliverable/work/large.bin"));
    erase(&scene, &format!("{own}:{}", attestry_proof::hash::Hash::of(&fs::read(&file).unwrap())));
    let (scene, restored) = after_loss(scene, &[], &SECOND);
    let case = restored["applied"]["follow_up"][0].as_str().unwrap();
    ask_recipients_again(&scene, case, &own);
    let lift = ["ban", "lift", file.to_str().unwrap(), "--reason", "It is mine."];
    assert!(scene.run("cara-officer", &lift).exits(REFUSED).stdout.contains("another officer"));
    scene.run("lena", &lift).exits(DONE);
}

#[test]
fn the_ban_of_a_lost_case_is_lifted_only_in_its_program_and_not_by_the_submitter_of_a_lost_copy() {
    let (scene, [own, _]) = office();
    scene.enroll("carl-officer", &scene.invite_person("operations", "legal", "carl"));
    scene.join("main", "legal", "max");
    backup(&scene, &[]);
    let file = scene.path(&format!("release/submissions/{own}/deliverable/work/large.bin"));
    fs::copy(&file, scene.path("work/large.bin")).unwrap();
    fs::remove_dir_all(scene.path("carl")).unwrap();
    scene.submission_of("carl");
    erase(&scene, &format!("{own}:{}", attestry_proof::hash::Hash::of(&fs::read(&file).unwrap())));
    let (scene, _) = after_loss(scene, &[], &SECOND);
    let lift = ["ban", "lift", file.to_str().unwrap(), "--reason", "It is a template."];
    assert!(scene.run("carl-officer", &lift).exits(REFUSED).stdout.contains("another officer"));
    assert!(scene.run("max", &lift).exits(REFUSED).stdout.contains("ban by your program"));
    scene.run("lena", &lift).exits(DONE);
}

/// Erases a file of the version that release 2.0 has.
fn erase_file_of_lost_version(scene: &Scene, id: &str) {
    let file = scene.path(&format!("lost/submissions/{id}/deliverable/work/added.bin"));
    erase(scene, &format!("{id}:{}", attestry_proof::hash::Hash::of(&fs::read(&file).unwrap())));
}

#[test]
fn an_erased_file_of_a_lost_version_is_recalled_and_its_recipient_is_asked_again() {
    let (scene, ids) = office();
    backup(&scene, &[]);
    fs::write(scene.path("work/added.bin"), vec![13; 200_000]).unwrap();
    scene.amend("cara", &ids[0], "amended").exits(DONE);
    accept(&scene, "rosa", &ids[0]);
    fs::write(scene.path("work/added.bin"), vec![14; 200_000]).unwrap();
    fs::remove_dir_all(scene.path("cara")).unwrap();
    let lost = scene.submission_of("cara");
    accept(&scene, "rosa", &lost);
    let released = Released { scene, ids };
    assert_eq!(released.create("2.0")["count"], 3);
    assert_eq!(released.export("2.0", "lost").0, DONE);
    let Released { scene, ids: [amended, _] } = released;
    [&amended, &lost].into_iter().for_each(|id| erase_file_of_lost_version(&scene, id));
    let (scene, restored) = after_loss(scene, &[], &SECOND);

    // The suspension of the restored version keeps no erased file on the lab's disk.
    assert_eq!(state(&scene, &amended), "quarantined");
    purge(&scene, "lab", "lost", &[]);
    assert_eq!([&amended, &lost].map(|id| has(&scene, "lost", id)), [false; 2]);
    purge(&scene, "lab", "release", &[]);
    assert!(has(&scene, "release", &amended));

    let case = restored["applied"]["follow_up"][0].as_str().unwrap();
    ask_recipients_again(&scene, case, &amended);
    let requests = scene.run("lab", &["removals", "list"]).exits(DONE).json();
    let [request] = &requests["removals"].as_array().unwrap()[..] else { panic!("{requests}") };
    assert!(
        request.to_string().contains(&lost) && request.to_string().contains("2.0"),
        "{request}"
    );
    purge(&scene, "lab", "lost", &CONFIRM);
    reaches(&scene, case, "closed");
    let (directory, _) = scene.killed();
    on(directory.path(), "fsck", &[]).exits(DONE);
}

#[test]
fn a_lost_release_is_recalled_on_postgresql_too() {
    let (scene, ids) = released_after_backup();
    let (schema, (directory, mut settings)) = (Schema::create(), scene.killed());
    let (home, url) = (directory.path(), schema.url());
    let database = ["--database", url.as_str()];
    fs::remove_dir_all(home.join("log")).unwrap();
    let restored = on(home, "restore", &[&database[..], &SECOND].concat()).exits(DONE).json();
    let applied = &restored["applied"];
    assert_eq!([&applied["lost_releases"], &applied["lost_submissions"]], [1, 1], "{applied}");
    on(home, "fsck", &database).exits(DONE);
    settings.extend(database.map(str::to_owned));
    let scene = Scene::resumed(directory, settings);
    erase(&scene, &ids[0]);
    until("the deletion request", || {
        scene.run("lab", &["removals", "list"]).stdout.contains(&ids[0]).then_some(())
    });
    assert_eq!(purge(&scene, "lab", "lost", &CONFIRM)["confirmed"].as_array().unwrap().len(), 1);
    assert_eq!(ids.map(|id| has(&scene, "lost", &id)), [false; 3]);
}

#[test]
fn a_case_that_lost_its_last_steps_discloses_and_erases_only_once_an_officer_confirms() {
    use crate::api::matters::{text_of, unzipped};
    let (scene, [whole, partly]) = office();
    let file = attestry_proof::hash::Hash::of(
        &fs::read(scene.path(&format!("release/submissions/{partly}/deliverable/work/large.bin")))
            .unwrap(),
    );
    let case = quarantine(&scene, &whole);
    let attach = |scene: &Scene, role: &str| {
        scene.run("lena", &["case", "attach", &case, role, &scene.at("letter.txt")]).exits(DONE);
    };
    attach(&scene, "--sample");
    step(
        &scene,
        &case,
        "reviewing",
        "review-begun",
        &["--concerns", &whole, "--concerns", &format!("{partly}:{file}")],
    );
    step(&scene, &case, "upheld", "erasure-due", &["--because", "It is personal data."]);
    scene.run("leo", &["case", "approve", &case, "--yes"]).exits(DONE);
    backup(&scene, &[]);
    attach(&scene, "--internal");
    step(&scene, &case, "remediating", "erasure-approved", &[]);
    reaches(&scene, &case, "propagating");
    let (scene, _) = after_loss(scene, &[], &SECOND);
    let package = |name: &str| {
        scene
            .run(
                "lena",
                &["export", "--case", &case, "--for", "claimant", "--out", &scene.at(name)],
            )
            .exits(DONE);
        unzipped(&fs::read(scene.path(name)).unwrap())
    };
    let files = package("before.zip");
    assert!(!files.keys().any(|path| path.contains("letter.txt") || path.contains("exposure")));
    crate::api::reports::says(
        &text_of(&files["matter/response.pdf"]),
        &["later steps may be missing", "(1 erased)", "Letters and samples (1)"],
    );

    let erasure = ["case", "step", &case, "remediating", "--reason", "erasure-approved", "--yes"];
    assert!(scene.run("lena", &erasure).exits(REFUSED).stdout.contains("restored from a backup"));
    step(&scene, &case, "remediating", "erasure-approved", &["--because", "The decision stands."]);
    reaches(&scene, &case, "propagating");
    attach(&scene, "--sample");
    let files = package("after.zip");
    assert!(files.contains_key("matter/documents/1-letter.txt"));
    crate::api::reports::says(
        &text_of(&files["matter/certificate.pdf"]),
        &["1 submission and 1 file", "lists was erased"],
    );
    fs::write(scene.path("certificate.pdf"), &files["matter/certificate.pdf"]).unwrap();
    attestry(&["verify", &scene.at("certificate.pdf"), "--trust", &scene.at("lena.pem.log")])
        .exits(DONE);
}
