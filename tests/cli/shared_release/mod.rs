//! One release directory that several processes use at once.

mod repair;
mod schedule;

use std::{
    fs::{self, File},
    io::{BufRead as _, BufReader},
    process::{Child, Command},
    thread,
};

use attestry_verify::release::sharing::{Holder, LOCK};
use serde_json::{Value, json};

use crate::cli::{
    prepared::Prepared,
    releases::{Released, codes},
    review::accept,
    scene::Scene,
    support::{DONE, REFUSED, finish, names, program},
};

/// Release 1.0 with four members, whose `large.bin` differ. The last contractor also has a name with accents.
struct Cluster {
    released: Released,
    /// The members in ascending order, each with its contractor.
    members: Vec<(String, &'static str)>,
}

impl Cluster {
    fn new() -> Self {
        static MADE: Prepared<Vec<(String, &str)>> = Prepared::new();
        let (scene, members) = MADE.copy(|| {
            let Released { scene, ids } = Released::new();
            let is_caras = |id: &str| scene.run("cara", &["status", id]).code == DONE;
            let mut members =
                ids.map(|id| (id.clone(), if is_caras(&id) { "cara" } else { "carl" })).to_vec();
            fs::write(scene.path("request/résumé.txt"), "Background.\n").unwrap();
            for (byte, name) in [(10, "cleo"), (11, "cody")] {
                scene.join("pilot", "contractor", name);
                fs::write(scene.path("work/large.bin"), vec![byte; 200_000]).unwrap();
                members.push((scene.submission_of(name), name));
                accept(&scene, "rosa", &members[members.len() - 1].0);
            }
            members.sort();
            let released = Released { scene, ids: Default::default() };
            assert_eq!(released.create("1.0")["count"], 4);
            released.scene.trust();
            (released.scene, members)
        });
        Self { released: Released { scene, ids: Default::default() }, members }
    }

    const fn scene(&self) -> &Scene {
        &self.released.scene
    }

    fn id(&self, number: usize) -> &str {
        &self.members[number].0
    }

    fn withdraw(&self, number: usize) {
        let (id, contractor) = &self.members[number];
        self.scene().run(contractor, &["withdraw", id, "--yes"]).exits(DONE);
    }

    /// A command of the lab, not yet started.
    fn command(&self, arguments: &[&str]) -> Command {
        let (url, key) = (self.scene().url(), self.scene().key("lab"));
        program(&[&["--json"], arguments, &["--server", &url, "--key", &key]].concat())
    }

    fn export_command(&self) -> Command {
        self.command(&[
            "release",
            "export",
            "pilot",
            "1.0",
            &self.scene().at("release"),
            "--skip-unavailable",
        ])
    }

    #[track_caller]
    fn export(&self) -> Value {
        finish(self.export_command()).exits(DONE).json()
    }

