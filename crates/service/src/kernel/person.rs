//! Whether two keys belong to one person, across programs and spellings of a mailbox.

use std::collections::{BTreeSet, HashSet};

use attestry_proof::{hash::Hash, key::Thumbprint};
use attestry_store::ledger::{KeyRecord, Role, SubmissionRecord};
use attestry_vault::{KeysError, VaultError, open_payload};
use serde::{Deserialize, de::DeserializeOwned};
use unicode_normalization::UnicodeNormalization as _;
use uuid::Uuid;

use super::{Kernel, authorize::Action, refusal::Refusal};
use crate::ServiceError;

/// The form in which addresses are compared: lower case, without a subaddress (RFC 5233), and with Gmail's dots and
/// the second domain names of large providers removed.
pub(crate) fn mailbox(email: &str) -> String {
    let spelled: String = email.trim().nfkc().flat_map(char::to_lowercase).collect();
    let Some((local, domain)) = spelled.rsplit_once('@') else { return spelled };
    let domain = idna::domain_to_ascii(domain).unwrap_or_else(|_| domain.to_owned());
    let domain = match domain.trim_end_matches('.') {
        "googlemail.com" => "gmail.com",
        "me.com" | "mac.com" => "icloud.com",
        "protonmail.com" | "protonmail.ch" | "pm.me" => "proton.me",
        other => other,
    };
    let local = local.trim_matches('"');
    let local = local.split('+').next().filter(|base| !base.is_empty()).unwrap_or(local);
    match domain {
        "gmail.com" => format!("{}@{domain}", local.replace('.', "")),
        "proton.me" => format!("{}@{domain}", local.replace(['.', '-', '_'], "")),
        _ => format!("{local}@{domain}"),
    }
}

