//! The stream of security events.

use std::{collections::BTreeSet, fs};

use serde_json::{Value, json};

use crate::cli::{
    releases::Released,
    scene::Scene,
    support::{DONE, REFUSED, SERVICE, USAGE, attestry, text},
};

fn events_in(stream: &str) -> Vec<Value> {
    let lines = stream.lines().filter(|line| line.starts_with('{'));
    lines.map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn with_code<'a>(events: &'a [Value], code: &str) -> Vec<&'a Value> {
    events.iter().filter(|it| it["metadata"]["event_code"] == code).collect()
}

#[test]
fn events_tell_who_did_what_and_hold_no_name_or_secret() {
    let Released { scene, ids } = Released::new();
    let file = scene.at("events.jsonl");
    let (directory, mut settings) = scene.killed();
    settings.extend(["--security-events".to_owned(), file.clone()]);
    let released = Released { scene: Scene::resumed(directory, settings), ids };
    let (scene, id) = (&released.scene, &released.ids[0]);

    let invitation = scene.invite_person("pilot", "legal", "zenobia");
    scene.enroll("zenobia", &invitation);
    scene.run("admin", &["program", "originals", "pilot", "--forbid"]).exits(DONE);
    scene.run("cara", &["program", "originals", "pilot", "--allow"]).exits(REFUSED);
    released.create("1.0");
    assert_eq!(released.export("1.0", "release").0, DONE);
    let pack = ["export", id, "--purpose", "legal", "--out"];
    scene.run("zenobia", &[&pack[..], &[&scene.at("pack.zip")]].concat()).exits(DONE);
    scene
        .run("admin", &["key", "revoke", &scene.thumbprint("zenobia"), "--reason", "misuse"])
        .exits(DONE);
    scene.run("zenobia", &["hold", "list"]).exits(REFUSED);
    let flood = async {
        let client = reqwest::Client::new();
        for _ in 0..25 {
            let url = format!("{}/api/v1/submissions/{id}/lineage?planted=query", scene.url());
            let request = client.get(url).bearer_auth("planted-token");
            let response = request.header("x-request-id", "planted-id").send().await.unwrap();
            assert_eq!(response.status(), 401);
        }
    };
    tokio::runtime::Runtime::new().unwrap().block_on(flood);
    let [admin, cara, lab, zenobia] =
        ["admin", "cara", "lab", "zenobia"].map(|it| json!(scene.thumbprint(it)));
    let Scene { service, directory: _directory, .. } = released.scene;
    assert_eq!(service.stop().0, DONE);

    let stream = fs::read_to_string(file).unwrap();
    let secret = invitation.rsplit(['/', '#', '=']).next().unwrap();
    for planted in ["zenobia", "example.org", "planted", "large.bin", secret, &released.ids[0]] {
        assert!(!stream.to_lowercase().contains(&planted.to_lowercase()), "{planted}: {stream}");
    }
    let events = events_in(&stream);
    for event in &events {
        let number = |name: &str| event[name].as_u64().unwrap();
        assert_eq!(number("type_uid"), number("class_uid") * 100 + number("activity_id"));
        assert_eq!(event["metadata"]["version"], "1.3.0");
    }
    let only = |code| match with_code(&events, code)[..] {
        [event] => event,
        _ => panic!("{code}: {stream}"),
    };
    let enrolled = &only("key-enrolled")["user"];
    assert_eq!((&enrolled["uid"], &enrolled["groups"]), (&zenobia, &json!([{ "name": "legal" }])));
    assert_eq!(only("key-revoked")["user"]["uid"], zenobia);
    let refused = with_code(&events, "unauthenticated");
    assert!(refused.iter().any(|it| it["user"]["uid"] == zenobia), "{stream}");
    let setting = only("setting-changed");
    assert_eq!(setting["entity"]["name"], "allows-originals");
    assert_eq!(setting["entity"]["data"], json!({ "program": "pilot", "value": false }));
    assert!(setting["actor"]["user"]["uid"] == admin && setting["unmapped"]["log_entry"].is_u64());
    let forbidden = with_code(&events, "forbidden");
    let refused = forbidden.iter().find(|it| it["actor"]["user"]["uid"] == cara).unwrap();
    assert_eq!(refused["api"]["operation"], "PUT /api/v1/programs/{name}/originals");
    let exports = with_code(&events, "export").into_iter();
    let exports =
        exports.map(|it| format!("{} {}", it["api"]["operation"], it["actor"]["user"]["uid"]));
    let expected =
        [format!("\"export audit-pack\" {zenobia}"), format!("\"export release\" {lab}")];
    assert_eq!(BTreeSet::from_iter(exports), BTreeSet::from(expected));
    let mut flood = with_code(&events, "unauthenticated");
    flood.retain(|it| it["unmapped"]["operation"] == "GET /api/v1/submissions/{id}/lineage");
    let counts = Vec::from_iter(flood.iter().map(|it| it["count"].as_u64().unwrap_or(1)));
    // The flood may span two windows.
    assert!(counts.iter().sum::<u64>() == 25 && counts.len() <= 22, "{counts:?}");
}

