//! The load file of a production: the columns that the manifests prove, then those that a review platform also needs.
//!
//! Names, dates and text are the service's word, like the report. So are the rows of drafts and notice attachments.
//! Verifiers compare what remains without them.

use std::borrow::Cow;

use super::{
    Evidence, LOAD_FILE_COLUMNS, PackIndex,
    loadfile::{self, Names, SEPARATOR},
};
use crate::{custody::CustodyRecord, hash::Hash, payload::fields::Timestamp};

/// Directory of the extracted text.
pub const TEXT: &str = "text/";
/// The values of `SIDE` for content that is not part of a submission. Each has a directory named after it, plus `s`.
pub const OTHER_SIDES: [&str; 2] = ["draft", "attachment"];

/// The columns after [`LOAD_FILE_COLUMNS`].
pub const COLUMNS: [&str; 10] = [
    "CUSTODIANNAME",
    "DATESUBMITTED",
    "DATESUPERSEDED",
    "FAMILYID",
    "BEGATTACH",
    "ENDATTACH",
    "VERSION",
    "ISCURRENT",
    "RELEASES",
    "TEXTLINK",
];

/// What the service adds to the rows of one submission.
pub struct Details<'a> {
    /// The contractor's name.
    pub custodian: &'a str,
    /// Each release's name, with the commitments that it delivered.
    pub releases: Vec<(&'a str, [Hash; 2])>,
    /// Whether the pack has the text of a file.
    pub has_text: &'a dyn Fn(Hash) -> bool,
}

/// A file of a draft or a notice attachment.
pub struct OtherFile<'a> {
    /// One of [`OTHER_SIDES`].
    pub side: &'static str,
    /// The draft or the case.
    pub family: uuid::Uuid,
    /// Its number from 1, and how many files its family has.
    pub number: (usize, usize),
    /// Its path within the family.
    pub path: &'a str,
    /// Its size in bytes.
    pub size: u64,
    /// Its SHA-256 and MD5.
    pub digests: (Hash, [u8; 16]),
    /// The name of the draft's contractor.
    pub custodian: &'a str,
    /// When it was stored.
    pub stored_at: Timestamp,
    /// Whether the pack has its text.
    pub has_text: bool,
}

/// Where the text of a file is.
#[must_use]
pub fn text_path(sha256: Hash) -> String {
    format!("{TEXT}{sha256}.txt")
}

/// Where a file of a draft or an attachment is.
#[must_use]
pub fn other_path(side: &str, family: uuid::Uuid, path: &str) -> String {
    format!("{side}s/{family}/{}", loadfile::escaped(path))
}

/// Whether a file of a pack is only hashed by verifiers, beside those under [`super::FILES`].
#[must_use]
pub fn is_content(path: &str) -> bool {
    let is_under = |side: &&str| path.strip_prefix(side).is_some_and(|rest| rest.starts_with("s/"));
    path.starts_with(TEXT) || OTHER_SIDES.iter().any(is_under)
}

/// The byte order mark and the names of the columns.
#[must_use]
pub fn header() -> String {
    let names: Vec<String> =
        LOAD_FILE_COLUMNS.into_iter().chain(COLUMNS).map(str::to_owned).collect();
    let mut out = String::from("\u{feff}");
    loadfile::line(&mut out, &names);
    out
}

/// The part of a production's line that the manifests prove; empty for other content.
#[must_use]
pub fn proven_line(line: &str) -> String {
    const SIDE: usize = 5;
    let Some(line) = line.strip_suffix("\r\n") else { return line.to_owned() };
    let cells: Vec<&str> = line.split(SEPARATOR).collect();
    if cells.len() != LOAD_FILE_COLUMNS.len() + COLUMNS.len() {
        return format!("{line}{SEPARATOR}\r\n");
    }
    match OTHER_SIDES.contains(&cells[SIDE].trim_matches(loadfile::QUOTE)) {
        true => String::new(),
        false => cells[..LOAD_FILE_COLUMNS.len()].join(&SEPARATOR.to_string()) + "\r\n",
    }
}

/// The part of any load file that the manifests prove.
pub(super) fn proven(load_file: &[u8]) -> Cow<'_, [u8]> {
    match std::str::from_utf8(load_file) {
        Ok(text) if text.starts_with(&header()) => {
            Cow::Owned(text.split_inclusive('\n').map(proven_line).collect::<String>().into_bytes())
        }
        _ => Cow::Borrowed(load_file),
    }
}

fn link(path: &str) -> String {
    path.replace('/', "\\")
}

impl Evidence {
    /// The lines of this submission in a production, with links into the directory `natives`.
    #[doc(hidden)]
    #[must_use]
    pub fn production_lines(
        &self,
        (index, record): (&PackIndex, &CustodyRecord),
        natives: &str,
        details: &Details<'_>,
    ) -> String {
        let logged = |at: Option<u64>| {
            let event = record.events.iter().find(|event| Some(event.index) == at);
            event.map(|event| event.logged_at.to_string()).unwrap_or_default()
        };
        let (mut out, versions) = (String::new(), self.versions(index.subject));
        let rows = self.load_rows(index, record, (natives, Names::Escaped));
        let [first, last] = [rows.first(), rows.last()].map(|row| row.map(|row| row[0].clone()));
        let mut rows = rows.into_iter();
        for version in versions {
            let (stated, superseded) = (logged(version.stated), logged(version.superseded));
            let delivered = details.releases.iter();
            let delivered = delivered.filter(|(_, of)| of.contains(&version.manifest.commitment()));
            let delivered = delivered.map(|(name, _)| *name).collect::<Vec<_>>().join(";");
            for (file, row) in version.manifest.files().iter().zip(&mut rows) {
                let text = (details.has_text)(file.sha256).then(|| link(&text_path(file.sha256)));
                let more = [
                    Names::Escaped.text(details.custodian),
                    stated.clone(),
                    superseded.clone(),
                    index.subject.to_string(),
                    first.clone().unwrap_or_default(),
                    last.clone().unwrap_or_default(),
                    version.number.to_string(),
                    if version.superseded.is_none() { "Y" } else { "N" }.to_owned(),
                    delivered.clone(),
                    text.unwrap_or_default(),
                ];
                loadfile::line(&mut out, &[&row[..], &more[..]].concat());
            }
        }
        out
    }
}

impl OtherFile<'_> {
    /// Its line in a production.
    #[must_use]
    pub fn line(&self) -> String {
        let Self { side, family, number: (number, count), path, digests: (sha256, md5), .. } =
            *self;
        let id = |number: usize| format!("{family}-{side}-{number:06}");
        let text = |text| Names::Escaped.text(text);
        let cells = [
            id(number),
            id(number),
            id(number),
            String::new(),
            String::new(),
            side.to_owned(),
            text(path),
            text(path.rsplit('/').next().unwrap_or(path)),
            self.size.to_string(),
            String::new(),
            sha256.to_hex(),
            loadfile::hex(md5),
            link(&other_path(side, family, path)),
            text(self.custodian),
            self.stored_at.to_string(),
            String::new(),
            format!("{family}-{side}"),
            id(1),
            id(count),
            "1".to_owned(),
            "Y".to_owned(),
            String::new(),
            if self.has_text { link(&text_path(sha256)) } else { String::new() },
        ];
        let mut out = String::new();
        loadfile::line(&mut out, &cells);
        out
    }
}
