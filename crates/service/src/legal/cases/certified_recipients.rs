//! The recipients that a certificate lists: those who were sent the content, each with their answer.

use attestry_api::legal::matters::Basis;
use attestry_export::erasure::{Answer, Findings, Recipient};
use attestry_store::legal::recipients::RecipientState;
use uuid::Uuid;

use super::{certificate::time, exposure::Exposure};
use crate::{
    ServiceError,
    legal::{LegalService, recipients::RECIPIENTS_MAX},
};

impl LegalService {
    /// The recipients in a certificate's exposure, and whether there are more than it lists. `has_asked` is whether the case
    /// itself sends the deletion requests.
    pub(super) async fn recipients_certified(
        &self,
        case: Uuid,
        exposure: &Exposure,
        has_asked: bool,
        findings: &mut Findings,
    ) -> Result<(Vec<Recipient>, bool), ServiceError> {
        let mut requests = std::collections::BTreeMap::new();
        for request in self.kernel.ledger.recipients().of_case(case, u32::MAX).await? {
            let release = format!("{} {}", request.release.program, request.release.version);
            requests.insert((self.newest_key(request.recipient).await?, release), request);
        }
        let (received, mut recipients) = (exposure.recipients(), Vec::new());
        let has_more = received.len() > RECIPIENTS_MAX as usize;
        for (receipt, (basis, has_deleted)) in received.into_iter().take(RECIPIENTS_MAX as usize) {
            let request = requests.get(&receipt);
            let (answer, index) = match request {
                Some(it) if it.state == RecipientState::PurgeConfirmed => {
                    (Answer::Confirmed, it.confirmed)
                }
                Some(it) if it.remains.is_some() => (Answer::Remains, it.remains),
                None if has_deleted => (Answer::Confirmed, None),
                _ => (Answer::Outstanding, None),
            };
            let is_asked = match request {
                Some(request) => !self.is_deletion_paused(request).await?,
                None => !has_asked,
            };
            if answer == Answer::Outstanding && !is_asked {
                findings.not_asked.insert(recipients.len());
            }
            if basis == Basis::Possible {
                findings.possible_recipients.insert(recipients.len());
            }
            let (key, release) = receipt;
            let is_named = !findings.withheld_names.contains(&key);
            recipients.push(Recipient {
                name: self.recipient_name(key).await?.filter(|_| is_named),
                key,
                release,
                answer,
                since: time(request.map_or(self.kernel.now(), |it| it.changed_at))?,
                // The entry would show the recipient's key.
                index: index.filter(|_| is_named).map(|index| index.0),
            });
        }
        Ok((recipients, has_more))
    }
}
