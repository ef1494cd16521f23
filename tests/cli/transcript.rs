//! Runs the `console` blocks of a document as a reader at a terminal would, and compares their output.
//!
//! A line that begins with `$ ` is a command, and the lines below it are its output. `…` stands for any lines. IDs,
//! sizes and times may differ, but an ID that the document repeats must be the same one each time.

use std::{
    collections::HashMap,
    fs,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    sync::LazyLock,
};

use regex::Regex;

use super::support::{DONE, JOB_INTERVAL_MS, Run, finish_within, program, text};
use crate::support::{TIMEOUT, wait};

/// Runs a shell line on a terminal of its own, and types the answer that follows it.
pub const AT_A_TERMINAL: &str = "
import os, subprocess, sys
keyboard, terminal = os.openpty()
os.write(keyboard, sys.argv[2].encode() + b'\\n')
sys.exit(subprocess.run(['sh', '-c', sys.argv[1]], stdin=terminal).returncode)
";
/// The reader's directory and home, as the documents show them.
const SHOWN_DIRECTORY: &str = "/home/me/attestry";
const SHOWN_HOME: &str = "/home/me";
const ANY_LINES: &str = "…";

/// What later commands and output may repeat: submission IDs, invitation codes and the service's address.
static REPEATED: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|enroll#[\w-]+|127\.0\.0\.1:\d+").unwrap()
});
/// What differs between runs: keys, hashes, positions in the log, sizes and times.
static VARYING: LazyLock<Regex> = LazyLock::new(|| {
    let patterns = [
        r"[0-9a-f]{4}(-[0-9a-f]{4}){15}",
        r"[\w-]{43,}",
        r"[0-9a-f]{16}",
        r"\d{4}-\d\d-\d\dT[\d:.]+Z",
        r"\d{8,}",
        r"(entry|size) \d+",
        r"^\d+ [A-Z]",
        r"\d+ bytes",
    ];
    Regex::new(&patterns.join("|")).unwrap()
});

pub struct Step {
    pub command: String,
    shown: Vec<String>,
}

/// The commands of a document, with continued lines joined.
pub fn steps(document: &str) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::new();
    for block in document.split("```console\n").skip(1) {
        let block = block.split("```").next().unwrap().replace("\\\n", "");
        for line in block.lines().map(squeezed).filter(|line| !line.is_empty()) {
            match line.strip_prefix("$ ") {
                Some(command) => steps.push(Step { command: command.to_owned(), shown: vec![] }),
                None => steps.last_mut().unwrap().shown.push(line),
            }
        }
    }
    steps
}

fn squeezed(line: &str) -> String {
    Vec::from_iter(line.split_whitespace()).join(" ")
}

fn masked(line: &str) -> String {
    VARYING.replace_all(&REPEATED.replace_all(line, "<id>"), "<varies>").into_owned()
}

/// Pairs each shown line with a printed one, if the printed lines are what is shown.
fn aligned<'a>(shown: &'a [String], printed: &'a [String]) -> Option<Vec<(&'a str, &'a str)>> {
    let Some((first, rest)) = shown.split_first() else {
        return printed.is_empty().then(Vec::new);
    };
    if first == ANY_LINES {
        return (0..=printed.len()).find_map(|skipped| aligned(rest, &printed[skipped..]));
    }
    let (line, later) = printed.split_first().filter(|(line, _)| masked(line) == masked(first))?;
    Some([vec![(first.as_str(), line.as_str())], aligned(rest, later)?].concat())
}

/// A shell in an empty home directory, and in a checkout that has the manual and the built program.
pub struct Terminal {
    home: tempfile::TempDir,
    /// The `export` commands so far.
    exports: String,
    /// This run's value for each repeated one in the document.
    actual: HashMap<String, String>,
    server: Option<Child>,
}

impl Terminal {
    pub fn new() -> Self {
        let terminal = Self {
            home: tempfile::tempdir().unwrap(),
            exports: String::new(),
            actual: HashMap::new(),
            server: None,
        };
        let link = |from: &Path, to| std::os::unix::fs::symlink(from, terminal.path(to)).unwrap();
        fs::create_dir_all(terminal.path("target/debug")).unwrap();
        link(&Path::new(env!("CARGO_MANIFEST_DIR")).join("docs"), "docs");
        link(Path::new(env!("CARGO_BIN_EXE_attestry")), "target/debug/attestry");
        terminal
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.home().join("attestry").join(name)
    }

    pub fn home(&self) -> PathBuf {
        self.home.path().canonicalize().unwrap()
    }

