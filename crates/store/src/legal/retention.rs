//! The retention port: how long programs keep content, and for what that time is over.

use futures_util::future::BoxFuture;
use uuid::Uuid;

use crate::error::StoreError;

/// A program in which it is time to look for what is due.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DueProgram {
    /// Its name.
    pub name: String,
    /// Days for which it keeps content.
    pub days: u32,
    /// When that look was due, Unix seconds.
    pub look: i64,
}

/// Content that need not be kept much longer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeptSubmission {
    /// Which submission.
    pub submission: Uuid,
    /// From when its time counts, Unix seconds.
    pub from: i64,
    /// Whether a hold is on it: it waits until that ends.
    pub held: bool,
    /// An open case that concerns it: what becomes of it is decided there.
    pub case: Option<Uuid>,
}

/// What the database must do for retention.
pub trait Retention: Send + Sync {
    /// Programs in which it is time to look at `at`, at most `limit`.
    fn programs_due(
        &self,
        at: i64,
        limit: u32,
    ) -> BoxFuture<'_, Result<Vec<DueProgram>, StoreError>>;

    /// Notes when is looked next, unless the program's time was set meanwhile.
    fn looked<'a>(
        &'a self,
        program: &'a DueProgram,
        next: i64,
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Submissions whose time counts from `until` or before, with no hold on them and no open case
    /// about them, the oldest first, at most `limit`.
    fn over<'a>(
        &'a self,
        program: &'a str,
        until: i64,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<Uuid>, StoreError>>;

    /// Every submission that is not erased and whose time counts from `until` or before, the oldest
    /// first, at most `limit` after `after`.
    fn kept<'a>(
        &'a self,
        program: &'a str,
        until: i64,
        after: Option<Uuid>,
        limit: u32,
    ) -> BoxFuture<'a, Result<Vec<KeptSubmission>, StoreError>>;
}
