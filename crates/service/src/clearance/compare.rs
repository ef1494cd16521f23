//! Which files changed, for whoever reviews a submission: since somebody reviewed it last, and from what
//! was asked for to what was handed in. Of what files say, only the number of changed lines is told.

use std::{
    collections::{HashMap, HashSet},
    time::{Duration, Instant},
};

use attestry_export::diff::{self, DiffTag};
use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Manifest, Role},
    payload::access::{AccessAct, AccessObject},
};
use attestry_store::ledger::KeyRecord;
use attestry_vault::VaultError;
use uuid::Uuid;

use super::{ClearanceService, documents::failed, review::Sides};
use crate::{
    ServiceError, boxed,
    kernel::{access::Stated, authorize::Action},
};

/// Most changes that are told of two lists.
const CHANGES_MAX: usize = 100;
/// Most files of a list by which it is found out in which folders the same things are.
const TRIED_MAX: usize = 1_000;
/// Longest file whose lines are counted, and most bytes of all of them.
const COUNTED_FILE_BYTES_MAX: u64 = 256 << 10;
const COUNTED_BYTES_MAX: u64 = 8 << 20;
/// Time after which no more lines are counted.
const COUNT_MAX: Duration = Duration::from_millis(300);

/// The lists of files of a submission, compared.
#[derive(Debug)]
pub struct Compared {
    /// What changed on each side since it was reviewed last; `None` if nobody reviewed it.
    pub since_review: Option<Vec<(Role, Difference)>>,
    /// From what was asked for to what was handed in; `None` unless both are there.
    pub sides: Option<Difference>,
}

/// What changed from one list of files to another. Files in which Git keeps its history are left out.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Difference {
    /// Changes by their kind, each in the order of names.
    pub changes: Vec<Change>,
    /// Changes that are not told.
    pub more: usize,
    /// Files that stayed what and where they were.
    pub same: usize,
    /// Whether one of the lists has files of Git's own.
    pub has_history: bool,
}

/// What became of a file.
#[derive(Debug, PartialEq, Eq)]
pub struct Change {
    /// What happened.
    pub kind: ChangeKind,
    /// The file as it is now, or as it was if it is gone.
    pub file: FileRecord,
    /// What was there before, if it was changed or moved.
    pub before: Option<FileRecord>,
    /// How many lines changed; `None` where they were not counted.
    pub lines: Option<LinesChanged>,
}

/// What can happen to a file, in the order in which it is told.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChangeKind {
    /// It has the same name and says something else.
    Changed,
    /// It says the same and has another name.
    Moved,
    /// It was not there.
    Added,
    /// It is not there any more.
    Removed,
}

/// A number of lines.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LinesChanged {
    /// Lines that came.
    pub added: usize,
    /// Lines that went.
    pub removed: usize,
}

impl Compared {
    fn changes(&mut self) -> impl Iterator<Item = &mut Change> {
        let since = self.since_review.iter_mut().flatten().map(|(_, difference)| difference);
        since.chain(self.sides.iter_mut()).flat_map(|difference| difference.changes.iter_mut())
    }
}

impl Difference {
    /// Whether any file of one list is in the other as well, however changed.
    #[must_use]
    pub fn shares_files(&self) -> bool {
        // Those that were in both come first, so the limit leaves one of them.
        self.same > 0 || self.changes.iter().any(|change| change.before.is_some())
    }
}

