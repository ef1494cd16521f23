//! The child process. Its protocol is described in `crates/names/src/serve.rs`.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender, SyncSender};
use std::thread;
use std::time::{Duration, Instant};

use attestry_sandbox::Access;
use attestry_scrub::recognize::{Label, Name};

use super::layout::{PROGRAM, READY};

/// A request has too little work for more threads.
const THREADS_MAX: usize = 8;

const MEMORY_BYTES: u64 = 4 << 30;

/// The longest line that is read from the process.
const ANSWER_BYTES_MAX: u64 = 1 << 20;

/// A loaded model. Threads own the pipes, so that no wait is longer than its timeout. Dropping it
/// ends the process.
pub(super) struct Process {
    child: Child,
    requests: Sender<String>,
    answers: Receiver<String>,
}

impl Process {
    pub(super) fn start(folder: &Path, timeout: Duration) -> Result<Self, String> {
        let program = folder.join(PROGRAM);
        let threads = thread::available_parallelism().map_or(1, usize::from).min(THREADS_MAX);
        let mut command = Command::new(&program);
        // It reads untrusted text, so it does not get the caller's settings or credentials.
        command.arg("serve").arg(folder).env_clear().env("RAYON_NUM_THREADS", threads.to_string());
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        // Its files may be links into a cache.
        let files =
            std::fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
        let access =
            Access { read: files.chain([folder.to_owned()]).collect(), ..Access::default() };
        let mut child = attestry_sandbox::spawn(&mut command, &access)
            .map_err(|error| format!("cannot start {}: {error}", program.display()))?;
        attestry_sandbox::limit_child(&child, MEMORY_BYTES);
        let (requests, to_write) = mpsc::channel::<String>();
        let (read, answers) = mpsc::sync_channel(1);
        if let (Some(mut stdin), Some(stdout)) = (child.stdin.take(), child.stdout.take()) {
            thread::spawn(move || {
                to_write.iter().try_for_each(|it| stdin.write_all(it.as_bytes()))
            });
            thread::spawn(move || forward(stdout, &read));
        }
        let process = Self { child, requests, answers };
        match process.line(Instant::now() + timeout)? {
            line if line == READY => Ok(process),
            line => Err(unexpected(&line)),
        }
    }

    /// The names in each of some non-empty lines.
    pub(super) fn ask(&self, lines: &[&str], timeout: Duration) -> Result<Vec<Vec<Name>>, String> {
        let deadline = Instant::now() + timeout;
        self.requests.send(format!("{}\n\n", lines.join("\n"))).map_err(|_| stopped())?;
        let answer = |text: &&str| -> Result<Vec<Name>, String> {
            let answer = self.line(deadline)?;
            let names = answer.split_whitespace().map(|span| parse(span, text));
            names.collect::<Option<_>>().ok_or_else(|| unexpected(&answer))
        };
        lines.iter().map(answer).collect()
    }

    fn line(&self, deadline: Instant) -> Result<String, String> {
        let left = deadline.saturating_duration_since(Instant::now());
        self.answers.recv_timeout(left).map_err(|error| match error {
            RecvTimeoutError::Timeout => format!("{PROGRAM} did not answer in time"),
            RecvTimeoutError::Disconnected => stopped(),
        })
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // It may have exited already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Sends the lines of the output until it ends or nobody receives them.
fn forward(stdout: ChildStdout, lines: &SyncSender<String>) {
    let mut stdout = BufReader::new(stdout);
    loop {
        let mut line = String::new();
        let read = (&mut stdout).take(ANSWER_BYTES_MAX).read_line(&mut line);
        if read.is_err() || line.pop() != Some('\n') || lines.send(line).is_err() {
            return;
        }
    }
}

/// A name from `START,END,KIND`, if that is a range of the text.
fn parse(span: &str, text: &str) -> Option<Name> {
    let mut fields = span.splitn(3, ',');
    let (start, end): (usize, usize) = (fields.next()?.parse().ok()?, fields.next()?.parse().ok()?);
    let label = match fields.next()? {
        "PER" => Label::Person,
        "ORG" => Label::Organization,
        "LOC" => Label::Place,
        _ => return None,
    };
    text.get(start..end).map(|_| Name { range: start..end, label })
}

fn stopped() -> String {
    format!("{PROGRAM} stopped unexpectedly; it needs up to 500 MB of memory")
}

fn unexpected(line: &str) -> String {
    let line: String = line.chars().filter(|c| !c.is_control()).take(300).collect();
    format!("{PROGRAM} reported \"{line}\"; run `attestry model install` again")
}
