//! Runs `tesseract`. Loading its languages takes longer than reading a small image, so on Linux a process reads many.
//!
//! Such a process takes a list of file names on its standard input. Its one file is in memory, and is the process's standard
//! error, because no other descriptor can be passed on safely. Each image is followed by a blank one, whose row ends the answer.

use std::{
    fs::File,
    io::{BufRead as _, BufReader, Read as _, Seek as _, Write as _},
    path::{Path, PathBuf},
    process::{Child, ChildStdin, Command, Stdio},
    sync::{
        Arc, Mutex, MutexGuard, OnceLock, PoisonError,
        atomic::{AtomicBool, Ordering},
        mpsc::{self, Receiver, RecvTimeoutError},
    },
    thread,
    time::{Duration, Instant},
};

use attestry_sandbox::Access;
use attestry_scrub::ocr::{Gray, OcrError};

const MEMORY_BYTES: u64 = 2 << 30;
const ANSWER_BYTES_MAX: usize = 32 << 20;
/// An idle process ends after this time, and with it whatever its memory still holds.
const IDLE_MAX: Duration = Duration::from_secs(10);
/// The variables that the engine needs. It gets no others.
const VARIABLES: [&str; 5] = ["PATH", "TESSDATA_PREFIX", "LD_LIBRARY_PATH", "SYSTEMROOT", "TEMP"];

/// The processes of one installation.
#[derive(Debug)]
pub(super) struct Processes {
    program: PathBuf,
    access: Access,
    /// False for an installation that the rules do not foresee, such as a wrapper script. It keeps only the limit on memory.
    starts_confined: OnceLock<bool>,
    languages: String,
    idle: Mutex<Vec<(Process, Instant)>>,
    /// Whether a thread will end the idle ones. It changes only while they are locked.
    has_timer: AtomicBool,
}

impl Processes {
    /// `data` is the folder of the languages.
    pub(super) fn new(program: &Path, data: Option<PathBuf>, languages: String) -> Self {
        let variable = |name: &str| std::env::var_os(name).unwrap_or_default();
        let on_path = std::env::split_paths(&variable("PATH"))
            .map(|folder| folder.join(program))
            .find(|it| it.is_file());
        let program = on_path
            .filter(|_| program.components().count() == 1)
            .unwrap_or_else(|| program.to_owned());
        // An installation under a prefix of its own has its libraries there.
        let real = program.canonicalize().unwrap_or_else(|_| program.clone());
        let mut read = Vec::from_iter(real.ancestors().nth(2).map(|prefix| prefix.join("lib")));
        read.extend(
            std::env::split_paths(&variable("LD_LIBRARY_PATH")).filter(|it| it.is_absolute()),
        );
        read.extend(data.into_iter().chain([real]));
        Self {
            program,
            access: Access { read, ..Access::default() },
            starts_confined: OnceLock::new(),
            languages,
            idle: Mutex::default(),
            has_timer: AtomicBool::new(false),
        }
    }

    fn idle(&self) -> MutexGuard<'_, Vec<(Process, Instant)>> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The engine's table of the words in a PNG file, with its heading.
    pub(super) fn read(
        self: &Arc<Self>,
        png: &[u8],
        time_max: Duration,
    ) -> Result<String, OcrError> {
        let deadline = Instant::now() + time_max;
        let kept = self.idle().pop().map(|(process, _)| process);
        if let Some(mut process) = kept.or_else(|| self.start(Some(memory_file()?)).ok()) {
            match process.read_next(png, deadline) {
                Ok(table) => {
                    self.keep(process);
                    return Ok(table);
                }
                Err(OcrError::TooSlow) => return Err(OcrError::TooSlow),
                // It was killed, or this version reads no lists.
                Err(_) => {}
            }
        }
        self.start(None)?.read_only(png, deadline)
    }

    pub(super) fn is_confined(&self) -> bool {
        *self.starts_confined.get_or_init(|| {
            let mut command = self.command();
            command.arg("--list-langs").stdout(Stdio::null()).stderr(Stdio::null());
            attestry_sandbox::spawn(&mut command, &self.access)
                .and_then(|mut child| child.wait())
                .is_ok_and(|it| it.success())
        })
    }

    fn keep(self: &Arc<Self>, process: Process) {
        let mut idle = self.idle();
        idle.push((process, Instant::now()));
        if !self.has_timer.swap(true, Ordering::Relaxed) {
            let processes = Arc::downgrade(self);
            let _or_they_stay = thread::Builder::new().spawn(move || {
                let has_idle = |processes: Arc<Self>| {
                    let mut idle = processes.idle();
                    idle.retain(|(_, since)| since.elapsed() < IDLE_MAX);
                    processes.has_timer.store(!idle.is_empty(), Ordering::Relaxed);
                    !idle.is_empty()
                };
                thread::sleep(IDLE_MAX);
                while processes.upgrade().is_some_and(has_idle) {
                    thread::sleep(IDLE_MAX);
                }
            });
        }
    }

