//! Finds the deliverable's files in the task request before anything is signed. The service also finds edited copies, for the review.

use std::{collections::BTreeSet, fs};

use attestry_drafting::common::is_common;
use attestry_proof::hash::Hash;
use attestry_scrub::{Scanner, task::Part};
use attestry_task::paths::extension;

use super::files::LocalFile;
use crate::scan::files::sha256_of;

const CONTAINERS: [&str; 6] = ["eml", "msg", "zip", "tar", "tgz", "gz"];
const CONTAINER_BYTES_MAX: u64 = 32 << 20;
const TEXT_BYTES_MAX: usize = 1 << 20;
const NAMED_MAX: usize = 10;

/// The files that an agent gets, and that are or contain a file of the deliverable.
pub(super) fn find(scanner: &Scanner, [request, deliverable]: &[Vec<LocalFile>; 2]) -> Vec<String> {
    let given = || request.iter().filter(|it| Part::of(&it.name) != Some(Part::Rubric));
    let is_container = |file: &LocalFile| {
        file.size <= CONTAINER_BYTES_MAX && CONTAINERS.contains(&extension(&file.name).as_str())
    };
    let (sizes, has_container) =
        (BTreeSet::from_iter(given().map(|it| it.size)), given().any(is_container));
    let work = Vec::from_iter(deliverable.iter().filter(|it| {
        it.size > 0
            && !is_common(&it.name)
            && (sizes.contains(&it.size) || has_container && it.size <= CONTAINER_BYTES_MAX)
    }));
    let sizes = BTreeSet::from_iter(work.iter().map(|it| it.size));
    let hashes = BTreeSet::from_iter(work.iter().filter_map(|it| sha256_of(&it.path).ok()));
    let encloses = |file: &LocalFile| {
        fs::read(&file.path).is_ok_and(|bytes| {
            scanner
                .transcribe(&file.name, &bytes, TEXT_BYTES_MAX)
                .enclosures
                .iter()
                .any(|it| hashes.contains(&Hash(it.sha256)))
        })
    };
    let leaks = given().filter(|it| {
        sizes.contains(&it.size) && sha256_of(&it.path).is_ok_and(|it| hashes.contains(&it))
            || is_container(it) && encloses(it)
    });
    leaks.take(NAMED_MAX).map(|it| it.name.clone()).collect()
}
