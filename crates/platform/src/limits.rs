//! Protocol limits that the service and its clients must agree on.

/// Most events of one answer.
pub const CUSTODY_EVENTS_MAX: u32 = 1000;

/// Most transparent statements, or published payloads, in one request.
pub const STATEMENTS_ASKED_MAX: usize = 64;

/// Furthest accepted claim of a future time: clocks differ.
pub const ISSUED_AT_AHEAD_MAX_S: i64 = 5 * 60;

/// Uses in one answer.
pub const USES_MAX: u32 = 200;

/// Most files in a pack.
pub const PACKED_FILES_MAX: usize = 4096;

/// Largest sum of file sizes in a pack.
pub const PACK_BYTES_MAX: usize = 8 << 20;

/// Largest file in a pack: one chunk.
pub const PACKED_FILE_BYTES_MAX: usize = 64 << 10;

/// Most parts of one file, so that a sender of single bytes is stopped.
pub const PARTS_MAX: u32 = 16_384;

/// Largest part: what a machine that stops can cost a sender.
pub const PART_BYTES_MAX: u64 = 64 << 20;
