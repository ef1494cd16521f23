//! Duplicates and erased text that were edited, anonymized or converted.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet, HashMap},
};

use attestry_proof::payload::fields::Digest;
use attestry_proof::{hash::Hash, payload::flags::Flag};
use attestry_store::{clearance::duplicates::FlaggedFile, ledger::SubmissionRecord};
use uuid::Uuid;

use crate::kernel::safeguards::{Safeguard, record};

use super::{Contents, DISTINCTIVE_BYTES_MIN, Overlap};
use crate::{ServiceError, clearance::ClearanceService, intake::example::Example};

/// Files of a task request and common files that are read for their boilerplate.
const GIVEN_MAX: usize = 1_000;

/// How far a comparison goes.
#[derive(Clone, Copy)]
pub(super) struct Reach {
    /// The largest files of a side that are compared.
    pub files: usize,
    /// Copies of one file, and other submissions in all.
    pub copies: u32,
    /// Whether a copy counts in a task request and in an earlier version too.
    pub is_everywhere: bool,
}

impl Reach {
    pub(super) const REVIEW: Self = Self { files: 100, copies: 64, is_everywhere: false };

    pub(super) const fn of_erasure(is_objection: bool) -> Self {
        Self { files: 1_000, copies: u32::MAX, is_everywhere: is_objection }
    }

    /// The files whose text is compared, out of these sizes.
    pub(super) fn largest(self, sizes: &BTreeMap<Hash, u64>) -> Vec<Hash> {
        let mut files: Vec<(&Hash, &u64)> =
            sizes.iter().filter(|(_, size)| **size >= DISTINCTIVE_BYTES_MIN).collect();
        files.sort_by_key(|(_, size)| Reverse(**size));
        files.into_iter().take(self.files).map(|(file, _)| *file).collect()
    }
}

/// A file with text, compared with the index.
pub(super) struct Examined {
    pub file: Hash,
    pub text: Example,
    /// Its duplicates: each one's submission, and its ID in the index.
    pub copies: Vec<(Uuid, u64)>,
}

impl Contents {
    /// The task request, then the common files.
    fn given(&self) -> impl Iterator<Item = Hash> {
        let is_common =
            |file: &&Hash| !self.work.contains_key(file) && !self.request.contains_key(file);
        self.request.keys().chain(self.paths.keys().filter(is_common)).copied()
    }
}

impl ClearanceService {
    /// Compares files of a submission with the index as it is now.
    pub(super) async fn examine(
        &self,
        (submission, contents): (Uuid, &Contents),
        files: &[Hash],
        reach: Reach,
    ) -> Result<Vec<Examined>, ServiceError> {
        let sketches = self.intake.sketches_in(submission, files).await?;
        if sketches.is_empty() {
            return Ok(Vec::new());
        }
        let given: Vec<Hash> =
            contents.given().filter(|file| !files.contains(file)).take(GIVEN_MAX).collect();
        let given = self.intake.sketches_in(submission, &given).await?;
        let mut examined = Vec::with_capacity(sketches.len());
        for (file, sketch) in sketches {
            let mut text = Example::new(sketch);
            for (_, given) in &given {
                text.discount_given(given);
            }
            let candidates = self.intake.candidates(&mut text, reach.copies).await?;
            let copies = candidates.iter().filter(|it| text.is_duplicate(&it.sketch));
            let copies = copies.map(|it| (it.submission, it.file)).collect();
            examined.push(Examined { file, text, copies });
        }
        Ok(examined)
    }

