//! Which files an archive has, for people: a line for each, with its name and length. Only what is
//! compressed as a whole is unpacked to find them.

use std::io::{Cursor, Read};

use flate2::read::MultiGzDecoder;

use super::{ooxml, zip::Archive};
use crate::kind::Kind;
use crate::scan::Source;

/// Most files that are listed.
const FILES_MAX: usize = 5_000;
/// Most bytes that are unpacked to find them.
const UNPACKED_BYTES_MAX: u64 = 128 << 20;

/// Names and lengths of files, and whether there may be more.
#[derive(Default)]
struct Contents {
    files: Vec<(String, u64)>,
    is_cut: bool,
}

/// The files of an archive by their names, in at most about so many bytes, and whether some may be
/// missing. `None` for what is no archive, for a document that is one, and where no file is found.
pub fn list(kind: Kind, bytes: &[u8], bytes_max: usize) -> Option<(String, bool)> {
    let Contents { mut files, mut is_cut } = match kind {
        Kind::Zip => zipped(bytes)?,
        Kind::Tar => tarred(bytes),
        Kind::Gzip => tarred(MultiGzDecoder::new(bytes).take(UNPACKED_BYTES_MAX)),
        _ => return None,
    };
    files.sort();
    let mut lines = String::new();
    for (name, length) in &files {
        if lines.len() >= bytes_max {
            is_cut = true;
            break;
        }
        // Nothing in a name begins a line of its own.
        lines.push_str(&name.replace(char::is_control, "\u{fffd}"));
        lines.push_str(&format!(" · {length} B\n"));
    }
    (!lines.is_empty()).then_some((lines, is_cut))
}

fn zipped(bytes: &[u8]) -> Option<Contents> {
    let mut source = Cursor::new(bytes);
    let source: &mut dyn Source = &mut source;
    let mut archive = Archive::new(source).ok()?;
    if ooxml::kind_of(&archive) != Kind::Zip {
        return None;
    }
    let mut contents = Contents { files: Vec::new(), is_cut: archive.len() > FILES_MAX };
    for at in 0..archive.len().min(FILES_MAX) {
        let Ok(entry) = archive.by_index_raw(at) else {
            contents.is_cut = true;
            continue;
        };
        if !entry.is_dir() {
            let name = entry.name().map_or_else(|_| format!("#{at}"), |name| name.into_owned());
            contents.files.push((name, entry.size()));
        }
    }
    Some(contents)
}

fn tarred(source: impl Read) -> Contents {
    let mut archive = ::tar::Archive::new(source);
    let mut contents = Contents::default();
    for entry in archive.entries().into_iter().flatten() {
        // What follows a broken header cannot be found again.
        let Some(entry) = entry.ok().filter(|_| contents.files.len() < FILES_MAX) else {
            contents.is_cut = true;
            break;
        };
        let kind = entry.header().entry_type();
        if !kind.is_dir() && !kind.is_pax_global_extensions() {
            let name = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
            contents.files.push((name, entry.size()));
        }
    }
    contents
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use ::zip::write::SimpleFileOptions;

    use super::*;

    const FILES: [(&str, &str); 2] = [("src/b.rs", "fn b() {}"), ("a\nb", "")];
    const LISTED: &str = "a\u{fffd}b · 0 B\nsrc/b.rs · 9 B\n";

    fn zip(files: &[(&str, &str)]) -> Vec<u8> {
        let mut writer = ::zip::ZipWriter::new(Cursor::new(Vec::new()));
        writer.add_directory("src", SimpleFileOptions::default()).unwrap();
        for (name, text) in files {
            writer.start_file(*name, SimpleFileOptions::default()).unwrap();
            writer.write_all(text.as_bytes()).unwrap();
        }
        writer.finish().unwrap().into_inner()
    }

    fn tar() -> Vec<u8> {
        let mut builder = ::tar::Builder::new(Vec::new());
        for (name, text) in FILES {
            let mut header = ::tar::Header::new_gnu();
            header.set_size(text.len() as u64);
            builder.append_data(&mut header, name, text.as_bytes()).unwrap();
        }
        builder.into_inner().unwrap()
    }

    fn gzip(bytes: &[u8]) -> Vec<u8> {
        let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::default());
        encoder.write_all(bytes).unwrap();
        encoder.finish().unwrap()
    }

    #[test]
    fn each_kind_of_archive_gives_the_same_list() {
        for (kind, bytes) in
            [(Kind::Zip, zip(&FILES)), (Kind::Tar, tar()), (Kind::Gzip, gzip(&tar()))]
        {
            assert_eq!(list(kind, &bytes, 1000), Some((LISTED.to_owned(), false)), "{kind:?}");
            let first = LISTED.split_inclusive('\n').next().unwrap().to_owned();
            assert_eq!(list(kind, &bytes, 1), Some((first, true)), "{kind:?}");
        }
    }

    #[test]
    fn what_has_no_files_has_no_list() {
        let document = zip(&[("[Content_Types].xml", ""), ("word/document.xml", "")]);
        assert_eq!(list(Kind::Zip, &document, 1000), None);
        assert_eq!(list(Kind::Zip, b"PK\x03\x04", 1000), None);
        assert_eq!(list(Kind::Gzip, &gzip(b"only a text"), 1000), None);
        assert_eq!(list(Kind::Text, b"a text", 1000), None);
        // Cut off within the second file's header, it says that something is missing.
        assert_eq!(
            list(Kind::Tar, &tar()[..1100], 1000),
            Some(("src/b.rs · 9 B\n".to_owned(), true))
        );
    }
}
