//! Whether a submission that may not be used is recalled or only suspended.
//!
//! A suspended member of a release must not be used and must be kept. A recalled one must be deleted. Nothing is
//! recalled unless the newest `status` says so: by its `recall` member, or without one by being `withdrawn` or
//! `erased`. Neither gives a reason.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::{status::SubmissionStatus, withdrawal::Purpose};

/// Recalls a submission from the releases for one purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Recall {
    /// What the releases are for.
    pub purpose: Purpose,
    /// Only releases that were judged at a smaller size of the log: later ones have other files.
    pub before: u64,
}

/// What a consumer has to do with a member of a release that may not be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Disposition {
    /// Stop using it, and keep every copy.
    Suspended,
    /// Delete every copy.
    Recalled,
}

impl Disposition {
    /// The disposition in a release for `purpose` that was judged at this size of the log; `None` if the member
    /// may be used. `status` and `recall` are those of the newest `status` statement, and `is_cleared` says whether it
    /// names the purpose.
    #[must_use]
    pub fn of(
        (status, recall): (SubmissionStatus, Option<&[Recall]>),
        is_cleared: bool,
        (purpose, judged_at): (Purpose, u64),
    ) -> Option<Self> {
        let is_recalled = match recall {
            Some(recall) => recall.iter().any(|it| it.purpose == purpose && judged_at < it.before),
            None => status.is_final(),
        };
        match is_recalled {
            true => Some(Self::Recalled),
            false => (!is_cleared).then_some(Self::Suspended),
        }
    }

    /// The word for it.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Suspended => "suspended",
            Self::Recalled => "recalled",
        }
    }

    /// What to do, in a few words.
    #[must_use]
    pub const fn instruction(self) -> &'static str {
        match self {
            Self::Suspended => "stop using it and preserve your copies",
            Self::Recalled => "delete your copies",
        }
    }
}

impl fmt::Display for Disposition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Display for Recall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "releases for {} judged before size {}", self.purpose, self.before)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payload::{Announcement, Payload, examples, status::Status};

    const TRAINING: Recall = Recall { purpose: Purpose::Training, before: 10 };

    #[test]
    fn only_an_explicit_or_final_status_recalls() {
        use Disposition::{Recalled, Suspended};
        use SubmissionStatus::{Cleared, Erased, Quarantined, Uncleared, Withdrawn};
        let release = (Purpose::Training, 9);
        for (status, required) in [
            (Uncleared, Suspended),
            (Quarantined, Suspended),
            (Cleared, Suspended),
            (Withdrawn, Recalled),
            (Erased, Recalled),
        ] {
            assert_eq!(Disposition::of((status, None), false, release), Some(required));
            assert_eq!(Disposition::of((status, Some(&[])), false, release), Some(Suspended));
        }
        let said = (Cleared, Some(&[TRAINING][..]));
        assert_eq!(Disposition::of(said, true, release), Some(Recalled));
        assert_eq!(Disposition::of(said, true, (Purpose::Training, 10)), None);
        assert_eq!(Disposition::of(said, true, (Purpose::Evaluation, 9)), None);
    }

    #[test]
    fn only_a_status_has_a_recall_and_each_purpose_once() {
        let with = |payload: &Payload, recall: &str| {
            let text = String::from_utf8(payload.to_bytes()).unwrap();
            let text = format!("{},\"recall\":{recall}}}", &text[..text.len() - 1]);
            Payload::parse(text.as_bytes(), false)
        };
        let one = r#"{"purpose":"training","before":10}"#;
        for payload in examples::all().iter().filter(|it| !it.kind().is_sealed()) {
            let parsed = with(payload, &format!("[{one}]"));
            let Payload::Status(plain) = payload else {
                assert!(parsed.is_err(), "{}", payload.kind());
                continue;
            };
            let body: Status = plain.body().clone();
            let required = Announcement::recalling(body, Some(vec![TRAINING])).unwrap();
            assert_eq!(required.recall(), Some(&[TRAINING][..]));
            assert_eq!(parsed, Ok(required.into()));
            assert!(with(payload, &format!("[{one},{one}]")).is_err());
        }
    }
}
