//! Who can act on a public notice.
//!
//! Every public notice is a case of `operations`, whose legal officers handle all of them and may open the
//! submissions that such a case is about. A notice about one program's submissions is also referred to that
//! program's legal officers. One that names no submission is referred to the only program in use, as long as
//! `operations` has no legal officer; among several programs it could be about another client's work. A referral
//! lasts until the case turns out to concern other programs' work.

use std::{collections::BTreeSet, sync::Arc};

use attestry_proof::{hash::Hash, payload::case::CaseChannel};
use attestry_store::{
    ledger::{KeyRecord, Role, SubmissionRecord},
    legal::CaseRecord,
    releases::notices::Notices,
};
use uuid::Uuid;

use super::ids_in;
use crate::{ServiceError, kernel::case_access::OPERATIONS, legal::LegalService};

/// Submissions in one question, and most that are read from a notice's text.
const PAGE: usize = 200;

/// Those whom a notice can reach.
pub(super) struct Staff {
    /// Legal officers who can take steps: it must be known who they are.
    pub officers: Vec<Arc<KeyRecord>>,
    pub administrators: Vec<Arc<KeyRecord>>,
    /// Where a notice goes that names no submission.
    fallback: Option<String>,
    /// Changes whenever a route could.
    pub digest: Hash,
}

impl Staff {
    pub(super) fn has_officer_of(&self, program: &str) -> bool {
        self.officers.iter().any(|key| key.program == program)
    }

    /// The program that a new notice about these submissions is referred to.
    pub(super) fn referral(&self, about: &[SubmissionRecord]) -> Option<String> {
        match about {
            [] => self.fallback.clone(),
            _ => only(about.iter().map(|it| it.program.as_str())),
        }
    }

    /// The program that a case is referred to now. Its officers keep it until an officer lists work of another program,
    /// or until the notice names only such work.
    pub(super) async fn referral_of(
        &self,
        notices: &dyn Notices,
        record: &CaseRecord,
        about: &[SubmissionRecord],
    ) -> Result<Option<String>, ServiceError> {
        let is_still_theirs = |program: &String| {
            let has_own = about.iter().any(|it| it.program == *program);
            self.has_officer_of(program)
                && (about.is_empty() || has_own && record.concerned.is_none())
        };
        let earlier = notices.referral_of(record.id).await?.filter(is_still_theirs);
        Ok(earlier.or_else(|| self.referral(about)))
    }
}

impl LegalService {
    pub(super) async fn staff(&self, notices: &dyn Notices) -> Result<Staff, ServiceError> {
        let (mut officers, mut administrators) = (Vec::new(), Vec::new());
        for thumbprint in notices.staff().await? {
            let key = self.kernel.key(thumbprint).await?;
            if key.person.is_some() && self.kernel.handles_cases_of(&key, &key.program) {
                officers.push(Arc::clone(&key));
            }
            if key.roles.contains(Role::Admin) && !self.kernel.restrictions.is_suspended(&key) {
                administrators.push(key);
            }
        }
        let in_use = notices.programs_in_use().await?;
        let fallback = if officers.iter().any(|key| key.program == OPERATIONS) {
            None
        } else if in_use.is_empty() {
            only(officers.iter().map(|key| key.program.as_str()))
        } else {
            only(in_use.iter().map(String::as_str))
        };
        let named = |keys: &[Arc<KeyRecord>]| -> Vec<_> {
            keys.iter().map(|key| (key.enrolled.0, key.person.is_some())).collect()
        };
        let all = (named(&officers), named(&administrators), &fallback);
        let digest = Hash::of(format!("{all:?}").as_bytes());
        Ok(Staff { officers, administrators, fallback, digest })
    }

    /// What a case concerns; until an officer has said so, the submissions that its notice names.
    pub(in crate::legal) async fn submissions_meant(
        &self,
        record: &CaseRecord,
    ) -> Result<Vec<SubmissionRecord>, ServiceError> {
        let concerned = self.concerned_by(record.id).await?;
        let mut ids: Vec<Uuid> = concerned.iter().map(|it| it.submission).collect();
        if ids.is_empty() {
            let fields = self.notice_now(record).await?.map(|it| it.fields).unwrap_or_default();
            let named: BTreeSet<Uuid> = fields.values().flat_map(|text| ids_in(text)).collect();
            ids.extend(named.into_iter().take(PAGE));
        }
        let mut found = Vec::new();
        for page in ids.chunks(PAGE) {
            found.extend(self.kernel.ledger.people().submissions_among(page).await?);
        }
        Ok(found)
    }

    /// Whether a case is a public notice that is referred to the caller's program, whose cases they handle.
    pub(super) async fn is_referred_to(
        &self,
        caller: &KeyRecord,
        record: &CaseRecord,
    ) -> Result<bool, ServiceError> {
        let notices = self.kernel.ledger.notices();
        if record.channel != CaseChannel::Notice
            || !self.kernel.handles_cases_of(caller, &caller.program)
        {
            return Ok(false);
        }
        let about = self.submissions_meant(record).await?;
        let referral = self.staff(notices).await?.referral_of(notices, record, &about).await?;
        Ok(referral.as_ref() == Some(&caller.program))
    }

    /// The program in whose name the caller acts in a case that is theirs to handle.
    pub(in crate::legal) fn office_in<'a>(
        &self,
        caller: &'a KeyRecord,
        record: &'a CaseRecord,
    ) -> &'a str {
        if self.kernel.handles_cases_of(caller, &record.program) {
            &record.program
        } else {
            &caller.program
        }
    }

    /// Makes leads of the submissions that a new notice names. If that fails, routing the notice does it.
    pub(super) async fn follow_named(&self, case: Uuid) {
        let noted = async {
            let named = self.submissions_meant(&self.kernel.case_record(case).await?).await?;
            self.add_leads(case, named.iter().map(|it| it.id).collect()).await
        };
        if let Err(error) = noted.await {
            tracing::warn!(%case, %error, "the content that a notice identifies could not be recorded; will retry");
        }
    }

    /// Lets legal officers of `operations` open these submissions while the case is open.
    pub(in crate::legal) async fn add_leads(
        &self,
        case: Uuid,
        submissions: Vec<Uuid>,
    ) -> Result<(), ServiceError> {
        if submissions.is_empty() {
            return Ok(());
        }
        let leads = self.kernel.leads_of(submissions).await?;
        Ok(self.kernel.ledger.notices().add_leads(case, &leads).await?)
    }
}

/// The one program among these, if there is exactly one.
fn only<'a>(mut programs: impl Iterator<Item = &'a str>) -> Option<String> {
    let first = programs.next()?;
    programs.all(|other| other == first).then(|| first.to_owned())
}
