//! `tasks.jsonl`, the pairs that evaluation harnesses read. Each line follows from the files of a member and
//! what its contractor stated, so it is made again and compared.

use std::io::{self, BufRead as _, BufReader, Read as _};
use std::path::Path;
use std::sync::Arc;

use attestry_proof::manifest::Manifest;
use attestry_proof::release::MemberOpenings;
use attestry_task::request::TEXT_BYTES_MAX;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::evaluation::{EvaluationSet, Stated, TaskRow, has_front_matter};
use super::facts::Attested;
use super::finding::{FileFault, ReleaseFault};
use super::lists::submission_of;
use super::pairs::effort;
use super::tally::Tally;
use super::words::Words;
use super::{TASKS, lines, place_of};
use crate::verifier::Verifier;

/// Bytes of a line up to the end of its submission's ID.
const HEAD_BYTES: u64 = 52;
/// Most bytes of a line besides its paths: a prompt and two forms of a rubric, all escaped, and the short columns.
const TEXTS_BYTES_MAX: usize = 3 * 6 * TEXT_BYTES_MAX + 4096;
/// What a line of version 0.1.0 lacks. Within a string, the quotes would be escaped.
const TASK_ID: &[u8] = br#","task_id":"#;
/// So many lines may stand before their turn, to show loaders the type of each column.
const EARLY_LINES_MAX: usize = 8;
/// Most bytes of such a line.
pub(super) const EARLY_LINE_BYTES_MAX: usize = 1 << 20;
/// Loaders read at least this much before they infer types, so no line of a shorter file may be early.
pub(super) const SAMPLE_BYTES: u64 = 32 << 10;
const README: &str = "README.md";

/// What was asked for, and the work that answered it. Paths are relative to the directory. Version 0.1.0
/// wrote only these keys.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Task {
    pub(super) submission: Uuid,
    pub(super) request: Vec<String>,
    pub(super) deliverable: Vec<String>,
    /// Code of the occupation, as its contractor stated it.
    pub(super) occupation: Option<String>,
    /// Effort, to hundredths.
    pub(super) hours: Option<f64>,
}

impl Task {
    /// The pair of a member, with the code of the occupation and the minutes that were stated last.
    #[must_use]
    pub fn new(member: &MemberOpenings, effort: Option<(&str, u32)>) -> Self {
        let submission = member.submission;
        Self {
            submission,
            request: paths(submission, &member.request),
            deliverable: paths(submission, &member.deliverable),
            occupation: effort.map(|(occupation, _)| occupation.to_owned()),
            hours: effort.map(|(_, minutes)| hours(minutes)),
        }
    }

    /// Its line, with the line feed.
    #[must_use]
    pub fn to_line(&self) -> Vec<u8> {
        // Strings, lists of them and finite numbers are always JSON.
        let mut line = serde_json::to_vec(self).unwrap_or_default();
        line.push(b'\n');
        line
    }
}

pub(super) fn hours(minutes: u32) -> f64 {
    (f64::from(minutes) / 0.6).round() / 100.0
}

fn paths(submission: Uuid, manifest: &Manifest) -> Vec<String> {
    manifest.files().iter().map(|file| place_of(submission, manifest.role(), &file.path)).collect()
}

/// Reads `tasks.jsonl` beside the other lists.
pub(super) struct TaskLines {
    file: BufReader<lines::PositionedFile>,
    /// The beginning of the next line.
    head: Vec<u8>,
    /// Lines that were read before their turn.
    early: Vec<Vec<u8>>,
    early_max: usize,
    set: Arc<EvaluationSet>,
}

impl TaskLines {
    pub(super) fn open(directory: &Path) -> io::Result<Self> {
        let file = lines::open(&directory.join(TASKS))?;
        let is_long = file.get_ref().size()? > SAMPLE_BYTES;
        Ok(Self {
            file,
            head: Vec::new(),
            early: Vec::new(),
            early_max: if is_long { EARLY_LINES_MAX } else { 0 },
            set: Arc::new(EvaluationSet::open(directory)),
        })
    }

    pub(super) fn is_over(&mut self) -> io::Result<bool> {
        self.next_submission()?;
        Ok(self.head.is_empty() && self.early.is_empty())
    }

    fn next_submission(&mut self) -> io::Result<Option<Uuid>> {
        if self.head.is_empty() {
            self.file.by_ref().take(HEAD_BYTES).read_until(b'\n', &mut self.head)?;
        }
        Ok(submission_of(&self.head))
    }

