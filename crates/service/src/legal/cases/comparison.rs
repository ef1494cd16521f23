//! What an officer needs to judge a match: whose work it is, for whom it was done, and how close it is to the claimant's sample.
//!
//! None of it is stored with the case, so it ends with the submission.

use std::{
    collections::{BTreeMap, HashSet},
    sync::Arc,
    time::Duration,
};

use attestry_api::legal::matters::{Comparison, DocumentRole, MatchDetails};
use attestry_proof::{
    hash::Hash,
    payload::{
        access::{AccessAct, AccessObject},
        fields::Digest,
    },
};
use attestry_store::ledger::KeyRecord;
use attestry_worker::Lane;
use futures_util::future::try_join_all;
use tokio::time::{Instant, timeout_at};
use uuid::Uuid;

use crate::{
    ServiceError, boxed,
    intake::{
        sketch::Sketch,
        texts::{FILE_BYTES_MAX, unless_damaged},
    },
    kernel::{access::Stated, authorize::Action},
    legal::LegalService,
};

/// Most file names of one match.
const FILES_MAX: usize = 5;
/// Most samples that are compared, and how long all comparisons may take.
const SAMPLES_MAX: usize = 10;
const COMPARE_WITHIN: Duration = Duration::from_secs(10);
/// Matches that are read at the same time.
const AT_ONCE: usize = 8;

struct Sample {
    name: String,
    sha256: Hash,
    sketch: Sketch,
}

/// The percentage of a sample's three-word sequences that a file has, estimated from the hashes that both sketches cover.
fn shared_percent(sample: &Sketch, file: &Sketch) -> Option<u8> {
    let is_complete = file.marks().len() < crate::intake::sketch::EXAMPLE_MARKS_MAX;
    let ceiling = file.hashes().last().filter(|_| !is_complete).unwrap_or(u64::MAX);
    let (known, covered) = (
        HashSet::<u64>::from_iter(file.hashes()),
        Vec::from_iter(sample.hashes().filter(|it| *it <= ceiling)),
    );
    let shared = covered.iter().filter(|it| known.contains(it)).count();
    u8::try_from((shared * 100).checked_div(covered.len())?).ok()
}

impl LegalService {
    /// The details of submissions that a search in this case has just found, and so has logged as viewed. A submission that
    /// the officer may not open has none.
    #[boxed]
    pub async fn match_details(
        &self,
        officer: &KeyRecord,
        case: Uuid,
        matches: &[Uuid],
        stated: &Stated,
    ) -> Result<BTreeMap<Uuid, MatchDetails>, ServiceError> {
        let (mut details, until) = (BTreeMap::new(), Instant::now() + COMPARE_WITHIN);
        if matches.is_empty() {
            return Ok(details);
        }
        let samples = Arc::new(Box::pin(self.samples_in(officer, case)).await?);
        for some in matches.chunks(AT_ONCE) {
            let read = some.iter().map(|id| async {
                let found =
                    Box::pin(self.details_of(officer, *id, (&samples, until), stated)).await;
                Ok::<_, ServiceError>(unless_damaged(*id, found)?.flatten().map(|it| (*id, it)))
            });
            details.extend(try_join_all(read).await?.into_iter().flatten());
        }
        Ok(details)
    }

    async fn samples_in(
        &self,
        officer: &KeyRecord,
        case: Uuid,
    ) -> Result<Vec<Sample>, ServiceError> {
        let mut documents = match self.case_documents(officer, case).await {
            Err(ServiceError::NotFound { .. }) => Vec::new(),
            documents => documents?,
        };
        documents.retain(|it| matches!(it.role, None | Some(DocumentRole::Sample)));
        let mut samples = Vec::new();
        for document in documents.into_iter().take(SAMPLES_MAX) {
            let Some(sha256) = Hash::from_hex(&document.sha256) else { continue };
            let bytes = self.small(case, sha256).await?.unwrap_or_default();
            // One that cannot be read still has identical copies.
            let text = Box::pin(self.intake.transcribe_upload(document.name.clone(), bytes))
                .await
                .unwrap_or_default();
            let sketch = tokio::task::spawn_blocking(move || Sketch::for_search(&text.body));
            samples.push(Sample {
                name: document.name,
                sha256,
                sketch: sketch.await.map_err(|_| ServiceError::Busy)?,
            });
        }
        Ok(samples)
    }

