//! The service outlasts a full disk and a flood of silent connections.

use std::{fs, net::TcpStream, process::Command};

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::cli::{
    scene::Scene,
    support::{DONE, SERVICE, Service, attestry, program, text},
};

/// The scene's service, started again so that its disk is full while the file `full` exists.
fn on_a_small_disk() -> Scene {
    Scene::new().restarted_as(|directory, arguments| {
        let library = crate::cli::support::preloadable("full_disk", directory);
        let mut command = program(arguments);
        command.env("LD_PRELOAD", library).env("DISK_FULL_WHILE", directory.join("full"));
        command
    })
}

#[test]
#[ignore = "takes over a minute"]
fn work_goes_on_once_a_full_disk_has_room_again() {
    let scene = on_a_small_disk();
    let before = scene.submitted("before")["submission"].as_str().unwrap().to_owned();
    let submit = |out: &str| scene.submit(&scene.url(), out, &["--yes"]);

    fs::write(scene.path("full"), "").unwrap();
    submit("during").exits(SERVICE).says("disk is full");
    let health = scene.get_json("/health");
    assert_eq!(
        (&health["status"], &health["reason"]),
        (&"stopped".into(), &"the disk is full".into())
    );
    assert_eq!(scene.metric("attestry_disk_full"), Some(1));
    assert_eq!(scene.get_json("/health/ready")["status"], "ok", "reads still work");
    fs::remove_file(scene.path("full")).unwrap();
    assert_eq!(scene.get_json("/health")["status"], "ok");
    submit("during").exits(DONE);

    // Each store in turn is the one that finds no room.
    for (out, store) in [("a", "ledger.db"), ("b", "keyring.db"), ("c", "/vault/")] {
        fs::write(scene.path("full"), store).unwrap();
        submit(out).exits(SERVICE);
        fs::remove_file(scene.path("full")).unwrap();
        submit(out).exits(DONE);
    }
    assert_eq!(scene.custody(&before)["submission"]["state"], "attested");
    let (directory, _) = scene.killed();
    attestry(&["fsck", "--data", text(&directory.path().join("log"))]).exits(DONE);
}

#[test]
fn a_guard_without_room_is_waited_for() {
    let scene = on_a_small_disk();
    let link = scene.invite(&["contractor"]);
    fs::write(scene.path("full"), ".guard/head").unwrap();
    std::thread::scope(|scope| {
        let enrolling = scope.spawn(|| scene.enroll("late", &link));
        while !scene.service.operators_log().contains("the guard's disk is full") {
            assert!(!enrolling.is_finished(), "acknowledged without the guard");
            std::thread::sleep(std::time::Duration::from_millis(20));
        }
        let pending = scene.metric("attestry_batch_pending_entries");
        fs::remove_file(scene.path("full")).unwrap();
        assert!(pending > Some(0), "{pending:?}");
    });
    assert!(scene.metric("attestry_batches_total{outcome=\"committed\"}") > Some(0));
    assert_eq!(scene.get_json("/health")["status"], "ok");
}

#[test]
fn silent_connections_lock_no_one_out() {
    let own = getrlimit(Resource::Nofile);
    setrlimit(Resource::Nofile, Rlimit { current: own.maximum, ..own }).unwrap();
    let scene = Scene::new().restarted_as(|_, arguments| {
        let mut command = Command::new("sh");
        command.args(["-c", "ulimit -n 1024 && exec \"$@\"", "sh", env!("CARGO_BIN_EXE_attestry")]);
        command.args(arguments).stdout(std::process::Stdio::piped());
        command
    });
    let address = scene.url().replace("http://", "");
    let silent: Vec<TcpStream> = (0..1100).map(|_| TcpStream::connect(&address).unwrap()).collect();
    assert_eq!(scene.get_json("/health")["status"], "ok");
    scene.submitted("out");
    let log = scene.service.operators_log();
    assert!(log.contains("too many open connections"), "{log}");
    drop(silent);
}

#[test]
fn a_refused_start_leaves_nothing_that_masks_a_restored_ledger() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("log");
    assert_eq!(Service::start_with(&data, &["--origin", "log.test/one"]).stop().0, DONE);
    let (ledger, copy) = (data.join("ledger.db"), directory.path().join("copy.db"));
    fs::rename(&ledger, &copy).unwrap();
    let before = crate::cli::support::names(&data);
    let serve = ["serve", "--data", text(&data), "--listen", "127.0.0.1:0"];
    attestry(&serve).exits(SERVICE).says("rollback");
    assert_eq!(crate::cli::support::names(&data), before);

    // A start that is refused after the ledger was opened closes it.
    fs::copy(&copy, &ledger).unwrap();
    let elsewhere = directory.path().join("no guard");
    attestry(&[&serve[..], &["--guard", text(&elsewhere)]].concat()).says("missing guard");
    assert!(!data.join("ledger.db-wal").exists());
    assert_eq!(Service::start(&data).announced()["entries"], 2);
}
