//! Finds where to resume a download: after the last complete member, within the files of the partial one. A partial
//! file is rehashed first, so that its digest covers the whole file.

use std::{
    fs::{self, File},
    io::{self, Read as _},
    path::{Path, PathBuf},
};

use attestry_proof::{manifest::FileRecord, release::MemberOpenings};
use attestry_verify::digest::ContentHasher;
use attestry_verify::release::{OpeningsLines, place_in};
use uuid::Uuid;

use super::unpack::{CHUNK_BYTES, last_complete};

/// Openings of the member being downloaded, until it is complete.
pub(super) const PARTIAL_OPENINGS: &str = "openings.jsonl.part";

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
pub(super) struct PartialFile {
    pub(super) bytes: u64,
    pub(super) hasher: ContentHasher,
}

/// Returns the query string that resumes a download, and the partial member. Truncates the openings and attestations
/// after the last complete member.
pub(super) fn resume_point(directory: &Path) -> io::Result<(String, Option<PartialMember>)> {
    let after = last_complete(directory)?;
    let begun = partial_member(directory, after)?;
    let after = after.map(|after| format!("after={after}"));
    let within = begun.as_ref().map(|PartialMember { submission, whole, part, .. }| {
        let bytes = part.as_ref().map_or(0, |part| part.bytes);
        format!("within={submission}&files={whole}&bytes={bytes}")
    });
    let asked: Vec<String> = after.into_iter().chain(within).collect();
    let query = if asked.is_empty() { String::new() } else { format!("?{}", asked.join("&")) };
    Ok((query, begun))
}

fn partial_member(directory: &Path, after: Option<Uuid>) -> io::Result<Option<PartialMember>> {
    let arriving = directory.join(PARTIAL_OPENINGS);
    if !arriving.exists() {
        return Ok(None);
    }
    let mut line = Vec::new();
    match OpeningsLines::open(&arriving)?.read(&mut line) {
        Err(error) if error.kind() == io::ErrorKind::InvalidData => return Ok(None),
        read => read?,
    };
    // A crash may have truncated the line.
    let Ok(openings) = MemberOpenings::parse_line(&line) else { return Ok(None) };
    let submission = openings.submission;
    if Some(submission) <= after {
        return Ok(None);
    }
    let files = files(directory, &openings);
    // Resuming would append or delete through the link, so download the member again.
    if files.iter().any(|(path, _)| is_behind_link(directory, path)) {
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
fn is_behind_link(directory: &Path, path: &Path) -> bool {
    path.ancestors().take_while(|place| *place != directory).any(Path::is_symlink)
}

/// Hashes a file on disk; `None` if it is missing or not a regular file.
fn read_part(path: &Path) -> io::Result<Option<PartialFile>> {
    if !fs::symlink_metadata(path).is_ok_and(|found| found.is_file()) {
        return Ok(None);
    }
    let (mut file, mut chunk) = (File::open(path)?, vec![0; CHUNK_BYTES]);
    let mut part = PartialFile { bytes: 0, hasher: ContentHasher::default() };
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
        let query = || resume_point(directory).unwrap().0;
        assert_eq!(query(), "");
        fs::write(directory.join(PARTIAL_OPENINGS), openings.to_line()).unwrap();
        assert_eq!(query(), "");
        let places: Vec<PathBuf> =
            files(directory, &openings).into_iter().map(|(path, _)| path).collect();
        for path in &places {
            fs::create_dir_all(path.parent().unwrap()).unwrap();
        }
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
            fs::write(&places[place], content).unwrap();
            assert_eq!(query(), expected, "{content}");
        }
        // Nothing is appended or deleted through a link.
        let (side, elsewhere) = (places[0].parent().unwrap(), directory.join("elsewhere"));
        fs::rename(side, &elsewhere).unwrap();
        std::os::unix::fs::symlink(&elsewhere, side).unwrap();
        assert_eq!(query(), "");
        // A member is complete once its openings are listed.
        fs::write(directory.join("openings.jsonl"), openings.to_line()).unwrap();
        assert_eq!(query(), format!("?after={ID}"));
    }
}
