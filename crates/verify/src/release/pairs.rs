//! The members of a release one after the other, for whoever uses them: each is verified before it is
//! handed over, and what is not verified is not handed over.

mod index;
mod lookup;

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use attestry_proof::manifest::Manifest;
use attestry_proof::payload::effort::{EffortBasis, Occupation, OnTheJob, Seniority};
use attestry_proof::payload::release::Release;
use attestry_proof::release::{Facts, LINE_BYTES, MemberList, MemberOpenings};
use attestry_proof::size::LeafIndex;
use serde::Serialize;
use uuid::Uuid;

pub use self::index::PairIndex;
pub use self::lookup::Place;
use super::attested::Judge;
use super::evaluation::{EvaluationSet, Stated, TaskRow, occupation_title};
use super::finding::{FileFault, ReleaseFault};
use super::lines::Lines;
use super::lists::{Found, Lists, Unreadable};
use super::report::{ReleaseFinding, ReleaseReport};
use super::scan::{Scan, attested};
use super::sharing::{FileVersion, STAGING, Version, WORK};
use super::tally::{Progress, Tally};
use super::words::Words;
use super::{
    Handling, MEMBERS, ReleaseFolder, STATEMENTS, SUBMISSIONS, beside, keys_known, place_in,
    require_all, taken_along_at, the_release, words_about,
};
use crate::arguments::{Arguments, InputError};
use crate::pool;
use crate::report::Report;
use crate::run::{Examined, cancelled, examine, interrupted, read_followed, require_followed};
use crate::settle::KnownKeys;
use crate::verifier::Verifier;

/// Members that each thread verifies before any is handed over.
const MEMBERS_PER_THREAD: usize = 16;
/// Bytes of their lists after which no further one is read.
const READ_BYTES_MAX: usize = 16 << 20;
/// The code of the finding for a file that is not in the release.
const EXTRA: &str = "file-extra";

/// What was asked for, and the work that answered it: both are as released and may be used.
#[derive(Clone, Debug, Serialize)]
pub struct Pair {
    /// The submission.
    pub submission: Uuid,
    /// Files of the request.
    pub request: Vec<PairFile>,
    /// Files of the deliverable.
    pub deliverable: Vec<PairFile>,
    /// In which occupation it was done, as its contractor stated. The title is the classification's.
    pub occupation: Option<Occupation>,
    /// What it took, as its contractor stated.
    pub effort: Option<PairEffort>,
}

/// A file of one side.
#[derive(Clone, Debug, Serialize)]
pub struct PairFile {
    /// Where it is in the directory.
    pub path: String,
    /// Its path within the request or deliverable.
    pub name: String,
    /// Its media type.
    pub media_type: String,
    /// Bytes.
    pub size: u64,
    /// SHA-256, hex.
    pub sha256: String,
}

/// What a piece of work took.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct PairEffort {
    /// Time spent, in minutes.
    pub minutes: u32,
    /// How that is known.
    pub basis: EffortBasis,
    /// Seniority in the occupation at the time.
    pub seniority: Seniority,
    /// Whether it was done on the job rather than for the submission.
    pub on_the_job: bool,
}

/// Some members, in ascending order.
#[derive(Clone, Debug, Default, Serialize)]
pub struct PairsRead {
    /// Those that are verified.
    pub pairs: Vec<Pair>,
    /// What is wrong with others, and the files that belong to no member. Such a file costs no member, unless the release
    /// was opened strictly.
    pub findings: Vec<ReleaseFinding>,
    /// Whether the lists cannot be read any further, so that the remaining members never come.
    pub is_cut_short: bool,
}

