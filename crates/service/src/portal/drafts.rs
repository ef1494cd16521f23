//! Drafts that a service account prepares. They wait until the contractor signs or they are erased.

use attestry_proof::{
    hash::Hash,
    payload::{
        access::{AccessAct, AccessObject},
        fields::Digest,
    },
};
use attestry_store::{
    ledger::KeyRecord,
    legal::ConcernedSubmission,
    portal::{AccountRecord, DraftStatus, Drafts, PortalDraft},
};
use attestry_vault::{FileStream, SubmissionKey};
use uuid::{Builder, Uuid};

use super::{Actor, Content, DraftFile, PortalService, Scope};
use crate::{
    ServiceError, boxed,
    identity::quotas::holder_of_account,
    intake::common::is_common,
    kernel::{
        access::Stated,
        authorize::{Action, Thing},
        own_ids::{is_own_id, own_id},
        refusal::RATE_RULE,
    },
    notifications::outbox::open_beside,
};

const EXTERNAL_ID_BYTES_MAX: usize = 254;

/// A draft to create or change.
#[derive(Clone, Debug)]
pub struct NewDraft {
    /// Its ID in the portal.
    pub external_id: String,
    /// The contractor's e-mail address.
    pub contractor: String,
    /// What it holds.
    pub content: Content,
}

/// What became of a [`NewDraft`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Put {
    /// It is new.
    Created,
    /// It replaced a waiting draft with its external ID.
    Updated,
    /// The draft with its external ID is the same, or no longer waits.
    Unchanged,
}

/// A draft as its reader may see it.
#[derive(Clone, Debug)]
pub struct Draft {
    /// Its ID, and that of its submission.
    pub id: Uuid,
    /// Its ID in the portal.
    pub external_id: String,
    /// The contractor's e-mail address; `None` once they are erased.
    pub contractor: Option<String>,
    /// Its status.
    pub status: DraftStatus,
    /// Unix seconds.
    pub created_at: i64,
    /// Whether a legal hold covers it; for legal officers only.
    pub is_held: Option<bool>,
    /// `None` once destroyed, and in lists other than the contractor's own.
    pub content: Option<Content>,
    /// Files of `content` that are not uploaded.
    pub missing: Vec<Hash>,
}

/// How a reader is related to a draft.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reader {
    Account,
    Contractor,
    Officer,
}

fn no_draft(id: Uuid) -> ServiceError {
    ServiceError::NotFound { what: "draft", id: id.to_string() }
}

fn external_id_bound(draft: Uuid) -> Hash {
    Hash::of_parts(&[b"attestry/draft-external-id/v1", draft.as_bytes()])
}

/// A draft's ID and its vault ID. Concurrent requests for one external ID derive the same, so they leave no unused key.
fn ids_of(account_key: &SubmissionKey, external_id: &str) -> (Uuid, Uuid) {
    let fingerprint = account_key.fingerprint("attestry/external-id/v1", external_id);
    let half = |label: &[u8]| {
        let mut id = [0; 16];
        id.copy_from_slice(&Hash::of_parts(&[label, fingerprint.as_bytes()]).0[..16]);
        id
    };
    let id = Builder::from_random_bytes(half(b"attestry/draft-id/v1")).into_uuid();
    (id, own_id(half(b"attestry/draft-vault-id/v1")))
}

