//! Finds the deliverable in the task request before anything is signed.

use std::{cmp::Reverse, collections::BTreeSet, fs};

use attestry_drafting::common::is_common;
use attestry_scrub::{Scanner, task::Part};
use attestry_task::{
    leaks::{Deliverable, Sequences},
    paths::extension,
};

use super::files::LocalFile;
use crate::scan::files::sha256_of;

const CONTAINERS: [&str; 6] = ["eml", "msg", "zip", "tar", "tgz", "gz"];
const CONTAINER_BYTES_MAX: u64 = 32 << 20;
/// Most other files of each side whose text is compared, and the size of each.
const READ_FILES_MAX: usize = 16;
const READ_BYTES_MAX: u64 = 1 << 20;
const TEXT_BYTES_MAX: usize = 1 << 20;
const NAMED_MAX: usize = 10;

/// The files that an agent gets, and that contain a file of the deliverable or most of its text.
pub(super) fn find(scanner: &Scanner, [request, deliverable]: &[Vec<LocalFile>; 2]) -> Vec<String> {
    let given =
        Vec::from_iter(request.iter().filter(|it| Part::of(&it.name) != Some(Part::Rubric)));
    let work = Vec::from_iter(deliverable.iter().filter(|it| it.size > 0 && !is_common(&it.name)));
    let transcribe = |file: &LocalFile| {
        let bytes = fs::read(&file.path).ok()?;
        Some(scanner.transcribe(&file.name, &bytes, TEXT_BYTES_MAX))
    };
    // Hashing takes long, so it is limited to files that can have a copy on the other side.
    let given_sizes = BTreeSet::from_iter(given.iter().map(|it| it.size));
    let work_sizes = BTreeSet::from_iter(work.iter().map(|it| it.size));
    let enclosed_bytes_max =
        if given.iter().any(|it| is_container(it)) { CONTAINER_BYTES_MAX } else { READ_BYTES_MAX };
    let hashed =
        work.iter().filter(|it| given_sizes.contains(&it.size) || it.size <= enclosed_bytes_max);
    let answer = Deliverable {
        hashes: hashed.filter_map(|it| sha256_of(&it.path).ok()).map(|hash| hash.0).collect(),
        texts: to_read(&work)
            .into_iter()
            .filter_map(transcribe)
            .map(|it| Sequences::of(&it.body))
            .collect(),
    };
    let is_copy = |file: &LocalFile| {
        work_sizes.contains(&file.size)
            && sha256_of(&file.path).is_ok_and(|hash| answer.hashes.contains(&hash.0))
    };
    let read = to_read(&given);
    let contains_answer = |file: &LocalFile| {
        (is_container(file) || read.iter().any(|it| it.name == file.name))
            && transcribe(file).is_some_and(|transcript| {
                let enclosed = Vec::from_iter(transcript.enclosures.iter().map(|it| it.sha256));
                answer.is_leaked_in(&Sequences::of(&transcript.body), &enclosed)
            })
    };
    let leaks = given.iter().filter(|it| is_copy(it) || contains_answer(it));
    leaks.take(NAMED_MAX).map(|it| it.name.clone()).collect()
}

fn is_container(file: &LocalFile) -> bool {
    file.size <= CONTAINER_BYTES_MAX && CONTAINERS.contains(&extension(&file.name).as_str())
}

/// The largest files within the limits.
fn to_read<'a>(files: &[&'a LocalFile]) -> Vec<&'a LocalFile> {
    let mut small = Vec::from_iter(files.iter().copied().filter(|it| it.size <= READ_BYTES_MAX));
    small.sort_by_key(|it| Reverse(it.size));
    small.truncate(READ_FILES_MAX);
    small
}
