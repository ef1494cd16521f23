//! Finding files in the index by their sketches, and recognizing erased text.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use attestry_proof::hash::Hash;
use attestry_store::{
    clearance::duplicates::{BannedMark, TextBan},
    legal::search::FileSketch,
};
use attestry_vault::SubmissionKey;
use uuid::Uuid;

use super::{
    IntakeService,
    example::{Example, HOLDERS_SAMPLED, Pair, is_contained},
    sketch::Sketch,
};
use crate::ServiceError;
use crate::kernel::own_ids::REFUSED_FILES;

/// A longer file that contains an erased text samples only that text's smallest marks, so a ban keeps their pairs apart.
const FIRST_PAIRS: usize = 16;

/// Files that are compared with a small example, for each of its marks.
const SMALL_HOLDERS_MAX: u32 = 200;

/// A file in the index.
pub(crate) struct Candidate {
    pub submission: Uuid,
    /// See [`IntakeService::file_ids`].
    pub file: u64,
    pub sketch: Sketch,
}

impl IntakeService {
    /// The submissions, of any program, with a file that resembles the example.
    pub(crate) async fn similar_to(&self, example: &Sketch) -> Result<Vec<Uuid>, ServiceError> {
        let key = self.sketch_key().await?;
        let mut found = Vec::new();
        if example.is_small() {
            for example in [keyed(&key, example), keyed_short(&key, example)] {
                let files =
                    self.having_marks(&Vec::from_iter(example.hashes()), SMALL_HOLDERS_MAX).await?;
                found.extend(
                    files
                        .iter()
                        .filter(|it| example.resembles_small(&it.sketch))
                        .map(|it| it.submission),
                );
            }
        }
        let mut example = Example::new(keyed(&key, example));
        let candidates = self.candidates(&mut example, u32::MAX).await?;
        found.extend(
            candidates.iter().filter(|it| example.finds(&it.sketch)).map(|it| it.submission),
        );
        Ok(found)
    }

    /// Learns the example's boilerplate, and returns the files that may match it: at most `limit` for each mark. The
    /// work does not grow with the number of files that have the boilerplate.
    pub(crate) async fn candidates(
        &self,
        example: &mut Example,
        limit: u32,
    ) -> Result<Vec<Candidate>, ServiceError> {
        let hashes: Vec<u64> = example.distinctive().collect();
        let mut found = self.having_marks(&hashes, HOLDERS_SAMPLED).await?;
        let blocked = self.blocked_among(&found).await?;
        let witnesses = found.iter().filter(|it| !blocked.contains(&it.submission));
        example.discount_common(witnesses.map(|it| (it.submission, &it.sketch)));
        let mut holders: HashMap<u64, u32> = HashMap::new();
        for hash in found.iter().flat_map(|it| it.sketch.indexed()) {
            *holders.entry(hash).or_default() += 1;
        }
        let has_more = |hash: &u64| holders.get(hash).is_some_and(|it| *it >= HOLDERS_SAMPLED);
        let frequent: Vec<u64> = example.distinctive().filter(has_more).collect();
        found.extend(self.having_marks(&frequent, limit).await?);
        found.sort_unstable_by_key(|it| (it.submission, it.file));
        found.dedup_by_key(|it| (it.submission, it.file));
        Ok(found)
    }

    /// The submissions that are flagged for copying claimed or erased text. However many quote it, it is no boilerplate.
    async fn blocked_among(&self, found: &[Candidate]) -> Result<Vec<Uuid>, ServiceError> {
        let mut holders = Vec::from_iter(found.iter().map(|it| it.submission));
        holders.sort_unstable();
        holders.dedup();
        // It takes two submissions to make boilerplate.
        if holders.len() < 2 {
            return Ok(Vec::new());
        }
        Ok(self.kernel.ledger.scope().blocked_among(&holders).await?)
    }

    async fn having_marks(
        &self,
        hashes: &[u64],
        limit: u32,
    ) -> Result<Vec<Candidate>, ServiceError> {
        if hashes.is_empty() {
            return Ok(Vec::new());
        }
        let candidate = |(submission, FileSketch { file, marks })| Candidate {
            submission,
            file,
            sketch: Sketch(marks),
        };
        let sketches = self.kernel.ledger.texts().sketches_with(hashes, limit).await?;
        Ok(sketches.into_iter().map(candidate).collect())
    }

    /// The stored sketches of those of a submission's files that have one.
    pub(crate) async fn sketches_in(
        &self,
        submission: Uuid,
        files: &[Hash],
    ) -> Result<Vec<(Hash, Sketch)>, ServiceError> {
        if files.is_empty() {
            return Ok(Vec::new());
        }
        let ids = self.file_ids(files).await?;
        let digests: HashMap<u64, Hash> = ids.iter().copied().zip(files.iter().copied()).collect();
        let sketches = self.kernel.ledger.texts().sketches_of(submission, &ids).await?.into_iter();
        let sketches = sketches.filter_map(|it| Some((*digests.get(&it.file)?, Sketch(it.marks))));
        Ok(sketches.filter(|(_, sketch)| !sketch.is_short()).collect())
    }

    /// The numbers by which the index tells the files of a submission apart.
    pub(crate) async fn file_ids(&self, files: &[Hash]) -> Result<Vec<u64>, ServiceError> {
        Ok(self.file_terms(files).await?.iter().map(|term| first_bits(term, 47)).collect())
    }

