//! Selects the files of a submission, and completes its task request with the text of the prompt and the rubric.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

use attestry_client::{failure::Failure, write};
use attestry_proof::manifest::{Manifest, Role};
use attestry_scrub::{
    Scanner,
    task::{Part, RequestFile, Task},
};

use super::{
    Submission,
    draft::{RECORD, openings_path},
    files::{LocalFile, listable},
};
use crate::{Progress, Warning, selection::LeftOut};

/// Lists the files of both sides. A request that comes alone with an answers file keeps its own names; otherwise each part
/// gets a folder.
pub(super) fn select_files(
    submission: &Submission,
    is_interview: bool,
    left_out: &mut LeftOut,
) -> Result<[Vec<LocalFile>; 2], Failure> {
    let Submission { prompt, request, reference, rubric, deliverable, .. } = submission;
    if request.is_empty() && prompt.is_empty() || deliverable.is_empty() {
        return Err(Failure::usage("a submission needs a task request and a deliverable"));
    }
    let has_parts = is_interview || !reference.is_empty() || !rubric.is_empty();
    let request_part =
        if prompt.is_empty() { has_parts.then_some(Part::Prompt) } else { Some(Part::Reference) };
    let request = &Vec::from_iter(request.iter().filter(|it| !prompt.contains(it)).cloned());
    let parts = [
        (Some(Part::Prompt), prompt),
        (Some(Part::Rubric), rubric),
        (Some(Part::Reference), reference),
        (request_part, request),
    ];
    let mut walk =
        |paths: &[PathBuf]| submission.selection.walk(paths, Some(&submission.out), left_out);
    let named = BTreeSet::from_iter(
        parts
            .iter()
            .flat_map(|it| it.1)
            .chain(deliverable)
            .filter_map(|path| fs::canonicalize(path).ok()),
    );
    let mut all = Vec::new();
    for (part, paths) in parts.into_iter().filter(|(_, paths)| !paths.is_empty()) {
        let mut entries = walk(paths)?;
        if let Some(part) = part {
            if entries.is_empty() {
                return Err(Failure::usage(format!("the {} has no files", part.folder())));
            }
            for entry in &mut entries {
                entry.relative = Path::new(part.folder()).join(&entry.relative);
            }
        }
        entries.retain(|entry| !is_named_elsewhere(&entry.path, paths, &named));
        all.append(&mut entries);
    }
    Ok([listable(Role::Request, all)?, listable(Role::Deliverable, walk(deliverable)?)?])
}

/// A file in one part's folder belongs to another part, or to the deliverable, if that names it or a folder nearer to it.
fn is_named_elsewhere(file: &Path, own: &[PathBuf], named: &BTreeSet<PathBuf>) -> bool {
    let Ok(file) = fs::canonicalize(file) else { return false };
    let nearest = file.ancestors().find(|path| named.contains(*path));
    nearest.is_some_and(|nearest| {
        !own.iter().any(|path| fs::canonicalize(path).is_ok_and(|it| it == nearest))
    })
}

/// Moves the request's files into their parts, and adds extracted text, which it saves below the output directory.
pub(super) fn complete(
    submission: &Submission,
    scanner: &Scanner,
    files: &mut Vec<LocalFile>,
) -> Result<Task, Failure> {
    let mut listed = Vec::from_iter(files.iter().map(|file| request_file(submission, file)));
    let (task, extracted) =
        scanner.complete_task(&mut listed, &|at| fs::read(&files[at].path).ok());
    if is_signed_as_selected(&submission.out, files) {
        return Ok(task);
    }
    files.iter_mut().zip(listed).for_each(|(file, moved)| file.name = moved.path);
    for ((name, text), number) in extracted.into_iter().zip(1..) {
        let path = submission.out.join("extracted").join(format!("{number}.txt"));
        write(&path, text.as_bytes())?;
        files.push(LocalFile { path, name, size: text.len() as u64 });
    }
    Ok(task)
}

fn request_file(submission: &Submission, file: &LocalFile) -> RequestFile {
    let is_within = |paths: &[PathBuf]| paths.iter().any(|path| file.path.starts_with(path));
    // Whoever sorts files into a folder `prompt`, or names them beside `--reference`, has said what they are.
    let is_sorted = submission
        .request
        .iter()
        .any(|path| path.ends_with(Part::Prompt.folder()) && file.path.starts_with(path))
        || !submission.reference.is_empty() && submission.request.contains(&file.path);
    let is_in_prompt = Part::of(&file.name) == Some(Part::Prompt);
    let is_loose = !submission.prompt.is_empty()
        && Part::of(&file.name) == Some(Part::Reference)
        && !is_within(&submission.reference);
    RequestFile {
        path: file.name.clone(),
        size: file.size,
        is_prompt: is_in_prompt && (is_sorted || !submission.prompt.is_empty()),
        is_loose,
    }
}

/// Earlier releases signed a request's files as they were selected. Such a submission is resumed as it is.
fn is_signed_as_selected(out: &Path, files: &[LocalFile]) -> bool {
    let openings =
        fs::read(openings_path(out, Role::Request)).ok().filter(|_| out.join(RECORD).exists());
    openings.and_then(|bytes| Manifest::parse_openings(&bytes).ok()).is_some_and(|signed| {
        BTreeSet::from_iter(signed.files().iter().map(|it| &it.path))
            == files.iter().map(|it| &it.name).collect()
    })
}

/// Warns of each guess, and of text that is missing.
pub(super) fn report(task: &Task, progress: &Progress) {
    for (path, part) in task.guessed.iter().cloned() {
        progress.warn(&if part == Part::Rubric {
            Warning::RubricGuessed(path)
        } else {
            Warning::PromptGuessed(path)
        });
    }
    task.unread.iter().for_each(|path| progress.warn(&Warning::NoText(path.clone())));
    task.with_rubric.iter().for_each(|path| progress.warn(&Warning::RubricExposed(path.clone())));
    if !task.unread_lines.is_empty() {
        let warning = if task.criteria.is_empty() {
            Warning::RubricUnclear
        } else {
            Warning::RubricLinesUnread
        };
        progress.warn(&warning(task.unread_lines.clone()));
    }
    if task.prompt.is_none() {
        progress.warn(&Warning::NoPrompt);
    }
}