/// Why no member can be handed over.
#[derive(Debug, thiserror::Error)]
pub enum PairsError {
    /// The input is unusable.
    #[error(transparent)]
    Input(#[from] InputError),
    /// Statement, checkpoint or list of members do not verify, so nothing says what the members are.
    #[error("the release is not verified")]
    NotVerified(Box<Report>),
}

/// Which release to read, and how.
#[derive(Clone, Debug, Default)]
pub struct Source {
    /// The release.
    pub directory: PathBuf,
    /// The trust policy.
    pub trust: PathBuf,
    /// The state file of `attestry sync`.
    pub status: Option<PathBuf>,
    /// The number of threads, if not one for each core.
    pub jobs: Option<NonZeroUsize>,
    /// Whether links, litter and extra files keep a member from being read.
    pub is_strict: bool,
    /// Read only the members after this one.
    pub after: Option<Uuid>,
}

/// The outcome for one member.
#[derive(Debug)]
pub struct Checked {
    /// The member and its task, if they are verified.
    pub pair: Option<(Pair, TaskRow)>,
    /// What is wrong with it, and its extra files.
    pub findings: Vec<ReleaseFinding>,
}

/// A release on disk whose statement and list of members are verified. It waits for a process that is updating the
/// directory, and never reports that process's unfinished work as damage. Each read takes account of a new sync.
pub struct Pairs {
    source: Source,
    /// The directory as it was opened; `None` for its own writer.
    version: Option<Version>,
    status_version: FileVersion,
    folder: PathBuf,
    release: Release,
    /// Position of the release in the log.
    index: LeafIndex,
    handling: Handling,
    verifier: Verifier,
    keys: KnownKeys,
    words: Words,
    set: EvaluationSet,
    /// Members that the release commits to, in case the list changes while it is read again.
    committed: MemberList,
    /// `None` at the end.
    lists: Option<Lists>,
    jobs: NonZeroUsize,
    progress: Progress,
    /// What was found before the first member.
    findings: Vec<ReleaseFinding>,
}

impl Source {
    /// All members, not strictly.
    #[must_use]
    pub fn new(
        directory: &Path,
        trust: &Path,
        status: Option<&Path>,
        jobs: Option<NonZeroUsize>,
    ) -> Self {
        let (directory, trust, status) =
            (directory.into(), trust.into(), status.map(Path::to_owned));
        Self { directory, trust, status, jobs, ..Self::default() }
    }
}

impl Pairs {
    /// Verifies everything but the members. `status` is what `attestry sync` kept of the log: what was taken back
    /// by then is not handed over. `jobs` is one thread for each core if nobody says.
    ///
    /// # Errors
    /// See [`PairsError`].
    pub fn open(
        directory: &Path,
        trust: &Path,
        status: Option<&Path>,
        jobs: Option<NonZeroUsize>,
    ) -> Result<Self, PairsError> {
        Self::open_source(&Source::new(directory, trust, status, jobs), &Progress::default())
    }

    /// As [`Pairs::open`], but links and litter are findings.
    ///
    /// # Errors
    /// See [`PairsError`].
    pub fn open_strictly(
        directory: &Path,
        trust: &Path,
        status: Option<&Path>,
        jobs: Option<NonZeroUsize>,
    ) -> Result<Self, PairsError> {
        let source = Source { is_strict: true, ..Source::new(directory, trust, status, jobs) };
        Self::open_source(&source, &Progress::default())
    }

    /// As [`Pairs::open`]. `waiting` reports a wait for a writer, and can cancel it.
    ///
    /// # Errors
    /// See [`PairsError`].
    #[doc(hidden)]
    pub fn open_source(source: &Source, waiting: &Progress) -> Result<Self, PairsError> {
        let directory = &source.directory;
        loop {
            let version =
                Version::settled(directory, waiting).ok_or_else(|| cancelled(directory))?;
            match Self::open_as_writer(source) {
                Ok(pairs) => return Ok(Self { version: Some(version), ..pairs }),
                Err(_) if Version::of(directory) != version => {}
                Err(PairsError::NotVerified(mut report)) if version.is_interrupted() => {
                    report.releases.iter_mut().for_each(ReleaseReport::attribute_to_interruption);
                    return Err(PairsError::NotVerified(report));
                }
                Err(PairsError::Input(InputError::NoRelease { .. } | InputError::NoStatement))
                    if version.is_interrupted() =>
                {
                    return Err(interrupted(directory).into());
                }
                Err(error) => return Err(error),
            }
        }
    }

