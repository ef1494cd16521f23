//! The lines of `openings.jsonl`. One line may have a gigabyte, so a long one is first looked through without being
//! kept: only what has the shape of file lists gets that much memory.

use std::io::{self, BufRead as _, BufReader, Read as _, Seek as _, SeekFrom};
use std::path::Path;

use attestry_proof::release::MAX_OPENINGS_LINE_BYTES;

use super::lines;

/// Bytes of a line that are kept without looking.
const SHORT_BYTES: usize = 1 << 20;
/// Any stretch of this length has a whole file record, even with the longest paths.
const STRETCH_BYTES: usize = 64 << 10;
/// What every file record has.
const RECORD_MARK: &[u8] = br#""sha256":""#;

/// Reads `openings.jsonl` line by line.
pub struct OpeningsLines(BufReader<lines::PositionedFile>);

impl OpeningsLines {
    /// Opens the file.
    ///
    /// # Errors
    /// What the system says.
    pub fn open(path: &Path) -> io::Result<Self> {
        lines::open(path).map(Self)
    }

    /// Puts the next line into `line`, with its line feed if it has one; false at the end.
    ///
    /// # Errors
    /// What the system says; [`io::ErrorKind::InvalidData`] for a long line that lists no files or is over the limit.
    pub fn read(&mut self, line: &mut Vec<u8>) -> io::Result<bool> {
        line.clear();
        let read = self.0.by_ref().take(SHORT_BYTES as u64).read_until(b'\n', line)?;
        if read < SHORT_BYTES || line.ends_with(b"\n") {
            return Ok(read > 0);
        }
        let start = self.0.stream_position()?;
        let rest = self.measure_rest()?;
        self.0.seek(SeekFrom::Start(start))?;
        line.try_reserve_exact(rest).map_err(|_| io::Error::from(io::ErrorKind::OutOfMemory))?;
        self.0.by_ref().take(rest as u64).read_to_end(line)?;
        Ok(true)
    }

    /// Bytes from here to the end of the line.
    fn measure_rest(&mut self) -> io::Result<usize> {
        let invalid = |reason: String| io::Error::new(io::ErrorKind::InvalidData, reason);
        let (mut rest, mut stretch) = (0, Vec::with_capacity(STRETCH_BYTES));
        loop {
            stretch.clear();
            rest += self.0.by_ref().take(STRETCH_BYTES as u64).read_until(b'\n', &mut stretch)?;
            if SHORT_BYTES + rest > MAX_OPENINGS_LINE_BYTES {
                return Err(invalid(format!(
                    "a line has more than {MAX_OPENINGS_LINE_BYTES} bytes"
                )));
            }
            if stretch.len() < STRETCH_BYTES || stretch.ends_with(b"\n") {
                return Ok(rest);
            }
            if !stretch.windows(RECORD_MARK.len()).any(|bytes| bytes == RECORD_MARK) {
                return Err(invalid("a line is not a list of files: the file is damaged".into()));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lengths(content: &[u8], sparse_to: Option<u64>) -> io::Result<Vec<usize>> {
        let file = tempfile::NamedTempFile::new()?;
        std::fs::write(file.path(), content)?;
        sparse_to.map_or(Ok(()), |length| file.as_file().set_len(length))?;
        let (mut lines, mut line, mut found) = (OpeningsLines::open(file.path())?, vec![], vec![]);
        loop {
            let read = lines.read(&mut line);
            assert!(line.capacity() <= 4 * SHORT_BYTES);
            if !read? {
                return Ok(found);
            }
            found.push(line.len());
        }
    }

    #[test]
    fn long_lists_come_whole_and_long_garbage_is_not_kept() {
        let record = format!(r#"{{"path":"{}","sha256":""}},"#, "a".repeat(4096));
        let long = record.repeat(600) + "\n";
        let content = format!("a\n{long}{long}b");
        assert_eq!(lengths(content.as_bytes(), None).unwrap(), [2, long.len(), long.len(), 1]);
        for refused in [lengths(b"a\n", Some(6 << 30)), lengths(&vec![b' '; 8 << 20], None)] {
            assert_eq!(refused.unwrap_err().kind(), io::ErrorKind::InvalidData);
        }
    }
}
