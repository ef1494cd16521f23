//! Combined packs: the index and its signature, then each member as a pack of its own, a few at a time.

mod compact;

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufRead as _, BufReader, Read};
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use attestry_proof::hash::Hash;
use attestry_proof::pack::combined::{self, CombinedIndex, Scope, natives_of};
use attestry_proof::pack::{
    CHECKPOINT, FILES, IndexError, LOAD_FILE, POLICIES, PackFault, PackFile, Reader, production,
};
use attestry_proof::payload::fields::{Digest, SubmissionId};
use serde::Serialize;
use zip::ZipArchive;

pub(crate) use self::compact::PackStatuses;
use crate::arguments::InputError;
use crate::checkpoints::Judged;
use crate::digest::ContentHasher;
use crate::follow::Follower;
use crate::input::Inputs;
use crate::packs::{GivenPack, PackProblem, check_signature};
use crate::pool;
use crate::release::Progress;
use crate::report::Report;
use crate::verdict::{StatementVerdict, Verdict};
use crate::verifier::Verifier;

/// Members in memory at once, unless they reach [`BATCH_BYTES`] first.
const BATCH: usize = 32;
const BATCH_BYTES: u64 = 32 << 20;
/// Largest member, in bytes.
const MEMBER_BYTES_MAX: u64 = 2 << 30;
/// Most failed members that a report lists.
const FAILURES_MAX: usize = 100;

/// A combined pack as it was given. Only its own evidence and the policies are in memory.
#[derive(Debug)]
pub(crate) struct GivenCombined {
    name: String,
    path: PathBuf,
    entries: BTreeMap<String, Vec<u8>>,
    /// Every file but the index and its signature, in the order of the paths.
    found: Vec<PackFile>,
    md5: BTreeMap<Hash, [u8; 16]>,
}

/// What was found about a combined pack.
#[derive(Clone, Debug, Serialize)]
pub struct CombinedReport {
    /// The file.
    pub file: String,
    /// The worst verdict on the index and the members.
    pub verdict: Verdict,
    /// How the service says that the submissions were chosen.
    pub scope: Option<Scope>,
    /// The case, hold, person or release.
    pub subject: Option<SubmissionId>,
    /// The size of the log.
    pub size: u64,
    /// For whom payloads were withheld.
    pub reader: Option<Reader>,
    /// Number of submissions.
    pub submissions: usize,
    /// Statements in their packs.
    pub statements: usize,
    /// Withdrawals among them.
    pub withdrawals: usize,
    /// No member omits an entry up to this one; `None` if that was not checked.
    pub complete_up_to: Option<u64>,
    /// Which fault it is; stable.
    pub code: Option<&'static str>,
    /// The first thing that fails.
    pub fault: Option<String>,
    /// Number of members that did not verify.
    pub failed: usize,
    /// The first of them, with the reason.
    pub failures: Vec<(SubmissionId, String)>,
}

/// The report on one member, and the verdict on each of its statements, by name.
pub(crate) type MemberReport = (Report, Vec<(String, StatementVerdict)>);
/// Judges the inputs of one member.
pub(crate) type Examine<'a> = &'a (dyn Fn(Inputs) -> Result<MemberReport, InputError> + Sync);

/// Where the files of the pack are read from.
enum Archive {
    Zip(ZipArchive<BufReader<File>>),
    Folder(PathBuf),
}

impl Archive {
    /// Opens a file that the index lists, and that is therefore known to be in the pack.
    fn open(&mut self, name: &str) -> Result<Box<dyn Read + '_>, Problem> {
        Ok(match self {
            Self::Zip(zip) => Box::new(zip.by_name(name).map_err(|it| unreadable(name, &it))?),
            Self::Folder(path) => {
                Box::new(File::open(path.join(name)).map_err(|it| unreadable(name, &it))?)
            }
        })
    }
}

