//! Tells legal officers of the public notices that they can act on, and administrators of those that no one can.
//!
//! The e-mails are operational, so their text is not part of the policy bundle. They carry nothing of the notice
//! but its ground.

use std::{collections::BTreeSet, sync::Arc};

use attestry_proof::size::LeafIndex;
use attestry_store::{
    ledger::{KeyRecord, Role, SubmissionRecord},
    legal::CaseRecord,
    releases::notices::{NoticeRoute, Notices},
};
use uuid::Uuid;

use super::route::Staff;
use crate::{
    ServiceError, boxed,
    kernel::{case_access::OPERATIONS, setback},
    legal::LegalService,
    notifications::{
        members::{link, link_in},
        outbox::{Recipient, TO_ADMINISTRATOR, TO_OFFICER},
    },
};

/// Cases in one question.
const PAGE: u32 = 100;

impl LegalService {
    /// Routes the open notices that are new or have moved on, or all of them if the staff has changed. A failure
    /// is logged; the next call tries again.
    pub(crate) async fn route_notices(&self) {
        let notices = self.kernel.ledger.notices();
        if let Err(error) = self.route_unrouted(notices).await {
            setback::note("public notices could not be routed", &error);
        }
    }

    async fn route_unrouted(&self, notices: &dyn Notices) -> Result<(), ServiceError> {
        let (staff, mut after) = (self.staff(notices).await?, LeafIndex(0));
        loop {
            let page = notices.unrouted(staff.digest, after, PAGE).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after = last.opened;
            for record in &page {
                if let Err(error) = self.route(notices, &staff, record).await {
                    setback::note(
                        format_args!("the public notice {} could not be routed", record.id),
                        &error,
                    );
                }
            }
        }
    }

    async fn route(
        &self,
        notices: &dyn Notices,
        staff: &Staff,
        record: &CaseRecord,
    ) -> Result<(), ServiceError> {
        let about = self.submissions_meant(record).await?;
        if record.concerned.is_none() {
            self.add_leads(record.id, about.iter().map(|it| it.id).collect()).await?;
        }
        let program = staff.referral_of(notices, record, &about).await?;
        let owners = self.parties_among(&staff.officers, &about).await?;
        let (occasion, told) = audience(staff, program.as_deref(), &owners);
        let is_handled = occasion == TO_OFFICER;
        let mut alerts = Vec::new();
        for key in told {
            let Some(person) = key.person else { continue };
            let Some(profile) = self.identity.profile(person).await? else { continue };
            let to = Recipient::person(person, profile);
            let text = self.alert_text(record, &key, is_handled, program.as_deref());
            let message = self.notifications.message_of(record.id, occasion, to, text).await?;
            alerts.push((key.key.thumbprint(), message));
        }
        let (case, step) = (record.id, record.step);
        let route = NoticeRoute { case, step, staff: staff.digest, program, is_handled };
        notices.route(&route, &alerts).await?;
        if !is_handled {
            tracing::error!(
                %case,
                "no legal officer can act on a takedown notice, and its deadlines are running: {}",
                invitation(route.program.as_deref())
            );
        }
        Ok(())
    }

    /// The persons of those officers who submitted any of this work.
    async fn parties_among(
        &self,
        officers: &[Arc<KeyRecord>],
        about: &[SubmissionRecord],
    ) -> Result<BTreeSet<Uuid>, ServiceError> {
        let owners: std::collections::HashSet<_> = about.iter().map(|it| it.owner).collect();
        let mut parties = BTreeSet::new();
        for owner in owners {
            let owner = self.kernel.key(owner).await?;
            for officer in officers {
                if self.kernel.is_same_person(officer, &owner).await? {
                    parties.extend(officer.person);
                }
            }
        }
        Ok(parties)
    }

    /// The title of a case's ground.
    pub(super) fn ground_of_case(&self, record: &CaseRecord) -> String {
        let policies = self.kernel.policies();
        let ground = policies.takedown().and_then(|rules| rules.ground(&record.ground));
        ground.map_or_else(|| record.ground.clone(), |ground| ground.title.to_string())
    }

    /// Subject and body.
    fn alert_text(
        &self,
        record: &CaseRecord,
        reader: &KeyRecord,
        is_handled: bool,
        program: Option<&str>,
    ) -> (String, String) {
        let (case, log, ground) =
            (record.id, self.kernel.log.origin(), self.ground_of_case(record));
        let came = format!("{log} received a takedown notice: case {case} ({ground}).");
        match is_handled {
            true => (
                format!("Takedown notice to handle: {case}"),
                format!(
                    "{came}\n\nIts deadlines are running. Open the case:\n\n{}\n",
                    link_in(&reader.program, &format!("/cases/{case}"))
                ),
            ),
            false => (
                format!("Action required: no one can handle takedown notice {case}"),
                format!(
                    "{came}\n\nNo legal officer can act on it, and its deadlines are running. Invite one:\n\n\
                     {}\n\nErasing content takes two legal officers.\n",
                    link(&format!(
                        "/program/invite?program={}&role=legal",
                        program.unwrap_or(OPERATIONS)
                    ))
                ),
            ),
        }
    }

    /// How many open notices no one can act on, among those that the caller, as an administrator, can find an
    /// officer for.
    #[boxed]
    pub async fn unhandled_notices(&self, caller: &KeyRecord) -> Result<u32, ServiceError> {
        if !caller.roles.contains(Role::Admin) {
            return Ok(0);
        }
        self.route_notices().await;
        let program = Some(caller.program.as_str()).filter(|program| *program != OPERATIONS);
        Ok(self.kernel.ledger.notices().unhandled(program).await?)
    }

    /// How many legal officers can act in a program; without one, on a public notice that names no submission.
    #[boxed]
    pub async fn officer_count(&self, program: Option<&str>) -> Result<usize, ServiceError> {
        let notices = self.kernel.ledger.notices();
        let staff = self.staff(notices).await?;
        let referral = staff.referral(&[]);
        let program = program.or(referral.as_deref()).unwrap_or(OPERATIONS);
        Ok(staff.officers.iter().filter(|key| key.program == program).count())
    }

    /// Whether `operations` lacks a legal officer, so that some notices could reach no one.
    #[boxed]
    pub async fn lacks_notice_officer(&self) -> Result<bool, ServiceError> {
        let notices = self.kernel.ledger.notices();
        Ok(!self.staff(notices).await?.has_officer_of(OPERATIONS))
    }
}

/// The officers who can act on a notice, which its owners cannot; without any, the administrators who can invite one.
fn audience(
    staff: &Staff,
    program: Option<&str>,
    owners: &BTreeSet<Uuid>,
) -> (&'static str, Vec<Arc<KeyRecord>>) {
    let is_there =
        |key: &&Arc<KeyRecord>| key.program == OPERATIONS || program == Some(&key.program);
    let is_no_party = |key: &&Arc<KeyRecord>| key.person.is_some_and(|it| !owners.contains(&it));
    let officers: Vec<_> =
        staff.officers.iter().filter(is_there).filter(is_no_party).cloned().collect();
    match officers.is_empty() {
        false => (TO_OFFICER, officers),
        true => (TO_ADMINISTRATOR, staff.administrators.iter().filter(is_there).cloned().collect()),
    }
}

/// The command that invites an officer who could act.
fn invitation(program: Option<&str>) -> String {
    let program = program.unwrap_or(OPERATIONS);
    format!("attestry invite --program {program} --role legal --name NAME --email ADDRESS")
}
