//! The e-mail address that a provider gives for someone, and whether it vouches for it.
//!
//! Providers differ: OpenID Connect has `email_verified`, Microsoft Entra ID sends `xms_edov` instead,
//! and Okta may send `email_verified` only from its UserInfo endpoint.

use attestry_platform::outbound::reasons;
use http::header;
use openidconnect::{
    AccessToken, AsyncHttpClient as _, SubjectIdentifier, UserInfoClaims, core::CoreGenderClaim,
};
use serde_json::Value;

use super::{
    Claims, MoreClaims,
    fetch::{Fetch, FetchError},
    provider::Metadata,
};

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

    /// Fills in from UserInfo what the ID token left open, if the provider has that endpoint. If it fails, the ID
    /// token alone counts, and the next sign-in asks again.
    pub(super) async fn completed(
        self,
        fetch: &Fetch,
        metadata: &Metadata,
        (token, subject): (&AccessToken, &SubjectIdentifier),
    ) -> Self {
        let is_open = self.email.is_none() || self.verified.is_none();
        let Some(endpoint) = metadata.userinfo_endpoint().filter(|_| is_open) else { return self };
        match Self::of_user_info(fetch, endpoint.as_str(), token, subject).await {
            // A verdict stays with the address that it was given for.
            Ok(more)
                if more.email.is_some() && (self.email.is_none() || more.verified.is_some()) =>
            {
                more
            }
            Ok(_) => self,
            Err(error) => {
                tracing::warn!(error, "the identity provider's UserInfo cannot be used");
                self
            }
        }
    }

    /// OpenID Connect Core 1.0 §5.3; an answer about another subject is refused.
    async fn of_user_info(
        fetch: &Fetch,
        endpoint: &str,
        token: &AccessToken,
        subject: &SubjectIdentifier,
    ) -> Result<Self, String> {
        let request = http::Request::get(endpoint)
            .header(header::ACCEPT, "application/json")
            .header(header::AUTHORIZATION, format!("Bearer {}", token.secret()))
            .body(Vec::new())
            .map_err(|error| reasons(&error))?;
        let answer = fetch.call(request).await.map_err(|error| reasons(&error))?;
        if !answer.status().is_success() {
            return Err(format!("it returned {}", answer.status()));
        }
        let claims: UserInfoClaims<MoreClaims, CoreGenderClaim> =
            UserInfoClaims::from_json::<FetchError>(answer.body(), Some(subject))
                .map_err(|error| reasons(&error))?;
        let email = claims.email().map(|email| email.as_str());
        Ok(Self::new(email, claims.email_verified(), claims.additional_claims()))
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
