//! Keeps track of what left the service in the lost part of the log: releases, and the submissions in them.

use std::collections::{BTreeMap, BTreeSet};

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{
        Announcement, Payload,
        fields::SubmissionId,
        key_event::MemberRole,
        status::{Status, SubmissionStatus},
    },
    size::LeafIndex,
};
use attestry_store::{
    ledger::{Effect, Precondition, PublicWord, PurposeSet},
    releases::ReleaseDraft,
};
use uuid::Uuid;

use crate::{
    Service, ServiceError,
    kernel::{
        genesis::timestamp,
        safeguards::record::{Released, Withdrawn, decode},
    },
    notifications::outbox::Recipient,
};

const UNKNOWN_DOWNLOADS: [&str; 2] = [
    "Check your downloaded releases: the service was restored from a backup",
    "The service was restored from a backup, and has lost its record of recent releases and downloads. It cannot\n\
     notify you of recalls from those.\n\n\
     Legal holds may be lost too. If you were told to preserve anything, keep it, and ask the program's legal officer\n\
     to place the hold again before you go on.\n\n\
     Run `attestry purge DIR` on each release that you downloaded. It tells you which releases are lost, and deletes\n\
     them. Then download the other releases again, so that the service knows that you have them.\n\n\
     This e-mail was sent automatically to every dataset consumer.\n",
];

/// A downloaded release, as the journal has it.
pub(super) struct Journaled<'a> {
    leaf: Hash,
    payload: &'a str,
    /// Its members and their owners.
    pub members: BTreeMap<Uuid, Thumbprint>,
}

/// The downloaded releases in these records, by ID.
pub(super) fn journaled<'a>(records: &[&'a Released]) -> BTreeMap<Uuid, Journaled<'a>> {
    let mut releases = BTreeMap::new();
    for Released { release, stated, payload, members } in records.iter().copied() {
        let new = || Journaled { leaf: stated.0, payload, members: BTreeMap::new() };
        let known = &mut releases.entry(release.0).or_insert_with(new).members;
        known.extend(members.iter().flat_map(|(owner, ids)| ids.iter().map(|id| (id.0, owner.0))));
    }
    releases
}

impl Service {
    /// Stores a lost release as a draft, which its first download completes. Returns whether that was possible.
    pub(super) async fn prepare_lost_release(
        &self,
        id: Uuid,
        release: &Journaled<'_>,
    ) -> Result<bool, ServiceError> {
        let (ledger, payload) = (&self.kernel.ledger, decode(release.payload)?);
        let Payload::Release(stated) = Payload::parse(&payload, false)? else {
            return Ok(false);
        };
        let stated = stated.body();
        let (program, version) = (stated.program.to_string(), stated.version.to_string());
        if ledger.people().program(&program).await?.is_none()
            || ledger.releases().release(&program, &version).await?.is_some()
        {
            return Ok(false);
        }
        let draft = ReleaseDraft {
            id,
            program,
            version,
            purpose: stated.purpose,
            prepared_at: self.kernel.now(),
        };
        ledger
            .lost_releases()
            .prepare(
                &draft,
                (release.leaf, &payload),
                &Vec::from_iter(release.members.keys().copied()),
            )
            .await?;
        Ok(true)
    }

    /// Gives each lost member a record without content, so that it is recalled, and holds and withdrawals reach it.
    /// Returns how many releases and submissions are lost.
    pub(super) async fn record_lost_work(
        &self,
        withdrawals: &[&Withdrawn],
        releases: &BTreeMap<Uuid, Journaled<'_>>,
        restored: LeafIndex,
    ) -> Result<(u64, u64), ServiceError> {
        let withdrawn = BTreeSet::from_iter(withdrawals.iter().map(|it| it.submission.0));
        let (mut lost_releases, mut lost_work) = (0, BTreeSet::new());
        for (id, release) in releases {
            if !self.releases.is_lost(*id).await? {
                continue;
            }
            lost_releases += 1;
            for (submission, owner) in &release.members {
                match self.kernel.ledger.submission(*submission).await? {
                    Some(record) if record.opened < restored => continue,
                    Some(_) => {}
                    None => {
                        self.record_lost_submission(
                            *submission,
                            *owner,
                            withdrawn.contains(submission),
                        )
                        .await?
                    }
                }
                self.clearance.publish_status(*submission).await?;
                lost_work.insert(*submission);
            }
        }
        self.notify_contractors(&lost_work).await?;
        Ok((lost_releases, lost_work.len() as u64))
    }