impl ClearanceService {
    /// Compares the lists of files of a submission; `None` if others have theirs compared for too long.
    /// The access is logged first.
    ///
    /// # Errors
    /// Those of [`crate::Service::open_sealed`], or a failing store or vault.
    #[boxed]
    pub async fn compare_files(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        stated: &Stated,
    ) -> Result<Option<Compared>, ServiceError> {
        let opened = (AccessAct::View, AccessObject::Record);
        self.kernel.open_sealed(caller, Action::ReadContent, submission, opened, stated).await?;
        let Some(turn) = self.comparisons.acquire().await else { return Ok(None) };
        let about = self.kernel.statements_about(submission).await?;
        let (now, reviewed) = match self.current_and_reviewed_sides(submission, &about).await {
            Err(ServiceError::Busy) => return Ok(None),
            sides => sides?,
        };
        let compared = tokio::task::spawn_blocking(move || (compared(&now, reviewed), turn));
        let (mut compared, turn) = compared.await.map_err(|error| failed(&error))?;

        let changes: Vec<&mut Change> = compared.changes().collect();
        let (mut texts, mut left) = (Vec::new(), COUNTED_BYTES_MAX);
        for change in &changes {
            texts.push(self.texts_of(submission, change, &mut left).await?);
        }
        let counted = tokio::task::spawn_blocking(move || {
            // Kept to the end, also if nobody waits for it any more.
            let _turn = turn;
            let end = Instant::now() + COUNT_MAX;
            let lines = texts.iter().map(|texts| lines_changed(texts.as_ref()?, end));
            lines.collect::<Vec<_>>()
        });
        let counted = counted.await.map_err(|error| failed(&error))?;
        for (change, lines) in changes.into_iter().zip(counted) {
            change.lines = lines;
        }
        // That took a while, in which it may have been locked.
        self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        Ok(Some(compared))
    }

    /// What a file said and says; `None` if that is no text, too long or gone, or only its name changed.
    async fn texts_of(
        &self,
        submission: Uuid,
        change: &Change,
        left: &mut u64,
    ) -> Result<Option<[String; 2]>, ServiceError> {
        let files = match change.kind {
            ChangeKind::Changed => [change.before.as_ref(), Some(&change.file)],
            ChangeKind::Moved => return Ok(None),
            ChangeKind::Added => [None, Some(&change.file)],
            ChangeKind::Removed => [Some(&change.file), None],
        };
        let mut texts = [String::new(), String::new()];
        for (text, file) in texts.iter_mut().zip(files) {
            let Some(file) = file else { continue };
            let Some(read) = self.short_text(submission, file.sha256, left).await? else {
                return Ok(None);
            };
            *text = read;
        }
        Ok(Some(texts))
    }

    async fn short_text(
        &self,
        submission: Uuid,
        sha256: Hash,
        left: &mut u64,
    ) -> Result<Option<String>, ServiceError> {
        let file = match self.kernel.vault.open_file(submission, sha256, None).await {
            Ok(file) => file,
            // It was erased since.
            Err(VaultError::FileUnknown { .. } | VaultError::ObjectKeyGone { .. }) => {
                return Ok(None);
            }
            Err(error) => return Err(error.into()),
        };
        if file.size > COUNTED_FILE_BYTES_MAX.min(*left) {
            return Ok(None);
        }
        *left -= file.size;
        let bytes = file.into_bytes().await.map_err(VaultError::from)?;
        Ok(String::from_utf8(bytes).ok().filter(|text| is_text(text)))
    }
}

fn is_text(text: &str) -> bool {
    !text.chars().any(|it| it.is_control() && !it.is_whitespace())
}

fn compared(now: &[Manifest], reviewed: Option<Sides>) -> Compared {
    let since = |reviewed: Sides| {
        let changed = now.iter().filter_map(|side| {
            let earlier = reviewed.iter().rfind(|earlier| earlier.role() == side.role())?;
            Some((side.role(), difference(earlier.files(), side.files())))
        });
        changed.collect()
    };
    Compared {
        since_review: reviewed.map(since),
        sides: match now {
            [request, deliverable] => Some(difference(request.files(), deliverable.files())),
            _ => None,
        },
    }
}

