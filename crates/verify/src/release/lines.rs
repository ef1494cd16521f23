//! Files that are read from beginning to end: members, their openings, statements in a row.

use std::fs::{self, File};
use std::io::{self, BufRead as _, BufReader, Read as _};
use std::path::Path;

use attestry_proof::cose::cbor;
use attestry_proof::cose::statement::MAX_STATEMENT_BYTES;

/// Bytes read at once.
const BUFFER_BYTES: usize = 1 << 20;
/// First byte of a statement.
pub(super) const SIGN1: u8 = 0xd2;

/// Opens an ordinary file: whoever opens a named pipe waits until somebody writes to it.
pub(super) fn open(path: &Path) -> io::Result<BufReader<File>> {
    Ok(BufReader::with_capacity(BUFFER_BYTES, open_unbuffered(path)?.0))
}

/// Also returns the file's size.
fn open_unbuffered(path: &Path) -> io::Result<(File, u64)> {
    let metadata = fs::metadata(path)?;
    match metadata.is_file() {
        true => Ok((File::open(path)?, metadata.len())),
        false => Err(io::Error::new(io::ErrorKind::InvalidInput, "not a regular file")),
    }
}

/// Reads an ordinary file and one byte more than it may have, for its parser to refuse.
pub(super) fn read_up_to(path: &Path, limit: usize) -> io::Result<Vec<u8>> {
    let (file, size) = open_unbuffered(path)?;
    let mut bytes = Vec::with_capacity(size.min(limit as u64) as usize + 1);
    file.take(limit as u64 + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Reads an ordinary file of at most `limit` bytes.
///
/// # Errors
/// What the system says; [`io::ErrorKind::FileTooLarge`] for a longer file, which is not read.
pub fn read_whole(path: &Path, limit: usize) -> io::Result<Vec<u8>> {
    let too_large = || {
        let name = path.file_name().unwrap_or_default().display();
        io::Error::new(io::ErrorKind::FileTooLarge, format!("{name} has more than {limit} bytes"))
    };
    if fs::metadata(path)?.len() > limit as u64 {
        return Err(too_large());
    }
    Some(read_up_to(path, limit)?).filter(|bytes| bytes.len() <= limit).ok_or_else(too_large)
}

/// Lines of a file, each with its line feed.
pub(crate) struct Lines {
    file: BufReader<File>,
    limit: usize,
}

impl Lines {
    /// Lines of at most `limit` bytes; longer ones are cut off after one byte more, for their parser to
    /// refuse.
    pub(crate) fn open(path: &Path, limit: usize) -> io::Result<Self> {
        Ok(Self { file: open(path)?, limit })
    }

    /// Puts the next line into `line`; false at the end.
    pub(crate) fn next(&mut self, line: &mut Vec<u8>) -> io::Result<bool> {
        self.next_within(self.limit, line)
    }

    /// The same where it is known that this line is shorter.
    pub(crate) fn next_within(&mut self, limit: usize, line: &mut Vec<u8>) -> io::Result<bool> {
        line.clear();
        let limit = limit as u64 + 1;
        Ok(self.file.by_ref().take(limit).read_until(b'\n', line)? > 0)
    }
}

/// Statements of a CBOR sequence.
pub struct Statements {
    file: BufReader<File>,
    pending: Vec<u8>,
    at: usize,
}

impl Statements {
    /// Statements one after the other, as `attestations.cose` has them.
    ///
    /// # Errors
    /// What the system says.
    pub fn open(path: &Path) -> io::Result<Self> {
        Ok(Self { file: open(path)?, pending: Vec::new(), at: 0 })
    }

    /// The next statement; `None` at the end. What is no CBOR ends the sequence with an error.
    fn read(&mut self) -> io::Result<Option<Vec<u8>>> {
        if self.pending.len() - self.at < MAX_STATEMENT_BYTES {
            self.pending.drain(..self.at);
            self.at = 0;
            let wanted = (4 * MAX_STATEMENT_BYTES - self.pending.len()) as u64;
            self.file.by_ref().take(wanted).read_to_end(&mut self.pending)?;
        }
        let rest = &self.pending[self.at..];
        if rest.is_empty() {
            return Ok(None);
        }
        // Zeros are CBOR too, an item for each byte.
        if rest[0] != SIGN1 {
            return Err(io::Error::new(io::ErrorKind::InvalidData, "not a sequence of statements"));
        }
        let length = cbor::item_length(rest)
            .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error.to_string()))?;
        let statement = rest[..length].to_vec();
        self.at += length;
        Ok(Some(statement))
    }
}

impl Iterator for Statements {
    type Item = io::Result<Vec<u8>>;

    fn next(&mut self) -> Option<Self::Item> {
        self.read().transpose()
    }
}
