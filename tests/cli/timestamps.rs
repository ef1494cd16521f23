//! Trusted time from end to end: a real authority stamps checkpoints, packs carry the tokens, and
//! strangers judge them offline, with the program and with OpenSSL.

use std::{
    collections::BTreeMap,
    fs, thread,
    time::{Duration, Instant},
};

use attestry::timestamp::{Authority, AuthorityError, settings::TimestampSettings};
use attestry_proof::hash::Hash;
use attestry_timestamp::{Fault, Refusal, Response, request};
use serde_json::{Value, json};

use crate::cli::{
    authority::{STAMPS, Wanted, Workshop},
    export::{export, files, pack, relisted, resigned},
    page,
    review::{accept, reviewed_program_with},
    scene::Scene,
    support::{DONE, REFUSED, USAGE, attestry},
    time_server::{Manner, TimeServer},
};
use crate::support::TIMEOUT;

type Files = BTreeMap<String, Vec<u8>>;

/// A service that has its checkpoints stamped as soon as the log grows.
fn stamped_program(server: &TimeServer) -> Scene {
    let pin = server.pin("root");
    let settings = ["--timestamp-url", &server.url, "--timestamp-trust", &pin];
    reviewed_program_with(&[&settings[..], &["--timestamp-every", "1"]].concat())
}

/// Waits until there is an answer.
fn wait_for<T>(scene: &Scene, what: &str, find: impl Fn() -> Option<T>) -> T {
    let end = Instant::now() + TIMEOUT;
    while Instant::now() < end {
        if let Some(found) = find() {
            return found;
        }
        thread::sleep(Duration::from_millis(50));
    }
    panic!("{what} does not come: {}", scene.service.operators_log());
}

/// Waits until so many entries are under a stamped checkpoint; answers with its size.
fn stamped(scene: &Scene, entries: u64) -> u64 {
    wait_for(scene, "a time stamp", || {
        let newest = scene.get_json("/api/v1/timestamps")[0]["size"].as_u64();
        newest.filter(|size| *size >= entries)
    })
}

/// Waits until the metrics say this.
fn measured(scene: &Scene, line: &str) {
    wait_for(scene, line, || scene.get("/metrics").contains(line).then_some(()));
}

fn verify(pack: &str, trust: &str, pin: Option<&str>) -> (i32, Value) {
    let mut command = vec!["--json", "verify", pack, "--trust", trust];
    command.extend(pin.into_iter().flat_map(|pin| ["--timestamp-trust", pin]));
    let run = attestry(&command);
    (run.code, run.json()["packs"][0].clone())
}

/// A service with a submission that two time stamps bound, and the submission's id.
fn stamped_twice(server: &TimeServer) -> (Scene, String) {
    let scene = stamped_program(server);
    scene.join("pilot", "legal", "lena");
    let id = scene.submission_of("cara");
    stamped(&scene, scene.entries());
    accept(&scene, "rosa", &id);
    stamped(&scene, scene.entries());
    (scene, id)
}

