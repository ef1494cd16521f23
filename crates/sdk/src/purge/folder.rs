//! A release on disk, which may be damaged: finds its recalled members.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::BufReader,
    path::{Path, PathBuf},
};

use attestry_client::{Client, failure::Failure};
use attestry_proof::{
    cose::{SignedStatement, statement::MAX_STATEMENT_BYTES},
    format::{Feature, FormatVersion},
    hash::Hash,
    payload::{recall::Disposition, release::Release},
    release::Member,
    size::LeafIndex,
};
use attestry_verify::{
    follow::Follower,
    release::{
        ATTESTATIONS, CHECKPOINT, MEMBERS, OPENINGS, STATEMENTS, SUBMISSIONS, read_whole,
        taken_along_at,
    },
};
use uuid::Uuid;

use super::{
    history::Loss,
    plan::{Affected, PurgePlan},
    recover::{self, Recovered},
};
use crate::{
    directory::{
        Writer,
        identity::{Stated, is_release, read_members, release_statements},
        lists::Lists,
        unusable,
    },
    download::reinstated::status_file_name,
};

/// The parts of a release, none of which may be a link.
const PARTS: [&str; 6] = [MEMBERS, OPENINGS, ATTESTATIONS, CHECKPOINT, STATEMENTS, SUBMISSIONS];

/// A directory with a release in it.
pub(super) struct ReleaseFolder {
    path: PathBuf,
    /// `None` while the list is damaged.
    members: Option<Vec<Member>>,
    /// The release statement, not yet verified.
    stated: SignedStatement,
    said: Release,
    recovered: Option<Recovered>,
}

impl ReleaseFolder {
    /// The canonical path of a directory, which must not be a symbolic link.
    pub(super) fn locate(directory: &Path) -> Result<PathBuf, Failure> {
        // Drop any trailing slash, which would dereference a link.
        let path: PathBuf = directory.components().collect();
        let unusable = |reason: &dyn std::fmt::Display| unusable(&path, reason);
        let kind = fs::symlink_metadata(&path).map_err(|error| unusable(&error))?.file_type();
        if !kind.is_dir() {
            return Err(unusable(&"not a directory; pass the directory that contains the release"));
        }
        fs::canonicalize(&path).map_err(|error| unusable(&error))
    }

    /// Reads a release without verifying it.
    pub(super) async fn open(client: &Client, writer: &Writer) -> Result<Self, Failure> {
        let path = writer.directory();
        if !is_release(path) {
            return Err(writer.unusable(&format_args!(
                "not a release: {MEMBERS} is missing; nothing was changed"
            )));
        }
        for part in PARTS {
            let is_folder = [STATEMENTS, SUBMISSIONS].contains(&part);
            let is_valid =
                |found: fs::Metadata| if is_folder { found.is_dir() } else { found.is_file() };
            if fs::symlink_metadata(path.join(part)).is_ok_and(|found| !is_valid(found)) {
                return Err(writer.unusable(&format_args!(
                    "{part} is a link, or is not a valid part of a release"
                )));
            }
        }
        let (mut found, listed) = (release_statements(path), read_members(&path.join(MEMBERS)));
        if found.len() > 1 {
            return Err(
                writer.unusable(&"it contains several releases; a directory must contain one")
            );
        }
        let commits = |it: &Stated| {
            listed.as_ref().is_some_and(|(_, found)| *found == it.release.commitment.0)
        };
        let recovered =
            if found.is_empty() { recover::release_statement(client, path).await } else { None };
        let stated = found.pop().or_else(|| recovered.as_ref()?.stated().filter(commits));
        let stated = stated.ok_or_else(|| {
            writer.unusable(&"it has no release statement, so nothing was changed; export the release again, then rerun this command")
        })?;
        let is_intact = commits(&stated);
        let members = listed.filter(|_| is_intact).map(|(members, _)| members);
        Ok(Self {
            path: path.to_owned(),
            members,
            stated: stated.statement,
            said: stated.release,
            recovered,
        })
    }

