//! A release on disk: finds its recalled members and removes them from its lists.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::{self, BufReader, BufWriter, Read as _, Write as _},
    path::{Path, PathBuf},
};

use attestry_client::failure::Failure;
use attestry_proof::{
    cose::{SignedStatement, Subject, statement::MAX_STATEMENT_BYTES},
    format::{Feature, FormatVersion},
    hash::Hash,
    payload::{Payload, recall::Disposition, release::Release},
    release::{LINE_BYTES, MemberList, MemberOpenings},
    size::LeafIndex,
};
use attestry_verify::{
    follow::Follower,
    release::{
        ATTESTATIONS, CHECKPOINT, MEMBERS, OPENINGS, OpeningsLines, STATEMENTS, SUBMISSIONS,
        Statements, read_whole, taken_along_at,
    },
};
use uuid::Uuid;

use super::{
    history::Loss,
    plan::{Affected, PurgePlan},
    staging::Staging,
};
use crate::download::reinstated::status_file_name;

/// Parts that make a directory a release.
const PARTS: [&str; 6] = [MEMBERS, OPENINGS, ATTESTATIONS, CHECKPOINT, STATEMENTS, SUBMISSIONS];

/// A directory with a release in it.
pub(super) struct ReleaseFolder {
    path: PathBuf,
    members: Vec<Uuid>,
    commitment: Hash,
    /// The release statement, not yet verified.
    stated: SignedStatement,
    said: Release,
}