/// Whether a character could break a line, control a terminal or reorder the text around it, or was decoded wrongly.
pub(crate) fn is_unprintable(c: char) -> bool {
    c.is_control() || matches!(c, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{fffd}')
}

/// The mailbox of a stored address. Earlier releases and identity providers may have left unprintable characters around it.
fn stored_mailbox(email: &str) -> String {
    mailbox(&email.replace(is_unprintable, " "))
}

/// Whether mail can be addressed to this domain: it is valid under IDNA, and has two or more labels.
pub(crate) fn is_domain(domain: &str) -> bool {
    idna::domain_to_ascii(domain).is_ok_and(|ascii| {
        let name = ascii.strip_suffix('.').unwrap_or(&ascii);
        name.contains('.') && name.split('.').all(|label| !label.is_empty())
    })
}

const IDS_PER_QUERY: usize = 500;

#[derive(Deserialize)]
struct Address {
    email: String,
}

/// Whether two keys belong to one person by their records.
fn are_linked(first: &KeyRecord, second: &KeyRecord) -> bool {
    let (one, other) = (first.key.thumbprint(), second.key.thumbprint());
    one == other
        || first.person.is_some() && first.person == second.person
        || first.replaces == Some(other)
        || second.replaces == Some(one)
}

impl Kernel {
    /// Decrypts the stored profile of a person or a program.
    pub(crate) async fn open_profile<T: DeserializeOwned>(
        &self,
        id: Uuid,
        sealed: &[u8],
    ) -> Result<T, ServiceError> {
        let unreadable = |reason: String| ServiceError::Malformed { what: "profile", reason };
        let (digest, sealed) =
            sealed.split_first_chunk().ok_or_else(|| unreadable("too short".to_owned()))?;
        let bytes = open_payload(&self.vault.existing_key(id).await?, id, &Hash(*digest), sealed)?;
        serde_json::from_slice(&bytes).map_err(|error| unreadable(error.to_string()))
    }

    /// A person's profile; `None` once it is erased.
    pub(crate) async fn profile_of<T: DeserializeOwned>(
        &self,
        person: Uuid,
    ) -> Result<Option<T>, ServiceError> {
        let record = self.ledger.people().person(person).await?;
        let Some(sealed) = record.and_then(|record| record.profile) else { return Ok(None) };
        self.unless_erased(person, &sealed).await
    }

    async fn unless_erased<T: DeserializeOwned>(
        &self,
        person: Uuid,
        sealed: &[u8],
    ) -> Result<Option<T>, ServiceError> {
        match self.open_profile(person, sealed).await {
            // The key is destroyed before the row is deleted.
            Err(ServiceError::Vault(VaultError::Keys(KeysError::Destroyed { .. }))) => Ok(None),
            profile => profile.map(Some),
        }
    }

    /// The mailbox of a key's holder, if it is known.
    pub(crate) async fn mailbox_of(&self, key: &KeyRecord) -> Result<Option<String>, ServiceError> {
        let Some(person) = key.person else { return Ok(None) };
        Ok(self.profile_of::<Address>(person).await?.map(|address| stored_mailbox(&address.email)))
    }

    /// Whether the holders of two keys are known to share a mailbox. Earlier releases recorded them as two people.
    pub(crate) async fn share_mailbox(
        &self,
        first: &KeyRecord,
        second: &KeyRecord,
    ) -> Result<bool, ServiceError> {
        if first.person.is_none() || second.person.is_none() {
            return Ok(false);
        }
        let first = self.mailbox_of(first).await?;
        Ok(first.is_some() && first == self.mailbox_of(second).await?)
    }

    /// Whether two keys are known to belong to one person: by their record, by a replacement, or by their mailbox.
    pub(crate) async fn is_same_person(
        &self,
        first: &KeyRecord,
        second: &KeyRecord,
    ) -> Result<bool, ServiceError> {
        Ok(are_linked(first, second) || self.share_mailbox(first, second).await?)
    }

    /// The keys that own these submissions.
    pub(crate) async fn owners_of(
        &self,
        submissions: &[Uuid],
    ) -> Result<HashSet<Thumbprint>, ServiceError> {
        let mut owners = HashSet::new();
        for page in submissions.chunks(IDS_PER_QUERY) {
            owners.extend(self.ledger.directory().owners_among(page).await?);
        }
        Ok(owners)
    }

    /// As [`Self::is_same_person`], with any of many keys.
    pub(crate) async fn is_among(
        &self,
        key: &KeyRecord,
        others: HashSet<Thumbprint>,
    ) -> Result<bool, ServiceError> {
        Ok(self.are_among(&[key], others).await?[0])
    }

    /// The same for several keys, which reads the others' addresses only once.
    pub(crate) async fn are_among(
        &self,
        keys: &[&KeyRecord],
        others: HashSet<Thumbprint>,
    ) -> Result<Vec<bool>, ServiceError> {
        let (mut people, mut found) = (BTreeSet::new(), vec![false; keys.len()]);
        for other in others {
            let other = self.key(other).await?;
            for (key, is_among) in keys.iter().zip(&mut found) {
                *is_among |= are_linked(key, &other);
            }
            people.extend(other.person);
        }
        let mut mailboxes = Vec::new();
        for (position, key) in keys.iter().enumerate() {
            if !found[position] {
                mailboxes.extend(self.mailbox_of(key).await?.map(|it| (position, it)));
            }
        }
        if mailboxes.is_empty() {
            return Ok(found);
        }
        let mut addresses: Vec<Address> = Vec::new();

        self.vault.remember_keys(&people).await?;
        for page in Vec::from_iter(people.iter().copied()).chunks(IDS_PER_QUERY) {
            for person in self.ledger.directory().profiles_among(page).await? {
                if people.remove(&person.id) {
                    addresses.extend(self.unless_erased(person.id, &person.profile).await?);
                }
            }
        }
        for person in people {
            addresses.extend(self.profile_of(person).await?);
        }
        let theirs = Vec::from_iter(addresses.iter().map(|it| stored_mailbox(&it.email)));
        for (position, own) in mailboxes {
            found[position] = theirs.contains(&own);
        }
        Ok(found)
    }

    /// Whether two keys are known to belong to different people. An unknown holder could be anyone.
    pub(crate) async fn are_two_people(
        &self,
        first: &KeyRecord,
        second: &KeyRecord,
    ) -> Result<bool, ServiceError> {
        let are_known = first.person.is_some() && second.person.is_some();
        Ok(are_known && !self.is_same_person(first, second).await?)
    }

    /// Refuses a review of work that came from the reviewer's own mailbox.
    pub(crate) async fn require_other_mailbox(
        &self,
        reviewer: &KeyRecord,
        owner: &KeyRecord,
        action: Action,
    ) -> Result<(), ServiceError> {
        if !self.share_mailbox(reviewer, owner).await? {
            return Ok(());
        }
        let says = "the reviewer must be on record as a different person from the owner";
        Err(self.conflict_of_interest(action, "review-by-another-person", says))
    }

    /// Refuses a legal officer the access to their own work that only officers have. Access policies cannot do this, because
    /// they know a person within one program only.
    pub(crate) async fn require_impartial(
        &self,
        officer: &KeyRecord,
        action: Action,
        (record, owner): (&SubmissionRecord, &KeyRecord),
    ) -> Result<(), ServiceError> {
        let is_restricted = record.lifecycle().files_locked();
        let (rule, says) = match action {
            Action::ExportContent if is_restricted || officer.program != record.program => (
                "export-by-another-person",
                "this submission is your own, so another legal officer must export it",
            ),
            Action::ReadContent if is_restricted => (
                "held-content",
                "this submission is your own, so only another legal officer may read it while it is held or quarantined",
            ),
            _ => return Ok(()),
        };
        match officer.roles.contains(Role::Legal) && self.is_same_person(officer, owner).await? {
            true => Err(self.conflict_of_interest(action, rule, says)),
            false => Ok(()),
        }
    }

    fn conflict_of_interest(&self, action: Action, rule: &str, says: &str) -> ServiceError {
        let (bundle, rules) = (self.policies().digest(), vec![rule.to_owned()]);
        ServiceError::Forbidden(Box::new(Refusal { action, bundle, rules, says: says.to_owned() }))
    }
}

#[cfg(test)]
mod tests {
    use super::{mailbox, stored_mailbox};

    #[test]
    fn unprintable_characters_around_a_stored_address_are_ignored() {
        for stored in
            ["\u{202a}eve@example.com\u{202c}", "eve@example.com\0", "\u{fffd}Eve@example.com"]
        {
            assert_eq!(stored_mailbox(stored), "eve@example.com", "{stored:?}");
        }
    }

    #[test]
    fn spellings_of_one_mailbox_are_equal() {
        for (one, other) in [
            ("eve@example.com", " Eve+1@EXAMPLE.com. "),
            ("eve@example.com", "\"eve+a+b\"@example.com"),
            ("eve@example.com", "ｅｖｅ@example.com"),
            ("eve.x@gmail.com", "e.v.e.x+2@googlemail.com"),
            ("eve@bücher.example", "eve@xn--bcher-kva.example"),
            ("eve@bücher.example", "eve@bücher。example。"),
        ] {
            assert_eq!(mailbox(one), mailbox(other), "{other}");
        }
    }

    #[test]
    fn different_mailboxes_stay_apart() {
        for (one, other) in [
            ("a.b@example.com", "ab@example.com"),
            ("a-b@example.com", "a@example.com"),
            ("+1@example.com", "+2@example.com"),
            ("eve@example.com", "eve@mail.example.com"),
        ] {
            assert_ne!(mailbox(one), mailbox(other), "{other}");
        }
    }
}
