//! The lists of a release, read side by side: members, the files of those that are here, and what
//! their contractors stated.

use std::fs;
use std::io;
use std::ops::Range;
use std::path::Path;

use attestry_proof::release::{LINE_BYTES, MAX_MEMBERS, Member, MemberList};
use uuid::Uuid;

use super::attested::Attested;
use super::finding::ReleaseFault;
use super::lines::Lines;
use super::openings::OpeningsLines;
use super::tally::{FINDINGS_MAX, Progress, Tally};
use super::tasks::{TaskLine, TaskLines};
use super::words::Words;
use super::{ATTESTATIONS, MEMBERS, OPENINGS, TASKS};

/// A member as the lists have it.
pub(super) struct Found {
    pub(super) member: Member,
    /// The files, as their line has them.
    pub(super) openings: Vec<u8>,
    /// What its contractor stated.
    pub(super) statements: Vec<Vec<u8>>,
    /// Its line in `tasks.jsonl`, if that is here and read.
    pub(super) task: Option<TaskLine>,
    /// Where `openings` and `statements` are in their files.
    pub(super) openings_range: Range<u64>,
    pub(super) attestations_range: Range<u64>,
}

impl Found {
    /// Bytes that it keeps in memory.
    pub(super) fn bytes(&self) -> usize {
        let task = self.task.as_ref().map_or(0, TaskLine::bytes);
        self.openings.len() + task + self.statements.iter().map(Vec::len).sum::<usize>()
    }
}

