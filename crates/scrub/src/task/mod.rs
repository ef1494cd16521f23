//! Makes a task request whole before it is signed: sorts its files into prompt, references and rubric, and adds the text
//! of documents as plain files, which a verifier can read.

mod numbering;
mod text;

use std::collections::BTreeSet;

use attestry_task::paths::{extension, extracted_path, is_extracted, within_part};
use attestry_task::request::{Request, SEE_FILES, is_text};
use attestry_task::{attachments, guess, rubric};
use serde::Serialize;

use crate::Scanner;

pub use attestry_task::{paths::Part, rubric::Criterion};

/// Most files of one part that text is extracted from, and most bytes of each.
const SOURCES_MAX: usize = 20;
const SOURCE_BYTES_MAX: u64 = 32 << 20;

/// Most bytes of a file that is searched for a rubric.
const SEARCHED_BYTES_MAX: u64 = 1 << 20;

/// A file of a task request.
#[derive(Clone, Debug)]
pub struct RequestFile {
    /// Its path in the manifest.
    pub path: String,
    /// Its size in bytes.
    pub size: u64,
    /// Whether it is known to hold the instructions.
    pub is_prompt: bool,
    /// Whether it is in `reference/` only by default, and so may be a rubric.
    pub is_loose: bool,
}

/// A task as an agent and a grader will get it. Files are named by their paths in the manifest.
#[derive(Clone, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct Task {
    /// The instructions; `None` if no file gave any text.
    pub prompt: Option<String>,
    /// The contractor's files that the instructions come from.
    pub prompt_files: Vec<String>,
    /// The files that an agent gets.
    pub reference_files: Vec<String>,
    /// The rubric's text, which only a grader gets.
    pub rubric: Option<String>,
    /// Its criteria; empty for free text.
    pub criteria: Vec<Criterion>,
    /// The rubric's lines that are not scored. If there are no criteria, these lines keep the whole rubric from being scored.
    pub unread_lines: Vec<String>,
    /// The files that were taken as the prompt or the rubric without being named so.
    pub guessed: Vec<(String, Part)>,
    /// Files of the prompt or the rubric whose text is missing from it.
    pub unread: Vec<String>,
    /// Files that an agent gets, and that seem to contain a rubric.
    pub with_rubric: Vec<String>,
}

/// A path in the manifest, and the file's content.
pub type Extracted = (String, String);
type Content<'a> = &'a dyn Fn(usize) -> Option<Vec<u8>>;

impl Scanner {
    /// Moves `files` into their parts, and returns the task and the files to add. `content` gives a file by its position.
    pub fn complete_task(
        &self,
        files: &mut [RequestFile],
        content: Content<'_>,
    ) -> (Task, Vec<Extracted>) {
        let scanner = Self { ocr: None, recognizer: None, ..self.clone() };
        let taken = files.iter().map(|file| file.path.to_lowercase()).collect();
        let mut builder = Builder {
            scanner,
            files,
            content,
            taken,
            task: Task::default(),
            extracted: Vec::new(),
        };
        builder.sort_files();
        builder.extract_prompt();
        builder.extract_rubric();
        builder.find_exposed_rubrics();
        builder.finish()
    }
}

struct Builder<'a> {
    scanner: Scanner,
    files: &'a mut [RequestFile],
    content: Content<'a>,
    /// The paths in use, in lower case.
    taken: BTreeSet<String>,
    task: Task,
    extracted: Vec<Extracted>,
}

