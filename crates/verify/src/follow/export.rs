//! A log's entries in one file, from which the state is built offline.
//!
//! After the first line come frames, each preceded by its length (32 bits, big-endian): the successions as JSON, the
//! checkpoint, then each entry bundle followed by the public payloads that [`Follower::take`] asks for. Last come the
//! typed records with exact statuses, if the log has any. Earlier verifiers stop before those.

use std::io::{self, BufRead as _, Read, Write};

use attestry_proof::log::tile::{MAX_BUNDLE_BYTES, parse_bundle};
use attestry_proof::log::trust::TrustPolicy;
use attestry_proof::payload::succession::{Lineage, Succession};

use super::{FollowError, Follower};

/// The first line of the file.
pub(crate) const HEADER: &[u8] = b"attestry/log-entries/v1\n";

/// Writes the start of the file.
///
/// # Errors
/// Those of the writer.
pub fn write_start(to: &mut impl Write, lineage: &Lineage, checkpoint: &[u8]) -> io::Result<()> {
    to.write_all(HEADER)?;
    write_frame(to, &serde_json::to_vec(lineage.successions())?)?;
    write_frame(to, checkpoint)
}

/// Writes an entry bundle or a payload.
///
/// # Errors
/// Those of the writer.
pub fn write_frame(to: &mut impl Write, bytes: &[u8]) -> io::Result<()> {
    let length = u32::try_from(bytes.len()).map_err(io::Error::other)?;
    to.write_all(&length.to_be_bytes())?;
    to.write_all(bytes)
}

/// Builds the state from everything after the header, and checks it against the file's checkpoint.
pub(crate) fn read(mut from: impl Read, policy: &TrustPolicy) -> Result<Follower, FollowError> {
    let successions: Vec<Succession> =
        serde_json::from_slice(&read_frame(&mut from)?).map_err(|_| damaged())?;
    let policy = policy.clone().following(&successions);
    let note = read_frame(&mut from)?;
    let trusted = policy.evaluate(&note)?;
    let mut known = Follower::new(trusted.checkpoint().origin()).continued_in(policy.lineage());
    for id in known.bundles_to(&trusted)? {
        let bundle = read_frame(&mut from)?;
        let entries = parse_bundle(&bundle, id.width).map_err(|_| damaged())?;
        // An export has no date that its reader could trust, but it is no older than its last entry.
        if let Some(Ok(last)) =
            entries.last().map(|entry| attestry_proof::cose::SignedStatement::parse_entry(entry))
        {
            known.set_current_at(last.header().issued_at);
        }
        for published in known.take(id, &entries)? {
            known.hear(&published, &read_frame(&mut from)?)?;
        }
    }
    known.settle(&note, &policy)?;
    let mut records = io::BufReader::new(from);
    while !records.fill_buf().map_err(|_| damaged())?.is_empty() {
        if !known.apply_record(&read_frame(&mut records)?) {
            return Err(damaged());
        }
    }
    Ok(Follower { is_export: true, ..known })
}

fn read_frame(from: &mut impl Read) -> Result<Vec<u8>, FollowError> {
    let failed = |error: io::Error| match error.kind() {
        io::ErrorKind::UnexpectedEof => damaged(),
        _ => FollowError::Unreadable { reason: error.to_string() },
    };
    let mut length = [0; 4];
    from.read_exact(&mut length).map_err(failed)?;
    let length = u32::from_be_bytes(length) as usize;
    if length > MAX_BUNDLE_BYTES {
        return Err(damaged());
    }
    let mut bytes = vec![0; length];
    from.read_exact(&mut bytes).map_err(failed)?;
    Ok(bytes)
}

fn damaged() -> FollowError {
    let reason = "the export of the log's entries is incomplete or damaged; ask for a new one";
    FollowError::Unreadable { reason: reason.to_owned() }
}
