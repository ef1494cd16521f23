//! Takedown cases, legal holds, retention, search and erasure.

mod cases;
mod holds;
mod notices;
mod parties;
mod recipients;
mod register;
mod retention;
mod searches;
