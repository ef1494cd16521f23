//! A throwaway server on loopback that keeps its port and its data across restarts.

use std::{
    fs,
    net::TcpListener,
    path::PathBuf,
    process::{Child, Command, Stdio},
    sync::Mutex,
    time::{Duration, Instant},
};

use tempfile::TempDir;

use super::TIMEOUT;

/// Kills the server at the end of input, which includes the death of the test.
const SUPERVISOR: &str =
    r#""$@" >>log 2>&1 </dev/null & echo $! >pid; read -r _; kill -KILL $!; wait"#;

pub struct Daemon {
    pub port: u16,
    home: TempDir,
    /// The supervisor.
    running: Mutex<Option<Child>>,
}

impl Daemon {
    /// Chooses a port and a directory.
    pub fn prepare() -> Self {
        let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        Self { port, home: tempfile::tempdir().unwrap(), running: Mutex::new(None) }
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.home.path().join(name)
    }

    /// Runs a command in the directory, with only these variables, in place of any that runs.
    pub fn run(&self, command: &[&str], variables: &[(&str, &str)]) {
        self.stop();
        let path = std::env::var_os("PATH").unwrap();
        let is_installed = std::env::split_paths(&path).any(|it| it.join(command[0]).is_file());
        assert!(is_installed, "{} is not on the PATH; `tests/run --deep` installs it", command[0]);
        let mut supervisor = Command::new("bash");
        supervisor
            .args(["-c", SUPERVISOR, "supervisor"])
            .args(command)
            .current_dir(self.home.path());
        supervisor.env_clear().env("PATH", path).env("HOME", self.home.path());
        supervisor.envs(variables.iter().copied());
        supervisor.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        *self.running.lock().unwrap() = Some(supervisor.spawn().unwrap());
    }

    pub fn wait_until(&self, is_ready: impl Fn() -> bool) {
        let deadline = Instant::now() + TIMEOUT;
        while !is_ready() {
            let log = || fs::read_to_string(self.path("log")).unwrap_or_default();
            assert!(Instant::now() < deadline, "the server is not ready:\n{}", log());
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    /// Freezes the server, so that it accepts connections and answers none.
    pub fn freeze(&self) {
        let pid = fs::read_to_string(self.path("pid")).unwrap();
        assert!(Command::new("kill").args(["-STOP", pid.trim()]).status().unwrap().success());
    }

    /// `kill -9`, if it runs.
    pub fn stop(&self) {
        if let Some(mut supervisor) = self.running.lock().ok().and_then(|mut it| it.take()) {
            // Waiting closes its input first.
            let _ended = supervisor.wait();
        }
    }
}

impl Drop for Daemon {
    fn drop(&mut self) {
        self.stop();
    }
}

/// The status, which is 0 without an answer, and the body.
pub fn curl(arguments: &[&str]) -> (u16, String) {
    let options =
        ["-q", "--silent", "--noproxy", "*", "--max-time", "60", "--write-out", "\n%{http_code}"];
    let output = Command::new("curl").args(options).args(arguments).output().unwrap();
    let output = String::from_utf8_lossy(&output.stdout);
    let (body, status) = output.rsplit_once('\n').unwrap();
    (status.parse().unwrap(), body.to_owned())
}
