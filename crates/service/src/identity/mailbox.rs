//! Whether two keys belong to one person, across programs and spellings of a mailbox.

use attestry_store::ledger::KeyRecord;
use unicode_normalization::UnicodeNormalization as _;

use super::IdentityService;
use crate::{
    ServiceError,
    kernel::authorize::{Action, Refusal},
};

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

/// Whether mail can be addressed to this domain: it is valid under IDNA, and has two or more labels.
pub(super) fn is_domain(domain: &str) -> bool {
    idna::domain_to_ascii(domain).is_ok_and(|ascii| {
        let name = ascii.strip_suffix('.').unwrap_or(&ascii);
        name.contains('.') && name.split('.').all(|label| !label.is_empty())
    })
}

impl IdentityService {
    /// The mailbox of a key's holder, if it is known.
    pub(crate) async fn mailbox_of(&self, key: &KeyRecord) -> Result<Option<String>, ServiceError> {
        let Some(person) = key.person else { return Ok(None) };
        Ok(self.profile(person).await?.map(|profile| mailbox(&profile.email)))
    }

    /// Whether the holders of two keys are known to share a mailbox. Earlier releases recorded them as two people.
    pub(crate) async fn share_mailbox(
        &self,
        first: &KeyRecord,
        second: &KeyRecord,
    ) -> Result<bool, ServiceError> {
        let first = self.mailbox_of(first).await?;
        Ok(first.is_some() && first == self.mailbox_of(second).await?)
    }

    /// Whether two keys are known to belong to one person: by their record, by a replacement, or by their mailbox.
    pub(crate) async fn is_same_person(
        &self,
        first: &KeyRecord,
        second: &KeyRecord,
    ) -> Result<bool, ServiceError> {
        let (one, other) = (first.key.thumbprint(), second.key.thumbprint());
        Ok(one == other
            || first.person.is_some() && first.person == second.person
            || first.replaces == Some(other)
            || second.replaces == Some(one)
            || self.share_mailbox(first, second).await?)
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
        Err(ServiceError::Forbidden(Box::new(Refusal {
            action,
            bundle: self.kernel.policies().digest(),
            rules: vec!["review-by-another-person".to_owned()],
            says: "the reviewer must be on record as a different person from the owner".to_owned(),
        })))
    }
}

#[cfg(test)]
mod tests {
    use super::mailbox;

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
