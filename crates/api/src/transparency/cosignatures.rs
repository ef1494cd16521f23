//! Request and response bodies: cosignatures.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A checkpoint that witnesses cosigned.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct CosignedCheckpoint {
    /// Tree size.
    pub size: u64,
    /// Who cosigned it.
    pub cosignatures: Vec<CosignatureInfo>,
}

/// A witness's confirmation that it saw a checkpoint and none that contradicts it.
#[derive(Clone, Debug, Serialize, Deserialize, ToSchema)]
pub struct CosignatureInfo {
    /// The witness's key, as a C2SP vkey, which begins with its name.
    pub witness: String,
    /// When the witness says it signed, RFC 3339.
    pub cosigned_at: String,
}
