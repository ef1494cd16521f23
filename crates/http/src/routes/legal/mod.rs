//! Takedown cases, legal holds, retention, search and erasure.

pub mod attached;
pub mod cases;
pub mod holds;
pub(crate) mod inventory;
#[doc(hidden)]
pub mod matters;
pub mod notices;
pub(crate) mod organizations;
pub mod parties;
pub mod recipients;
pub mod register;
#[doc(hidden)]
pub mod replies;
pub mod retention;
pub mod searches;
