//! What a deployment relies on: the probes, and the files in `docs/deploy/`.

use std::fs;

use serde_json::json;

use crate::cli::{
    mail::{MailServer, notice},
    scene::Scene,
    support::{DONE, Service, text},
    takedown::until,
    witness::{Manner, Witness, quorum},
};
use crate::support::TIMEOUT;

const ALERTS: &str = include_str!("../../docs/deploy/alerts.yml");

/// The status of a request without credentials.
fn status(scene: &Scene, path: &str) -> u16 {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let request = async {
        let get = reqwest::Client::new().get(format!("{}{path}", scene.url()));
        get.timeout(TIMEOUT).send().await
    };
    runtime.block_on(request).unwrap().status().as_u16()
}

#[test]
fn a_service_that_shuts_down_is_not_ready_but_still_serves() {
    let scene = Scene::with(&["--shutdown-delay", "300"]);
    assert_eq!(status(&scene, "/health/ready"), 200);
    scene.service.signal("TERM");
    until("readiness fails", || (status(&scene, "/health/ready") == 503).then_some(()));
    let expected = json!({ "status": "unavailable", "reason": "the service is shutting down" });
    assert_eq!(scene.get_json("/health/ready"), expected);
    assert_eq!((status(&scene, "/health/live"), status(&scene, "/health")), (200, 200));
    assert_eq!(scene.metric("attestry_ready"), Some(0));
    scene.submitted("out");
    // A second signal ends the delay.
    assert_eq!(scene.service.stop().0, DONE);
}

/// The selectors in alert rules that match no exported series: a name, with labels that must be equal.
fn unmatched<'a>(rules: &'a str, metrics: &str) -> Vec<&'a str> {
    let selectors = rules.match_indices("attestry_").map(|(at, _)| {
        let rest = &rules[at..];
        let name = rest.find(|c: char| !c.is_ascii_lowercase() && c != '_').unwrap();
        let end = if rest[name..].starts_with('{') { rest.find('}').unwrap() + 1 } else { name };
        &rest[..end]
    });
    let is_exported = |selector: &str| {
        let mut parts = selector.split(['{', ',', '}']).map(str::trim);
        let name = parts.next().unwrap();
        let mut series = metrics.lines().filter(|line| line.split(['{', ' ']).next() == Some(name));
        series.any(|line| parts.clone().all(|label| line.contains(label)))
    };
    selectors.filter(|selector| !is_exported(selector)).collect()
}

#[test]
fn every_series_that_an_alert_names_is_exported_before_anything_fails() {
    let witness = Witness::start("w.example", Manner::Honest);
    let policy = tempfile::NamedTempFile::new().unwrap();
    fs::write(policy.path(), quorum(&[&witness], 1)).unwrap();
    let scene = Scene::with(&["--witnesses", text(policy.path())]);
    let metrics = until("the first run of the witness and mail jobs", || {
        let started = ["attestry_witness_conflict{", "channel=\"mail\",outcome=\"failed\""];
        Some(scene.get("/metrics")).filter(|it| started.iter().all(|part| it.contains(part)))
    });
    assert!(unmatched(ALERTS, "").len() >= 10, "the selectors are found");
    assert_eq!(unmatched(ALERTS, &metrics), Vec::<&str>::new(), "{metrics}");
    let wrong = "attestry_read > 0 or attestry_batches_total{outcome=\"lost\"} or attestry_ready\n";
    let expected = ["attestry_read", "attestry_batches_total{outcome=\"lost\"}"];
    assert_eq!(unmatched(wrong, &metrics), expected);
    assert_eq!(scene.metric("attestry_ready"), Some(1));
    assert_eq!(scene.metric("attestry_cases_overdue"), Some(0));
}