    /// A command of the document, with this run's IDs.
    pub fn typed(&self, command: &str) -> String {
        let actual = |found: &regex::Captures<'_>| {
            self.actual
                .get(&found[0])
                .unwrap_or_else(|| panic!("never shown: {}", &found[0]))
                .clone()
        };
        let command = REPEATED.replace_all(command, actual);
        command.replace("cargo run --", "target/debug/attestry")
    }

    fn command(&self, name: &str, arguments: &[&str]) -> Command {
        let mut command = Command::new(name);
        for (variable, value) in program(&[]).get_envs() {
            match value {
                Some(value) => command.env(variable, value),
                None => command.env_remove(variable),
            };
        }
        command.env("HOME", self.home()).env_remove("XDG_STATE_HOME").env_remove("XDG_DATA_HOME");
        command.args(arguments).current_dir(self.path(""));
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        command
    }

    /// Runs a line, and answers yes. Its two output streams are merged, as on a screen.
    pub fn enter(&mut self, line: &str) -> Run {
        let script = format!("exec 2>&1; {}{line}", self.exports);
        if line.starts_with("export ") {
            self.exports += &format!("{line}; ");
        }
        // The demo does the work of many commands.
        finish_within(self.command("python3", &["-c", AT_A_TERMINAL, &script, "y"]), TIMEOUT * 4)
    }

    /// Runs a step, which must succeed and print what the document shows.
    pub fn run(&mut self, step: &Step) {
        let line = self.typed(&step.command);
        let run = self.enter(&line);
        assert_eq!(run.code, DONE, "{line}\n{}", run.stdout);
        self.require_shown(step, &run.stdout);
        if let Some((_, rest)) = run.stdout.split_once("✓ submission ") {
            // The service's scan is quicker than a reader, but not than this test.
            let login = line.split_once("--as ").unwrap().1.split(' ').next().unwrap();
            let custody =
                format!("attestry custody {} --as {login}", rest.split(' ').next().unwrap());
            wait::until("the scan", || self.enter(&custody).stdout.find("  Scan\n"));
        }
    }

    /// Starts a server on a free port, and returns its output up to `last_words`. Each link in that must work.
    pub fn start(&mut self, step: &Step, last_words: &str) -> String {
        let screen = self.home().join("screen");
        let script =
            format!("{}exec {} >{}", self.exports, self.typed(&step.command), text(&screen));
        let mut command = self.command("sh", &["-c", &script]);
        command.env("ATTESTRY_LISTEN", "127.0.0.1:0").env("ATTESTRY_JOB_INTERVAL", JOB_INTERVAL_MS);
        let server = self.server.insert(command.stderr(Stdio::null()).spawn().unwrap());
        let printed = || fs::read_to_string(&screen).unwrap_or_default();
        wait::until(last_words, || {
            assert!(server.try_wait().unwrap().is_none(), "it ended: {}", printed());
            printed().find(last_words)
        });
        let printed = printed();
        let links =
            Vec::from_iter(printed.split_whitespace().filter(|it| it.starts_with("http://")));
        assert!(!links.is_empty(), "{printed}");
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        for link in links {
            let status = runtime.block_on(reqwest::get(link)).unwrap().status();
            assert!(status.is_success(), "{link}: {status}");
        }
        printed
    }

    pub fn require_shown(&mut self, step: &Step, printed: &str) {
        if let Err(fault) = self.compare(step, printed) {
            panic!(
                "{}: {fault}\nshown:\n{}\nprinted:\n{printed}",
                step.command,
                step.shown.join("\n")
            );
        }
    }

    fn compare(&mut self, step: &Step, printed: &str) -> Result<(), String> {
        let directory = self.home().join("attestry");
        let printed = printed.replace(text(&directory), SHOWN_DIRECTORY);
        let printed =
            printed.replace(text(&self.home()), SHOWN_HOME).replace("[y/N] ", "[y/N] y\n");
        let printed = Vec::from_iter(printed.lines().map(squeezed).filter(|line| !line.is_empty()));
        let pairs = aligned(&step.shown, &printed).ok_or("the output differs")?;
        for (shown, printed) in pairs {
            for (shown, printed) in REPEATED.find_iter(shown).zip(REPEATED.find_iter(printed)) {
                let (shown, printed) = (shown.as_str(), printed.as_str());
                if self.actual.entry(shown.into()).or_insert_with(|| printed.into()) != printed {
                    return Err(format!("{shown} stands for two different values"));
                }
            }
        }
        Ok(())
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        if let Some(server) = &mut self.server {
            let _gone = server.kill();
            let _reaped = server.wait();
        }
    }
}

#[test]
fn only_ids_sizes_and_times_may_differ() {
    let [shown, first, second] = [1, 2, 3].map(|it| uuid::Uuid::from_u128(it).to_string());
    let document = format!("```console\n$ show\n…\n7 verified at entry 12\n  in {shown}\n```");
    let [step] = &steps(&document)[..] else { panic!("one command") };
    let mut terminal = Terminal::new();
    let mut compare = |printed: String| terminal.compare(step, &printed).is_ok();
    assert!(compare(format!("more\n7 verified at entry 345\nin {first}\n")));
    assert!(!compare(format!("6 verified at entry 12\nin {first}\n")));
    assert!(!compare(format!("7 refused at entry 12\nin {first}\n")));
    assert!(!compare(format!("7 verified at entry 12\nin {first}\nwarning\n")));
    assert!(!compare(format!("7 verified at entry 12\nin {second}\n")));
}
