//! Parts of a release that came at different times, each under a checkpoint of its own: proofs that the newest one
//! continues those before it. So witnesses who signed the newest vouch for every part.

use std::{fs, io, path::Path};

use attestry_client::{Client, failure::Failure};
use attestry_export::consistency_json;
use attestry_proof::{cose::statement::MAX_STATEMENT_BYTES, log::checkpoint::SignedCheckpoint};
use attestry_verify::release::{CHECKPOINT, STATEMENTS, is_litter, read_whole};

use super::unusable;

/// Writes a proof for each earlier checkpoint of a directory.
///
/// # Errors
/// A [`Failure`] if the service does not answer, or the directory cannot be read or written.
pub(super) async fn write_consistency_proofs(
    client: &Client,
    directory: &Path,
) -> Result<(), Failure> {
    let unusable = |error: io::Error| unusable(directory, &error);
    let newest = size_at(&directory.join(CHECKPOINT)).map_err(unusable)?;
    let folder = directory.join(STATEMENTS);
    for earlier in sizes_in(&folder).map_err(unusable)? {
        if earlier < newest {
            let path = client.consistency(earlier, newest).await?;
            let proof = consistency_json(earlier, newest, &path);
            fs::write(folder.join(format!("{earlier}-{newest}.json")), proof).map_err(unusable)?;
        }
    }
    remove_obsolete_proofs(&folder, newest).map_err(unusable)
}

/// Removes proofs that lead to a checkpoint before the newest. Who takes a release along before each use would have
/// more of them each time, and nobody needs them.
fn remove_obsolete_proofs(folder: &Path, newest: u64) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if leads_to(&path).is_some_and(|size| size < newest) {
            fs::remove_file(path)?;
        }
    }
    Ok(())
}

/// Size of the checkpoint that a proof leads to, as its name says.
fn leads_to(path: &Path) -> Option<u64> {
    let name = path.file_name()?.to_str()?.strip_suffix(".json")?;
    name.split_once('-')?.1.parse().ok()
}

/// Sizes of the checkpoints that lie among statements.
fn sizes_in(folder: &Path) -> io::Result<Vec<u64>> {
    let mut sizes = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        let is_checkpoint = path.extension().is_some_and(|extension| extension == CHECKPOINT);
        if is_checkpoint && !path.file_name().is_some_and(is_litter) {
            sizes.push(size_at(&path)?);
        }
    }
    Ok(sizes)
}

fn size_at(path: &Path) -> io::Result<u64> {
    let signed = SignedCheckpoint::parse(&read_whole(path, MAX_STATEMENT_BYTES)?)
        .map_err(io::Error::other)?;
    Ok(signed.checkpoint().size().0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn proofs_that_newer_ones_replaced_are_removed_and_nothing_else() {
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