impl ReleaseFolder {
    /// Reads a release without verifying it. Neither the directory nor its top-level parts may be symbolic links.
    pub(super) fn open(directory: &Path) -> Result<Self, Failure> {
        // Drop any trailing slash, which would dereference a link.
        let path: PathBuf = directory.components().collect();
        let unusable = |reason: &dyn std::fmt::Display| unusable(&path, reason);
        let kind = fs::symlink_metadata(&path).map_err(|error| unusable(&error))?.file_type();
        if !kind.is_dir() {
            return Err(unusable(&"not a directory; pass the directory that contains the release"));
        }
        for part in PARTS {
            let is_folder = [STATEMENTS, SUBMISSIONS].contains(&part);
            match fs::symlink_metadata(path.join(part)) {
                Ok(found) if is_folder && found.is_dir() => {}
                Ok(found) if !is_folder && found.is_file() => {}
                Ok(_) => {
                    return Err(unusable(&format_args!(
                        "{part} is a link, or is not a valid part of a release"
                    )));
                }
                Err(_) => {
                    return Err(unusable(&format_args!(
                        "not a release: {part} is missing; nothing was changed"
                    )));
                }
            }
        }
        let path = fs::canonicalize(&path).map_err(|error| unusable(&error))?;
        let (stated, said) = release_statement(&path)?;
        let (members, commitment) = members(&path).map_err(|error| unusable(&error))?;
        Ok(Self { path, members, commitment, stated, said })
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// The release's ID and the leaf hash of its statement.
    pub(super) fn release(&self) -> (Uuid, Hash) {
        (self.said.release.0, self.stated.leaf_hash())
    }

    /// The newest downloaded checkpoint.
    pub(super) fn checkpoint(&self) -> Result<Vec<u8>, Failure> {
        let path = self.path.join(CHECKPOINT);
        read_whole(&path, MAX_STATEMENT_BYTES).map_err(|error| unusable(&path, &error))
    }

    /// Path for the status statement at a log index.
    pub(super) fn status_path(&self, index: LeafIndex) -> PathBuf {
        self.path.join(STATEMENTS).join(status_file_name(index))
    }

    pub(super) fn members(&self) -> &[Uuid] {
        &self.members
    }

    pub(super) fn unusable(&self, reason: &dyn std::fmt::Display) -> Failure {
        unusable(&self.path, reason)
    }

    /// Classifies the members that lost clearance since the release was evaluated. Fails unless the release is from
    /// this log and commits to the member list.
    pub(super) fn plan(
        &self,
        known: &Follower,
        origin: &str,
        (format, loss): (FormatVersion, Option<Loss>),
    ) -> Result<PurgePlan, Failure> {
        let header = self.stated.header();
        let key = known.service_key_with(header.issuer);
        let is_theirs = key.is_some_and(|key| self.stated.verify(key).is_ok());
        if !is_theirs || !known.admits(&header.audience) {
            return Err(Failure::refused(format!(
                "the release in {} is not from the log {origin}; nothing was changed",
                self.path.display()
            )));
        }
        if self.commitment != self.said.commitment.0 {
            return Err(Failure::refused(format!(
                "{MEMBERS} in {} does not list the members of the release; nothing was changed",
                self.path.display()
            )));
        }
        let (purpose, from) = (self.said.purpose, LeafIndex(self.said.judged_at));
        if let Some(loss) = loss.filter(|it| it.has_release) {
            return Ok(self.plan_for_lost_release(known, loss));
        }
        let came_at = loss.map_or_else(|| taken_along_at(&self.path), |it| it.restored);
        let (mut plan, listed) = (PurgePlan::default(), self.listed()?);
        for submission in self.members.iter().copied() {
            let Some(status) = known.words().get(&submission) else { continue };
            let disposition = known.disposition(submission, purpose, from.0);
            if let Some(disposition) = disposition.filter(|_| status.index >= from.0) {
                let among = match disposition {
                    Disposition::Suspended => &mut plan.suspended,
                    Disposition::Recalled => &mut plan.recalled,
                };
                // Without a `recall` member, only an earlier status explains why cleared work is absent.
                let earlier =
                    status.taken_back(purpose, from).filter(|_| !format.supports(Feature::Recall));
                among.push(Affected {
                    submission,
                    status_entry: earlier.unwrap_or(LeafIndex(status.index)),
                });
                continue;
            }
            let is_over = |entry: &LeafIndex| {
                status.is_cleared_before(purpose, came_at) && !self.status_path(*entry).exists()
            };
            let Some(status_entry) =
                status.taken_back(purpose, from).filter(|entry| !is_over(entry))
            else {
                if status.index >= from.0 {
                    plan.restated
                        .push(Affected { submission, status_entry: LeafIndex(status.index) });
                }
                continue;
            };
            // A download includes a clearing status only if it is for other files.
            let is_usable = !self.status_path(LeafIndex(status.index)).exists();
            let among = match (is_usable, self.has(submission)) {
                (true, true) => &mut plan.cleared_again,
                (false, _) => &mut plan.superseded,
                // Still listed means that an interrupted purge staged it; finish removing it.
                (true, false) if !listed.contains(&submission) => &mut plan.returned,
                _ => &mut plan.recalled,
            };
            among.push(Affected { submission, status_entry });
        }
        Ok(plan)
    }

    /// Every member is recalled by the succession, unless the log suspends it.
    fn plan_for_lost_release(&self, known: &Follower, loss: Loss) -> PurgePlan {
        let (mut plan, succession) = (PurgePlan::default(), LeafIndex(loss.restored.0));
        for submission in self.members.iter().copied() {
            let disposition = known.disposition(submission, self.said.purpose, succession.0);
            match known
                .words()
                .get(&submission)
                .filter(|_| disposition == Some(Disposition::Suspended))
            {
                Some(status) => plan
                    .suspended
                    .push(Affected { submission, status_entry: LeafIndex(status.index) }),
                None => plan.recalled.push(Affected { submission, status_entry: succession }),
            }
        }
        // Officers place lost holds again before they release the restored work.
        if loss.has_holds && !plan.suspended.is_empty() {
            plan.suspended.extend(
                plan.recalled.extract_if(.., |it| !known.words().contains_key(&it.submission)),
            );
            plan.suspended.sort_by_key(|it| it.submission);
        }
        plan
    }

    /// The release's program and version.
    pub(super) fn name(&self) -> (&str, &str) {
        (self.said.program.as_str(), self.said.version.as_str())
    }

    /// Whether anything exists at a member's path.
    pub(super) fn has(&self, submission: Uuid) -> bool {
        let path = self.path.join(SUBMISSIONS).join(submission.to_string());
        path.symlink_metadata().is_ok()
    }

    /// The members whose row in the list of tasks permits a purpose that the log no longer allows.
    pub(super) fn overstated(&self, known: &Follower) -> BTreeSet<Uuid> {
        #[derive(serde::Deserialize)]
        struct Row {
            submission: Uuid,
            permitted_purposes: Vec<attestry_proof::payload::withdrawal::Purpose>,
        }
        let Ok(tasks) = File::open(self.path.join(attestry_verify::release::TASKS)) else {
            return BTreeSet::new();
        };
        let rows = serde_json::Deserializer::from_reader(BufReader::new(tasks))
            .into_iter::<Row>()
            .map_while(Result::ok);
        let permits_more = |row: &Row| {
            known.words().get(&row.submission).is_some_and(|status| {
                row.permitted_purposes.iter().any(|it| !status.allows(Some(*it)))
            })
        };
        rows.filter(permits_more).map(|row| row.submission).collect()
    }

    /// Members whose files are listed.
    pub(super) fn listed(&self) -> Result<BTreeSet<Uuid>, Failure> {
        let mut listed = BTreeSet::new();
        let read = self.each_opening(|submission, _| {
            listed.insert(submission);
            Ok(())
        });
        read.map_err(|error| self.unusable(&format_args!("{OPENINGS}: {error}")))?;
        Ok(listed)
    }

    fn each_opening(&self, mut take: impl FnMut(Uuid, &[u8]) -> io::Result<()>) -> io::Result<()> {
        let (mut lines, mut line) = (OpeningsLines::open(&self.path.join(OPENINGS))?, Vec::new());
        while lines.read(&mut line)? {
            let openings = MemberOpenings::parse_line(&line).map_err(io::Error::other)?;
            take(openings.submission, &line)?;
        }
        Ok(())
    }

    /// Requires that each path to be moved is a folder, not a link.
    pub(super) fn require_folders(&self, ids: &[Uuid]) -> Result<(), Failure> {
        for id in ids {
            let path = self.path.join(SUBMISSIONS).join(id.to_string());
            match fs::symlink_metadata(&path) {
                Ok(found) if !found.is_dir() => {
                    let reason = "a link, or no folder; nothing was moved. Remove it yourself";
                    return Err(unusable(&path, &reason));
                }
                Err(error) if error.kind() != io::ErrorKind::NotFound => {
                    return Err(unusable(&path, &error));
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Removes members from the openings and attestations. The removed records are saved in the staging folder before
    /// each list is replaced.
    pub(super) fn unlist(&self, ids: &[Uuid], staging: &Staging) -> Result<(), Failure> {
        let ids: BTreeSet<Uuid> = ids.iter().copied().collect();
        let done = self
            .unlist_openings(&ids, staging)
            .and_then(|()| self.unlist_attestations(&ids, staging));
        done.map_err(|error| self.unusable(&error))
    }

    fn unlist_openings(&self, ids: &BTreeSet<Uuid>, staging: &Staging) -> io::Result<()> {
        let mut lists = staging.lists(OPENINGS)?;
        self.each_opening(|submission, line| lists.write(ids.contains(&submission), line))?;
        lists.replace(&self.path.join(OPENINGS))
    }

    fn unlist_attestations(&self, ids: &BTreeSet<Uuid>, staging: &Staging) -> io::Result<()> {
        let mut lists = staging.lists(ATTESTATIONS)?;
        for statement in Statements::open(&self.path.join(ATTESTATIONS))? {
            let bytes = statement?;
            let (said, _) = SignedStatement::parse(&bytes).map_err(io::Error::other)?;
            let is_taken_out = match said.header().subject {
                Subject::Submission(id) => ids.contains(&id),
                Subject::Key(_) => false,
            };
            lists.write(is_taken_out, &bytes)?;
        }
        lists.replace(&self.path.join(ATTESTATIONS))
    }
}

fn unusable(path: &Path, reason: &dyn std::fmt::Display) -> Failure {
    Failure::usage(format!("{}: {reason}", path.display()))
}

/// The directory's only release statement.
fn release_statement(path: &Path) -> Result<(SignedStatement, Release), Failure> {
    let folder = path.join(STATEMENTS);
    let mut found = None;
    let entries = fs::read_dir(&folder).map_err(|error| unusable(&folder, &error))?;
    for entry in entries {
        let file = entry.map_err(|error| unusable(&folder, &error))?.path();
        let is_short = |found: fs::Metadata| found.is_file() && found.len() <= LONGEST_STATEMENT;
        if !fs::symlink_metadata(&file).is_ok_and(is_short) {
            continue;
        }
        let bytes = fs::read(&file).map_err(|error| unusable(&file, &error))?;
        let Ok((statement, attachments)) = SignedStatement::parse(&bytes) else { continue };
        let payload = attachments.payload.as_deref().map(|bytes| Payload::read(bytes, false));
        let Some(Ok(payload)) = payload else { continue };
        let Payload::Release(said) = &payload else { continue };
        if payload.check(statement.header()).is_err() {
            continue;
        }
        let said = said.body().clone();
        if found.replace((statement, said)).is_some() {
            return Err(unusable(
                &folder,
                &"it contains several releases; a directory must contain one",
            ));
        }
    }
    found.ok_or_else(|| unusable(&folder, &"no release statement, so nothing was changed"))
}

/// Includes attachments.
const LONGEST_STATEMENT: u64 = MAX_STATEMENT_BYTES as u64;

/// Members, and the commitment over them.
fn members(path: &Path) -> io::Result<(Vec<Uuid>, Hash)> {
    let mut file = BufReader::new(File::open(path.join(MEMBERS))?);
    let (mut list, mut members) = (MemberList::default(), Vec::new());
    let mut line = Vec::with_capacity(LINE_BYTES);
    loop {
        line.clear();
        if file.by_ref().take(LINE_BYTES as u64).read_to_end(&mut line)? == 0 {
            break;
        }
        members.push(list.push_line(&line).map_err(io::Error::other)?.submission);
    }
    Ok((members, list.commitment().map_err(io::Error::other)?))
}

/// Rewrites a list without some records, which go to a separate file.
pub(super) struct ListRewrite {
    kept: BufWriter<File>,
    kept_path: PathBuf,
    taken_out: BufWriter<File>,
}

impl ListRewrite {
    pub(super) fn new(kept_path: PathBuf, taken_out: &Path) -> io::Result<Self> {
        let kept = BufWriter::new(File::create(&kept_path)?);
        // Keep what an earlier attempt removed.
        let taken_out = File::options().create(true).append(true).open(taken_out)?;
        Ok(Self { kept, kept_path, taken_out: BufWriter::new(taken_out) })
    }

    fn write(&mut self, is_taken_out: bool, bytes: &[u8]) -> io::Result<()> {
        let list = if is_taken_out { &mut self.taken_out } else { &mut self.kept };
        list.write_all(bytes)
    }

    /// Syncs both files, then replaces the old list.
    fn replace(mut self, path: &Path) -> io::Result<()> {
        for list in [&mut self.taken_out, &mut self.kept] {
            list.flush()?;
            list.get_ref().sync_all()?;
        }
        fs::rename(&self.kept_path, path)
    }
}
