//! Finds the text of some of a submission's files in its others, such as the deliverable in files that an agent would get.
//!
//! Small files are read and compared exactly. Larger ones are compared by the sketches in the index, which miss short texts.

use std::{collections::BTreeSet, hash::BuildHasher as _};

use attestry_proof::{
    hash::Hash,
    manifest::{FileRecord, Manifest},
};
use attestry_scrub::Transcript;
use attestry_task::leaks::{Deliverable, Sequences};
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
/// Fewest three-word sequences of a text that can be recognized after edits.
const TRIPLES_MIN: usize = 3;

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

        let texts = self.read_small(submission, &work, READ_BYTES_MAX, contents).await?;
        let answer = Deliverable {
            hashes: work.iter().map(|it| it.sha256.0).collect(),
            texts: texts.into_iter().map(|(_, (text, _))| text).collect(),
        };
        let read = self.read_small(submission, &given, READ_BYTES_MAX, contents).await?;
        for (file, (text, enclosed)) in read {
            if answer.is_leaked_in(&text, &enclosed) {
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
        let mut originals = self.read_small(submission, sources, FILE_BYTES_MAX, triples).await?;
        let mut texts = self.read_small(submission, typed, READ_BYTES_MAX, triples).await?;
        for side in [&mut originals, &mut texts] {
            side.retain(|(_, text)| text.len() >= TRIPLES_MIN);
        }
        let is_edited = |text: &HashSet<u64>| {
            originals.iter().any(|(_, it)| it.intersection(text).count() * 2 > text.len())
        };
        Ok(texts.iter().filter(|(_, text)| is_edited(text)).map(|it| it.0).collect())
    }

    /// Reads the first files that fit into `room` bytes, and converts the transcript of each.
    async fn read_small<T: Send + 'static>(
        &self,
        submission: Uuid,
        files: &[&FileRecord],
        mut room: u64,
        convert: fn(Transcript) -> T,
    ) -> Result<Vec<(Hash, T)>, ServiceError> {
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
                self.with_transcript(submission, &listed, &reader, convert).await,
            )?;
            found.extend(read.map(|it| (file.sha256, it)));
        }
        Ok(found)
    }
}

/// A file's text, and the hashes of the files that it encloses.
fn contents(Transcript { body, enclosures, .. }: Transcript) -> (Sequences, Vec<[u8; 32]>) {
    let text = Sequences::of(&body[..body.floor_char_boundary(TEXT_BYTES_MAX)]);
    (text, enclosures.iter().map(|it| it.sha256).collect())
}

fn triples(Transcript { body, .. }: Transcript) -> HashSet<u64> {
    let (hasher, mut words) = (FixedState::default(), Vec::new());
    each_word(&body[..body.floor_char_boundary(TEXT_BYTES_MAX)], |word| {
        words.push(hasher.hash_one(word))
    });
    words.windows(3).map(|three| hasher.hash_one(three)).collect()
}
