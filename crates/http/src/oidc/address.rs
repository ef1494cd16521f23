//! The e-mail address that a provider gives for someone, and whether it vouches for it.
//!
//! Providers differ: OpenID Connect has `email_verified`, Microsoft Entra ID sends `xms_edov` instead,
//! and Okta may send `email_verified` only from its UserInfo endpoint.

use serde_json::Value;

use super::{Claims, MoreClaims, user_info::UserInfo};

/// Entra ID's claim that the owner of the address's domain is verified.
const DOMAIN_OWNER_VERIFIED: &str = "xms_edov";

/// What a provider says about an address.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Address {
    email: Option<String>,
    /// `None` if the provider does not say.
    verified: Option<bool>,
}

impl Address {
    pub(super) fn of_token(claims: &Claims) -> Self {
        let email = claims.email().map(|email| email.as_str());
        Self::new(email, claims.email_verified(), claims.additional_claims())
    }

    fn new(email: Option<&str>, verified: Option<bool>, more: &MoreClaims) -> Self {
        Self {
            email: email.map(str::trim).filter(|email| email.contains('@')).map(str::to_owned),
            verified: verified.or_else(|| more.0.get(DOMAIN_OWNER_VERIFIED).map(is_true)),
        }
    }

    /// Whether both the address and the verdict on it are known.
    pub(super) const fn is_complete(&self) -> bool {
        self.email.is_some() && self.verified.is_some()
    }

    /// Fills in from UserInfo what the ID token left open.
    pub(super) fn completed(self, info: Option<&UserInfo>) -> Self {
        let Some(info) = info.filter(|_| !self.is_complete()) else { return self };
        let email = info.email().map(|email| email.as_str());
        let more = Self::new(email, info.email_verified(), info.additional_claims());
        // A verdict stays with the address that it was given for.
        match more.email.is_some() && (self.email.is_none() || more.verified.is_some()) {
            true => more,
            false => self,
        }
    }

    /// The address if it counts as verified, and the address if it does not. `is_trusted` decides where
    /// the provider does not say.
    pub(super) fn sorted(self, is_trusted: bool) -> (Option<String>, Option<String>) {
        match self.verified.unwrap_or(is_trusted) {
            true => (self.email, None),
            false => (None, self.email),
        }
    }
}

fn is_true(value: &Value) -> bool {
    *value == true || *value == 1 || *value == "true" || *value == "1"
}
