//! The flags on a submission, and legal officers' waivers of them.

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::{
    hash::Hash,
    payload::{
        access::{AccessAct, AccessObject},
        flags::{Flag, FlagFacts},
        review::Review,
        text::Name,
    },
    size::LeafIndex,
};
use attestry_store::ledger::{KeyRecord, Precondition, SubmissionRecord};
use uuid::Uuid;

use super::recognition::{APPROVAL_REASON, APPROVAL_RULE};
use super::{ClearanceService, duplicates::Compared};
use crate::{
    ServiceError, boxed,
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
        judgement::Judgement,
        statements::StatementsAbout,
    },
};

/// Paths that are named for one flag.
const PATHS_MAX: usize = 20;

/// The ID and the description of the rule that keeps excluded work from clearance.
pub(super) const EXCLUSION_RULE: &str = "no-excluded-organization";
pub(super) const EXCLUSION_REASON: &str = "the work was done for an organization that this program excludes, so it gets no new \
    clearance and enters no new release; only a legal officer can lift the exclusion";

/// A flag that is raised now.
#[derive(Clone, Debug)]
#[doc(hidden)]
pub struct Raised {
    pub flag: Flag,
    /// The officer's reason, if it is waived.
    pub waiver: Option<String>,
    /// The lines of the attestations that raise it.
    pub answers: Vec<String>,
    /// Some of the files that it is about.
    pub paths: Vec<String>,
    /// Other submissions that have or had these files.
    pub others: BTreeSet<Uuid>,
    /// A waiver at this position or later covers it.
    since: LeafIndex,
}

impl Raised {
    /// Whether it blocks clearance under the default rules.
    pub const fn blocks(&self) -> bool {
        self.flag.blocks() && self.waiver.is_none()
    }
}

/// Why a submission is not cleared, or would not be.
#[derive(Debug, Default)]
#[doc(hidden)]
pub struct Obstacles {
    pub raised: Vec<Raised>,
    /// Adverse answers that the contractor has since replaced.
    pub corrected: Vec<Flag>,
    /// ID and description of each rule that refused the last decision about the current review.
    pub refused_by: Vec<(String, String)>,
}

impl Obstacles {
    /// Whether the work was done for an excluded organization.
    pub fn is_excluded(&self) -> bool {
        self.refused_by.iter().any(|(rule, _)| rule == EXCLUSION_RULE)
    }

    /// Whether any flag blocks clearance under the default rules.
    pub fn blocks(&self) -> bool {
        self.raised.iter().any(Raised::blocks)
    }
}

/// The flags that the newest attestations and the files raise, the gravest first.
fn raised(about: &StatementsAbout, compared: &Compared) -> Vec<Raised> {
    let mut all: BTreeMap<Flag, Raised> = BTreeMap::new();
    let mut raise = |flag, since: LeafIndex, file: Option<(&String, Option<Uuid>)>| {
        let (answers, paths, others) = Default::default();
        let raised =
            all.entry(flag).or_insert(Raised { flag, waiver: None, answers, paths, others, since });
        raised.since = raised.since.max(since);
        if let Some((path, other)) = file {
            raised.paths.extend((raised.paths.len() < PATHS_MAX).then(|| path.clone()));
            raised.others.extend(other);
        }
    };
    for (index, _, payload) in about.newest() {
        for flag in payload.flags() {
            raise(flag, index, None);
        }
    }
    for (file, path) in &compared.flagged {
        raise(file.flag, file.since, Some((path, file.other)));
    }
    for raised in all.values_mut() {
        let payloads = about.newest().into_iter().map(|(_, _, payload)| payload);
        raised.answers =
            payloads.flat_map(|payload| payload.answers_raising(raised.flag)).collect();
        // Every attestation repeats the answers of its envelope.
        let mut seen = BTreeSet::new();
        raised.answers.retain(|answer| seen.insert(answer.clone()));
        raised.waiver = about.waiver_of(raised.flag, raised.since).map(str::to_owned);
    }
    all.into_values().collect()
}

