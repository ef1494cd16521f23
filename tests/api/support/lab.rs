//! A consumer who works on the command line, in a folder of their own.

use std::{fs, path::PathBuf};

use tempfile::TempDir;

use super::{Member, Server};
use crate::cli::support::{Run, finish, program};

pub struct Lab {
    folder: TempDir,
    url: String,
}

impl Lab {
    pub async fn of(server: &Server, member: &Member) -> Self {
        let lab = Self { folder: tempfile::tempdir().unwrap(), url: server.url.clone() };
        crate::api::matters::write_trust(server, &lab.path("log.policy")).await;
        member.write_key(&lab.path("lab.pem"));
        lab
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.path(name)).unwrap()
    }

    pub fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        fs::create_dir_all(self.path(name).parent().unwrap()).unwrap();
        fs::write(self.path(name), bytes).unwrap();
    }

    /// Runs a command without the service. Its words are separated by spaces.
    pub fn offline(&self, words: &str) -> Run {
        let mut command =
            program(&Vec::from_iter(words.split(' ').chain(["--trust", "log.policy"])));
        command.current_dir(self.folder.path());
        finish(command)
    }

    /// Runs a command as this member. The test needs a second thread for the service.
    pub fn run(&self, words: &str) -> Run {
        self.offline(&format!("{words} --server {} --key lab.pem", self.url))
    }
}