    /// The line that has to be this member's; `None` if it is left out and a status may be the reason.
    pub(super) fn line_of(
        &mut self,
        submission: Uuid,
        openings_bytes: usize,
    ) -> io::Result<Option<TaskLine>> {
        if let Some(at) = self.early.iter().position(|line| submission_of(line) == Some(submission))
        {
            return Ok(Some(TaskLine { line: self.early.remove(at), set: Arc::clone(&self.set) }));
        }
        while self.next_submission()? > Some(submission) && self.early.len() < self.early_max {
            let room = EARLY_LINE_BYTES_MAX.saturating_sub(self.head.len());
            if !self.head.ends_with(b"\n") {
                self.file.by_ref().take(room as u64).read_until(b'\n', &mut self.head)?;
            }
            if !self.head.ends_with(b"\n") || is_short(&self.head) {
                break;
            }
            self.early.push(std::mem::take(&mut self.head));
        }
        if submission_of(&self.head) != Some(submission) && self.set.has_status(submission) {
            return Ok(None);
        }
        let mut line = std::mem::take(&mut self.head);
        if !line.ends_with(b"\n") {
            // A line has each path at most three times, each shorter than the file's record.
            let limit = (3 * openings_bytes + TEXTS_BYTES_MAX) as u64;
            self.file.by_ref().take(limit).read_until(b'\n', &mut line)?;
        }
        Ok(Some(TaskLine { line, set: Arc::clone(&self.set) }))
    }
}

/// Whether a line is of version 0.1.0, which wrote fewer keys and never moved a line.
fn is_short(line: &[u8]) -> bool {
    !line.windows(TASK_ID.len()).any(|bytes| bytes == TASK_ID)
}

/// A line of `tasks.jsonl`.
pub(super) struct TaskLine {
    line: Vec<u8>,
    set: Arc<EvaluationSet>,
}

impl TaskLine {
    pub(super) const fn bytes(&self) -> usize {
        self.line.len()
    }

    /// Whether it is the one of a member. `statements` are its contractor's, unless they are left alone. Purposes
    /// that it permits and the log no longer does go to the tally.
    pub(super) fn fits(
        &self,
        member: &MemberOpenings,
        statements: Option<&[Attested<'_>]>,
        verifier: Option<&Verifier>,
        are_files_read: bool,
        (words, tally): (&Words, &Tally),
    ) -> bool {
        if is_short(&self.line) {
            return fits_short(&self.line, member, statements);
        }
        let stated = Stated::of(statements.unwrap_or_default(), verifier);
        let mut row = self.set.row(member, &stated);
        // The damaged file is the finding.
        if row.is_damaged() && are_files_read {
            return true;
        }
        if statements.is_none() {
            let Ok(found) = serde_json::from_slice::<TaskRow>(&self.line) else { return false };
            row = row.with_facts_of(found);
        }
        let fits = row.to_line() == self.line || row.differs_in_unicode_form(&self.line);
        let withdrawn = row.narrow(|purpose| words.allows(member.submission, purpose));
        if fits && !withdrawn.is_empty() && words.against(member.submission).is_none() {
            tally.purposes_narrowed(member.submission, &withdrawn);
        }
        fits
    }
}

/// Front matter tells `datasets` which files to load, so `README.md` has ours or none.
pub(super) fn check_front_matter(directory: &Path, tally: &Tally) {
    let Ok(start) = lines::read_up_to(&directory.join(README), TEXT_BYTES_MAX) else { return };
    let text = String::from_utf8_lossy(&start).replace("\r\n", "\n");
    let rest = text
        .trim_start_matches(|it: char| it.is_whitespace() || it.is_control() || it == '\u{feff}');
    let may_have_one = rest.starts_with("---") || (rest.len() < 3 && start.len() > TEXT_BYTES_MAX);
    if may_have_one && !has_front_matter(&text) {
        tally.fault(ReleaseFault::File { path: README.to_owned(), fault: FileFault::Tasks });
    }
}

/// [`TaskLine::fits`] for a line of version 0.1.0.
fn fits_short(line: &[u8], member: &MemberOpenings, statements: Option<&[Attested<'_>]>) -> bool {
    let task = match statements {
        Some(statements) => {
            let mut facts =
                statements.iter().rev().filter_map(|it| Stated::facts_knowing(it, None));
            let stated = facts.find_map(|(_, facts)| effort(&facts));
            let stated = stated.as_ref();
            Task::new(member, stated.map(|(work, took)| (work.code.as_str(), took.minutes)))
        }
        // Then nothing says what occupation and hours are, and the files count alone.
        None => match serde_json::from_slice::<Task>(line) {
            Ok(Task { occupation, hours, .. }) => {
                Task { occupation, hours, ..Task::new(member, None) }
            }
            Err(_) => return false,
        },
    };
    task.to_line() == line
}
