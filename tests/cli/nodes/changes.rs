//! What one node is told counts on every node. The load balancer sends each request to the next one.

use std::path::Path;

use serde_json::{Value, json};
use sqlx::Connection as _;

use super::{NODES, Nodes, Processes, data_of, until};
use crate::cli::{
    folder::Folder,
    review::accept,
    scene::Scene,
    support::{DONE, REFUSED},
    takedown::{reaches, step},
};

#[test]
#[ignore = "needs nginx, MinIO and Vault"]
fn revocations_and_policies_take_effect_on_every_node() {
    let folder = Folder::new();
    let mut nodes = Nodes::start(&["--no-scan", "--policies", folder.arg()]);
    let (scene, mut processes) = Processes::of(&mut nodes);
    let submission = scene.submission_of("me");
    let on_every_node = |member: &str, command: &[&str], code: i32| {
        for _ in 0..2 * NODES {
            scene.run(member, command).exits(code);
        }
    };
    on_every_node("me", &["custody", &submission], DONE);
    scene
        .run("admin", &["key", "revoke", &scene.thumbprint("me"), "--reason", "compromised"])
        .exits(DONE);
    on_every_node("me", &["custody", &submission], REFUSED);

    let rules = std::fs::read(folder.path("access.cedar")).unwrap();
    let closed = "@id(\"closed\") @says(\"no one is invited\") forbid (principal, action == Attestry::Action::\"invite\", resource);";
    folder.append("access.cedar", closed);
    processes.get(1).signal("HUP");
    let version = || scene.get_json("/api/v1/policies")[0]["version"].clone();
    until("the new policies", || (version() == 2).then_some(()));
    let invite = ["invite", "--role", "contractor"];
    on_every_node("admin", &invite, REFUSED);

    // A node that comes back with the earlier bundle does not put it in force again.
    std::fs::write(folder.path("access.cedar"), rules).unwrap();
    processes.restart(2, "KILL");
    assert!(processes.get(2).operators_log().contains("an earlier version"));
    on_every_node("admin", &invite, REFUSED);
    assert_eq!(version(), 2);
    nodes.require_clean();
}

/// How many terms a node's search index has.
fn indexed_terms(data: &Path) -> i64 {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(async {
        let url = format!("sqlite://{}?mode=ro", data.join("search.db").display());
        let mut connection = sqlx::SqliteConnection::connect(&url).await.unwrap();
        sqlx::query_scalar("SELECT count(*) FROM terms").fetch_one(&mut connection).await.unwrap()
    })
}

fn kinds(scene: &Scene, submission: &str, kind: &str) -> usize {
    let custody =
        scene.run("lena", &["custody", submission, "--purpose", "legal"]).exits(DONE).json();
    custody["events"].as_array().unwrap().iter().filter(|event| event["kind"] == kind).count()
}

#[test]
#[ignore = "needs nginx, MinIO and Vault"]
fn work_is_scanned_once_held_everywhere_and_erased_once_from_every_node() {
    let mut nodes = Nodes::start(&[]);
    let (scene, processes) = Processes::of(&mut nodes);
    scene.open("pilot", "reviewed");
    for (role, name) in
        [("contractor", "cara"), ("reviewer", "rosa"), ("legal", "lena"), ("legal", "leo")]
    {
        scene.join("pilot", role, name);
    }
    let id = scene.submission_of("cara");
    until("a scan", || (kinds(scene, &id, "scan") > 0).then_some(()));
    accept(scene, "rosa", &id);
    for node in 0..NODES {
        until("the search index", || (indexed_terms(&data_of(scene, node)) > 0).then_some(()));
    }

    assert_eq!(kinds(scene, &id, "scan"), 1);

    scene.run("cara", &["withdraw", &id, "--erase", "--yes"]).exits(DONE);
    let case: Value = until("a case", || {
        let listed = scene.run("lena", &["case", "list"]).exits(DONE).json();
        Some(listed["cases"][0].clone()).filter(|case| case["state"] == "acknowledged")
    });
    let case = case["id"].as_str().unwrap();
    step(scene, case, "triaged", "content-identified", &[]);
    step(scene, case, "quarantined", "content-locked", &[]);
    step(scene, case, "reviewing", "review-begun", &[]);
    step(
        scene,
        case,
        "upheld",
        "consent-withdrawn",
        &["--because", "The contractor asked for it."],
    );
    scene.run("leo", &["case", "approve", case, "--yes"]).exits(DONE);

    let matter = ["--matter", "Example v. Example", "--authority", "A letter of 2 February."];
    let place = ["hold", "place", "--program", "pilot", "--submission", &id, "--yes"];
    let placed = scene.run("lena", &[&place[..], &matter].concat()).exits(DONE).json();
    let erase = ["case", "step", case, "remediating", "--reason", "erasure-approved", "--yes"];
    for _ in 0..NODES {
        scene.run("lena", &erase).exits(REFUSED);
    }
    let hold = placed["hold"].as_str().unwrap();
    scene
        .run("lena", &["hold", "release", hold, "--reason", "It is settled.", "--yes"])
        .exits(DONE);

    // The node that ran the jobs is away.
    processes.end(0, "TERM");
    scene.run("lena", &erase).exits(DONE);
    let closed = reaches(scene, case, "closed");
    assert_eq!((&closed["ordered"], &closed["erased"]), (&json!(1), &json!(1)), "{closed}");

    let terms = [0, 1, 2].map(|node| indexed_terms(&data_of(scene, node)) > 0);
    assert_eq!(terms, [true, false, false]);
    processes.others[0] = Some(processes.site.serve(0, &data_of(scene, 0)));
    assert_eq!(indexed_terms(&data_of(scene, 0)), 0, "a node purges before it serves");
    assert_eq!(kinds(scene, &id, "erased"), 1);
    // Something for the check to open.
    scene.submitted("kept");
    nodes.require_clean();
}