    /// As [`Pairs::open`], for the process that holds the directory's lock.
    ///
    /// # Errors
    /// See [`PairsError`].
    #[doc(hidden)]
    pub fn open_as_writer(source: &Source) -> Result<Self, PairsError> {
        let (directory, status, jobs) = (&*source.directory, source.status.as_deref(), source.jobs);
        let (handling, status_version) = (Handling::new(source.is_strict), FileVersion::of(status));
        let no_release = || InputError::NoRelease { path: directory.to_owned() };
        let folder = ReleaseFolder::at(directory).ok_or_else(no_release)?;
        let arguments = Arguments {
            jobs,
            status: status.map(Path::to_owned),
            ..Arguments::of(vec![directory.to_owned()], source.trust.clone())
        };
        let followed = read_followed(&arguments)?;
        let Examined { verifier, statements, mut report, .. } = examine(&arguments)?;
        if !report.verified {
            return Err(PairsError::NotVerified(Box::new(report)));
        }
        let named = || statements.iter().map(|(name, verdict)| (name.as_str(), verdict));
        if let Some(followed) = &followed {
            require_followed(&arguments, &folder, named(), followed)?;
        }
        let (own, tally, extra) = (folder.own(named()), Tally::default(), Tally::default());
        let stated = the_release(&own, followed.as_ref(), &tally);
        let committed = read_members(directory, &tally);
        if let Some(stated) = &stated {
            require_all(stated.release, &committed, &tally);
        }
        let lists = Lists::open(directory, true).map_err(|(name, source)| {
            tally.fault(ReleaseFault::Unreadable { name, source });
        });
        let (Some(stated), Ok(lists), true) = (stated, lists, tally.is_clean()) else {
            report.releases.push(ReleaseReport::unknown(directory, tally));
            report.decide();
            return Err(PairsError::NotVerified(Box::new(report)));
        };
        if source.after.is_none() {
            beside::look(directory, &handling, &extra);
        }
        Ok(Self {
            source: source.clone(),
            version: None,
            status_version,
            folder: directory.to_owned(),
            words: words_about(taken_along_at(directory), &own, &stated, (followed.as_ref(), None)),
            keys: keys_known(&verifier, &own, followed.as_ref()),
            set: EvaluationSet::open(directory),
            release: stated.release.clone(),
            index: stated.index,
            handling,
            verifier,
            committed,
            lists: Some(lists),
            jobs: jobs.unwrap_or_else(pool::all_cores),
            progress: Progress::default(),
            findings: findings(extra),
        })
    }

    /// What the service stated about the release.
    #[must_use]
    pub const fn release(&self) -> &Release {
        &self.release
    }

    /// The litter that was found so far. None of it is in a pair.
    #[must_use]
    pub fn ignored(&self) -> Vec<String> {
        self.handling.ignored()
    }

    /// The next members, some at a time; `None` after the last.
    pub fn read(&mut self) -> Option<PairsRead> {
        self.read_with_tasks().map(|(read, _)| read)
    }

    /// The same, with each pair's row of `tasks.jsonl`, derived from its verified files.
    #[doc(hidden)]
    pub fn read_with_tasks(&mut self) -> Option<(PairsRead, Vec<TaskRow>)> {
        loop {
            let source = match self.try_read() {
                Ok(read) => return read,
                Err(source) => source,
            };
            match Self::open_source(&source, &Progress::default()) {
                Ok(reopened) => *self = reopened,
                Err(error) => {
                    let source = std::io::Error::other(error);
                    let fault = ReleaseFault::Unreadable { name: STATEMENTS, source };
                    let (pairs, findings) = (Vec::new(), vec![ReleaseFinding::from(&fault)]);
                    return Some((PairsRead { pairs, findings, is_cut_short: true }, Vec::new()));
                }
            }
        }
    }

    /// As [`Self::read_with_tasks`], but it never waits.
    ///
    /// # Errors
    /// The directory or the state file has changed. Open this source to continue.
    #[doc(hidden)]
    pub fn try_read(&mut self) -> Result<Option<(PairsRead, Vec<TaskRow>)>, Box<Source>> {
        let Some(mut lists) = self.lists.take() else { return Ok(None) };
        if !self.is_current() {
            return Err(Box::new(self.source.clone()));
        }
        let mut read =
            PairsRead { findings: std::mem::take(&mut self.findings), ..PairsRead::default() };
        let (mut found, mut rows) = (Vec::new(), Vec::new());
        let (mut is_end, mut bytes) = (false, 0);
        while !is_end
            && found.len() < self.jobs.get() * MEMBERS_PER_THREAD
            && bytes < READ_BYTES_MAX
        {
            let next = self.next_listed(&mut lists, &mut read.findings, &mut read.is_cut_short);
            is_end = next.is_none();
            bytes += next.as_ref().map_or(0, Found::bytes);
            found.extend(next);
        }
        for checked in pool::map(self.jobs, &found, |found| self.verify(found, Tally::default())) {
            let (pair, row) = checked.pair.unzip();
            read.pairs.extend(pair);
            rows.extend(row);
            read.findings.extend(checked.findings);
        }
        if is_end {
            self.finish_lists(&lists, &mut read.findings, &mut read.is_cut_short);
        }
        if read.findings.iter().any(ReleaseFinding::is_damage) && !self.is_unchanged() {
            return Err(Box::new(self.source.clone()));
        }
        self.attribute_to_interruption(&mut read.findings);
        self.source.after = found.last().map(|it| it.member.submission).or(self.source.after);
        self.lists = Some(lists).filter(|_| !is_end);
        Ok(Some((read, rows)))
    }

