//! Releases: each is what its statement says, and its members are those that it commits to.

use attestry_proof::{
    hash::Hash,
    payload::{release::Release, withdrawal::Purpose},
    release::{Member, MemberList},
};
use attestry_store::{
    audit::{Place, RawMember, RawRelease},
    ledger::{PurposeSet, StoreError},
    releases::lost::UNKNOWN_FILES,
};
use uuid::Uuid;

use super::{Check, Facts, ROWS_PER_PAGE};

/// A release that an entry made.
#[derive(Clone, Debug)]
pub(super) struct KnownRelease {
    pub index: u64,
    pub leaf: Hash,
    /// What it says; `None` if that payload is unreadable.
    pub said: Option<Release>,
}

impl KnownRelease {
    /// How a row differs from the statement.
    fn problems(&self, row: &RawRelease) -> Vec<String> {
        let mut same = vec![
            ("leaf_index", i64::try_from(self.index) == Ok(row.index)),
            ("leaf_hash", self.leaf.as_bytes().as_slice() == row.leaf_hash),
        ];
        if let Some(said) = &self.said {
            same.extend([
                ("program", said.program.as_str() == row.program),
                ("version", said.version.as_str() == row.version),
                ("purpose", bit(said.purpose) == row.purpose),
            ]);
        }
        let different = same.into_iter().filter(|(_, same)| !same);
        different.map(|(column, _)| format!("{column} does not match its statement")).collect()
    }
}

fn bit(purpose: Purpose) -> u8 {
    PurposeSet::default().with(purpose).bits()
}

impl Check<'_> {
    /// Compares releases with their statements, and what is cleared with the decisions.
    pub(super) async fn releases(&mut self, facts: &Facts) {
        let releases = self.told_releases(facts).await;
        self.settle("releases", releases);
        let recipients = self.recipients().await;
        self.settle("case_recipients", recipients);
        let clearances = self.clearances().await;
        self.settle("clearances", clearances);
    }

    async fn told_releases(&mut self, facts: &Facts) -> Result<(), StoreError> {
        let mut missing = facts.releases.clone();
        let mut after: Option<Vec<u8>> = None;
        loop {
            let page = self.subject.ledger.releases(after.as_deref(), ROWS_PER_PAGE).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.id.clone());
            for row in page {
                let id = Uuid::from_slice(&row.id).unwrap_or_default();
                let Some(known) = missing.remove(&id) else {
                    if self.is_lost_release(id, row.index, facts).await? {
                        self.taken_along(id, facts).await?;
                    } else {
                        let problem = "no statement created this release";
                        self.findings.report(Place::bytes("releases", &row.id), problem);
                    }
                    continue;
                };
                for problem in known.problems(&row) {
                    self.findings.report(Place::row("releases", id), problem);
                }
                if let Some(problem) = self.member_problem(id, known.said.as_ref()).await? {
                    self.findings.report(Place::row("release_members", id), problem);
                }
                if !row.downloads_due {
                    self.taken_along(id, facts).await?;
                }
            }
        }
        for (id, known) in missing {
            let problem = format!("is missing, but entry {} created it", known.index);
            self.findings.report(Place::row("releases", id), problem);
        }
        Ok(())
    }

    /// Whether the log begins its record of a release with a download that a restore logged again.
    async fn is_lost_release(
        &self,
        id: Uuid,
        index: i64,
        facts: &Facts,
    ) -> Result<bool, StoreError> {
        let ledger = self.subject.ledger;
        let members = ledger.members(id, &[], 1).await?;
        Ok(facts.is_after_restore(index)
            && ledger.entries_about(id, -1, 1).await? == [index]
            && members.iter().filter_map(member_of).any(|it| it.request == UNKNOWN_FILES))
    }

    /// Why the members are not those that the release commits to.
    async fn member_problem(
        &self,
        id: Uuid,
        said: Option<&Release>,
    ) -> Result<Option<String>, StoreError> {
        let Some(said) = said else { return Ok(None) };
        let (mut list, mut after) = (MemberList::default(), Vec::new());
        loop {
            let page = self.subject.ledger.members(id, &after, ROWS_PER_PAGE).await?;
            let Some((last, ..)) = page.last() else { break };
            after.clone_from(last);
            for row in &page {
                let Some(member) = member_of(row) else {
                    return Ok(Some("a member is malformed".into()));
                };
                if let Err(error) = list.push(&member) {
                    return Ok(Some(error.to_string()));
                }
            }
        }
        let same = list.commitment().is_ok_and(|found| found == said.commitment.0);
        Ok((!same).then(|| "they are not the members that its statement commits to".into()))
    }

    async fn clearances(&mut self) -> Result<(), StoreError> {
        for submission in self.subject.ledger.clearances_apart(ROWS_PER_PAGE).await? {
            let problem =
                "it is marked as cleared, but the log has no such clearance decision for it";
            self.findings.report(Place::bytes("clearances", &submission), problem);
        }
        Ok(())
    }
}

fn member_of((submission, request, deliverable, clearance): &RawMember) -> Option<Member> {
    Some(Member {
        submission: Uuid::from_slice(submission).ok()?,
        request: Hash::from_slice(request)?,
        deliverable: Hash::from_slice(deliverable)?,
        clearance: Hash::from_slice(clearance)?,
    })
}
