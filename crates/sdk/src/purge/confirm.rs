//! The consumer's deletion confirmation, which also declares remaining copies.

use attestry_client::{Client, failure::Failure};
use attestry_proof::payload::{
    consumer::{Leftover, MAX_NAMED, PurgeConfirmed, Remains, Removed},
    fields::{Digest, SubmissionId},
};
use uuid::Uuid;

use super::folder::ReleaseFolder;
use crate::signing::now;

/// Reads `none`, `gone`, `WHAT: WHY` or `WHAT until DATE: WHY`.
pub fn parse_leftover(text: &str) -> Result<Leftover, String> {
    match text {
        "none" => return Ok(Leftover::None),
        "gone" => return Ok(Leftover::Gone),
        _ => {}
    }
    let (what, why) = text.split_once(": ").ok_or("use none, gone, or 'WHAT: WHY'")?;
    let (what, until) = match what.rsplit_once(" until ") {
        Some((what, date)) => (what, Some(date.parse().map_err(|error| format!("{error}"))?)),
        None => (what, None),
    };
    let unusable = |error: &dyn std::fmt::Display| error.to_string();
    Ok(Leftover::Remains(Remains {
        what: what.parse().map_err(|error| unusable(&error))?,
        why: why.parse().map_err(|error| unusable(&error))?,
        until,
    }))
}

/// The cases that wait for this consumer to confirm a deletion from a release.
pub(super) async fn waiting_cases(client: &Client, release: Uuid) -> Result<Vec<Uuid>, Failure> {
    let mut waiting = client.removals().await?;
    waiting.retain(|it| it.asked.release == release && it.asked.confirmed_index.is_none());
    Ok(waiting.into_iter().map(|it| it.case).collect())
}

/// Whether the service has a record of the release.
pub(super) async fn is_known(client: &Client, folder: &ReleaseFolder) -> Result<bool, Failure> {
    let (program, version) = folder.name();
    match client.release(program, version).await {
        Err(failure) if failure.status().is_some_and(|status| status.as_u16() == 404) => Ok(false),
        found => Ok(found?.id == folder.release().0),
    }
}

/// What remains of the deleted files outside the release's directory.
#[derive(Clone, Debug)]
pub struct Leftovers {
    /// Other copies.
    pub copies: Leftover,
    /// Backups.
    pub backups: Leftover,
    /// Derived data, such as indexes, features and models.
    pub derived: Leftover,
}

impl Leftovers {
    /// Whether anything is declared to remain.
    #[must_use]
    pub fn any_remains(&self) -> bool {
        let all = [&self.copies, &self.backups, &self.derived];
        all.iter().any(|it| matches!(it, Leftover::Remains(_)))
    }

    /// Refuses to say that nothing is left while runs are known to have the work.
    pub(super) fn require_declared(&self, copies: &[std::path::PathBuf]) -> Result<(), Failure> {
        if copies.is_empty()
            || [&self.copies, &self.derived].iter().any(|it| matches!(it, Leftover::Remains(_)))
        {
            return Ok(());
        }
        Err(Failure::refused(format!(
            "the release is purged, but nothing was signed, because recalled work is still in {copies:?}; \
         pass run folders with --runs and purge other releases, or declare the copies with --copies 'WHAT: WHY'"
        )))
    }

    /// Refuses to say that no copy is left while files in or beside the release may be copies.
    pub(super) fn require_strays_declared(
        &self,
        copies: &[std::path::PathBuf],
    ) -> Result<(), Failure> {
        if copies.is_empty() || matches!(self.copies, Leftover::Remains(_)) {
            return Ok(());
        }
        Err(Failure::refused(format!(
            "the release is purged, but nothing was signed, because recalled work may still be in {}; delete each file \
             that has any and move the others elsewhere, or declare the copies with --copies 'WHAT: WHY'. Leave the files \
             of suspended or held work as they are",
            crate::progress::some_paths(copies)
        )))
    }

    /// Warns before the consumer signs that nothing was derived from work on which they reported training a model.
    pub(super) async fn warn_of_models(
        &self,
        client: &Client,
        release: Uuid,
        deleted: &[Uuid],
        progress: &crate::Progress,
    ) {
        if self.derived != Leftover::None {
            return;
        }
        // A policy may keep consumers from listing their runs, and that must not keep them from confirming.
        let mut runs = client.all_uses().await.unwrap_or_default();
        runs.retain(|it| {
            let has_deleted = |only: &Vec<Uuid>| only.iter().any(|id| deleted.contains(id));
            it.release.id == release
                && it.kind == "training"
                && it.only.as_ref().is_none_or(has_deleted)
        });
        let models = std::collections::BTreeSet::from_iter(runs.into_iter().map(|it| it.model));
        if !models.is_empty() {
            progress.warn(&crate::Warning::TrainedModels(Vec::from_iter(models)));
        }
    }

    /// The statements that confirm a deletion. There are none if it was confirmed before and no case waits for it.
    pub(super) async fn confirmations(
        &self,
        client: &Client,
        folder: &ReleaseFolder,
        deleted: &[Uuid],
        is_unsigned: bool,
    ) -> Result<Vec<PurgeConfirmed>, Failure> {
        let (Self { copies, backups, derived }, (release, leaf)) = (self, folder.release());
        let waiting = waiting_cases(client, release).await?;
        // A consumer who finds a copy later must be able to declare it.
        if waiting.is_empty() && !is_unsigned && !self.any_remains() {
            return Ok(Vec::new());
        }
        let case = match &waiting[..] {
            [one] => Some(SubmissionId(*one)),
            _ => None,
        };
        let purged_at = now()?;
        let confirmation = |named: &[Uuid]| PurgeConfirmed {
            release: SubmissionId(release),
            stated: Digest(leaf),
            case,
            removed: Removed::Submissions(named.iter().copied().map(SubmissionId).collect()),
            copies: copies.clone(),
            backups: backups.clone(),
            derived: derived.clone(),
            purged_at,
        };
        Ok(deleted.chunks(MAX_NAMED).map(confirmation).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leftovers_are_parsed() {
        assert_eq!(parse_leftover("none"), Ok(Leftover::None));
        assert_eq!(parse_leftover("gone"), Ok(Leftover::Gone));
        let Ok(Leftover::Remains(tape)) =
            parse_leftover("a tape until 2027-01-31: it is overwritten: then")
        else {
            panic!("something remains")
        };
        assert_eq!(tape.to_string(), "a tape, until 2027-01-31. Why: it is overwritten: then");
        let Ok(Leftover::Remains(laptop)) = parse_leftover("a laptop: it is abroad") else {
            panic!("something remains")
        };
        assert_eq!(laptop.until, None);
        for unclear in ["", "some", "a tape:", "a tape until soon: why", ": why", "a tape: "] {
            assert!(parse_leftover(unclear).is_err(), "{unclear:?}");
        }
    }
}
