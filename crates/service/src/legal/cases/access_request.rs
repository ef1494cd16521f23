//! The requests for access that an export of a person's data answers.

use std::collections::BTreeSet;

use attestry_proof::payload::case::CaseState;
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::response::mentions;
use crate::{ServiceError, kernel::person::mailbox, legal::LegalService};

/// Cases that are read at once.
const PAGE: u32 = 100;

fn is_same_name(one: &str, other: &str) -> bool {
    mentions(one, other) && mentions(other, one)
}

impl LegalService {
    /// An officer's upheld requests for access that can only be this person's, each with the number of its steps.
    pub(crate) async fn access_requests_of(
        &self,
        officer: &KeyRecord,
        person: Uuid,
    ) -> Result<Vec<(Uuid, usize)>, ServiceError> {
        let Some(profile) = self.identity.profile(person).await? else { return Ok(Vec::new()) };
        let (store, mut after, mut found) = (self.kernel.ledger.legal(), None, Vec::new());
        loop {
            let page = store.cases_at(CaseState::Upheld, after, PAGE).await?;
            let Some(last) = page.last() else { return Ok(found) };
            after = Some(last.opened);
            for record in page.iter().filter(|it| !self.is_about_content(it)) {
                match self.case_for_outsider(officer, record.id).await {
                    Err(error) if error.is_transient() => return Err(error),
                    Err(_) => continue,
                    Ok(_) => {}
                }
                let claimant = self.notice_line(record, "claimant").await?.unwrap_or_default();
                let address = self.notice_line(record, "contact-email").await?.unwrap_or_default();
                let (address, own) = (mailbox(&address), mailbox(&profile.email));
                if address == own
                    || (is_same_name(&claimant, &profile.name)
                        && !self.fits_another(officer, (person, &own), &claimant, &address).await?)
                {
                    found.push((record.id, store.case_history(record.id).await?.len()));
                }
            }
        }
    }

    /// Whether someone else, in the officer's program or one of this person's, has the claimant's name or mailbox.
    async fn fits_another(
        &self,
        officer: &KeyRecord,
        (person, own_mailbox): (Uuid, &str),
        name: &str,
        claimed_mailbox: &str,
    ) -> Result<bool, ServiceError> {
        let keys = self.kernel.ledger.people().keys_of(person).await?;
        let programs = BTreeSet::from_iter(keys.iter().chain([officer]).map(|key| &key.program));
        for program in programs {
            let found = self
                .identity
                .people_where(program, &|other| {
                    let theirs = mailbox(&other.email);
                    theirs != own_mailbox
                        && (theirs == claimed_mailbox || is_same_name(name, &other.name))
                })
                .await?;
            if !found.is_empty() {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

#[cfg(test)]
mod tests {
    use super::is_same_name;

    #[test]
    fn part_of_a_name_is_another_person() {
        assert!(is_same_name("ANN  LEE", "Ann Lee"));
        for other in ["Ann", "Ann Lee-Smith", "Mary Ann Lee", ""] {
            assert!(!is_same_name("Ann Lee", other) && !is_same_name(other, "Ann Lee"), "{other}");
        }
    }
}
