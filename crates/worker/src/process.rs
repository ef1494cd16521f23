//! One worker as the service holds it: a process, or a thread where there is no program to start.

use std::{
    io::{self, Read, Write},
    process::Stdio,
    time::{Duration, Instant},
};

use attestry_sandbox::Confinement;
use tokio::{
    io::{
        AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, BufReader, BufWriter,
        DuplexStream,
    },
    process::{Child, Command},
    runtime::Handle,
    time::timeout,
};

use crate::{
    Failure, Settings, child,
    wire::{self, Message},
};

const START_WITHIN: Duration = Duration::from_secs(60);
const PIPE_BYTES: usize = 64 << 10;
/// On a busy core, a worker of low priority still gets a tenth of the time.
const NICENESS: i32 = 10;

/// Dropping it ends the worker.
pub(crate) struct Worker {
    pub(crate) orders: BufWriter<Box<dyn AsyncWrite + Send + Unpin>>,
    pub(crate) messages: BufReader<Box<dyn AsyncRead + Send + Unpin>>,
    pub(crate) confinement: Confinement,
    pub(crate) has_low_priority: bool,
    pub(crate) idle_since: Instant,
    process: Option<Child>,
}

impl Worker {
    pub(crate) async fn start(settings: &Settings, has_low_priority: bool) -> io::Result<Self> {
        let (process, orders, messages): (
            _,
            Box<dyn AsyncWrite + Send + Unpin>,
            Box<dyn AsyncRead + Send + Unpin>,
        ) = match &settings.program {
            Some(program) => {
                let mut command = Command::new(program);
                command
                    .arg(child::COMMAND)
                    .arg(format!("--memory-bytes={}", settings.memory_bytes));
                command.arg(format!("--niceness={}", if has_low_priority { NICENESS } else { 0 }));
                // By default mimalloc reserves 1 GiB at startup, which counts against the limit.
                command.env_clear().env("MIMALLOC_ARENA_RESERVE", "64MiB").kill_on_drop(true);
                // In a group of its own, it outlasts an interrupt at the terminal, and ends with its input.
                #[cfg(unix)]
                command.current_dir("/").process_group(0);
                let mut process = command
                    .stdin(Stdio::piped())
                    .stdout(Stdio::piped())
                    .stderr(Stdio::piped())
                    .spawn()?;
                let (stdin, stdout) = process
                    .stdin
                    .take()
                    .zip(process.stdout.take())
                    .ok_or(io::ErrorKind::BrokenPipe)?;
                (Some(process), Box::new(stdin), Box::new(stdout))
            }
            None => {
                let (orders, messages) = start_thread()?;
                (None, Box::new(orders), Box::new(messages))
            }
        };
        let (orders, mut messages) =
            (BufWriter::new(orders), BufReader::with_capacity(PIPE_BYTES, messages));
        let Ok(Ok((Message::Ready { landlock, seccomp }, _))) =
            timeout(START_WITHIN, wire::read_message(&mut messages)).await
        else {
            return Err(io::Error::other("it did not report that it is ready"));
        };
        let confinement = Confinement { landlock, seccomp };
        Ok(Self {
            orders,
            messages,
            confinement,
            has_low_priority,
            idle_since: Instant::now(),
            process,
        })
    }

    pub(crate) fn is_alive(&mut self) -> bool {
        self.process.as_mut().is_none_or(|process| matches!(process.try_wait(), Ok(None)))
    }

    pub(crate) fn clock(&self) -> CpuClock {
        let pid = self.process.as_ref().and_then(Child::id);
        CpuClock { pid, used_before: pid.and_then(cpu_seconds) }
    }

    /// Why it stopped answering.
    pub(crate) async fn cause_of_death(self) -> Failure {
        let Some(mut process) = self.process else { return Failure::Crashed };
        let Ok(Ok(status)) = timeout(Duration::from_secs(5), process.wait()).await else {
            return Failure::Crashed;
        };
        #[cfg(unix)]
        if std::os::unix::process::ExitStatusExt::signal(&status)
            == Some(rustix::process::Signal::XCPU.as_raw())
        {
            return Failure::OutOfTime;
        }
        let (_only_on_unix, mut said) = (status, Vec::new());
        if let Some(stderr) = process.stderr.take() {
            let _partly =
                timeout(Duration::from_secs(1), stderr.take(4096).read_to_end(&mut said)).await;
        }
        // What Rust prints before it aborts.
        match String::from_utf8_lossy(&said).contains("memory allocation of") {
            true => Failure::OutOfMemory,
            false => Failure::Crashed,
        }
    }
}

/// A worker's processor time since a job began. Only Linux tells it; elsewhere, the job's deadline is the only limit.
pub(crate) struct CpuClock {
    pid: Option<u32>,
    used_before: Option<u64>,
}

impl CpuClock {
    /// Has the kernel end the worker once the job has used this much.
    pub(crate) fn limit_to(&self, time: Duration) {
        let Some((pid, used)) = self.pid.zip(self.used_before) else { return };
        #[cfg(target_os = "linux")]
        if let Some(pid) = rustix::process::Pid::from_raw(pid.cast_signed()) {
            use rustix::process::{Resource, Rlimit, getrlimit, prlimit};
            let limit = Rlimit {
                current: Some(used + time.as_secs() + 1),
                maximum: getrlimit(Resource::Cpu).maximum,
            };
            let _the_deadline_remains = prlimit(Some(pid), Resource::Cpu, limit);
        }
        let _only_on_linux = (pid, used, time);
    }
}

fn cpu_seconds(pid: u32) -> Option<u64> {
    const TICKS_PER_SECOND: u64 = 100;
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
    let times = stat.rsplit_once(')')?.1.split_whitespace().skip(11).take(2);
    times
        .map(|ticks| ticks.parse::<u64>().ok())
        .sum::<Option<u64>>()
        .map(|ticks| ticks / TICKS_PER_SECOND)
}

/// Serves on threads of this process, without confinement or limits on memory.
fn start_thread() -> io::Result<(DuplexStream, DuplexStream)> {
    let ((orders, input), (messages, output)) =
        (tokio::io::duplex(4 * PIPE_BYTES), tokio::io::duplex(4 * PIPE_BYTES));
    let blocking = |stream| Box::new(Blocking(stream, Handle::current()));
    let pipes: child::Pipes = (blocking(input), blocking(output));
    let serve = move || child::serve(pipes, Confinement::default(), child::threads(), || {});
    std::thread::Builder::new().name("reader".to_owned()).spawn(serve)?;
    Ok((orders, messages))
}

struct Blocking(DuplexStream, Handle);

impl Read for Blocking {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.1.block_on(self.0.read(buffer))
    }
}

impl Write for Blocking {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.1.block_on(self.0.write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
