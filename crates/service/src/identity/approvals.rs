//! Requests for approval under dual control: who may sign them, and when they have enough signatures.

use std::{collections::BTreeSet, sync::Arc};

use attestry_proof::{
    hash::Hash,
    key::Thumbprint,
    payload::{
        fields::{Digest, KeyBytes},
        governance::{
            APPROVALS, Approval, ApprovedAct, KeySignature, Proposal, is_officer, is_staff,
            role_list,
        },
    },
    size::LeafIndex,
};
use attestry_store::{
    identity::governance::ApprovalRequest,
    ledger::{KeyRecord, Precondition, Roles},
};
use uuid::Uuid;

use super::IdentityService;
use crate::{
    ServiceError,
    kernel::{
        authorize::{Action, Thing},
        case_access::OPERATIONS,
        genesis::line,
        refusal::Refusal,
    },
};

/// How long a request lasts. A grant must also be used within this time.
const REQUEST_DAYS: i64 = 30;
/// Most open requests of one program.
const REQUESTS_MAX: usize = 1_000;
/// Keys read at a time.
const PAGE: u32 = 1_000;

/// Who asks for an act.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Requester {
    Member(Thumbprint),
    IdentityProvider,
    Operator,
}

impl Requester {
    pub(crate) const fn key(self) -> Option<Thumbprint> {
        match self {
            Self::Member(key) => Some(key),
            Self::IdentityProvider | Self::Operator => None,
        }
    }
}

/// A request with the signatures that count now: those of valid officers with different mailboxes.
pub(crate) struct Pending {
    pub(crate) request: ApprovalRequest,
    pub(crate) signed: Vec<(Arc<KeyRecord>, KeySignature)>,
}

impl Pending {
    /// The operator is the first of the two people in a recovery.
    pub(crate) const fn required(&self) -> usize {
        if self.request.by_operator { 1 } else { APPROVALS }
    }

    pub(crate) fn is_approved(&self) -> bool {
        self.signed.len() >= self.required()
    }

    /// That the approvers' keys are still valid.
    pub(crate) fn preconditions(&self) -> Vec<Precondition> {
        self.signed.iter().map(|(key, _)| unchanged(key)).collect()
    }

    pub(crate) fn approval(&self, origin: &str) -> Result<Approval, ServiceError> {
        let signatures = self.signed.iter().map(|(_, signature)| signature.clone()).collect();
        Ok(Approval {
            origin: line("origin", origin)?,
            request: Digest(self.request.id),
            signatures,
        })
    }
}

pub(crate) fn unchanged(key: &KeyRecord) -> Precondition {
    Precondition::Key { thumbprint: key.key.thumbprint(), version: key.version }
}

impl IdentityService {
    pub(crate) fn refused_by_dual_control(&self, action: Action, says: String) -> ServiceError {
        let (bundle, rules) = (
            self.kernel.policies().digest(),
            vec![crate::kernel::refusal::DUAL_CONTROL_RULE.to_owned()],
        );
        ServiceError::Forbidden(Box::new(Refusal { action, bundle, rules, says }))
    }

    /// The valid keys of a program that have any role but `contractor`.
    pub(crate) async fn staff(&self, program: &str) -> Result<Vec<KeyRecord>, ServiceError> {
        let (mut staff, mut from) = (Vec::new(), LeafIndex(0));
        loop {
            let page = self.kernel.ledger.people().keys_in(program, from, PAGE).await?;
            let Some(last) = page.last() else { return Ok(staff) };
            from = LeafIndex(last.enrolled.0 + 1);
            let is_valid_staff =
                |key: &KeyRecord| key.revoked.is_none() && is_staff(key.roles.as_slice());
            staff.extend(page.into_iter().filter(is_valid_staff));
        }
    }

    /// Everyone who ever had a staff role in the program; for `operations`, whose administrators reach all, in any.
    pub(crate) async fn present_and_former_staff(
        &self,
        program: &str,
    ) -> Result<BTreeSet<Uuid>, ServiceError> {
        let (mut people, mut from) = (BTreeSet::new(), LeafIndex(0));
        loop {
            let page = self.kernel.ledger.keys(from, PAGE).await?;
            let Some(last) = page.last() else { return Ok(people) };
            from = LeafIndex(last.enrolled.0 + 1);
            let is_affected = |key: &&KeyRecord| {
                is_staff(key.roles.as_slice())
                    && (program == OPERATIONS
                        || [program, OPERATIONS].contains(&key.program.as_str()))
            };
            people.extend(page.iter().filter(is_affected).filter_map(|key| key.person));
        }
    }

    /// Those who can approve.
    pub(crate) async fn officers(&self, program: &str) -> Result<Vec<KeyRecord>, ServiceError> {
        let mut staff = self.staff(program).await?;
        staff.retain(|key| is_officer(key.roles.as_slice()) && key.person.is_some());
        staff.retain(|key| !self.kernel.restrictions.is_suspended(key));
        Ok(staff)
    }

    pub(crate) async fn requests(
        &self,
        program: &str,
    ) -> Result<Vec<ApprovalRequest>, ServiceError> {
        Ok(self.kernel.ledger.governance().requests(program, self.kernel.now()).await?)
    }