    /// The submissions that have duplicates of these files; this one too, if other files of it are.
    pub(super) async fn similar_overlaps(
        &self,
        record: &SubmissionRecord,
        examined: &[Examined],
        reach: Reach,
    ) -> Result<Vec<Overlap>, ServiceError> {
        let digests: Vec<Hash> = examined.iter().map(|it| it.file).collect();
        let own_ids = self.intake.file_ids(&digests).await?;
        let mut pairs: BTreeMap<Uuid, Vec<(Hash, u64)>> = BTreeMap::new();
        for Examined { file, copies, .. } in examined {
            for (holder, id) in copies {
                if *holder != record.id || !own_ids.contains(id) {
                    pairs.entry(*holder).or_default().push((*file, *id));
                }
            }
        }
        let mut holders = Vec::from_iter(pairs);
        holders.sort_by_key(|(_, pairs)| Reverse(pairs.len()));
        holders.truncate(reach.copies as usize);
        let mut overlaps = Vec::new();
        for (holder, pairs) in holders {
            let other = self.kernel.ledger.submission(holder).await?;
            let Some(other) = other.filter(|other| other.lifecycle().has_content()) else {
                continue;
            };
            let mut contents = None;
            if reach.is_everywhere && holder != record.id {
                contents = Box::pin(self.all_versions(holder)).await?;
            }
            let contents = match contents {
                Some(contents) => contents,
                None => self.contents_of(holder).await?,
            };
            let mut work = reach.largest(&contents.work);
            if reach.is_everywhere {
                work.extend(reach.largest(&contents.request));
            }
            let work: HashMap<u64, Hash> =
                self.intake.file_ids(&work).await?.into_iter().zip(work.iter().copied()).collect();
            let pairs = pairs.iter().filter_map(|(file, id)| Some((*file, *work.get(id)?)));
            let (files, their_files): (Vec<Hash>, Vec<Hash>) = pairs.unzip();
            if !files.is_empty() {
                let is_same_person = self.have_one_owner(record, &other).await?;
                overlaps.push(Overlap { other, is_same_person, files, their_files });
            }
        }
        Ok(overlaps)
    }

    /// The flagged files that still resemble the deliverable they were flagged for. Boilerplate is not discounted
    /// here, so both sides get the same answer, and later submissions cannot lift a flag.
    pub(super) async fn still_similar(
        &self,
        flags: &[FlaggedFile],
    ) -> Result<BTreeSet<(Uuid, Hash)>, ServiceError> {
        let mut grouped: BTreeMap<(Uuid, Uuid), Vec<Hash>> = BTreeMap::new();
        for flag in flags {
            if let Some(other) = flag.other {
                grouped.entry((flag.submission, other)).or_default().push(flag.sha256);
            }
        }
        let mut similar = BTreeSet::new();
        for ((submission, other), files) in grouped {
            let work = Reach::REVIEW.largest(&self.contents_of(other).await?.work);
            let work = self.intake.sketches_in(other, &work).await?;
            for (file, sketch) in self.intake.sketches_in(submission, &files).await? {
                let text = Example::new(sketch);
                if work.iter().any(|(_, theirs)| text.finds(theirs)) {
                    similar.insert((submission, file));
                }
            }
        }
        Ok(similar)
    }

    /// Removes a ban and the flags that it caused, also on edited copies, and decides about those submissions again.
    pub(crate) async fn lift(&self, fingerprint: Hash, sha256: Hash) -> Result<(), ServiceError> {
        let mut flags = Vec::new();
        for erased in self.kernel.ledger.duplicates().erased_from(fingerprint).await? {
            flags.extend(self.intake.flagged_for(erased).await?);
        }
        flags.retain(|it| it.flag == Flag::ErasedContent);
        if !flags.is_empty() && !self.intake.await_texts(None).await? {
            return Err(ServiceError::Busy);
        }
        let mut caused = Vec::new();
        for flag in flags {
            let contents = self.contents_of(flag.submission).await?;
            let within = (flag.submission, &contents);
            for examined in self.examine(within, &[flag.sha256], Reach::REVIEW).await? {
                let bans = self.intake.text_bans_on(&examined.text).await?;
                caused.extend(bans.iter().any(|(ban, _)| *ban == fingerprint).then_some(flag));
            }
        }
        let lifted = Safeguard::Lifted(record::Lifted { file: Digest(fingerprint) });
        let lift = self.intake.lift(fingerprint, sha256, caused);
        self.decide_again(self.kernel.journaled(Some(lifted), lift).await?).await;
        Ok(())
    }
}
