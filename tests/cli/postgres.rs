//! The service on PostgreSQL as an operator runs it: over TLS, with a password, as a user without special rights.

use std::{
    fs,
    io::{Read as _, Write as _},
    net::{TcpListener, TcpStream},
    process::Command,
};

use crate::cli::{
    cluster::Cluster,
    scene::Scene,
    support::{DONE, SERVICE, Service, USAGE, attestry, finish, names, program, text},
    takedown::until,
};
use crate::support::TIMEOUT;

const PASSWORD: &str = "p@ss word/#1";
const END_SESSIONS: &str =
    "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = 'attestry'";

struct Server {
    cluster: Cluster,
    port: u16,
    /// As Windows editors save it.
    password: tempfile::NamedTempFile,
}

impl Server {
    fn start() -> Self {
        let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        let cluster = Cluster::start(Some(port));
        cluster.run(&format!("CREATE ROLE attestry LOGIN PASSWORD '{PASSWORD}'"));
        for database in ["ledger", "empty"] {
            cluster.run(&format!("CREATE DATABASE {database} OWNER attestry"));
        }
        let password = tempfile::NamedTempFile::new().unwrap();
        fs::write(password.path(), format!("\u{feff}{PASSWORD}\r\n")).unwrap();
        Self { cluster, port, password }
    }

    fn url(&self, database: &str) -> String {
        let (port, home) = (self.port, &self.cluster.home);
        format!(
            "postgres://attestry@127.0.0.1:{port}/{database}?sslmode=verify-full&sslrootcert={home}/server.crt"
        )
    }

    fn options(&self, database: &str) -> Vec<String> {
        let options = [
            "--database",
            &self.url(database),
            "--database-password-file",
            text(self.password.path()),
        ];
        options.map(str::to_owned).into()
    }
}

fn with<'a>(command: &[&'a str], options: &'a [String]) -> Vec<&'a str> {
    command.iter().copied().chain(options.iter().map(String::as_str)).collect()
}

#[test]
fn a_migrated_log_keeps_its_history_and_goes_on() {
    let (server, scene) = (Server::start(), Scene::with(&[]));
    let submission = scene.submission_of("me");
    let (custody, entries, data) = (scene.custody(&submission), scene.entries(), scene.at("log"));
    let (options, empty) = (server.options("ledger"), server.options("empty"));
    let serve = ["serve", "--listen", "127.0.0.1:0", "--data", &data];
    let migrate = with(&["--json", "migrate", "--data", &data], &options);
    attestry(&migrate).exits(USAGE);
    let (directory, settings) = scene.killed();
    attestry(&with(&serve, &options)).exits(USAGE).says("attestry migrate");

    let migrated = attestry(&migrate).exits(DONE).json();
    assert_eq!(migrated["copied"]["entries"], entries, "{migrated}");
    assert!(attestry(&migrate).exits(DONE).json()["copied"].is_null());
    assert!(!directory.path().join("log/ledger.db").exists());
    attestry(&serve).exits(USAGE).says("--database URL");
    attestry(&["fsck", "--data", &data]).exits(USAGE).says("--database URL");
    attestry(&with(&serve, &empty)).exits(USAGE).says("holds no log");

    let scene = Scene::resumed(directory, [settings, options.clone()].concat());
    assert_eq!(scene.custody(&submission)["events"], custody["events"]);
    assert!(custody["events"].is_array(), "{custody}");
    scene.amend("me", &submission, "amended").exits(DONE);
    assert!(scene.entries() > entries);
    let (_directory, _) = scene.killed();
    let mut fsck = program(&["--json", "fsck", "--files", "--data", &data]);
    fsck.env("ATTESTRY_DATABASE", server.url("ledger")).env("ATTESTRY_DATABASE_PASSWORD", PASSWORD);
    let checked = finish(fsck).exits(DONE).json();
    assert!(checked["checked"]["files_opened"].as_u64().unwrap() > 0, "{checked}");
}

