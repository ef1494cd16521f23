//! Makes cleaned or anonymized copies of files and folders.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use super::git::{FILE, PROGRAM, Repositories};
use super::verify::{Failure, LEFT_OUT, Names};
use super::{Effect, Hidden, Job, Note, Removed};
use crate::anonymize::passages::Spots;
use crate::anonymize::pictures::Album;
use crate::anonymize::{Plan, PlanError, Probe, Replacer};
use crate::input::File;
use crate::limits::Budget;
use crate::report::Reason;
use crate::scan::Scanner;

/// Copies files without their hidden content and, given a plan, without its values.
#[derive(Clone, Debug)]
pub struct Copier<'s> {
    scanner: &'s Scanner,
    /// The same for the jobs, without engines.
    reader: Arc<Scanner>,
    hidden: Hidden,
    allows_unread_images: bool,
    anonymizing: Option<(Arc<Replacer>, Arc<Scanner>)>,
    /// Set to make trial copies with the plan so far: to put their pictures into an album, or else only to strip them.
    surveying: Option<(Arc<Replacer>, Option<Arc<Album>>)>,
}

/// What became of one file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Copied {
    /// The name of the original; for a file of a rewritten repository, that of the repository.
    pub original: String,
    /// The name of the copy.
    pub name: String,
    /// The copy; `None` if the file was refused, which a note explains.
    pub bytes: Option<Vec<u8>>,
    /// Why a file that is only cleaned was copied as it is.
    pub unchanged: Option<Reason>,
    /// Why a refused file could not be read.
    pub(crate) unreadable: Option<Reason>,
    /// Hidden content that is gone.
    pub removed: Vec<Removed>,
    /// Losses, changes and refusals.
    pub notes: Vec<Note>,
    /// Occurrences replaced or redacted, by row of the plan.
    pub replaced: BTreeMap<usize, u64>,
    /// The stand-ins as they were written, up to some hundred.
    #[doc(hidden)]
    pub inserted: std::collections::BTreeSet<String>,
}

impl Note {
    /// Whether a whole file is missing from the copies: an input, or a file inside one.
    #[must_use]
    pub fn is_missing_file(&self) -> bool {
        self.effect == Effect::Refused || self.code == LEFT_OUT
    }
}

impl<'s> Copier<'s> {
    /// A copier that cleans. It has the scanner's limits and OCR engine.
    #[must_use]
    pub fn new(scanner: &'s Scanner) -> Self {
        Self {
            scanner,
            reader: Arc::new(Scanner { ocr: None, recognizer: None, ..scanner.clone() }),
            hidden: Hidden::default(),
            allows_unread_images: false,
            anonymizing: None,
            surveying: None,
        }
    }

    /// A copier whose copies are discarded, and which puts the pictures that they would have into an album.
    pub(crate) fn surveying(
        scanner: &'s Scanner,
        replacer: Arc<Replacer>,
        album: Arc<Album>,
    ) -> Self {
        Self { surveying: Some((replacer, Some(album))), ..Self::new(scanner) }
    }

    /// A copier that converts and removes what anonymizing does, and replaces nothing.
    pub(crate) fn stripping(scanner: &'s Scanner) -> Result<Self, PlanError> {
        let nothing = Arc::new(Replacer::new(Vec::new(), scanner)?);
        Ok(Self { surveying: Some((nothing, None)), ..Self::new(scanner) })
    }

    /// The same with another choice for hidden cells that the work depends on.
    #[must_use]
    pub const fn with_hidden(mut self, hidden: Hidden) -> Self {
        self.hidden = hidden;
        self
    }

    /// The same for a user who sees each image, and can draw on it. The scan of a copy still reports it as not read.
    pub(crate) const fn with_unread_images(mut self, are_allowed: bool) -> Self {
        self.allows_unread_images = are_allowed;
        self
    }

