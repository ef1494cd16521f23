//! Anonymizing: plans, name forms, and the formats that are text.

mod containers;
mod copies;
mod evidence;
mod forms;
mod named;
mod outlook;
mod parties;
mod passages;
mod pictures;
mod plans;
mod remaining;
mod second_reader;

use std::collections::BTreeMap;
use std::io::{Cursor, Read as _};

use attestry_scrub::recognize::{Label, Name, Recognizer, RecognizerError};
use attestry_scrub::{Category, Copied, Copier, DenyList, File, Plan, Scanner, Severity};

/// A model that takes every capitalized phrase for a name of one sort.
#[derive(Debug)]
struct Credulous(Label);

impl Recognizer for Credulous {
    fn names(&self, text: &str) -> Result<Vec<Name>, RecognizerError> {
        let phrase =
            regex::Regex::new(r"\p{Lu}[\p{L}&-]*(?: \p{Lu}[\p{L}&-]*)*").expect("a valid pattern");
        Ok(phrase.find_iter(text).map(|it| Name { range: it.range(), label: self.0 }).collect())
    }
}

fn case(name: &str) -> Vec<u8> {
    std::fs::read(format!("{}/tests/files/cases/parties/{name}", env!("CARGO_MANIFEST_DIR")))
        .expect("a test file")
}

/// The parts of an Office file, by name.
pub(crate) fn parts(file: &[u8]) -> BTreeMap<String, Vec<u8>> {
    unzipped(file).into_iter().collect()
}

/// The entries of an archive, in their order.
fn unzipped(file: &[u8]) -> Vec<(String, Vec<u8>)> {
    let mut archive = zip::ZipArchive::new(Cursor::new(file)).expect("an archive");
    let count = archive.len();
    let part = |at| {
        let (mut entry, mut bytes) = (archive.by_index(at).expect("a part"), Vec::new());
        entry.read_to_end(&mut bytes).expect("its bytes");
        (entry.name().expect("a name").into_owned(), bytes)
    };
    (0..count).map(part).collect()
}

pub(crate) fn package(parts: &BTreeMap<String, Vec<u8>>) -> Vec<u8> {
    let entries: Vec<_> = parts.iter().map(|(name, bytes)| (name.as_str(), &bytes[..])).collect();
    crate::support::zipped(&entries)
}

fn listing(term: &str) -> Scanner {
    crate::support::scanner().with_deny_list(DenyList::parse(term.as_bytes()).expect("a deny list"))
}

/// Whether the scanner finds a term anywhere in a copy.
fn has(copied: &Copied, term: &str) -> bool {
    let report = listing(term).scan("copy", copied.bytes.as_deref().expect("a copy"));
    report.findings.iter().any(|finding| finding.category == Category::DenyList)
}

/// Plans and copies one file, and requires that nothing in the copy blocks.
fn anonymize(scanner: &Scanner, name: &str, bytes: &[u8]) -> (Plan, Copied) {
    let plan = scanner.plan(vec![File::of(name, bytes)]);
    let copied = Copier::new(scanner).with_plan(&plan).expect("a sound plan").copy(name, bytes);
    let copy = copied.bytes.as_deref().unwrap_or_else(|| panic!("{:?}", copied.notes));
    let report = scanner.scan(&copied.name, copy);
    let shown = String::from_utf8_lossy(copy);
    assert!(report.is_clean(Severity::High), "{:#?}\n{shown}", report.blocking(Severity::High));
    (plan, copied)
}

fn text(copied: &Copied) -> &str {
    let bytes = copied.bytes.as_deref().unwrap_or_else(|| panic!("{:?}", copied.notes));
    std::str::from_utf8(bytes).expect("UTF-8")
}

fn stand_in<'p>(plan: &'p Plan, value: &str) -> &'p str {
    let row = plan.rows.iter().find(|row| row.value == value);
    &row.unwrap_or_else(|| panic!("{value} is not in {plan:#?}")).stand_in
}
