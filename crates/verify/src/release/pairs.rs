//! The members of a release one after the other, for whoever uses them: each is verified before it is
//! handed over, and what is not verified is not handed over.

mod lookup;

use std::fs;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use attestry_proof::cose::SignedStatement;
use attestry_proof::manifest::Manifest;
use attestry_proof::payload::Payload;
use attestry_proof::payload::effort::{EffortBasis, Occupation, OnTheJob, Seniority};
use attestry_proof::payload::release::Release;
use attestry_proof::release::{Facts, LINE_BYTES, MemberList, MemberOpenings, SignedFacts};
use attestry_proof::size::LeafIndex;
use serde::Serialize;
use uuid::Uuid;

pub use self::lookup::Place;
use super::attested::Judge;
use super::evaluation::{EvaluationSet, Stated, TaskRow, occupation_title};
use super::finding::{FileFault, ReleaseFault};
use super::lines::Lines;
use super::lists::{Found, Lists, Unreadable};
use super::report::{ReleaseFinding, ReleaseReport};
use super::scan::{Scan, attested};
use super::tally::{Progress, Tally};
use super::words::Words;
use super::{
    Handling, MEMBERS, ReleaseFolder, SUBMISSIONS, beside, keys_known, place_in, require_all,
    taken_along_at, the_release, words_about,
};
use crate::arguments::{Arguments, InputError};
use crate::pool;
use crate::report::Report;
use crate::run::{Examined, examine, read_followed, require_followed};
use crate::settle::KnownKeys;
use crate::verifier::Verifier;

/// Members that each thread verifies before any is handed over.
const MEMBERS_PER_THREAD: usize = 16;
/// Bytes of their lists after which no further one is read.
const READ_BYTES_MAX: usize = 16 << 20;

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
    /// What is wrong with others, and with what lies between.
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

/// A release on disk whose statement and list of members are verified.
pub struct Pairs {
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
        Self::open_with(directory, trust, status, jobs, Handling::new(false))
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
        Self::open_with(directory, trust, status, jobs, Handling::new(true))
    }

    fn open_with(
        directory: &Path,
        trust: &Path,
        status: Option<&Path>,
        jobs: Option<NonZeroUsize>,
        handling: Handling,
    ) -> Result<Self, PairsError> {
        let no_release = || InputError::NoRelease { path: directory.to_owned() };
        let folder = ReleaseFolder::at(directory).ok_or_else(no_release)?;
        let arguments = Arguments {
            jobs,
            status: status.map(Path::to_owned),
            ..Arguments::of(vec![directory.to_owned()], trust.to_owned())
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
        beside::look(directory, &handling, &extra);
        Ok(Self {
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
        let mut rows = Vec::new();
        let mut lists = self.lists.take()?;
        let mut read =
            PairsRead { findings: std::mem::take(&mut self.findings), ..PairsRead::default() };
        let mut found = Vec::new();
        let (mut is_end, mut bytes) = (false, 0);
        while !is_end
            && found.len() < self.jobs.get() * MEMBERS_PER_THREAD
            && bytes < READ_BYTES_MAX
        {
            let tally = Tally::default();
            let next = lists.next(&self.words, &tally, &self.progress);
            let next =
                next.and_then(|next| next.map(|next| self.require(&lists, next)).transpose());
            let next = next.unwrap_or_else(|(name, source)| {
                tally.fault(ReleaseFault::Unreadable { name, source });
                read.is_cut_short = true;
                None
            });
            is_end = next.is_none();
            bytes += next.as_ref().map_or(0, Found::bytes);
            let faults = findings(tally);
            let id = next.as_ref().map(|next| next.member.submission.to_string());
            let is_refused = faults.iter().any(|fault| fault.submission == id);
            found.extend(next.filter(|_| !is_refused));
            read.findings.extend(faults);
        }
        for outcome in pool::map(self.jobs, &found, |found| self.verify(found)) {
            match outcome {
                Ok((pair, row)) => {
                    read.pairs.push(pair);
                    rows.push(row);
                }
                Err(faults) => read.findings.extend(faults),
            }
        }
        if is_end {
            read.is_cut_short |=
                lists.listed.ended_early || lists.listed.members.count() < self.committed.count();
            read.findings.extend(self.others(&lists));
        } else {
            self.lists = Some(lists);
        }
        Some((read, rows))
    }

    /// The member just read is the one that the release commits to at its place.
    fn require(&self, lists: &Lists, found: Found) -> Result<Found, Unreadable> {
        let place = lists.listed.members.count() - 1;
        match self.committed.has(place, &found.member) {
            true => Ok(found),
            false => Err((MEMBERS, std::io::Error::other("changed while it was being read"))),
        }
    }

    fn verify(&self, found: &Found) -> Result<(Pair, TaskRow), Vec<ReleaseFinding>> {
        let tally = Tally::default();
        let path = format!("{SUBMISSIONS}/{}", found.member.submission);
        let is_link = fs::symlink_metadata(self.folder.join(&path)).is_ok_and(|it| it.is_symlink());
        if is_link {
            tally.fault(ReleaseFault::File { path, fault: FileFault::SymbolicLink });
        }
        if let Some(openings) = self.scan(&tally).alone(found).filter(|_| tally.is_clean()) {
            let mut row =
                self.set.row(&openings, &Stated::of(&attested(found), Some(&self.verifier)));
            row.narrow(|purpose| self.words.allows(openings.submission, purpose));
            if !row.is_damaged() {
                return Ok((self.pair(&openings, &found.statements), row));
            }
            let path = format!("{SUBMISSIONS}/{}", openings.submission);
            tally.fault(ReleaseFault::File { path, fault: FileFault::Unsteady });
        }
        Err(findings(tally))
    }

    /// Of verified lists and statements.
    fn pair(&self, openings: &MemberOpenings, statements: &[Vec<u8>]) -> Pair {
        let submission = openings.submission;
        let (occupation, effort) = statements.iter().rev().find_map(|it| effort(it)).unzip();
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
        }
    }

    /// What lies among the submissions and is of no member.
    fn others(&self, lists: &Lists) -> Vec<ReleaseFinding> {
        let tally = Tally::default();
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

/// What a statement says about effort, if it does: by its payload where that is attached, else by its facts.
pub(super) fn effort(bytes: &[u8]) -> Option<(Occupation, PairEffort)> {
    let (statement, attachments) = SignedStatement::parse(bytes).ok()?;
    let facts = match attachments.payload {
        Some(payload) => {
            let payload =
                Payload::read(&payload, statement.header().content_type.is_sealed()).ok()?;
            Facts::of(&payload)?
        }
        None => SignedFacts::attached_to(bytes).ok()??.facts,
    };
    let Facts::Effort { occupation: code, seniority, minutes, basis, on_the_job } = facts else {
        return None;
    };
    let title = occupation_title(code).parse().ok()?;
    let effort = PairEffort { minutes, basis, seniority, on_the_job: on_the_job == OnTheJob::Yes };
    Some((Occupation { scheme: code.scheme(), code, title }, effort))
}
