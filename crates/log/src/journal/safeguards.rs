//! The file of safeguard records: each is its u32 length, its bytes, and the SHA-256 of both.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, Read as _, Seek as _, SeekFrom, Write as _},
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
};

use attestry_proof::hash::{HASH_BYTES, Hash};

use super::{GAP, JournalError, end::EndFile, report_gap};

const LENGTH_BYTES: usize = 4;

pub(super) struct SafeguardFile {
    path: PathBuf,
    end_file: EndFile,
    /// Where the next record goes, once the file has been read.
    end: Mutex<Option<End>>,
}

#[derive(Clone, Copy)]
struct End {
    /// Bytes of whole records.
    whole: u64,
    /// Whether the file lacks records that it once had.
    is_truncated: bool,
}

impl SafeguardFile {
    pub(super) fn new(directory: &Path) -> Self {
        let path = directory.join("safeguards");
        Self { end_file: EndFile::of(directory, "safeguards"), path, end: Mutex::new(None) }
    }

    pub(super) fn read(&self) -> Result<Vec<Vec<u8>>, JournalError> {
        let (mut records, end) = self.parse()?;
        records.extend(end.is_truncated.then(|| GAP.to_vec()));
        Ok(records)
    }

    /// The records from this byte offset on, and the offset after them. It ignores bytes that a failed write left.
    pub(super) fn read_from(&self, offset: u64) -> Result<(Vec<Vec<u8>>, u64), JournalError> {
        let mut known = self.end.lock().unwrap_or_else(PoisonError::into_inner);
        let whole = self.find_end(&mut known)?.whole;
        let mut bytes = vec![0; whole.saturating_sub(offset) as usize];
        if !bytes.is_empty() {
            let read = File::open(&self.path).and_then(|mut file| {
                file.seek(SeekFrom::Start(offset))?;
                file.read_exact(&mut bytes)
            });
            read.map_err(|source| self.io(source))?;
        }
        let (records, length) = decode_all(&bytes);
        if length < bytes.len() {
            return Err(JournalError::Damaged {
                path: self.path.clone(),
                at: offset + length as u64,
            });
        }
        Ok((records, whole))
    }

    fn find_end(&self, known: &mut Option<End>) -> Result<End, JournalError> {
        match *known {
            Some(end) => Ok(end),
            None => Ok(*known.insert(self.parse()?.1)),
        }
    }

    pub(super) fn append(&self, records: &[Vec<u8>]) -> Result<(), JournalError> {
        let mut known = self.end.lock().unwrap_or_else(PoisonError::into_inner);
        let end = self.find_end(&mut known)?;
        let gap = end.is_truncated.then_some(GAP);
        let records = gap.into_iter().chain(records.iter().map(Vec::as_slice));
        let bytes: Vec<u8> = records.flat_map(encode).collect();
        self.write(end.whole, &bytes).map_err(|source| self.io(source))?;
        if end.is_truncated {
            report_gap(&self.path);
        }
        let whole = end.whole + bytes.len() as u64;
        self.end_file.record(whole, &bytes);
        *known = Some(End { whole, is_truncated: false });
        Ok(())
    }

    fn write(&self, whole: u64, bytes: &[u8]) -> io::Result<()> {
        let mut file =
            OpenOptions::new().write(true).create(true).truncate(false).open(&self.path)?;
        // Cuts off what a crash or a failed write left.
        file.set_len(whole)?;
        file.seek(SeekFrom::Start(whole))?;
        file.write_all(bytes)?;
        file.sync_all()?;
        match self.path.parent().filter(|_| whole == 0) {
            Some(directory) => File::open(directory)?.sync_all(),
            None => Ok(()),
        }
    }

    /// The records, and where they end. A broken record with no whole one after it was never acknowledged.
    fn parse(&self) -> Result<(Vec<Vec<u8>>, End), JournalError> {
        let recorded = self.end_file.read();
        let bytes = match fs::read(&self.path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            read => read.map_err(|source| self.io(source))?,
        };
        let (records, at) = decode_all(&bytes);
        match (at..bytes.len()).any(|later| decode(&bytes[later..]).is_some()) {
            true => Err(JournalError::Damaged { path: self.path.clone(), at: at as u64 }),
            false => Ok((
                records,
                End { whole: at as u64, is_truncated: recorded.is_missing_from(&bytes) },
            )),
        }
    }

    fn io(&self, source: io::Error) -> JournalError {
        JournalError::Io { path: self.path.clone(), source }
    }
}

