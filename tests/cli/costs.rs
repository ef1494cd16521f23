//! What the main paths cost in requests, SQL statements and commits, so that a cost for each row cannot return unnoticed.

use serde_json::Value;

use crate::cli::{
    review::reviewed_program,
    scene::Scene,
    support::{DONE, attestry},
};

fn bench(arguments: &[&str]) -> Value {
    attestry(&[&["--json", "bench"], arguments].concat()).exits(DONE).json()
}

#[test]
fn a_submission_takes_few_requests() {
    let scene = reviewed_program();
    let requests = |scene: &Scene| -> u64 {
        let metrics = scene.get("/metrics");
        let counts = metrics.lines().filter(|it| it.starts_with("attestry_requests_total{"));
        let counts = counts.filter(|it| !it.contains("/metrics"));
        counts.map(|it| it.rsplit(' ').next().unwrap().parse::<u64>().unwrap()).sum()
    };
    let before = requests(&scene);
    scene.submission_of("cara");
    let made = requests(&scene) - before;
    println!("{made} requests");
    assert!((5..=15).contains(&made), "{made}");
}

#[test]
fn an_export_and_a_takedown_work_in_sets() {
    let kept = tempfile::tempdir().unwrap();
    let corpus = ["--submissions", "64", "--keep", kept.path().to_str().unwrap()];
    let options = ["exports", "--rounds", "1", "--at-once", "3", "--plain"];
    let report = bench(&[&options[..], &corpus].concat());
    assert!(report["files"].as_u64() > Some(0) && report["files"] == report["files_received"]);
    assert!(report["plain_seconds"].as_f64() > Some(0.0));
    let statements = report["sql_statements_per_submission"].as_f64().unwrap();
    assert!((1.0..8.0).contains(&statements), "{report}");

    assert_eq!(bench(&[&["summary", "--rounds", "1"][..], &corpus].concat())["submissions"], 64);

    let report = bench(&[&["takedown", "--whole"][..], &corpus].concat());

    assert_eq!(report["erased"], 64);
    assert!(report["compact_package_bytes"].as_u64() > Some(0), "{report}");
}
