//! Authorization: evaluates the access policy for a caller, an action and a resource. The default is to deny.

pub use attestry_policy::access::Action;
use attestry_policy::{
    access::{
        AccessRequest, ContextFacts, Decision, KeyId, MemberFacts, PrincipalFacts, ResourceFacts,
        SubmissionFacts,
    },
    words::{self, RoleSet, State},
};
use attestry_proof::key::Thumbprint;
use attestry_store::ledger::{KeyRecord, SubmissionRecord};
use uuid::{Uuid, fmt::Hyphenated};

pub use super::refusal::Refusal;
use super::{Kernel, refusal::NEAREST_RULES, restrictions::without_staff_roles};
use crate::ServiceError;

/// The resource of a request.
#[derive(Clone, Copy, Debug)]
pub enum Thing<'a> {
    /// The log.
    Log,
    /// A program, by name.
    Program(&'a str),
    /// A key and its holder.
    Key(&'a KeyRecord),
    /// A submission, with the key that owns it.
    Submission(&'a SubmissionRecord, &'a KeyRecord),
    /// A submission that the caller creates or continues. The transaction that writes checks that it is the caller's.
    OwnSubmission(Uuid),
}

impl Kernel {
    /// Checks that the current policy permits the action.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`], naming the rules that decided.
    pub(crate) fn authorize(
        &self,
        caller: Option<&KeyRecord>,
        action: Action,
        thing: Thing<'_>,
    ) -> Result<(), ServiceError> {
        self.authorize_with(caller, action, thing, None)
    }

    /// As [`Self::authorize`], for what needs a second officer.
    ///
    /// # Errors
    /// [`ServiceError::Forbidden`].
    pub(crate) fn authorize_with(
        &self,
        caller: Option<&KeyRecord>,
        action: Action,
        thing: Thing<'_>,
        second: Option<&KeyRecord>,
    ) -> Result<(), ServiceError> {
        let policies = self.policies();
        let decision =
            self.ask(caller, action, thing, second, |request| policies.engine().decide(request));
        if let Some(restriction) = caller.and_then(|key| self.restrictions.of(key))
            && (!decision.allowed || restriction.bars(action))
        {
            return Err(self.restricted(restriction, action));
        }
        if decision.allowed {
            return Ok(());
        }
        let rules = decision.deciding.iter().map(|id| id.as_str().to_owned()).collect();
        let says = explanation(policies.engine(), &decision);
        let bundle = policies.digest();
        Err(ServiceError::Forbidden(Box::new(Refusal { action, bundle, rules, says })))
    }

    pub(super) fn ask<T>(
        &self,
        caller: Option<&KeyRecord>,
        action: Action,
        thing: Thing<'_>,
        second: Option<&KeyRecord>,
        answer: impl FnOnce(&AccessRequest<'_>) -> T,
    ) -> T {
        let [suspended_caller, suspended_second] = [caller, second].map(|key| {
            key.filter(|key| self.restrictions.is_suspended(key)).map(without_staff_roles)
        });
        let caller = suspended_caller.as_ref().or(caller);
        let second = suspended_second.as_ref().or(second);
        let mut ids = [[0; Hyphenated::LENGTH]; 5];
        let [caller_id, target_id, second_id, submission_id, owner_id] = &mut ids;
        let principal = caller
            .map_or(PrincipalFacts::Visitor, |key| PrincipalFacts::Member(member(key, caller_id)));
        let resource = match thing {
            Thing::Log => ResourceFacts::Log { public_entries: self.public_entries },
            Thing::Program(name) => ResourceFacts::Program(name),
            Thing::Key(key) => {
                // The rules refuse two different descriptions of one key.
                let own = caller.filter(|it| it.key == key.key && it.roles != key.roles);
                ResourceFacts::Member(member(own.unwrap_or(key), target_id))
            }
            Thing::Submission(record, owner) => ResourceFacts::Submission(SubmissionFacts {
                id: record.id.as_hyphenated().encode_lower(submission_id),
                owner: key_id(record.owner),
                owner_person: person(owner.person, owner_id),
                program: &record.program,
                withdrawn: record.lifecycle().is_withdrawn(),
                held: record.lifecycle().is_suspended_by_hold(),
                state: record.state(),
            }),
            Thing::OwnSubmission(id) => ResourceFacts::Submission(SubmissionFacts {
                id: id.as_hyphenated().encode_lower(submission_id),
                owner: caller.map_or(KeyId([0; 32]), |key| key_id(key.key.thumbprint())),
                owner_person: caller.and_then(|key| person(key.person, owner_id)),
                program: caller.map_or("", |key| &key.program),
                withdrawn: false,
                held: false,
                state: State::Received,
            }),
        };
        let context = ContextFacts { second_officer: second.map(|key| member(key, second_id)) };
        answer(&AccessRequest { principal, action, resource, context })
    }
}

fn key_id(thumbprint: Thumbprint) -> KeyId {
    KeyId(thumbprint.0.0)
}

fn person(id: Option<Uuid>, text: &mut [u8; Hyphenated::LENGTH]) -> Option<&str> {
    id.map(|id| &*id.as_hyphenated().encode_lower(text))
}

fn member<'a>(key: &'a KeyRecord, text: &'a mut [u8; Hyphenated::LENGTH]) -> MemberFacts<'a> {
    MemberFacts {
        key: key_id(key.key.thumbprint()),
        roles: roles(key),
        program: &key.program,
        revoked: key.revoked.is_some(),
        person: person(key.person, text),
        replaces: key.replaces.map(key_id),
    }
}

/// The key's roles as the policy names them. An unknown role is left out.
pub(crate) fn roles(key: &KeyRecord) -> RoleSet {
    key.roles.as_slice().iter().filter_map(|role| words::Role::parse(role.as_str())).collect()
}

fn explanation(engine: &attestry_policy::engine::PolicyEngine, decision: &Decision) -> String {
    let says = |ids: &[attestry_policy::engine::PolicyId]| -> Vec<String> {
        ids.iter().filter_map(|id| engine.rule(id)?.says.as_deref().map(str::to_owned)).collect()
    };
    let deciding = says(&decision.deciding);
    if !deciding.is_empty() {
        return deciding.join("; ");
    }
    let near = says(&decision.near);
    if near.is_empty() {
        return "no rule allows it".to_owned();
    }
    format!("{NEAREST_RULES}{}", near.join("; "))
}