#[test]
fn a_pack_says_by_when_it_existed_and_anybody_can_check_it_offline() {
    let server = TimeServer::start(Manner::By("stamper"));
    let (scene, id) = stamped_twice(&server);
    let (trust, root) = (scene.trust(), server.pin("root"));
    let made = export(&scene, &id, "pack.zip", &[]);

    let (code, report) = verify(&made, &trust, None);
    assert_eq!((code, &report["verdict"]), (DONE, &json!("verified")), "{report}");
    assert_eq!(report["time"]["judged"], false, "{report}");
    let text = attestry(&["verify", &made, "--trust", &trust]).exits(DONE).stdout;
    assert!(text.contains("time: not checked"), "{text}");

    let (code, report) = verify(&made, &trust, Some(&root));
    assert_eq!((code, &report["verdict"]), (DONE, &json!("verified")), "{report}");
    let stamps = report["time"]["stamps"].as_array().unwrap();
    assert!(stamps.len() > 1, "{report}");
    let events = stamps.iter().flat_map(|stamp| stamp["events"].as_array().unwrap());
    assert_eq!(events.count(), usize::try_from(report["readable"].as_u64().unwrap()).unwrap());
    assert_eq!(report["time"]["unstamped"], json!([]), "{report}");
    let inside = files(&made);
    for stamp in stamps {
        assert_eq!(stamp["verdict"], "verified");
        assert_eq!(stamp["authority"], "CN=stamper");
        openssl_agrees(&server.workshop, &inside, stamp["size"].as_u64().unwrap());
    }
    let text = attestry(&["verify", &made, "--trust", &trust, "--timestamp-trust", &root]);
    let by = stamps[0]["existed_by"].as_str().unwrap();
    let text = text.exits(DONE).stdout;
    assert!(text.contains(&format!("existed by {by}, according to CN=stamper")), "{text}");
    people_are_told(&scene, &inside);
    page::judged(&made, &trust).shows(&part(stamps[0]["size"].as_u64().unwrap(), "tst"));

    // The chain of custody names the same bound.
    let drawn = scene.at("custody.html");
    let custody = scene.run("cara", &["custody", &id, "--html", &drawn]).exits(DONE).json();
    assert_eq!(custody["events"][0]["time"]["existed_by"], by, "{custody}");
    let drawn = fs::read_to_string(drawn).unwrap();
    assert!(drawn.contains(&format!("{by}, according to the timestamp authority CN=stamper")));

    // What is stamped later is for later positions.
    let at = serde_json::from_slice::<Value>(&inside["pack.json"]).unwrap()["size"].to_string();
    stamped(&scene, scene.entries());
    let again = export(&scene, &id, "again.zip", &["--at", &at]);
    assert_eq!(fs::read(&again).unwrap(), fs::read(&made).unwrap());
}

/// What is made for people names the authority, too.
fn people_are_told(scene: &Scene, inside: &Files) {
    let readme = String::from_utf8(inside["README.txt"].clone()).unwrap();
    assert!(readme.contains("timestamps/"), "{readme}");
    let report = scene.at("report.pdf");
    fs::write(&report, &inside["report.pdf"]).unwrap();
    let text = std::process::Command::new("pdftotext").args([&report, "-"]).output().unwrap();
    let text = String::from_utf8(text.stdout).unwrap();
    assert!(text.contains("Trusted timestamps") && text.contains("CN=stamper"), "{text}");
}

/// `openssl ts -verify` takes checkpoint and token as they are in a pack.
fn openssl_agrees(workshop: &Workshop, inside: &Files, size: u64) {
    workshop.write("stamped", &inside[&part(size, "checkpoint")]);
    workshop.write("stamped.tst", &inside[&part(size, "tst")]);
    let judged = ["ts", "-verify", "-data", "stamped", "-in", "stamped.tst", "-token_in"];
    workshop.openssl(&[&judged[..], &["-CAfile", "root.pem"]].concat());
}

fn part(size: u64, part: &str) -> String {
    format!("timestamps/{size:010}.{part}")
}

/// A pack whose first two time stamps are changed.
struct Changing {
    whole: Files,
    sizes: [u64; 2],
}

impl Changing {
    fn of(whole: Files) -> Self {
        let size = |path: &String| -> Option<u64> {
            path.strip_prefix("timestamps/")?.strip_suffix(".tst")?.parse().ok()
        };
        let sizes: Vec<u64> = whole.keys().filter_map(size).collect();
        Self { sizes: [sizes[0], sizes[1]], whole }
    }

    /// With another part of the first time stamp; `None` for none.
    fn with(&self, kind: &str, bytes: Option<Vec<u8>>) -> Files {
        let mut files = self.whole.clone();
        files.remove(&part(self.sizes[0], kind));
        files.extend(bytes.map(|bytes| (part(self.sizes[0], kind), bytes)));
        files
    }

    /// With a part of the second time stamp in the place of the first one's.
    fn moved(&self, kind: &str) -> Files {
        self.with(kind, Some(self.whole[&part(self.sizes[1], kind)].clone()))
    }

    fn altered(&self) -> Files {
        let mut token = self.whole[&part(self.sizes[0], "tst")].clone();
        *token.last_mut().unwrap() ^= 1;
        self.with("tst", Some(token))
    }

    /// With a token over the same checkpoint by somebody whose certificate had expired.
    fn expired(&self, workshop: &Workshop) -> Files {
        let past = ("20200101000000Z", "20210101000000Z");
        workshop.issue(Wanted { validity: past, ..Wanted::new("old", "root", STAMPS) });
        let imprint = Hash::of(&self.whole[&part(self.sizes[0], "checkpoint")]).0;
        let answer = workshop.reply("old", &request(&imprint, &[7; 16]), &[]);
        self.with("tst", Some(Response::parse(&answer).unwrap().token().to_vec()))
    }
}

