//! More time for a case, where the law lets officers take it: for a reason that whoever sent the notice is
//! told while the first time runs.

use attestry_platform::cause::Cause;
use attestry_policy::{
    letters::Occasion,
    takedown::{Ground, Refusal, Rules},
};
use attestry_proof::payload::{Payload, case::CaseExtension};
use attestry_store::{
    ledger::{Effect, KeyRecord, Precondition},
    legal::{CaseRecord, parties::PartyChange},
};

use super::letters::Told;
use crate::{Rejection, ServiceError, kernel::judgement::Judgement, legal::LegalService};

/// A time of a case that was made longer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExtensionTold {
    /// When it was, in Unix seconds.
    pub at: i64,
    /// What has to happen.
    pub title: String,
    /// Before which, in Unix seconds.
    pub due: i64,
    /// Why, in the officer's words.
    pub reason: String,
}

impl LegalService {
    pub(crate) async fn judge_case_extension(
        &self,
        key: &KeyRecord,
        said: &CaseExtension,
    ) -> Result<Judgement, Rejection> {
        let case = said.case.0;
        let record = self.case_for(key, case).await?;
        if said.after.0 != record.step_leaf {
            return Err(ServiceError::CaseMovedOn { case, state: record.state }.into());
        }
        let refused = |reason: String| ServiceError::CaseStep { case, state: record.state, reason };
        if self.is_party(key, &self.concerned_by(case).await?).await?
            || self.is_accused(key, &record).await?
        {
            return Err(refused(Refusal::Party.to_string()).because(Cause::OfficerIsParty));
        }
        let (deadline, clocks) = (said.deadline.as_str(), self.clocks_of(&record).await?);
        let mut named = clocks.iter().filter(|clock| clock.name == deadline);
        let due = named.find_map(|clock| clock.due_if_extended).ok_or_else(|| {
            refused(format!(
                "the deadline {deadline:?} cannot be extended, or can no longer be extended"
            ))
        })?;
        if due.timestamp() != said.due.unix_seconds() {
            return Err(
                refused(format!("the extended deadline {deadline:?} falls on {due}")).into()
            );
        }
        let known = self.kernel.ledger.parties().extensions(case).await?.len();
        let unchanged = vec![
            Precondition::Case { case, at: record.step },
            Precondition::Extensions { case, found: u32::try_from(known).unwrap_or(u32::MAX) },
        ];
        let (deadline, at) = (deadline.to_owned(), self.kernel.now());
        let mut effects = vec![Effect::Party(PartyChange::Extension { case, deadline, at })];
        let due = due.format("%Y-%m-%d %H:%M UTC").to_string();
        let told = Told { statement: said.reason.as_str(), due: &due };
        effects.extend(self.letter_to_claimant(&record, Occasion::Extended, told).await?);
        Ok((unchanged, effects))
    }

    /// Times of a case that were made longer, in order, with the reasons.
    pub(super) async fn extensions_told(
        &self,
        record: &CaseRecord,
        rules: &Rules,
    ) -> Result<Vec<ExtensionTold>, ServiceError> {
        let ground = rules.ground(&record.ground);
        let mut told = Vec::new();
        for extension in self.kernel.ledger.parties().extensions(record.id).await? {
            let payload = self.kernel.payload_of(record.id, extension.index).await?;
            let Some((bytes, sealed)) = payload else { continue };
            let Payload::CaseExtension(said) = Payload::parse(&bytes, sealed)? else { continue };
            let said = said.body();
            let mut deadlines = ground.into_iter().flat_map(Ground::deadlines);
            let deadline = deadlines.find(|deadline| *deadline.name == *extension.deadline);
            told.push(ExtensionTold {
                at: extension.at,
                title: deadline.map_or(extension.deadline, |deadline| deadline.title.to_string()),
                due: said.due.unix_seconds(),
                reason: said.reason.to_string(),
            });
        }
        Ok(told)
    }
}
