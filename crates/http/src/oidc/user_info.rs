//! The provider's UserInfo endpoint (OpenID Connect Core 1.0 §5.3), for claims that an ID token leaves out.

use attestry_platform::outbound::reasons;
use http::header;
use openidconnect::{
    AccessToken, AsyncHttpClient as _, SubjectIdentifier, UserInfoClaims, core::CoreGenderClaim,
};

use super::{
    MoreClaims,
    fetch::{Fetch, FetchError},
    provider::Metadata,
};

pub(super) type UserInfo = UserInfoClaims<MoreClaims, CoreGenderClaim>;

/// `None` if the provider has no such endpoint, or it fails. Then the ID token alone counts, and the next
/// sign-in asks again.
pub(super) async fn ask(
    fetch: &Fetch,
    metadata: &Metadata,
    token: &AccessToken,
    subject: &SubjectIdentifier,
) -> Option<UserInfo> {
    let endpoint = metadata.userinfo_endpoint()?;
    match request(fetch, endpoint.as_str(), token, subject).await {
        Ok(info) => Some(info),
        Err(error) => {
            tracing::warn!(error, "the identity provider's UserInfo cannot be used");
            None
        }
    }
}

/// An answer about another subject is refused.
async fn request(
    fetch: &Fetch,
    endpoint: &str,
    token: &AccessToken,
    subject: &SubjectIdentifier,
) -> Result<UserInfo, String> {
    let request = http::Request::get(endpoint)
        .header(header::ACCEPT, "application/json")
        .header(header::AUTHORIZATION, format!("Bearer {}", token.secret()))
        .body(Vec::new())
        .map_err(|error| reasons(&error))?;
    let answer = fetch.call(request).await.map_err(|error| reasons(&error))?;
    if !answer.status().is_success() {
        return Err(format!("it returned {}", answer.status()));
    }
    UserInfo::from_json::<FetchError>(answer.body(), Some(subject)).map_err(|error| reasons(&error))
}
