//! Holds removed files next to the release until they are deleted, so that a member leaves it in one step. If the release is a mount point, such as a
//! container volume, files cannot be renamed out of it and are staged inside.

use std::{
    fs::{self, File},
    io,
    path::{Path, PathBuf},
};

use attestry_client::failure::Failure;
use attestry_platform::keys::file::create_private_directory;
use attestry_verify::release::{ATTESTATIONS, OPENINGS, SUBMISSIONS, is_litter, sharing::STAGING};
use uuid::Uuid;

use super::inventory::MemberFile;

/// Suffix of the staging folder's name.
const SUFFIX: &str = ".purge";
/// Linux's mount table, one mount per line (proc(5)).
const MOUNTS: &str = "/proc/self/mountinfo";
/// Suffix of the marker file for an unconfirmed deletion.
const UNSIGNED: &str = ".unsigned";
/// The list of staged files. It lies among the members, where earlier versions accept any name.
const INVENTORY: &str = "files.json";
/// Suffix of a list that an earlier version was rewriting.
const NEW: &str = ".new";
/// Deleting a file mostly waits for the disk or the file server.
const DELETING_THREADS: usize = 8;

/// The folder beside a release, or inside it.
pub(super) struct Staging {
    path: PathBuf,
    unsigned: PathBuf,
}

impl Staging {
    /// Locates the staging folder, which an earlier attempt may have left.
    pub(super) fn beside(directory: &Path) -> Result<Self, Failure> {
        let beside = |suffix: &str| {
            let mut name = directory.file_name().unwrap_or_default().to_owned();
            name.push(suffix);
            directory.with_file_name(name)
        };
        let is_inside = is_mount_point(directory);
        let path = if is_inside { directory.join(STAGING) } else { beside(SUFFIX) };
        let staging = Self { path, unsigned: beside(UNSIGNED) };
        match staging.is_ours() {
            Ok(true) => Ok(staging),
            Ok(false) => Err(staging.unusable(
                &"this path is needed for staging removed files, but something else is there; \
                     move it away",
            )),
            Err(error) => Err(staging.unusable(&error)),
        }
    }