fn difference(before: &[FileRecord], now: &[FileRecord]) -> Difference {
    let all = before.len() + now.len();
    let (before, now) = (without_history(before), without_history(now));
    let has_history = before.len() + now.len() < all;
    let (was_in, is_in) = folders(&before, &now);
    let mut left: HashMap<Name<'_>, &FileRecord> =
        before.iter().map(|file| (Name::new(was_in, file), *file)).collect();
    let (mut same, mut changed, mut new) = (0, Vec::new(), Vec::new());
    for file in now {
        match left.remove(&Name::new(is_in, file)) {
            Some(earlier) if earlier.sha256 == file.sha256 => same += 1,
            Some(earlier) => changed.push((ChangeKind::Changed, file, Some(earlier))),
            None => new.push(file),
        }
    }
    let mut gone: HashMap<Hash, Vec<&FileRecord>> = HashMap::new();
    for file in left.into_values() {
        gone.entry(file.sha256).or_default().push(file);
    }
    let (mut moved, mut added) = (Vec::new(), Vec::new());
    for file in new {
        // All empty files say the same.
        let earlier = gone.get_mut(&file.sha256).filter(|_| file.size > 0).and_then(Vec::pop);
        match earlier {
            Some(earlier) => moved.push((ChangeKind::Moved, file, Some(earlier))),
            None => added.push((ChangeKind::Added, file, None)),
        }
    }
    let mut removed: Vec<_> =
        gone.into_values().flatten().map(|file| (ChangeKind::Removed, file, None)).collect();
    removed
        .sort_unstable_by(|(_, one, _), (_, other, _)| one.path.as_str().cmp(other.path.as_str()));
    let changes: Vec<_> = changed.into_iter().chain(moved).chain(added).chain(removed).collect();
    let more = changes.len().saturating_sub(CHANGES_MAX);
    let told = changes.into_iter().take(CHANGES_MAX).map(|(kind, file, before)| Change {
        kind,
        file: file.clone(),
        before: before.cloned(),
        lines: None,
    });
    Difference { changes: told.collect(), more, same, has_history }
}

/// Whether git keeps earlier versions in this file.
#[must_use]
pub fn is_history(file: &FileRecord) -> bool {
    file.path.split('/').any(|name| name == ".git")
}

/// The files that people work on.
fn without_history(files: &[FileRecord]) -> Vec<&FileRecord> {
    files.iter().filter(|file| !is_history(file)).collect()
}

/// The name of a file within a folder, or whole if it is elsewhere.
#[derive(PartialEq, Eq, Hash)]
struct Name<'a> {
    is_elsewhere: bool,
    name: &'a str,
}

impl<'a> Name<'a> {
    /// Every file is in the folder without a name.
    fn new(folder: &str, file: &'a FileRecord) -> Self {
        let path = file.path.as_str();
        match path.strip_prefix(folder).and_then(|rest| rest.strip_prefix('/')) {
            Some(name) => Self { is_elsewhere: false, name },
            None => Self { is_elsewhere: !folder.is_empty(), name: path },
        }
    }
}

/// The folder of each list whose files are compared by their names in it: lists name the folder that
/// was chosen, which is often called otherwise the next time.
fn folders<'a>(before: &[&'a FileRecord], now: &[&'a FileRecord]) -> (&'a str, &'a str) {
    let tried = || now.iter().step_by(now.len() / TRIED_MAX + 1);
    let (mut best, mut most) = (("", ""), 0);
    for was_in in ["", largest_folder(before)] {
        let names: HashSet<Name<'_>> = before.iter().map(|file| Name::new(was_in, file)).collect();
        for is_in in ["", largest_folder(now)] {
            let shared = tried().filter(|file| names.contains(&Name::new(is_in, file))).count();
            if shared > most {
                (best, most) = ((was_in, is_in), shared);
            }
        }
    }
    best
}

/// The outermost folder with the most files; they are in the order of their paths.
fn largest_folder<'a>(files: &[&'a FileRecord]) -> &'a str {
    let groups = files.chunk_by(|one, next| outermost(one) == outermost(next));
    let folders = groups.filter_map(|group| Some((group.len(), outermost(group.first()?)?)));
    folders.max_by_key(|(files, _)| *files).map_or("", |(_, folder)| folder)
}

fn outermost(file: &FileRecord) -> Option<&str> {
    file.path.split_once('/').map(|(folder, _)| folder)
}