    /// The same, carrying out a plan. Each copy is read again, and refused if a planned value remains.
    ///
    /// # Errors
    /// [`PlanError`], for a row that cannot be carried out.
    pub fn with_plan(mut self, plan: &Plan) -> Result<Self, PlanError> {
        let replacer = Arc::new(Replacer::checked(plan, self.scanner)?);
        let verifier = self.scanner.probing(Probe::verifying(Arc::clone(&replacer)));
        self.anonymizing = Some((replacer, Arc::new(verifier)));
        Ok(self)
    }

    fn job(&self) -> Job {
        let (replacer, verifier) = self.anonymizing.clone().unzip();
        let (so_far, album) = self.surveying.clone().unzip();
        let replacer = replacer.or(so_far);
        let is_stripping = matches!(album, Some(None));
        let (hidden, ocr) = (self.hidden, self.scanner.ocr.clone().filter(|_| !is_stripping));
        Job {
            hidden,
            reader: Some(Arc::clone(&self.reader)),
            ocr,
            replacer,
            verifier,
            album: album.flatten(),
            allows_unread_images: self.allows_unread_images,
            ..Job::new(Budget::new(self.scanner.limits))
        }
    }

    /// Copies one file. Its name may have folders, with `/` between them.
    #[must_use]
    pub fn copy(&self, name: &str, bytes: &[u8]) -> Copied {
        self.file(name, bytes, true, &mut Names::default()).0
    }

    /// The copy, and the edits that its passages took.
    fn file(
        &self,
        name: &str,
        bytes: &[u8],
        must_be_read: bool,
        names: &mut Names,
    ) -> (Copied, Vec<Spots>) {
        let (mut job, path) = (self.job(), [name.to_owned()]);
        let (mut copy, unchanged) = match job.verified(&path, bytes, must_be_read) {
            Ok(copy) => (copy.into_owned(), None),
            Err(Failure::Unreadable(reason)) if !job.is_anonymizing() => {
                (bytes.to_vec(), Some(reason))
            }
            Err(failure) => return (refused(name, &failure), Vec::new()),
        };
        let mut renamed = job.replace_path(name);
        let edits = self.replace_passages(&mut job, name, (&mut renamed, &mut copy));
        let renamed = names.unique(&job, renamed);
        (Copied { unchanged, ..finished(job, name, renamed, copy) }, edits)
    }

    /// A job that only makes these edits, in a copy that is already anonymized.
    fn rewording(&self, spots: Spots) -> Option<Job> {
        let replacer = self.anonymizing.as_ref()?.0.rewording(spots, self.scanner).ok()?;
        Some(Job {
            replacer: Some(Arc::new(replacer)),
            ..Job::new(Budget::new(self.scanner.limits))
        })
    }

    /// Replaces the accepted passages of an original in its copy. A passage may quote the wording of another, so this takes
    /// rounds. What fails here is found by the [`DecisionCheck`](crate::anonymize::DecisionCheck).
    fn replace_passages(
        &self,
        job: &mut Job,
        original: &str,
        (name, copy): (&mut String, &mut Vec<u8>),
    ) -> Vec<Spots> {
        const ROUNDS_MAX: usize = 4;
        let Some((plan, _)) = &self.anonymizing else { return Vec::new() };
        let (mut waiting, mut made) = (plan.passages_in(original), Vec::new());
        while !waiting.is_empty() && made.len() < ROUNDS_MAX {
            let spots = Spots::of(plan, &mut waiting, &self.scanner.text_of_copy(name, copy).body);
            let Some(mut round) = self.rewording(spots.clone()).filter(|_| !spots.is_empty())
            else {
                break;
            };
            let Ok(new) =
                round.verified(std::slice::from_ref(name), copy, false).map(Cow::into_owned)
            else {
                break;
            };
            (*name, *copy) = (round.replace_path(name), new);
            for (row, count) in round.replaced {
                *job.replaced.entry(row).or_default() += count;
            }
            job.inserted.extend(round.inserted);
            for Note { effect, code, message, .. } in round.notes {
                if job.notes.iter().all(|known| known.code != code) {
                    job.note(&[original.to_owned()], effect, code, message);
                }
            }
            made.push(spots);
        }
        made
    }

