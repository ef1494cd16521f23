//! `attestry bench similar`: recall and false positives of search by example.

use std::{
    collections::{BTreeSet, HashMap},
    fs,
    path::PathBuf,
    process::ExitCode,
};

use attestry_client::failure::Failure;
use attestry_scrub::Scanner;
use attestry_sdk::scan::setup::load_rules;
use attestry_service::intake::{
    example::{Example, HOLDERS_SAMPLED},
    sketch::Sketch,
};
use attestry_terminal::Output;
use serde::Serialize;
use walkdir::WalkDir;

use super::content::Prng;

/// Text limit per document.
const TEXT_BYTES_MAX: usize = 16 << 20;
/// The share of words that is edited.
const EDITED: f64 = 0.1;

/// Options.
#[derive(clap::Args)]
pub struct Arguments {
    /// A folder of unrelated documents, in any format that the scanner reads.
    folder: PathBuf,
    /// Number of differently edited copies of each document.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..))]
    copies: u8,
}

#[derive(Debug, Serialize)]
struct Report {
    documents: usize,
    /// Documents with too little text for a sketch; excluded from `documents`.
    too_short: usize,
    /// The share of copies that their original finds.
    recall: f64,
    /// The share of originals that find the copy of another document.
    with_unrelated_match: f64,
    /// The share of all pairs of an original and another's copy that match.
    unrelated_pairs: f64,
    /// The share of copies that are flagged as duplicates of their original, and of originals flagged for another's copy.
    duplicate_recall: f64,
    with_unrelated_duplicate: f64,
}

/// Measures and prints.
///
/// # Errors
/// A folder that cannot be read, or that has fewer than two documents.
pub fn run(arguments: &Arguments, output: &Output) -> Result<ExitCode, Failure> {
    let scanner = Scanner::new(load_rules(None)?);
    let (mut originals, mut copies, mut too_short, mut prng) = (Vec::new(), Vec::new(), 0, Prng(1));
    let each = usize::from(arguments.copies);
    for entry in WalkDir::new(&arguments.folder).sort_by_file_name() {
        let entry = entry.map_err(Failure::usage)?;
        if !entry.file_type().is_file() {
            continue;
        }
        let bytes = fs::read(entry.path()).map_err(Failure::usage)?;
        let name = entry.file_name().to_string_lossy();
        let text = scanner.transcribe(&name, &bytes, TEXT_BYTES_MAX).body;
        let original = Sketch::of(&text);
        if original.marks().is_empty() {
            too_short += 1;
        } else {
            originals.push(original);
            copies.extend((0..each).map(|_| Sketch::of(&derived(&text, &mut prng)).stored()));
        }
    }
    let documents = originals.len();
    if documents < 2 {
        return Err(Failure::usage("the folder needs at least two documents with text"));
    }
    let mut index: HashMap<u64, Vec<usize>> = HashMap::new();
    for (at, copy) in copies.iter().enumerate() {
        copy.indexed().for_each(|hash| index.entry(hash).or_default().push(at));
    }
    let (mut search, mut flag) = (Tally::default(), Tally::default());
    for (at, original) in originals.iter().enumerate() {
        let own = at * each..(at + 1) * each;
        let (example, files) = candidates(original, &index, &copies);
        search.add(&own, files.iter().filter(|at| example.finds(&copies[**at])));
        let (example, files) = candidates(&original.stored(), &index, &copies);
        flag.add(&own, files.iter().filter(|at| example.is_duplicate(&copies[**at])));
    }
    let share = |part: usize, all: usize| part as f64 / all as f64;
    let report = Report {
        documents,
        too_short,
        recall: share(search.found, copies.len()),
        with_unrelated_match: share(search.misled, documents),
        unrelated_pairs: share(search.unrelated, copies.len() * (documents - 1)),
        duplicate_recall: share(flag.found, copies.len()),
        with_unrelated_duplicate: share(flag.misled, documents),
    };
    output.heading(format_args!("{documents} documents; {too_short} more are too short"));
    output.row("recall", report.recall, 4);
    output.row("examples with an unrelated match", report.with_unrelated_match, 4);
    output.row("unrelated pairs that match", report.unrelated_pairs, 6);
    output.row("duplicate flag: recall", report.duplicate_recall, 4);
    output.row("duplicate flag: originals flagged wrongly", report.with_unrelated_duplicate, 4);
    output.json(&report);
    Ok(ExitCode::SUCCESS)
}

#[derive(Default)]
struct Tally {
    /// Copies that their original matches.
    found: usize,
    /// Originals that match another's copy, and all such matches.
    misled: usize,
    unrelated: usize,
}

impl Tally {
    fn add<'a>(&mut self, own: &std::ops::Range<usize>, matches: impl Iterator<Item = &'a usize>) {
        let (own, others): (Vec<usize>, Vec<usize>) = matches.partition(|at| own.contains(*at));
        self.found += own.len();
        self.misled += usize::from(!others.is_empty());
        self.unrelated += others.len();
    }
}

/// The example without its boilerplate, and the copies that the service's index would offer for it.
fn candidates(
    original: &Sketch,
    index: &HashMap<u64, Vec<usize>>,
    copies: &[Sketch],
) -> (Example, BTreeSet<usize>) {
    let holders = |hash: u64| index.get(&hash).into_iter().flatten().copied();
    let mut files: BTreeSet<usize> =
        original.hashes().flat_map(|hash| holders(hash).take(HOLDERS_SAMPLED as usize)).collect();
    let mut example = Example::new(original.clone());
    example.discount_common(files.iter().map(|at| (*at, &copies[*at])));
    files.extend(example.distinctive().flat_map(holders));
    (example, files)
}

/// Simulates anonymization by replacing addresses, numbers and capitalized words within sentences;
/// then deletes, replaces or inserts a tenth of the words.
fn derived(text: &str, prng: &mut Prng) -> String {
    let (mut words, mut begins_sentence) = (Vec::new(), true);
    for word in text.split_whitespace() {
        let is_name = !begins_sentence && word.starts_with(char::is_uppercase);
        let is_private = is_name || word.contains(|it: char| it == '@' || it.is_ascii_digit());
        begins_sentence = word.ends_with(['.', '!', '?', ':']);
        let word = if is_private { "[redacted]" } else { word };
        match (prng.unit() / EDITED * 3.0) as u32 {
            0 => {}
            1 => words.push("replaced"),
            2 => words.extend(["inserted", word]),
            _ => words.push(word),
        }
    }
    words.join(" ")
}
