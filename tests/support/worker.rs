//! A worker program that fails on demand, run by `worker.sh`.

use std::{fs, time::Duration};

use attestry_worker::Settings;
use tempfile::TempDir;

pub struct TestWorker(TempDir);

impl TestWorker {
    pub fn new(mode: &str) -> Self {
        let worker = Self(tempfile::tempdir().unwrap());
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/support/worker.sh");
        std::os::unix::fs::symlink(script, worker.0.path().join("worker")).unwrap();
        fs::write(worker.0.path().join("program"), concat!(env!("CARGO_BIN_EXE_attestry"), "\n"))
            .unwrap();
        worker.turn(mode);
        worker
    }

    /// Sets what the next process does.
    pub fn turn(&self, mode: &str) {
        fs::write(self.0.path().join("mode"), format!("{mode}\n")).unwrap();
    }

    /// Whether a worker in the mode `late` has been given a job.
    pub fn is_waiting(&self) -> bool {
        self.0.path().join("waiting").exists()
    }

    pub fn resume(&self) {
        fs::write(self.0.path().join("resume"), "").unwrap();
    }

    pub fn starts(&self) -> usize {
        fs::read(self.0.path().join("starts")).map_or(0, |lines| lines.len())
    }

    pub fn settings(&self, cpu_time: Duration) -> Settings {
        Settings { program: Some(self.0.path().join("worker")), cpu_time, ..Settings::default() }
    }
}
