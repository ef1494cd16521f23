//! The service as a child process, so that it is measured and stopped separately.

use std::{
    fs,
    io::BufReader,
    path::{Path, PathBuf},
    process::{Child, ChildStdout, Command, Stdio},
    time::{Duration, Instant},
};

use attestry_client::failure::Failure;
use serde::Deserialize;

/// Timeout for a graceful shutdown.
const STOP_TIMEOUT: Duration = Duration::from_secs(60);
const STOP_POLL: Duration = Duration::from_millis(20);

/// The service under test.
#[derive(Clone, Default, clap::Args)]
pub struct ServiceOptions {
    /// Empty PostgreSQL database to fill instead of SQLite. Its password is read from ATTESTRY_DATABASE_PASSWORD.
    #[arg(long, value_name = "URL")]
    pub database: Option<String>,
    /// Another build of attestry to run as the service, for comparison. Default: this one.
    #[arg(long, value_name = "PROGRAM")]
    service: Option<PathBuf>,
    #[arg(skip)]
    variables: Vec<(&'static str, String)>,
}

impl ServiceOptions {
    /// The same program on another database.
    pub(super) fn with_database(&self, database: Option<String>) -> Self {
        Self { database, ..self.clone() }
    }

    /// The same with a variable in the service's environment.
    pub(super) fn with_variable(&self, name: &'static str, value: String) -> Self {
        Self { variables: vec![(name, value)], ..self.clone() }
    }

    /// Starts it on this data directory.
    ///
    /// # Errors
    /// See [`ServiceProcess::start`].
    pub fn start(&self, data: &Path) -> Result<ServiceProcess, Failure> {
        self.start_with(data, &[])
    }

    /// The same, with extra `serve` flags.
    pub(super) fn start_with(
        &self,
        data: &Path,
        flags: &[&str],
    ) -> Result<ServiceProcess, Failure> {
        ServiceProcess::run(self, data, flags)
    }
}

/// A running service; killed on drop unless it was stopped.
pub struct ServiceProcess {
    process: Child,
    ready: ReadyMessage,
    /// Kept open so that the service can print.
    _stdout: BufReader<ChildStdout>,
}

/// What `serve --json` prints when it is ready.
#[derive(Debug, Deserialize)]
struct ReadyMessage {
    url: String,
    admin_link: Option<String>,
}

impl ServiceProcess {
    /// Starts this executable as a service on a free loopback port.
    ///
    /// # Errors
    /// The service does not start; its reasons are on standard error.
    pub fn start(data: &Path) -> Result<Self, Failure> {
        Self::start_on(data, None)
    }

    /// As [`ServiceProcess::start`], on the PostgreSQL database at this URL.
    ///
    /// # Errors
    /// See [`ServiceProcess::start`].
    pub fn start_on(data: &Path, database: Option<&str>) -> Result<Self, Failure> {
        Self::start_with(data, database, &[])
    }

    /// As [`ServiceProcess::start_on`], with extra `serve` flags.
    ///
    /// # Errors
    /// See [`ServiceProcess::start`].
    pub fn start_with(
        data: &Path,
        database: Option<&str>,
        flags: &[&str],
    ) -> Result<Self, Failure> {
        Self::run(
            &ServiceOptions::default().with_database(database.map(str::to_owned)),
            data,
            flags,
        )
    }

    fn run(options: &ServiceOptions, data: &Path, flags: &[&str]) -> Result<Self, Failure> {
        let program = options.service.clone().map_or_else(std::env::current_exe, Ok);
        let mut command = Command::new(program.map_err(Failure::service)?);
        command
            .args(["serve", "--json", "--listen", "127.0.0.1:0", "--data"])
            .arg(data)
            .args(flags);
        remove_settings(&mut command);
        // A few keys simulate many users. Earlier releases have no such limit: they ignore the variable, but refuse the flag.
        command.env("ATTESTRY_MAX_REQUESTS_PER_SECOND", "0");
        command.env("ATTESTRY_SECURITY_EVENTS", data.with_extension("events"));
        command.envs(options.variables.iter().cloned());
        if let Some(url) = &options.database {
            command.env("ATTESTRY_DATABASE", url);
        }
        if std::env::var_os("RUST_LOG").is_none() {
            command.env("RUST_LOG", "warn");
        }
        let mut process = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .spawn()
            .map_err(|error| Failure::service(format!("the service did not start: {error}")))?;
        let Some(stdout) = process.stdout.take() else {
            return Err(Failure::service("the service has no standard output"));
        };
        let mut stdout = BufReader::new(stdout);
        let first = serde_json::Deserializer::from_reader(&mut stdout).into_iter().next();
        let Some(Ok(ready)) = first else {
            let _killed = process.kill();
            let _reaped = process.wait();
            return Err(Failure::service("the service stopped before it was ready"));
        };
        Ok(Self { process, ready, _stdout: stdout })
    }

