//! Tokens of a real authority, OpenSSL's, and everything that must not pass for one.

#![forbid(unsafe_code)]

mod chains;
mod forged;
mod genuine;
mod variants;
use attestry_testing::authority;
