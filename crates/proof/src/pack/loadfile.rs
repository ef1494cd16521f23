//! A load file (Concordance DAT) of the files of a submission, for review platforms.
//!
//! UTF-8 with a byte order mark. Cells stand in `þ` (U+00FE) and are separated by U+0014; a line
//! break within a cell is `®` (U+00AE); lines end with CR LF. A `þ` within a cell is doubled. Review
//! platforms would split a name at a `®`, so it is written as `(R)`, and escaped in the path of a native.

use std::collections::BTreeMap;

use crate::{
    hash::Hash,
    manifest::{FileRecord, Manifest},
    payload::fields::SubmissionId,
};

pub(super) const SEPARATOR: char = '\u{14}';
pub(super) const QUOTE: char = '\u{fe}';
const LINE_BREAK: char = '\u{ae}';

/// Names of the columns, in order.
pub const LOAD_FILE_COLUMNS: [&str; 13] = [
    "DOCID",
    "BEGBATES",
    "ENDBATES",
    "CUSTODIAN",
    "SUBMISSION",
    "SIDE",
    "FILEPATH",
    "FILENAME",
    "FILESIZE",
    "MEDIATYPE",
    "SHA256HASH",
    "MD5HASH",
    "NATIVELINK",
];

/// What a load file is made of.
#[derive(Debug)]
pub struct LoadFile<'a> {
    /// The submission.
    pub subject: SubmissionId,
    /// Thumbprint of the key that attested to it.
    pub custodian: &'a str,
    /// The file lists.
    pub manifests: Vec<&'a Manifest>,
    /// MD5 of the files that are in the pack, by SHA-256; `None` where the pack has no files.
    pub md5: Option<&'a BTreeMap<Hash, [u8; 16]>>,
}

/// How a load file writes names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Names {
    /// Without any `®`.
    Escaped,
    /// As they are, in packs of version 0.1.0.
    Verbatim,
}

impl Names {
    /// The rule that a load file was written by. Both give the same bytes unless a name has a `®`.
    pub(super) fn of(load_file: &[u8]) -> Self {
        match String::from_utf8_lossy(load_file).contains(LINE_BREAK) {
            true => Self::Verbatim,
            false => Self::Escaped,
        }
    }

    pub(super) fn text(self, name: &str) -> String {
        match self {
            Self::Escaped => name.replace(LINE_BREAK, "(R)"),
            Self::Verbatim => name.to_owned(),
        }
    }

    /// Where a file is, below the directory of natives. Escaped paths have a directory of their own, so none collides.
    pub(super) fn native(self, side: &str, path: &str) -> String {
        match self == Self::Escaped && path.contains(LINE_BREAK) {
            true => format!("{side}-escaped/{}", escaped(path)),
            false => format!("{side}/{path}"),
        }
    }
}

/// A path without a `®`.
pub(super) fn escaped(path: &str) -> String {
    path.replace('%', "%25").replace(LINE_BREAK, "%C2%AE")
}

pub(super) fn hex(md5: [u8; 16]) -> String {
    md5.iter().map(|byte| format!("{byte:02x}")).collect()
}

impl LoadFile<'_> {
    /// The file: a line with the names of the columns, then one for each file.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        (header() + &self.rows(super::FILES, Names::Escaped)).into_bytes()
    }

    /// A line for each file, with links into the directory `natives`.
    pub(super) fn rows(&self, natives: &str, names: Names) -> String {
        let sides = self.manifests.iter().map(|manifest| manifest.role().as_str().to_owned());
        lines(&self.cells(sides, (natives, names)))
    }

    /// The cells of each file's line. The files of each manifest are in one of `folders`.
    pub(super) fn cells(
        &self,
        folders: impl Iterator<Item = String>,
        place: (&str, Names),
    ) -> Vec<[String; 13]> {
        let mut rows = Vec::new();
        for (manifest, folder) in self.manifests.iter().zip(folders) {
            for file in manifest.files() {
                let side = (manifest.role().as_str(), folder.as_str());
                rows.push(self.row(rows.len() + 1, side, file, place));
            }
        }
        rows
    }

    fn row(
        &self,
        number: usize,
        (side, folder): (&str, &str),
        file: &FileRecord,
        (natives, names): (&str, Names),
    ) -> [String; 13] {
        let id = format!("{}-{number:06}", self.subject);
        let name = file.path.rsplit('/').next().unwrap_or(&file.path);
        let md5 = self.md5.and_then(|known| known.get(&file.sha256));
        let link = md5.map(|_| natives.to_owned() + &names.native(folder, &file.path));
        let link = link.map(|path| path.replace('/', "\\"));
        [
            id.clone(),
            id.clone(),
            id,
            self.custodian.to_owned(),
            self.subject.to_string(),
            side.to_owned(),
            names.text(&file.path),
            names.text(name),
            file.size.to_string(),
            names.text(&file.media_type),
            file.sha256.to_hex(),
            md5.copied().map(hex).unwrap_or_default(),
            link.unwrap_or_default(),
        ]
    }
}

/// Where a file of a submission is in a pack.
#[must_use]
pub fn native_path(side: &str, path: &str) -> String {
    super::FILES.to_owned() + &Names::Escaped.native(side, path)
}

/// The byte order mark and the names of the columns.
pub(super) fn header() -> String {
    let mut out = String::from("\u{feff}");
    line(&mut out, &LOAD_FILE_COLUMNS.map(str::to_owned));
    out
}

pub(super) fn lines(rows: &[[String; 13]]) -> String {
    let mut out = String::new();
    rows.iter().for_each(|row| line(&mut out, row));
    out
}

pub(super) fn line(out: &mut String, cells: &[String]) {
    for (place, cell) in cells.iter().enumerate() {
        if place > 0 {
            out.push(SEPARATOR);
        }
        out.push(QUOTE);
        for letter in cell.chars() {
            match letter {
                '\n' => out.push(LINE_BREAK),
                '\r' | SEPARATOR => {}
                QUOTE => out.extend([QUOTE, QUOTE]),
                other => out.push(other),
            }
        }
        out.push(QUOTE);
    }
    out.push_str("\r\n");
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::manifest::Role;

    #[test]
    fn a_registered_sign_is_escaped_but_an_older_load_file_is_read_as_it_was_written() {
        let (path, sha256) = ("100% Widget®/plan.txt".to_owned(), Hash::of(b"plan"));
        let file =
            FileRecord { path, size: 4, media_type: "text/plain".into(), sha256, salt: [0; 32] };
        let manifest = Manifest::new(Role::Request, vec![file]).unwrap();
        let (subject, md5) = (SubmissionId(uuid::Uuid::nil()), BTreeMap::from([(sha256, [0; 16])]));
        let file = LoadFile { subject, custodian: "", manifests: vec![&manifest], md5: Some(&md5) };
        let new = String::from_utf8(file.to_bytes()).unwrap();
        assert!(new.contains("þ100% Widget(R)/plan.txtþ"), "{new}");
        assert!(new.contains(r"þfiles\request-escaped\100%25 Widget%C2%AE\plan.txtþ"), "{new}");
        assert_eq!(Names::of(new.as_bytes()), Names::Escaped);
        let old = file.rows("files/", Names::Verbatim);
        assert!(old.contains(r"þfiles\request\100% Widget®\plan.txtþ"), "{old}");
        assert_eq!(Names::of(old.as_bytes()), Names::Verbatim);
    }
}
