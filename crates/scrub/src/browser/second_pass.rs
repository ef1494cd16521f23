//! The second pass. The service reads the copies with its OCR engine and name model, and records their answers. The device
//! replays those while it anonymizes the originals again, so the service needs neither the originals nor the plan.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};

use aho_corasick::{AhoCorasick, MatchKind};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use super::Request;
use crate::Scanner;
use crate::ocr::{Gray, Line, LineWithWords, Ocr, OcrError};
use crate::picture::pixels;
use crate::recognize::{Label, Name, Recognizer, RecognizerError};

/// Most words that are recorded. Images beyond them count as not read.
const WORDS_MAX: usize = 200_000;
/// In place of the confidence of a line that was read for faint text. It serves only to find planned values.
const FAINT: u8 = u8::MAX;
const LABELS: [Label; 3] = [Label::Person, Label::Organization, Label::Place];

/// A line's text, place, confidence and the places of its words.
type Reading = (String, [u32; 4], u8, Vec<[u32; 4]>);

/// What the service's engines found in some copies.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct SecondPass {
    /// The OCR engine's name and version.
    ocr: Option<String>,
    /// By the digest of an image's pixels.
    readings: BTreeMap<String, Vec<Reading>>,
    /// Each name with the ID of the model's rule.
    names: BTreeMap<String, String>,
}

fn digest(image: &Gray) -> String {
    hex::encode(
        Sha256::new_with_prefix(image.width.to_le_bytes()).chain_update(&image.pixels).finalize(),
    )
}

impl Request<'_> {
    /// Reads the files and the title with the scanner's engines.
    #[must_use]
    pub fn second_pass(&self, scanner: &Scanner) -> SecondPass {
        let recorder = scanner.ocr.clone().map(|engine| {
            // Only the first round finds names, and only the later ones have images with bars.
            let (readings, words, has_bars) =
                (Mutex::default(), AtomicUsize::new(0), !self.head.finds_names);
            Arc::new(Recorder { engine, readings, words, has_bars })
        });
        let model = scanner
            .recognizer
            .clone()
            .map(|model| Arc::new(NameRecorder { model, names: Mutex::default() }));
        let scanner = Scanner {
            ocr: recorder.clone().map(|it| it as Arc<dyn Ocr>),
            recognizer: model.clone().map(|it| it as Arc<dyn Recognizer>),
            ..scanner.clone()
        };
        let mut files = self.open_all();
        files.push(self.open("", self.head.title.as_bytes()));
        let report = scanner.scan_files(files);
        let names = model
            .map(|it| std::mem::take(&mut *it.names.lock().unwrap_or_else(PoisonError::into_inner)))
            .unwrap_or_default();
        let take = |it: Arc<Recorder>| {
            std::mem::take(&mut *it.readings.lock().unwrap_or_else(PoisonError::into_inner))
        };
        SecondPass { ocr: report.ocr, readings: recorder.map(take).unwrap_or_default(), names }
    }
}

impl SecondPass {
    /// The lines of all images. An image that was read again adds only those that changed.
    pub(super) fn text(&self) -> String {
        let mut seen = BTreeSet::new();
        let lines = self
            .readings
            .values()
            .flatten()
            .filter(|it| it.2 != FAINT)
            .map(|(text, ..)| text.as_str());
        Vec::from_iter(lines.filter(|line| seen.insert(*line))).join("\n")
    }

    /// The scanner with engines that repeat the recorded answers.
    pub(super) fn attach(&self, mut scanner: Scanner) -> Scanner {
        if let Some(name) = self.ocr.clone() {
            let (readings, has_missed) = (self.readings.clone(), AtomicBool::new(false));
            scanner = scanner.with_ocr(Arc::new(Replay { name, readings, has_missed }));
        }
        let label = |rule: &String| LABELS.into_iter().find(|it| it.wording().0 == rule);
        let labels = self.names.values().map(label).collect();
        match AhoCorasick::builder().match_kind(MatchKind::LeftmostLongest).build(self.names.keys())
        {
            Ok(names) if !self.names.is_empty() => {
                scanner.with_recognizer(Arc::new(KnownNames { names, labels }))
            }
            _ => scanner,
        }
    }
}

