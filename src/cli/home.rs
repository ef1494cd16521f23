//! Paths that begin with a `~` which no shell has expanded, as in `--state=~/log.state` or in a job's configuration.

use std::path::PathBuf;

use clap::builder::{PathBufValueParser, TypedValueParser};

/// Parses a path, and replaces a leading `~` with the home directory.
pub(super) fn expanded() -> impl TypedValueParser<Value = PathBuf> {
    PathBufValueParser::new().map(|path| match (path.strip_prefix("~"), std::env::home_dir()) {
        (Ok(rest), Some(home)) => home.join(rest),
        _ => path,
    })
}
