//! What a consumer signs once submissions are gone: that they are, and what is left elsewhere.

use attestry_api::legal::recipients::RemovalInfo;
use attestry_client::Client;
use attestry_platform::clock::{Clock as _, SystemClock};
use attestry_proof::{
    hash::Hash,
    payload::{
        consumer::{Leftover, MAX_NAMED, PurgeConfirmed, Remains, Removed},
        fields::{Digest, SubmissionId, Timestamp},
    },
};
use serde_json::Value;
use uuid::Uuid;

use super::super::{
    office::Signing,
    output::{Failure, Output},
    takedown::state,
};

/// What is left elsewhere. With these three it is signed that the rest is gone; without them nothing is.
#[derive(clap::Args)]
pub struct Confirmation {
    /// Other copies of the files: none, gone, or what remains and why, such as 'a laptop: it is
    /// abroad'. Pass this with --backups and --derived to sign a deletion confirmation.
    #[arg(long, value_name = "LEFT", value_parser = left, requires = "backups")]
    copies: Option<Leftover>,
    /// Backups that contain the files: none, gone, or what remains and why, such as 'a tape until
    /// 2027-01-31: it is overwritten then'.
    #[arg(long, value_name = "LEFT", value_parser = left, requires = "derived")]
    backups: Option<Leftover>,
    /// Data derived from the files, such as indexes, features and models: none, gone, or what
    /// remains and why.
    #[arg(long, value_name = "LEFT", value_parser = left, requires = "copies")]
    derived: Option<Leftover>,
    #[command(flatten)]
    signing: Signing,
}

/// Reads `none`, `gone`, `WHAT: WHY` or `WHAT until DATE: WHY`.
fn left(text: &str) -> Result<Leftover, String> {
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

impl Confirmation {
    /// For the demonstration: nothing is left anywhere, and nobody is asked.
    pub(in crate::cli) fn unasked(out: std::path::PathBuf) -> Self {
        let gone = Some(Leftover::Gone);
        let signing = Signing::unasked(out);
        Self { copies: gone, backups: Some(Leftover::None), derived: Some(Leftover::None), signing }
    }

    /// Signs that these submissions are gone, unless that was signed before and no case waits to hear it.
    pub(super) async fn state(
        &self,
        client: &Client,
        (release, stated): (Uuid, Hash),
        (gone, is_unsigned): (&[Uuid], bool),
        output: &Output,
    ) -> Result<Vec<Value>, Failure> {
        let mut said = Vec::new();
        if gone.is_empty() {
            return Ok(said);
        }
        let (Some(copies), Some(backups), Some(derived)) =
            (&self.copies, &self.backups, &self.derived)
        else {
            output.line(
                "  the deletion is not confirmed yet: to sign a confirmation, run the same \
                 command with",
            );
            output.line("  --copies, --backups and --derived, each none, gone, or 'WHAT: WHY'");
            return Ok(said);
        };
        let removals = client.removals().await?;
        let waits =
            |it: &&RemovalInfo| it.asked.release == release && it.asked.confirmed_index.is_none();
        let waiting: Vec<&RemovalInfo> = removals.iter().filter(waits).collect();
        // Whoever finds a copy after all has to be able to say so.
        let remains =
            [copies, backups, derived].iter().any(|it| matches!(it, Leftover::Remains(_)));
        if waiting.is_empty() && !is_unsigned && !remains {
            output.line("  there is nothing new to confirm");
            return Ok(said);
        }
        let case = match waiting[..] {
            [one] => Some(SubmissionId(one.case)),
            _ => None,
        };
        let purged_at = Timestamp::new(SystemClock.now())
            .ok_or_else(|| Failure::usage("the clock is outside the years 1 to 9999"))?;
        for named in gone.chunks(MAX_NAMED) {
            let body = PurgeConfirmed {
                release: SubmissionId(release),
                stated: Digest(stated),
                case,
                removed: Removed::Submissions(named.iter().copied().map(SubmissionId).collect()),
                copies: copies.clone(),
                backups: backups.clone(),
                derived: derived.clone(),
                purged_at,
            };
            said.push(state(client, (release, body), &self.signing, output).await?);
        }
        Ok(said)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_left_is_read_in_words() {
        assert_eq!(left("none"), Ok(Leftover::None));
        assert_eq!(left("gone"), Ok(Leftover::Gone));
        let Ok(Leftover::Remains(tape)) = left("a tape until 2027-01-31: it is overwritten: then")
        else {
            panic!("something remains")
        };
        assert_eq!(tape.to_string(), "a tape, until 2027-01-31. Why: it is overwritten: then");
        let Ok(Leftover::Remains(laptop)) = left("a laptop: it is abroad") else {
            panic!("something remains")
        };
        assert_eq!(laptop.until, None);
        for unclear in ["", "some", "a tape:", "a tape until soon: why", ": why", "a tape: "] {
            assert!(left(unclear).is_err(), "{unclear:?}");
        }
    }
}
