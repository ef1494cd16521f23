//! How far a case reaches beyond its list: which copies it blocks, which releases it spares, and which downloads had
//! its content.

use std::collections::BTreeMap;

use attestry_proof::{hash::Hash, payload::case::CaseChannel, size::LeafIndex};
use uuid::Uuid;

use super::CaseRecord;
use crate::confidential::Answer;

/// The service suspends work on these grounds by itself, and they say nothing about anyone else's copy.
pub(crate) const OWN_GROUNDS: [&str; 4] = ["withdrawal", "retention", "misuse", "restore"];

impl CaseRecord {
    /// Whether a third party objects to the content.
    #[must_use]
    pub fn is_claim(&self) -> bool {
        !matches!(self.channel, CaseChannel::Withdrawal | CaseChannel::Retention)
            && !OWN_GROUNDS.contains(&self.ground.as_str())
    }
}

/// A submission that is quarantined, in whole or in part, because a third party objects to its content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Claim {
    /// The case.
    pub case: Uuid,
    /// SHA-256 of the case's list.
    pub list: Hash,
    /// The submission.
    pub submission: Uuid,
    /// The entry that began the quarantine.
    pub since: LeafIndex,
}

/// The members of a release from one ID to another, both included.
pub type MemberRange = (Uuid, Uuid);

/// What a download was sent.
#[derive(Clone, Debug, Default)]
pub struct Delivery {
    /// Whether the service sent all of it.
    pub is_complete: bool,
    /// When it had, in Unix seconds.
    pub ended_at: Option<i64>,
    /// In ascending order.
    pub ranges: Vec<MemberRange>,
}

impl Delivery {
    /// Whether it had this member of the release.
    #[must_use]
    pub fn contains(&self, member: Uuid) -> bool {
        let position = self.ranges.partition_point(|(_, last)| *last < member);
        self.ranges.get(position).is_some_and(|(first, _)| *first <= member)
    }
}

/// A change to the record of a download.
#[derive(Clone, Debug)]
pub struct DeliveryPage {
    /// The release.
    pub release: Uuid,
    /// The position of the download's access record.
    pub download: LeafIndex,
    /// Recorded ranges that were not sent whole. `added` has what was sent of them.
    pub withdrawn: Vec<MemberRange>,
    /// Ranges that are about to be sent.
    pub added: Vec<MemberRange>,
    /// Whether the download is complete.
    pub is_last: bool,
    /// The time of the change, in Unix seconds.
    pub at: i64,
}

/// A submission with a copy of content that a third party claims in another program.
#[derive(Clone, Debug)]
pub struct Referral {
    /// The submission.
    pub copy: Uuid,
    /// Its program.
    pub program: String,
    /// Whether that program's officers have been e-mailed.
    pub is_announced: bool,
}

/// What the database must do so that a case reaches as far as it should.
pub trait Scope: Send + Sync {
    /// The claims on submissions that are not erased.
    fn claims(&self) -> Answer<'_, Vec<Claim>>;

    /// The claims on these submissions.
    fn claims_on<'a>(&'a self, submissions: &'a [Uuid]) -> Answer<'a, Vec<Claim>> {
        Box::pin(async move {
            Ok(self
                .claims()
                .await?
                .into_iter()
                .filter(|it| submissions.contains(&it.submission))
                .collect())
        })
    }

    /// Whether there is any claim.
    fn has_claims(&self) -> Answer<'_, bool> {
        Box::pin(async move { Ok(!self.claims().await?.is_empty()) })
    }

    /// The newest entry that opened or moved any case.
    fn last_case_step(&self) -> Answer<'_, Option<LeafIndex>>;

    /// How many submissions a case lists; and of those, how many are ordered, searched for copies, erased, and kept by a hold.
    fn erasure_stages(&self, case: Uuid) -> Answer<'_, [u64; 5]>;

    /// The submissions that are flagged for having a copy of claimed content.
    fn disputed(&self) -> Answer<'_, Vec<Uuid>>;

    /// Those of these submissions that are flagged for having a copy of claimed or erased content.
    fn blocked_among<'a>(&'a self, submissions: &'a [Uuid]) -> Answer<'a, Vec<Uuid>>;

    /// The releases that have a submission, each with the commitments of its two file lists there.
    fn released_lists(&self, submission: Uuid) -> Answer<'_, Vec<(Uuid, [Hash; 2])>>;

    /// Notes that these releases have none of the files that the case with this list names in a submission.
    fn spare<'a>(
        &'a self,
        of: (Uuid, Hash),
        submission: Uuid,
        releases: &'a [Uuid],
    ) -> Answer<'a, ()>;

    /// Changes the record of a download, and the deletion requests that were made while it ran.
    fn record_delivery<'a>(&'a self, page: &'a DeliveryPage) -> Answer<'a, ()>;

    /// Deletes the records of incomplete downloads, after a restore that may have lost part of them. Those downloads then count
    /// for every member.
    fn forget_incomplete_deliveries(&self, at: i64) -> Answer<'_, ()>;

    /// The recorded downloads of a release, by the positions of their access records.
    fn deliveries(&self, release: Uuid) -> Answer<'_, BTreeMap<LeafIndex, Delivery>>;

    /// The referrals that no third party's case lists.
    fn referrals(&self) -> Answer<'_, Vec<Referral>>;

    /// Notes whether a case may owe its claimant a message.
    fn set_unanswered(&self, case: Uuid, is_unanswered: bool) -> Answer<'_, ()>;

    /// The closed cases that may owe their claimant a message.
    fn closed_unanswered(&self) -> Answer<'_, Vec<Uuid>>;

    /// A few submissions whose IDs begin or end like this one.
    fn ids_like(&self, id: Uuid) -> Answer<'_, Vec<Uuid>>;
}
