//! Extends the plan, makes the copies and scans them.

use std::collections::{BTreeMap, BTreeSet};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde::Serialize;

use super::{
    Error, Listed, Part, Removal, Request, SecondPass, Stage, framed, is_stand_in, removals,
    with_stand_ins,
};
use crate::anonymize::{
    DecisionCheck, Group, NameCheck, PlanError, Remains, RemainsSearch, Row, Survey,
};
use crate::report::Reason;
use crate::task::{RequestFile, Task};
use crate::{
    Channel, Copied, Copier, File, Kind, Location, Note, Passage, Plan, Scanner, Severity,
    Transcript,
};

/// Most files whose text is returned for comparison, and most bytes of that text for one file.
const PREVIEWS_MAX: usize = 20;
const PREVIEW_BYTES_MAX: usize = 64 << 10;
/// The title is anonymized like a file of this name, which no real file has.
const TITLE: &str = "";
/// The same for the text that the second pass has read in images.
const IMAGE_TEXT: &str = "\\";
/// Each part with its folder in a manifest.
const PARTS: [(Part, &str); 4] = [
    (Part::Prompt, "prompt/"),
    (Part::Reference, "reference/"),
    (Part::Rubric, "rubric/"),
    (Part::Deliverable, ""),
];

/// The copies, and everything that the contractor needs to check them.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Anonymized {
    /// How much of the text the name model read, if it was asked.
    pub coverage: Option<serde_json::Value>,
    /// Set in place of the copies: the ID of a row that cannot be carried out, and why.
    #[serde(skip_serializing_if = "Option::is_none")]
    invalid: Option<(String, String)>,
    copies: Vec<CleanCopy>,
    /// What an agent gets of the copies.
    task: Option<Task>,
    rows: Vec<Row>,
    /// For each row.
    groups: Vec<Option<Group>>,
    /// For each row, if the plan was extended for the view: the stand-in of a suggestion, should it be accepted.
    proposals: Vec<String>,
    /// Items for which the plan had no room.
    unlisted: usize,
    /// The listed names that occur in no form.
    not_found: Vec<String>,
    /// The same as a plan file for `attestry scrub`.
    csv: String,
    /// For each row.
    places: Vec<Vec<Location>>,
    /// PNG files in base64, by the value of an image's row.
    thumbnails: BTreeMap<String, String>,
    has_other_stand_ins: bool,
    /// `None` if it could not be anonymized.
    title: Option<String>,
    refused: Vec<Refused>,
    notes: Vec<Note>,
    removals: Removals,
    /// The exact text of the report on the copies.
    report: String,
    /// Blocking findings of values that the plan keeps, by ID, with their rows.
    kept: BTreeMap<String, usize>,
    /// Other findings that need no attention: stand-ins and kept values.
    settled: BTreeSet<String>,
    /// The values of the remaining findings, which the report masks, by ID.
    values: BTreeMap<String, String>,
}

#[derive(Default, Serialize)]
struct Removals {
    removed: Vec<Removal>,
    /// The hidden channels that content was removed from.
    cleaned: BTreeSet<Channel>,
}

impl Removals {
    fn of(copies: &[Copied], plan: &Plan) -> Self {
        let cleaned = copies.iter().flat_map(|copy| &copy.removed).map(|it| it.channel).collect();
        Self { removed: removals(copies, plan), cleaned }
    }
}

/// One file to submit.
#[derive(Serialize)]
struct CleanCopy {
    #[serde(skip)]
    bytes: Vec<u8>,
    size: usize,
    part: Part,
    /// The name of its original; empty for extracted text.
    original: String,
    /// Its path in the manifest.
    path: String,
    /// Of the original and of the copy.
    previews: Option<[Preview; 2]>,
    /// Its share of all removals, which an amendment that keeps the copy counts again.
    removals: Removals,
    /// `None` unless it is an anonymized file.
    remains: Option<Remains>,
    #[serde(skip)]
    inserted: BTreeSet<String>,
    #[serde(skip)]
    replaced: BTreeMap<usize, u64>,
}

