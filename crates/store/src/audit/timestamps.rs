//! Rows about time stamps.

use super::Rows;

/// A row of `timestamps`.
#[derive(Clone, Debug)]
pub struct RawTimestamp {
    /// Entries under the checkpoint.
    pub size: i64,
    /// The signed note.
    pub checkpoint: Vec<u8>,
    /// The token.
    pub token: Vec<u8>,
    /// Latest time that it allows, Unix seconds.
    pub existed_by: i64,
    /// Who signed it.
    pub authority: String,
}

/// Reading time stamps row by row.
pub trait TimestampsAudit: Send + Sync {
    /// Time stamps over more than `size` entries, by size.
    fn timestamps(&self, size: i64, limit: u32) -> Rows<'_, RawTimestamp>;
}