fn encode(record: &[u8]) -> Vec<u8> {
    let length = u32::try_from(record.len()).unwrap_or(u32::MAX).to_be_bytes();
    let checksum = Hash::of_parts(&[&length, record]);
    [length.as_slice(), record, checksum.as_bytes()].concat()
}

/// The whole records at the start of `bytes`, and how many bytes they take.
fn decode_all(bytes: &[u8]) -> (Vec<Vec<u8>>, usize) {
    let (mut records, mut at) = (Vec::new(), 0);
    while let Some(record) = decode(&bytes[at..]) {
        records.push(record.to_vec());
        at += LENGTH_BYTES + record.len() + HASH_BYTES;
    }
    (records, at)
}

fn decode(bytes: &[u8]) -> Option<&[u8]> {
    let (length, rest) = bytes.split_first_chunk::<LENGTH_BYTES>()?;
    let (record, rest) = rest.split_at_checked(u32::from_be_bytes(*length) as usize)?;
    let checksum = rest.first_chunk::<HASH_BYTES>()?;
    (Hash::of_parts(&[length, record]).as_bytes() == checksum).then_some(record)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reading_from_an_offset_reads_no_earlier_byte() {
        let directory = tempfile::tempdir().unwrap();
        let file = SafeguardFile::new(directory.path());
        assert_eq!(file.read_from(0).unwrap(), (Vec::new(), 0));
        file.append(&[b"first".to_vec()]).unwrap();
        let (records, offset) = file.read_from(0).unwrap();
        assert_eq!(records, [b"first"]);
        file.append(&[b"second".to_vec()]).unwrap();

        let mut bytes = fs::read(&file.path).unwrap();
        let end = bytes.len() as u64;
        bytes[..offset as usize].fill(0);
        // As if an append had failed after writing this.
        bytes.extend(encode(b"unacknowledged"));
        fs::write(&file.path, bytes).unwrap();
        assert_eq!(file.read_from(offset).unwrap(), (vec![b"second".to_vec()], end));
        assert_eq!(file.read_from(end).unwrap(), (Vec::new(), end));
        assert!(matches!(file.read_from(0), Err(JournalError::Damaged { at: 0, .. })));
    }

    #[test]
    fn an_older_copy_has_a_gap_that_later_records_do_not_hide() {
        let directory = tempfile::tempdir().unwrap();
        let (open, path) =
            (|| SafeguardFile::new(directory.path()), directory.path().join("safeguards"));
        open().append(&[b"first".to_vec()]).unwrap();
        let older = fs::read(&path).unwrap();
        open().append(&[b"second".to_vec()]).unwrap();
        fs::write(&path, older).unwrap();
        assert_eq!(open().read().unwrap(), [b"first", GAP]);
        open().append(&[b"a longer third".to_vec()]).unwrap();
        assert_eq!(open().read().unwrap(), [b"first", GAP, b"a longer third"]);

        // The same holds for a longer journal that lacks what was appended to this one.
        fs::write(&path, [encode(b"first"), encode(&[7; 200])].concat()).unwrap();
        assert_eq!(open().read().unwrap().last().unwrap(), GAP);
    }

    #[test]
    fn appending_nothing_leaves_no_gap() {
        let directory = tempfile::tempdir().unwrap();
        let open = || SafeguardFile::new(directory.path());
        open().append(&[b"first".to_vec()]).unwrap();
        open().append(&[]).unwrap();
        assert_eq!(open().read().unwrap(), [b"first"]);
    }

    #[test]
    fn a_torn_last_record_is_replaced_and_damage_before_it_is_refused() {
        let directory = tempfile::tempdir().unwrap();
        let open = || SafeguardFile::new(directory.path());
        let [first, second, third] = ["first", "second", "third"].map(|it| it.as_bytes().to_vec());
        open().append(&[first.clone(), second]).unwrap();
        let path = directory.path().join("safeguards");
        let whole = fs::read(&path).unwrap();
        let end_of_first = encode(&first).len();
        for cut in end_of_first..whole.len() {
            fs::write(&path, &whole[..cut]).unwrap();
            open().end_file.record(end_of_first as u64, &encode(&first));
            open().append(std::slice::from_ref(&third)).unwrap();
            assert_eq!(open().read().unwrap(), [first.clone(), third.clone()], "cut at {cut}");
        }
        for at in 0..end_of_first {
            let mut bytes = whole.clone();
            bytes[at] ^= 1;
            fs::write(&path, bytes).unwrap();
            assert!(matches!(open().read(), Err(JournalError::Damaged { at: 0, .. })), "{at}");
        }
    }
}
