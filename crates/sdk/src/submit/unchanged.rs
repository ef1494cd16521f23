//! An amendment keeps the list of a side whose files have not changed. New salts would give it another commitment, and
//! releases with the same files would then no longer verify as cleared.

use attestry_client::{Client, failure::Failure};
use attestry_proof::{
    manifest::{FileRecord, Manifest},
    payload::envelope::Envelope,
};
use uuid::Uuid;

use super::files::{LocalFile, Side};

/// The current lists of a submission that have as many files and bytes as one of these sides.
pub(super) async fn lists_like(
    client: &Client,
    submission: Uuid,
    sides: &[Vec<LocalFile>],
) -> Result<Vec<Manifest>, Failure> {
    let size = |files: &Vec<LocalFile>| (files.len() as u64, files.iter().map(|it| it.size).sum());
    let sizes: Vec<(u64, u64)> = sides.iter().map(size).collect();
    let mut lists = Vec::new();
    // An earlier list may be in a recalled release.
    let envelope =
        client.get_signed::<Envelope>(&format!("/api/v1/submissions/{submission}/envelope")).await;
    let current = Vec::from_iter(
        envelope.into_iter().flat_map(|it| it.manifests).map(|it| it.commitment.to_string()),
    );
    for stored in client.submission(submission).await?.manifests {
        if sizes.contains(&(stored.files, stored.bytes)) && current.contains(&stored.commitment) {
            let path = format!("/api/v1/submissions/{submission}/files/{}", stored.openings);
            // A replacement key may amend work that it may not read, and then makes a new list.
            let Ok(bytes) = client.get_signed_bytes(&path).await else { continue };
            lists.extend(Manifest::parse_openings(&bytes).ok());
        }
    }
    Ok(lists)
}

/// Replaces each side's new list with an earlier one that differs only in its salts.
pub(super) fn keep_lists(sides: &mut [Side], earlier: &[Manifest]) {
    let is_same = |(a, b): (&FileRecord, &FileRecord)| {
        (&a.path, a.sha256, a.size, &a.media_type) == (&b.path, b.sha256, b.size, &b.media_type)
    };
    for Side { manifest, .. } in sides {
        let equals = |it: &&Manifest| {
            (it.role(), it.count()) == (manifest.role(), manifest.count())
                && it.files().iter().zip(manifest.files()).all(is_same)
        };
        if let Some(list) = earlier.iter().rfind(equals) {
            *manifest = list.clone();
        }
    }
}
