//! Notices: anybody may send one, and follow it by a link that nobody can guess. For whoever writes or
//! calls instead, an officer enters it and passes the link on.

use std::collections::BTreeMap;

use attestry_log::LogError;
use attestry_platform::cause::Cause;
use attestry_proof::{
    hash::Hash,
    payload::{
        case::{CaseChannel, Entered, Means},
        fields::{Date, KeyId},
    },
};
use attestry_store::{ledger::KeyRecord, legal::CaseRecord};
use chrono::{Datelike as _, TimeDelta};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::{open::NewCase, rules_of};
use crate::{
    Rejection, ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        case_access::OPERATIONS,
    },
    legal::LegalService,
};

/// Earliest year in which a notice came: a year that is typed in part is `0202`.
const ARRIVED_IN_MIN: i32 = 2000;
/// Most bytes of one field.
pub const FIELD_BYTES_MAX: usize = 16_000;
/// Most files that are named.
pub const FILES_MAX: usize = 500;

/// What somebody sends.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Notice {
    /// On which ground, by its name in the takedown rules.
    pub ground: String,
    /// The fields of its form, by name.
    pub fields: BTreeMap<String, String>,
    /// SHA-256 of files that are objected to, in hex, if the sender has copies.
    #[serde(default)]
    pub files: Vec<String>,
}

/// How a notice came that an officer enters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrival {
    /// By which means.
    pub means: Means,
    /// On which day.
    pub on: Date,
    /// The form that says so, by a random id of its own: sent twice, it opens one case.
    pub form: Uuid,
}

/// What the sender is told.
#[derive(Clone, Debug)]
pub struct NoticeReceived {
    /// The case.
    pub case: Uuid,
    /// The case link.
    pub link: String,
}

impl LegalService {
    /// Takes a notice and opens a case, whose link is `link_base` and a secret.
    ///
    /// # Errors
    /// [`ServiceError::Malformed`] naming the fields that are missing or unknown,
    /// [`ServiceError::NoticeRepeated`], or a failing store, vault or log.
    #[boxed]
    pub async fn take_notice(
        &self,
        notice: &Notice,
        link_base: &str,
    ) -> Result<NoticeReceived, ServiceError> {
        self.require_form(notice, false)?;
        let secret = hex::encode(self.kernel.random::<32>());
        self.open_noticed(notice, OPERATIONS, None, (link_base, &secret)).await
    }

    /// Enters a notice for somebody who wrote or called, as a case of the officer's program. It may lack
    /// what its form asks for: that can be asked in the case. Its times run from the day on which it came.
    /// The same form sent again leads to the same case.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::Malformed`], [`ServiceError::NoticeRepeated`], or a
    /// failing store, vault or log.
    #[boxed]
    pub async fn enter_notice(
        &self,
        officer: &KeyRecord,
        notice: &Notice,
        arrival: Arrival,
        link_base: &str,
    ) -> Result<NoticeReceived, Rejection> {
        self.kernel.authorize(
            Some(officer),
            Action::HandleCases,
            Thing::Program(&officer.program),
        )?;
        self.require_form(notice, true)?;
        if notice.files.is_empty() && notice.fields.values().all(|text| text.trim().is_empty()) {
            return Err(malformed("it is empty; enter the details of the notice").into());
        }
        let entered = self.entered_by(officer, Some(arrival.means), Some(arrival.on))?;
        let secret = self.secret_of(arrival.form, &entered, notice).await?;
        let told = |case: CaseRecord| NoticeReceived {
            case: case.id,
            link: format!("{link_base}{secret}"),
        };
        match self.linked(&secret).await {
            Err(ServiceError::NotFound { .. }) => {}
            sent_before => return Ok(told(sent_before?)),
        }
        let (program, link) = (&officer.program, (link_base, secret.as_str()));
        match self.open_noticed(notice, program, Some(entered), link).await {
            // It was sent twice at once, and the other one came first.
            Err(ServiceError::Log(LogError::Stale(_))) => Ok(told(self.linked(&secret).await?)),
            opened => Ok(opened?),
        }
    }

