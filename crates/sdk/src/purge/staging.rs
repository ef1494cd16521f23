//! Where what is taken out of a release waits, beside it, until what remains verifies. Nothing can be moved
//! out of a mount point, such as a volume of a container: there it waits inside.

use std::{
    fs::{self, File},
    io,
    path::{Path, PathBuf},
};

use attestry_client::failure::Failure;
use attestry_platform::keys::file::create_private_directory;
use attestry_verify::{
    Report, Verdict,
    release::{ATTESTATIONS, OPENINGS, SUBMISSIONS, is_litter},
};
use uuid::Uuid;

use super::folder::ListRewrite;

/// What is added to the name of the release's directory.
const SUFFIX: &str = ".purge";
/// Name of the folder inside a mount point.
const INSIDE: &str = ".purge";
/// Where Linux lists what is mounted, a mount a line (proc(5)).
const MOUNTS: &str = "/proc/self/mountinfo";
/// What is added to it for the mark that something was removed and nobody signed that yet.
const UNSIGNED: &str = ".unsigned";
/// What is added to the name of a list that is being written.
const NEW: &str = ".new";

/// The folder beside a release, or inside it.
pub(super) struct Staging {
    path: PathBuf,
    is_inside: bool,
    unsigned: PathBuf,
}

impl Staging {
    /// The staging folder of a directory: there by an earlier attempt, or not there.
    pub(super) fn beside(directory: &Path) -> Result<Self, Failure> {
        let beside = |suffix: &str| {
            let mut name = directory.file_name().unwrap_or_default().to_owned();
            name.push(suffix);
            directory.with_file_name(name)
        };
        let is_inside = is_mount_point(directory);
        let path = if is_inside { directory.join(INSIDE) } else { beside(SUFFIX) };
        let staging = Self { path, is_inside, unsigned: beside(UNSIGNED) };
        match staging.is_ours() {
            Ok(true) => Ok(staging),
            Ok(false) => Err(staging.unusable(
                &"this path is needed for staging removed files, but something else is there; \
                     move it away",
            )),
            Err(error) => Err(staging.unusable(&error)),
        }
    }