/// A verdict other than `verified`, its code and its reason.
struct Problem(Verdict, &'static str, String);

/// The worst problem of the members so far.
#[derive(Default)]
struct Failures(Option<Problem>);

impl Failures {
    /// Passes on what a member proved, or reports why it failed.
    fn note<T>(
        &mut self,
        id: SubmissionId,
        checked: Result<T, Problem>,
        report: &mut CombinedReport,
    ) -> Option<T> {
        let Problem(verdict, code, reason) = match checked {
            Ok(member) => return Some(member),
            Err(problem) => problem,
        };
        report.failed += 1;
        if self.0.as_ref().is_none_or(|worst| verdict > worst.0) {
            self.0 = Some(Problem(verdict, code, format!("submission {id}: {reason}")));
        }
        if report.failures.len() < FAILURES_MAX {
            report.failures.push((id, reason));
        }
        None
    }

    fn into_result(self) -> Result<(), Problem> {
        self.0.map_or(Ok(()), Err)
    }
}

/// What is kept of a member that verified.
struct Member {
    statements: usize,
    withdrawals: usize,
    natives: usize,
    complete_up_to: Option<u64>,
    load_lines: String,
}

impl GivenCombined {
    pub(crate) fn of(
        (name, path): (&str, &Path),
        entries: Vec<(String, Vec<u8>)>,
        mut found: Vec<PackFile>,
        md5: BTreeMap<Hash, [u8; 16]>,
    ) -> Self {
        let is_listed = |path: &str| path != combined::INDEX && path != combined::SIGNATURE;
        found.extend(entries.iter().filter(|(path, _)| is_listed(path)).map(|(path, bytes)| {
            PackFile {
                path: path.clone(),
                size: bytes.len() as u64,
                sha256: Digest(Hash::of(bytes)),
            }
        }));
        found.sort_unstable_by(|a, b| a.path.cmp(&b.path));
        let entries = entries.into_iter().collect();
        Self { name: name.to_owned(), path: path.to_owned(), entries, found, md5 }
    }

    pub(crate) fn lacks_submissions(&self) -> bool {
        self.found.iter().any(|it| it.path == "unreadable.txt")
    }

    /// `verifier` has judged the pack's own statements.
    pub(crate) fn judge(
        &self,
        (verifier, state): (&Verifier, Option<&Follower>),
        examine: Examine<'_>,
        (jobs, progress): (NonZeroUsize, &Progress),
    ) -> (CombinedReport, Option<PackStatuses>) {
        let mut report = CombinedReport {
            file: self.name.clone(),
            verdict: Verdict::Verified,
            scope: None,
            subject: None,
            size: 0,
            reader: None,
            submissions: 0,
            statements: 0,
            withdrawals: 0,
            complete_up_to: None,
            code: None,
            fault: None,
            failed: 0,
            failures: Vec::new(),
        };
        let checked = self.index(verifier).and_then(|index| {
            (report.scope, report.subject) = (Some(index.scope), index.subject);
            (report.size, report.reader) = (index.size, Some(index.reader));
            report.submissions = index.members().count();
            progress.begin(report.submissions as u64);
            match index.is_compact() {
                true => self
                    .check_statuses(
                        &index,
                        (verifier, state),
                        examine,
                        (jobs, progress),
                        &mut report,
                    )
                    .map(Some),
                false => self
                    .check_members(&index, examine, (jobs, progress), &mut report)
                    .map(|()| None),
            }
        });
        let statuses = checked.unwrap_or_else(|Problem(verdict, code, fault)| {
            (report.verdict, report.code, report.fault) = (verdict, Some(code), Some(fault));
            report.complete_up_to = None;
            None
        });
        (report, statuses)
    }

    fn open(&self) -> Result<Archive, Problem> {
        if self.path.is_dir() {
            return Ok(Archive::Folder(self.path.clone()));
        }
        let file = File::open(&self.path).map_err(|error| unreadable(&self.name, &error))?;
        ZipArchive::new(BufReader::new(file))
            .map(Archive::Zip)
            .map_err(|error| unreadable(&self.name, &error))
    }

    /// The index, if it is the service's and names exactly these files and a trusted checkpoint.
    fn index(&self, verifier: &Verifier) -> Result<CombinedIndex, Problem> {
        let entry = |path: &str| self.entries.get(path).map(Vec::as_slice);
        let problem = |problem: PackProblem| {
            let reason = problem.to_string().replace("pack.json", combined::INDEX);
            let reason = reason.replace("pack.cose", combined::SIGNATURE);
            Problem(problem.verdict(), problem.code(), reason)
        };
        let unusable = |error| problem(PackProblem::Index(error));
        let bytes = entry(combined::INDEX).ok_or_else(|| unusable(IndexError::Missing))?;
        let index = CombinedIndex::parse(bytes).map_err(unusable)?;
        index.check_files(&self.found).map_err(contents)?;
        let judged = verifier.checkpoints.judge(entry(CHECKPOINT).unwrap_or_default());
        let named = (index.origin.as_str(), index.size, index.root.0);
        let is_named = matches!(judged.as_ref(), Judged::Trusted(trusted) if {
            let checkpoint = trusted.checkpoint();
            (checkpoint.origin(), checkpoint.size().0, checkpoint.root()) == named
        });
        if !is_named {
            return Err(problem(PackProblem::Checkpoint { path: CHECKPOINT }));
        }
        let subject = index.signed_subject();
        let subject =
            subject.ok_or_else(|| problem(PackProblem::Signature("it has no subject")))?;
        let signed = (index.origin.as_str(), subject, Hash::of(bytes));
        check_signature(entry(combined::SIGNATURE), signed, verifier).map_err(problem)?;
        Ok(index)
    }

    fn check_members(
        &self,
        index: &CombinedIndex,
        examine: Examine<'_>,
        (jobs, progress): (NonZeroUsize, &Progress),
        report: &mut CombinedReport,
    ) -> Result<(), Problem> {
        let mut archive = self.open()?;
        let mut load_file = ContentHasher::default();
        load_file.update(combined::load_file_header().as_bytes());
        let (mut natives, mut failures, mut complete) = (0, Failures::default(), Vec::new());
        for batch in batches(&mut archive, index, progress) {
            let batch = batch?;
            let check = |(id, bytes): &(SubmissionId, Vec<u8>)| {
                let checked = self.check_member(index, *id, bytes, examine);
                progress.member();
                progress.file(bytes.len() as u64);
                checked
            };
            for ((id, _), checked) in batch.iter().zip(pool::map(jobs, &batch, check)) {
                let Some(member) = failures.note(*id, checked, report) else { continue };
                report.statements += member.statements;
                report.withdrawals += member.withdrawals;
                natives += member.natives;
                complete.push(member.complete_up_to);
                load_file.update(member.load_lines.as_bytes());
            }
        }
        failures.into_result()?;
        if natives != index.files_under(FILES).len() {
            let reason = format!("{FILES} has files that belong to no submission in the pack");
            return Err(Problem(Verdict::Failed, "pack-contents", reason));
        }
        if proven_load_file(&mut archive, index)? != Some(load_file.finish()) {
            return Err(contents(PackFault::Derived { path: LOAD_FILE }));
        }
        // `None` is the least.
        report.complete_up_to = complete.into_iter().min().flatten();
        Ok(())
    }

    fn check_member(
        &self,
        index: &CombinedIndex,
        id: SubmissionId,
        bytes: &[u8],
        examine: Examine<'_>,
    ) -> Result<Member, Problem> {
        let name = combined::member_path(id);
        let inputs = Inputs::of_member(&name, bytes, |pack| self.complete(index, id, pack));
        let (report, _) = inputs.and_then(examine).map_err(|error| unreadable(&name, &error))?;
        let other = |reason: &str| Problem(Verdict::Failed, "pack-contents", reason.to_owned());
        let [pack] = report.packs.as_slice() else { return Err(other("it is not an audit pack")) };
        if let (Some(code), Some(fault)) = (pack.code, &pack.fault) {
            return Err(Problem(pack.verdict, code, fault.clone()));
        }
        let (true, Some(own), Some(evidence)) =
            (report.verified, pack.given.index(), pack.given.evidence())
        else {
            return Err(other("its pack has evidence that does not verify"));
        };
        if (own.subject, &own.origin, own.size, own.root, own.reader)
            != (id, &index.origin, index.size, index.root, index.reader)
        {
            return Err(other("its pack is for another submission, checkpoint or reader"));
        }
        let natives = index.files_under(&natives_of(id)).len();
        if natives != own.files.iter().filter(|file| file.path.starts_with(FILES)).count() {
            return Err(other("its files are not where the load file links to"));
        }
        let custody = serde_json::from_slice(&evidence.custody_json);
        let custody = custody.map_err(|error| unreadable(&name, &error))?;
        Ok(Member {
            statements: report.summary.statements,
            withdrawals: report.summary.withdrawals,
            natives,
            complete_up_to: report.completeness.first().and_then(|found| found.complete_up_to),
            load_lines: evidence.combined_load_lines(own, &custody),
        })
    }

    /// Gives a member the policies that it lists, and its natives.
    fn complete(&self, index: &CombinedIndex, id: SubmissionId, pack: &mut GivenPack) {
        let listed = pack.index().map(|own| own.files.as_slice()).unwrap_or_default();
        let is_listed =
            |file: &&PackFile| listed.binary_search_by(|other| other.path.cmp(&file.path)).is_ok();
        let policies = index.files_under(POLICIES).iter().filter(is_listed);
        let policies: Vec<_> =
            policies.filter_map(|file| Some((file, self.entries.get(&file.path)?))).collect();
        let directory = natives_of(id);
        let natives = index.files_under(&directory).iter().filter_map(|file| {
            let path = format!("{FILES}{}", &file.path[directory.len()..]);
            Some((PackFile { path, ..file.clone() }, *self.md5.get(&file.sha256.0)?))
        });
        pack.complete_with(policies.into_iter(), natives);
    }
}

/// The hash of the part of the load file that the manifests prove; `None` unless it is the one in the index.
fn proven_load_file(archive: &mut Archive, index: &CombinedIndex) -> Result<Option<Hash>, Problem> {
    /// Longer than any line: it has a path three times.
    const LINE_BYTES_MAX: u64 = 1 << 20;
    let Some(listed) = index.files.iter().find(|file| file.path == LOAD_FILE) else {
        return Ok(None);
    };
    let entry = archive.open(LOAD_FILE)?;
    let mut reader = BufReader::new(entry.take(listed.size + 1));
    let (mut whole, mut proven) = (ContentHasher::default(), ContentHasher::default());
    let (mut line, mut is_production) = (Vec::new(), None);
    loop {
        line.clear();
        let read = (&mut reader).take(LINE_BYTES_MAX).read_until(b'\n', &mut line);
        if read.map_err(|error| unreadable(LOAD_FILE, &error))? == 0 {
            return Ok((whole.finish() == listed.sha256.0).then(|| proven.finish()));
        }
        whole.update(&line);
        match *is_production.get_or_insert_with(|| line == production::header().as_bytes()) {
            true => {
                proven.update(production::proven_line(&String::from_utf8_lossy(&line)).as_bytes())
            }
            false => proven.update(&line),
        }
    }
}

/// The members' files, a few at a time, until the user cancels.
fn batches<'a>(
    archive: &'a mut Archive,
    index: &'a CombinedIndex,
    progress: &'a Progress,
) -> impl Iterator<Item = Result<Vec<(SubmissionId, Vec<u8>)>, Problem>> + 'a {
    let mut members = index.members();
    std::iter::from_fn(move || {
        let (mut batch, mut bytes) = (Vec::new(), 0);
        while batch.len() < BATCH && bytes < BATCH_BYTES && !progress.is_cancelled() {
            let Some((id, file)) = members.next() else { break };
            batch.push(read_member(archive, file).map(|bytes| (id, bytes)));
            bytes += file.size;
        }
        (!batch.is_empty()).then(|| batch.into_iter().collect())
    })
}

