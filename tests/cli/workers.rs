//! `attestry serve` reads documents only in confined processes, and no anonymous upload holds up legal work.

use std::{fs, path::Path, process::Command};

use serde_json::json;

use crate::cli::{
    scene::Scene,
    support::{DONE, REFUSED, attestry},
    takedown::{case_of, office_with_work, reaches, step, until, upheld},
};

/// The `/proc` folders of the service's workers.
pub fn workers_of(scene: &Scene) -> Vec<String> {
    let parent = format!("\nPPid:\t{}\n", scene.service.id());
    let has = |folder: &str, file: &str, text: &str| {
        fs::read_to_string(format!("{folder}/{file}")).is_ok_and(|it| it.contains(text))
    };
    let folders =
        fs::read_dir("/proc").unwrap().flatten().map(|it| it.path().display().to_string());
    folders
        .filter(|it| has(it, "status", &parent) && has(it, "cmdline", "read-documents"))
        .collect()
}

/// Files a notice without an account, and returns its link.
pub fn notice(scene: &Scene) -> String {
    let url = scene.url();
    let send = ["--json", "notice", "send", "--server", &url, "--ground", "gdpr-erasure"];
    let missing = attestry(&send).exits(REFUSED).json()["error"].as_str().unwrap().to_owned();
    let field = |name: &str| {
        let value = match name {
            "contact-email" => "me@example.org",
            "erasure-ground" => "d",
            _ => "Me",
        };
        format!("--field={name}={value}")
    };
    let fields = Vec::from_iter(missing.split_once("missing: ").unwrap().1.split(", ").map(field));
    let arguments = Vec::from_iter(send.into_iter().chain(fields.iter().map(String::as_str)));
    attestry(&arguments).exits(DONE).json()["link"].as_str().unwrap().to_owned()
}

#[test]
fn a_stuck_attachment_delays_no_search_hold_or_erasure() {
    let (scene, id) = office_with_work();
    assert_eq!(scene.service.announced()["workers"], "confined by Landlock and seccomp");
    let status = fs::read_to_string(format!("{}/status", workers_of(&scene)[0])).unwrap();
    assert!(status.contains("Seccomp:\t2") && status.contains("NoNewPrivs:\t1"), "{status}");

    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/crates/scrub/tests/files/limits/make.py");
    let files = ["deep.eml", "forms-pages.pdf"];
    assert!(
        Command::new("python3")
            .args([script, &scene.at("limits")])
            .args(files)
            .status()
            .unwrap()
            .success()
    );
    let link = notice(&scene);
    for name in files {
        attestry(&["notice", "attach", &link, &scene.at(&format!("limits/{name}"))]).exits(DONE);
    }
    // Only the workers of anonymous files have a lower priority here.
    let is_anonymous = |folder: &String| {
        fs::read_to_string(format!("{folder}/cmdline")).is_ok_and(|it| it.contains("--niceness=10"))
    };
    let stuck = until("a worker for an attachment", || {
        let worker = workers_of(&scene).into_iter().find(is_anonymous)?;
        let is_stopped = Command::new("kill")
            .args(["-STOP", &worker["/proc/".len()..]])
            .status()
            .unwrap()
            .success();
        let found = scene.run("lena", &["search", "memo"]).exits(DONE).json();
        assert_eq!(found["found"][0]["submission"], json!(id), "{found}");
        // The service ends a worker that had already answered, so that one is not stuck. Another file starts another.
        if is_stopped && Path::new(&worker).exists() {
            return Some(worker);
        }
        let (mut bytes, next) =
            (fs::read(scene.path("limits/forms-pages.pdf")).unwrap(), scene.at("next.pdf"));
        bytes.extend(format!("\n%{worker}\n").bytes());
        fs::write(&next, bytes).unwrap();
        attestry(&["notice", "attach", &link, &next]).exits(DONE);
        None
    });

    let hold = [
        "hold",
        "place",
        "--program",
        "pilot",
        "--found-by",
        "memo",
        "--matter",
        "A v. B",
        "--authority",
        "A letter.",
        "--yes",
    ];
    let hold = scene.run("lena", &hold).exits(DONE).json()["hold"].as_str().unwrap().to_owned();
    scene.run("lena", &["hold", "release", &hold, "--reason", "Settled.", "--yes"]).exits(DONE);
    scene.run("cara", &["withdraw", &id, "--erase", "--yes"]).exits(DONE);
    let case = case_of(&scene, &id);
    upheld(&scene, &case);
    scene.run("leo", &["case", "approve", &case, "--yes"]).exits(DONE);
    step(&scene, &case, "remediating", "erasure-approved", &[]);
    reaches(&scene, &case, "closed");
    assert!(Path::new(&stuck).exists(), "all of that came before the worker's deadline");
    assert!(
        Command::new("kill").args(["-KILL", &stuck["/proc/".len()..]]).status().unwrap().success()
    );
}
