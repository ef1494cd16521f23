//! People, keys, programs and sessions.

mod keys;
mod programs;
mod sessions;
