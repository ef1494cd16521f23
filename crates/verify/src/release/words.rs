//! What the service published about members after they were judged.

use std::collections::HashMap;

use attestry_proof::cose::Subject;
use attestry_proof::payload::recall::{Disposition, Recall};
use attestry_proof::payload::release::Release;
use attestry_proof::payload::status::{Status, SubmissionStatus};
use attestry_proof::payload::withdrawal::{Purpose, Scope};
use attestry_proof::size::{LeafIndex, TreeSize};
use uuid::Uuid;

use super::finding::ReleaseFault;
use super::report::ReleaseFinding;
use crate::follow::Follower;
use crate::verdict::{Event, IssuerFact, StatementVerdict};

/// What is known of submissions since a release was judged.
#[derive(Debug, Default)]
pub(super) struct Words {
    /// Published words, as far as they are among the inputs.
    published: HashMap<Uuid, Word>,
    /// The status in force, according to a log that was followed.
    followed: HashMap<Uuid, crate::follow::Word>,
    /// What verified statuses demand that a restore lost.
    lost: HashMap<Uuid, ReleaseFinding>,
    /// The position and the purposes of the newest status in an input other than the release and the log.
    other_inputs: HashMap<Uuid, (u64, Vec<Purpose>)>,
    /// The purposes that contractors' withdrawals among those inputs end, each with its position.
    withdrawn: HashMap<Uuid, Vec<(u64, Purpose)>>,
}

#[derive(Debug)]
struct Word {
    /// The last one.
    index: LeafIndex,
    status: SubmissionStatus,
    /// What it means for this release; `None` if the member may be used.
    disposition: Option<Disposition>,
    /// Whether one of them took clearance for the purpose back.
    was_taken_back: bool,
}

impl Words {
    /// Adds a word that is proven to be the service's.
    pub(super) fn add(
        &mut self,
        release: &Release,
        (said, recall): (&Status, Option<&[Recall]>),
        index: LeafIndex,
    ) {
        let (status, is_cleared) = (said.status, said.purposes.contains(&release.purpose));
        let disposition =
            Disposition::of((status, recall), is_cleared, (release.purpose, release.judged_at));
        let was_taken_back = disposition.is_some();
        self.merge(said.subject.0, Word { index, status, disposition, was_taken_back });
    }

    /// Adds what a log that was followed says of submissions since the release was judged; the release was last
    /// taken along when the log had the size `came_at`.
    pub(super) fn add_followed(
        &mut self,
        release: &Release,
        followed: &Follower,
        came_at: TreeSize,
    ) {
        let is_since = |index: u64| index >= release.judged_at;
        for (submission, word) in followed.words().iter().filter(|(_, word)| is_since(word.index)) {
            self.followed.insert(*submission, *word);
            let left_out = word.taken_back(release.purpose, LeafIndex(release.judged_at));
            let came_after = word.is_cleared_before(release.purpose, came_at);
            let disposition =
                followed.logged_disposition(*submission, release.purpose, release.judged_at);
            let word = Word {
                index: LeafIndex(word.index),
                status: word.status,
                disposition,
                was_taken_back: disposition.is_some() || (!came_after && left_out.is_some()),
            };
            self.merge(*submission, word);
        }
        for (submission, _) in followed.lost_statuses() {
            self.followed.extend(followed.status_in_force(submission).map(|it| (submission, it)));
            if let Some((lost, disposition)) =
                followed.overriding_status(submission, release.purpose, release.judged_at)
            {
                let index = LeafIndex(lost.status.index);
                let fault = not_current(submission, disposition, lost.status.status, index);
                let mut finding = ReleaseFinding::from(&fault);
                finding.reason = format!(
                    "{fault}; {lost}. Give `purge` your state file; `attestry sync` says what to send to the operator"
                );
                self.lost.insert(submission, finding);
            }
        }
    }