/// `None` if there was no time to find out.
fn lines_changed([before, now]: &[String; 2], end: Instant) -> Option<LinesChanged> {
    let difference = diff::lines(before, now, end);
    let changes = difference.ops().iter().filter(|part| part.tag() != DiffTag::Equal);
    let lines = changes.fold(LinesChanged::default(), |lines, part| LinesChanged {
        added: lines.added + part.new_range().len(),
        removed: lines.removed + part.old_range().len(),
    });
    // Past it, whatever was not looked at counts as changed.
    (Instant::now() < end).then_some(lines)
}

#[cfg(test)]
mod tests {
    use attestry_proof::manifest::SALT_BYTES;

    use super::*;

    /// Files from lines such as `a/b.txt=what it says`.
    fn files(lines: &[&str]) -> Vec<FileRecord> {
        let file = |line: &&str| {
            let (path, text) = line.split_once('=').unwrap();
            FileRecord {
                path: path.into(),
                size: text.len() as u64,
                media_type: "text/plain".into(),
                sha256: Hash::of(text.as_bytes()),
                salt: [0; SALT_BYTES],
            }
        };
        lines.iter().map(file).collect()
    }

    fn told(difference: &Difference) -> Vec<String> {
        let line = |change: &Change| {
            let before = change.before.as_ref().map_or("", |file| file.path.as_str());
            format!("{:?} {} {before}", change.kind, change.file.path)
        };
        difference.changes.iter().map(line).collect()
    }

    #[test]
    fn each_file_is_told_once_whatever_its_folder_is_called() {
        let old = ["w/.git/HEAD=1", "w/a=one", "w/b=two", "w/c=three", "w/d=four", "w/e="];
        let new = ["w-2/a=one", "w-2/b=2", "w-2/f=", "w-2/g=five", "w-2/x/c=three"];
        let found = difference(&files(&old), &files(&new));
        let expected = [
            "Changed w-2/b w/b",
            "Moved w-2/x/c w/c",
            "Added w-2/f ",
            "Added w-2/g ",
            "Removed w/d ",
            "Removed w/e ",
        ];
        assert_eq!(told(&found), expected);
        assert_eq!((found.same, found.more, found.has_history), (1, 0, true));
        assert!(found.shares_files());
    }

    #[test]
    fn a_repository_is_found_beside_other_files() {
        let request = files(&["brief.txt=Mend it.", "repo/a=one", "repo/b=two"]);
        let deliverable = files(&["a=one", "b=2", "brief.txt=Mended."]);
        let found = difference(&request, &deliverable);
        let expected = ["Changed b repo/b", "Added brief.txt ", "Removed brief.txt "];
        assert_eq!(told(&found), expected);
        assert!(!found.has_history);
    }

    #[test]
    fn lists_without_a_common_file_are_no_two_versions() {
        let found = difference(&files(&["mail.txt=Write."]), &files(&["memo.txt=Written."]));
        assert_eq!(told(&found), ["Added memo.txt ", "Removed mail.txt "]);
        assert!(!found.shares_files());
        let same = difference(&files(&["a=one"]), &files(&["a=one"]));
        assert_eq!(same, Difference { same: 1, ..Difference::default() });
        assert!(same.shares_files());
    }

    #[test]
    fn no_more_changes_are_told_than_fit() {
        let lines: Vec<String> =
            (100..203).map(|number| format!("{number}=text {number}")).collect();
        let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
        let found = difference(&[], &files(&lines));
        assert_eq!((found.changes.len(), found.more), (CHANGES_MAX, 3));
    }

    #[test]
    fn lines_are_counted_while_there_is_time() {
        let texts = ["a\nb\nc\n", "a\nB\nc\nd\n"].map(str::to_owned);
        let end = Instant::now() + Duration::from_secs(60);
        assert_eq!(lines_changed(&texts, end), Some(LinesChanged { added: 2, removed: 1 }));
        assert_eq!(lines_changed(&texts, Instant::now()), None);
        assert!(is_text("a\tb\r\n") && !is_text("a\u{7}") && !is_text("\0"));
    }
}
