//! Files that are read from beginning to end: members, their openings, statements in a row.

use std::fs::{self, File};
use std::io::{self, BufRead as _, BufReader, Read, Seek, SeekFrom};
use std::ops::Range;
use std::path::Path;

use attestry_proof::cose::cbor;
use attestry_proof::cose::statement::MAX_STATEMENT_BYTES;
use uuid::Uuid;

use super::attested::about;

/// Bytes read at once.
const BUFFER_BYTES: usize = 1 << 20;
/// First byte of a statement.
pub(super) const SIGN1: u8 = 0xd2;
/// Salvaging gives up after this many damaged bytes in a row.
const DAMAGE_BYTES_MAX: u64 = 16 << 20;

/// A file with an offset of its own. Forked processes share the offset that the system keeps.
pub(super) struct PositionedFile {
    file: File,
    offset: u64,
}

impl PositionedFile {
    pub(super) fn size(&self) -> io::Result<u64> {
        Ok(self.file.metadata()?.len())
    }
}

impl Read for PositionedFile {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        #[cfg(unix)]
        let read = std::os::unix::fs::FileExt::read_at(&self.file, buffer, self.offset)?;
        #[cfg(not(unix))]
        let read =
            self.file.seek(SeekFrom::Start(self.offset)).and_then(|_| self.file.read(buffer))?;
        self.offset += read as u64;
        Ok(read)
    }
}

impl Seek for PositionedFile {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let offset = match to {
            SeekFrom::Start(offset) => Some(offset),
            SeekFrom::Current(by) => self.offset.checked_add_signed(by),
            SeekFrom::End(by) => self.size()?.checked_add_signed(by),
        };
        self.offset = offset.ok_or(io::ErrorKind::InvalidInput)?;
        Ok(self.offset)
    }
}

/// Opens an ordinary file: whoever opens a named pipe waits until somebody writes to it.
pub(super) fn open(path: &Path) -> io::Result<BufReader<PositionedFile>> {
    let file = PositionedFile { file: open_unbuffered(path)?.0, offset: 0 };
    Ok(BufReader::with_capacity(BUFFER_BYTES, file))
}

/// Reads a part of a regular file.
///
/// # Errors
/// What the system says; [`io::ErrorKind::UnexpectedEof`] if the file is shorter.
pub fn read_range(path: &Path, range: &Range<u64>) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; usize::try_from(range.end - range.start).map_err(io::Error::other)?];
    PositionedFile { file: open_unbuffered(path)?.0, offset: range.start }
        .read_exact(&mut bytes)?;
    Ok(bytes)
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
    file: BufReader<PositionedFile>,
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
    file: BufReader<PositionedFile>,
    pending: Vec<u8>,
    at: usize,
    /// The offset in the file of `pending`.
    start: u64,
}

/// A statement about a submission in a sequence that may be damaged. Nothing about it is verified.
pub struct SalvagedStatement<'a> {
    /// The submission.
    pub submission: Uuid,
    /// Its offset in the file.
    pub offset: u64,
    /// The statement.
    pub bytes: &'a [u8],
}

impl Statements {
    /// Statements one after the other, as `attestations.cose` has them.
    ///
    /// # Errors
    /// What the system says.
    pub fn open(path: &Path) -> io::Result<Self> {
        Ok(Self { file: open(path)?, pending: Vec::new(), at: 0, start: 0 })
    }

    /// The next statement about a submission, skipping any damage before it; `None` at the end.
    ///
    /// # Errors
    /// What the system says.
    #[doc(hidden)]
    pub fn salvage(&mut self) -> io::Result<Option<SalvagedStatement<'_>>> {
        let from = self.offset();
        loop {
            self.fill()?;
            let (rest, offset) = (&self.pending[self.at..], self.offset());
            if rest.is_empty() || offset - from > DAMAGE_BYTES_MAX {
                return Ok(None);
            }
            let length = (rest[0] == SIGN1).then(|| cbor::item_length(rest).ok()).flatten();
            match length.and_then(|length| Some((length, about(&rest[..length])?))) {
                Some((length, submission)) => {
                    self.at += length;
                    let bytes = &self.pending[self.at - length..self.at];
                    return Ok(Some(SalvagedStatement { submission, offset, bytes }));
                }
                None => {
                    self.at +=
                        1 + rest[1..].iter().position(|it| *it == SIGN1).unwrap_or(rest.len() - 1);
                }
            }
        }
    }

    /// The offset in the file of the next statement.
    pub(super) const fn offset(&self) -> u64 {
        self.start + self.at as u64
    }

    fn fill(&mut self) -> io::Result<()> {
        if self.pending.len() - self.at < MAX_STATEMENT_BYTES {
            self.pending.drain(..self.at);
            (self.start, self.at) = (self.offset(), 0);
            let wanted = (4 * MAX_STATEMENT_BYTES - self.pending.len()) as u64;
            self.file.by_ref().take(wanted).read_to_end(&mut self.pending)?;
        }
        Ok(())
    }

    /// The next statement; `None` at the end. What is no CBOR ends the sequence with an error.
    fn read(&mut self) -> io::Result<Option<Vec<u8>>> {
        self.fill()?;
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
