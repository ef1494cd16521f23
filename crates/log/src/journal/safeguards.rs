//! The file of safeguard records: each is its u32 length, its bytes, and the SHA-256 of both.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, Seek as _, SeekFrom, Write as _},
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
};

use attestry_proof::hash::{HASH_BYTES, Hash};

use super::JournalError;

const LENGTH_BYTES: usize = 4;

pub(super) struct SafeguardFile {
    path: PathBuf,
    /// Bytes of whole records, once the file has been read.
    length: Mutex<Option<u64>>,
}

impl SafeguardFile {
    pub(super) fn new(directory: &Path) -> Self {
        Self { path: directory.join("safeguards"), length: Mutex::new(None) }
    }

    pub(super) fn read(&self) -> Result<Vec<Vec<u8>>, JournalError> {
        Ok(self.parse()?.0)
    }

    pub(super) fn append(&self, records: &[Vec<u8>]) -> Result<(), JournalError> {
        let mut length = self.length.lock().unwrap_or_else(PoisonError::into_inner);
        let whole = match *length {
            Some(whole) => whole,
            None => self.parse()?.1,
        };
        *length = Some(whole);
        let bytes: Vec<u8> = records.iter().flat_map(|record| encode(record)).collect();
        self.write(whole, &bytes).map_err(|source| self.io(source))?;
        *length = Some(whole + bytes.len() as u64);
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

    /// The records, and the bytes that they fill. A broken record with no whole one after it was never acknowledged.
    fn parse(&self) -> Result<(Vec<Vec<u8>>, u64), JournalError> {
        let bytes = match fs::read(&self.path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            read => read.map_err(|source| self.io(source))?,
        };
        let (mut records, mut at) = (Vec::new(), 0);
        while let Some(record) = decode(&bytes[at..]) {
            records.push(record.to_vec());
            at += LENGTH_BYTES + record.len() + HASH_BYTES;
        }
        match (at..bytes.len()).any(|later| decode(&bytes[later..]).is_some()) {
            true => Err(JournalError::Damaged { path: self.path.clone(), at: at as u64 }),
            false => Ok((records, at as u64)),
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