    /// The next member whose records are in order; `None` at the end of the lists.
    fn next_listed(
        &self,
        lists: &mut Lists,
        found: &mut Vec<ReleaseFinding>,
        is_cut_short: &mut bool,
    ) -> Option<Found> {
        loop {
            let tally = Tally::unlimited();
            let next = lists.next(&self.words, &tally, &self.progress);
            let next = next.and_then(|next| next.map(|next| self.require(lists, next)).transpose());
            let next = next.unwrap_or_else(|(name, source)| {
                tally.fault(ReleaseFault::Unreadable { name, source });
                *is_cut_short = true;
                None
            });
            let submission = next.as_ref().map(|it| it.member.submission);
            if submission.is_some() && submission <= self.source.after {
                continue;
            }
            let (faults, id) = (findings(tally), submission.map(|id| id.to_string()));
            let is_refused = id.is_some() && faults.iter().any(|fault| fault.submission == id);
            found.extend(faults);
            if !is_refused {
                return next;
            }
        }
    }

    fn finish_lists(
        &self,
        lists: &Lists,
        found: &mut Vec<ReleaseFinding>,
        is_cut_short: &mut bool,
    ) {
        *is_cut_short |=
            lists.listed.ended_early || lists.listed.members.count() < self.committed.count();
        found.extend(self.others(lists));
    }

    /// Whether the directory and the state file are still those that were opened.
    #[doc(hidden)]
    #[must_use]
    pub fn is_current(&self) -> bool {
        FileVersion::of(self.source.status.as_deref()) == self.status_version && self.is_unchanged()
    }

    fn is_unchanged(&self) -> bool {
        self.version.as_ref().is_none_or(|version| *version == Version::of(&self.folder))
    }

    fn attribute_to_interruption(&self, found: &mut [ReleaseFinding]) {
        if !self.version.as_ref().is_some_and(Version::is_interrupted) {
            return;
        }
        for finding in found.iter_mut().filter(|it| it.is_damage()) {
            if finding.code != EXTRA {
                *finding = ReleaseFinding::interrupted(finding.submission.take());
            } else if finding.path.as_deref().is_some_and(may_be_left_by_writer) {
                // Like any extra file, it costs no member.
                *finding = ReleaseFinding::interrupted(None);
            }
        }
    }

    /// The member just read is the one that the release commits to at its place.
    fn require(&self, lists: &Lists, found: Found) -> Result<Found, Unreadable> {
        let place = lists.listed.members.count() - 1;
        match self.committed.has(place, &found.member) {
            true => Ok(found),
            false => Err((MEMBERS, std::io::Error::other("changed while it was being read"))),
        }
    }

    fn verify(&self, found: &Found, tally: Tally) -> Checked {
        let submission = found.member.submission;
        let path = format!("{SUBMISSIONS}/{submission}");
        if self.folder.join(&path).is_symlink() {
            tally.fault(ReleaseFault::File { path, fault: FileFault::SymbolicLink });
            return Checked { pair: None, findings: findings(tally) };
        }
        let statements = attested(found);
        let facts = statements.iter().map(|it| Stated::facts_knowing(it, Some(&self.verifier)));
        let facts = Vec::from_iter(facts.flatten().map(|(_, facts)| facts));
        let (row, verified) = self.row(found, &facts).unzip();
        let scan = Scan { verified: verified.as_deref().unwrap_or_default(), ..self.scan(&tally) };
        let openings = scan.alone(found, &statements);
        let is_sound =
            if self.handling.is_strict { tally.is_clean() } else { !tally.has_other_than(EXTRA) };
        let pair = match (openings.filter(|_| is_sound), row) {
            (Some(openings), Some(row)) => Some((self.pair(&openings, &facts), row)),
            (Some(_), None) => {
                tally.fault(ReleaseFault::File { path, fault: FileFault::Unsteady });
                None
            }
            (None, _) => None,
        };
        Checked { pair, findings: findings(tally) }
    }

