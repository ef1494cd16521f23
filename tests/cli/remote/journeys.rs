//! The program on MinIO and Vault.

use std::{fs, path::Path, process::Command};

use attestry::cli::client::Client;
use attestry_platform::keys::file;
use attestry_proof::hash::Hash;

use super::{Variables, run};
use crate::cli::{
    cluster::Schema,
    doctor::doctor_in,
    restore::{erase, office},
    s3::{S3, SECRET_KEY},
    scene::Scene,
    support::{DONE, Run, SERVICE, Service, USAGE, names, text},
    takedown::{case_of, office_with_work, reaches, step, until, upheld},
    transit::Transit,
};

struct Site {
    s3: S3,
    transit: Transit,
    /// `--vault`, `--guard` and `--kek` with their values, then the rest.
    options: Vec<String>,
    variables: Variables,
}

impl Site {
    fn start() -> Self {
        let (s3, transit) = (S3::start(), Transit::start());
        s3.create_bucket("files");
        s3.create_bucket("guard");
        let buckets = ["--vault", "s3://files/vault", "--guard", "s3://guard/log"];
        let options = [buckets.map(str::to_owned).into(), transit.flags()].concat();
        Self { variables: s3.variables(), s3, transit, options }
    }

    fn options(&self) -> Vec<&str> {
        self.options.iter().map(String::as_str).collect()
    }

    fn run(&self, command: &[&str]) -> Run {
        run(&[command, &self.options()].concat(), &self.variables)
    }

    /// The same with another value for one option.
    fn run_with(&self, command: &[&str], option: &str, value: &str) -> Run {
        let mut options = self.options();
        let at = options.iter().position(|it| *it == option).unwrap();
        options[at + 1] = value;
        run(&[command, &options].concat(), &self.variables)
    }

    fn serve(&self, data: &Path) -> Service {
        Service::start_in(data, &[&["--no-scan"][..], &self.options()].concat(), &self.variables)
    }

    fn objects(&self) -> Vec<String> {
        let mut versions = self.s3.versions("files");
        versions.retain(|key| key.starts_with("vault/objects/"));
        versions
    }
}

fn serve(data: &str) -> [&str; 5] {
    ["serve", "--listen", "127.0.0.1:0", "--data", data]
}

/// Downloads a file as its owner: its content, or the status of the refusal.
fn download(scene: &Scene, member: &str, submission: &str, content: &[u8]) -> Result<Vec<u8>, u16> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let signer = file::read(Path::new(&scene.key(member))).unwrap();
    runtime.block_on(async {
        let file = async {
            let client = Client::with_key(&scene.url(), signer).await?;
            client.file(submission.parse().unwrap(), Hash::of(content)).await
        };
        file.await.map_err(|failure| failure.status().map_or(0, |status| status.as_u16()))
    })
}

/// Returns the case, once its erasure is ordered.
fn order_erasure(scene: &Scene, submission: &str, before_the_order: impl FnOnce()) -> String {
    scene.run("cara", &["withdraw", submission, "--erase", "--yes"]).exits(DONE);
    let case = case_of(scene, submission);
    upheld(scene, &case);
    scene.run("leo", &["case", "approve", &case, "--yes"]).exits(DONE);
    before_the_order();
    step(scene, &case, "remediating", "erasure-approved", &[]);
    case
}

#[test]
#[ignore = "needs MinIO and Vault"]
fn an_installation_moves_to_s3_and_transit_and_outlasts_their_outages() {
    let site = Site::start();
    let (scene, early) = office_with_work();
    let case = order_erasure(&scene, &early, || {});
    reaches(&scene, &case, "closed");
    // Erased files are refused, so the next submission has others. One needs a multipart upload.
    let large = b"seven b".repeat(800_000);
    fs::remove_dir_all(scene.path("work/.git")).unwrap();
    fs::write(scene.path("work/large.bin"), &large).unwrap();
    fs::write(scene.path("work/src/main.rs"), "fn main() { println!(); }\n").unwrap();
    fs::write(scene.path("request/mail.txt"), "Please write another memo.\n").unwrap();
    fs::write(scene.path("said.toml"), crate::cli::scene::MEMO).unwrap();
    fs::remove_dir_all(scene.path("cara")).unwrap();
    let submission = scene.submission_of("cara");
    let data = scene.at("log");
    let (directory, _) = scene.killed();

    let (migrate, fsck) =
        (["--json", "migrate", "--data", &data], ["--json", "fsck", "--files", "--data", &data]);
    site.run(&serve(&data)).exits(USAGE).says("attestry migrate");
    site.run_with(&migrate, "--guard", "s3://absent/log").exits(USAGE);
    assert_eq!(site.s3.versions("files"), [""; 0]);
    // The policy lets the key be checked but not rotated, so the first attempt stops after the vault and the guard.
    let policy = "path \"transit/*\" { capabilities = [\"read\", \"update\"] }\n\
        path \"transit/keys/attestry/rotate\" { capabilities = [\"deny\"] }";
    site.transit.post("sys/policies/acl/attestry", &serde_json::json!({ "policy": policy }));
    site.run(&migrate).exits(USAGE);
    site.run(&serve(&data)).exits(USAGE).says("unfinished");
    site.transit.grant_policy();
    let moved = site.run(&migrate).exits(DONE).json();
    assert!(moved["root_key_moved"] == true && moved["vault_objects"].is_null(), "{moved}");
    let set_aside = names(&directory.path().join("log/vault-before-migration"));
    assert_eq!(site.objects().len(), set_aside.len());
    assert!(!set_aside.is_empty() && !directory.path().join("log/kek").exists());
    site.run(&fsck).exits(DONE);

    let options = site.options();
    for (option, without) in [
        ("--vault", options[2..].to_vec()),
        ("--guard", [&options[..2], &options[4..]].concat()),
        ("--kek", options[..4].to_vec()),
    ] {
        let forgotten = run(&[&serve(&data)[..], &without].concat(), &site.variables);
        forgotten.exits(USAGE).says(&format!("specify it with {option}"));
    }
    site.run_with(&serve(&data), "--vault", "s3://files/other")
        .exits(USAGE)
        .says("s3://files/vault");

    let scene = Scene::resumed_by(directory, |data| site.serve(data));
    assert!(download(&scene, "cara", &submission, &large) == Ok(large.clone()));
    site.s3.stop();
    assert_eq!(download(&scene, "cara", &submission, &large), Err(503));
    site.s3.restart();
    assert!(download(&scene, "cara", &submission, &large) == Ok(large.clone()));

    let (before, (_, latest)) = (site.objects(), site.transit.versions());
    let case = order_erasure(&scene, &submission, || site.transit.stop());
    until("a failed erasure", || {
        scene.service.operators_log().contains("the key service at").then_some(())
    });
    assert_eq!(scene.run("lena", &["case", "show", &case]).exits(DONE).json()["erased"], 0);
    site.transit.restart();
    assert_eq!(reaches(&scene, &case, "closed")["erased"], 1);
    let (oldest, newest) = site.transit.versions();
    assert!(oldest == newest && newest > latest, "{oldest} {newest} {latest}");
    assert!(site.objects().len() < before.len(), "{:?}", site.objects());
    assert!(download(&scene, "cara", &submission, &large).is_err());
    assert!(!scene.service.operators_log().contains(SECRET_KEY));

    let (_directory, _) = scene.killed();
    // An object that an erasure left behind would be a note.
    assert_eq!(site.run(&fsck).exits(DONE).json()["notes"], serde_json::json!([]));
    site.s3.stop();
    site.run(&fsck).exits(SERVICE);
}

