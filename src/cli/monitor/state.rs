//! The monitor's state file: one line of its own, and then what `sync` keeps.

use std::{
    fs::File,
    io::{self, BufRead as _, BufReader, BufWriter, Read as _, Write as _},
    path::Path,
};

use attestry_client::Client;
use attestry_sdk::sync::follow::replace_file;
use attestry_verify::{follow::Follower, monitor::Monitor};

use crate::cli::output::Failure;

const HEADER: &[u8] = b"attestry/monitor-state/v1\n";

pub(super) struct State {
    pub(super) follower: Follower,
    pub(super) monitor: Monitor,
    /// Problems of all checks so far.
    pub(super) problems: usize,
}

impl State {
    /// The saved state, or that of a log of which nothing is known.
    pub(super) fn read(path: &Path, client: &Client) -> Result<Self, Failure> {
        let unusable =
            |cause: &dyn std::fmt::Display| Failure::usage(format!("{}: {cause}", path.display()));
        let mut file = match File::open(path) {
            Ok(file) => BufReader::new(file),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                let follower = Follower::new(client.pin()?.origin()).without_subjects();
                return Ok(Self { follower, monitor: Monitor::default(), problems: 0 });
            }
            Err(error) => return Err(unusable(&error)),
        };
        let mut header = Vec::new();
        file.by_ref()
            .take(HEADER.len() as u64)
            .read_to_end(&mut header)
            .map_err(|error| unusable(&error))?;
        if header != HEADER {
            return Err(unusable(
                &"this is not a state file of `attestry monitor`; name a new file",
            ));
        }
        let mut line = Vec::new();
        file.read_until(b'\n', &mut line).map_err(|error| unusable(&error))?;
        let (problems, monitor) = serde_json::from_slice(&line).map_err(|_| {
            unusable(&"the state file is damaged; restore it, or start with a new one")
        })?;
        drop(line);
        let follower = Follower::read(file).map_err(|error| unusable(&error))?;
        Ok(Self { follower, monitor, problems })
    }

    pub(super) fn write(&self, path: &Path) -> Result<(), Failure> {
        replace_file(path, |file| {
            let mut to = BufWriter::new(file);
            to.write_all(HEADER)?;
            serde_json::to_writer(&mut to, &(self.problems, &self.monitor))?;
            to.write_all(b"\n")?;
            self.follower.write(&mut to)?;
            to.flush()
        })
    }
}