    fn verify(&self, more: &[&str]) -> (i32, Value) {
        self.released.verify(&self.scene().path("release"), more)
    }
}

fn at_once(commands: impl Iterator<Item = Command>) -> Vec<Value> {
    thread::scope(|scope| {
        let running =
            Vec::from_iter(commands.map(|it| scope.spawn(move || finish(it).exits(DONE).json())));
        running.into_iter().map(|it| it.join().unwrap()).collect()
    })
}

#[test]
fn ranks_that_start_together_share_one_download_and_one_record_of_use() {
    let cluster = Cluster::new();
    let exported = at_once((0..4).map(|_| cluster.export_command()));
    let received: u64 = exported.iter().map(|it| it["files_received"].as_u64().unwrap()).sum();
    assert!(
        exported.iter().all(|it| it["verified"] == true && it["files"] == received),
        "{exported:?}"
    );
    assert!(exported.iter().all(|it| it["saved"] == json!([])));
    assert_eq!(cluster.verify(&["--strict"]).0, DONE);
    let mut sums = Command::new("sha256sum");
    sums.args(["--check", "--strict", "--quiet", "SHA256SUMS"]);
    assert!(sums.current_dir(cluster.scene().path("release")).status().unwrap().success());
    assert!(!names(&cluster.scene().path("release")).iter().any(|it| it.contains(".#")));

    let (out, before) = (cluster.scene().at("receipts"), cluster.scene().entries());
    let record = [
        "use",
        "pilot",
        "1.0",
        "--run",
        "r",
        "--kind",
        "evaluation",
        "--model",
        "m",
        "--yes",
        "--out",
        &out,
    ];
    at_once((0..4).map(|_| cluster.command(&record)));
    assert_eq!(cluster.scene().entries(), before + 1);
    let other = record.map(|it| if it == "m" { "another" } else { it });
    finish(cluster.command(&other)).exits(REFUSED);
}

#[test]
fn a_slow_sync_does_not_replace_a_later_state() {
    let cluster = Cluster::new();
    let state = cluster.scene().path("log.state");
    let read = || attestry_verify::follow::Follower::read(File::open(&state).unwrap()).unwrap();
    crate::cli::purge::published(cluster.scene(), 0);
    let earlier = read();
    cluster.withdraw(0);
    crate::cli::purge::published(cluster.scene(), 1);
    attestry_sdk::sync::follow::save_state(&state, &earlier).unwrap();
    assert!(read().size() > earlier.size());
}

fn first_line_of_progress(child: &mut Child) -> String {
    let mut line = String::new();
    BufReader::new(child.stderr.as_mut().unwrap()).read_line(&mut line).unwrap();
    line
}

#[test]
fn everyone_waits_for_a_live_writer_and_no_one_for_a_dead_one() {
    let cluster = Cluster::new();
    cluster.export();
    let (scene, release) = (cluster.scene(), cluster.scene().path("release"));
    let holder = Holder {
        token: "test".into(),
        description: "the export in process 7".into(),
        locked_on: attestry_verify::release::sharing::kernel_id(),
        is_writing: true,
        ..Holder::default()
    };
    fs::write(release.join(LOCK), serde_json::to_vec(&holder).unwrap()).unwrap();
    let lock = File::open(release.join(LOCK)).unwrap();
    lock.lock().unwrap();
    fs::write(release.join("attestations.cose"), "").unwrap();

    let verify = ["--json", "verify", &scene.at("release"), "--trust", &scene.at("trust.policy")];
    let purge = cluster.command(&["purge", &scene.at("release")]);
    for mut command in [program(&verify), cluster.export_command(), purge] {
        let mut child = command.spawn().unwrap();
        let line = first_line_of_progress(&mut child);
        child.kill().unwrap();
        child.wait().unwrap();
        assert!(line.starts_with("waiting for the export in process 7"), "{line}");
    }

    lock.unlock().unwrap();
    let (code, report) = cluster.verify(&[]);
    assert_eq!((code, codes(&report)), (REFUSED, vec!["interrupted"]), "{report}");
    assert_eq!(report["releases"][0]["verdict"], "not-proven");
    cluster.export();
    assert!(!release.join(LOCK).exists());
    // Without the lock file, the same damage is reported as such.
    fs::write(release.join("attestations.cose"), "").unwrap();
    assert_eq!(codes(&cluster.verify(&[]).1).first(), Some(&"attestation-missing"));
}

#[test]
fn a_read_only_copy_is_verified_and_purged_of_nothing() {
    let cluster = Cluster::new();
    let mut export = cluster.command(&["release", "export", "pilot", "1.0", "~/release"]);
    export.env("HOME", cluster.scene().path(""));
    finish(export).exits(DONE);
    let (release, trust) = (cluster.scene().at("release"), cluster.scene().at("trust.policy"));
    for inner in
        [program(&["verify", &release, "--trust", &trust]), cluster.command(&["purge", &release])]
    {
        let mount =
            "mount --bind \"$1\" \"$1\" && mount -o remount,bind,ro \"$1\" && shift && exec \"$@\"";
        let mut mounted = Command::new("unshare");
        mounted.args(["-Urm", "sh", "-c", mount, "sh", &release]);
        mounted.arg(inner.get_program()).args(inner.get_args());
        mounted.stdout(std::process::Stdio::piped()).stderr(std::process::Stdio::piped());
        assert_eq!(finish(mounted).exits(DONE).stderr, "");
    }
}

#[test]
fn export_sync_and_purge_work_where_locks_are_mandatory() {
    let released = Released::new();
    let (scene, id) = (&released.scene, &released.ids[0]);
    released.create("1.0");
    let library = crate::cli::support::preloadable("smb", &scene.path(""));
    let (url, key, directory) = (scene.url(), scene.key("lab"), scene.at("release"));
    let run = |words: &[&str]| {
        let mut command =
            program(&[&["--json"], words, &["--server", &url, "--key", &key]].concat());
        command.env("LD_PRELOAD", &library);
        finish(command).exits(DONE).json()
    };
    let export = || run(&["release", "export", "pilot", "1.0", &directory]);
    thread::scope(|scope| [0; 2].map(|_| scope.spawn(export)).map(|it| it.join().unwrap()));
    released.withdraw(id);
    let state = scene.at("log.state");
    crate::cli::sync::published(scene, &state, "withdrawn");
    run(&["sync", "--state", &state]);
    assert_eq!(run(&["purge", &directory])["removed"], json!([id]));
    assert!(!scene.path("release").join(LOCK).exists());
}
