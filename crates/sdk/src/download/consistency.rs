//! Consistency proofs from the checkpoints of earlier downloads to the newest one. With them, cosignatures on the
//! newest checkpoint cover every part of the release.

use std::{fs, io, path::Path};

use attestry_client::{Client, failure::Failure};
use attestry_export::consistency_json;
use attestry_proof::{cose::statement::MAX_STATEMENT_BYTES, log::checkpoint::SignedCheckpoint};
use attestry_verify::release::{CHECKPOINT, STATEMENTS, is_litter, read_whole};

use super::evidence::write_statement;
use crate::directory::Writer;

/// Writes a proof for each earlier checkpoint of a directory.
///
/// # Errors
/// A [`Failure`] if a request fails, or the directory cannot be read or written.
pub(super) async fn write_consistency_proofs(
    client: &Client,
    writer: &Writer,
) -> Result<(), Failure> {
    let (directory, unusable) = (writer.directory(), |error: io::Error| writer.unusable(&error));
    let newest = checkpoint_size(&directory.join(CHECKPOINT)).map_err(unusable)?;
    let folder = directory.join(STATEMENTS);
    for earlier in checkpoint_sizes(&folder).map_err(unusable)? {
        let name = format!("{earlier}-{newest}.json");
        if earlier < newest {
            let path = client.consistency(earlier, newest).await?;
            let proof = consistency_json(earlier, newest, &path);
            write_statement(writer, &name, proof.as_ref()).map_err(unusable)?;
        }
    }
    remove_obsolete_proofs(&folder, newest).map_err(unusable)
}

/// Removes proofs to checkpoints older than `newest`, which would accumulate with repeated downloads.
fn remove_obsolete_proofs(folder: &Path, newest: u64) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if proof_target_size(&path).is_some_and(|size| size < newest) {
            fs::remove_file(path)?;
        }
    }
    Ok(())
}

/// The target tree size in a proof's file name.
fn proof_target_size(path: &Path) -> Option<u64> {
    let name = path.file_name()?.to_str()?.strip_suffix(".json")?;
    name.split_once('-')?.1.parse().ok()
}

/// Tree sizes of the checkpoints in `folder`.
fn checkpoint_sizes(folder: &Path) -> io::Result<Vec<u64>> {
    let mut sizes = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        let is_checkpoint = path.extension().is_some_and(|extension| extension == CHECKPOINT);
        if is_checkpoint && !path.file_name().is_some_and(is_litter) {
            sizes.push(checkpoint_size(&path)?);
        }
    }
    Ok(sizes)
}

fn checkpoint_size(path: &Path) -> io::Result<u64> {
    let signed = SignedCheckpoint::parse(&read_whole(path, MAX_STATEMENT_BYTES)?)
        .map_err(io::Error::other)?;
    Ok(signed.checkpoint().size().0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_obsolete_proofs_are_removed() {
        let folder = tempfile::tempdir().unwrap();
        let there = |name: &&str| folder.path().join(name).exists();
        let names = ["3-5.json", "3-9.json", "4-12.json", "00000003-5.cose", "5.checkpoint"];
        for name in names {
            fs::write(folder.path().join(name), "").unwrap();
        }
        remove_obsolete_proofs(folder.path(), 9).unwrap();
        let left: Vec<&str> = names.into_iter().filter(there).collect();
        assert_eq!(left, names[1..]);
    }
}
