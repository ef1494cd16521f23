//! Finds where to resume a download: after the last complete member, within the files of the partial one. A partial
//! file is rehashed first, so that its digest covers the whole file.

use std::{
    fs::{self, File},
    io::{self, Read as _},
    path::{Path, PathBuf},
};

use attestry_proof::{manifest::FileRecord, release::MemberOpenings};
use attestry_verify::digest::ContentHasher;
use attestry_verify::release::{OpeningsLines, SUBMISSIONS, place_in};
use uuid::Uuid;

use super::{repair::is_behind_link, unpack::CHUNK_BYTES};
use crate::directory::{lists::Lists, remove_all, remove_empty_folders};

/// Openings of the member being downloaded, until it is complete.
pub(crate) const PARTIAL_OPENINGS: &str = "openings.jsonl.part";

/// A partly downloaded member.
pub(super) struct PartialMember {
    pub(super) submission: Uuid,
    /// Its openings line.
    pub(super) line: Vec<u8>,
    /// The number of complete files, in manifest order.
    pub(super) whole: usize,
    /// The downloaded part of the next file.
    pub(super) part: Option<PartialFile>,
}

/// The beginning of a file.
#[derive(Default)]
pub(super) struct PartialFile {
    pub(super) bytes: u64,
    pub(super) hasher: ContentHasher,
}

/// The partly downloaded member, if it can be resumed. Otherwise it is abandoned.
pub(super) fn partial_member(directory: &Path, lists: &Lists) -> io::Result<Option<PartialMember>> {
    let begun = match partial_openings(directory)? {
        Some((openings, line)) if !lists.has(openings.submission) => {
            let begun = resumable(directory, &openings, &line)?;
            match begun.filter(|it| Some(it.submission) > lists.last()) {
                None => abandon(directory, &line).map(|()| None)?,
                begun => begun,
            }
        }
        _ => None,
    };
    if begun.is_none() {
        remove_all(&directory.join(PARTIAL_OPENINGS))?;
    }
    Ok(begun)
}

/// The files of the partly downloaded member, and their line.
pub(crate) fn partial_openings(directory: &Path) -> io::Result<Option<(MemberOpenings, Vec<u8>)>> {
    let (arriving, mut line) = (directory.join(PARTIAL_OPENINGS), Vec::new());
    if !arriving.is_file() {
        return Ok(None);
    }
    match OpeningsLines::open(&arriving)?.read(&mut line) {
        Err(error) if error.kind() == io::ErrorKind::InvalidData => return Ok(None),
        read => read?,
    };
    // A crash may have truncated the line.
    Ok(MemberOpenings::parse_line(&line).ok().map(|openings| (openings, line)))
}

/// Gives up resuming the partial member with this line. Its content stays, like that of a complete member, because it may be
/// under a legal hold; only a purge decides to delete it.
pub(super) fn abandon(directory: &Path, line: &[u8]) -> io::Result<()> {
    let openings = MemberOpenings::parse_line(line).map_err(io::Error::other)?;
    for (path, _) in files(directory, &openings) {
        let is_empty = fs::symlink_metadata(&path).is_ok_and(|it| it.is_file() && it.len() == 0);
        if is_empty && !is_linked(directory, &path) {
            fs::remove_file(path)?;
        }
    }
    remove_empty_folders(&directory.join(SUBMISSIONS).join(openings.submission.to_string()));
    remove_all(&directory.join(PARTIAL_OPENINGS))
}

fn resumable(
    directory: &Path,
    openings: &MemberOpenings,
    line: &[u8],
) -> io::Result<Option<PartialMember>> {
    let (submission, line, files) =
        (openings.submission, line.to_vec(), files(directory, openings));
    // Resuming would append or delete through the link, so download the member again.
    if files.iter().any(|(path, _)| is_linked(directory, path)) {
        return Ok(None);
    }
    let (mut whole, mut part) = (0, None);
    for (path, file) in files {
        let Some(found) = read_part(&path)? else { break };
        if found.bytes == file.size && found.hasher.clone().finish() == file.sha256 {
            whole += 1;
            continue;
        }
        part = Some(found).filter(|found| (1..file.size).contains(&found.bytes));
        break;
    }
    let is_any = whole > 0 || part.is_some();
    Ok(is_any.then_some(PartialMember { submission, line, whole, part }))
}

