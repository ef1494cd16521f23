//! Counts the submissions that a release is the first to have, and those that were amended since their first count.

use std::collections::{HashMap, HashSet};

use attestry_export::card::kind_of;
use attestry_proof::{
    hash::Hash,
    payload::{
        Payload, StatementKind as Kind,
        effort::OnTheJob,
        own_work::{AiAssistance, Consent},
        redaction_check::{RedactionCategory as Category, RedactionMethod, Scan},
        review::ReviewVerdict,
        shared::Owner,
        task_authority::PersonalData,
    },
    release::Member,
    totals::topic,
};
use attestry_store::{releases::ReleaseRecord, sets::in_sets};

use super::groups::{Answers, Group, decode, encode, groups_of};
use crate::{
    ServiceError, boxed,
    kernel::read::Kinds,
    releases::{MEMBERS_PER_PAGE, ReleasesService},
};

const COUNTED: [Kind; 5] =
    [Kind::OwnWork, Kind::TaskAuthority, Kind::RedactionCheck, Kind::Effort, Kind::Review];

const fn is_personal(category: Category) -> bool {
    matches!(
        category,
        Category::PersonName
            | Category::Contact
            | Category::Identifier
            | Category::SensitivePersonalData
    )
}

/// Each topic of a statement, and whether it applies.
fn topics_of(payload: &Payload) -> Vec<(&'static str, bool)> {
    match payload {
        Payload::OwnWork(said) => vec![
            (topic::THIRD_PARTY_CONTENT, !said.body().third_party_content.is_empty()),
            (topic::AI_ASSISTANCE, said.body().ai_assistance != AiAssistance::None),
            (topic::OWNED_BY_OTHERS, said.body().ownership.owner != Owner::Signer),
        ],
        Payload::TaskAuthority(said) => vec![
            (
                topic::PERSONAL_DATA_KEPT,
                matches!(said.body().personal_data, PersonalData::Present { .. }),
            ),
            (topic::PERSONAL_DATA_REMOVED, said.body().personal_data == PersonalData::Removed),
        ],
        Payload::RedactionCheck(said) => {
            let (check, removed) = (said.body(), &said.body().removed);
            let is_confidential =
                |category| !is_personal(category) && category != Category::Metadata;
            vec![
                (
                    topic::PERSONAL_DATA_KEPT,
                    check.accepted_findings.iter().any(|it| is_personal(it.category)),
                ),
                (topic::PERSONAL_DATA_REMOVED, removed.iter().any(|it| is_personal(it.category))),
                (
                    topic::CONFIDENTIAL_REMOVED,
                    removed.iter().any(|it| is_confidential(it.category)),
                ),
                (
                    topic::INVENTED_VALUES,
                    removed.iter().any(|it| it.method == RedactionMethod::Synthetic),
                ),
                (topic::SCANNED, matches!(check.scan, Scan::Tool { .. })),
            ]
        }
        Payload::Effort(said) => vec![(topic::ON_THE_JOB, said.body().on_the_job == OnTheJob::Yes)],
        Payload::Review(said) => {
            vec![(topic::REVIEWED, said.body().verdict == ReviewVerdict::Accepted)]
        }
        _ => Vec::new(),
    }
}

impl ReleasesService {
    /// Counts the oldest release that has not been counted, of one program or of any. Returns false if there is none.
    #[boxed]
    pub(crate) async fn count_next_release(
        &self,
        program: Option<&str>,
    ) -> Result<bool, ServiceError> {
        let store = self.kernel.ledger.answer_counts();
        if store.uncounted_release(program).await?.is_none() {
            return Ok(false);
        }
        let _alone = self.counting.lock().await;
        let Some(release) = store.uncounted_release(program).await? else { return Ok(false) };
        let mut counted = HashMap::new();
        for group in self.groups(&release.program).await?.into_iter().filter(|it| !it.is_amended) {
            counted.extend(group.members.into_iter().map(|id| (id, group.release)));
        }
        let (mut answers, mut after) = (Vec::new(), None);
        loop {
            let page = self.members_after(release.id, after, MEMBERS_PER_PAGE).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.member.submission);
            let mut reading = Vec::new();
            for record in &page {
                let counted_at = counted.get(&record.member.submission).copied();
                reading.push(self.answers_about(&record.member, &release, counted_at));
            }
            for read in in_sets(reading).await {
                match read {
                    Ok(found) => answers.extend(found),
                    Err(error) if error.is_transient() || matches!(error, ServiceError::Busy) => {
                        return Err(error);
                    }
                    Err(error) => {
                        tracing::warn!(%error, "a released submission could not be read, and is not counted")
                    }
                }
            }
        }
        // If another node was quicker, its counts stay, and only those are ever shown.
        store.keep_counts(release.id, &encode(&groups_of(answers, release.index.0))?).await?;
        Ok(true)
    }

    pub(super) async fn groups(&self, program: &str) -> Result<Vec<Group>, ServiceError> {
        let mut groups = Vec::new();
        for stored in self.kernel.ledger.answer_counts().counts(program).await? {
            groups.extend(decode(&stored)?);
        }
        Ok(groups)
    }

    /// What was signed about a member before the release; `None` if that is erased, or unchanged since the position `counted_at`.
    async fn answers_about(
        &self,
        member: &Member,
        release: &ReleaseRecord,
        counted_at: Option<u64>,
    ) -> Result<Option<Answers>, ServiceError> {
        let submission = member.submission;
        let Some(record) = self.kernel.ledger.submission(submission).await? else {
            return Ok(None);
        };
        let (mut newest, mut is_new) = (Vec::<Payload>::new(), false);
        self.kernel
            .visit_payloads_among(submission, Kinds::Only(&COUNTED), |entry, payload, _| {
                if entry.index < release.index && payload.waiver().is_none() {
                    newest.retain(|it| it.kind() != payload.kind());
                    newest.push(payload);
                    is_new |= Some(entry.index.0) > counted_at;
                }
            })
            .await?;
        let own_work = newest
            .iter()
            .find_map(|it| if let Payload::OwnWork(said) = it { Some(said) } else { None });
        let Some(own_work) = own_work.filter(|_| is_new) else { return Ok(None) };
        let person = self.kernel.key(record.owner).await?.person;
        let (lists, _turn) = self.openings_of(member, false).await?;
        let files = || lists.request.files().iter().chain(lists.deliverable.files());
        let kinds: HashSet<_> = files().map(|it| kind_of(&it.media_type).0).collect();
        Ok(Some(Answers {
            submission,
            contractor: person.map_or(record.owner.0, |it| Hash::of(it.as_bytes())),
            is_amended: counted_at.is_some(),
            allows_training: own_work.body().consent.training == Consent::Granted,
            signed_at: own_work.envelope().stated_at,
            topics: newest
                .iter()
                .flat_map(topics_of)
                .filter_map(|(topic, applies)| applies.then_some(topic))
                .collect(),
            kinds: kinds.into_iter().collect(),
            files: files().count() as u64,
            bytes: files().map(|it| it.size).sum(),
        }))
    }
}
