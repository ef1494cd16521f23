//! The released files of the members that a purge deletes. They tell those files from the user's own, and find their copies.

use std::{
    collections::BTreeSet,
    io,
    path::{Path, PathBuf},
};

use attestry_proof::release::MemberOpenings;
use attestry_verify::release::{SUBMISSIONS, place_in};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::strays::files_below;
use crate::{
    Progress, Warning,
    directory::lists::Lists,
    download::{publish::checksums_of, resume::partial_openings},
    scan::files::sha256_of,
};

/// A released file.
#[derive(Serialize, Deserialize)]
pub(super) struct MemberFile {
    pub(super) submission: Uuid,
    /// Its path in the release.
    pub(super) place: PathBuf,
    /// The checksums give no size.
    pub(super) size: Option<u64>,
    pub(super) sha256: String,
}

/// The files of these members: from their lists, or else from the checksums, or else all that their folders have.
pub(super) fn of(
    directory: &Path,
    lists: &Lists,
    members: &[Uuid],
    progress: &Progress,
) -> io::Result<Vec<MemberFile>> {
    let mut partial = partial_openings(directory)?.map(|(openings, _)| openings);
    let (mut files, mut unlisted) = (Vec::new(), BTreeSet::new());
    for submission in members.iter().copied() {
        let listed =
            lists.line_of(submission)?.and_then(|line| MemberOpenings::parse_line(&line).ok());
        match listed.or_else(|| partial.take_if(|it| it.submission == submission)) {
            Some(openings) => files.extend(listed_files(directory, &openings)),
            None => _ = unlisted.insert(submission),
        }
    }
    if !unlisted.is_empty() {
        files.extend(summed_files(directory, |id| unlisted.contains(&id)));
    }
    let found = BTreeSet::from_iter(files.iter().map(|it| it.submission));
    for submission in unlisted.difference(&found).copied() {
        progress.warn(&Warning::FileListLost(submission));
        files.extend(all_files(directory, submission));
    }
    Ok(files)
}

/// The files that the checksums have for the `wanted` members.
pub(super) fn summed_files(directory: &Path, wanted: impl Fn(Uuid) -> bool) -> Vec<MemberFile> {
    let files = checksums_of(directory, wanted).into_iter().flat_map(|(submission, lines)| {
        lines.into_iter().map(move |(sha256, place)| MemberFile {
            submission,
            place: place.into(),
            size: None,
            sha256,
        })
    });
    files.collect()
}

pub(super) fn listed_files<'a>(
    directory: &'a Path,
    member: &'a MemberOpenings,
) -> impl Iterator<Item = MemberFile> {
    let submission = member.submission;
    [&member.request, &member.deliverable].into_iter().flat_map(move |side| {
        side.files().iter().map(move |file| MemberFile {
            submission,
            place: place_in(directory, submission, side.role(), &file.path).into(),
            size: Some(file.size),
            sha256: file.sha256.to_hex(),
        })
    })
}

fn all_files(directory: &Path, submission: Uuid) -> impl Iterator<Item = MemberFile> {
    let folder = directory.join(SUBMISSIONS).join(submission.to_string());
    let paths = ["request", "deliverable"]
        .into_iter()
        .flat_map(move |side| files_below(&folder.join(side)));
    paths.filter_map(move |(path, size)| {
        let (place, sha256) =
            (path.strip_prefix(directory).ok()?.to_str()?.into(), sha256_of(&path).ok()?.to_hex());
        Some(MemberFile { submission, place, size: Some(size), sha256 })
    })
}
