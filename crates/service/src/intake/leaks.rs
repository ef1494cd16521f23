//! Finds the text of some of a submission's files in its others, such as the deliverable in files that an agent would get.
//!
//! Small files are read and compared exactly. Larger ones are compared by the sketches in the index, which miss short texts.

use std::{collections::BTreeSet, hash::BuildHasher as _};

use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Manifest},
};
use attestry_scrub::Transcript;
use foldhash::{HashSet, quality::FixedState};
use uuid::Uuid;

use super::{
    IntakeService,
    common::is_common,
    example::Example,
    texts::{FILE_BYTES_MAX, ListedFile, unless_damaged},
    words::each_word,
};
use crate::ServiceError;

/// Most files of each side for each kind of comparison.
const FILES_MAX: usize = 16;
/// Most bytes of one side that are read, and most text of one file.
const READ_BYTES_MAX: u64 = 1 << 20;
const TEXT_BYTES_MAX: usize = 256 << 10;
/// A text is contained in another that has this share of its three-word sequences, in percent.
const CONTAINED_PERCENT: usize = 90;
const SEQUENCES_MIN: usize = 3;

type Sequences = HashSet<u64>;

impl IntakeService {
    /// The paths of those `given` files that contain a file of the deliverable, or most of its text.
    pub(super) async fn leaks_among(
        &self,
        submission: Uuid,
        given: &[&FileRecord],
        deliverable: &Manifest,
    ) -> Result<BTreeSet<String>, ServiceError> {
        let mut work = Vec::from_iter(
            deliverable.files().iter().filter(|it| it.size > 0 && !is_common(&it.path)),
        );
        let mut given = given.to_vec();
        for side in [&mut work, &mut given] {
            side.sort_by_key(|it| std::cmp::Reverse(it.size));
        }
        let mut leaks = BTreeSet::from_iter(work.iter().map(|it| it.sha256));

        let texts = self.sequences_in(submission, &work, READ_BYTES_MAX).await?;
        for (file, text) in self.sequences_in(submission, &given, READ_BYTES_MAX).await? {
            if texts.iter().any(|(_, own)| {
                own.intersection(&text).count() * 100 >= own.len() * CONTAINED_PERCENT
            }) {
                leaks.insert(file);
            }
        }
        let largest = |files: &[&FileRecord]| {
            Vec::from_iter(files.iter().take(FILES_MAX).map(|it| it.sha256))
        };
        let sketches = self.sketches_in(submission, &largest(&work)).await?;
        let examples = Vec::from_iter(sketches.into_iter().map(|(_, sketch)| Example::new(sketch)));
        for (file, sketch) in self.sketches_in(submission, &largest(&given)).await? {
            if examples.iter().any(|example| example.is_contained_in(&sketch)) {
                leaks.insert(file);
            }
        }
        Ok(given.iter().filter(|it| leaks.contains(&it.sha256)).map(|it| it.path.clone()).collect())
    }

    /// Those `typed` files whose text is mostly from one of the `sources`.
    pub(super) async fn edited_from(
        &self,
        submission: Uuid,
        typed: &[&FileRecord],
        sources: &[&FileRecord],
    ) -> Result<Vec<Hash>, ServiceError> {
        if typed.is_empty() || sources.is_empty() {
            return Ok(Vec::new());
        }
        let originals = self.sequences_in(submission, sources, FILE_BYTES_MAX).await?;
        let is_edited = |text: &Sequences| {
            originals.iter().any(|(_, it)| it.intersection(text).count() * 2 > text.len())
        };
        let texts = self.sequences_in(submission, typed, READ_BYTES_MAX).await?;
        Ok(texts.iter().filter(|(_, text)| is_edited(text)).map(|it| it.0).collect())
    }

    async fn sequences_in(
        &self,
        submission: Uuid,
        files: &[&FileRecord],
        mut room: u64,
    ) -> Result<Vec<(Hash, Sequences)>, ServiceError> {
        let (reader, mut found) = (self.text_reader(attestry_worker::Lane::Request)?, Vec::new());
        let small = Vec::from_iter(files.iter().filter(|it| it.size <= room).take(FILES_MAX));
        for file in small {
            // A manifest may understate a size.
            let Some(stored) = self.kernel.vault.file_record(submission, file.sha256).await? else {
                continue;
            };
            let Some(left) = room.checked_sub(stored.size) else { continue };
            room = left;
            let listed =
                ListedFile { sha256: file.sha256, path: file.path.clone(), size: stored.size };
            let read = unless_damaged(
                submission,
                self.with_transcript(submission, &listed, &reader, sequences).await,
            )?;
            found.extend(read.filter(|it| it.len() >= SEQUENCES_MIN).map(|it| (file.sha256, it)));
        }
        Ok(found)
    }
}

fn sequences(Transcript { body, .. }: Transcript) -> Sequences {
    let (hasher, mut words) = (FixedState::default(), Vec::new());
    each_word(&body[..body.floor_char_boundary(TEXT_BYTES_MAX)], |word| {
        words.push(hasher.hash_one(word))
    });
    words.windows(3).map(|three| hasher.hash_one(three)).collect()
}