    async fn details_of(
        &self,
        officer: &KeyRecord,
        id: Uuid,
        (samples, until): (&Arc<Vec<Sample>>, Instant),
        stated: &Stated,
    ) -> Result<Option<MatchDetails>, ServiceError> {
        let record = match self.kernel.submission_for(officer, Action::ReadContent, id).await {
            Err(
                ServiceError::NotFound { .. }
                | ServiceError::Forbidden(_)
                | ServiceError::Erased { .. },
            ) => return Ok(None),
            found => found?.0,
        };
        if !record.lifecycle().has_content() {
            return Ok(None);
        }
        let (files, reader) =
            (self.intake.listed_files(id).await?, self.intake.text_reader(Lane::Request)?);
        let mut details = MatchDetails {
            files: files.iter().take(FILES_MAX).map(|it| it.path.clone()).collect(),
            file_count: files.len(),
            contractor: self.name_of(record.owner).await?,
            employers: self
                .kernel
                .statements_about(id)
                .await?
                .ever_declared
                .iter()
                .cloned()
                .collect(),
            end_clients: self
                .intake
                .end_clients(id)
                .await?
                .iter()
                .filter_map(|(_, it)| it.name().map(str::to_owned))
                .collect(),
            ..MatchDetails::default()
        };
        let mut closest = None;
        for file in files.iter().filter(|_| !samples.is_empty()) {
            let mut best = samples
                .iter()
                .position(|it| it.sha256 == file.sha256)
                .map(|sample| (true, 100, sample));
            if best.is_none() && file.size <= FILE_BYTES_MAX {
                let samples = Arc::clone(samples);
                let compare = self.intake.with_transcript(id, file, &reader, move |text| {
                    let sketch = Sketch::for_search(&text.body);
                    let shares = samples.iter().enumerate().filter_map(|(at, it)| {
                        Some((false, shared_percent(&it.sketch, &sketch)?, at))
                    });
                    shares.max()
                });
                match timeout_at(until, compare).await {
                    Ok(Ok(compared)) => best = compared,
                    _ => details.is_partly_compared = true,
                }
            } else {
                details.is_partly_compared |= best.is_none();
            }
            closest = closest.max(best.map(|it| (it, file.sha256, file.path.clone())));
        }
        if let Some(((is_identical, percent, sample), sha256, file)) = closest {
            if percent > 0 {
                self.kernel
                    .note_access(
                        officer,
                        id,
                        (AccessAct::View, AccessObject::File(Digest(sha256))),
                        stated,
                    )
                    .await?;
            }
            details.comparison = Some(Comparison {
                sample: samples[sample].name.clone(),
                file,
                percent,
                is_identical,
            });
        }
        Ok(Some(details))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_share_is_that_of_the_sample_whatever_the_length_of_the_file() {
        let sketch = |words: std::ops::Range<u32>| {
            Sketch::for_search(&String::from_iter(words.map(|it| format!("w{it} "))))
        };
        assert_eq!(shared_percent(&sketch(0..100), &sketch(0..200)), Some(100));
        assert_eq!(shared_percent(&sketch(0..2_000), &sketch(0..9_000)), Some(100));
        assert_eq!(shared_percent(&sketch(0..100), &sketch(500..600)), Some(0));
        assert!(
            shared_percent(&sketch(0..2_000), &sketch(1_000..3_000))
                .is_some_and(|it| (40..=60).contains(&it))
        );
        assert_eq!(shared_percent(&Sketch::default(), &sketch(0..100)), None);
    }
}