    /// What recognizes edited copies of these files.
    pub(crate) async fn text_bans(
        &self,
        submission: Uuid,
        files: &[(Hash, &Example)],
    ) -> Result<Vec<TextBan>, ServiceError> {
        if files.is_empty() {
            return Ok(Vec::new());
        }
        let key = self.sketch_key().await?;
        let digests: Vec<Hash> = files.iter().map(|(file, _)| *file).collect();
        let mut bans = Vec::new();
        for (fingerprint, (_, text)) in self.file_fingerprints(&digests).await?.iter().zip(files) {
            let mut marks: Vec<i64> =
                text.pairs_to_ban().iter().copied().map(pair_marks(&key)).collect();
            // The two parts are told apart by their lengths.
            if marks.len() > 2 * FIRST_PAIRS {
                let first = marks.drain(..FIRST_PAIRS).collect();
                bans.push(TextBan { fingerprint: *fingerprint, submission, marks: first });
            }
            bans.push(TextBan { fingerprint: *fingerprint, submission, marks });
        }
        Ok(bans)
    }

    /// As [`Self::text_bans_on`], for a text that is not in the index.
    pub(crate) async fn text_bans_on_unindexed(
        &self,
        text: &Sketch,
    ) -> Result<Vec<(Hash, Uuid)>, ServiceError> {
        self.text_bans_on(&Example::new(keyed(&self.sketch_key().await?, &text.stored()))).await
    }

    /// The banned files that this is a copy of: the fingerprint of each, and the submission it was erased from.
    pub(crate) async fn text_bans_on(
        &self,
        file: &Example,
    ) -> Result<Vec<(Hash, Uuid)>, ServiceError> {
        if !self.kernel.ledger.duplicates().has_text_bans().await? {
            return Ok(Vec::new());
        }
        let pairs = self.marked_pairs(file).await?;
        let marks: Vec<i64> = pairs.keys().copied().collect();
        let shared = self.kernel.ledger.duplicates().banned_marks(&marks).await?;
        Ok(matching_bans(file, &pairs, shared))
    }

    /// As [`Self::text_bans_on`], among bans that are not stored.
    pub(crate) async fn text_bans_among(
        &self,
        file: &Example,
        bans: &[&TextBan],
    ) -> Result<Vec<(Hash, Uuid)>, ServiceError> {
        let pairs = self.marked_pairs(file).await?;
        let mut shared = BTreeSet::new();
        for ban in bans {
            let marks = ban.marks.iter().filter(|mark| pairs.contains_key(mark));
            shared.extend(
                marks.map(|mark| (*mark, ban.fingerprint, ban.submission, ban.marks.len())),
            );
        }
        let shared = shared.into_iter().map(|(mark, fingerprint, submission, total)| BannedMark {
            mark,
            fingerprint,
            submission,
            total,
        });
        Ok(matching_bans(file, &pairs, shared))
    }

    async fn marked_pairs(&self, file: &Example) -> Result<HashMap<i64, Pair>, ServiceError> {
        let mark = pair_marks(&self.sketch_key().await?);
        Ok(file.possible_pairs().into_iter().map(|pair| (mark(pair), pair)).collect())
    }

    /// Bans are made from the index's marks and outlive any index, so both use the key that every backup has.
    pub(super) async fn sketch_key(&self) -> Result<SubmissionKey, ServiceError> {
        Ok(self.kernel.vault.submission_key(REFUSED_FILES).await?)
    }
}

/// The bans with which a file shares enough marks to be a copy.
fn matching_bans(
    file: &Example,
    pairs: &HashMap<i64, Pair>,
    shared: impl IntoIterator<Item = BannedMark>,
) -> Vec<(Hash, Uuid)> {
    let mut found: BTreeMap<(Hash, Uuid, usize), Vec<Pair>> = BTreeMap::new();
    for BannedMark { mark, fingerprint, submission, total } in shared {
        found.entry((fingerprint, submission, total)).or_default().extend(pairs.get(&mark));
    }
    let (mut bans, mut whole) = (Vec::new(), BTreeMap::<_, (Vec<Pair>, usize)>::new());
    for ((ban, submission, total), pairs) in found {
        bans.extend(
            (total == FIRST_PAIRS && is_contained(&pairs, total)).then_some((ban, submission)),
        );
        let (all, banned) = whole.entry((ban, submission)).or_default();
        all.extend(pairs);
        *banned += total;
    }
    whole.retain(|_, (pairs, banned)| file.is_banned_by(pairs, *banned));
    bans.extend(whole.into_keys());
    bans.sort_unstable();
    bans.dedup();
    bans
}

pub(super) fn keyed(key: &SubmissionKey, sketch: &Sketch) -> Sketch {
    let fingerprint = key.fingerprints("attestry/search-mark/v2");
    sketch.keyed(|hash| first_bits(&fingerprint(&hash.to_string()).0, 47))
}

/// Short sketches have marks of their own, so that the search for duplicates never meets them.
pub(super) fn keyed_short(key: &SubmissionKey, sketch: &Sketch) -> Sketch {
    let fingerprint = key.fingerprints("attestry/search-short-mark/v1");
    sketch.keyed(|hash| first_bits(&fingerprint(&hash.to_string()).0, 47))
}

fn pair_marks(key: &SubmissionKey) -> impl Fn(Pair) -> i64 + use<> {
    let fingerprint = key.fingerprints("attestry/banned-text/v1");
    move |(first, second)| {
        first_bits(&fingerprint(&format!("{first} {second}")).0, 63).cast_signed()
    }
}

fn first_bits(bytes: &[u8], bits: u32) -> u64 {
    bytes[..8].iter().fold(0, |all, byte| (all << 8) | u64::from(*byte)) >> (u64::BITS - bits)
}
