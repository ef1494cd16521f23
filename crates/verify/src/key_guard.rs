//! Keeps an output file from replacing a private key, which could not be recovered.

use std::{
    fs::File,
    io::{self, Read as _},
    path::Path,
};

/// Enough for the first line of a PEM file in UTF-16, after blank lines.
const START_BYTES: u64 = 512;

/// Fails if a private key in PEM is at `path`. A file that only quotes a key, such as an anonymizer's plan, is none.
///
/// # Errors
/// [`io::ErrorKind::AlreadyExists`].
pub fn refuse_key_file(path: &Path) -> io::Result<()> {
    let mut start = Vec::new();
    // Reading a pipe or a device could block.
    if !path.is_file()
        || File::open(path).and_then(|it| it.take(START_BYTES).read_to_end(&mut start)).is_err()
    {
        return Ok(());
    }
    // This also drops byte order marks and the zeros of UTF-16.
    let text = String::from_iter(start.into_iter().filter(u8::is_ascii_graphic).map(char::from));
    let label = text.strip_prefix("-----BEGIN").and_then(|rest| rest.split('-').next());
    if label.is_some_and(|label| label.ends_with("PRIVATEKEY")) {
        let reason =
            "this file is a private key, and keys are never overwritten; choose another name";
        return Err(io::Error::new(io::ErrorKind::AlreadyExists, reason));
    }
    Ok(())
}