/// Reads a member, and compares it with the index again: the archive is opened a second time.
fn read_member(archive: &mut Archive, file: &PackFile) -> Result<Vec<u8>, Problem> {
    let path = file.path.as_str();
    if file.size > MEMBER_BYTES_MAX {
        return Err(unreadable(path, &format!("it is larger than {MEMBER_BYTES_MAX} bytes")));
    }
    let entry = archive.open(path)?;
    let mut bytes = Vec::new();
    entry.take(file.size + 1).read_to_end(&mut bytes).map_err(|error| unreadable(path, &error))?;
    match Digest(Hash::of(&bytes)) {
        found if found == file.sha256 => Ok(bytes),
        found => Err(contents(PackFault::Changed { path: path.to_owned(), found })),
    }
}

fn contents(fault: PackFault) -> Problem {
    Problem(Verdict::Failed, "pack-contents", fault.to_string())
}

fn unreadable(path: &str, reason: &dyn std::fmt::Display) -> Problem {
    contents(PackFault::Unreadable { path: path.to_owned(), reason: reason.to_string() })
}

impl CombinedReport {
    /// What the pack is of, for people.
    pub(crate) fn description(&self) -> String {
        let of = match (self.scope, self.subject) {
            (Some(scope), Some(subject)) => format!(" of {} {subject}", scope.as_str()),
            _ => String::new(),
        };
        let Self { submissions, statements, size, .. } = self;
        let noun = if *submissions == 1 { "submission" } else { "submissions" };
        format!("{submissions} {noun}{of} as of size {size}, with {statements} statements")
    }

    /// What the verdict line says about completeness.
    pub(crate) fn completeness(&self) -> String {
        match self.complete_up_to {
            Some(last) => format!(
                "each submission is complete up to entry {last}; the log cannot rule out other holds or cases"
            ),
            None if self.submissions == 0 => "the pack has no submissions".to_owned(),
            None => "completeness was not checked; use --status with a current state file".into(),
        }
    }
}