impl Builder<'_> {
    fn positions(&self, is_wanted: impl Fn(&RequestFile) -> bool) -> Vec<usize> {
        (0..self.files.len())
            .filter(|at| is_wanted(&self.files[*at]) && !is_extracted(&self.files[*at].path))
            .collect()
    }

    fn bytes(&self, at: usize) -> Option<Vec<u8>> {
        let RequestFile { path, size, .. } = &self.files[at];
        (guess::may_have_text(path) && *size <= SOURCE_BYTES_MAX).then(|| (self.content)(at))?
    }

    fn text(&self, at: usize) -> Option<String> {
        text::extract(&self.scanner, &self.files[at].path, &self.bytes(at)?)
    }

    /// Those of the first small files that match.
    fn searched(&self, files: &[usize], is_match: impl Fn(usize) -> bool) -> Vec<usize> {
        let is_small = |at: &usize| {
            self.files[*at].size <= SEARCHED_BYTES_MAX
                && guess::may_have_text(&self.files[*at].path)
        };
        files
            .iter()
            .copied()
            .filter(is_small)
            .take(SOURCES_MAX)
            .filter(|at| is_match(*at))
            .collect()
    }

    fn find_exposed_rubrics(&mut self) {
        let given = self.positions(|file| Part::of(&file.path) != Some(Part::Rubric));
        let found = self.searched(&given, |at| {
            let mail = self.bytes(at).filter(|_| extension(&self.files[at].path) == "eml");
            mail.is_some_and(|it| {
                attachments::in_mail(&it).iter().any(|name| guess::is_named_as_rubric(name))
            }) || self.text(at).is_some_and(|it| guess::contains_rubric(&it))
        });
        self.task.with_rubric = found.iter().map(|at| self.files[*at].path.clone()).collect();
    }

    fn move_to(&mut self, at: usize, part: Part) {
        let mut name = within_part(&self.files[at].path).to_owned();
        while !self.taken.insert(format!("{}/{}", part.folder(), name.to_lowercase())) {
            name.insert_str(0, "request/");
        }
        self.files[at].path = format!("{}/{name}", part.folder());
    }

    fn sort_files(&mut self) {
        let has_prompt = self.files.iter().any(|file| file.is_prompt);
        let loose = self.positions(|file| {
            file.is_loose
                || !file.is_prompt && matches!(Part::of(&file.path), None | Some(Part::Prompt))
        });
        let listing =
            self.searched(&loose, |at| self.text(at).is_some_and(|it| guess::is_rubric(&it)));
        let (mut rubrics, mut others): (Vec<usize>, Vec<usize>) = loose.iter().partition(|at| {
            listing.contains(at) || guess::is_named_as_rubric(&self.files[**at].path)
        });
        if !has_prompt {
            // A request may itself be about grading.
            let prompt =
                [&others, &rubrics].into_iter().find(|it| !it.is_empty()).and_then(|among| {
                    let named = Vec::from_iter(
                        among.iter().map(|at| (*at, within_part(&self.files[*at].path))),
                    );
                    guess::prompt_among(&named, |at| self.text(at))
                });
            if let Some(at) = prompt.or_else(|| loose.first().copied().filter(|_| loose.len() == 1))
            {
                self.files[at].is_prompt = true;
                self.task
                    .guessed
                    .extend((loose.len() > 1).then(|| (self.files[at].path.clone(), Part::Prompt)));
                rubrics.retain(|it| *it != at);
                others.retain(|it| *it != at);
            }
        }
        for at in rubrics {
            self.move_to(at, Part::Rubric);
            self.task.guessed.push((self.files[at].path.clone(), Part::Rubric));
        }
        // A file outside the three folders is a reference file already.
        others.retain(|at| Part::of(&self.files[*at].path) == Some(Part::Prompt));
        others.into_iter().for_each(|at| self.move_to(at, Part::Reference));
    }

    fn add(&mut self, part: Part, source: usize, format: &str, text: &str) {
        let path = extracted_path(part, &self.files[source].path, format);
        if self.taken.insert(path.to_lowercase()) {
            self.extracted.push((path, format!("{text}\n")));
        }
    }

    /// Adds what a verifier does not read in a file of `part`, and returns all of its text.
    fn extract(&mut self, part: Part, at: usize) -> Option<String> {
        let (text, path) = (self.text(at)?, &self.files[at].path);
        let is_read = is_text(path) || part == Part::Rubric && extension(path) == "csv";
        let rest = match Part::of(path) {
            Some(_) if is_read => text::subject(path, &self.bytes(at)?),
            None if self.request().prompt == text => None,
            _ => Some(text.clone()),
        };
        if let Some(rest) = rest {
            self.add(part, at, "txt", &rest);
        }
        Some(text)
    }

    fn extract_all(&mut self, part: Part, sources: &[usize]) -> Vec<String> {
        let mut texts = Vec::new();
        for (number, at) in sources.iter().enumerate() {
            match (number < SOURCES_MAX).then(|| self.extract(part, *at)).flatten() {
                Some(text) => texts.push(text),
                None => self.task.unread.push(self.files[*at].path.clone()),
            }
        }
        texts
    }

    fn extract_prompt(&mut self) {
        let sources = self.positions(|file| file.is_prompt);
        self.task.prompt_files = sources.iter().map(|at| self.files[*at].path.clone()).collect();
        // Without a file in `prompt/`, a verifier would take some reference file as the prompt.
        if self.extract_all(Part::Prompt, &sources).is_empty()
            && let Some(first) = sources.first()
            && self.request().has_prompt()
        {
            self.add(Part::Prompt, *first, "txt", SEE_FILES);
        }
    }

    fn extract_rubric(&mut self) {
        let all = self.positions(|file| Part::of(&file.path) == Some(Part::Rubric));
        let (json, sources): (Vec<usize>, Vec<usize>) =
            all.iter().partition(|at| extension(&self.files[**at].path) == "json");
        let texts = self.extract_all(Part::Rubric, &sources);
        let paths = sources
            .iter()
            .map(|at| &self.files[*at].path)
            .filter(|it| !self.task.unread.contains(it));
        let text = rubric::joined(&Vec::from_iter(paths.map(String::as_str).zip(texts)));
        let given = json.first().and_then(|_| self.request().rubric_json);
        let read = rubric::of_task(given.as_deref(), text.as_deref());
        if json.is_empty()
            && read.criteria.iter().any(|it| read.has_points || it.score.as_f64() < Some(0.0))
        {
            self.add(Part::Rubric, sources[0], "json", &rubric::to_json(&read.criteria));
        }
        self.task.unread_lines = read.unread;
        if read.has_points || read.criteria.len() > 1 {
            self.task.criteria = read.criteria;
        }
    }

    /// What a verifier reads in the files so far.
    fn request(&self) -> Request<'_> {
        let given = self.files.iter().map(|file| (file.path.as_str(), file.size));
        let added = self.extracted.iter().map(|(path, text)| (path.as_str(), text.len() as u64));
        let mut sorted = Vec::from_iter(given.chain(added).zip(0_usize..));
        sorted.sort_unstable();
        let (listed, positions): (Vec<_>, Vec<_>) = sorted.into_iter().unzip();
        Request::read(&listed, &mut |at| match positions[at].checked_sub(self.files.len()) {
            Some(added) => Some(self.extracted[added].1.clone().into_bytes()),
            None => (self.content)(positions[at]),
        })
    }

    fn finish(self) -> (Task, Vec<Extracted>) {
        let request = self.request();
        let reference_files =
            request.reference_files.iter().map(|path| (*path).to_owned()).collect();
        let (prompt, rubric) = (
            request.has_prompt().then_some(request.prompt),
            request.rubric.or(request.rubric_json),
        );
        (Task { prompt, reference_files, rubric, ..self.task }, self.extracted)
    }
}
