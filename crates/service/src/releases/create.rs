//! Making a release: members are chosen and committed to first, and asked about again in the
//! transaction that gives the statement its place.

use attestry_log::LogError;
use attestry_proof::{
    cose::{ContentType, Subject},
    hash::Hash,
    payload::{
        Announcement, Payload,
        fields::{Digest, SubmissionId},
        release::Release,
        text::{Line, Name},
        withdrawal::Purpose,
    },
    release::{Member, MemberList},
    size::TreeSize,
};
use attestry_store::{
    ledger::{Effect, KeyRecord, Precondition},
    releases::{MemberRecord, ReleaseDraft},
};

use super::{MEMBERS_PER_PAGE, ReleaseTold, ReleasesService, Selection};
use crate::{
    ServiceError, boxed,
    kernel::{
        authorize::{Action, Thing},
        genesis::timestamp,
    },
};

/// Submissions looked at in one question.
const CHOSEN_PER_PAGE: u32 = 4096;
/// How often members are chosen anew because some of them fell away meanwhile.
const ATTEMPTS_MAX: u32 = 10;
/// Age at which a draft that nobody finished is dropped, in seconds.
const DRAFT_SECONDS_MAX: i64 = 24 * 3600;

/// Marks the error for an outdated preview, which never leaves this module.
const PREVIEW: &str = "preview";

/// A release to be made.
#[derive(Clone, Copy, Debug)]
pub struct NewRelease<'a> {
    /// Its version, used once in a program.
    pub version: &'a str,
    /// What members are cleared for.
    pub purpose: Purpose,
    /// What it is called, for everybody who reads the log; the program's name if nobody says.
    pub name: Option<&'a str>,
    /// Which of the cleared submissions; all if nobody says.
    pub selection: Option<&'a Selection>,
}

/// The same, as statements hold it.
pub(super) struct Named {
    program: Name,
    version: Name,
    pub(super) name: Line,
    purpose: Purpose,
    selection: Option<Selection>,
    /// The fingerprint that the members must have.
    previewed: Option<Hash>,
}

/// Identifies a set of members, in whatever order they are added. It detects changes, and proves nothing.
#[derive(Clone, Copy, Debug, Default)]
pub struct Fingerprint([u8; 32]);

impl Fingerprint {
    pub(super) fn add(&mut self, member: &Member) {
        self.0.iter_mut().zip(member.leaf().0).for_each(|(byte, other)| *byte ^= other);
    }

    /// Its value.
    #[must_use]
    pub fn hash(&self) -> Hash {
        Hash::of(&self.0)
    }
}

