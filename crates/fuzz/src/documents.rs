//! The document readers, and the cleaning of copies, which parses the same formats.

use std::{fs, io::Write as _, sync::LazyLock};

use attestry_scrub::{DenyList, File, Limits, RuleSet, Scanner, fix};
use flate2::{Compression, write::ZlibEncoder};

use crate::parts;

/// Small, so that a slow or large run is a fault and not a large document.
const LIMITS: Limits = Limits {
    depth_max: 4,
    entries_max: 1_000,
    whole_bytes_max: 4 << 20,
    entry_bytes_max: 4 << 20,
    stream_bytes_max: 4 << 20,
    total_bytes_max: 16 << 20,
    ratio_max: 400,
    ratio_from_bytes: 1 << 20,
    findings_max: 1_000,
};

/// Without the detectors, in which most time would go. The deny-list makes readers work out the places of matches.
static SCANNER: LazyLock<Scanner> = LazyLock::new(|| {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../policies/scrub");
    let files: Vec<(String, Vec<u8>)> = (fs::read_dir(folder).expect("the rules").flatten())
        .map(|entry| (entry.file_name().to_string_lossy().into_owned(), entry.path()))
        .filter(|(name, _)| name.starts_with("notices"))
        .map(|(name, path)| (name, fs::read(path).expect("a file of rules")))
        .collect();
    let files = Vec::from_iter(files.iter().map(|(name, it)| (name.as_str(), it.as_slice())));
    let terms = DenyList::of_phrases(["Northwind", "Anna Berg", "example"]).expect("three terms");
    let rules = RuleSet::load(&files).expect("valid rules");
    Scanner::new(rules).with_limits(LIMITS).with_deny_list(terms)
});

pub(crate) fn read(input: &[u8]) {
    let archive = parts::split(input).map(|mut parts| {
        for (_, content) in parts.iter_mut().filter(|(name, _)| is_loose_git_object(name)) {
            let mut encoder = ZlibEncoder::new(Vec::new(), Compression::none());
            encoder.write_all(content).expect("writing to memory");
            *content = encoder.finish().expect("writing to memory");
        }
        parts::zipped(&parts)
    });
    let file = archive.as_deref().unwrap_or(input);
    let (scan, _text) = SCANNER.scan_and_transcribe(File::of("input", file), 1 << 20);
    let report = attestry_scrub::Report::of(&SCANNER, vec![scan]);
    assert!(report.counts.read + report.counts.not_read > 0, "a file was skipped in silence");
    let _copy = fix("input", file, LIMITS);
}

fn is_loose_git_object(name: &str) -> bool {
    name.split_once("objects/").is_some_and(|(_, rest)| rest.as_bytes().get(2) == Some(&b'/'))
}
