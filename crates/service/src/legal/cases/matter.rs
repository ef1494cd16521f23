//! The one view of a matter. The case's page, the API, the command line and the response package all render it.

use attestry_api::legal::{case_file::MatterInfo, matters::DocumentInfo};
use attestry_policy::takedown::Remedy;
use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{
        case::{CaseChannel, CaseState},
        fields::Date,
    },
};
use attestry_store::{ledger::KeyRecord, legal::CaseRecord};
use chrono::DateTime;
use uuid::Uuid;

use super::{
    CaseTold,
    case_file::CaseFile,
    disclosure::{Material, MatterReader},
    events::CaseEvent,
    requester::Contractor,
};
use crate::{ServiceError, boxed, legal::LegalService};

/// A case with everything around it, as far as one officer may see it.
pub struct Matter {
    /// The case itself.
    pub case: CaseTold,
    /// Whether it is about the reader's own work, so that they see little of it.
    pub is_party: bool,
    /// False for a request for access, which never lists content.
    pub is_about_content: bool,
    /// The claimant's name.
    pub claimant: Option<String>,
    /// The organization that the notice is about.
    pub organization: Option<String>,
    /// The responsible officer's key and name.
    pub owner: Option<(Thumbprint, String)>,
    /// Whether the case has been taken up although the claimant has had no acknowledgment.
    pub is_unacknowledged: bool,
    /// What officers have recorded besides the steps.
    pub file: CaseFile,
    /// The attachments.
    pub documents: Vec<DocumentInfo>,
    /// What has happened, oldest first.
    pub events: Vec<CaseEvent>,
    /// The deadlines that a legal hold pauses.
    pub paused_deadlines: Vec<String>,
    /// The deadlines that wait only for a message to the claimant.
    pub awaiting_message: Vec<String>,
    /// In a case about personal data, the contractors whose work it lists.
    pub contractors: Vec<Contractor>,
    /// The listed submissions whose contractor cannot be e-mailed.
    pub without_address: Vec<Uuid>,
    /// The sources, extracts and versions of listed files that the case leaves.
    pub other_versions: Vec<(Uuid, Hash)>,
    /// `erasure` or `quarantine`, if the case has a certificate.
    pub certificate: Option<&'static str>,
    /// Whether a restore may have lost later steps.
    pub may_be_outdated: bool,
}

/// What a list of cases shows of a matter.
pub struct MatterSummary {
    /// The claimant's name.
    pub claimant: Option<String>,
    /// The responsible officer's name.
    pub owner: Option<String>,
    /// As [`Matter::shown_state`].
    pub state: CaseState,
}

/// The service takes up an entered case at once, whether or not it can tell the claimant.
const fn shown_state(state: CaseState, is_unacknowledged: bool) -> CaseState {
    if is_unacknowledged && matches!(state, CaseState::Acknowledged) {
        CaseState::Received
    } else {
        state
    }
}

impl Matter {
    /// When the notice arrived, in Unix seconds.
    #[must_use]
    pub fn received_at(&self) -> i64 {
        self.case.history.first().map_or(0, |(_, at)| *at)
    }

    /// The day of receipt, if an officer entered the notice. Only the day of [`Self::received_at`] is then known.
    #[must_use]
    pub fn received_on(&self) -> Option<Date> {
        let day = DateTime::from_timestamp(self.received_at(), 0)?.date_naive();
        (self.case.record.channel == CaseChannel::Officer).then_some(Date(day))
    }

    /// The state as people are told it.
    #[must_use]
    pub const fn shown_state(&self) -> CaseState {
        shown_state(self.case.record.state, self.is_unacknowledged)
    }

    /// Whether the case lists a submission, in whole or in part.
    #[must_use]
    pub fn lists(&self, submission: Uuid) -> bool {
        self.case.concerned.binary_search_by_key(&submission, |it| it.submission).is_ok()
    }

    /// The decision in force: the latest since the case was last reopened.
    #[must_use]
    pub fn decision(&self) -> Option<CaseState> {
        let states = self.case.history.iter().rev().map(|(state, _)| *state);
        let mut since_reopening = states.take_while(|state| *state != CaseState::Reopened);
        since_reopening.find(|it| super::deadlines::is_decision(*it) || *it == CaseState::Restored)
    }

    /// What the API adds to the case's details.
    #[must_use]
    pub fn info(&self) -> MatterInfo {
        MatterInfo {
            claimant: self.claimant.clone(),
            is_about_content: self.is_about_content,
            owner: self.owner.as_ref().map(|(_, name)| name.clone()),
            received_on: self.received_on().map(|day| day.to_string()),
            is_unacknowledged: self.is_unacknowledged,
            awaiting_message: self.awaiting_message.clone(),
            address: self.file.address.clone(),
            deadline: self.file.deadline.map(|day| day.to_string()),
            items: self.file.item_infos(),
            sent: self.file.dispatch_infos(),
            certificate: self.certificate.map(str::to_owned),
            may_be_outdated: self.may_be_outdated,
        }
    }
}