    async fn record_lost_submission(
        &self,
        submission: Uuid,
        owner: Thumbprint,
        is_withdrawn: bool,
    ) -> Result<(), ServiceError> {
        // Without an owner there can be no record. The release's recall still covers the work.
        if self.kernel.ledger.key(owner).await?.is_none() {
            return Ok(());
        }
        let key = self.identity.latest_key(owner).await?;
        let (owner, program) = (key.key.thumbprint(), key.program.clone());
        // A later backup must have the key under which a withdrawal would be journaled.
        self.kernel.vault.submission_key(submission).await?;
        let (now, status) = (self.kernel.clock.now(), SubmissionStatus::Uncleared);
        let body = Status {
            subject: SubmissionId(submission),
            status,
            purposes: Vec::new(),
            effective_at: timestamp(now)?,
        };
        let opens =
            Precondition::SubmissionOf { submission, owner, program, may_be_withdrawn: true };
        let published = Effect::Published {
            submission,
            word: PublicWord { status, purposes: PurposeSet::default() },
        };
        let withdrawal = is_withdrawn.then_some(Effect::Withdraw { submission, purposes: None });
        let changes = (vec![opens], std::iter::once(published).chain(withdrawal).collect());
        self.kernel.log_status(now.timestamp(), Announcement::new(body)?, changes).await.map(drop)
    }

    /// Tells contractors which of their released submissions are lost.
    async fn notify_contractors(&self, submissions: &BTreeSet<Uuid>) -> Result<(), ServiceError> {
        let mut lists = BTreeMap::<Uuid, Vec<String>>::new();
        for id in submissions {
            if let Some(record) = self
                .kernel
                .ledger
                .submission(*id)
                .await?
                .filter(|it| !it.lifecycle().is_withdrawn())
                && let Some(person) = self.kernel.key(record.owner).await?.person
            {
                lists.entry(person).or_default().push(format!("  {id}"));
            }
        }
        for (person, list) in lists {
            let body = format!(
                "The service was restored from a backup that does not have these submissions of yours:\n\n{}\n\n\
                 They are recalled from the releases that had them. To take part with this work, submit it again, unless it\n\
                 was taken down.\n",
                list.join("\n")
            );
            self.queue_mail(
                person,
                "submissions-lost",
                ("Some of your submissions were lost".to_owned(), body),
            )
            .await?;
        }
        Ok(())
    }

    /// A restore has no mail server, so the service sends this when it starts.
    pub(super) async fn queue_mail(
        &self,
        person: Uuid,
        occasion: &str,
        text: (String, String),
    ) -> Result<(), ServiceError> {
        let Some(profile) = self.identity.profile(person).await? else { return Ok(()) };
        let message = self
            .notifications
            .message_of(person, occasion, Recipient::person(person, profile), text)
            .await?;
        Ok(self.kernel.ledger.outbox().queue(&[message]).await?)
    }

    /// Tells the recipients of lost releases. Without a complete journal, any consumer may be one.
    pub(super) async fn notify_of_lost_releases(
        &self,
        releases: &BTreeMap<Uuid, Journaled<'_>>,
        is_journal_complete: bool,
    ) -> Result<(), ServiceError> {
        for (id, Journaled { members, .. }) in releases {
            if self.releases.is_lost(*id).await?
                && let Some(release) = self.kernel.ledger.uses().release_with(*id).await?
            {
                // A member that this restore suspends must not be announced as recalled first.
                for member in members.keys() {
                    self.clearance.publish_status(*member).await?;
                }
                self.releases
                    .notify_of_loss(&release, &Vec::from_iter(members.keys().copied()))
                    .await?;
            }
        }
        if is_journal_complete {
            return Ok(());
        }
        for person in self.holders_of(|key| key.roles.contains(MemberRole::Consumer)).await? {
            self.queue_mail(person, "downloads-lost", UNKNOWN_DOWNLOADS.map(str::to_owned).into())
                .await?;
        }
        Ok(())
    }
}
