//! The `--replica` option, and its record in the data directory.

use std::{
    fs,
    io::{self, Write as _},
    path::Path,
};

use attestry_client::failure::Failure;

use crate::{backup::place::overlap, config::Storage};

/// In the data directory: where its replica is.
const FILE: &str = "replica.txt";

/// What the operator said about the replica.
#[derive(Clone, Debug, Default)]
pub enum Setting {
    #[default]
    Omitted,
    /// `none`: go on without the replica that there was.
    Off,
    /// A bucket's URL or an absolute path.
    At(String),
}

impl Setting {
    /// # Errors
    /// The value is a mistyped URL, or is not a path.
    pub fn parse(value: &str) -> Result<Self, String> {
        if value.eq_ignore_ascii_case("none") {
            return Ok(Self::Off);
        }
        if value.contains("://") {
            return Ok(Self::At(value.trim_end_matches('/').to_owned()));
        }
        if value.split('/').next().is_some_and(|first| first.contains(':')) {
            return Err(
                "expected a directory or s3://BUCKET/PREFIX; mount another machine's disk first"
                    .to_owned(),
            );
        }
        let path = std::path::absolute(value).map_err(|error| error.to_string())?;
        Ok(Self::At(path.components().as_path().display().to_string()))
    }

    pub(crate) fn location(&self) -> Option<&str> {
        match self {
            Self::At(location) => Some(location),
            Self::Omitted | Self::Off => None,
        }
    }

    /// Refuses what a start could not do. Nothing is written, and no request is sent.
    pub(crate) fn check(&self, storage: &Storage, is_sqlite: bool) -> Result<(), Failure> {
        let reason = match (self, recorded(storage)?) {
            (Self::At(_), _) if !is_sqlite => {
                "--replica is for SQLite. On PostgreSQL, use a synchronous standby; see docs/operations/postgresql-recovery.md".to_owned()
            }
            (Self::At(at), _) if [&storage.data, &storage.guard].iter().any(|it| overlap(Path::new(at), it)) => {
                format!("{at} overlaps the data directory or the guard; give --replica a place of its own on another machine")
            }
            (Self::Omitted, Some(recorded)) => format!(
                "the replica of {} is in {recorded}; specify it with --replica, or end it with --replica none",
                storage.data.display()
            ),
            _ => return Ok(()),
        };
        Err(Failure::usage(reason))
    }
}

fn failed(storage: &Storage, error: &io::Error) -> Failure {
    Failure::service(format!("{}: {error}", storage.data.join(FILE).display()))
}

/// Where the data directory's replica is, if it has one.
pub(crate) fn recorded(storage: &Storage) -> Result<Option<String>, Failure> {
    let path = storage.data.join(FILE);
    if !path.is_file() {
        return Ok(None);
    }
    let text = fs::read_to_string(path).map_err(|error| failed(storage, &error))?;
    Ok(Some(text.trim_end().to_owned()))
}

/// Replaces that record atomically and durably.
pub(crate) fn record(storage: &Storage, location: Option<&str>) -> Result<(), Failure> {
    if recorded(storage)?.as_deref() == location {
        return Ok(());
    }
    let write = || -> io::Result<()> {
        let path = storage.data.join(FILE);
        if let Some(location) = location {
            let mut file = tempfile::NamedTempFile::new_in(&storage.data)?;
            writeln!(file, "{location}")?;
            file.as_file().sync_all()?;
            file.persist(path)?;
        } else {
            fs::remove_file(path)?;
        }
        fs::File::open(&storage.data)?.sync_all()
    };
    write().map_err(|error| failed(storage, &error))
}