/// The same as a decision records them.
pub(crate) fn facts(raised: &[Raised]) -> FlagFacts {
    let mut facts = FlagFacts::default();
    for raised in raised.iter().filter(|it| it.flag.needs_waiver()) {
        // Every word of a flag is a name.
        let name = Name::new(raised.flag.as_str()).expect("a flag's word is a name");
        if raised.waiver.is_some() {
            facts.waived.push(name.clone());
        }
        match raised.flag.is_about_content() {
            true => facts.duplicate_content.push(name),
            false => facts.adverse_answers.push(name),
        }
    }
    facts
}

impl ClearanceService {
    /// The flags on a submission that its program's clearance policy does not allow.
    pub(super) async fn raised(
        &self,
        record: &SubmissionRecord,
        about: &StatementsAbout,
        compared: &Compared,
    ) -> Result<Vec<Raised>, ServiceError> {
        let (mut all, program) = (raised(about, compared), self.identity.program(&record.program));
        if !all.is_empty() {
            let policy = program.await?.clearance_policy;
            all.retain(|it| it.flag.applies_under(&policy));
        }
        Ok(all)
    }

    /// What blocks a submission, for a caller whose access to its content is logged or needs no logging.
    #[boxed]
    pub async fn obstacles(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Obstacles, ServiceError> {
        let (record, _) =
            self.kernel.submission_for(caller, Action::ReadContent, submission).await?;
        let mut about = self.kernel.statements_about(submission).await?;
        for (index, decision) in self.kernel.recorded_decisions(submission).await? {
            about.add_recorded_decision(index, &decision);
        }
        let compared = self.compare_with_others(&record, &about).await?;
        let mut raised = self.raised(&record, &about, &compared).await?;
        // A contractor could learn which of many guessed files someone else has submitted.
        if self
            .kernel
            .authorize(Some(caller), Action::ListSubmissions, Thing::Program(&record.program))
            .is_err()
            || caller.key.thumbprint() == record.owner
        {
            let is_reviewed = record.current_review().is_some_and(|review| review.accepted);
            let is_telling =
                |it: &Raised| matches!(it.flag, Flag::Duplicate | Flag::DisputedContent);
            raised.retain(|it| !is_telling(it) || is_reviewed);
            raised.iter_mut().filter(|it| is_telling(it)).for_each(|it| it.paths.clear());
        }
        for raised in &mut raised {
            // Other contractors' submissions are named only to those who may read them.
            for other in raised.others.clone() {
                if self.kernel.submission_for(caller, Action::ReadSubmission, other).await.is_err()
                {
                    raised.others.remove(&other);
                }
            }
        }
        let is_stated = |flag| about.newest().iter().any(|(.., it)| it.flags().contains(&flag));
        let is_past = |flag: &Flag| flag.blocks() && !is_stated(*flag);
        let corrected = about.ever_flagged().filter(is_past).collect();
        let policies = self.kernel.policies();
        let says = |id: &str| {
            let rule = policies.engine().rules().find(|rule| rule.id.as_str() == id);
            rule.and_then(|rule| rule.says.as_deref()).unwrap_or(id).to_owned()
        };
        let is_refused =
            record.cleared.is_empty() && record.current_review().is_some_and(|it| it.accepted);
        let refusal = about.last_refusal().filter(|_| is_refused).unwrap_or_default();
        let mut refused_by: Vec<(String, String)> =
            refusal.iter().map(|id| (id.as_str().to_owned(), says(id.as_str()))).collect();
        if is_refused && Box::pin(self.awaits_approval(&record, &about)).await? {
            // The last refusal may be out of date, unless a flag still blocks.
            refused_by.retain(|_| raised.iter().any(Raised::blocks));
            refused_by.push((APPROVAL_RULE.to_owned(), APPROVAL_REASON.to_owned()));
        }
        if !record.lifecycle().is_withdrawn() && Box::pin(self.is_excluded(&record, &about)).await?
        {
            // The last refusal may be out of date, because no grant is logged after it.
            refused_by = vec![(EXCLUSION_RULE.to_owned(), EXCLUSION_REASON.to_owned())];
        }
        Ok(Obstacles { raised, corrected, refused_by })
    }

    /// As [`Self::obstacles`]; the access is logged if there is a flag to show.
    #[boxed]
    pub async fn open_obstacles(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
        stated: &Stated,
    ) -> Result<Obstacles, ServiceError> {
        let obstacles = self.obstacles(caller, submission).await?;
        if !obstacles.raised.is_empty() || !obstacles.corrected.is_empty() {
            let opened = (AccessAct::View, AccessObject::Record);
            self.kernel
                .open_sealed(caller, Action::ReadContent, submission, opened, stated)
                .await?;
        }
        Ok(obstacles)
    }

    /// Whether the flags that are known of a submission block its clearance; `None` if it has none, or the caller may not
    /// read it. Unlike [`Self::obstacles`], this compares no files, and tells nothing of the content.
    #[boxed]
    pub async fn flags_in_queue(
        &self,
        caller: &KeyRecord,
        submission: Uuid,
    ) -> Result<Option<bool>, ServiceError> {
        let record = match self.kernel.submission_for(caller, Action::SendBack, submission).await {
            Ok((record, _)) => record,
            Err(ServiceError::Forbidden(_) | ServiceError::NotFound { .. }) => return Ok(None),
            Err(error) => return Err(error),
        };
        let about = self.kernel.statements_about(submission).await?;
        if Box::pin(self.is_excluded(&record, &about)).await? {
            return Ok(Some(true));
        }
        let (stored, mut compared) = (self.intake.flagged(submission).await?, Compared::default());
        if !stored.is_empty() {
            let paths = self.contents_of(submission).await?.paths;
            compared.flagged.extend(
                stored.into_iter().filter_map(|it| Some((it, paths.get(&it.sha256)?.clone()))),
            );
        }
        let mut raised = self.raised(&record, &about, &compared).await?;
        raised.retain(|it| it.waiver.is_none());
        Ok((!raised.is_empty()).then(|| raised.iter().any(Raised::blocks)))
    }

    /// The submission, if the caller may waive its flags: a legal officer of its program, known to be another person
    /// than its contractor.
    #[boxed]
    pub async fn waivable(
        &self,
        officer: &KeyRecord,
        submission: Uuid,
    ) -> Result<SubmissionRecord, ServiceError> {
        let (record, owner) =
            self.kernel.submission_for(officer, Action::ReadContent, submission).await?;
        self.kernel.authorize(
            Some(officer),
            Action::HandleCases,
            Thing::Program(&record.program),
        )?;
        match self.kernel.are_two_people(officer, &owner).await? {
            true => Ok(record),
            false => Err(refused(
                "the officer must be on record as a different person from the contractor",
            )),
        }
    }

    pub(crate) async fn judge_waiver(
        &self,
        key: &KeyRecord,
        submission: Uuid,
        said: &Review,
    ) -> Result<Judgement, ServiceError> {
        let record = self.waivable(key, submission).await?;
        let about = self.kernel.statements_about(submission).await?;
        require_read(submission, &about, said)?;
        let compared = self.compare_with_others(&record, &about).await?;
        let raised = self.raised(&record, &about, &compared).await?;
        let waivable = raised.iter().filter(|it| it.flag.needs_waiver());
        let waivable: Vec<&str> = waivable.map(|it| it.flag.as_str()).collect();
        let mut named = said.accepted_findings.iter().map(|it| it.finding.as_str());
        if let Some(other) = named.find(|flag| !waivable.contains(flag)) {
            let there = if waivable.is_empty() { "none".to_owned() } else { waivable.join(", ") };
            return Err(refused(format!(
                "{other:?} cannot be waived for this submission; flags that can be waived: {there}"
            )));
        }
        Ok((vec![Precondition::LastSaid { submission, at: record.said }], Vec::new()))
    }
}

/// A review or a waiver rests on statements about the submission, among them the newest attestation of each kind.
pub(crate) fn require_read(
    submission: Uuid,
    about: &StatementsAbout,
    said: &Review,
) -> Result<(), ServiceError> {
    let read: Vec<Hash> = said.rests_on.iter().map(|digest| digest.0).collect();
    if let Some(unknown) = read.iter().find(|leaf| !about.contains(**leaf)) {
        return Err(ServiceError::ReviewOfNothing { leaf: *unknown });
    }
    match about.newest_leaves().find(|leaf| !read.contains(leaf)) {
        Some(unread) => Err(ServiceError::ReviewOutdated { submission, unread }),
        None => Ok(()),
    }
}

fn refused(reason: impl Into<String>) -> ServiceError {
    ServiceError::Malformed { what: "waiver", reason: reason.into() }
}
