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
    let local = ["--config", settings, "--guard", text(&guard)];
    let service = Service::start_with(&directory.path().join("log"), &local);
    assert_eq!(service.url(), "https://log.example.com");
    assert_eq!(service.announced()["origin"], "log.example.com/work");
}
