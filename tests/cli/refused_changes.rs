//! A change that the database refuses has no effect, neither at once nor after a restore.

use std::fs;

use attestry::config::Storage;

use crate::cli::{
    restore::{SECOND, after_loss, backup, fails, office, quarantine, state},
    scene::Scene,
    support::{DONE, REFUSED, SERVICE},
    takedown::step,
};

/// Runs `requests` while the ledger takes no entry, although its other tables can be written.
fn without_the_log(scene: &Scene, requests: impl FnOnce()) {
    let (storage, runtime) =
        (Storage::new(scene.path("log"), None), tokio::runtime::Runtime::new().unwrap());
    let execute = |sql| runtime.block_on(crate::api::takedown::damage::execute(&storage, sql));
    execute(
        "CREATE TRIGGER refuse BEFORE INSERT ON entries BEGIN SELECT RAISE(ABORT, 'refused'); END",
    );
    requests();
    execute("DROP TRIGGER refuse");
}

#[test]
fn a_restore_applies_nothing_that_was_refused() {
    let (scene, [caras, carls]) = office();
    let place = |id: &str, out: &str| {
        let place = ["hold", "place", "--program", "pilot", "--submission", id, "--matter", "m"];
        scene.run(
            "lena",
            &[&place[..], &["--authority", "letter", "--yes", "--out", &scene.at(out)]].concat(),
        )
    };
    let hold = place(&carls, "placed").exits(DONE).json();
    backup(&scene, &[]);
    let case = quarantine(&scene, &carls);
    step(&scene, &case, "reviewing", "review-begun", &[]);
    without_the_log(&scene, || {
        place(&caras, "refused").exits(SERVICE);
        let (hold, lab) = (hold["hold"].as_str().unwrap(), scene.thumbprint("lab"));
        let reject = [
            "case",
            "step",
            &case,
            "rejected",
            "--reason",
            "not-shown",
            "--because",
            "No.",
            "--yes",
        ];
        for (member, command) in [
            ("lena", &["hold", "release", hold, "--reason", "Done.", "--yes"][..]),
            ("lena", &reject),
            ("lena", &["organization", "exclude", "Halvorsen Freight"]),
            ("cara", &["withdraw", &caras, "--reason", "changed-mind", "--yes"]),
            ("eve", &["key", "revoke", &lab, "--reason", "misuse"]),
            ("eve", &["program", "originals", "pilot", "--forbid"]),
        ] {
            scene.run(member, command).exits(SERVICE);
        }
    });

    let (scene, restored) = after_loss(scene, &[], &SECOND);
    let counts = ["holds", "hold_releases", "withdrawals", "revocations", "suspended"];
    assert_eq!(
        counts.map(|it| restored["applied"][it].as_u64().unwrap()),
        [0, 0, 0, 0, 1],
        "{restored}"
    );
    assert_eq!([state(&scene, &caras), state(&scene, &carls)], ["cleared", "quarantined"]);
    let listed = scene.run("lena", &["organization", "list"]).exits(DONE).stdout;
    assert!(!listed.contains("Halvorsen"), "{listed}");
    assert_eq!(scene.run("eve", &["program", "originals", "pilot"]).json()["allowed"], true);
}

#[test]
fn a_refused_token_replaces_none_and_a_refused_program_can_be_opened_again() {
    let scene = Scene::new();
    let create = |file: &str| {
        scene.run("admin", &["service-account", "create", "acme", "--token-file", &scene.at(file)])
    };
    let open = |more: &[&str]| {
        scene.run(
            "admin",
            &[&["program", "open", "second", "--retention-days", "30"], more].concat(),
        )
    };
    create("token").exits(DONE);
    without_the_log(&scene, || {
        create("refused").exits(SERVICE);
        open(&[]).exits(SERVICE);
    });

    let token = fs::read_to_string(scene.path("token")).unwrap();
    let client = reqwest::Client::builder().no_proxy().build().unwrap();
    let drafts = client.get(format!("{}/api/v1/drafts", scene.url())).bearer_auth(token.trim());
    let answer = tokio::runtime::Runtime::new().unwrap().block_on(async { drafts.send().await });
    assert_eq!(answer.unwrap().status(), 200);
    fails(open(&["--title", "Another"]), REFUSED, "already exists, and has no retention period");
    assert_eq!(open(&[]).exits(DONE).json()["retention_days"], 30);
    fails(open(&[]), REFUSED, "already exists");
}
