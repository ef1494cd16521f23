//! Rows about cosignatures.

use super::Rows;

/// A row of `cosignatures`.
#[derive(Clone, Debug)]
pub struct RawCosignature {
    /// Entries under the checkpoint.
    pub size: i64,
    /// The witness's verifier key.
    pub witness: String,
    /// The signature line.
    pub line: String,
    /// When it says that it was made, Unix seconds.
    pub cosigned_at: i64,
}

/// Reading cosignatures row by row.
pub trait CosignaturesAudit: Send + Sync {
    /// Cosignatures by size and witness, after the given ones.
    fn cosignatures<'a>(&'a self, after: (i64, &'a str), limit: u32) -> Rows<'a, RawCosignature>;
}