    /// What is recorded of somebody who enters what came by other means.
    ///
    /// # Errors
    /// [`ServiceError::Malformed`] for a day on which it cannot have come.
    pub(super) fn entered_by(
        &self,
        officer: &KeyRecord,
        means: Option<Means>,
        arrived_on: Option<Date>,
    ) -> Result<Entered, Rejection> {
        // Somewhere it is tomorrow already.
        let latest = (self.kernel.clock.now() + TimeDelta::hours(14)).date_naive();
        match arrived_on {
            Some(day) if day.0 > latest => Err(malformed("the date of receipt is in the future")
                .because(Cause::InvalidReceiptDate)),
            Some(day) if day.0.year() < ARRIVED_IN_MIN => {
                Err(malformed("the date of receipt is too far in the past; check the year")
                    .because(Cause::InvalidReceiptDate))
            }
            _ => Ok(Entered { by: KeyId(officer.key.thumbprint()), means, arrived_on }),
        }
    }

    async fn open_noticed(
        &self,
        notice: &Notice,
        program: &str,
        entered: Option<Entered>,
        (link_base, secret): (&str, &str),
    ) -> Result<NoticeReceived, ServiceError> {
        let bytes = serde_json::to_vec(notice).map_err(|error| ServiceError::Malformed {
            what: "notice",
            reason: error.to_string(),
        })?;
        let marks = self.marks_of(notice).await?;
        self.refuse_repeated(&marks).await?;
        let link = format!("{link_base}{secret}");
        let new = NewCase {
            program: program.to_owned(),
            ground: notice.ground.clone(),
            channel: match entered {
                Some(_) => CaseChannel::Officer,
                None => CaseChannel::Notice,
            },
            entered,
            notice: Some(bytes),
            link: Some((link_digest(secret), link.clone())),
            concerned: Vec::new(),
            marks,
        };
        let is_entered = new.channel == CaseChannel::Officer;
        let case = self.open_case(new).await?;
        if is_entered {
            self.acknowledge(case).await;
        } else {
            self.follow_named(case).await;
        }
        Ok(NoticeReceived { case, link })
    }

    fn require_form(&self, notice: &Notice, may_lack: bool) -> Result<(), ServiceError> {
        let policies = self.kernel.policies();
        let rules = rules_of(&policies)?;
        let asked: Vec<&str> = rules
            .grounds()
            .iter()
            .filter(|ground| rules.form(ground).is_some())
            .map(|ground| ground.as_str())
            .collect();
        let ground = rules.ground(&notice.ground).filter(|ground| rules.form(ground).is_some());
        let ground = ground
            .ok_or_else(|| malformed(format!("the ground must be one of: {}", asked.join(", "))))?;
        let problem = rules.form(ground).and_then(|form| {
            problem_in(&notice.fields)
                .or_else(|| rules.problem_with(form, &lent(&notice.fields), may_lack))
                .or_else(|| problem_in_files(&notice.files))
        });
        problem.map_or(Ok(()), |reason| Err(malformed(reason)))
    }
}

fn malformed(reason: impl Into<String>) -> ServiceError {
    ServiceError::Malformed { what: "notice", reason: reason.into() }
}

/// Fields as the rules take them.
pub(super) fn lent(fields: &BTreeMap<String, String>) -> BTreeMap<&str, &str> {
    fields.iter().map(|(name, text)| (name.as_str(), text.as_str())).collect()
}

/// What is wrong with the size of fields.
pub(super) fn problem_in(fields: &BTreeMap<String, String>) -> Option<String> {
    let (name, text) = fields.iter().find(|(_, text)| text.len() > FIELD_BYTES_MAX)?;
    let found = text.len();
    Some(format!("{name} has {found} bytes; the limit is {FIELD_BYTES_MAX}"))
}

/// What is wrong with digests of files.
pub(super) fn problem_in_files(files: &[String]) -> Option<String> {
    if files.len() > FILES_MAX {
        return Some(format!("{} files are listed; the limit is {FILES_MAX}", files.len()));
    }
    let other = files.iter().find(|hex| Hash::from_hex(hex).is_none())?;
    Some(format!("{other:?} is not a SHA-256 hash in lowercase hex"))
}

/// All that is kept of a case link.
pub(super) fn link_digest(secret: &str) -> Hash {
    Hash::of_parts(&[b"attestry/case-link/v1", secret.as_bytes()])
}
