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

/// `None` if the provider has no such endpoint.
pub(super) async fn ask(
    fetch: &Fetch,
    metadata: &Metadata,
    token: &AccessToken,
    subject: &SubjectIdentifier,
) -> Result<Option<UserInfo>, String> {
    let Some(endpoint) = metadata.userinfo_endpoint() else { return Ok(None) };
    let info = request(fetch, endpoint.as_str(), token, subject).await;
    info.map(Some).inspect_err(|error| {
        tracing::warn!(error, "the identity provider's UserInfo cannot be used")
    })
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