#[test]
fn agreements_and_erased_identities_are_reported_and_honest_commands_are_not_forbidden() {
    let (scene, [caras, _]) = crate::cli::restore::office();
    let (scene, _post) = crate::cli::mail::with_mail(scene);
    fs::write(scene.path("terms.txt"), "Planted terms.\n").unwrap();
    scene.run("eve", &["program", "agreement", "pilot", &scene.at("terms.txt")]).exits(DONE);
    let [carl, rosa] = ["carl", "rosa"].map(|it| scene.thumbprint(it));
    scene.run("eve", &["program", "forget", &carl, "--yes"]).exits(DONE);
    crate::cli::restore::quarantine(&scene, &caras);
    attestry(&["status", &caras, "--server", &scene.url(), "--key", &scene.key("cara")])
        .exits(DONE);
    let request = scene.run("eve", &["program", "dual-control", "--yes"]).exits(DONE).json();
    scene
        .run("lena", &["approval", "sign", request["request"]["id"].as_str().unwrap()])
        .exits(DONE);
    scene.run("eve", &["program", "forget", &rosa, "--yes"]).exits(REFUSED);

    let events = crate::cli::takedown::until("the last refusal is reported", || {
        let events = events_in(scene.service.operators_log().rsplit_once('\n')?.0);
        (!with_code(&events, "refused-by-dual-control").is_empty()).then_some(events)
    });
    assert_eq!(with_code(&events, "forbidden"), [&Value::Null; 0]);
    let erased = with_code(&events, "identity-erased");
    assert_eq!(Vec::from_iter(erased.iter().map(|it| &it["user"]["uid"])), [&json!(carl)]);
    let settings = with_code(&events, "setting-changed");
    let agreement = settings.iter().find(|it| it["entity"]["name"] == "agreement").unwrap();
    assert_eq!(agreement["entity"]["data"], json!({ "program": "pilot", "value": true }));
}

#[test]
fn a_change_that_takes_effect_although_an_outage_fails_its_request_is_reported() {
    let (directory, mut settings) = crate::cli::restore::office().0.killed();
    settings.extend(["--replica".to_owned(), text(&directory.path().join("replica")).to_owned()]);
    let scene = Scene::resumed(directory, settings);
    let (owner, away, terms) =
        (scene.path("replica/owner"), scene.path("owner"), scene.at("terms.txt"));
    let until_healthy = || {
        let is_healthy = || (scene.get_json("/health")["status"] == "ok").then_some(());
        crate::cli::takedown::until("the outage is over", is_healthy);
    };
    let set = |version: u64| {
        fs::write(&terms, format!("Version {version}.\n")).unwrap();
        scene.run("eve", &["program", "agreement", "pilot", &terms])
    };
    crate::cli::restore::backup(&scene, &["--replica", &scene.at("replica")]);
    set(1).exits(DONE);
    // Another write may notice the outage first, and the request is then refused before its commit.
    let took_effect = (0..20).any(|_| {
        fs::rename(&owner, &away).unwrap();
        set(2).exits(SERVICE);
        fs::rename(&away, &owner).unwrap();
        until_healthy();
        scene
            .run("eve", &["program", "agreement", "pilot"])
            .exits(DONE)
            .stdout
            .contains("Version 2")
    });
    assert!(took_effect);
    crate::cli::takedown::until("both versions are reported", || {
        let events = events_in(scene.service.operators_log().rsplit_once('\n')?.0);
        let settings = with_code(&events, "setting-changed");
        (settings.iter().filter(|it| it["entity"]["name"] == "agreement").count() == 2)
            .then_some(())
    });
}

#[test]
fn events_go_to_standard_error_by_default_and_an_unusable_file_stops_the_start() {
    let scene = Scene::new();
    scene.enroll("ada", &scene.invite(&["auditor"]));
    let ada = scene.thumbprint("ada");
    crate::cli::takedown::until("the enrollment is reported", || {
        let log = scene.service.operators_log();
        let events = events_in(log.rsplit_once('\n')?.0);
        with_code(&events, "key-enrolled").iter().any(|it| it["user"]["uid"] == ada).then_some(())
    });
    attestry(&["key", "new", "--out", &scene.key("next")]).exits(DONE);
    scene.run("ada", &["key", "rotate", "--to", &scene.key("next")]).exits(DONE);
    crate::cli::takedown::until("the rotation is reported", || {
        let events = events_in(scene.service.operators_log().rsplit_once('\n')?.0);
        let is_ended = with_code(&events, "key-revoked").iter().any(|it| it["user"]["uid"] == ada);
        let enrolled = with_code(&events, "key-enrolled");
        (is_ended && enrolled.iter().any(|it| it["unmapped"]["replaces"] == ada)).then_some(())
    });
    let (data, file) = (scene.at("other"), scene.path("missing/events.jsonl"));
    let serve = ["serve", "--data", &data, "--listen", "127.0.0.1:0", "--security-events"];
    attestry(&[&serve[..], &[text(&file)]].concat())
        .exits(USAGE)
        .says("cannot write security events");
    let checks = crate::cli::doctor::doctor(data.as_ref(), &["--security-events", text(&file)]);
    assert!(checks["security-events"].starts_with("failed"), "{checks:?}");
}
