//! Takedown cases, legal holds, retention, search and erasure.

pub(crate) mod accused;
pub(super) mod erasure;
pub(super) mod notice;
pub(super) mod office;
pub(super) mod register;
pub(super) mod withdraw;