#[derive(Debug)]
struct Recorder {
    engine: Arc<dyn Ocr>,
    readings: Mutex<BTreeMap<String, Vec<Reading>>>,
    words: AtomicUsize,
    /// Whether the device will ask for faint text too.
    has_bars: bool,
}

impl Recorder {
    fn record(&self, image: &Gray, is_faint: bool) -> Result<Vec<LineWithWords>, OcrError> {
        if self.words.load(Relaxed) > WORDS_MAX {
            return Err(OcrError::TooSlow);
        }
        let lines = self.engine.lines_with_words(image)?;
        self.words.fetch_add(lines.iter().map(|it| 1 + it.words.len()).sum(), Relaxed);
        let reading = |LineWithWords { line, words }| {
            (line.text, line.place, if is_faint { FAINT } else { line.confidence }, words)
        };
        let (key, readings) = (digest(image), lines.iter().cloned().map(reading).collect());
        self.readings.lock().unwrap_or_else(PoisonError::into_inner).entry(key).or_insert(readings);
        Ok(lines)
    }
}

impl Ocr for Recorder {
    fn name_and_version(&self) -> String {
        self.engine.name_and_version()
    }

    fn lines(&self, image: &Gray) -> Result<Vec<Line>, OcrError> {
        let lines = self.record(image, false)?;
        if self.has_bars {
            // The image counts as read without this.
            let _ = self.record(&pixels::darkened(image), true);
        }
        Ok(lines.into_iter().map(|it| it.line).collect())
    }
}

#[derive(Debug)]
struct Replay {
    name: String,
    readings: BTreeMap<String, Vec<Reading>>,
    has_missed: AtomicBool,
}

impl Ocr for Replay {
    /// A report may name the service's engine only if the service's own scan will give the same report.
    fn name_and_version(&self) -> String {
        if self.has_missed.load(Relaxed) {
            format!("{}, for some images", self.name)
        } else {
            self.name.clone()
        }
    }

    fn lines(&self, image: &Gray) -> Result<Vec<Line>, OcrError> {
        Ok(self.lines_with_words(image)?.into_iter().map(|it| it.line).collect())
    }

    fn lines_with_words(&self, image: &Gray) -> Result<Vec<LineWithWords>, OcrError> {
        let readings = self.readings.get(&digest(image));
        self.has_missed.fetch_or(readings.is_none(), Relaxed);
        let line = |(text, place, confidence, words)| LineWithWords {
            line: Line { text, place, confidence },
            words,
        };
        Ok(readings.ok_or(OcrError::Unavailable)?.iter().cloned().map(line).collect())
    }
}

/// A report omits the model's names that a rule found too, but the plan needs them as confirmation.
#[derive(Debug)]
struct NameRecorder {
    model: Arc<dyn Recognizer>,
    names: Mutex<BTreeMap<String, String>>,
}

impl Recognizer for NameRecorder {
    fn names(&self, text: &str) -> Result<Vec<Name>, RecognizerError> {
        let found = self.model.names(text)?;
        let as_whole_words = |Name { range, label }: &Name| {
            let start = text.get(..range.start)?.trim_end_matches(char::is_alphanumeric).len();
            let end =
                text.len() - text.get(range.end..)?.trim_start_matches(char::is_alphanumeric).len();
            let name = text.get(start..end).filter(|name| name.len() > 1)?;
            Some((name.to_owned(), label.wording().0.to_owned()))
        };
        self.names
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .extend(found.iter().filter_map(as_whole_words));
        Ok(found)
    }

    fn skipped(&self, language: &'static str) {
        self.model.skipped(language);
    }
}

#[derive(Debug)]
struct KnownNames {
    names: AhoCorasick,
    labels: Vec<Option<Label>>,
}

impl Recognizer for KnownNames {
    fn names(&self, text: &str) -> Result<Vec<Name>, RecognizerError> {
        let name = |found: aho_corasick::Match| {
            let is_inside_word = text.get(..found.start())?.ends_with(char::is_alphanumeric)
                || text.get(found.end()..)?.starts_with(char::is_alphanumeric);
            let label = self.labels[found.pattern().as_usize()].filter(|_| !is_inside_word)?;
            Some(Name { range: found.range(), label })
        };
        Ok(self.names.find_iter(text).filter_map(name).collect())
    }
}
