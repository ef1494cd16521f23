//! `case-opened`: the service records that somebody objects.

use std::fmt;

use chrono::NaiveTime;
use serde::{Deserialize, Serialize};

use super::Concerned;
use crate::{
    cose::Subject,
    payload::{
        error::{FieldProblem, PayloadError},
        fields::{Date, Digest, KeyId, MatterId, Timestamp},
        kind::StatementKind,
        statement::RecordBody,
        summary::Summary,
        text::Name,
        words::words,
    },
};

/// Seconds of half a day.
const NOON_S: i64 = 12 * 3_600;

/// A case begins.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CaseOpened {
    /// The case; equals the subject of the statement's header.
    pub case: MatterId,
    /// The program that handles it.
    pub program: Name,
    /// On which ground, by its name in the takedown rules.
    pub ground: Name,
    /// How it came.
    pub channel: CaseChannel,
    /// What an officer says of a notice that came by other means; `None` where nobody entered one.
    pub entered: Option<Entered>,
    /// SHA-256 of the notice, byte for byte as it came; `None` where a withdrawal opened the case.
    pub notice_sha256: Option<Digest>,
    /// What it is about, as far as that is known.
    pub concerned: Option<Concerned>,
    /// When it came, by the service's clock.
    pub received_at: Timestamp,
}

words! {
    /// How a case comes about.
    CaseChannel {
        /// Somebody sent a notice.
        Notice = "notice",
        /// A contractor withdrew every consent.
        Withdrawal = "withdrawal",
        /// An officer opened it, for somebody who wrote by other means.
        Officer = "officer",
        /// The time for which content is kept is over.
        Retention = "retention",
    }
}

/// Who entered a notice for somebody else, and how it came.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Entered {
    /// The key of the officer.
    pub by: KeyId,
    /// How it came; `None` if they do not say.
    pub means: Option<Means>,
    /// The day on which it came; `None` for the one on which it was entered.
    pub arrived_on: Option<Date>,
}

words! {
    /// How a notice comes that is not sent by its form.
    Means {
        /// On paper.
        Letter = "letter",
        /// By e-mail.
        Mail = "e-mail",
        /// Somebody called.
        Telephone = "telephone",
        /// Somebody came.
        InPerson = "in-person",
        /// In another way, which the notice may tell.
        Other = "other",
    }
}

impl fmt::Display for Entered {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.by)?;
        if let Some(means) = self.means {
            write!(f, ", means: {means}")?;
        }
        self.arrived_on.map_or(Ok(()), |day| write!(f, ", arrived on {day}"))
    }
}

impl CaseOpened {
    /// From when the times of the case run, in Unix seconds. Of a day that an officer names it is noon UTC:
    /// no calendar of the takedown rules takes that for another day.
    #[must_use]
    pub fn runs_from(&self) -> i64 {
        let received = self.received_at.unix_seconds();
        let day = self.entered.as_ref().and_then(|entered| entered.arrived_on);
        let noon = day.map(|day| day.0.and_time(NaiveTime::MIN).and_utc().timestamp() + NOON_S);
        noon.map_or(received, |noon| noon.min(received))
    }
}

impl RecordBody for CaseOpened {
    const KIND: StatementKind = StatementKind::CaseOpened;

    fn subject(&self) -> Subject {
        Subject::Submission(self.case.0)
    }

    fn validate(&self) -> Result<(), PayloadError> {
        if let Some(concerned) = &self.concerned {
            concerned.validate("body.concerned")?;
        }
        if self.entered.is_some() && self.channel != CaseChannel::Officer {
            return Err(PayloadError::field("body.entered", FieldProblem::Unexpected));
        }
        let told = matches!(self.channel, CaseChannel::Notice | CaseChannel::Officer);
        match (told, &self.notice_sha256) {
            (true, None) => Err(PayloadError::field("body.notice_sha256", FieldProblem::Missing)),
            (false, Some(_)) => {
                Err(PayloadError::field("body.notice_sha256", FieldProblem::Unexpected))
            }
            _ => Ok(()),
        }
    }

    fn summarize(&self, summary: &mut Summary) {
        summary.add("Case", self.case);
        summary.add("Program", &self.program);
        summary.add("Ground", &self.ground);
        summary.add("Channel", self.channel);
        summary.add_some("Entered by the key", self.entered.as_ref());
        summary.add_some("Notice SHA-256", self.notice_sha256.as_ref());
        summary.add_some("Affected content", self.concerned.as_ref());
        summary.add("Received at", self.received_at);
    }
}