#[test]
#[ignore = "needs MinIO and Vault"]
fn doctor_notices_what_the_buckets_lack_and_writes_to_neither() {
    let site = Site::start();
    let (scene, [_, erased]) = office();
    erase(&scene, &erased);
    let data = scene.at("log");
    let (_directory, _) = scene.killed();
    site.run(&["migrate", "--data", &data]).exits(DONE);
    let variables =
        Vec::from_iter(site.variables.iter().map(|(name, value)| (*name, value.as_str())));
    let doctor = || doctor_in(Path::new(&data), &site.options(), &variables);
    let stored = || [site.s3.versions("files"), site.s3.versions("guard")];

    let before = stored();
    let report = doctor();
    assert!(["guard", "vault"].iter().all(|it| report[*it].starts_with("ok")), "{report:?}");
    assert_eq!(stored(), before);

    for key in site.objects() {
        site.s3.require("DELETE", &format!("/files/{key}"), &[]);
    }
    for key in before[1].iter().filter(|key| key.starts_with("log/erased/")) {
        site.s3.require("DELETE", &format!("/guard/{key}"), &[]);
    }
    let report = doctor();
    assert!(report["guard"].contains("lacks the erasure order"), "{report:?}");
    assert!(report["vault"].contains("sampled files"), "{report:?}");
}

#[test]
#[ignore = "needs MinIO and Vault"]
fn a_further_node_needs_the_keys_and_another_installation_is_refused() {
    let (mut site, elsewhere) = (Site::start(), tempfile::tempdir().unwrap());
    let further = elsewhere.path().join("data");
    let start = serve(text(&further));
    site.run_with(&start, "--vault", "s3://absent").exits(USAGE).says("create the bucket");
    let wrong =
        [site.variables.clone(), vec![("AWS_SECRET_ACCESS_KEY", "hunter2".to_owned())]].concat();
    let refused = run(&[&start[..], &site.options()].concat(), &wrong).exits(USAGE);
    assert!(!refused.says("AWS_SECRET_ACCESS_KEY").stderr.contains("hunter2"));
    assert_eq!([site.s3.versions("files"), site.s3.versions("guard")].concat(), [""; 0]);

    let stores = site.options.len();
    site.options.extend(["--database".to_owned(), Schema::create().url()]);
    let scene = Scene::served_by(|data| site.serve(data));
    assert_eq!(scene.service.announced()["node"], true);
    // Taking the key rotated it, and the periodic job trims the version that nothing uses.
    until("a trimmed key", || (site.transit.versions() == (2, 2)).then_some(()));
    let large = b"seven b".repeat(800_000);
    fs::write(scene.path("work/large.bin"), &large).unwrap();
    let submission = scene.submission_of("me");

    let options = site.options();
    for (some, says) in [
        (&options[..2], "another installation"),
        (&options[2..4], "another installation"),
        (&options[4..stores], "has been used before"),
        (&options[..], "copy keys/"),
    ] {
        run(&[&start[..], some].concat(), &site.variables).exits(USAGE).says(says);
    }
    assert_eq!(names(elsewhere.path()), [""; 0]);

    fs::create_dir(&further).unwrap();
    let copied = Command::new("cp").arg("-a").arg(scene.path("log/keys")).arg(&further).status();
    assert!(copied.unwrap().success());
    let node = site.serve(&further);
    let (directory, _) = scene.killed();
    let scene = Scene::resumed_by(directory, |_| node);
    assert!(download(&scene, "me", &submission, &large) == Ok(large.clone()));
    let (_directory, _) = scene.killed();
    site.run(&["fsck", "--files", "--data", text(&further)]).exits(DONE);
}