impl PortalService {
    /// Creates the draft with this external ID, or updates it while it waits. One that was signed or erased stays so.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::Malformed`], [`ServiceError::TooLarge`], [`ServiceError::FileErased`],
    /// [`ServiceError::OnHold`], or a failing store or vault.
    #[boxed]
    pub async fn put_draft(
        &self,
        account: &AccountRecord,
        new: NewDraft,
    ) -> Result<(Draft, Put), ServiceError> {
        self.require_scope(account, Scope::Create)?;
        let external_id = new.external_id.trim();
        if !(1..=EXTERNAL_ID_BYTES_MAX).contains(&external_id.len())
            || external_id.contains(char::is_control)
        {
            let reason = format!("use one line of 1 to {EXTERNAL_ID_BYTES_MAX} bytes");
            return Err(ServiceError::Malformed { what: "the external ID", reason });
        }
        let content = new.content.checked()?;
        let (store, key) =
            (self.kernel.ledger.portal(), self.kernel.vault.submission_key(account.id).await?);
        let (id, vault_id) = ids_of(&key, external_id);
        let known = store.portal_draft(id).await?;
        if let Some(known) = &known
            && self.status(known).await? != DraftStatus::Waiting
        {
            return Ok((self.show(known, Reader::Account, false).await?, Put::Unchanged));
        }
        if !content.files.is_empty() {
            self.identity.require_originals_allowed(&account.program).await?;
        }
        let person = self.contractor(&account.program, &new.contractor).await?;
        let files: Vec<(Hash, bool)> =
            content.files.iter().map(|file| (file.sha256.0, is_common(&file.path))).collect();
        if let Some(sha256) = self.intake.banned(&files).await?.pop_first() {
            return Err(ServiceError::FileErased { sha256 });
        }
        let put = match &known {
            Some(known) => self.update(known, person, &content).await?,
            None => {
                self.require_room_for_draft(account).await?;
                let seal = &self.notifications;
                let sealed_id =
                    seal.seal_beside(account.id, &external_id_bound(id), &external_id).await?;
                let draft = PortalDraft {
                    id,
                    account: account.id,
                    program: account.program.clone(),
                    external_id: sealed_id,
                    person: Some(person),
                    vault_id,
                    content: Some(seal.seal_beside(vault_id, &Content::bound(id), &content).await?),
                    reported: DraftStatus::Waiting,
                    created_at: self.kernel.now(),
                    is_held: false,
                    is_erased: false,
                };
                if store.add_draft(&draft).await? { Put::Created } else { Put::Unchanged }
            }
        };
        let draft = store.portal_draft(id).await?.ok_or_else(|| no_draft(id))?;
        Ok((self.show(&draft, Reader::Account, true).await?, put))
    }

    /// As [`Self::put_draft`], with the text of a prompt. It becomes one of the files, so holds, searches and erasure cover it.
    #[boxed]
    pub async fn put_draft_with_prompt(
        &self,
        account: &AccountRecord,
        mut new: NewDraft,
        prompt: String,
    ) -> Result<(Draft, Put), ServiceError> {
        let sha256 = new.content.add_prompt(&prompt)?;
        let (mut draft, put) = self.put_draft(account, new).await?;
        if draft.missing.contains(&sha256) {
            let (vault_id, _) =
                self.draft_upload(&Actor::Account(account.clone()), draft.id, sha256).await?;
            self.intake.store_report(vault_id, sha256, prompt.into_bytes()).await?;
            draft.missing.retain(|it| *it != sha256);
        }
        Ok((draft, put))
    }

