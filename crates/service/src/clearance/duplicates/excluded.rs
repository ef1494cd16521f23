//! Which submissions an exclusion covers: those that name the organization, and the same work under other answers. Another
//! contractor's copy is flagged as a duplicate instead, so that nobody's answer excludes someone else's work.

use std::collections::{BTreeMap, BTreeSet};

use attestry_store::ledger::SubmissionRecord;
use uuid::Uuid;

use super::{ClearanceService, Overlap, similar::Reach};
use crate::{ServiceError, kernel::statements::StatementsAbout};

const RECORDS_AT_ONCE: usize = 200;

impl ClearanceService {
    /// The contractor's other submissions in the program that share most files of either deliverable, edited or not.
    async fn resubmissions(
        &self,
        record: &SubmissionRecord,
    ) -> Result<Vec<SubmissionRecord>, ServiceError> {
        let contents = self.contents_of(record.id).await?;
        let examined = self
            .examine((record.id, &contents), &Reach::REVIEW.largest(&contents.work), Reach::REVIEW)
            .await?;
        let mut overlaps = self.overlaps(record, &contents).await?;
        overlaps.extend(self.similar_overlaps(record, &examined, Reach::REVIEW).await?);
        let mut shared = BTreeMap::new();
        for Overlap { other, is_same_person, files, .. } in overlaps {
            if is_same_person && other.program == record.program && other.id != record.id {
                shared.entry(other.id).or_insert((other, BTreeSet::new())).1.extend(files);
            }
        }
        let mut found = Vec::new();
        for (other, files) in shared.into_values() {
            if 2 * files.len()
                > contents.work.len().min(self.contents_of(other.id).await?.work.len())
            {
                found.push(other);
            }
        }
        Ok(found)
    }

    /// Whether a submission was done for an organization that its program excludes.
    pub(crate) async fn is_excluded(
        &self,
        record: &SubmissionRecord,
        about: &StatementsAbout,
    ) -> Result<bool, ServiceError> {
        let registry = self.intake.registry().await?;
        if registry.excluded_keys(&record.program).is_empty() {
            return Ok(false);
        }
        let mut names = self.intake.declared_names(record.id, about).await?;
        for other in Box::pin(self.resubmissions(record)).await? {
            let about = self.kernel.statements_about(other.id).await?;
            names.extend(self.intake.declared_names(other.id, &about).await?);
        }
        Ok(names.iter().any(|name| registry.excludes(&record.program, name)))
    }

    /// All such submissions of a program.
    pub(crate) async fn excluded_work(
        &self,
        program: &str,
    ) -> Result<BTreeSet<Uuid>, ServiceError> {
        let registry = self.intake.registry().await?;
        let records =
            Box::pin(self.work_done_for(registry.excluded_keys(program), Some(program))).await?;
        Ok(self.still_excluded(records).await?.iter().map(|it| it.id).collect())
    }

    /// Work that was found by excluded keys, without that for organizations which only share such a key.
    pub(crate) async fn still_excluded(
        &self,
        records: Vec<SubmissionRecord>,
    ) -> Result<Vec<SubmissionRecord>, ServiceError> {
        let (registry, mut has_shared, mut excluded) =
            (self.intake.registry().await?, BTreeMap::new(), Vec::new());
        for record in records {
            let has_shared = *has_shared
                .entry(record.program.clone())
                .or_insert_with(|| !registry.shared_keys(&record.program).is_empty());
            if !has_shared
                || Box::pin(
                    self.is_excluded(&record, &self.kernel.statements_about(record.id).await?),
                )
                .await?
            {
                excluded.push(record);
            }
        }
        Ok(excluded)
    }

    /// The work for the names with these keys, in one program or in all.
    pub(crate) async fn work_done_for(
        &self,
        keys: &BTreeSet<String>,
        only: Option<&str>,
    ) -> Result<Vec<SubmissionRecord>, ServiceError> {
        let mut found = BTreeMap::new();
        for page in
            Vec::from_iter(Box::pin(self.intake.done_for(keys)).await?).chunks(RECORDS_AT_ONCE)
        {
            for record in self.kernel.ledger.people().submissions_among(page).await? {
                if record.lifecycle().has_content()
                    && only.is_none_or(|only| only == record.program)
                {
                    let others = Box::pin(self.resubmissions(&record)).await?;
                    found.extend(others.into_iter().chain([record]).map(|it| (it.id, it)));
                }
            }
        }
        Ok(found.into_values().collect())
    }
}
