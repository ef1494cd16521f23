//! Running the program, bounded in time, without a terminal.

use std::{
    fs,
    io::Read,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

use attestry_proof::hash::Hash;
use serde_json::Value;

use crate::support::TIMEOUT;

const STEP: Duration = Duration::from_millis(5);

/// A folder without a model, so that tests do not use the one installed on the machine.
pub const NO_MODEL: &str = concat!(env!("CARGO_TARGET_TMPDIR"), "/no-model");

/// Exit codes, as the program documents them.
pub const DONE: i32 = 0;
pub const REFUSED: i32 = 1;
pub const USAGE: i32 = 2;
pub const SERVICE: i32 = 3;

/// What a finished run left.
#[derive(Debug)]
pub struct Run {
    pub code: i32,
    pub stdout: String,
    pub stderr: String,
}

impl Run {
    /// Requires this exit code.
    #[track_caller]
    pub fn exits(self, code: i32) -> Self {
        assert_eq!(self.code, code, "{self:?}");
        self
    }

    /// Requires exactly one JSON object on standard output; answers with it.
    #[track_caller]
    pub fn json(&self) -> Value {
        let value: Value = serde_json::from_str(&self.stdout)
            .unwrap_or_else(|error| panic!("not one JSON value: {error}: {self:?}"));
        assert!(value.is_object(), "{self:?}");
        value
    }

    /// Requires that a failure says this.
    #[track_caller]
    pub fn says(self, words: &str) -> Self {
        assert!(self.stderr.contains(words), "{words:?} is not said: {self:?}");
        self
    }

    /// The same for standard output.
    #[track_caller]
    pub fn prints(self, words: &str) -> Self {
        assert!(self.stdout.contains(words), "{words:?} is not printed: {self:?}");
        self
    }
}

thread_local! {
    /// The program that this thread's test runs.
    pub static PROGRAM: std::cell::RefCell<std::path::PathBuf> = std::cell::RefCell::new(env!("CARGO_BIN_EXE_attestry").into());
}

/// The program with these arguments, not yet started. Nobody is at its standard input.
pub fn program(arguments: &[&str]) -> Command {
    let mut command = PROGRAM.with_borrow(|path| Command::new(path));
    command.args(arguments).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command.env_remove("RUST_LOG").env("NO_COLOR", "1");
    // Each test has its own records of copies, apart from the user's.
    let test = std::thread::current().name().unwrap_or_default().replace(':', "-");
    let state = format!("{}/state/{}/{test}", env!("CARGO_TARGET_TMPDIR"), std::process::id());
    command.env("XDG_STATE_HOME", state);
    for (name, _) in std::env::vars_os() {
        if ["ATTESTRY_", "AWS_"].iter().any(|start| name.to_string_lossy().starts_with(*start)) {
            command.env_remove(name);
        }
    }
    command.env("ATTESTRY_MODEL_DIR", NO_MODEL);
    // No test needs the system's certificate authorities, and reading them is a large part of a short command.
    command.env("SSL_CERT_FILE", NO_REAL_AUTHORITY).env_remove("SSL_CERT_DIR");
    command
}

const NO_REAL_AUTHORITY: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fuzz/corpus/timestamp/pins/roots.pem");

/// Runs the program to its end.
pub fn attestry(arguments: &[&str]) -> Run {
    finish(program(arguments))
}

/// Runs a command to its end.
pub fn finish(command: Command) -> Run {
    finish_within(command, TIMEOUT)
}

/// Runs a command that does too much work for [`TIMEOUT`] on a busy machine.
pub fn finish_within(mut command: Command, timeout: Duration) -> Run {
    let mut child = command.spawn().unwrap();
    let stdout = drain(child.stdout.take().unwrap());
    let stderr = drain(child.stderr.take().unwrap());
    let code = wait(&mut child, timeout).unwrap_or_else(|| panic!("{command:?} does not end"));
    Run { code, stdout: stdout.join().unwrap(), stderr: stderr.join().unwrap() }
}

fn drain(mut pipe: impl Read + Send + 'static) -> JoinHandle<String> {
    thread::spawn(move || {
        let mut text = String::new();
        let _broken = pipe.read_to_string(&mut text);
        text
    })
}

fn wait(child: &mut Child, timeout: Duration) -> Option<i32> {
    let end = Instant::now() + timeout;
    while Instant::now() < end {
        if let Some(status) = child.try_wait().unwrap() {
            return Some(status.code().unwrap_or(-1));
        }
        thread::sleep(STEP);
    }
    let _gone = child.kill();
    None
}

/// Shorter than the default, so that tests wait less for background jobs; at 200 ms, idle jobs cost a tenth of a core.
pub const JOB_INTERVAL_MS: &str = "500";

/// A service in a process of its own; killed when dropped.
pub struct Service {
    child: Child,
    announced: Value,
    stdout: Option<JoinHandle<String>>,
    pub data: PathBuf,
}

impl Service {
    /// Starts it on a free port of loopback and waits until it serves.
    pub fn start(data: &Path) -> Self {
        Self::start_with(data, &[])
    }

    pub fn start_with(data: &Path, more: &[&str]) -> Self {
        Self::start_in(data, more, &[])
    }

    /// The same with these variables in its environment.
    pub fn start_in(data: &Path, more: &[&str], variables: &[(&str, String)]) -> Self {
        let mut arguments = vec!["--json", "serve", "--data", text(data)];
        if !more.contains(&"--listen") {
            arguments.extend(["--listen", "127.0.0.1:0"]);
        }
        arguments.extend(["--job-interval", JOB_INTERVAL_MS]);
        arguments.extend(more);
        // Whether a module happens to have been built must not change a test.
        let module = std::env::var("TEST_BROWSER_MODULE");
        match &module {
            _ if more.contains(&"--browser-module") => {}
            Ok(folder) => arguments.extend(["--browser-module", folder]),
            Err(_) => arguments.push("--no-browser-module"),
        }
        let mut command = program(&arguments);
        command.envs(variables.iter().cloned());
        Self::run(command, data)
    }

    /// Runs a command that announces a service with one object and then serves.
    pub fn of(arguments: &[&str], data: &Path) -> Self {
        Self::run(program(arguments), data)
    }

    /// The same with a command that is set up otherwise.
    pub fn run(mut command: Command, data: &Path) -> Self {
        let log = data.with_extension("log");
        let log = fs::File::options().create(true).append(true).open(log).unwrap();
        let mut child = command.stderr(log).spawn().unwrap();
        let mut pipe = child.stdout.take().unwrap();
        let mut printed = Vec::new();
        let mut byte = [0];
        // One object over several lines: it ends at the brace without indentation.
        while !printed.ends_with(b"\n}\n") {
            let read = pipe.read(&mut byte).unwrap();
            assert_eq!(read, 1, "it ended: {}", String::from_utf8_lossy(&printed));
            printed.push(byte[0]);
        }
        let announced: Value = serde_json::from_slice(&printed).unwrap();
        assert!(announced.get("error").is_none(), "{announced}");
        let stdout = Some(drain(pipe));
        Self { child, announced, stdout, data: data.to_owned() }
    }

    pub fn id(&self) -> u32 {
        self.child.id()
    }

    pub fn url(&self) -> &str {
        self.announced["url"].as_str().unwrap()
    }

    pub fn announced(&self) -> &Value {
        &self.announced
    }

    /// Of the log's key, as its operator would tell it.
    pub fn fingerprint(&self) -> String {
        let key = self.announced["log_key"].as_str().unwrap();
        Hash::of(key.as_bytes()).to_hex()
    }

    /// Sends it a signal, such as `HUP`.
    pub fn signal(&self, name: &str) {
        let process = self.child.id().to_string();
        let sent = Command::new("kill").args([format!("-{name}"), process]).status();
        assert!(sent.unwrap().success());
    }

    /// What its operator reads.
    pub fn operators_log(&self) -> String {
        fs::read_to_string(self.data.with_extension("log")).unwrap()
    }

    /// Asks it to stop; answers with its exit code and what else it printed.
    pub fn stop(mut self) -> (i32, String) {
        self.signal("TERM");
        let code = wait(&mut self.child, TIMEOUT).expect("it stops");
        (code, self.stdout.take().unwrap().join().unwrap())
    }

    /// `kill -9`.
    pub fn kill(mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }
}

impl Drop for Service {
    fn drop(&mut self) {
        let _gone = self.child.kill();
        let _reaped = self.child.wait();
    }
}

pub fn text(path: &Path) -> &str {
    path.to_str().unwrap()
}

/// Names of the files below a directory, sorted.
pub fn names(directory: &Path) -> Vec<String> {
    let mut names: Vec<String> = walkdir::WalkDir::new(directory)
        .into_iter()
        .filter_map(Result::ok)
        .filter(|entry| entry.file_type().is_file())
        .map(|entry| text(entry.path().strip_prefix(directory).unwrap()).to_owned())
        .collect();
    names.sort();
    names
}

/// Compiles `tests/cli/NAME.c` into a library for `LD_PRELOAD`.
pub fn preloadable(name: &str, folder: &Path) -> std::path::PathBuf {
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/cli/{name}.c"));
    let library = folder.join(format!("{name}.so"));
    let compiled =
        Command::new("cc").args(["-shared", "-fPIC", "-o"]).args([&library, &source]).output();
    assert!(compiled.as_ref().unwrap().status.success(), "{compiled:?}");
    library
}
