//! Several files as one uncompressed input, so that a mutation is not stopped by a checksum.

use std::{
    collections::BTreeMap,
    io::{Cursor, Write as _},
};

use zip::{CompressionMethod, ZipWriter, write::SimpleFileOptions};

/// Begins each part. The part's name follows, then a line feed and its content.
const SEPARATOR: &[u8] = b"\n@@part ";

pub(crate) type Parts = BTreeMap<String, Vec<u8>>;

/// `None` for an input that is a single file.
pub(crate) fn split(input: &[u8]) -> Option<Parts> {
    let (mut rest, mut parts) = (input.strip_prefix(SEPARATOR)?, Parts::new());
    loop {
        let end = memchr::memmem::find(rest, SEPARATOR).unwrap_or(rest.len());
        if let Some(line) = memchr::memchr(b'\n', &rest[..end]) {
            let name = String::from_utf8_lossy(&rest[..line.min(200)]);
            parts.insert(name.into_owned(), rest[line + 1..end].to_vec());
        }
        let Some(next) = rest.get(end + SEPARATOR.len()..) else { return Some(parts) };
        rest = next;
    }
}

pub(crate) fn zipped<'a>(parts: impl IntoIterator<Item = (&'a String, &'a Vec<u8>)>) -> Vec<u8> {
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    for (name, content) in parts {
        if writer.start_file(name, options).is_ok() {
            writer.write_all(content).expect("writing to memory");
        }
    }
    writer.finish().expect("writing to memory").into_inner()
}