/// A member's files in archive order, with their destinations.
pub(super) fn files(directory: &Path, openings: &MemberOpenings) -> Vec<(PathBuf, FileRecord)> {
    let mut files = Vec::new();
    for side in [&openings.request, &openings.deliverable] {
        for file in side.files() {
            let place = place_in(directory, openings.submission, side.role(), &file.path);
            files.push((directory.join(place), file.clone()));
        }
    }
    files
}

/// Whether `path` or an ancestor below `directory` is a symbolic link.
fn is_linked(directory: &Path, path: &Path) -> bool {
    path.is_symlink()
        || path.strip_prefix(directory).is_ok_and(|name| is_behind_link(directory, name))
}

/// Hashes a file on disk; `None` if it is missing or not a regular file.
fn read_part(path: &Path) -> io::Result<Option<PartialFile>> {
    if !fs::symlink_metadata(path).is_ok_and(|found| found.is_file()) {
        return Ok(None);
    }
    let (mut file, mut chunk) = (File::open(path)?, vec![0; CHUNK_BYTES]);
    let mut part = PartialFile::default();
    loop {
        let read = file.read(&mut chunk)?;
        if read == 0 {
            return Ok(Some(part));
        }
        part.hasher.update(&chunk[..read]);
        part.bytes += read as u64;
    }
}

#[cfg(test)]
mod tests {
    use attestry_proof::{
        hash::Hash,
        manifest::{Manifest, Role},
    };

    use super::*;
    use crate::download::{transfer::query, unpack::Wanted};

    const ID: Uuid = Uuid::from_u128(5);

    fn manifest(role: Role, files: &[(&str, &str)]) -> Manifest {
        let record = |(path, content): &(&str, &str)| FileRecord {
            path: (*path).to_owned(),
            size: content.len() as u64,
            media_type: "text/plain".to_owned(),
            sha256: Hash::of(content.as_bytes()),
            salt: Hash::of(path.as_bytes()).0,
        };
        Manifest::new(role, files.iter().map(record).collect()).unwrap()
    }

    #[test]
    fn resumes_at_the_first_missing_byte() {
        let directory = tempfile::tempdir().unwrap();
        let directory = directory.path();
        let openings = MemberOpenings {
            submission: ID,
            request: manifest(Role::Request, &[("a", "asked"), ("b", "")]),
            deliverable: manifest(Role::Deliverable, &[("c", "delivered")]),
        };
        let query = || {
            fs::write(directory.join(PARTIAL_OPENINGS), openings.to_line()).unwrap();
            let lists = Lists::read(directory, None).unwrap();
            let begun = partial_member(directory, &lists).unwrap();
            query(&Wanted { after: lists.last(), begun, ..Wanted::default() })
        };
        assert_eq!(query(), "");
        let places: Vec<PathBuf> =
            files(directory, &openings).into_iter().map(|(path, _)| path).collect();
        let at = |files: u32, bytes: u32| format!("?within={ID}&files={files}&bytes={bytes}");
        for (place, content, expected) in [
            (0, "ask", at(0, 3)),
            // Right length, wrong content: the file is downloaded again.
            (0, "asker", String::new()),
            (0, "asked", at(1, 0)),
            (1, "", at(2, 0)),
            (2, "deliver", at(2, 7)),
            (2, "delivered and more", at(2, 0)),
            (2, "delivered", at(3, 0)),
        ] {
            fs::create_dir_all(places[place].parent().unwrap()).unwrap();
            fs::write(&places[place], content).unwrap();
            assert_eq!(query(), expected, "{content}");
        }
        // Nothing is appended or deleted through a link.
        let (side, elsewhere) = (places[0].parent().unwrap(), directory.join("elsewhere"));
        fs::rename(side, &elsewhere).unwrap();
        std::os::unix::fs::symlink(&elsewhere, side).unwrap();
        assert_eq!(query(), "");
        assert!(elsewhere.join("a").exists());
        // A member is complete once its openings are listed.
        fs::write(directory.join("openings.jsonl"), openings.to_line()).unwrap();
        assert_eq!(query(), format!("?after={ID}"));
    }
}