    /// The task of a member that may be used, and the files of its request that need not be read again. `None` if one
    /// of those is damaged.
    fn row(&self, found: &Found, facts: &[Facts]) -> Option<(TaskRow, Vec<String>)> {
        let openings = MemberOpenings::parse_line(&found.openings).ok()?;
        if openings.check(&found.member).is_err()
            || self.words.against(openings.submission).is_some()
        {
            return None;
        }
        let (mut stated, mut read) = (Stated::default(), Vec::new());
        facts.iter().for_each(|it| stated.add(it));
        let mut row = self.set.row_noting(&openings, &stated, &mut read);
        row.narrow(|purpose| self.words.allows(openings.submission, purpose));
        // A strict reading also looks for hard links.
        read.retain(|_| !self.handling.is_strict);
        (!row.is_damaged()).then_some((row, read))
    }

    /// Of verified lists and statements.
    fn pair(&self, openings: &MemberOpenings, facts: &[Facts]) -> Pair {
        let submission = openings.submission;
        let (occupation, effort) = facts.iter().rev().find_map(effort).unzip();
        Pair {
            submission,
            request: self.files(submission, &openings.request),
            deliverable: self.files(submission, &openings.deliverable),
            occupation,
            effort,
        }
    }

    fn files(&self, submission: Uuid, manifest: &Manifest) -> Vec<PairFile> {
        let files = manifest.files().iter().map(|file| PairFile {
            path: place_in(&self.folder, submission, manifest.role(), &file.path),
            name: file.path.clone(),
            media_type: file.media_type.clone(),
            size: file.size,
            sha256: file.sha256.to_hex(),
        });
        files.filter(|file| !self.handling.has_ignored(&self.folder.join(&file.path))).collect()
    }

    fn scan<'a>(&'a self, tally: &'a Tally) -> Scan<'a> {
        Scan {
            folder: &self.folder,
            words: &self.words,
            tally,
            handling: &self.handling,
            progress: &self.progress,
            jobs: NonZeroUsize::MIN,
            sample: None,
            judge: Some(Judge {
                verifier: &self.verifier,
                keys: &self.keys,
                purpose: self.release.purpose,
            }),
            memory: None,
            verified: &[],
        }
    }

    /// What lies among the submissions and is of no member.
    fn others(&self, lists: &Lists) -> Vec<ReleaseFinding> {
        let tally = Tally::unlimited();
        self.scan(&tally).look_for_others(&lists.listed.here);
        let is_members = |finding: &ReleaseFinding| {
            let id = finding.submission.as_deref().and_then(|id| Uuid::try_parse(id).ok());
            id.is_some_and(|id| lists.listed.here.binary_search(&id).is_ok())
        };
        let mut others = findings(tally);
        others.retain(|finding| !is_members(finding));
        others
    }
}

/// Whether this is a writer's temporary file, or the folder of a member that is partly downloaded or purged.
fn may_be_left_by_writer(path: &str) -> bool {
    match path.split_once('/') {
        Some((SUBMISSIONS, within)) => Uuid::try_parse(within).is_ok(),
        _ => [WORK, STAGING].contains(&path) || path.ends_with(".part"),
    }
}

fn findings(tally: Tally) -> Vec<ReleaseFinding> {
    tally.into_found().first
}

/// All members listed, as far as they can be read.
fn read_members(directory: &Path, tally: &Tally) -> MemberList {
    let (mut members, mut line) = (MemberList::default(), Vec::with_capacity(LINE_BYTES + 1));
    let mut read = || {
        let mut lines = Lines::open(&directory.join(MEMBERS), LINE_BYTES)?;
        while lines.next(&mut line)? {
            if let Err(error) = members.push_line(&line) {
                tally.fault(error.into());
                break;
            }
        }
        Ok(())
    };
    if let Err(source) = read() {
        tally.fault(ReleaseFault::Unreadable { name: MEMBERS, source });
    }
    members
}

pub(super) fn effort(facts: &Facts) -> Option<(Occupation, PairEffort)> {
    let Facts::Effort { occupation: code, seniority, minutes, basis, on_the_job } = *facts else {
        return None;
    };
    let title = occupation_title(code).parse().ok()?;
    let effort = PairEffort { minutes, basis, seniority, on_the_job: on_the_job == OnTheJob::Yes };
    Some((Occupation { scheme: code.scheme(), code, title }, effort))
}