/// A file or a repository that could not be anonymized.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Refused {
    part: Part,
    name: String,
    reason: String,
    /// Set if it cannot be read.
    cause: Option<Reason>,
    is_file: bool,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Preview {
    text: String,
    hidden: String,
    is_cut: bool,
}

impl Request<'_> {
    /// Anonymizes the files and the title. The scanner's name model only helps to make the plan.
    ///
    /// # Errors
    /// [`Error`].
    pub fn anonymize(&self, scanner: &Scanner) -> Result<Anonymized, Error> {
        let with_engines = || match &self.head.second_pass {
            Some(second_pass) => second_pass.attach(scanner.clone()),
            None => scanner.clone(),
        };
        let naming = with_engines().with_deny_list(self.deny_list()?);
        // Readings are of the copies' pixels, which a box or a crop has changed. So the plan is made from their text.
        let planning = Scanner { ocr: scanner.ocr.clone(), ..naming.clone() };
        let image_text = self.head.second_pass.as_ref().map(SecondPass::text);
        let files = || {
            let mut files = self.open_all();
            files.push(File::of(TITLE, self.head.title.as_bytes()));
            files.extend(image_text.iter().map(|text| File::of(IMAGE_TEXT, text.as_bytes())));
            files
        };
        let mut given = self.head.plan.clone();
        for passage in &self.head.passages {
            passage.suggest_in(&mut given);
        }
        let Survey {
            mut plan,
            thumbnails,
            has_other_stand_ins,
            mut places,
            unlisted,
            not_found,
            present,
            ..
        } = match self.head.only {
            Some(Stage::Copies) => Survey { plan: given, ..Survey::default() },
            _ => planning.survey(given, files)?,
        };
        let mut check = naming.name_check(&plan);
        let copies = match self.head.only {
            Some(Stage::Plan) => {
                Ok(Anonymized { title: Some(String::new()), ..Anonymized::default() })
            }
            _ => self.copy(&Scanner { recognizer: None, ..naming.clone() }, &plan),
        };
        let mut done = match copies {
            Err(Error::Plan(PlanError::Row { row, problem })) if self.head.for_view => {
                let invalid = Some(explained(&plan, row, &problem));
                Anonymized { invalid, title: Some(String::new()), ..Anonymized::default() }
            }
            done => done?,
        };
        if self.head.only != Some(Stage::Plan) && done.invalid.is_none() {
            let decisions = naming.decision_check(&mut plan)?;
            done.read_copies(scanner, &mut plan, &mut check, decisions);
        }
        check.add(done.title.as_deref().unwrap_or_default(), &Transcript::default());
        check.finish(&mut plan);
        self.scan(&mut done, &Scanner { recognizer: None, ..with_engines() }, &plan);
        let proposes = self.head.for_view && self.head.only != Some(Stage::Copies);
        Ok(Anonymized {
            proposals: if proposes { naming.proposals(&plan, &present)? } else { Vec::new() },
            places: plan
                .rows
                .iter()
                .map(|row| places.remove(&*row.id()).unwrap_or_default())
                .collect(),
            thumbnails: thumbnails
                .into_iter()
                .map(|(id, png)| (id, STANDARD.encode(png)))
                .collect(),
            has_other_stand_ins,
            unlisted,
            not_found,
            groups: plan.rows.iter().map(Row::group).collect(),
            csv: String::from_utf8(plan.to_csv()).unwrap_or_default(),
            rows: plan.rows,
            ..done
        })
    }

    fn copy(&self, scanner: &Scanner, plan: &Plan) -> Result<Anonymized, Error> {
        let copier = Copier::new(scanner).with_unread_images(self.head.for_view).with_plan(plan)?;
        let title = copier.copy(TITLE, self.head.title.as_bytes()).bytes;
        let title = title.and_then(|bytes| String::from_utf8(bytes).ok());
        let (mut done, mut all) = (Anonymized { title, ..Anonymized::default() }, Vec::new());
        // Each part is copied by itself, so the names of the parts' folders are never replaced.
        for (part, folder) in PARTS {
            let files = self.files.iter().filter(|(file, _)| file.part == part);
            let files: BTreeMap<&str, _> = files.map(|it| (it.0.name.as_str(), it)).collect();
            let read = |name: &str| match files.get(name) {
                Some((_, bytes)) if !(self.is_cancelled)() => Ok((bytes.to_vec(), false)),
                _ => Err(Error::Cancelled),
            };
            copier.copy_all(&Vec::from_iter(files.keys().copied()), read, |mut copied| {
                let original = files.get(copied.original.as_str()).copied();
                let Some(bytes) = done.note(part, &mut copied, original, &copier) else {
                    return Ok(());
                };
                let previewed =
                    original.filter(|_| !self.head.for_view && all.len() < PREVIEWS_MAX);
                let show = |bytes| Preview::of(scanner, &copied.original, bytes);
                done.copies.push(CleanCopy {
                    previews: previewed.map(|(_, before)| [*before, bytes.as_slice()].map(show)),
                    removals: Removals::of(std::slice::from_ref(&copied), plan),
                    original: copied.original.clone(),
                    path: format!("{folder}{}", copied.name),
                    size: bytes.len(),
                    remains: None,
                    inserted: std::mem::take(&mut copied.inserted),
                    replaced: copied.replaced.clone(),
                    part,
                    bytes,
                });
                all.push(copied);
                Ok(())
            })?;
        }
        if self.head.for_view {
            self.complete_task(&mut done, scanner);
        }
        Ok(Anonymized { removals: Removals::of(&all, plan), ..done })
    }

    /// Text is extracted from the copies, so it has their stand-ins.
    fn complete_task(&self, done: &mut Anonymized, scanner: &Scanner) {
        let is_prompt = |copy: &CleanCopy| {
            copy.part == Part::Prompt
                && self.files.iter().any(|(file, _)| file.is_prompt && file.name == copy.original)
        };
        let request = done.copies.iter().take_while(|copy| copy.part != Part::Deliverable);
        let mut files = Vec::from_iter(request.map(|copy| RequestFile {
            path: copy.path.clone(),
            size: copy.size as u64,
            is_prompt: is_prompt(copy),
            is_loose: false,
        }));
        let (task, extracted) =
            scanner.complete_task(&mut files, &|at| Some(done.copies[at].bytes.clone()));
        done.copies.iter_mut().zip(files).for_each(|(copy, file)| copy.path = file.path);
        done.copies.extend(extracted.into_iter().map(|(path, text)| CleanCopy {
            size: text.len(),
            bytes: text.into_bytes(),
            part: Part::Prompt,
            original: String::new(),
            path,
            previews: None,
            removals: Removals::default(),
            remains: None,
            inserted: BTreeSet::new(),
            replaced: BTreeMap::new(),
        }));
        done.task = Some(task);
    }

    /// `scanner` has no deny list, so that the service can reproduce the report.
    fn scan(&self, done: &mut Anonymized, scanner: &Scanner, plan: &Plan) {
        // A file that both manifests have under one path is scanned once.
        let files: BTreeSet<(&str, &[u8])> =
            done.copies.iter().map(|copy| (copy.path.as_str(), &copy.bytes[..])).collect();
        let files = files.into_iter().map(|(path, bytes)| self.open(path, bytes)).collect();
        let (report, known, mut values) = scanner.scan_unmasked(files, &with_stand_ins(plan));
        let blocking: BTreeSet<&str> = report.blocking(Severity::High).ids().collect();
        for found in known {
            if !blocking.contains(found.id.as_str()) {
                done.settled.insert(found.id);
            } else if found.row < plan.rows.len() {
                done.kept.insert(found.id, found.row);
            }
        }
        let stand_ins = report.findings.iter().filter(|finding| is_stand_in(finding));
        done.settled.extend(stand_ins.map(|finding| finding.id.clone()));
        let open = report.findings.iter().filter(|finding| !done.settled.contains(&finding.id));
        done.values = open.filter_map(|finding| values.remove_entry(&finding.id)).collect();
        done.report = String::from_utf8(report.to_canonical_json()).unwrap_or_default();
    }
}

