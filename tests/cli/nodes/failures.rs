//! Nodes and the services under them fail while clients keep working.

use super::{NODES, Nodes, Processes, load::Load, until};

#[test]
#[ignore = "needs nginx, MinIO and Vault"]
fn a_rolling_restart_fails_no_command() {
    let mut nodes = Nodes::start(&["--no-scan"]);
    let (scene, mut processes) = Processes::of(&mut nodes);
    let told = Load::during(scene, |load| {
        for node in (0..NODES).chain(0..NODES) {
            load.goes_on("a restart");
            processes.restart(node, "TERM");
        }
        load.goes_on("the last restart");
    });
    assert!(told.failures.is_empty(), "{:#?}", told.failures);
    told.require_one_history(scene);
    report("rolling restart", &told);
    nodes.require_clean();
}

#[test]
#[ignore = "needs nginx, MinIO and Vault"]
fn there_is_one_history_after_every_kind_of_failure() {
    let mut nodes = Nodes::start(&["--no-scan"]);
    let (scene, mut processes) = Processes::of(&mut nodes);
    let site = processes.site;
    site.postgres.run("standby");
    for node in 0..NODES {
        until("the standby", || (processes.ask(node, "/health").0 == 200).then_some(()));
    }
    let told = Load::during(scene, |load| {
        load.goes_on("the start");
        processes.restart(1, "KILL");
        load.goes_on("a killed node");
        until("its eviction", || {
            processes.ask(2, "/metrics").1.contains("attestry_nodes 3").then_some(())
        });

        // The first node has every job's lease.
        let evictions = |processes: &Processes<'_>| {
            let metrics = processes.ask(0, "/metrics").1;
            metrics
                .lines()
                .find(|line| line.starts_with("attestry_node_evictions_total"))
                .map(str::to_owned)
        };
        let before = evictions(&processes);
        processes.get(0).signal("STOP");
        until("an eviction", || {
            processes.ask(2, "/metrics").1.contains("attestry_nodes 2").then_some(())
        });
        processes.get(0).signal("CONT");
        until("the paused node joins again", || (evictions(&processes) != before).then_some(()));
        load.goes_on("a paused node");

        site.postgres.run("stop");
        assert_eq!(processes.ask(1, "/checkpoint").0, 503);
        site.postgres.run("start");
        load.goes_on("a crash of PostgreSQL");

        site.postgres.run("promote");
        load.goes_on("a failover");

        let failures = || load.told.lock().unwrap().failures.len();
        let before = failures();
        site.s3.stop();
        until("S3 is missed", || (failures() > before + 4).then_some(()));
        site.s3.restart();
        load.goes_on("an outage of S3");

        site.transit.stop();
        until("the key service is missed", || {
            processes.ask(0, "/health").1.contains("key service").then_some(())
        });
        site.transit.restart();
        processes.restart(2, "KILL");
        load.goes_on("an outage of the key service");
    });
    // 502 is the load balancer's answer for a node that was killed in the middle of a request.
    let unexpected = told.failures.iter().filter(|(status, said)| {
        !matches!(status, None | Some(502 | 503)) || said.contains("internal error")
    });
    assert_eq!(unexpected.collect::<Vec<_>>(), Vec::<&(Option<u16>, String)>::new());
    for node in 0..NODES {
        assert_eq!(
            processes.ask(node, "/health/ready").0,
            200,
            "{}",
            processes.get(node).operators_log()
        );
    }
    told.require_one_history(scene);
    report("failures", &told);
    nodes.require_clean();
}

#[allow(clippy::print_stderr)]
fn report(what: &str, told: &super::load::Told) {
    let (receipts, submissions, failures) =
        (told.receipts.len(), told.submissions.len(), told.failures.len());
    eprintln!(
        "{what}: {receipts} receipts, {submissions} submissions, {failures} failed requests or commands"
    );
}
