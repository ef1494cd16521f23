//! A demand letter answered on the command line.

use std::fs;

use serde_json::json;

use crate::{
    api::matters::{letter, text_of, unzipped},
    cli::{
        organizations::advise_halvorsen,
        support::{DONE, REFUSED, attestry},
        takedown::{office, reaches},
    },
};

#[test]
fn a_letter_leads_to_an_erasure_a_package_and_a_dated_status() {
    let scene = office();
    advise_halvorsen(&scene);
    let id = scene.submission_of("cara");
    let [pdf, empty, certificate, package, proof, state] =
        ["letter.pdf", "empty.xlsx", "certificate.pdf", "package.zip", "status.cose", "log.state"]
            .map(|name| scene.at(name));
    fs::write(&pdf, letter()).unwrap();
    fs::write(&empty, "").unwrap();
    let run = |command: &[&str]| scene.run("lena", command).exits(DONE).json();
    // This ground has no waiting period.
    let open = [
        "case",
        "open",
        "--ground",
        "gdpr-erasure",
        "--claimant",
        "Vane & Orr",
        "--organization",
        "Halvorsen Holding",
        "--letter",
        &pdf,
    ];
    let refused = scene.run("lena", &[&open[..], &["--sample", &empty]].concat()).exits(2).json();
    assert!(refused.to_string().contains("empty.xlsx: the file is empty"), "{refused}");
    let opened = run(&open);

    assert_eq!(opened["matches"]["leads"][2]["submissions"], json!([id]));
    let (case, listed) = (opened["case"].as_str().unwrap(), run(&["case", "list"]));
    assert_eq!(
        (listed["cases"].as_array().unwrap().len(), &listed["cases"][0]["claimant"]),
        (1, &json!("Vane & Orr"))
    );

    run(&[
        "case",
        "step",
        case,
        "triaged",
        "--reason",
        "content-identified",
        "--concerns",
        &id,
        "--yes",
    ]);
    run(&["case", "step", case, "reviewing", "--reason", "review-begun", "--yes"]);
    run(&[
        "case",
        "step",
        case,
        "upheld",
        "--reason",
        "erasure-due",
        "--because",
        "It is theirs.",
        "--yes",
    ]);
    scene.run("lena", &["case", "certificate", case, "--out", &certificate]).exits(REFUSED);
    scene.run("leo", &["case", "approve", case, "--yes"]).exits(DONE);
    assert_eq!(scene.run("lena", &["case", "wait", case]).exits(REFUSED).json()["erased"], 0);
    run(&["case", "step", case, "remediating", "--reason", "erasure-approved", "--yes"]);
    assert_eq!(run(&["case", "wait", case])["erased"], 1);
    reaches(&scene, case, "closed");
    assert_eq!(run(&["case", "exposure", case])["exposure"][0]["submissions"], json!([id]));
    run(&["case", "certificate", case, "--out", &certificate]);
    let text = text_of(&fs::read(&certificate).unwrap());
    assert!(
        text.contains("Claimant Vane & Orr") && text.contains("Organization Halvorsen Holding"),
        "{text}"
    );
    run(&["export", "--case", case, "--for", "claimant", "--out", &package]);
    assert_eq!(unzipped(&fs::read(&package).unwrap())["matter/documents/1-letter.pdf"], letter());
    crate::cli::page::judged(&package, &scene.trust()).verified();
    let compact = scene.at("compact.zip");
    scene
        .run("lena", &["export", "--case", case, "--compact", "--out", &compact])
        .exits(crate::cli::support::USAGE);
    run(&["export", "--case", case, "--for", "claimant", "--compact", "--out", &compact]);
    crate::cli::page::judged(&compact, &scene.trust()).shows("erased");

    assert_eq!(run(&["status", &id, "--proof", &proof])["status"], "erased");
    let trust = scene.trust();
    let verify = |files: &[&str]| {
        attestry(&[&["--json", "verify", "--trust", &trust, "--max-age", "1day"], files].concat())
    };
    verify(&[&proof]).exits(DONE);
    verify(&[&package]).exits(REFUSED);
    run(&["sync", "--state", &state]);
    verify(&[&package, &proof, "--status", &state]).exits(DONE);
    let proven = &verify(&[&compact, "--status", &state]).exits(DONE).json()["pack_statuses"][0];
    assert!(proven["current_up_to"].is_u64() && proven["changed_since"] == 0, "{proven}");
    let mut stale =
        attestry_verify::follow::Follower::read(fs::File::open(&state).unwrap()).unwrap();
    stale.set_current_at(chrono::Utc::now().timestamp() - 40 * 86_400);
    stale.write(fs::File::create(&state).unwrap()).unwrap();
    let report = verify(&[&package, "--status", &state]).exits(REFUSED).json();
    assert!(report["status_age"]["summary"].as_str().unwrap().contains("40 days old"), "{report}");
    // Earlier verifiers take the date for a signature of the checkpoint.
    let saved: serde_json::Value = serde_json::from_slice(&fs::read(&state).unwrap()).unwrap();
    let policy =
        attestry_proof::log::trust::TrustPolicy::parse_saved(&fs::read(&trust).unwrap()).unwrap();
    policy.evaluate(saved["checkpoint"].as_str().unwrap().as_bytes()).unwrap();
}