    fn command(&self) -> Command {
        let mut command = Command::new(&self.program);
        command
            .env_clear()
            .envs(VARIABLES.iter().filter_map(|name| Some((name, std::env::var_os(name)?))));
        // More threads do not pay for one image, and several images are read at once.
        command.env("OMP_THREAD_LIMIT", "1").stdin(Stdio::piped());
        command
    }

    /// With a file, the process reads a list of images. Without, it reads one from its standard input.
    fn start(&self, file: Option<File>) -> Result<Process, OcrError> {
        let mut command = self.command();
        command
            .args(["stdin", "stdout", "-l", &self.languages, "--psm", "3"])
            .stdout(Stdio::piped())
            .stderr(Stdio::null());
        if let Some(file) = &file {
            command.args(["-c", "stream_filelist=1", "-c", "debug_file=/dev/null"]);
            command.stderr(file.try_clone().map_err(|_| OcrError::Unavailable)?);
        }
        command.arg("tsv");
        let child = if self.is_confined() {
            attestry_sandbox::spawn(&mut command, &self.access)
        } else {
            command.spawn()
        };
        let mut child = child.map_err(|_| OcrError::Unavailable)?;
        attestry_sandbox::limit_child(&child, MEMORY_BYTES);
        let (sender, rows) = mpsc::sync_channel(64);
        if let Some(stdout) = child.stdout.take() {
            let lines = BufReader::new(stdout.take(8 * ANSWER_BYTES_MAX as u64)).lines();
            thread::spawn(move || lines.map_while(Result::ok).try_for_each(|row| sender.send(row)));
        }
        Ok(Process { stdin: child.stdin.take(), child, rows, file, pages: 0 })
    }
}

#[cfg(target_os = "linux")]
fn memory_file() -> Option<File> {
    rustix::fs::memfd_create("image", rustix::fs::MemfdFlags::CLOEXEC).ok().map(File::from)
}

#[cfg(not(target_os = "linux"))]
const fn memory_file() -> Option<File> {
    None
}

/// Dropping it ends the process.
#[derive(Debug)]
struct Process {
    child: Child,
    stdin: Option<ChildStdin>,
    rows: Receiver<String>,
    file: Option<File>,
    /// How many images it was given.
    pages: u64,
}

impl Process {
    fn read_next(&mut self, png: &[u8], deadline: Instant) -> Result<String, OcrError> {
        let first = self.give(png, deadline, &mut String::new())?;
        // The first row of a page comes once the page is read, so the file is free again.
        let (mut table, blank) =
            (format!("\n{first}\n"), Gray { width: 1, height: 1, pixels: vec![255] });
        self.give(&super::to_png(&blank)?, deadline, &mut table)?;
        Ok(table)
    }

    /// Has an image read, and returns its first row. Earlier rows are added to `table`.
    fn give(
        &mut self,
        png: &[u8],
        deadline: Instant,
        table: &mut String,
    ) -> Result<String, OcrError> {
        let (file, stdin) = self.file.as_mut().zip(self.stdin.as_mut()).ok_or(OcrError::Failed)?;
        let written =
            file.set_len(0).and_then(|()| file.rewind()).and_then(|()| file.write_all(png));
        written
            .and_then(|()| stdin.write_all(b"/proc/self/fd/2\n"))
            .map_err(|_| OcrError::Failed)?;
        self.pages += 1;
        let page = format!("1\t{}\t", self.pages);
        self.rows_until(deadline, table, |row| row.starts_with(&page))?.ok_or(OcrError::Failed)
    }

    fn read_only(mut self, png: &[u8], deadline: Instant) -> Result<String, OcrError> {
        let (stdin, png, mut table) = (self.stdin.take(), png.to_vec(), String::new());
        // An engine that does not want the whole image closes its end.
        thread::spawn(move || stdin.map(|mut stdin| stdin.write_all(&png)));
        self.rows_until(deadline, &mut table, |_| false)?;
        loop {
            match self.child.try_wait() {
                Ok(Some(status)) if status.success() => return Ok(table),
                Ok(None) if Instant::now() < deadline => thread::sleep(Duration::from_millis(2)),
                Ok(None) => return Err(OcrError::TooSlow),
                Ok(Some(_)) | Err(_) => return Err(OcrError::Failed),
            }
        }
    }

    /// Adds rows to a table until one is the last, which is returned, or the output ends.
    fn rows_until(
        &self,
        deadline: Instant,
        table: &mut String,
        is_last: impl Fn(&str) -> bool,
    ) -> Result<Option<String>, OcrError> {
        loop {
            match self.rows.recv_timeout(
                deadline.checked_duration_since(Instant::now()).ok_or(OcrError::TooSlow)?,
            ) {
                Ok(row) if is_last(&row) => return Ok(Some(row)),
                Ok(row) if table.len() + row.len() < ANSWER_BYTES_MAX => table.extend([&row, "\n"]),
                Ok(_) => return Err(OcrError::Failed),
                Err(RecvTimeoutError::Timeout) => return Err(OcrError::TooSlow),
                Err(RecvTimeoutError::Disconnected) => return Ok(None),
            }
        }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _unless_it_has_ended = self.child.kill();
        let _reaped = self.child.wait();
    }
}