#[test]
fn an_outage_is_answered_with_503_and_needs_no_restart() {
    let server = Server::start();
    let scene = Scene::with(&with(&[], &server.options("ledger")));
    let submission = scene.submission_of("me");
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let get = |path: &str| {
        let request = reqwest::Client::new().get(format!("{}{path}", scene.url()));
        let answer = runtime.block_on(async { request.timeout(TIMEOUT).send().await }).unwrap();
        (answer.status().as_u16(), answer.headers().contains_key("retry-after"))
    };
    let tile = "/tile/0/000.p/1";
    assert_eq!(get(tile), (200, false));

    server.cluster.run("stop");
    assert_eq!(get(tile), (503, true));
    assert_eq!((get("/health/ready").0, get("/health/live").0), (503, 200));

    server.cluster.run("start");
    until("readiness", || (get("/health/ready").0 == 200).then_some(()));
    scene.amend("me", &submission, "amended").exits(DONE);
    assert!(!scene.service.operators_log().contains(PASSWORD));
}

#[test]
fn a_wrong_database_is_refused_before_anything_is_written() {
    let (server, directory) = (Server::start(), tempfile::tempdir().unwrap());
    let data = directory.path().join("data");
    let serve = ["serve", "--listen", "127.0.0.1:0", "--data", text(&data)];
    let url = server.url("ledger");
    let untrusted = url.split_once("&sslrootcert").unwrap().0;
    let port = server.port;
    let by_address = format!("postgres:///ledger?user=attestry&hostaddr=127.0.0.1&port={port}");
    for (url, code, says) in [
        ("mysql://attestry@127.0.0.1/ledger", USAGE, "postgres://"),
        (url.as_str(), SERVICE, "--database-password-file"),
        (untrusted, SERVICE, "sslrootcert"),
        (by_address.as_str(), SERVICE, "--database-password-file"),
    ] {
        attestry(&[&serve[..], &["--database", url]].concat()).exits(code).says(says);
    }
    attestry(&with(&serve, &server.options("absent"))).exits(SERVICE).says("does not exist");

    let (elsewhere, options) = (tempfile::tempdir().unwrap(), server.options("ledger"));
    let first = Service::start_with(&elsewhere.path().join("data"), &with(&[], &options));
    attestry(&with(&serve, &options)).exits(USAGE).says("another Attestry process");
    assert_eq!(first.stop().0, DONE);
    attestry(&with(&serve, &options)).exits(USAGE).says("its keys are not in");
    assert_eq!(names(directory.path()), [""; 0]);
}

#[test]
fn a_rotated_password_or_certificate_needs_no_restart() {
    let server = Server::start();
    let options = server.options("ledger");
    let scene = Scene::with(&with(&[], &options));
    server.cluster.run("ALTER ROLE attestry PASSWORD 'rotated'");
    fs::write(server.password.path(), "rotated\n").unwrap();
    server.cluster.run(END_SESSIONS);
    let invite = || scene.run("admin", &["invite", "--role", "contractor"]);
    crate::support::wait::until("a write with the new password", || {
        (invite().code == DONE).then_some(())
    });
    server.cluster.run("recertify");
    crate::support::wait::until("a write with the new certificate", || {
        (invite().code == DONE).then_some(())
    });
}

#[test]
fn a_new_connection_does_not_trust_a_withdrawn_certificate_authority() {
    let (server, other) = (Server::start(), Server::start());
    let authority = tempfile::NamedTempFile::new().unwrap();
    let certificate = |of: &Server| format!("{}/server.crt", of.cluster.home);
    let trust = |it: &Server| fs::write(authority.path(), fs::read(certificate(it)).unwrap());
    let mut options = server.options("ledger");
    options[1] = options[1].replace(&certificate(&server), text(authority.path()));
    trust(&server).unwrap();
    let scene = Scene::with(&with(&[], &options));
    let invite = || scene.run("admin", &["invite", "--role", "contractor"]).code;

    trust(&other).unwrap();
    server.cluster.run(END_SESSIONS);
    // The first attempt may fail on an old connection, whatever the service trusts.
    assert_eq!([invite(), invite()], [SERVICE; 2]);
    trust(&server).unwrap();
    until("a write with the restored authority", || (invite() == DONE).then_some(()));
}