    /// The files of a rewritten repository, without the passages that its work tree has lost.
    fn replace_in_history(
        &self,
        spots: &Spots,
        files: BTreeMap<String, Vec<u8>>,
    ) -> Result<BTreeMap<String, Vec<u8>>, Reason> {
        let Some(mut job) = self.rewording(spots.clone()).filter(|_| !spots.is_empty()) else {
            return Ok(files);
        };
        let mut repositories = Repositories::among(files.keys());
        for (name, bytes) in files {
            repositories.take(&name, bytes);
        }
        repositories.fresh(&mut job, &[])
    }

    /// Copies files by name, and calls `done` with each copy as it is made. `read` gives a file's bytes and whether it
    /// is executable. Of a git repository among the files, cleaning leaves one commit and anonymizing the history.
    ///
    /// # Errors
    /// The first error of `read` or `done`.
    pub fn copy_all<E>(
        &self,
        names: &[&str],
        mut read: impl FnMut(&str) -> Result<(Vec<u8>, bool), E>,
        mut done: impl FnMut(Copied) -> Result<(), E>,
    ) -> Result<(), E> {
        let (mut repositories, mut taken) = (Repositories::among(names), Names::default());
        let mut in_history = Spots::default();
        for name in names {
            let (bytes, is_executable) = read(name)?;
            let Some(bytes) = repositories.take(name, bytes) else { continue };
            let is_in_repository = repositories.has_in_work_tree(name);
            let (copied, edits) = self.file(name, &bytes, !is_in_repository, &mut taken);
            edits
                .iter()
                .filter(|_| is_in_repository)
                .for_each(|it| in_history.extend_for_history(it));
            if let Some(copy) = copied.bytes.as_ref().filter(|_| {
                is_in_repository && self.anonymizing.is_none() && self.surveying.is_none()
            }) {
                repositories.keep(name, if is_executable { PROGRAM } else { FILE }, copy);
            }
            done(copied)?;
        }
        for root in repositories.roots() {
            let mut job = self.job();
            let files = repositories.copy(&mut job, &[], root);
            let files = files
                .and_then(|it| self.replace_in_history(&in_history, it))
                .map_err(Failure::Unreadable);
            let files = match files.and_then(|files| verified(&job, files)) {
                Ok(files) => files,
                Err(failure) => {
                    done(refused(root, &failure))?;
                    continue;
                }
            };
            // The last file is a reference, which no other repository has; it carries the record of them all.
            let mut files = files.into_iter();
            let last = files.next_back();
            for (name, bytes) in files {
                done(finished(self.job(), root, name, bytes))?;
            }
            if let Some((name, bytes)) = last {
                done(finished(job, root, name, bytes))?;
            }
        }
        Ok(())
    }
}

/// The files of a repository, unless a planned value remains in them.
fn verified(
    job: &Job,
    files: BTreeMap<String, Vec<u8>>,
) -> Result<BTreeMap<String, Vec<u8>>, Failure> {
    let verdict = job.verifier.as_ref().map(|verifier| {
        verifier
            .verify(files.iter().map(|(name, bytes)| File::of(name, bytes.as_slice())).collect())
    });
    match verdict.and_then(|verdict| verdict.remains) {
        Some(remains) => Err(Failure::Unsafe(format!("{remains}, so the copy has no history."))),
        None => Ok(files),
    }
}

fn finished(job: Job, original: &str, name: String, bytes: Vec<u8>) -> Copied {
    let Job { removed, notes, replaced, inserted, .. } = job;
    Copied {
        original: original.to_owned(),
        name,
        bytes: Some(bytes),
        unchanged: None,
        unreadable: None,
        removed,
        notes,
        replaced,
        inserted,
    }
}

fn refused(name: &str, failure: &Failure) -> Copied {
    let (path, message) = (vec![name.to_owned()], failure.message());
    let note = Note { path, effect: Effect::Refused, code: "refused", message };
    let unreadable = if let Failure::Unreadable(reason) = failure { Some(*reason) } else { None };
    Copied { original: name.to_owned(), unreadable, notes: vec![note], ..Copied::default() }
}