impl LegalService {
    /// A matter, for an officer who handles its case.
    #[boxed]
    pub async fn matter(&self, officer: &KeyRecord, id: Uuid) -> Result<Matter, ServiceError> {
        let (case, reader) = self.case_with_reader(officer, id).await?;
        let (record, file) = (&case.record, self.case_file(id).await?);
        let certificate = async {
            if self.certifies_erasure(record).await? {
                return Ok(Some("erasure"));
            }
            Ok::<_, ServiceError>(
                (!self.lasting_quarantine(record).await?.is_empty()).then_some("quarantine"),
            )
        };
        let (certificate, without_address) = tokio::try_join!(
            Box::pin(certificate),
            Box::pin(self.without_address(&case.concerned))
        )?;
        let mut matter = Matter {
            is_party: reader == MatterReader::Party,
            is_about_content: self.is_about_content(record),
            claimant: None,
            organization: None,
            owner: self.owner_of(record, &file).await?,
            is_unacknowledged: self.is_unacknowledged(record, &file).await?,
            documents: Vec::new(),
            events: Vec::new(),
            paused_deadlines: self.paused_deadlines(record).await?,
            awaiting_message: self.deadlines_of(record, &file).await?.awaiting_message,
            contractors: self.contractors_in(record).await?,
            without_address,
            other_versions: self.intake.other_versions(&case.concerned).await?,
            certificate,
            may_be_outdated: self.precedes_loss(record.step),
            file: CaseFile::default(),
            case,
        };
        if Material::Correspondence.is_shown_to(reader) {
            matter.claimant = self.notice_line(&matter.case.record, "claimant").await?;
            matter.organization = self.notice_line(&matter.case.record, "employer").await?;
            matter.file = file;
        }
        if Material::Attachments.is_shown_to(reader) {
            matter.documents = self.documents_in(id).await?;
        }
        matter.events = Box::pin(self.events_in(&matter)).await?;
        matter.events.retain(|event| event.material.is_shown_to(reader));
        Ok(matter)
    }

    /// What a list of cases shows of one of them.
    #[boxed]
    pub async fn matter_summary(
        &self,
        officer: &KeyRecord,
        record: &CaseRecord,
    ) -> Result<MatterSummary, ServiceError> {
        let file = self.readable_file(record).await?;
        let is_theirs = self.case_for(officer, record.id).await.is_ok();
        let owner =
            crate::intake::texts::unless_damaged(record.id, self.owner_of(record, &file).await)?;
        Ok(MatterSummary {
            claimant: self.claimant_of(officer, record).await?,
            owner: owner.flatten().filter(|_| is_theirs).map(|(_, name)| name),
            state: shown_state(record.state, self.is_unacknowledged(record, &file).await?),
        })
    }

    /// The officer who was assigned, or else who entered the notice, as long as they can still handle cases.
    async fn owner_of(
        &self,
        record: &CaseRecord,
        file: &CaseFile,
    ) -> Result<Option<(Thumbprint, String)>, ServiceError> {
        let owner = match file.owner {
            Some(assigned) => assigned,
            None => self.opening(record).await?.and_then(|it| Some(it.entered?.by.0)),
        };
        let Some(owner) = owner else { return Ok(None) };
        let key = self.identity.latest_key(owner).await?;
        if key.revoked.is_some() || !self.kernel.handles_cases_of(&key, &key.program) {
            return Ok(None);
        }
        let key = key.key.thumbprint();
        Ok(Some((key, self.name_of(key).await?.unwrap_or_else(|| key.to_string()))))
    }

    async fn is_unacknowledged(
        &self,
        record: &CaseRecord,
        file: &CaseFile,
    ) -> Result<bool, ServiceError> {
        let Some(notifications) = self.notifications(record, file).await? else { return Ok(false) };
        let history = self.kernel.ledger.legal().case_history(record.id).await?;
        let step = history.iter().position(|(state, _)| *state == CaseState::Acknowledged);
        Ok(step.is_some_and(|position| notifications.told_of(&history, position).is_none()))
    }

    /// A case's state and history as its parties and the public are told them: without an acknowledgment that was never
    /// sent, and with the start of the day for a receipt of which only the day is known.
    pub(super) async fn told_history(
        &self,
        record: &CaseRecord,
    ) -> Result<(CaseState, Vec<(CaseState, i64)>), ServiceError> {
        let mut history = self.kernel.ledger.legal().case_history(record.id).await?;
        let is_unacknowledged =
            self.is_unacknowledged(record, &self.readable_file(record).await?).await?;
        history.retain(|(state, _)| !is_unacknowledged || *state != CaseState::Acknowledged);
        if let Some((_, received)) =
            history.first_mut().filter(|_| record.channel == CaseChannel::Officer)
        {
            *received -= received.rem_euclid(24 * 3600);
        }
        Ok((shown_state(record.state, is_unacknowledged), history))
    }

    /// Whether an officer entered a case, so that only the day of its receipt is known.
    #[boxed]
    pub async fn is_entered(&self, case: Uuid) -> Result<bool, ServiceError> {
        Ok(self.kernel.case_record(case).await?.channel == CaseChannel::Officer)
    }

    /// Whether a case is about content that can be removed. A request for access is not, and never lists any.
    pub fn is_about_content(&self, record: &CaseRecord) -> bool {
        let policies = self.kernel.policies();
        let ground = policies.takedown().and_then(|rules| rules.ground(&record.ground));
        ground.is_none_or(|ground| {
            ground.remedies.iter().any(|it| matches!(it, Remedy::Erase | Remedy::Restrict))
        })
    }
}