#[test]
fn whatever_is_wrong_with_a_time_stamp_is_told_in_its_own_words() {
    let server = TimeServer::start(Manner::By("stamper"));
    let (scene, id) = stamped_twice(&server);
    let (trust, root) = (scene.trust(), server.pin("root"));
    let pack_of = Changing::of(files(&export(&scene, &id, "pack.zip", &[])));
    let key = attestry::keys::file::read(&scene.service.data.join("keys/service.pem")).unwrap();
    let path = scene.path("changed.zip");
    // Signed by the service itself, so that nothing but the time stamp can be wrong.
    let judged = |mut changed: Files, pin: &str| {
        let index = relisted(&changed);
        changed.insert("pack.cose".into(), resigned(&changed["pack.cose"], &index, &key));
        changed.insert("pack.json".into(), index);
        pack(&path, &changed);
        verify(path.to_str().unwrap(), &trust, Some(pin))
    };
    let (code, report) = judged(pack_of.whole.clone(), &root);
    assert_eq!(code, DONE, "{report}");
    let mut odd = pack_of.whole.clone();
    odd.insert("timestamps/noon.txt".into(), b"noon".to_vec());
    for (changed, words) in [
        (pack_of.expired(&server.workshop), "a certificate expired on 2021-01-01"),
        (
            pack_of.moved("tst"),
            "is the timestamp of a different checkpoint than the one next to it",
        ),
        (pack_of.altered(), "the signature does not verify"),
        (pack_of.moved("checkpoint"), "is not a checkpoint of that size from the log in"),
        (
            pack_of.moved("json"),
            "does not prove that the latest checkpoint extends the timestamped one",
        ),
        (pack_of.with("json", None), "is missing"),
        (odd, "is not part of a timestamp"),
    ] {
        let (code, report) = judged(changed, &root);
        assert_eq!((code, &report["verdict"]), (REFUSED, &json!("failed")), "{words}: {report}");
        assert_eq!(report["code"], "pack-timestamp", "{words}: {report}");
        assert!(report["fault"].as_str().unwrap().contains(words), "{words}: {report}");
    }
    let stranger = Workshop::new();
    let stranger = stranger.path("stamper.pem");
    let (code, report) = judged(pack_of.whole.clone(), stranger.to_str().unwrap());
    assert_eq!((code, &report["verdict"]), (REFUSED, &json!("not-proven")), "{report}");
    assert!(report["fault"].as_str().unwrap().contains("an authority that you did not pin"));
    let command = ["verify", path.to_str().unwrap(), "--trust", &trust, "--timestamp-trust"];
    attestry(&[&command[..], &[&trust]].concat())
        .exits(USAGE)
        .says("not a file of timestamp authority certificates");
}

#[test]
fn an_authority_that_fails_disturbs_nothing_and_is_asked_again() {
    let server = TimeServer::start(Manner::Status(503));
    let scene = stamped_program(&server);
    let id = scene.submission_of("cara");
    measured(&scene, "attestry_timestamps_total{outcome=\"failed\"}");
    assert_eq!(scene.get_json("/api/v1/timestamps"), json!([]));
    assert!(scene.service.operators_log().contains("the server returned status 503"));
    wait_for(&scene, "a word that it takes too long", || {
        let log = scene.service.operators_log();
        log.contains("the latest timestamp is too old").then_some(())
    });
    assert_eq!(scene.get_json("/health")["status"], "ok");
    accept(&scene, "rosa", &id);
    server.turn(Manner::By("stamper"));
    let size = stamped(&scene, scene.entries());
    let note = scene.get(&format!("/api/v1/timestamps/{size}/checkpoint"));
    assert!(note.contains(&format!("\n{size}\n")), "{note}");
    measured(&scene, "attestry_timestamp_waiting_seconds 0\n");
    every_change_is_found(scene);
}