/// The value of an invalid row and its problem, with values in the place of the row numbers of a plan file.
fn explained(plan: &Plan, row: usize, problem: &str) -> (String, String) {
    let value = |number: usize| Some(plan.rows.get(number.checked_sub(2)?)?.id().into_owned());
    let named = problem.split_once("row ").and_then(|(before, rest)| {
        let (number, after) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit())?);
        let before = before.trim_end_matches("the value of ");
        Some(format!("{before}“{}”{after}", value(number.parse().ok()?)?))
    });
    (value(row).unwrap_or_default(), named.unwrap_or_else(|| problem.to_owned()))
}

/// Drops a note's advice on options of the command line.
fn without_options(mut note: Note) -> Note {
    let advice = [", or use --", ". Use --"].into_iter().find_map(|it| note.message.find(it));
    if let Some(start) = advice {
        note.message.replace_range(start.., ".");
    }
    note
}

impl Anonymized {
    /// The response.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        framed(self, self.copies.iter().map(|copy| copy.bytes.as_slice()))
    }

    /// Reads the copies as their recipient will: for decisions that did not take effect, for listed names, and for the rows
    /// that each still has.
    fn read_copies(
        &mut self,
        scanner: &Scanner,
        plan: &mut Plan,
        names: &mut NameCheck,
        mut decisions: DecisionCheck,
    ) {
        let mut texts = Vec::new();
        // Extracted text repeats its source, and the names of the parts' folders are ours.
        for copy in self.copies.iter_mut().filter(|copy| !copy.original.is_empty()) {
            let name = PARTS.iter().find_map(|(_, folder)| copy.path.strip_prefix(folder));
            let text = scanner.text_of_copy(name.unwrap_or(&copy.path), &copy.bytes);
            names.add("", &text);
            if !self.refused.iter().any(|it| it.part == copy.part && it.name == copy.original) {
                decisions.add(plan, &copy.original, &text.body, &copy.replaced);
                texts.push((copy, text));
            }
        }
        decisions.finish(plan);
        let search = RemainsSearch::new(plan, names);
        for (copy, text) in texts {
            copy.remains = Some(search.in_copy(&copy.original, &text, &copy.inserted));
        }
    }

    /// Notes what became of a file, and returns what is submitted for it.
    fn note(
        &mut self,
        part: Part,
        copied: &mut Copied,
        original: Option<&(Listed, &[u8])>,
        copier: &Copier<'_>,
    ) -> Option<Vec<u8>> {
        let notes = std::mem::take(&mut copied.notes).into_iter();
        if copied.bytes.is_some() {
            self.notes.extend(notes.map(without_options));
            return copied.bytes.take();
        }
        // An Office file or a PDF whose first bytes are lost is of no known kind.
        let is_damaged = Kind::promised_by(&copied.original).is_some();
        let cause = copied
            .unreadable
            .map(|it| if it == Reason::UnknownKind && is_damaged { Reason::Broken } else { it });
        let (name, reason) = (copied.original.clone(), notes.map(|note| note.message).collect());
        self.refused.push(Refused { part, name, reason, cause, is_file: original.is_some() });
        let (file, bytes) = original.filter(|(file, _)| file.may_stay)?;
        // Its name can be anonymized although its content cannot.
        copied.name = copier.copy(&file.name, b"").name;
        Some(bytes.to_vec())
    }
}

impl Preview {
    fn of(scanner: &Scanner, name: &str, bytes: &[u8]) -> Self {
        let shown = scanner.show(name, bytes, PREVIEW_BYTES_MAX);
        let lines = shown.passages.into_iter().filter_map(|passage| match passage {
            Passage::Lines(text) | Passage::Paragraph(text) | Passage::Heading(_, text) => {
                Some(text)
            }
            Passage::Sheet(name) => Some(format!("[{name}]")),
            Passage::Table(table) => {
                let rows = table.rows.into_iter().map(|(_, cells)| cells.join(" | "));
                Some(rows.collect::<Vec<_>>().join("\n"))
            }
            Passage::Page(_) | Passage::Slide(_) => None,
        });
        let text = lines.collect::<Vec<_>>().join("\n");
        Self { text, hidden: shown.overlooked, is_cut: shown.is_cut }
    }
}