    /// The base URL.
    pub fn url(&self) -> &str {
        &self.ready.url
    }

    /// The one-time code of the first administrator.
    ///
    /// # Errors
    /// The data directory holds a log that has members already.
    pub fn admin_code(&self) -> Result<&str, Failure> {
        let link = self.ready.admin_link.as_deref();
        let code = link.and_then(|link| link.split_once('#')).map(|(_, code)| code);
        code.ok_or_else(|| {
            Failure::usage("the data directory already holds a log; specify a new one with --data")
        })
    }

    /// Peak resident memory; `None` if the OS does not report it.
    pub fn memory_peak_bytes(&self) -> Option<u64> {
        let status = fs::read_to_string(format!("/proc/{}/status", self.process.id())).ok()?;
        peak_of(&status)
    }

    /// Current resident memory.
    pub fn memory_bytes(&self) -> Option<u64> {
        let status = fs::read_to_string(format!("/proc/{}/status", self.process.id())).ok()?;
        bytes_of(&status, "VmRSS:")
    }

    /// CPU time used; `None` if the OS does not report it.
    pub fn processor_seconds(&self) -> Option<f64> {
        let stat = fs::read_to_string(format!("/proc/{}/stat", self.process.id())).ok()?;
        processor_seconds_of(&stat)
    }

    /// How many SQL statements it has run; 0 if it does not count them.
    pub(super) async fn sql_statements(&self) -> Result<f64, Failure> {
        let metrics = attestry_client::Client::new(self.url())?.get_bytes("/metrics").await?;
        let metrics = String::from_utf8_lossy(&metrics);
        let count =
            metrics.lines().find_map(|it| it.strip_prefix("attestry_sql_statements_total "));
        Ok(count.and_then(|it| it.parse().ok()).unwrap_or_default())
    }

    /// Waits for background work, which would compete with a measurement.
    pub(super) async fn wait_until_idle(&self) {
        const BUSY_SECONDS_MAX: f64 = 0.3;
        for _ in 0..100 {
            let before = self.processor_seconds();
            tokio::time::sleep(Duration::from_secs(2)).await;
            if self
                .processor_seconds()
                .zip(before)
                .is_none_or(|(now, before)| now - before < BUSY_SECONDS_MAX)
            {
                return;
            }
        }
    }