    /// Fails unless the release is from this log. Then it replaces a damaged statement or list of members.
    pub(super) async fn authenticate(
        &mut self,
        client: &Client,
        known: &Follower,
        writer: &Writer,
    ) -> Result<(), Failure> {
        let header = self.stated.header();
        let key = known.service_key_with(header.issuer);
        let is_theirs = key.is_some_and(|key| self.stated.verify(key).is_ok());
        if !is_theirs || !known.admits(&header.audience) {
            return Err(Failure::refused(format!(
                "the release in {} is not from the log {}; nothing was changed",
                self.path.display(),
                client.origin()
            )));
        }
        if let Some(recovered) = self.recovered.take() {
            recovered.write(writer).map_err(|error| writer.unusable(&error))?;
        }
        if self.members.is_none() {
            self.members = recover::members(client, &self.said, writer).await;
        }
        Ok(())
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// The release's ID and the leaf hash of its statement.
    pub(super) fn release(&self) -> (Uuid, Hash) {
        (self.said.release.0, self.stated.leaf_hash())
    }

    /// The newest downloaded checkpoint; empty if it cannot be read.
    pub(super) fn checkpoint(&self) -> Vec<u8> {
        read_whole(&self.path.join(CHECKPOINT), MAX_STATEMENT_BYTES).unwrap_or_default()
    }

    /// Path for the status statement at a log index.
    pub(super) fn status_path(&self, index: LeafIndex) -> PathBuf {
        self.path.join(STATEMENTS).join(status_file_name(index))
    }

    /// The members, ascending. Without a list of them, those that have a folder.
    fn members(&self) -> Vec<Uuid> {
        if let Some(members) = &self.members {
            return members.iter().map(|it| it.submission).collect();
        }
        let folders = fs::read_dir(self.path.join(SUBMISSIONS)).into_iter().flatten().flatten();
        let ids = folders.filter_map(|it| it.file_name().to_str()?.parse().ok());
        BTreeSet::from_iter(ids).into_iter().collect()
    }

    pub(super) fn member_count(&self) -> usize {
        usize::try_from(self.said.count).unwrap_or(usize::MAX)
    }

    pub(super) fn lists(&self) -> Result<Lists, Failure> {
        Lists::read(&self.path, self.members.as_deref()).map_err(|error| self.unusable(&error))
    }

    pub(super) fn unusable(&self, reason: &dyn std::fmt::Display) -> Failure {
        unusable(&self.path, reason)
    }

    /// Classifies the members that lost clearance since the release was evaluated.
    pub(super) fn plan(
        &self,
        known: &Follower,
        lists: &Lists,
        format: FormatVersion,
        loss: Option<Loss>,
    ) -> PurgePlan {
        let (purpose, from) = (self.said.purpose, LeafIndex(self.said.judged_at));
        if let Some(loss) = loss.filter(|it| it.has_release) {
            return self.plan_for_lost_release(known, loss);
        }
        let came_at = loss.map_or_else(|| taken_along_at(&self.path), |it| it.restored);
        let mut plan = PurgePlan::default();
        for submission in self.members() {
            if let Some((lost, disposition)) = known.overriding_status(submission, purpose, from.0)
            {
                let among = match disposition {
                    Disposition::Suspended => &mut plan.suspended,
                    Disposition::Recalled => &mut plan.recalled,
                };
                among.push(Affected { submission, status_entry: LeafIndex(lost.status.index) });
                continue;
            }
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
                (true, false) if !lists.has(submission) => &mut plan.returned,
                _ => &mut plan.recalled,
            };
            among.push(Affected { submission, status_entry });
        }
        plan
    }

    /// Every member is recalled by the succession, unless the log suspends it.
    fn plan_for_lost_release(&self, known: &Follower, loss: Loss) -> PurgePlan {
        let (mut plan, succession) = (PurgePlan::default(), LeafIndex(loss.restored.0));
        for submission in self.members() {
            // A suspension in the log preserves the member, even if a recall of it was lost.
            let purpose = self.said.purpose;
            let lost = known.overriding_status(submission, purpose, 0).map(|(_, demand)| demand);
            let disposition = known.logged_disposition(submission, purpose, succession.0).or(lost);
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

    /// Whether a member's disposition rests on a status that a restore lost.
    pub(super) fn is_overridden(&self, known: &Follower, submission: Uuid) -> bool {
        known.overriding_status(submission, self.said.purpose, self.said.judged_at).is_some()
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

    /// The path of a member if it is a link, whose target a purge cannot reach.
    pub(super) fn link_of(&self, submission: Uuid) -> Option<PathBuf> {
        Some(self.path.join(SUBMISSIONS).join(submission.to_string())).filter(|it| it.is_symlink())
    }
}