    /// The open request for this act, or a new one. The flag says whether it is new.
    pub(crate) async fn request_approval(
        &self,
        requester: Requester,
        program: &str,
        act: ApprovedAct,
        subject: String,
        person: Option<Uuid>,
    ) -> Result<(Pending, bool), ServiceError> {
        let (open, by_operator) = (self.requests(program).await?, requester == Requester::Operator);
        let is_full = open.len() >= REQUESTS_MAX;
        for known in open.into_iter().filter(|it| it.act == act && it.person == person) {
            if known.subject == subject && known.by_operator == by_operator {
                return Ok((self.pending(known).await?, false));
            }
            self.kernel.ledger.governance().remove_request(known.id).await?;
        }
        if is_full && !by_operator {
            let reason = format!(
                "{REQUESTS_MAX} requests await approval in {program}; approve or decline some first"
            );
            return Err(ServiceError::Malformed { what: "the request", reason });
        }
        let now = self.kernel.now();
        let request = ApprovalRequest {
            id: Hash(self.kernel.random()),
            program: program.to_owned(),
            act,
            subject,
            person,
            requested_by: requester.key(),
            by_operator,
            expires_at: now + REQUEST_DAYS * 24 * 3600,
        };
        self.kernel.ledger.governance().add_request(&request, now).await?;
        Ok((Pending { request, signed: Vec::new() }, true))
    }

    /// The request to grant these roles to a person, if it has enough signatures.
    pub(crate) async fn approved_grant(
        &self,
        program: &str,
        person: Uuid,
        roles: &Roles,
    ) -> Result<Option<Pending>, ServiceError> {
        let subject = role_list(roles.as_slice());
        let is_meant = |it: &ApprovalRequest| {
            it.act == ApprovedAct::Grant && it.person == Some(person) && it.subject == subject
        };
        let Some(request) = self.requests(program).await?.into_iter().find(is_meant) else {
            return Ok(None);
        };
        Ok(Some(self.pending(request).await?).filter(Pending::is_approved))
    }

    pub(crate) async fn pending(&self, request: ApprovalRequest) -> Result<Pending, ServiceError> {
        let (message, mut mailboxes) = (self.to_be_signed(&request), Vec::new());
        let mut signed = Vec::new();
        for (signer, signature) in self.kernel.ledger.governance().signatures(request.id).await? {
            // Not the cached record: a signature ends with its key.
            let Some(key) = self.kernel.ledger.key(signer).await? else { continue };
            let signature = KeySignature { public_key: KeyBytes(key.key), signature };
            let Some(mailbox) = self.kernel.mailbox_of(&key).await? else { continue };
            if self.require_approver(&key, &request.program).is_ok()
                && signature.signs(&message)
                && !mailboxes.contains(&mailbox)
                && signed.len() < APPROVALS
            {
                mailboxes.push(mailbox);
                signed.push((Arc::new(key), signature));
            }
        }
        Ok(Pending { request, signed })
    }

    fn to_be_signed(&self, request: &ApprovalRequest) -> Vec<u8> {
        let ApprovalRequest { id, program, act, subject, .. } = request;
        let origin = self.kernel.log.origin();
        Proposal { origin, program, act: *act, subject, request: *id }.to_be_signed()
    }

    /// Only the program's own officers approve, whatever the policies allow: a monitor checks the same rule.
    pub(crate) fn require_approver(
        &self,
        key: &KeyRecord,
        program: &str,
    ) -> Result<(), ServiceError> {
        self.kernel.authorize(Some(key), Action::ReadMembers, Thing::Program(program))?;
        if key.revoked.is_none() && key.program == program && is_officer(key.roles.as_slice()) {
            return Ok(());
        }
        let says = "only administrators and legal officers of the program approve".to_owned();
        Err(self.refused_by_dual_control(Action::ReadMembers, says))
    }

    pub(crate) async fn open_request(
        &self,
        officer: &KeyRecord,
        id: Hash,
    ) -> Result<ApprovalRequest, ServiceError> {
        self.require_approver(officer, &officer.program)?;
        let found = self.requests(&officer.program).await?.into_iter().find(|it| it.id == id);
        found.ok_or_else(|| ServiceError::NotFound {
            what: "open approval request",
            id: id.to_hex(),
        })
    }

    /// Adds an officer's signature to a request of their program.
    pub(crate) async fn sign_request(
        &self,
        officer: &KeyRecord,
        request: ApprovalRequest,
        signature: &str,
    ) -> Result<Pending, ServiceError> {
        if self.kernel.mailbox_of(officer).await?.is_none() {
            let says = "an approver must be on record with a name and an e-mail address".to_owned();
            return Err(self.refused_by_dual_control(Action::ReadMembers, says));
        }
        let signed =
            KeySignature { public_key: KeyBytes(officer.key), signature: signature.into() };
        if !signed.signs(&self.to_be_signed(&request)) {
            let reason = "it is not your key's signature over this request".to_owned();
            return Err(ServiceError::Malformed { what: "the signature", reason });
        }
        self.kernel
            .ledger
            .governance()
            .add_signature(request.id, signed.signer(), signature)
            .await?;
        self.pending(request).await
    }

    /// Under dual control, one member cannot leave a program without two officers. Returns what must still hold when
    /// the revocation is logged.
    pub(crate) async fn require_two_officers_besides(
        &self,
        leaving: &KeyRecord,
    ) -> Result<Vec<Precondition>, ServiceError> {
        let program = &leaving.program;
        if !is_officer(leaving.roles.as_slice()) || !self.kernel.has_dual_control(program).await? {
            return Ok(Vec::new());
        }
        let mut others = self.officers(program).await?;
        others.retain(|key| key.key != leaving.key);
        if others.len() >= APPROVALS {
            return Ok(others.iter().take(APPROVALS).map(unchanged).collect());
        }
        let says = format!(
            "{program} is under dual control and must keep two named officers; appoint another first, or if this \
             key was lost or stolen, ask the operator to run `attestry recover-admin`"
        );
        Err(self.refused_by_dual_control(Action::RevokeKey, says))
    }
}