    /// The drafts with this external ID that the actor may list: at most one for each service account.
    #[boxed]
    pub async fn drafts_with_external_id(
        &self,
        actor: &Actor,
        external_id: &str,
    ) -> Result<Vec<Draft>, ServiceError> {
        let accounts = match actor {
            Actor::Account(account) => {
                self.require_scope(account, Scope::Read)?;
                vec![account.clone()]
            }
            Actor::Member(key) => self.kernel.ledger.portal().accounts_in(&key.program).await?,
        };
        let mut drafts = Vec::new();
        for account in accounts {
            let (id, _) =
                ids_of(&self.kernel.vault.submission_key(account.id).await?, external_id.trim());
            match self.draft_for(actor, id, Scope::Read).await {
                Ok((draft, reader)) => {
                    drafts.push(self.show(&draft, reader, reader != Reader::Officer).await?)
                }
                Err(ServiceError::NotFound { .. }) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(drafts)
    }

    async fn require_room_for_draft(&self, account: &AccountRecord) -> Result<(), ServiceError> {
        let Some(limit) = self.kernel.quotas().portal_drafts else { return Ok(()) };
        if self.kernel.ledger.usage().waiting_drafts(account.id).await? < limit {
            return Ok(());
        }
        let says = format!(
            "this service account has {limit} unsigned drafts, which is its limit; erase some, or ask the operator \
             to raise it"
        );
        Err(self.kernel.over_quota(RATE_RULE, says))
    }

    async fn update(
        &self,
        known: &PortalDraft,
        person: Uuid,
        content: &Content,
    ) -> Result<Put, ServiceError> {
        let before = Content::of(&self.kernel, known).await?;
        if known.person == Some(person) && before.as_ref() == Some(content) {
            return Ok(Put::Unchanged);
        }
        Box::pin(self.legal.hold_matches_among(&[known.id], std::time::Duration::MAX)).await?;
        let mut dropped = before.as_ref().map(Content::digests).unwrap_or_default();
        // The originals were uploaded for one contractor, so readdressing drops them all.
        let kept = content.digests();
        dropped.retain(|file| known.person != Some(person) || !kept.contains(file));
        // They go first, so that a crash can neither pass them on nor leave them unlisted.
        self.kernel.destroyer().replaced_originals(known.id, &dropped).await?;
        let bound = Content::bound(known.id);
        let sealed = self.notifications.seal_beside(known.vault_id, &bound, content).await?;
        if !self.kernel.ledger.portal().change_draft(known.id, person, &sealed).await? {
            return Err(ServiceError::OnHold { submission: known.id });
        }
        // This catches a file that arrived meanwhile.
        self.kernel.destroyer().replaced_originals(known.id, &dropped).await?;
        Ok(Put::Updated)
    }

    /// The vault ID and the declared size of a file that an account may upload.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], or a failing store or vault.
    #[boxed]
    pub async fn draft_upload(
        &self,
        actor: &Actor,
        id: Uuid,
        sha256: Hash,
    ) -> Result<(Uuid, u64), ServiceError> {
        let (draft, _) = self.draft_for(actor, id, Scope::Create).await?;
        self.identity.require_originals_allowed(&draft.program).await?;
        let file = self.listed_file(&draft, sha256).await?;
        self.legal.refuse_erased_here(draft.vault_id, &[sha256]).await?;
        self.refuse_banned(&file).await?;
        if let Actor::Account(account) = actor
            && self.kernel.vault.upload_state(draft.vault_id, sha256).await?.is_none()
        {
            let stored =
                async { Ok(self.kernel.ledger.usage().bytes_of_account(account.id).await?) };
            self.kernel.count_storage(holder_of_account(account), file.size, stored).await?;
        }
        Ok((draft.vault_id, file.size))
    }

    /// A file may be banned after its draft was prepared.
    async fn refuse_banned(&self, file: &DraftFile) -> Result<(), ServiceError> {
        match self.intake.banned(&[(file.sha256.0, is_common(&file.path))]).await?.pop_first() {
            Some(sha256) => Err(ServiceError::FileErased { sha256 }),
            None => Ok(()),
        }
    }

    async fn listed_file(
        &self,
        draft: &PortalDraft,
        sha256: Hash,
    ) -> Result<DraftFile, ServiceError> {
        let files = Content::of(&self.kernel, draft).await?.map(|it| it.files).unwrap_or_default();
        let file = files.into_iter().find(|file| file.sha256.0 == sha256);
        let unlisted = || ServiceError::NotFound {
            what: "file in this draft with SHA-256",
            id: sha256.to_hex(),
        };
        file.ok_or_else(unlisted)
    }

    /// A draft with its content. A legal officer's access is logged first.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], [`ServiceError::PurposeMissing`], or a failing store or vault.
    #[boxed]
    pub async fn portal_draft(
        &self,
        actor: &Actor,
        id: Uuid,
        stated: &Stated,
    ) -> Result<Draft, ServiceError> {
        let (draft, reader) = self.draft_for(actor, id, Scope::Read).await?;
        if let (Actor::Member(key), Reader::Officer) = (actor, reader) {
            let opened = (AccessAct::View, AccessObject::Record);
            self.kernel.note_access(key, draft.vault_id, opened, stated).await?;
        }
        self.show(&draft, reader, true).await
    }

    /// An original file, for the contractor or a legal officer, whose access is logged first.
    ///
    /// # Errors
    /// As for [`Self::portal_draft`].
    #[boxed]
    pub async fn draft_file(
        &self,
        key: &KeyRecord,
        id: Uuid,
        sha256: Hash,
        stated: &Stated,
    ) -> Result<FileStream, ServiceError> {
        let draft = self.stored(id).await?;
        let reader = self.member_reading(key, &draft)?;
        let listed = self.listed_file(&draft, sha256).await?;
        if reader != Reader::Officer {
            // A hold may preserve a file that a case erased elsewhere.
            self.refuse_banned(&listed).await?;
            let is_erased = |it: &ConcernedSubmission| {
                it.submission == draft.vault_id && it.files.iter().flatten().any(|it| *it == sha256)
            };
            if self.legal.is_pending(|order| is_erased(&order.target)).await? {
                return Err(ServiceError::FileErased { sha256 });
            }
        }
        let file = self.kernel.vault.open_file(draft.vault_id, sha256, None).await?;
        if reader == Reader::Officer {
            let opened = (AccessAct::Download, AccessObject::File(Digest(sha256)));
            self.kernel.note_access(key, draft.vault_id, opened, stated).await?;
        }
        Ok(file)
    }

    /// A page of drafts in the order of their IDs: an account's own, those of a legal officer's program, or those that wait
    /// for any other member's signature.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], or a failing store or vault.
    #[boxed]
    pub async fn portal_drafts(
        &self,
        actor: &Actor,
        after: Option<Uuid>,
        limit: u32,
    ) -> Result<Vec<Draft>, ServiceError> {
        let (which, reader) = match actor {
            Actor::Account(account) => {
                self.require_scope(account, Scope::Read)?;
                (Drafts::OfAccount(account.id), Reader::Account)
            }
            Actor::Member(key) if self.kernel.handles_cases_of(key, &key.program) => {
                (Drafts::InProgram(&key.program), Reader::Officer)
            }
            Actor::Member(key) => return self.drafts_to_sign(key, after, limit).await,
        };
        let mut drafts = Vec::new();
        for draft in self.kernel.ledger.portal().drafts(which, after, limit).await? {
            drafts.push(self.show(&draft, reader, false).await?);
        }
        Ok(drafts)
    }

    /// A page of the drafts that wait for this key's holder, with their content.
    ///
    /// # Errors
    /// A failing store or vault.
    #[boxed]
    pub async fn drafts_to_sign(
        &self,
        key: &KeyRecord,
        mut after: Option<Uuid>,
        limit: u32,
    ) -> Result<Vec<Draft>, ServiceError> {
        let mut drafts = Vec::new();
        let Some(person) = key.person else { return Ok(drafts) };
        let store = self.kernel.ledger.portal();
        while let Some(wanted) = limit.checked_sub(drafts.len() as u32).filter(|it| *it > 0) {
            let page = store.drafts(Drafts::WaitingFor(person), after, wanted).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.id);
            for draft in page.iter().filter(|draft| draft.program == key.program) {
                let draft = self.show(draft, Reader::Contractor, true).await?;
                // The stored status may be a moment behind.
                drafts.extend(Some(draft).filter(|it| it.status == DraftStatus::Waiting));
            }
        }
        Ok(drafts)
    }

    /// Erases a draft that is not signed, by a logged order. Repeating it is no error.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], [`ServiceError::NotFound`], [`ServiceError::OnHold`], [`ServiceError::Malformed`] for a
    /// signed draft, or a failing store, vault or log.
    #[boxed]
    pub async fn erase_draft(&self, actor: &Actor, id: Uuid) -> Result<(), ServiceError> {
        let (draft, _) = self.draft_for(actor, id, Scope::Erase).await?;
        if !draft.is_erased {
            match self.kernel.ledger.submission(id).await? {
                Some(it) if it.lifecycle().is_erased() && draft.content.is_none() => return Ok(()),
                Some(it) if it.attested.is_complete() && !it.lifecycle().is_erased() => {
                    let reason = "the draft was signed, so it is a submission now; to have it \
                                  erased, the contractor withdraws it or a legal officer opens a case";
                    let reason = reason.to_owned();
                    return Err(ServiceError::Malformed { what: "the request", reason });
                }
                _ => {}
            }
        }
        let by = match actor {
            Actor::Member(key) => Some(&**key),
            Actor::Account(_) => None,
        };
        self.legal.erase_draft(by, draft.id).await
    }

    async fn stored(&self, id: Uuid) -> Result<PortalDraft, ServiceError> {
        let draft = self.kernel.ledger.portal().portal_draft(id).await?;
        draft.filter(|_| !is_own_id(id)).ok_or_else(|| no_draft(id))
    }

    /// A draft that the actor may reach; an account needs this scope. Only accounts create.
    async fn draft_for(
        &self,
        actor: &Actor,
        id: Uuid,
        scope: Scope,
    ) -> Result<(PortalDraft, Reader), ServiceError> {
        if let Actor::Account(account) = actor {
            self.require_scope(account, scope)?;
        }
        let draft = self.stored(id).await?;
        let reader = match actor {
            Actor::Account(account) if account.id == draft.account => Reader::Account,
            Actor::Member(key) if scope != Scope::Create => self.member_reading(key, &draft)?,
            _ => return Err(no_draft(id)),
        };
        Ok((draft, reader))
    }

    fn member_reading(&self, key: &KeyRecord, draft: &PortalDraft) -> Result<Reader, ServiceError> {
        if key.person.is_some() && key.person == draft.person && key.program == draft.program {
            // A suspended contractor cannot sign the draft, but can still have its originals deleted.
            let action = if self.kernel.restrictions.is_suspended(key) {
                Action::Withdraw
            } else {
                Action::Attest
            };
            self.kernel.authorize(Some(key), action, Thing::OwnSubmission(draft.id))?;
            Ok(Reader::Contractor)
        } else if self.kernel.handles_cases_of(key, &draft.program) {
            Ok(Reader::Officer)
        } else {
            Err(no_draft(draft.id))
        }
    }

    pub(super) async fn external_id(
        &self,
        account: Uuid,
        draft: Uuid,
        sealed: &[u8],
    ) -> Result<String, ServiceError> {
        let key = self.kernel.vault.existing_key(account).await?;
        open_beside(&key, account, &external_id_bound(draft), sealed)
    }

    async fn show(
        &self,
        draft: &PortalDraft,
        reader: Reader,
        with_content: bool,
    ) -> Result<Draft, ServiceError> {
        let content = if with_content { Content::of(&self.kernel, draft).await? } else { None };
        let mut missing = content.as_ref().map(Content::digests).unwrap_or_default();
        if !missing.is_empty() {
            let stored = self.kernel.vault.stored(draft.vault_id, &missing).await?;
            missing.retain(|file| !stored.contains(file));
        }
        let profile = match draft.person {
            Some(person) => self.identity.profile(person).await?,
            None => None,
        };
        Ok(Draft {
            id: draft.id,
            external_id: self.external_id(draft.account, draft.id, &draft.external_id).await?,
            contractor: profile.map(|profile| profile.email),
            status: self.status(draft).await?,
            created_at: draft.created_at,
            is_held: (reader == Reader::Officer).then_some(draft.is_held),
            content,
            missing,
        })
    }
}
