//! The documents that describe a release. Nobody signs them, and each version words them differently, so they are only
//! checked for what must not change.

use std::io::{BufRead as _, Read as _};
use std::path::Path;

use attestry_proof::hash::Hash;
use attestry_proof::payload::withdrawal::Purpose;

use super::lines;
use super::report::ReleaseFinding;
use super::tally::Tally;

const DESCRIPTIONS: [&str; 3] = ["README.md", "croissant.json", "provenance.json"];
const SUMS: &str = "SHA256SUMS";
/// More than a card takes that lists a million unavailable members.
const DOCUMENT_BYTES_MAX: usize = 128 << 20;
const SUMS_LINE_BYTES_MAX: u64 = 64 << 10;

/// The phrases in which the documents of any version state a purpose. `release.js` has the same.
fn phrases(purpose: Purpose) -> [String; 6] {
    let provenance = match purpose {
        Purpose::Training => "Training of models",
        Purpose::Evaluation => "Evaluation of models",
        Purpose::Redistribution => "Redistribution to others",
    };
    [
        format!(", for {purpose}. Created "),
        format!("This release is for {purpose} only"),
        format!(" cleared for {purpose} at log size "),
        format!(" for {purpose}.\","),
        format!("\"rai:dataUseCases\": [\n    \"{purpose}\""),
        format!("\"description\": \"{provenance}\""),
    ]
}

/// Finds a document that states another purpose than the release. If `is_strict`, any change since the download is a finding.
pub(super) fn check(directory: &Path, purpose: Purpose, is_strict: bool, tally: &Tally) {
    let listed = if is_strict { listed_hashes(directory) } else { Default::default() };
    for (name, listed) in DESCRIPTIONS.into_iter().zip(listed) {
        let Ok(bytes) = lines::read_up_to(&directory.join(name), DOCUMENT_BYTES_MAX) else {
            continue;
        };
        let text = String::from_utf8_lossy(&bytes);
        // The title is the release's own name, which an administrator may have worded in any way.
        let is_stated =
            |phrase: &String| text.match_indices(phrase).any(|(at, _)| !is_in_title(&text[..at]));
        let mut others = Purpose::ALL.iter().filter(|it| **it != purpose);
        let fault = match others.find(|it| phrases(**it).iter().any(is_stated)) {
            Some(other) => {
                format!("it says that the release is for {other}, but the release is for {purpose}")
            }
            None if listed.is_some_and(|it| it != Hash::of(&bytes)) => {
                format!("changed: {SUMS} has another hash")
            }
            None => continue,
        };
        let (path, reason) = (Some(name.to_owned()), format!("{name}: {fault}"));
        tally.add(ReleaseFinding { code: "file-changed", submission: None, path, reason });
    }
}

/// Whether the last line of a text is the one with the release's name.
fn is_in_title(before: &str) -> bool {
    let line = before.rsplit('\n').next().unwrap_or_default();
    ["# ", "  \"name\": ", "    \"title\": "].iter().any(|start| line.starts_with(start))
}

/// The hash that `SHA256SUMS` has for each of [`DESCRIPTIONS`].
fn listed_hashes(directory: &Path) -> [Option<Hash>; 3] {
    let (mut hashes, mut line) = ([None; 3], Vec::new());
    let Ok(mut sums) = lines::open(&directory.join(SUMS)) else { return hashes };
    while sums
        .by_ref()
        .take(SUMS_LINE_BYTES_MAX)
        .read_until(b'\n', &mut line)
        .is_ok_and(|read| read > 0)
    {
        if let Some((hash, name)) =
            str::from_utf8(&line).ok().and_then(|it| it.trim_end().split_once("  "))
            && let Some(at) = DESCRIPTIONS.iter().position(|it| *it == name)
        {
            hashes[at] = Hash::from_hex(hash);
        }
        line.clear();
    }
    hashes
}