    /// Whether the path is unused or holds only staged files.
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
        is_staged_in(&self.path, id)
    }

    /// Refuses to confirm a deletion while a sibling directory's unfinished purge holds copies.
    pub(super) fn require_none_beside(&self, gone: &[Uuid]) -> Result<(), Failure> {
        let beside = self.unsigned.parent().and_then(|parent| fs::read_dir(parent).ok());
        let paths = beside.into_iter().flatten().flatten().map(|entry| entry.path());
        let mut others = paths.filter(|path| path.to_string_lossy().ends_with(SUFFIX));
        match others.find(|other| gone.iter().any(|id| is_staged_in(other, *id))) {
            None => Ok(()),
            Some(other) => Err(Failure::refused(format!(
                "an unfinished purge left copies in {}, so nothing was signed; finish it by purging \
                 its release, then rerun this command. While a legal hold applies, preserve that folder",
                other.display()
            ))),
        }
    }

    /// Creates the folder and the unconfirmed-deletion marker, which outlasts a crash from here on.
    pub(super) fn begin(&self) -> Result<(), Failure> {
        let made = create_private_directory(&self.path.join(SUBMISSIONS));
        made.map_err(|error| self.unusable(&error))?;
        // It may exist. Without it, a later run confirms only for a waiting case or declared leftovers.
        let _marked = File::create_new(&self.unsigned);
        Ok(())
    }

    /// Whether a deletion is still unconfirmed.
    pub(super) fn is_unsigned(&self) -> bool {
        // Anything but an empty file is not our marker.
        fs::symlink_metadata(&self.unsigned).is_ok_and(|it| it.is_file() && it.len() == 0)
    }

    /// Refuses if the marker could not be removed after signing, since every later run would then sign again.
    pub(super) fn require_removable_marker(&self) -> Result<(), Failure> {
        let Some(parent) = self.unsigned.parent().filter(|_| self.is_unsigned()) else {
            return Ok(());
        };
        tempfile::tempfile_in(parent).map(drop).map_err(|error| {
            Failure::usage(format!(
                "{} must be writable, so nothing was signed: {error}",
                parent.display()
            ))
        })
    }

    /// Removes the marker after signing.
    pub(super) fn signed(&self) -> Result<(), Failure> {
        match self.is_unsigned() {
            true => fs::remove_file(&self.unsigned).map_err(|error| self.unusable(&error)),
            false => Ok(()),
        }
    }

    /// Moves a member's folder here, without overwriting a copy that an interrupted attempt staged.
    pub(super) fn take(&self, submissions: &Path, id: Uuid) -> Result<(), Failure> {
        let folder = self.path.join(SUBMISSIONS);
        let free = (0_u32..).map(|attempt| match attempt {
            0 => folder.join(id.to_string()),
            more => folder.join(format!("{id}.{more}")),
        });
        let target = free.into_iter().find(|path| fs::symlink_metadata(path).is_err());
        let target = target.unwrap_or_else(|| folder.join(id.to_string()));
        match fs::rename(submissions.join(id.to_string()), target) {
            // An interrupted attempt moved it, but left it listed.
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            moved => moved.map_err(|error| self.unusable(&error)),
        }
    }

    /// Notes the files of the members that are about to be staged, beside those of an earlier attempt.
    pub(super) fn add_files(&self, files: &[MemberFile]) -> io::Result<()> {
        let mut all = self.files();
        all.retain(|earlier| files.iter().all(|it| it.submission != earlier.submission));
        let bytes = serde_json::to_vec(&Vec::from_iter(all.iter().chain(files)))?;
        attestry_client::write(&self.path.join(SUBMISSIONS).join(INVENTORY), &bytes)
            .map_err(io::Error::other)
    }

    /// The files of the staged members. An earlier version noted none.
    pub(super) fn files(&self) -> Vec<MemberFile> {
        let bytes = fs::read(self.path.join(SUBMISSIONS).join(INVENTORY)).unwrap_or_default();
        serde_json::from_slice(&bytes).unwrap_or_default()
    }

    /// Counts staged symbolic and hard links, whose content outlives their deletion.
    pub(super) fn count_links(&self) -> usize {
        let entries = walkdir::WalkDir::new(self.path.join(SUBMISSIONS)).into_iter().flatten();
        let is_link = |entry: &walkdir::DirEntry| {
            let has_hard_links =
                entry.metadata().is_ok_and(|it| it.is_file() && has_hard_links(&it));
            entry.path_is_symlink() || has_hard_links
        };
        entries.filter(|entry| is_link(entry) && !is_litter(entry.file_name())).count()
    }

    /// Deletes the staging folder without following links. The members' files go while `meanwhile` runs, because that mostly
    /// waits for the disk. Their hashes stay unless it succeeds.
    pub(super) fn delete_during<T>(
        &self,
        meanwhile: impl FnOnce() -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let entries = fs::read_dir(self.path.join(SUBMISSIONS)).into_iter().flatten().flatten();
        let is_folder = |path: &Path| path.symlink_metadata().is_ok_and(|it| it.is_dir());
        let mut members = Vec::from_iter(entries.map(|it| it.path()).filter(|it| is_folder(it)));
        if !is_folder(&self.path) || !is_folder(&self.path.join(SUBMISSIONS)) {
            members.clear();
        }
        // Whatever fails here is tried again below, and reported there.
        let result = std::thread::scope(|scope| {
            for some in members.chunks(members.len().div_ceil(DELETING_THREADS).max(64)) {
                let delete = || some.iter().for_each(|it| drop(fs::remove_dir_all(it)));
                drop(std::thread::Builder::new().spawn_scoped(scope, delete));
            }
            meanwhile()
        })?;
        match fs::remove_dir_all(&self.path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(self.unusable(&error)),
            _ => Ok(result),
        }
    }

    fn unusable(&self, reason: &dyn std::fmt::Display) -> Failure {
        Failure::usage(format!("{}: {reason}", self.path.display()))
    }
}

fn is_staged_in(staging: &Path, id: Uuid) -> bool {
    staging.join(SUBMISSIONS).join(id.to_string()).exists()
}

#[cfg(unix)]
fn has_hard_links(file: &fs::Metadata) -> bool {
    std::os::unix::fs::MetadataExt::nlink(file) > 1
}

#[cfg(not(unix))]
const fn has_hard_links(_: &fs::Metadata) -> bool {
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
        // A bind mount can have its parent's device.
        || fs::read_to_string(MOUNTS).is_ok_and(|mounts| lists_mount_point(&mounts, directory))
}

/// Whether the mount table lists `directory`.
fn lists_mount_point(mounts: &str, directory: &Path) -> bool {
    let escaped = directory.to_string_lossy().replace('\\', r"\134").replace(' ', r"\040");
    let escaped = escaped.replace('\t', r"\011").replace('\n', r"\012");
    mounts.lines().any(|mount| mount.split(' ').nth(4) == Some(escaped.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mount_points_are_found_in_mountinfo() {
        let mounts = "21 1 254:0 / / rw - ext4 /dev/vda rw\n\
                      67 21 254:0 /srv/a /data/our\\040release rw,relatime shared:1 - ext4 /dev/vda rw\n";
        assert!(lists_mount_point(mounts, Path::new("/")));
        assert!(lists_mount_point(mounts, Path::new("/data/our release")));
        for other in ["/data", "/srv/a", "/data/our release/submissions", r"/data/our\040release"] {
            assert!(!lists_mount_point(mounts, Path::new(other)), "{other}");
        }
    }
}
