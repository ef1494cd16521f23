//! The sample that visitors anonymize: a Word memo with fictitious personal data, and its task request.

use std::io::{Cursor, Write as _};

use zip::{ZipWriter, result::ZipResult, write::SimpleFileOptions};

const MEMO_PARTS: [(&str, &str); 4] = [
    ("[Content_Types].xml", include_str!("content-types.xml")),
    ("_rels/.rels", include_str!("relationships.xml")),
    ("docProps/core.xml", include_str!("properties.xml")),
    ("word/document.xml", include_str!("document.xml")),
];

/// File names and contents.
pub fn files() -> ZipResult<Vec<(&'static str, Vec<u8>)>> {
    let mut memo = ZipWriter::new(Cursor::new(Vec::new()));
    for (path, xml) in MEMO_PARTS {
        memo.start_file(path, SimpleFileOptions::default())?;
        memo.write_all(xml.as_bytes())?;
    }
    Ok(vec![
        ("haulage-memo.docx", memo.finish()?.into_inner()),
        ("request.txt", include_bytes!("request.txt").to_vec()),
    ])
}