/// What was stored is whole, and what is changed is found.
fn every_change_is_found(scene: Scene) {
    let Scene { directory: _kept, service, .. } = scene;
    let data = service.data.clone();
    assert_eq!(service.stop().0, DONE);
    let check = ["--json", "fsck", "--data", data.to_str().unwrap()];
    attestry(&check).exits(DONE);
    for (change, words) in [
        ("existed_by = existed_by - 1", "its time or authority does not match its token"),
        ("token = substr(token, 2)", "its token does not verify"),
        ("size = size + 999, packs_from = packs_from + 999", "its checkpoint has a different size"),
        ("checkpoint = x'00'", "its checkpoint cannot be read"),
    ] {
        execute(&data.join("ledger.db"), &format!("UPDATE timestamps SET {change}"));
        let found = attestry(&check).exits(REFUSED).stdout;
        assert!(found.contains(words), "{change}: {found}");
    }
}

fn execute(database: &std::path::Path, sql: &str) {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    runtime.block_on(async {
        use sqlx::Connection as _;
        let options = sqlx::sqlite::SqliteConnectOptions::new().filename(database);
        let mut connection = sqlx::SqliteConnection::connect_with(&options).await.unwrap();
        sqlx::query(sqlx::AssertSqlSafe(sql)).execute(&mut connection).await.unwrap();
        connection.close().await.unwrap();
    });
}

#[test]
fn no_answer_but_a_token_for_this_request_by_a_pinned_authority_is_taken() {
    let server = TimeServer::start(Manner::By("stamper"));
    let past = ("20200101000000Z", "20210101000000Z");
    server.workshop.issue(Wanted { validity: past, ..Wanted::new("old", "root", STAMPS) });
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let asked = |pin: &str| {
        let every = Duration::from_secs(1);
        let settings = TimestampSettings::read(&server.url, pin.as_ref(), every).unwrap();
        let authority = Authority::new(settings).unwrap();
        runtime.block_on(authority.stamp(&Hash::of(b"note"), &[0x91; 16]))
    };
    let root = server.pin("root");
    let stamped = asked(&root).unwrap();
    assert_eq!(stamped.stamp.signer.subject(), "CN=stamper");
    let stranger = Workshop::new();
    let unpinned = asked(stranger.path("stamper.pem").to_str().unwrap());
    assert!(matches!(unpinned, Err(AuthorityError::NotAccepted(Fault::NotPinned))), "{unpinned:?}");
    let refused = |manner| {
        server.turn(manner);
        asked(&root).unwrap_err()
    };
    use AuthorityError as E;
    assert!(matches!(refused(Manner::OtherNonce), E::NotAccepted(Fault::Nonce)));
    assert!(matches!(refused(Manner::OtherBytes), E::NotAccepted(Fault::Imprint)));
    assert!(matches!(refused(Manner::By("old")), E::NotAccepted(Fault::Expired { .. })));
    assert!(matches!(refused(Manner::Rubbish), E::Refused(Refusal::Unreadable(_))));
    assert!(matches!(refused(Manner::Endless), E::TooLarge { .. }));
    assert!(matches!(refused(Manner::Status(404)), E::Status { found } if found == 404));
    assert!(matches!(refused(Manner::Elsewhere), E::Status { found } if found == 307));
    assert!(matches!(refused(Manner::Silent), E::Silent { .. }));
}

#[test]
fn an_authority_is_named_with_its_certificates_or_not_at_all() {
    let directory = tempfile::tempdir().unwrap();
    let at = |name: &str| directory.path().join(name).to_str().unwrap().to_owned();
    let (data, empty) = (at("log"), at("empty.pem"));
    fs::write(&empty, "").unwrap();
    let serve = ["serve", "--data", &data];
    let with = |more: &[&str]| attestry(&[&serve[..], more].concat()).exits(USAGE);
    let url = ["--timestamp-url", "http://127.0.0.1:1/"];
    with(&url).says("--timestamp-trust");
    with(&["--timestamp-trust", &empty]).says("--timestamp-url");
    with(&[&url[..], &["--timestamp-trust", &empty]].concat())
        .says("no timestamp authority certificates");
    with(&[&url[..], &["--timestamp-trust", &at("gone.pem")]].concat()).says("gone.pem");
    let pin = Workshop::new();
    let pin = pin.path("root.pem").to_str().unwrap().to_owned();
    let other = ["--timestamp-url", "ldap://tsa.example.com", "--timestamp-trust", &pin];
    with(&other).says("ldap://tsa.example.com");
    let never = [&url[..], &["--timestamp-trust", &pin, "--timestamp-every", "0"]].concat();
    with(&never).says("--timestamp-every");
    assert!(!directory.path().join("log").exists());
}