#[test]
fn the_host_in_the_url_outranks_the_address_in_the_environment() {
    let server = Server::start();
    let mut options = server.options("ledger");
    options[1] = format!("postgres://attestry@localhost:{}/ledger", server.port);
    // The server does not listen at this address.
    let elsewhere = [("PGHOSTADDR", "127.0.0.2".to_owned())];
    let scene = Scene::served_by(|data| Service::start_in(data, &with(&[], &options), &elsewhere));
    server.cluster.run(END_SESSIONS);
    until("a write on a new connection", || {
        (scene.run("admin", &["invite", "--role", "contractor"]).code == DONE).then_some(())
    });
}

/// Without keepalives, the sessions of a host that has crashed would keep a new process out for two hours.
#[cfg(target_os = "linux")]
#[test]
fn the_server_soon_probes_every_idle_connection_of_the_service() {
    const ESTABLISHED: &str = "01";
    const KEEPALIVE_TIMER: &str = "02:";
    let server = Server::start();
    let _scene = Scene::with(&with(&[], &server.options("ledger")));
    let local = format!("0100007F:{:04X}", server.port);
    crate::support::wait::until("a short keepalive timer on each connection", || {
        // The columns are those of proc_net(5), and timers are in hundredths of a second.
        let sockets = fs::read_to_string("/proc/net/tcp").unwrap();
        let rows = sockets.lines().map(|line| Vec::from_iter(line.split_whitespace()));
        let accepted = rows.filter(|row| row[1] == local && row[3] == ESTABLISHED);
        let timers =
            accepted.map(|row| u64::from_str_radix(row[5].strip_prefix(KEEPALIVE_TIMER)?, 16).ok());
        let timers = timers.collect::<Option<Vec<u64>>>()?;
        (timers.len() >= 3 && timers.iter().all(|it| *it <= 1_000)).then_some(())
    });
}

#[test]
fn a_process_that_another_has_overtaken_serves_nothing_more() {
    let server = Server::start();
    let options = server.options("ledger");
    let mut scene = Scene::with(&with(&[], &options));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let get = |url: String| {
        runtime.block_on(async {
            let answer = reqwest::Client::new().get(url).timeout(TIMEOUT).send().await.unwrap();
            (answer.status().as_u16(), answer.text().await.unwrap())
        })
    };
    // Disconnects the frozen process, and starts another one on a copy of its directories.
    let take_over = |scene: &Scene, name: &str| {
        scene.service.signal("STOP");
        server.cluster.run(
            "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname = 'ledger'",
        );
        for suffix in ["", ".guard"] {
            let (from, to) =
                (scene.at(&format!("log{suffix}")), scene.at(&format!("{name}{suffix}")));
            assert!(Command::new("cp").args(["-a", &from, &to]).status().unwrap().success());
        }
        Service::start_with(&scene.path(name), &with(&[], &options))
    };

    // After a process that logged nothing, the first one resumes.
    take_over(&scene, "idle").stop();
    scene.service.signal("CONT");
    until("readiness", || (get(format!("{}/health/ready", scene.url())).0 == 200).then_some(()));

    let submission = scene.submission_of("me");
    let rival = take_over(&scene, "rival");
    let first = std::mem::replace(&mut scene.service, rival);
    scene.run("me", &["withdraw", &submission, "--yes"]).exits(DONE);
    scene.service.stop();
    // A request that is waiting when it wakes up must not get the outdated checkpoint either.
    let mut waiting = TcpStream::connect(first.url().trim_start_matches("http://")).unwrap();
    waiting.write_all(b"GET /checkpoint HTTP/1.1\r\nHost: localhost\r\n\r\n").unwrap();
    waiting.set_read_timeout(Some(TIMEOUT)).unwrap();
    first.signal("CONT");
    let mut status = [0; 12];
    waiting.read_exact(&mut status).unwrap();
    assert_eq!(&status, b"HTTP/1.1 503");
    until("the first process stops", || {
        assert_ne!(get(format!("{}/health/ready", first.url())).0, 200);
        (get(format!("{}/health/live", first.url())).0 == 503).then_some(())
    });
    for path in ["/health", "/checkpoint", "/tile/0/000.p/1"] {
        let (status, body) = get(format!("{}{path}", first.url()));
        assert!(status == 503 && body.contains("another Attestry process"), "{path}: {body}");
    }
}
