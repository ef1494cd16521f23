//! Writes the statements and the checkpoint of a download, and removes from `statements/` what cannot be evidence.

use std::{fs, io, path::Path};

use attestry_proof::{
    cose::{SignedStatement, statement::MAX_STATEMENT_BYTES},
    hash::Hash,
    log::checkpoint::SignedCheckpoint,
};
use attestry_verify::release::{CHECKPOINT, STATEMENTS, is_litter, read_whole};

use crate::directory::Writer;

/// Whether a file is well-formed for its kind. It may still be false.
fn is_well_formed(path: &Path) -> bool {
    let Ok(bytes) = read_whole(path, MAX_STATEMENT_BYTES) else { return false };
    match path.extension().or(path.file_name()).and_then(|it| it.to_str()) {
        Some("cose") => SignedStatement::parse(&bytes).is_ok(),
        Some(CHECKPOINT) => SignedCheckpoint::parse(&bytes).is_ok(),
        Some("json") => serde_json::from_slice::<serde_json::Value>(&bytes).is_ok(),
        _ => false,
    }
}

fn replace(writer: &Writer, name: &Path, bytes: &[u8]) -> io::Result<()> {
    if !is_well_formed(&writer.directory().join(name)) {
        writer.save(name)?;
    }
    writer.replace(name, bytes)
}

pub(crate) fn write_statement(writer: &Writer, name: &str, bytes: &[u8]) -> io::Result<()> {
    replace(writer, &Path::new(STATEMENTS).join(name), bytes)
}

/// Writes the checkpoint. The previous one is kept, because earlier downloads' proofs need it.
pub(super) fn write_checkpoint(writer: &Writer, note: &[u8]) -> io::Result<()> {
    if let Ok(before) = read_whole(&writer.directory().join(CHECKPOINT), MAX_STATEMENT_BYTES)
        && before != note
        && SignedCheckpoint::parse(&before).is_ok()
    {
        write_statement(writer, &format!("{}.checkpoint", Hash::of(&before)), &before)?;
    }
    replace(writer, CHECKPOINT.as_ref(), note)
}

/// Call it only after a download, which sends every status again: a malformed file may have been one.
pub(super) fn save_malformed(writer: &Writer) -> io::Result<()> {
    for entry in fs::read_dir(writer.directory().join(STATEMENTS))? {
        let entry = entry?;
        if !is_litter(&entry.file_name()) && !is_well_formed(&entry.path()) {
            writer.save(Path::new(STATEMENTS).join(entry.file_name()))?;
        }
    }
    Ok(())
}