    /// Adds proven statuses and withdrawals from other inputs, such as a status proof or a pack. As with a log, a suspension that
    /// had ended when the release was downloaded, at the size `came_at`, does not count.
    pub(super) fn add_other_inputs(
        &mut self,
        release: &Release,
        mut entries: Vec<(LeafIndex, &StatementVerdict)>,
        came_at: TreeSize,
    ) {
        entries.sort_by_key(|(index, _)| *index);
        for (index, verdict) in entries {
            let Some(Subject::Submission(id)) =
                verdict.described.as_ref().map(|it| it.header.subject)
            else {
                continue;
            };
            if let Some(Event::Withdrawn(Scope::Purposes(ended))) = &verdict.event {
                self.withdrawn.entry(id).or_default().extend(ended.iter().map(|it| (index.0, *it)));
            }
            let (status, disposition) = match &verdict.event {
                Some(Event::Status(said, recall))
                    if matches!(
                        verdict.standing.issuer,
                        IssuerFact::Service | IssuerFact::Vouched
                    ) =>
                {
                    self.other_inputs.insert(id, (index.0, said.purposes.clone()));
                    let is_cleared = said.purposes.contains(&release.purpose);
                    let judged = (release.purpose, release.judged_at);
                    (
                        said.status,
                        Disposition::of((said.status, recall.as_deref()), is_cleared, judged),
                    )
                }
                // Only the status that follows a withdrawal says whether copies may be deleted.
                Some(Event::Withdrawn(scope))
                    if !matches!(scope, Scope::Purposes(ended) if !ended.contains(&release.purpose))
                        && self.published.get(&id).is_none_or(|it| it.disposition.is_none()) =>
                {
                    (SubmissionStatus::Uncleared, Some(Disposition::Suspended))
                }
                _ => continue,
            };
            let was_taken_back = disposition.is_some() && index.0 >= came_at.0;
            self.merge(id, Word { index, status, disposition, was_taken_back });
        }
    }

    fn merge(&mut self, submission: Uuid, word: Word) {
        let Word { index, status, disposition, was_taken_back } = word;
        self.published
            .entry(submission)
            .and_modify(|known| {
                known.was_taken_back |= was_taken_back;
                // A followed log may know of a recall that the same public status could not express.
                if (index, disposition) > (known.index, known.disposition) {
                    (known.index, known.status, known.disposition) = (index, status, disposition);
                }
            })
            .or_insert(word);
    }

    /// What stands against using a submission for the purpose, if anything is known to.
    pub(super) fn against(&self, submission: Uuid) -> Option<ReleaseFinding> {
        let published = self.published_fault(submission).as_ref().map(ReleaseFinding::from);
        let lost = self.lost.get(&submission).cloned();
        lost.into_iter().chain(published).max_by_key(ReleaseFinding::disposition)
    }

    fn published_fault(&self, submission: Uuid) -> Option<ReleaseFault> {
        let Word { index, status, disposition, was_taken_back } =
            *self.published.get(&submission)?;
        match disposition {
            Some(disposition) => Some(not_current(submission, disposition, status, index)),
            None => was_taken_back.then_some(ReleaseFault::ClearedAnew { submission, index }),
        }
    }

    /// False if the newest status since the release, in a followed log or in another input, leaves the purpose out, or a
    /// later withdrawal ends it.
    pub(super) fn allows(&self, submission: Uuid, purpose: Purpose) -> bool {
        let followed = self.followed.get(&submission);
        let other = self.other_inputs.get(&submission);
        let newest = followed.map(|it| it.index).max(other.map(|(index, _)| *index));
        let mut withdrawn = self.withdrawn.get(&submission).into_iter().flatten();
        if withdrawn.any(|(index, ended)| *ended == purpose && Some(*index) > newest) {
            return false;
        }
        match other {
            Some((index, purposes)) if followed.is_none_or(|it| it.index < *index) => {
                purposes.contains(&purpose)
            }
            _ => followed.is_none_or(|last| last.allows(Some(purpose))),
        }
    }

    /// Whether a member may be missing: its clearance was taken back, even if there is another since,
    /// which may be for other files.
    pub(super) fn was_taken_back(&self, submission: Uuid) -> bool {
        self.lost.contains_key(&submission)
            || self
                .published
                .get(&submission)
                .is_some_and(|it| it.was_taken_back || it.disposition.is_some())
    }
}

fn not_current(
    submission: Uuid,
    disposition: Disposition,
    status: SubmissionStatus,
    index: LeafIndex,
) -> ReleaseFault {
    use SubmissionStatus::{Erased, Quarantined, Uncleared, Withdrawn};
    // The code of the finding follows from this status, and has to tell the two dispositions apart.
    let status = match (disposition, status) {
        (Disposition::Recalled, Erased) => Erased,
        (Disposition::Recalled, _) => Withdrawn,
        (Disposition::Suspended, Quarantined) => Quarantined,
        (Disposition::Suspended, _) => Uncleared,
    };
    ReleaseFault::NotCurrent { submission, status, index }
}
