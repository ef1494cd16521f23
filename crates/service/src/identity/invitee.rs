//! A person to invite, and what makes a row of a list unusable.

use std::collections::{HashMap, HashSet, hash_map::Entry};

use attestry_scrub::spellings;
use serde::{Deserialize, Serialize};

use super::profile::{PROFILE_TEXT_BYTES_MAX, PersonProfile};
pub(super) use crate::kernel::person::is_unprintable;

/// Most people in one list.
pub const INVITEES_MAX: usize = 10_000;

/// A person to invite.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Invitee {
    /// Their name.
    pub name: String,
    /// Their e-mail address, which identifies them.
    pub email: String,
    /// Their ID in the operator's own systems.
    pub external_id: Option<String>,
}

impl Invitee {
    pub(crate) fn profile(&self) -> PersonProfile {
        PersonProfile { name: self.name.trim().to_owned(), email: self.email.trim().to_owned() }
    }

    fn problem(&self, needs_name: bool) -> Option<RowProblem> {
        let external_id = self.external_id.as_deref().unwrap_or_default();
        let fields = [self.name.trim(), self.email.trim(), external_id];
        let [name, email, _] = fields;
        if email.is_empty() {
            Some(RowProblem::NoAddress)
        } else if fields.iter().any(|field| field.len() > PROFILE_TEXT_BYTES_MAX) {
            Some(RowProblem::TooLong)
        } else if !is_address(email) {
            Some(RowProblem::BadAddress)
        } else if needs_name && name.is_empty() {
            Some(RowProblem::NoName)
        } else if fields.iter().any(|it| it.contains(is_unprintable)) {
            Some(RowProblem::BadCharacters)
        } else {
            None
        }
    }
}

/// Why a row is skipped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RowProblem {
    /// It has no address.
    #[error("the e-mail address is missing")]
    NoAddress,
    /// Its address is malformed.
    #[error("this is not one e-mail address such as name@example.com")]
    BadAddress,
    /// It has no name.
    #[error("the name is missing")]
    NoName,
    /// A field is too long.
    #[error("a name, address or external ID can have at most 254 bytes")]
    TooLong,
    /// A field has control characters, or was decoded wrongly.
    #[error("it has unreadable characters; save the file as CSV UTF-8 or as xlsx")]
    BadCharacters,
    /// It repeats an earlier row. This alone is not an error.
    #[error("it repeats an earlier row")]
    Duplicate,
    /// An earlier row gives its address to someone else.
    #[error("an earlier row has this address with another name or ID; each person needs their own")]
    SharedAddress,
    /// Another address has its external ID.
    #[error(
        "this external ID belongs to another address; correct it, or revoke that invitation first"
    )]
    ExternalIdTaken,
    /// A spreadsheet has rounded its external ID.
    #[error("the spreadsheet rounded the external ID; format that column as text")]
    RoundedId,
    /// It is hidden in the spreadsheet.
    #[error("the row is hidden or filtered out; show it or delete it")]
    Hidden,
    /// Its role is unknown, or another row gives the person a different one.
    #[error(
        "give each person one row, with roles from: contractor, reviewer, legal, consumer, admin, auditor"
    )]
    BadRole,
    /// There is nothing to resend.
    #[error("this address has no invitation to resend")]
    NotInvited,
}

/// The form in which addresses are compared.
pub(crate) fn address_key(email: &str) -> String {
    crate::kernel::person::mailbox(email)
}

/// Whether a text is one address with an unquoted local part (RFC 5322 §3.4.1, RFC 6531).
pub(super) fn is_address(text: &str) -> bool {
    let is_dotted = |part: &str, allowed: &str| {
        let fits = |c: char| c.is_alphanumeric() || allowed.contains(c);
        part.split('.').all(|word| !word.is_empty() && word.chars().all(fits))
    };
    text.split_once('@').is_some_and(|(local, domain)| {
        is_dotted(local, "!#$%&'*+-/=?^_`{|}~")
            && is_dotted(domain, "-")
            && crate::kernel::person::is_domain(domain)
    })
}

/// The problem of each row, by itself and against the usable rows before it.
pub(crate) fn check<'a>(
    invitees: impl IntoIterator<Item = &'a Invitee>,
    needs_name: bool,
) -> Vec<Option<RowProblem>> {
    let mut addresses: HashMap<String, &Invitee> = HashMap::new();
    let mut external_ids = HashSet::new();
    let problem = |invitee: &'a Invitee| {
        if let Some(problem) = invitee.problem(needs_name) {
            return Some(problem);
        }
        match addresses.entry(address_key(&invitee.email)) {
            Entry::Occupied(earlier) => {
                let earlier = earlier.get();
                let is_same = spellings(&earlier.name)[0] == spellings(&invitee.name)[0]
                    && (invitee.external_id.is_none()
                        || invitee.external_id == earlier.external_id);
                Some(if is_same { RowProblem::Duplicate } else { RowProblem::SharedAddress })
            }
            Entry::Vacant(free) => {
                if invitee.external_id.as_deref().is_some_and(|id| !external_ids.insert(id)) {
                    return Some(RowProblem::ExternalIdTaken);
                }
                free.insert(invitee);
                None
            }
        }
    };
    invitees.into_iter().map(problem).collect()
}