impl ReleasesService {
    /// Releases what is cleared in a program for a purpose. The same version for the same purpose
    /// and under the same name again is the release that was made; the answer says whether it is a new one.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::VersionTaken`],
    /// [`ServiceError::NothingToRelease`], or a failing store or log.
    #[boxed]
    pub async fn create_release<'a>(
        &'a self,
        caller: &KeyRecord,
        program: &str,
        new: NewRelease<'a>,
    ) -> Result<(ReleaseTold, bool), ServiceError> {
        self.create(caller, program, new, None).await
    }

    /// As [`Self::create_release`], but only with the members of a preview; `None` if they have changed since.
    #[boxed]
    pub async fn create_previewed_release<'a>(
        &'a self,
        caller: &KeyRecord,
        program: &str,
        new: NewRelease<'a>,
        fingerprint: Hash,
    ) -> Result<Option<ReleaseTold>, ServiceError> {
        match self.create(caller, program, new, Some(fingerprint)).await {
            Err(ServiceError::Malformed { what: PREVIEW, .. }) => Ok(None),
            created => Ok(Some(created?.0)),
        }
    }

    async fn create(
        &self,
        caller: &KeyRecord,
        program: &str,
        new: NewRelease<'_>,
        previewed: Option<Hash>,
    ) -> Result<(ReleaseTold, bool), ServiceError> {
        let (mut attempt, mut is_new) = (1, false);
        loop {
            // Before the rules are asked, so that what the decision rests on is never newer.
            let policy = Precondition::Policy { version: self.kernel.policy_version() };
            self.kernel.authorize(Some(caller), Action::CreateRelease, Thing::Program(program))?;
            self.identity.require_program(program).await?;
            let named = Named { previewed, ..Named::of(program, new)? };
            if let Some(record) =
                self.kernel.ledger.releases().release(program, new.version).await?
            {
                let told = self.tell_release(record).await?;
                // The name says which submissions were asked for.
                let is_same = told.said.purpose == new.purpose && told.said.name == named.name;
                if is_same && !self.is_lost(told.record.id).await? {
                    return Ok((told, is_new));
                }
                return Err(ServiceError::VersionTaken { version: new.version.to_owned() });
            }
            Box::pin(self.kernel.require_restore_checked(program, Action::CreateRelease)).await?;
            Box::pin(self.clearance.decide_pending(program)).await?;
            let (thumbprint, version) = (caller.key.thumbprint(), caller.version);
            let allowed = vec![policy, Precondition::Key { thumbprint, version }];
            match self.try_release(&named, allowed).await {
                Err(ServiceError::Log(LogError::Stale(
                    Precondition::Releasable { .. } | Precondition::Policy { .. },
                ))) if attempt < ATTEMPTS_MAX => attempt += 1,
                Err(error) => return Err(error),
                Ok(()) => is_new = true,
            }
        }
    }

    async fn try_release(
        &self,
        named: &Named,
        allowed: Vec<Precondition>,
    ) -> Result<(), ServiceError> {
        let now = self.kernel.now();
        let draft = ReleaseDraft {
            id: self.kernel.new_own_id(),
            program: named.program.to_string(),
            version: named.version.to_string(),
            purpose: named.purpose,
            prepared_at: now,
        };
        // Whatever is said from here on is looked at again.
        let judged_at = self.kernel.log.head().size;
        self.kernel.ledger.releases().begin_release(&draft, now - DRAFT_SECONDS_MAX).await?;
        let stated = self.choose_and_state(&draft, named, judged_at, allowed).await;
        if stated.is_err() {
            self.kernel.ledger.releases().drop_release_draft(draft.id).await?;
        }
        stated
    }

    async fn choose_and_state(
        &self,
        draft: &ReleaseDraft,
        named: &Named,
        judged_at: TreeSize,
        mut preconditions: Vec<Precondition>,
    ) -> Result<(), ServiceError> {
        let releases = self.kernel.ledger.releases();
        let mut after = None;
        loop {
            after = releases.choose_members(draft, after, CHOSEN_PER_PAGE).await?;
            if after.is_none() {
                break;
            }
        }
        let members = self.commit_to_members(draft, named).await?;
        let previous = releases.last_release(&draft.program, draft.purpose).await?;
        let now = self.kernel.clock.now();
        let body = Release {
            release: SubmissionId(draft.id),
            program: named.program.clone(),
            name: named.name.clone(),
            version: named.version.clone(),
            purpose: named.purpose,
            previous: previous.map(|record| Digest(record.leaf)),
            count: members.count(),
            commitment: Digest(members.commitment()?),
            judged_at: judged_at.0,
            created_at: timestamp(now)?,
        };
        let mut effects = vec![Effect::Release { release: draft.id }];
        effects.extend(self.announcements(&body).await?);
        let payload = Payload::from(Announcement::new(body)?);
        preconditions.push(Precondition::Releasable { release: draft.id, judged_at });
        let candidate = self
            .kernel
            .own_entry(
                now.timestamp(),
                (ContentType::Release, Subject::Submission(draft.id)),
                &payload,
                (preconditions, effects),
            )
            .await?;
        self.kernel.log.append(candidate).await?;
        Ok(())
    }

    async fn commit_to_members(
        &self,
        draft: &ReleaseDraft,
        named: &Named,
    ) -> Result<MemberList, ServiceError> {
        let (mut members, mut fingerprint) = (MemberList::default(), Fingerprint::default());
        let excluded = self.clearance.excluded_work(&draft.program).await?;
        let mut after = None;
        loop {
            let releases = self.kernel.ledger.releases();
            let page = releases.release_members(draft.id, after, MEMBERS_PER_PAGE).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.member.submission);
            let mut others = Vec::new();
            for MemberRecord { member, .. } in &page {
                match &named.selection {
                    _ if excluded.contains(&member.submission) => others.push(member.submission),
                    Some(selection) if !self.is_selected(selection, member).await? => {
                        others.push(member.submission);
                    }
                    _ => {
                        members.push(member)?;
                        fingerprint.add(member);
                    }
                }
            }
            releases.leave_out(draft.id, &others).await?;
        }
        if named.previewed.is_some_and(|previewed| previewed != fingerprint.hash()) {
            let reason = "the members have changed".to_owned();
            return Err(ServiceError::Malformed { what: PREVIEW, reason });
        }
        if members.count() == 0 {
            let (program, purpose) = (draft.program.clone(), draft.purpose);
            return Err(ServiceError::NothingToRelease { program, purpose });
        }
        Ok(members)
    }
}

impl Named {
    pub(super) fn of(program: &str, new: NewRelease<'_>) -> Result<Self, ServiceError> {
        let malformed = |what: &'static str| {
            move |error: attestry_proof::payload::text::ValueError| ServiceError::Malformed {
                what,
                reason: error.to_string(),
            }
        };
        let name = new.name.unwrap_or(program);
        let name = match new.selection {
            Some(selection) => format!("{name} ({selection})"),
            None => name.to_owned(),
        };
        Ok(Self {
            program: Name::new(program).map_err(malformed("program"))?,
            version: Name::new(new.version).map_err(malformed("version"))?,
            name: Line::new(&name).map_err(malformed("name"))?,
            purpose: new.purpose,
            selection: new.selection.cloned(),
            previewed: None,
        })
    }
}