/// A file that belongs to every release and cannot be read.
pub(super) type Unreadable = (&'static str, io::Error);

/// What the lists say so far.
#[derive(Default)]
pub(super) struct Listed {
    pub(super) members: MemberList,
    /// Members that are not here because they may not be used any more.
    pub(super) left_out: u64,
    /// Members that may not be used any more as they were released, here or not.
    pub(super) taken_back: usize,
    /// Members whose file lists are here, in ascending order.
    pub(super) here: Vec<Uuid>,
    /// Whether file lists or statements ended before a member that has to be here.
    pub(super) ended_early: bool,
}

/// How many members have a list of files here.
pub(super) fn count_here(folder: &Path) -> Result<u64, Unreadable> {
    let unreadable = |error| (OPENINGS, error);
    let lines = OpeningsLines::open(&folder.join(OPENINGS));
    let (mut lines, mut line, mut count) = (lines.map_err(unreadable)?, Vec::new(), 0);
    while count < MAX_MEMBERS as u64 && lines.read(&mut line).map_err(unreadable)? {
        count += 1;
    }
    Ok(count)
}

/// Goes through the lists once, in the order of members.
pub(super) struct Lists {
    members: Lines,
    openings: OpeningsLines,
    /// What contractors stated, unless that is left alone.
    attested: Option<Attested>,
    /// Pairs for evaluation, unless there are none or they are left alone.
    tasks: Option<TaskLines>,
    line: Vec<u8>,
    /// The next file lists, and whose they say they are.
    next: Vec<u8>,
    next_is_of: Option<Option<Uuid>>,
    /// The offset at which they end.
    next_end: u64,
    /// Lines of file lists that named no submission.
    nameless: usize,
    pub(super) listed: Listed,
}

impl Lists {
    pub(super) fn open(folder: &Path, with_attestations: bool) -> Result<Self, Unreadable> {
        let members = Lines::open(&folder.join(MEMBERS), LINE_BYTES);
        let openings = OpeningsLines::open(&folder.join(OPENINGS));
        let mut lists = Self {
            members: members.map_err(|error| (MEMBERS, error))?,
            openings: openings.map_err(|error| (OPENINGS, error))?,
            attested: None,
            tasks: None,
            line: Vec::with_capacity(LINE_BYTES + 1),
            next: Vec::new(),
            next_is_of: None,
            next_end: 0,
            nameless: 0,
            listed: Listed::default(),
        };
        if with_attestations {
            let attested = Attested::open(&folder.join(ATTESTATIONS));
            lists.attested = Some(attested.map_err(|error| (ATTESTATIONS, error))?);
        }
        lists.advance()?;
        Ok(lists)
    }

    /// Reads the pairs for evaluation too, if they are here.
    pub(super) fn read_tasks(&mut self, folder: &Path) -> Result<(), Unreadable> {
        let path = folder.join(TASKS);
        // Whatever else goes by that name is a finding of its own.
        if fs::metadata(&path).is_ok_and(|found| found.is_file()) {
            let tasks = TaskLines::open(folder);
            self.tasks = Some(tasks.map_err(|error| (TASKS, error))?);
        }
        Ok(())
    }

    /// The next member whose files are here. What is out of place on the way goes to the tally, and so
    /// does a line that is no member: then that was the last one.
    pub(super) fn next(
        &mut self,
        words: &Words,
        tally: &Tally,
        progress: &Progress,
    ) -> Result<Option<Found>, Unreadable> {
        while self.members.next(&mut self.line).map_err(|error| (MEMBERS, error))? {
            let member = match self.listed.members.push_line(&self.line) {
                Ok(member) => member,
                Err(error) => {
                    tally.fault(error.into());
                    return Ok(None);
                }
            };
            self.listed.taken_back += usize::from(words.was_taken_back(member.submission));
            // Lists that come before this member are nobody's.
            while self.next_is_of.is_some_and(|id| id < Some(member.submission)) {
                self.nobodys(tally)?;
            }
            if self.next_is_of == Some(Some(member.submission)) {
                return self.take(member, tally).map(Some);
            }
            self.absent(member.submission, words, tally);
            progress.member();
        }
        while self.next_is_of.is_some() {
            self.nobodys(tally)?;
        }
        let attested = self.attested.take().map(|attested| attested.finish(tally));
        attested.transpose().map_err(|error| (ATTESTATIONS, error))?;
        let is_over = self.tasks.as_mut().map(TaskLines::is_over).transpose();
        if is_over.map_err(|error| (TASKS, error))? == Some(false) {
            tally.tasks_differ();
        }
        Ok(None)
    }

    fn advance(&mut self) -> Result<(), Unreadable> {
        let found = self.openings.read(&mut self.next).map_err(|error| (OPENINGS, error))?;
        self.next_end += self.next.len() as u64;
        self.next_is_of = found.then(|| submission_of(&self.next));
        Ok(())
    }

    fn nobodys(&mut self, tally: &Tally) -> Result<(), Unreadable> {
        // A line that names nobody is not the one spelling of one, which its parser says.
        let submission = self.next_is_of.flatten().unwrap_or_default();
        tally.fault(ReleaseFault::NoMember { submission });
        self.nameless += usize::from(self.next_is_of == Some(None));
        if self.nameless >= FINDINGS_MAX {
            let error =
                io::Error::new(io::ErrorKind::InvalidData, "its lines are not lists of files");
            return Err((OPENINGS, error));
        }
        self.advance()
    }

    fn absent(&mut self, submission: Uuid, words: &Words, tally: &Tally) {
        if words.was_taken_back(submission) {
            self.listed.left_out += 1;
        } else {
            self.listed.ended_early |= self.next_is_of.is_none();
            tally.fault(ReleaseFault::MemberMissing { submission });
        }
    }

    fn take(&mut self, member: Member, tally: &Tally) -> Result<Found, Unreadable> {
        self.listed.here.push(member.submission);
        let openings = std::mem::take(&mut self.next);
        let openings_range = self.next_end - openings.len() as u64..self.next_end;
        self.listed.ended_early |= self.attested.as_ref().is_some_and(Attested::is_over);
        let attested = self.attested.as_mut().map(|it| it.take(member.submission, tally));
        let statements = attested.transpose().map_err(|error| (ATTESTATIONS, error))?;
        self.advance()?;
        let task = match &mut self.tasks {
            Some(tasks) => tasks.line_of(member.submission, openings.len()),
            None => Ok(None),
        };
        let (statements, task) =
            (statements.unwrap_or_default(), task.map_err(|error| (TASKS, error))?);
        let end = self.attested.as_ref().map_or(0, Attested::offset);
        let attestations_range =
            end - statements.iter().map(|it| it.len() as u64).sum::<u64>()..end;
        Ok(Found { member, openings, statements, task, openings_range, attestations_range })
    }
}

/// The submission that a line of file lists begins with.
pub(super) fn submission_of(line: &[u8]) -> Option<Uuid> {
    let rest = line.strip_prefix(br#"{"submission":""#)?;
    Uuid::try_parse_ascii(rest.get(..36)?).ok()
}
