//! The names under which the files of members are stored.
//!
//! git does not commit a nested `.git` and obeys `.gitignore` and `.gitattributes`; Windows refuses `CON` and `a?b`.
//! Such names are percent-encoded on every system, so that a release can move between them. Version 0.1.0 and `tar`
//! store every name as it was submitted, and that is accepted too.

use std::borrow::Cow;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use attestry_proof::manifest::Role;
use unicode_normalization::UnicodeNormalization as _;
use uuid::Uuid;

use super::place_of;

const GIT_NAMES: [&str; 4] = [".git", ".gitattributes", ".gitignore", "git~1"];
const DEVICES: [&str; 6] = ["CON", "PRN", "AUX", "NUL", "CONIN$", "CONOUT$"];
const NOT_ON_WINDOWS: [char; 7] = ['"', '*', ':', '<', '>', '?', '|'];
/// Longest name on common file systems. A name that encoding would make longer stays as it is.
const NAME_BYTES_MAX: usize = 255;

/// Where a file of a member is in the directory of a release, or where it goes if it is not there yet.
#[must_use]
pub fn place_in(directory: &Path, submission: Uuid, role: Role, path: &str) -> String {
    let side = place_of(submission, role, "");
    format!("{side}{}", locate(&directory.join(&side), path))
}

/// Where a new copy of a release stores a file of a member.
#[must_use]
pub fn stored_path(submission: Uuid, role: Role, path: &str) -> String {
    place_of(submission, role, &encoded(path))
}

/// As [`place_in`], within the folder of a request or deliverable.
pub(super) fn locate<'p>(side: &Path, path: &'p str) -> Cow<'p, str> {
    let is_there = |name: &str| side.join(name).symlink_metadata().is_ok();
    let is_possible = || !cfg!(windows) || !path.split('/').any(is_refused_by_windows);
    let stored = match encoded(path) {
        Cow::Owned(stored) if is_there(&stored) || !(is_possible() && is_there(path)) => {
            Cow::Owned(stored)
        }
        _ => Cow::Borrowed(path),
    };
    if stored.is_ascii() || is_there(&stored) {
        return stored;
    }
    <[String; 1]>::try_from(in_any_form(side, &stored)).map_or(stored, |[found]| Cow::Owned(found))
}

/// The paths below `side` that equal `path` apart from their Unicode normalization.
fn in_any_form(side: &Path, path: &str) -> Vec<String> {
    let mut found = vec![String::new()];
    for part in path.split('/') {
        let extend = |parent: String| {
            let entries = fs::read_dir(side.join(&parent)).into_iter().flatten().flatten();
            let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
            let names = names.filter(|name| name.nfc().eq(part.nfc()));
            names.map(move |name| if parent.is_empty() { name } else { format!("{parent}/{name}") })
        };
        found = found.into_iter().flat_map(extend).collect();
    }
    found
}

/// The path that an export writes for a path of a manifest.
pub(crate) fn encoded(path: &str) -> Cow<'_, str> {
    let is_odd = |name: &str| name.contains('%') || is_git(name) || is_refused_by_windows(name);
    if !path.split('/').any(is_odd) {
        return Cow::Borrowed(path);
    }
    let stored = path.split('/').map(encoded_name).collect::<Vec<_>>().join("/");
    if stored == path { Cow::Borrowed(path) } else { Cow::Owned(stored) }
}

fn encoded_name(name: &str) -> String {
    let is_reserved = is_git(name) || is_device(name);
    let mut stored = String::with_capacity(name.len());
    for (at, letter) in name.char_indices() {
        let rest = &name.as_bytes()[at + letter.len_utf8()..];
        let is_encoded = match letter {
            _ if at == 0 && is_reserved => true,
            '%' => rest.get(..2).is_some_and(|two| two.iter().all(u8::is_ascii_hexdigit)),
            '.' | ' ' => rest.is_empty(),
            _ => NOT_ON_WINDOWS.contains(&letter),
        };
        if is_encoded {
            let _infallible = write!(stored, "%{:02X}", u32::from(letter));
        } else {
            stored.push(letter);
        }
    }
    if stored.len() > NAME_BYTES_MAX { name.to_owned() } else { stored }
}

fn is_git(name: &str) -> bool {
    GIT_NAMES.iter().any(|git| git.eq_ignore_ascii_case(name))
}

/// Windows takes these for devices, whatever their extension.
fn is_device(name: &str) -> bool {
    let stem = name.split('.').next().unwrap_or(name).trim_end_matches(' ');
    let is_port = stem.split_at_checked(3).is_some_and(|(kind, number)| {
        (kind.eq_ignore_ascii_case("COM") || kind.eq_ignore_ascii_case("LPT"))
            && (matches!(number.as_bytes(), [b'0'..=b'9']) || ["¹", "²", "³"].contains(&number))
    });
    is_port || DEVICES.iter().any(|device| device.eq_ignore_ascii_case(stem))
}

pub(crate) fn is_refused_by_windows(name: &str) -> bool {
    name.contains(NOT_ON_WINDOWS) || name.ends_with(['.', ' ']) || is_device(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_names_that_git_or_windows_would_mishandle_are_encoded() {
        for (path, stored) in [
            ("work/.git/HEAD", "work/%2Egit/HEAD"),
            (".GitIgnore", "%2EGitIgnore"),
            ("CON", "%43ON"),
            ("aux/nul.tar.gz", "%61ux/%6Eul.tar.gz"),
            ("com1 .txt/LPT²", "%63om1 .txt/%4CPT²"),
            ("Re: why?.eml", "Re%3A why%3F.eml"),
            ("etc./draft ", "etc%2E/draft%20"),
            ("%2Egit", "%252Egit"),
        ] {
            assert_eq!(encoded(path), stored);
            assert!(!stored.split('/').any(|name| is_git(name) || is_refused_by_windows(name)));
        }
        let long = "?".repeat(100);
        for path in [".github/a.yml", "console.log", "COM10", "100% résumé.txt", "報告", &long]
        {
            assert!(matches!(encoded(path), Cow::Borrowed(_)), "{path}");
        }
    }
}