#[test]
fn refused_and_deferred_mail_is_counted() {
    let settings = tempfile::NamedTempFile::new().unwrap();
    let _server = MailServer::start(settings.path());
    let scene = Scene::with(&["--mail", text(settings.path())]);
    for (address, outcome) in [("never@example.org", "failed"), ("later@example.org", "deferred")] {
        let series = format!("attestry_messages_total{{channel=\"mail\",outcome=\"{outcome}\"}}");
        assert_eq!(until(&series, || scene.metric(&series)), 0, "{series}");
        notice(&scene.url(), address);
        until(&series, || scene.metric(&series).filter(|count| *count > 0));
    }
}

#[test]
fn the_service_starts_with_the_shipped_settings() {
    let directory = tempfile::tempdir().unwrap();
    let settings = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/deploy/attestry.toml");
    let guard = directory.path().join("guard");
    let local = ["--config", settings, "--guard", text(&guard), "--metrics-listen", "127.0.0.1:0"];
    let service = Service::start_with(&directory.path().join("log"), &local);
    assert_eq!(service.url(), "https://log.example.com");
    assert_eq!(service.announced()["origin"], "log.example.com/work");
}

#[test]
fn metrics_move_to_their_own_address_and_doctor_warns_of_public_ones() {
    let scene = Scene::with(&["--metrics-listen", "127.0.0.1:0"]);
    assert_eq!((status(&scene, "/metrics"), status(&scene, "/health/ready")), (404, 200));
    let url = scene.service.announced()["metrics_url"].as_str().unwrap().to_owned();
    let get = |url: String| {
        let request = async { reqwest::get(url).await?.error_for_status()?.text().await };
        tokio::runtime::Runtime::new().unwrap().block_on(request)
    };
    assert!(get(url.clone()).unwrap().contains("attestry_cases_overdue 0"));
    assert!(get(url.replace("/metrics", "/api/v1/log")).is_err());
    scene.submitted("out");

    let verdict = |more: &[&str]| {
        let public = ["--trusted-proxy", "--public-url", "https://log.example.com"];
        let data = scene.at("log");
        let doctor = [&["--json", "doctor", "--data", &data], &public[..], more].concat();
        let report = crate::cli::support::attestry(&doctor).json();
        let checks = report["checks"].as_array().unwrap();
        checks.iter().find(|it| it["name"] == "metrics").unwrap()["status"].clone()
    };
    assert_eq!([verdict(&[]), verdict(&["--metrics-listen", "127.0.0.1:0"])], ["warning", "ok"]);
    assert_eq!(scene.service.stop().0, DONE);
}

#[test]
fn after_a_jump_of_the_clock_members_can_sign_and_queued_mail_is_still_sent() {
    const YEARS_S: &str = "100000000";
    let scene = Scene::new().restarted_as(|directory, arguments| {
        let mut command = crate::cli::support::program(arguments);
        command.env("LD_PRELOAD", crate::cli::support::preloadable("clock", directory));
        command.env("CLOCK_AHEAD_S", YEARS_S).env("CLOCK_AHEAD_WHILE", directory.join("ahead"));
        command
    });
    let id = scene.submitted("out")["submission"].as_str().unwrap().to_owned();
    // Without a mail server, these messages wait.
    notice(&scene.url(), "before@example.org");
    fs::write(scene.path("ahead"), "").unwrap();
    notice(&scene.url(), "during@example.org");
    let rounds = || scene.metric("attestry_job_runs_total{name=\"mail\",outcome=\"succeeded\"}");
    let before = rounds();
    until("the mail job has run", || (rounds() > Some(before.unwrap_or(0) + 2)).then_some(()));
    fs::remove_file(scene.path("ahead")).unwrap();
    scene.run("me", &["withdraw", &id, "--yes"]).exits(DONE);

    let (directory, _) = scene.killed();
    let settings = directory.path().join("mail.toml");
    let mut server = MailServer::start(&settings);
    let _scene = Scene::resumed(directory, vec!["--mail".into(), text(&settings).into()]);
    for address in ["before@example.org", "during@example.org"] {
        server.body_to(address, "");
    }
}
