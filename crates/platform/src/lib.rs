//! What every layer may use: clock, randomness, signing keys, disk space, settings files, embedded defaults and the
//! outbound HTTP client.

#![forbid(unsafe_code)]

pub mod cause;
pub mod clock;
pub mod disk;
pub mod entropy;
pub mod keys;
pub mod limits;
#[doc(hidden)]
pub mod opaque;
pub mod outbound;
pub mod settings;
pub mod thread;
#[doc(hidden)]
pub mod unsynced;

pub use attestry_proof::litter;