    /// Sends SIGTERM and waits until everything is on disk.
    ///
    /// # Errors
    /// Shutdown times out or fails.
    pub fn stop(mut self) -> Result<(), Failure> {
        let told = Command::new("kill").arg("-TERM").arg(self.process.id().to_string()).status();
        told.map_err(|error| Failure::service(format!("the service cannot be stopped: {error}")))?;
        let started = Instant::now();
        while started.elapsed() < STOP_TIMEOUT {
            match self.process.try_wait().map_err(Failure::service)? {
                Some(status) if status.success() => return Ok(()),
                Some(status) => {
                    return Err(Failure::service(format!("the service exited with {status}")));
                }
                None => std::thread::sleep(STOP_POLL),
            }
        }
        Err(Failure::service("the service did not stop within a minute"))
    }
}

impl Drop for ServiceProcess {
    fn drop(&mut self) {
        if matches!(self.process.try_wait(), Ok(None)) {
            let _killed = self.process.kill();
            let _reaped = self.process.wait();
        }
    }
}

/// `VmHWM` of `/proc/PID/status`, in bytes.
pub(super) fn peak_of(status: &str) -> Option<u64> {
    bytes_of(status, "VmHWM:")
}

fn bytes_of(status: &str, name: &str) -> Option<u64> {
    let value = status.lines().find_map(|line| line.strip_prefix(name))?;
    let kibibytes: u64 = value.trim().strip_suffix(" kB")?.trim().parse().ok()?;
    Some(kibibytes * 1024)
}

/// User and system time from `/proc/PID/stat`: fields 14 and 15, in 10 ms ticks.
fn processor_seconds_of(stat: &str) -> Option<f64> {
    let (_, fields) = stat.rsplit_once(')')?;
    let mut fields = fields.split_whitespace().skip(11);
    let (user, system): (u32, u32) = (fields.next()?.parse().ok()?, fields.next()?.parse().ok()?);
    Some(f64::from(user + system) / 100.0)
}

/// Removes the operator's `ATTESTRY_*` settings, which would point a child at the real service's guard and mail server.
fn remove_settings(command: &mut Command) {
    const KEPT: [&str; 2] = ["ATTESTRY_DATABASE_PASSWORD", "ATTESTRY_MODEL_DIR"];
    for (name, _) in std::env::vars_os() {
        if name.to_str().is_some_and(|it| it.starts_with("ATTESTRY_") && !KEPT.contains(&it)) {
            command.env_remove(name);
        }
    }
}

/// A client command that has succeeded.
pub struct CommandRun {
    /// Its JSON output.
    pub result: serde_json::Value,
    pub seconds: f64,
    pub memory_peak_bytes: Option<u64>,
}

/// Runs this program in `directory`, and measures its time and memory.
pub fn run_command(directory: &Path, arguments: &[&str]) -> Result<CommandRun, Failure> {
    run_program(None, directory, arguments)
}

/// The same with another build of the program, if one is given.
pub(super) fn run_program(
    program: Option<&Path>,
    directory: &Path,
    arguments: &[&str],
) -> Result<CommandRun, Failure> {
    let printed = directory.join("report.json");
    let program = program.map_or_else(std::env::current_exe, std::path::absolute);
    let mut command = Command::new(program.map_err(Failure::service)?);
    command.current_dir(directory).args(arguments).arg("--json");
    command.stdin(Stdio::null()).stdout(std::fs::File::create(&printed).map_err(Failure::service)?);
    remove_settings(&mut command);
    let (started, mut memory_peak_bytes) = (Instant::now(), None);
    let mut child = command.spawn().map_err(Failure::service)?;
    let status = loop {
        let memory = std::fs::read_to_string(format!("/proc/{}/status", child.id()));
        memory_peak_bytes = memory_peak_bytes.max(peak_of(&memory.unwrap_or_default()));
        match child.try_wait().map_err(Failure::service)? {
            Some(status) => break status,
            None => std::thread::sleep(Duration::from_millis(10)),
        }
    };
    let seconds = started.elapsed().as_secs_f64();
    let printed = std::fs::read_to_string(printed).map_err(Failure::service)?;
    if !status.success() {
        return Err(Failure::refused(format!(
            "attestry {} failed: {printed}",
            arguments.join(" ")
        )));
    }
    Ok(CommandRun {
        result: serde_json::from_str(&printed).map_err(Failure::service)?,
        seconds,
        memory_peak_bytes,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_peak_is_read_in_bytes() {
        let status = "Name:\tattestry\nVmPeak:\t  900 kB\nVmHWM:\t   20480 kB\nVmRSS:\t  10 kB\n";
        assert_eq!(peak_of(status), Some(20 << 20));
        assert_eq!(peak_of("VmRSS:\t10 kB\n"), None);
        assert_eq!(peak_of("VmHWM:\tmany kB\n"), None);
    }

    #[test]
    fn processor_time_is_found_behind_any_name() {
        let stat = "42 (a) b 1) S 1 2 3 4 5 6 7 8 9 10 150 50 0 0 20";
        assert_eq!(processor_seconds_of(stat), Some(2.0));
        assert_eq!(processor_seconds_of("42 S 1"), None);
    }
}
