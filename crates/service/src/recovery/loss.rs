//! Tells legal officers and contractors what a restore may have lost.

use std::collections::BTreeSet;

use attestry_proof::{
    payload::{fields::Timestamp, key_event::MemberRole, succession::Succession},
    size::LeafIndex,
};
use attestry_store::ledger::KeyRecord;
use uuid::Uuid;

use super::{
    PAGE,
    inventory::{Fate, may_be_lost},
    outcome::Recovered,
};
use crate::{Service, ServiceError};

const SUBJECT: &str = "Check your submissions: recent work may be lost";

impl Service {
    /// Closes each program's releases and downloads by a case, and e-mails the contractors. The log does not say whose
    /// entries it lost, so that is everyone who could still submit.
    pub(super) async fn announce_loss(
        &self,
        succession: &Succession,
        recovered: &mut Recovered,
    ) -> Result<(), ServiceError> {
        let restored = LeafIndex(succession.size);
        let last = self.kernel.ledger.batch_of(LeafIndex(restored.0.saturating_sub(1))).await?;
        let time = last.and_then(|it| Timestamp::from_unix_seconds(it.committed_at_ms / 1_000));
        let since = time.map_or_else(|| "the backup".to_owned(), |time| time.to_string());

        let mut restrictions = may_be_lost(Some(succession));
        restrictions.retain(|kind| kind.fate == Fate::Check);
        let list = Vec::from_iter(restrictions.iter().map(|kind| kind.name)).join("\n- ");
        let notice = format!(
            "Opened by `attestry restore`: {succession}. Until this case is closed, the program cannot create releases, \
             and its consumers cannot download any. Check with your administrators and your own records whether any \
             of these changed after {since}, and repeat each change:\n\n- {list}\n\nThen reject this case and close it."
        );
        recovered.checks = self.legal.open_checks(succession, &notice).await?;

        let body = format!(
            "The service has recovered from a failure, and may have lost what you did after {since}: new submissions, \
             amendments, drafts, counter-notices, and changes to your passkey or passphrase.\n\n\
             Check your submissions, and repeat what is missing, unless that work was taken down. If you withdrew any \
             work after that time, check that it is still shown as withdrawn. If you did nothing after that time, you \
             have lost nothing.\n\nThis e-mail was sent automatically to every contractor.\n"
        );
        let could_submit = move |key: &KeyRecord| {
            key.roles.contains(MemberRole::Contractor)
                && key.revoked.is_none_or(|at| at >= restored)
        };
        for person in self.holders_of(could_submit).await? {
            self.queue_mail(person, "work-may-be-lost", (SUBJECT.to_owned(), body.clone())).await?;
            recovered.notified_contractors += 1;
        }
        Ok(())
    }

    /// The known holders of the keys that match.
    pub(super) async fn holders_of(
        &self,
        matches: impl Fn(&KeyRecord) -> bool,
    ) -> Result<BTreeSet<Uuid>, ServiceError> {
        let (mut from, mut people) = (LeafIndex(0), BTreeSet::new());
        loop {
            let keys = self.kernel.ledger.keys(from, PAGE).await?;
            let Some(last) = keys.last() else { return Ok(people) };
            from = LeafIndex(last.enrolled.0 + 1);
            people.extend(keys.iter().filter(|key| matches(key)).filter_map(|key| key.person));
        }
    }
}
