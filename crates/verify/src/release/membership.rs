//! Single files against a proof that they are in a release, for whoever has nothing else of it.

use std::collections::{BTreeSet, HashMap};
use std::io;
use std::path::{Path, PathBuf};

use attestry_proof::hash::Hash;
use attestry_proof::payload::release::Release;
use attestry_proof::release::{MAX_MEMBERSHIP_BYTES, MembershipProof, ReleasedFile};
use attestry_proof::size::TreeSize;
use serde::Serialize;
use uuid::Uuid;

use super::files::{Buffer, hash};
use super::finding::{FileFault, ReleaseFault};
use super::lists::Listed;
use super::report::ReleaseReport;
use super::stored::encoded;
use super::tally::Tally;
use super::{MEMBERS, MEMBERSHIP, Options, ReleaseFolder, beside, lines, place_of, the_release};
use crate::verdict::StatementVerdict;
use crate::verifier::Verifier;

/// A file whose content is proven to be in a release.
#[derive(Clone, Debug, Serialize)]
pub struct ProvenFile {
    /// The file, as it was named to the verifier.
    pub file: String,
    /// The member that has it.
    pub submission: Uuid,
    /// Where it is in the directory of the release.
    pub path: String,
}

impl ReleaseFolder {
    /// Whether it has a proof for some files in place of the release.
    pub(crate) fn is_proof(&self) -> bool {
        self.path.join(MEMBERSHIP).exists() && !self.path.join(MEMBERS).exists()
    }

    /// Judges whether each file is in the release, by its content, and whether its member may be used.
    pub(crate) fn judge_files<'v>(
        &self,
        files: &[PathBuf],
        verifier: &Verifier,
        verdicts: impl Iterator<Item = (&'v str, &'v StatementVerdict)>,
        options: Options<'_>,
    ) -> ReleaseReport {
        let (tally, own) = (Tally::default(), self.own(verdicts));
        beside::look_in_proof(&self.path, options.handling, &tally);
        let Some(stated) = the_release(&own, options.followed, &tally) else {
            return ReleaseReport::unknown(&self.path, tally);
        };
        let proven = self.find(files, stated.release, &tally);
        let proven = proven.map_err(|fault| tally.fault(fault)).unwrap_or_default();
        // Whoever made the proof chose its checkpoint, so that one says nothing of what was cleared anew before it.
        let words = self.words_among_inputs(TreeSize(0), &own, &stated, verifier, options);
        let members: BTreeSet<Uuid> = proven.iter().map(|file| file.submission).collect();
        let against: Vec<_> = members.iter().filter_map(|id| words.against(*id)).collect();
        let listed = Listed { taken_back: against.len(), ..Listed::default() };
        against.into_iter().for_each(|finding| tally.add(finding));
        let report = ReleaseReport::new(&self.path, &stated, &listed, (options, None), tally);
        ReleaseReport { proven_files: Some(proven), attestations: None, ..report }
    }

    /// Each place that the proof shows for the content of each file.
    fn find(
        &self,
        files: &[PathBuf],
        release: &Release,
        tally: &Tally,
    ) -> Result<Vec<ProvenFile>, ReleaseFault> {
        let bytes = lines::read_up_to(&self.path.join(MEMBERSHIP), MAX_MEMBERSHIP_BYTES)
            .map_err(|source| ReleaseFault::Unreadable { name: MEMBERSHIP, source })?;
        let proof = MembershipProof::parse(&bytes)?;
        let mut by_content: HashMap<(Hash, u64), Vec<ReleasedFile<'_>>> = HashMap::new();
        for file in proof.verify(&release.commitment.0, release.count)? {
            by_content.entry((file.record.sha256, file.record.size)).or_default().push(file);
        }
        let (mut proven, mut buffer) = (Vec::new(), Buffer::new());
        for file in files {
            let name = file.display().to_string();
            let content = content_of(file, &mut buffer.0).map_err(FileFault::Unreadable);
            match content.and_then(|it| by_content.get(&it).ok_or(FileFault::NotShown)) {
                Ok(places) => proven.extend(places.iter().map(|it| ProvenFile {
                    file: name.clone(),
                    submission: it.submission,
                    path: place_of(it.submission, it.role, &encoded(&it.record.path)),
                })),
                Err(fault) => tally.fault(ReleaseFault::File { path: name, fault }),
            }
        }
        Ok(proven)
    }
}

/// Digest and length.
fn content_of(file: &Path, buffer: &mut [u8]) -> io::Result<(Hash, u64)> {
    hash(lines::open(file)?.get_mut(), u64::MAX, buffer)
}