    /// Whether nothing is there, or only what an earlier attempt left.
    fn is_ours(&self) -> io::Result<bool> {
        match fs::symlink_metadata(&self.path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(true),
            Err(error) => return Err(error),
            Ok(found) if !found.is_dir() => return Ok(false),
            Ok(_) => {}
        }
        let known = [OPENINGS, ATTESTATIONS].map(|name| [name.to_owned(), format!("{name}{NEW}")]);
        for entry in fs::read_dir(&self.path)? {
            let name = entry?.file_name();
            let is_known = known.iter().flatten().any(|known| name == known.as_str());
            if name != SUBMISSIONS && !is_known && !is_litter(&name) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    pub(super) fn exists(&self) -> bool {
        self.path.exists()
    }

    /// Whether an earlier attempt moved this member here.
    pub(super) fn has(&self, id: Uuid) -> bool {
        waits_in(&self.path, id)
    }

    /// Nobody signs that members are gone while an unfinished purge of a directory beside this one still has them.
    pub(super) fn require_none_beside(&self, gone: &[Uuid]) -> Result<(), Failure> {
        let beside = self.unsigned.parent().and_then(|parent| fs::read_dir(parent).ok());
        let paths = beside.into_iter().flatten().flatten().map(|entry| entry.path());
        let mut others = paths.filter(|path| path.to_string_lossy().ends_with(SUFFIX));
        match others.find(|other| gone.iter().any(|id| waits_in(other, *id))) {
            None => Ok(()),
            Some(other) => Err(Failure::refused(format!(
                "an unfinished purge left copies in {}, so nothing was signed; finish it or \
                 delete that folder, then rerun this command",
                other.display()
            ))),
        }
    }

    /// Takes the folder itself out of what was found about the release that it is in.
    pub(super) fn drop_expected_findings(&self, report: &mut Report) {
        for release in &mut report.releases {
            let [one] = &release.findings[..] else { continue };
            let is_it = one.code == "file-extra" && one.path.as_deref() == Some(INSIDE);
            let is_all = release.finding_counts.values().sum::<u64>() == 1;
            if self.is_inside && is_it && is_all && release.status.proven {
                release.findings.clear();
                release.finding_counts.clear();
                release.verdict = Verdict::Verified;
            }
        }
        report.decide();
    }

    /// Makes the folder, and marks that something is to be signed: a crash from here on leaves the mark.
    pub(super) fn begin(&self) -> Result<(), Failure> {
        let made = create_private_directory(&self.path.join(SUBMISSIONS));
        made.map_err(|error| self.unusable(&error))?;
        // It may be there already. Without it, only a case that waits has it signed later.
        let _marked = File::create_new(&self.unsigned);
        Ok(())
    }

    /// Whether something was removed and nobody signed that yet.
    pub(super) fn is_unsigned(&self) -> bool {
        // Whatever else goes by that name is left alone.
        fs::symlink_metadata(&self.unsigned).is_ok_and(|it| it.is_file() && it.len() == 0)
    }

    /// Takes the mark away, once it is signed.
    pub(super) fn signed(&self) -> Result<(), Failure> {
        match self.is_unsigned() {
            true => fs::remove_file(&self.unsigned).map_err(|error| self.unusable(&error)),
            false => Ok(()),
        }
    }

    /// Moves the folder of a member here. One that an interrupted attempt moved, and that came back since,
    /// takes nothing's place.
    pub(super) fn take(&self, submissions: &Path, id: Uuid) -> Result<(), Failure> {
        let folder = self.path.join(SUBMISSIONS);
        let free = (0_u32..).map(|attempt| match attempt {
            0 => folder.join(id.to_string()),
            more => folder.join(format!("{id}.{more}")),
        });
        let target = free.into_iter().find(|path| fs::symlink_metadata(path).is_err());
        let target = target.unwrap_or_else(|| folder.join(id.to_string()));
        match fs::rename(submissions.join(id.to_string()), target) {
            // An interrupted attempt moved it, and its lists still name it.
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            moved => moved.map_err(|error| self.unusable(&error)),
        }
    }

    pub(super) fn lists(&self, name: &str) -> io::Result<ListRewrite> {
        ListRewrite::new(self.path.join(format!("{name}{NEW}")), &self.path.join(name))
    }

    /// Files here whose content outlives their deletion, because they are links or have other names.
    pub(super) fn count_links(&self) -> usize {
        let entries = walkdir::WalkDir::new(self.path.join(SUBMISSIONS)).into_iter().flatten();
        let is_link = |entry: &walkdir::DirEntry| {
            let has_other_names =
                entry.metadata().is_ok_and(|it| it.is_file() && has_other_names(&it));
            entry.path_is_symlink() || has_other_names
        };
        entries.filter(|entry| is_link(entry) && !is_litter(entry.file_name())).count()
    }

    /// Deletes everything that was taken out. Links in it are deleted, and never followed.
    pub(super) fn delete(&self) -> Result<(), Failure> {
        match fs::remove_dir_all(&self.path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(self.unusable(&error)),
            _ => Ok(()),
        }
    }

    fn unusable(&self, reason: &dyn std::fmt::Display) -> Failure {
        Failure::usage(format!("{}: {reason}", self.path.display()))
    }
}

fn waits_in(staging: &Path, id: Uuid) -> bool {
    staging.join(SUBMISSIONS).join(id.to_string()).exists()
}

#[cfg(unix)]
fn has_other_names(file: &fs::Metadata) -> bool {
    std::os::unix::fs::MetadataExt::nlink(file) > 1
}

#[cfg(not(unix))]
const fn has_other_names(_: &fs::Metadata) -> bool {
    false
}

#[cfg(unix)]
fn device(path: &Path) -> Option<u64> {
    fs::metadata(path).ok().map(|found| std::os::unix::fs::MetadataExt::dev(&found))
}

#[cfg(not(unix))]
const fn device(_: &Path) -> Option<u64> {
    None
}

fn is_mount_point(directory: &Path) -> bool {
    directory.parent().is_none_or(|parent| device(parent) != device(directory))
        // It may be mounted from the same file system.
        || fs::read_to_string(MOUNTS).is_ok_and(|mounts| is_among(&mounts, directory))
}

/// Whether one of these mounts is at a directory.
fn is_among(mounts: &str, directory: &Path) -> bool {
    let escaped = directory.to_string_lossy().replace('\\', r"\134").replace(' ', r"\040");
    let escaped = escaped.replace('\t', r"\011").replace('\n', r"\012");
    mounts.lines().any(|mount| mount.split(' ').nth(4) == Some(escaped.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mounts_are_known_by_their_place() {
        let mounts = "21 1 254:0 / / rw - ext4 /dev/vda rw\n\
                      67 21 254:0 /srv/a /data/our\\040release rw,relatime shared:1 - ext4 /dev/vda rw\n";
        assert!(is_among(mounts, Path::new("/")));
        assert!(is_among(mounts, Path::new("/data/our release")));
        for other in ["/data", "/srv/a", "/data/our release/submissions", r"/data/our\040release"] {
            assert!(!is_among(mounts, Path::new(other)), "{other}");
        }
    }
}
